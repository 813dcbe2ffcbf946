// Opens the local cluster's data directory, which has a folder for each broker and `cluster.json` with the cluster's identity and ports.
// That file has two format versions. The second marks a cluster that older releases must not open, because it is secured or has feature
// levels of Kafka 4.4. "Voters" are the original brokers, which are also the KRaft controllers.
import { randomBytes } from 'node:crypto'
import { accessSync, constants, existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { uuidFromRandom } from '../../../broker-core/kafka/base/bytes/uuid.ts'
import { listItemsOf } from '../../../broker-core/kafka/model/config-value.ts'
import { brokerDirectory, brokersMax, defaultBrokers } from '../cluster-shape.ts'
import { readJsonFile, rejectNewerFile, writeJsonFile } from '../../settings/json-file.ts'
import { parseCheckpointFileName, parseSegmentFileName } from '../../../broker-core/kafka/model/file-names.ts'
import { decodeMembership } from '../../../broker-core/broker/metadata-log/raft-control-records.ts'
import type { VoterSet } from '../../../broker-core/broker/consensus/voter-set.ts'
import { NewerLevelError } from '../../../broker-core/broker/controller/newer-levels.ts'
import { nodeCompression } from '../../../broker-core/kafka/env/node/codecs/compression.ts'
import { batchIsControl } from '../../../broker-core/kafka/records/batch-header.ts'
import { batchesIn } from '../../../broker-core/kafka/records/batch-iterator.ts'
import { recordsOf } from '../../../broker-core/kafka/records/record-reader.ts'
import { parseMetaProperties } from '../../../broker-core/broker/storage/directory/meta-properties.ts'
import { findForeignEntry } from './foreign-files.ts'
import { defaultPort } from '../port-choice.ts'
import { isSecured, securityFileOf } from '../security/cluster-security.ts'
import {
  brokersFitFirstFormat,
  firstFormat,
  formatForNewLevels,
  hasSecuredFormat,
  secondFormat,
  securedFormat,
} from './directory-format.ts'
import { diskFullFailure, writeFailure } from '../../base/files/file-errors.ts'

const uuidPattern = /^[A-Za-z0-9_-]{22}$/
const port = z.number().int().min(1).max(65_535)
export const clusterFile = z.object({
  version: z.literal([firstFormat, secondFormat]),
  /** The second format means a secured cluster, unless this is set. */
  isUnsecured: z.literal(true).optional(),
  clusterId: z.string().regex(uuidPattern),
  /** The number of voters. They are the nodes 1 to this number and never change. */
  brokers: z.number().int().min(1).max(brokersMax),
  /** Client ports of the voters. */
  ports: z.array(port).max(brokersMax),
  /** Controller ports of the last run. The quorum forms sooner when they stay the same. */
  controllerPorts: z.array(port).max(brokersMax).default([]),
  /** Directory ids that the voters were formatted with (kraft.version 1). Empty for a cluster with static voters. */
  voterDirectoryIds: z.array(z.string().regex(uuidPattern)).max(brokersMax).default([]),
  /** False until the voters' directories are formatted, so that an interrupted format is repeated. */
  isFormatted: z.boolean().default(true),
  /** Brokers that were added to the running cluster. */
  added: z
    .array(z.object({ brokerId: z.number().int().min(1).max(2_147_483_647), port }))
    .max(brokersMax)
    .default([]),
  /** Server properties of all brokers, from the settings. */
  properties: z.record(z.string().min(1).max(200), z.string().max(10_000)).default({}),
  /** True while a reset removes the brokers' files. A reset that was interrupted is repeated before any broker starts. */
  isResetting: z.boolean().default(false),
  /** True while the cluster is being secured, until `security.json` exists. Without this flag, a missing file counts as lost. */
  isSecuring: z.literal(true).optional(),
})
/** `cluster.json` in the data directory. */
export type ClusterFile = z.output<typeof clusterFile>

/** The reason why a directory cannot be used, as one line for the user. */
export class DataDirectoryError extends Error {
  override readonly name = 'DataDirectoryError'
}

export interface DataDirectory {
  readonly path: string
  readonly file: ClusterFile
  /** Applies the change and writes it to `cluster.json`. */
  remember(change: Partial<Omit<ClusterFile, 'brokers'>>): void
  /** Replaces the cached content after a restore has rewritten `cluster.json`. */
  adopt(file: ClusterFile): void
  /** Releases the lock. Safe to call again. */
  release(): void
}

/** The identity of a new, empty cluster. */
export const newIdentity = (voters: number): Pick<ClusterFile, 'clusterId' | 'voterDirectoryIds' | 'isFormatted' | 'added'> => ({
  clusterId: randomBytes(16).toString('base64url'),
  voterDirectoryIds: Array.from({ length: voters }, () => uuidFromRandom(randomBytes(16))),
  isFormatted: false,
  added: [],
})

export interface DataDirectoryLock {
  release(): void
}

/**
 * Creates the directory if it is missing, locks it for this process and reads its `cluster.json`. `lock` returns undefined when
 * another process has the lock. `requested.brokers` may not be smaller than the cluster; if it is larger, the caller adds the
 * missing brokers. Throws DataDirectoryError.
 */
export function openDataDirectory(
  path: string,
  requested: { readonly brokers: number | undefined },
  lock: (path: string) => DataDirectoryLock | undefined,
  onProblem: (problem: string) => void,
): DataDirectory {
  checkBrokers(requested.brokers)
  // These three checks must run before locking, because taking the lock already writes to the directory.
  refuseNewerFiles(path)
  refuseForeignFiles(path)
  const fitsFirstFormat = checkFeatureLevels(path)
  makeWritable(path)
  const directoryLock = takeLock(path, lock)
  try {
    const filePath = join(path, 'cluster.json')
    const newFile: ClusterFile = {
      version: firstFormat,
      brokers: requested.brokers ?? defaultBrokers,
      ports: [],
      controllerPorts: [],
      ...newIdentity(requested.brokers ?? defaultBrokers),
      properties: {},
      isResetting: false,
    }
    // `readJsonFile` returns its fallback, `newFile`, if the file is missing or damaged.
    let file = readJsonFile(filePath, clusterFile, newFile, onProblem, secondFormat)
    if (file === newFile) file = rebuildOrCreate(path, newFile, onProblem)
    refuseSplitBroker(path, file)
    const brokerCount = file.brokers + file.added.length
    if (requested.brokers !== undefined && requested.brokers < brokerCount)
      throw new DataDirectoryError(
        `${path} holds a cluster of ${brokerCount} brokers, so --brokers cannot be ${requested.brokers}: use another --data directory for a smaller cluster`,
      )
    const fileBeforeUpgrade = file
    // Upgrade to the second format if the cluster is secured (earlier releases did not do that), or if its feature levels require it.
    if (!hasSecuredFormat(file) && isSecured(path)) file = { ...file, ...securedFormat }
    if (!fitsFirstFormat && file.version === firstFormat) file = { ...file, ...formatForNewLevels(file) }
    if (file !== fileBeforeUpgrade || !existsSync(filePath)) writeJsonFile(filePath, file)
    return {
      path,
      get file() {
        return file
      },
      remember(change) {
        const next = { ...file, ...change }
        if (JSON.stringify(next) === JSON.stringify(file)) return
        writeJsonFile(filePath, next)
        file = next
      },
      adopt: next => void (file = next),
      release: directoryLock.release,
    }
  } catch (error) {
    directoryLock.release()
    if (error instanceof DataDirectoryError) throw error
    throw explainFullDisk(error, path) ?? new DataDirectoryError(`${path}: ${(error as Error).message}`)
  }
}

/** Returns undefined if the error has another cause. */
export function explainFullDisk(error: unknown, path: string): DataDirectoryError | undefined {
  const failure = diskFullFailure(error, `cannot write to ${path}`)
  return failure && new DataDirectoryError(`${failure.message}; free some space, or choose another directory with --data`)
}

/** Throws if a newer release of Brokerbench has written the files. */
function refuseNewerFiles(path: string): void {
  try {
    rejectNewerFile(join(path, 'cluster.json'), secondFormat)
    rejectNewerFile(securityFileOf(path))
  } catch (error) {
    // A file that cannot be read is reported by the steps that follow.
    if ((error as Error).name === 'NewerFormatError') throw new DataDirectoryError((error as Error).message)
  }
}

/** Throws DataDirectoryError if another program's file has a name that Brokerbench needs. Call it before locking the directory. */
export function refuseForeignFiles(path: string): void {
  const name = findForeignEntry(path)
  if (name !== undefined)
    throw new DataDirectoryError(
      `${join(path, name)} was not written by Brokerbench, which needs that name: choose another directory with --data`,
    )
}

/**
 * If a path contained commas, earlier releases took it for a list of log directories: the files for `/a,b/broker-1` went to `/a` and
 * `b/broker-1`. This throws with instructions for moving them, because the broker would never become ready without them.
 */
function refuseSplitBroker(path: string, { clusterId, isFormatted }: ClusterFile): void {
  const folder = brokerDirectory(path, 1)
  if (!isFormatted || existsSync(folder)) return
  const parts = listItemsOf(folder)
  const metaPath = `${parts[0]}/meta.properties`
  if (existsSync(metaPath) && parseMetaProperties(readFileSync(metaPath, 'utf8')).clusterId === clusterId)
    throw new DataDirectoryError(
      `an earlier version split ${folder} at its commas, and stored the broker's files in ${parts.join(' and ')}. ` +
        `Create ${folder}, and move into it meta.properties and __cluster_metadata-0 from the first, and the partition folders from all of them. ` +
        'After the next start, run: brokerbench leader-election -b HOST:PORT --election-type unclean --all-topic-partitions',
    )
}

/** Returns whether the cluster's feature levels fit the first format. Throws if they are too new for this release. */
function checkFeatureLevels(path: string): boolean {
  try {
    return brokersFitFirstFormat(path)
  } catch (error) {
    throw error instanceof NewerLevelError ? new DataDirectoryError(error.message) : error
  }
}

/** Without a valid `cluster.json`, rebuilds its content from the broker folders. Returns `newFile` if there are none. */
function rebuildOrCreate(path: string, newFile: ClusterFile, onProblem: (problem: string) => void): ClusterFile {
  const rebuilt = rebuildClusterFile(path)
  if (rebuilt === undefined) return newFile
  onProblem(`${join(path, 'cluster.json')} was missing or damaged and has been rebuilt from the brokers’ files`)
  return { ...newFile, ...rebuilt, isFormatted: true }
}

function checkBrokers(count = defaultBrokers): void {
  if (!Number.isInteger(count) || count < 1 || count > brokersMax)
    throw new DataDirectoryError(`brokers must be a whole number from 1 to ${brokersMax}, not ${count}`)
}

export function takeLock(path: string, lock: (path: string) => DataDirectoryLock | undefined): DataDirectoryLock {
  let directoryLock: DataDirectoryLock | undefined
  try {
    directoryLock = lock(join(path, '.lock'))
  } catch (error) {
    throw new DataDirectoryError(`${describeWriteError(error, `cannot write to ${path}`)}; --data chooses another directory`)
  }
  if (directoryLock === undefined)
    throw new DataDirectoryError(`${path} is in use by another Brokerbench: stop it, or choose another directory with --data`)
  return directoryLock
}

function makeWritable(path: string): void {
  try {
    mkdirSync(path, { recursive: true, mode: 0o700 })
    accessSync(path, constants.R_OK | constants.W_OK | constants.X_OK)
  } catch (error) {
    throw new DataDirectoryError(`${describeWriteError(error, `cannot write to ${path}`)}; --data chooses another directory`)
  }
}

function describeWriteError(error: unknown, context: string): string {
  const { code, syscall } = error as NodeJS.ErrnoException
  // Node reports ENOENT when it could not create the parent folders, for example in a read-only home directory.
  if (code === 'ENOENT' && syscall === 'mkdir') return `${context}: its parent directories cannot be created`
  if (code === 'ENOTDIR' || code === 'EEXIST') return `${context}: it is not a directory`
  return writeFailure(error, context).message
}

/** What can be recovered of a lost `cluster.json`. The ports cannot, so new ones are chosen. */
interface RebuiltCluster {
  readonly clusterId: string
  readonly brokers: number
  readonly voterDirectoryIds: string[]
  readonly added: { readonly brokerId: number; readonly port: number }[]
}

/**
 * Restores the content of a lost `cluster.json` from the brokers' own files. With a new cluster id, none of these brokers would
 * start. Returns undefined if there are no brokers. Throws an Error with one sentence if the files belong to several clusters.
 */
function rebuildClusterFile(dataDirectory: string): RebuiltCluster | undefined {
  const brokerFolders = listBrokerFolders(dataDirectory)
  const [first] = brokerFolders
  if (first === undefined) return undefined
  const outsider = brokerFolders.find(it => it.clusterId !== first.clusterId)
  if (outsider !== undefined)
    throw new Error(
      `cluster.json is damaged, and ${first.folder} and ${outsider.folder} belong to different clusters: move one of them elsewhere`,
    )
  const voters = findLatestVoters(brokerFolders.map(it => join(it.folder, '__cluster_metadata-0')))
  const isVoter = (brokerId: number) => voters === undefined || voters.has(brokerId)
  return {
    clusterId: first.clusterId,
    brokers: brokerFolders.filter(it => isVoter(it.brokerId)).length,
    voterDirectoryIds: [...(voters?.values() ?? [])].sort((a, b) => a.id - b.id).flatMap(voter => voter.directoryId ?? []),
    added: brokerFolders
      .filter(it => !isVoter(it.brokerId))
      .map(({ brokerId }) => ({ brokerId, port: Math.min(defaultPort + brokerId - 1, 65_535) })),
  }
}

/** Lists the `broker-<id>` folders that have a cluster id in their `meta.properties`, sorted by broker id. */
function listBrokerFolders(dataDirectory: string) {
  return readdirSync(dataDirectory)
    .flatMap(name => {
      const brokerId = Number(/^broker-(\d+)$/.exec(name)?.[1] ?? Number.NaN)
      const folder = join(dataDirectory, name)
      const metaPath = join(folder, 'meta.properties')
      if (Number.isNaN(brokerId) || !existsSync(metaPath)) return []
      const { clusterId } = parseMetaProperties(readFileSync(metaPath, 'utf8'))
      return clusterId === undefined ? [] : [{ brokerId, folder, clusterId }]
    })
    .sort((a, b) => a.brokerId - b.brokerId)
}

/**
 * The newest voters record in any copy of the metadata log. Undefined for clusters with static voters, whose list is in the
 * configuration.
 */
function findLatestVoters(logFolders: readonly string[]): VoterSet | undefined {
  let latest: { readonly offset: number; readonly voters: VoterSet } | undefined
  for (const folder of logFolders.filter(it => existsSync(it)))
    for (const name of readdirSync(folder)) {
      const snapshot = parseCheckpointFileName(name)
      if (snapshot === undefined && parseSegmentFileName(name)?.kind !== '.log') continue
      // A snapshot replaces the log before the offset in its name, so its voters count as written at the last offset that it covers.
      const snapshotOffset = snapshot && snapshot.endOffset - 1
      for (const votersRecord of readVotersRecords(readFileSync(join(folder, name)))) {
        const offset = snapshotOffset ?? votersRecord.offset
        if (latest === undefined || offset >= latest.offset) latest = { offset, voters: votersRecord.voters }
      }
    }
  return latest?.voters
}

function* readVotersRecords(bytes: Uint8Array) {
  for (const batch of batchesIn(bytes)) {
    if (!batchIsControl(batch, 0)) continue
    for (const record of recordsOf(batch, nodeCompression)) {
      const change = decodeMembership(record)
      if (change?.kind === 'voters') yield { offset: record.offset, voters: change.voters }
    }
  }
}
