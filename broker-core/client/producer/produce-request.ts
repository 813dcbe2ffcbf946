import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import { partitionName } from '../../kafka/model/ids.ts'
import { errorName } from '../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { produce } from '../../kafka/protocol/messages/00-produce.ts'
import { batchCompression } from '../../kafka/records/batch-header.ts'
import { groupByTopic } from '../admin/group-by-topic.ts'
import { KafkaClientError, toLeaderError, withContext } from '../client-error.ts'
import type { KafkaClient, SendOptions } from '../kafka-client.ts'
import type { UsedTransactionVersion } from './producer-identity.ts'

/** A batch that is ready to be sent. */
export interface EncodedBatch {
  readonly topic: string
  readonly partition: number
  /** The bytes of the batch. They are always set by the time it is sent. */
  readonly encoded: Uint8Array | undefined
  /** The number of earlier attempts. */
  readonly attempts: number
}

export type BatchResult =
  /** -1 if the broker did not report the offset or time. */
  | { readonly baseOffset: number; readonly appendTimeMs: number }
  /** `hasNewLeader`: the response named a newer leader, so the retry need not wait (KIP-951). */
  | { readonly error: KafkaClientError; readonly hasNewLeader?: boolean }

type OnResult<Batch> = (batch: Batch, result: BatchResult) => void

/**
 * The size limit of a request. Kafka's clients also stay below 1 MiB, and Azure Event Hubs closes the connection at 1,046,528
 * bytes.
 */
const requestBytesMax = 1_000_000

/** The broker may use all of the request's timeout to wait for its replicas. The client waits this much longer for the response. */
const responseMarginMs = 5_000

/** Newer versions require a topic id for every topic (KIP-516). */
const lastVersionWithNames = 12
/**
 * The Produce versions to use at each level of `transaction.version` (KIP-890). From Produce v12 on, partitions join the transaction
 * automatically. Up to v11, the producer has to add them with AddPartitionsToTxn (TXN-22, TXN-26).
 */
const versionsByTransactionVersion = { 1: { versionMax: 11 }, 2: { versionMin: 12, versionMax: lastVersionWithNames } } as const

/** Older brokers reject zstd with UNKNOWN_SERVER_ERROR (KIP-110). */
const firstVersionWithZstd = 7
const isZstd = ({ encoded }: EncodedBatch): boolean => encoded !== undefined && batchCompression(encoded, 0) === 'zstd'

export interface ProduceTarget {
  readonly settings: {
    /** -1: all in-sync replicas, 1: the leader, 0: nobody. */
    readonly acks: -1 | 0 | 1
    readonly transactionalId: string | null
  }
  readonly nodeId: number
  readonly transactionVersion: UsedTransactionVersion
}

/** Sends one request with one batch per partition to their common leader, and reports each result. Throws only for bugs. */
export async function sendProduceRequest<Batch extends EncodedBatch>(
  client: KafkaClient,
  target: ProduceTarget,
  batches: readonly Batch[],
  onResult: OnResult<Batch>,
): Promise<void> {
  const { settings, nodeId } = target
  const topicIdsByName = new Map(batches.map(({ topic }) => [topic, client.cluster().topics.get(topic)?.topicId ?? zeroUuid]))
  const options: SendOptions = {
    connectionName: 'produce',
    timeoutMs: client.settings.requestTimeoutMs + responseMarginMs,
    ...(batches.some(isZstd) && { versionMin: firstVersionWithZstd }),
    ...chooseVersions(target, topicIdsByName),
  }
  const body = buildProduceRequest(client, settings, batches, topicIdsByName)
  try {
    if (settings.acks === 0) {
      await client.sendOneWay(produce, body, { to: 'broker', nodeId }, options)
      for (const batch of batches) onResult(batch, { baseOffset: -1, appendTimeMs: -1 })
      return
    }
    const response = await client.send(produce, body, { to: 'broker', nodeId }, options)
    reportResponse(client, response, { nodeId, batches, ids: topicIdsByName }, onResult)
  } catch (error) {
    if (!(error instanceof KafkaClientError)) throw error
    for (const batch of batches) {
      const { topic, partition } = batch
      const failure = withContext(detectOversizedRequest(error, batch) ?? toLeaderError(error), { topic, partition })
      // `noteFailure` marks the partition's metadata as stale, so that it is refreshed before the retry.
      if (failure.retriable) client.noteFailure(failure)
      onResult(batch, { error: failure })
    }
  }
}

/** A transaction dictates the versions. Without one, the newest version is allowed if the ids of all topics are known. */
function chooseVersions(
  { settings, transactionVersion }: ProduceTarget,
  topicIdsByName: ReadonlyMap<string, string>,
): { readonly versionMin?: number; readonly versionMax: number } {
  if (settings.transactionalId !== null) return versionsByTransactionVersion[transactionVersion]
  const isAnyIdUnknown = [...topicIdsByName.values()].includes(zeroUuid)
  return { versionMax: isAnyIdUnknown ? lastVersionWithNames : produce.versions[1] }
}

/**
 * Some brokers close the connection, without an error, whenever a request is too large. So if a large batch loses its connection after
 * three earlier attempts, this returns MESSAGE_TOO_LARGE, which ends the retries.
 */
