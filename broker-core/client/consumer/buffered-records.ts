// Takes the result of a poll from the fetch responses that a consumer has buffered. Each partition has a queue of responses in
// `fetched`, and its `position` advances with every record that is taken.
// Partitions take turns, so that one with many records does not delay the others: after a partition has been served, it moves to the
// end of the list. Example: if `orders-0` alone fills this poll, the next poll starts with `orders-1`.
import type { ConsumerRecord, PolledBatches } from './consumer-types.ts'
import type { RecordFormat } from './partition-records.ts'
import type { Positions, PartitionFetchState } from './positions.ts'

/** Removes and returns up to `max` records, from the partitions that are not paused. */
export function takeBufferedRecords<K, V>(positions: Positions, max: number, format: RecordFormat<K, V>): ConsumerRecord<K, V>[] {
  const records: ConsumerRecord<K, V>[] = []
  for (const partitionState of positions.all()) {
    if (records.length >= max) break
    if (partitionState.isPaused || partitionState.fetched.length === 0) continue
    takeFromPartition(partitionState, records, max, format)
    positions.moveToEnd(partitionState)
  }
  return records
}

/** Appends one partition's records to `records`, until that list has `max` entries or the partition has no more. */
function takeFromPartition<K, V>(
  partitionState: PartitionFetchState,
  records: ConsumerRecord<K, V>[],
  max: number,
  format: RecordFormat<K, V>,
): void {
  let response = partitionState.fetched[0]
  while (response !== undefined && records.length < max) {
    response.take(records, max - records.length, format)
    partitionState.position = response.position
    // Either `records` is full, or the response's next record cannot be deserialized, which a later poll reports.
    if (!response.isEmpty()) return
    partitionState.fetched.shift()
    response = partitionState.fetched[0]
  }
}

/** Removes the oldest response of the next partition that has one, and returns its batches. Undefined if nothing is buffered. */
export function takeBufferedBatches(positions: Positions): PolledBatches | undefined {
  for (const partitionState of positions.all()) {
    if (partitionState.isPaused) continue
    const response = partitionState.fetched.shift()
    if (response === undefined) continue
    const batches = response.takeBatches()
    partitionState.position = response.position
    positions.moveToEnd(partitionState)
    return batches
  }
  return undefined
}
