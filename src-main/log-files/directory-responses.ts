// Responds to Kafka requests from the files of a log directory, without a running broker. An ordinary client can then read them.
// In the responses, `response.zero` provides the default for every field, and -1 means unknown or none, as in Kafka's protocol.
import type { Compression } from '../../broker-core/kafka/env/codec.ts'
import { errorCode } from '../../broker-core/kafka/model/kafka-errors.ts'
import type { Api, RequestOf, ResponseOf } from '../../broker-core/kafka/protocol/api.ts'
import { fetch } from '../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { listOffsets } from '../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import { metadata } from '../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { apiVersions } from '../../broker-core/kafka/protocol/messages/18-api-versions.ts'
import { describeLogDirs } from '../../broker-core/kafka/protocol/messages/35-describe-log-dirs.ts'
import type { Handler, RequestContext } from '../../broker-core/broker/server/handler.ts'
import { offsetFetchHandler } from '../../broker-core/broker/server/handlers/09-offset-fetch.ts'
import { findCoordinatorHandler } from '../../broker-core/broker/server/handlers/10-find-coordinator.ts'
import { describeGroupsHandler } from '../../broker-core/broker/server/handlers/15-describe-groups.ts'
import { listGroupsHandler } from '../../broker-core/broker/server/handlers/16-list-groups.ts'
import { describeTransactionsHandler } from '../../broker-core/broker/server/handlers/65-describe-transactions.ts'
import { listTransactionsHandler } from '../../broker-core/broker/server/handlers/66-list-transactions.ts'
import { consumerGroupDescribeHandler } from '../../broker-core/broker/server/handlers/69-consumer-group-describe.ts'
import { streamsGroupDescribeHandler } from '../../broker-core/broker/server/handlers/89-streams-group-describe.ts'
import { createYielder } from '../base/scheduling/async.ts'
import { directoryEndpoint, type DirectoryTopic, type OpenedDirectory } from './opened-directory.ts'
import { fetchFromPartitionFiles, listPartitionOffset, measurePartitionSize } from './partition-responses.ts'
import { storedGroups, storedTopicNames, storedTransactions } from './stored-coordinators.ts'

interface ApiHandler {
  readonly api: Api
  readonly handle: (body: unknown, context: RequestContext) => unknown
}

/** Builds the handlers of a simulated broker that has only these files. It supports a few APIs, all read-only. */
export function createDirectoryHandlers(directory: OpenedDirectory, compression: Compression): ReadonlyMap<number, ApiHandler> {
  const handlers = new Map<number, ApiHandler>()
  function addHandler<Req, Res>(api: Api<Req, Res>, handle: (body: Req) => Res | Promise<Res>): void {
    handlers.set(api.key, { api, handle: handle as (body: unknown) => unknown })
  }
  addHandler(apiVersions, () => ({
    ...apiVersions.response.zero,
    apiKeys: [...handlers.values()].map(({ api }) => ({
      apiKey: api.key,
      minVersion: api.versions[0],
      maxVersion: api.versions[1],
    })),
  }))
  addHandler(metadata, body => handleMetadata(directory, body))
  addHandler(listOffsets, body => handleListOffsets(directory, body, compression))
  addHandler(fetch, body => handleFetch(directory, body))
  addHandler(describeLogDirs, body => handleDescribeLogDirs(directory, body))
  for (const { api, handle } of createCoordinatorHandlers(directory, compression))
    handlers.set(api.key, { api, handle: (body, context) => handle(body, context) })
  return handlers
}

/** Handlers for the group and transaction coordinator APIs, backed by the internal topics. */
function createCoordinatorHandlers(directory: OpenedDirectory, compression: Compression): readonly Handler[] {
  const stored = { directory, compression, nowMs: Date.now }
  const groups = storedGroups(stored)
  const transactions = storedTransactions(stored)
  const thisBroker = { error: 'NONE', nodeId: directory.nodeId, ...directoryEndpoint } as const
  return [
    findCoordinatorHandler({
      coordinators: { find: () => Promise.resolve(thisBroker), ensureTopic: () => Promise.resolve(true) },
    }),
    listGroupsHandler({ groups }),
    describeGroupsHandler({ groups }),
    consumerGroupDescribeHandler({ groups }),
    streamsGroupDescribeHandler({ groups }),
    offsetFetchHandler({ groups, topics: storedTopicNames(directory) }),
    listTransactionsHandler({ transactions }),
    describeTransactionsHandler({ transactions }),
  ]
}

type MetadataTopic = ResponseOf<typeof metadata>['topics'][number]

function handleMetadata(directory: OpenedDirectory, body: RequestOf<typeof metadata>): ResponseOf<typeof metadata> {
  const { nodeId } = directory
  // A request without a list of topics is for all topics.
  const topics =
    body.topics?.map(({ name }) => describeRequestedTopic(directory, name ?? '')) ??
    directory.topics().map(topic => describeStoredTopic(topic, nodeId))
  const brokers = [{ nodeId, ...directoryEndpoint, rack: null }]
  return { ...metadata.response.zero, brokers, clusterId: directory.clusterId, controllerId: nodeId, topics }
}

