import { isDamaged, type AnswerBatch, type FetchedBatch } from '../../../broker-core/client/reading/fetched-batch.ts'
import type { FetchedChunk } from '../../../broker-core/client/reading/read-ranges.ts'
import type { Compression } from '../../../broker-core/kafka/env/codec.ts'
import { batchIsControl } from '../../../broker-core/kafka/records/batch-header.ts'
import type { RecordCursor } from '../../../broker-core/kafka/records/record-reader.ts'
import { CorruptRecords, VarintReader } from '../../../broker-core/kafka/records/record-varint.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { createPlainTextTest } from '../../formats/decoders/text.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { recordsOfBatch, type BatchReadOptions, createDamageCount } from '../reading/batch-records.ts'
import type { Isolation } from '../reading/partition-source.ts'
import { timeBoundsOf, type TimeRange } from '../reading/time-range.ts'
import { needleSearch } from './needle-search.ts'
import type { Needle } from './record-filter.ts'
import type { CountingFilter } from './counting-filter.ts'
import type { Gap } from '../../contract/coverage.ts'

export interface SearchOptions {
  readonly filter: CountingFilter
  readonly range: TimeRange & { readonly isolation: Isolation }
  readonly decoding: Decoding
  readonly compression: Compression
}

export interface SearchListener {
  /** Called for each match, and for each record with `damage`, which may hide matches. */
  found(record: LogRecord): void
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
  readonly #check: NeedleCheck | undefined
  readonly #pause = newEventLoopPause()

  constructor(options: SearchOptions) {
    this.#options = options
    this.filter = options.filter
    this.#check = needleCheck(options.filter.needle, options.decoding)
  }

