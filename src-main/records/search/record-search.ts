// Runs a filter over fetched batches. For speed, each record takes the cheapest of three paths:
// - If the filter accepts every record, the listener reads it *in place*: straight from the batch's bytes, through a cursor.
// - It is ruled out by the filter's *screen*, a quick check of its raw bytes. For the query `PAID`, the screen looks for that text.
// - It is *materialized* as a `LogRecord` object. Such records are collected into groups, and each group then goes to the real filter.
// Some records are materialized although they cannot match, because the filter needs samples for its hints to the user:
// - Its `fieldWatch` learns from the first records which formats and fields the topic has, for example to point out a misspelt field.
// - Its `queryWatch` also needs some ruled-out records, to estimate how often each term of the query matches.
import { isDamaged, type FetchedOrDamagedBatch, type FetchedBatch } from '../../../broker-core/client/reading/fetched-batch.ts'
import type { FetchedChunk } from '../../../broker-core/client/reading/read-ranges.ts'
import type { Compression } from '../../../broker-core/kafka/env/codec.ts'
import { batchIsControl } from '../../../broker-core/kafka/records/batch-header.ts'
import type { RecordCursor } from '../../../broker-core/kafka/records/record-reader.ts'
import type { Clock } from '../../../broker-core/kafka/env/clock.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { recordsOfBatch, type BatchReadOptions, createDamageCount } from '../reading/batch-records.ts'
import type { Isolation } from '../reading/partition-source.ts'
import { timeBoundsOf, type TimeRange } from '../reading/time-range.ts'
import { compileScreen, type ScreenCheck } from './compile-screen.ts'
import type { CountingFilter } from './counting-filter.ts'
import { CursorRecord, isWellFormed } from './cursor-record.ts'
import { DecompressAhead } from './decompress-ahead.ts'
import { sampledBytesMax, sampledRecordsMax } from './field-watch.ts'
import type { SegmentCache } from './needle-search.ts'
import type { Gap } from '../../contract/coverage.ts'
import type { Explained } from '../../contract/views/search.ts'
import { createRegexTimeout, type RunWithTimeout } from './regex-timeout.ts'

export interface SearchOptions {
  readonly clock: Clock
  readonly filter: CountingFilter
  readonly range: TimeRange & { readonly isolation: Isolation }
  readonly compression: Compression
  readonly regexTimeoutMs?: number | undefined
  /**
   * How many of the first records `fieldWatch` gets. Until then, a record with a known schema is materialized even if the screen would
   * rule it out. With 0, neither `fieldWatch` nor `queryWatch` gets any ruled-out records.
   */
  readonly sampledRecords?: number
}

export interface SearchListener {
  /** Called for each match. Also called for each record with `damage`, which stands for unreadable records that might have matched. */
  found(record: LogRecord): void
  /** If given, it is called instead of `found` for each match that can be read in place. The record is valid only during the call. */
  readonly visit?: (record: LogRecord) => void
  /** Called before the records of a batch. */
  passed?(batch: FetchedBatch): void
  /** Called for the marker that ends a transaction. */
  onTransactionMarker?(batch: FetchedBatch): void
  /** Called before the search yields to the event loop. All records up to this one have been searched. */
  beforePause?(record: LogRecord): void
  /** Called after each group of records, at least once per batch. Returning false ends the search. */
  flush?(): Promise<boolean> | boolean
}

/** Chooses one of the three paths for each record of a chunk. */
interface Selector {
  /** Is called once per batch. The function that it returns is called once per record, and returns true to materialize the record. */
  readonly select: NonNullable<BatchReadOptions['select']>
  /** Tells the selector that all records that it has materialized so far have been matched, so that none is pending. */
  readonly clearPending: () => void
}

/** Finds and counts the matching records in fetched chunks. Search, export, browse, copy and slice share it, so they always agree. */
export class RecordSearch {
  /** The number of records in the range, excluding control records and damaged ones. */
  scanned = 0
  readonly filter: CountingFilter
  readonly damaged = createDamageCount()
  readonly #options: SearchOptions
  /** The filter's compiled screen. */
  readonly #screenCheck: ScreenCheck | undefined
  /** A wider screen, used while a field of the query has not been seen yet. It also passes the records that may have that field. */
  readonly #wideScreenCheck: ScreenCheck | undefined
  readonly #runWithTimeout: RunWithTimeout
  readonly #pause: EventLoopPause
  /** The number of records that have passed or bypassed the screen. */
  #candidateCount = 0

