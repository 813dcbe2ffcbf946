// Keeps bursts from flooding the cluster's timeline: 1,200 elections become one event, "1,200 partitions have a new leader".
// A report is an event together with its `CombineRule` (in `similar`): a key that similar events share, and the text for their combined
// event. A burst is a series of events with the same key. They stay separate until there are too many within a minute.
// Events are combined first by their own rule. If too many of one kind remain, such as topic changes, those are combined too.
import { plural } from '../../shared/text/numbers.ts'
import type { TimelineEvent, TimelineKind } from '../../contract/views/timeline.ts'
import { eventTopicsMax, neverCombined, type ReportedEvent, type NewEvent, type CombineRule } from './reported-event.ts'

/** Up to this many similar events within a minute stay separate. */
const similarMax = 4
/** Up to this many events of one kind within a minute stay separate. */
const ofKindMax = 60
/** The limit for events that are combined from the start. */
const noneSeparate = 0
const minuteMs = 60_000
/** A burst ends after this long without an event. */
const burstGapMs = 60_000
/** Events within this time of each other form one "moment", and are processed together. */
const momentMs = 1_000
/** A combined event covers at most this time, so that the rise and fall of a long burst stays visible. */
const combinedSpanMaxMs = 600_000
/** Beyond this many bursts, the least recently used one is forgotten. */
const burstsMax = 2_000

/** The current burst of events with one key. Times are the events' own, not those at which they were reported. */
interface Burst {
  /** Separate events are counted per minute. This is when the current minute began. */
  sinceMs: number
  /** How many events have stayed separate in that minute. */
  separate: number
  /** The time of the burst's latest event. */
  lastMs: number
  /** Once this is set, all further events of the burst are combined. */
  combined: TimelineEvent | undefined
}

/** The reports of one moment whose rules have the same key. */
interface SimilarReports {
  readonly similar: CombineRule
  readonly reports: ReportedEvent[]
}

type AssignId = (event: NewEvent) => TimelineEvent

/** Combines bursts of similar events to save space. Nothing is lost, because a combined event carries their count. */
export interface EventCombiner {
  /**
   * Returns the events to store: new ones, and combined ones that have grown and keep their id. `isOverBudget` says that the timeline is
   * using too much disk space. No event stays separate then.
   */
  take(reports: readonly ReportedEvent[], isOverBudget: boolean): TimelineEvent[]
}

export function createEventCombiner(assignId: AssignId): EventCombiner {
  const burstsByKey = new Map<string, Burst>()

  /** Returns the key's burst, or a new one if it has ended. Reinserting the key marks it as the most recently used. */
  const findOrStartBurst = (key: string, atMs: number): Burst => {
    const previous = burstsByKey.get(key)
    burstsByKey.delete(key)
    const isNewBurst = previous === undefined || atMs - previous.lastMs > burstGapMs
    const burst: Burst = isNewBurst ? { sinceMs: atMs, separate: 0, lastMs: atMs, combined: undefined } : previous
    burstsByKey.set(key, burst)
    if (burstsByKey.size > burstsMax) burstsByKey.delete(burstsByKey.keys().next().value ?? '')
    return burst
  }

  /** Adds the reports to their burst. Returns the combined event that now includes them, or undefined if they stay separate. */
  function addToBurst({ similar: rule, reports }: SimilarReports, separateMax: number): TimelineEvent | undefined {
    const events = reports.map(it => it.event)
    const times = events.map(it => it.atMs)
    const firstMs = times.reduce((a, b) => Math.min(a, b))
    const lastMs = times.reduce((a, b) => Math.max(a, b))
    const burst = findOrStartBurst(rule.key, firstMs)
    const startsNewMinute = firstMs - burst.sinceMs > minuteMs
    if (startsNewMinute) {
      burst.sinceMs = firstMs
      burst.separate = 0
    }
    burst.lastMs = Math.max(burst.lastMs, lastMs)
    const { combined } = burst
    const canStaySeparate = combined === undefined && burst.separate + events.length <= separateMax
    if (canStaySeparate) {
      burst.separate += events.length
      return undefined
    }
    const needsNewEvent = combined === undefined || firstMs - combined.atMs > combinedSpanMaxMs
    burst.combined = needsNewEvent
      ? assignId(mergeEvents(events, rule.text))
      : { ...mergeEvents([combined, ...events], rule.text), id: combined.id }
    return burst.combined
  }

  /** Combines by each event's own rule, and then by kind. Returns the combined events, followed by those that stay separate. */
  function combineMoment(reports: readonly ReportedEvent[], isOverBudget: boolean): TimelineEvent[] {
    const combinedEvents: TimelineEvent[] = []
    const separateByRule: (readonly ReportedEvent[])[] = []
    for (const group of groupByRule(reports, it => it.similar)) {
      const { similar: rule } = group
      const separateMax = rule.always === true ? noneSeparate : similarMax
      const combined = rule === neverCombined ? undefined : addToBurst(group, separateMax)
      if (combined === undefined) separateByRule.push(group.reports)
      else combinedEvents.push(combined)
    }
    const separateByKind: (readonly ReportedEvent[])[] = []
    for (const group of groupByRule(separateByRule.flat(), it => createKindRule(it.event))) {
      const combined = addToBurst(group, isOverBudget ? noneSeparate : ofKindMax)
      if (combined === undefined) separateByKind.push(group.reports)
      else combinedEvents.push(combined)
    }
    return [...combinedEvents, ...separateByKind.flat().map(it => assignId(it.event))]
  }

  return {
    take(reports, isOverBudget) {
      // A combined event may grow in several moments. Return only its newest version.
      const newest = new Map<number, TimelineEvent>()
      for (const moment of splitIntoMoments(reports))
        for (const event of combineMoment(moment, isOverBudget)) newest.set(event.id, event)
      return [...newest.values()]
    },
  }
}

