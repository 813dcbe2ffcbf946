// Stores the events of a cluster's timeline as JSON lines, in one file per day. The files also record how far the cluster's metadata log,
// a source of events, has been read. Files are only appended to: an event that changes is written again.
// Events change in two ways: an ongoing one ("broker 2 is down") ends, and a combined one ("1,200 partitions reassigned") grows.
// An ongoing event has `isOpen` set, and has a `span`: a key such as `gone 2`, by which it is found again when it ends.
import { dayMs } from '../../shared/time/time-units.ts'
import type { TimelineEvent } from '../../contract/views/timeline.ts'
import { dayOfFile, type DayFiles } from './day-files.ts'
import { formatEventLine, formatPositionLine, parseEventLine, type ReadPosition, type StoredEvent } from './event-lines.ts'

const daysKept = 14
/** The size limit of a day's file. Beyond it, only warnings and errors are written. */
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
/** The number of combined or ongoing events whose last write is remembered. */
const lastWritesMax = 1_000
/**
 * The share of `dayBytesMax` that a file may use before the timeline saves space by combining all events without a duration:
 * 20% at the start of its day, rising evenly to 90% at the end. That way a busy morning leaves room for the evening.
 */
const allowedShare = { atStart: 0.2, growthPerDay: 0.7 }

interface Day {
  readonly events: Map<number, StoredEvent>
  /** The ids of the events that are newer in memory than in the file. */
  readonly unwrittenIds: Set<number>
  /** False until the day's file has been loaded. */
  isLoaded: boolean
  lastUsedMs: number
}

/** The state in which a combined or ongoing event was last written. */
interface LastWrite {
  readonly atMs: number
  readonly count: number
  readonly isOpen: boolean
}

/**
 * The events of one connection for the last 14 days. An event that lasts several days is written to each day's file, so that a day can be
 * read on its own. If it was still ongoing at midnight, only a later file has its end.
 */
export class EventStore {
  /** Keyed by `span`. */
  readonly ongoingEvents = new Map<string, TimelineEvent>()
  readonly #files: DayFiles
  readonly #nowMs: () => number
  readonly #days = new Map<string, Day>()
  readonly #lastWrites = new Map<number, LastWrite>()
  #today: string
  #lastId = 0
  #position: ReadPosition | undefined
  #isPositionWritten = true
  #retryAtMs = 0
  /** Caches the time of the first event of the oldest day. */
  #oldest: { readonly day: string; readonly atMs: number } | undefined

