import type { PartitionPosition } from '../../../contract/views/findings.ts'
import { formatCount } from '../../../shared/text/numbers.ts'
import { unknownSchemaIdFix } from '../error-table.ts'

/** The format of a key or value, without any of its content. */
export type Format =
  | { readonly kind: 'null' | 'empty' | 'JSON' | 'malformed JSON' | 'text' | 'binary data' }
  /** In the wire format of a schema registry. `other` is a format without a registered schema to check it against. */
  | { readonly kind: 'framed'; readonly schema: string; readonly state: 'avro' | 'other' | 'unknown' | 'mismatch' }

export interface RecordFormats {
  readonly offset: number
  readonly key: Format
  readonly value: Format
}

/** Where a consumer has stopped or loops. The record that it fails on is at `offset` or, with batched commits, after it. */
export interface Stop extends PartitionPosition {
  /** Set if the consumer has disconnected, which it may have done for any reason. */
  readonly exit?: {
    /** The offset after the last record that it received. */
    readonly end: number
    /** `automatic` if the committed offset may be one past the failing record: most libraries commit what they have handed over. */
    readonly commit: 'automatic' | 'exact' | 'none' | 'no-group'
    /** It left its group, as a consumer does that closes normally. */
    readonly hasLeft: boolean
  }
}

export interface KnownSchemas {
  readonly subjects: ReadonlySet<string>
  readonly hasServedIds: boolean
  /** The schemas that applications have requested in vain, named as in `Format`. */
  readonly missedSchemas: ReadonlySet<string>
}

export interface OddRecord {
  readonly offset: number
  /** Completes "The record …". */
  readonly what: string
  readonly sentence: string
  readonly fix: string
  /** Nothing ties the consumer to this very record. `sentence` and `fix` then say so. */
  readonly isCandidate: boolean
  readonly unknownSchema?: string | undefined
}

export interface OddRecords {
  at(stop: Stop): OddRecord | undefined
}

export const noOddRecords: OddRecords = { at: () => undefined }

interface Oddity extends Pick<OddRecord, 'what' | 'fix' | 'unknownSchema'> {
  readonly detail: string
  /** `schema`: it contradicts the registry. `format`: few consumers expect it. `legal`: many consumers handle it. */
  readonly strength: 'schema' | 'format' | 'legal'
}

const sameFormatFix = 'Find the producer of this record, and give it the same serializer as the consumer expects.'

/** Finds the first record from the stop on that differs from what the consumer has already got past. `records` surround the stop. */
export function findOddRecord(stop: Stop, records: readonly RecordFormats[], registry: KnownSchemas): OddRecord | undefined {
  const { topic, partition, offset, exit } = stop
  const from = exit?.commit === 'automatic' ? offset - 1 : offset
  const passed = records.filter(it => it.offset < from)
  const usual = findUsualKind(passed.length > 0 ? passed : records)
  const judge = (record: RecordFormats) =>
    checkSchema(topic, 'value', record, registry) ??
    checkSchema(topic, 'key', record, registry) ??
    checkFormat(record.value, usual)
  const tolerated = new Set(passed.map(it => judge(it)?.what))
  const suspects = records.filter(it => it.offset >= from && it.offset < (exit?.end ?? Number.POSITIVE_INFINITY))
  const judged = suspects.map(record => ({ at: record.offset, oddity: judge(record) }))
  const [first] = passed.length === 0 ? suspects : []
  if (first !== undefined) judged.push({ at: first.offset, oddity: checkNeverResolved(first.value, registry) })
  const { at = 0, oddity } =
    judged.find(it => it.oddity && !tolerated.has(it.oddity.what) && explainsStop(it.oddity, it.at, stop)) ?? {}
  if (oddity === undefined) return undefined
  const { what, detail, unknownSchema } = oddity
  // An exit without any commit does not show how far the consumer got, but its request to the registry does.
  const isCandidate =
    exit?.commit === 'none' || exit?.commit === 'no-group' ? !registry.missedSchemas.has(unknownSchema ?? '') : at > offset
  const doubt = isCandidate ? ' Nothing shows that the consumer fails on this record.' : ''
  const sentence = `The record at offset ${formatCount(at)} of ${topic}-${partition} ${what}${detail}.${doubt}`
  const fix = isCandidate ? `Check the application's log. If it fails on that record: ${oddity.fix}` : oddity.fix
  return { offset: at, what, sentence, fix, isCandidate, unknownSchema }
}

