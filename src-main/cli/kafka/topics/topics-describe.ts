// `topics --describe`, in the format of Kafka's tool. It combines the metadata of the selected topics with their configs, their ongoing
// reassignments and their eligible leader replicas. `given` has the values of the options.
import { expectDone, CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { type ConfigValue, describeConfigs } from '../../../../broker-core/client/admin/configs.ts'
import { listReassignments, type Reassignment } from '../../../../broker-core/client/admin/reassignments.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { PartitionMetadata, TopicMetadata } from '../../../../broker-core/client/metadata/cluster-metadata.ts'
import type { ResponseOf } from '../../../../broker-core/kafka/protocol/api.ts'
import { describeTopicPartitions } from '../../../../broker-core/kafka/protocol/messages/75-describe-topic-partitions.ts'
import { withAllTopics } from '../../shell/command.ts'
import { selectTopics, requireMatch, type TopicsContext } from './topics.ts'

const filters = [
  'under-replicated-partitions',
  'unavailable-partitions',
  'under-min-isr-partitions',
  'at-min-isr-partitions',
  'topics-with-overrides',
] as const

interface DescribedPartition extends PartitionMetadata {
  /** The eligible leader replicas (ELR). Null if the brokers do not report them. */
  readonly eligible: readonly number[] | null
  readonly lastKnownEligible: readonly number[] | null
  readonly reassignment: Reassignment | undefined
}

/** Prints a line for each topic and one for each partition. */
export async function printTopics(context: TopicsContext): Promise<void> {
  const { given, io } = context
  const requestedFilters = filters.filter(name => given[name])
  if (requestedFilters.length > 1)
    throw new UsageFailure(`Only one of these may be used: ${filters.map(name => `--${name}`).join(', ')}`)
  // `withAllTopics` loads the metadata of all topics as it connects.
  const client = await context.connect(withAllTopics)
  const selectedTopics = findTopics(client, context)
  const configs = await fetchOverriddenConfigs(client, selectedTopics)
  // The topics are described even if the reassignments cannot be listed.
  const reassignments = await listReassignments(client).catch(() => [])
  const reassignmentsByPartition = new Map(reassignments.map(it => [`${it.topic}-${it.partition}`, it]))
  const eligibleByPartition = await fetchEligibleReplicas(client, selectedTopics)
  const describedTopics = selectedTopics.map(topic => {
    const partitions = topic.partitions.map(metadata => {
      const name = `${topic.name}-${metadata.partition}`
      const eligibleReplicas = eligibleByPartition.get(name) ?? { eligible: null, lastKnownEligible: null }
      return { ...metadata, ...eligibleReplicas, reassignment: reassignmentsByPartition.get(name) }
    })
    return { topic, configs: configs.get(topic.name) ?? [], partitions }
  })
  if (given.json) return io.write(`${JSON.stringify(describedTopics.map(toJson), null, 2)}\n`)
  const [filter] = requestedFilters
  const lines = describedTopics.flatMap(described => formatTopic(described, filter))
  await io.write(lines.map(line => `${line}\n`).join(''))
}

function findTopics(client: KafkaClient, context: TopicsContext): readonly TopicMetadata[] {
  const allTopics = [...client.cluster().topics.values()]
  const id = context.given['topic-id']
  if (id === undefined) {
    const matchingTopics = selectTopics(allTopics, context)
    requireMatch(matchingTopics, context)
    return matchingTopics
  }
  if (!/^[\w-]{22}$/.test(id)) throw new CommandFailure(`${id} is not a valid topic id: ids have 22 characters`)
  const matchingTopics = allTopics.filter(it => it.topicId === id)
  if (matchingTopics.length === 0 && !context.given['if-exists'])
    throw new CommandFailure(`TopicId '${id}' does not exist as expected`)
  return matchingTopics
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
  // Throws for the first topic whose configs could not be described.
  for (const response of responses) expectDone(response, { api: 'DescribeConfigs', topic: response.resource.name })
  return new Map(responses.map(({ resource, configs }) => [resource.name, configs.filter(it => it.source !== 'default')]))
}

/** The all-zero UUID, which stands for a topic without an id. */
const zeroTopicId = 'AAAAAAAAAAAAAAAAAAAAAA'

interface DescribedTopic {
  readonly topic: TopicMetadata
  readonly configs: readonly ConfigValue[]
  readonly partitions: readonly DescribedPartition[]
}

function formatTopic(
  { topic, configs, partitions }: DescribedTopic,
  filter: (typeof filters)[number] | undefined,
): readonly string[] {
  const settings = configs.map(({ name, value }) => `${name}=${value ?? ''}`).join(',')
  const id = topic.topicId === zeroTopicId ? '' : `\tTopicId: ${topic.topicId}`
  const counts = `\tPartitionCount: ${partitions.length}\tReplicationFactor: ${partitions[0]?.replicas.length ?? 0}`
  const topicLine = `Topic: ${topic.name}${id}${counts}\tConfigs: ${settings}`
  if (filter === 'topics-with-overrides') return settings === '' ? [] : [topicLine]
  const minIsr = Number(configs.find(it => it.name === 'min.insync.replicas')?.value ?? 1)
  const isSelected = (partition: DescribedPartition): boolean => {
    if (filter === 'under-replicated-partitions') return partition.isr.length < countReplicasExceptAdding(partition)
    if (filter === 'unavailable-partitions') return partition.leaderId < 0
    if (filter === 'under-min-isr-partitions') return partition.isr.length < minIsr
    if (filter === 'at-min-isr-partitions') return partition.isr.length === minIsr
    return true
  }
  const lines = partitions.filter(isSelected).map(it => formatPartition(topic.name, it))
  return filter === undefined ? [topicLine, ...lines] : lines
}

/** A replica that a reassignment is still adding is not expected to be in sync yet. */
const countReplicasExceptAdding = ({ replicas, reassignment }: DescribedPartition): number =>
  replicas.length - (reassignment?.addingReplicas.length ?? 0)

function formatPartition(topic: string, described: DescribedPartition): string {
  const { partition, leaderId, replicas, isr, reassignment, eligible, lastKnownEligible } = described
  const formatIds = (brokerIds: readonly number[] | null) => brokerIds?.join(',') ?? 'N/A'
  const reassignmentText =
    reassignment === undefined
      ? ''
      : `\tAdding Replicas: ${formatIds(reassignment.addingReplicas)}\tRemoving Replicas: ${formatIds(reassignment.removingReplicas)}`
  const leader = leaderId < 0 ? 'none' : leaderId
  const elr = `\tElr: ${formatIds(eligible)}\tLastKnownElr: ${formatIds(lastKnownEligible)}`
  return `\tTopic: ${topic}\tPartition: ${partition}\tLeader: ${leader}\tReplicas: ${formatIds(replicas)}\tIsr: ${formatIds(isr)}${reassignmentText}${elr}`
}

const toJson = ({ topic, configs, partitions }: DescribedTopic) => ({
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
    ...(it.reassignment === undefined
      ? {}
      : { adding: it.reassignment.addingReplicas, removing: it.reassignment.removingReplicas }),
  })),
})

