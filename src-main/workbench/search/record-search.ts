import { isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'
import type { AnswerBatch, FetchedBatch } from '../../../broker-core/client/reading/fetched-batch.ts'
import type { FetchedChunk } from '../../../broker-core/client/reading/read-ranges.ts'
import type { Compression } from '../../../broker-core/kafka/env/codec.ts'
import { batchIsControl } from '../../../broker-core/kafka/records/batch-header.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { recordsOfBatch } from '../reading/batch-records.ts'
import type { BatchReading } from '../reading/batch-records.ts'
import { damageCount } from '../reading/damage-count.ts'
import type { Isolation } from '../reading/partition-source.ts'
import { timesOf } from '../reading/time-range.ts'
import type { TimeRange } from '../reading/time-range.ts'
import { newEventLoopPause } from './event-loop-pause.ts'
import { needleCheck } from './needle-check.ts'
import type { NeedleCheck } from './needle-check.ts'
import type { RecordFilter } from './record-filter.ts'

export interface Searched {
  /** Undefined: every record matches. */
  readonly filter: RecordFilter | undefined
  readonly range: TimeRange & { readonly isolation: Isolation }
  readonly decoding: Decoding
  readonly compression: Compression
}

export interface Findings {
  /** A match, or a record with `damage`, which may stand for some. */
  found(record: LogRecord): void
  /** Called before the records of a batch. */
  passed?(batch: FetchedBatch): void
  /** The event loop is about to run. All records up to this one have been searched. */
  pausing?(record: LogRecord): void
  /** Called after some records, a batch at most. False ends the search. */
  flush?(): Promise<boolean> | boolean
}

const problemCharsMax = 300

/** Finds and counts the matching records in what was fetched. Scans, exports and commands all use it, so they find the same. */
export class RecordSearch {
  /** Records in the range, without markers and damaged ones. */
  scanned = 0
  /** Records on which the decoder or the user's expression failed. They do not match. */
  undecodable = 0
  firstProblem: string | null = null
  readonly damaged = damageCount()
  readonly #searched: Searched
  readonly #check: NeedleCheck | undefined
  readonly #pause = newEventLoopPause()

  constructor(searched: Searched) {
    this.#searched = searched
    this.#check = needleCheck(searched.filter?.needle, searched.decoding)
  }

  /** Returns false if `flush` has ended the search. */
  async read(chunk: FetchedChunk, findings: Findings): Promise<boolean> {
    // Between two chunks, this process answers the pings that check on it.
    await this.#pause.take()
    const reading = { compression: this.#searched.compression, from: chunk.from, select: this.#selection(chunk) }
    for (const batch of chunk.batches) {
      if ((isDamaged(batch) ? batch.firstOffset : batch.header.baseOffset) >= chunk.to) break
      if (this.#isHidden(batch)) continue
      if (!isDamaged(batch)) findings.passed?.(batch)
      for (const records of recordsOfBatch(batch, reading)) {
        await this.#judge(chunk.partition, records, findings)
        if ((await findings.flush?.()) === false) return false
      }
    }
    return true
  }

  /** A filter that works for no record is probably wrong, which an empty result would hide. */
  failure(): string | null {
    return this.scanned > 0 && this.undecodable === this.scanned
      ? `the filter failed on every record: ${this.firstProblem}`
      : null
  }

  /** What the result may lack. */
  notes(): string[] {
    const damaged = this.damaged.summary()
    const records = (count: number) => `${count.toLocaleString('en-US')} ${count === 1 ? 'record' : 'records'}`
    return [
      ...(this.undecodable === 0 ? [] : [`the filter failed on ${records(this.undecodable)}: ${this.firstProblem}`]),
      ...(damaged === undefined || this.#searched.filter === undefined
        ? []
        : [`damaged records were not searched, first in ${damaged.first}`]),
    ]
  }

  #isHidden(batch: AnswerBatch): boolean {
    if (isDamaged(batch)) return false
    return batchIsControl(batch.bytes, 0) || (this.#searched.range.isolation === 'read-committed' && batch.outcome === 'aborted')
  }

  #selection({ to }: FetchedChunk): NonNullable<BatchReading['select']> {
    const { fromMs, untilMs } = timesOf(this.#searched.range)
    return cursor => {
      const mayMatch = this.#check?.(cursor)
      return (offset, timestampMs) => {
        if (offset >= to || timestampMs < fromMs || timestampMs >= untilMs) return false
        if (mayMatch === undefined || mayMatch()) return true
        this.scanned += 1
        return false
      }
    }
  }

  async #judge(partition: number, records: readonly LogRecord[], findings: Findings): Promise<void> {
    const { decoding } = this.#searched
    if (decoding.needsSchemas) await decoding.prepare(records.filter(({ damage }) => damage === undefined))
    for (const record of records) {
      if (record.damage !== undefined) this.damaged.add(partition, record)
      if (record.damage !== undefined || this.#matches(partition, record)) findings.found(record)
      if (this.#pause.isDue()) {
        findings.pausing?.(record)
        await this.#pause.take()
      }
    }
  }

  #matches(partition: number, record: LogRecord): boolean {
    this.scanned += 1
    try {
      return this.#searched.filter?.matches(partition, record) ?? true
    } catch (error) {
      // It may still work on the next record.
      this.undecodable += 1
      this.firstProblem ??= problemText(error)
      return false
    }
  }
}

/** Errors from the filter's context are not instances of this context's Error, so only their text is used. */
function problemText(error: unknown): string {
  try {
    return String((error as { message?: unknown } | null)?.message ?? error).slice(0, problemCharsMax)
  } catch {
    return 'the filter threw an error without a message'
  }
}
