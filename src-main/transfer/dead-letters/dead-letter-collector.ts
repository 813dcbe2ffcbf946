// Turns dead-letter records into the rows of the list in the UI, and hands them over in chunks. Each row refers to a *cause* by its id.
// A cause is what similar failures have in common, such as the exception and the consumer group. It is sent once, with its first row.
// A *replay* produces a failed record again, with a header that identifies the dead-letter record. If the replayed record fails too, the
// row of the new dead-letter record has the id of the earlier one in `replayOf`.
import { createHash } from 'node:crypto'
import { otherCauses, type DeadLetterCause, type DeadLetterChunk, type DeadLetterRow } from '../../contract/views/dead-letters.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { deadLetterId } from '../../records/dead-letters/summarize-dead-letter.ts'
import type { DeadLetterReader } from './dead-letter-records.ts'
import { describeCause, describeFormerCause } from '../../records/dead-letters/describe-cause.ts'
import { type DeadLetter, parseDeadLetter, parseReplayHeader, unknownFailure } from '../../records/dead-letters/error-headers.ts'
import { ShareGroupReplayFinder } from './share-group-replays.ts'

interface CollectorOptions extends DeadLetterReader {
  readonly listsAllCauses?: boolean | undefined
  readonly decoding: Decoding
  /** When this app first replayed a record of the topic. Infinite if it never has. */
  readonly firstReplayAtMs: number
}

const causesMax = 200
const causeIdChars = 12

const hashCause = (cause: Omit<DeadLetterCause, 'id'>): string =>
  createHash('sha256').update(JSON.stringify(cause)).digest('hex').slice(0, causeIdChars)

/** `reader` is the consumer group or connector that failed. */
const noCauseDetails = { exception: '', message: '', topic: null, reader: null }
const previewChars = 100
/** A chunk is due as soon as either limit is reached. */
const chunkLimits = { everyMs: 400, rowsMax: 5_000 }

/** Collects rows and causes until the next chunk is taken. */
export class DeadLetterCollector {
  recordsWithoutErrorHeaders = 0
  readonly #options: CollectorOptions
  readonly #shareGroupReplays: ShareGroupReplayFinder
  readonly #knownCauseIds = new Set<string>()
  #newCauses: DeadLetterCause[] = []
  #newRows: DeadLetterRow[] = []
  #lastChunkAtMs = performance.now()

  constructor(options: CollectorOptions) {
    this.#options = options
    this.#shareGroupReplays = new ShareGroupReplayFinder(options, options.firstReplayAtMs)
  }

  add(partition: number, record: LogRecord): void {
    const { customHeaders, decoding } = this.#options
    const deadLetter = parseDeadLetter(record.headers, customHeaders) ?? unknownFailure
    if (deadLetter === unknownFailure) this.recordsWithoutErrorHeaders += 1
    const key = record.key && decoding.preview('key', record.key, record).text.slice(0, previewChars)
    const value = record.value && decoding.preview('value', record.value, record).text.slice(0, previewChars)
    const id = deadLetterId(partition, record, deadLetter)
    const cause = this.#registerCause(deadLetter)
    const formerCause = describeFormerCause(deadLetter)
    const replayOf = parseReplayHeader(record.headers)?.id
    if (this.#shareGroupReplays.isCandidate(deadLetter, record))
      this.#shareGroupReplays.addCandidate({ ...deadLetter, id, record })
    this.#newRows.push({
      id,
      partition,
      offset: record.offset,
      atMs: record.timestampMs,
      cause,
      ...(formerCause && { formerCause: hashCause(formerCause) }),
      origin: deadLetter.origin,
      key,
      value,
      ...(replayOf === undefined ? {} : { replayOf }),
    })
  }

  /** Sets `replayOf` in the new rows of share groups. A share group drops the replay header, so `add` could not read it. */
  async markShareGroupReplays(): Promise<void> {
    const replayOfById = await this.#shareGroupReplays.checkCandidates()
    if (replayOfById.size === 0) return
    this.#newRows = this.#newRows.map(row => {
      const replayOf = replayOfById.get(row.id)
      return replayOf === undefined ? row : { ...row, replayOf }
    })
  }

  isChunkDue(): boolean {
    return this.#newRows.length >= chunkLimits.rowsMax || performance.now() - this.#lastChunkAtMs >= chunkLimits.everyMs
  }

  takeChunk(): Pick<DeadLetterChunk, 'causes' | 'letters'> {
    const chunk = { causes: this.#newCauses, letters: this.#newRows }
    this.#newCauses = []
    this.#newRows = []
    this.#lastChunkAtMs = performance.now()
    return chunk
  }

  /**
   * Returns the id of the record's cause, and adds a new cause to the next chunk. The id is a hash, so that a cause stays selected in the
   * UI across reads. Beyond `causesMax`, all further causes share the id `otherCauses`.
   */
  #registerCause(deadLetter: DeadLetter): string {
    const cause = describeCause(deadLetter)
    const hash = hashCause(cause)
    if (this.#knownCauseIds.has(hash)) return hash
    // A record without failure headers must not pass for one that has failed.
    if (this.#knownCauseIds.size < causesMax || this.#options.listsAllCauses === true || deadLetter === unknownFailure) {
      this.#addCause({ ...cause, id: hash })
      return hash
    }
    if (!this.#knownCauseIds.has(otherCauses)) this.#addCause({ ...cause, ...noCauseDetails, id: otherCauses })
    return otherCauses
  }

  #addCause(cause: DeadLetterCause): void {
    this.#newCauses.push(cause)
    this.#knownCauseIds.add(cause.id)
  }
}
