// Streams the history of transactions to the UI by tailing the topic `__transaction_state`. Each of its records is one *step*: the new
// state of a transaction, such as Ongoing or PrepareCommit.
import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { isDamaged, type FetchedOrDamagedBatch } from '../../../broker-core/client/reading/fetched-batch.ts'
import { tailPartitions } from '../../../broker-core/client/reading/topic-tail.ts'
import {
  decodeTransactionRecord,
  transactionStatuses,
} from '../../../broker-core/kafka/protocol/persisted/transaction/transaction-record.ts'
import type { TransactionStep } from '../../contract/views/transactions.ts'
import { recordsOfBatch } from '../../records/reading/batch-records.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { deferred } from '../../base/scheduling/async.ts'

/** A bounded buffer between the log reader and the UI. The reader awaits `room` for backpressure. */
interface StepBuffer {
  add(steps: readonly TransactionStep[]): void
  /** Resolves when there is room for more steps, or the buffer is closed. */
  room(): Promise<void>
  /** Resolves when there are steps, and after `close`. Rejects after `fail`. */
  arrival(): Promise<void>
  take(): readonly TransactionStep[]
  fail(error: unknown): void
  close(): void
}

/** `sizeMax` limits the number of steps plus their partitions. `add` never rejects steps, so its last call may exceed the limit. */
export function createStepBuffer(sizeMax: number): StepBuffer {
  let steps: TransactionStep[] = []
  let size = 0
  let isClosed = false
  let failure: { readonly error: unknown } | undefined
  let arrived = deferred<void>()
  let taken = deferred<void>()
  return {
    add(newSteps) {
      for (const step of newSteps) {
        steps.push(step)
        size += 1 + step.partitions.length
      }
      if (steps.length > 0) arrived.resolve()
    },
    async room() {
      if (size >= sizeMax && !isClosed) await taken.promise
    },
    async arrival() {
      await arrived.promise
      if (failure !== undefined) throw failure.error
    },
    take() {
      const takenSteps = steps
      steps = []
      size = 0
      if (!isClosed && failure === undefined) arrived = deferred()
      taken.resolve()
      taken = deferred()
      return takenSteps
    },
    fail(error) {
      failure = { error }
      arrived.resolve()
    },
    close() {
      isClosed = true
      arrived.resolve()
      taken.resolve()
    },
  }
}

const topic = '__transaction_state'
/** The capacity of the buffer for the UI. Each step counts as one, plus one per partition. Reading pauses while the buffer is full. */
const bufferCapacity = 20_000
/** Steps that arrive within this time are sent to the UI together. */
const batchDelayMs = 100

/** Gives each watch a connection name of its own. */
let watchCount = 0

/**
 * Yields the steps that coordinators have logged since `fromMs`, then each new one. The topic is compacted, so only the last step
 * of an older transaction may be left.
 */
export async function* watchTransactionSteps(
  client: KafkaClient,
  { fromMs, signal }: { readonly fromMs: number; readonly signal: AbortSignal },
): AsyncGenerator<readonly TransactionStep[], void> {
  const positions = await findStartPositions(client, fromMs, signal)
  watchCount += 1
  const stop = new AbortController()
  const options = {
    positions,
    signal: AbortSignal.any([signal, stop.signal]),
    connectionName: `transactions-${watchCount}`,
  }
  const buffer = createStepBuffer(bufferCapacity)
  const tail = tailPartitions(client, options, async ({ batches, fromOffset }) => {
    buffer.add(decodeSteps(client, batches, fromOffset))
    await buffer.room()
  })
  tail.catch((error: unknown) => buffer.fail(error))
  const closeBuffer = () => buffer.close()
  signal.addEventListener('abort', closeBuffer, { once: true })
  try {
    // The empty first item tells the caller that the watch has started.
    yield []
    while (!signal.aborted) {
      await buffer.arrival()
      await new Promise(resolve => setTimeout(resolve, batchDelayMs))
      const taken = buffer.take()
      if (taken.length > 0) yield taken
    }
  } finally {
    signal.removeEventListener('abort', closeBuffer)
    stop.abort()
    buffer.close()
  }
}

/** Each partition starts at its first record since `fromMs`, or at its end if there is none (offset -1). */
async function findStartPositions(client: KafkaClient, fromMs: number, signal: AbortSignal) {
  const { partitions } = await client.topic(topic, { signal })
  const createRequests = (spec: 'latest' | { readonly timestampMs: number }) =>
    partitions.map(({ partition }) => ({ topic, partition, at: spec }))
  const [offsetsAtTime, endOffsets] = await Promise.all([
    listOffsets(client, createRequests({ timestampMs: fromMs }), { signal }),
    listOffsets(client, createRequests('latest'), { signal }),
  ])
  return offsetsAtTime.map(({ partition, offset }, index) => ({
    topic,
    partition,
    offset: offset >= 0 ? offset : Math.max(0, endOffsets[index]?.offset ?? 0),
  }))
}

function decodeSteps(client: KafkaClient, batches: readonly FetchedOrDamagedBatch[], from: number): TransactionStep[] {
  const readOptions = { compression: client.env.compression, from }
  const steps: TransactionStep[] = []
  for (const batch of batches) {
    if (isDamaged(batch)) continue
    for (const records of recordsOfBatch(batch, readOptions)) for (const record of records) steps.push(...decodeStep(record))
  }
  return steps
}

/** Returns the record's step as a list of one. The list is empty for a tombstone, and for a record in an unknown format. */
function decodeStep({ key, value }: Pick<LogRecord, 'key' | 'value'>): TransactionStep[] {
  if (key === null || value === null) return []
  let record: ReturnType<typeof decodeTransactionRecord>
  try {
    record = decodeTransactionRecord(key, value)
  } catch {
    return []
  }
  const step = record?.value ?? undefined
  if (record === undefined || step === undefined) return []
  return [
    {
      transactionalId: record.key.transactionalId,
      atMs: step.transactionLastUpdateTimestampMs,
      state: transactionStatuses[step.transactionStatus] ?? `unknown (${step.transactionStatus})`,
      producerId: step.producerId,
      producerEpoch: step.producerEpoch,
      timeoutMs: step.transactionTimeoutMs,
      clientVersion: step.clientTransactionVersion,
      startedAtMs: step.transactionStartTimestampMs < 0 ? null : step.transactionStartTimestampMs,
      partitions: (step.transactionPartitions ?? []).flatMap(({ topic: name, partitionIds }) =>
        partitionIds.map(partition => ({ topic: name, partition })),
      ),
    },
  ]
}
