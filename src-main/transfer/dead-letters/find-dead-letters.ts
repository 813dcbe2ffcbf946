// Finds out whether a record has failed, by searching for its copies: dead-letter records whose error headers name it as their
// origin. For example, for offset 42 of orders-1, it searches topics such as `orders.DLT` from the record's timestamp on.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ClusterMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { formatList } from '../../shared/text/lists.ts'
import type { PartitionPosition } from '../../contract/views/findings.ts'
import { readRange } from '../../records/search/record-selection.ts'
import {
  clockSkewMs,
  type FoundDeadLetter,
  hasSameBytes,
  createChunkHandler,
  selectCommitted,
  withOriginals,
} from './dead-letter-records.ts'
import { type DeadLetter, parseDeadLetter } from './error-headers.ts'
import { describeCause } from './read-dead-letters.ts'

const deadLetterTopicPattern = /(^|[-._])(dl[qt]|dead[-._]?letters?|errors?)($|[-._])/i
const topicsMax = 8
const copiesMax = 20
const searchTimeoutMs = 600

type Origin = PartitionPosition & { readonly timestampMs: number }

/** Finds the dead-letter records that name a record as their origin. It searches only topics with the usual names, and only briefly. */
export async function findDeadLetters(client: KafkaClient, cluster: ClusterMetadata, origin: Origin, stop: AbortSignal) {
  // Topics that are named after the origin are searched first.
  const isRelated = (name: string) => name.includes(origin.topic)
  const candidateTopics = [...cluster.topics.keys()]
    .filter(name => name !== origin.topic && deadLetterTopicPattern.test(name))
    .sort((one, other) => Number(isRelated(other)) - Number(isRelated(one)))
  const signal = AbortSignal.any([stop, AbortSignal.timeout(searchTimeoutMs)])
  const incompleteTopics = candidateTopics.slice(topicsMax)
  const copies: (PartitionPosition & { readonly consumer: string | null; readonly exception: string })[] = []
  const searchTopic = async (topic: string) => {
    const source = { client, topic, signal }
    const selection = await selectCommitted(source, {
      start: { kind: 'time', timestampMs: Math.max(0, origin.timestampMs - clockSkewMs) },
    })
    const onChunk = createChunkHandler(client, async (partition, records) => {
      for (const record of records) {
        const deadLetter = parseDeadLetter(record.headers)
        if (deadLetter === undefined || !namesOrigin(deadLetter, origin) || copies.length >= copiesMax) continue
        // The check does not use the id.
        const isConfirmed = await isCopy(source, { ...deadLetter, id: '', record })
        if (!isConfirmed) continue
        copies.push({
          topic,
          partition,
          offset: record.offset,
          consumer: deadLetter.reader,
          exception: describeCause(deadLetter).exception,
        })
      }
    })
    await selection.read(selection.ranges.map(readRange), onChunk)
    if (selection.unreadable !== null) incompleteTopics.push(topic)
  }
  await Promise.all(
    candidateTopics.slice(0, topicsMax).map(topic => searchTopic(topic).catch(() => incompleteTopics.push(topic))),
  )
  stop.throwIfAborted()
  return {
    copies,
    notes:
      incompleteTopics.length === 0
        ? []
        : [`The search for dead-letter records in ${formatList(incompleteTopics)} is incomplete.`],
  }
}

const namesOrigin = ({ origin }: DeadLetter, { topic, partition, offset }: Origin): boolean =>
  origin.topic === topic && origin.partition === partition && origin.offset === offset

/**
 * Compares a dead-letter record with the record that its headers name. The headers alone prove nothing: they may be about an earlier
 * topic of the same name, or have been passed on from another record (`mayInheritOrigin`).
 */
async function isCopy(source: { readonly client: KafkaClient; readonly signal: AbortSignal }, deadLetter: FoundDeadLetter) {
  for await (const [, original] of withOriginals(source, [deadLetter])) {
    if (original === undefined) continue
    const isOriginalOlder = original.timestampMs <= deadLetter.record.timestampMs
    return hasSameBytes(original, deadLetter.record) || (!deadLetter.mayInheritOrigin && isOriginalOlder)
  }
  return false
}
