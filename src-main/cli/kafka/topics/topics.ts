// The equivalent of Kafka's kafka-topics.sh. In a command's context, `given` has the options from the command line.
import { createPartitions, createTopics, deleteTopics } from '../../../../broker-core/client/admin/topics.ts'
import type { TopicMetadata } from '../../../../broker-core/client/metadata/cluster-metadata.ts'
import { isInternalTopic } from '../../../../broker-core/kafka/model/internal-topics.ts'
import { defineCommand, type CommandContext, chosenAction, withAllTopics } from '../../shell/command.ts'
import { CommandFailure, UsageFailure, expectDone } from '../../shell/failure.ts'
import { flag, text, repeatableOption, integer } from '../../shell/options.ts'
import { topicMatcher } from '../../shell/topic-pattern.ts'

const options = {
  list: flag('list the topics'),
  describe: flag('show settings, leaders and replicas'),
  create: flag('create a topic'),
  alter: flag('add partitions to a topic'),
  delete: flag('delete topics'),
  topic: text('TOPIC', 'a name or, except with --create, comma-separated regular expressions'),
  'topic-id': text('ID', 'the topic to describe, by its id'),
  partitions: integer('COUNT', "the number of partitions (default: the cluster's)"),
  'replication-factor': integer('COUNT', "the replication factor (default: the cluster's)"),
  'replica-assignment': text('1:2,2:3', 'brokers of each partition, the preferred leader first'),
  config: repeatableOption('NAME=VALUE', 'a setting of the new topic, such as retention.ms=60000'),
  'if-exists': flag('do nothing if the topic does not exist'),
  'if-not-exists': flag('do nothing if the topic already exists'),
  'exclude-internal': flag("leave out Kafka's own topics"),
  'under-replicated-partitions': flag('describe only under-replicated partitions'),
  'unavailable-partitions': flag('describe only partitions without a leader'),
  'under-min-isr-partitions': flag('describe only partitions with fewer in-sync replicas than min.insync.replicas'),
  'at-min-isr-partitions': flag('describe only partitions with exactly min.insync.replicas in-sync replicas'),
  'topics-with-overrides': flag('describe only topics with config overrides'),
  'partition-size-limit-per-response': integer('COUNT', 'the maximum number of partitions in one response'),
}

export type TopicsContext = CommandContext<typeof options>

const actions = { list, describe, create, alter, delete: remove }

export const topics = defineCommand({
  summary: 'Lists, describes, creates, alters and deletes topics.',
  options,
  examples: ['--create --topic orders --partitions 3'],
  errorPrefix: 'Error while executing topic command : ',
  removedOptions: { 'delete-config': 'was removed: use `configs --alter --topic TOPIC --delete-config NAME`' },
  async run(context) {
    const { given } = context
    const action = chosenAction(actions, context.given, '--list, --describe, --create, --alter or --delete')
    if (given.topic === undefined && (given.create || given.alter || given.delete))
      throw new UsageFailure('Missing required argument "[topic]"')
    if (given.config.length > 0 && !given.create)
      throw new UsageFailure('Option "[config]" goes with --create: for existing topics, use `configs --alter`')
    await actions[action](context)
  },
})

/** The topics selected by `--topic` and `--exclude-internal`, sorted by name. */
export function selectTopics(all: Iterable<TopicMetadata>, { given }: TopicsContext): readonly TopicMetadata[] {
  const isSelected = given.topic === undefined ? () => true : topicMatcher(given.topic)
  const isHidden = ({ name }: TopicMetadata) => given['exclude-internal'] && isInternalTopic(name)
  const selectedTopics = [...all].filter(topic => isSelected(topic.name) && !isHidden(topic))
  return selectedTopics.sort((a, b) => (a.name < b.name ? -1 : 1))
}

/** Throws if `--topic` matches nothing, unless `--if-exists` is set. */
export function requireMatch(selectedTopics: readonly unknown[], { given }: TopicsContext): void {
  if (selectedTopics.length === 0 && given.topic !== undefined && !given['if-exists'])
    throw new CommandFailure(`Topic '${given.topic}' does not exist as expected`)
}

async function list(context: TopicsContext): Promise<void> {
  const client = await context.connect(withAllTopics)
  const selectedTopics = selectTopics(client.cluster().topics.values(), context)
  const names = selectedTopics.map(it => it.name)
  if (!context.given.json) return context.io.write(`${names.join('\n')}\n`)
  const rows = selectedTopics.map(it => ({
    name: it.name,
    topicId: it.topicId,
    partitions: it.partitions.length,
    replicationFactor: it.partitions[0]?.replicas.length ?? 0,
    internal: it.isInternal,
  }))
  await context.io.write(`${JSON.stringify(rows, null, 2)}\n`)
}