/** A consumer that exits has often just finished its work, so the evidence must be stronger the less it has left undone. */
function explainsStop({ strength }: Oddity, at: number, { offset, exit }: Stop): boolean {
  if (exit === undefined || strength === 'schema') return true
  if (exit.commit === 'no-group' || offset >= exit.end) return false
  if (exit.commit === 'none') return strength === 'format' || !exit.hasLeft
  // A consumer that commits and closes has probably only prefetched the later records.
  return at <= offset || (strength === 'format' && !exit.hasLeft)
}

/** The format of at least two thirds of the values, or else the first structured one. */
function findUsualKind(records: readonly RecordFormats[]): Format['kind'] | undefined {
  const kinds = records.map(it => it.value.kind).filter(it => it !== 'null')
  const usual = [...new Set(kinds)].find(kind => 3 * kinds.filter(it => it === kind).length >= 2 * kinds.length)
  return usual ?? kinds.find(it => it === 'JSON' || it === 'framed')
}

function checkSchema(
  topic: string,
  part: 'key' | 'value',
  record: RecordFormats,
  { subjects }: KnownSchemas,
): Oddity | undefined {
  const format = record[part]
  const hasSubject = subjects.has(`${topic}-${part}`)
  if (format.kind === 'null' || (part === 'key' && !hasSubject)) return undefined
  if (format.kind !== 'framed') {
    const detail = `: its ${part} is ${format.kind} without the magic byte and schema id, although the subject ${topic}-${part} exists`
    const fix = `Produce each ${part} with the registry's serializer, or consume it with a deserializer that needs no registry.`
    return hasSubject ? { strength: 'schema', what: `has no schema framing in its ${part}`, detail, fix } : undefined
  }
  const detail = `: its ${part} names ${format.schema}`
  // An empty registry suggests that the applications use another one.
  if (format.state === 'unknown' && subjects.size > 0)
    return {
      strength: 'schema',
      what: 'has an unknown schema id',
      detail: `${detail}, which the registry does not have`,
      fix: unknownSchemaIdFix,
      unknownSchema: format.schema,
    }
  const fix = 'Serialize with exactly the schema whose id is sent, and use the same registry in producers and consumers.'
  return format.state === 'mismatch' ? { strength: 'schema', what: 'does not match its schema', detail, fix } : undefined
}

function checkFormat({ kind }: Format, usual: Format['kind'] | undefined): Oddity | undefined {
  const fix = 'Handle null and empty values before deserializing.'
  if (kind === 'null') return { strength: 'legal', what: 'is a tombstone', detail: ': its value is null', fix }
  if (kind === 'empty') return { strength: 'legal', what: 'has an empty value', detail: '', fix }
  if (kind === 'malformed JSON' && usual !== 'text' && usual !== 'binary data')
    return { strength: 'format', what: 'is malformed JSON', detail: '', fix: sameFormatFix }
  // Binary formats can look like text by chance.
  const isOdd = usual === 'JSON' || usual === 'framed' || (usual === 'text' && (kind === 'binary data' || kind === 'framed'))
  if (!isOdd || kind === usual) return undefined
  const name = (it: Format['kind']) => (it === 'framed' ? "in a schema registry's wire format" : it)
  const detail = `: its value is ${name(kind)}, and theirs are ${name(usual)}`
  return { strength: 'format', what: 'has another format than its neighbours', detail, fix: sameFormatFix }
}

/** An Avro deserializer has to fetch the writer's schema. Those for Protobuf and JSON can do without. */
function checkNeverResolved(value: Format, { hasServedIds }: KnownSchemas): Oddity | undefined {
  if (value.kind !== 'framed' || value.state !== 'avro' || hasServedIds) return undefined
  const detail = `: its value names ${value.schema}, and no application has fetched a schema by its id`
  const fix = "Consume it with the registry's Avro deserializer, and check the registry's URL. Five bytes precede the Avro data."
  return { strength: 'format', what: "is Avro in the registry's wire format", detail, fix }
}
