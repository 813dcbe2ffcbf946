// Fetches the topology of a Kafka Streams application. The coordinator of a streams group (KIP-1071) reports it. For a classic group,
// it is inferred from the assignments, the topic names and the application's requests.
import { coordinatorOf, describeGroup } from '../../../../broker-core/client/admin/describe-group.ts'
import { listGroups } from '../../../../broker-core/client/admin/groups.ts'
import { streamsGroupOf } from '../../../../broker-core/client/admin/streams-group.ts'
import { throwOnError } from '../../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { ClusterMetadata } from '../../../../broker-core/client/metadata/cluster-metadata.ts'
import { describeGroups } from '../../../../broker-core/kafka/protocol/messages/15-describe-groups.ts'
import type { StreamsTopology } from '../../../contract/views/topology.ts'
import type { ClusterSample } from '../../../sampling/cluster-sample.ts'
import type { ConnectionMonitor } from '../../../sampling/connection-monitor.ts'
import { averageTopicRates } from './average-rates.ts'
import type { ObservedApplication } from './evidence.ts'
import { inferTopology, listInternalTopics } from './inferred-topology.ts'
import { readReportedTopology } from './reported-topology.ts'

const firstPollTimeoutMs = 5_000
/** Instead of a list of topics, this requests the metadata of all of them. */
const allTopics = null
const unknownServerErrorCode = -1

/** `asOfMs` is the time of the sampler's last successful poll, and 0 until there has been one. */
const hasPolled = ({ asOfMs }: ClusterSample): boolean => asOfMs > 0

interface TopologySources {
  /** Has the connection's client, and the sampler that polls metadata, groups and offsets in the background. */
  readonly monitor: ConnectionMonitor
  /** Returns what is known from the application's requests. It is called only for the classic protocol. */
  readonly observe: () => Promise<ObservedApplication | undefined>
  /** The application's commit interval, which decides over how long rates are averaged. If it is unknown, 0 selects the default. */
  readonly commitIntervalMs: number
  readonly signal: AbortSignal
}

/** Fetches the topology of a Kafka Streams application on either protocol, and adds the sampler's rates. */
export async function fetchTopology(group: string, sources: TopologySources): Promise<StreamsTopology> {
  const { monitor, observe, signal } = sources
  const { client, sampler } = monitor
  // `sampler.now.value` is the result of the latest poll.
  if (!hasPolled(sampler.now.value)) await sampler.nextRound(firstPollTimeoutMs)
  const options = { signal, timeoutMs: 10_000, includeTopologyDescription: true }
  const lastPoll = sampler.now.value
  const sampledGroup = lastPoll.groups.find(it => it.group === group)
  const { type } = sampledGroup ?? (await describeGroup(client, group, options))
  const topology =
    type === 'streams'
      ? readReportedTopology(await client.retry(() => streamsGroupOf(client, group, options), options))
      : inferTopology({
          group,
          observed: await observe(),
          members: await client.retry(() => fetchClassicMembers(client, group, signal), options),
          committedTopics: sampledGroup?.committed.map(it => it.topic) ?? [],
          internalTopics: listInternalTopics(group, sampler.now.value),
          countPartitions: topic => countPartitions(lastPoll.cluster, topic),
        })
  return { ...topology, ...describeTopics(topology, lastPoll, sources) }
}

/** Looks up the partition count and the produce rate of every topic in the topology. */
function describeTopics(
  topology: Omit<StreamsTopology, 'topics'>,
  lastPoll: ClusterSample,
  { monitor: { sampler }, commitIntervalMs }: TopologySources,
): Pick<StreamsTopology, 'topics' | 'rateWindowMs'> {
  const { cluster } = lastPoll
  const topicNames = listTopicNames(topology)
  const averages = averageTopicRates(sampler.topicRates(topicNames), commitIntervalMs)
  const findRate = (topic: string) => {
    const latestRate = sampler.topicRate(topic)
    if (latestRate === null || averages === undefined) return latestRate
    // The averages leave out idle topics, whose rate is 0.
    return averages.perSecond.get(topic) ?? 0
  }
  const didLastPollSucceed = hasPolled(lastPoll) && lastPoll.failure === null
  // An inferred topology takes its topics from assignments. If the metadata omits one of those, the user may just lack the ACL to see it.
  const canDetectMissingTopics = didLastPollSucceed && !topology.isInferred
  const topics = [...topicNames].map(name => ({
    name,
    isMissing: canDetectMissingTopics && !cluster.topics.has(name),
    partitionCount: countPartitions(cluster, name) ?? null,
    perSecond: didLastPollSucceed ? findRate(name) : null,
  }))
  return { topics, ...(averages && { rateWindowMs: averages.windowMs }) }
}

/** Returns undefined if the metadata has no partitions for the topic. */
const countPartitions = (cluster: ClusterMetadata, topic: string): number | undefined =>
  cluster.topics.get(topic)?.partitions.length || undefined

/** An inferred topology may have `unattributed` topics, whose producing subtopology is unknown. */
function listTopicNames(topology: Omit<StreamsTopology, 'topics'>): Set<string> {
  const { subtopologies, otherStores, unattributed = [], globalTopics = [] } = topology
  const stores = [...subtopologies.flatMap(it => it.stores), ...otherStores]
  return new Set([
    ...subtopologies.flatMap(it => [...it.sources, ...it.sinks.map(sink => sink.topic)]),
    ...stores.flatMap(it => it.changelog ?? []),
    ...unattributed.map(it => it.topic),
    ...globalTopics,
  ])
}

/** Infers a topology without a sampler and without observed requests. Undefined unless the group is a running classic application. */
export async function fetchInferredTopology(
  client: KafkaClient,
  group: string,
  signal: AbortSignal,
): Promise<Omit<StreamsTopology, 'topics'> | undefined> {
  const { type, assignor } = await describeGroup(client, group, { signal })
  if (type !== 'classic' || assignor !== 'stream') return undefined
  const [cluster, groupList] = await Promise.all([client.refresh(allTopics, { signal }), listGroups(client, { signal })])
  return inferTopology({
    group,
    members: await client.retry(() => fetchClassicMembers(client, group, signal), { signal }),
    // The topics with committed offsets only matter if no member has an assignment, so they are not fetched.
    committedTopics: [],
    internalTopics: listInternalTopics(group, { cluster, groups: groupList.groups.map(it => ({ group: it.groupId })) }),
    countPartitions: topic => countPartitions(cluster, topic),
    observed: undefined,
  })
}

/** Sends DescribeGroups directly, because `describeGroup` drops the user data of an assignment, where Streams lists the tasks. */
async function fetchClassicMembers(client: KafkaClient, group: string, signal: AbortSignal) {
  const body = { groups: [group], includeAuthorizedOperations: false }
  const [groupResponse] = (await client.send(describeGroups, body, coordinatorOf(group), { signal })).groups
  throwOnError(
    groupResponse?.errorCode ?? unknownServerErrorCode,
    { api: describeGroups.name, group },
    groupResponse?.errorMessage,
  )
  return groupResponse?.members ?? []
}