  /** Returns false if `flush` has ended the search. */
  async read(chunk: FetchedChunk, listener: SearchListener): Promise<boolean> {
    // Yield between chunks, so that this process can respond to liveness pings.
    await this.#pause.take()
    const reading = { compression: this.#options.compression, from: chunk.from, select: this.#selection(chunk) }
    for (const batch of chunk.batches) {
      if ((isDamaged(batch) ? batch.firstOffset : batch.header.baseOffset) >= chunk.to) break
      if (!isDamaged(batch) && batchIsControl(batch.bytes, 0)) listener.marker?.(batch)
      if (this.#isHidden(batch)) continue
      if (!isDamaged(batch)) listener.passed?.(batch)
      for (const records of recordsOfBatch(batch, reading)) {
        await this.#matchAll(chunk.partition, records, listener)
        if ((await listener.flush?.()) === false) return false
      }
    }
    return true
  }

  /** Returns an error message if the filter failed on every record, which an empty result would hide. */
  failure(): string | null {
    const { undecodable, firstProblem } = this.filter
    return this.scanned > 0 && undecodable === this.scanned ? `the filter failed on every record: ${firstProblem}` : null
  }

  /** Returns the records that were fetched, but could not be searched. */
  gaps(): Gap[] {
    return [...this.filter.gaps(), ...this.damaged.gaps()]
  }

  #isHidden(batch: AnswerBatch): boolean {
    if (isDamaged(batch)) return false
    return batchIsControl(batch.bytes, 0) || (this.#options.range.isolation === 'read-committed' && batch.outcome === 'aborted')
  }

  #selection({ to }: FetchedChunk): NonNullable<BatchReadOptions['select']> {
    const { fromMs, untilMs } = timeBoundsOf(this.#options.range)
    const isExempt = this.filter.needle?.unless
    return cursor => {
      const mayMatch = this.#check?.(cursor)
      return (offset, timestampMs) => {
        if (offset >= to || timestampMs < fromMs || timestampMs >= untilMs) return false
        if (mayMatch === undefined || mayMatch() || isExempt?.(offset, timestampMs) === true) return true
        this.scanned += 1
        return false
      }
    }
  }

  async #matchAll(partition: number, records: readonly LogRecord[], listener: SearchListener): Promise<void> {
    // Also without a registry, because the topic's format is learned from the records.
    await this.filter.loadSchemas(records)
    for (const record of records) {
      if (record.damage !== undefined) this.damaged.add(partition, record)
      if (record.damage !== undefined || this.#matches(partition, record)) listener.found(record)
      if (this.#pause.isDue()) {
        listener.pausing?.(record)
        await this.#pause.take()
      }
    }
  }

  #matches(partition: number, record: LogRecord): boolean {
    this.scanned += 1
    return this.filter.matches(partition, record)
  }
}

const pauseIntervalMs = 50
/** The clock isn't read for every record, because that takes longer than a fast filter. */
const countBetween = 32

interface EventLoopPause {
  /** Call this once per record. */
  isDue(): boolean
  /** Lets the event loop run, so that pings are answered and messages are sent. */
  take(): Promise<void>
}

/** Keeps a process responsive during a long loop over records, even if a filter is slow. */
function newEventLoopPause(): EventLoopPause {
  let count = 0
  let atMs = performance.now()
  return {
    isDue() {
      count += 1
      // The time is checked for each of the first records after a pause, to notice a slow filter early.
      if (count % countBetween !== 0 && count > countBetween) return false
      return performance.now() - atMs >= pauseIntervalMs
    },
    async take() {
      await new Promise(resolve => setImmediate(resolve))
      count = 0
      atMs = performance.now()
    },
  }
}

/** Prepares a batch. The returned function reports whether the record at the cursor may match. */
type NeedleCheck = (cursor: RecordCursor) => () => boolean

type IsPlain = (from: number, to: number) => boolean

/** Its size is not that of a number. */
const someText = new TextEncoder().encode('plain')

/**
 * Rules out records by the raw bytes of their batch, which is much faster than materializing and decoding them. This only works for plain
 * text. Returns undefined if no record can be ruled out.
 */
function needleCheck(needle: Needle | undefined, decoding: Decoding): NeedleCheck | undefined {
  if (needle === undefined || needle.decodedParts.some(part => decoding.isBinary(part, someText))) return undefined
  const searchIn = needleSearch(needle)
  const plainIn = plainRecords(needle, decoding)
  return cursor => {
    const search = searchIn(cursor.bytes)
    const isPlain = plainIn(cursor)
    let foundAt = -1
    return () => {
      if (foundAt < cursor.start) foundAt = search(cursor.start)
      return foundAt < cursor.end || !isPlain()
    }
  }
}

/** Matches search texts that could be found in decoded binary data although the raw bytes do not contain them, such as hex digits. */
const mayBeBinary = /^[\da-f+-]*$|[^!-~]|\./i

/** Creates a check for whether the decoded parts of the record at the cursor are plain text. */
function plainRecords({ bytes, decodedParts }: Needle, decoding: Decoding): (cursor: RecordCursor) => () => boolean {
  if (decodedParts.length === 0) return () => () => true
  const hasKey = decodedParts.includes('key')
  const hasValue = decodedParts.includes('value')
  // A header that names the schema of a key or value is never text.
  const hasHeaders = decoding.needsSchemas || decodedParts.includes('header')
  const text = Buffer.from(bytes).toString('latin1')
  const isWord = !mayBeBinary.test(text)
  const mayBeNumber = /^[\de.+-]*$/i.test(text)
  return cursor => {
    const isPlain = createPlainTextTest(cursor.bytes)
    const isValuePlain = isWord ? plainJson(cursor.bytes, isPlain, text.includes('/')) : isPlain
    const numbers = new VarintReader(cursor.bytes, 0, cursor.bytes.length)
    // The bytes of a number may be printable by chance.
    const keySizes = hasKey && mayBeNumber ? decoding.numberSizes('key') : 0
    const valueSizes = hasValue && mayBeNumber ? decoding.numberSizes('value') : 0
    return () => {
      const { keyAt, keyLength, valueAt, valueLength } = cursor
      if (hasSize(keySizes, keyLength) || hasSize(valueSizes, valueLength)) return false
      if (hasKey && keyLength > 0 && !isPlain(keyAt, keyAt + keyLength)) return false
      if (hasValue && valueLength > 0 && !isValuePlain(valueAt, valueAt + valueLength)) return false
      return !hasHeaders || cursor.headerCount === 0 || areHeadersPlain(cursor, numbers, isPlain)
    }
  }
}

const hasSize = (sizes: number, length: number): boolean => length <= 8 && ((sizes >> length) & 1) === 1

function areHeadersPlain({ headersAt, headerCount, end }: RecordCursor, numbers: VarintReader, isPlain: IsPlain): boolean {
  numbers.at = headersAt
  for (let index = 0; index < headerCount * 2; index += 1) {
    const length = Math.max(0, numbers.next())
    if (numbers.at + length > end) throw new CorruptRecords('header exceeds its record')
    if (!isPlain(numbers.at, numbers.at + length)) return false
    numbers.at += length
  }
  return true
}

const openBrace = 0x7b
const openBracket = 0x5b
const backslash = 0x5c
const slash = 0x2f
const letterU = 0x75
/** A value that starts with a bracket and this many text characters can't be in any auto-detected binary format. */
const startBytes = 16

/**
 * A faster test for values that start like JSON. They are shown as text or in hex, so only their start and their escapes need
 * checking.
 */
function plainJson(bytes: Uint8Array, isPlain: IsPlain, hasSlash: boolean): IsPlain {
  // Much faster than the same method of the Uint8Array.
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const escapeFrom = (from: number) => {
    const next = buffer.indexOf(backslash, from)
    return next === -1 ? bytes.length : next
  }
  let escapeAt = -1
  return (from, to) => {
    const first = bytes[from]
    if ((first !== openBrace && first !== openBracket) || to - from < startBytes) return isPlain(from, to)
    if (escapeAt < from) escapeAt = escapeFrom(from)
    for (; escapeAt < to; escapeAt = escapeFrom(escapeAt + 1)) {
      const kind = bytes[escapeAt + 1]
      if (kind === slash ? hasSlash : kind === letterU && mayBeAscii.test(buffer.toString('latin1', escapeAt + 2, escapeAt + 6)))
        return false
    }
    return isPlain(from, from + startBytes)
  }
}

/** Matches the escape codes of ASCII characters, and of letters that equal one when case is ignored. */
const mayBeAscii = /^(?:00[0-7].|0130|017f|212a)/i
