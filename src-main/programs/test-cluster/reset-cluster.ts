import { alterConfigs, describeTopicConfigs, type ConfigChange } from '../../../broker-core/client/admin/configs.ts'
import { deleteRecords } from '../../../broker-core/client/admin/delete-records.ts'
import { describeGroup } from '../../../broker-core/client/admin/describe-group.ts'
import { deleteGroups, listGroups } from '../../../broker-core/client/admin/groups.ts'
import { createTopics, deleteTopics, listTopics, type TopicToCreate } from '../../../broker-core/client/admin/topics.ts'
import { abortHangingTransaction, describeProducers } from '../../../broker-core/client/admin/transactions.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'

export interface Reset {
  readonly client: KafkaClient
  /** The topics of the options. */
  readonly topics: readonly TopicToCreate[]
  /** Lets programs that were killed leave their groups. Returns the transactional ids of producers that are connected. */
  readonly releaseLostClients: () => Promise<readonly string[]>
  /** Whether a schema registry runs beside the brokers. Its schemas stay, because applications remember their ids. */
  readonly hasRegistry: boolean
}

/** Kept whole: coordinators and the registry remember what is in them. */
const ownTopics: readonly string[] = ['__consumer_offsets', '__transaction_state', '_schemas']

/**
 * Prepares a cluster for the next test while the application under test may still be running. Topics that running consumers read are
 * emptied and keep their offsets, so that the consumers go on with the next record. Everything else is removed and starts at 0.
 */
export async function resetCluster({ client, topics, releaseLostClients, hasRegistry }: Reset): Promise<void> {
  const producers = await releaseLostClients()
  const running = await runningGroups(client)
  const isKept = ({ name }: Pick<TopicMetadata, 'name'>) => {
    if (name === '__consumer_offsets') return running.length > 0
    if (name === '__transaction_state') return producers.length > 0
    if (name === '_schemas' && hasRegistry) return true
    return running.some(group => group.topics.has(name) || name.startsWith(`${group.groupId}-`))
  }
  const present = await listTopics(client)
  const kept = present.filter(isKept)
  await deleteTopics(
    client,
    present.filter(topic => !isKept(topic)).map(topic => topic.name),
  )
  await Promise.all([
    ...kept.filter(topic => !ownTopics.includes(topic.name)).map(topic => emptyTopic(client, topic, topics)),
    createAll(
      client,
      topics.filter(topic => !kept.some(it => it.name === topic.name)),
    ),
  ])
}

interface RunningGroup {
  readonly groupId: string
  readonly topics: ReadonlySet<string>
}

/** The groups that have members, with the topics that these read. Groups without members are deleted. */
async function runningGroups(client: KafkaClient): Promise<readonly RunningGroup[]> {
  const { groups } = await listGroups(client)
  const answers = await Promise.all(
    groups.map(group => describeGroup(client, group.groupId, { type: group.type }).catch(unlessGone)),
  )
  const described = answers.filter(group => group !== undefined)
  const left = described.filter(group => group.members.length === 0)
  if (left.length < described.length)
    await deleteGroups(
      client,
      left.map(group => group.groupId),
    )
  return described
    .filter(group => group.members.length > 0)
    .map(({ groupId, members }) => {
      const topics = members.flatMap(member => [...member.subscribedTopics, ...member.assignment.map(it => it.topic)])
      return { groupId, topics: new Set(topics) }
    })
}

/** The last member of a group may leave at any moment, and the group with it. */
function unlessGone(error: unknown): undefined {
  if (!(error instanceof KafkaClientError) || error.code !== 'GROUP_ID_NOT_FOUND') throw error
}

/** Removes the records and open transactions of a topic, and gives it the settings of the options. */
async function emptyTopic(
  client: KafkaClient,
  { name, partitions }: TopicMetadata,
  topics: readonly TopicToCreate[],
): Promise<void> {
  const all = partitions.map(({ partition }) => ({ topic: name, partition }))
  for (const at of all)
    for (const producer of await describeProducers(client, at))
      if (producer.transactionStartOffset >= 0) await abortHangingTransaction(client, at, producer)
  const wanted = topics.find(topic => topic.name === name)?.configs ?? {}
  // Kafka deletes records only in topics whose policy is to delete.
  await change(client, name, [{ name: 'cleanup.policy', operation: 'set', value: 'delete' }])
  await deleteRecords(
    client,
    all.map(at => ({ ...at, beforeOffset: -1 })),
  )
  const present = (await describeTopicConfigs(client, name)).filter(config => config.source === 'topic')
  const removed = present.filter(config => !(config.name in wanted))
  await change(client, name, [
    ...removed.map(config => ({ name: config.name, operation: 'remove', value: null }) as const),
    ...Object.entries(wanted).map(([config, value]) => ({ name: config, operation: 'set', value }) as const),
  ])
}

async function change(client: KafkaClient, topic: string, changes: readonly ConfigChange[]): Promise<void> {
  if (changes.length > 0) await alterConfigs(client, { type: 'topic', name: topic }, changes)
}

/** A topic that a running producer creates again each time would otherwise never be as the options say. */
const attemptsMax = 20

/** Creates topics as the options ask for, also if a running program has created some of them in the meantime. */
export async function createAll(client: KafkaClient, topics: readonly TopicToCreate[]): Promise<void> {
  let missing = topics
  for (let attempt = 1; missing.length > 0; attempt += 1) {
    const refused = (await createTopics(client, missing)).filter(it => it.error !== 'NONE')
    const taken = refused.filter(it => it.error === 'TOPIC_ALREADY_EXISTS').map(it => it.name)
    const [other] = refused.filter(it => !taken.includes(it.name) || attempt === attemptsMax)
    if (other !== undefined) throw new Error(`could not create topic ${other.name}: ${other.message ?? other.error}`)
    await deleteTopics(client, taken)
    missing = missing.filter(topic => taken.includes(topic.name))
  }
}
