// How a follower talks to a leader on another broker: translates its replication calls into Fetch and ListOffsets requests.
import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import { errorName } from '../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { fetch } from '../../kafka/protocol/messages/01-fetch.ts'
import { listOffsets } from '../../kafka/protocol/messages/02-list-offsets.ts'
import type {
  FollowerFetch,
  FollowerFetchAnswer,
  FollowerPartitionAnswer,
  FollowerPosition,
  LeaderEndpoint,
  LeaderLogBounds,
} from '../replication/ports.ts'
import type { OutboundConnection } from '../../kafka/wire/outbound-connection.ts'

interface LeaderEndpointOptions {
  readonly brokerId: number
  brokerEpoch(): number
  readonly connection: OutboundConnection
}

type FetchRequest = RequestOf<typeof fetch>
type FetchResponse = ResponseOf<typeof fetch>
type FetchTopic = FetchRequest['topics'][number]
type PartitionResponse = FetchResponse['responses'][number]['partitions'][number]

// `versions` is [oldest, newest]. The leader runs the same code, so the newest version needs no negotiation.
const fetchVersion = fetch.versions[1]
const listOffsetsVersion = listOffsets.versions[1]
// The special timestamps of ListOffsets.
const latestTimestamp = -1
const earliestTimestamp = -2
const readUncommitted = 0

/** The connection is used by this follower only, and is closed with the endpoint. */
export function leaderEndpoint(options: LeaderEndpointOptions): LeaderEndpoint {
  const { connection } = options
  return {
    fetch: request => connection.call(fetch, fetchVersion, toFetchRequest(options, request)).then(fromFetchResponse),
    async logBounds(position) {
      const [startOrError, endOrError] = await Promise.all([
        listOffset(options, position, earliestTimestamp),
        listOffset(options, position, latestTimestamp),
      ])
      if (typeof startOrError === 'string') return { error: startOrError }
      if (typeof endOrError === 'string') return { error: endOrError }
      return { error: 'NONE', logStartOffset: startOrError, logEndOffset: endOrError } satisfies LeaderLogBounds
    },
    close: () => connection.close(),
  }
}

function toFetchRequest(options: LeaderEndpointOptions, request: FollowerFetch): FetchRequest {
  const topics: (FetchTopic & { partitions: FetchTopic['partitions'][number][] })[] = []
  for (const position of request.positions) {
    // Only consecutive partitions of a topic are grouped, which preserves their order. A request may list a topic several times.
    let topic = topics.at(-1)
    if (topic?.topicId !== position.topicId) {
      topic = { topic: position.topic, topicId: position.topicId, partitions: [] }
      topics.push(topic)
    }
    topic.partitions.push({
      partition: position.partition,
      currentLeaderEpoch: position.currentLeaderEpoch,
      fetchOffset: position.fetchOffset,
      lastFetchedEpoch: position.lastFetchedEpoch,
      logStartOffset: position.logStartOffset,
      partitionMaxBytes: position.maxBytes,
      replicaDirectoryId: zeroUuid,
      // KIP-1166 lets a follower send its own high watermark here. That is not used, and Infinity is the field's default.
      highWatermark: Number.POSITIVE_INFINITY,
    })
  }
  return {
    clusterId: null,
    // Since Fetch v15, a follower's id is in `replicaState`, and the old field is no longer sent (KIP-903).
    replicaId: -1,
    replicaState: { replicaId: options.brokerId, replicaEpoch: options.brokerEpoch() },
    maxWaitMs: request.maxWaitMs,
    minBytes: request.minBytes,
    maxBytes: request.maxBytes,
    isolationLevel: readUncommitted,
    sessionId: request.sessionId,
    sessionEpoch: request.sessionEpoch,
    topics,
    forgottenTopicsData: request.forgotten.map(({ topic, topicId, partition }) => ({ topic, topicId, partitions: [partition] })),
    rackId: '',
  }
}

function fromFetchResponse(response: FetchResponse): FollowerFetchAnswer {
  const partitions: FollowerPartitionAnswer[] = []
  for (const topic of response.responses) {
    for (const partition of topic.partitions) partitions.push(fromPartitionResponse(topic.topicId, partition))
  }
  return { error: errorName(response.errorCode), sessionId: response.sessionId, partitions }
}

function fromPartitionResponse(topicId: string, partition: PartitionResponse): FollowerPartitionAnswer {
  const { divergingEpoch, records } = partition
  return {
    topicId,
    partition: partition.partitionIndex,
    error: errorName(partition.errorCode),
    highWatermark: partition.highWatermark,
    logStartOffset: partition.logStartOffset,
    // An epoch of -1 means that the follower's log has not diverged from the leader's.
    divergingEpoch: divergingEpoch.epoch < 0 ? undefined : divergingEpoch,
    records: records?.chunks ?? [],
    recordsSizeBytes: records?.sizeBytes ?? 0,
  }
}

/** Sends a ListOffsets request. Returns the offset, or the name of the error. */
async function listOffset(
  options: LeaderEndpointOptions,
  position: FollowerPosition,
  timestamp: number,
): Promise<number | string> {
  const { topic, partition: partitionIndex, currentLeaderEpoch } = position
  const response = await options.connection.call(listOffsets, listOffsetsVersion, {
    replicaId: options.brokerId,
    isolationLevel: readUncommitted,
    topics: [{ name: topic, partitions: [{ partitionIndex, currentLeaderEpoch, timestamp }] }],
    timeoutMs: 0,
  })
  const result = response.topics[0]?.partitions[0]
  if (result === undefined) return 'UNKNOWN_SERVER_ERROR'
  return result.errorCode === 0 ? result.offset : errorName(result.errorCode)
}
