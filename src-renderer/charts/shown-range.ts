import { useEffect, useState } from 'react'
import { create } from 'zustand'
import { dayMs, hourMs, minuteMs } from '../../src-main/shared/time/time-units.ts'
import { useRemembered } from '../preferences/use-remembered.ts'
import type { TimeRange } from './series.ts'

/** The time spans that charts can show. Lag history is retained for 14 days. */
export const chartSpans = [
  { id: '5m', label: '5 min', ms: 5 * minuteMs },
  { id: '15m', label: '15 min', ms: 15 * minuteMs },
  { id: '1h', label: '1 h', ms: hourMs },
  { id: '6h', label: '6 h', ms: 6 * hourMs },
  { id: '1d', label: '1 day', ms: dayMs },
  { id: '3d', label: '3 days', ms: 3 * dayMs },
  { id: '14d', label: '14 days', ms: 14 * dayMs },
] as const

type ChartSpanId = (typeof chartSpans)[number]['id']
const isSpan = (value: unknown): value is ChartSpanId => chartSpans.some(span => span.id === value)

/** Holds a zoom from `presetZoom` until the page that it is meant for has applied it. */
const usePresetZoom = create<{ readonly page: string | null; readonly zoom: TimeRange | null }>(() => ({
  page: null,
  zoom: null,
}))

/** Zooms the charts of a page that is about to be opened. */
export const presetZoom = (page: string, zoom: TimeRange): void => usePresetZoom.setState({ page, zoom })

export interface ShownRange {
  readonly spanMs: number
  readonly setSpan: (span: ChartSpanId) => void
  /** The range that the user has zoomed into, or null while the charts follow the current time. */
  readonly zoom: TimeRange | null
  readonly setZoom: (zoom: TimeRange | null) => void
}

/** The time range of a page's charts. The span is shared by all pages, but the zoom is per page. `page` is the key for `presetZoom`. */
export function useShownRange(page?: string): ShownRange {
  const [span, storeSpan] = useRemembered<ChartSpanId>('lag.range', '15m', isSpan)
  const [zoom, setZoom] = useState<TimeRange | null>(null)
  const preset = usePresetZoom(state => (state.page === page ? state.zoom : null))
  useEffect(() => {
    if (preset === null) return
    setZoom(preset)
    usePresetZoom.setState({ page: null, zoom: null })
  }, [preset])
  const setSpan = (next: ChartSpanId) => {
    setZoom(null)
    storeSpan(next)
  }
  return { spanMs: chartSpans.find(({ id }) => id === span)?.ms ?? hourMs, setSpan, zoom, setZoom }
}
