import { setTimeout } from 'node:timers/promises'
import { describeProducers } from '../../../broker-core/client/admin/transactions.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import type { Crc32c } from '../../../broker-core/kafka/env/codec.ts'
import { badInput, reasonOf, refused, toFailure } from '../../base/failures.ts'
import { inTurns } from '../../base/in-turns.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { FailureError } from '../../contract/failure.ts'
import type { ImportPosition, TransferProgress } from '../../contract/views/transfer.ts'
import { newFlow } from '../produce/flow.ts'
import type { ImportedRecord } from './imported-record.ts'
import { newPartitioner, type PartitionerRules } from './partitioner.ts'
import { progressReporter, type ReportProgress } from './progress-reporter.ts'
import { openRecordFile, type RecordFile } from './record-file.ts'
import { surveyRecords } from './survey.ts'
import { recordSum, WrittenRecords } from './written-records.ts'

export interface Importing {
  readonly client: KafkaClient
  readonly request: ParsedOf<'transfer.import'>
  readonly path: string
  /** Applies to times in the file without a time zone. Default: UTC. */
  readonly timeZone?: string
  readonly signal: AbortSignal
  readonly emit: (progress: TransferProgress) => void
}

/**
 * Sends the records of a file, in the order of the file within each partition. The whole file is checked first: if a line is invalid or
 * ambiguous, nothing is written. If the cluster fails during the import, the last progress report has the position from which to continue.
 */
export async function importRecords(importing: Importing): Promise<void> {
  const { client, request, path, timeZone = 'UTC', signal, emit } = importing
  const file = await openRecordFile({ ...request, path, timeZone })
  const rules = await partitionerRules(importing)
  const report = progressReporter(path, emit)
  const { earlier, total } = await checkFile(importing, file, rules, report)
  await writeRecords({
    client,
    topic: request.topic,
    keepTimestamp: request.keepTimestamp,
    file,
    rules,
    earlier,
    total,
    report,
    signal,
  })
}

async function partitionerRules({ client, request, signal }: Importing): Promise<PartitionerRules> {
  const { topic, keepPartition, continueFrom } = request
  const { partitions } = await client.topic(topic, { signal })
  const partitionCount = partitions.length
  if (continueFrom === undefined) {
    const leaders = partitions.filter(it => it.leaderId >= 0).map(it => it.partition)
    // Starts at a random partition, so that small imports do not all go to the first one.
    const from = Math.floor(client.env.random.fraction() * leaders.length)
    return { partitionCount, keepPartition, keyless: [...leaders.slice(from), ...leaders.slice(0, from)] }
  }
  if (continueFrom.partitionCount === partitionCount) return { partitionCount, keepPartition, keyless: continueFrom.keyless }
  throw refused(
    `${topic} now has ${partitionCount} partitions instead of the ${continueFrom.partitionCount} when the import began`,
    'Import the remaining lines as a separate file.',
  )
}

interface CheckedFile {
  /** What a failed import has already written. */
  readonly earlier: ImportPosition['partitions']
  /** The number of records in the file. */
  readonly total: number
}

async function checkFile(
  importing: Importing,
  file: RecordFile,
  rules: PartitionerRules,
  report: ReportProgress,
): Promise<CheckedFile> {
  const earlier = await earlierRecords(importing)
  const partitionOf = newPartitioner(rules)
  const { counts, problem } = await surveyRecords(file, {
    ...rules,
    onProgress: bytes => report(() => ({ phase: 'checking', records: 0, scanned: 0, bytes, recordsTotal: null })),
    ...(earlier === null ? {} : { onRecord: record => earlier.see(partitionOf(record), record) }),
  })
  if (problem !== null) throw problem
  const unclear = file.unclear()
  if (unclear !== null)
    throw badInput(
      unclear,
      'Nothing was imported. Choose how to read the file in the import dialog, or with “reading” in a call.',
    )
  return { earlier: earlier?.end() ?? [], total: counts.records }
}

async function earlierRecords({ client, request, signal }: Importing): Promise<EarlierRecords | null> {
  const { continueFrom, topic } = request
  if (continueFrom === undefined) return null
  const arrived = await arrivedRecords(client, topic, continueFrom, signal)
  return new EarlierRecords(client.env.crc32c, continueFrom.partitions, arrived)
}

type Partitions = ImportPosition['partitions']
const askedAtOnce = 16

/**
 * Counts the records of a failed import that each partition has. Some may have been written without an acknowledgement, so this asks the
 * leader of the partition for the last sequence number of the import. Throws REFUSED when the leader no longer knows it.
 */
async function arrivedRecords(
  client: KafkaClient,
  topic: string,
  { producerId, partitions }: ImportPosition,
  signal: AbortSignal,
): Promise<ReadonlyMap<number, number>> {
  const counted = await inTurns(partitions, askedAtOnce, async ({ partition, records, unsureAfter }) => {
    if (unsureAfter === null || producerId === null) return [partition, records] as const
    const last = await lastSequence(client, { topic, partition, producerId }, signal)
    if (last + 1 < unsureAfter) throw unknownOutcome(partition, 'its leader no longer remembers the import')
    return [partition, records + last + 1 - unsureAfter] as const
  })
  return new Map(counted)
}

/** -1 when the producer has written nothing to the partition. */
async function lastSequence(
  client: KafkaClient,
  { topic, partition, producerId }: { readonly topic: string; readonly partition: number; readonly producerId: number },
  signal: AbortSignal,
): Promise<number> {
  try {
    const producers = await describeProducers(client, { topic, partition }, { signal })
    return producers.find(it => it.producerId === producerId)?.lastSequence ?? -1
  } catch (error) {
    signal.throwIfAborted()
    throw unknownOutcome(partition, reasonOf(error))
  }
}

