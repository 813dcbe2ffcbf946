import type { IsolationLevel, OffsetAnswer } from '../../../broker-core/client/admin/offsets.ts'
import { shortTransactionMs } from './partition-gaps.ts'

export interface EndLookup {
  /** Calls ListOffsets for the latest offset: the last stable offset with read_committed, and otherwise the high watermark. */
  readonly lookUp: (partitions: readonly number[], isolation: IsolationLevel) => Promise<readonly OffsetAnswer[]>
  readonly pause: (ms: number) => Promise<void>
}

/** The offsets that an open transaction hides from read_committed consumers: from the last stable offset to the high watermark. */
export interface HeldOffsets {
  readonly partition: number
  readonly from: number
  readonly to: number
}

export interface EndOffsets {
  /** The end offset or error of each partition, in the order in which they were requested. */
  readonly ends: readonly OffsetAnswer[]
  /** Has an entry for each partition in which a transaction is still open after the wait. */
  readonly held: readonly HeldOffsets[]
  /** Whether the ends were looked up repeatedly. Offsets that the caller fetched concurrently may then be older than the ends. */
  readonly wasRepeated: boolean
}

const pollIntervalMs = 100

/** Looks up where the readable records end. With read_committed, waits briefly for the transactions that are open now. */
export async function findEndOffsets(
  partitions: readonly number[],
  isolation: IsolationLevel,
  { lookUp, pause }: EndLookup,
): Promise<EndOffsets> {
  const [initialEnds, highWatermarks] = await Promise.all([
    lookUp(partitions, isolation),
    isolation === 'read_committed' ? lookUp(partitions, 'read_uncommitted') : [],
  ])
  // If the lookup of a high watermark has failed, its error replaces the end, because an open transaction could then go unnoticed.
  const ends = new Map(
    initialEnds.map((end, index) => {
      const highWatermark = highWatermarks[index]
      const hasFailed = highWatermark !== undefined && highWatermark.error !== 'NONE'
      return [end.partition, hasFailed ? highWatermark : end]
    }),
  )
  const findHeld = (): HeldOffsets[] =>
    highWatermarks.flatMap(({ partition, offset: to }) => {
      const end = ends.get(partition)
      return end?.error === 'NONE' && end.offset < to ? [{ partition, from: end.offset, to }] : []
    })
  let held = findHeld()
  const wasRepeated = held.length > 0
  // The first repetition doesn't wait, because the two lookups also differ if a record was produced between them.
  for (let waitedMs = 0; held.length > 0 && waitedMs <= shortTransactionMs; waitedMs += pollIntervalMs) {
    if (waitedMs > 0) await pause(pollIntervalMs)
    const heldPartitions = held.map(it => it.partition)
    const newEnds = await lookUp(heldPartitions, isolation)
    for (const end of newEnds) if (end.error === 'NONE') ends.set(end.partition, end)
    held = findHeld()
    if (newEnds.some(end => end.error !== 'NONE')) break
  }
  return { ends: [...ends.values()], held, wasRepeated }
}
