// Appends the events of a cluster's timeline to the file of their day, and keeps these files small.
// A file is only appended to, so an event that changes is written again. Some change often: the `count` of a combined event, such as
// "1,200 partitions reassigned", grows with every further partition. Such an event is only rewritten when that is *due*.
// An ongoing event (`isOpen`), such as "broker 2 is down", changes when it ends.
import type { TimelineEvent } from '../../contract/views/timeline.ts'
import type { DayFiles } from './day-files.ts'
import { formatEventLine, type StoredEvent } from './event-lines.ts'
import type { CachedDay } from './day-cache.ts'

/** 'all' writes every unwritten event. 'due' delays rewriting the events that have changed only a little. */
export type FlushScope = 'due' | 'all'

/** The state in which a combined or ongoing event was last written. */
interface LastWrite {
  readonly atMs: number
  readonly count: number
  readonly isOpen: boolean
}

/** A changed event is due after this time at the latest. */
const rewriteAfterMs = 60_000
/** The backoff after a failed write. */
const retryAfterMs = 30_000
/** The number of combined or ongoing events whose last write is remembered. */
const lastWritesMax = 1_000

export class DayFileWriter {
  readonly #files: DayFiles
  readonly #nowMs: () => number
  readonly #fileBytesMax: number
  /** By event id, in the order of the writes. */
  readonly #lastWrites = new Map<number, LastWrite>()
  /** The end of the backoff after a failed write, or 0 if the last write has succeeded. */
  #retryAtMs = 0

  /** A file that is larger than `fileBytesMax` is full, and takes only warnings and errors. */
  constructor(files: DayFiles, nowMs: () => number, fileBytesMax: number) {
    this.#files = files
    this.#nowMs = nowMs
    this.#fileBytesMax = fileBytesMax
  }

  isFull(dayName: string): boolean {
    return this.#files.sizeBytes(dayName) > this.#fileBytesMax
  }

  /** True for a while after a write has failed. The caller should then postpone the writes that can wait. */
  isBackingOff(nowMs: number): boolean {
    return nowMs < this.#retryAtMs
  }

  /** Writes a day's unwritten events. If that fails, they stay unwritten. */
  writeEvents(dayName: string, day: CachedDay, nowMs: number, scope: FlushScope): void {
    const dueIds = [...day.unwrittenIds].filter(id => scope === 'all' || this.#isDue(day.events.get(id), nowMs))
    if (dueIds.length === 0) return
    const dueEvents = dueIds.flatMap(id => day.events.get(id) ?? [])
    // The events that a full file does not take count as written too, so that they are not tried again.
    const acceptedEvents = this.isFull(dayName) ? dueEvents.filter(it => it.event.level !== 'info') : dueEvents
    if (acceptedEvents.length > 0) {
      const isWritten = this.append(dayName, acceptedEvents.map(formatEventLine).join(''))
      if (!isWritten) return
    }
    for (const { event } of dueEvents) this.#rememberWrite(event, nowMs)
    for (const id of dueIds) day.unwrittenIds.delete(id)
  }

  /** Returns false if the write has failed, which starts the backoff. */
  append(dayName: string, text: string): boolean {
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

  /** Remembers the state in which an event was written, if it may still change. Beyond the limit, the oldest write is forgotten. */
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
}
