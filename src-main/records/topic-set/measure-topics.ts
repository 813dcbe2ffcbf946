// Looks up what a search plan needs to know about its topics.
import { describeLogDirectories } from '../../../broker-core/client/admin/log-directories.ts'
import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import { type BatchSizes, noteSizes } from '../../../broker-core/client/reading/fetch-size.ts'
import { toPartitionId } from '../../contract/topic-set.ts'
import { lateMarginMs } from '../../shared/plan-gaps.ts'
import { countOffsets, type SelectionSource, toReadRange } from '../search/record-selection.ts'
import { isNotEmpty, type PlannedRange } from './plan-ranges.ts'
import type { ReadableTopic } from './topic-pass.ts'

export type LookupSource = Pick<SelectionSource, 'client' | 'signal'>

export interface MeasuredTopic {
  readonly selected: ReadableTopic
  /** The selected offsets, up to a few minutes past the time range. */
  readonly ranges: readonly PlannedRange[]
  /** The offsets after those. */
  readonly late: readonly PlannedRange[]
  readonly isSizeKnown: boolean
}

/** Applies if the user may not describe log directories. It is never reported as a size. */
const assumedRecordBytes = 1_000
const sampledOffsetsMax = 20
/** The last offset alone may be a transaction marker. */
const sampledOffsetsMin = 2
/** The sample is downloaded in addition to the plan, so it must stay small beside a topic that is read in full. */
const sampledShare = 0.01

/** Without `stopsAfterRange`, no offsets are late. */
export async function measureTopics(
  topics: readonly ReadableTopic[],
  source: LookupSource,
  { stopsAfterRange }: { readonly stopsAfterRange: boolean },
): Promise<MeasuredTopic[]> {
  const untilMs = stopsAfterRange ? (topics[0]?.selection.untilMs ?? null) : null
  const findOffsetAt = (marginMs: number) =>
    untilMs === null ? () => Number.POSITIVE_INFINITY : lookUpOffsetsAt(topics, untilMs + marginMs, source)
  const [sizes, localStarts, findUntil, findStop] = await Promise.all([
    fetchSizes(topics, source),
    fetchLocalStarts(topics, source),
    findOffsetAt(0),
    findOffsetAt(lateMarginMs),
  ])
  return topics.map(selected => {
    const { topic } = selected.selection
    const logs = new Map(selected.wholeLogs.map(it => [it.partition, it]))
    const parts = selected.ranges.filter(isNotEmpty).map(range => {
      const { partition, fromOffset, toOffset } = range
      const clamp = (offset: number) => Math.min(toOffset, Math.max(fromOffset, offset))
      const id = toPartitionId({ topic, partition })
      const { startOffset = 0, endOffset = 0 } = logs.get(partition) ?? {}
      // Kafka's size covers only the local segments of a tiered log, which then serve as a sample of the remote ones.
      const sizedOffsets = endOffset - Math.max(startOffset, localStarts.get(id) ?? endOffset)
      const size = sizedOffsets > 0 ? sizes.get(id) : undefined
      const bytesPerOffset = size === undefined ? assumedRecordBytes : size / sizedOffsets
      const stopOffset = clamp(findStop(selected, partition))
      const planned = { ...range, bytesPerOffset, untilOffset: Math.min(stopOffset, clamp(findUntil(selected, partition))) }
      return { size, range: { ...planned, toOffset: stopOffset }, late: { ...planned, fromOffset: stopOffset } }
    })
    return {
      selected,
      ranges: parts.map(it => it.range).filter(isNotEmpty),
      late: parts.map(it => it.late).filter(isNotEmpty),
      isSizeKnown: parts.every(it => it.size !== undefined),
    }
  })
}

const listPartitions = (topics: readonly ReadableTopic[]) =>
  topics.flatMap(({ selection: { topic }, ranges }) =>
    [...new Set(ranges.filter(isNotEmpty).map(it => it.partition))].map(partition => ({ topic, partition })),
  )

/** The returned function gives a partition's first offset at or after the time. It is infinite if there is none, or if the lookup has failed. */
export async function lookUpOffsetsAt(
  topics: readonly ReadableTopic[],
  timestampMs: number,
  { client, signal }: LookupSource,
): Promise<(topic: ReadableTopic, partition: number) => number> {
  const queries = listPartitions(topics).map(it => ({ ...it, at: { timestampMs: Math.max(0, timestampMs) } }))
  const responses = await listOffsets(client, queries, { signal, timeoutMs: 5_000 }).catch(() => [])
  signal.throwIfAborted()
  const offsets = new Map(responses.filter(it => it.offset >= 0).map(it => [toPartitionId(it), it.offset]))
  return ({ selection: { topic } }, partition) => offsets.get(toPartitionId({ topic, partition })) ?? Number.POSITIVE_INFINITY
}

/** Returns the first offset on the leader's own disk, except where the lookup has failed. */
async function fetchLocalStarts(
  topics: readonly ReadableTopic[],
  { client, signal }: LookupSource,
): Promise<Map<string | number, number>> {
  const queries = listPartitions(topics).map(it => ({ ...it, at: 'earliestLocal' as const }))
  const responses = await listOffsets(client, queries, { signal, timeoutMs: 2_000 }).catch(() => [])
  // A broker that is too old for this lookup is also too old for Kafka's tiered storage.
  const known = responses.filter(it => it.error === 'NONE' || it.error === 'UNSUPPORTED_VERSION')
  return new Map(known.map(it => [toPartitionId(it), it.offset]))
}

/** Returns the size of each partition's largest replica, as far as the brokers report it. Redpanda's remote copy counts as a replica. */
async function fetchSizes(
  topics: readonly ReadableTopic[],
  { client, signal }: LookupSource,
): Promise<Map<string | number, number>> {
  const partitions = listPartitions(topics)
  if (partitions.length === 0) return new Map()
  const directories = await describeLogDirectories(client, { partitions, withRemote: true, signal, timeoutMs: 2_000 }).catch(
    () => [],
  )
  const replicas = directories.flatMap(it => it.replicas).filter(it => it.sizeBytes > 0)
  return new Map(replicas.sort((a, b) => a.sizeBytes - b.sizeBytes).map(it => [toPartitionId(it), it.sizeBytes]))
}

/** Replaces the assumed size of a topic's records with that of a few real ones. */
export async function sampleRecordSize(topic: MeasuredTopic): Promise<MeasuredTopic> {
  const [range] = topic.ranges.toSorted((a, b) => countOffsets([b]) - countOffsets([a]))
  if (range === undefined) return topic
  const sizes: BatchSizes = { bytes: 0, offsets: 0, batches: 0, batchBytesMax: 0 }
  const share = Math.ceil(countOffsets(topic.ranges) * sampledShare)
  const sampledOffsets = Math.min(sampledOffsetsMax, Math.max(sampledOffsetsMin, share))
  const lastOffsets = { ...range, fromOffset: Math.max(range.fromOffset, range.toOffset - sampledOffsets) }
  await topic.selected.read([toReadRange(lastOffsets)], ({ batches }) => {
    noteSizes(sizes, batches)
    return false
  })
  if (sizes.offsets === 0) return topic
  return { ...topic, ranges: topic.ranges.map(it => ({ ...it, bytesPerOffset: sizes.bytes / sizes.offsets })) }
}
