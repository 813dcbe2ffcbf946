// Reads a dead-letter topic for the UI: whether it is one, the list of its records grouped by cause, and the details of one record.
// The original is the record that failed. A replay sends a dead-letter record back, with a header that identifies it. If the replayed
// record fails again, the row of the new dead-letter record points to the earlier one with `replayOf`.
import { createHash } from 'node:crypto'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { TopicReader } from '../../records/reading/topic-reader.ts'
import { notFound } from '../../base/failures.ts'
import type { OutputOf, ParsedOf } from '../../contract/contract.ts'
import { replayRecordsMax } from '../../contract/limits.ts'
import {
  otherCauses,
  type DeadLetterCause,
  type DeadLetterDetail,
  type DeadLetterRow,
  type DeadLetterChunk,
} from '../../contract/views/dead-letters.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { createDamageCount } from '../../records/reading/batch-records.ts'
import { type DeadLetter, parseReplayHeader, parseDeadLetter } from './error-headers.ts'
import {
  type FoundDeadLetter,
  isSystemTopic,
  deadLetterId,
  fetchDeadLetters,
  createChunkHandler,
  selectCommitted,
  type DeadLetterReader,
  readDataRecords,
} from './dead-letter-records.ts'
import { countOffsets, toReadRange } from '../../records/search/record-selection.ts'
import { describeCause, findRootFailure } from './describe-cause.ts'
import {
  toleratedClockSkewMs,
  findOriginal,
  hasOwnContent,
  hasSameKeyAndValue,
  isFromShareGroup,
  withOriginals,
} from './originals.ts'
import type { PayloadPart } from '../../records/reading/missing-schemas.ts'
import { BudgetExhausted } from '../../records/reading/background-reads.ts'
import { CountingFilter } from '../../records/search/counting-filter.ts'

const probeLimits = { partitions: 3, offsets: 10, bytesMax: 16_384 }

/**
 * Checks whether a topic has dead-letter records ('letters'), only other records ('others'), or none ('empty'). It runs whenever
 * a topic is opened, so it reads only the last few records of a few partitions.
 */
export async function probeDeadLetters(source: DeadLetterReader): Promise<OutputOf<'deadLetters.probe'>> {
  const { client, topic, signal } = source
  const nonEmptyRanges = (await selectCommitted(source)).ranges.filter(it => it.fromOffset < it.toOffset)
  const reader = new TopicReader(client, { topic, isolation: 'read-committed' })
  const limits = { bytesMax: probeLimits.bytesMax, signal }
  for (const { partition, fromOffset, toOffset } of nonEmptyRanges.slice(0, probeLimits.partitions)) {
    const offset = Math.max(fromOffset, toOffset - probeLimits.offsets)
    const { batches } = await reader.readBatches(partition, offset, limits).catch((error: unknown) => {
      // Reads that the user has not asked for have a limited budget. If it runs out after the first partition, judge by that one.
      const isFirstPartition = partition === nonEmptyRanges[0]?.partition
      if (error instanceof BudgetExhausted && !isFirstPartition) return { batches: [] }
      throw error
    })
    for (const records of readDataRecords(client, batches, offset))
      if (records.some(({ headers }) => parseDeadLetter(headers) !== undefined)) return 'letters'
  }
  return nonEmptyRanges.length === 0 ? 'empty' : 'others'
}

/** What `readDeadLetters` needs, in addition to the client, the topic and the abort signal. */
interface ListOptions extends DeadLetterReader {
  /** For paging: only records before these offsets are read. */
  readonly before: ParsedOf<'deadLetters.read'>['before']
  readonly filter?: ParsedOf<'deadLetters.read'>['filter']
  readonly decoding: Decoding
  /** When this app first replayed a record of the topic. Infinite if it never has. */
  readonly firstReplayAtMs: number
  readonly emit: (part: DeadLetterChunk) => void
}

const causesMax = 200
const causeIdChars = 12
/** `reader` is the consumer group or connector that failed. */
const noCauseDetails = { exception: '', message: '', topic: null, reader: null }
const previewChars = 100
/** A chunk is emitted as soon as either limit is reached. */
const progressLimits = { everyMs: 400, recordsMax: 5_000 }

