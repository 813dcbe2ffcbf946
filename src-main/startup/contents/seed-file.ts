import { isUtf8 } from 'node:buffer'
import { badInput } from '../../base/failures.ts'
import { readLines } from '../../base/files/text-file.ts'
import { decodeUtf8 } from '../../base/files/utf8-text.ts'
import { readSchemaTypes } from '../../formats/fields/field-types.ts'
import { type SerializedRecord, withEnvelopeHeaders } from '../../records/produce/encode-record.ts'
import { parseExportedEnvelope } from '../../records/produce/write-check/exported-envelopes.ts'
import { toValueLayout } from '../../records/produce/write-check/value-types.ts'
import type { Seed } from '../../settings/project/cluster-description.ts'
import { guessImportFormat } from '../../shared/import-format.ts'
import { findFields, listUnusedColumns } from '../../transfer/import/known-fields.ts'
import { emptyParseOptions, openRecordFile } from '../../transfer/import/open-record-file.ts'
import { type ReadRecord, type RecordFile, validateRecords } from '../../transfer/import/record-file.ts'
import { type ImportedRecord, utf8 } from '../../transfer/imported-record.ts'
import { locateFailure } from './contents-target.ts'
import { encodeFirstFit, encodeKeyField, type SeedEncoder, type SeedEncoders } from './seed-encoders.ts'
import type { SourceTexts } from './seed-records.ts'

type FileSeed = Extract<Seed, { kind: 'file' }>

export const chooseFormat = ({ file, keySeparator }: FileSeed) =>
  keySeparator === undefined ? guessImportFormat(file.name) : 'text'

/** Passes on each record of a file, and returns the import's warnings. Throws FailureError. */
export async function readSeedFile(
  seed: FileSeed,
  encoders: SeedEncoders,
  onRecord: (record: SerializedRecord, texts: SourceTexts, line: number) => void,
): Promise<string[]> {
  const { name } = seed.file
  let origin = name
  let lines: TableLines | undefined
  try {
    const file = await openSeedFile(seed, encoders.findDefault(seed.topic, 'value'))
    if (chooseFormat(seed) === 'csv') lines = new TableLines(file)
    // A mistake in the file as a whole explains a rejected record, but is known only at its end.
    let rejected: { readonly line: number; readonly error: unknown } | undefined
    const passOn = ({ record: imported, line }: ReadRecord, rowLines: readonly string[] | undefined) => {
      if (rejected !== undefined) return
      try {
        const record = preferValueText(imported)
        const texts = rowLines === undefined ? listTexts(record) : listRowTexts(rowLines)
        onRecord(encodeRecord(splitKey(record, seed), seed, encoders), texts, line)
      } catch (error) {
        rejected = { line, error }
      }
    }
    // A row's lines end where the next row begins.
    let previous: ReadRecord | undefined
    let headLines: readonly string[] | undefined
    for await (const batch of file.batches())
      for (const row of batch) {
        while (lines?.lacks(row.line) === true) await lines.readMore()
        const linesAbove = lines?.takeBefore(row.line)
        if (previous === undefined) headLines = linesAbove
        else passOn(previous, linesAbove)
        previous = row
      }
    while (lines?.lacks(Number.POSITIVE_INFINITY) === true) await lines.readMore()
    const lastLines = lines?.takeBefore(Number.POSITIVE_INFINITY)
    if (previous === undefined) headLines = lastLines
    else passOn(previous, lastLines)
    const ambiguity = file.unclear()
    if (ambiguity !== null) throw badInput(ambiguity, 'Correct the file. If each whole row or object is a value, set keyField.')
    if (headLines !== undefined && (previous !== undefined || headLines.length > 0)) checkHeader(file, headLines)
    if (rejected !== undefined) {
      origin = `${name}: line ${rejected.line}`
      throw rejected.error
    }
    const emptyWarnings = previous === undefined ? ['the file has no records'] : []
    return [...emptyWarnings, ...file.findings().warnings, ...file.caveats().warnings].map(warning => `${name}: ${warning}`)
  } catch (error) {
    throw locateFailure(origin, error)
  } finally {
    await lines?.close()
  }
}

/** Reads a table's lines alongside its rows. Blanks repetitions of the header, which would otherwise count as part of the row above them. */
class TableLines {
  readonly #batches: ReturnType<typeof readLines>
  readonly #headerLine: number | undefined
  #header: string | undefined
  /** The lines that have been read, of which the first `#takenCount` have been taken. */
  #texts: string[] = []
  #takenCount = 0
  #lastLine = 0
  #isAtEnd = false

  constructor({ file, firstRowLine }: RecordFile) {
    this.#batches = readLines(file)
    this.#headerLine = firstRowLine
  }

  /** Whether `takeBefore` needs `readMore` first. */
  lacks(line: number): boolean {
    return !this.#isAtEnd && this.#lastLine < line
  }

