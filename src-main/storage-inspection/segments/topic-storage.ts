import { setTimeout as pause } from 'node:timers/promises'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { PartitionMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import type { SegmentState, ReplicaStorage, SegmentRun, TopicStorageItem } from '../../contract/views/storage.ts'
import type { ReplicaFiles } from '../../records/messages/record-location.ts'
import { createYielder } from '../../base/scheduling/async.ts'
import { Changes, pauseAfterMs } from './changes.ts'
import { noFilesReason, checkpointReader, retentionSettings, type PartitionSources } from './partition-storage.ts'
import { computeSegmentStates, type RetentionSettings } from './segment-states.ts'
import { listStoredFiles, type StoredSegment } from './stored-segments.ts'

/** The total number of runs for all replicas of a topic, since the UI cannot draw more. */
const runsMax = 60_000
const runsPerReplicaMax = 2_000

/**
 * Yields the segments of all replicas on this machine, then every change. The partition count comes first, so that the UI can reserve
 * space, and leaders come before followers. Reads only names, sizes and a few index entries.
 */
export async function* watchTopicStorage(
  client: KafkaClient,
  topic: string,
  { files, nowMs, signal }: PartitionSources,
): AsyncGenerator<TopicStorageItem> {
  const changes = new Changes<ReplicaStorage>()
  const yieldToEventLoop = createYielder(signal)
  for (let isComplete = false; ; isComplete = true) {
    const startedMs = performance.now()
    const { partitions } = await client.topic(topic, { signal })
    const common = { partitionCount: partitions.length, reason: files === undefined ? noFilesReason(files) : null }
    const item = (isAll: boolean) => ({ ...common, asOfMs: nowMs(), replicas: changes.take(), isComplete: isAll })
    if (files !== undefined) {
      if (!isComplete) yield item(false)
      const settings = await retentionSettings(client, topic, signal)
      for await (const replica of replicasIn(topic, partitions, { files, settings, nowMs })) {
        changes.add(`${replica.partition} ${replica.brokerId}`, replica)
        await yieldToEventLoop()
        if (changes.isDue()) yield item(isComplete)
      }
    }
    yield item(true)
    await pause(pauseAfterMs(performance.now() - startedMs), undefined, { signal })
  }
}

interface ReplicaSources {
  readonly files: ReplicaFiles
  readonly settings: RetentionSettings | undefined
  readonly nowMs: () => number
}

async function* replicasIn(
  topic: string,
  partitions: readonly PartitionMetadata[],
  { files, settings, nowMs }: ReplicaSources,
): AsyncGenerator<ReplicaStorage> {
  const readCheckpoints = checkpointReader()
  const replicas = partitions
    .flatMap(({ partition, leaderId, replicas: ids }) =>
      ids.map((brokerId, index) => ({ partition, brokerId, isLeader: brokerId === leaderId || (leaderId < 0 && index === 0) })),
    )
    .sort((a, b) => Number(b.isLeader) - Number(a.isLeader) || a.partition - b.partition)
  const runCount = Math.min(runsPerReplicaMax, Math.max(4, Math.floor(runsMax / Math.max(1, replicas.length))))
  for (const replica of replicas) {
    const directory = files(replica.brokerId, topic, replica.partition)?.directory
    if (directory === undefined) {
      yield { ...replica, hasFiles: false, sizeBytes: 0, segmentCount: 0, runs: [] }
      continue
    }
    const { segments } = await listStoredFiles(directory)
    const checkpoints = readCheckpoints(directory, topic, replica.partition)
    const { states } = computeSegmentStates(segments, checkpoints, { settings, nowMs: nowMs() })
    yield {
      ...replica,
      hasFiles: true,
      segmentCount: segments.length,
      sizeBytes: segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
      runs: runsOf(segments, states, runCount),
    }
  }
}

/** One run per segment. If there are more than `countMax`, neighbours in the same state are joined until about that many are left. */
export function runsOf(
  segments: readonly Pick<StoredSegment, 'baseOffset' | 'sizeBytes'>[],
  states: readonly SegmentState[],
  countMax: number,
): SegmentRun[] {
  const perRun = Math.ceil(segments.length / countMax)
  const runs: { baseOffset: number; state: SegmentState; sizeBytes: number; count: number }[] = []
  for (const [index, { baseOffset, sizeBytes }] of segments.entries()) {
    const state = states[index] ?? 'sealed'
    const last = runs.at(-1)
    if (last !== undefined && last.state === state && last.count < perRun) {
      last.sizeBytes += sizeBytes
      last.count += 1
    } else runs.push({ baseOffset, state, sizeBytes, count: 1 })
  }
  return runs
}
