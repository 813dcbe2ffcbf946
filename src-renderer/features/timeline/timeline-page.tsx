// The Timeline page. It draws a cluster's events on a time axis that the user can pan and zoom, with a track for each kind of event.
// Below the axis are a list of the visible events, and a card with the details of the selected ones.
import { useCallback, useEffect, useMemo, useState, startTransition } from 'react'
import { useStore } from 'zustand'
import { dayMs } from '../../../src-main/shared/time/time-units.ts'
import type { BrokerView } from '../../../src-main/contract/views/cluster.ts'
import type { TimelineEvent } from '../../../src-main/contract/views/timeline.ts'
import { useCall } from '../../bridge/use-call.ts'
import type { TimeRange } from '../../charts/series.ts'
import { useConnection } from '../../common/cluster/connections.ts'
import { openPage } from '../../navigation/tabs.ts'
import type { TimelineChoice, TimelineFilter } from '../../navigation/timeline-route.ts'
import type { AxisView } from '../../timeline/axis-view.ts'
import { eventEndMs } from '../../timeline/event-list.ts'
import type { TrackMark } from '../../timeline/track-marks.ts'
import { useAxisView } from '../../timeline/use-axis-canvas.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { formatDuration } from '../../../src-main/shared/text/numbers.ts'
import { useScreenKeys } from '../../widgets/input/keys.ts'
import { Bar, Page } from '../../widgets/layout/layout.tsx'
import { Banner, EmptyState, FailureState, Skeleton, StaleBanner, useNow } from '../../widgets/display/states.tsx'
import { StableHeight } from '../../widgets/layout/stable-height.tsx'
import { EventCard } from './event-card.tsx'
import { EventList } from './event-list.tsx'
import { FilterBar } from './filter-bar.tsx'
import { OverviewStrip } from './overview-strip.tsx'
import { RangeBar } from './range-bar.tsx'
import { TimelineStage } from './stage.tsx'
import { isOnlyTrack, buildTracks, type Track } from './stage-layout.ts'
import { texts } from './texts.ts'
import styles from './timeline.module.css'
import { describePeriod } from './period-headline.ts'
import { useLag } from './lag-points.ts'
import { useStoredEvents, type StoredEvents } from './use-stored-events.ts'
import { useDiagnosis } from '../../common/monitoring/diagnosis.ts'
import { PageHead } from '../../common/monitoring/headline.tsx'
import type { Sentence } from '../../common/monitoring/sentence.ts'
import { FindingLink } from '../../navigation/finding-link.tsx'

const initialSpanMs = 3_600_000
/** How much time to show on either side of a linked moment. */
const linkMarginMs = 60_000
const refreshMs = 5_000
const noFilter: TimelineFilter = {}
const noBrokers: readonly BrokerView[] = []

export interface TimelinePageProps extends TimelineChoice {
  readonly connection: string
}

/** Shows everything that happened in a cluster on one time axis. `filter` and `atMs`, a moment to scroll to, come from the URL. */
export function TimelinePage({ connection, filter = noFilter, atMs }: TimelinePageProps) {
  // `view` holds and changes the visible period, which may move on every frame. `range` is a debounced copy of that period.
  const view = useAxisView(initialSpanMs)
  const range = useSettledRange(view)
  const connectionKind = useConnection(connection)?.kind
  // An opened log directory gets no new events, so its timeline ends in the past.
  const endsInPast = connectionKind === 'directory'
  // `stored` loads the events that the app has recorded for this cluster. `loadedPeriod` is undefined until the first response.
  const stored = useStoredEvents(connection, filter, { range, isPast: endsInPast })
  const cluster = useCall('cluster.overview', { connection }, { refreshMs })
  const { period: loadedPeriod, failure, reload } = stored
  const gapNotes = useCall('timeline.gaps', { connection }, { refreshMs }).data ?? []
  // The notes below the timeline say which events may be missing or imprecise.
  const notes: string[] = []
  // The events of a cluster that this app does not run (`foreign`) are known only from polling.
  if (connectionKind === 'foreign') notes.push(texts.foreign)
  notes.push(...gapNotes)
  // An event that summarizes many others may not list all their topics or groups, so it is uncertain whether it matches the filter.
  const uncertainCount = loadedPeriod?.response.uncertain
  if (uncertainCount !== undefined) notes.push(texts.uncertain(uncertainCount))
  const setFilter = (next: TimelineFilter) => openPage({ kind: 'timeline', connection, filter: next })
  return (
    <Page label={texts.title}>
      <Bar isOpen>
        <FilterBar connection={connection} brokers={cluster.data?.brokers ?? noBrokers} filter={filter} onFilter={setFilter} />
        {stored.items.length > 0 && <RangeBar view={view} isPast={endsInPast} />}
      </Bar>
      {cluster.failure !== undefined && <Banner tone="warn">{texts.unreachable(cluster.failure.message)}</Banner>}
      {loadedPeriod === undefined && failure === undefined && <Skeleton lines={10} />}
      {loadedPeriod === undefined && failure !== undefined && <FailureState failure={failure} onRetry={() => void reload()} />}
      {loadedPeriod !== undefined && failure !== undefined && (
        <StaleBanner asOfMs={stored.asOfMs} failure={failure} onRetry={() => void reload()} />
      )}
      {loadedPeriod !== undefined && (
        <TimelineBody
          connection={connection}
          view={view}
          range={range}
          stored={stored}
          endsInPast={endsInPast}
          filter={filter}
          setFilter={setFilter}
          atMs={atMs}
        />
      )}
      {notes.length > 0 && <p className={styles.note}>{notes.join(' ')}</p>}
    </Page>
  )
}

