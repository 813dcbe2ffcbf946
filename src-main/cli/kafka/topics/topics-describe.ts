import { expectDone, CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { type ConfigValue, describeConfigs } from '../../../../broker-core/client/admin/configs.ts'
import { listReassignments, type Reassignment } from '../../../../broker-core/client/admin/reassignments.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { PartitionMetadata, TopicMetadata } from '../../../../broker-core/client/metadata/cluster-metadata.ts'
import type { ResponseOf } from '../../../../broker-core/kafka/protocol/api.ts'
import { describeTopicPartitions } from '../../../../broker-core/kafka/protocol/messages/75-describe-topic-partitions.ts'
import { selectTopics, requireMatch, type TopicsContext } from './topics.ts'

const filters = [
  'under-replicated-partitions',
  'unavailable-partitions',
  'under-min-isr-partitions',
  'at-min-isr-partitions',
  'topics-with-overrides',
] as const

interface DescribedPartition extends PartitionMetadata {
  /** Null if the brokers do not report it. */
  readonly eligible: readonly number[] | null
  readonly lastKnownEligible: readonly number[] | null
  readonly moving: Reassignment | undefined
}

/** `topics --describe`: prints a line for each topic and one for each partition. */
export async function printTopics(context: TopicsContext): Promise<void> {
  const { given, io } = context
  const requested = filters.filter(name => given[name])
  if (requested.length > 1)
    throw new UsageFailure(`Only one of these may be used: ${filters.map(name => `--${name}`).join(', ')}`)
  const client = await context.connect({ topics: null })
  const found = findTopics(client, context)
  const configs = await fetchOverriddenConfigs(client, found)
  const reassignments = await listReassignments(client).catch(() => [])
  const moves = new Map(reassignments.map(it => [`${it.topic}-${it.partition}`, it]))
  const eligibles = await fetchEligibleReplicas(client, found)
  const rows = found.map(topic => {
    const partitions = topic.partitions.map(metadata => {
      const name = `${topic.name}-${metadata.partition}`
      const eligible = eligibles.get(name) ?? { eligible: null, lastKnownEligible: null }
      return { ...metadata, ...eligible, moving: moves.get(name) }
    })
    return { topic, configs: configs.get(topic.name) ?? [], partitions }
  })
  if (given.json) return io.write(`${JSON.stringify(rows.map(toJson), null, 2)}\n`)
  const [filter] = requested
  const lines = rows.flatMap(row => formatTopic(row, filter))
  await io.write(lines.map(line => `${line}\n`).join(''))
}

function findTopics(client: KafkaClient, context: TopicsContext): readonly TopicMetadata[] {
  const all = [...client.cluster().topics.values()]
  const id = context.given['topic-id']
  if (id === undefined) {
    const found = selectTopics(all, context)
    requireMatch(found, context)
    return found
  }
  if (!/^[\w-]{22}$/.test(id)) throw new CommandFailure(`${id} is not a valid topic id: ids have 22 characters`)
  const found = all.filter(it => it.topicId === id)
  if (found.length === 0 && !context.given['if-exists']) throw new CommandFailure(`TopicId '${id}' does not exist as expected`)
  return found
}

/** Only settings that differ from Kafka's defaults. */
async function fetchOverriddenConfigs(
  client: KafkaClient,
  topics: readonly TopicMetadata[],
): Promise<ReadonlyMap<string, readonly ConfigValue[]>> {
  if (topics.length === 0) return new Map()
  const responses = await describeConfigs(
    client,
    topics.map(({ name }) => ({ type: 'topic' as const, name })),
  )
  for (const response of responses) expectDone(response, { api: 'DescribeConfigs', topic: response.resource.name })
  return new Map(responses.map(({ resource, configs }) => [resource.name, configs.filter(it => it.source !== 'default')]))
}

interface Row {
  readonly topic: TopicMetadata
  readonly configs: readonly ConfigValue[]
  readonly partitions: readonly DescribedPartition[]
}

function formatTopic({ topic, configs, partitions }: Row, filter: (typeof filters)[number] | undefined): readonly string[] {
  const settings = configs.map(({ name, value }) => `${name}=${value ?? ''}`).join(',')
  const id = topic.topicId === 'AAAAAAAAAAAAAAAAAAAAAA' ? '' : `\tTopicId: ${topic.topicId}`
  const counts = `\tPartitionCount: ${partitions.length}\tReplicationFactor: ${partitions[0]?.replicas.length ?? 0}`
  const head = `Topic: ${topic.name}${id}${counts}\tConfigs: ${settings}`
  if (filter === 'topics-with-overrides') return settings === '' ? [] : [head]
  const minIsr = Number(configs.find(it => it.name === 'min.insync.replicas')?.value ?? 1)
  const isSelected = (partition: DescribedPartition): boolean => {
    if (filter === 'under-replicated-partitions') return partition.isr.length < countSettledReplicas(partition)
    if (filter === 'unavailable-partitions') return partition.leaderId < 0
    if (filter === 'under-min-isr-partitions') return partition.isr.length < minIsr
    if (filter === 'at-min-isr-partitions') return partition.isr.length === minIsr
    return true
  }
  const lines = partitions.filter(isSelected).map(it => partitionLine(topic.name, it))
  return filter === undefined ? [head, ...lines] : lines
}

/** Replicas that are still being added do not count. */
const countSettledReplicas = ({ replicas, moving }: DescribedPartition): number =>
  replicas.length - (moving?.addingReplicas.length ?? 0)

function partitionLine(topic: string, described: DescribedPartition): string {
  const { partition, leaderId, replicas, isr, moving, eligible, lastKnownEligible } = described
  const ids = (some: readonly number[] | null) => some?.join(',') ?? 'N/A'
  const move =
    moving === undefined
      ? ''
      : `\tAdding Replicas: ${ids(moving.addingReplicas)}\tRemoving Replicas: ${ids(moving.removingReplicas)}`
  const leader = leaderId < 0 ? 'none' : leaderId
  const elr = `\tElr: ${ids(eligible)}\tLastKnownElr: ${ids(lastKnownEligible)}`
  return `\tTopic: ${topic}\tPartition: ${partition}\tLeader: ${leader}\tReplicas: ${ids(replicas)}\tIsr: ${ids(isr)}${move}${elr}`
}

const toJson = ({ topic, configs, partitions }: Row) => ({
  name: topic.name,
  topicId: topic.topicId,
  internal: topic.isInternal,
  configs: Object.fromEntries(configs.map(it => [it.name, it.value])),
  partitions: partitions.map(it => ({
    partition: it.partition,
    leader: it.leaderId,
    replicas: it.replicas,
    isr: it.isr,
    eligibleLeaderReplicas: it.eligible,
    lastKnownElr: it.lastKnownEligible,
    ...(it.moving === undefined ? {} : { adding: it.moving.addingReplicas, removing: it.moving.removingReplicas }),
  })),
})

type Eligible = Pick<DescribedPartition, 'eligible' | 'lastKnownEligible'>

type Page = ResponseOf<typeof describeTopicPartitions>

/** Topics are requested in batches, because the request for each page of a response repeats all their names. */
const topicsPerRequest = 200

/** Reads the eligible leader replicas (KIP-966), page by page. Empty if the brokers do not support this. */
async function fetchEligibleReplicas(
  client: KafkaClient,
  topics: readonly TopicMetadata[],
): Promise<ReadonlyMap<string, Eligible>> {
  const found = new Map<string, Eligible>()
  const isKnown = (await client.versionsOf(describeTopicPartitions, { to: 'any' })) !== undefined
  if (!isKnown) return found
  for (let at = 0; at < topics.length; at += topicsPerRequest) {
    const names = topics.slice(at, at + topicsPerRequest).map(({ name }) => ({ name }))
    let cursor: Page['nextCursor'] = null
    do {
      const body = { ...describeTopicPartitions.request.zero, topics: names, cursor }
      const reply: Page = await client.send(describeTopicPartitions, body, { to: 'any' })
      for (const topic of reply.topics)
        for (const { partitionIndex, eligibleLeaderReplicas, lastKnownElr } of topic.partitions)
          found.set(`${topic.name}-${partitionIndex}`, { eligible: eligibleLeaderReplicas, lastKnownEligible: lastKnownElr })
      cursor = reply.nextCursor
    } while (cursor !== null)
  }
  return found
}