  constructor(files: DayFiles, nowMs: () => number) {
    this.#files = files
    this.#nowMs = nowMs
    this.#today = dayOfFile(nowMs())
    this.#removeExpiredDays()
    const newestDay = files.days().at(-1)
    if (newestDay !== undefined) this.#resume(newestDay)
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
  get isOverBudget(): boolean {
    const elapsedShare = (this.#nowMs() % dayMs) / dayMs
    const allowedBytes = dayBytesMax * (allowedShare.atStart + allowedShare.growthPerDay * elapsedShare)
    return this.#files.sizeBytes(this.#today) > allowedBytes
  }

  /** True if only warnings and errors are still written to today's file. */
  get isFull(): boolean {
    return this.#files.sizeBytes(this.#today) > dayBytesMax
  }

  /** Adds an event, or replaces the one with its id. Pass `span` for an event that is ongoing, or has just ended. */
  put(event: TimelineEvent, span?: string): void {
    if (span !== undefined && event.isOpen) this.ongoingEvents.set(span, event)
    else if (span !== undefined) this.ongoingEvents.delete(span)
    for (const dayName of this.#listTouchedDays(event)) {
      const day = this.#getOrCreateDay(dayName)
      day.events.set(event.id, { event, span })
      day.unwrittenIds.add(event.id)
      if (day.events.size > eventsInMemoryMax) evictOldest(day)
    }
  }

  /** Calls `visit` with the events of all days that the period touches, once each, in no order. */
  async visit(fromMs: number, toMs: number, visit: (event: TimelineEvent) => void): Promise<void> {
    // Only events that can be in the files of several days need to be remembered.
    const visitedIds = new Set<number>()
    for (const event of this.ongoingEvents.values()) {
      visitedIds.add(event.id)
      visit(event)
    }
    // Newest day first, so that an event of several days is visited in its latest state.
    for (const dayName of this.#listDays().reverse()) {
      if (dayName < dayOfFile(fromMs) || dayName > dayOfFile(toMs)) continue
      const { events } = await this.#loadDay(dayName)
      for (const { event } of events.values()) {
        if (visitedIds.has(event.id)) continue
        const spansSeveralDays = event.isOpen || (event.untilMs !== null && dayOfFile(event.untilMs) !== dayOfFile(event.atMs))
        if (spansSeveralDays) visitedIds.add(event.id)
        visit(event)
      }
      this.#evictIfOverLimit(dayName)
    }
  }

  /** The time of the oldest stored event, or null if there is none. */
  async oldestMs(): Promise<number | null> {
    for (const dayName of this.#listDays()) {
      if (this.#oldest?.day === dayName) return this.#oldest.atMs
      const { events } = await this.#loadDay(dayName)
      let atMs = Number.POSITIVE_INFINITY
      for (const { event } of events.values()) atMs = Math.min(atMs, event.atMs)
      if (atMs === Number.POSITIVE_INFINITY) continue
      this.#oldest = { day: dayName, atMs }
      return atMs
    }
    return null
  }

  /**
   * Writes new and changed events. With the scope 'due', it respects the backoff, and delays rewriting events that have changed
   * only a little.
   */
  flush(scope: 'due' | 'all' = 'due'): void {
    const nowMs = this.#nowMs()
    if (dayOfFile(nowMs) !== this.#today) this.#beginDay(nowMs)
    if (scope === 'due' && nowMs < this.#retryAtMs) return
    // Write the position before the events: a crash in between may then lose an event, but never shows one twice.
    if (!this.#isPositionWritten && this.#position !== undefined)
      this.#isPositionWritten = this.#append(this.#today, formatPositionLine(this.#position))
    for (const [dayName, day] of this.#days) {
      this.#write(dayName, day, nowMs, scope)
      const isIdle = day.unwrittenIds.size === 0 && nowMs - day.lastUsedMs > idleMs
      if (isIdle && dayName !== this.#today) this.#days.delete(dayName)
    }
  }

  #write(dayName: string, day: Day, nowMs: number, scope: 'due' | 'all'): void {
    const dueIds = [...day.unwrittenIds].filter(id => scope === 'all' || this.#isDue(day.events.get(id), nowMs))
    if (dueIds.length === 0) return
    const isFull = this.#files.sizeBytes(dayName) > dayBytesMax
    const stored = dueIds.flatMap(id => day.events.get(id) ?? [])
    const text = stored
      .filter(it => !isFull || it.event.level !== 'info')
      .map(formatEventLine)
      .join('')
    if (text !== '' && !this.#append(dayName, text)) return
    for (const { event } of stored) this.#rememberWrite(event, nowMs)
    for (const id of dueIds) day.unwrittenIds.delete(id)
  }

  #append(dayName: string, text: string): boolean {
    const isWritten = this.#files.append(dayName, text)
    this.#retryAtMs = isWritten ? 0 : this.#nowMs() + retryAfterMs
    return isWritten
  }

  /** A new event is due at once. A changed one is due if it has ended, if its count has doubled, or after `rewriteAfterMs`. */
  #isDue(stored: StoredEvent | undefined, nowMs: number): boolean {
    const lastWrite = stored && this.#lastWrites.get(stored.event.id)
    if (stored === undefined || lastWrite === undefined) return true
    const { isOpen, count } = stored.event
    return lastWrite.isOpen !== isOpen || count >= lastWrite.count * 2 || nowMs - lastWrite.atMs >= rewriteAfterMs
  }

  /** Remembers how an event that may still change was written. The map stays ordered by the time of the last write. */
  #rememberWrite({ id, count, isOpen }: TimelineEvent, atMs: number): void {
    const mayStillChange = count !== 1 || isOpen
    if (!mayStillChange) return
    this.#lastWrites.delete(id)
    this.#lastWrites.set(id, { atMs, count, isOpen })
    if (this.#lastWrites.size <= lastWritesMax) return
    const [oldestId] = this.#lastWrites.keys()
    if (oldestId !== undefined) this.#lastWrites.delete(oldestId)
  }

  /** Ongoing events are also written to the new day's file. */
  #beginDay(nowMs: number): void {
    this.#today = dayOfFile(nowMs)
    this.#removeExpiredDays()
    this.#isPositionWritten = false
    for (const [span, event] of this.ongoingEvents) this.put(event, span)
  }

  #removeExpiredDays(): void {
    const oldest = dayOfFile(this.#nowMs() - (daysKept - 1) * dayMs)
    for (const dayName of this.#files.days()) if (dayName < oldest) this.#files.remove(dayName)
    for (const dayName of this.#days.keys()) if (dayName < oldest) this.#days.delete(dayName)
  }

  /** Restores the read position, the last id and the ongoing events from the newest file. */
  #resume(newestDay: string): void {
    const day = this.#getOrCreateDay(newestDay)
    for (const line of parseLines(this.#files.readNow(newestDay))) {
      if ('event' in line) day.events.set(line.event.id, line)
      else this.#position = line
    }
    day.isLoaded = true
    for (const { event, span } of day.events.values()) {
      this.#lastId = Math.max(this.#lastId, event.id)
      if (span !== undefined && event.isOpen) this.ongoingEvents.set(span, event)
    }
  }

  /** The days that an event touches, as far as they are kept. */
  #listTouchedDays({ atMs, untilMs, isOpen }: TimelineEvent): string[] {
    const nowMs = this.#nowMs()
    // The limit keeps an end in the far future from creating a file for each day until then.
    const endMs = isOpen ? nowMs : Math.min(untilMs ?? atMs, nowMs + dayMs)
    const lastMs = Math.max(atMs, endMs)
    const days: string[] = []
    const oldestMs = nowMs - (daysKept - 1) * dayMs
    for (let at = Math.max(atMs, oldestMs); dayOfFile(at) <= dayOfFile(lastMs); at += dayMs) days.push(dayOfFile(at))
    return days
  }

  /** Evicts the past day that was just read if too many events are in memory. It is reloaded when needed. */
  #evictIfOverLimit(dayJustRead: string): void {
    let count = 0
    for (const { events } of this.#days.values()) count += events.size
    const day = this.#days.get(dayJustRead)
    if (count > pastEventsMax && day?.unwrittenIds.size === 0 && dayJustRead !== this.#today) this.#days.delete(dayJustRead)
  }

  #listDays(): string[] {
    return [...new Set([...this.#files.days(), ...this.#days.keys()])].sort()
  }

  #getOrCreateDay(dayName: string): Day {
    const cachedDay = this.#days.get(dayName)
    if (cachedDay !== undefined) return cachedDay
    const day: Day = { events: new Map(), unwrittenIds: new Set(), isLoaded: false, lastUsedMs: this.#nowMs() }
    this.#days.set(dayName, day)
    return day
  }

  async #loadDay(dayName: string): Promise<Day> {
    const day = this.#getOrCreateDay(dayName)
    day.lastUsedMs = this.#nowMs()
    if (day.isLoaded) return day
    const text = await this.#files.read(dayName)
    // Events in memory are newer than those in the file.
    const eventsInMemory = [...day.events]
    day.events.clear()
    for (const it of parseLines(text)) if ('event' in it) day.events.set(it.event.id, it)
    for (const [id, stored] of eventsInMemory) day.events.set(id, stored)
    day.isLoaded = true
    return day
  }
}

const parseLines = (text: string) => text.split('\n').flatMap(line => (line === '' ? [] : (parseEventLine(line) ?? [])))

function evictOldest({ events, unwrittenIds }: Day): void {
  const [oldest] = events.keys()
  if (oldest === undefined) return
  events.delete(oldest)
  unwrittenIds.delete(oldest)
}
