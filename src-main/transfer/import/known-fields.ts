// Recognizes which columns or JSON fields of an imported file hold the parts of a record: key, value, headers, partition and timestamp.
// Example: in a CSV file with the columns `Message Key`, `payload` and `offset`, the first is the key and the second is the value.
import type { ImportParseOptions } from '../../contract/views/transfer.ts'

export type ImportedFields = NonNullable<ImportParseOptions['fields']>
type Part = 'key' | 'value' | 'headers' | 'partition' | 'timestamp'

/** Names for the parts of a record in files of kcat, Redpanda Console, kafbat UI, AKHQ and spreadsheets. The first match is used. */
const namesByPart: Readonly<Record<Part, readonly string[]>> = {
  key: ['keybase64', 'key', 'messagekey', 'recordkey', 'msgkey'],
  value: ['valuebase64', 'value', 'payload', 'messagevalue', 'recordvalue', 'message', 'msg', 'body'],
  headers: ['headers', 'header', 'messageheaders', 'recordheaders'],
  partition: ['partition', 'partitionid'],
  timestamp: ['timestampms', 'timestamp', 'ts', 'time', 'datetime', 'date', 'createtime'],
}

/** These names are ambiguous: a file of bare values, such as `{"message": "…"}`, may have them too. */
const ambiguousNames: ReadonlySet<string> = new Set(['message', 'msg', 'body', 'time', 'datetime', 'date'])

/** Other fields of exports, which are not parts of a record. */
const ignoredNames: ReadonlySet<string> = new Set([
  'topic',
  'offset',
  'timestamptype',
  'tstype',
  'broker',
  'leaderepoch',
  'compression',
  'compressiontype',
  'istransactional',
  'keysize',
  'valuesize',
  'headerssize',
  'size',
  'keyschemaid',
  'valueschemaid',
  'keysubject',
  'valuesubject',
  'keyserde',
  'valueserde',
  'keyformat',
  'valueformat',
  'keyencoding',
  'valueencoding',
  'keyenvelope',
  'valueenvelope',
  'decodedas',
  'reformatted',
  'poison',
])

/** The same few names are looked up for each record. */
const normalizedNames = new Map<string, string>()
const cachedNamesMax = 1_000
const cachedNameCharsMax = 100

/** Normalizes a name for the lists above, so that `Message Key`, `message_key` and `messageKey` are equal. */
function normalizeName(name: string): string {
  let normalized = normalizedNames.get(name)
  if (normalized !== undefined) return normalized
  normalized = name.toLowerCase().replaceAll(/[^\p{L}\p{N}]/gu, '')
  if (normalizedNames.size === cachedNamesMax) normalizedNames.clear()
  if (name.length <= cachedNameCharsMax) normalizedNames.set(name, normalized)
  return normalized
}

/** Earlier ones of `knownNames` are preferred. */
function findKnownName(fieldNames: readonly string[], knownNames: readonly string[]): string | undefined {
  for (const knownName of knownNames) for (const name of fieldNames) if (normalizeName(name) === knownName) return name
  return undefined
}

export interface FoundFields {
  readonly fields: ImportedFields
  /** The names that match no part of a record. */
  readonly unknown: readonly string[]
  /** True if the value's name could also be a field inside a value. */
  readonly isAmbiguous: boolean
}

/** Counts how many parts of a record the names cover. */
export const countKnownNames = (fieldNames: readonly string[]): number =>
  Object.values(namesByPart).filter(knownNames => fieldNames.some(name => knownNames.includes(normalizeName(name)))).length

/** Recognizes the output of `browse --json`. Elsewhere, as in Kafka Connect's JSON, a field named `schema` is part of the value. */
export const isBrowsedLine = (fieldNames: readonly string[]): boolean =>
  ['offset', 'time', 'value'].every(name => fieldNames.includes(name))

/** Finds the parts of a record by their names. Undefined when none of the names is that of a value. */
export function findFields(fieldNames: readonly string[]): FoundFields | undefined {
  const find = (part: Part) => findKnownName(fieldNames, namesByPart[part]) ?? null
  const value = find('value')
  if (value === null) return undefined
  const otherParts = { key: find('key'), headers: find('headers'), partition: find('partition'), timestamp: find('timestamp') }
  const isUsed = (name: string) =>
    name === value ||
    Object.values(otherParts).includes(name) ||
    ignoredNames.has(normalizeName(name)) ||
    ((name === 'schema' || name === 'keySchema') && isBrowsedLine(fieldNames))
  return {
    fields: { ...otherParts, value: { field: value } },
    unknown: fieldNames.filter(name => name !== '' && !isUsed(name)),
    isAmbiguous: ambiguousNames.has(normalizeName(value)),
  }
}

/** Returns the columns that hold no part of a record. Only in an export, which has positions, does a name such as `size` mean metadata. */
export function listUnusedColumns(names: readonly string[]): string[] {
  const found = findFields(names)
  if (found === undefined) return []
  const isExport = found.fields.partition !== null && findKnownName(names, ['offset']) !== undefined
  const isOwnColumn = (name: string) => !isExport && name !== 'decodedAs' && ignoredNames.has(normalizeName(name))
  return names.filter(name => found.unknown.includes(name) || isOwnColumn(name))
}

/** Finds the field that names a record's topic. In a file of bare values, or as a part of the record, such a field is just data. */
export function findTopicField(fieldNames: readonly string[], { value, ...otherParts }: ImportedFields): string | undefined {
  if (value === 'whole') return undefined
  const partNames = [...Object.values(otherParts), value === 'none' ? null : value.field]
  return fieldNames.find(name => normalizeName(name) === 'topic' && !partNames.includes(name))
}

interface HeaderFields {
  readonly name: string | undefined
  readonly value: string | undefined
  readonly unknown: readonly string[]
}

/** Finds the name and the value among the fields of one header. */
export function findHeaderFields(fieldNames: readonly string[]): HeaderFields {
  const name = findKnownName(fieldNames, ['key', 'name', 'headerkey', 'headername'])
  const value = findKnownName(fieldNames, ['value', 'valuebase64', 'stringvalue', 'headervalue', 'val'])
  return { name, value, unknown: fieldNames.filter(field => field !== name && field !== value) }
}

/** True for the name of a field that contains Base64. */
export const isBase64Name = (name: string): boolean => normalizeName(name).endsWith('base64')

/** Whether a timestamp field is known to hold milliseconds: by its name, or because the file has the columns of Brokerbench's export. */
export const isMillisecondsName = (name: string, allColumns: readonly string[] = []): boolean =>
  ['timestampms', 'ts'].includes(normalizeName(name)) || isOwnCsvExport(allColumns)

const isOwnCsvExport = (columns: readonly string[]): boolean => ownExportColumns.every(own => columns.includes(own))

const ownExportColumns = ['partition', 'offset', 'timestamp', 'key', 'value', 'headers']

/** What an import takes from the file in addition to keys, values and headers. */
export interface KeepOptions {
  /** Only false drops them. */
  readonly keepPartition?: boolean | undefined
  readonly keepTimestamp: boolean
}

/** Removes fields that the import does not use, so that errors in them do not matter. */
export const dropUnusedFields = (fields: ImportedFields, { keepPartition, keepTimestamp }: KeepOptions): ImportedFields => ({
  ...fields,
  partition: keepPartition === false ? null : fields.partition,
  timestamp: keepTimestamp ? fields.timestamp : null,
})
