/** The part of a topic's files that is shown: a partition, or something inside it. */
export interface StoragePart {
  readonly partition: number
  /** The broker of the replica. The leader if absent. */
  readonly broker?: number
  /** The base offset of a segment. */
  readonly segment?: number
  /** The position of a batch in the segment. */
  readonly batch?: number
  /** The index of a record in the batch. */
  readonly record?: number
}

const levels = ['partition', 'broker', 'segment', 'batch', 'record'] as const

/** Returns URL segments such as `partition/3/segment/88000`. */
export const storagePartToPath = (part: StoragePart): string[] =>
  levels.flatMap(name => (part[name] === undefined ? [] : [name, String(part[name])]))

/** Parses pairs of a name and a number, in the order of `levels`, up to the first invalid pair. Returns undefined without a partition. */
export function storagePartFromPath(path: readonly string[]): StoragePart | undefined {
  const values: { -readonly [N in keyof StoragePart]?: number } = {}
  let firstAllowedIndex = 0
  for (let at = 0; at < path.length; at += 2) {
    const name = levels.find((known, index) => known === path[at] && index >= firstAllowedIndex)
    const text = path[at + 1] ?? ''
    const lacksSegment = name === 'batch' && values.segment === undefined
    const lacksBatch = name === 'record' && values.batch === undefined
    if (name === undefined || lacksSegment || lacksBatch || !/^\d{1,15}$/.test(text)) break
    values[name] = Number(text)
    firstAllowedIndex = levels.indexOf(name) + 1
  }
  const { partition, ...rest } = values
  return partition === undefined ? undefined : { partition, ...rest }
}
