import type { LogRecord } from '../../formats/log-record.ts'
import type { RecordSearch } from './record-search.ts'
import { countOffsets, rangeGroups, readRange, type ResolvedSelection } from './record-selection.ts'

interface MatchListener {
  /** The record is valid only during the call. */
  onMatch(partition: number, record: LogRecord): void
  onProgress(share: number): void
}

/** Passes each intact match to the listener, in the order of its partition. */
export async function readMatches(
  source: Pick<ResolvedSelection, 'ranges' | 'read'>,
  search: RecordSearch,
  listener: MatchListener,
): Promise<void> {
  const offsetsTotal = countOffsets(source.ranges)
  let offsetsDone = 0
  for (const group of rangeGroups(source.ranges)) {
    const ranges = group.map(readRange)
    const report = () =>
      listener.onProgress(ranges.reduce((sum, { from, done }) => sum + done - from, offsetsDone) / offsetsTotal)
    await source.read(ranges, async chunk => {
      await search.read(chunk, {
        found(record) {
          if (record.damage === undefined) listener.onMatch(chunk.partition, record)
        },
        visit: record => listener.onMatch(chunk.partition, record),
        beforePause: report,
      })
      report()
      return true
    })
    offsetsDone += countOffsets(group)
  }
}
