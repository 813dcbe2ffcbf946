// Helps to find the record that made a sink connector fail, since the worker's stack trace doesn't identify it. The trace is
// turned into a JavaScript filter, with which the caller scans the sink's pending records.
// Example: the trace says "Unrecognized token 'hello'", so the filter selects records that are not JSON and contain that token.
import type { ConnectorConfig } from '../../../src-main/contract/views/connect.ts'
import type { RecordRow } from '../../../src-main/contract/views/records.ts'

export type ConvertedPart = 'key' | 'value'

/** A failure in Kafka's JsonConverter. The worker reports neither the record nor whether its key or value failed. */
export interface JsonFailure {
  /** Whether the JSON was valid but lacked the `schema` and `payload` envelope. */
  readonly lacksSchema: boolean
  /** The record parts that may have caused the failure. */
  readonly parts: readonly ConvertedPart[]
  /** False if the culprit could be a converter from the worker's own config, which the REST API does not expose. */
  readonly isCertain: boolean
  /** A regular expression that the failing text matches, derived from the parser's message. Empty if the message gives no clue. */
  readonly textPattern: string
}

const bothParts = ['key', 'value'] as const
const jsonConverter = 'org.apache.kafka.connect.json.JsonConverter'

/** Connect accepts the converter's full class name, `JsonConverter`, or just `Json`. */
const usesJson = (config: ConnectorConfig, part: ConvertedPart): boolean =>
  /(^|\.)Json(Converter)?$/.test(config[`${part}.converter`]?.trim() ?? '')

/** Returns undefined unless the stack trace shows a failure in the JsonConverter. */
export function parseJsonFailure(trace: string, config: ConnectorConfig): JsonFailure | undefined {
  const lacksSchema = trace.includes('JsonConverter with schemas.enable requires')
  const isSyntaxError = /JsonConverter[\s\S]*Json(Parse|EOF)Exception/.test(trace)
  if (!lacksSchema && !isSyntaxError) return undefined
  const textPattern = lacksSchema ? '' : extractTextPattern(trace)
  return { lacksSchema, textPattern, ...findSuspectedParts(config, textPattern !== '') }
}

/** A part can have failed if the connector sets a JSON converter for it, or sets none and so inherits the worker's unknown converter. */
function findSuspectedParts(config: ConnectorConfig, hasTextPattern: boolean): Pick<JsonFailure, 'isCertain' | 'parts'> {
  const jsonParts = bothParts.filter(part => usesJson(config, part))
  const usesWorkerConverter = (part: ConvertedPart) => config[`${part}.converter`] === undefined
  const possibleParts = bothParts.filter(part => jsonParts.includes(part) || usesWorkerConverter(part))
  const hasOneCandidate = possibleParts.length <= 1
  const areBothJson = jsonParts.length === bothParts.length
  // A text pattern is specific enough for the scan to find out which of the parts has failed.
  if (hasTextPattern || hasOneCandidate || areBothJson) return { isCertain: true, parts: possibleParts }
  // The worker's converter may not be JSON, and a scan would then blame a valid part, such as a plain string key. So only the
  // likeliest part is suspected.
  return { isCertain: false, parts: jsonParts.length > 0 ? jsonParts : ['value'] }
}

/**
 * Turns the JSON parser's message into a regular expression for the text that caused it:
 * - "Unrecognized token 'hello'": `hello` is at the start, or follows `[`, `:` or `,`.
 * - "Unexpected character ('<' (code 60))": the text contains `<` and does not start with a letter.
 * - "Unexpected end-of-input": the text starts like an object, an array or a string.
 */
