import { type Disk, DiskError, withLockWait } from '../../kafka/env/disk.ts'
import type { Env } from '../../kafka/env/env.ts'
import { readSettled } from '../../kafka/env/postponed/settled-view.ts'
import {
  LogDirectoryRefused,
  type LogDirectory,
  type LogDirectoryOptions,
  type MaintenanceIntervals,
} from '../storage/directory/log-directory-port.ts'
import { openLogDirectory } from '../storage/directory/log-directory.ts'
import { type MetaProperties, parseMetaProperties } from '../storage/directory/meta-properties.ts'
import { StorageFailure } from '../storage/partition-log.ts'
import { configBoolean, ConfigError, configNumber, type BrokerConfig } from '../config/broker-config.ts'
import { LogDirectories, type LogDirectoriesOptions } from '../replicas/log-directories.ts'
import { readWhole } from '../../kafka/env/whole-file.ts'
import { refuseNewerDirectory } from '../metadata-log/stored-levels.ts'

export interface OpenStorage {
  readonly clusterId: string
  readonly directories: LogDirectories
  /** The directory that contains `__cluster_metadata-0`: the first of `log.dirs`. */
  readonly metadataLogPath: string
  readonly metadataDisk: Disk
  /** KIP-966: the epoch of the previous run if it stopped cleanly in all directories; otherwise undefined. */
  readonly previousBrokerEpoch: number | undefined
}

const startLockWaitMs = 120_000

/**
 * Opens every `log.dirs` entry. One that fails is left out if another one works and it is not the first, which holds the metadata
 * log. Throws LogDirectoryRefused (locked, of another cluster or node, a copy of another directory), NewerLevelError or
 * StorageFailure.
 */
export function openStorage(
  config: BrokerConfig,
  env: Env,
  options: Pick<LogDirectoryOptions, 'configOf' | 'onFailure' | 'onRecoveryProgress' | 'producerIdExpirationMs'> &
    Pick<LogDirectoriesOptions, 'cordoned'>,
): OpenStorage {
  const clusterId = config.clusterId ?? storedClusterId(config, env) ?? clusterIdFromVoters(config, env)
  if (clusterId === undefined)
    throw new ConfigError(
      `${config.logDirectories.join(', ')} is not formatted: with controller.quorum.bootstrap.servers a new node needs cluster.id, or brokerbench format`,
    )
  refuseCopies(config, env)
  for (const path of config.logDirectories) refuseNewerDirectory(path, env)
  const opened: LogDirectory[] = []
  const unopened: string[] = []
  for (const path of config.logDirectories) {
    try {
      opened.push(openLogDirectory({ path, clusterId, nodeId: config.nodeId, ...limitsOf(config), ...options }, env))
    } catch (error) {
      const isBearable = error instanceof StorageFailure && opened.length > 0
      if (!isBearable) {
        for (const directory of opened) directory.abandon()
        throw error
      }
      unopened.push(path)
      env.logger.write('error', 'log-directory.open-failed', { broker: config.nodeId, directory: path, error: error.message })
    }
  }
  const [first] = opened
  if (first === undefined) throw new ConfigError('log.dirs is empty')
  const epochs = opened.map(directory => directory.previousBrokerEpoch)
  return {
    clusterId,
    directories: new LogDirectories(opened, env.disk, { ...options, unopened }),
    metadataLogPath: first.metadataLogPath,
    metadataDisk: first.disk,
    previousBrokerEpoch: epochs.every(epoch => epoch === epochs[0]) ? epochs[0] : undefined,
  }
}

/** DISK-39: runs a step of the start. Nothing is served yet, so it can simply block while a file is locked against reading. */
export function blockingOnLockedFiles<T>({ disk, logger }: Env, step: () => T): T {
  const onWaiting = (path: string) => logger.write('warn', 'log-directory.start-delayed', { path, timeoutMs: startLockWaitMs })
  return withLockWait(disk, { timeoutMs: startLockWaitMs, onWaiting }, step)
}

const limitsOf = (config: BrokerConfig) => ({
  cleanerMapBytesMax: configNumber(config, 'log.cleaner.dedupe.buffer.size'),
})

/** Intervals of the storage's periodic work. */
export const maintenanceIntervals = (config: BrokerConfig): Partial<MaintenanceIntervals> => ({
  highWatermarkCheckpointMs: configNumber(config, 'replica.high.watermark.checkpoint.interval.ms'),
  recoveryPointCheckpointMs: configNumber(config, 'log.flush.offset.checkpoint.interval.ms'),
  retentionCheckMs: configNumber(config, 'log.retention.check.interval.ms'),
  logStartCheckpointMs: configNumber(config, 'log.flush.start.offset.checkpoint.interval.ms'),
  producerExpirationCheckMs: configNumber(config, 'producer.id.expiration.check.interval.ms'),
  cleanerBackoffMs: configBoolean(config, 'log.cleaner.enable')
    ? configNumber(config, 'log.cleaner.backoff.ms')
    : Number.POSITIVE_INFINITY,
})

function storedClusterId(config: BrokerConfig, env: Env): string | undefined {
  for (const [index, directory] of config.logDirectories.entries()) {
    // Only the first directory is indispensable.
    const clusterId = (index === 0 ? storedProperties : readableProperties)(directory, env)?.clusterId
    if (clusterId !== undefined) return clusterId
  }
  return undefined
}

function storedProperties(directory: string, env: Env): MetaProperties | undefined {
  const disk = readSettled(directory, env.disk)
  const path = `${directory}/meta.properties`
  return disk.exists(path) ? parseMetaProperties(new TextDecoder().decode(readWhole(path, disk))) : undefined
}

/**
 * KIP-858: the metadata identifies a replica's directory by its id, which a copy of the directory shares. Checked before anything
 * is opened.
 */
function refuseCopies(config: BrokerConfig, env: Env): void {
  const pathOf = new Map<string, string>()
  for (const path of config.logDirectories) {
    const id = readableProperties(path, env)?.directoryId
    const other = id === undefined ? undefined : pathOf.get(id)
    if (other !== undefined) throw new LogDirectoryRefused(`${path} has the directory.id of ${other}: one is a copy of the other`)
    if (id !== undefined) pathOf.set(id, path)
  }
}

/** A directory that cannot be read is reported when it is opened. */
function readableProperties(path: string, env: Env): MetaProperties | undefined {
  try {
    return storedProperties(path, env)
  } catch (error) {
    if (error instanceof DiskError) return undefined
    throw error
  }
}

const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_'

/** New brokers that name the same voters must derive the same id before they have met. It has 22 characters, like a uuid. */
function clusterIdFromVoters(config: BrokerConfig, env: Env): string | undefined {
  if (config.voters.length === 0) return undefined
  const text = config.voters.map(voter => `${voter.nodeId}@${voter.host}:${voter.port}`).sort()
  const bytes = new TextEncoder().encode(text.join(','))
  let id = ''
  for (let seed = 0; id.length < 22; seed += 1) {
    const hash = env.crc32c(bytes, seed)
    for (let shift = 0; shift < 30 && id.length < 22; shift += 6) id += alphabet.charAt((hash >>> shift) & 63)
  }
  return id
}
