// The calls with which the UI reads a dead-letter topic:
// - `probeDeadLetters` checks whether a topic is one.
// - `describeHeaders` lists its headers, from which the user can choose the failure headers.
// - `readDeadLetters` lists its records, each with the cause of its failure.
// - `describeDeadLetter` returns the details of one record.
// The *original* of a dead-letter record is the record that failed. A *replay* produces the failed record again.
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { TopicReader } from '../../records/reading/topic-reader.ts'
import { notFound, refused } from '../../base/failures.ts'
import type { OutputOf, ParsedOf } from '../../contract/contract.ts'
import { replayRecordsMax } from '../../contract/limits.ts'
import type { CustomHeaders, DeadLetterDetail, DeadLetterChunk, TopicHeaders } from '../../contract/views/dead-letters.ts'
import type { OffsetRange } from '../../contract/views/search.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { readHeaderText } from '../../records/dead-letters/failure-hops.ts'
import { createDamageCount } from '../../records/reading/batch-records.ts'
import { DeadLetterCollector } from './dead-letter-collector.ts'
import { parseDeadLetter } from '../../records/dead-letters/error-headers.ts'
import {
  type FoundDeadLetter,
  isSystemTopic,
  fetchDeadLetters,
  createChunkHandler,
  selectCommitted,
  type DeadLetterReader,
  readDataRecords,
} from './dead-letter-records.ts'
import { countOffsets, toReadRange } from '../../records/search/record-selection.ts'
import { findRootFailure } from '../../records/dead-letters/describe-cause.ts'
import { findOriginal, hasOwnContent, hasSameKeyAndValue, needsOriginal } from './originals.ts'
import type { PayloadPart } from '../../records/reading/missing-schemas.ts'
import { BudgetExhausted } from '../../records/reading/background-reads.ts'
import { CountingFilter } from '../../records/search/filters/counting-filter.ts'

const probeLimits = { partitions: 3, offsets: 10, bytesMax: 16_384 }

/**
 * Checks whether a topic has dead-letter records ('letters'), only other records ('others'), or none ('empty'). It runs whenever
 * a topic is opened, so it reads only the last few records of a few partitions.
 */
export async function probeDeadLetters(source: DeadLetterReader): Promise<OutputOf<'deadLetters.probe'>> {
  const nonEmptyRanges = await listNonEmptyRanges(source)
  for await (const { headers } of sampleNewest(source, nonEmptyRanges)) {
    const deadLetter = parseDeadLetter(headers, source.customHeaders)
    if (deadLetter !== undefined && deadLetter.origin.topic !== source.topic) return 'letters'
  }
  if (nonEmptyRanges.length === 0) return 'empty'
  return source.customHeaders === undefined ? 'others' : 'letters'
}

const headerLimits = { count: 200, exampleChars: 100 }

export async function describeHeaders(source: DeadLetterReader): Promise<TopicHeaders> {
  const examplesByName = new Map<string, string>()
  for await (const { headers } of sampleNewest(source, await listNonEmptyRanges(source)))
    for (const header of headers)
      if (examplesByName.size < headerLimits.count)
        examplesByName.set(header.name, (readHeaderText(header) ?? '').slice(0, headerLimits.exampleChars))
  return { custom: source.customHeaders ?? null, seen: [...examplesByName].map(([name, example]) => ({ name, example })) }
}

/** Throws if the topic has records, but none of the newest has one of these headers. */
export async function assertHeadersExist(source: DeadLetterReader, headers: CustomHeaders): Promise<void> {
  const missing = new Set(Object.values(headers).filter(name => name !== null))
  const { ranges, read } = await selectCommitted(source, { newest: replayRecordsMax })
  if (countOffsets(ranges) === 0) return
  const onChunk = createChunkHandler(source.client, (_, records) => {
    for (const record of records) for (const { name } of record.headers) missing.delete(name)
  })
  await read(ranges.map(toReadRange), async chunk => (await onChunk(chunk)) && missing.size > 0)
  const [name] = missing
  if (name !== undefined)
    throw refused(
      `no recent record of ${source.topic} has the header ${JSON.stringify(name)}`,
      'Check its spelling. No names were stored.',
    )
}

const listNonEmptyRanges = async (source: DeadLetterReader): Promise<OffsetRange[]> =>
  (await selectCommitted(source)).ranges.filter(it => it.fromOffset < it.toOffset)

