import { errorCode } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../../broker-core/kafka/protocol/api.ts'
import { fetch } from '../../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { listOffsets } from '../../../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import { describeProducers } from '../../../../broker-core/kafka/protocol/messages/61-describe-producers.ts'
import { encodeBatch } from '../../../../broker-core/kafka/records/batch-writer.ts'
import { computeEnd, computeStart, findFirst, findProducedAtMs, type ModelTopic, range } from './cluster-model.ts'
import { checkLeader, type RequestContext, resolveTopic, type Responder, responder } from './responder.ts'

type FetchRequest = RequestOf<typeof fetch>
type FetchedTopic = ResponseOf<typeof fetch>['responses'][number]
type FetchedPartition = FetchedTopic['partitions'][number]

/** The size of a record in a batch, roughly. */
export const recordBytes = 200
const recordsPerBatch = 20
/** How often a waiting Fetch checks for new records. */
const fetchCheckMs = 100
const note = 'x'.repeat(140)
const specialTimestamps = { latest: -1, earliest: -2, max: -3, earliestLocal: -4 }
const noOffset = { timestamp: -1, offset: -1, leaderEpoch: -1 }

export const logResponders: readonly Responder[] = [
  responder(listOffsets, (request, context) => ({
    topics: request.topics.map(({ name, partitions }) => {
      const topic = resolveTopic(context, name)
      return {
        name,
        partitions: partitions.map(({ partitionIndex, timestamp }) => {
          const code = checkLeader(context, topic, partitionIndex)
          const found = code !== 0 || typeof topic === 'string' ? noOffset : findOffset(context, topic, partitionIndex, timestamp)
          const leaderEpoch = context.version < 4 ? -1 : found.leaderEpoch
          return { partitionIndex, errorCode: code, timestamp: found.timestamp, offset: found.offset, leaderEpoch }
        }),
      }
    }),
  })),

  responder(fetch, async (request, context) => {
    for (let leftMs = request.maxWaitMs; ; leftMs -= fetchCheckMs) {
      const responses = readTopics(request, { ...context, atMs: context.model.elapsedMs() })
      const hasResult = responses.some(topic => topic.partitions.some(it => it.errorCode !== 0 || it.records?.sizeBytes !== 0))
      if (hasResult || leftMs <= 0 || request.minBytes <= 0) return { responses }
      await new Promise<void>(resolve => context.env.timers.after(Math.min(leftMs, fetchCheckMs), resolve))
    }
  }),

  responder(describeProducers, (request, context) => ({
    topics: request.topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map(partitionIndex => ({
        partitionIndex,
        errorCode: checkLeader(context, resolveTopic(context, name), partitionIndex),
        errorMessage: null,
        activeProducers: [],
      })),
    })),
  })),
]

const findTimestamp = ({ startedAtMs, atMs }: RequestContext, topic: ModelTopic, partition: number, offset: number): number =>
  startedAtMs + Math.round(findProducedAtMs(topic, partition, offset, atMs))

function findOffset(context: RequestContext, topic: ModelTopic, partition: number, timestamp: number): typeof noOffset {
  const start = computeStart(topic, partition, context.atMs)
  const end = computeEnd(topic, partition, context.atMs)
  if (timestamp === specialTimestamps.latest) return { timestamp: -1, offset: end, leaderEpoch: 0 }
  if (timestamp === specialTimestamps.earliest || timestamp === specialTimestamps.earliestLocal)
    return { timestamp: -1, offset: start, leaderEpoch: 0 }
  if (timestamp < specialTimestamps.earliestLocal) return noOffset
  const targetMs = timestamp === specialTimestamps.max ? findTimestamp(context, topic, partition, end - 1) : timestamp
  const offset = findFirst(start, end, candidate => findTimestamp(context, topic, partition, candidate) >= targetMs)
  return offset >= end ? noOffset : { timestamp: findTimestamp(context, topic, partition, offset), offset, leaderEpoch: 0 }
}

const emptyPartition: FetchedPartition = {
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
  records: { chunks: [], sizeBytes: 0 },
}

/** As in Kafka, the first batch of a response may exceed the limits. */
function readTopics(request: FetchRequest, context: RequestContext): FetchedTopic[] {
  let usedBytes = 0
  return request.topics.map(({ topic: name, topicId, partitions }) => {
    const topic = resolveTopic(context, name, topicId)
    const read = partitions.map(({ partition, fetchOffset, partitionMaxBytes }): FetchedPartition => {
      const failed = { ...emptyPartition, partitionIndex: partition, errorCode: checkLeader(context, topic, partition) }
      if (failed.errorCode !== 0 || typeof topic === 'string') return failed
      const start = computeStart(topic, partition, context.atMs)
      const end = computeEnd(topic, partition, context.atMs)
      if (fetchOffset < start || fetchOffset > end) return { ...failed, errorCode: errorCode('OFFSET_OUT_OF_RANGE') }
      const limitBytes = usedBytes + Math.min(partitionMaxBytes, request.maxBytes - usedBytes)
      const chunks: Uint8Array[] = []
      const firstBase = fetchOffset === end ? end : fetchOffset - (fetchOffset % recordsPerBatch)
      for (let base = firstBase; base < end; base += recordsPerBatch) {
        if (usedBytes > 0 && usedBytes >= limitBytes) break
        const batch = createBatch(context, topic, partition, base, Math.min(recordsPerBatch, end - base))
        if (usedBytes > 0 && usedBytes + batch.length > limitBytes) break
        chunks.push(batch)
        usedBytes += batch.length
      }
      const abortedTransactions = request.isolationLevel === 0 ? null : []
      const offsets = { highWatermark: end, lastStableOffset: end, logStartOffset: start }
      const sizeBytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0)
      return { ...failed, ...offsets, abortedTransactions, records: { chunks, sizeBytes } }
    })
    return { topic: name, topicId, partitions: read }
  })
}

function createBatch(
  context: RequestContext,
  topic: ModelTopic,
  partition: number,
  baseOffset: number,
  count: number,
): Uint8Array {
  const records = range(count).map(index => {
    const offset = baseOffset + index
    return {
      timestampMs: findTimestamp(context, topic, partition, offset),
      key: Buffer.from(`key-${partition}-${offset}`),
      value: Buffer.from(`{"partition":${partition},"id":${offset},"note":"${note}"}`),
    }
  })
  return encodeBatch({ records, baseOffset, leaderEpoch: 0 }, context.env)
}
