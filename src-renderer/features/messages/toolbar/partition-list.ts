import { texts } from '../texts.ts'

const words = texts.view

/** The partitions that the user has typed (null for all of them), or what is wrong with the text. */
export type TypedPartitions = { readonly partitions: readonly number[] | null } | { readonly problem: string }

/** Parses a list such as `0, 3, 10-20`. An empty text selects all partitions. */
export function parsePartitionList(text: string, partitionCount: number): TypedPartitions {
  const chosen = new Set<number>()
  // Spaces, commas and semicolons separate the parts, so `10 – 20` must first become `10-20`.
  const parts = text.replaceAll(/\s*[-–]\s*/g, '-').match(/[^\s,;]+/g) ?? []
  for (const part of parts) {
    const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(part) ?? []
    if (first === undefined || Number(last) < Number(first)) return { problem: words.badPartitions(part) }
    if (Number(last) >= partitionCount) return { problem: words.noSuchPartition(partitionCount) }
    for (let partition = Number(first); partition <= Number(last); partition += 1) chosen.add(partition)
  }
  return { partitions: chosen.size === 0 || chosen.size === partitionCount ? null : [...chosen].toSorted((a, b) => a - b) }
}

/** The shortest text for a sorted list, such as `0, 3, 10-20`. */
export function partitionList(partitions: readonly number[]): string {
  const followsPrevious = (index: number) => partitions[index] === (partitions[index - 1] ?? Number.NaN) + 1
  const pieces = partitions.map((partition, index) => {
    if (!followsPrevious(index)) return index === 0 ? `${partition}` : `, ${partition}`
    const isEndOfRange = !followsPrevious(index + 1)
    return isEndOfRange ? `-${partition}` : ''
  })
  return pieces.join('')
}

export const partitionsText = (partitions: readonly number[]): string =>
  partitions.length === 1 ? words.partition(partitions[0] as number) : words.partitionList(partitionList(partitions))