interface TimelineBodyProps {
  readonly connection: string
  readonly view: AxisView
  readonly range: TimeRange
  readonly stored: StoredEvents
  readonly endsInPast: boolean
  readonly filter: TimelineFilter
  readonly setFilter: (filter: TimelineFilter) => void
  readonly atMs: number | undefined
}

function TimelineBody({ connection, view, range, stored, endsInPast, filter, setFilter, atMs }: TimelineBodyProps) {
  // Only the newest events are loaded at first. The axis draws `items`: the loaded events, and counts of the others.
  const { events, items, whole: historyRange, oldestMs } = stored
  const tracks = useMemo(() => buildTracks(items), [items])
  const lag = useLag(connection, filter.group ?? null, range)
  const periodHeadline = useMemo(() => describePeriod(items, range, lag.points), [items, range, lag.points])
  const [selectedIds, setSelectedIds] = useState<ReadonlySet<number>>(new Set())
  const selected = useMemo(() => events.filter(({ id }) => selectedIds.has(id)), [events, selectedIds])
  const [firstSelected, ...otherSelected] = selected
  const select = useCallback((chosen: readonly TimelineEvent[]) => setSelectedIds(new Set(chosen.map(({ id }) => id))), [])
  useLinkedMoment(view, events, atMs, select)
  useStoredPeriod(view, historyRange, endsInPast)
  const clearSelection = () => select([])
  useEscapeKey(view, selected.length > 0, clearSelection)
  // One symbol on a track can stand for several items. If none of them is loaded yet, zooming in on them loads them.
  const selectTrackSymbol = (symbol: TrackMark | null) => {
    const loadedEvents = symbol?.items.flatMap(({ event }) => event ?? []) ?? []
    if (symbol !== null && loadedEvents.length === 0) view.show(fitPeriod(symbol.items))
    select(loadedEvents)
  }
  const selectAndReveal = (chosen: readonly TimelineEvent[]) => {
    select(chosen)
    const first = chosen[0]
    if (first !== undefined && (first.atMs < range.fromMs || first.atMs > range.toMs)) view.show(centerOn(first.atMs, range))
  }
  const selectNeighbor = (direction: 1 | -1) => {
    // Without a selection, either direction selects the last event.
    const selectedIndex = firstSelected === undefined ? events.length : events.indexOf(firstSelected)
    const nextIndex = Math.max(0, Math.min(events.length - 1, selectedIndex + direction))
    selectAndReveal(events.slice(nextIndex, nextIndex + 1))
  }
  if (items.length === 0) return <NoEvents isFiltered={Object.keys(filter).length > 0} onShowAll={() => setFilter(noFilter)} />
  return (
    <>
      <StableHeight>
        <TimelineHead connection={connection} view={view} periodHeadline={periodHeadline} filter={filter} />
      </StableHeight>
      <TimelineStage
        view={view}
        tracks={tracks}
        lag={lag}
        oldestMs={oldestMs}
        selected={selected}
        onSelect={selectTrackSymbol}
        onStep={selectNeighbor}
        kinds={filter.kinds ?? null}
        onTrack={track => setFilter(toggleTrack(filter, track))}
      />
      <div className={styles.time}>
        <span className="faint">{texts.sentence.stored(stored.total)}</span>
        <OverviewStrip view={view} items={items} whole={historyRange} />
      </div>
      <MarkedPeriod view={view} />
      <div className={styles.below}>
        <VisibleEvents view={view} events={events} range={range} selected={selected} onSelect={event => select([event])} />
        {firstSelected !== undefined && (
          <EventCard
            connection={connection}
            events={events}
            lag={lag.points}
            selected={[firstSelected, ...otherSelected]}
            onSelect={selectAndReveal}
            onShow={() => view.show(fitPeriod(selected))}
            onClose={clearSelection}
          />
        )}
      </div>
    </>
  )
}

