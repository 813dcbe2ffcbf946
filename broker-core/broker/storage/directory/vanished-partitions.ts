// Detects at startup that a partition's whole directory has disappeared (DISK-42 in docs/rules). For example, a checkpoint has offset 500
// for `orders-0`, but that directory is gone. Offsets 0 to 499 are then recorded as missing, so that the new, empty replica is not
// mistaken for a complete one. There are two sources for the offsets that a log has reached: the checkpoint files, and the journal.
// The journal is a file that gets a line whenever a log starts a new segment, so it can be newer than the checkpoints.

import { type DirectorySuffix, parsePartitionDirectoryName, partitionDirectoryName } from '../../../kafka/model/file-names.ts'
import type { LogContext } from '../log-context.ts'
import type { DirectoryCheckpoints } from './offset-checkpoints.ts'

/** What is known about a log directory before its logs are loaded. */
export interface DirectoryAtStartup {
  /** What all logs of the directory share, such as its `files`, its `journal`, and the record of missing offsets. */
  readonly context: LogContext
  readonly checkpoints: DirectoryCheckpoints
  /** Whether the last shutdown was clean. */
  readonly wasClean: boolean
  /** Whether the file system is case-insensitive. */
  readonly ignoresCase: boolean
}

/** Returns the highest offset that the partition `<topic>-<partition>` is known to have reached; 0 if nothing is known. */
export function findExpectedEnd({ checkpoints, context }: DirectoryAtStartup, name: string): number {
  const { recoveryPoint = 0, highWatermark = 0 } = checkpoints.offsetsAtStartup(name)
  return Math.max(recoveryPoint, highWatermark, context.journal.offsetsAtStartup.get(name) ?? 0)
}

/**
 * Records all offsets as missing for each partition whose directory has disappeared. The cluster metadata decides later whether the
 * partition still belongs to this broker.
 */
export function noteVanishedPartitions(directory: DirectoryAtStartup): void {
  const { checkpoints, context, wasClean } = directory
  for (const name of listVanishedPartitions(directory)) {
    const partition = parsePartitionDirectoryName(name)
    const expectedEnd = findExpectedEnd(directory, name)
    const isKnownToHaveHadRecords = expectedEnd !== 0
    if (partition === undefined || !isKnownToHaveHadRecords) continue
    // The range has at least one offset, so that the loss is recorded even if all records had been deleted.
    const expectedStart = Math.min(checkpoints.offsetsAtStartup(name).logStartOffset ?? 0, expectedEnd - 1)
    // After a clean shutdown, the log ended exactly at `expectedEnd`. After a crash it may have been longer, which `open-end` says.
    const kind = wasClean ? 'end' : 'open-end'
    context.missingRecords.set(partition, [{ kind, from: expectedStart, to: expectedEnd }])
  }
}

/** Returns the partitions that the checkpoints or the journal list, but that have no directory, although the broker did not remove it. */
function listVanishedPartitions(directory: DirectoryAtStartup): string[] {
  const { checkpoints, context, ignoresCase } = directory
  const journalOffsets = context.journal.offsetsAtStartup
  const namesOnDisk = listPartitionsOnDisk(directory)
  const collidingNames = checkpoints.findCaseCollisions()
  const knownNames = new Set([...checkpoints.partitionsAtStartup(), ...journalOffsets.keys()])
  return [...knownNames].filter(name => {
    // The journal records a log that the broker has removed as offset 0.
    const wasRemoved = journalOffsets.get(name) === 0
    // On a case-insensitive file system, `orders-0` and `Orders-0` may have shared one directory. An earlier step of the startup has then
    // renamed it to `…-stray`, so it has not vanished (DISK-41).
    const wasRenamedAfterCollision = ignoresCase && collidingNames.has(name.toLowerCase())
    return !namesOnDisk.has(name) && !wasRemoved && !wasRenamedAfterCollision
  })
}

/** Returns `<topic>-<partition>` for each partition that has a directory. */
function listPartitionsOnDisk({ context: { files }, wasClean }: DirectoryAtStartup): Set<string> {
  // After a crash, the checkpoints may still list a partition that the broker had just deleted. Its `-delete` directory then counts as
  // present, so that the deletion is not reported as a loss.
  const ignoredSuffixes: readonly (DirectorySuffix | undefined)[] = wasClean ? ['-stray', '-delete'] : ['-stray']
  const directories = files.list(files.root).flatMap(name => parsePartitionDirectoryName(name) ?? [])
  const countedDirectories = directories.filter(({ suffix }) => !ignoredSuffixes.includes(suffix))
  return new Set(countedDirectories.map(({ topic, partition }) => partitionDirectoryName(topic, partition)))
}