function describeRequestedTopic(directory: OpenedDirectory, name: string): MetadataTopic {
  const topic = directory.topic(name)
  if (topic === undefined) return { ...topicDefaults, errorCode: errorCode('UNKNOWN_TOPIC_OR_PARTITION'), name }
  return describeStoredTopic(topic, directory.nodeId)
}

/** Lists the partitions up to the highest one in the directory. Those that are stored on other brokers have no leader here. */
function describeStoredTopic(topic: DirectoryTopic, nodeId: number): MetadataTopic {
  const storedPartitions = new Set(topic.partitions.map(it => it.partition))
  const partitionCount = Math.max(-1, ...storedPartitions) + 1
  return {
    ...topicDefaults,
    name: topic.name,
    topicId: topic.topicId,
    isInternal: topic.name.startsWith('__'),
    partitions: Array.from({ length: partitionCount }, (_, partitionIndex) => {
      const isStored = storedPartitions.has(partitionIndex)
      return {
        errorCode: isStored ? 0 : errorCode('REPLICA_NOT_AVAILABLE'),
        partitionIndex,
        leaderId: isStored ? nodeId : -1,
        leaderEpoch: -1,
        replicaNodes: [nodeId],
        isrNodes: isStored ? [nodeId] : [],
        offlineReplicas: isStored ? [] : [nodeId],
      }
    }),
  }
}

const topicDefaults: MetadataTopic = {
  errorCode: 0,
  name: '',
  topicId: 'AAAAAAAAAAAAAAAAAAAAAA',
  isInternal: false,
  partitions: [],
  topicAuthorizedOperations: -2147483648,
}

type ListOffsetsTopic = ResponseOf<typeof listOffsets>['topics'][number]

async function handleListOffsets(
  directory: OpenedDirectory,
  body: RequestOf<typeof listOffsets>,
  compression: Compression,
): Promise<ResponseOf<typeof listOffsets>> {
  const topics: ListOffsetsTopic[] = []
  const yieldToEventLoop = createYielder()
  for (const { name, partitions } of body.topics) {
    const partitionResults: ListOffsetsTopic['partitions'][number][] = []
    for (const requested of partitions) {
      const files = directory.partition(name, requested.partitionIndex)
      partitionResults.push(listPartitionOffset(files, requested, compression))
      await yieldToEventLoop()
    }
    topics.push({ name, partitions: partitionResults })
  }
  return { ...listOffsets.response.zero, topics }
}

function handleFetch(directory: OpenedDirectory, body: RequestOf<typeof fetch>): ResponseOf<typeof fetch> {
  const allTopics = directory.topics()
  let bytesLeft = body.maxBytes
  const responses = body.topics.map(({ topic, topicId, partitions }) => {
    // Newer versions of Fetch identify a topic by its id, and leave the name empty.
    const storedTopic = topic === '' ? allTopics.find(it => it.topicId === topicId) : directory.topic(topic)
    return {
      topic,
      topicId,
      partitions: partitions.map(({ partition, fetchOffset, partitionMaxBytes }) => {
        const files = storedTopic?.filesOf.get(partition)
        const bytesMax = Math.min(partitionMaxBytes, bytesLeft)
        const result = fetchFromPartitionFiles(files, { partition, fetchOffset, isolationLevel: body.isolationLevel, bytesMax })
        bytesLeft -= result.records?.sizeBytes ?? 0
        return result
      }),
    }
  })
  return { ...fetch.response.zero, responses }
}

type LogDirTopic = ResponseOf<typeof describeLogDirs>['results'][number]['topics'][number]

async function handleDescribeLogDirs(
  directory: OpenedDirectory,
  body: RequestOf<typeof describeLogDirs>,
): Promise<ResponseOf<typeof describeLogDirs>> {
  const isForAllTopics = body.topics === null
  const requestedNames = new Set(body.topics?.map(it => it.topic))
  const yieldToEventLoop = createYielder()
  const topics: LogDirTopic[] = []
  for (const topic of directory.topics()) {
    if (!isForAllTopics && !requestedNames.has(topic.name)) continue
    const partitions: LogDirTopic['partitions'][number][] = []
    for (const { partition, files } of topic.partitions) {
      const partitionSize = measurePartitionSize(files)
      partitions.push({ partitionIndex: partition, partitionSize, offsetLag: 0, isFutureKey: false })
      await yieldToEventLoop()
    }
    topics.push({ name: topic.name, partitions })
  }
  const result = { errorCode: 0, logDir: directory.path, topics, totalBytes: -1, usableBytes: -1, isCordoned: false }
  return { ...describeLogDirs.response.zero, results: [result] }
}
