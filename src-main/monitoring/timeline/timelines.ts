// Keeps a timeline of events for each connection in use. The events come from:
// - a remote cluster: polling (see `startSamplerSources`);
// - the local cluster: its metadata log and the events that its brokers log;
// - an opened log directory: its metadata log alone.
// A "span" is the name of an ongoing event, such as "The cluster was off". An `EventEnd` with that name ends the event.
import { join } from 'node:path'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { openDayFiles } from './day-files.ts'
import { EventStore } from './event-store.ts'
import { startSamplerSources, type SampledCluster, type TimelineSources } from './sampler-sources.ts'
import { openTimeline, type Timeline, type TimelineView } from './timeline.ts'
import type { TimelineEvent } from '../../contract/views/timeline.ts'
import { eventsInWindow } from './events-in-window.ts'
import { type MetadataTail, tailMetadataLog } from './metadata-tail.ts'
import { createEventCombiner } from './similar-events.ts'
import { brokerDirectory } from '../../local-cluster/cluster-shape.ts'
import { createBrokerEventReader, clusterOffSpan, faultSpanPrefix } from './from-broker-events.ts'
import { fromReset } from './group-events.ts'
import { fencedSpan } from './from-metadata.ts'
import { newEvent, type EventEnd, type ReportedEvent } from './reported-event.ts'
import type { Timers } from '../../../broker-core/kafka/env/clock.ts'
import { inBackground, repeatEvery } from '../../base/scheduling/time.ts'

/** The interval for polling sources and flushing events. */
const pollIntervalMs = 1_000
const storageIsFull = 'Today’s events have reached their size limit, so only warnings and errors are being stored.'

export interface TimelinesOptions {
  readonly folderOf: (connection: string) => string
  /** Undefined for all but the local cluster. */
  readonly hostOf: (connection: string) => ClusterHost | undefined
  /** The metadata log of an opened directory; undefined for clusters. */
  readonly metadataLogOf: (connection: string) => string | undefined
  readonly nowMs: () => number
  readonly timers: Timers
  readonly reportProblem: (problem: string) => void
}

/** The timelines of the connections that are in use. */
export interface Timelines {
  /** Starts collecting a cluster's events, until its sampler stops. */
  begin(connection: string, cluster: SampledCluster): void
  of(connection: string): TimelineView | undefined
  /** Called when the app exits, which also stops the local cluster. */
  close(): void
}

export function createTimelines(options: TimelinesOptions): Timelines {
  const { hostOf, metadataLogOf, nowMs } = options
  const views = new Map<string, TimelineView>()
  /** The timelines that still collect events. An opened directory has none. */
  const collectingTimelines = new Map<string, Timeline>()
  return {
    begin(connection, cluster) {
      const metadataLog = metadataLogOf(connection)
      const { timeline, view } =
        metadataLog === undefined
          ? startCollecting(connection, cluster, options)
          : { timeline: undefined, view: createDirectoryTimeline(metadataLog, nowMs) }
      views.set(connection, view)
      if (timeline !== undefined) collectingTimelines.set(connection, timeline)
      cluster.sampler.stopped.addEventListener('abort', () => {
        timeline?.close()
        // A newer timeline may have replaced this one.
        if (views.get(connection) !== view) return
        views.delete(connection)
        collectingTimelines.delete(connection)
      })
    },
    of: connection => views.get(connection),
    close() {
      for (const [connection, timeline] of collectingTimelines)
        if (hostOf(connection) !== undefined) timeline.add(...endAllFaults(timeline, nowMs()), reportClusterOff(nowMs()))
    },
  }
}

/** Stores what the sources of a cluster report, until its sampler stops. */
function startCollecting(connection: string, cluster: SampledCluster, options: TimelinesOptions) {
  const { folderOf, hostOf, nowMs, timers, reportProblem } = options
  const host = hostOf(connection)
  const store = new EventStore(openDayFiles(folderOf(connection), reportProblem), nowMs)
  const timeline = openTimeline({ store, nowMs, after: (delayMs, work) => void timers.after(delayMs, work, inBackground) })
  const { stopped } = cluster.sampler
  const sources: TimelineSources =
    host === undefined
      ? startSamplerSources(timeline, cluster, nowMs)
      : { read: startLocalSources(timeline, host, stopped, nowMs), listGaps: () => [] }
  void followResets(timeline, cluster)
  const stopReading = repeatEvery(timers, pollIntervalMs, () => {
    sources.read()
    timeline.flush()
  })
  stopped.addEventListener('abort', stopReading)
  const view: TimelineView = {
    window: request => timeline.window(request),
    follow: (filter, signal) => timeline.follow(filter, signal),
    listGaps: () => [...sources.listGaps(), ...(store.isFull ? [storageIsFull] : [])],
  }
  return { timeline, view }
}

