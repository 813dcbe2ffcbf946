// Produces the timeline events of the local cluster. Elections, ISR changes, topics and configs come from the metadata log, and the rest
// from the brokers' log events. Both are exact and complete, so the cluster need not be polled.
// The timeline takes reports. A report either adds an event, or ends an ongoing event, such as an injected fault. For that, an ongoing
// event has an id, which is called its `span`: for example, `cluster off`.
// `host` runs the local brokers. `host.view.value` is their current state, and `host.shape` has the cluster's id, ports and directory.
import { join } from 'node:path'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { brokerDirectory } from '../../local-cluster/cluster-shape.ts'
import { clusterOffSpan, createBrokerEventReader, faultSpanPrefix } from './from-broker-events.ts'
import { fencedSpan } from './from-metadata.ts'
import { type MetadataTail, tailMetadataLog } from './metadata-tail.ts'
import { type EventEnd, neverCombined, newEvent, type ReportedEvent, type TimelineReport, isEventEnd } from './reported-event.ts'
import type { Timeline } from './timeline.ts'

/** After a start, routine elections and ISR changes are not reported for this long. Then the cluster counts as settled. */
const settleMs = { whenHealthy: 2_000, whenUnhealthy: 30_000 }

/** How many broker events have been consumed, including by earlier timelines in this process. */
const consumedEventCounts = new WeakMap<ClusterHost['log']['events'], number>()

/** Starts following the brokers' log events. Returns a function that reads the metadata log, which the caller must call regularly. */
export function startLocalSources(timeline: Timeline, host: ClusterHost, stopped: AbortSignal, nowMs: () => number): () => void {
  const { events } = host.log
  const isFirstSinceAppStart = !consumedEventCounts.has(events)
  if (isFirstSinceAppStart) concludePreviousRun(timeline, host, nowMs)
  void followBrokers(timeline, events, stopped)
  return createMetadataPoll(timeline, host, nowMs)
}

/** Reports that the app is closing, which stops all brokers. */
export function reportShutdown(timeline: Timeline, nowMs: () => number): void {
  timeline.add(...endAllFaults(timeline, nowMs()), reportClusterOff(nowMs()))
}

/** Reports a crash of the app's previous run, if there was one, and ends the events of the faults that the user had injected in it. */
function concludePreviousRun(timeline: Timeline, host: ClusterHost, nowMs: () => number): void {
  // `position` is how far the metadata log has been read. It is kept across runs of the app.
  const hasRunBefore = timeline.position !== undefined
  // A clean exit leaves an ongoing event that says that the cluster is off.
  const hasCrashed = hasRunBefore && !timeline.isOngoing(clusterOffSpan)
  if (hasCrashed) {
    // The first log event of this run dates the restart best.
    const restartedMs = host.log.events.items[0]?.atMs ?? host.view.value.brokers[0]?.startedAtMs ?? 0
    timeline.add(reportStartAfterCrash(restartedMs))
  }
  timeline.add(...endAllFaults(timeline, nowMs()))
}

function createMetadataPoll(timeline: Timeline, host: ClusterHost, nowMs: () => number): () => void {
  const settleTracker = new SettleTracker(host)
  // Reads the metadata log. Each `read` returns the reports for the records that were appended since the last one.
  let tail: MetadataTail | undefined
  return () => {
    const { clusterId } = host.shape
    // A stored position is useless if the cluster has been replaced since.
    const resumeOffset = timeline.position?.cluster === clusterId ? timeline.position.offset : 0
    tail ??= tailMetadataLog(listVoterLogs(host), resumeOffset)
    try {
      // Until the cluster has settled, the routine changes of a restart are filtered out.
      settleTracker.resetIfClusterIsDown()
      const { hasSettled } = settleTracker
      const changes = tail.read()
      if (changes !== undefined) {
        const reports = changes.reports.filter(it => isWorthReporting(it, host, hasSettled))
        timeline.addLogged(reports, { cluster: clusterId, offset: changes.offset })
      }
      // When it settles, the partitions that have not recovered are reported, because their changes were among those filtered out.
      const { unhealthyPartitions: reportUnhealthyPartitions } = tail
      const unhealthyReports = settleTracker.settleIfDue(nowMs(), () => reportUnhealthyPartitions(nowMs()))
      for (const report of unhealthyReports) timeline.add(report)
    } catch {
      // The log is being created, replaced or deleted. The next read tries again from the stored position.
      tail = undefined
    }
  }
}

