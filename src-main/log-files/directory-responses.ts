// Responds to Kafka requests from the files of a log directory, without a running broker. An ordinary client can then read them.
// In the responses, `response.zero` provides the default for every field, and -1 means unknown or none, as in Kafka's protocol.
import { CompressionError, type Compression } from '../../broker-core/kafka/env/codec.ts'
import { errorCode } from '../../broker-core/kafka/model/kafka-errors.ts'
import type { Api, RequestOf, ResponseOf } from '../../broker-core/kafka/protocol/api.ts'
import { fetch } from '../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { listOffsets } from '../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import { metadata } from '../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { apiVersions } from '../../broker-core/kafka/protocol/messages/18-api-versions.ts'
import { describeLogDirs } from '../../broker-core/kafka/protocol/messages/35-describe-log-dirs.ts'
import { batchBaseOffset, batchMaxTimestamp } from '../../broker-core/kafka/records/batch-header.ts'
import { CorruptRecords, recordsOf } from '../../broker-core/kafka/records/record-reader.ts'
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
import { directoryEndpoint, type OpenedDirectory } from './opened-directory.ts'
import type { PartitionFiles } from './partition-files.ts'
import { storedGroups, storedTopicNames, storedTransactions } from './stored-coordinators.ts'

// The special timestamps of ListOffsets.
const earliestTimestamp = -2
const latestTimestamp = -1
const maxTimestamp = -3

const readCommitted = 1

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

const ioErrorCode = errorCode('UNKNOWN_SERVER_ERROR')

/** Falls back to `otherwise` on I/O errors: a file that is unreadable or was just deleted must not hide the other partitions. */
function orOnIoError<T>(read: () => T, otherwise: T): T {
  try {
    return read()
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === undefined) throw error
    return otherwise
  }
}

type MetadataTopic = ResponseOf<typeof metadata>['topics'][number]

function handleMetadata(directory: OpenedDirectory, body: RequestOf<typeof metadata>): ResponseOf<typeof metadata> {
  // A topic that the directory lacks is represented by its name.
  const requested = body.topics?.map(({ name }) => directory.topic(name ?? '') ?? name ?? '') ?? directory.topics()
  const { nodeId } = directory
  const topics = requested.map((topic): MetadataTopic => {
    if (typeof topic === 'string') return { ...topicDefaults, errorCode: errorCode('UNKNOWN_TOPIC_OR_PARTITION'), name: topic }
    const partitionCount = Math.max(-1, ...topic.partitions.map(it => it.partition)) + 1
    const storedPartitions = new Set(topic.partitions.map(it => it.partition))
    return {
      ...topicDefaults,
      name: topic.name,
      topicId: topic.topicId,
      isInternal: topic.name.startsWith('__'),
      // Partitions on other brokers have no leader here.
      partitions: Array.from({ length: partitionCount }, (_, partitionIndex) => ({
        errorCode: storedPartitions.has(partitionIndex) ? 0 : errorCode('REPLICA_NOT_AVAILABLE'),
        partitionIndex,
        leaderId: storedPartitions.has(partitionIndex) ? nodeId : -1,
        leaderEpoch: -1,
        replicaNodes: [nodeId],
        isrNodes: storedPartitions.has(partitionIndex) ? [nodeId] : [],
        offlineReplicas: storedPartitions.has(partitionIndex) ? [] : [nodeId],
      })),
    }
  })
  const brokers = [{ nodeId, ...directoryEndpoint, rack: null }]
  return { ...metadata.response.zero, brokers, clusterId: directory.clusterId, controllerId: nodeId, topics }
}

const topicDefaults: MetadataTopic = {
  errorCode: 0,
  name: '',
  topicId: 'AAAAAAAAAAAAAAAAAAAAAA',
  isInternal: false,
  partitions: [],
  topicAuthorizedOperations: -2147483648,
}

async function handleListOffsets(
  directory: OpenedDirectory,
  body: RequestOf<typeof listOffsets>,
  compression: Compression,
): Promise<ResponseOf<typeof listOffsets>> {
  const topics: ResponseOf<typeof listOffsets>['topics'][number][] = []
  const yieldToEventLoop = createYielder()
  for (const { name, partitions } of body.topics) {
    const partitionResults: (typeof topics)[number]['partitions'][number][] = []
    for (const { partitionIndex, timestamp } of partitions) {
      const noOffset = { partitionIndex, errorCode: 0, timestamp: -1, offset: -1, leaderEpoch: -1 }
      const files = directory.partition(name, partitionIndex)
      if (files === undefined) partitionResults.push({ ...noOffset, errorCode: errorCode('UNKNOWN_TOPIC_OR_PARTITION') })
      else
        partitionResults.push(
          orOnIoError(() => ({ ...noOffset, ...findOffset(files, timestamp, compression) }), {
            ...noOffset,
            errorCode: ioErrorCode,
          }),
        )
      await yieldToEventLoop()
    }
    topics.push({ name, partitions: partitionResults })
  }
  return { ...listOffsets.response.zero, topics }
}

