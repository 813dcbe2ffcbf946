// Reports how far a scan of a topic's keys has got, such as "80,000 keys in 200,000 of 1,000,000 offsets", and what it could not read.
// The scan may have a *filter*, which is the user's search and is applied to each record.
import { noExplanation } from '../../shared/query/explanation.ts'
import type { KeysProgress } from '../../contract/views/keys.ts'
import type { KeyFilter } from './key-filter.ts'
import type { TopicKeys } from './read-keys.ts'

type ReadProgress = (isDone: boolean) => Omit<KeysProgress, 'table'>

/** Returns a function that takes a snapshot of the scan's counters. Call this when the scan starts, at the time `asOfMs`. */
export function createKeyProgressReader(keyScan: TopicKeys, filter: KeyFilter | undefined, asOfMs: number): ReadProgress {
  const { table, keyRanges, counts } = keyScan
  const startMs = performance.now()
  return (isDone: boolean): Omit<KeysProgress, 'table'> => {
    // `withoutKey` counts the records with a null key, and `leftOut` those whose keys did not fit into the table.
    const { records, withoutKey, leftOut, bytes } = counts
    const damagedBatches = counts.damaged.summary()
    return {
      isDone,
      asOfMs,
      keys: table.count,
      records,
      withoutKey,
      leftOut,
      bytes,
      ...describeFilterResults(filter, isDone),
      // There is one offset range per partition. `done` is the offset up to which the scan has read it.
      offsetsDone: keyRanges.ranges.reduce((sum, { from, done }) => sum + done - from, 0),
      offsetsTotal: keyRanges.offsetsTotal,
      offsetsDeleted: keyRanges.offsetsDeleted,
      tookMs: performance.now() - startMs,
      // These two tell the user which partitions cannot be read, and what else the result leaves out.
      unreadable: keyRanges.unreadable,
      coverage: keyScan.coverage(),
      ...(damagedBatches === undefined ? {} : { damaged: damagedBatches }),
    }
  }
}

/** Says on how many records the filter has failed, why it failed first, and how the user's query was understood. */
function describeFilterResults(filter: KeyFilter | undefined, isDone: boolean) {
  if (filter === undefined) return { undecodable: 0, firstProblem: null, explanation: noExplanation }
  const { counting } = filter
  return {
    undecodable: counting.undecodable,
    firstProblem: counting.firstProblem,
    ...counting.explain({ isDone, hasTimeRange: false }),
  }
}
