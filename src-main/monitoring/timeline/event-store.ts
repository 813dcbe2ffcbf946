import { z } from 'zod'
import { tryParseJson } from '../../shared/json/try-parse-json.ts'
import { dayMs } from '../../shared/time/time-units.ts'
import type { TimelineEvent } from '../../contract/views/timeline.ts'
import { dayOfFile, type DayFiles } from './day-files.ts'
import { timelineKind } from '../../contract/calls/timeline.ts'

/** An event and, if it is ongoing, the span name by which it can be ended. */
interface StoredEvent {
  readonly event: TimelineEvent
  readonly span?: string | undefined
}

/** Fields with their default value are omitted, which halves the file size. A later line with the same id replaces the earlier one. */
const eventLine = z.object({
  i: z.number(),
  t: z.number(),
  s: z.number().nullable().default(null),
  u: z.number().nullable().default(null),
  open: z.boolean().default(false),
  k: timelineKind,
  a: z.boolean().default(false),
  l: z.enum(['info', 'warning', 'error']).default('info'),
  x: z.string(),
  r: z.string().nullable().default(null),
  topic: z.string().nullable().default(null),
  p: z.number().nullable().default(null),
  o: z.number().nullable().default(null),
  g: z.string().nullable().default(null),
  b: z.number().nullable().default(null),
  tx: z.string().nullable().default(null),
  topics: z.array(z.string()).default([]),
  n: z.number().default(1),
  span: z.string().optional(),
})

/** How far the metadata log of a cluster has been read. */
const positionLine = z.object({ cluster: z.string(), offset: z.number() })
export type ReadPosition = z.output<typeof positionLine>

const defaultValues: ReadonlySet<unknown> = new Set([null, false, 'info', undefined])

export function formatEventLine({ event, span }: StoredEvent): string {
  const fields = {
    i: event.id,
    t: event.atMs,
    s: event.sinceMs,
    u: event.untilMs,
    open: event.isOpen,
    k: event.kind,
    a: event.isAccess,
    l: event.level,
    x: event.text,
    r: event.reason,
    topic: event.topic,
    p: event.partition,
    o: event.offset,
    g: event.group,
    b: event.brokerId,
    tx: event.transactionalId,
    span,
    topics: event.topics.length === 0 ? undefined : event.topics,
    n: event.count === 1 ? undefined : event.count,
  }
  const kept = Object.entries(fields).filter(([, value]) => !defaultValues.has(value))
  return `${JSON.stringify(Object.fromEntries(kept))}\n`
}

const formatPositionLine = (position: ReadPosition): string => `${JSON.stringify(position)}\n`

/** Undefined for an invalid line: a crash may have cut off the last one, and a newer version may write others. */
export function parseEventLine(line: string): StoredEvent | ReadPosition | undefined {
  const json = tryParseJson(line)
  // Almost all lines are events, so this saves half of the time.
  if (!line.includes('"i":')) return positionLine.safeParse(json).data
  const fields = eventLine.safeParse(json).data
  if (fields === undefined) return undefined
  const event: TimelineEvent = {
    id: fields.i,
    atMs: fields.t,
    sinceMs: fields.s,
    untilMs: fields.u,
    isOpen: fields.open,
    kind: fields.k,
    level: fields.l,
    text: fields.x,
    reason: fields.r,
    topic: fields.topic,
    partition: fields.p,
    offset: fields.o,
    group: fields.g,
    brokerId: fields.b,
    transactionalId: fields.tx,
    topics: fields.topics,
    ...(fields.a && { isAccess: fields.a }),
    count: fields.n,
  }
  return { event, span: fields.span }
}

const daysKept = 14
/** The size limit of a day's file. Near it, only combined events are added, and beyond it only problems. */
export const dayBytesMax = 2_097_152
/** Bounds memory while events cannot be written. The day's oldest events are then dropped. */
const eventsInMemoryMax = 20_000
/** The number of events from past days that may stay cached. */
const pastEventsMax = 30_000
/** How long a past day stays in memory after it was read. */
const idleMs = 60_000
/** A combined event that grows is written again when its count has doubled, or after this time. */
const rewriteAfterMs = 60_000
/** The backoff after a failed write. */
const retryAfterMs = 30_000

interface Day {
  readonly events: Map<number, StoredEvent>
  readonly unwritten: Set<number>
  /** False until the day's file has been loaded. */
  isLoaded: boolean
  usedMs: number
}

/** The state in which a combined or ongoing event was last written. */
interface Written {
  readonly atMs: number
  readonly count: number
  readonly isOpen: boolean
}

