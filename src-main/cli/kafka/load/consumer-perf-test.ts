// The counterpart of kafka-consumer-perf-test.sh, with the same output. `context.given` holds the parsed command-line options.
import { subscribeConsumer } from '../records/consume-records.ts'
import { consumerProperties } from '../../connection/client-properties.ts'
import { defineCommand, type CommandContext } from '../../shell/command.ts'
import { ConsumerMeter, megabytes, meterOptions, type MeterReading, speeds } from './consumer-meter.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { flag, text, integer } from '../../shell/options.ts'
import { connectionProperties, commandProperties } from '../../shell/properties.ts'
import { topicMatcher } from '../../shell/topic-pattern.ts'

const options = {
  ...meterOptions,
  include: text('PATTERN', 'all topics whose names match'),
  group: text('GROUP', 'the consumer group (default: a random one)'),
  'from-latest': flag('start with new records'),
  'fetch-size': integer('BYTES', 'the maximum per partition in a fetch response (default: 1048576)'),
}

const columns =
  'data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, rebalance.time.ms, fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec'

export const consumerPerfTest = defineCommand({
  summary: 'Measures consumer throughput.',
  options,
  examples: ['--topic load --num-records 100000'],
  async run(context) {
    const { given, io } = context
    const meter = new ConsumerMeter(context)
    const { client, properties, topics } = await connectAndSelectTopics(context)
    const isDetailed = given['show-detailed-stats']
    if (!given['hide-header']) await io.write(`${isDetailed ? 'time, threadId' : 'start.time, end.time'}, ${columns}\n`)
    const start = { atMs: Date.now(), count: 0, bytes: 0 }
    let joinedAtMs: number | undefined
    const onPartitionsAssigned = () => void (joinedAtMs ??= Date.now())
    const consumer = subscribeConsumer(client, properties, topics, io, onPartitionsAssigned)
    // There is only one consumer, so the threadId is always 0.
    const formatProgress = (before: MeterReading, now: MeterReading) =>
      `${meter.date(now.atMs)}, 0, ${formatFigures(before, now, joinedAtMs)}`
    const end = await meter.read(() => consumer.poll(100), formatProgress).finally(() => consumer.close())
    if (!isDetailed)
      await io.write(`${meter.date(start.atMs)}, ${meter.date(end.atMs)}, ${formatFigures(start, end, joinedAtMs)}\n`)
    meter.warnIfShort()
  },
})

async function connectAndSelectTopics({ given, io, connect }: CommandContext<typeof options>) {
  if ((given.topic === undefined) === (given.include === undefined))
    throw new UsageFailure('Exactly one of --include/--topic is required.')
  const rawProperties = new Map(
    commandProperties(io, given['command-config'] ?? given['consumer.config'], given['command-property']),
  )
  rawProperties.set(
    'group.id',
    given.group ?? rawProperties.get('group.id') ?? `perf-consumer-${Math.floor(Math.random() * 100_000)}`,
  )
  rawProperties.set('auto.offset.reset', given['from-latest'] ? 'latest' : 'earliest')
  if (given['fetch-size'] !== undefined) rawProperties.set('max.partition.fetch.bytes', String(given['fetch-size']))
  const { properties, options: clientOptions } = consumerProperties(rawProperties, io)
  // `topics: null` loads the metadata of all topics.
  const client = await connect({ topics: null, properties: connectionProperties(rawProperties), options: clientOptions })
  const isSelected = given.include === undefined ? (name: string) => name === given.topic : topicMatcher(given.include)
  const topics = [...client.cluster().topics.keys()].filter(isSelected)
  if (topics.length === 0) throw new CommandFailure(`there is no topic ${given.topic ?? given.include}`)
  return { client, properties, topics }
}

/** Formats the `columns` for the period between two readings. Time before the group was joined counts as rebalance time. */
function formatFigures(before: MeterReading, now: MeterReading, joinedAtMs = before.atMs): string {
  const fetchStart = { ...before, atMs: Math.max(before.atMs, joinedAtMs) }
  const [megabytesPerSecond, recordsPerSecond] = speeds(before, now)
  const rebalanceMs = fetchStart.atMs - before.atMs
  const fetchMs = now.atMs - fetchStart.atMs
  return [
    megabytes(now.bytes),
    megabytesPerSecond,
    now.count,
    recordsPerSecond,
    rebalanceMs,
    fetchMs,
    ...speeds(fetchStart, now),
  ].join(', ')
}
