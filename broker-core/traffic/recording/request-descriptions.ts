// Says in one line what a request is about, such as `3 records to orders-0` or `group billing, generation 7`. The common APIs each have a
// function in `describers`. For all others, the line names the groups, topics or users in the request.
// Only names and numbers are read, never a field that may be a secret.
import type { Api, Records, RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { produce } from '../../kafka/protocol/messages/00-produce.ts'
import { fetch } from '../../kafka/protocol/messages/01-fetch.ts'
import { listOffsets } from '../../kafka/protocol/messages/02-list-offsets.ts'
import { metadata } from '../../kafka/protocol/messages/03-metadata.ts'
import { offsetCommit } from '../../kafka/protocol/messages/08-offset-commit.ts'
import { findCoordinator } from '../../kafka/protocol/messages/10-find-coordinator.ts'
import { joinGroup } from '../../kafka/protocol/messages/11-join-group.ts'
import { saslHandshake } from '../../kafka/protocol/messages/17-sasl-handshake.ts'
import { apiVersions } from '../../kafka/protocol/messages/18-api-versions.ts'
import { initProducerId } from '../../kafka/protocol/messages/22-init-producer-id.ts'
import { endTxn } from '../../kafka/protocol/messages/26-end-txn.ts'
import { saslAuthenticate } from '../../kafka/protocol/messages/36-sasl-authenticate.ts'
import { consumerGroupHeartbeat } from '../../kafka/protocol/messages/68-consumer-group-heartbeat.ts'
import { streamsGroupHeartbeat } from '../../kafka/protocol/messages/88-streams-group-heartbeat.ts'
import { streamsStatus } from '../../kafka/protocol/streams-group-parts.ts'
import { batchHeaderBytes, batchMagic, batchRecordCount, currentMagic } from '../../kafka/records/batch-header.ts'
import { type TopicNames, resolveTopicName } from '../exchange.ts'
import { truncateText } from '../activity-table.ts'

/** `response` is undefined if there was none. `names` resolves topic ids. Returns '' if the request names nothing. */
export function describeRequestContent(api: Api, request: unknown, response: unknown, names: TopicNames): string {
  const describe = describers.get(api.key) ?? describeSubject
  return describe(request as never, response as never, names)
}

type Describer<A> = (request: RequestOf<A>, response: ResponseOf<A> | undefined, names: TopicNames) => string
/** Creates an entry of `describers`. It checks the function against the types of the API, which the map cannot keep. */
const forApi = <A extends Api>(api: A, describe: Describer<A>) =>
  [api.key, describe as (request: never, response: never, names: TopicNames) => string] as const

/** In ListOffsets, the timestamp -1 requests the latest offset, and -2 the earliest. */
const specialTimestampPrefixes: Readonly<Record<number, string>> = { [-1]: 'end of ', [-2]: 'start of ' }
/** In FindCoordinator, the key type of a transactional id. */
const transactionKeyType = 1

const describers = new Map([
  forApi(produce, describeProduce),
  forApi(fetch, describeFetch),
  forApi(listOffsets, describeListOffsets),
  forApi(metadata, describeMetadata),
  forApi(offsetCommit, describeOffsetCommit),
  forApi(findCoordinator, ({ key, keyType, coordinatorKeys }) => {
    const keys = coordinatorKeys.length === 0 ? [key] : coordinatorKeys
    return formatNames(keys, keyType === transactionKeyType ? 'transactional id' : 'group')
  }),
  forApi(joinGroup, ({ groupId }, response) =>
    response?.errorCode === 0 ? `group ${groupId}, generation ${response.generationId}` : `group ${groupId}`,
  ),
  forApi(consumerGroupHeartbeat, ({ groupId, memberEpoch }, response) => {
    const assigned = response?.assignment?.topicPartitions.reduce((sum, it) => sum + it.partitions.length, 0)
    return describeHeartbeat(groupId, memberEpoch, assigned, 'partition')
  }),
  forApi(streamsGroupHeartbeat, ({ groupId, memberEpoch }, response) => {
    const assigned = response?.activeTasks?.reduce((sum, it) => sum + it.partitions.length, 0)
    const statuses = Object.entries(streamsStatus).filter(([, code]) => response?.status?.some(it => it.statusCode === code))
    return [describeHeartbeat(groupId, memberEpoch, assigned, 'active task'), ...statuses.map(([name]) => name)].join(', ')
  }),
  forApi(apiVersions, it => `${it.clientSoftwareName} ${it.clientSoftwareVersion}`.trim() || 'what the broker supports'),
  forApi(saslHandshake, ({ mechanism }) => `sign-in with ${mechanism}`),
  forApi(saslAuthenticate, () => 'sign-in'),
  forApi(initProducerId, ({ transactionalId }) =>
    transactionalId ? `transactional id ${transactionalId}` : 'idempotent producer',
  ),
  forApi(endTxn, ({ transactionalId, committed }) => `${committed ? 'commit' : 'abort'} of ${transactionalId}`),
])

function describeProduce({ acks, topicData }: RequestOf<typeof produce>, _: unknown, names: TopicNames): string {
  const labels = topicData.flatMap(({ name, topicId, partitionData }) =>
    partitionData.map(({ index, records }) => ({ topic: formatTopic(name, topicId, names), partition: index, records })),
  )
  const count = labels.reduce((sum, { records }) => sum + countRecordsOfFirstBatch(records), 0)
  return `${formatCount(count, 'record')} to ${describePartitions(labels)}${acks === 0 ? ', acks=0' : ''}`
}

/** Returns 0 if the batch header is incomplete, or has an older message format. */
function countRecordsOfFirstBatch(records: Records | null): number {
  const batch = records?.chunks[0]
  if (batch === undefined || batch.length < batchHeaderBytes) return 0
  return batchMagic(batch, 0) === currentMagic ? Math.max(0, batchRecordCount(batch, 0)) : 0
}

/** Within a fetch session, the request lists only changed partitions, so the response is more informative. */
function describeFetch(
  { topics }: RequestOf<typeof fetch>,
  response: ResponseOf<typeof fetch> | undefined,
  names: TopicNames,
): string {
  const requested = topics.flatMap(({ topic, topicId, partitions }) =>
    partitions.map(({ partition, fetchOffset }) => ({
      topic: formatTopic(topic, topicId, names),
      partition,
      detail: ` from ${formatNumber(fetchOffset)}`,
    })),
  )
  if (response === undefined) return describePartitions(requested)
  const withRecordsOrError = response.responses.flatMap(({ topic, topicId, partitions }) =>
    partitions
      .filter(it => hasFetchedRecords(it) || it.errorCode !== 0)
      .map(it => ({ topic: formatTopic(topic, topicId, names), partition: it.partitionIndex })),
  )
  const [first] = withRecordsOrError
  if (first === undefined) return requested.length === 0 ? 'nothing new' : `nothing new in ${describePartitions(requested)}`
  if (withRecordsOrError.length > 1) return describePartitions(withRecordsOrError)
  const labelWithFetchOffset = requested.find(it => it.topic === first.topic && it.partition === first.partition)
  return describePartitions([labelWithFetchOffset ?? first])
}

/** Whether a Fetch response has records for a partition. */
export const hasFetchedRecords = ({ records }: { readonly records: Records | null }): boolean => (records?.sizeBytes ?? 0) > 0

function describeListOffsets({ topics }: RequestOf<typeof listOffsets>): string {
  const labels = topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex, timestamp }) => ({ topic: name, partition: partitionIndex, timestamp })),
  )
  const firstTimestamp = labels[0]?.timestamp ?? 0
  const haveSameTimestamp = labels.every(it => it.timestamp === firstTimestamp)
  const prefix = haveSameTimestamp ? specialTimestampPrefixes[firstTimestamp] : undefined
  return `${prefix ?? 'offsets in '}${describePartitions(labels)}`
}

