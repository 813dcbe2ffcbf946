// Stores the events of a cluster's timeline as JSON lines, in one file per day. Files are only appended to, so an event that changes is
// written again. Two kinds of events change:
// - An ongoing event, such as "broker 2 is down", has `isOpen` set until it ends. It is then found again by its `span`, which is a key
//   that names what is going on, such as `gone 2`.
// - A combined event, such as "1,200 partitions reassigned", stands for `count` similar events. Its count grows as more of them occur.
// Some events come from the cluster's metadata log. So the files also have lines with the position up to which that log has been read.
import { dayMs } from '../../shared/time/time-units.ts'
import type { TimelineEvent } from '../../contract/views/timeline.ts'
import { toDayName, type DayFiles } from './day-files.ts'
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
 * A file's budget, as a share of `dayBytesMax`. It is 20% at the start of the day, and rises evenly to 90% at the end, so that a busy
 * morning leaves room for the evening. While the file is over budget, the timeline saves space by combining more events.
 */
const allowedShare = { atStart: 0.2, growthPerDay: 0.7 }

/** The events of one day that are in memory. Days are identified by their date, such as `2026-01-31`, so they sort as strings. */
interface Day {
  /** By event id. */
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
  /** The end of the backoff after a failed write, or 0 if the last write has succeeded. */
  #retryAtMs = 0
  /** Caches the time of the first event of the oldest day. */
  #oldest: { readonly day: string; readonly atMs: number } | undefined

  constructor(files: DayFiles, nowMs: () => number) {
    this.#files = files
    this.#nowMs = nowMs
    this.#today = toDayName(nowMs())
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

  /** Calls `onEvent` with the ongoing events, and with those of all days that the period touches, once each and in no order. */
  async visit(fromMs: number, toMs: number, onEvent: (event: TimelineEvent) => void): Promise<void> {
    // This prevents duplicates. To save memory, it has only the events that can be in the files of several days.
    const visitedIds = new Set<number>()
    for (const event of this.ongoingEvents.values()) {
      visitedIds.add(event.id)
      onEvent(event)
    }
    // Newest day first, so that an event of several days is visited in its latest state.
    for (const dayName of this.#listDays().reverse()) {
      if (dayName < toDayName(fromMs) || dayName > toDayName(toMs)) continue
      const { events } = await this.#loadDay(dayName)
      for (const { event } of events.values()) {
        if (visitedIds.has(event.id)) continue
        if (mayBeInSeveralFiles(event)) visitedIds.add(event.id)
        onEvent(event)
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
   * Writes new and changed events, and frees the memory of past days that are no longer used. The scope 'all' writes everything now.
   * The scope 'due' writes nothing during the backoff after a failure, and delays rewriting events that have changed only a little.
   */
  flush(scope: 'due' | 'all' = 'due'): void {
    const nowMs = this.#nowMs()
    if (toDayName(nowMs) !== this.#today) this.#beginDay(nowMs)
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
    const dueEvents = dueIds.flatMap(id => day.events.get(id) ?? [])
    // A full file takes only warnings and errors. The other events count as written too, so that they are not tried again.
    const acceptedEvents = isFull ? dueEvents.filter(it => it.event.level !== 'info') : dueEvents
    const text = acceptedEvents.map(formatEventLine).join('')
    const hasFailed = text !== '' && !this.#append(dayName, text)
    if (hasFailed) return
    for (const { event } of dueEvents) this.#rememberWrite(event, nowMs)
    for (const id of dueIds) day.unwrittenIds.delete(id)
  }

  /** Returns false if the write has failed, which starts the backoff. */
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
    const isCombined = count !== 1
    const mayStillChange = isCombined || isOpen
    if (!mayStillChange) return
    this.#lastWrites.delete(id)
    this.#lastWrites.set(id, { atMs, count, isOpen })
    if (this.#lastWrites.size <= lastWritesMax) return
    const [oldestId] = this.#lastWrites.keys()
    if (oldestId !== undefined) this.#lastWrites.delete(oldestId)
  }

  /** Starts a new day. Its file gets the read position and the ongoing events again, because `#resume` reads only the newest file. */
  #beginDay(nowMs: number): void {
    this.#today = toDayName(nowMs)
    this.#removeExpiredDays()
    this.#isPositionWritten = false
    for (const [span, event] of this.ongoingEvents) this.put(event, span)
  }

  #removeExpiredDays(): void {
    const oldest = toDayName(this.#nowMs() - (daysKept - 1) * dayMs)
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

  /** Lists the days from an event's start to its end, without those that have expired. */
  #listTouchedDays({ atMs, untilMs, isOpen }: TimelineEvent): string[] {
    const nowMs = this.#nowMs()
    // The limit keeps an end in the far future from creating a file for each day until then.
    const endMs = isOpen ? nowMs : Math.min(untilMs ?? atMs, nowMs + dayMs)
    const lastMs = Math.max(atMs, endMs)
    const days: string[] = []
    const oldestMs = nowMs - (daysKept - 1) * dayMs
    for (let at = Math.max(atMs, oldestMs); toDayName(at) <= toDayName(lastMs); at += dayMs) days.push(toDayName(at))
    return days
  }

  /** Evicts the past day that was just read if too many events are in memory. It is reloaded when needed. */
  #evictIfOverLimit(dayJustRead: string): void {
    let count = 0
    for (const { events } of this.#days.values()) count += events.size
    const isFullyWritten = this.#days.get(dayJustRead)?.unwrittenIds.size === 0
    const isPastDay = dayJustRead !== this.#today
    if (count > pastEventsMax && isFullyWritten && isPastDay) this.#days.delete(dayJustRead)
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
    for (const line of parseLines(text)) if ('event' in line) day.events.set(line.event.id, line)
    for (const [id, stored] of eventsInMemory) day.events.set(id, stored)
    day.isLoaded = true
    return day
  }
}

const mayBeInSeveralFiles = ({ isOpen, atMs, untilMs }: TimelineEvent): boolean =>
  isOpen || (untilMs !== null && toDayName(untilMs) !== toDayName(atMs))

/** Each line is an event or a read position. Lines that cannot be parsed are skipped. */
const parseLines = (text: string) => text.split('\n').flatMap(line => (line === '' ? [] : (parseEventLine(line) ?? [])))

function evictOldest({ events, unwrittenIds }: Day): void {
  const [oldest] = events.keys()
  if (oldest === undefined) return
  events.delete(oldest)
  unwrittenIds.delete(oldest)
}
