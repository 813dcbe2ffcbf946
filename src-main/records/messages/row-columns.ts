import { minifyJson, parseString } from '../../shared/json/json-scanner.ts'
import { parsePath } from '../../shared/fields/field-path.ts'
import { fieldCharsMax } from '../../contract/limits.ts'
import type { RowBatch } from '../../contract/views/records.ts'
import { sequenceAfter } from '../../../broker-core/kafka/records/batch-header.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { oneLine } from '../../formats/decoders/text.ts'
import { findExactValues, buildPathTree } from '../../formats/json/json-path.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { RecordFields } from '../search/record-fields.ts'

/** The optional columns of a row: user-defined fields and batch metadata. */
export interface RowColumns {
  fields(record: LogRecord): readonly (string | null)[]
  batch(record: LogRecord): RowBatch | null
}

/** Controls how much of a field is extracted, and how it is formatted. */
interface FieldFormat {
  readonly valueBytesMax: number
  readonly header: (bytes: Uint8Array, record: LogRecord, decoding: Decoding) => string
  /** Formats the JSON tokens that a path selects. */
  readonly text: (tokens: readonly string[]) => string
}

/** Only this many characters of an object or array are formatted, which is more than a cell shows. */
const laidOutCharsMax = 2_000

const formatCellToken = (token: string): string =>
  token.startsWith('"') ? oneLine(unquoted(token)) : minifyJson(token.slice(0, laidOutCharsMax))

const forCell: FieldFormat = {
  // Extracting fields from larger values would take too long for a whole page.
  valueBytesMax: 1_048_576,
  header: (bytes, record, decoding) => truncate(decoding.preview('header', bytes, record).text),
  text: tokens => truncate(tokens.map(formatCellToken).join(', ')),
}

const forCopy: FieldFormat = {
  valueBytesMax: Number.POSITIVE_INFINITY,
  header: (bytes, record, decoding) => decoding.compact('header', bytes, record),
  text: tokens => tokens.map(token => (token.startsWith('"') ? unquoted(token) : minifyJson(token))).join(', '),
}

/** Reads the fields of records in full, without truncating them to fit a cell. */
export const createWholeFieldReader = (fields: readonly string[], decoding: Decoding): RowColumns['fields'] =>
  createColumnReader(fields, decoding, forCopy)

export const wholeFields = (fields: readonly string[], decoding: Decoding, record: LogRecord): readonly (string | null)[] =>
  createWholeFieldReader(fields, decoding)(record)

export const noColumns: RowColumns = { fields: () => [], batch: () => null }

/** Builds the requested columns. Throws BAD_INPUT for an invalid path. */
export function rowColumns(
  request: { readonly fields: readonly string[]; readonly batchFacts: boolean },
  decoding: Decoding,
): RowColumns {
  const fields = request.fields.length === 0 ? noColumns.fields : createColumnReader(request.fields, decoding, forCell)
  return { fields, batch: request.batchFacts ? rowBatch : noColumns.batch }
}

interface FieldColumn {
  /** The index among the requested fields. */
  readonly at: number
  /** The name of a header, or a path. */
  readonly name: string
}

function createColumnReader(fields: readonly string[], decoding: Decoding, form: FieldFormat): RowColumns['fields'] {
  const headers: FieldColumn[] = []
  const inKey: FieldColumn[] = []
  const inValue: FieldColumn[] = []
  for (const [at, field] of fields.entries()) {
    if (field.startsWith('header:')) headers.push({ at, name: field.slice('header:'.length) })
    else if (field.startsWith('key:')) inKey.push({ at, name: field.slice('key:'.length) })
    else inValue.push({ at, name: field })
  }
  const reader = new RecordFields(decoding)
  const keyReader = createPartReader('key', inKey, reader, form)
  const valueReader = createPartReader('value', inValue, reader, form)
  return record => {
    const texts: (string | null)[] = fields.map(() => null)
    for (const { at, name } of headers) {
      const bytes = record.headers.find(header => header.name === name)?.value ?? null
      if (bytes !== null) texts[at] = form.header(bytes, record, decoding)
    }
    keyReader(record, texts)
    valueReader(record, texts)
    return texts
  }
}

/** Returns a function that writes the fields of a key or value into the texts of a row. */
function createPartReader(part: 'key' | 'value', paths: readonly FieldColumn[], reader: RecordFields, form: FieldFormat) {
  if (paths.length === 0) return () => undefined
  const steps = paths.map(({ name }) => parsePath(name))
  const tree = buildPathTree(steps)
  const fields = reader[part]
  const slots = steps.map(path => fields.addPath(path))
  // Unlike a query, a column also shows the fields of invalid JSON.
  function findTokens(record: LogRecord): readonly (readonly string[])[] {
    if (fields.read(record) && fields.isObject) return slots.map(slot => fields.getValues(slot).map(String))
    const json = decodeJsonContainer(part, record, reader.decoding)
    return json === undefined ? [] : findExactValues(json, tree, paths.length)
  }
  return (record: LogRecord, texts: (string | null)[]): void => {
    if ((record[part]?.length ?? 0) > form.valueBytesMax) return
    for (const [number, tokens] of findTokens(record).entries())
      texts[(paths[number] as FieldColumn).at] = tokens.length === 0 ? null : form.text(tokens)
  }
}

/** Returns undefined unless the key or value is a JSON object or array. */
function decodeJsonContainer(part: 'key' | 'value', record: LogRecord, decoding: Pick<Decoding, 'compact'>): string | undefined {
  const bytes = record[part]
  if (bytes === null) return undefined
  try {
    const text = decoding.compact(part, bytes, record)
    const json = text.charCodeAt(0) === 0xfeff ? text.slice(1) : text
    return /^\s*[{[]/.test(json) ? json : undefined
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}

const unquoted = (token: string): string => parseString(token) ?? token

/** Never splits a surrogate pair. */
function truncate(text: string): string {
  if (text.length <= fieldCharsMax) return text
  const last = text.charCodeAt(fieldCharsMax - 2)
  const isHalf = last >= 0xd800 && last <= 0xdbff
  return `${text.slice(0, isHalf ? fieldCharsMax - 2 : fieldCharsMax - 1)}…`
}

function rowBatch({ batch, offset }: LogRecord): RowBatch | null {
  if (batch === undefined) return null
  const { leaderEpoch, producerId, producerEpoch, baseSequence, baseOffset, compression } = batch
  const sequence = baseSequence < 0 ? -1 : sequenceAfter(baseSequence, offset - baseOffset)
  return { baseOffset, leaderEpoch, producerId, producerEpoch, sequence, compression }
}
