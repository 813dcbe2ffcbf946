import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { isDamaged, type AnswerBatch } from '../../../broker-core/client/reading/fetched-batch.ts'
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

/** `sizeMax` limits the number of steps plus their partitions. Each reader may exceed it by one call of `add`. */
export function createStepBuffer(sizeMax: number): StepBuffer {
  let steps: TransactionStep[] = []
  let size = 0
  let isClosed = false
  let failure: { readonly error: unknown } | undefined
  let arrived = deferred<void>()
  let taken = deferred<void>()
  return {
    add(more) {
      for (const step of more) {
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
      const all = steps
      steps = []
      size = 0
      if (!isClosed && failure === undefined) arrived = deferred()
      taken.resolve()
      taken = deferred()
      return all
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
const batchDelayMs = 100

let readers = 0

/**
 * Yields the steps that coordinators have logged since `fromMs`, then each new one. The topic is compacted, so only the last step
 * of an older transaction may be left.
 */
export async function* watchTransactionSteps(
  client: KafkaClient,
  { fromMs, signal }: { readonly fromMs: number; readonly signal: AbortSignal },
): AsyncGenerator<readonly TransactionStep[], void> {
  const positions = await startPositions(client, fromMs, signal)
  readers += 1
  const stop = new AbortController()
  const options = {
    positions,
    signal: AbortSignal.any([signal, stop.signal]),
    connectionName: `transactions-${readers}`,
  }
  const buffer = createStepBuffer(bufferCapacity)
  const reading = tailPartitions(client, options, async ({ batches, fromOffset }) => {
    buffer.add(stepsOf(client, batches, fromOffset))
    await buffer.room()
  })
  reading.catch((error: unknown) => buffer.fail(error))
  const wake = () => buffer.close()
  signal.addEventListener('abort', wake, { once: true })
  try {
    yield []
    while (!signal.aborted) {
      await buffer.arrival()
      await new Promise(resolve => setTimeout(resolve, batchDelayMs))
      const taken = buffer.take()
      if (taken.length > 0) yield taken
    }
  } finally {
    signal.removeEventListener('abort', wake)
    stop.abort()
    buffer.close()
  }
}

async function startPositions(client: KafkaClient, fromMs: number, signal: AbortSignal) {
  const { partitions } = await client.topic(topic, { signal })
  const at = (spec: 'latest' | { readonly timestampMs: number }) =>
    partitions.map(({ partition }) => ({ topic, partition, at: spec }))
  const [since, ends] = await Promise.all([
    listOffsets(client, at({ timestampMs: fromMs }), { signal }),
    listOffsets(client, at('latest'), { signal }),
  ])
  return since.map(({ partition, offset }, index) => ({
    topic,
    partition,
    offset: offset >= 0 ? offset : Math.max(0, ends[index]?.offset ?? 0),
  }))
}

function stepsOf(client: KafkaClient, batches: readonly AnswerBatch[], from: number): TransactionStep[] {
  const reading = { compression: client.env.compression, from }
  const steps: TransactionStep[] = []
  for (const batch of batches) {
    if (isDamaged(batch)) continue
    for (const records of recordsOfBatch(batch, reading)) for (const record of records) steps.push(...stepOf(record))
  }
  return steps
}

/** Empty for a removed id, and for records that no known version of Kafka writes. */
function stepOf({ key, value }: Pick<LogRecord, 'key' | 'value'>): TransactionStep[] {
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
