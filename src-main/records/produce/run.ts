// A "run" produces many records from one request. This file creates the records, paces them, limits those in flight, and counts them.
// The key, value and headers are templates whose placeholders, such as `{{uuid}}` or `{{line}}`, are filled in for each record.
import { setImmediate, setTimeout } from 'node:timers/promises'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import type { ProducerRecord, RecordMetadata } from '../../../broker-core/client/producer/producer-types.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { badInput } from '../../base/failures.ts'
import { openTextFile, textLines } from '../../base/files/text-file.ts'
import { type EncodedRecord, encodePart, type PartEncoders, type TypedPart, withEnvelopeHeaders } from './encode-record.ts'
import { compileTemplate, type TemplateContext, type Template } from './template.ts'
import { startGenerating } from './samples/generated-parts.ts'
import type { ProduceProgress } from '../../contract/views/records.ts'
import type { WriteCheck } from './write-check/write-check.ts'

/** The percentiles are computed from at most this many of the latest records. */
const latenciesMax = 2_000

/** Counts the records of a run and measures the latency of the most recent ones. */
export interface RunCounts {
  /** Counts the record as sent now, and as acknowledged when `delivery` resolves. */
  sent(delivery: Promise<RecordMetadata>, bytes: number): Promise<RecordMetadata>
  progress(options: Pick<ProduceProgress, 'run' | 'state' | 'total' | 'outcome'>): ProduceProgress
}

export function createRunCounts(monotonicMs: () => number): RunCounts {
  const startMs = monotonicMs()
  /** A ring buffer, indexed by the number of acknowledged records. */
  const latencies: number[] = []
  let sent = 0
  let acked = 0
  let bytes = 0
  let last: ProduceProgress['last'] = null
  let lastAckMs = startMs
  /** The value of `acked` at the last call of `progress`. */
  let ackedAtLastProgress = 0
  return {
    async sent(delivery, size) {
      const sentMs = monotonicMs()
      sent += 1
      bytes += size
      const metadata = await delivery
      lastAckMs = monotonicMs()
      latencies[acked % latenciesMax] = lastAckMs - sentMs
      acked += 1
      last = { partition: metadata.partition, offset: metadata.offset }
      return metadata
    },
    progress(options) {
      const seconds = Math.max(lastAckMs - startMs, 1) / 1_000
      const tookMs = monotonicMs() - startMs
      const recentLatencies = Array.from(
        { length: Math.min(latenciesMax, acked - ackedAtLastProgress) },
        (_, stepsBack) => latencies[(acked - 1 - stepsBack) % latenciesMax] ?? 0,
      )
      ackedAtLastProgress = acked
      const latency = { latencyMs: computePercentiles(latencies), recentLatencyMs: computePercentiles(recentLatencies) }
      return { ...options, sent, acked, bytes, ratePerSecond: acked / seconds, ...latency, last, tookMs }
    },
  }
}

function computePercentiles(latencies: readonly number[]): ProduceProgress['latencyMs'] {
  if (latencies.length === 0) return null
  const sorted = [...latencies].sort((a, b) => a - b)
  const findPercentile = (share: number) => sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] as number
  return { median: findPercentile(0.5), p99: findPercentile(0.99) }
}

/**
 * Limits the records in flight: few enough to bound memory, but enough to fill batches. After a send fails, the next waiting call throws
 * its error.
 */
interface InFlightLimiter {
  waitForRoom(): Promise<void>
  drain(): Promise<void>
  add(sending: Promise<unknown>, bytes: number): void
  /** Makes all waiting calls throw. */
  fail(error: unknown): void
}

const inFlightMax = 10_000
const inFlightBytesMax = 33_554_432

export function createInFlightLimiter(): InFlightLimiter {
  let count = 0
  let bytes = 0
  const failures: unknown[] = []
  let wake = () => {}
  const waitUntil = async (isDone: () => boolean) => {
    while (failures.length === 0 && !isDone())
      await new Promise<void>(resolve => {
        wake = resolve
      })
    if (failures.length > 0) throw failures[0]
  }
  const fail = (error: unknown) => {
    failures[0] ??= error
    wake()
  }
  return {
    waitForRoom: () => waitUntil(() => count < inFlightMax && bytes < inFlightBytesMax),
    drain: () => waitUntil(() => count === 0),
    add(sending, size) {
      count += 1
      bytes += size
      sending.catch(fail).finally(() => {
        count -= 1
        bytes -= size
        wake()
      })
    },
    fail,
  }
}

/** Timers are not more precise than this, so records that are due almost together are sent together. */
const timerPrecisionMs = 2

/** Waits until the record with this index is due, in a rate-limited run that started at `startMs`. */
export async function waitUntilDue(
  ratePerSecond: number | null,
  index: number,
  startMs: number,
  signal: AbortSignal,
): Promise<void> {
  if (ratePerSecond === null) return
  const waitMs = startMs + (index / ratePerSecond) * 1_000 - performance.now()
  if (waitMs <= timerPrecisionMs) return
  try {
    await setTimeout(waitMs, undefined, { signal })
  } catch (error) {
    // The signal's reason is more helpful than a plain AbortError.
    signal.throwIfAborted()
    throw error
  }
}

type BytesToSend = Omit<ProducerRecord<Uint8Array, Uint8Array>, keyof EncodedRecord> & EncodedRecord
export type ProduceManyRequest = ParsedOf<'records.produceMany'>

