import { join } from 'node:path'
import { zeroUuid } from '../../../broker-core/kafka/base/bytes/uuid.ts'
import { resourceTypes } from '../../../broker-core/kafka/model/config-values.ts'
import { errorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import type { Api, RequestOf, ResponseOf } from '../../../broker-core/kafka/protocol/api.ts'
import { fetch } from '../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { metadata } from '../../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { offsetCommit } from '../../../broker-core/kafka/protocol/messages/08-offset-commit.ts'
import { findCoordinator } from '../../../broker-core/kafka/protocol/messages/10-find-coordinator.ts'
import { createTopics } from '../../../broker-core/kafka/protocol/messages/19-create-topics.ts'
import { deleteTopics } from '../../../broker-core/kafka/protocol/messages/20-delete-topics.ts'
import { initProducerId } from '../../../broker-core/kafka/protocol/messages/22-init-producer-id.ts'
import { txnOffsetCommit } from '../../../broker-core/kafka/protocol/messages/28-txn-offset-commit.ts'
import { describeConfigs } from '../../../broker-core/kafka/protocol/messages/32-describe-configs.ts'
import { incrementalAlterConfigs } from '../../../broker-core/kafka/protocol/messages/44-incremental-alter-configs.ts'
import { offsetDelete } from '../../../broker-core/kafka/protocol/messages/47-offset-delete.ts'
import {
  batchOf,
  createBrokerRequester,
  createTopic,
  describeTopic,
  longTimeoutMs,
  produceTo,
  type TestTopic,
} from '../clients/broker-requests.ts'
import { eventually } from '../waiting/eventually.ts'

/** What Apache Kafka responds to `sendEdgeRequests`. */
export const recordedResponses = join(import.meta.dirname, '../../fixtures/edge-responses.json')

/** The broker under test starts with these properties. */
export const edgeProperties = {
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'log.cleaner.min.cleanable.ratio': '0.50',
  'log.preallocate': 'FALSE',
}

interface Probe {
  call<A extends Api>(api: A, request: RequestOf<A>, version?: number): Promise<ResponseOf<A>>
  createTopic(name: string): Promise<TestTopic>
  deleteTopic(name: string): Promise<unknown>
  readonly responses: Record<string, string>
}

/** Sends unusual requests to a new cluster of one broker, and returns a summary of each response under the name of its case. */
export async function sendEdgeRequests(port: number): Promise<Record<string, string>> {
  const talk = createBrokerRequester()
  const probe: Probe = {
    call: (api, request, version) => talk.call(port, api, request, version),
    createTopic: name => createTopic(talk, port, { name, partitions: 2, replicationFactor: 1 }),
    async deleteTopic(name) {
      await talk.call(port, deleteTopics, { topics: [{ name, topicId: zeroUuid }], topicNames: [], timeoutMs: longTimeoutMs })
      await eventually(async () => ((await describeTopic(talk, port, name)) ? undefined : true), `${name} is deleted`)
    },
    responses: {},
  }
  try {
    await commitOffsets(probe)
    await alterConfigs(probe)
    await createWithConfigs(probe)
    await autoCreate(probe)
    for (const version of [12, 13]) await fetchRecreated(probe, version)
    for (const size of ['-1', '0', '14', '100']) {
      const configs = { 'internal.segment.bytes': size }
      const topic = await createTopic(talk, port, { name: `segments${size}`, replicationFactor: 1, configs })
      const errors = []
      for (const value of ['a', 'b', 'c'.repeat(100)]) errors.push((await produceTo(talk, port, topic, batchOf([value]))).error)
      probe.responses[`Produce with internal.segment.bytes=${size}`] = errors.join(', ')
    }
    return probe.responses
  } finally {
    talk.close()
  }
}

type PartitionErrors = readonly { readonly partitionIndex: number; readonly errorCode: number }[]

/** Sorted, because Kafka lists rejected partitions first. */
const formatErrors = (topics: readonly { readonly partitions: PartitionErrors }[]): string =>
  topics
    .flatMap(topic => topic.partitions.map(it => `${it.partitionIndex}: ${errorName(it.errorCode)}`))
    .sort()
    .join(', ')

async function commitOffsets({ call, createTopic, responses }: Probe): Promise<void> {
  const { name, topicId } = await createTopic('commits')
  const toTopics = (indexes: readonly number[]) => {
    const offset = { committedOffset: 1, committedLeaderEpoch: -1, committedMetadata: '' }
    return [{ name, topicId, partitions: indexes.map(partitionIndex => ({ partitionIndex, ...offset })) }]
  }
  const commit = (indexes: readonly number[], version: number, fields = {}) =>
    call(offsetCommit, { ...offsetCommit.request.zero, groupId: name, topics: toTopics(indexes), ...fields }, version)
  const producer = await eventually(async () => {
    for (const keyType of [0, 1]) await call(findCoordinator, { key: '', keyType, coordinatorKeys: [name] })
    const request = { ...initProducerId.request.zero, transactionalId: name, transactionTimeoutMs: 60_000 }
    const response = await call(initProducerId, request, 5)
    return response.errorCode === 0 && formatErrors((await commit([0], 9)).topics) === '0: NONE' ? response : undefined
  }, 'the coordinators are loaded')
  const { producerId, producerEpoch } = producer
  const transaction = { ...txnOffsetCommit.request.zero, transactionalId: name, groupId: name, producerId, producerEpoch }
  const stranger = { memberId: 'stranger', generationIdOrMemberEpoch: 3 }
  for (const indexes of [[2], [-1], [7, 1, 2, 0]]) {
    const topics = toTopics(indexes)
    for (const version of [2, 9, 10])
      responses[`OffsetCommit v${version} ${indexes.join()}`] = formatErrors((await commit(indexes, version)).topics)
    responses[`OffsetCommit of a stranger ${indexes.join()}`] = formatErrors((await commit(indexes, 9, stranger)).topics)
    for (const groupId of [name, 'missing']) {
      const response = await call(offsetDelete, { groupId, topics })
      responses[`OffsetDelete, ${groupId === name ? 'known' : 'unknown'} group ${indexes.join()}`] =
        `${errorName(response.errorCode)}; ${formatErrors(response.topics)}`
    }
    await commit([0], 9)
    const commitInTransaction = async (version: number, fields = {}) =>
      formatErrors((await call(txnOffsetCommit, { ...transaction, topics, ...fields }, version)).topics)
    responses[`TxnOffsetCommit v3 without AddOffsetsToTxn ${indexes.join()}`] = await commitInTransaction(3)
    for (const version of [5, 6]) responses[`TxnOffsetCommit v${version} ${indexes.join()}`] = await commitInTransaction(version)
    responses[`TxnOffsetCommit, wrong producer ${indexes.join()}`] = await commitInTransaction(5, { producerId: producerId + 99 })
  }
}

const topicValues: Readonly<Record<string, readonly string[]>> = {
  'cleanup.policy': ['compact, delete', ' delete , compact ', 'compact,compact', 'delete,compact,delete', '', ' ', 'compact,'],
  'leader.replication.throttled.replicas': ['0:1, 1:1', '0:1,0:1', ' * ', '*,*'],
  preallocate: [' True '],
  'min.cleanable.dirty.ratio': ['0.0001', '0.001', '.250', '1', '0', '1e-2', '0.00012345', ' +0.25 ', '0.75d', '0x1'],
  'retention.ms': ['+5000', '007000', ' 9223372036854775807 ', '-01', '-0'],
  'compression.type': [' gzip '],
  'internal.segment.bytes': ['100', '+0200', '1', '0', '-1', 'x', ''],
}
const brokerValues: Readonly<Record<string, readonly string[]>> = {
  'log.cleanup.policy': ['compact, delete', 'delete,delete'],
  'log.cleaner.io.max.bytes.per.second': ['10000000', '9999999', '123456789012.5', '1e21'],
  'log.cleaner.backoff.ms': [' +016000'],
  'log.preallocate': ['True'],
}
const groupValues = { 'consumer.session.timeout.ms': ['+050000', ' 50001 '], 'share.auto.offset.reset': [' earliest '] }
const clientMetricsValues = { metrics: ['a, b', 'c,c'], 'interval.ms': ['+0500'] }

interface Resource {
  readonly resourceType: number
  readonly resourceName: string
}

async function alterConfigs(probe: Probe): Promise<void> {
  const { name } = await probe.createTopic('configs')
  const topic = { resourceType: resourceTypes.topic, resourceName: name }
  const broker = { resourceType: resourceTypes.broker, resourceName: '1' }
  for (const config of ['min.cleanable.dirty.ratio', 'preallocate', 'internal.segment.bytes'])
    probe.responses[`topic ${config} by default`] = await describeConfig(probe, topic, config)
  for (const config of ['log.cleaner.min.cleanable.ratio', 'log.preallocate'])
    probe.responses[`broker ${config} by default`] = await describeConfig(probe, broker, config)
  const cases = [
    ['topic', topic, topicValues],
    ['broker', broker, brokerValues],
    ['all brokers', { ...broker, resourceName: '' }, brokerValues],
    ['group', { resourceType: resourceTypes.group, resourceName: name }, groupValues],
    ['client metrics', { resourceType: resourceTypes.clientMetrics, resourceName: name }, clientMetricsValues],
  ] as const
  for (const [label, resource, values] of cases)
    for (const [config, texts] of Object.entries(values))
      for (const text of texts)
        probe.responses[`${label} ${config}='${text}'`] = await setAndDescribe(probe, resource, config, text)
}

async function describeConfig({ call }: Probe, resource: Resource, name: string): Promise<string> {
  const resources = [{ ...resource, configurationKeys: [name] }]
  const { results } = await call(describeConfigs, { resources, includeSynonyms: true, includeDocumentation: false })
  const config = results[0]?.configs[0]
  if (config === undefined) return 'not listed'
  const synonyms = config.synonyms.map(it => `${it.name}='${it.value}'`)
  return `'${config.value}' of type ${config.configType} from source ${config.configSource}; ${synonyms.join(' ')}`
}

/** Removes the value again, so that each change can be awaited. For that, no value may equal the default. */
async function setAndDescribe(probe: Probe, resource: Resource, name: string, text: string): Promise<string> {
  const alter = async (value: string | null) => {
    const resources = [{ ...resource, configs: [{ name, value, configOperation: value === null ? 1 : 0 }] }]
    const { responses } = await probe.call(incrementalAlterConfigs, { resources, validateOnly: false })
    return errorName(responses[0]?.errorCode ?? -1)
  }
  const waitForChange = (from: string) =>
    eventually(async () => {
      const described = await describeConfig(probe, resource, name)
      // Kafka updates the synonyms of a broker's setting before its value.
      return described.split(' of type')[0] === from.split(' of type')[0] ? undefined : described
    }, `${name} changes`)
  const before = await describeConfig(probe, resource, name)
  const error = await alter(text)
  if (error !== 'NONE') return error
  const after = await waitForChange(before)
  await alter(null)
  await waitForChange(after)
  return after
}

async function createWithConfigs({ call, responses }: Probe): Promise<void> {
  const cases = [
    ['cleanup.policy', 'compact, delete,compact'],
    ['min.cleanable.dirty.ratio', '0.0001'],
    ['preallocate', 'TRUE'],
    ['internal.segment.bytes', '+100'],
    ['internal.segment.bytes', undefined],
    ['min.cleanable.dirty.ratio', undefined],
  ] as const
  for (const [name, value] of cases) {
    const configs = value === undefined ? [] : [{ name, value }]
    const topics = [{ name: 'validated', numPartitions: 1, replicationFactor: 1, assignments: [], configs }]
    const [result] = (await call(createTopics, { topics, timeoutMs: longTimeoutMs, validateOnly: true })).topics
    const listed = result?.configs?.find(config => config.name === name)
    responses[`CreateTopics ${name}=${value}`] = `${errorName(result?.errorCode ?? -1)}; ${listed?.value ?? 'not listed'}`
  }
}

async function autoCreate({ call, responses }: Probe): Promise<void> {
  for (const version of [1, 12]) {
    const topics = [{ name: `auto-${version}`, topicId: zeroUuid }]
    const [topic] = (await call(metadata, { ...metadata.request.zero, topics }, version)).topics
    responses[`Metadata v${version} creates a topic`] = errorName(topic?.errorCode ?? -1)
  }
}

async function fetchRecreated(probe: Probe, version: number): Promise<void> {
  const { call, createTopic, deleteTopic, responses } = probe
  const old = await createTopic(`recreated-${version}`)
  const partitions = [{ ...fetchPartition, partition: 0 }]
  const send = (sessionId: number, sessionEpoch: number, topic?: TestTopic) => {
    const topics = topic === undefined ? [] : [{ topic: topic.name, topicId: topic.topicId, partitions }]
    return call(fetch, { ...fetch.request.zero, sessionId, sessionEpoch, topics }, version)
  }
  const note = async (label: string, ...request: Parameters<typeof send>) => {
    const response = await send(...request)
    responses[`Fetch v${version} ${label}`] = `${errorName(response.errorCode)}; ${formatErrors(response.responses)}`
    return response.sessionId
  }
  const [polled, idle, resent] = [await send(0, 0, old), await send(0, 0, old), await send(0, 0, old)]
  await deleteTopic(old.name)
  await eventually(async () => ((await send(0, -1, old)).responses[0]?.partitions[0]?.errorCode ? true : undefined), 'no log')
  await note('in a session, deleted', polled.sessionId, 1)
  const opened = await note('opens a session, deleted', 0, 0, old)
  const recreated = await createTopic(`recreated-${version}`)
  await note('in a session, deleted and then recreated', polled.sessionId, 2)
  await note('in a session, recreated', idle.sessionId, 1)
  await note('in a session, recreated, once more', idle.sessionId, 2)
  await note('in a session, recreated, named again', resent.sessionId, 1, old)
  await note('in a session that opened after the deletion', opened, 1)
  await note('without a session, recreated', 0, -1, old)
  await note('without a session, the new topic', 0, -1, recreated)
}

const fetchPartition = {
  currentLeaderEpoch: -1,
  fetchOffset: 0,
  lastFetchedEpoch: -1,
  logStartOffset: -1,
  partitionMaxBytes: 1024,
  replicaDirectoryId: zeroUuid,
  highWatermark: Number.POSITIVE_INFINITY,
}