/** Splits the reports into moments, oldest first. Events that are reported together, as after a restart, may be far apart in time. */
function splitIntoMoments(reports: readonly ReportedEvent[]): ReportedEvent[][] {
  const moments: ReportedEvent[][] = []
  let sinceMs = Number.NEGATIVE_INFINITY
  for (const report of reports.toSorted((a, b) => a.event.atMs - b.event.atMs)) {
    const { atMs } = report.event
    if (atMs - sinceMs > momentMs) {
      moments.push([])
      sinceMs = atMs
    }
    moments.at(-1)?.push(report)
  }
  return moments
}

function groupByRule(reports: readonly ReportedEvent[], getRule: (report: ReportedEvent) => CombineRule): SimilarReports[] {
  const groups = new Map<string, SimilarReports>()
  for (const report of reports) {
    const similar = getRule(report)
    const known = groups.get(similar.key)
    if (known === undefined) groups.set(similar.key, { similar, reports: [report] })
    else known.reports.push(report)
  }
  return [...groups.values()]
}

const singularByKind: Readonly<Record<TimelineKind, string>> = {
  cluster: 'cluster change',
  broker: 'broker change',
  election: 'election',
  'in-sync': 'in-sync replica change',
  replicas: 'replica move',
  topic: 'topic change',
  configuration: 'setting change',
  rebalance: 'rebalance',
  transaction: 'transaction event',
  retention: 'retention deletion',
  compaction: 'compaction',
  disk: 'disk event',
}

const pluralByKind: Readonly<Partial<Record<TimelineKind, string>>> = {
  cluster: 'cluster changes',
  broker: 'broker changes',
  'in-sync': 'in-sync replica changes',
  replicas: 'replica moves',
  topic: 'topic changes',
  configuration: 'setting changes',
  transaction: 'transaction events',
  retention: 'retention deletions',
  disk: 'disk events',
}

/**
 * Returns the rule that combines all events of one kind. Authentication and authorization failures (`isAccess`) count as a kind of their
 * own. The key includes the level, so that problems don't get lost among routine events.
 */
const createKindRule = ({ kind, level, isAccess }: NewEvent): CombineRule => ({
  key: `all ${isAccess ? 'access' : kind} ${level}`,
  text: count => (isAccess ? plural(count, 'refusal') : plural(count, singularByKind[kind], pluralByKind[kind])),
})

const levels = ['info', 'warning', 'error'] as const

/** An event names a single topic in `topic`, and several in `topics`. */
function collectTopics(events: readonly NewEvent[]): Set<string> {
  const topics = new Set<string>()
  for (const event of events) {
    const eventTopics = event.topic === null ? event.topics : [event.topic]
    for (const topic of eventTopics) if (topics.size < eventTopicsMax) topics.add(topic)
  }
  return topics
}

/** Merges several events into one, keeping the fields that they have in common, and the most severe level. */
function mergeEvents(events: readonly NewEvent[], text: (count: number) => string): NewEvent {
  const first = events[0] as NewEvent
  const findCommonValue = <K extends keyof NewEvent>(name: K): NewEvent[K] | null =>
    events.every(it => it[name] === first[name]) ? first[name] : null
  const count = events.reduce((sum, it) => sum + it.count, 0)
  const atMs = events.reduce((least, it) => Math.min(least, it.atMs), first.atMs)
  const untilMs = events.reduce((most, it) => Math.max(most, it.untilMs ?? it.atMs), atMs)
  const topics = collectTopics(events)
  return {
    kind: first.kind,
    ...(first.isAccess && { isAccess: first.isAccess }),
    level: levels.findLast(level => events.some(it => it.level === level)) ?? 'info',
    atMs,
    sinceMs: findCommonValue('sinceMs'),
    untilMs: untilMs === atMs ? null : untilMs,
    isOpen: false,
    text: events.length === 1 ? first.text : text(count),
    reason: findCommonValue('reason'),
    topic: findCommonValue('topic'),
    partition: findCommonValue('topic') === null ? null : findCommonValue('partition'),
    offset: events.length === 1 ? first.offset : null,
    group: findCommonValue('group'),
    brokerId: findCommonValue('brokerId'),
    transactionalId: findCommonValue('transactionalId'),
    topics: topics.size > 1 ? [...topics] : [],
    count,
  }
}
