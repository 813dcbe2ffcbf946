// Fetches the inputs of a storage forecast, which predicts what retention and compaction will remove from a partition: the
// replica's files, the topic and broker configs, the current offsets, and the offsets that groups have committed.
import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { metadataTopic } from '../../../broker-core/broker/consensus/ports.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import type { ReplicaFiles } from '../../records/messages/record-location.ts'
import { findLocalReplica, type LocalReplica } from '../segments/partition-storage.ts'
import type { ForecastGroupOffset, SegmentTimes, LiveOffsets } from './stored-replica.ts'
import { assumedSettings, fetchTopicSettings, type TopicSettings } from './topic-settings.ts'
import { describeConfigs } from '../../../broker-core/client/admin/configs.ts'

interface CleanerSettings {
  /** How often retention is checked. Null if unknown. */
  readonly retentionCheckIntervalMs: number | null
  /** How often the cleaner looks for work. Null if unknown, or if it is switched off. */
  readonly cleanerBackoffMs: number | null
  /** The memory that the cleaner has for its map of keys. */
  readonly mapBytesMax: number
}

const retentionCheckConfig = 'log.retention.check.interval.ms'
const cleanerBackoffConfig = 'log.cleaner.backoff.ms'
const cleanerEnableConfig = 'log.cleaner.enable'
const dedupeBufferConfig = 'log.cleaner.dedupe.buffer.size'
/** Kafka's default. */
const defaultDedupeBufferBytes = 134_217_728

/** Reads the settings from a broker. If that fails, the intervals are null and the map size is Kafka's default. */
export async function fetchCleanerSettings(client: KafkaClient, brokerId: number, signal: AbortSignal): Promise<CleanerSettings> {
  const values = new Map<string, string | null>()
  try {
    const names = [retentionCheckConfig, cleanerBackoffConfig, cleanerEnableConfig, dedupeBufferConfig]
    const [result] = await describeConfigs(client, [{ type: 'broker', name: String(brokerId) }], { signal, names })
    for (const { name, value } of result?.configs ?? []) values.set(name, value)
  } catch {
    // The forecast works without these settings, so only a cancellation is rethrown.
    signal.throwIfAborted()
  }
  const readNumber = (name: string): number | null => {
    const value = values.get(name) ?? null
    return value === null ? null : Number(value)
  }
  return {
    retentionCheckIntervalMs: readNumber(retentionCheckConfig),
    cleanerBackoffMs: values.get(cleanerEnableConfig) === 'false' ? null : readNumber(cleanerBackoffConfig),
    mapBytesMax: readNumber(dedupeBufferConfig) ?? defaultDedupeBufferBytes,
  }
}

export interface GroupCommits {
  readonly group: string
  readonly committed: readonly (TopicPartition & { readonly offset: number })[]
}

/** Where a forecast gets its inputs. */
export interface ForecastSources {
  readonly client: KafkaClient
  /** Undefined if no files of this cluster are on this machine. */
  readonly files: ReplicaFiles | undefined
  /** Reads a topic's configs from the metadata log on this machine, for directories without a broker. */
  readonly storedSettings: (topic: string) => Readonly<Record<string, string>>
  /** Caches the timestamps that were read from segment files. */
  readonly times: SegmentTimes
  /** The groups that have committed offsets in the topic. Other groups and offsets may be included. */
  readonly groups: (topic: string) => Promise<readonly GroupCommits[]>
  readonly nowMs: () => number
  readonly signal: AbortSignal
}

/** Finds the replica's files on this machine. Otherwise returns `{ reason }`, which explains why there can be no forecast. */
export async function findForecastReplica(
  request: { readonly topic: string; readonly partition: number; readonly broker: number | null },
  { client, files, signal }: ForecastSources,
): Promise<LocalReplica['found']> {
  const { found } = await findLocalReplica(client, request, files, signal)
  return request.topic === metadataTopic ? { reason: metadataReason } : found
}

const metadataReason = 'Topic settings do not apply to the metadata log: controllers delete what their snapshots contain.'

export interface KnownSettings {
  readonly settings: TopicSettings
  /** False for a directory that was opened without a broker. */
  readonly hasBroker: boolean
}

/** Fetches the topic's configs from a broker. If there is none, uses those from the metadata log on disk. */
export async function loadTopicSettings(
  topic: string,
  { client, signal, storedSettings }: ForecastSources,
): Promise<KnownSettings> {
  const settings = await fetchTopicSettings(client, topic, signal)
  return { settings: settings ?? assumedSettings(storedSettings(topic)), hasBroker: settings !== undefined }
}

/** Undefined if the leader does not respond. */
export async function fetchLiveOffsets(
  client: KafkaClient,
  { topic, partition }: { readonly topic: string; readonly partition: number },
  signal: AbortSignal,
): Promise<LiveOffsets | undefined> {
  const latestQuery = [{ topic, partition, at: 'latest' }] as const
  const [[start], [end], [stable]] = await Promise.all([
    listOffsets(client, [{ topic, partition, at: 'earliest' }], { signal }),
    listOffsets(client, latestQuery, { signal }),
    listOffsets(client, latestQuery, { signal, isolation: 'read_committed' }),
  ])
  if (start?.error !== 'NONE' || end?.error !== 'NONE' || stable?.error !== 'NONE') return undefined
  return { logStart: start.offset, highWatermark: end.offset, lastStable: stable.offset }
}

/** A directory that was opened without a broker has no known groups. */
export const noGroupOffsets: ReadonlyMap<number, readonly ForecastGroupOffset[]> = new Map()

/** The committed offsets of a topic, by partition. */
export async function groupOffsetsByPartition(
  { groups }: ForecastSources,
  topic: string,
): Promise<ReadonlyMap<number, readonly ForecastGroupOffset[]>> {
  const byPartition = new Map<number, ForecastGroupOffset[]>()
  for (const { group, committed } of await groups(topic)) {
    for (const { topic: committedTopic, partition, offset } of committed) {
      if (committedTopic !== topic) continue
      const offsets = byPartition.get(partition) ?? []
      byPartition.set(partition, offsets)
      offsets.push({ group, offset })
    }
  }
  return byPartition
}
