import { isDamaged, type AnswerBatch, type FetchedBatch } from '../../../broker-core/client/reading/fetched-batch.ts'
import type { FetchedChunk } from '../../../broker-core/client/reading/read-ranges.ts'
import type { Compression } from '../../../broker-core/kafka/env/codec.ts'
import { batchIsControl } from '../../../broker-core/kafka/records/batch-header.ts'
import type { RecordCursor } from '../../../broker-core/kafka/records/record-reader.ts'
import type { Clock } from '../../../broker-core/kafka/env/clock.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { recordsOfBatch, type BatchReadOptions, createDamageCount } from '../reading/batch-records.ts'
import type { Isolation } from '../reading/partition-source.ts'
import { timeBoundsOf, type TimeRange } from '../reading/time-range.ts'
import { compileScreen, type ScreenCheck } from './raw-screen.ts'
import type { CountingFilter } from './counting-filter.ts'
import { CursorRecord, isWellFormed } from './cursor-record.ts'
import { DecompressAhead } from './decompress-ahead.ts'
import { sampledBytesMax, sampledRecordsMax } from './field-watch.ts'
import type { Gap } from '../../contract/coverage.ts'
import type { Explained } from '../../contract/views/search.ts'
import { createRegexTimeout, type RunWithTimeout } from './regex-timeout.ts'

export interface SearchOptions {
  readonly clock: Clock
  readonly filter: CountingFilter
  readonly range: TimeRange & { readonly isolation: Isolation }
  readonly compression: Compression
  readonly regexTimeoutMs?: number | undefined
  /** How many records in envelopes reach the filter before any is ruled out. With 0, none that is ruled out is sampled either. */
  readonly sampledRecords?: number
}

export interface SearchListener {
  /** Called for each match, and for each record with `damage`, which may hide matches. */
  found(record: LogRecord): void
  /** If given, takes those matches instead of `found` that need not be materialized. The record is valid only during the call. */
  readonly visit?: (record: LogRecord) => void
  /** Called before the records of a batch. */
  passed?(batch: FetchedBatch): void
  /** Called for the marker that ends a transaction. */
  marker?(batch: FetchedBatch): void
  /** Called before the search yields to the event loop. All records up to this one have been searched. */
  pausing?(record: LogRecord): void
  /** Called after each group of records, at least once per batch. Returning false ends the search. */
  flush?(): Promise<boolean> | boolean
}

/** Finds and counts the matching records in fetched chunks. Search, export, browse, copy and slice share it, so they always agree. */
export class RecordSearch {
  /** The number of records in the range, excluding control records and damaged ones. */
  scanned = 0
  readonly filter: CountingFilter
  readonly damaged = createDamageCount()
  readonly #options: SearchOptions
  readonly #check: ScreenCheck | undefined
  /** Also lets through the records that may have a field that is still missing. */
  readonly #wideCheck: ScreenCheck | undefined
  readonly #runWithTimeout: RunWithTimeout
  readonly #pause: EventLoopPause
  #materialized = 0

  constructor(options: SearchOptions) {
    this.#options = options
    this.#pause = newEventLoopPause(options.clock)
    this.filter = options.filter
    const { screen, fields, hasRegex, reader } = options.filter
    this.#runWithTimeout = hasRegex ? createRegexTimeout(options.regexTimeoutMs) : work => work()
    this.#check = compileScreen(screen, reader)
    this.#wideCheck = compileScreen(fields.widen(screen), reader)
  }