async function describe(context: TopicsContext): Promise<void> {
  const { printTopics } = await import('./topics-describe.ts')
  await printTopics(context)
}

async function create(context: TopicsContext): Promise<void> {
  const { given, io } = context
  const { topic: name = '', partitions, 'replication-factor': replicationFactor } = given
  const assignments = given['replica-assignment'] === undefined ? undefined : parseAssignment(given['replica-assignment'])
  if (assignments !== undefined && (partitions !== undefined || replicationFactor !== undefined))
    throw new UsageFailure('Option "[replica-assignment]" can\'t be used with option "[partitions]" or "[replication-factor]"')
  if (partitions !== undefined && partitions < 1) throw new CommandFailure('The partitions must be greater than 0')
  if (replicationFactor !== undefined && (replicationFactor < 1 || replicationFactor > 32_767))
    throw new CommandFailure('The replication factor must be between 1 and 32767 inclusive')
  const requested = {
    name,
    configs: parseConfigs(given.config),
    ...(partitions === undefined ? {} : { partitions }),
    ...(replicationFactor === undefined ? {} : { replicationFactor }),
    ...(assignments === undefined ? {} : { assignments }),
  }
  const client = await context.connect()
  if (/[._]/.test(name)) io.printError(collisionWarning)
  const [created] = await createTopics(client, [requested])
  if (created?.error === 'TOPIC_ALREADY_EXISTS' && given['if-not-exists']) return
  expectDone(created, { api: 'CreateTopics', topic: name })
  await io.write(`Created topic ${name}.\n`)
}

const collisionWarning =
  "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') could collide. To avoid issues it is best to use either, but not both."

/** Splits each `name=value` at its first `=`, and trims both sides. */
function parseConfigs(pairs: readonly string[]): Readonly<Record<string, string>> {
  const configs = pairs.map(pair => /^\s*([^=]+?)\s*=([^]*)$/.exec(pair))
  if (configs.includes(null))
    throw new CommandFailure('Invalid topic config: all configs to be added must be in the format "key=val".')
  return Object.fromEntries(configs.map(match => [match?.[1], match?.[2]?.trim()]))
}

/** Parses `1:2,2:3` into the broker ids of each partition: `[[1, 2], [2, 3]]`. */
function parseAssignment(input: string): readonly (readonly number[])[] {
  const assignments = input.split(',').map(part => part.split(':').map(id => (/^\s*\d+\s*$/.test(id) ? Number(id) : Number.NaN)))
  if (assignments.flat().some(Number.isNaN))
    throw new UsageFailure(`--replica-assignment ${input}: expected a value like 1:2,2:3`)
  for (const [partition, replicas] of assignments.entries()) {
    const duplicates = replicas.filter((id, index) => replicas.indexOf(id) !== index)
    if (duplicates.length > 0)
      throw new CommandFailure(`Partition replica lists may not contain duplicate entries: ${duplicates.join(',')}`)
    if (replicas.length !== assignments[0]?.length)
      throw new CommandFailure(`Partition ${partition} has different replication factor: [${replicas.join(', ')}]`)
  }
  return assignments
}

async function alter(context: TopicsContext): Promise<void> {
  const { given } = context
  if (given.partitions === undefined) throw new UsageFailure('Missing required argument "[partitions]"')
  const client = await context.connect(withAllTopics)
  const selectedTopics = selectTopics(client.cluster().topics.values(), context)
  requireMatch(selectedTopics, context)
  const assignments = given['replica-assignment'] === undefined ? undefined : parseAssignment(given['replica-assignment'])
  for (const { name, partitions } of selectedTopics) {
    // As in Kafka's tool, the assignment lists the existing partitions too. Only the new ones are sent.
    const partitionOptions = assignments === undefined ? {} : { assignments: assignments.slice(partitions.length) }
    const outcome = await createPartitions(client, name, given.partitions, partitionOptions)
    expectDone(outcome, { api: 'CreatePartitions', topic: name })
  }
}

async function remove(context: TopicsContext): Promise<void> {
  const client = await context.connect(withAllTopics)
  const selectedTopics = selectTopics(client.cluster().topics.values(), context)
  requireMatch(selectedTopics, context)
  if (selectedTopics.length === 0) return
  const names = selectedTopics.map(it => it.name)
  for (const outcome of await deleteTopics(client, names)) expectDone(outcome, { api: 'DeleteTopics', topic: outcome.name })
}