const unknownOutcome = (partition: number, reason: string): Error =>
  refused(
    `cannot tell which records of the import arrived in partition ${partition}: ${reason}`,
    'Compare the end of the topic with the file before importing the rest.',
  )

interface Beginning {
  /** Records that were acknowledged to the failed import, with their checksum. */
  readonly certain: { readonly records: number; readonly sum: number }
  readonly arrived: number
  count: number
  sum: number
}

/** Checks that the file still begins with the records that were already written. */
class EarlierRecords {
  readonly #crc32c: Crc32c
  readonly #partitions: ReadonlyMap<number, Beginning>

  constructor(crc32c: Crc32c, partitions: Partitions, arrived: ReadonlyMap<number, number>) {
    this.#crc32c = crc32c
    this.#partitions = new Map(
      partitions.map(({ partition, records, sum }) => [
        partition,
        { certain: { records, sum }, arrived: arrived.get(partition) ?? records, count: 0, sum: 0 },
      ]),
    )
  }

  /** Call it for each record of the file, in order. Throws REFUSED when the record is not the one that was written. */
  see(partition: number, record: ImportedRecord): void {
    const state = this.#partitions.get(partition)
    if (state === undefined || state.count === state.arrived) return
    state.count += 1
    state.sum = recordSum(this.#crc32c, record, state.sum)
    if (state.count === state.certain.records && state.sum !== state.certain.sum) throw changedFile()
  }

  /** The records that were written, now checked. Throws REFUSED when the file has become shorter. */
  end(): Partitions {
    return [...this.#partitions].map(([partition, { count, arrived, sum }]) => {
      if (count < arrived) throw changedFile()
      return { partition, records: arrived, sum, unsureAfter: null }
    })
  }
}

const changedFile = (): Error =>
  refused('the imported part of the file has changed in the meantime', 'Restore the file, or import it again from the beginning.')

/** After a failure, acknowledgements are awaited for this long. */
const settleMs = 2_000
const batchBytes = 262_144

interface Writing {
  readonly client: KafkaClient
  readonly topic: string
  readonly file: RecordFile
  readonly rules: PartitionerRules
  readonly keepTimestamp: boolean
  /** Records that an earlier import has written. */
  readonly earlier: ImportPosition['partitions']
  /** The number of records in the file. */
  readonly total: number
  readonly report: ReportProgress
  readonly signal: AbortSignal
}

/** Sends the records that are not written yet. After a failure, the last progress report has the position from which to continue. */
async function writeRecords(writing: Writing): Promise<void> {
  const { client, total, report, signal } = writing
  const written = new WrittenRecords(client.env.crc32c, writing.earlier)
  // With one request at a time, the acknowledged records of a partition are always the first ones.
  const properties = { 'linger.ms': 20, 'batch.size': batchBytes, 'max.in.flight.requests.per.connection': 1 }
  const producer = new KafkaProducer(properties, client, {}, { stopsAtFailure: true })
  // The brokers can be asked later which records of this producer they have.
  const { producerId } = await producer.ready()
  const { keyless, partitionCount } = writing.rules
  const progress = (bytes: number, scanned: number, isFinal = false) => ({
    phase: 'writing' as const,
    records: written.records,
    scanned,
    bytes,
    recordsTotal: total,
    line: written.line,
    position: { keyless, partitionCount, producerId, partitions: written.partitions(isFinal) },
  })
  try {
    await sendAll(writing, producer, written, (bytes, scanned) => report(() => progress(bytes, scanned)))
    await producer.close()
    report(() => ({ ...progress(writing.file.file.sizeBytes, total, true), done: true }), true)
  } catch (error) {
    signal.throwIfAborted()
    await Promise.race([producer.flush(), setTimeout(settleMs, undefined, { ref: false })])
    report(() => progress(0, written.records, true), true)
    throw halfway(error, written)
  }
}

async function sendAll(
  { file, topic, rules, keepTimestamp, earlier }: Writing,
  producer: KafkaProducer,
  written: WrittenRecords,
  onProgress: (bytes: number, scanned: number) => void,
): Promise<void> {
  const flow = newFlow()
  const partitionOf = newPartitioner(rules)
  const toSkip = new Map(earlier.map(({ partition, records }) => [partition, records]))
  let scanned = 0
  for await (const { record, line, bytes } of file.records()) {
    const partition = partitionOf(record)
    scanned += 1
    const skipped = toSkip.get(partition) ?? 0
    if (skipped > 0) {
      toSkip.set(partition, skipped - 1)
      continue
    }
    await flow.room()
    const { key, value, headers, timestampMs } = record
    const time = keepTimestamp && timestampMs !== undefined ? { timestamp: timestampMs } : {}
    const acknowledged = written.send(partition, record, line)
    flow.add(
      producer.send({ topic, partition, key, value, headers, ...time }).then(acknowledged),
      (key?.length ?? 0) + (value?.length ?? 0),
    )
    onProgress(bytes, scanned)
  }
  await flow.empty()
}

/** Adds to the error how many records were imported. */
function halfway(error: unknown, { records, line }: WrittenRecords): Error {
  const failure = toFailure(error)
  if (failure.code === 'BUG') return error as Error
  const came =
    records === 0
      ? 'No records were imported.'
      : `${records.toLocaleString('en-US')} records were imported; line ${line.toLocaleString('en-US')} is the first that may be missing.`
  return new FailureError({ ...failure, message: `${failure.message}. ${came}` }, { cause: error })
}