  async readMore(): Promise<void> {
    const { done, value } = await this.#batches.next()
    this.#isAtEnd = done === true
    if (this.#takenCount > 0) this.#texts = this.#texts.slice(this.#takenCount)
    this.#takenCount = 0
    for (const { utf8, number } of value ?? []) {
      const text = decodeUtf8(utf8)
      this.#texts.push(text.trim() === this.#header ? '' : text)
      if (number === this.#headerLine) this.#header = text.trim()
      this.#lastLine = number
    }
  }

  takeBefore(line: number): string[] {
    const from = this.#takenCount
    this.#takenCount = this.#texts.length - Math.max(0, this.#lastLine - line + 1)
    return this.#texts.slice(from, this.#takenCount)
  }

  async close(): Promise<void> {
    await this.#batches.return()
  }
}

/** An import skips what is above the widest of the first rows as a title. Nobody previews a seed, so a stray comma would lose records. */
function checkHeader({ reading }: RecordFile, linesAbove: readonly string[]): void {
  const above = linesAbove.flatMap((text, index) => (/^\s*$|^"?sep=/i.test(text) ? [] : index + 1))
  const hasNames = reading.hasNames === true
  if (above.length > (hasNames ? 1 : 0))
    throw badInput(
      `line ${hasNames ? above.at(-1) : linesAbove.length + 1} has more cells than the first line`,
      'Start with the column names, and quote text that contains a separator.',
    )
  if (!hasNames) throw badInput('the first line must have the column names')
}

/** The import dialog asks whether whole rows or objects are the values. Here they are, unless the file is clearly an export of records. */
async function openSeedFile(seed: FileSeed, encoder: SeedEncoder | undefined): Promise<RecordFile> {
  const { keyField } = seed
  const format = chooseFormat(seed)
  const request = {
    path: seed.file.path,
    format,
    timeZone: 'UTC',
    keepPartition: false,
    keepTimestamp: false,
    encode: encoder !== undefined,
    isSeed: true,
  }
  const detected = await openRecordFile({ ...request, reading: emptyParseOptions })
  const known = findFields(detected.names)
  // Seeds ignore a record's timestamp, so a time series would lose its times.
  const isTimeSeries = detected.names.length === 2 && typeof known?.fields.timestamp === 'string'
  const hasOwnFields = known !== undefined && known.fields.key === null && (known.unknown.length > 0 || isTimeSeries)
  const hasKeyField = keyField !== undefined && detected.names.includes(keyField)
  const isWholeRow = detected.reading.fields?.value === 'whole' || hasOwnFields || hasKeyField
  // A column such as `size` is data too, unless a schema or `keyField` applies to the value's column.
  const mayHaveOwnColumns = format === 'csv' && known?.fields.key === null && encoder === undefined && keyField === undefined
  const hasOwnColumns = mayHaveOwnColumns && listUnusedColumns(detected.names).some(name => name !== 'topic')
  if (!isWholeRow && !hasOwnColumns) return detected
  const key = keyField === undefined && !hasOwnFields ? (detected.reading.fields?.key ?? null) : null
  const fields = { key, value: 'whole', headers: null, partition: null, timestamp: null } as const
  const findTypes = async () => encoder && readSchemaTypes(toValueLayout(encoder.schema))
  const file = await openRecordFile({ ...request, reading: { ...emptyParseOptions, fields } }, findTypes)
  if (format !== 'csv') return file
  // A table learns the types of its columns by being read.
  const { problem } = await validateRecords(file)
  // The value's column can still be seeded, with a warning about the others.
  if (problem !== null && !isWholeRow) return detected
  if (encoder !== undefined) file.enforceSchemaTypes?.()
  return file
}

/** An exported line can have a value's original bytes beside its text. Their schema id belongs to another registry. */
function preferValueText(record: ImportedRecord): ImportedRecord {
  const { envelopes } = record
  const decoded = envelopes?.alternatives?.value
  if (envelopes === undefined || decoded === undefined) return record
  return { ...record, value: utf8(decoded.text), envelopes: { ...envelopes, value: decoded.envelope } }
}

function toText(bytes: Uint8Array | null): string | undefined {
  if (bytes === null) return undefined
  return isUtf8(bytes) ? decodeUtf8(bytes) : Buffer.from(bytes).toString('base64')
}

const listTexts = ({ key, value, headers }: ImportedRecord): SourceTexts => [
  toText(key),
  toText(value),
  ...headers.flatMap(it => [it.key, toText(it.value)]),
]

/** The JSON of a table's row depends on the types of the other rows, so the row is identified by its lines. */
const listRowTexts = (lines: readonly string[]): SourceTexts => [undefined, lines.join('\n').trim()]

/** Splits a line at its first separator, as the console producer does. */
function splitKey(record: ImportedRecord, { keySeparator }: FileSeed): ImportedRecord {
  if (keySeparator === undefined || record.value === null) return record
  const line = Buffer.from(record.value)
  const index = line.indexOf(keySeparator)
  if (index < 0) throw badInput(`the key separator ${JSON.stringify(keySeparator)} is missing`)
  return { ...record, key: line.subarray(0, index), value: line.subarray(index + Buffer.byteLength(keySeparator)) }
}

function encodeRecord(record: ImportedRecord, { topic, keyField }: FileSeed, encoders: SeedEncoders): SerializedRecord {
  const findEncoder = (part: 'key' | 'value') => {
    const envelope = record.envelopes?.[part]
    const message = envelope === undefined ? undefined : parseExportedEnvelope(envelope, part).message
    return encoders.findDefault(topic, part, { message: message && { name: message.name } })
  }
  const schemas: Readonly<Record<string, SeedEncoder | undefined>> = { key: findEncoder('key'), value: findEncoder('value') }
  const encode = (part: 'key' | 'value') => {
    const bytes = record[part]
    const encoder = schemas[part]
    if (bytes === null || encoder === undefined) return bytes
    // A serialized record would have another registry's schema id.
    if (bytes[0] === 0 || !isUtf8(bytes))
      throw badInput(
        `the ${part} is binary, so it cannot be encoded with the declared schema`,
        'Export the records as JSON lines.',
      )
    const text = decodeUtf8(bytes)
    return encodeFirstFit(encoder, part, /^\s*[[{"]/.test(text) ? [text] : [text, JSON.stringify(text)])
  }
  return {
    value: encode('value'),
    key: keyField === undefined || record.value === null ? encode('key') : encodeKeyField(record.value, keyField, schemas['key']),
    headers: withEnvelopeHeaders(record.headers, { get: part => schemas[part], registeredSchema: () => undefined }),
  }
}