  /** Returns false if `flush` has ended the search. */
  async read(chunk: FetchedChunk, listener: SearchListener): Promise<boolean> {
    // Yield between chunks, so that this process can respond to liveness pings.
    await this.#pause.take()
    const group = { isEmpty: true }
    const select = this.#createSelector(chunk, listener, group)
    const batches = chunk.batches.filter(batch => (isDamaged(batch) ? batch.firstOffset : batch.header.baseOffset) < chunk.to)
    const ahead = new DecompressAhead(batches, this.#options.compression)
    for (const batch of batches) {
      const next = ahead.takeNext()
      const compression = next instanceof Promise ? await next : next
      if (!isDamaged(batch) && batchIsControl(batch.bytes, 0)) listener.marker?.(batch)
      if (this.#isHidden(batch)) continue
      if (!isDamaged(batch)) listener.passed?.(batch)
      for (const records of recordsOfBatch(batch, { compression, from: chunk.from, select })) {
        await this.#matchAll(chunk.partition, records, listener)
        group.isEmpty = true
        const continues = await listener.flush?.()
        if (continues === false) return false
      }
    }
    return true
  }

  /** Returns an error message if the filter failed on every record, which an empty result would hide. */
  failure(): string | null {
    const { undecodable, firstProblem } = this.filter
    return this.scanned > 0 && undecodable === this.scanned ? `the filter failed on every record: ${firstProblem}` : null
  }

  /** `isDone` is false while more records may be searched. */
  explain(isDone = true): Explained {
    const { start, untilMs } = this.#options.range
    return this.filter.explain({ isDone, hasTimeRange: start.kind === 'time' || untilMs !== null })
  }

  /** Returns the records that were fetched, but could not be searched. */
  gaps(): Gap[] {
    return [...this.filter.gaps(), ...this.damaged.gaps()]
  }

  #isHidden(batch: AnswerBatch): boolean {
    if (isDamaged(batch)) return false
    return batchIsControl(batch.bytes, 0) || (this.#options.range.isolation === 'read-committed' && batch.outcome === 'aborted')
  }

  /**
   * Decides for each record whether it is materialized for the filter, visited at the cursor, or ruled out by its raw bytes. While `group`
   * holds materialized records, none is visited, so that the listener gets all in order.
   */
  #createSelector(
    { partition, to }: FetchedChunk,
    { visit }: SearchListener,
    group: { isEmpty: boolean },
  ): NonNullable<BatchReadOptions['select']> {
    const { fromMs, untilMs } = timeBoundsOf(this.#options.range)
    const { filter } = this
    const queries = this.#options.sampledRecords === 0 ? undefined : filter.queries
    const parts = [...new Set(filter.matchParts)].map(part => filter.reader[part])
    const isPrepared = (cursor: RecordCursor) => {
      for (const part of parts) if (!part.isPrepared(cursor)) return false
      return true
    }
    return (cursor, batch) => {
      const mayMatch = (filter.fields.isSettled ? this.#check : this.#wideCheck)?.(cursor, [])
      const canVisit = visit !== undefined && filter.acceptsAll && !this.#isSampling && isWellFormed(cursor)
      const current = canVisit ? new CursorRecord(cursor, batch) : undefined
      return (offset, timestampMs) => {
        if (offset >= to || timestampMs < fromMs || timestampMs >= untilMs) return false
        if (current !== undefined && group.isEmpty && isPrepared(cursor)) {
          current.offset = offset
          current.timestampMs = timestampMs
          visit?.(current)
        } else if (mayMatch === undefined || this.#isSampled(cursor) || mayMatch(partition, offset, timestampMs)) {
          group.isEmpty = false
          this.#materialized += 1
          return true
        } else if (queries?.isClaimDue() === true && cursor.valueLength <= sampledBytesMax) {
          // The record cannot match, but the explanation of the query samples it.
          queries.claim(partition, offset, cursor.valueLength)
          group.isEmpty = false
          return true
        }
        this.scanned += 1
        return false
      }
    }
  }

  /** The hints about formats and fields come from the first records. */
  get #isSampling(): boolean {
    return this.#materialized < (this.#options.sampledRecords ?? sampledRecordsMax)
  }

  #isSampled(cursor: RecordCursor): boolean {
    const { key, value } = this.filter.reader
    if (!this.#isSampling || cursor.valueLength > sampledBytesMax) return false
    return (value.findEnvelope(cursor) ?? key.findEnvelope(cursor)) !== undefined
  }

  async #matchAll(partition: number, records: readonly LogRecord[], listener: SearchListener): Promise<void> {
    // Also without a registry, because the topic's format is learned from the records.
    await this.filter.loadSchemas(records)
    let next = 0
    const matchUntilPause = () => {
      for (let record = records[next]; record !== undefined; record = records[next]) {
        if (record.damage !== undefined) this.damaged.add(partition, record)
        if (record.damage !== undefined || this.#matches(partition, record)) listener.found(record)
        if (this.#pause.isDue()) return
        next += 1
      }
    }
    for (; next < records.length; next += 1) {
      this.#runWithTimeout(matchUntilPause)
      const last = records[next]
      if (last === undefined) return
      listener.pausing?.(last)
      await this.#pause.take()
    }
  }

  #matches(partition: number, record: LogRecord): boolean {
    this.scanned += 1
    return this.filter.matches(partition, record)
  }
}

const pauseIntervalMs = 50
/** The clock isn't read for every record, because that takes longer than a fast filter. */
const recordsPerClockRead = 32

interface EventLoopPause {
  /** Call this once per record. */
  isDue(): boolean
  /** Lets the event loop run, so that pings are answered and messages are sent. */
  take(): Promise<void>
}

/** Keeps a process responsive during a long loop over records, even if a filter is slow. */
function newEventLoopPause(clock: Clock): EventLoopPause {
  let count = 0
  let atMs = clock.monotonicMs()
  return {
    isDue() {
      count += 1
      // The time is checked for each of the first records after a pause, to notice a slow filter early.
      if (count % recordsPerClockRead !== 0 && count > recordsPerClockRead) return false
      return clock.monotonicMs() - atMs >= pauseIntervalMs
    },
    async take() {
      await new Promise(resolve => setImmediate(resolve))
      count = 0
      atMs = clock.monotonicMs()
    },
  }
}