/** Reads the newest `replayRecordsMax` offsets, and emits their rows in chunks. Only the ids of the causes stay in memory. */
export async function readDeadLetters(source: ListOptions): Promise<void> {
  // A row is built from the headers, so it is complete even if the key and value cannot be decoded.
  const partsToDecode: PayloadPart[] = []
  const filter = new CountingFilter(source.filter ?? null, source.decoding, partsToDecode)
  const untilOffset = source.before && new Map(source.before.map(({ partition, offset }) => [partition, offset]))
  const selection = await selectCommitted(source, { untilOffset, newest: replayRecordsMax })
  // `unreadable` says what cannot be read, or is null. `olderOffsets` counts the offsets that the limit has cut off.
  const { unreadable, olderOffsets } = selection
  // `selection.read` advances the `done` offset of each range, from which the progress is computed.
  const ranges = selection.ranges.map(toReadRange)
  const collector = new DeadLetterCollector(source)
  const damageCount = createDamageCount()
  const progress = () => ({
    offsetsDone: ranges.reduce((sum, { from, done }) => sum + done - from, 0),
    offsetsTotal: countOffsets(selection.ranges),
  })
  const onChunk = createChunkHandler(source.client, async (partition, records) => {
    await filter.loadSchemas(records)
    for (const record of records)
      if (record.damage !== undefined) damageCount.add(partition, record)
      else if (filter.matches(partition, record)) collector.add(partition, record)
    await collector.markShareGroupReplays()
    if (collector.isChunkDue()) source.emit({ ...collector.takeChunk(), ...progress() })
  })
  await selection.read(ranges, onChunk)
  // A further call can pass these positions as `before`, to read the next older records.
  const older = ranges.map(({ partition, from }) => ({ partition, offset: from }))
  // The coverage tells the user what the list may lack, such as damaged records or those on which the filter failed.
  const coverage = selection.coverage(damageCount.gaps(), filter.gaps())
  const end = {
    others: collector.recordsWithoutErrorHeaders,
    damaged: damageCount.summary() ?? null,
    unreadable,
    coverage,
    olderOffsets,
    older,
  }
  source.emit({
    ...collector.takeChunk(),
    ...progress(),
    end: { ...end, ...filter.explain({ isDone: true, hasTimeRange: false }) },
  })
}

/** Collects rows and causes until the next progress update. */
class DeadLetterCollector {
  recordsWithoutErrorHeaders = 0
  readonly #source: ListOptions
  readonly #knownCauseIds = new Set<string>()
  #newCauses: DeadLetterCause[] = []
  #newRows: DeadLetterRow[] = []
  /** The records for `markShareGroupReplays`, by the topic of their originals. */
  readonly #possibleReplays = new Map<string | null, FoundDeadLetter[]>()
  #takenAtMs = performance.now()

  constructor(source: ListOptions) {
    this.#source = source
  }

