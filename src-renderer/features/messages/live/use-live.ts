// Connects a list's open end to React, and holds how the user is viewing it: paused, following its newest row, or staying at a selected one.
import { createContext, useEffect, useMemo, useRef, useState } from 'react'
import type { Failure } from '../../../../src-main/contract/failure.ts'
import type { LogEnds } from '../../../../src-main/contract/views/search.ts'
import { useFrameState } from '../../../bridge/use-frame-state.ts'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import { useStream } from '../../../bridge/use-stream.ts'
import { useReplacementCount } from '../../../common/cluster/local-cluster.ts'
import type { ScanFilter } from '../../../common/query-box/query-draft.ts'
import type { WatchRequest } from '../../../common/watches/use-watch.ts'
import { isCollectingField } from '../../../navigation/tabs.ts'
import { useFieldHandle } from '../../../tab-state/tab-state.ts'
import { type ListContext, toSetRequest } from '../reading/read-context.ts'
import type { MessageReading } from '../reading/use-reading.ts'
import type { Following } from '../reading/use-session.ts'
import { streamScan } from '../scan/scan-runs.ts'
import { findClearedStart } from './live-positions.ts'
import { OpenEndLoader } from './open-end-loader.ts'
import { emptyOpenEnd, liveRowsMax, type OpenEnd, withoutTopics } from './open-end.ts'

export interface Live {
  /** It keeps growing during a pause. */
  readonly received: OpenEnd
  /** What is on screen: without muted topics, and as it was when a pause began. */
  readonly shown: OpenEnd
  readonly isPaused: boolean
  readonly setPaused: (isPaused: boolean) => void
  readonly following: Following
  readonly clear: () => void
  /** Watches for the records that Live lists. Null for a topic set. */
  readonly watch: WatchRequest | null
}

/** Tells a search's buttons what the open end has searched. Null if the list has none. */
export const OpenEndContext = createContext<{ readonly isLive: boolean; readonly readAgain: () => void } | null>(null)

interface RowOptions {
  /** The fields of the records that have a column of their own. */
  readonly fields: readonly string[]
  /** Whether each row includes the metadata of its record's batch. */
  readonly batchFacts: boolean
  readonly filter: ScanFilter | null
}

interface LiveInput {
  readonly reading: MessageReading
  readonly start: LogEnds | null
  /** Why `start` is not known. */
  readonly failure: Failure | undefined
  readonly isInspecting: boolean
}

export function useLive({ reading, start, failure: startFailure, isInspecting }: LiveInput, options: RowOptions): Live {
  const { context, isLive, muted } = reading
  const { set: setCollecting } = useFieldHandle(isCollectingField)
  useEffect(() => setCollecting(isLive), [setCollecting, isLive])
  const { loader, received } = useLoader(reading, start, options)
  const isCaughtUp = useBacklog(loader, isLive, muted)
  const input = { ...toSetRequest(context), ...options, muted, outlines: true, burstRowsMax: liveRowsMax }
  const tail = useStream('topicSet.tail', isLive && isCaughtUp ? input : null, item => loader?.take(item), undefined, {
    whileHidden: true,
    resume: request => ({ ...request, from: loader?.startTail() ?? null }),
  })
  const failure = startFailure ?? (isCaughtUp ? tail.failure : undefined)
  const { onScreen, ...viewing } = useViewing(received, { loader, isLive, isInspecting })
  const shown = useMemo(() => withoutTopics(onScreen, muted), [onScreen, muted])
  return {
    ...viewing,
    received: failure === undefined ? received : { ...received, problem: failure.message },
    shown,
    clear: () => reading.clear(findClearedStart(loader?.findTailEnds() ?? null, muted, context.partitions)),
    watch: toWatchRequest(context, options.filter),
  }
}

/** `records.scan` needs a filter. */
const everyRecord: ScanFilter = { kind: 'query', text: 'offset>=0', caseSensitive: false }

