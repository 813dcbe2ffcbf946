// Loads the accounts (`PastLag`) of groups for the range that a page shows.
import { useCallback, useEffect, useMemo, useState } from 'react'
import type { LagHistory, Stall } from '../../../src-main/contract/views/groups.ts'
import type {
  CommitPeriod,
  PastGroupEvent,
  PastLag,
  PastOmission,
  SkippedRecords,
} from '../../../src-main/contract/views/past-lag.ts'
import { minuteMs } from '../../../src-main/shared/time/time-units.ts'
import { useIsActiveTab } from '../../bridge/active.ts'
import { bridge, failureOf, useGeneration } from '../../bridge/bridge.ts'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import type { TimeRange } from '../../charts/series.ts'

export interface RebuiltLag {
  readonly group: string
  /** The previous range's samples stay until the new ones can replace them. */
  readonly history: LagHistory | null
  readonly events: readonly PastGroupEvent[]
  /** With the possible ones. */
  readonly stalls: readonly Stall[]
  readonly activity: readonly CommitPeriod[]
  readonly skips: readonly SkippedRecords[]
  readonly omissions: readonly PastOmission[]
  readonly remainingBytes: number | null
  /** The last complete result for a range up to now. During a zoom, it has what surrounds the zoomed range. */
  readonly unzoomed: PastLag | null
  readonly isLoading: boolean
  /** Requests the range again. `bytesMax` is the user's consent to one download beyond the connection's budget. */
  readonly reload: (bytesMax: number | null) => void
}

interface PastLagOptions {
  readonly spanMs: number
  readonly zoom: TimeRange | null
  /** When the latest gap in sampling or loss of records ended. If that happens while the page is open, the range is read again. */
  readonly resumedAtMs?: number | undefined
  /** Keeps the results, but reads nothing. */
  readonly isPaused?: boolean
}

interface GroupResult {
  readonly shown?: PastLag
  readonly unzoomed?: PastLag
  /** The range that has been read to its end, or has failed. */
  readonly finishedRange?: TimeRange | undefined
  readonly failure?: PastOmission | undefined
  readonly consent?: { readonly range: TimeRange; readonly bytesMax: number | null } | undefined
}

/** A range that is being dragged or moved with the keys is not read at every step. */
const debounceMs = 150

/** Reads one group after another. `groups` must keep its identity between renders. */
export function usePastLags(connection: string, groups: readonly string[], options: PastLagOptions): readonly RebuiltLag[] {
  const range = useRequestedRange(options)
  const generation = useGeneration({ connection })
  const [results, setResult] = useResults(`${connection} ${generation}`, groups)
  const canRead = useIsActiveTab() && generation > 0 && options.isPaused !== true
  const nextGroup = canRead ? groups.find(group => results.get(group)?.finishedRange !== range) : undefined
  const consent = nextGroup === undefined ? undefined : results.get(nextGroup)?.consent
  const bytesMax = consent?.range === range ? consent.bytesMax : null
  const isZoomed = options.zoom !== null

  // `useStream` would read again whenever its tab is shown, and after each failure.
  useEffect(() => {
    if (nextGroup === undefined || range === null) return undefined
    const abort = new AbortController()
    const update = (change: (result: GroupResult) => GroupResult) => {
      if (!abort.signal.aborted) setResult(nextGroup, change)
    }
    const read = async () => {
      try {
        const request = { connection, group: nextGroup, ...range, bytesMax }
        for await (const item of bridge.stream('groups.watchPastLag', request, abort.signal)) {
          if (item.isDone)
            update(() => ({ shown: item, finishedRange: range, failure: undefined, ...(!isZoomed && { unzoomed: item }) }))
          else update(({ shown }) => (wouldShorten(shown, item, range) ? {} : { shown: item }))
        }
      } catch (error) {
        update(() => ({ finishedRange: range, failure: { ...range, reason: 'failed', message: failureOf(error).message } }))
      }
    }
    const timer = setTimeout(() => void read(), debounceMs)
    return () => {
      clearTimeout(timer)
      abort.abort()
    }
  }, [connection, nextGroup, range, bytesMax, isZoomed, setResult])

  return useMemo(
    () =>
      groups.map(group => {
        const { shown, unzoomed = null, finishedRange, failure } = results.get(group) ?? {}
        const isLoading = range !== null && finishedRange !== range
        // After zooming out, the earlier result is back at once.
        const prefersUnzoomed = !isZoomed && isLoading && shown !== undefined && wouldShorten(unzoomed ?? undefined, shown, range)
        const past = prefersUnzoomed ? unzoomed : shown
        return {
          group,
          history: past?.history ?? null,
          events: past?.events ?? [],
          stalls: past === undefined || past === null ? [] : [...past.stalls, ...past.possibleStalls],
          activity: past?.activity ?? [],
          skips: past?.skips ?? [],
          omissions: failure === undefined ? (past?.omissions ?? []) : [failure],
          remainingBytes: finishedRange === range && failure === undefined ? (past?.remainingBytes ?? null) : null,
          unzoomed,
          isLoading,
          reload: allowedBytes => {
            if (range !== null) setResult(group, () => ({ finishedRange: undefined, consent: { range, bytesMax: allowedBytes } }))
          },
        }
      }),
    [groups, results, range, isZoomed, setResult],
  )
}