/** Large batches, because a run is about throughput. */
const batchBytes = 262_144
/** The brokers' default for transaction.max.timeout.ms. */
const transactionTimeoutMs = 900_000
/** `sendAll` yields to the event loop after this time. */
const yieldIntervalMs = 5

/**
 * Returns a function that creates the records of a run. Throws BAD_INPUT for invalid templates immediately, and for invalid results later.
 */
export function createRecordFactory(
  request: Pick<ProduceManyRequest, 'topic' | 'partition' | 'key' | 'value' | 'headers'> &
    Partial<Pick<ProduceManyRequest, 'generate' | 'seed'>>,
  encoders?: PartEncoders,
): (context: TemplateContext) => BytesToSend {
  // A part is the key or the value. `typed` is the part as the user typed it: a text and its encoding.
  const compilePart = (name: 'key' | 'value') => {
    const typed = request[name]
    const isGeneratedFromSchema = request.generate?.includes(name) === true
    if (!isGeneratedFromSchema) return compileTypedPart(typed, name, encoders)
    const generate = startGenerating({ name, typed, seed: request.seed ?? null }, encoders)
    return ({ nowMs }: TemplateContext) => encodePart(typed && { ...typed, text: generate(nowMs) }, name, encoders)
  }
  const createKey = compilePart('key')
  const createValue = compilePart('value')
  const headers = request.headers.map(({ name, value: typed }, index) => ({
    name,
    value: compileTypedPart(typed, `headers.${index}.value`, encoders),
  }))
  const partitionField = request.partition === null ? {} : { partition: request.partition }
  return context => ({
    topic: request.topic,
    key: createKey(context),
    value: createValue(context),
    headers: withEnvelopeHeaders(
      headers.map(header => ({ key: header.name, value: header.value(context) })),
      encoders,
    ),
    timestamp: context.nowMs,
    ...partitionField,
  })
}

function compileTypedPart(
  typed: TypedPart | null,
  fieldName: string,
  encoders: PartEncoders | undefined,
): (context: TemplateContext) => Uint8Array | null {
  if (typed === null) return () => null
  const template: Template = compileTemplate(typed.text, fieldName)
  return context => encodePart({ ...typed, text: template(context) }, fieldName, encoders)
}

export function producerFor(client: KafkaClient, request: ProduceManyRequest, run: string): KafkaProducer {
  const { acks, compression, transaction } = request
  const properties = { acks, 'compression.type': compression, 'linger.ms': chooseLingerMs(request), 'batch.size': batchBytes }
  if (transaction === null) return new KafkaProducer(properties, client)
  if (acks !== 'all') throw badInput('a transaction needs acks=all')
  const transactionProperties = { 'transactional.id': `brokerbench-${run}`, 'transaction.timeout.ms': transactionTimeoutMs }
  return new KafkaProducer({ ...properties, ...transactionProperties }, client)
}

/** At a low rate, each record is sent immediately. At a high rate, records wait for a full batch. */
function chooseLingerMs({ ratePerSecond }: ProduceManyRequest): number {
  const isLowRate = ratePerSecond !== null && ratePerSecond < 100
  return isLowRate ? 0 : 10
}

export interface SendJob {
  readonly request: ProduceManyRequest
  readonly producer: { send(record: BytesToSend): Promise<RecordMetadata> }
  readonly make: (context: TemplateContext) => BytesToSend
  /** Rejects records that would skip a schema rule. */
  readonly check: WriteCheck
  readonly random: () => number
  readonly nowMs: () => number
  readonly counts: RunCounts
  readonly signal: AbortSignal
  /** The absolute path of the input file, which supplies one line per record. Null if the run has none. */
  readonly path: string | null
}

/** Sends all records of a run. Resolves when all are acknowledged. Rejects with the first error, or when the signal aborts. */
export async function sendAll(job: SendJob): Promise<void> {
  const { request, signal, counts, path } = job
  const limiter = createInFlightLimiter()
  const stop = () => limiter.fail(signal.reason)
  signal.addEventListener('abort', stop, { once: true })
  try {
    const lines = path === null ? undefined : await openNonEmptyLines(path)
    const count = request.count ?? (lines === undefined ? 1 : Number.POSITIVE_INFINITY)
    const startMs = performance.now()
    let lastYieldMs = startMs
    for (let index = 0; index < count; index += 1) {
      const line = lines === undefined ? '' : await lines.next()
      if (line === undefined) break
      await waitUntilDue(request.ratePerSecond, index, startMs, signal)
      await limiter.waitForRoom()
      if (performance.now() - lastYieldMs > yieldIntervalMs) {
        await setImmediate()
        lastYieldMs = performance.now()
      }
      signal.throwIfAborted()
      const record = job.make({ index, line, nowMs: job.nowMs(), random: job.random })
      if (job.check.mayReject) await job.check.admit(record)
      const bytes = (record.key?.length ?? 0) + (record.value?.length ?? 0)
      limiter.add(counts.sent(job.producer.send(record), bytes), bytes)
    }
    await limiter.drain()
  } finally {
    signal.removeEventListener('abort', stop)
  }
}

export async function readFirstLine(path: string): Promise<string> {
  for await (const { text } of textLines(await openTextFile(path))) if (text.trim() !== '') return text
  return ''
}

/** Returns the lines that are not empty, one by one. */
async function openNonEmptyLines(path: string): Promise<{ next(): Promise<string | undefined> }> {
  const lines = textLines(await openTextFile(path))
  return {
    async next() {
      for (;;) {
        const { done, value } = await lines.next()
        if (done === true) return undefined
        if (value.text.trim() !== '') return value.text
      }
    },
  }
}