function findOffset(files: PartitionFiles, timestamp: number, compression: Compression): { timestamp?: number; offset: number } {
  if (timestamp === earliestTimestamp) return { offset: files.startOffset() }
  if (timestamp === latestTimestamp) return { offset: files.endOffset() }
  // The other special timestamps are not supported.
  if (timestamp !== maxTimestamp && timestamp < 0) return { offset: -1 }
  const newest = timestamp === maxTimestamp ? files.newest() : undefined
  const batch = timestamp === maxTimestamp ? newest?.batch : files.batchAt(timestamp)
  if (batch === undefined) return { offset: -1 }
  const targetMs = newest?.timestampMs ?? timestamp
  try {
    for (const record of recordsOf(batch, compression))
      if (record.timestampMs >= targetMs && record.offset >= files.startOffset())
        return { timestamp: record.timestampMs, offset: record.offset }
  } catch (error) {
    if (!(error instanceof CorruptRecords || error instanceof CompressionError)) throw error
    // The batch is damaged, so its first offset is returned. Fetching from there will report the damage.
    return { timestamp: batchMaxTimestamp(batch, 0), offset: batchBaseOffset(batch, 0) }
  }
  return { offset: -1 }
}

type FetchedPartition = ResponseOf<typeof fetch>['responses'][number]['partitions'][number]

function handleFetch(directory: OpenedDirectory, body: RequestOf<typeof fetch>): ResponseOf<typeof fetch> {
  const allTopics = directory.topics()
  let bytesLeft = body.maxBytes
  const responses = body.topics.map(({ topic, topicId, partitions }) => {
    // Newer versions of Fetch identify a topic by its id, and leave the name empty.
    const storedTopic = topic === '' ? allTopics.find(it => it.topicId === topicId) : directory.topic(topic)
    return {
      topic,
      topicId,
      partitions: partitions.map(requested => {
        const files = storedTopic?.filesOf.get(requested.partition)
        const limits = { isolation: body.isolationLevel, bytesMax: Math.min(requested.partitionMaxBytes, bytesLeft) }
        const result = orOnIoError(() => fetchPartition(files, requested, limits), {
          ...partitionDefaults,
          partitionIndex: requested.partition,
          errorCode: ioErrorCode,
        })
        bytesLeft -= result.records?.sizeBytes ?? 0
        return result
      }),
    }
  })
  return { ...fetch.response.zero, responses }
}

function fetchPartition(
  files: PartitionFiles | undefined,
  requested: { readonly partition: number; readonly fetchOffset: number },
  limits: { readonly isolation: number; readonly bytesMax: number },
): FetchedPartition {
  const base: FetchedPartition = {
    ...partitionDefaults,
    partitionIndex: requested.partition,
    errorCode: files === undefined ? errorCode('UNKNOWN_TOPIC_OR_PARTITION') : 0,
  }
  if (files === undefined) return base
  const endOffset = files.endOffset()
  const startOffset = files.startOffset()
  const bounds = { highWatermark: endOffset, lastStableOffset: endOffset, logStartOffset: startOffset }
  if (requested.fetchOffset < startOffset || requested.fetchOffset > endOffset)
    return { ...base, ...bounds, errorCode: errorCode('OFFSET_OUT_OF_RANGE') }
  const bytes = limits.bytesMax <= 0 ? new Uint8Array(0) : files.read(requested.fetchOffset, limits.bytesMax)
  return {
    ...base,
    ...bounds,
    abortedTransactions: limits.isolation === readCommitted ? [...files.aborted(requested.fetchOffset, endOffset)] : null,
    records: { chunks: [bytes], sizeBytes: bytes.length },
  }
}

const partitionDefaults: FetchedPartition = {
  partitionIndex: 0,
  errorCode: 0,
  highWatermark: -1,
  lastStableOffset: -1,
  logStartOffset: -1,
  divergingEpoch: { epoch: -1, endOffset: -1 },
  currentLeader: { leaderId: -1, leaderEpoch: -1 },
  snapshotId: { endOffset: -1, epoch: -1 },
  abortedTransactions: null,
  preferredReadReplica: -1,
  records: null,
}

async function handleDescribeLogDirs(
  directory: OpenedDirectory,
  body: RequestOf<typeof describeLogDirs>,
): Promise<ResponseOf<typeof describeLogDirs>> {
  const names = body.topics === null ? undefined : new Set(body.topics.map(it => it.topic))
  const yieldToEventLoop = createYielder()
  const topics: ResponseOf<typeof describeLogDirs>['results'][number]['topics'][number][] = []
  for (const topic of directory.topics()) {
    if (names !== undefined && !names.has(topic.name)) continue
    const partitions: (typeof topics)[number]['partitions'][number][] = []
    for (const { partition, files } of topic.partitions) {
      const partitionSize = orOnIoError(() => files.sizeBytes(), 0)
      partitions.push({ partitionIndex: partition, partitionSize, offsetLag: 0, isFutureKey: false })
      await yieldToEventLoop()
    }
    topics.push({ name: topic.name, partitions })
  }
  const result = { errorCode: 0, logDir: directory.path, topics, totalBytes: -1, usableBytes: -1, isCordoned: false }
  return { ...describeLogDirs.response.zero, results: [result] }
}
