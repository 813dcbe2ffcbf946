import type { TraceItem, TracedRecord } from '../../../src-main/contract/views/search.ts'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import { hourMs, minuteMs } from '../../../src-main/contract/time-units.ts'
import type { TraceSearch } from '../../navigation/addresses.ts'
import type { Gap } from '../../../src-main/contract/coverage.ts'

/** The results of a search so far. */
export interface TraceState {
  /** The number of topics to search. Null until it is known. */
  readonly topics: number | null
  readonly topicsRead: number
  readonly recordsRead: number
  readonly found: readonly TracedRecord[]
  /** The message of each gap begins with its topic. */
  readonly gaps: readonly Gap[]
  readonly isFull: boolean
  /** For each topic that is being read, the number of records read so far. */
  readonly inProgress: Readonly<Record<string, number>>
}

export const noTrace: TraceState = {
  topics: null,
  topicsRead: 0,
  recordsRead: 0,
  found: [],
  gaps: [],
  isFull: false,
  inProgress: {},
}

export function withItem(state: TraceState, item: TraceItem): TraceState {
  switch (item.kind) {
    case 'started':
      return { ...noTrace, topics: item.topics }
    case 'found':
      return { ...state, found: [...state.found, ...item.records] }
    case 'reading':
      return { ...state, inProgress: { ...state.inProgress, [item.topic]: item.records } }
    case 'read': {
      const { [item.topic]: _, ...inProgress } = state.inProgress
      return {
        ...state,
        inProgress,
        topicsRead: state.topicsRead + 1,
        recordsRead: state.recordsRead + item.records,
        gaps: [...state.gaps, ...item.coverage.gaps.map(gap => ({ ...gap, message: `in ${item.topic}, ${gap.message}` }))],
      }
    }
    case 'full':
      return { ...state, isFull: true }
  }
}

export const recordsSeen = ({ recordsRead, inProgress }: TraceState): number =>
  Object.values(inProgress).reduce((sum, records) => sum + records, recordsRead)

export type TraceRange = 'around' | 'quarter' | 'hour' | 'day' | 'week' | 'all'
const lengths = { quarter: 15 * minuteMs, hour: hourMs, day: 24 * hourMs, week: 7 * 24 * hourMs }

/** The input of the search. Only a search around a record has an end time; others find new records too. */
export function traceInput(
  connection: string,
  { text, in: where, aroundMs }: TraceSearch,
  { range, nowMs }: { readonly range: TraceRange; readonly nowMs: number },
): InputOf<'trace.follow'> {
  const input = { connection, text, in: where }
  if (range === 'all') return input
  if (range !== 'around') return { ...input, fromMs: nowMs - lengths[range] }
  const middleMs = aroundMs ?? nowMs
  return { ...input, fromMs: Math.max(0, middleMs - hourMs), untilMs: middleMs + hourMs }
}
