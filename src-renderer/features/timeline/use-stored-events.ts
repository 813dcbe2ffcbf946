import { useMemo, useState } from 'react'
import { dayMs, hourMs } from '../../../src-main/shared/time/time-units.ts'
import { useCall } from '../../bridge/use-call.ts'
import type { TimeRange } from '../../charts/series.ts'
import { kindsFilter } from '../../common/monitoring/timeline-kinds.ts'
import type { TimelineFilter } from '../../navigation/timeline-route.ts'
import { axisItems, completeFromMs, type LoadedPeriod } from '../../timeline/event-list.ts'
import type { AxisItem } from '../../timeline/track-marks.ts'
import { useTimelineEvents, type TimelineEvents } from '../../timeline/use-timeline-events.ts'
import { useNow } from '../../widgets/display/states.tsx'
import { periodToLoad } from './lag-points.ts'

/** Events are stored for 14 days. Some may lie in the future if the clock was set back. */
const storedDays = { before: 15, after: 7 } as const
const sizes = { max: 5_000, steps: 1_000 } as const
const shortestWholeMs = 60_000
const refreshMs = 2_000

export interface StoredEvents extends TimelineEvents {
  /** The items that the axis draws, in time order. */
  readonly items: readonly AxisItem[]
  /** The period from the first stored event until now. */
  readonly whole: TimeRange
  readonly oldestMs: number | null
}

/** Loads the newest 5,000 events. Earlier ones are only counted until they become visible. */
export function useStoredEvents(
  connection: string,
  filter: TimelineFilter,
  { range, isPast }: { readonly range: TimeRange; readonly isPast: boolean },
): StoredEvents {
  const [all] = useState(() => storedPeriod(isPast))
  const input = { connection, ...filter, ...kindsFilter(filter.kinds) }
  const newest = useTimelineEvents(input, all, sizes)
  const { period, events } = newest
  const isEarlier = period !== undefined && range.fromMs < completeFromMs(period) && completeFromMs(period) > period.fromMs
  const earlierPeriod = periodToLoad(range)
  const earlier = useCall('timeline.window', isEarlier ? { ...input, ...earlierPeriod, ...sizes } : null)
  const [part, setPart] = useState<LoadedPeriod | undefined>(undefined)
  if (earlier.data !== undefined && earlier.data !== part?.response) setPart({ ...earlierPeriod, response: earlier.data })
  const items = useMemo(
    () => (period === undefined ? [] : axisItems(events, period, isEarlier ? part : undefined)),
    [events, period, part, isEarlier],
  )
  const oldestMs = period?.response.oldestMs ?? events[0]?.atMs ?? null
  const nowMs = useNow(refreshMs)
  const lastMs = Math.max(isPast ? 0 : nowMs, events.at(-1)?.atMs ?? 0)
  // Round to steps, so that the minimap isn't redrawn every second.
  const stepMs = Math.max(1_000, (lastMs - (oldestMs ?? lastMs)) / 1_000)
  const toMs = Math.ceil(lastMs / stepMs) * stepMs
  const fromMs = Math.min(oldestMs ?? toMs, toMs - shortestWholeMs)
  const whole = useMemo(() => ({ fromMs, toMs }), [fromMs, toMs])
  return { ...newest, items, whole, oldestMs }
}

/** An opened log directory can be arbitrarily old. */
function storedPeriod(isPast: boolean): TimeRange {
  const hour = Math.floor(Date.now() / hourMs) * hourMs
  return { fromMs: isPast ? 0 : Math.max(0, hour - storedDays.before * dayMs), toMs: hour + storedDays.after * dayMs }
}
