import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { SessionPartition } from '../../contract/views/records.ts'
import type { SpreadSample } from '../../formats/decoders/topic-format/usual-format-cache.ts'
import { TopicReader } from './topic-reader.ts'
import { resolveStart } from './start-offsets.ts'

const windowCount = 4
const windowRecordsMax = 32
const windowBytesMax = 16_384
const lookedUpPartitionsMax = 64
const partitionsMax = 8
/** Brokers send whole batches, so the first partition shows how many more can be afforded. */
const bytesMax = 262_144
const timeoutMs = 3_000

const countOffsets = ({ startOffset, endOffset }: SessionPartition): number => endOffset - startOffset

/** Reads a few records at the start, at the end and in between, from the largest partitions. Rejects if the topic cannot be read. */
export async function readSpreadSample(client: KafkaClient, topic: string): Promise<SpreadSample> {
  const signal = AbortSignal.timeout(timeoutMs)
  const metadata = await client.topic(topic, { signal })
  const withLeader = metadata.partitions.flatMap((it, index) => (it.leaderId < 0 ? [] : [index]))
  const partitions = withLeader.slice(0, lookedUpPartitionsMax)
  if (partitions.length === 0) throw new Error('no partition has a leader')
  const start = await resolveStart(client, {
    topic,
    partitions,
    isolation: 'read-uncommitted',
    start: { kind: 'newest' },
    signal,
  })
  const logs = start.partitions.filter(it => countOffsets(it) > 0 && !start.unreadable.has(it.partition))
  const [largest, ...others] = logs.toSorted((a, b) => countOffsets(b) - countOffsets(a))
  if (largest === undefined) return { windows: [], isProvisional: true }
  const reader = new TopicReader(client, { topic, isolation: 'read-uncommitted' })
  const readWindows = (log: SessionPartition) =>
    Promise.all(
      planWindows(log).map(async ({ from, to }) => {
        if (from === to) return { records: [], bytes: 0 }
        const { records, bytes } = await reader.sample(log.partition, from, {
          bytesMax: windowBytesMax,
          recordsMax: to - from,
          signal,
        })
        return { records: records.filter(it => it.offset < to), bytes }
      }),
    )
  const first = await readWindows(largest)
  const firstBytes = first.reduce((sum, { bytes }) => sum + bytes, 1)
  const affordableCount = Math.min(partitionsMax, Math.floor(bytesMax / firstBytes))
  const further = others.slice(0, Math.max(0, affordableCount - 1))
  const furtherWindows = await Promise.all(further.map(log => readWindows(log).catch(() => [])))
  const all = [first, ...furtherWindows]
  const offsets = logs.reduce((sum, log) => sum + countOffsets(log), 0)
  return {
    windows: first.map((_, index) => all.flatMap(windows => windows[index]?.records ?? [])),
    isProvisional: offsets < windowCount * windowRecordsMax && firstBytes < bytesMax,
  }
}

/** The windows don't overlap, and cover a small partition completely. */
function planWindows(log: SessionPartition): { readonly from: number; readonly to: number }[] {
  const offsets = countOffsets(log)
  const width = Math.min(windowRecordsMax, offsets / windowCount)
  return Array.from({ length: windowCount }, (_, index) => {
    const from = (index * (offsets - width)) / (windowCount - 1)
    return { from: log.startOffset + Math.round(from), to: log.startOffset + Math.round(from + width) }
  })
}
