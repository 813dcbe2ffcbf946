// Gathers what the rules need. Groups come from the sampler. Topics take a fixed number of requests, however many there are.
import { type LogConfig, parseLogConfig } from '../../../broker-core/broker/storage/log-config.ts'
import { type ConfigResource, describeConfigs } from '../../../broker-core/client/admin/configs.ts'
import { type IsolationLevel, listOffsets, type OffsetSpec } from '../../../broker-core/client/admin/offsets.ts'
import { closestName } from '../../../broker-core/kafka/base/closest-name.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { resultWithin } from '../../base/scheduling/time.ts'
import { isConsumerProtocol } from '../../contract/lag.ts'
import type { Explanations } from '../../contract/views/explanations.ts'
import type { Diagnosis, WaitingGroup } from '../../contract/views/findings.ts'
import type { StorageForecast } from '../../contract/views/forecast.ts'
import type { HostTraffic } from '../../local-cluster/host-traffic.ts'
import type { ListedSampledGroup } from '../../sampling/cluster-sample.ts'
import type { ClusterSampler } from '../../sampling/cluster-sampler.ts'
import type { ConnectionMonitor } from '../../sampling/connection-monitor.ts'
import { toPartitionKey } from '../../sampling/polling/probe.ts'
import { formatList } from '../../shared/text/lists.ts'
import { plural } from '../../shared/text/numbers.ts'
import { type ClientContext, rowsOfTopic } from '../clients/client-context.ts'
import { createClientContext } from '../clients/diagnose-clients.ts'
import { mayBeStalled } from '../collectors/possible-stall.ts'
import { noOddRecords } from '../records/odd-records.ts'
import { explainSubjects } from './explain.ts'
import {
  addGroupActivity,
  addTopicActivity,
  type ExplanationRequest,
  type GroupSample,
  listExpiredPartitions,
  listFilledPartitions,
  listObservedGroups,
  type TopicLog,
} from './subjects.ts'

interface Sources {
  readonly monitor: ConnectionMonitor
  /** From the local brokers, or from a proxy. */
  readonly traffic: HostTraffic | undefined
  readonly isLocal: boolean
  readonly isDiskFull: boolean
  readonly nowMs: () => number
  readonly diagnose: () => Promise<Diagnosis>
  readonly findWaiting: (group: string) => Promise<WaitingGroup | undefined>
  readonly forecast: (topic: string, partition: number) => Promise<StorageForecast>
}

const groupsMax = 50
const topicsMax = 25
const partitionsMax = 500
const similarCandidatesMax = 500
const timeoutMs = 2_000
const topicSettings = [
  'cleanup.policy',
  'delete.retention.ms',
  'message.timestamp.type',
  'remote.storage.enable',
  'retention.bytes',
  'retention.ms',
  'segment.ms',
]
const brokerSettings = ['group.initial.rebalance.delay.ms', 'group.consumer.session.timeout.ms']

export async function collectExplanations(request: ExplanationRequest, sources: Sources): Promise<Explanations> {
  const { monitor, traffic, isLocal } = sources
  const { sampler } = monitor
  if (sampler.now.value.asOfMs === 0) await sampler.nextRound(timeoutMs)
  const { asOfMs, failure, cluster: metadata } = sampler.now.value
  if (asOfMs === 0 || failure !== null) return { explanations: [], missing: ['The cluster has not responded.'] }
  const activity = await traffic?.activity('all').catch(() => undefined)
  const clients =
    activity && createClientContext(activity, { topics: new Map(), seesAllClients: isLocal, oddRecords: noOddRecords })

  const groupNames = selectGroups(request, sampler, clients)
  const groups = groupNames.slice(0, groupsMax).map(name => addGroupActivity(sampleGroup(name, sampler), clients))
  const isWholeCluster = request.group === undefined && request.topic === undefined
  const otherTopics = isWholeCluster ? listTopicsByActivity(sampler, clients) : []
  const wantedTopics = request.topic === undefined ? [...groups.flatMap(it => it.topicNames), ...otherTopics] : [request.topic]
  const topicNames = [...new Set(wantedTopics)].filter(it => metadata.topics.has(it))
  const [logs, [initialRebalanceDelayMs, consumerSessionTimeoutMs], diagnosis, waiting] = await Promise.all([
    fetchTopicLogs(topicNames.slice(0, topicsMax), clients, sources),
    groups.some(it => it.observedMembers.length > 0) ? fetchBrokerSettings(monitor) : [],
    isWholeCluster ? undefined : sources.diagnose(),
    request.group === undefined ? undefined : sources.findWaiting(request.group),
  ])
  const cluster = {
    nowMs: sources.nowMs(),
    clients,
    isDiskFull: sources.isDiskFull,
    initialRebalanceDelayMs,
    consumerSessionTimeoutMs,
    countPartitions: (topic: string) => metadata.topics.get(topic)?.partitions.length ?? 0,
    findSimilarTopic: (topic: string) => findSimilarTopic(topic, sampler),
  }
  const { missing, ...answers } = explainSubjects(request, {
    cluster,
    groups,
    waiting,
    findings: [...(diagnosis?.findings ?? []), ...(diagnosis?.earlier ?? [])],
    topics: logs.map(it => addTopicActivity(it, clients)),
  })

  const unread = [
    ...logs.filter(it => it.partitions.length === 0 || it.config === undefined),
    ...groups.filter(
      it => it.committed === undefined || (it.description === undefined && sampler.listed(it.name)?.state === 'Stable'),
    ),
  ]
  const gaps = [
    request.group !== undefined &&
      groups.length === 0 &&
      `No consumer group named ${request.group} is known. Some clients join only once a topic matches their subscription.`,
    request.topic !== undefined && logs.length === 0 && `No topic named ${request.topic} is known.`,
    describeClientGap(clients),
    unread.length > 0 && `Some offsets, settings or members of ${formatList(unread.map(it => it.name))} were not read.`,
    logs.reduce((sum, it) => sum + it.partitionCount, 0) > partitionsMax &&
      `Offsets are read for at most ${partitionsMax} partitions.`,
    groupNames.length > groupsMax && `Only ${groupsMax} of ${plural(groupNames.length, 'group')} were checked.`,
    topicNames.length > topicsMax && `Only ${topicsMax} of ${plural(topicNames.length, 'topic')} were checked.`,
  ]
  return { ...answers, missing: [...gaps.filter(it => typeof it === 'string'), ...missing] }
}

