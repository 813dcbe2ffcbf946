import { texts } from '../texts.ts'

const words = texts.view

export type TypedPartitions = { readonly partitions: readonly number[] | null } | { readonly problem: string }

/** Parses a list such as `0, 3, 10-20`. Null stands for all partitions, and so does an empty text. */
export function parsePartitionList(text: string, count: number): TypedPartitions {
  const chosen = new Set<number>()
  for (const part of text.replaceAll(/\s*[-–]\s*/g, '-').match(/[^\s,;]+/g) ?? []) {
    const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(part) ?? []
    if (first === undefined || Number(last) < Number(first)) return { problem: words.badPartitions(part) }
    if (Number(last) >= count) return { problem: words.noSuchPartition(count) }
    for (let partition = Number(first); partition <= Number(last); partition += 1) chosen.add(partition)
  }
  return { partitions: chosen.size === 0 || chosen.size === count ? null : [...chosen].toSorted((a, b) => a - b) }
}

/** The shortest text for a sorted list, such as `0, 3, 10-20`. */
export function partitionList(partitions: readonly number[]): string {
  const follows = (at: number) => partitions[at] === (partitions[at - 1] ?? Number.NaN) + 1
  return partitions
    .map((partition, at) => (follows(at) ? (follows(at + 1) ? '' : `-${partition}`) : `, ${partition}`))
    .join('')
    .slice(2)
}

export const partitionsText = (partitions: readonly number[]): string =>
  partitions.length === 1 ? words.partition(partitions[0] as number) : words.partitionList(partitionList(partitions))
