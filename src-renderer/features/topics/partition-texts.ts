import type { PartitionView } from '../../../src-main/contract/views/topics.ts'
import { formatCount, formatCountShort } from '../../widgets/format.ts'
import { texts } from './texts.ts'

/** The replicas that are not in sync, and why. */
export function missingReplicas(row: PartitionView): { readonly brokerId: number; readonly word: MissingReason }[] {
  const wordOf = (id: number) => (row.offline.includes(id) ? 'offline' : row.adding.includes(id) ? 'being added' : 'out of sync')
  return row.replicas.filter(id => !row.inSync.includes(id)).map(brokerId => ({ brokerId, word: wordOf(brokerId) }))
}

const words = ['offline', 'out of sync', 'being added'] as const
type MissingReason = (typeof words)[number]

/** Whether a replica has a problem. One that is being added has none. */
export const hasReplicaProblem = (row: PartitionView): boolean => missingReplicas(row).some(({ word }) => word !== 'being added')

/** The complete list for copying and searching, such as `3, 2 · 1 offline`. */
export const inSyncList = (row: PartitionView): string =>
  [row.inSync.join(', '), ...missingReplicas(row).map(({ brokerId, word }) => `${brokerId} ${word}`)].join(' · ')

/**
 * For example `1 is offline, 4, 5 are out of sync`. The ids come first, because `3 offline` would read like a number of replicas. Empty if
 * nothing is missing.
 */
export function missingText(row: PartitionView): string {
  const missing = missingReplicas(row)
  return words
    .map(word => ({ word, ids: missing.filter(it => it.word === word).map(it => it.brokerId) }))
    .filter(({ ids }) => ids.length > 0)
    .map(({ word, ids }) => `${ids.join(', ')} ${ids.length === 1 ? 'is' : 'are'} ${word}`)
    .join(', ')
}

/** The leader, such as `3`, or `3, not 1` if another replica is preferred. */
export function leaderText({ leader, replicas, leaderIsPreferred }: PartitionView): string {
  if (leader < 0) return texts.partitions.none
  return leaderIsPreferred || replicas[0] === undefined ? String(leader) : texts.partitions.notPreferred(leader, replicas[0])
}

/** For example `2: 0  3: 1,204`. */
export const followersList = ({ followers }: PartitionView): string =>
  followers.map(({ brokerId, lagRecords }) => `${brokerId}: ${formatCount(lagRecords)}`).join('  ')

/** Only followers that are behind or unknown, or `0` if there are none. */
export function behindText({ followers }: PartitionView): string {
  if (followers.length === 0) return texts.partitions.noFollowers
  const behind = followers.filter(({ lagRecords }) => lagRecords !== 0)
  if (behind.length === 0) return '0'
  return behind.map(({ brokerId, lagRecords }) => `${brokerId}: ${formatCountShort(lagRecords)}`).join('  ')
}

export const offsetCountOf = ({ startOffset, endOffset }: PartitionView): number | null =>
  startOffset === null || endOffset === null ? null : endOffset - startOffset

/** An open transaction keeps consumers with read committed from reading to the end. */
export const isHeldBack = ({ endOffset, lastStableOffset }: PartitionView): boolean =>
  endOffset !== null && lastStableOffset !== null && lastStableOffset < endOffset

/** Shortened if the last stable offset is the end, which is the usual case. */
export function stableText(row: PartitionView): string {
  const { endOffset, lastStableOffset } = row
  return lastStableOffset !== null && lastStableOffset === endOffset ? texts.partitions.atEnd : formatCount(lastStableOffset)
}