function describeMetadata(
  { topics }: RequestOf<typeof metadata>,
  response: ResponseOf<typeof metadata> | undefined,
  names: TopicNames,
): string {
  // In version 0, an empty list requests all topics.
  if (topics === null || (topics.length === 0 && (response?.topics.length ?? 0) > 0)) return 'all topics'
  const requested = topics.map(it => formatTopic(it.name, it.topicId, names))
  return listOrCount(requested, 'topic') || 'brokers only'
}

function describeOffsetCommit({ topics }: RequestOf<typeof offsetCommit>, _: unknown, names: TopicNames): string {
  const labels = topics.flatMap(({ name, topicId, partitions }) =>
    partitions.map(it => ({
      topic: formatTopic(name, topicId, names),
      partition: it.partitionIndex,
      detail: ` @ ${formatNumber(it.committedOffset)}`,
    })),
  )
  return describePartitions(labels)
}

/** A member joins with epoch 0, and leaves with a negative one. `assigned` is undefined if the response has no new assignment. */
function describeHeartbeat(groupId: string, memberEpoch: number, assigned: number | undefined, noun: string): string {
  if (memberEpoch <= 0) return `${memberEpoch === 0 ? 'joins' : 'leaves'} group ${groupId}`
  return `group ${groupId}${assigned === undefined ? '' : `, is assigned ${formatCount(assigned, noun)}`}`
}