/** Escape clears the selected events. If there are none, it clears the period that the user has marked on the axis. */
function useEscapeKey(view: AxisView, hasSelection: boolean, clearSelection: () => void): void {
  const unmarkPeriod = () => view.mark(null)
  useScreenKeys([{ key: 'Escape', label: texts.event.close, run: () => (hasSelection ? clearSelection() : unmarkPeriod()) }])
}

/** Limits the filter to the track's kinds of events, or removes that limit if it is already set. */
function toggleTrack({ kinds, ...otherFilters }: TimelineFilter, track: Track): TimelineFilter {
  return isOnlyTrack(track, kinds) ? otherFilters : { ...otherFilters, kinds: track.kinds }
}

interface TimelineHeadProps {
  readonly connection: string
  readonly view: AxisView
  /** The headline for the visible period. */
  readonly periodHeadline: Sentence
  readonly filter: TimelineFilter
}

/**
 * Normally shows the headline of the visible period. While the axis is live (it follows the present) and has no filter, the cluster's
 * current state comes first, so that past events are not mistaken for it.
 * A headline has a `main` sentence and the `rest`, with details.
 */
function TimelineHead({ connection, view, periodHeadline, filter }: TimelineHeadProps) {
  const isLive = useStore(view.store, state => state.isLive)
  const showsWholeCluster = useConnection(connection)?.kind !== 'directory' && Object.values(filter).every(it => it === undefined)
  // The verdict is the headline of the Overview page. It names the worst current `finding`, if there is one.
  const verdict = useDiagnosis(connection)?.verdict ?? null
  const showsCurrentState = isLive && showsWholeCluster && verdict !== null
  if (!showsCurrentState) return <PageHead {...periodHeadline} isOneLine />
  const { tone, main, rest, finding } = verdict
  if (finding === null) {
    const prefix = periodHeadline.tone === 'warn' ? 'Earlier: ' : ''
    const periodText = `${prefix}${periodHeadline.main} ${periodHeadline.rest}`.trim()
    return <PageHead tone={tone} main={main} rest={periodText} isOneLine />
  }
  return (
    <PageHead tone={tone} main={main} rest="" note={rest} isOneLine>
      <FindingLink connection={connection} about={finding.about} isButton />
    </PageHead>
  )
}

/** Tells the axis which period has events. At first, it shows that whole period if it is short or comes from a log directory. */
function useStoredPeriod(view: AxisView, historyRange: TimeRange, endsInPast: boolean): void {
  const [isFirst, setFirst] = useState(true)
  useEffect(() => {
    view.setStored(historyRange, endsInPast)
    const isShort = historyRange.toMs - historyRange.fromMs < initialSpanMs
    if (isFirst && (endsInPast || isShort)) {
      view.showAll()
      // `showAll` starts an animated zoom, and `arrive` jumps to its end.
      view.arrive()
    }
    setFirst(false)
  }, [view, historyRange, endsInPast, isFirst])
}

/** Returns a period of the same length, centered on `atMs`. */
const centerOn = (atMs: number, { fromMs, toMs }: TimeRange): TimeRange => ({
  fromMs: atMs - (toMs - fromMs) / 2,
  toMs: atMs + (toMs - fromMs) / 2,
})

const singleMomentMarginMs = 5_000
const marginMinMs = 2

