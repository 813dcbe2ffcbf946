// Looks for a poison pill: a record that explains why a consumer is stuck or has exited, because its format is odd. For example, it is
// plain text among JSON records, or names a schema id that the registry does not have. Only the formats of the records are examined.
import type { PartitionPosition } from '../../../contract/views/findings.ts'
import { formatCount } from '../../../shared/text/numbers.ts'
import { unknownSchemaIdFix } from '../error-table.ts'

/** The format of a key or value, without any of its content. */
export type Format =
  | { readonly kind: 'null' | 'empty' | 'JSON' | 'malformed JSON' | 'text' | 'binary data' }
  /**
   * In the wire format of a schema registry: a magic byte and a schema id precede the data. `state` is `avro` for valid Avro, `unknown`
   * if the registry lacks the schema, `mismatch` if the data does not fit it, and `other` in all remaining cases.
   */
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
    /**
     * How the consumer has committed. With `automatic`, the committed offset may be one past the failing record, because most libraries
     * commit what they have handed to the application. With `exact` it is not. With `none`, its group has no committed offset.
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
}

export const noOddRecords: OddRecords = { at: () => undefined }

/** What is odd about a record. */
interface Oddity extends Pick<OddRecord, 'what' | 'fix' | 'unknownSchema'> {
  readonly detail: string
  /** From strongest evidence to weakest. `schema` contradicts the registry, few consumers expect `format`, and many handle `legal`. */
  readonly strength: 'schema' | 'format' | 'legal'
}

const sameFormatFix = 'Find the producer of this record, and give it the same serializer as the consumer expects.'

/** Finds the first record from the stop on that differs from what the consumer has already got past. `records` surround the stop. */
export function findOddRecord(stop: Stop, records: readonly RecordFormats[], registry: KnownSchemas): OddRecord | undefined {
  const { topic, offset, exit } = stop
  // An automatic commit may already include the failing record.
  const firstSuspectOffset = exit?.commit === 'automatic' ? offset - 1 : offset
  const processed = records.filter(it => it.offset < firstSuspectOffset)
  const usual = findUsualKind(processed.length > 0 ? processed : records)
  const findOddity = (record: RecordFormats) =>
    checkSchema(topic, 'value', record, registry) ??
    checkSchema(topic, 'key', record, registry) ??
    checkFormat(record.value, usual)
  // An oddity that the consumer has already got past cannot be the cause.
  const tolerated = new Set(processed.map(it => findOddity(it)?.what))
  const mayHaveReceived = (record: RecordFormats) => exit === undefined || record.offset < exit.end
  const suspects = records.filter(it => it.offset >= firstSuspectOffset && mayHaveReceived(it))
  const checked = suspects.map(record => ({ at: record.offset, oddity: findOddity(record) }))
  // If the consumer has processed nothing, even an ordinary first record may be the cause: it may be using the wrong deserializer.
  const [firstSuspect] = suspects
  if (processed.length === 0 && firstSuspect !== undefined)
    checked.push({ at: firstSuspect.offset, oddity: checkSchemaNeverFetched(firstSuspect.value, registry) })
  const culprit = checked.find(it => it.oddity && !tolerated.has(it.oddity.what) && explainsStop(it.oddity, it.at, stop))
  return culprit?.oddity === undefined ? undefined : describeOddRecord(culprit.oddity, culprit.at, stop, registry)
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
  const sentence = `The record at offset ${formatCount(at)} of ${topic}-${partition} ${what}${detail}.${doubt}`
  const fix = isCandidate ? `Check the application's log. If it fails on that record: ${oddity.fix}` : oddity.fix
  return { offset: at, what, sentence, fix, isCandidate, unknownSchema }
}

/**
 * Whether an oddity at offset `at` is a plausible cause. For a stuck consumer, any oddity is. A consumer that has exited may simply have
 * finished its work, so a weaker oddity counts only if there are also signs of a failure.
 */
function explainsStop({ strength }: Oddity, at: number, { offset, exit }: Stop): boolean {
  if (exit === undefined || strength === 'schema') return true
  const hasCommittedEverything = offset >= exit.end
  if (exit.commit === 'no-group' || hasCommittedEverything) return false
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
  // Text among binary values is not odd, because binary formats can look like text by chance.
  const wouldMismatchMatter =
    usual === 'JSON' || usual === 'framed' || (usual === 'text' && (kind === 'binary data' || kind === 'framed'))
  if (!wouldMismatchMatter || kind === usual) return undefined
  const describeKind = (it: Format['kind']) => (it === 'framed' ? "in a schema registry's wire format" : it)
  const detail = `: its value is ${describeKind(kind)}, and theirs are ${describeKind(usual)}`
  return { strength: 'format', what: 'has another format than its neighbours', detail, fix: sameFormatFix }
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
