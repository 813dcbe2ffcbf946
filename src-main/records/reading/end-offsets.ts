import type { IsolationLevel, OffsetAnswer } from '../../../broker-core/client/admin/offsets.ts'
import { shortTransactionMs } from './partition-gaps.ts'

export interface EndLookup {
  readonly lookUp: (partitions: readonly number[], isolation: IsolationLevel) => Promise<readonly OffsetAnswer[]>
  readonly pause: (ms: number) => Promise<void>
}

/** The offsets from the last stable offset of a partition to its high watermark. */
export interface HeldOffsets {
  readonly partition: number
  readonly from: number
  readonly to: number
}

export interface EndOffsets {
  /** In the order of the partitions. */
  readonly ends: readonly OffsetAnswer[]
  /** What open transactions are holding back. */
  readonly held: readonly HeldOffsets[]
  /** Whether the ends were looked up repeatedly. Other lookups that ran beside the first one may then be outdated. */
  readonly wasRepeated: boolean
}

const pollIntervalMs = 100

/** Looks up where the readable records end. With read_committed, waits briefly for the transactions that are open now. */
export async function findEndOffsets(
  partitions: readonly number[],
  isolation: IsolationLevel,
  { lookUp, pause }: EndLookup,
): Promise<EndOffsets> {
  const [first, highWatermarks] = await Promise.all([
    lookUp(partitions, isolation),
    isolation === 'read_committed' ? lookUp(partitions, 'read_uncommitted') : [],
  ])
  // Without its high watermark, nobody can tell whether a partition's records are complete.
  const ends = new Map(
    first.map((end, index) => {
      const highWatermark = highWatermarks[index]
      return [end.partition, highWatermark === undefined || highWatermark.error === 'NONE' ? end : highWatermark]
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
    const waiting = held.map(it => it.partition)
    const later = await lookUp(waiting, isolation)
    for (const end of later) if (end.error === 'NONE') ends.set(end.partition, end)
    held = findHeld()
    if (later.some(end => end.error !== 'NONE')) break
  }
  return { ends: [...ends.values()], held, wasRepeated }
}
