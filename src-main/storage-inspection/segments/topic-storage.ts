// Streams an overview of a topic's files on disk: the segments of each replica, and their states, such as active or sealed.
// To keep it small, segments are sent as runs. A run is one segment, or several consecutive ones that are in the same state.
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
const runsPerReplicaMin = 4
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
  // Remembers what has been sent, so that each item contains only the replicas that have changed.
  const changes = new Changes<ReplicaStorage>()
  const yieldToEventLoop = createYielder(signal)
  // Each iteration scans all replicas, until the signal aborts.
  for (let isFirstScan = true; ; isFirstScan = false) {
    const startedMs = performance.now()
    const { partitions } = await client.topic(topic, { signal })
    // There are no `files` if the brokers run on other machines. The items then have no replicas, and say why.
    const reason = files === undefined ? noFilesReason(files) : null
    // `isComplete` tells the UI that every replica has been read at least once. It stays true during the later scans.
    const takeChanges = ({ isComplete }: { readonly isComplete: boolean }): TopicStorageItem => ({
      partitionCount: partitions.length,
      reason,
      asOfMs: nowMs(),
      replicas: changes.take(),
      isComplete,
    })
    if (files !== undefined) {
      // Nothing has been read yet, so this item has only the partition count.
      if (isFirstScan) yield takeChanges({ isComplete: false })
      const settings = await retentionSettings(client, topic, signal)
      for await (const replica of scanReplicas(topic, partitions, { files, settings, nowMs })) {
        changes.add(`${replica.partition} ${replica.brokerId}`, replica)
        await yieldToEventLoop()
        // A slow scan sends partial results at intervals.
        if (changes.isDue()) yield takeChanges({ isComplete: !isFirstScan })
      }
    }
    yield takeChanges({ isComplete: true })
    // The longer a scan has taken, the longer the pause after it.
    await pause(pauseAfterMs(performance.now() - startedMs), undefined, { signal })
  }
}

interface ReplicaSources {
  /** Finds a replica's directory. Returns undefined if it is not on this machine. */
  readonly files: ReplicaFiles
  readonly settings: RetentionSettings | undefined
  readonly nowMs: () => number
}

async function* scanReplicas(
  topic: string,
  partitions: readonly PartitionMetadata[],
  { files, settings, nowMs }: ReplicaSources,
): AsyncGenerator<ReplicaStorage> {
  const readCheckpoints = checkpointReader()
  // In a partition without a leader (id -1), the first replica is shown in the leader's position.
  const replicas = partitions
    .flatMap(({ partition, leaderId, replicas: ids }) =>
      ids.map((brokerId, index) => ({ partition, brokerId, isLeader: brokerId === leaderId || (leaderId < 0 && index === 0) })),
    )
    .sort((a, b) => Number(b.isLeader) - Number(a.isLeader) || a.partition - b.partition)
  const equalShareOfRuns = Math.floor(runsMax / Math.max(1, replicas.length))
  const runCountMax = Math.min(runsPerReplicaMax, Math.max(runsPerReplicaMin, equalShareOfRuns))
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
      runs: runsOf(segments, states, runCountMax),
    }
  }
}

/** One run per segment. If there are more than `countMax`, neighbours in the same state are joined until about that many are left. */
export function runsOf(
  segments: readonly Pick<StoredSegment, 'baseOffset' | 'sizeBytes'>[],
  states: readonly SegmentState[],
  countMax: number,
): SegmentRun[] {
  const segmentsPerRunMax = Math.ceil(segments.length / countMax)
  const runs: { baseOffset: number; state: SegmentState; sizeBytes: number; count: number }[] = []
  for (const [index, { baseOffset, sizeBytes }] of segments.entries()) {
    const state = states[index] ?? 'sealed'
    const last = runs.at(-1)
    if (last !== undefined && last.state === state && last.count < segmentsPerRunMax) {
      last.sizeBytes += sizeBytes
      last.count += 1
    } else runs.push({ baseOffset, state, sizeBytes, count: 1 })
  }
  return runs
}
