import { plural } from '../../shared/text/numbers.ts'
import type { TimelineEvent, TimelineKind } from '../../contract/views/timeline.ts'
import { eventTopicsMax, neverCombined, type ReportedEvent, type NewEvent, type CombineRule } from './reported-event.ts'

/** Up to this many similar events within a minute stay separate. */
const similarMax = 4
/** Up to this many events of one kind within a minute stay separate. */
const ofKindMax = 60
const quietMs = 60_000
const momentMs = 1_000
/** A combined event covers at most this time, so that the rise and fall of a long burst stays visible. */
const combinedMs = 600_000
/** Beyond this many keys, the least recently used one is evicted. */
const keysMax = 2_000

/** The recent events with one key. Times are those of the events. */
interface Recent {
  /** When the current minute of separate events began. */
  sinceMs: number
  separate: number
  lastMs: number
  combined: TimelineEvent | undefined
}

type Numbered = (event: NewEvent) => TimelineEvent

/** Combines bursts of similar events to save space. Nothing is lost, because a combined event carries their count. */
export interface EventCombiner {
  /** Returns new events, and combined ones that have grown. With `isOverBudget`, there is only room for combined events. */
  take(reports: readonly ReportedEvent[], isOverBudget: boolean): TimelineEvent[]
}

export function createEventCombiner(numbered: Numbered): EventCombiner {
  const recent = new Map<string, Recent>()

  const recall = (key: string, atMs: number): Recent => {
    const known = recent.get(key)
    recent.delete(key)
    const isOver = known === undefined || atMs - known.lastMs > quietMs
    const found: Recent = isOver ? { sinceMs: atMs, separate: 0, lastMs: atMs, combined: undefined } : known
    recent.set(key, found)
    if (recent.size > keysMax) recent.delete(recent.keys().next().value ?? '')
    return found
  }

  /** Returns the reported events that stay separate, and adds the combined event of the others to `changed`. */
  function combine(group: Group, max: number, changed: TimelineEvent[]): readonly ReportedEvent[] {
    const { similar, reports } = group
    const { key, text } = similar
    const times = reports.map(it => it.event.atMs)
    const firstMs = times.reduce((a, b) => Math.min(a, b))
    const lastMs = times.reduce((a, b) => Math.max(a, b))
    const state = recall(key, firstMs)
    if (firstMs - state.sinceMs > quietMs) Object.assign(state, { sinceMs: firstMs, separate: 0 })
    state.lastMs = Math.max(state.lastMs, lastMs)
    if (state.combined === undefined && state.separate + reports.length <= max) {
      state.separate += reports.length
      return reports
    }
    const isFull = state.combined !== undefined && firstMs - state.combined.atMs > combinedMs
    const before = isFull ? undefined : state.combined
    const events = reports.map(it => it.event)
    const sum = sumOf(before === undefined ? events : [before, ...events], text)
    state.combined = before === undefined ? numbered(sum) : { ...sum, id: before.id }
    changed.push(state.combined)
    return []
  }

  function takeMoment(reports: readonly ReportedEvent[], isOverBudget: boolean): TimelineEvent[] {
    const changed: TimelineEvent[] = []
    const separate = groupsOf(reports, it => it.similar).flatMap(group => {
      if (group.similar === neverCombined) return group.reports
      return combine(group, group.similar.always === true ? 0 : similarMax, changed)
    })
    const left = groupsOf(separate, it => ofKind(it.event)).flatMap(group =>
      combine(group, isOverBudget ? 0 : ofKindMax, changed),
    )
    return [...changed, ...left.map(it => numbered(it.event))]
  }

  return {
    take(reports, isOverBudget) {
      // A combined event may grow in several moments. Return only its newest version.
      const newest = new Map<number, TimelineEvent>()
      for (const moment of momentsIn(reports)) for (const event of takeMoment(moment, isOverBudget)) newest.set(event.id, event)
      return [...newest.values()]
    },
  }
}

/** Groups events that were reported together, for example after a restart, by when they happened. */
function momentsIn(reports: readonly ReportedEvent[]): ReportedEvent[][] {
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

interface Group {
  readonly similar: CombineRule
  readonly reports: ReportedEvent[]
}

function groupsOf(reports: readonly ReportedEvent[], similarOf: (report: ReportedEvent) => CombineRule): Group[] {
  const groups = new Map<string, Group>()
  for (const report of reports) {
    const similar = similarOf(report)
    const known = groups.get(similar.key)
    if (known === undefined) groups.set(similar.key, { similar, reports: [report] })
    else known.reports.push(report)
  }
  return [...groups.values()]
}

const namesOfKinds: Readonly<Record<TimelineKind, string>> = {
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

const manyOfKinds: Readonly<Partial<Record<TimelineKind, string>>> = {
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

/** The key includes the level, so that problems don't get lost among routine events. */
const ofKind = ({ kind, level, isAccess }: NewEvent): CombineRule => ({
  key: `all ${isAccess ? 'access' : kind} ${level}`,
  text: count => (isAccess ? plural(count, 'refusal') : plural(count, namesOfKinds[kind], manyOfKinds[kind])),
})

const levels = ['info', 'warning', 'error'] as const

/** Merges several events into one, keeping the fields that they have in common. */
function sumOf(events: readonly NewEvent[], text: (count: number) => string): NewEvent {
  const first = events[0] as NewEvent
  const common = <K extends keyof NewEvent>(name: K): NewEvent[K] | null =>
    events.every(it => it[name] === first[name]) ? first[name] : null
  const count = events.reduce((sum, it) => sum + it.count, 0)
  const atMs = events.reduce((least, it) => Math.min(least, it.atMs), first.atMs)
  const untilMs = events.reduce((most, it) => Math.max(most, it.untilMs ?? it.atMs), atMs)
  const topics = new Set<string>()
  for (const it of events)
    for (const topic of it.topic === null ? it.topics : [it.topic]) if (topics.size < eventTopicsMax) topics.add(topic)
  return {
    kind: first.kind,
    ...(first.isAccess && { isAccess: first.isAccess }),
    level: levels.findLast(level => events.some(it => it.level === level)) ?? 'info',
    atMs,
    sinceMs: common('sinceMs'),
    untilMs: untilMs === atMs ? null : untilMs,
    isOpen: false,
    text: events.length === 1 ? first.text : text(count),
    reason: common('reason'),
    topic: common('topic'),
    partition: common('topic') === null ? null : common('partition'),
    offset: events.length === 1 ? first.offset : null,
    group: common('group'),
    brokerId: common('brokerId'),
    transactionalId: common('transactionalId'),
    topics: topics.size > 1 ? [...topics] : [],
    count,
  }
}