function isWorthReporting(report: TimelineReport, host: ClusterHost, hasClusterSettled: boolean): boolean {
  if (isFencingOfStoppedBroker(report, host)) return false
  const isRoutineInRestart = !isEventEnd(report) && report.isRoutineInRestart === true
  return hasClusterSettled || !isRoutineInRestart
}

/**
 * Tracks whether the cluster has settled since its start. When all brokers restart, every partition loses its leader and in-sync replicas
 * and gets them back. Those changes are not reported. Only partitions that are still unhealthy after a grace period are.
 */
class SettleTracker {
  hasSettled = false
  #runningSinceMs: number | undefined
  readonly #host: ClusterHost

  constructor(host: ClusterHost) {
    this.#host = host
  }

  resetIfClusterIsDown(): void {
    if (this.#host.view.value.brokers.some(broker => broker.state === 'running')) return
    this.#runningSinceMs = undefined
    this.hasSettled = false
  }

  /** At the end of the grace period, marks the cluster as settled and returns the reports of its unhealthy partitions. */
  settleIfDue(nowMs: number, listUnhealthy: () => readonly ReportedEvent[] | undefined): readonly ReportedEvent[] {
    this.resetIfClusterIsDown()
    if (this.hasSettled || this.#host.view.value.state !== 'running') return []
    this.#runningSinceMs ??= nowMs
    const unhealthy = listUnhealthy()
    // The list is undefined until the metadata log has been read.
    if (unhealthy === undefined) return []
    const graceMs = unhealthy.length === 0 ? settleMs.whenHealthy : settleMs.whenUnhealthy
    if (nowMs - this.#runningSinceMs < graceMs) return []
    this.hasSettled = true
    return unhealthy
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
    .listOngoingSpans()
    .filter(span => span.startsWith(faultSpanPrefix))
    .map(span => ({ endedSpan: span, atMs }))

/** Reports that the app was closed, and all brokers with it. The event is ongoing (`isOpen`) until the cluster is running again. */
function reportClusterOff(atMs: number): ReportedEvent {
  const eventFields = { atMs, isOpen: true, reason: 'Brokerbench was closed' }
  return { event: newEvent('cluster', 'The cluster was off', eventFields), similar: neverCombined, span: clusterOffSpan }
}

function reportStartAfterCrash(atMs: number): ReportedEvent {
  const eventFields = { atMs, level: 'warning', reason: 'Brokerbench had exited without stopping its brokers' } as const
  return {
    event: newEvent('cluster', 'The cluster started again', eventFields),
    // The timeline combines a burst of these events into one, with this text.
    similar: { key: 'started again', text: count => `The cluster started again ${count} times` },
  }
}

/** Every local broker is also a KRaft voter, and has a copy of the metadata log. Broker ids start at 1. */
const listVoterLogs = ({ shape }: ClusterHost): string[] =>
  shape.ports.map((_, index) => join(brokerDirectory(shape.dataDirectory, index + 1), '__cluster_metadata-0'))

/** A broker that is not running gets fenced too. That needs no event, because its stop was reported with the reason. */
function isFencingOfStoppedBroker(report: TimelineReport, host: ClusterHost): boolean {
  if (isEventEnd(report) || report.span === undefined) return false
  const { brokerId, atMs } = report.event
  if (brokerId === null || report.span !== fencedSpan(brokerId)) return false
  const broker = host.view.value.brokers.find(it => it.brokerId === brokerId)
  if (broker?.state !== 'running') return true
  const hasRestartedSince = (broker.startedAtMs ?? 0) > atMs
  return hasRestartedSince
}
