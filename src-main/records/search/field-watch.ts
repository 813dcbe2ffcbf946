// Watches the records of a scan for the fields that a query names, so that a typo doesn't look like an empty result.
// Example: no record has `stauts`, but the first records have `status` → "No scanned record has the field stauts. Did you mean status?"
// A "screen" is a quick check of a record's raw bytes that rules out records before they are decoded. This class only sees the records
// that pass it, so it widens the screen to let through those that it needs.
import { closestName } from '../../../broker-core/kafka/base/closest-name.ts'
import { listFieldPaths } from '../../shared/fields/field-sample.ts'
import { formatField, metadataFields, type RecordField } from '../../shared/fields/record-field.ts'
import type { FieldHint } from '../../contract/views/search.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import type { RecordFilter } from './combine-filters.ts'
import { anyScreen, everyScreen, fieldScreen, type Screen } from './raw-screen.ts'
import type { RecordFields } from './record-fields.ts'
import { createConditionReader, createJsonReader, decodeJson } from './record-field.ts'

/** Field names for suggestions are collected from this many records, and from up to `sampledRecordsMax` while a field is still missing. */
const sampledRecordsMin = 50
export const sampledRecordsMax = 500
export const sampledBytesMax = 262_144
const knownFieldsMax = 2_000
const exampleCharsMax = 12

interface WatchedField {
  readonly field: RecordField
  /** Whether a record has the field. */
  readonly isIn: RecordFilter['matches']
  /** Passes the records that may have the field. Undefined if no record can be ruled out. */
  readonly screen: Screen | undefined
}

export class FieldWatch {
  /** Decodes records and reads their fields. */
  readonly #fields: RecordFields
  /** The fields that no record has had so far. */
  readonly #missingFields = new Set<WatchedField>()
  /** The built-in fields in the query, such as `size`. The user may have meant a field of the value with the same name. */
  readonly #builtInNames = new Set<string>()
  /** The fields of the first records, each with the JSON of one value as an example. Headers and long values have '' instead. */
  readonly sampledFields = new Map<string, string>()
  /** The hints about ambiguous operands, by field. */
  readonly #ambiguities = new Map<string, FieldHint>()
  #sampledCount = 0
  #needsNames = false

  constructor(fields: RecordFields) {
    this.#fields = fields
  }

