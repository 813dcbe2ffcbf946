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

/** The first records always supply the names for suggestions. Later ones do while a field is missing, since they may have its name. */
const firstRecords = 50
export const sampledRecordsMax = 500
export const sampledBytesMax = 262_144
const knownFieldsMax = 2_000
const exampleCharsMax = 12

interface Watched {
  readonly field: RecordField
  readonly isIn: RecordFilter['matches']
  readonly screen: Screen | undefined
}

/** Notices when no record has a field of a query, so that a typo doesn't look like an empty result. */
export class FieldWatch {
  readonly #fields: RecordFields
  readonly #missing = new Set<Watched>()
  /** Names such as `size`, which the user may have meant as a field of the value. */
  readonly #reserved = new Set<string>()
  /** The fields of the first records, each with the JSON of one value. */
  readonly known = new Map<string, string>()
  /** One for each field. */
  readonly #ambiguities = new Map<string, FieldHint>()
  #sampled = 0
  #needsNames = false

  constructor(fields: RecordFields) {
    this.#fields = fields
  }

  /** If a record contains the condition as `literal` text, as with `urn:order:7`, it probably was not meant as a condition. */
  add(field: RecordField, literal?: RecordFilter): void {
    const isPath = 'steps' in field && field.steps.length > 0
    if (field.root !== 'header' && !isPath) {
      this.#reserved.add(formatField(field))
      return
    }
    const read = literal === undefined ? createJsonReader(field, this.#fields) : createConditionReader(field, this.#fields)
    const screen = fieldScreen(field, () => true, false)
    this.#missing.add({
      field,
      isIn: (partition, record) => read(partition, record).length > 0 || literal?.matches(partition, record) === true,
      screen: literal === undefined ? screen : anyScreen([screen, literal.screen]),
    })
  }

  /** Fills `known` from the first records, even if no field is missing. */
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
    if (this.#missing.size > 0) return false
    const needsSample = this.#reserved.size > 0 || this.#needsNames
    return !needsSample || this.#sampled >= firstRecords
  }

  /** Extends a filter's screen, so that it also passes the first records, and those that may have a field that is still missing. */
  widen(screen: Screen | undefined): Screen | undefined {
    const isEarly: Screen = { kind: 'position', test: () => this.#sampled < firstRecords && !this.isSettled }
    const candidates = [...this.#missing].map(watched =>
      everyScreen([{ kind: 'position', test: () => this.#missing.has(watched) }, watched.screen]),
    )
    return anyScreen([isEarly, screen, ...candidates])
  }

  observe(partition: number, record: LogRecord): void {
    if (this.isSettled) return
    for (const watched of this.#missing)
      if (unlessUndecodable(() => watched.isIn(partition, record))) this.#missing.delete(watched)
    if (this.#sampled < sampledRecordsMax) this.#sample(record)
  }

  hints(): FieldHint[] {
    if (this.#sampled === 0) return []
    const known = [...this.known.keys()]
    const missing = new Set([...this.#missing].map(({ field }) => formatField(field)))
    const shadowed = [...this.#reserved].filter(name => this.known.has(`value.${name}`))
    return [
      ...[...missing].map(field => describeMissingField(field, findNearestField(field, known))),
      ...shadowed.map(field => ({
        kind: 'shadowed' as const,
        field,
        suggestion: `value.${field}`,
        message: `${field} refers to the record itself. For the field with that name, use value.${field}.`,
      })),
      ...this.#ambiguities.values(),
    ]
  }

  #sample(record: LogRecord): void {
    this.#sampled += 1
    const add = (field: RecordField, json: string) => {
      if (this.known.size < knownFieldsMax) this.known.set(formatField(field), json.length > exampleCharsMax ? '' : json)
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
const lastName = (field: string): string => /[^.[\]"*]+(?=[.[\]"*]*$)/.exec(field)?.[0] ?? field
/** Makes `value.order_id` and `orderId` equal. */
const withoutSyntax = (field: string): string => field.toLowerCase().replaceAll(/^value\.|[^\p{L}\p{N}]/gu, '')

/** Translates the names that ksqlDB, Lenses and kafbat UI have for the record's own fields, such as `ROWKEY` and `_offset`. */
function findRecordField(name: string): string | undefined {
  const plain = name
    .toLowerCase()
    .replace(/^(?:row)?time$/, 'timestamp')
    .replaceAll(/^row|^[_@]|(?:astext|ms)$/g, '')
  return ['key', 'value', ...metadataFields].find(it => it === plain)
}

/** Prefers the same letters in another notation, then the same name elsewhere in the record, then a similar spelling. */
function findNearestField(field: string, known: readonly string[]): string | undefined {
  const name = lastName(field)
  const byName = (wanted: string | undefined) =>
    known.filter(it => wanted !== undefined && withoutSyntax(lastName(it)) === withoutSyntax(wanted))
  const nearest = (candidates: readonly string[]) => closestName(field, candidates) ?? candidates[0]
  return (
    known.find(it => withoutSyntax(it) === withoutSyntax(field)) ??
    nearest(byName(name)) ??
    findRecordField(name) ??
    closestName(field, known) ??
    nearest(byName(closestName(name, known.map(lastName))))
  )
}
