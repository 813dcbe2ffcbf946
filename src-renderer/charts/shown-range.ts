import { create } from 'zustand'
import { useRemembered } from '../preferences/use-remembered.ts'
import type { TimeRange } from './series.ts'

const minute = 60_000
const hour = 60 * minute
const day = 24 * hour

/** The periods that charts can show. Lag is kept for 14 days. */
export const chartSpans = [
  { id: '5m', label: '5 min', ms: 5 * minute },
  { id: '15m', label: '15 min', ms: 15 * minute },
  { id: '1h', label: '1 h', ms: hour },
  { id: '6h', label: '6 h', ms: 6 * hour },
  { id: '1d', label: '1 day', ms: day },
  { id: '3d', label: '3 days', ms: 3 * day },
  { id: '14d', label: '14 days', ms: 14 * day },
] as const

type ChartSpanId = (typeof chartSpans)[number]['id']
const isSpan = (value: unknown): value is ChartSpanId => chartSpans.some(span => span.id === value)

const useZoom = create<{ readonly zoom: TimeRange | null }>(() => ({ zoom: null }))

export interface ShownRange {
  readonly spanMs: number
  readonly setSpan: (span: ChartSpanId) => void
  /** The part that somebody has dragged over; null while charts follow the time. */
  readonly zoom: TimeRange | null
  readonly setZoom: (zoom: TimeRange | null) => void
}

const setZoom = (zoom: TimeRange | null): void => useZoom.setState({ zoom })

/** The period that all charts show: a change in one of them changes the others too. */
export function useShownRange(): ShownRange {
  const [span, remember] = useRemembered<ChartSpanId>('lag.range', '15m', isSpan)
  const zoom = useZoom(state => state.zoom)
  const setSpan = (next: ChartSpanId) => {
    setZoom(null)
    remember(next)
  }
  return { spanMs: chartSpans.find(({ id }) => id === span)?.ms ?? hour, setSpan, zoom, setZoom }
}
