// What the rules know about a topic or group: its state in the cluster, joined with the client activity since the last reset.
import type { LogConfig } from '../../../broker-core/broker/storage/log-config.ts'
import type { ObservedClient } from '../../../broker-core/traffic/clients.ts'
import type { ConsumedTopic } from '../../../broker-core/traffic/consuming/consumed-topics.ts'
import type { ObservedMember } from '../../../broker-core/traffic/groups/members.ts'
import type { OffsetActivity } from '../../../broker-core/traffic/groups/offsets.ts'
import type { ProducedTopic } from '../../../broker-core/traffic/producing/produced-topics.ts'
import type { ObservedTopicChange } from '../../../broker-core/traffic/topic-changes.ts'
import type { Finding, WaitingGroup } from '../../contract/views/findings.ts'
import type { StorageForecast } from '../../contract/views/forecast.ts'
import type { NoticedReset } from '../../sampling/groups/offset-resets.ts'
import type { PartitionLag } from '../../sampling/groups/partition-lag.ts'
import type { DescribedGroup } from '../../sampling/polling/probe.ts'
import { type ClientContext, rowsOfClient, rowsOfGroup, rowsOfTopic } from '../clients/client-context.ts'
import { findRestartPastCommit } from '../clients/consumer-fetches.ts'
import { clientName } from '../libraries.ts'
import { distinct } from '../wording.ts'

export interface PartitionExtent {
  readonly partition: number
  readonly startOffset: number
  readonly endOffset: number
  readonly lastStableOffset?: number | undefined
  /** The timestamp of the first record. */
  readonly firstMs?: number | undefined
  /** The highest timestamp. */
  readonly newestMs?: number | undefined
}

export interface TopicLog {
  readonly name: string
  readonly partitionCount: number
  /** Empty unless all partitions could be read. */
  readonly partitions: readonly PartitionExtent[]
  readonly config?: LogConfig | undefined
  /** For one partition whose cleanup is pending, if its files are on this machine. */
  readonly forecast?: StorageForecast | undefined
  readonly hasTransactions: boolean
  /** The groups with committed offsets. */
  readonly groupNames: readonly string[]
}

export interface GroupSample {
  readonly name: string
  readonly type: string
  readonly description: DescribedGroup | undefined
  /** Undefined if the offsets have not been read. */
  readonly committed:
    | readonly Pick<PartitionLag, 'topic' | 'partition' | 'offset' | 'endOffset' | 'isBehind' | 'lag'>[]
    | undefined
  /** What the group's progress shows. Undefined if no commit has been seen, and none is due. */
  readonly commits?: 'advancing' | 'overdue' | undefined
  readonly lastReset?: NoticedReset | undefined
}

export interface ExplainedCluster {
  readonly nowMs: number
  /** Undefined if the clients cannot be observed. */
  readonly clients: ClientContext | undefined
  /** Whether the local cluster is rejecting records for lack of space. */
  readonly isDiskFull: boolean
  readonly initialRebalanceDelayMs?: number | undefined
  /** The session timeout of the consumer protocol, which the brokers set. */
  readonly consumerSessionTimeoutMs?: number | undefined
  /** 0 for a topic that does not exist. */
  countPartitions(topic: string): number
  /** Returns a topic with records whose name differs only by a typo. */
  findSimilarTopic(topic: string): string | undefined
}

export interface NamedClient {
  readonly name: string
  readonly identity: ObservedClient
}

export type TopicProducer = ProducedTopic & NamedClient

export interface TopicConsumer extends ConsumedTopic, NamedClient {
  /** The groups that this client id has used for the topic. */
  readonly groupNames: readonly string[]
  /** The group of its latest fetches. A Fetch request names no group, so this is unknown if several use the client id at once. */
  readonly group: string | undefined
  /** Its view of that group's committed offsets. */
  readonly offsets: OffsetActivity | undefined
  /** False if it assigns partitions itself. */
  readonly isMember: boolean
  /** True if it has restarted past its group's committed offsets, which the finding `started-at-end` reports. */
  readonly ignoresCommits: boolean
}

export interface ExplainedTopic extends TopicLog {
  readonly producers: readonly TopicProducer[]
  readonly consumers: readonly TopicConsumer[]
  readonly offsets: readonly OffsetActivity[]
}

export interface ExplainedGroup extends GroupSample {
  /** Past and present members, in the order in which they joined. */
  readonly observedMembers: readonly (ObservedMember & NamedClient)[]
  /** The topics that it subscribes to, is assigned or has offsets for. */
  readonly topicNames: readonly string[]
}

export interface ExplanationRequest {
  readonly group?: string | undefined
  readonly topic?: string | undefined
}

export interface ExplainedSubjects {
  /** Set if the requested group is waiting for a silent topic. */
  readonly waiting?: WaitingGroup | undefined
  readonly cluster: ExplainedCluster
  readonly groups: readonly ExplainedGroup[]
  readonly topics: readonly ExplainedTopic[]
  /** The cluster's open and closed findings. */
  readonly findings: readonly Finding[]
}

function withNames<Row extends { readonly client: string }>(
  rows: readonly Row[],
  { clientOf }: ClientContext,
): (Row & NamedClient)[] {
  return rows.map(row => ({ ...row, identity: clientOf(row), name: clientName(clientOf(row)) }))
}

