// Describes a broker's log directories for DescribeLogDirs: their state, their disk space, and the size and lag of each log. A replica
// that is moving between two directories appears in both: with its current log in one, and with its future log in the other.

import type { Disk } from '../../kafka/env/disk.ts'
import type { LogDirectoryReport, ReplicaSize } from '../server/handlers/35-describe-log-dirs.ts'
import type { LogDirectory } from '../storage/directory/log-directory-port.ts'
import type { PartitionLog } from '../storage/partition-log.ts'

interface ConfiguredDirectories {
  /** The directories that were opened, including those that have failed since. */
  readonly opened: readonly LogDirectory[]
  /** The paths of the directories that could not be opened. */
  readonly unopened: readonly string[]
  /** KIP-1066: the paths of the directories that accept no new replicas. */
  readonly cordoned: readonly string[]
}

export function buildLogDirectoryReports(
  { opened, unopened, cordoned }: ConfiguredDirectories,
  disk: Disk,
): LogDirectoryReport[] {
  const openedReports = opened.map(directory => ({
    path: directory.path,
    isOffline: !isOnline(directory),
    isCordoned: cordoned.includes(directory.path),
    space: readSpace(disk, directory.path),
    replicas: isOnline(directory) ? describeLogsIn(directory, opened) : [],
  }))
  const unopenedReports = unopened.map(path => ({
    path,
    isOffline: true,
    isCordoned: cordoned.includes(path),
    space: readSpace(disk, path),
    replicas: [],
  }))
  return [...openedReports, ...unopenedReports]
}

const isOnline = (directory: LogDirectory): boolean => directory.failure === undefined

function readSpace(disk: Disk, path: string): LogDirectoryReport['space'] {
  try {
    return disk.space(path)
  } catch {
    // The volume is missing or does not respond. The response says "unknown", and the directory's own failure gives the reason.
    return undefined
  }
}

/** As in Kafka, a current log's lag is measured against its high watermark, and a future log's against the end of the current log. */
function describeLogsIn(directory: LogDirectory, allDirectories: readonly LogDirectory[]): ReplicaSize[] {
  const currentLogs = [...directory.logs()].map(log => describeLog(log, { targetEndOffset: log.highWatermark, isFuture: false }))
  const futureLogs = [...directory.futures()].map(log => {
    const targetEndOffset = findCurrentLog(log, allDirectories)?.logEndOffset ?? log.logEndOffset
    return describeLog(log, { targetEndOffset, isFuture: true })
  })
  return [...currentLogs, ...futureLogs]
}

function findCurrentLog({ topic, partition }: PartitionLog, directories: readonly LogDirectory[]): PartitionLog | undefined {
  const directory = directories.find(candidate => isOnline(candidate) && candidate.log(topic, partition) !== undefined)
  return directory?.log(topic, partition)
}

function describeLog(
  log: PartitionLog,
  { targetEndOffset, isFuture }: { readonly targetEndOffset: number; readonly isFuture: boolean },
): ReplicaSize {
  return {
    topic: log.topic,
    partition: log.partition,
    sizeBytes: log.sizeBytes,
    offsetLag: Math.max(0, targetEndOffset - log.logEndOffset),
    isFuture,
  }
}
