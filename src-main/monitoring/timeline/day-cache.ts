// Keeps the events of a cluster's timeline in memory, by day. Each day also has a file of JSON lines, which is loaded when the day is read.
// Days are named by their date, such as `2026-01-31`, so they sort as strings.
// The cache does not write. It marks changed events as unwritten, and does not free a day that has such events.
import type { DayFiles } from './day-files.ts'
import { parseEventLine, type ReadPosition, type StoredEvent } from './event-lines.ts'

export interface CachedDay {
  /** By event id. */
  readonly events: Map<number, StoredEvent>
  /** The ids of the events that are newer in memory than in the file. Whoever writes an event removes its id. */
  readonly unwrittenIds: Set<number>
  /** False until the day's file has been loaded. */
  isLoaded: boolean
  lastUsedMs: number
}

/** Bounds memory while events cannot be written. The day's oldest events are then dropped. */
const eventsPerDayMax = 20_000
/** While all days together have more events than this, `freeIfOverLimit` frees a day. */
const cachedEventsMax = 30_000
/** `freeIfIdle` frees a day that has not been read for this long. */
const idleMs = 60_000

export class DayCache {
  readonly #files: DayFiles
  readonly #nowMs: () => number
  readonly #days = new Map<string, CachedDay>()

  constructor(files: DayFiles, nowMs: () => number) {
    this.#files = files
    this.#nowMs = nowMs
  }

  /** The days that are in memory, by name. */
  get days(): ReadonlyMap<string, CachedDay> {
    return this.#days
  }

  /** Adds an event to a day, or replaces the one with its id. */
  put(dayName: string, stored: StoredEvent): void {
    const day = this.#getOrCreate(dayName)
    day.events.set(stored.event.id, stored)
    day.unwrittenIds.add(stored.event.id)
    if (day.events.size > eventsPerDayMax) dropOldestEvent(day)
  }

  /** Returns all events of a day, and loads its file if necessary. */
  async load(dayName: string): Promise<CachedDay> {
    const day = this.#getOrCreate(dayName)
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

  /** Loads a day synchronously, before any `put`. Also returns the file's last position in the metadata log, if it has one. */
  loadAtStartup(dayName: string): { readonly events: CachedDay['events']; readonly position: ReadPosition | undefined } {
    const day = this.#getOrCreate(dayName)
    let position: ReadPosition | undefined
    for (const line of parseLines(this.#files.readNow(dayName))) {
      if ('event' in line) day.events.set(line.event.id, line)
      else position = line
    }
    day.isLoaded = true
    return { events: day.events, position }
  }

  freeIfOverLimit(dayName: string): void {
    let count = 0
    for (const { events } of this.#days.values()) count += events.size
    const isFullyWritten = this.#days.get(dayName)?.unwrittenIds.size === 0
    if (count > cachedEventsMax && isFullyWritten) this.#days.delete(dayName)
  }

  freeIfIdle(dayName: string, nowMs: number): void {
    const day = this.#days.get(dayName)
    const isIdle = day !== undefined && day.unwrittenIds.size === 0 && nowMs - day.lastUsedMs > idleMs
    if (isIdle) this.#days.delete(dayName)
  }

  /** Forgets the days that have expired, even if they have unwritten events. */
  discardBefore(oldestDayKept: string): void {
    for (const dayName of this.#days.keys()) if (dayName < oldestDayKept) this.#days.delete(dayName)
  }

  #getOrCreate(dayName: string): CachedDay {
    const cachedDay = this.#days.get(dayName)
    if (cachedDay !== undefined) return cachedDay
    const day: CachedDay = { events: new Map(), unwrittenIds: new Set(), isLoaded: false, lastUsedMs: this.#nowMs() }
    this.#days.set(dayName, day)
    return day
  }
}

/** Each line is an event or a read position. Lines that cannot be parsed are skipped. */
const parseLines = (text: string) => text.split('\n').flatMap(line => (line === '' ? [] : (parseEventLine(line) ?? [])))

function dropOldestEvent({ events, unwrittenIds }: CachedDay): void {
  const [oldest] = events.keys()
  if (oldest === undefined) return
  events.delete(oldest)
  unwrittenIds.delete(oldest)
}