const listMemberTopics = ({ topics, assigned }: ObservedMember): readonly string[] =>
  topics ?? assigned?.map(it => it.topic) ?? []

/** The groups that clients have used, for one topic or for any. The most recently active come first. */
export function listObservedGroups(clients: ClientContext | undefined, topic?: string): string[] {
  const { offsets = [], members = [] } = clients?.activity ?? {}
  const rows =
    topic === undefined
      ? [...offsets, ...members]
      : [...rowsOfTopic(offsets, topic), ...members.filter(it => listMemberTopics(it).includes(topic))]
  return [...new Set(rows.sort((one, other) => other.lastMs - one.lastMs).map(it => it.groupId))]
}

export function addGroupActivity(group: GroupSample, clients: ClientContext | undefined): ExplainedGroup {
  const members = clients === undefined ? [] : withNames(rowsOfGroup(clients.activity.members, group.name), clients)
  const partitions = [
    ...(group.committed ?? []),
    ...(group.description?.members.flatMap(it => it.assignment) ?? []),
    ...rowsOfGroup(clients?.activity.offsets ?? [], group.name),
  ]
  return {
    ...group,
    observedMembers: members.sort((one, other) => one.firstMs - other.firstMs),
    topicNames: distinct([...partitions.map(it => it.topic), ...members.flatMap(listMemberTopics)]),
  }
}

export function addTopicActivity(topic: TopicLog, clients: ClientContext | undefined): ExplainedTopic {
  if (clients === undefined) return { ...topic, producers: [], consumers: [], offsets: [] }
  // Activity is kept by name, so some of it may belong to a deleted topic.
  const deletedMs = findTopicChange(clients, topic.name, 'deleted')?.lastMs ?? 0
  const select = <Row extends { readonly topic: string; readonly lastMs: number }>(rows: readonly Row[]) =>
    rowsOfTopic(rows, topic.name)
      .filter(it => it.lastMs >= deletedMs)
      .sort((one, other) => other.lastMs - one.lastMs)
  const offsets = select(clients.activity.offsets)
  const fetching = select(clients.activity.consumed).filter(it => it.shareGroup === undefined)
  return {
    ...topic,
    offsets,
    groupNames: distinct([...topic.groupNames, ...offsets.map(it => it.groupId)]),
    producers: withNames(select(clients.activity.produced), clients),
    consumers: withNames(fetching, clients).map(it => attributeToGroup(it, rowsOfClient(offsets, it.client), clients)),
  }
}

function attributeToGroup(
  consumer: ConsumedTopic & NamedClient,
  rows: readonly OffsetActivity[],
  clients: ClientContext,
): TopicConsumer {
  const members = rowsOfClient(clients.activity.members, consumer.client).filter(
    it => it.topics === null || it.topics.includes(consumer.topic),
  )
  const groupNames = distinct([...rows, ...members].map(it => it.groupId))
  const [latest, ...earlier] = rows
  const isExclusive = latest !== undefined && earlier.every(it => hasEndedBy(it, latest.counts.lookups.lastMs))
  const offsets = isExclusive ? latest : undefined
  const group = groupNames.length === 1 ? groupNames[0] : offsets?.groupId
  const isMember = members.some(it => group === undefined || it.groupId === group)
  const ignoresCommits = consumer.positions.some(it => findRestartPastCommit(clients, consumer, it))
  return { ...consumer, groupNames, group, offsets, isMember, ignoresCommits }
}

export const hasEndedBy = ({ closedMs }: OffsetActivity, atMs: number): boolean => closedMs !== null && closedMs <= atMs

/** Ignores changes to an earlier topic of the same name. */
export function findTopicChange(
  clients: ClientContext | undefined,
  topic: string,
  kind: ObservedTopicChange['kind'],
): ObservedTopicChange | undefined {
  const changes = rowsOfTopic(clients?.activity.topicChanges ?? [], topic)
  const deletedMs = changes.find(it => it.kind === 'deleted')?.lastMs ?? 0
  const current = changes.filter(it => it.lastMs >= deletedMs)
  // A broker that has not yet heard of a new topic responds as if it were creating it.
  if (kind === 'auto-created' && current.some(it => it.kind === 'created')) return undefined
  return current.find(it => it.kind === kind)
}

export const listFilledPartitions = ({ partitions }: TopicLog): PartitionExtent[] =>
  partitions.filter(it => it.endOffset > it.startOffset)

/** Also true if the offsets were not read, so that the topic's settings are still explained. */
export const mayHaveRecords = (topic: TopicLog): boolean =>
  topic.partitions.length === 0 || listFilledPartitions(topic).length > 0

/** The partitions whose first record is older than `retention.ms`, whatever the cleanup policy. */
export function listExpiredPartitions({ config, partitions }: TopicLog, nowMs: number): PartitionExtent[] {
  if (config === undefined || config.retentionMs < 0) return []
  return partitions.filter(({ firstMs = nowMs }) => nowMs - firstMs > config.retentionMs)
}

/** Empty while the assignment may be changing, and for a share group, whose members don't own partitions. */
export const listStableMembers = ({ type, description }: GroupSample): DescribedGroup['members'] =>
  type !== 'share' && description?.state === 'Stable' ? description.members : []
