import { listOffsets, type OffsetSpec, versionForOffsetSpec } from '../../../../broker-core/client/admin/offsets.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { unsupportedApi } from '../../../../broker-core/client/unsupported-api.ts'
import type { TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import { isInternalTopic } from '../../../../broker-core/kafka/model/internal-topics.ts'
import { command, type CommandContext } from '../../shell/command.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { flag, text } from '../../shell/options.ts'
import { topicMatcher, wholeMatch } from '../../shell/topic-pattern.ts'

/** Parses `orders`, `orders:1`, `orders:0-3` (3 is excluded), `orders:5-` and `:-2`. The name is an optional regular expression. */
export function partitionPattern(input: string): (topicPartition: TopicPartition) => boolean {
  const [match, topic, one, from, to] = /^([^:,]*)(?::(?:(\d+)|(\d*)-(\d*))?)?$/.exec(input) ?? []
  if (match === undefined) throw new UsageFailure(`Invalid topic-partition pattern ${input}: expected a value like orders:0-3`)
  const isTopic = topic === undefined || topic === '' ? () => true : wholeMatch(topic)
  const [first, last] =
    one === undefined ? [from ? Number(from) : 0, to ? Number(to) : Number.POSITIVE_INFINITY] : [Number(one), Number(one) + 1]
  return ({ topic: name, partition }) => isTopic(name) && partition >= first && partition < last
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

export const getOffsets = command({
  summary: 'Prints offsets of partitions: TOPIC:PARTITION:OFFSET.',
  options,
  examples: ['--topic orders --time earliest'],
  errorPrefix: 'Error occurred: ',
  async run(context) {
    const { given, io } = context
    const at = specOf(given.time ?? 'latest')
    const isSelected = partitionFilter(given)
    const client = await context.connect({ topics: null })
    const partitions = listClusterPartitions(client).filter(
      it => isSelected(it) && !(given['exclude-internal-topics'] && isInternalTopic(it.topic)),
    )
    if (partitions.length === 0) throw new CommandFailure('Could not match any topic-partitions with the specified filters')
    const responses = await listOffsets(
      client,
      partitions.map(it => ({ ...it, at })),
    )
    if (responses.every(it => it.error === 'UNSUPPORTED_VERSION')) throw unsupportedApi('ListOffsets', versionForOffsetSpec(at))
    for (const it of responses)
      if (it.error !== 'NONE') io.printError(`Skip getting offsets for topic-partition ${it.topic}-${it.partition}: ${it.error}`)
    const found = responses.filter(it => it.error === 'NONE' && it.offset >= 0)
    if (given.json) {
      const rows = found.map(({ topic, partition, offset, timestampMs }) => ({ topic, partition, offset, timestampMs }))
      return io.write(`${JSON.stringify(rows, null, 2)}\n`)
    }
    await io.write(found.map(it => `${it.topic}:${it.partition}:${it.offset}\n`).join(''))
  },
})

const specs: Readonly<Record<string, OffsetSpec>> = {
  latest: 'latest',
  '-1': 'latest',
  earliest: 'earliest',
  '-2': 'earliest',
  'max-timestamp': 'maxTimestamp',
  '-3': 'maxTimestamp',
  'earliest-local': 'earliestLocal',
  '-4': 'earliestLocal',
}

function specOf(time: string): OffsetSpec {
  const spec = Object.hasOwn(specs, time) ? specs[time] : undefined
  if (spec !== undefined) return spec
  // Offsets of tiered storage, which does not exist here. Kafka prints nothing for them.
  if (/^(latest-tiered|earliest-pending-upload|-[56])$/.test(time))
    return { timestampMs: time === 'latest-tiered' || time === '-5' ? -5 : -6 }
  if (!/^\d{1,16}$/.test(time))
    throw new CommandFailure(
      `Malformed time argument ${time}. Please use latest, earliest, max-timestamp, earliest-local, or milliseconds since 1970`,
    )
  return { timestampMs: Number(time) }
}

function partitionFilter(given: Context['given']): (topicPartition: TopicPartition) => boolean {
  const { topic, partitions, 'topic-partitions': patterns } = given
  if (patterns !== undefined) {
    if ((topic ?? partitions) !== undefined)
      throw new UsageFailure('--topic-partitions cannot be used with --topic or --partitions')
    const tests = patterns.split(',').map(partitionPattern)
    return topicPartition => tests.some(isSelected => isSelected(topicPartition))
  }
  const isTopic = topic === undefined ? () => true : topicMatcher(topic)
  const numbers = partitions?.split(',').map(it => it.trim())
  if (numbers?.some(it => !/^\d+$/.test(it)))
    throw new UsageFailure(`--partitions expects a comma separated list of numeric partition ids, but received: ${partitions}`)
  return topicPartition => isTopic(topicPartition.topic) && (numbers?.includes(String(topicPartition.partition)) ?? true)
}

/** All partitions of the cluster, in order. */
export function listClusterPartitions(client: KafkaClient): readonly TopicPartition[] {
  const topics = [...client.cluster().topics.values()].sort((a, b) => (a.name < b.name ? -1 : 1))
  return topics.flatMap(({ name, partitions }) => partitions.map(({ partition }) => ({ topic: name, partition })))
}
