import type { ClusterOverview } from '../../../src-main/contract/views/cluster.ts'
import type { LocalClusterView, RecoveryView } from '../../../src-main/contract/views/local-cluster.ts'
import { formatBytes, plural } from '../../../src-main/shared/text/numbers.ts'
import { texts } from '../texts.ts'

const words = texts.storage

export interface StorageProblem {
  /** Identifies the problem in a rendered list. */
  readonly key: string
  readonly text: string
}

/** Describes directories that failed and partitions that are no longer compacted. */
export function storageProblems(overview: ClusterOverview | undefined, local: LocalClusterView | undefined): StorageProblem[] {
  const failed = (overview?.brokers ?? []).flatMap(({ brokerId, failedDirectories }) =>
    failedDirectories.map(path => ({
      key: `directory ${brokerId} ${path}`,
      text: words.directoryFailed(brokerId, path),
    })),
  )
  return [...failed, ...uncleanableProblems(local)]
}

/** How many partitions are listed by name. The rest are only counted. */
const namedMax = 3

/** Describes the partitions that the log cleaner has stopped compacting after an error, in one topic or in all. */
export function uncleanableProblems(local: LocalClusterView | undefined, topic?: string): StorageProblem[] {
  return (local?.brokers ?? []).flatMap(({ brokerId, uncleanable }) => {
    const partitions = uncleanable.filter(it => topic === undefined || belongsToTopic(topic, it.partition))
    const toKey = (partition: string) => `uncleanable ${brokerId} ${partition}`
    const namedProblems = partitions.slice(0, namedMax).map(({ partition, error }) => ({
      key: toKey(partition),
      text: words.notCompacted(brokerId, partition, error),
    }))
    const unnamedCount = partitions.length - namedProblems.length
    return unnamedCount === 0
      ? namedProblems
      : [...namedProblems, { key: toKey('rest'), text: words.moreNotCompacted(brokerId, plural(unnamedCount, 'more partition')) }]
  })
}

/** `partition` is a name such as `orders-3`. */
const belongsToTopic = (topic: string, partition: string): boolean => partition.slice(0, partition.lastIndexOf('-')) === topic

/** For example `checking 1.2 GB of 3.4 GB after an unclean stop, 35%`. */
export function recoveryText(recovery: RecoveryView): string {
  const { doneBytes, totalBytes } = recovery
  return words.checking(formatBytes(doneBytes), formatBytes(totalBytes), recoveryPercent(recovery))
}

export const recoveryPercent = ({ doneBytes, totalBytes }: RecoveryView): number =>
  Math.floor((doneBytes / Math.max(1, totalBytes)) * 100)
