// Resets a test cluster between two tests. The "baseline" is the ACLs, users, quotas and settings that every test begins with.
// A topic's "shape" is its partition count and replication factor.
import { describeGroup } from '../../../broker-core/client/admin/describe-group.ts'
import { deleteGroups, listGroups } from '../../../broker-core/client/admin/groups.ts'
import { electLeaders } from '../../../broker-core/client/admin/reassignments.ts'
import { deleteTopics, listTopics, type TopicToCreate } from '../../../broker-core/client/admin/topics.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { schemasTopic } from '../../base/internal-topics.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { waitForMetadataSync, pollUntil } from '../../local-cluster/metadata-sync.ts'
import type { Baseline } from './baseline.ts'
import type { TopicShapes } from './topic-shapes.ts'
import { createAll } from './topics.ts'
import type { ContinuedOffset } from '../../../broker-core/broker/cluster/broker.ts'
import { alterConfigs, type ConfigChange, describeTopicConfigs } from '../../../broker-core/client/admin/configs.ts'
import { deleteRecords } from '../../../broker-core/client/admin/delete-records.ts'
import { abortHangingTransaction, describeProducers } from '../../../broker-core/client/admin/transactions.ts'
import { offsetsAt } from '../../../broker-core/client/consumer/offsets-at.ts'
import type { TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { throwFirstError } from '../../admin/access/access-control.ts'

export interface Reset {
  /** Its connections are internal, so no ACL or quota applies to it, not even one of the baseline. */
  readonly client: KafkaClient
  readonly host: Pick<ClusterHost, 'view' | 'broker' | 'releaseLostClients'>
  /** The topics that every test begins with. */
  readonly declaredTopics: readonly TopicToCreate[]
  /** For the next test only. They replace declared topics with the same names. */
  readonly testTopics: readonly TopicToCreate[]
  /** Remembers the shapes that consumed topics return to if they are not declared. */
  readonly shapes: TopicShapes
  readonly baseline: Baseline
  /** Tells the brokers at which offset each emptied partition continues. */
  readonly continueOffsets: ContinueOffsets
  /** Whether a schema registry runs beside the brokers. Its topic stays, because applications remember the ids of schemas. */
  readonly hasRegistry: boolean
  /** If true, even the topics that running consumers read are deleted, so that they restart at offset 0. */
  readonly restartOffsets: boolean
}

/**
 * Prepares a cluster for the next test while the application under test may still be running. Topics that running consumers read are
 * emptied and keep their offsets, so that the consumers continue with the next record. Everything else returns to the baseline.
 * Returns the groups of those consumers.
 */
export async function resetCluster(reset: Reset): Promise<readonly string[]> {
  const { client } = reset
  await startStoppedBrokers(reset)
  // Restore the baseline first, because new topics take their defaults from the brokers' settings.
  await reset.baseline.restore()
  await waitForMetadataSync(client)
  const running = await resetTopics(reset)
  await restoreLeaders(client)
  await waitForMetadataSync(client)
  return running.map(group => group.groupId)
}

/** Starts brokers individually, because `host.start()` connects as a client to create users, and a test may have denied clients access. */
async function startStoppedBrokers({ client, host }: Reset): Promise<void> {
  const { brokers } = host.view.value
  const down = brokers.filter(broker => broker.state === 'stopped' || broker.state === 'failed')
  await Promise.all(down.map(({ brokerId }) => host.broker(brokerId).start()))
  const haveAllJoined = async () => (await client.refresh([])).brokers.size >= brokers.length
  await pollUntil(haveAllJoined, 'not all brokers have joined the cluster')
}

/** A broker that was down has to catch up with the topics that were kept, and then leads its partitions again. */
async function restoreLeaders(client: KafkaClient): Promise<void> {
  if (client.cluster().brokers.size === 1) return
  const isRestored = async (): Promise<boolean> => {
    const partitions = (await listTopics(client)).flatMap(topic => topic.partitions)
    if (partitions.some(it => it.isr.length < it.replicas.length)) return false
    if (partitions.every(it => it.leaderId === it.replicas[0])) return true
    const allPartitions = null
    await electLeaders(client, allPartitions)
    return false
  }
  await pollUntil(isRestored, 'not all replicas have come back in sync')
}

/** Kafka Streams restores its state from such a topic, without subscribing to it. */
const isChangelogOf = ({ groupId }: RunningGroup, topic: string): boolean =>
  topic.startsWith(`${groupId}-`) && topic.endsWith('-changelog')

/** Empties the consumed topics, deletes the other unused ones, and creates those that the next test needs. Returns the running groups. */
async function resetTopics(reset: Reset) {
  const { client, host, declaredTopics, testTopics, continueOffsets, hasRegistry, restartOffsets } = reset
  const declared = new Map(declaredTopics.map(it => [it.name, it]))
  const nextTopics = new Map([...declaredTopics, ...testTopics].map(it => [it.name, it]))
  // This removes the group members that have disconnected, and reports the transactional producers that are still connected.
  const transactionalIds = await host.releaseLostClients()
  const running = await pruneAndListGroups(client)
  // Coordinators and the registry cache the contents of their topics, so these topics are left alone while they are in use.
  const protectedTopics = [
    ...(running.length > 0 ? ['__consumer_offsets'] : []),
    ...(running.some(group => group.shares) ? ['__share_group_state'] : []),
    ...(transactionalIds.length > 0 ? ['__transaction_state'] : []),
    ...(hasRegistry ? [schemasTopic] : []),
  ]
  const candidates = restartOffsets
    ? []
    : (await listTopics(client)).filter(it => !it.isInternal && !protectedTopics.includes(it.name))
  const consumed = candidates.filter(({ name }) => running.some(group => group.topics.has(name) || isChangelogOf(group, name)))
  const shapes = await reset.shapes.update(client, consumed, testTopics)
  const consumedTopics = consumed.map(present => {
    const { name } = present
    // The next test's options take precedence over the declaration, and that over the remembered shape.
    const wanted = { name, ...(declared.get(name) ?? shapes.get(name)), ...nextTopics.get(name) }
    const groups = running.filter(group => group.topics.has(name))
    const groupIds = groups.filter(group => !group.shares).map(group => group.groupId)
    const shareGroupIds = groups.filter(group => group.shares).map(group => group.groupId)
    return { present, wanted, groupIds, shareGroupIds }
  })
  await resetConsumedTopics(client, consumedTopics, continueOffsets)
  const kept = new Set([...protectedTopics, ...consumedTopics.map(it => it.present.name)])
  const others = (await listTopics(client)).map(topic => topic.name).filter(name => !kept.has(name))
  if (others.length > 0) await deleteTopics(client, others)
  await createAll(
    client,
    [...nextTopics.values()].filter(topic => !kept.has(topic.name)),
  )
  return running
}

interface RunningGroup {
  readonly groupId: string
  /** Whether it is a share group. */
  readonly shares: boolean
  readonly topics: ReadonlySet<string>
}

/** Returns the groups that have members, with the topics that they consume. Deletes the groups without members. */
async function pruneAndListGroups(client: KafkaClient): Promise<readonly RunningGroup[]> {
  const { groups, silentBrokers } = await listGroups(client, { timeoutMs: client.settings.apiTimeoutMs })
  if (silentBrokers[0] !== undefined) throw silentBrokers[0].error
  const responses = await Promise.all(
    groups.map(group => describeGroup(client, group.groupId, { type: group.type }).catch(ignoreMissingGroup)),
  )
  const descriptions = responses.filter(group => group !== undefined)
  const emptyGroups = descriptions.filter(group => group.members.length === 0)
  // If all groups are empty, they go away when the reset deletes `__consumer_offsets`.
  if (emptyGroups.length > 0 && emptyGroups.length < descriptions.length)
    await deleteGroups(
      client,
      emptyGroups.map(group => group.groupId),
    )
  return descriptions
    .filter(group => group.members.length > 0)
    .map(({ groupId, members, type }) => {
      const topics = members.flatMap(member => [...member.subscribedTopics, ...member.assignment.map(it => it.topic)])
      return { groupId, shares: type === 'share', topics: new Set(topics) }
    })
}

/** A group may disappear at any moment, when its last member leaves. */
function ignoreMissingGroup(error: unknown): undefined {
  if (!(error instanceof KafkaClientError) || error.code !== 'GROUP_ID_NOT_FOUND') throw error
}

/** A topic that running consumers need. */
interface ConsumedTopic {
  /** The topic as it is now. */
  readonly present: TopicMetadata
  /** The topic as the next test needs it. */
  readonly wanted: TopicToCreate
  /** The consumer groups that read the topic. Share groups are listed separately. */
  readonly groupIds: readonly string[]
  readonly shareGroupIds: readonly string[]
}

/** Sends the offsets to all brokers, replacing those that were sent before. */
type ContinueOffsets = (offsets: readonly ContinuedOffset[]) => Promise<void>

/** Empties topics without resetting their offsets, and restores their partitions, replicas and settings. */
async function resetConsumedTopics(
  client: KafkaClient,
  topics: readonly ConsumedTopic[],
  sendOffsets: ContinueOffsets,
): Promise<void> {
  // Only the partitions that the topic will still have afterwards need an offset.
  const partitions = topics.flatMap(({ present, wanted }) =>
    present.partitions.slice(0, wanted.partitions).map(({ partition }) => ({ topic: present.name, partition })),
  )
  await Promise.all(partitions.map(at => abortTransactions(client, at)))
  const ends = await offsetsAt(client, partitions, 'latest', 'read_uncommitted')
  const listEndOffsets = ({ present }: ConsumedTopic) => ends.filter(it => it.topic === present.name)
  const reshapedTopics = topics.filter(hasOtherShape)
  // While a topic is being recreated, `startsNewLog` makes the brokers start its new logs at the old end offsets.
  const listContinuedOffsets = ({ recreating }: { readonly recreating: readonly ConsumedTopic[] }) =>
    topics.flatMap(topic =>
      listEndOffsets(topic).map(it => ({ ...it, startsNewLog: recreating.includes(topic), shareGroupIds: topic.shareGroupIds })),
    )
  await sendOffsets(listContinuedOffsets({ recreating: reshapedTopics }))
  await Promise.all(
    topics.filter(it => !reshapedTopics.includes(it)).map(topic => emptyTopic(client, topic, listEndOffsets(topic))),
  )
  for (const topic of reshapedTopics) await recreateTopic(client, topic, listEndOffsets(topic))
  if (reshapedTopics.length > 0) await sendOffsets(listContinuedOffsets({ recreating: [] }))
}

type EndOffsets = readonly (TopicPartition & { readonly offset: number })[]

const hasOtherShape = ({ present: { partitions }, wanted }: ConsumedTopic): boolean =>
  partitions.length !== wanted.partitions || partitions.some(({ replicas }) => replicas.length !== wanted.replicationFactor)

async function abortTransactions(client: KafkaClient, at: TopicPartition): Promise<void> {
  for (const producer of await describeProducers(client, at))
    if (producer.transactionStartOffset >= 0) await abortHangingTransaction(client, at, producer)
}

/** Deletes the topic's records, and restores its wanted configs. */
async function emptyTopic(client: KafkaClient, { present: { name }, wanted }: ConsumedTopic, ends: EndOffsets): Promise<void> {
  const configs = wanted.configs ?? {}
  const overrides = (await describeTopicConfigs(client, name)).filter(config => config.source === 'topic')
  // Kafka only deletes records in topics whose cleanup policy is `delete`.
  await alterTopicConfigs(client, name, [{ name: 'cleanup.policy', operation: 'set', value: 'delete' }])
  await deleteBefore(client, ends)
  const removed = new Set(['cleanup.policy', ...overrides.map(config => config.name)].filter(config => !(config in configs)))
  await alterTopicConfigs(client, name, [
    ...[...removed].map(config => ({ name: config, operation: 'remove', value: null }) as const),
    ...Object.entries(configs).map(([config, value]) => ({ name: config, operation: 'set', value }) as const),
  ])
}

/** Retries, because a leader rejects the request until it has seen the new cleanup policy. */
async function deleteBefore(client: KafkaClient, ends: EndOffsets): Promise<void> {
  const isDeleted = async (): Promise<boolean> => {
    const results = await deleteRecords(
      client,
      ends.map(({ offset, ...at }) => ({ ...at, beforeOffset: offset })),
    )
    throwFirstError(results.filter(it => it.error !== 'POLICY_VIOLATION'))
    return results.every(it => it.error === 'NONE')
  }
  await pollUntil(isDeleted, `the records of ${ends[0]?.topic} could not be deleted`)
}

async function alterTopicConfigs(client: KafkaClient, topic: string, changes: readonly ConfigChange[]): Promise<void> {
  throwFirstError([await alterConfigs(client, { type: 'topic', name: topic }, changes)])
}

/**
 * Kafka cannot remove partitions, so the topic is replaced by one whose logs begin where the old ones ended. Its consumers will
 * rebalance, and need committed offsets then, which were deleted with the old topic.
 */
async function recreateTopic(client: KafkaClient, { present, wanted, groupIds }: ConsumedTopic, ends: EndOffsets): Promise<void> {
  await deleteTopics(client, [present.name])
  await createAll(client, [wanted])
  await waitForMetadataSync(client)
  if (groupIds.length === 0) return
  // Only a transaction can commit offsets for a group without being its member.
  const producer = new KafkaProducer({ 'transactional.id': 'brokerbench-reset' }, client)
  try {
    await producer.initTransactions()
    producer.beginTransaction()
    for (const groupId of groupIds) await producer.sendOffsetsToTransaction(ends, { groupId })
    await producer.commitTransaction()
  } finally {
    await producer.close()
  }
}
