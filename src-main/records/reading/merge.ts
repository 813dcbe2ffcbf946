import { groupValues } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { PartitionCursor } from './partition-cursor.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import type { ReadLimits } from './partition-source.ts'
import { sortKeyAt, rowsByTime, countReservedRows } from './row-order.ts'

export interface MergedRecord {
  readonly partition: number
  readonly record: LogRecord
}

export interface MergeLimits {
  readonly count: number
  /** The limits for each read of a cursor. */
  readonly read: ReadLimits
  /** The partitions that haven't contributed a row yet. */
  readonly unseen: ReadonlySet<PartitionCursor>
  /** The number of rows between the start of the session and this page. */
  readonly rowsBefore: number
}

/** Called for each merged record. Returning false ends the page. */
export type OnTaken = (taken: MergedRecord) => boolean

/**
 * Merges the records of all cursors in the order that `row-order.ts` describes, breaking ties by partition. Returns true if timestamps
 * alone determined the order, and false if some partitions used reserved rows.
 */
export async function mergeCursors(
  cursors: readonly PartitionCursor[],
  direction: 'forward' | 'backward',
  limits: MergeLimits,
  onTaken: OnTaken,
): Promise<boolean> {
  const sign = direction === 'forward' ? 1 : -1
  const unseen = new Set(limits.unseen)
  const heads = cursors.map((cursor): Head => ({ cursor, partition: cursor.partition * sign, due: undefined, owed: 0 }))
  // Only the cursor that supplied the last record can have a new head or need to read more.
  let moved: readonly Head[] = heads
  let areSharesSet = false
  let hasShares = false
  for (let count = 0; count < limits.count; count += 1) {
    await fillCursors(
      moved.map(({ cursor }) => cursor),
      limits,
    )
    for (const head of moved) head.due = head.cursor.head() === undefined ? undefined : head.cursor.due()
    if (!areSharesSet && limits.rowsBefore + count >= rowsByTime) {
      setShares(heads.filter(({ cursor, due }) => due !== undefined && unseen.has(cursor)))
      areSharesSet = true
    }
    const first = firstOf(heads)
    if (first === undefined) break
    unseen.delete(first.cursor)
    hasShares ||= first.owed > 0
    first.owed = Math.max(0, first.owed - 1)
    moved = [first]
    if (!onTaken({ partition: first.cursor.partition, record: first.cursor.take() })) break
  }
  return !hasShares
}

/** A cursor with the values that determine its priority. */
interface Head {
  readonly cursor: PartitionCursor
  /** Negated when reading backward, so that it ascends in the read direction. */
  readonly partition: number
  /** The sort key of the cursor's next record, or undefined if it has none. */
  due: number | undefined
  /** The number of rows that are still reserved for this partition. */
  owed: number
}

function setShares(unseen: readonly Head[]): void {
  for (const head of unseen) head.owed = countReservedRows(unseen.length)
}

async function fillCursors(cursors: readonly PartitionCursor[], limits: MergeLimits): Promise<void> {
  for (;;) {
    const waiting = cursors.filter(cursor => !cursor.isReady())
    if (waiting.length === 0) return
    limits.read.signal.throwIfAborted()
    await Promise.all(waiting.map(cursor => cursor.fill(limits.read)))
  }
}

function firstOf(heads: readonly Head[]): Head | undefined {
  let first: Head | undefined
  for (const head of heads) {
    if (head.due === undefined) continue
    if (first?.due === undefined || (first.owed - head.owed || head.due - first.due || head.partition - first.partition) < 0)
      first = head
  }
  return first
}

/** Merges records by timestamp, oldest first, regardless of the order in which they were read. */
export function mergeByTime(taken: readonly MergedRecord[]): MergedRecord[] {
  const partitions = groupValues(
    taken,
    it => it.partition,
    it => it.record,
  )
  const queues = [...partitions].map(([partition, records]) => {
    records.sort((a, b) => a.offset - b.offset)
    return { partition, records, at: 0, due: sortKeyAt(records, 0, 1) }
  })
  return taken.map(() => {
    const open = queues.filter(queue => queue.at < queue.records.length)
    const first = open.reduce((a, b) => (b.due < a.due || (b.due === a.due && b.partition < a.partition) ? b : a))
    const record = first.records[first.at] as LogRecord
    first.at += 1
    if (first.at < first.records.length) first.due = sortKeyAt(first.records, first.at, 1)
    return { partition: first.partition, record }
  })
}