function describeClientGap(clients: ClientContext | undefined): string | undefined {
  if (clients === undefined)
    return 'The settings and requests of clients are visible only on the local cluster or through the proxy.'
  if (!clients.seesAllClients) return 'Only the clients that use the proxy were checked.'
  return clients.activity.forgotten > 0 ? 'The activity of some clients is missing.' : undefined
}

function selectGroups(
  { group, topic }: ExplanationRequest,
  sampler: ClusterSampler,
  clients: ClientContext | undefined,
): string[] {
  const isConsuming = (name: string) => isConsumerProtocol(sampler.listed(name)?.protocolType || 'consumer')
  if (group !== undefined) {
    const isKnown = sampler.listed(group) !== undefined || listObservedGroups(clients).includes(group)
    return isKnown && isConsuming(group) ? [group] : []
  }
  const listed = topic === undefined ? sampler.now.value.groups : sampler.groupsOf(topic)
  return [...new Set([...listObservedGroups(clients, topic), ...listed.map(it => it.group)])].filter(isConsuming)
}

function listTopicsByActivity(sampler: ClusterSampler, clients: ClientContext | undefined): string[] {
  const { produced = [], consumed = [], topicChanges = [] } = clients?.activity ?? {}
  const active = [...produced, ...consumed, ...topicChanges].sort((one, other) => other.lastMs - one.lastMs)
  const { topics } = sampler.now.value.cluster
  return [...active.map(it => it.topic), ...topics.keys()].filter(it => topics.get(it)?.isInternal === false)
}

function sampleGroup(name: string, sampler: ClusterSampler): GroupSample {
  const listed = sampler.listed(name)
  const lag = listed?.lag.now
  const isUnread = lag === undefined ? sampler.now.value.groupsFailure !== null : lag.asOfMs === null || lag.isStale
  return {
    name,
    type: listed?.type ?? 'classic',
    description: listed?.state === 'Empty' ? undefined : sampler.description(name),
    committed: isUnread ? undefined : (lag?.lags.list() ?? []),
    commits: listed && judgeCommits(listed, sampler),
    lastReset: sampler.resets.items.findLast(it => it.group === name),
  }
}

function judgeCommits(group: ListedSampledGroup, sampler: ClusterSampler): GroupSample['commits'] {
  const sampled = sampler.group(group.group)?.ensureProgress()
  const progress = sampled?.estimate ?? sampled
  if (progress === undefined) return undefined
  if (progress.openStalls.size > 0 || mayBeStalled(group, group.lag.now, progress)) return 'overdue'
  return progress.commits > 0 ? 'advancing' : undefined
}

function findSimilarTopic(topic: string, sampler: ClusterSampler): string | undefined {
  const candidates = [...sampler.now.value.cluster.topics.values()].filter(
    ({ name, partitions }) =>
      name !== topic && Math.abs(name.length - topic.length) <= 2 && partitions.some(it => sampler.end(name, it.partition)),
  )
  return closestName(
    topic,
    candidates.slice(0, similarCandidatesMax).map(it => it.name),
  )
}

/** Leaves out the resources that could not be described. */
async function fetchSettings(
  { polling, sampler }: ConnectionMonitor,
  resources: readonly ConfigResource[],
  names: readonly string[],
) {
  const options = { names, synonyms: false, timeoutMs, signal: sampler.stopped }
  const described = await describeConfigs(polling, resources, options).catch(() => [])
  return new Map(
    described
      .filter(it => it.configs.length > 0)
      .map(({ resource, configs }) => [
        resource.name,
        Object.fromEntries(configs.flatMap(({ name, value }) => (value === null ? [] : [[name, value] as const]))),
      ]),
  )
}

