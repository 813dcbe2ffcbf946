import { listOffsets, type OffsetSpec, versionForOffsetSpec } from '../../../../broker-core/client/admin/offsets.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { unsupportedApi } from '../../../../broker-core/client/unsupported-api.ts'
import type { TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import { isInternalTopic } from '../../../../broker-core/kafka/model/internal-topics.ts'
import { defineCommand, type CommandContext } from '../../shell/command.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { flag, text } from '../../shell/options.ts'
import { topicMatcher, wholeMatch } from '../../shell/topic-pattern.ts'

/** Parses `orders`, `orders:1`, `orders:0-3` (3 is excluded), `orders:5-` and `:-2`. The name is an optional regular expression. */
export function partitionPattern(input: string): (topicPartition: TopicPartition) => boolean {
  // The topic, then optionally a colon with either a single partition or a range, of which each end may be omitted.
  const [match, topic, single, from, to] = /^([^:,]*)(?::(?:(\d+)|(\d*)-(\d*))?)?$/.exec(input) ?? []
  if (match === undefined) throw new UsageFailure(`Invalid topic-partition pattern ${input}: expected a value like orders:0-3`)
  const matchesTopic = topic === undefined || topic === '' ? () => true : wholeMatch(topic)
  if (single !== undefined) return ({ topic: name, partition }) => matchesTopic(name) && partition === Number(single)
  const start = from ? Number(from) : 0
  const end = to ? Number(to) : Number.POSITIVE_INFINITY
  return ({ topic: name, partition }) => matchesTopic(name) && partition >= start && partition < end
}

const options = {
  topic: text('TOPIC', 'a name or a regular expression (default: all topics)'),
  partitions: text('0,1,2', 'only these partitions'),
  'topic-partitions': text(
    'TOPIC:0-3,…',
    'patterns with ranges of partitions, in place of --topic: orders, orders:1, orders:0-3, orders:5-, :-2',
  ),
  time: text(
    'TIME',
    'latest (-1), earliest (-2), max-timestamp (-3), earliest-local (-4), or milliseconds since 1970: the first record from then on',
  ),
  'exclude-internal-topics': flag("leave out Kafka's own topics"),
}

type Context = CommandContext<typeof options>

export const getOffsets = defineCommand({
  summary: 'Prints offsets of partitions: TOPIC:PARTITION:OFFSET.',
  options,
  examples: ['--topic orders --time earliest'],
  errorPrefix: 'Error occurred: ',
  async run(context) {
    const { given: args, io } = context
    const offsetSpec = parseOffsetSpec(args.time ?? 'latest')
    const isSelected = createPartitionFilter(args)
    const client = await context.connect({ topics: null })
    const partitions = listClusterPartitions(client).filter(
      it => isSelected(it) && !(args['exclude-internal-topics'] && isInternalTopic(it.topic)),
    )
    if (partitions.length === 0) throw new CommandFailure('Could not match any topic-partitions with the specified filters')
    const responses = await listOffsets(
      client,
      partitions.map(it => ({ ...it, at: offsetSpec })),
    )
    if (responses.every(it => it.error === 'UNSUPPORTED_VERSION'))
      throw unsupportedApi('ListOffsets', versionForOffsetSpec(offsetSpec))
    for (const it of responses)
      if (it.error !== 'NONE') io.printError(`Skip getting offsets for topic-partition ${it.topic}-${it.partition}: ${it.error}`)
    // The offset is -1 if the partition has none for this time.
    const found = responses.filter(it => it.error === 'NONE' && it.offset >= 0)
    if (args.json) {
      const rows = found.map(({ topic, partition, offset, timestampMs }) => ({ topic, partition, offset, timestampMs }))
      return io.write(`${JSON.stringify(rows, null, 2)}\n`)
    }
    await io.write(found.map(it => `${it.topic}:${it.partition}:${it.offset}\n`).join(''))
  },
})

const offsetSpecsByName: Readonly<Record<string, OffsetSpec>> = {
  latest: 'latest',
  '-1': 'latest',
  earliest: 'earliest',
  '-2': 'earliest',
  'max-timestamp': 'maxTimestamp',
  '-3': 'maxTimestamp',
  'earliest-local': 'earliestLocal',
  '-4': 'earliestLocal',
}

function parseOffsetSpec(time: string): OffsetSpec {
  const spec = Object.hasOwn(offsetSpecsByName, time) ? offsetSpecsByName[time] : undefined
  if (spec !== undefined) return spec
  // These two ask for offsets in tiered storage, and are sent as Kafka's special timestamps. Without tiered storage, nothing is printed.
  if (time === 'latest-tiered' || time === '-5') return { timestampMs: -5 }
  if (time === 'earliest-pending-upload' || time === '-6') return { timestampMs: -6 }
  if (!/^\d{1,16}$/.test(time))
    throw new CommandFailure(
      `Malformed time argument ${time}. Please use latest, earliest, max-timestamp, earliest-local, or milliseconds since 1970`,
    )
  return { timestampMs: Number(time) }
}

function createPartitionFilter(args: Context['given']): (topicPartition: TopicPartition) => boolean {
  const { topic, partitions, 'topic-partitions': patterns } = args
  if (patterns !== undefined) {
    if ((topic ?? partitions) !== undefined)
      throw new UsageFailure('--topic-partitions cannot be used with --topic or --partitions')
    const matchers = patterns.split(',').map(partitionPattern)
    return topicPartition => matchers.some(isSelected => isSelected(topicPartition))
  }
  const matchesTopic = topic === undefined ? () => true : topicMatcher(topic)
  const partitionIds = partitions?.split(',').map(it => it.trim())
  if (partitionIds?.some(it => !/^\d+$/.test(it)))
    throw new UsageFailure(`--partitions expects a comma separated list of numeric partition ids, but received: ${partitions}`)
  return topicPartition =>
    matchesTopic(topicPartition.topic) && (partitionIds?.includes(String(topicPartition.partition)) ?? true)
}

/** All partitions of the cluster, in order. */
export function listClusterPartitions(client: KafkaClient): readonly TopicPartition[] {
  const topics = [...client.cluster().topics.values()].sort((a, b) => (a.name < b.name ? -1 : 1))
  return topics.flatMap(({ name, partitions }) => partitions.map(({ partition }) => ({ topic: name, partition })))
}
