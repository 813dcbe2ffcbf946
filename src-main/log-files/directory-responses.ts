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

const earliest = -2
const latest = -1
const newest = -3

interface ApiHandler {
  readonly api: Api
  readonly handle: (body: unknown, context: RequestContext) => unknown
}

/** Builds the handlers of a simulated broker that has only these files. It supports a few APIs, all read-only. */
export function createDirectoryHandlers(directory: OpenedDirectory, compression: Compression): ReadonlyMap<number, ApiHandler> {
  const handlers = new Map<number, ApiHandler>()
  function on<Req, Res>(api: Api<Req, Res>, handle: (body: Req) => Res | Promise<Res>): void {
    handlers.set(api.key, { api, handle: handle as (body: unknown) => unknown })
  }
  on(apiVersions, () => ({
    ...apiVersions.response.zero,
    apiKeys: [...handlers.values()].map(({ api }) => ({
      apiKey: api.key,
      minVersion: api.versions[0],
      maxVersion: api.versions[1],
    })),
  }))
  on(metadata, body => handleMetadata(directory, body))
  on(listOffsets, body => handleListOffsets(directory, body, compression))
  on(fetch, body => handleFetch(directory, body))
  on(describeLogDirs, body => handleDescribeLogDirs(directory, body))
  for (const { api, handle } of coordinatorHandlers(directory, compression))
    handlers.set(api.key, { api, handle: (body, context) => handle(body, context) })
  return handlers
}

/** Handlers for the group and transaction coordinator APIs, backed by the internal topics. */
function coordinatorHandlers(directory: OpenedDirectory, compression: Compression): readonly Handler[] {
  const stored = { directory, compression, nowMs: Date.now }
  const groups = storedGroups(stored)
  const transactions = storedTransactions(stored)
  const here = { error: 'NONE', nodeId: directory.nodeId, ...directoryEndpoint } as const
  return [
    findCoordinatorHandler({ coordinators: { find: () => Promise.resolve(here), ensureTopic: () => Promise.resolve(true) } }),
    listGroupsHandler({ groups }),
    describeGroupsHandler({ groups }),
    consumerGroupDescribeHandler({ groups }),
    streamsGroupDescribeHandler({ groups }),
    offsetFetchHandler({ groups, topics: storedTopicNames(directory) }),
    listTransactionsHandler({ transactions }),
    describeTransactionsHandler({ transactions }),
  ]
}

const unreadable = errorCode('UNKNOWN_SERVER_ERROR')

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
  const requested = body.topics?.map(({ name }) => directory.topic(name ?? '') ?? name ?? '') ?? directory.topics()
  const { nodeId } = directory
  const topics = requested.map((topic): MetadataTopic => {
    if (typeof topic === 'string') return { ...noTopic, errorCode: errorCode('UNKNOWN_TOPIC_OR_PARTITION'), name: topic }
    const count = Math.max(-1, ...topic.partitions.map(it => it.partition)) + 1
    const held = new Set(topic.partitions.map(it => it.partition))
    return {
      ...noTopic,
      name: topic.name,
      topicId: topic.topicId,
      isInternal: topic.name.startsWith('__'),
      // Partitions on other brokers have no leader here.
      partitions: Array.from({ length: count }, (_, partitionIndex) => ({
        errorCode: held.has(partitionIndex) ? 0 : errorCode('REPLICA_NOT_AVAILABLE'),
        partitionIndex,
        leaderId: held.has(partitionIndex) ? nodeId : -1,
        leaderEpoch: -1,
        replicaNodes: [nodeId],
        isrNodes: held.has(partitionIndex) ? [nodeId] : [],
        offlineReplicas: held.has(partitionIndex) ? [] : [nodeId],
      })),
    }
  })
  const brokers = [{ nodeId, ...directoryEndpoint, rack: null }]
  return { ...metadata.response.zero, brokers, clusterId: directory.clusterId, controllerId: nodeId, topics }
}

const noTopic: MetadataTopic = {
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
    const found: (typeof topics)[number]['partitions'][number][] = []
    for (const { partitionIndex, timestamp } of partitions) {
      const none = { partitionIndex, errorCode: 0, timestamp: -1, offset: -1, leaderEpoch: -1 }
      const files = directory.partition(name, partitionIndex)
      if (files === undefined) found.push({ ...none, errorCode: errorCode('UNKNOWN_TOPIC_OR_PARTITION') })
      else
        found.push(
          orOnIoError(() => ({ ...none, ...offsetAt(files, timestamp, compression) }), { ...none, errorCode: unreadable }),
        )
      await yieldToEventLoop()
    }
    topics.push({ name, partitions: found })
  }
  return { ...listOffsets.response.zero, topics }
}

function offsetAt(files: PartitionFiles, timestamp: number, compression: Compression): { timestamp?: number; offset: number } {
  if (timestamp === earliest) return { offset: files.startOffset() }
  if (timestamp === latest) return { offset: files.endOffset() }
  if (timestamp !== newest && timestamp < 0) return { offset: -1 }
  const found = timestamp === newest ? files.newest() : undefined
  const batch = timestamp === newest ? found?.batch : files.batchAt(timestamp)
  if (batch === undefined) return { offset: -1 }
  const requested = found?.timestampMs ?? timestamp
  try {
    for (const record of recordsOf(batch, compression))
      if (record.timestampMs >= requested && record.offset >= files.startOffset())
        return { timestamp: record.timestampMs, offset: record.offset }
  } catch (error) {
    if (!(error instanceof CorruptRecords || error instanceof CompressionError)) throw error
    // If the batch is damaged, reading it will report that.
    return { timestamp: batchMaxTimestamp(batch, 0), offset: batchBaseOffset(batch, 0) }
  }
  return { offset: -1 }
}

type FetchedPartition = ResponseOf<typeof fetch>['responses'][number]['partitions'][number]

function handleFetch(directory: OpenedDirectory, body: RequestOf<typeof fetch>): ResponseOf<typeof fetch> {
  const all = directory.topics()
  let bytesLeft = body.maxBytes
  const responses = body.topics.map(({ topic, topicId, partitions }) => {
    const found = topic === '' ? all.find(it => it.topicId === topicId) : directory.topic(topic)
    return {
      topic,
      topicId,
      partitions: partitions.map(requested => {
        const files = found?.filesOf.get(requested.partition)
        const limits = { isolation: body.isolationLevel, bytesMax: Math.min(requested.partitionMaxBytes, bytesLeft) }
        const result = orOnIoError(() => fetchedPartition(files, requested, limits), {
          ...noPartition,
          partitionIndex: requested.partition,
          errorCode: unreadable,
        })
        bytesLeft -= result.records?.sizeBytes ?? 0
        return result
      }),
    }
  })
  return { ...fetch.response.zero, responses }
}

function fetchedPartition(
  files: PartitionFiles | undefined,
  requested: { readonly partition: number; readonly fetchOffset: number },
  limits: { readonly isolation: number; readonly bytesMax: number },
): FetchedPartition {
  const base: FetchedPartition = {
    ...noPartition,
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
    abortedTransactions: limits.isolation === 1 ? [...files.aborted(requested.fetchOffset, endOffset)] : null,
    records: { chunks: [bytes], sizeBytes: bytes.length },
  }
}

const noPartition: FetchedPartition = {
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
