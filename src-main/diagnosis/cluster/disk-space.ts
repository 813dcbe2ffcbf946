// Warns that the local cluster's disk is filling up, and names what could be deleted.
import { computeCommitLimitBytes } from '../../../broker-core/broker/storage/directory/disk-reserve.ts'
import { isReservedTopic } from '../../base/internal-topics.ts'
import { formatBytes } from '../../shared/text/numbers.ts'
import { describeLargest } from '../../shared/wording/largest.ts'
import type { Draft } from '../finding.ts'
import { Harm } from '../harm.ts'
import { joinSentences } from '../wording.ts'
import type { LocalDisk } from './cluster-state.ts'

export function checkDiskSpace(disk: LocalDisk | undefined): Draft[] {
  if (disk === undefined || disk.level === 'ok') return []
  const { dataDirectory, freeBytes, largest, reserveBytes, totalBytes } = disk
  const largestTopic = largest?.topics.toSorted((a, b) => b.bytes - a.bytes)[0]
  const common = {
    about: { kind: 'cluster' },
    evidence: joinSentences(
      `The disk of ${dataDirectory} has ${formatBytes(freeBytes)} of ${formatBytes(totalBytes)} free.`,
      reserveBytes > 0 && `Below ${formatBytes(reserveBytes)}, the brokers reject new records.`,
      freeBytes < computeCommitLimitBytes(reserveBytes) && 'They are also rejecting offset commits.',
      largest === undefined ? 'The topics and snapshots are still being measured.' : describeLargest('topic', largest.topics),
      largest && describeLargest('snapshot', largest.snapshots),
    ),
    // A lower retention.bytes, or deleting some records, frees only whole segments, and a full disk lets none fill up.
    cure: joinSentences(
      'Delete a topic, all of its records or a snapshot, lower retention.ms on a topic with cleanup.policy=delete, or free other space on this disk.',
      'Records that are also in a snapshot take space until both are deleted.',
      largestTopic !== undefined &&
        isReservedTopic(largestTopic.name) &&
        `${largestTopic.name} is an internal topic: to empty it, reset the cluster.`,
    ),
  } as const
  if (disk.level === 'full') {
    const harm = Harm.fromState('records-rejected', [disk])
    return [{ ...common, id: 'disk-full', harm, sentence: 'The disk is full, so new records are rejected.' }]
  }
  const harmless = 'This is harmless if nothing on this disk is growing.'
  return [{ ...common, id: 'disk-nearly-full', harmless, sentence: 'The disk is nearly full.' }]
}
