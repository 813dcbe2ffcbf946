// Finds the original of a dead-letter record: the record that failed, at the topic, partition and offset that the error headers name.
// That offset may hold another record by now, for example if the topic was recreated, so each candidate is verified.
import { describeTopics } from '../../../broker-core/client/admin/topics.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import type { PositionInTopic } from '../../records/reading/topic-reader.ts'
import { type DeadLetterReader, type DeadLetterRecord, findRecords, isSystemTopic } from './dead-letter-records.ts'
import { type DeadLetter, restorePayload } from '../../records/dead-letters/error-headers.ts'

/** The clock skew that is tolerated between two machines. */
export const toleratedClockSkewMs = 60_000

type Cluster = Omit<DeadLetterReader, 'topic'>

/** Returns undefined if the original is gone, or if the headers don't say where it is. */
export async function findOriginal(cluster: Cluster, deadLetter: DeadLetterRecord): Promise<LogRecord | undefined> {
  for await (const { original } of withOriginals(cluster, [deadLetter])) if (original !== undefined) return original
  return undefined
}

/** Like `findOriginal`, for many dead-letter records. Their originals must all be in the same topic. */
export async function* withOriginals<T extends DeadLetterRecord>(
  { client, signal }: Cluster,
  deadLetters: readonly T[],
): AsyncGenerator<{ readonly deadLetter: T; readonly original: LogRecord | undefined }> {
  const topic = deadLetters[0]?.origin.topic ?? null
  const mayReadTopic = topic !== null && !isSystemTopic(topic)
  const [originTopic] = mayReadTopic ? await describeTopics(client, [topic], { signal }) : []
  if (originTopic === undefined) {
    for (const deadLetter of deadLetters) yield { deadLetter, original: undefined }
    return
  }

  const positions: (PositionInTopic & { readonly deadLetter: T })[] = []
  for (const deadLetter of deadLetters) {
    const { partition, offset } = deadLetter.origin
    if (partition === null || offset === null) yield { deadLetter, original: undefined }
    else positions.push({ partition, offset, deadLetter })
  }
  for await (const [{ deadLetter }, candidate] of findRecords({ client, signal, topic: originTopic.name }, positions)) {
    const isVerified = candidate !== undefined && isOriginal(candidate, deadLetter)
    yield { deadLetter, original: isVerified ? candidate : undefined }
  }
}

/**
 * A candidate is the original if it has the same key and value as the dead-letter record. Spring serializes the value again, so the bytes
 * may differ. A candidate is therefore also accepted if it is older than the dead-letter record: in a recreated topic, it would be newer.
 */
function isOriginal(candidate: LogRecord, deadLetter: DeadLetterRecord): boolean {
  // If a share group has copied the key and value, it has copied them exactly. Only the bytes count then.
  if (isFromShareGroup(deadLetter) && hasOwnContent(deadLetter)) return hasSameKeyAndValue(candidate, deadLetter.record)
  // These headers may name another record, which must not be replayed in place of an empty one.
  if (deadLetter.mayInheritOrigin && !hasOwnContent(deadLetter)) return hasSameKeyAndValue(candidate, deadLetter.record)
  const isOlder = candidate.timestampMs <= deadLetter.record.timestampMs + toleratedClockSkewMs
  return isOlder || (hasOwnContent(deadLetter) && hasSameKeyAndValue(candidate, deadLetter.record))
}

export const isFromShareGroup = ({ writer: framework }: DeadLetter): boolean => framework === 'Share group'

/** Whether the dead-letter record has a copy of the original's key and value. Share groups and Kafka Streams may leave both out. */
export function hasOwnContent(deadLetter: DeadLetterRecord): boolean {
  const { key, value } = restorePayload(deadLetter, deadLetter.record)
  return key !== null || value !== null
}

/** Whether a replay sends the original. A share group's dead-letter record lacks the original's headers, even if it has content. */
export const needsOriginal = (deadLetter: DeadLetterRecord): boolean => isFromShareGroup(deadLetter) || !hasOwnContent(deadLetter)

export const hasSameKeyAndValue = (one: LogRecord, other: LogRecord): boolean =>
  haveEqualBytes(one.key, other.key) && haveEqualBytes(one.value, other.value)

export const haveEqualBytes = (one: Uint8Array | null, other: Uint8Array | null): boolean =>
  one === null || other === null ? one === other : Buffer.compare(one, other) === 0
