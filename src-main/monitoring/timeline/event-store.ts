// Stores the events of a cluster's timeline as JSON lines, in one file per day. Days are named by their date, such as `2026-01-31`, so they
// sort as strings. New and changed events go to a cache in memory first, and `flush` writes them.
// An ongoing event, such as "broker 2 is down", has `isOpen` set until it ends. It is then found again by its `span`, which is a key that
// names what is going on, such as `down 2`.
// Some events come from the cluster's metadata log. So the files also have lines with the position up to which that log has been read.
import { dayMs } from '../../shared/time/time-units.ts'
import type { TimelineEvent } from '../../contract/views/timeline.ts'
import { toDayName, type DayFiles } from './day-files.ts'
import { formatPositionLine, type ReadPosition } from './event-lines.ts'
import { DayCache } from './day-cache.ts'
import { DayFileWriter, type FlushScope } from './day-file-writer.ts'

const daysKept = 14
/** The size limit of a day's file. Beyond it, only warnings and errors are written. */
export const dayBytesMax = 2_097_152
/**
 * A file's budget, as a share of `dayBytesMax`. It is 20% at the start of the day, and rises evenly to 90% at the end, so that a busy
 * morning leaves room for the evening. While the file is over budget, the timeline saves space by combining similar events.
 */
const allowedShare = { atStart: 0.2, growthPerDay: 0.7 }

/**
 * The events of one connection for the last 14 days. An event that lasts several days is written to each day's file, so that a day can be
 * read on its own. If it was still ongoing at midnight, only a later file has its end.
 */
export class EventStore {
  /** Keyed by `span`. */
  readonly ongoingEvents = new Map<string, TimelineEvent>()
  readonly #files: DayFiles
  readonly #nowMs: () => number
  readonly #cache: DayCache
  readonly #writer: DayFileWriter
  #today: string
  #lastId = 0
  #position: ReadPosition | undefined
  #isPositionWritten = true
  /** Caches the time of the first event of the oldest day. */
  #oldest: { readonly day: string; readonly atMs: number } | undefined

  constructor(files: DayFiles, nowMs: () => number) {
    this.#files = files
    this.#nowMs = nowMs
    this.#cache = new DayCache(files, nowMs)
    this.#writer = new DayFileWriter(files, nowMs, dayBytesMax)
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
    return this.#writer.isFull(this.#today)
  }

