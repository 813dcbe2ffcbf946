// Selects the timeline events that match a filter and fall within a period (the "window"), and counts them for the timeline's chart.
// When the filter names a topic, an event about many topics is reworded for that one. Example, for the topic `orders`:
// "12 topics created" → "Topic orders was created".
import type { ParsedOf } from '../../contract/contract.ts'
import type { TimelineEvent, TimelineKind, TimelineWindow } from '../../contract/views/timeline.ts'
import { eventTopicsMax } from './reported-event.ts'

/** Turns a sentence about many topics or partitions into one about a single topic. The pattern captures the words that stay. */
interface Rewording {
  readonly pattern: RegExp
  readonly reword: (topic: string, keptText: string) => string
}

const rewordings: readonly Rewording[] = [
  { pattern: /^[\d,]+ topics? (?<keptText>created|deleted)$/, reword: (topic, keptText) => `Topic ${topic} was ${keptText}` },
  { pattern: /^[\d,]+ topics? (?<keptText>with more partitions)$/, reword: (topic, keptText) => `Topic ${topic}, ${keptText}` },
  { pattern: /^(?<keptText>.+ for) [\d,]+ partitions?$/, reword: (topic, keptText) => `${keptText} partitions of ${topic}` },
  {
    pattern: /^(?<keptText>Broker \d+ leads) [\d,]+ more partitions?$/,
    reword: (topic, keptText) => `${keptText} more partitions of ${topic}`,
  },
  { pattern: /^(?<keptText>Broker \d+ recovered) [\d,]+ logs?$/, reword: (topic, keptText) => `${keptText} logs of ${topic}` },
  {
    pattern: /^Copying [\d,]+ partitions? (?<keptText>.+)$/,
    reword: (topic, keptText) => `Copying partitions of ${topic} ${keptText}`,
  },
  { pattern: /^[\d,]+ (?<keptText>.+)$/, reword: (topic, keptText) => `${topic}: ${keptText}` },
]

function rewordText(text: string, topic: string): string {
  for (const { pattern, reword } of rewordings) {
    const keptText = pattern.exec(text)?.groups?.keptText
    if (keptText !== undefined) return reword(topic, keptText)
  }
  return text
}

/** Rewords an event about several topics for one of them. */
export function rewordForTopic(event: TimelineEvent, topic: string | null): TimelineEvent {
  if (topic === null || event.topic !== null || event.topics.length < 2) return event
  return { ...event, topic, topics: [], text: rewordText(event.text, topic), count: 1 }
}

export type EventFilter = Omit<ParsedOf<'timeline.follow'>, 'connection'>
export type EventWindowRequest = Omit<ParsedOf<'timeline.window'>, 'connection'>

/** Builds a predicate for the filter. An event about several topics matches each of them. */
export function createEventPredicate(filter: EventFilter): (event: TimelineEvent) => boolean {
  const { topic, partition, group, brokerId, transactionalId } = filter
  const kinds = filter.kinds === null ? undefined : new Set(filter.kinds)
  const text = filter.text.trim().toLowerCase()
  // An event of any kind can also be flagged as a change of access (`isAccess`). The kind `access` then selects it too.
  const matchesKind = ({ kind, isAccess }: TimelineEvent) => {
    if (isAccess === true && filter.withoutAccess === true) return false
    return kinds === undefined || kinds.has(kind) || (isAccess === true && kinds.has('access'))
  }
  return event => {
    if (!matchesKind(event)) return false
    if (topic !== null && event.topic !== topic && !event.topics.includes(topic)) return false
    // An event about several partitions of the topic has no partition, and may concern this one too.
    if (partition !== null && event.partition !== null && event.partition !== partition) return false
    if (group !== null && event.group !== group) return false
    if (brokerId !== null && event.brokerId !== brokerId) return false
    if (transactionalId !== null && event.transactionalId !== transactionalId) return false
    if (filter.onlyProblems && event.level === 'info') return false
    return text === '' || `${event.text}\n${event.reason ?? ''}`.toLowerCase().includes(text)
  }
}

