// Looks for a poison pill: a record that explains why a consumer is stuck or has exited, because its format is odd. For example, it is
// plain text among JSON records, or names a schema id that the registry does not have. Only the formats of the records are examined.
// An odd record is reported if it is a *plausible* cause (`isPlausibleCause`). Unless it is also a *proven* one (`isProvenCause`), it is
// called a candidate, and the message says that there is doubt.
import type { PartitionPosition } from '../../contract/views/findings.ts'
import { unknownSchemaIdFix } from '../error-table.ts'
import { formatSeekPosition } from '../../shared/seek/seek-target.ts'

/** The format of a key or value, without any of its content. */
export type Format =
  | { readonly kind: 'null' | 'empty' | 'JSON' | 'malformed JSON' | 'text' | 'binary data' }
  /**
   * In the wire format of a schema registry: a magic byte and a schema id precede the data. `state` is `avro` for valid Avro, `unknown`
   * if the registry lacks the schema, `mismatch` if the data does not fit it, `avro-json` for Avro in its JSON encoding,
   * and `other` in all remaining cases.
   */
  | { readonly kind: 'framed'; readonly schema: string; readonly state: 'avro' | 'avro-json' | 'other' | 'unknown' | 'mismatch' }

export interface RecordFormats {
  readonly offset: number
  readonly key: Format
  readonly value: Format
}

/**
 * Where a consumer has stopped or loops. `offset` is its committed offset or, without one, the first offset that it received. The record
 * that it fails on is at `offset` or, with batched commits, after it.
 */
export interface Stop extends PartitionPosition {
  /** Set if the consumer has disconnected, which it may have done for any reason. */
  readonly exit?: {
    /** The offset after the last record that it received. */
    readonly end: number
    /**
     * How the consumer has committed:
     * - `automatic`: the offset may be one past the failing record, because most libraries commit what they have handed to the application.
     * - `exact`: the committed offset is not past the failing record.
     * - `none`: its group has no committed offset.
     * - `no-group`: it has no group, and so cannot commit.
     */
    readonly commit: 'automatic' | 'exact' | 'none' | 'no-group'
    /** True if it has left its group, which suggests that it closed normally. */
    readonly hasLeft: boolean
  }
}

export interface KnownSchemas {
  readonly subjects: ReadonlySet<string>
  /** Whether any application has fetched a schema by its id. */
  readonly hasServedIds: boolean
  /** The schemas that applications have requested but the registry did not have, named as in `Format`. */
  readonly missedSchemas: ReadonlySet<string>
}

export interface OddRecord {
  readonly offset: number
  /** Completes "The record …". */
  readonly what: string
  readonly sentence: string
  readonly fix: string
  /** True if nothing shows that the consumer fails on exactly this record. `sentence` and `fix` then say so. */
  readonly isCandidate: boolean
  readonly unknownSchema?: string | undefined
}

export interface OddRecords {
  at(stop: Stop): OddRecord | undefined
  /** The offset of the first record from the stop on, which transaction markers may precede. Undefined if unknown. */
  findFirstRecord?(stop: Stop): number | undefined
}

export const noOddRecords: OddRecords = { at: () => undefined }

/** What is odd about a record. */
interface Oddity extends Pick<OddRecord, 'what' | 'fix' | 'unknownSchema'> {
  /** Continues the sentence after `what`. */
  readonly detail: string
  /**
   * How likely the oddity is to break a consumer, from most to least:
   * - `schema`: the record contradicts the registry.
   * - `format`: the record has a format that few consumers expect, such as malformed JSON.
   * - `legal`: the record is a tombstone or has an empty value, which many consumers handle.
   */
  readonly strength: 'schema' | 'format' | 'legal'
}

const sameFormatFix = 'Find the producer of this record, and give it the same serializer as the consumer expects.'

/** Finds the first record from the stop on that differs from what the consumer has already got past. `records` surround the stop. */
export function findOddRecord(stop: Stop, records: readonly RecordFormats[], registry: KnownSchemas): OddRecord | undefined {
  const { topic, offset, exit } = stop
  // An automatic commit may already include the failing record.
  const firstSuspectOffset = exit?.commit === 'automatic' ? offset - 1 : offset
  const processed = records.filter(it => it.offset < firstSuspectOffset)
  const mayHaveReceived = (record: RecordFormats) => exit === undefined || record.offset < exit.end
  const suspects = records.filter(it => it.offset >= firstSuspectOffset && mayHaveReceived(it))

  const usualKind = findUsualKind(processed.length > 0 ? processed : records)
  const findOddity = (record: RecordFormats) =>
    checkSchema(topic, 'value', record, registry) ??
    checkSchema(topic, 'key', record, registry) ??
    checkFormat(record.value, usualKind)
  const suspicions = suspects.map(record => ({ at: record.offset, oddity: findOddity(record) }))
  // If the consumer has processed nothing, even an ordinary first record may be the cause: it may be using the wrong deserializer.
  // This suspicion is added last, so any plausible oddity in the records takes precedence.
  const [firstSuspect] = suspects
  if (processed.length === 0 && firstSuspect !== undefined)
    suspicions.push({ at: firstSuspect.offset, oddity: checkSchemaNeverFetched(firstSuspect.value, registry) })

  // An oddity that the consumer has already got past in another record cannot be the cause.
  const toleratedOddities = new Set(processed.map(it => findOddity(it)?.what))
  for (const { at, oddity } of suspicions) {
    if (oddity === undefined || toleratedOddities.has(oddity.what)) continue
    if (isPlausibleCause(oddity, at, stop)) return describeOddRecord(oddity, at, stop, registry)
  }
  return undefined
}