const nothingRebuilt: RebuiltLag = {
  group: '',
  history: null,
  events: [],
  stalls: [],
  activity: [],
  skips: [],
  omissions: [],
  remainingBytes: null,
  unzoomed: null,
  isLoading: false,
  reload: () => undefined,
}

/** A null group loads nothing. */
export function usePastLag(connection: string, group: string | null, options: PastLagOptions): RebuiltLag {
  const groups = useMemo(() => (group === null ? [] : [group]), [group])
  return usePastLags(connection, groups, options)[0] ?? nothingRebuilt
}

const noResults: ReadonlyMap<string, GroupResult> = new Map()

/** Keeps the results of `groups` until `source` changes, as it does when a snapshot is restored. */
function useResults(source: string, groups: readonly string[]) {
  const [state, setState] = useState({ source, results: noResults })
  const latestGroups = useLatestValue(groups)
  const setResult = useCallback(
    (group: string, change: (result: GroupResult) => GroupResult) =>
      setState(before => {
        const results = new Map(
          [...before.results].filter(([name]) => before.source === source && latestGroups.current.includes(name)),
        )
        const result = results.get(group) ?? {}
        return { source, results: results.set(group, { ...result, ...change(result) }) }
      }),
    [source, latestGroups],
  )
  return [state.source === source ? state.results : noResults, setResult] as const
}

/** Time that passes while the page is on screen is sampled, so the requested range does not slide. Null if it lies in the future. */
function useRequestedRange({ spanMs, zoom, resumedAtMs = 0 }: PastLagOptions): TimeRange | null {
  const isOnScreen = useIsActiveTab()
  const [nowMs, setNowMs] = useState(() => Date.now())
  if (resumedAtMs > nowMs) setNowMs(resumedAtMs)
  // Polling stops a minute after the cluster's last tab was hidden.
  useEffect(() => {
    if (isOnScreen) setNowMs(before => (Date.now() - before > minuteMs ? Date.now() : before))
  }, [isOnScreen, spanMs, zoom?.fromMs])
  const fromMs = Math.max(0, Math.floor(zoom?.fromMs ?? nowMs - spanMs))
  // The newest gap lasts until the group's first sample, which may still be on its way.
  const toMs = Math.ceil(Math.min(zoom?.toMs ?? Number.POSITIVE_INFINITY, nowMs + minuteMs))
  return useMemo(() => (fromMs < toMs ? { fromMs, toMs } : null), [fromMs, toMs])
}

export const findFirstKnownMs = (history: LagHistory | null | undefined): number =>
  history?.samples.find(it => it.lag.kind !== 'unknown')?.atMs ?? Number.POSITIVE_INFINITY

/** Whether replacing `shown` would erase the start of a line that is on screen. */
function wouldShorten(shown: PastLag | undefined, next: PastLag, { fromMs, toMs }: TimeRange): boolean {
  const first = shown?.history.samples.find(it => it.lag.kind !== 'unknown' && it.atMs >= fromMs && it.atMs <= toMs)
  return first !== undefined && first.atMs < findFirstKnownMs(next.history)
}
