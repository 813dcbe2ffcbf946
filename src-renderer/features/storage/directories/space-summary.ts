import type { DirectoryEntry, LogDirectoryView } from '../../../../src-main/contract/views/directories.ts'
import type { Sentence } from '../../../common/monitoring/sentence.ts'
import { sumEntries, type TopicDiskUsage } from './directory-content.ts'
import { isInternalTopicName } from './space-layout.ts'
import { texts } from './texts.ts'

/** The summary above the log directories: the largest topic, removable files, the fullest disk and the most uneven topic. */
export interface SpaceSummary {
  readonly largest: { readonly topic: string; readonly sizeBytes: number; readonly share: number } | undefined
  /** Brokers remove replaced files and deleted replicas automatically. Stray replicas remain until they are deleted manually. */
  readonly removable: { readonly leftoverBytes: number; readonly deletedBytes: number; readonly strayBytes: number }
  /** The disk with the smallest share of free space. `directory` is the index of the first directory on it. */
  readonly fullest: { readonly directory: number; readonly usedShare: number; readonly freeBytes: number } | undefined
  /** The topic whose largest partition exceeds its average the most. */
  readonly uneven: Skew | undefined
}

export interface Skew {
  readonly topic: string
  readonly partition: number
  /** The partition's size as a multiple of the average. */
  readonly factor: number
}

export function summarizeSpace(
  directories: readonly LogDirectoryView[],
  entries: readonly DirectoryEntry[],
  topics: readonly TopicDiskUsage[],
): SpaceSummary {
  const allBytes = sumEntries(entries, 'sizeBytes')
  const [first] = topics
  return {
    largest: first && { topic: first.topic, sizeBytes: first.sizeBytes, share: first.sizeBytes / Math.max(1, allBytes) },
    removable: sumRemovable(entries),
    fullest: findFullestDisk(directories),
    uneven: topics
      .filter(({ sizeBytes }) => sizeBytes >= allBytes * skewSizeShareMin)
      .flatMap(topic => computeSkew(topic) ?? [])
      .toSorted((a, b) => b.factor - a.factor)
      .find(({ factor }) => factor >= unevenFactor),
  }
}

const tightShare = 0.8
const fullShare = 0.92

/** Builds the headline. A nearly full disk takes priority over the largest topic. */
export function describeSpace({ largest, fullest }: Pick<SpaceSummary, 'largest' | 'fullest'>): Sentence {
  const words = texts.answers
  const largestText = largest === undefined ? words.noTopics : words.largest(largest.topic, largest.share)
  if (fullest === undefined) return { tone: 'muted', main: largestText, rest: '' }
  const { usedShare, freeBytes } = fullest
  if (usedShare < tightShare) return { tone: 'good', main: largestText, rest: words.room(freeBytes) }
  return { tone: usedShare < fullShare ? 'warn' : 'bad', main: words.tight(usedShare, freeBytes), rest: largestText }
}

function sumRemovable(entries: readonly DirectoryEntry[]): SpaceSummary['removable'] {
  const sumBytes = (kind: DirectoryEntry['kind']) =>
    sumEntries(
      entries.filter(entry => entry.kind === kind),
      'sizeBytes',
    )
  // Leftover files in deleted and stray replicas are already counted in the sizes of those replicas.
  const leftovers = entries.filter(({ kind }) => kind !== 'deleted' && kind !== 'stray')
  return {
    leftoverBytes: sumEntries(leftovers, 'leftoverBytes'),
    deletedBytes: sumBytes('deleted'),
    strayBytes: sumBytes('stray'),
  }
}

/** Skew is ignored in topics below this share of the total size, because it doesn't affect the disk. */
const skewSizeShareMin = 0.01
const unevenFactor = 1.5

function findFullestDisk(directories: readonly LogDirectoryView[]): SpaceSummary['fullest'] {
  const disks = directories.flatMap(({ disk }, directory) =>
    disk === null ? [] : [{ directory, usedShare: 1 - disk.freeBytes / Math.max(1, disk.totalBytes), freeBytes: disk.freeBytes }],
  )
  return disks.toSorted((a, b) => b.usedShare - a.usedShare)[0]
}

/**
 * Returns undefined for a single partition. Compares individual replicas, because partitions can have different numbers of replicas in
 * these directories.
 */
export function computeSkew({ topic, partitions }: TopicDiskUsage): Skew | undefined {
  // Internal topics are skewed by design, because each group or transactional id maps to one partition.
  if (isInternalTopicName(topic)) return undefined
  const sizes = partitions.map(({ partition, replicas }) => ({
    partition,
    sizeBytes: Math.max(...replicas.map(replica => replica.sizeBytes)),
  }))
  const average = sizes.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) / sizes.length
  const [largest] = sizes.toSorted((a, b) => b.sizeBytes - a.sizeBytes)
  if (largest === undefined || sizes.length < 2 || average === 0) return undefined
  return { topic, partition: largest.partition, factor: largest.sizeBytes / average }
}
