// A tail (a live view) runs in a worker process, which may crash or be killed. A new worker then resumes it. This file merges the items of
// such successive workers into one uninterrupted stream.
import { fullCoverage, type Gap, isFailedRead } from '../contract/coverage.ts'
import type { SetTailItem, TailRows, TopicPosition } from '../contract/views/search.ts'
import { toCoverage } from './gaps.ts'
import { type ExplainedPart, mergeExplanations, noExplanation } from './query/explanation.ts'

/** What a tail has reported so far. */
interface TailTotals {
  /** The number of matches, including those that were not shown. */
  readonly seenCount: number
  /** The reasons why some records are not shown. */
  readonly gaps: readonly Gap[]
  /** How the query was understood, with hints such as that no record has a field which the query names. */
  readonly explained: ExplainedPart
}

/**
 * Combines the tails of successive workers, or the streams before and after a topic is muted or unmuted. Start each with `from()`, and
 * pass its items through `take`.
 */
export function createResumableSetTail(starts: readonly TopicPosition[] | null = null) {
  let positions: Map<string, TopicPosition> | undefined
  const totals = createTailTotals()
  return {
    from(): readonly TopicPosition[] | null {
      totals.startWorker()
      return positions === undefined ? starts : [...positions.values()]
    },
    take(item: SetTailItem): SetTailItem {
      if (item.kind === 'failure') return item
      positions ??= new Map()
      for (const position of item.kind === 'ready' ? item.from : item.next) positions.set(position.topic, position)
      return item.kind === 'ready' ? item : totals.add(item)
    },
  }
}

function createTailTotals() {
  let allWorkers: TailTotals = { seenCount: 0, gaps: fullCoverage.gaps, explained: { scanned: 0, explanation: noExplanation } }
  let earlierWorkers = allWorkers
  return {
    /** Everything that has been reported so far is now from earlier workers. */
    startWorker(): void {
      earlierWorkers = { ...allWorkers, gaps: allWorkers.gaps.filter(outlastsWorker) }
    },
    add<Item extends TailRows>(item: Item): Item {
      const merged = mergeWithEarlier(earlierWorkers, item)
      allWorkers = merged.totals
      return merged.item
    },
  }
}

/** Adds what earlier workers have reported to an item of the current one. Also returns the new totals of all workers. */
function mergeWithEarlier<Item extends TailRows>(
  earlier: TailTotals,
  item: Item,
): { readonly item: Item; readonly totals: TailTotals } {
  const seenTotal = earlier.seenCount + item.seenTotal
  const coverage = toCoverage(earlier.gaps, item.coverage.gaps)
  // A hint such as "no record has this field" is kept only if every worker that has read any record reports it. `mergeExplanations` tells
  // those workers by a positive `scanned`. A tail does not count the records that it reads, so the number of its matches and hints is
  // passed instead: any of them proves that it has read a record.
  const signsOfReading = item.seenTotal + item.explanation.hints.length
  const mergedExplanation = mergeExplanations(earlier.explained, { ...item, scanned: signsOfReading })
  const explained = { scanned: earlier.explained.scanned + signsOfReading, ...mergedExplanation }
  return {
    item: { ...item, seenTotal, coverage, ...mergedExplanation },
    totals: { seenCount: seenTotal, gaps: coverage.gaps, explained },
  }
}

/** Gaps for failed reads and open transactions are not carried over, because the new worker reports them again if they persist. */
export const outlastsWorker = (gap: Gap): boolean => !isFailedRead(gap) && gap.reason !== 'open-transaction'
