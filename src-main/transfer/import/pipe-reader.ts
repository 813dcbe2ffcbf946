// Reads the records of a pipe with the parsers for files. A pipe cannot be sampled, so the fields of each JSON value are detected from
// that value alone. The first one decides whether the pipe has whole records or only values.
import { type Batches, mapBatches } from '../../base/batches.ts'
import { badInput } from '../../base/failures.ts'
import { decodeUtf8 } from '../../base/files/utf8-text.ts'
import { FailureError } from '../../contract/failure.ts'
import type { ImportParseOptions } from '../../contract/views/transfer.ts'
import { type MemberNames, MemberScanner } from '../../formats/json/json-members.ts'
import {
  findRoundedNumber,
  hasUnroundedInteger,
  mayHaveLargeNumber,
  type Original,
} from '../../records/browse/original-literals.ts'
import { isJson, splitChildren } from '../../shared/json/json-scanner.ts'
import type { InputPipe } from './input-pipe.ts'
import { createJsonParser, listFieldNames, matchExportNames } from './json-file.ts'
import { findLiterals } from './json-record.ts'
import { type JsonValue, readFirstCharacters, readJsonValues } from './json-values.ts'
import { type ImportedFields, isBase64Name } from './known-fields.ts'
import { openLineRecords } from './open-record-file.ts'
import type { ReadRecord } from './record-file.ts'

export interface PipedRecord extends ReadRecord {
  /** True if the line has its key or value in Base64. */
  readonly hasRawBytes: boolean
}

interface PipeOptions {
  readonly format?: 'jsonl' | 'text' | undefined
  readonly isFile?: boolean | undefined
  readonly reading: ImportParseOptions
  /** False takes every number as it is. */
  readonly encode?: boolean | undefined
}

/** Yields each record as soon as it is complete. Throws BAD_INPUT that names the line. */
export async function* readPipedRecords(input: InputPipe, options: PipeOptions): Batches<PipedRecord> {
  const format = options.format ?? (await detectFormat(input))
  const rejectRounded = options.encode === false ? () => undefined : createRoundingCheck()
  if (format === 'jsonl') {
    const parse = createLineParser(options.reading, rejectRounded)
    return yield* mapBatches(readJsonValues(input), value => {
      input.forgetStart()
      return parse(value)
    })
  }
  yield* mapBatches(openLineRecords(input, options.reading).batches(), read => {
    input.forgetStart()
    // A single value without a line end comes from `printf`, but a series that stops in the middle of a line has been cut off.
    if (input.hasUnendedLine && read.line > 1 && options.isFile !== true)
      throw badInput(`line ${read.line} has no line end, so it may be incomplete`, 'If it is complete, end it with a newline.')
    // jq prints a value that is only a number, such as an Avro long, on a line of its own.
    const text = options.format === undefined ? decodeUtf8(read.record.value as Uint8Array) : ''
    rejectRounded(text, read.line, () => (isJson(text) ? findRoundedNumber('', text) : undefined), exactValuesAdvice)
    return { record: read.record, position: undefined, line: read.line, bytes: read.bytes, hasRawBytes: false }
  })
}