type EligibleReplicas = Pick<DescribedPartition, 'eligible' | 'lastKnownEligible'>

type Page = ResponseOf<typeof describeTopicPartitions>

/** Responses come in pages, and each request for a page repeats all topic names. Limiting the topics keeps these requests small. */
const topicsPerRequest = 200

/** Reads the eligible leader replicas (KIP-966), page by page. Empty if the brokers do not support this. */
async function fetchEligibleReplicas(
  client: KafkaClient,
  topics: readonly TopicMetadata[],
): Promise<ReadonlyMap<string, EligibleReplicas>> {
  const replicasByPartition = new Map<string, EligibleReplicas>()
  const isSupported = (await client.versionsOf(describeTopicPartitions, { to: 'any' })) !== undefined
  if (!isSupported) return replicasByPartition
  for (let start = 0; start < topics.length; start += topicsPerRequest) {
    const names = topics.slice(start, start + topicsPerRequest).map(({ name }) => ({ name }))
    let cursor: Page['nextCursor'] = null
    do {
      const body = { ...describeTopicPartitions.request.zero, topics: names, cursor }
      const page: Page = await client.send(describeTopicPartitions, body, { to: 'any' })
      for (const topic of page.topics)
        for (const { partitionIndex, eligibleLeaderReplicas, lastKnownElr } of topic.partitions)
          replicasByPartition.set(`${topic.name}-${partitionIndex}`, {
            eligible: eligibleLeaderReplicas,
            lastKnownEligible: lastKnownElr,
          })
      cursor = page.nextCursor
    } while (cursor !== null)
  }
  return replicasByPartition
}
