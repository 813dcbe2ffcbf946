import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describeTopicConfigs } from '../../../broker-core/client/admin/configs.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import {
  CorruptCheckpoint,
  decodeEpochs,
  decodePartitionOffsets,
} from '../../../broker-core/broker/storage/directory/checkpoints.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { PartitionCheckpoints, PartitionStorage } from '../../contract/views/storage.ts'
import type { ReplicaFiles } from '../../records/messages/record-location.ts'
import { computeSegmentStates, type RetentionSettings } from './segment-states.ts'
import { listStoredFiles } from './stored-segments.ts'
import { notFound } from '../../base/failures.ts'

export interface LocalReplica {
  /** The brokers whose replicas are on this machine, with the leader first. */
  readonly brokers: readonly { readonly brokerId: number; readonly isLeader: boolean }[]
  /** The chosen replica, or why there is none. */
  readonly found: { readonly brokerId: number; readonly directory: string } | { readonly reason: string }
}

interface ReplicaRequest {
  readonly topic: string
  readonly partition: number
  /** Null means the leader's replica, or another one on this machine. */
  readonly broker: number | null
}

/** Finds the directory of a replica. `files` looks it up for one broker, and is undefined if the cluster is not on this machine. */
export async function findLocalReplica(
  client: KafkaClient,
  { topic, partition, broker }: ReplicaRequest,
  files: ReplicaFiles | undefined,
  signal: AbortSignal,
): Promise<LocalReplica> {
  const metadata = (await client.topic(topic, { signal })).partitions.find(it => it.partition === partition)
  if (metadata === undefined) throw notFound(`${topic} has no partition ${partition}`)
  const localReplicas = metadata.replicas
    .flatMap(brokerId => {
      const directory = files?.(brokerId, topic, partition)?.directory
      return directory === undefined ? [] : [{ brokerId, isLeader: brokerId === metadata.leaderId, directory }]
    })
    .sort((a, b) => Number(b.isLeader) - Number(a.isLeader))
  return {
    brokers: localReplicas.map(({ brokerId, isLeader }) => ({ brokerId, isLeader })),
    found: localReplicas.find(replica => replica.brokerId === broker) ?? localReplicas[0] ?? { reason: noFilesReason(files) },
  }
}

export const noFilesReason = (files: ReplicaFiles | undefined): string =>
  files === undefined
    ? 'The log files are on the brokers’ hosts, which Brokerbench cannot access.'
    : 'No broker has written files for this partition yet.'

export interface PartitionSources {
  /** Undefined if no files of this cluster are on this machine. */
  readonly files: ReplicaFiles | undefined
  readonly nowMs: () => number
  readonly signal: AbortSignal
}

type PartitionRequest = ParsedOf<'storage.partition'>

/** Only this many of the newest leader epochs and producer state snapshots are listed. */
const epochsAndSnapshotsMax = 1_000

/** Lists all segments of a partition. It stays fast for large logs, because it reads only file names, sizes and the checkpoint files. */
export async function readPartitionStorage(
  client: KafkaClient,
  request: PartitionRequest,
  sources: PartitionSources,
): Promise<PartitionStorage> {
  const { files, nowMs, signal } = sources
  const { topic, partition } = request
  const { brokers, found } = await findLocalReplica(client, request, files, signal)
  if ('reason' in found) return { ...emptyStorage, asOfMs: nowMs(), reason: found.reason }
  const { brokerId, directory } = found
  const [{ segments, removed, snapshots }, settings] = await Promise.all([
    listStoredFiles(directory),
    retentionSettings(client, topic, signal),
  ])
  const checkpoints = readPartitionCheckpoints(directory, topic, partition)
  const { states, nextDeletionMs } = computeSegmentStates(segments, checkpoints, { settings, nowMs: nowMs() })
  return {
    asOfMs: nowMs(),
    brokers,
    brokerId,
    directory,
    reason: null,
    nextDeletionMs,
    removed,
    checkpoints,
    segments: segments.map(({ baseOffset, sizeBytes, modifiedMs }, index) => ({
      baseOffset,
      sizeBytes,
      modifiedMs: Math.round(modifiedMs),
      state: states[index] ?? 'sealed',
    })),
    epochs: (tryReadCheckpoint(join(directory, 'leader-epoch-checkpoint'), decodeEpochs) ?? []).slice(-epochsAndSnapshotsMax),
    snapshots: snapshots.slice(-epochsAndSnapshotsMax),
  }
}

const emptyStorage = {
  brokers: [],
  brokerId: null,
  directory: null,
  segments: [],
  nextDeletionMs: null,
  removed: { count: 0, sizeBytes: 0 },
  checkpoints: { logStart: null, highWatermark: null, recoveryPoint: null, cleaned: null },
  epochs: [],
  snapshots: [],
}

/** Undefined if the settings cannot be read, for example in a directory that was opened without a broker. */
export async function retentionSettings(
  client: KafkaClient,
  topic: string,
  signal: AbortSignal,
): Promise<RetentionSettings | undefined> {
  try {
    const values = new Map((await describeTopicConfigs(client, topic, { signal })).map(({ name, value }) => [name, value]))
    return {
      deletesByPolicy: (values.get('cleanup.policy') ?? '').includes('delete'),
      retentionMs: Number(values.get('retention.ms') ?? -1),
      retentionBytes: Number(values.get('retention.bytes') ?? -1),
    }
  } catch {
    signal.throwIfAborted()
    return undefined
  }
}

export const readPartitionCheckpoints = (directory: string, topic: string, partition: number): PartitionCheckpoints =>
  checkpointReader()(directory, topic, partition)

/**
 * Returns a reader for the checkpoints of many partitions. It parses each file once, since a file has a line for every partition
 * of its log directory. Use it only briefly, because brokers rewrite these files.
 */
export function checkpointReader(): (directory: string, topic: string, partition: number) => PartitionCheckpoints {
  const cache = new Map<string, ReadonlyMap<string, number>>()
  const offsetsIn = (path: string) => {
    const offsets =
      cache.get(path) ??
      new Map(tryReadCheckpoint(path, decodePartitionOffsets)?.map(it => [`${it.topic} ${it.partition}`, it.offset]))
    cache.set(path, offsets)
    return offsets
  }
  return (directory, topic, partition) => {
    const offsetIn = (name: string) => offsetsIn(join(dirname(directory), name)).get(`${topic} ${partition}`) ?? null
    return {
      logStart: offsetIn('log-start-offset-checkpoint'),
      highWatermark: offsetIn('replication-offset-checkpoint'),
      recoveryPoint: offsetIn('recovery-point-offset-checkpoint'),
      cleaned: offsetIn('cleaner-offset-checkpoint'),
    }
  }
}

/** Returns undefined if the file is missing or damaged. Brokers don't depend on these files, and rewrite them. */
function tryReadCheckpoint<T>(path: string, decode: (text: string) => T): T | undefined {
  try {
    return decode(readFileSync(path, 'utf8'))
  } catch (error) {
    if (error instanceof CorruptCheckpoint || (error as NodeJS.ErrnoException).code !== undefined) return undefined
    throw error
  }
}