/**
 * The events of one connection: 14 days with one file each. An event is in the files of all days that it touches. Reading a day
 * therefore needs no other file, except that an event may have ended later.
 */
export class EventStore {
  /** Ongoing events, by span name. */
  readonly spans = new Map<string, TimelineEvent>()
  readonly #files: DayFiles
  readonly #nowMs: () => number
  readonly #days = new Map<string, Day>()
  readonly #written = new Map<number, Written>()
  #today: string
  #lastId = 0
  #position: ReadPosition | undefined
  #isPositionWritten = true
  #retryAtMs = 0
  #oldest: { readonly day: string; readonly atMs: number } | undefined

  constructor(files: DayFiles, nowMs: () => number) {
    this.#files = files
    this.#nowMs = nowMs
    this.#today = dayOfFile(nowMs())
    this.#removeOld()
    const newest = files.days().at(-1)
    if (newest !== undefined) this.#resume(newest)
  }

  /** Where to resume reading the metadata log; undefined before the first read. */
  get position(): ReadPosition | undefined {
    return this.#position
  }
  set position(position: ReadPosition) {
    this.#isPositionWritten = false
    this.#position = position
  }

  nextId(): number {
    return ++this.#lastId
  }

  /** True if today's file has used more than its share of the size limit for this time of day. */
  get isTight(): boolean {
    const elapsedShare = (this.#nowMs() % dayMs) / dayMs
    const allowed = dayBytesMax * (0.2 + 0.7 * elapsedShare)
    return this.#files.sizeBytes(this.#today) > allowed
  }

  /** True if only problems are still written to today's file. */
  get isFull(): boolean {
    return this.#files.sizeBytes(this.#today) > dayBytesMax
  }

  /** Adds an event, or replaces the one with its id. */
  put(event: TimelineEvent, span?: string): void {
    if (span !== undefined && event.isOpen) this.spans.set(span, event)
    else if (span !== undefined) this.spans.delete(span)
    for (const name of this.#listTouchedDays(event)) {
      const day = this.#day(name)
      day.events.set(event.id, { event, span })
      day.unwritten.add(event.id)
      if (day.events.size > eventsInMemoryMax) evictOldest(day)
    }
  }

  /** Calls `visit` with the events of all days that the period touches, once each, in no order. */
  async visit(fromMs: number, toMs: number, visit: (event: TimelineEvent) => void): Promise<void> {
    /** Events that are in the files of several days. */
    const seen = new Set<number>()
    for (const event of this.spans.values()) {
      seen.add(event.id)
      visit(event)
    }
    for (const name of this.#listDays().reverse()) {
      if (name < dayOfFile(fromMs) || name > dayOfFile(toMs)) continue
      const { events } = await this.#loadDay(name)
      for (const { event } of events.values()) {
        if (seen.has(event.id)) continue
        const spansSeveralDays = event.isOpen || (event.untilMs !== null && dayOfFile(event.untilMs) !== dayOfFile(event.atMs))
        if (spansSeveralDays) seen.add(event.id)
        visit(event)
      }
      this.#makeRoom(name)
    }
  }

  async oldestMs(): Promise<number | null> {
    for (const name of this.#listDays()) {
      if (this.#oldest?.day === name) return this.#oldest.atMs
      const { events } = await this.#loadDay(name)
      let atMs = Number.POSITIVE_INFINITY
      for (const { event } of events.values()) atMs = Math.min(atMs, event.atMs)
      if (atMs === Number.POSITIVE_INFINITY) continue
      this.#oldest = { day: name, atMs }
      return atMs
    }
    return null
  }

  /** Writes what is new. Called often; does nothing if there is nothing to do. */
  flush(how: 'due' | 'all' = 'due'): void {
    const nowMs = this.#nowMs()
    if (dayOfFile(nowMs) !== this.#today) this.#beginDay(nowMs)
    if (how === 'due' && nowMs < this.#retryAtMs) return
    // Write the position before the events: a crash in between may then lose an event, but never shows one twice.
    if (!this.#isPositionWritten && this.#position !== undefined)
      this.#isPositionWritten = this.#append(this.#today, formatPositionLine(this.#position))
    for (const [name, day] of this.#days) {
      this.#write(name, day, nowMs, how)
      const isIdle = day.unwritten.size === 0 && nowMs - day.usedMs > idleMs
      if (isIdle && name !== this.#today) this.#days.delete(name)
    }
  }

  #write(name: string, day: Day, nowMs: number, how: 'due' | 'all'): void {
    const due = [...day.unwritten].filter(id => how === 'all' || this.#isDue(day.events.get(id), nowMs))
    if (due.length === 0) return
    const isFull = this.#files.sizeBytes(name) > dayBytesMax
    const stored = due.flatMap(id => day.events.get(id) ?? [])
    const text = stored
      .filter(it => !isFull || it.event.level !== 'info')
      .map(formatEventLine)
      .join('')
    if (text !== '' && !this.#append(name, text)) return
    for (const { event } of stored) this.#remember(event, nowMs)
    for (const id of due) day.unwritten.delete(id)
  }

  #append(name: string, text: string): boolean {
    const isDone = this.#files.append(name, text)
    this.#retryAtMs = isDone ? 0 : this.#nowMs() + retryAfterMs
    return isDone
  }

  #isDue(stored: StoredEvent | undefined, nowMs: number): boolean {
    const before = stored && this.#written.get(stored.event.id)
    if (stored === undefined || before === undefined) return true
    const { isOpen, count } = stored.event
    return before.isOpen !== isOpen || count >= before.count * 2 || nowMs - before.atMs >= rewriteAfterMs
  }

  #remember({ id, count, isOpen }: TimelineEvent, atMs: number): void {
    if (count === 1 && !isOpen) return
    this.#written.delete(id)
    this.#written.set(id, { atMs, count, isOpen })
    if (this.#written.size > 1_000) this.#written.delete(this.#written.keys().next().value ?? 0)
  }

  /** Ongoing events are also written to the new day's file. */
  #beginDay(nowMs: number): void {
    this.#today = dayOfFile(nowMs)
    this.#removeOld()
    this.#isPositionWritten = false
    for (const [span, event] of this.spans) this.put(event, span)
  }

  #removeOld(): void {
    const oldest = dayOfFile(this.#nowMs() - (daysKept - 1) * dayMs)
    for (const name of this.#files.days()) if (name < oldest) this.#files.remove(name)
    for (const name of this.#days.keys()) if (name < oldest) this.#days.delete(name)
  }

  #resume(newest: string): void {
    const day = this.#day(newest)
    for (const line of parseLines(this.#files.readNow(newest))) {
      if ('cluster' in line) this.#position = line
      else day.events.set(line.event.id, line)
    }
    day.isLoaded = true
    for (const { event, span } of day.events.values()) {
      this.#lastId = Math.max(this.#lastId, event.id)
      if (span !== undefined && event.isOpen) this.spans.set(span, event)
    }
  }

  /** The days that an event touches, as far as they are kept. */
  #listTouchedDays({ atMs, untilMs, isOpen }: TimelineEvent): string[] {
    const nowMs = this.#nowMs()
    const endMs = isOpen ? nowMs : Math.min(untilMs ?? atMs, nowMs + dayMs)
    const lastMs = Math.max(atMs, endMs)
    const days: string[] = []
    const oldestMs = nowMs - (daysKept - 1) * dayMs
    for (let at = Math.max(atMs, oldestMs); dayOfFile(at) <= dayOfFile(lastMs); at += dayMs) days.push(dayOfFile(at))
    return days
  }

  /** Evicts the past day that was just read if too many events are in memory. It is reloaded when needed. */
  #makeRoom(justRead: string): void {
    let count = 0
    for (const { events } of this.#days.values()) count += events.size
    const day = this.#days.get(justRead)
    if (count > pastEventsMax && day?.unwritten.size === 0 && justRead !== this.#today) this.#days.delete(justRead)
  }

  #listDays(): string[] {
    return [...new Set([...this.#files.days(), ...this.#days.keys()])].sort()
  }

  #day(name: string): Day {
    const known = this.#days.get(name)
    if (known !== undefined) return known
    const day: Day = { events: new Map(), unwritten: new Set(), isLoaded: false, usedMs: this.#nowMs() }
    this.#days.set(name, day)
    return day
  }

  async #loadDay(name: string): Promise<Day> {
    const day = this.#day(name)
    day.usedMs = this.#nowMs()
    if (day.isLoaded) return day
    const text = await this.#files.read(name)
    // Events in memory are newer than those in the file.
    const newer = [...day.events]
    day.events.clear()
    for (const it of parseLines(text)) if ('event' in it) day.events.set(it.event.id, it)
    for (const [id, stored] of newer) day.events.set(id, stored)
    day.isLoaded = true
    return day
  }
}

const parseLines = (text: string) => text.split('\n').flatMap(line => (line === '' ? [] : (parseEventLine(line) ?? [])))

function evictOldest({ events, unwritten }: Day): void {
  const [oldest] = events.keys()
  if (oldest === undefined) return
  events.delete(oldest)
  unwritten.delete(oldest)
}