async function detectFormat(input: InputPipe): Promise<'jsonl' | 'text'> {
  return /^[{[]/.test(await readFirstCharacters(input)) ? 'jsonl' : 'text'
}

const cachedParsersMax = 1_000

function createLineParser(reading: ImportParseOptions, rejectRounded: RoundingCheck): (value: JsonValue) => PipedRecord {
  const scanner = new MemberScanner()
  /** The key is undefined for a value that is not an object. */
  const parsersByNames = new Map<MemberNames | undefined, ReturnType<typeof createParser>>()
  let hasRecords: boolean | undefined
  return value => {
    const members = scanner.scan(value.utf8)
    // Throws for invalid JSON.
    if (members === undefined) readNames(value)
    let parser = parsersByNames.get(members?.names)
    if (parser === undefined) {
      parser = createParser(readNames(value), value.number, reading)
      if (parsersByNames.size === cachedParsersMax) parsersByNames.clear()
      parsersByNames.set(members?.names, parser)
    }
    hasRecords ??= parser.isRecord
    if (parser.isRecord !== hasRecords)
      throw ambiguousLine(
        `line ${value.number} ${hasRecords ? 'has no “value”' : 'looks like a whole record'}, unlike the lines before it`,
      )
    // Only a selection of source topics skips a line.
    const read = parser.toRecord(value, members) as ReadRecord
    const advice = parser.isRecord ? exactRecordsAdvice : exactValuesAdvice
    const text = decodeUtf8(value.utf8)
    const { fields, hasRawBytes } = parser
    rejectRounded(text, value.number, () => findUnprotectedNumber(text, fields, read), advice)
    return { record: read.record, position: read.position, line: read.line, bytes: read.bytes, hasRawBytes }
  }
}

const exactRecordsAdvice = 'If the number is exact, pipe the lines into brokerbench import - --topic TOPIC.'
const exactValuesAdvice =
  'If the number is exact, pipe the lines into brokerbench import - --topic TOPIC --whole-value, or add --format text for one value per line.'

type RoundingCheck = (text: string, line: number, findRounded: () => Original | undefined, exactAdvice: string) => void

/** Any pipe may have passed through jq, so a number that looks rounded is rejected until another one proves that nothing rounds. */
function createRoundingCheck(): RoundingCheck {
  let keepsDigits = false
  return (text, line, findRounded, exactAdvice) => {
    if (keepsDigits || !mayHaveLargeNumber.test(text)) return
    keepsDigits = isJson(text) && hasUnroundedInteger(text)
    const rounded = keepsDigits ? undefined : findRounded()
    if (rounded === undefined) return
    throw badInput(
      `line ${line}: ${rounded.path || 'the value'} is ${rounded.text}, which may have been rounded by a tool such as jq`,
      `${exactAdvice} For a topic without a schema, --no-encode also accepts it. To edit records, print them with browse --editable, and keep “decodedAs” in each line.`,
    )
  }
}

/** Returns a number that looks rounded, unless the line is editable, or has checksums that vouch for it. */
function findUnprotectedNumber(text: string, fields: ImportedFields, { record }: ReadRecord): Original | undefined {
  if (fields.value === 'whole') return findRoundedNumber('', text)
  const members = splitChildren(text)
  if ((findLiterals(members, 'spelling') ?? findLiterals(members, 'originals')) !== undefined) return undefined
  const checks = record.envelopes?.byteChecks
  const names = [
    typeof checks?.key !== 'number' ? fields.key : null,
    typeof checks?.value !== 'number' && fields.value !== 'none' ? fields.value.field : null,
    fields.headers,
  ]
  return names.flatMap(name => (name === null ? [] : (findRoundedNumber(`.${name}`, members.get(name) ?? '') ?? [])))[0]
}

function readNames(value: JsonValue): string[] {
  const { number } = value
  try {
    return listFieldNames(value)
  } catch (error) {
    const hint = number === 1 ? 'If the lines are plain text, add --format text.' : undefined
    throw badInput(`line ${number}: not JSON: ${(error as Error).message}`, hint)
  }
}

function createParser(names: readonly string[], line: number, reading: ImportParseOptions) {
  const { detected, toRecord } = createJsonParser([{ line, names }], reading, { keepTimestamp: true })
  const mayBeRecord = matchExportNames(names) !== undefined || ['partition', 'offset'].every(name => names.includes(name))
  if (detected.ambiguity !== null && mayBeRecord) throw ambiguousLine(detected.ambiguity)
  const isRecord = detected.fields.value !== 'whole'
  return { toRecord, isRecord, fields: detected.fields, hasRawBytes: isRecord && names.some(isBase64Name) }
}

const ambiguousLine = (message: string) => new FailureError({ code: 'BAD_INPUT', reason: 'AMBIGUOUS_FILE', message })