async function fetchBrokerSettings(monitor: ConnectionMonitor): Promise<(number | undefined)[]> {
  const [broker] = monitor.sampler.now.value.cluster.brokers.values()
  if (broker === undefined) return []
  const [settings] = (await fetchSettings(monitor, [{ type: 'broker', name: String(broker.nodeId) }], brokerSettings)).values()
  return brokerSettings.map(name => (settings?.[name] === undefined ? undefined : Number(settings[name])))
}

async function fetchTopicLogs(
  names: readonly string[],
  clients: ClientContext | undefined,
  sources: Sources,
): Promise<TopicLog[]> {
  const { sampler, topicDetails } = sources.monitor
  const settings = await fetchSettings(
    sources.monitor,
    names.map(name => ({ type: 'topic', name })),
    topicSettings,
  )
  const topics = names.flatMap(name => sampler.now.value.cluster.topics.get(name) ?? [])
  const queried: TopicPartition[] = []
  for (const { name, partitions } of topics)
    if (queried.length + partitions.length <= partitionsMax && partitions.every(it => it.leaderId >= 0))
      queried.push(...partitions.map((_, partition) => ({ topic: name, partition })))
  // With tiered storage, a lookup by time can make the broker download a segment.
  const untiered = queried.filter(it => settings.get(it.topic)?.['remote.storage.enable'] !== 'true')
  const extents = await fetchExtents(sources.monitor, queried, untiered)
  const logs = topics.map((topic): TopicLog => {
    const { name } = topic
    const partitions = extents.filter(it => it.topic === name)
    const hasTransactionalProducer = rowsOfTopic(clients?.activity.produced ?? [], name).some(it => it.transactionalId)
    return {
      name,
      partitionCount: topic.partitions.length,
      partitions: partitions.length === topic.partitions.length ? partitions : [],
      config: tryParseConfig(settings.get(name)),
      // In a large cluster, `mayHaveTransactions` is also true for a topic that has not been checked.
      hasTransactions: hasTransactionalProducer || (!sampler.budget.isLimited && topicDetails.mayHaveTransactions(topic)),
      groupNames: sampler.groupsOf(name).map(it => it.group),
    }
  })
  return sources.isLocal ? await Promise.all(logs.map(it => addForecast(it, sources))) : logs
}

/** A missing setting would be taken for Kafka's default. */
const tryParseConfig = (settings: Record<string, string> | undefined): LogConfig | undefined =>
  settings?.['cleanup.policy'] === undefined || settings['retention.ms'] === undefined ? undefined : parseLogConfig(settings)

async function fetchExtents(
  { polling, sampler }: ConnectionMonitor,
  partitions: readonly TopicPartition[],
  withTimes: readonly TopicPartition[],
) {
  async function lookUp(queried: readonly TopicPartition[], at: OffsetSpec, isolation: IsolationLevel = 'read_uncommitted') {
    const queries = queried.map(it => ({ ...it, at }))
    const results =
      queries.length === 0
        ? []
        : await listOffsets(polling, queries, { isolation, timeoutMs, signal: sampler.stopped }).catch(() => [])
    return new Map(results.filter(it => it.offset >= 0).map(it => [toPartitionKey(it.topic, it.partition), it]))
  }
  // The end offsets come first. In the other order, a record that arrives in between would look like an open transaction.
  const ends = await lookUp(partitions, 'latest')
  const isReachable = ({ topic, partition }: TopicPartition) => ends.has(toPartitionKey(topic, partition))
  const [starts, stable, first, newest] = await Promise.all([
    lookUp(partitions.filter(isReachable), 'earliest'),
    lookUp(partitions.filter(isReachable), 'latest', 'read_committed'),
    lookUp(withTimes.filter(isReachable), { timestampMs: 0 }),
    lookUp(withTimes.filter(isReachable), 'maxTimestamp'),
  ])
  return [...starts].map(([key, { topic, partition, offset }]) => ({
    topic,
    partition,
    startOffset: offset,
    endOffset: ends.get(key)?.offset ?? offset,
    lastStableOffset: stable.get(key)?.offset,
    firstMs: first.get(key)?.timestampMs,
    newestMs: newest.get(key)?.timestampMs,
  }))
}

/** Reads the files of at most one partition: one with expired records, or else the longest. */
async function addForecast(topic: TopicLog, { forecast, monitor, nowMs }: Sources): Promise<TopicLog> {
  const { name, config } = topic
  const [longest] = listFilledPartitions(topic).sort(
    (one, other) => other.endOffset - other.startOffset - (one.endOffset - one.startOffset),
  )
  const isCleanedAtAnyAge = config !== undefined && (config.compact || config.retentionBytes >= 0)
  const chosen = listExpiredPartitions(topic, nowMs())[0] ?? (isCleanedAtAnyAge ? longest : undefined)
  if (chosen === undefined) return topic
  return { ...topic, forecast: await resultWithin(monitor.client.env.timers, timeoutMs, forecast(name, chosen.partition)) }
}