  add(partition: number, record: LogRecord): void {
    const deadLetter = parseDeadLetter(record.headers)
    if (deadLetter === undefined) {
      this.recordsWithoutErrorHeaders += 1
      return
    }
    const { client, decoding } = this.#source
    const key = record.key && decoding.preview('key', record.key, record).text.slice(0, previewChars)
    const value = record.value && decoding.preview('value', record.value, record).text.slice(0, previewChars)
    const id = deadLetterId(client, partition, record, deadLetter)
    const cause = this.#registerCause(deadLetter)
    const replayOf = parseReplayHeader(record.headers)?.id
    if (this.#mayBeShareGroupReplay(deadLetter, record)) this.#addPossibleReplay({ ...deadLetter, id, record })
    this.#newRows.push({
      id,
      partition,
      offset: record.offset,
      atMs: record.timestampMs,
      cause,
      origin: deadLetter.origin,
      key,
      value,
      ...(replayOf === undefined ? {} : { replayOf }),
    })
  }

  /** A share group does not copy headers to its dead-letter records, so only the original can show that it was a replay. */
  #mayBeShareGroupReplay(deadLetter: DeadLetter, record: LogRecord): boolean {
    return isFromShareGroup(deadLetter) && record.timestampMs >= this.#source.firstReplayAtMs - toleratedClockSkewMs
  }

  #addPossibleReplay(deadLetter: FoundDeadLetter): void {
    const { topic } = deadLetter.origin
    const replaysOfTopic = this.#possibleReplays.get(topic) ?? []
    replaysOfTopic.push(deadLetter)
    this.#possibleReplays.set(topic, replaysOfTopic)
  }

  /** Fetches the originals of the possible replays, and sets `replayOf` in the rows whose original has the replay header. */
  async markShareGroupReplays(): Promise<void> {
    const replayOfById = new Map<string, string>()
    for (const deadLetters of this.#possibleReplays.values())
      try {
        for await (const { deadLetter, original } of withOriginals(this.#source, deadLetters)) {
          const replayHeader = parseReplayHeader(original?.headers ?? [])
          if (replayHeader !== undefined) replayOfById.set(deadLetter.id, replayHeader.id)
        }
      } catch (error) {
        // A user who can read the dead-letter topic may not have access to the original topic.
        if (!(error instanceof KafkaClientError) || this.#source.signal.aborted) throw error
      }
    this.#possibleReplays.clear()
    if (replayOfById.size === 0) return
    this.#newRows = this.#newRows.map(row => {
      const replayOf = replayOfById.get(row.id)
      return replayOf === undefined ? row : { ...row, replayOf }
    })
  }

  isChunkDue(): boolean {
    return this.#newRows.length >= progressLimits.recordsMax || performance.now() - this.#takenAtMs >= progressLimits.everyMs
  }

  takeChunk(): Pick<DeadLetterChunk, 'causes' | 'letters'> {
    const chunk = { causes: this.#newCauses, letters: this.#newRows }
    this.#newCauses = []
    this.#newRows = []
    this.#takenAtMs = performance.now()
    return chunk
  }

  /**
   * Returns the id of the record's cause, and adds a new cause to the next chunk. The id is a hash, so that a cause stays selected in the
   * UI across reads. Beyond `causesMax`, all further causes share the id `otherCauses`.
   */
  #registerCause(deadLetter: DeadLetter): string {
    const cause = describeCause(deadLetter)
    const hash = createHash('sha256').update(JSON.stringify(cause)).digest('base64url').slice(0, causeIdChars)
    if (this.#knownCauseIds.has(hash)) return hash
    if (this.#knownCauseIds.size < causesMax) {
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

const messageCharsMax = 2_000
const traceCharsMax = 200_000

export async function describeDeadLetter(source: DeadLetterReader, id: string): Promise<DeadLetterDetail> {
  // The loop runs at most once.
  for await (const deadLetter of fetchDeadLetters(source, [id])) {
    const original = await checkOriginal(source, deadLetter)
    return {
      message: findRootFailure(deadLetter).message.slice(0, messageCharsMax),
      trace: deadLetter.trace && truncateTrace(deadLetter.trace),
      // Further details from the error headers.
      facts: deadLetter.facts(),
      original,
      sends: chooseReplayedRecord(deadLetter, original),
      errorHeaders: deadLetter.record.headers.map(({ name }) => name).filter(deadLetter.isErrorHeader),
    }
  }
  throw notFound('this record is no longer in the topic')
}

/** Returns whether a replay would send the original or the dead-letter record ('letter'). Null if neither has the content. */
function chooseReplayedRecord(deadLetter: FoundDeadLetter, original: DeadLetterDetail['original']): DeadLetterDetail['sends'] {
  const hasOriginal = original === 'same' || original === 'there'
  if (isFromShareGroup(deadLetter) && hasOriginal) return 'original'
  return hasOwnContent(deadLetter) ? 'letter' : null
}

/** Omits the middle of a long trace, because its end has the root cause. */
const truncateTrace = (trace: string): string =>
  trace.length <= traceCharsMax
    ? trace
    : `${trace.slice(0, traceCharsMax / 2)}\n\t... ${trace.length - traceCharsMax} characters omitted\n\t${trace.slice(-traceCharsMax / 2)}`

/** Returns 'same' if the original has the same key and value as the dead-letter record, and 'there' if it exists but differs. */
async function checkOriginal(source: DeadLetterReader, deadLetter: FoundDeadLetter): Promise<DeadLetterDetail['original']> {
  const { topic, partition, offset } = deadLetter.origin
  if (topic === null || partition === null || offset === null || isSystemTopic(topic)) return 'unknown'
  try {
    const original = await findOriginal(source, deadLetter)
    if (original === undefined) return 'gone'
    return hasSameKeyAndValue(original, deadLetter.record) ? 'same' : 'there'
  } catch (error) {
    // A user who can read the dead-letter topic may not have access to the original topic.
    if (error instanceof KafkaClientError && !source.signal.aborted) return 'unknown'
    throw error
  }
}