  /** Adds an event, or replaces the one with its id. Pass `span` for an event that is ongoing, or has just ended. */
  put(event: TimelineEvent, span?: string): void {
    if (span !== undefined) {
      if (event.isOpen) this.ongoingEvents.set(span, event)
      else this.ongoingEvents.delete(span)
    }
    for (const dayName of this.#listTouchedDays(event)) this.#cache.put(dayName, { event, span })
  }

  /** Calls `onEvent` with the ongoing events, and with those of all days that the period touches, once each and in no order. */
  async visit(fromMs: number, toMs: number, onEvent: (event: TimelineEvent) => void): Promise<void> {
    // To save memory, `visitedIds` has only the events that could be found twice: those that can be in the files of several days.
    const visitedIds = new Set<number>()
    for (const event of this.ongoingEvents.values()) {
      visitedIds.add(event.id)
      onEvent(event)
    }
    // Newest day first, so that an event of several days is visited in its latest state.
    for (const dayName of this.#listDays().reverse()) {
      if (dayName < toDayName(fromMs) || dayName > toDayName(toMs)) continue
      const { events } = await this.#cache.load(dayName)
      for (const { event } of events.values()) {
        if (visitedIds.has(event.id)) continue
        if (mayBeInSeveralFiles(event)) visitedIds.add(event.id)
        onEvent(event)
      }
      if (dayName !== this.#today) this.#cache.freeIfOverLimit(dayName)
    }
  }

  /** The time of the oldest stored event, or null if there is none. */
  async oldestMs(): Promise<number | null> {
    for (const dayName of this.#listDays()) {
      if (this.#oldest?.day === dayName) return this.#oldest.atMs
      const { events } = await this.#cache.load(dayName)
      if (events.size === 0) continue
      let atMs = Number.POSITIVE_INFINITY
      for (const { event } of events.values()) atMs = Math.min(atMs, event.atMs)
      this.#oldest = { day: dayName, atMs }
      return atMs
    }
    return null
  }

  /**
   * Writes new and changed events, and frees the memory of past days that are no longer used. The scope 'all' writes everything now.
   * The scope 'due' writes nothing during the backoff after a failure, and delays rewriting events that have changed only a little.
   */
  flush(scope: FlushScope = 'due'): void {
    const nowMs = this.#nowMs()
    if (toDayName(nowMs) !== this.#today) this.#beginDay(nowMs)
    if (scope === 'due' && this.#writer.isBackingOff(nowMs)) return
    // Write the position before the events: a crash in between may then lose an event, but never shows one twice.
    if (!this.#isPositionWritten && this.#position !== undefined)
      this.#isPositionWritten = this.#writer.append(this.#today, formatPositionLine(this.#position))
    for (const [dayName, day] of this.#cache.days) {
      this.#writer.writeEvents(dayName, day, nowMs, scope)
      if (dayName !== this.#today) this.#cache.freeIfIdle(dayName, nowMs)
    }
  }

  /** Starts a new day. Its file gets the read position and the ongoing events again, because `#resume` reads only the newest file. */
  #beginDay(nowMs: number): void {
    this.#today = toDayName(nowMs)
    this.#removeExpiredDays()
    this.#isPositionWritten = false
    for (const [span, event] of this.ongoingEvents) this.put(event, span)
  }

  #removeExpiredDays(): void {
    const oldest = toDayName(findOldestKeptMs(this.#nowMs()))
    for (const dayName of this.#files.days()) if (dayName < oldest) this.#files.remove(dayName)
    this.#cache.discardBefore(oldest)
  }

  /** Restores the read position, the last id and the ongoing events from the newest file. */
  #resume(newestDay: string): void {
    const { events, position } = this.#cache.loadAtStartup(newestDay)
    this.#position = position
    for (const { event, span } of events.values()) {
      this.#lastId = Math.max(this.#lastId, event.id)
      if (span !== undefined && event.isOpen) this.ongoingEvents.set(span, event)
    }
  }

  /** Lists the days from an event's start to its end, without those that have expired. */
  #listTouchedDays(event: TimelineEvent): string[] {
    const nowMs = this.#nowMs()
    const firstMs = Math.max(event.atMs, findOldestKeptMs(nowMs))
    const lastDay = toDayName(findLastStoredMs(event, nowMs))
    const days: string[] = []
    for (let atMs = firstMs; toDayName(atMs) <= lastDay; atMs += dayMs) days.push(toDayName(atMs))
    return days
  }

  /** Lists the days that have a file or are in memory, oldest first. */
  #listDays(): string[] {
    return [...new Set([...this.#files.days(), ...this.#cache.days.keys()])].sort()
  }
}

/** Returns a time on the oldest day that is kept. Today counts as one of the `daysKept`. */
const findOldestKeptMs = (nowMs: number): number => nowMs - (daysKept - 1) * dayMs

/** Returns a time on the last day whose file gets the event. That is never before the event's start. */
function findLastStoredMs({ atMs, untilMs, isOpen }: TimelineEvent, nowMs: number): number {
  if (isOpen) return Math.max(atMs, nowMs)
  if (untilMs === null) return atMs
  // The limit keeps an end in the far future from creating a file for each day until then.
  const tomorrowMs = nowMs + dayMs
  const endMs = Math.min(untilMs, tomorrowMs)
  return Math.max(atMs, endMs)
}

const mayBeInSeveralFiles = ({ isOpen, atMs, untilMs }: TimelineEvent): boolean =>
  isOpen || (untilMs !== null && toDayName(untilMs) !== toDayName(atMs))
