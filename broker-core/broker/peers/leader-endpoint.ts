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

const fetchVersion = fetch.versions[1]
const listOffsetsVersion = listOffsets.versions[1]
const latest = -1
const earliest = -2

/** A leader on another broker, over a connection that only this follower uses. */
export function leaderEndpoint(options: LeaderEndpointOptions): LeaderEndpoint {
  const { connection } = options
  return {
    fetch: request => connection.call(fetch, fetchVersion, fetchRequest(options, request)).then(fetchAnswer),
    async logBounds(position) {
      const [first, last] = await Promise.all([offsetAt(options, position, earliest), offsetAt(options, position, latest)])
      if (typeof first === 'string') return { error: first }
      if (typeof last === 'string') return { error: last }
      return { error: 'NONE', logStartOffset: first, logEndOffset: last } satisfies LeaderLogBounds
    },
    close: () => connection.close(),
  }
}

function fetchRequest(options: LeaderEndpointOptions, ask: FollowerFetch): FetchRequest {
  const topics: (FetchTopic & { partitions: FetchTopic['partitions'][number][] })[] = []
  for (const position of ask.positions) {
    // A topic may come several times in a request.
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
      // Infinity: a new high watermark does not end the wait. It arrives with the leader's next data (KAFKA-9731).
      highWatermark: Number.POSITIVE_INFINITY,
    })
  }
  return {
    clusterId: null,
    replicaId: -1,
    replicaState: { replicaId: options.brokerId, replicaEpoch: options.brokerEpoch() },
    maxWaitMs: ask.maxWaitMs,
    minBytes: ask.minBytes,
    maxBytes: ask.maxBytes,
    isolationLevel: 0,
    sessionId: ask.sessionId,
    sessionEpoch: ask.sessionEpoch,
    topics,
    forgottenTopicsData: ask.forgotten.map(({ topic, topicId, partition }) => ({ topic, topicId, partitions: [partition] })),
    rackId: '',
  }
}

function fetchAnswer(response: FetchResponse): FollowerFetchAnswer {
  const partitions: FollowerPartitionAnswer[] = []
  for (const topic of response.responses) {
    for (const partition of topic.partitions) partitions.push(partitionAnswer(topic.topicId, partition))
  }
  return { error: errorName(response.errorCode), sessionId: response.sessionId, partitions }
}

function partitionAnswer(topicId: string, partition: PartitionResponse): FollowerPartitionAnswer {
  const { divergingEpoch, records } = partition
  return {
    topicId,
    partition: partition.partitionIndex,
    error: errorName(partition.errorCode),
    highWatermark: partition.highWatermark,
    logStartOffset: partition.logStartOffset,
    divergingEpoch: divergingEpoch.epoch < 0 ? undefined : divergingEpoch,
    records: records?.chunks ?? [],
    recordsSizeBytes: records?.sizeBytes ?? 0,
  }
}

/** The offset, or the name of the error. */
async function offsetAt(options: LeaderEndpointOptions, position: FollowerPosition, timestamp: number): Promise<number | string> {
  const { topic, partition: partitionIndex, currentLeaderEpoch } = position
  const response = await options.connection.call(listOffsets, listOffsetsVersion, {
    replicaId: options.brokerId,
    isolationLevel: 0,
    topics: [{ name: topic, partitions: [{ partitionIndex, currentLeaderEpoch, timestamp }] }],
    timeoutMs: 0,
  })
  const answer = response.topics[0]?.partitions[0]
  if (answer === undefined) return 'UNKNOWN_SERVER_ERROR'
  return answer.errorCode === 0 ? answer.offset : errorName(answer.errorCode)
}
