// Reads a dead-letter topic for the UI: whether it is one, the list of its records, and the details of one record.
// The records are grouped by cause: the root exception with its normalized message, the original topic and the consumer. For
// example, "Order 4711 not found" and "Order 815 not found" both become "Order … not found", and so have the same cause.
// The original is the record that failed. A replay sends a dead-letter record back, with a header that identifies it. If the
// replayed record fails again, the new dead-letter record gets `replayOf`.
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
  hasSameBytes,
  hasOwnContent,
  isSystemTopic,
  clockSkewMs,
  deadLetterId,
  fetchDeadLetters,
  isFromShareGroup,
  withOriginals,
  createChunkHandler,
  selectCommitted,
  type DeadLetterReader,
  readDataRecords,
} from './dead-letter-records.ts'
import { countOffsets, readRange } from '../../records/search/record-selection.ts'
import { rootCause } from '../../shared/text/stack-trace.ts'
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
      // If the budget for background reads runs out after the first partition, that one is enough to judge by.
      const isFirstPartition = partition === nonEmptyRanges[0]?.partition
      if (error instanceof BudgetExhausted && !isFirstPartition) return { batches: [] }
      throw error
    })
    for (const records of readDataRecords(client, batches, offset))
      if (records.some(({ headers }) => parseDeadLetter(headers) !== undefined)) return 'letters'
  }
  return nonEmptyRanges.length === 0 ? 'empty' : 'others'
}

export interface DeadLetterRead extends DeadLetterReader {
  readonly before: ParsedOf<'deadLetters.read'>['before']
  readonly filter?: ParsedOf<'deadLetters.read'>['filter']
  readonly decoding: Decoding
  /** The time of the earliest replay in the journal; infinite if there is none. */
  readonly firstReplayAtMs: number
  readonly emit: (part: DeadLetterChunk) => void
}

const causesMax = 200
const causeIdChars = 12
const previewChars = 100
/** Progress is reported at the first of these two limits. */
const progressLimits = { everyMs: 400, recordsMax: 5_000 }

/** Reads the newest `replayRecordsMax` offsets, and emits their rows in chunks. Only the ids of the causes stay in memory. */
export async function readDeadLetters(source: DeadLetterRead): Promise<void> {
  const filter = new CountingFilter(source.filter ?? null, source.decoding, [])
  const untilOffset = source.before && new Map(source.before.map(({ partition, offset }) => [partition, offset]))
  const selection = await selectCommitted(source, { untilOffset, newest: replayRecordsMax })
  const { unreadable, olderOffsets } = selection
  const ranges = selection.ranges.map(readRange)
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
    await collector.checkOriginals()
    if (collector.isDue()) source.emit({ ...collector.take(), ...progress() })
  })
  await selection.read(ranges, onChunk)
  // A further call can pass these positions as `before`, to read the next older records.
  const older = ranges.map(({ partition, from }) => ({ partition, offset: from }))
  const coverage = selection.coverage(damageCount.gaps(), filter.gaps())
  const end = { others: collector.others, damaged: damageCount.summary() ?? null, unreadable, coverage, olderOffsets, older }
  source.emit({ ...collector.take(), ...progress(), end: { ...end, ...filter.explain({ isDone: true, hasTimeRange: false }) } })
}

/** Collects rows and causes until the next progress update. */
class DeadLetterCollector {
  /** The number of records without dead-letter headers. */
  others = 0
  readonly #source: DeadLetterRead
  readonly #knownCauseIds = new Set<string>()
  #newCauses: DeadLetterCause[] = []
  #newRows: DeadLetterRow[] = []
  /** Records whose original may have been a replay, by topic. */
  readonly #possibleReplays = new Map<string | null, FoundDeadLetter[]>()
  #takenAtMs = performance.now()

  constructor(source: DeadLetterRead) {
    this.#source = source
  }

