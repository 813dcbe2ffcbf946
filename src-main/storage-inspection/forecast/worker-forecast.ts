// Runs a compaction forecast in a worker thread: a dry run that shows which records compaction would remove from one partition. This
// file collects the inputs from the brokers and the replica's files, and passes them to `forecastCompaction`.

import { listGroups } from '../../../broker-core/client/admin/groups.ts'
import { readOffsetsOfGroups } from '../../../broker-core/client/admin/offsets-of-groups.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { CompactionForecastItem } from '../../contract/views/forecast.ts'
import type { ReplicaFiles } from '../../records/messages/record-location.ts'
import { findMetadataLog } from '../../log-files/metadata/find-metadata-log.ts'
import { forecastCompaction, type CompactionRequest } from './compaction-forecast.ts'
import { SegmentTimes } from './stored-replica.ts'
import { storedSettings } from './stored-settings.ts'
import { badInput, notFound } from '../../base/failures.ts'
import { readPartitionCheckpoints } from '../segments/partition-storage.ts'
import {
  fetchCleanerSettings,
  fetchLiveOffsets,
  noGroupOffsets,
  groupOffsetsByPartition,
  findForecastReplica,
  loadTopicSettings,
  type ForecastSources,
  type GroupCommits,
} from './forecast-sources.ts'
import { toGroupCommits } from './topic-commits.ts'
import { toLogConfig, applyProposedChange, toConfigValues } from './topic-settings.ts'

/** Collects everything that `forecastCompaction` needs. Throws NOT_FOUND if the replica's files are not on this machine. */
export async function buildCompactionRequest(
  request: ParsedOf<'storage.compactionForecast'>,
  sources: ForecastSources,
): Promise<CompactionRequest> {
  const { client, signal } = sources
  const { topic, partition, rollFirst, readBytesMax } = request
  // `hasBroker` is false if there is no broker to ask. The offsets then come from the checkpoint files.
  const [replica, { settings, hasBroker }] = await Promise.all([
    findForecastReplica(request, sources),
    loadTopicSettings(topic, sources),
  ])
  if ('reason' in replica) throw notFound(replica.reason)
  // The request may contain config changes that the user wants to try out. Without any, the current settings apply.
  const proposedSettings = applyProposedChange(settings, request) ?? settings
  if (!toLogConfig(proposedSettings).compact)
    throw badInput(`${topic} is not compacted: set cleanup.policy to compact to see what compaction would do`)
  const [liveOffsets, groupOffsets, { mapBytesMax }] = await Promise.all([
    hasBroker ? fetchLiveOffsets(client, request, signal) : undefined,
    hasBroker ? groupOffsetsByPartition(sources, topic) : noGroupOffsets,
    fetchCleanerSettings(client, replica.brokerId, signal),
  ])
  // The checkpoint files have the log start offset, and the offset up to which the cleaner has compacted the log.
  const { logStart, cleaned: firstDirtyOffset } = readPartitionCheckpoints(replica.directory, topic, partition)
  const checkpointedOffsets = logStart === null ? {} : { logStart }
  return {
    directory: replica.directory,
    settings: toConfigValues(proposedSettings),
    // Whether to assume that the active segment is rolled first, so that its records are compacted too.
    rollFirst,
    // The memory of the cleaner's offset map.
    mapBytesMax,
    // Beyond this, the forecast stops reading and estimates the rest.
    readBytesMax,
    offsets: liveOffsets ?? checkpointedOffsets,
    firstDirtyOffset,
    // The committed offsets of the consumer groups.
    readers: groupOffsets.get(partition) ?? [],
  }
}

interface WorkerContext {
  readonly client: KafkaClient
  readonly files: ReplicaFiles | undefined
  /** Set if a log directory is read instead of a cluster. The configs then come from its metadata log. */
  readonly directory: string | null
  readonly signal: AbortSignal
  readonly emit: (item: CompactionForecastItem) => void
}

/** Fetches the inputs of compaction from the brokers, then does a dry run. */
export async function runCompactionForecast(
  request: ParsedOf<'storage.compactionForecast'>,
  { client, files, directory, signal, emit }: WorkerContext,
): Promise<void> {
  const sources = {
    client,
    files,
    signal,
    times: new SegmentTimes(),
    nowMs: Date.now,
    groups: () => fetchCommits(client, request, signal),
    storedSettings: (topic: string) => storedSettings(directory === null ? undefined : findMetadataLog(directory), topic),
  }
  await forecastCompaction(await buildCompactionRequest(request, sources), { env: nodeEnv(), signal, emit })
}

/** Fetches the offset that each group has committed in the partition. */
async function fetchCommits(client: KafkaClient, partition: TopicPartition, signal: AbortSignal): Promise<GroupCommits[]> {
  const options = { signal, timeoutMs: 5_000 }
  const { groups } = await listGroups(client, options)
  const results = await readOffsetsOfGroups(client, groups, { ...options, partitions: [partition] })
  signal.throwIfAborted()
  return toGroupCommits(results)
}
