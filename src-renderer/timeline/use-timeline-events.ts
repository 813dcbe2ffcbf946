import { useEffect, useMemo, useState } from 'react'
import type { InputOf } from '../../src-main/contract/contract.ts'
import type { TimelineEvent } from '../../src-main/contract/views/timeline.ts'
import { useCall, type CallState } from '../bridge/use-call.ts'
import { useStream } from '../bridge/use-stream.ts'
import type { TimeRange } from '../charts/series.ts'
import { eventsMax, withEvents, type LoadedPeriod } from './event-list.ts'

export type EventFilter = Omit<InputOf<'timeline.follow'>, 'connection'>

export interface TimelineEvents {
  /** The last response with its time range. It stays while another filter is loading, and is undefined before the first one. */
  readonly period: LoadedPeriod | undefined
  /** In time order, including those that have arrived since the response. */
  readonly events: readonly TimelineEvent[]
  /** The number of events in the period, including those that are not loaded. */
  readonly total: number
  readonly failure: CallState<unknown>['failure']
  /** When the response arrived, or 0 before that. */
  readonly asOfMs: number
  readonly reload: () => Promise<void>
}

/**
 * Loads the newest cluster events of a period, at most `sizes.max`, and appends live events as they occur. The response also counts all
 * events of the period, in `sizes.steps` equal time buckets.
 */
export function useTimelineEvents(
  input: EventFilter & { readonly connection: string },
  period: TimeRange,
  sizes: { readonly max: number; readonly steps: number },
): TimelineEvents {
  const [liveEvents, setLiveEvents] = useState<readonly TimelineEvent[]>([])
  const [lastLoaded, setLastLoaded] = useState<LoadedPeriod | undefined>(undefined)
  const [streamOpenCount, setStreamOpenCount] = useState(0)
  const onEvents = (events: readonly TimelineEvent[]) => setLiveEvents(before => [...before, ...events].slice(-eventsMax))
  const onStreamOpened = () => {
    setLiveEvents([])
    setStreamOpenCount(count => count + 1)
  }
  // The stream is opened before the call is made, so that no event is missed between the two.
  useStream('timeline.follow', input, onEvents, onStreamOpened)
  const state = useCall('timeline.window', { ...input, ...period, ...sizes })
  const { reload } = state
  // Load again after the stream was reopened, because events may have been missed in between.
  useEffect(() => {
    if (streamOpenCount > 1) void reload()
  }, [streamOpenCount, reload])
  // Keep each new response, because `state.data` is undefined while another filter or period is loading.
  if (state.data !== undefined && state.data !== lastLoaded?.response) setLastLoaded({ ...period, response: state.data })
  const loadedEvents = lastLoaded?.response.events
  const events = useMemo(() => withEvents(loadedEvents ?? [], liveEvents), [loadedEvents, liveEvents])
  const addedEventCount = events.length - (loadedEvents?.length ?? 0)
  const total = (lastLoaded?.response.total ?? 0) + addedEventCount
  return { period: lastLoaded, events, total, failure: state.failure, asOfMs: state.asOfMs, reload }
}
