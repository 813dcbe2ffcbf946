import type { IsolationLevel, OffsetAnswer } from '../../../broker-core/client/admin/offsets.ts'
import { shortTransactionMs } from './partition-gaps.ts'

export interface EndLookup {
  /** Calls ListOffsets for the latest offset: the last stable offset with read_committed, and otherwise the high watermark. */
  readonly lookUp: (partitions: readonly number[], isolation: IsolationLevel) => Promise<readonly OffsetAnswer[]>
  readonly pause: (ms: number) => Promise<void>
  /** Returns a selected offset that is committed, but held back. If this is given, nothing before that offset counts as held. */
  readonly findCommitted?: ((held: HeldOffsets) => Promise<number | undefined>) | undefined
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
  /** Whether a transaction is still open after the wait, even if it holds back only its own records. */
  readonly hasOpenTransaction: boolean
  /** Whether the ends were looked up repeatedly. Offsets that the caller fetched concurrently may then be older than the ends. */
  readonly wasRepeated: boolean
}

const pollIntervalMs = 100
/** The further wait if committed records lie behind a transaction, because the result would otherwise be incomplete. */
const blockingTransactionMs = 2_500

/** Looks up where the readable records end. With read_committed, waits briefly for the transactions that are open now. */
export async function findEndOffsets(
  partitions: readonly number[],
  isolation: IsolationLevel,
  { lookUp, pause, findCommitted }: EndLookup,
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
  /** Looks up the ends again until they have passed these offsets, and returns those that are still held. */
  async function waitForRelease(initial: readonly HeldOffsets[], timeoutMs: number): Promise<readonly HeldOffsets[]> {
    let held = initial
    // The first repetition doesn't wait, because the two lookups also differ if a record was produced between them.
    for (let waitedMs = 0; held.length > 0 && waitedMs <= timeoutMs; waitedMs += pollIntervalMs) {
      if (waitedMs > 0) await pause(pollIntervalMs)
      const heldPartitions = held.map(it => it.partition)
      const newEnds = await lookUp(heldPartitions, isolation)
      for (const end of newEnds) if (end.error === 'NONE') ends.set(end.partition, end)
      held = held.flatMap(narrowToHeld)
      if (newEnds.some(end => end.error !== 'NONE')) break
    }
    return held
  }
  function narrowToHeld({ partition, from, to }: HeldOffsets): HeldOffsets[] {
    const end = ends.get(partition)
    return end?.error === 'NONE' && end.offset < to ? [{ partition, from: Math.max(from, end.offset), to }] : []
  }
  async function narrowToCommitted(all: readonly HeldOffsets[]): Promise<HeldOffsets[]> {
    const narrowed: HeldOffsets[] = []
    for (const held of all) {
      const from = await findCommitted?.(held)
      if (from !== undefined) narrowed.push({ ...held, from })
    }
    return narrowed
  }

  const initiallyHeld = highWatermarks.flatMap(({ partition, offset }) => narrowToHeld({ partition, from: 0, to: offset }))
  let held = await waitForRelease(initiallyHeld, shortTransactionMs)
  if (findCommitted !== undefined) {
    const blocked = await narrowToCommitted(held)
    const stillBlocked = await waitForRelease(blocked, blockingTransactionMs)
    // If an end has moved past the committed record, a later transaction may be holding back only its own records.
    const hasMoved = (it: HeldOffsets) => !blocked.some(({ partition, from }) => partition === it.partition && from === it.from)
    held = [...stillBlocked.filter(it => !hasMoved(it)), ...(await narrowToCommitted(stillBlocked.filter(hasMoved)))]
  }
  const hasOpenTransaction = initiallyHeld.flatMap(narrowToHeld).length > 0
  return { ends: [...ends.values()], held, hasOpenTransaction, wasRepeated: initiallyHeld.length > 0 }
}