async function followResets(timeline: Timeline, { sampler }: SampledCluster): Promise<void> {
  for await (const reset of sampler.resets.read(sampler.stopped)) timeline.add(fromReset(reset))
}

/** The timeline of an opened directory: its whole metadata log, read on demand. */
function createDirectoryTimeline(metadataLog: string, nowMs: () => number): TimelineView {
  const tail = tailMetadataLog([metadataLog], 0)
  const events = new Map<number, TimelineEvent>()
  // These events are never written to disk, so no size limit applies.
  const isStorageTight = false
  let id = 0
  const combiner = createEventCombiner(event => ({ id: ++id, ...event }))
  return {
    window(request) {
      // A directory has no live brokers that could end an event, so each event is shown as a single moment.
      const reports = (tail.read()?.reports ?? []).flatMap(it => ('event' in it ? it : []))
      const instantReports = reports.map(it => ({ ...it, event: { ...it.event, isOpen: false } }))
      for (const event of combiner.take(instantReports, isStorageTight)) events.set(event.id, event)
      const oldestMs = [...events.values()].reduce((oldest, it) => Math.min(oldest, it.atMs), Infinity)
      const eventWindow = eventsInWindow(events.values(), request)
      return Promise.resolve({ asOfMs: nowMs(), ...eventWindow, oldestMs: events.size === 0 ? null : oldestMs })
    },
    listGaps: () => [],
    async *follow() {
      // An opened directory has no new events to follow.
    },
  }
}

/** How long after its start the cluster counts as settled. Unhealthy partitions get more time to catch up. */
const settleMs = { whenHealthy: 2_000, whenUnhealthy: 30_000 }

/** How many broker events have been consumed, including by earlier timelines in this process. */
const consumedEventCounts = new WeakMap<ClusterHost['log']['events'], number>()

/**
 * Feeds the local cluster's timeline. Elections, ISR changes, topics and configs come from the metadata log, and the rest from the
 * brokers' log events. Both are exact and complete, so the sampler is not needed. Returns a function that reads the metadata log.
 */
function startLocalSources(timeline: Timeline, host: ClusterHost, stopped: AbortSignal, nowMs: () => number): () => void {
  const { events } = host.log
  const isFirstSinceAppStart = !consumedEventCounts.has(events)
  // The timeline's `position` is how far it has read the metadata log.
  const hasRunBefore = timeline.position !== undefined
  // A clean exit leaves an ongoing event that says that the cluster is off.
  const hasCrashed = isFirstSinceAppStart && hasRunBefore && !timeline.isOngoing(clusterOffSpan)
  if (hasCrashed) {
    const restartedMs = events.items[0]?.atMs ?? host.view.value.brokers[0]?.startedAtMs ?? 0
    timeline.add(reportStartAfterCrash(restartedMs))
  }
  if (isFirstSinceAppStart) timeline.add(...endAllFaults(timeline, nowMs()))
  void followBrokers(timeline, events, stopped)
  const settleTracker = createSettleTracker(host)
  let tail: MetadataTail | undefined
  return () => {
    const { clusterId } = host.shape
    const storedPosition = timeline.position
    tail ??= tailMetadataLog(listVoterLogs(host), storedPosition?.cluster === clusterId ? storedPosition.offset : 0)
    try {
      const hasSettled = settleTracker.hasSettled()
      const logged = tail.read()
      if (logged !== undefined) {
        // `isUndone` marks the events that every partition goes through when the whole cluster restarts.
        const isPartOfRestart = (it: ReportedEvent | EventEnd) => !hasSettled && 'event' in it && it.isUndone === true
        const reports = logged.reports.filter(it => !isFencingOfStoppedBroker(it, host) && !isPartOfRestart(it))
        timeline.addLogged(reports, { cluster: clusterId, offset: logged.offset })
      }
      const { unhealthyPartitions } = tail
      for (const report of settleTracker.check(nowMs(), () => unhealthyPartitions(nowMs()))) timeline.add(report)
    } catch {
      // The log is being created, replaced or deleted. The next read tries again from the stored position.
      tail = undefined
    }
  }
}