/**
 * Builds a predicate for the events that might match the filter although they don't name its topic or group. The timeline combines a
 * burst of similar events into one, which loses names: it lists only the first `eventTopicsMax` topics, and combined rebalances of
 * different groups have no group.
 */
function createPossibleMatchPredicate(filter: EventFilter): (event: TimelineEvent) => boolean {
  if (filter.topic === null && filter.group === null) return () => false
  const matchesOtherCriteria = createEventPredicate({ ...filter, topic: null, group: null })
  const mayHaveTopic = (event: TimelineEvent) => filter.topic === null || mayOmitTopics(event)
  const mayHaveGroup = (event: TimelineEvent) => filter.group === null || isRebalanceOfSeveralGroups(event)
  return event => mayHaveTopic(event) && mayHaveGroup(event) && matchesOtherCriteria(event)
}

const mayOmitTopics = ({ topics }: TimelineEvent): boolean => topics.length >= eventTopicsMax
const isRebalanceOfSeveralGroups = ({ kind, group }: TimelineEvent): boolean => kind === 'rebalance' && group === null

type WindowField = 'events' | 'total' | 'counts' | 'uncertain'

/** The end of an event on the time axis. An event that is still going on (`isOpen`) has none. */
const findEndMs = (event: TimelineEvent): number =>
  event.isOpen ? Number.POSITIVE_INFINITY : Math.max(event.atMs, event.untilMs ?? event.atMs)

/** Collects the newest `max` events of a period. Also divides it into `steps` equal intervals, and counts the events that began in each. */
export function windowCollector(request: EventWindowRequest): {
  add(event: TimelineEvent): void
  result(): Pick<TimelineWindow, WindowField>
} {
  const { fromMs, toMs, steps, max } = request
  const matches = createEventPredicate(request)
  const counts: Partial<Record<TimelineKind, number[]>> = {}
  const stepMs = Math.max(1, toMs - fromMs) / steps
  const mayMatch = createPossibleMatchPredicate(request)
  let total = 0
  // The events that may match although they don't name the filter's topic or group.
  let uncertain = 0
  let newestEvents: TimelineEvent[] = []
  // Trimming the list to `max` requires a costly sort, so the list may first grow well beyond that.
  const trimThreshold = max * 2 + 1_000
  const keepNewest = () => {
    newestEvents.sort((a, b) => a.atMs - b.atMs || a.id - b.id)
    newestEvents = max === 0 ? [] : newestEvents.slice(-max)
  }
  const countInChart = ({ kind, atMs }: TimelineEvent) => {
    const countsOfKind = counts[kind] ?? Array.from({ length: steps }, () => 0)
    counts[kind] = countsOfKind
    const step = Math.min(steps - 1, Math.floor((atMs - fromMs) / stepMs))
    countsOfKind[step] = (countsOfKind[step] ?? 0) + 1
  }
  return {
    add(event) {
      const isOutsidePeriod = fromMs > toMs || event.atMs > toMs || findEndMs(event) < fromMs
      if (isOutsidePeriod) return
      if (!matches(event)) {
        if (mayMatch(event)) uncertain += 1
        return
      }
      total += 1
      newestEvents.push(event)
      if (newestEvents.length > trimThreshold) keepNewest()
      if (event.atMs >= fromMs) countInChart(event)
    },
    result() {
      keepNewest()
      const events = newestEvents.map(event => rewordForTopic(event, request.topic))
      return { events, total, counts, ...(uncertain > 0 && { uncertain }) }
    },
  }
}

export function eventsInWindow(events: Iterable<TimelineEvent>, request: EventWindowRequest): Pick<TimelineWindow, WindowField> {
  const collector = windowCollector(request)
  for (const event of events) collector.add(event)
  return collector.result()
}