  constructor(options: SearchOptions) {
    this.#options = options
    this.#pause = newEventLoopPause(options.clock)
    this.filter = options.filter
    const { screen, fieldWatch, hasRegex, reader } = options.filter
    this.#runWithTimeout = hasRegex ? createRegexTimeout(options.regexTimeoutMs) : work => work()
    this.#screenCheck = compileScreen(screen, reader)
    this.#wideScreenCheck = compileScreen(fieldWatch.widen(screen), reader)
  }

  /** Returns false if `flush` has ended the search. */
  async read(chunk: FetchedChunk, listener: SearchListener): Promise<boolean> {
    // Yield between chunks, so that this process can respond to liveness pings.
    await this.#pause.take()
    const { select, clearPending } = this.#createSelector(chunk, listener)
    const batches = chunk.batches.filter(batch => (isDamaged(batch) ? batch.firstOffset : batch.header.baseOffset) < chunk.to)
    const decompressor = new DecompressAhead(batches, this.#options.compression)
    for (const batch of batches) {
      // The next batches may be decompressed in the background. This returns the codec to read the current one with.
      const compressionOrPromise = decompressor.takeNext()
      const compression = compressionOrPromise instanceof Promise ? await compressionOrPromise : compressionOrPromise
      if (!isDamaged(batch) && batchIsControl(batch.bytes, 0)) listener.onTransactionMarker?.(batch)
      if (this.#isHidden(batch)) continue
      if (!isDamaged(batch)) listener.passed?.(batch)
      for (const records of recordsOfBatch(batch, { compression, from: chunk.from, select })) {
        await this.#matchAll(chunk.partition, records, listener)
        clearPending()
        const shouldContinue = await listener.flush?.()
        if (shouldContinue === false) return false
      }
    }
    return true
  }

  /** Returns an error message if the filter failed on every record, which an empty result would hide. */
  failure(): string | null {
    const { undecodable, firstProblem } = this.filter
    return this.scanned > 0 && undecodable === this.scanned ? `the filter failed on every record: ${firstProblem}` : null
  }

  /** Returns the hints about the query for the user. `isDone` is false while more records may be searched. */
  explain(isDone = true): Explained {
    const { start, untilMs } = this.#options.range
    return this.filter.explain({ isDone, hasTimeRange: start.kind === 'time' || untilMs !== null })
  }

  /** Describes the records that were fetched, but could not be searched. */
  gaps(): Gap[] {
    return [...this.filter.gaps(), ...this.damaged.gaps()]
  }

  /** Whether a consumer would skip the batch: a transaction marker, or aborted records under read_committed. */
  #isHidden(batch: FetchedOrDamagedBatch): boolean {
    if (isDamaged(batch)) return false
    return batchIsControl(batch.bytes, 0) || (this.#options.range.isolation === 'read-committed' && batch.outcome === 'aborted')
  }

  #createSelector({ partition, to }: FetchedChunk, { visit }: SearchListener): Selector {
    const { fromMs, untilMs } = timeBoundsOf(this.#options.range)
    const canDecodeInPlace = createInPlaceTest(this.filter)
    /** Whether there are materialized records that the listener has not received yet. */
    let hasPendingRecords = false
    const select: Selector['select'] = (cursor, batch) => {
      const mayMatch = this.#prepareScreen(cursor)
      const readsInPlace = visit !== undefined && this.#canReadBatchInPlace(cursor)
      const cursorRecord = readsInPlace ? new CursorRecord(cursor, batch) : undefined
      return (offset, timestampMs) => {
        const isOutOfRange = offset >= to || timestampMs < fromMs || timestampMs >= untilMs
        if (isOutOfRange) return false
        // Read the record in place, unless it would then reach the listener before earlier records that are still pending.
        if (cursorRecord !== undefined && !hasPendingRecords && canDecodeInPlace(cursor)) {
          cursorRecord.offset = offset
          cursorRecord.timestampMs = timestampMs
          visit?.(cursorRecord)
          this.scanned += 1
          return false
        }
        // A candidate is a record that the screen does not rule out.
        const isCandidate = mayMatch === undefined || this.#isInFormatSample(cursor) || mayMatch(partition, offset, timestampMs)
        if (isCandidate) this.#candidateCount += 1
        const isMaterialized = isCandidate || this.#reserveForExplanation(partition, offset, cursor)
        // A materialized record is counted later, when it reaches the filter.
        if (isMaterialized) hasPendingRecords = true
        else this.scanned += 1
        return isMaterialized
      }
    }
    const clearPending = () => {
      hasPendingRecords = false
    }
    return { select, clearPending }
  }

  /** Records need not be materialized if all of them match, and none is needed as a sample. */
  #canReadBatchInPlace(cursor: RecordCursor): boolean {
    return this.filter.acceptsAll && !this.#isSamplingFormats && isWellFormed(cursor)
  }

  /** Returns the screen for the records of one batch, or undefined if none can be ruled out. */
  #prepareScreen(cursor: RecordCursor): ReturnType<ScreenCheck> | undefined {
    const areFieldHintsFinal = this.filter.fieldWatch.isSettled
    const screenCheck = areFieldHintsFinal ? this.#screenCheck : this.#wideScreenCheck
    if (screenCheck === undefined) return undefined
    const emptyTextCache: SegmentCache = []
    return screenCheck(cursor, emptyTextCache)
  }

