// The equivalent of Kafka's kafka-producer-perf-test.sh.
import { randomUUID } from 'node:crypto'
import { KafkaProducer } from '../../../../broker-core/client/producer/producer.ts'
import { type NextFraction, seededRandom } from '../../../base/random.ts'
import { producerProperties } from '../../connection/client-properties.ts'
import { command, type CommandContext } from '../../shell/command.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { flag, text, texts, integer } from '../../shell/options.ts'
import { pacer, boundedSend, ensureTopic } from '../records/sender.ts'
import { connectionProperties, commandProperties } from '../../shell/properties.ts'

interface Latencies {
  readonly sinceMs: number
  readonly count: number
  readonly bytes: number
  readonly maxMs: number
  add(tookMs: number, bytes: number): void
  averageMs(): number
  quantileMs(quantile: number): number
}

/** Higher latencies are counted in the last bucket. */
const bucketsMax = 100_000

/** Creates a histogram with buckets of 0.1 ms, so that memory use does not depend on the number of samples. */
export function latencies(sinceMs: number): Latencies {
  const buckets = new Uint32Array(bucketsMax)
  let count = 0
  let bytes = 0
  let sumMs = 0
  let maxMs = 0
  return {
    sinceMs,
    get count() {
      return count
    },
    get bytes() {
      return bytes
    },
    get maxMs() {
      return maxMs
    },
    add(tookMs, size) {
      const bucket = Math.min(bucketsMax - 1, Math.floor(tookMs * 10))
      buckets[bucket] = (buckets[bucket] ?? 0) + 1
      count++
      bytes += size
      sumMs += tookMs
      maxMs = Math.max(maxMs, tookMs)
    },
    averageMs: () => (count === 0 ? 0 : sumMs / count),
    quantileMs(quantile) {
      // Find the bucket in which the running total of samples reaches the quantile.
      let samplesLeft = Math.ceil(count * quantile)
      const bucket = buckets.findIndex(samples => (samplesLeft -= samples) <= 0)
      return count === 0 ? 0 : bucket / 10
    },
  }
}

const options = {
  topic: text('TOPIC', 'the topic to produce to'),
  'num-records': integer('COUNT', 'the number of records'),
  'record-size': integer('BYTES', 'size of each value'),
  'payload-file': text('FILE', 'a file with one value per line, from which values are picked at random'),
  'payload-delimiter': text('TEXT', 'the delimiter between values in that file (default: a newline)'),
  'payload-monotonic': flag('use increasing numbers as values'),
  'key-distribution': text('KIND', 'none (no keys), range (round-robin) or random'),
  'record-key-range': integer('COUNT', 'with range and random: keys are the numbers below this'),
  'random-seed': integer('NUMBER', 'the seed for random keys and values (default: 0, so that runs are repeatable)'),
  throughput: integer('COUNT', 'the maximum number of records per second; -1 for no limit'),
  'command-property': { ...texts('NAME=VALUE…', 'properties of a Kafka producer: acks=1 compression.type=lz4'), takesMany: true },
  'producer-props': { ...texts('NAME=VALUE…', 'the name of the previous option before Kafka 4.2'), takesMany: true },
  'producer.config': text('FILE', 'the same as --command-config'),
  'transactional-id': text('ID', 'send in transactions with this id'),
  'transaction-duration-ms': integer('MS', 'commit each transaction after this long (default with --transactional-id: 3000)'),
  'reporting-interval': integer('MS', 'the reporting interval (default: 5000)'),
  'warmup-records': integer('COUNT', 'the number of records to exclude from the steady-state summary'),
  'print-metrics': flag('accepted for compatibility, and ignored'),
}

type Context = CommandContext<typeof options>

export const producerPerfTest = command({
  summary: 'Measures producer throughput and latency.',
  options,
  examples: ['--topic load --num-records 100000 --record-size 100 --throughput -1'],
  async run(context) {
    const { given, io } = context
    const { topic, 'num-records': count, throughput } = given
    if (topic === undefined || count === undefined || throughput === undefined)
      throw new UsageFailure('arguments --topic, --num-records and --throughput are required')
    const random = seededRandom(given['random-seed'] ?? 0)
    const keyAt = createKeyGenerator(context, random)
    const valueAt = createValueGenerator(context, random)
    const file = given['command-config'] ?? given['producer.config']
    const givenProperties = new Map(commandProperties(io, file, [...given['producer-props'], ...given['command-property']]))
    const transactionMs = configureTransactions(context, givenProperties)
    const { properties, options: connectOptions } = producerProperties(givenProperties, io)
    const connection = { properties: connectionProperties(givenProperties), options: connectOptions }
    const client = await context.connect({ topics: [topic], ...connection })
    await ensureTopic(client, topic)
    const warmupCount = given['warmup-records'] ?? 0
    // `total` measures all records, `steadyState` those after the warm-up, and `window` those since the last progress report.
    const total = latencies(performance.now())
    let steadyState = warmupCount === 0 ? total : undefined
    let window = latencies(performance.now())
    let failedCount = 0
    const producer = new KafkaProducer(properties, client)
    const transactions = transactionMs === undefined ? undefined : timedTransactions(producer, transactionMs)
    // `send` waits while too many records are unacknowledged, and `pace` waits to stay within the throughput.
    const send = boundedSend(producer)
    const pace = pacer(throughput)
    const reportIntervalMs = given['reporting-interval'] ?? 5_000
    for (let sent = 0; sent < count && !io.signal.aborted; sent++) {
      if (sent === warmupCount) steadyState ??= latencies(performance.now())
      await transactions?.next()
      const value = valueAt(sent)
      const startedAtMs = performance.now()
      const isSteady = sent >= warmupCount
      await send({ topic, key: keyAt(sent), value }, error => {
        if (error !== undefined) return void failedCount++
        const tookMs = performance.now() - startedAtMs
        total.add(tookMs, value.length)
        window.add(tookMs, value.length)
        if (isSteady && steadyState !== total) steadyState?.add(tookMs, value.length)
      })
      await pace(sent + 1, io.signal)
      if (performance.now() - window.sinceMs < reportIntervalMs) continue
      await io.write(`${formatReport(window)}.\n`)
      window = latencies(performance.now())
    }
    await transactions?.end()
    await producer.close()
    await io.write(formatFinalReport(total))
    if (steadyState !== undefined && steadyState !== total) await io.write(`Steady state: ${formatFinalReport(steadyState)}`)
    if (failedCount > 0) throw new CommandFailure(`${failedCount} of ${count} records were not acknowledged`)
  },
})