  add(partition: number, record: LogRecord): void {
    const deadLetter = parseDeadLetter(record.headers)
    if (deadLetter === undefined) {
      this.others += 1
      return
    }
    const { client, decoding } = this.#source
    const key = record.key && decoding.preview('key', record.key, record).text.slice(0, previewChars)
    const value = record.value && decoding.preview('value', record.value, record).text.slice(0, previewChars)
    const id = deadLetterId(client, partition, record, deadLetter)
    const cause = this.#registerCause(deadLetter)
    const replayOf = parseReplayHeader(record.headers)?.id
    const isAfterFirstReplay = record.timestampMs >= this.#source.firstReplayAtMs - clockSkewMs
    if (isFromShareGroup(deadLetter) && isAfterFirstReplay) {
      const { topic } = deadLetter.origin
      const replaysOfTopic = this.#possibleReplays.get(topic) ?? []
      replaysOfTopic.push({ ...deadLetter, id, record })
      this.#possibleReplays.set(topic, replaysOfTopic)
    }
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

  /** Sets `replayOf` for the records of share groups. Those don't copy headers, so only the original shows that it was a replay. */
  async checkOriginals(): Promise<void> {
    const replayedIds = new Map<string, string>()
    for (const deadLetters of this.#possibleReplays.values())
      try {
        for await (const [{ id }, original] of withOriginals(this.#source, deadLetters)) {
          const replayHeader = parseReplayHeader(original?.headers ?? [])
          if (replayHeader !== undefined) replayedIds.set(id, replayHeader.id)
        }
      } catch (error) {
        // A user who can read the dead-letter topic may not have access to the original topic.
        if (!(error instanceof KafkaClientError) || this.#source.signal.aborted) throw error
      }
    this.#possibleReplays.clear()
    if (replayedIds.size === 0) return
    this.#newRows = this.#newRows.map(row => {
      const replayOf = replayedIds.get(row.id)
      return replayOf === undefined ? row : { ...row, replayOf }
    })
  }

  isDue(): boolean {
    return this.#newRows.length >= progressLimits.recordsMax || performance.now() - this.#takenAtMs >= progressLimits.everyMs
  }

  take(): Pick<DeadLetterChunk, 'causes' | 'letters'> {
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
    const hasOwnId = this.#knownCauseIds.has(hash) || this.#knownCauseIds.size < causesMax
    const id = hasOwnId ? hash : otherCauses
    if (!this.#knownCauseIds.has(id))
      this.#newCauses.push(hasOwnId ? { ...cause, id } : { ...cause, id, exception: '', message: '', topic: null, reader: null })
    this.#knownCauseIds.add(id)
    return id
  }
}

const messageCharsMax = 2_000
const traceCharsMax = 200_000

export async function describeDeadLetter(source: DeadLetterReader, id: string): Promise<DeadLetterDetail> {
  for await (const deadLetter of fetchDeadLetters(source, [id])) {
    const original = await checkOriginal(source, deadLetter)
    return {
      message: findRootFailure(deadLetter).message.slice(0, messageCharsMax),
      trace: deadLetter.trace && truncateTrace(deadLetter.trace),
      facts: deadLetter.facts(),
      original,
      sends: chooseReplayedRecord(deadLetter, original),
      errorHeaders: deadLetter.record.headers.map(({ name }) => name).filter(deadLetter.isErrorHeader),
    }
  }
  throw notFound('this record is no longer in the topic')
}

/** Returns which record a replay would send, or null if neither has the content. */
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
    for await (const [, original] of withOriginals(source, [deadLetter]))
      if (original !== undefined) return hasSameBytes(original, deadLetter.record) ? 'same' : 'there'
    return 'gone'
  } catch (error) {
    // A user who can read the dead-letter topic may not have access to the original topic.
    if (error instanceof KafkaClientError && !source.signal.aborted) return 'unknown'
    throw error
  }
}

const causeCharsMax = 300

/** Returns the innermost exception of the stack trace or, without a trace, the exception named in the headers. */
function findRootFailure({ trace, exception, message }: DeadLetter): {
  readonly exception: string
  readonly message: string
} {
  const root = trace === null ? undefined : rootCause(trace)
  if (root !== undefined && root.exception !== '') return root
  return { exception, message: message || (root?.message ?? '') }
}

/** The input that a Java parser quotes, as in `For input string: "abc"`. */
const quotedInputPattern = /(?<=Unrecognized token |input string: |from String )(['"]).*?\1/g
const repeatedEllipsisPattern = /…(?:[\s,-]*…)+/g

/** Matches email addresses and words that contain a digit, such as numbers, ids, UUIDs and times. */
const variesBetweenRecords = (word: string): boolean => /\d|\w@\w/.test(word)

/**
 * Returns the first line of a message without the parts that vary between records. Quoted field names are kept, because they distinguish causes.
 */
export const normalizeMessage = (message: string): string =>
  (message.slice(0, causeCharsMax).split('\n')[0] ?? '')
    .replace(/\w+(?:[-.:@+]\w+)*/g, word => (variesBetweenRecords(word) ? '…' : word))
    .replace(quotedInputPattern, '$1…$1')
    .replace(repeatedEllipsisPattern, '…')
    .trim()

export function describeCause(deadLetter: DeadLetter): Omit<DeadLetterCause, 'id'> {
  const { exception, message } = findRootFailure(deadLetter)
  const { writer, origin, reader } = deadLetter
  return {
    writer,
    exception: exception.slice(0, causeCharsMax),
    message: normalizeMessage(message),
    topic: origin.topic,
    reader,
  }
}
