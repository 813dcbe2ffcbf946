// The state of a search across all topics: its request, and the results that arrive topic by topic.
import { mergeExplanations, noExplanation } from '../../../src-main/shared/query/explanation.ts'
import type { QueryExplanation, TraceItem, TracedRecord } from '../../../src-main/contract/views/search.ts'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import { hourMs, minuteMs } from '../../../src-main/shared/time/time-units.ts'
import type { HistoryTarget, TraceSearch } from '../../navigation/addresses.ts'
import type { Gap } from '../../../src-main/contract/coverage.ts'
import { parseQuery } from '../../../src-main/shared/query/parse-query.ts'
import { filterToQuery, formatOperand, type QueryDraft } from '../../../src-main/shared/query/query-text.ts'
import { parseWholeNumber } from '../../../src-main/shared/text/typed-number.ts'
import { draftToFilter, emptyDraft } from '../../common/query-box/query-draft.ts'

/** The results of a search so far. */
export interface SearchResults {
  /** The number of topics to search. Null until it is known. */
  readonly topics: number | null
  readonly topicsRead: number
  readonly recordsRead: number
  readonly found: readonly TracedRecord[]
  /** What could not be searched, and why. The message of each gap begins with its topic. */
  readonly gaps: readonly Gap[]
  /** Hints about the query, such as why it matches nothing. Contains only those that apply to every topic searched so far. */
  readonly explanation: QueryExplanation
  /** True if the search stopped at the maximum number of matches. */
  readonly isFull: boolean
  /** For each topic that is being read, the number of records read so far. */
  readonly inProgress: Readonly<Record<string, number>>
}

export const noSearchResults: SearchResults = {
  topics: null,
  topicsRead: 0,
  recordsRead: 0,
  found: [],
  gaps: [],
  explanation: noExplanation,
  isFull: false,
  inProgress: {},
}

/**
 * Merges the query hints of a finished topic into those so far. A `shadowed` hint warns that a name in the query, such as `size`, is
 * built in, but is also a field of the topic's values. Such hints are dropped, because nearly every cluster has a topic like that.
 */
function addExplanation(state: SearchResults, { records, explanation }: Extract<TraceItem, { kind: 'read' }>): QueryExplanation {
  const hints = explanation.hints.filter(hint => hint.kind !== 'shadowed')
  const earlierTopics = { scanned: state.recordsRead, explanation: state.explanation }
  return mergeExplanations(earlierTopics, { scanned: records, explanation: { ...explanation, hints } }).explanation
}

/** Returns the results after one more item of the search's response stream. */
export function applySearchItem(state: SearchResults, item: TraceItem): SearchResults {
  switch (item.kind) {
    case 'started':
      return { ...noSearchResults, topics: item.topics }
    case 'found':
      return { ...state, found: [...state.found, ...item.records] }
    case 'reading':
      return { ...state, inProgress: { ...state.inProgress, [item.topic]: item.records } }
    // The topic has been read to its end.
    case 'read': {
      const { [item.topic]: _, ...inProgress } = state.inProgress
      return {
        ...state,
        inProgress,
        explanation: addExplanation(state, item),
        topicsRead: state.topicsRead + 1,
        recordsRead: state.recordsRead + item.records,
        gaps: [...state.gaps, ...item.coverage.gaps.map(gap => ({ ...gap, message: `in ${item.topic}, ${gap.message}` }))],
      }
    }
    case 'full':
      return { ...state, isFull: true }
  }
}

export const countRecordsRead = ({ recordsRead, inProgress }: SearchResults): number =>
  Object.values(inProgress).reduce((sum, records) => sum + records, recordsRead)

/** `around` is an hour on either side of a record. `quarter` is the last quarter of an hour. */
export type SearchTimeRange = 'around' | 'quarter' | 'hour' | 'day' | 'week' | 'all'
const rangeLengthsMs = { quarter: 15 * minuteMs, hour: hourMs, day: 24 * hourMs, week: 7 * 24 * hourMs }

export interface AllTopicsSearch {
  readonly query: QueryDraft
  readonly range: SearchTimeRange
  /** Absent for all topics. */
  readonly topic?: string | undefined
  /** The time of the record from which the search was opened. */
  readonly aroundMs: number | null
  readonly nowMs: number
}

/** Converts a search for a text in one part of the record to a query. Keys must match as a whole, so that `A-1` does not find `A-10`. */
export function searchToQuery({ text, in: searchedPart }: TraceSearch): QueryDraft {
  // `header.*` stands for any header, and `*TEXT*` for a value that contains the text.
  if (searchedPart === 'headers') return { text: `header.*:*${formatOperand(text)}*`, caseSensitive: true }
  return (
    filterToQuery({ kind: 'text', text, in: searchedPart, caseSensitive: true, isWhole: searchedPart === 'key' }) ?? emptyDraft
  )
}

/**
 * Builds the request for a search. Returns null if the query is empty or invalid. Only a search around a record has an end time; others
 * find new records too.
 */
export function toSearchInput(
  connection: string,
  { query, range, topic, aroundMs, nowMs }: AllTopicsSearch,
  timeZone: string,
): InputOf<'trace.follow'> | null {
  const filter = draftToFilter(query, { timeZone, nowMs })
  if (filter === null) return null
  const input = { connection, filter, ...(topic === undefined ? {} : { topics: [topic] }) }
  if (range === 'all') return input
  if (range !== 'around') return { ...input, fromMs: nowMs - rangeLengthsMs[range] }
  const middleMs = aroundMs ?? nowMs
  return { ...input, fromMs: Math.max(0, middleMs - hourMs), untilMs: middleMs + hourMs }
}

/** Parses a position as the UI shows it, such as `orders-3 @ 512,404`. */
export function parsePosition(text: string): HistoryTarget | undefined {
  const parts = /^(?<topic>[\w.-]+)-(?<partition>\d{1,9})\s*@\s*(?<offset>[\d,]+)$/.exec(text.trim())?.groups
  const topic = parts?.['topic']
  const offset = parseWholeNumber(parts?.['offset'] ?? '').value
  if (topic === undefined || offset === undefined) return undefined
  return { topic, partition: Number(parts?.['partition']), offset }
}

/** Returns `A-1` for the query `key:A-1` or `key=A-1`, and undefined for any query that is not a search for one exact key. */
export function findQueryKey(text: string): string | undefined {
  const { root, script } = parseQuery(text)
  const isSingleCondition = script === null && root?.kind === 'condition'
  if (!isSingleCondition) return undefined
  // `steps` is the path within the key, as in `key.id`.
  const testsWholeKey = root.field.root === 'key' && root.field.steps.length === 0
  if (!testsWholeKey) return undefined
  const { test } = root
  if (test.kind === 'compare' && test.operator === '=') return test.operand
  // A pattern is split at its wildcards, so a single piece means that it has none.
  return test.kind === 'match' && test.pieces.length === 1 ? test.pieces[0] : undefined
}
