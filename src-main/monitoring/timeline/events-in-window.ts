import type { ParsedOf } from '../../contract/contract.ts'
import type { TimelineEvent, TimelineKind, TimelineWindow } from '../../contract/views/timeline.ts'
import { eventTopicsMax } from './reported-event.ts'

/** Turns a sentence about many topics or partitions into one about a single topic. `kept` is the part that both have in common. */
interface Rewording {
  readonly pattern: RegExp
  readonly reword: (topic: string, kept: string) => string
}

const rewordings: readonly Rewording[] = [
  { pattern: /^[\d,]+ topics? (?<kept>created|deleted)$/, reword: (topic, kept) => `Topic ${topic} was ${kept}` },
  { pattern: /^[\d,]+ topics? (?<kept>with more partitions)$/, reword: (topic, kept) => `Topic ${topic}, ${kept}` },
  { pattern: /^(?<kept>.+ for) [\d,]+ partitions?$/, reword: (topic, kept) => `${kept} partitions of ${topic}` },
  {
    pattern: /^(?<kept>Broker \d+ leads) [\d,]+ more partitions?$/,
    reword: (topic, kept) => `${kept} more partitions of ${topic}`,
  },
  { pattern: /^(?<kept>Broker \d+ recovered) [\d,]+ logs?$/, reword: (topic, kept) => `${kept} logs of ${topic}` },
  { pattern: /^Copying [\d,]+ partitions? (?<kept>.+)$/, reword: (topic, kept) => `Copying partitions of ${topic} ${kept}` },
  { pattern: /^[\d,]+ (?<kept>.+)$/, reword: (topic, kept) => `${topic}: ${kept}` },
]

function rewordText(text: string, topic: string): string {
  for (const { pattern, reword } of rewordings) {
    const kept = pattern.exec(text)?.groups?.kept
    if (kept !== undefined) return reword(topic, kept)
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

/** A merged event lists only its first topics, and has a group only if all its parts share one. So a filter may miss it. */
function createUncertainPredicate(filter: EventFilter): (event: TimelineEvent) => boolean {
  if (filter.topic === null && filter.group === null) return () => false
  const matchesRest = createEventPredicate({ ...filter, topic: null, group: null })
  const mayHaveTopic = ({ topics }: TimelineEvent) => filter.topic === null || topics.length >= eventTopicsMax
  const mayHaveGroup = ({ kind, group }: TimelineEvent) => filter.group === null || (kind === 'rebalance' && group === null)
  return event => mayHaveTopic(event) && mayHaveGroup(event) && matchesRest(event)
}

type WindowField = 'events' | 'total' | 'counts' | 'uncertain'

/** The end of an event on the time axis. */
const findEndMs = (event: TimelineEvent): number =>
  event.isOpen ? Number.POSITIVE_INFINITY : Math.max(event.atMs, event.untilMs ?? event.atMs)

/** Collects the events of a period, and counts how many of each kind began in each step of it. */
export function windowCollector(request: EventWindowRequest): {
  add(event: TimelineEvent): void
  result(): Pick<TimelineWindow, WindowField>
} {
  const { fromMs, toMs, steps, max } = request
  const matches = createEventPredicate(request)
  const counts: Partial<Record<TimelineKind, number[]>> = {}
  const stepMs = Math.max(1, toMs - fromMs) / steps
  const mayMatch = createUncertainPredicate(request)
  let total = 0
  let uncertain = 0
  let newest: TimelineEvent[] = []
  const keepNewest = () => {
    newest.sort((a, b) => a.atMs - b.atMs || a.id - b.id)
    newest = max === 0 ? [] : newest.slice(-max)
  }
  return {
    add(event) {
      if (fromMs > toMs || event.atMs > toMs || findEndMs(event) < fromMs) return
      if (!matches(event)) {
        if (mayMatch(event)) uncertain += 1
        return
      }
      total += 1
      newest.push(event)
      if (newest.length > max * 2 + 1_000) keepNewest()
      if (event.atMs < fromMs) return
      const ofKind = counts[event.kind] ?? Array.from({ length: steps }, () => 0)
      counts[event.kind] = ofKind
      const step = Math.min(steps - 1, Math.floor((event.atMs - fromMs) / stepMs))
      ofKind[step] = (ofKind[step] ?? 0) + 1
    },
    result() {
      keepNewest()
      const events = newest.map(event => rewordForTopic(event, request.topic))
      return { events, total, counts, ...(uncertain > 0 && { uncertain }) }
    },
  }
}

export function eventsInWindow(events: Iterable<TimelineEvent>, request: EventWindowRequest): Pick<TimelineWindow, WindowField> {
  const collector = windowCollector(request)
  for (const event of events) collector.add(event)
  return collector.result()
}
