import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { batchesOf } from '../../../broker-core/client/reading/fetched-batch.ts'
import { errorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../broker-core/kafka/protocol/api.ts'
import { produce } from '../../../broker-core/kafka/protocol/messages/00-produce.ts'
import { fetch } from '../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { listOffsets } from '../../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import { offsetCommit } from '../../../broker-core/kafka/protocol/messages/08-offset-commit.ts'
import { batchIsControl } from '../../../broker-core/kafka/records/batch-header.ts'
import { recordsOf } from '../../../broker-core/kafka/records/record-reader.ts'
import type { ClientLog, LoggedConsumer, LoggedSend, LoggedTransaction } from '../../helpers/checks/record-history/client-log.ts'

export interface LoggingContext {
  readonly client: KafkaClient
  readonly logs: readonly ClientLog[]
  readonly nowMs: () => number
  /** Null for producers and tools. */
  readonly consumer: LoggedConsumer | null
  /** The transaction of each value that has one. */
  readonly transactions: ReadonlyMap<string, LoggedTransaction>
}

/** Logs a request, and returns the function that logs its response. */
type RequestLogger = (context: LoggingContext, request: never) => (response: never) => void

const decode = (bytes: Uint8Array | null): string => Buffer.from(bytes ?? []).toString()
const findLog = ({ logs }: LoggingContext, topic: string, partition: number) =>
  logs.find(it => it.topic === topic && it.partition === partition)
const findName = ({ client }: LoggingContext, name: string, id: string): string =>
  name || ([...client.cluster().topics.values()].find(it => it.topicId === id)?.name ?? '')

function logProduce(context: LoggingContext, request: RequestOf<typeof produce>) {
  const { client, nowMs, transactions } = context
  const attempt = { fromMs: nowMs(), toMs: Infinity, offset: null, error: null, waitsForReplicas: request.acks === -1 }
  const batches = new Map<ClientLog | undefined, LoggedSend[]>()
  for (const { name, topicId, partitionData } of request.topicData) {
    for (const { index, records } of partitionData) {
      const log = findLog(context, findName(context, name, topicId), index)
      const sends = [...recordsOf(Buffer.concat(records?.chunks ?? []), client.env.compression)].map(record => {
        const value = decode(record.value)
        const transaction = transactions.get(value) ?? null
        return {
          ...attempt,
          clientId: client.settings.clientId,
          key: decode(record.key),
          timestampMs: record.timestampMs,
          value,
          transaction,
        }
      })
      log?.sends.push(...sends)
      batches.set(log, sends)
    }
  }
  return (response: ResponseOf<typeof produce>) => {
    for (const { name, topicId, partitionResponses } of response.responses) {
      for (const { index, errorCode, baseOffset } of partitionResponses) {
        for (const [at, send] of batches.get(findLog(context, findName(context, name, topicId), index))?.entries() ?? []) {
          send.toMs = nowMs()
          if (errorCode !== 0) send.error = errorName(errorCode)
          else if (baseOffset >= 0) send.offset = baseOffset + at
        }
      }
    }
  }
}

function logFetch(context: LoggingContext, request: RequestOf<typeof fetch>) {
  const { client, consumer, nowMs } = context
  const fromMs = nowMs()
  return (response: ResponseOf<typeof fetch>) => {
    for (const { topic, topicId, partitions } of response.responses) {
      const name = findName(context, topic, topicId)
      for (const data of partitions) {
        const partition = data.partitionIndex
        const position = request.topics.find(it => it.topic === name)?.partitions.find(it => it.partition === partition)
        if (consumer === null || position === undefined || data.errorCode !== 0) continue
        const isolation = consumer.isReadCommitted ? 'read_committed' : 'read_uncommitted'
        const records = Buffer.concat(data.records?.chunks ?? [])
        const parts = { topic: name, partition, records, aborted: data.abortedTransactions ?? [], preferredReplica: -1 }
        for (const batch of batchesOf({ ...data, ...parts, isolation, error: 'NONE' }, position.fetchOffset, client.env)) {
          const isMarker = batchIsControl(batch.bytes, 0)
          const isFiltered = isMarker || (consumer.isReadCommitted && batch.outcome === 'aborted')
          for (const { offset, value } of recordsOf(batch.bytes, client.env.compression)) {
            const receipt = { fromMs, toMs: nowMs(), consumer, offset, isFiltered, value: isMarker ? null : decode(value) }
            if (offset >= position.fetchOffset) findLog(context, name, partition)?.receipts.push(receipt)
          }
        }
      }
    }
  }
}

/** After any other error, the commit may be in the coordinator's log. */
const commitRejections = new Set(['UNKNOWN_MEMBER_ID', 'ILLEGAL_GENERATION', 'REBALANCE_IN_PROGRESS', 'STALE_MEMBER_EPOCH'])

function logCommit(context: LoggingContext, request: RequestOf<typeof offsetCommit>) {
  const { client, consumer, nowMs } = context
  const attempt = { fromMs: nowMs(), toMs: Infinity, group: request.groupId, clientId: client.settings.clientId, consumer }
  const pending = request.topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex, committedOffset }) => ({
      log: findLog(context, name, partitionIndex),
      commit: { ...attempt, offset: committedOffset },
    })),
  )
  for (const { log, commit } of pending) log?.commits.push(commit)
  return (response: ResponseOf<typeof offsetCommit>) => {
    for (const { log, commit } of pending) {
      const result = response.topics
        .find(it => it.name === log?.topic)
        ?.partitions.find(it => it.partitionIndex === log?.partition)
      if (result?.errorCode === 0) commit.toMs = nowMs()
      else if (commitRejections.has(errorName(result?.errorCode ?? -1))) log?.commits.splice(log.commits.indexOf(commit), 1)
    }
  }
}

/** The consumers of the simulation list offsets only for auto.offset.reset. */
function logListOffsets(context: LoggingContext) {
  const { consumer, nowMs } = context
  const fromMs = nowMs()
  return (response: ResponseOf<typeof listOffsets>) => {
    for (const { name, partitions } of response.topics)
      for (const { partitionIndex, offset } of partitions)
        if (consumer !== null)
          findLog(context, name, partitionIndex)?.jumps.push({ fromMs, toMs: nowMs(), consumer, offset, by: 'auto.offset.reset' })
  }
}

const loggers = new Map<number, RequestLogger>([
  [produce.key, logProduce],
  [fetch.key, logFetch],
  [offsetCommit.key, logCommit],
  [listOffsets.key, logListOffsets],
])

/** Logs what the client library sends and receives. An application sees less, because a seek or a rebalance drops fetched records. */
export function logRequests(context: LoggingContext): KafkaClient {
  const { client, consumer } = context
  const send = client.send.bind(client)
  client.send = async (api, body, destination, options) => {
    let logResponse: ReturnType<RequestLogger> | undefined
    const createRequest = (version: number) => {
      const request = typeof body === 'function' ? (body as (version: number) => never)(version) : (body as never)
      const { memberId } = request as { readonly memberId?: string }
      if (memberId) consumer?.memberIds.add(memberId)
      logResponse = loggers.get(api.key)?.(context, request)
      return request
    }
    const response = await send(api, createRequest, destination, options)
    logResponse?.(response as never)
    return response
  }
  return client
}