/** Creates a loader whenever the start or the request changes. */
function useLoader(reading: MessageReading, start: LogEnds | null, options: RowOptions) {
  const { context } = reading
  const filter = options.filter ?? ('topic' in context ? everyRecord : null)
  const scan = { ...context, ...options, filter, start: { kind: 'newest' }, untilMs: null, hitsMax: liveRowsMax } as const
  const scanJson = JSON.stringify(scan)
  const replacements = useReplacementCount(context.connection)
  const [state, setState] = useFrameState<{ readonly loader: OpenEndLoader; readonly end: OpenEnd }>()
  const onLogReplaced = useLatestValue(reading.forgetLog)
  const loader = useMemo(() => {
    if (start === null) return null
    const request = JSON.parse(scanJson) as typeof scan
    const created: OpenEndLoader = new OpenEndLoader({
      topic: 'topic' in request ? request.topic : undefined,
      start,
      scanAfter: (after, names, signal) =>
        streamScan({ ...request, ...(names && { topics: { kind: 'names', names } as const }), outlines: true, after }, signal),
      onChange: end => setState({ loader: created, end }),
      onLogReplaced: topic => onLogReplaced.current(topic),
    })
    return created
    // oxlint-disable-next-line react-hooks/exhaustive-deps -- A restored cluster has other records at the same offsets.
  }, [start, scanJson, replacements, onLogReplaced, setState])
  return { loader, received: state?.loader === loader ? state.end : emptyOpenEnd }
}

/** Searches the backlog of a new loader, and again when Live is switched on or a topic is unmuted. Returns whether the tail may start. */
function useBacklog(loader: OpenEndLoader | null, isLive: boolean, muted: readonly string[]): boolean {
  const run = useMemo(() => ({ loader, isLive, muted }), [loader, isLive, muted])
  const [finishedRun, setFinishedRun] = useState<typeof run | null>(null)
  const previousRun = useRef(run)
  useEffect(() => {
    const previous = previousRun.current
    previousRun.current = run
    const isNew = previous === run || previous.loader !== run.loader
    const isUnmuted = previous.muted.some(topic => !run.muted.includes(topic))
    if (run.loader === null || !(run.isLive || isNew || isUnmuted)) return undefined
    const abort = new AbortController()
    // Rows that were listed before must be found again, however many records have arrived.
    const isLimited = !isNew || (run.isLive && !previous.isLive)
    void run.loader
      .searchBacklog({ isLimited, muted: run.muted }, abort.signal)
      .then(() => !abort.signal.aborted && setFinishedRun(run))
    return () => abort.abort()
  }, [run])
  return finishedRun === run
}

interface ViewingInput {
  readonly loader: OpenEndLoader | null
  readonly isLive: boolean
  readonly isInspecting: boolean
}

/** Selecting a row stops following the newest one. If the list is full as well, it pauses, so that this row is not dropped. */
function useViewing(received: OpenEnd, { loader, isLive, isInspecting }: ViewingInput) {
  const initial = { loader, isLive, atPause: null as OpenEnd | null, atSelection: isInspecting ? received : null }
  const [stored, setView] = useState(initial)
  const isCurrent = stored.loader === loader && stored.isLive === isLive
  if (!isCurrent) setView(initial)
  const view = isCurrent ? stored : initial
  const atSelection = isInspecting ? view.atSelection : null
  const [lastShown, setLastShown] = useState(received)
  const isDropping = atSelection !== null && view.atPause === null && received.firstIndex > atSelection.firstIndex
  const atPause = isDropping ? lastShown : view.atPause
  if (isDropping) setView({ ...view, atPause })
  else if (atPause === null && lastShown !== received) setLastShown(received)
  const onScreen = atPause ?? received
  const following: Following = {
    isFollowing: atSelection === null && atPause === null,
    newCount: atSelection === null ? 0 : onScreen.tailedTotal - atSelection.tailedTotal,
    leave: () => setView({ ...view, atSelection: atSelection ?? onScreen }),
    comeBack: () => setView({ ...view, atSelection: null }),
  }
  const setPaused = (isPaused: boolean) =>
    setView({ ...view, atPause: isPaused ? onScreen : null, atSelection: isPaused ? atSelection : null })
  return { onScreen, isPaused: atPause !== null, setPaused, following }
}

function toWatchRequest(context: ListContext, filter: ScanFilter | null): WatchRequest | null {
  if ('topics' in context) return null
  const { connection, topic, isolation, keyDecoder, valueDecoder, partitions } = context
  const selection = { topic, isolation, keyDecoder, valueDecoder, partitions: partitions && [...partitions], filter }
  return { connection, condition: { kind: 'match', ...selection } }
}
