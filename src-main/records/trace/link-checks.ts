// A trace recognizes a record's output in another topic by a *link*: the key, trace ID or field that both records share. These two checks
// test whether the link can be trusted.
// - An invoice with the key `customer-7` may stem from another order of that customer. `findOtherSource` looks for such an order.
// - If the application gives every invoice a new key, not finding the order's key proves nothing. `hasNeighboursInTopic` detects that.
import type { PartitionPosition } from '../../contract/views/findings.ts'
import type { RecordRow } from '../../contract/views/records.ts'
import { clockSkewMs, readAround, type Scanner, search, searchSince } from './downstream-search.ts'
import { formatSeekPosition } from '../../shared/seek/seek-target.ts'

/** An output may stem from a much older record if its consumer lags. So this many offsets before the traced record are checked. */
const earlierOffsetsMax = 100_000
const neighboursPerSide = 8

interface LinkContext extends Scanner {
  /** The link's value in the traced record, such as `customer-7`. */
  readonly value: string
}

/**
 * Looks for another record in the topic of `source` that has the same link value, and so may have caused `output`. If there is one,
 * returns a sentence about that doubt. `sinceMs` is the earliest time at which `source` may have been produced.
 */
export async function findOtherSource(
  context: LinkContext,
  source: PartitionPosition,
  sinceMs: number,
  output: RecordRow,
): Promise<string | undefined> {
  const { topic, partition, offset } = source
  const isOtherRecord = (row: RecordRow) =>
    (row.partition !== partition || row.offset !== offset) && row.transaction !== 'aborted'
  const earlierInSamePartition = {
    topic,
    ranges: [{ partition, fromOffset: Math.max(0, offset - earlierOffsetsMax), toOffset: offset + 1 }],
    partitions: [partition],
  }
  const betweenSourceAndOutput = {
    topic,
    start: { kind: 'time', timestampMs: Math.max(0, sinceMs - clockSkewMs) } as const,
    untilMs: output.timestampMs + clockSkewMs,
  }
  for (const selection of [earlierInSamePartition, betweenSourceAndOutput]) {
    const { rows } = await search(context, context.link.toQuery(context.value), selection, isOtherRecord)
    const otherRow = rows.find(isOtherRecord)
    if (otherRow !== undefined)
      return `it may stem from ${formatSeekPosition({ ...otherRow, topic })}, which has that value too. Follow a unique field instead`
  }
  return undefined
}

/** Whether any of the records next to `source` has an output in the topic. If none has, the application probably drops the link. */
export async function hasNeighboursInTopic(context: LinkContext, source: PartitionPosition, topic: string): Promise<boolean> {
  const { link } = context
  const neighbours = await readAround(context, source, { neighbours: neighboursPerSide })
  const values = new Set(neighbours.flatMap(row => link.read(row) ?? []))
  values.delete(context.value)
  if (values.size === 0) return false
  const query = [...values].map(value => link.toQuery(value)).join(' OR ')
  const sinceMs = Math.min(...neighbours.map(row => row.timestampMs))
  const stopAtFirstMatch = () => true
  const { rows } = await searchSince(context, topic, query, sinceMs, stopAtFirstMatch)
  return rows.length > 0
}
