// Merges the records of several partitions into the rows of a page, in the order of their sort keys, which are normally their timestamps.
// By time alone, a long-idle partition would never appear among the newest records. So after the first `rowsByTime` rows of a browsing
// session, some rows are reserved for the partitions that have not had one yet.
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

/** A cursor with the values that determine its priority. */
interface Head {
  readonly cursor: PartitionCursor
  /** Negated when reading backward, so that it ascends in the read direction. */
  readonly partition: number
  /** The sort key of the cursor's next record, or undefined if it has none. The lowest one is due first. */
  due: number | undefined
  /** The number of reserved rows that are still owed to this partition. */
  owed: number
}

/** Called for each merged record. Returning false ends the page. */
export type OnTaken = (taken: MergedRecord) => boolean

/**
 * Takes up to `limits.count` records from the cursors of the partitions, and passes them to `onTaken`. Returns true if timestamps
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
  // After the first round, only the cursor that supplied the last record has to be updated.
  let changedHeads: readonly Head[] = heads
  let areRowsReserved = false
  let hasUsedReservedRows = false
  for (let count = 0; count < limits.count; count += 1) {
    await fillCursors(
      changedHeads.map(({ cursor }) => cursor),
      limits,
    )
    for (const head of changedHeads) head.due = head.cursor.head() === undefined ? undefined : head.cursor.due()
    if (!areRowsReserved && limits.rowsBefore + count >= rowsByTime) {
      reserveRows(heads.filter(({ cursor, due }) => due !== undefined && unseen.has(cursor)))
      areRowsReserved = true
    }
    const first = findNextHead(heads)
    if (first === undefined) break
    unseen.delete(first.cursor)
    hasUsedReservedRows ||= first.owed > 0
    first.owed = Math.max(0, first.owed - 1)
    changedHeads = [first]
    if (!onTaken({ partition: first.cursor.partition, record: first.cursor.take() })) break
  }
  return !hasUsedReservedRows
}

function reserveRows(unseen: readonly Head[]): void {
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

/** Chooses the cursor with the most reserved rows left, then the one with the lowest sort key, and then by partition. */
function findNextHead(heads: readonly Head[]): Head | undefined {
  let first: Head | undefined
  for (const head of heads) {
    if (head.due === undefined) continue
    if (first?.due === undefined) first = head
    else {
      const order = first.owed - head.owed || head.due - first.due || head.partition - first.partition
      if (order < 0) first = head
    }
  }
  return first
}

/** Merges records by timestamp, oldest first, regardless of the order in which they were read. */
export function mergeByTime(taken: readonly MergedRecord[]): MergedRecord[] {
  const forwardSign = 1
  const partitions = groupValues(
    taken,
    it => it.partition,
    it => it.record,
  )
  // In each queue, `at` is the index of the next record, and `due` is that record's sort key.
  const queues = [...partitions].map(([partition, records]) => {
    records.sort((a, b) => a.offset - b.offset)
    return { partition, records, at: 0, due: sortKeyAt(records, 0, forwardSign) }
  })
  // Each call takes the oldest record from the front of the queues, so every partition stays in offset order.
  return taken.map(() => {
    const nonEmptyQueues = queues.filter(queue => queue.at < queue.records.length)
    const first = nonEmptyQueues.reduce((a, b) => (b.due < a.due || (b.due === a.due && b.partition < a.partition) ? b : a))
    const record = first.records[first.at] as LogRecord
    first.at += 1
    if (first.at < first.records.length) first.due = sortKeyAt(first.records, first.at, forwardSign)
    return { partition: first.partition, record }
  })
}