function detectOversizedRequest(error: KafkaClientError, batch: EncodedBatch): KafkaClientError | undefined {
  const bytes = batch.encoded?.length ?? 0
  if (error.code !== 'NETWORK_EXCEPTION' || batch.attempts < 3 || bytes <= requestBytesMax) return undefined
  const detail = `the broker ends the connection whenever it is sent these ${bytes} bytes at once; Azure Event Hubs takes less than 1,046,528`
  return new KafkaClientError('MESSAGE_TOO_LARGE', error.context, detail, error)
}

function buildProduceRequest(
  client: KafkaClient,
  settings: ProduceTarget['settings'],
  batches: readonly EncodedBatch[],
  topicIdsByName: ReadonlyMap<string, string>,
): RequestOf<typeof produce> {
  const partitionBatches = batches.map(({ topic, partition, encoded }) => ({ topic, partition, bytes: encoded as Uint8Array }))
  return {
    transactionalId: settings.transactionalId,
    acks: settings.acks,
    timeoutMs: client.settings.requestTimeoutMs,
    topicData: groupByTopic(partitionBatches).map(([name, topicBatches]) => ({
      name,
      topicId: topicIdsByName.get(name) ?? zeroUuid,
      partitionData: topicBatches.map(it => ({
        index: it.partition,
        records: { chunks: [it.bytes], sizeBytes: it.bytes.length },
      })),
    })),
  }
}

type ProduceResponse = ResponseOf<typeof produce>
type PartitionResponse = ProduceResponse['responses'][number]['partitionResponses'][number]

function reportResponse<Batch extends EncodedBatch>(
  client: KafkaClient,
  response: ProduceResponse,
  request: { readonly nodeId: number; readonly batches: readonly Batch[]; readonly ids: ReadonlyMap<string, string> },
  onResult: OnResult<Batch>,
): void {
  const { batches, ids: topicIdsByName, nodeId } = request
  const topicNamesById = new Map([...topicIdsByName].map(([name, id]) => [id, name]))
  const responsesByPartition = new Map<string, PartitionResponse>()
  for (const topic of response.responses) {
    // Newer versions identify a topic by its id, and leave the name empty.
    const name = topic.name === '' ? (topicNamesById.get(topic.topicId) ?? '') : topic.name
    for (const it of topic.partitionResponses) responsesByPartition.set(partitionName(name, it.index), it)
  }
  for (const batch of batches) {
    const { topic, partition } = batch
    const partitionResponse = responsesByPartition.get(partitionName(topic, partition))
    const leaderBefore = findKnownLeader(client, batch)
    // The response may name a newer leader, which then replaces the one in the client's metadata (KIP-951).
    if (partitionResponse !== undefined)
      client.noteLeader({ topic, partition }, partitionResponse.currentLeader, response.nodeEndpoints)
    const leaderAfter = findKnownLeader(client, batch)
    const hasNewLeader = isLedByOtherBroker(leaderAfter, nodeId) && leaderAfter.leaderEpoch > leaderBefore.leaderEpoch
    const batchResult = toBatchResult(client, nodeId, { topic, partition }, partitionResponse)
    onResult(batch, 'error' in batchResult ? { ...batchResult, hasNewLeader } : batchResult)
  }
}

/** A negative `leaderId` means that no leader is known. */
const isLedByOtherBroker = ({ leaderId }: { readonly leaderId: number }, nodeId: number): boolean =>
  leaderId >= 0 && leaderId !== nodeId

function findKnownLeader(client: KafkaClient, at: { readonly topic: string; readonly partition: number }) {
  return client.cluster().topics.get(at.topic)?.partitions[at.partition] ?? { leaderId: -1, leaderEpoch: -1 }
}

function toBatchResult(
  client: KafkaClient,
  nodeId: number,
  context: { readonly topic: string; readonly partition: number },
  partitionResponse: PartitionResponse | undefined,
): BatchResult {
  // A partition that is missing from the response gets UNKNOWN_SERVER_ERROR (-1).
  const error = errorName(partitionResponse?.errorCode ?? -1)
  if (partitionResponse !== undefined && error === 'NONE')
    return { baseOffset: partitionResponse.baseOffset, appendTimeMs: partitionResponse.logAppendTimeMs }
  // The broker already had the batch but no longer knows its offset.
  if (error === 'DUPLICATE_SEQUENCE_NUMBER') return { baseOffset: -1, appendTimeMs: -1 }
  const failure = new KafkaClientError(error, { api: produce.name, ...context }, describeError(partitionResponse))
  // Mark the metadata as stale only if no other leader is known. A refresh could undo a newer leader that the response has named.
  const isOtherLeaderKnown = isLedByOtherBroker(findKnownLeader(client, context), nodeId)
  if (failure.retriable && !isOtherLeaderKnown) client.noteFailure(failure)
  return { error: failure }
}

function describeError(partitionResponse: PartitionResponse | undefined): string | null {
  const [firstRecordError] = partitionResponse?.recordErrors ?? []
  const recordErrorText = firstRecordError?.batchIndexErrorMessage
    ? `record ${firstRecordError.batchIndex}: ${firstRecordError.batchIndexErrorMessage}`
    : null
  return recordErrorText ?? partitionResponse?.errorMessage ?? null
}

/** The batch header fields of a producer without idempotence. */
export const notNumbered = { producerId: -1, producerEpoch: -1, baseSequence: -1 }