async function* sampleNewest(
  { client, topic, signal }: DeadLetterReader,
  nonEmptyRanges: readonly OffsetRange[],
): AsyncGenerator<LogRecord> {
  const reader = new TopicReader(client, { topic, isolation: 'read-committed' })
  const limits = { bytesMax: probeLimits.bytesMax, signal }
  for (const { partition, fromOffset, toOffset } of nonEmptyRanges.slice(0, probeLimits.partitions)) {
    const offset = Math.max(fromOffset, toOffset - probeLimits.offsets)
    const { batches } = await reader.readBatches(partition, offset, limits).catch((error: unknown) => {
      // Reads that the user has not asked for have a limited budget. If it runs out, the partitions read so far decide.
      const isFirstPartition = partition === nonEmptyRanges[0]?.partition
      if (error instanceof BudgetExhausted && !isFirstPartition) return { batches: [] }
      throw error
    })
    for (const records of readDataRecords(client, batches, offset)) yield* records
  }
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

/** Reads the newest `replayRecordsMax` offsets, and emits their rows in chunks. Only the ids of the causes stay in memory. */
export async function readDeadLetters(source: ListOptions): Promise<void> {
  // A row is built from the headers, so neither the key nor the value has to be decodable.
  const partsToDecode: PayloadPart[] = []
  const filter = new CountingFilter(source.filter ?? null, source.decoding, partsToDecode)
  const untilOffset = source.before && new Map(source.before.map(({ partition, offset }) => [partition, offset]))
  const selection = await selectCommitted(source, { untilOffset, newest: replayRecordsMax })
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
    for (const record of records) {
      if (record.damage !== undefined) damageCount.add(partition, record)
      else if (filter.matches(partition, record)) collector.add(partition, record)
    }
    // If a replayed record has failed again, its new row is marked as a replay. For share groups, that takes extra fetches.
    await collector.markShareGroupReplays()
    if (collector.isChunkDue()) source.emit({ ...collector.takeChunk(), ...progress() })
  })
  await selection.read(ranges, onChunk)

  // The last chunk also has a summary of the whole read.
  const end = {
    others: collector.recordsWithoutErrorHeaders,
    damaged: damageCount.summary() ?? null,
    // A sentence that names the partitions that could not be read, or null.
    unreadable: selection.unreadable,
    // What the list may lack, such as damaged records or those on which the filter failed.
    coverage: selection.coverage(damageCount.gaps(), filter.gaps()),
    // The number of offsets that the limit has cut off, and the positions that a further call can pass as `before` to read them.
    olderOffsets: selection.olderOffsets,
    older: ranges.map(({ partition, from }) => ({ partition, offset: from })),
    ...filter.explain({ isDone: true, hasTimeRange: false }),
  }
  source.emit({ ...collector.takeChunk(), ...progress(), end })
}

const messageCharsMax = 2_000
const traceCharsMax = 200_000

/** Returns the exception of one record, whether its original still exists, and what a replay would send. */
export async function describeDeadLetter(source: DeadLetterReader, id: string): Promise<DeadLetterDetail> {
  // With one id, the loop runs at most once.
  for await (const deadLetter of fetchDeadLetters(source, [id])) {
    const originalStatus = await checkOriginal(source, deadLetter)
    return {
      message: findRootFailure(deadLetter).message.slice(0, messageCharsMax),
      trace: deadLetter.trace && truncateTrace(deadLetter.trace),
      // Further details from the error headers.
      facts: deadLetter.facts(),
      original: originalStatus,
      sends: chooseReplayedRecord(deadLetter, originalStatus),
      errorHeaders: deadLetter.record.headers.map(({ name }) => name).filter(deadLetter.isErrorHeader),
    }
  }
  throw notFound('this record is no longer in the topic')
}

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

/** Returns whether a replay would send the original or the dead-letter record ('letter'). Null if neither has the content. */
function chooseReplayedRecord(
  deadLetter: FoundDeadLetter,
  originalStatus: DeadLetterDetail['original'],
): DeadLetterDetail['sends'] {
  const hasOriginal = originalStatus === 'same' || originalStatus === 'there'
  if (needsOriginal(deadLetter) && hasOriginal) return 'original'
  return hasOwnContent(deadLetter) ? 'letter' : null
}

/** Omits the middle of a long trace, because its end has the root cause. */
const truncateTrace = (trace: string): string =>
  trace.length <= traceCharsMax
    ? trace
    : `${trace.slice(0, traceCharsMax / 2)}\n\t... ${trace.length - traceCharsMax} characters omitted\n\t${trace.slice(-traceCharsMax / 2)}`
