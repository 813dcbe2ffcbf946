import { uuidFromRandom } from '../../kafka/base/bytes/uuid.ts'
import type { MembershipChange } from '../consensus/voter-history.ts'
import { supportedKRaftVersions, type Voter, voterSet } from '../consensus/voter-set.ts'
import { type RequestedFeatures, featureRecords, newClusterLevels } from '../controller/feature-levels.ts'
import type { MetadataRecord } from '../controller/metadata-records.ts'
import type { Env } from '../../kafka/env/env.ts'
import { claimDirectory } from '../storage/directory/directory-opening.ts'
import { formatMetaProperties } from '../storage/directory/meta-properties.ts'
import { writeBootstrapFile } from '../metadata-log/bootstrap-file.ts'
import { ConfigError, type BrokerConfig } from '../config/broker-config.ts'
import { snapshotFiles } from '../metadata-log/raft-snapshot-files.ts'
import { replaceWhole } from '../../kafka/env/whole-file.ts'

interface FormatOptions {
  readonly clusterId: string
  /**
   * The first voters of a new cluster with kraft.version 1, the same list on each of them. When empty, the node joins an existing
   * cluster and learns the voters from its log.
   */
  readonly initialControllers: readonly Voter[]
  /** The feature levels of a new cluster. Undefined selects the defaults of the newest release. */
  readonly features?: RequestedFeatures | undefined
  /** Additional metadata records that a new cluster starts with, such as SCRAM credentials. */
  readonly records?: readonly MetadataRecord[]
  /** If true, directories that are already formatted are skipped instead of causing an error. */
  readonly ignoreFormatted?: boolean
}

/**
 * Does what `kafka-storage format` does, and returns the directories that it has formatted. It writes:
 * - `meta.properties` into every log directory;
 * - the snapshot at offset 0 that lists the voters, if this node is one of the initial controllers;
 * - `bootstrap.checkpoint`, if feature levels or records were requested.
 *
 * Throws ConfigError for a directory that is already formatted, or for an unknown feature level. Throws LogDirectoryRefused for a
 * directory with someone else's files.
 */
export function formatDirectories(config: BrokerConfig, options: FormatOptions, env: Env): readonly string[] {
  const { disk } = env
  const { clusterId, initialControllers } = options
  const isFormatted = (path: string) => disk.exists(`${path}/meta.properties`)
  const alreadyFormatted = config.logDirectories.find(isFormatted)
  if (alreadyFormatted !== undefined && options.ignoreFormatted !== true)
    throw new ConfigError(`${alreadyFormatted} is already formatted`)

  const ownVoter = initialControllers.find(voter => voter.id === config.nodeId)
  if (initialControllers.length > 0 && ownVoter === undefined)
    throw new ConfigError(`node ${config.nodeId} is not among the initial controllers`)
  const { features, records = [] } = options
  const needsBootstrapFile = features !== undefined || records.length > 0
  const levels = needsBootstrapFile ? resolveFeatureLevels(features ?? {}) : undefined
  const [metadataDirectory, ...otherDirectories] = config.logDirectories
  if (metadataDirectory === undefined) throw new ConfigError('log.dirs is empty')

  const createDirectoryId = () => uuidFromRandom(env.random.bytes(16))
  const unformatted = otherDirectories.filter(path => !isFormatted(path))
  // Creates the directories that don't exist, and checks that none has someone else's files.
  for (const path of config.logDirectories) claimDirectory(path, disk)
  for (const path of unformatted)
    writeProperties(path, { clusterId, nodeId: config.nodeId, directoryId: createDirectoryId() }, env)

  // The metadata directory is formatted last, so that an interrupted format can be repeated.
  if (isFormatted(metadataDirectory)) return unformatted
  if (ownVoter !== undefined) writeVoters(`${metadataDirectory}/__cluster_metadata-0`, initialControllers, env)
  if (levels !== undefined) writeBootstrapFile(metadataDirectory, [...featureRecords(levels), ...records], env)
  writeProperties(
    metadataDirectory,
    { clusterId, nodeId: config.nodeId, directoryId: ownVoter?.directoryId ?? createDirectoryId() },
    env,
  )
  return [metadataDirectory, ...unformatted]
}

function resolveFeatureLevels(requested: RequestedFeatures): Map<string, number> {
  try {
    return newClusterLevels(requested)
  } catch (error) {
    throw error instanceof RangeError ? new ConfigError(error.message) : error
  }
}

function writeVoters(directory: string, voters: readonly Voter[], env: Env): void {
  env.disk.makeDirectory(directory)
  const membership: MembershipChange[] = [
    { kind: 'kraft-version', level: 1 },
    { kind: 'voters', voters: voterSet(voters) },
  ]
  const content = { values: [], membership, lastAppendTimeMs: env.clock.nowMs() }
  snapshotFiles(directory, env.disk, env).write({ endOffset: 0, epoch: 0 }, content)
}

function writeProperties(
  path: string,
  properties: { clusterId: string; nodeId: number; directoryId: string },
  { disk }: Env,
): void {
  replaceWhole(path, 'meta.properties', [new TextEncoder().encode(formatMetaProperties(properties))], disk)
}

/** Parses `1@host:port:directoryId,…`, as `kafka-storage format --initial-controllers` takes it. Throws ConfigError. */
export function parseInitialControllers(text: string, listenerName: string): Voter[] {
  return text.split(',').map(part => {
    const match = /^\s*(\d+)@(.+):(\d+):([A-Za-z0-9_-]{22})\s*$/.exec(part)
    const [, id, host, port, directoryId] = match ?? []
    if (host === undefined || directoryId === undefined)
      throw new ConfigError(`initial controllers are a list of ID@HOST:PORT:DIRECTORY-ID: ${part.trim()}`)
    const hostWithoutIpv6Brackets = host.replace(/^\[|\]$/g, '')
    return {
      id: Number(id),
      directoryId,
      listeners: [{ name: listenerName, host: hostWithoutIpv6Brackets, port: Number(port) }],
      kraftVersions: supportedKRaftVersions,
    }
  })
}
