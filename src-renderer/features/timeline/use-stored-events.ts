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

/** The days to search before and after now. Events are stored for 14 days, and lie in the future if the clock was set back. */
const searchedDays = { before: 15, after: 7 } as const
/** A response has at most `max` events. It also counts all events of its period, in a histogram with `steps` buckets. */
const windowSizes = { max: 5_000, steps: 1_000 } as const
const wholePeriodMinMs = 60_000
const wholePeriodSteps = 1_000
const wholePeriodStepMinMs = 1_000
const refreshMs = 2_000

export interface StoredEvents extends TimelineEvents {
  /** The items that the axis draws, in time order. */
  readonly items: readonly AxisItem[]
  /** The period from the first stored event until now. */
  readonly whole: TimeRange
  /** The time of the oldest stored event, or null if there is none. */
  readonly oldestMs: number | null
}

/**
 * Loads the newest 5,000 events for the timeline. Earlier ones are only counted until they come into `range`, the visible period.
 * `isPast` is true for an opened log directory, whose timeline ends with its last event instead of now.
 */
export function useStoredEvents(
  connection: string,
  filter: TimelineFilter,
  { range, isPast }: { readonly range: TimeRange; readonly isPast: boolean },
): StoredEvents {
  const [searchPeriod] = useState(() => chooseSearchPeriod(isPast))
  const input = { connection, ...filter, ...kindsFilter(filter.kinds) }
  const newest = useTimelineEvents(input, searchPeriod, windowSizes)
  const { period, events } = newest
  const needsEarlierEvents = period !== undefined && showsUnloadedEvents(range, period)
  const earlierPeriod = periodToLoad(range)
  const earlier = useCall('timeline.window', needsEarlierEvents ? { ...input, ...earlierPeriod, ...windowSizes } : null)
  // Keep the previous response on screen until the next one has loaded.
  const [loadedEarlier, setLoadedEarlier] = useState<LoadedPeriod | undefined>(undefined)
  if (earlier.data !== undefined && earlier.data !== loadedEarlier?.response)
    setLoadedEarlier({ ...earlierPeriod, response: earlier.data })
  const items = useMemo(
    () => (period === undefined ? [] : axisItems(events, period, needsEarlierEvents ? loadedEarlier : undefined)),
    [events, period, loadedEarlier, needsEarlierEvents],
  )
  const oldestMs = period?.response.oldestMs ?? events[0]?.atMs ?? null
  const nowMs = useNow(refreshMs)
  const newestEventMs = events.at(-1)?.atMs ?? 0
  const lastMs = Math.max(isPast ? 0 : nowMs, newestEventMs)
  const { fromMs, toMs } = chooseWholePeriod(oldestMs, lastMs)
  const whole = useMemo(() => ({ fromMs, toMs }), [fromMs, toMs])
  return { ...newest, items, whole, oldestMs }
}

/**
 * Returns the period from the oldest event to `lastMs`, but at least a minute. Its end is rounded up to a step, so that the minimap of that
 * period isn't redrawn every second. For example, a period of 10 hours has steps of 36 s.
 */
function chooseWholePeriod(oldestMs: number | null, lastMs: number): TimeRange {
  const durationMs = oldestMs === null ? 0 : lastMs - oldestMs
  const stepMs = Math.max(wholePeriodStepMinMs, durationMs / wholePeriodSteps)
  const toMs = Math.ceil(lastMs / stepMs) * stepMs
  const latestFromMs = toMs - wholePeriodMinMs
  return { fromMs: oldestMs === null ? latestFromMs : Math.min(oldestMs, latestFromMs), toMs }
}

/** Whether the visible range begins before the oldest loaded event, and there are older ones. */
function showsUnloadedEvents(range: TimeRange, loaded: LoadedPeriod): boolean {
  const allLoadedFromMs = completeFromMs(loaded)
  const hasUnloadedEvents = allLoadedFromMs > loaded.fromMs
  return hasUnloadedEvents && range.fromMs < allLoadedFromMs
}

/** Returns a period that contains all stored events. It starts at time 0 for an opened log directory, which can be arbitrarily old. */
function chooseSearchPeriod(isPast: boolean): TimeRange {
  const currentHourMs = Math.floor(Date.now() / hourMs) * hourMs
  return {
    fromMs: isPast ? 0 : Math.max(0, currentHourMs - searchedDays.before * dayMs),
    toMs: currentHourMs + searchedDays.after * dayMs,
  }
}