function extractTextPattern(trace: string): string {
  const token = /Unrecognized token '(\w+)'/.exec(trace)?.[1]
  if (token !== undefined) return String.raw`(^|[\[:,])\s*${token}\b`
  const code = /Unexpected character \('[ -~]' \(code (\d+)\)/.exec(trace)?.[1]
  // Text that starts with a letter would have been reported as an unrecognized token.
  const noLetterAtStart = String.raw`^(?!\s*[A-Za-z])`
  if (code !== undefined) return String.raw`${noLetterAtStart}[^]*\x${Number(code).toString(16)}`
  return trace.includes('Unexpected end-of-input') ? String.raw`^\s*[{\["]` : ''
}

// The next functions return JavaScript source code for the scan's filter. In that code, `key` and `value` are variables. Each is null if
// it is missing, already parsed if it is a JSON object or array, and otherwise a string.
const failsToParse = (part: ConvertedPart): string =>
  `(() => { try { JSON.parse(${part}); return false } catch { return true } })()`
const isNotJson = (part: ConvertedPart): string =>
  `(typeof ${part} === 'string' && ${part}.trim() !== '' && ${failsToParse(part)})`
const hasNoSchema = (part: ConvertedPart): string =>
  `(${part} !== null && (typeof ${part} === 'string' || Object.keys(${part}).sort().join() !== 'payload,schema'))`

/** Builds a filter for records whose `part` would fail as the stack trace describes. */
export const buildFailingFilter = ({ lacksSchema, textPattern }: JsonFailure, part: ConvertedPart): string =>
  lacksSchema
    ? `!${isNotJson(part)} && ${hasNoSchema(part)}`
    : `${isNotJson(part)} && new RegExp(${JSON.stringify(textPattern)}).test(${part})`

/** Builds a filter for records that the converters can read. Tombstones are excluded, because every converter accepts them. */
export function buildReadableFilter({ lacksSchema }: JsonFailure, failedPart: ConvertedPart, config: ConnectorConfig): string {
  const expectsSchemaEnvelope = (part: ConvertedPart): boolean => {
    // The settings of the worker's own converter are unknown, so the failure is the only evidence.
    if (!usesJson(config, part)) return lacksSchema
    const areSchemasDisabled = /false/i.test(config[`${part}.converter.schemas.enable`] ?? '')
    const hasSchemaInConfig = Boolean(config[`${part}.converter.schema.content`])
    return !areSchemasDisabled && !hasSchemaInConfig
  }
  const failureConditions = bothParts
    .filter(part => part === failedPart || usesJson(config, part))
    .map(part => (expectsSchemaEnvelope(part) ? hasNoSchema(part) : isNotJson(part)))
  return `value !== null && !(${failureConditions.join(' || ')})`
}

export interface FailingRecord {
  readonly part: ConvertedPart
  readonly row: RecordRow
}

/** Returns the first failing record in each partition. A worker converts the key before the value. */
export function pickFirstPerPartition(failingRecords: readonly FailingRecord[]): FailingRecord[] {
  const conversionOrder = ({ part }: FailingRecord) => bothParts.indexOf(part)
  const latestFirst = failingRecords.toSorted((a, b) => b.row.offset - a.row.offset || conversionOrder(b) - conversionOrder(a))
  const firstByPartition = new Map<number, FailingRecord>()
  // Each earlier failure replaces the later one of its partition.
  for (const record of latestFirst) firstByPartition.set(record.row.partition, record)
  return [...firstByPartition.values()]
}

/**
 * Determines whether skipping records helps. `some`: other records are readable. `every`: no pending record is readable. `settings`: the
 * config or the schema registry is at fault, regardless of the record.
 */
export type FailureExtent = 'some' | 'every' | 'settings' | 'unknown'

/** The errors that no single record causes. */
const configErrorPatterns = [
  // The settings of the converter or of a transform don't suit the topic.
  /schemas\.enable requires/,
  /Only (Struct|Map) objects supported/,
  // A network or TLS error.
  /java\.net\.\w+Exception/,
  /javax\.net\.ssl\./,
  // The schema registry denies access, or fails.
  /RestClientException: [^\n]*error code: (401|403|5\d\d)/,
]

/** `scanResult` says how many of the sink's pending records fail, and whether any is readable. One failing record alone proves nothing. */
export function classifyFailure(
  trace: string,
  scanResult?: { readonly failing: number; readonly hasReadable: boolean },
): FailureExtent {
  if (scanResult?.hasReadable === true && scanResult.failing > 0) return 'some'
  if (scanResult !== undefined && scanResult.failing > 1) return 'every'
  return configErrorPatterns.some(pattern => pattern.test(trace)) ? 'settings' : 'unknown'
}

/** The worker applies a connector's converter settings only if the connector also sets the converter class. */
export const plainJsonSettings = (part: ConvertedPart): ConnectorConfig => ({
  [`${part}.converter`]: jsonConverter,
  [`${part}.converter.schemas.enable`]: 'false',
})