/** Returns a period that fits these events tightly, so that they are drawn separately if possible. */
function fitPeriod(events: readonly { readonly atMs: number }[]): TimeRange {
  const times = events.map(({ atMs }) => atMs)
  const firstMs = Math.min(...times)
  const lastMs = Math.max(...times)
  const marginMs = lastMs === firstMs ? singleMomentMarginMs : Math.max(marginMinMs, (lastMs - firstMs) / 4)
  return { fromMs: firstMs - marginMs, toMs: lastMs + marginMs }
}

/** Scrolls to the moment in the URL, and selects the nearest event. */
function useLinkedMoment(
  view: AxisView,
  events: readonly TimelineEvent[],
  atMs: number | undefined,
  select: (events: readonly TimelineEvent[]) => void,
): void {
  const [shownMs, setShownMs] = useState<number | undefined>(undefined)
  useEffect(() => {
    if (atMs === undefined || atMs === shownMs || events.length === 0) return
    setShownMs(atMs)
    const nearest = events.reduce((best, event) => (Math.abs(event.atMs - atMs) < Math.abs(best.atMs - atMs) ? event : best))
    select([nearest])
    view.show({ fromMs: atMs - linkMarginMs, toMs: atMs + linkMarginMs })
  }, [view, events, atMs, shownMs, select])
}

const NoEvents = ({ isFiltered, onShowAll }: { readonly isFiltered: boolean; readonly onShowAll: () => void }) =>
  isFiltered ? (
    <EmptyState title={texts.empty.filtered} actions={<Button onClick={onShowAll}>{texts.empty.showAll}</Button>} />
  ) : (
    <EmptyState title={texts.empty.title}>{texts.empty.detail}</EmptyState>
  )

/** Shows the period that the user has marked, with its actions. */
function MarkedPeriod({ view }: { readonly view: AxisView }) {
  const marked = useStore(view.store, state => state.marked)
  if (marked === null) return null
  return (
    <div className={styles.marked}>
      <span>{texts.list.period(formatDuration(marked.toMs - marked.fromMs))}</span>
      <Button
        onClick={() => {
          view.show(marked)
          view.mark(null)
        }}
      >
        {texts.range.zoomToMarked}
      </Button>
      <Button tone="quiet" onClick={() => view.mark(null)}>
        {texts.range.unmark}
      </Button>
    </div>
  )
}

interface VisibleEventsProps {
  readonly view: AxisView
  readonly events: readonly TimelineEvent[]
  readonly range: TimeRange
  readonly selected: readonly TimelineEvent[]
  readonly onSelect: (event: TimelineEvent) => void
}

/** Lists the events in the marked period, or else in the visible one. */
function VisibleEvents({ view, events, range, selected, onSelect }: VisibleEventsProps) {
  const marked = useStore(view.store, state => state.marked)
  const { fromMs, toMs } = marked ?? range
  const nowMs = useNow(refreshMs)
  const visible = useMemo(() => events.filter(event => event.atMs <= toMs && eventEndMs(event) >= fromMs), [events, fromMs, toMs])
  return (
    <EventList
      events={visible}
      selected={selected}
      onSelect={onSelect}
      withDate={toMs - fromMs > dayMs || nowMs - fromMs > dayMs}
      isNarrow={selected.length > 0}
    />
  )
}

const debounceMs = 140
const updateIntervalMaxMs = 1_000

/** Debounces the visible period, but updates at least once a second while it moves. For work that is too slow for every frame. */
function useSettledRange(view: AxisView): TimeRange {
  const [range, setRange] = useState(() => view.store.getState().range)
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined
    let lastUpdateMs = performance.now()
    const settle = () => {
      lastUpdateMs = performance.now()
      // Rendering a new range takes longer than a frame. As a transition, React can interrupt it to paint.
      startTransition(() => setRange(view.store.getState().range))
    }
    const unsubscribe = view.store.subscribe(() => {
      clearTimeout(timer)
      const untilUpdateIsDueMs = Math.max(0, lastUpdateMs + updateIntervalMaxMs - performance.now())
      timer = setTimeout(settle, Math.min(debounceMs, untilUpdateIsDueMs))
    })
    return () => {
      unsubscribe()
      clearTimeout(timer)
    }
  }, [view])
  return range
}