/**
 * Tracks whether the cluster has settled since its start. When all brokers restart, every partition loses its leader and in-sync replicas
 * and gets them back. Those changes are not reported. Only partitions that are still unhealthy after a grace period are.
 */
function createSettleTracker(host: ClusterHost) {
  let runningSinceMs: number | undefined
  let hasSettled = false
  return {
    /** Also resets the tracker if no broker is running. */
    hasSettled(): boolean {
      const isRunning = host.view.value.brokers.some(broker => broker.state === 'running')
      if (!isRunning) {
        runningSinceMs = undefined
        hasSettled = false
      }
      return hasSettled
    },
    /** Called after each read. Reports the unhealthy partitions once the grace period is over. */
    check(nowMs: number, unhealthyPartitions: () => readonly ReportedEvent[] | undefined): readonly ReportedEvent[] {
      if (this.hasSettled() || host.view.value.state !== 'running') return []
      runningSinceMs ??= nowMs
      const unhealthy = unhealthyPartitions()
      if (unhealthy === undefined) return []
      const graceMs = unhealthy.length === 0 ? settleMs.whenHealthy : settleMs.whenUnhealthy
      if (nowMs - runningSinceMs < graceMs) return []
      hasSettled = true
      return unhealthy
    },
  }
}

async function followBrokers(timeline: Timeline, events: ClusterHost['log']['events'], stopped: AbortSignal): Promise<void> {
  const toReports = createBrokerEventReader()
  // `events` keeps only its newest `items`, while `pushed` counts all. A first reader starts at the oldest one that is kept.
  let count = consumedEventCounts.get(events) ?? Math.max(0, events.pushed - events.items.length)
  for await (const event of events.read(stopped, count)) {
    count += 1
    consumedEventCounts.set(events, count)
    timeline.add(...toReports(event))
  }
}

/** Ends the events of all faults, since no fault outlives the app. */
const endAllFaults = (timeline: Timeline, atMs: number): EventEnd[] =>
  timeline
    .spans()
    .filter(span => span.startsWith(faultSpanPrefix))
    .map(span => ({ finished: span, atMs }))

/** Reports that the app was closed, and all brokers with it. */
function reportClusterOff(atMs: number): ReportedEvent {
  const eventFields = { atMs, isOpen: true, reason: 'Brokerbench was closed' }
  return { event: newEvent('cluster', 'The cluster was off', eventFields), similar: similarRestarts, span: clusterOffSpan }
}

function reportStartAfterCrash(atMs: number): ReportedEvent {
  const eventFields = { atMs, level: 'warning', reason: 'Brokerbench had exited without stopping its brokers' } as const
  return {
    event: newEvent('cluster', 'The cluster started again', eventFields),
    similar: { ...similarRestarts, key: 'started again' },
  }
}

/** How repeated restarts are combined into one event. An ongoing event is never combined, so it needs no key. */
const similarRestarts = { key: '', text: (count: number) => `The cluster started again ${count} times` }

const listVoterLogs = ({ shape }: ClusterHost): string[] =>
  shape.ports.map((_, index) => join(brokerDirectory(shape.dataDirectory, index + 1), '__cluster_metadata-0'))

/** A broker that is not running gets fenced too. That needs no event, because its stop was reported with the reason. */
function isFencingOfStoppedBroker(report: ReportedEvent | EventEnd, host: ClusterHost): boolean {
  if (!('event' in report) || report.span === undefined) return false
  const { brokerId, atMs } = report.event
  if (brokerId === null || report.span !== fencedSpan(brokerId)) return false
  const broker = host.view.value.brokers.find(it => it.brokerId === brokerId)
  return broker?.state !== 'running' || (broker.startedAtMs ?? 0) > atMs
}
