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
  /** For a new cluster; undefined means the newest of everything. */
  readonly features?: RequestedFeatures | undefined
  /** Further first records of a new cluster, such as passwords. */
  readonly records?: readonly MetadataRecord[]
  /** True: leaves directories that are formatted as they are, and formats the others. */
  readonly ignoreFormatted?: boolean
}

/**
 * Does what `kafka-storage format` does, with `--initial-controllers` or without. It writes `meta.properties` into every log
 * directory, for a first voter also the snapshot at offset 0 that names the voters, and `bootstrap.checkpoint` when feature
 * levels or records were requested. Returns the directories that it formatted. Throws ConfigError for a directory that is already
 * formatted, and for unknown levels, and LogDirectoryRefused for a directory with someone else's files.
 */
export function formatDirectories(config: BrokerConfig, options: FormatOptions, env: Env): readonly string[] {
  const { disk } = env
  const { clusterId, initialControllers } = options
  const isFormatted = (path: string) => disk.exists(`${path}/meta.properties`)
  const formatted = config.logDirectories.find(isFormatted)
  if (formatted !== undefined && options.ignoreFormatted !== true) throw new ConfigError(`${formatted} is already formatted`)
  const own = initialControllers.find(voter => voter.id === config.nodeId)
  if (initialControllers.length > 0 && own === undefined)
    throw new ConfigError(`node ${config.nodeId} is not among the initial controllers`)
  const { features, records = [] } = options
  const levels = features === undefined && records.length === 0 ? undefined : levelsOf(features ?? {})
  const [first, ...others] = config.logDirectories
  if (first === undefined) throw new ConfigError('log.dirs is empty')
  const newId = () => uuidFromRandom(env.random.bytes(16))
  // The directory with the metadata comes last, so that an interrupted format can be repeated.
  const missing = others.filter(path => !isFormatted(path))
  for (const path of config.logDirectories) claimDirectory(path, disk)
  for (const path of missing) writeProperties(path, { clusterId, nodeId: config.nodeId, directoryId: newId() }, env)
  if (isFormatted(first)) return missing
  if (own !== undefined) writeVoters(`${first}/__cluster_metadata-0`, initialControllers, env)
  if (levels !== undefined) writeBootstrapFile(first, [...featureRecords(levels), ...records], env)
  writeProperties(first, { clusterId, nodeId: config.nodeId, directoryId: own?.directoryId ?? newId() }, env)
  return [first, ...missing]
}

function levelsOf(requested: RequestedFeatures): Map<string, number> {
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

function writeProperties(path: string, of: { clusterId: string; nodeId: number; directoryId: string }, { disk }: Env): void {
  replaceWhole(path, 'meta.properties', [new TextEncoder().encode(formatMetaProperties(of))], disk)
}

/** `1@host:port:directoryId,…`, as `kafka-storage format --initial-controllers` takes it. Throws ConfigError. */
export function parseInitialControllers(text: string, listenerName: string): Voter[] {
  return text.split(',').map(part => {
    const match = /^\s*(\d+)@(.+):(\d+):([A-Za-z0-9_-]{22})\s*$/.exec(part)
    const [, id, host, port, directoryId] = match ?? []
    if (host === undefined || directoryId === undefined)
      throw new ConfigError(`initial controllers are a list of ID@HOST:PORT:DIRECTORY-ID: ${part.trim()}`)
    return {
      id: Number(id),
      directoryId,
      listeners: [{ name: listenerName, host: host.replace(/^\[|\]$/g, ''), port: Number(port) }],
      kraftVersions: supportedKRaftVersions,
    }
  })
}
