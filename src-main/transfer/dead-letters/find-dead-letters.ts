// Finds out whether a record has failed, by searching for its copies: dead-letter records whose error headers name it as their
// origin. For example, for offset 42 of orders-1, it searches topics such as `orders.DLT` from the record's timestamp on.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ClusterMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { formatList } from '../../shared/text/lists.ts'
import type { PartitionPosition } from '../../contract/views/findings.ts'
import { toReadRange } from '../../records/search/record-selection.ts'
import { createChunkHandler, type DeadLetterReader, type DeadLetterRecord, selectCommitted } from './dead-letter-records.ts'
import { describeCause } from './describe-cause.ts'
import { type DeadLetter, parseDeadLetter } from './error-headers.ts'
import { toleratedClockSkewMs, findOriginal, hasSameKeyAndValue } from './originals.ts'

/** Matches names with a word such as dlq, dlt, dead-letter or errors, set off by a dot, hyphen or underscore. */
const deadLetterTopicPattern = /(^|[-._])(dl[qt]|dead[-._]?letters?|errors?)($|[-._])/i
const topicsMax = 8
const copiesMax = 20
const searchTimeoutMs = 600

type Origin = PartitionPosition & { readonly timestampMs: number }

interface DeadLetterCopy extends PartitionPosition {
  /** The consumer group or connector that failed to process the record. */
  readonly consumer: string | null
  readonly exception: string
}

/** Receives the copies from all topics as they are found, so that they are kept even if a search then times out. */
interface CopyCollector {
  add(copy: DeadLetterCopy): void
  isFull(): boolean
}

/** Finds the dead-letter records that name a record as their origin. It searches only topics with the usual names, and only briefly. */
export async function findDeadLetters(client: KafkaClient, cluster: ClusterMetadata, origin: Origin, stop: AbortSignal) {
  const candidateTopics = listCandidateTopics(cluster, origin.topic)
  const signal = AbortSignal.any([stop, AbortSignal.timeout(searchTimeoutMs)])
  const topicsToSearch = candidateTopics.slice(0, topicsMax)
  const incompleteTopics = candidateTopics.slice(topicsMax)
  const copies: DeadLetterCopy[] = []
  const collector: CopyCollector = { add: copy => copies.push(copy), isFull: () => copies.length >= copiesMax }
  await Promise.all(
    topicsToSearch.map(async topic => {
      const { isComplete } = await searchTopic({ client, topic, signal }, origin, collector).catch(() => ({ isComplete: false }))
      if (!isComplete) incompleteTopics.push(topic)
    }),
  )
  stop.throwIfAborted()
  const notes =
    incompleteTopics.length === 0 ? [] : [`The search for dead-letter records in ${formatList(incompleteTopics)} is incomplete.`]
  return { copies, notes }
}

/** Lists the topics that are named like dead-letter topics. Those whose name includes the origin's topic come first. */
function listCandidateTopics(cluster: ClusterMetadata, originTopic: string): string[] {
  const candidates = [...cluster.topics.keys()].filter(name => name !== originTopic && deadLetterTopicPattern.test(name))
  const isRelated = (name: string) => name.includes(originTopic)
  return [...candidates.filter(isRelated), ...candidates.filter(name => !isRelated(name))]
}

async function searchTopic(source: DeadLetterReader, origin: Origin, collector: CopyCollector): Promise<{ isComplete: boolean }> {
  const { client, topic } = source
  const selection = await selectCommitted(source, {
    start: { kind: 'time', timestampMs: Math.max(0, origin.timestampMs - toleratedClockSkewMs) },
  })
  const onChunk = createChunkHandler(client, async (partition, records) => {
    for (const record of records) {
      const deadLetter = parseDeadLetter(record.headers)
      const isCandidate = deadLetter !== undefined && namesOrigin(deadLetter, origin)
      if (!isCandidate || collector.isFull()) continue
      const isConfirmed = await isCopy(source, { ...deadLetter, record })
      if (!isConfirmed) continue
      const { exception } = describeCause(deadLetter)
      collector.add({ topic, partition, offset: record.offset, consumer: deadLetter.reader, exception })
    }
  })
  await selection.read(selection.ranges.map(toReadRange), onChunk)
  const { unreadable: unreadablePartitions } = selection
  return { isComplete: unreadablePartitions === null }
}

const namesOrigin = ({ origin }: DeadLetter, { topic, partition, offset }: Origin): boolean =>
  origin.topic === topic && origin.partition === partition && origin.offset === offset

/**
 * Compares a dead-letter record with the record that its headers name. The headers alone prove nothing: they may be about an earlier
 * topic of the same name, or an application may have passed them on from another record.
 */
async function isCopy(source: DeadLetterReader, deadLetter: DeadLetterRecord): Promise<boolean> {
  const original = await findOriginal(source, deadLetter)
  if (original === undefined) return false
  if (hasSameKeyAndValue(original, deadLetter.record)) return true
  // The bytes also differ if the framework has serialized the value again. So the headers are trusted if the original is older, except
  // with Spring's retry topics (`mayInheritOrigin`), which keep the origin headers that an application has passed on.
  const isOriginalOlder = original.timestampMs <= deadLetter.record.timestampMs
  return isOriginalOlder && !deadLetter.mayInheritOrigin
}