/** The fields that identify the subject of a request in all other APIs, by kind of subject. */
const namingFields: readonly (readonly [noun: string, fields: readonly string[]])[] = [
  ['group', ['groupId', 'groups', 'groupIds', 'groupsNames']],
  ['transactional id', ['transactionalId', 'v3AndBelowTransactionalId', 'transactionalIds', 'transactions']],
  ['topic', ['topics', 'topicNames']],
  ['resource', ['resources', 'creations']],
  ['user', ['users', 'upsertions', 'deletions']],
]

/** Names the first kind of subject that the request has. A field may hold a name, a list of names, or a list of objects with names. */
function describeSubject(request: Readonly<Record<string, unknown>>): string {
  for (const [noun, fields] of namingFields) {
    const names = fields.flatMap(field => request[field] ?? []).flatMap(item => findItemName(item) || [])
    if (names.length > 0) return formatNames(names, noun)
  }
  return ''
}

function findItemName(item: unknown): string | undefined {
  if (typeof item === 'string') return item
  const { groupId, name, resourceName, topic, topicName, transactionalId } = item as Readonly<Record<string, string | undefined>>
  return name ?? topic ?? topicName ?? groupId ?? transactionalId ?? resourceName
}

/** A single partition is shown with its name and `detail`. Several are shown as a count. */
interface PartitionLabel {
  readonly topic: string
  readonly partition: number
  readonly detail?: string
}

function describePartitions(labels: readonly PartitionLabel[]): string {
  const [first] = labels
  if (first === undefined) return 'no partitions'
  if (labels.length === 1) return `${first.topic}-${first.partition}${first.detail ?? ''}`
  return `${formatCount(labels.length, 'partition')} of ${listOrCount([...new Set(labels.map(it => it.topic))], 'topic')}`
}

/** Examples: `group billing`, `billing, shipping`, `4 groups`. */
const formatNames = (names: readonly string[], noun: string): string =>
  names.length === 1 ? `${noun} ${names[0]}` : listOrCount(names, noun)

/** Inserts thousands separators: `6,280`. */
const formatNumber = (count: number): string => String(count).replace(/\B(?=(\d{3})+$)/g, ',')
const formatCount = (count: number, noun: string): string => `${formatNumber(count)} ${noun}${count === 1 ? '' : 's'}`
const formatTopic = (name: string | null, id: string, names: TopicNames): string =>
  resolveTopicName(name ?? '', id, names) ?? `topic id ${id}`
const listOrCount = (names: readonly string[], noun: string): string =>
  names.length > 3 ? formatCount(names.length, noun) : names.map(truncateText).join(', ')
