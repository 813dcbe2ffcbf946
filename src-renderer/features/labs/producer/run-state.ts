// The state of the producer lab, in which the user changes the settings of a running producer and watches the effect. The lab streams
// about ten items per second, each with the current measurements (`figures`), such as the latency.
import { create } from 'zustand'
import type { ProducerFigures, ProducerLabItem } from '../../../../src-main/contract/views/lab-producer.ts'
import type { ChartPoint, TimeRange } from '../../../charts/series.ts'
import { type ProducerLabInput, type Preset, findPreset, slowSettings } from './settings.ts'

interface FiguresPoint {
  readonly atMs: number
  readonly figures: ProducerFigures
}

export interface RunState {
  /** The run number. Changing it starts a new run. */
  readonly run: number
  readonly phase: 'starting' | 'running' | 'ended'
  /** Why the run ended. */
  readonly reason: string
  readonly settings: ProducerLabInput
  /** The latest item. */
  readonly item: ProducerLabItem | undefined
  /** The figures of the last `historyMs`, for the charts. */
  readonly history: readonly FiguresPoint[]
  /** The times at which settings changed, for the chart markers. */
  readonly changes: readonly number[]
  /** The latest figures for each preset, and for custom settings (`own`). */
  readonly tried: Readonly<Partial<Record<Preset | 'own', ProducerFigures>>>
}

const historyMs = 30_000
const pointEveryMs = 500
/** For this long after a settings change, the figures still include records from before it. */
const settlingMs = 4_000

export const runAgain = (): void => useRunState.setState(({ run }) => ({ run: run + 1 }))

/** The state at the start of a run. */
export const initialRunState = { phase: 'starting', reason: '', item: undefined, history: [], changes: [] } as const

export const useRunState = create<RunState>(() => ({ run: 1, settings: slowSettings, tried: {}, ...initialRunState }))

/** Returns the changes to the state for a new item. At most every `pointEveryMs`, its figures are also recorded. */
export function applyLabItem(state: RunState, item: ProducerLabItem, nowMs: number): Partial<RunState> {
  const lastPointMs = state.history.at(-1)?.atMs ?? Number.NEGATIVE_INFINITY
  if (nowMs - lastPointMs < pointEveryMs) return { phase: 'running', item }
  const isKept = (atMs: number) => atMs > nowMs - historyMs
  const isSettled = item.figures.latencyMs !== null && nowMs - (state.changes.at(-1) ?? 0) >= settlingMs
  return {
    phase: 'running',
    item,
    history: [...state.history.filter(point => isKept(point.atMs)), { atMs: nowMs, figures: item.figures }],
    changes: state.changes.filter(isKept),
    ...(isSettled ? { tried: { ...state.tried, [findPreset(state.settings) ?? 'own']: item.figures } } : {}),
  }
}

export const toChartPoints = (history: RunState['history'], valueOf: (figures: ProducerFigures) => number | null): ChartPoint[] =>
  history.map(({ atMs, figures }) => ({ atMs, value: valueOf(figures) }))

export function shownRange(history: RunState['history']): TimeRange {
  const toMs = history.at(-1)?.atMs ?? Date.now()
  return { fromMs: toMs - historyMs, toMs }
}
