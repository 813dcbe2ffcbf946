// Fetches the same offsets from all replicas of some partitions, leaders and followers alike, with one request to each broker.
import { KafkaClientError } from '../../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { type FetchedPartition, fetchPartitions } from '../../../../broker-core/client/reading/fetch-partitions.ts'
import { partitionName, type TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import { unsupportedApi } from '../../../../broker-core/client/unsupported-api.ts'
import { fetch } from '../../../../broker-core/kafka/protocol/messages/01-fetch.ts'

interface ReplicatedPosition extends TopicPartition {
  /** Such as `orders-0`. */
  readonly name: string
  /** The ids of the brokers that have a replica. */
  readonly replicas: readonly number[]
  readonly offset: number
}

interface ReplicaFetchOptions {
  readonly partitionBytesMax: number
  /** How long a broker waits for new records. */
  readonly waitMs: number
  readonly signal: AbortSignal
}

/** The fetch response of one replica of a partition. */
export interface ReplicaResponse {
  readonly brokerId: number
  readonly highWatermark: number
  readonly records: Uint8Array
}

/** What the replicas of one partition have returned. */
export interface PartitionResponses {
  /** In the order of the replicas. A replica that has failed is left out. */
  readonly responses: readonly ReplicaResponse[]
  /** Describes the first replica that has failed, if one has. */
  readonly problem: string | undefined
}

/** One broker's response by partition name, or `unavailable` if its whole request has failed. */
type BrokerResponse = ReadonlyMap<string, FetchedPartition> | 'unavailable'

/** Limits the memory of one round to this much for each broker. */
const responseBytesMax = 52_428_800

/** Fetching from followers needs Fetch v11 (KIP-392). Older followers reject every fetch, which would be reported as lag. */
export async function requireFollowerFetching(client: KafkaClient): Promise<void> {
  const versions = await client.retry(() => client.versionsOf(fetch, { to: 'any' }))
  const maxVersion = versions?.[1] ?? 0
  if (maxVersion < 11) throw unsupportedApi(fetch.name, 11)
}

/** Returns each position together with what its replicas have returned, in the order of `positions`. */
export async function fetchFromAllReplicas<Position extends ReplicatedPosition>(
  client: KafkaClient,
  positions: readonly Position[],
  options: ReplicaFetchOptions,
): Promise<(readonly [Position, PartitionResponses])[]> {
  const brokerIds = [...new Set(positions.flatMap(it => it.replicas))]
  const responsesByBroker = new Map(
    await Promise.all(brokerIds.map(async id => [id, await fetchFromBroker(client, id, positions, options)] as const)),
  )
  return positions.map(position => [position, collectResponses(position, responsesByBroker)] as const)
}

async function fetchFromBroker(
  client: KafkaClient,
  brokerId: number,
  allPositions: readonly ReplicatedPosition[],
  { partitionBytesMax, waitMs, signal }: ReplicaFetchOptions,
): Promise<BrokerResponse> {
  const positions = allPositions.filter(it => it.replicas.includes(brokerId)).map(it => ({ ...it, bytesMax: partitionBytesMax }))
  const options = { isolation: 'read_uncommitted', waitMs, bytesMax: responseBytesMax, signal } as const
  try {
    const fetched = await fetchPartitions(client, brokerId, positions, options)
    return new Map(fetched.map(it => [partitionName(it.topic, it.partition), it]))
  } catch (error) {
    if (error instanceof KafkaClientError && (error.retriable || error.code === 'CANCELLED')) return 'unavailable'
    throw error
  }
}

function collectResponses(
  { name, replicas }: ReplicatedPosition,
  responsesByBroker: ReadonlyMap<number, BrokerResponse>,
): PartitionResponses {
  const responses: ReplicaResponse[] = []
  const problems: string[] = []
  for (const brokerId of replicas) {
    const brokerResponse = responsesByBroker.get(brokerId) ?? 'unavailable'
    if (brokerResponse === 'unavailable') {
      problems.push(`replica ${brokerId} did not answer`)
      continue
    }
    const fetched = brokerResponse.get(name)
    // A follower that does not know the leader's high watermark yet responds with OFFSET_NOT_AVAILABLE. It counts as having no records.
    if (fetched === undefined || fetched.error === 'OFFSET_NOT_AVAILABLE')
      responses.push({ brokerId, highWatermark: -1, records: new Uint8Array(0) })
    else if (fetched.error === 'NONE') responses.push({ ...fetched, brokerId })
    else problems.push(`replica ${brokerId} answered ${fetched.error}`)
  }
  return { responses, problem: problems[0] }
}