  /**
   * Starts watching a field. `literal` matches the records that contain the whole condition as text. Such a record counts as having the
   * field, because a query such as `urn:order:7` was then probably not meant as a condition.
   */
  add(field: RecordField, literal?: RecordFilter): void {
    // `root` is the part of the record, and `steps` is the path within it: `value.address.city` has two steps.
    const isJsonField = 'steps' in field && field.steps.length > 0
    const isBuiltIn = field.root !== 'header' && !isJsonField
    if (isBuiltIn) {
      this.#builtInNames.add(formatField(field))
      return
    }
    // Only a query's condition has a `literal`. Its reader also finds flattened names such as "http.status".
    const read = literal === undefined ? createJsonReader(field, this.#fields) : createConditionReader(field, this.#fields)
    const acceptsAnyValue = () => true
    const screen = fieldScreen(field, acceptsAnyValue, { needsDigits: false })
    this.#missingFields.add({
      field,
      isIn: (partition, record) => read(partition, record).length > 0 || literal?.matches(partition, record) === true,
      screen: literal === undefined ? screen : anyScreen([screen, literal.screen]),
    })
  }

  /** Fills `sampledFields` from the first records, even if no field is missing. */
  collectNames(): void {
    this.#needsNames = true
  }

  /** Reports an operand that the user may have meant differently. */
  addAmbiguity(field: RecordField, message: string): void {
    const name = formatField(field)
    this.#ambiguities.set(name, { kind: 'ambiguous', field: name, suggestion: null, message })
  }

  /** Whether further records cannot change the hints. */
  get isSettled(): boolean {
    if (this.#missingFields.size > 0) return false
    const needsSample = this.#builtInNames.size > 0 || this.#needsNames
    return !needsSample || this.#sampledCount >= sampledRecordsMin
  }

  /** Extends a filter's screen, so that it also passes the first records, and those that may have a field that is still missing. */
  widen(screen: Screen | undefined): Screen | undefined {
    const firstRecordsScreen = passWhile(() => this.#sampledCount < sampledRecordsMin && !this.isSettled)
    const candidateScreens = [...this.#missingFields].map(watched =>
      everyScreen([passWhile(() => this.#missingFields.has(watched)), watched.screen]),
    )
    return anyScreen([firstRecordsScreen, screen, ...candidateScreens])
  }

  observe(partition: number, record: LogRecord): void {
    if (this.isSettled) return
    for (const watched of this.#missingFields)
      if (unlessUndecodable(() => watched.isIn(partition, record))) this.#missingFields.delete(watched)
    if (this.#sampledCount < sampledRecordsMax) this.#sample(record)
  }

  hints(): FieldHint[] {
    if (this.#sampledCount === 0) return []
    const knownFields = [...this.sampledFields.keys()]
    const missingNames = new Set([...this.#missingFields].map(({ field }) => formatField(field)))
    const shadowedNames = [...this.#builtInNames].filter(name => this.sampledFields.has(`value.${name}`))
    return [
      ...[...missingNames].map(field => describeMissingField(field, findNearestField(field, knownFields))),
      ...shadowedNames.map(field => ({
        kind: 'shadowed' as const,
        field,
        suggestion: `value.${field}`,
        message: `${field} refers to the record itself. For the field with that name, use value.${field}.`,
      })),
      ...this.#ambiguities.values(),
    ]
  }

  #sample(record: LogRecord): void {
    this.#sampledCount += 1
    const add = (field: RecordField, json: string) => {
      if (this.sampledFields.size < knownFieldsMax)
        this.sampledFields.set(formatField(field), json.length > exampleCharsMax ? '' : json)
    }
    for (const { name } of record.headers) add({ root: 'header', name }, '')
    for (const root of ['value', 'key'] as const) {
      const bytes = record[root]
      if (bytes === null || bytes.length > sampledBytesMax) continue
      const text = unlessUndecodable(() => decodeJson(root, bytes, record, this.#fields.decoding))
      for (const { steps, json } of text === undefined ? [] : listFieldPaths(text)) add({ root, steps }, json)
    }
  }
}

/** Returns a screen that passes every record while the condition holds. Its kind is `position`, because only that takes a callback. */
const passWhile = (condition: () => boolean): Screen => ({ kind: 'position', test: condition })

function unlessUndecodable<Result>(read: () => Result): Result | undefined {
  try {
    return read()
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}

const describeMissingField = (field: string, suggestion: string | undefined): FieldHint => ({
  kind: 'missing',
  field,
  suggestion: suggestion ?? null,
  message: `No scanned record has the field ${field}.${suggestion === undefined ? '' : ` Did you mean ${suggestion}?`}`,
})

/** Returns `city` for `address.city`, and `tags` for `tags[*]`. */
const getLastName = (field: string): string => /[^.[\]"*]+(?=[.[\]"*]*$)/.exec(field)?.[0] ?? field
/** Drops the prefix `value.`, letter case and punctuation, so that `value.order_id` and `orderId` are equal. */
const normalizeName = (field: string): string => field.toLowerCase().replaceAll(/^value\.|[^\p{L}\p{N}]/gu, '')

/** Translates the names that ksqlDB, Lenses and kafbat UI have for the record's own fields, such as `ROWKEY` and `_offset`. */
function findRecordField(name: string): string | undefined {
  const plainName = name
    .toLowerCase()
    // `ROWTIME` and `time` → `timestamp`
    .replace(/^(?:row)?time$/, 'timestamp')
    // `ROWKEY` → `key`, `_offset` → `offset`, `valueAsText` → `value`, `timestampMs` → `timestamp`
    .replaceAll(/^row|^[_@]|(?:astext|ms)$/g, '')
  return ['key', 'value', ...metadataFields].find(it => it === plainName)
}

/** Returns the known field that the user most likely meant. */
function findNearestField(field: string, knownFields: readonly string[]): string | undefined {
  const name = getLastName(field)
  // `orderId` → `order_id`
  const inOtherNotation = knownFields.find(it => normalizeName(it) === normalizeName(field))
  if (inOtherNotation !== undefined) return inOtherNotation
  // `city` → `address.city`
  const atOtherPath = findByLastName(name, field, knownFields)
  if (atOtherPath !== undefined) return atOtherPath
  // `ROWKEY` → `key`, or `stauts` → `status`
  const similarField = findRecordField(name) ?? closestName(field, knownFields)
  if (similarField !== undefined) return similarField
  // `ctiy` → `address.city`
  const similarName = closestName(name, knownFields.map(getLastName))
  return similarName === undefined ? undefined : findByLastName(similarName, field, knownFields)
}

/** If several known fields end in this name, returns the one that is most like the typed field. */
function findByLastName(name: string, typedField: string, knownFields: readonly string[]): string | undefined {
  const candidates = knownFields.filter(it => normalizeName(getLastName(it)) === normalizeName(name))
  return closestName(typedField, candidates) ?? candidates[0]
}
