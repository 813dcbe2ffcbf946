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
  holdsRecord,
  isSystemTopic,
  clockSkewMs,
  deadLetterId,
  fetchDeadLetters,
  needsOriginal,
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

/** Checks whether a topic contains dead-letter records. It runs whenever a topic is opened, so it reads very little. */
export async function probeDeadLetters(source: DeadLetterReader): Promise<OutputOf<'deadLetters.probe'>> {
  const { client, topic, signal } = source
  const filled = (await selectCommitted(source)).ranges.filter(it => it.fromOffset < it.toOffset)
  const reader = new TopicReader(client, { topic, isolation: 'read-committed' })
  const limits = { bytesMax: probeLimits.bytesMax, signal }
  for (const { partition, fromOffset, toOffset } of filled.slice(0, probeLimits.partitions)) {
    const offset = Math.max(fromOffset, toOffset - probeLimits.offsets)
    const { batches } = await reader.readBatches(partition, offset, limits).catch((error: unknown) => {
      // One partition is enough to judge by.
      if (error instanceof BudgetExhausted && partition !== filled[0]?.partition) return { batches: [] }
      throw error
    })
    for (const records of readDataRecords(client, batches, offset))
      if (records.some(({ headers }) => parseDeadLetter(headers) !== undefined)) return 'letters'
  }
  return filled.length === 0 ? 'empty' : 'others'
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
const previewChars = 100
/** Progress is reported at the first of these two limits. */
const progressLimits = { everyMs: 400, recordsMax: 5_000 }

/** Reads the newest `replayRecordsMax` offsets, and keeps nothing but the causes. */
export async function readDeadLetters(source: DeadLetterRead): Promise<void> {
  const filter = new CountingFilter(source.filter ?? null, source.decoding, [])
  const untilOffset = source.before && new Map(source.before.map(({ partition, offset }) => [partition, offset]))
  const selected = await selectCommitted(source, { untilOffset, newest: replayRecordsMax })
  const { unreadable, olderOffsets } = selected
  const ranges = selected.ranges.map(readRange)
  const found = new DeadLetterCollector(source)
  const damaged = createDamageCount()
  const progress = () => ({
    offsetsDone: ranges.reduce((sum, { from, done }) => sum + done - from, 0),
    offsetsTotal: countOffsets(selected.ranges),
  })
  const onChunk = createChunkHandler(source.client, async (partition, records) => {
    await filter.loadSchemas(records)
    for (const record of records)
      if (record.damage !== undefined) damaged.add(partition, record)
      else if (filter.matches(partition, record)) found.add(partition, record)
    await found.checkOriginals()
    if (found.isDue()) source.emit({ ...found.take(), ...progress() })
  })
  await selected.read(ranges, onChunk)
  const older = ranges.map(({ partition, from }) => ({ partition, offset: from }))
  const coverage = selected.coverage(damaged.gaps(), filter.gaps())
  const end = { others: found.others, damaged: damaged.summary() ?? null, unreadable, coverage, olderOffsets, older }
  source.emit({ ...found.take(), ...progress(), end: { ...end, ...filter.explain({ isDone: true, hasTimeRange: false }) } })
}

/** Collects rows and causes until the next progress update. */
class DeadLetterCollector {
  others = 0
  readonly #source: DeadLetterRead
  readonly #known = new Set<string>()
  #causes: DeadLetterCause[] = []
  #deadLetters: DeadLetterRow[] = []
  /** Records whose original may have been a replay, by topic. */
  readonly #toCheck = new Map<string | null, FoundDeadLetter[]>()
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
    const cause = this.#causeId(deadLetter)
    const replayOf = parseReplayHeader(record.headers)?.id
    if (needsOriginal(deadLetter) && record.timestampMs >= this.#source.firstReplayAtMs - clockSkewMs) {
      const { topic } = deadLetter.origin
      const ofTopic = this.#toCheck.get(topic) ?? []
      ofTopic.push({ ...deadLetter, id, record })
      this.#toCheck.set(topic, ofTopic)
    }
    this.#deadLetters.push({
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

  /** A share group does not copy headers, so only the original shows that it was a replay. */
  async checkOriginals(): Promise<void> {
    const replays = new Map<string, string>()
    for (const deadLetters of this.#toCheck.values())
      try {
        for await (const [{ id }, original] of withOriginals(this.#source, deadLetters)) {
          const replayed = parseReplayHeader(original?.headers ?? [])
          if (replayed !== undefined) replays.set(id, replayed.id)
        }
      } catch (error) {
        // A user who can read the dead-letter topic may not have access to the original topic.
        if (!(error instanceof KafkaClientError) || this.#source.signal.aborted) throw error
      }
    this.#toCheck.clear()
    if (replays.size === 0) return
    this.#deadLetters = this.#deadLetters.map(row => {
      const replayOf = replays.get(row.id)
      return replayOf === undefined ? row : { ...row, replayOf }
    })
  }

  isDue(): boolean {
    return this.#deadLetters.length >= progressLimits.recordsMax || performance.now() - this.#takenAtMs >= progressLimits.everyMs
  }

  take(): Pick<DeadLetterChunk, 'causes' | 'letters'> {
    const taken = { causes: this.#causes, letters: this.#deadLetters }
    this.#causes = []
    this.#deadLetters = []
    this.#takenAtMs = performance.now()
    return taken
  }

  /** The id is stable across reads, so that a cause stays selected in the UI. */
  #causeId(deadLetter: DeadLetter): string {
    const cause = describeCause(deadLetter)
    const own = createHash('sha256').update(JSON.stringify(cause)).digest('base64url').slice(0, 12)
    const id = this.#known.has(own) || this.#known.size < causesMax ? own : otherCauses
    if (!this.#known.has(id))
      this.#causes.push(id === own ? { ...cause, id } : { ...cause, id, exception: '', message: '', topic: null, reader: null })
    this.#known.add(id)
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
  if (needsOriginal(deadLetter) && hasOriginal) return 'original'
  return holdsRecord(deadLetter) ? 'letter' : null
}

/** Keeps the end, which has the root cause. */
const truncateTrace = (trace: string): string =>
  trace.length <= traceCharsMax
    ? trace
    : `${trace.slice(0, traceCharsMax / 2)}\n\t... ${trace.length - traceCharsMax} characters omitted\n\t${trace.slice(-traceCharsMax / 2)}`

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

/** Matches email addresses and words that contain a digit, such as numbers, ids, UUIDs and times. */
const isVarying = (word: string): boolean => /\d|\w@\w/.test(word)

/**
 * Returns the first line of a message without the parts that vary between records. Quoted field names are kept, because they distinguish
 * causes.
 */
export const normalizeMessage = (message: string): string =>
  (message.slice(0, causeCharsMax).split('\n')[0] ?? '')
    .replace(/\w+(?:[-.:@+]\w+)*/g, word => (isVarying(word) ? '…' : word))
    .replace(/(?<=Unrecognized token |input string: |from String )(['"]).*?\1/g, '$1…$1')
    .replace(/…(?:[\s,-]*…)+/g, '…')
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
