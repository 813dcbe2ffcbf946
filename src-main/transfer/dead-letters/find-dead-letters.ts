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
import { parseDeadLetter } from './error-headers.ts'
import { describeCause } from './read-dead-letters.ts'

const usualName = /(^|[-._])(dl[qt]|dead[-._]?letters?|errors?)($|[-._])/i
const topicsMax = 8
const copiesMax = 20
const searchMs = 600

type Origin = PartitionPosition & { readonly timestampMs: number }

/** Finds the dead-letter records that name a record as their origin. It searches only topics with the usual names, and only briefly. */
export async function findDeadLetters(client: KafkaClient, cluster: ClusterMetadata, origin: Origin, stop: AbortSignal) {
  const isRelated = (name: string) => Number(name.includes(origin.topic))
  const names = [...cluster.topics.keys()]
    .filter(name => name !== origin.topic && usualName.test(name))
    .sort((one, other) => isRelated(other) - isRelated(one))
  const signal = AbortSignal.any([stop, AbortSignal.timeout(searchMs)])
  const incomplete = names.slice(topicsMax)
  const copies: (PartitionPosition & { readonly consumer: string | null; readonly exception: string })[] = []
  const search = async (topic: string) => {
    const source = { client, topic, signal }
    const selected = await selectCommitted(source, {
      start: { kind: 'time', timestampMs: Math.max(0, origin.timestampMs - clockSkewMs) },
    })
    const onChunk = createChunkHandler(client, async (partition, records) => {
      for (const record of records) {
        const parsed = parseDeadLetter(record.headers)
        const named = parsed?.origin
        if (named?.topic !== origin.topic || named.partition !== origin.partition || named.offset !== origin.offset) continue
        if (parsed === undefined || copies.length >= copiesMax || !(await isCopy(source, { ...parsed, id: '', record }))) continue
        copies.push({
          topic,
          partition,
          offset: record.offset,
          consumer: parsed.reader,
          exception: describeCause(parsed).exception,
        })
      }
    })
    await selected.read(selected.ranges.map(readRange), onChunk)
    if (selected.unreadable !== null) incomplete.push(topic)
  }
  await Promise.all(names.slice(0, topicsMax).map(topic => search(topic).catch(() => incomplete.push(topic))))
  stop.throwIfAborted()
  return {
    copies,
    notes: incomplete.length === 0 ? [] : [`The search for dead-letter records in ${formatList(incomplete)} is incomplete.`],
  }
}

/** The headers may be about an earlier topic of the same name, or have been passed on from another record. */
async function isCopy(source: { readonly client: KafkaClient; readonly signal: AbortSignal }, found: FoundDeadLetter) {
  for await (const [, original] of withOriginals(source, [found]))
    if (original !== undefined)
      return hasSameBytes(original, found.record) || (!found.mayInheritOrigin && original.timestampMs <= found.record.timestampMs)
  return false
}