  /** Offers a ruled-out record to `queryWatch`. Returns true if it takes the record for its sample. */
  #reserveForExplanation(partition: number, offset: number, { valueLength }: RecordCursor): boolean {
    const { queryWatch } = this.filter
    if (queryWatch === undefined || this.#options.sampledRecords === 0) return false
    if (!queryWatch.isRuledOutSampleDue() || valueLength > sampledBytesMax) return false
    queryWatch.reserveRuledOut(partition, offset, valueLength)
    return true
  }

  /** Whether `fieldWatch` still needs records for its sample. */
  get #isSamplingFormats(): boolean {
    return this.#candidateCount < (this.#options.sampledRecords ?? sampledRecordsMax)
  }

  /** Whether the record bypasses the screen because `fieldWatch` needs it. That only applies to records with a known schema. */
  #isInFormatSample(cursor: RecordCursor): boolean {
    const { key, value } = this.filter.reader
    if (!this.#isSamplingFormats || cursor.valueLength > sampledBytesMax) return false
    // The envelope is the part of a key or value that names its schema.
    return (value.findEnvelope(cursor) ?? key.findEnvelope(cursor)) !== undefined
  }

  /** Passes a group of materialized records to the filter, with a pause for the event loop whenever one is due. */
  async #matchAll(partition: number, records: readonly LogRecord[], listener: SearchListener): Promise<void> {
    // `loadSchemas` is needed even without a schema registry, because it also detects the topic's format from the records.
    await this.filter.loadSchemas(records)
    let nextIndex = 0
    let isPauseDue = false
    const matchUntilPause = () => {
      isPauseDue = false
      while (nextIndex < records.length && !isPauseDue) {
        this.#matchOne(partition, records[nextIndex] as LogRecord, listener)
        nextIndex += 1
        isPauseDue = this.#pause.isDue()
      }
    }
    while (nextIndex < records.length) {
      this.#runWithTimeout(matchUntilPause)
      if (!isPauseDue) return
      listener.beforePause?.(records[nextIndex - 1] as LogRecord)
      await this.#pause.take()
    }
  }

  #matchOne(partition: number, record: LogRecord, listener: SearchListener): void {
    if (record.damage === undefined) {
      this.scanned += 1
      if (this.filter.matches(partition, record)) listener.found(record)
    } else {
      this.damaged.add(partition, record)
      listener.found(record)
    }
  }
}

/** A record can be read in place only if the schemas of its key and value, as far as the caller needs them, have been loaded. */
function createInPlaceTest({ matchParts, reader }: CountingFilter): (cursor: RecordCursor) => boolean {
  const partReaders = [...new Set(matchParts)].map(part => reader[part])
  return cursor => {
    for (const partReader of partReaders) if (!partReader.canDecodeInPlace(cursor)) return false
    return true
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
  let recordsSincePause = 0
  let lastPauseMs = clock.monotonicMs()
  return {
    isDue() {
      recordsSincePause += 1
      // The time is checked for each of the first records after a pause, to notice a slow filter early.
      const readsClock = recordsSincePause <= recordsPerClockRead || recordsSincePause % recordsPerClockRead === 0
      return readsClock && clock.monotonicMs() - lastPauseMs >= pauseIntervalMs
    },
    async take() {
      await new Promise(resolve => setImmediate(resolve))
      recordsSincePause = 0
      lastPauseMs = clock.monotonicMs()
    },
  }
}