/**
 * Whether an oddity at offset `at` is a plausible cause. For a stuck consumer, any oddity is. A consumer that has exited may simply have
 * finished its work, so an oddity that is weaker than `schema` counts only if there are also signs of a failure.
 */
function isPlausibleCause({ strength }: Oddity, at: number, { offset, exit }: Stop): boolean {
  if (exit === undefined || strength === 'schema') return true
  // The first sign of a failure is that records were left uncommitted. A consumer without a group cannot show it.
  const hasCommittedEverything = offset >= exit.end
  if (exit.commit === 'no-group' || hasCommittedEverything) return false

  const hasUnexpectedFormat = strength === 'format'
  const mayHaveCrashed = !exit.hasLeft
  // Without a commit, it is unknown how far the consumer got, and either of these signs is enough.
  if (exit.commit === 'none') return hasUnexpectedFormat || mayHaveCrashed
  // A record after the committed offset may only have been prefetched, so it needs both signs.
  const isWhereConsumerStopped = at <= offset
  return isWhereConsumerStopped || (hasUnexpectedFormat && mayHaveCrashed)
}

/** Whether anything shows that the consumer fails on exactly the odd record at offset `at`. */
function isProvenCause({ unknownSchema }: Oddity, at: number, { offset, exit }: Stop, registry: KnownSchemas): boolean {
  const exitedWithoutCommit = exit?.commit === 'none' || exit?.commit === 'no-group'
  // Without a commit, the stop does not show how far the consumer got. The only proof is a request for the record's unknown schema.
  if (exitedWithoutCommit) return unknownSchema !== undefined && registry.missedSchemas.has(unknownSchema)
  // The consumer may never have reached a record that is past the stop.
  return at <= offset
}

function describeOddRecord(oddity: Oddity, at: number, stop: Stop, registry: KnownSchemas): OddRecord {
  const { topic, partition } = stop
  const { what, detail, unknownSchema } = oddity
  const isCandidate = !isProvenCause(oddity, at, stop, registry)
  const doubt = isCandidate ? ' Nothing shows that the consumer fails on this record.' : ''
  const sentence = `The record at ${formatSeekPosition({ topic, partition, offset: at })} ${what}${detail}.${doubt}`
  const fix = isCandidate ? `Check the application's log. If it fails on that record: ${oddity.fix}` : oddity.fix
  return { offset: at, what, sentence, fix, isCandidate, unknownSchema }
}

/** Returns the format of at least two thirds of the non-null values. Failing that, it returns JSON or `framed`, whichever occurs first. */
function findUsualKind(records: readonly RecordFormats[]): Format['kind'] | undefined {
  const kinds = records.map(it => it.value.kind).filter(it => it !== 'null')
  const hasTwoThirds = (kind: Format['kind']) => 3 * kinds.filter(it => it === kind).length >= 2 * kinds.length
  return [...new Set(kinds)].find(hasTwoThirds) ?? kinds.find(it => it === 'JSON' || it === 'framed')
}

/** Compares a key or value with the registry. Keys are only checked if the registry has a subject for the topic's keys. */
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
  if (format.state === 'avro-json')
    return { strength: 'format', what: 'is JSON instead of binary Avro', detail, fix: sameFormatFix }
  const fix = 'Serialize with exactly the schema whose id is sent, and use the same registry in producers and consumers.'
  return format.state === 'mismatch' ? { strength: 'schema', what: 'does not match its schema', detail, fix } : undefined
}

/** Compares a value with the `usual` format of its neighbours. */
function checkFormat({ kind }: Format, usual: Format['kind'] | undefined): Oddity | undefined {
  const fix = 'Handle null and empty values before deserializing.'
  if (kind === 'null') return { strength: 'legal', what: 'is a tombstone', detail: ': its value is null', fix }
  if (kind === 'empty') return { strength: 'legal', what: 'has an empty value', detail: '', fix }
  const isTopicUnstructured = usual === 'text' || usual === 'binary data'
  if (kind === 'malformed JSON' && !isTopicUnstructured)
    return { strength: 'format', what: 'is malformed JSON', detail: '', fix: sameFormatFix }
  if (usual === undefined || !isOddAmong(kind, usual)) return undefined
  const describeKind = (it: Format['kind']) => (it === 'framed' ? "in a schema registry's wire format" : it)
  const detail = `: its value is ${describeKind(kind)}, and theirs are ${describeKind(usual)}`
  return { strength: 'format', what: 'has another format than its neighbours', detail, fix: sameFormatFix }
}

function isOddAmong(kind: Format['kind'], usual: Format['kind']): boolean {
  if (usual === 'JSON' || usual === 'framed') return kind !== usual
  // JSON is text too, so only binary values are odd among text.
  if (usual === 'text') return kind === 'binary data' || kind === 'framed'
  // Nothing is odd among binary values, because they can look like any other format by chance.
  return false
}

/**
 * Reports an Avro value if no application has ever fetched a schema by its id, which the registry's Avro deserializer has to do. The
 * deserializers for Protobuf and JSON can do without.
 */
function checkSchemaNeverFetched(value: Format, { hasServedIds }: KnownSchemas): Oddity | undefined {
  if (value.kind !== 'framed' || value.state !== 'avro' || hasServedIds) return undefined
  const detail = `: its value names ${value.schema}, and no application has fetched a schema by its id`
  const fix = "Consume it with the registry's Avro deserializer, and check the registry's URL. Five bytes precede the Avro data."
  return { strength: 'format', what: "is Avro in the registry's wire format", detail, fix }
}