const defaultTransactionMs = 3_000

/**
 * Returns the duration of each transaction, or undefined if transactions are not used. Also sets `transactional.id` in `properties`: to
 * --transactional-id, or to a random id if there is only a duration, as Kafka's tool does.
 */
function configureTransactions({ given }: Context, properties: Map<string, string>): number | undefined {
  const { 'transactional-id': id, 'transaction-duration-ms': durationMs } = given
  if (durationMs !== undefined && durationMs <= 0) throw new UsageFailure('--transaction-duration-ms should be greater than zero')
  if (id !== undefined) properties.set('transactional.id', id)
  const isTransactional = properties.has('transactional.id')
  if (!isTransactional && durationMs === undefined) return undefined
  if (!isTransactional) properties.set('transactional.id', `performance-producer-${randomUUID()}`)
  return durationMs ?? defaultTransactionMs
}

/** Commits each transaction when it has lasted long enough, and begins the next one. */
function timedTransactions(producer: KafkaProducer, durationMs: number) {
  // Undefined while no transaction is open.
  let openedAtMs: number | undefined
  const end = async (): Promise<void> => {
    if (openedAtMs !== undefined) await producer.commitTransaction()
    openedAtMs = undefined
  }
  return {
    end,
    /** Call it before each record. */
    async next(): Promise<void> {
      if (openedAtMs !== undefined && performance.now() - openedAtMs >= durationMs) await end()
      if (openedAtMs !== undefined) return
      producer.beginTransaction()
      openedAtMs = performance.now()
    },
  }
}

function createKeyGenerator({ given }: Context, random: NextFraction): (index: number) => Uint8Array | null {
  const { 'record-key-range': range } = given
  const kind = given['key-distribution']?.toLowerCase() ?? 'none'
  if (!['none', 'range', 'random'].includes(kind))
    throw new UsageFailure(`--key-distribution ${kind}: write none, range or random`)
  if (kind === 'none' && range === undefined) return () => null
  if (range === undefined)
    throw new UsageFailure("--record-key-range is required when --key-distribution is 'range' or 'random'.")
  if (range < 1) throw new UsageFailure('--record-key-range should be greater than zero.')
  if (kind === 'none')
    throw new UsageFailure("--key-distribution must be 'range' or 'random' when --record-key-range is specified.")
  return index => Buffer.from(String(kind === 'range' ? index % range : Math.floor(random() * range)))
}

function createValueGenerator({ given, io }: Context, random: NextFraction): (index: number) => Uint8Array {
  const { 'record-size': size, 'payload-file': path, 'payload-monotonic': isMonotonic } = given
  if ([size !== undefined, path !== undefined, isMonotonic].filter(Boolean).length !== 1)
    throw new UsageFailure('one of the arguments --record-size --payload-file --payload-monotonic is required')
  if (isMonotonic) return index => Buffer.from(String(index))
  if (path !== undefined) {
    const delimiter = (given['payload-delimiter'] ?? '\n').replaceAll('\\n', '\n').replaceAll('\\t', '\t')
    const payloads = Buffer.from(io.readFile(path))
      .toString('utf8')
      .split(delimiter)
      .filter(it => it !== '')
    if (payloads.length === 0) throw new CommandFailure(`${path} contains no values`)
    return () => Buffer.from(payloads[Math.floor(random() * payloads.length)] ?? '')
  }
  if (size === undefined || size < 1) throw new UsageFailure('--record-size should be greater than zero')
  // Random letters, as in Kafka's tool, so that compression ratios can be compared.
  // Each value is a slice of one buffer of the letters A to Z, and starts one byte later than the previous value.
  const startPositions = 4_096
  const letters = new Uint8Array(size + startPositions).map(() => 65 + Math.floor(random() * 26))
  return index => letters.subarray(index % startPositions, (index % startPositions) + size)
}

function formatReport(histogram: Latencies): string {
  const seconds = Math.max(1, performance.now() - histogram.sinceMs) / 1_000
  const speed = `${(histogram.count / seconds).toFixed(1)} records/sec (${(histogram.bytes / 1_048_576 / seconds).toFixed(2)} MB/sec)`
  return `${histogram.count} records sent, ${speed}, ${histogram.averageMs().toFixed(1)} ms avg latency, ${histogram.maxMs.toFixed(1)} ms max latency`
}

function formatFinalReport(histogram: Latencies): string {
  const [p50, p95, p99, p999] = [0.5, 0.95, 0.99, 0.999].map(quantile => Math.round(histogram.quantileMs(quantile)))
  return `${formatReport(histogram)}, ${p50} ms 50th, ${p95} ms 95th, ${p99} ms 99th, ${p999} ms 99.9th.\n`
}
