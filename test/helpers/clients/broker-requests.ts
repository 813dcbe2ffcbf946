import type { Env } from '../../../broker-core/kafka/env/env.ts'
import { errorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import type { Api, RequestOf, ResponseOf } from '../../../broker-core/kafka/protocol/api.ts'
import { produce } from '../../../broker-core/kafka/protocol/messages/00-produce.ts'
import { fetch } from '../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { metadata } from '../../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { createTopics } from '../../../broker-core/kafka/protocol/messages/19-create-topics.ts'
import { batchesIn } from '../../../broker-core/kafka/records/batch-iterator.ts'
import { encodeBatch } from '../../../broker-core/kafka/records/batch-writer.ts'
import { recordsOf } from '../../../broker-core/kafka/records/record-reader.ts'
import { openConnection, type OutboundConnection } from '../../../broker-core/kafka/wire/outbound-connection.ts'
import { type Eventually, createEventually } from '../waiting/eventually.ts'
import { steadyEnv } from '../waiting/steady-env.ts'
import { describeLogDirs } from '../../../broker-core/kafka/protocol/messages/35-describe-log-dirs.ts'

const realEnv = steadyEnv()
const timeoutMs = 60_000
/** For the `timeoutMs` of requests whose timeout is not under test. Brokers in other processes may stall for long. */
export const longTimeoutMs = 50_000

/** Single requests to brokers, without the retries and caches of a client: what a test of the broker itself needs. */
export interface BrokerRequester {
  /** Polls on the clock of these connections, which may be virtual. */
  readonly eventually: Eventually
  call<A extends Api>(port: number, api: A, request: RequestOf<A>, version?: number): Promise<ResponseOf<A>>
  connection(port: number): Promise<OutboundConnection>
  close(): void
}

export function createBrokerRequester(env: Env = realEnv): BrokerRequester {
  const connections = new Map<number, Promise<OutboundConnection>>()
  const connectionTo = (port: number) => {
    const present = connections.get(port)
    if (present !== undefined) return present
    const opened = openConnection({ host: '127.0.0.1', port }, { clientId: 'test', requestTimeoutMs: timeoutMs }, env)
    connections.set(port, opened)
    const forget = () => connections.get(port) === opened && connections.delete(port)
    void opened
      .then(
        connection => connection.closed,
        () => undefined,
      )
      .then(forget)
    return opened
  }
  return {
    eventually: createEventually(env),
    async call(port, api, request, version) {
      const connection = await connectionTo(port)
      return await connection.call(api, version ?? connection.negotiatedVersion(api) ?? api.versions[1], request)
    },
    connection: connectionTo,
    close() {
      for (const opened of connections.values())
        void opened.then(
          connection => connection.close(),
          () => undefined,
        )
    },
  }
}

export interface TestTopic {
  readonly name: string
  readonly topicId: string
  readonly partitions: ResponseOf<typeof metadata>['topics'][number]['partitions']
  readonly brokers: ResponseOf<typeof metadata>['brokers']
}

export async function describeTopic(talk: BrokerRequester, port: number, name: string): Promise<TestTopic | undefined> {
  const answer = await talk.call(port, metadata, {
    ...metadata.request.zero,
    topics: [{ topicId: zeroUuid, name }],
    allowAutoTopicCreation: false,
  })
  const [topic] = answer.topics
  if (topic === undefined || topic.errorCode !== 0) return undefined
  return { name, topicId: topic.topicId, partitions: topic.partitions, brokers: answer.brokers }
}

/** Resolves when every replica exists on its broker. */
export async function createTopic(
  talk: BrokerRequester,
  port: number,
  topic: { name: string; partitions?: number; replicationFactor?: number; configs?: Record<string, string> },
): Promise<TestTopic> {
  const answer = await talk.call(port, createTopics, {
    topics: [
      {
        name: topic.name,
        numPartitions: topic.partitions ?? 1,
        replicationFactor: topic.replicationFactor ?? 3,
        assignments: [],
        configs: Object.entries(topic.configs ?? {}).map(([name, value]) => ({ name, value })),
      },
    ],
    timeoutMs: longTimeoutMs,
    validateOnly: false,
  })
  const [result] = answer.topics
  const error = errorName(result?.errorCode ?? -1)
  // Brokers repeat the request when the controller changes, and the first one may have succeeded.
  if (error !== 'NONE' && error !== 'TOPIC_ALREADY_EXISTS')
    throw new Error(`${topic.name}: ${error} ${result?.errorMessage ?? ''}`)
  // The broker may still know a deleted topic of this name.
  return await servedTopic(talk, port, topic.name, found => error !== 'NONE' || found.topicId === result?.topicId)
}

/**
 * Waits until the topic has leaders, and each live broker knows it and has opened its replicas. Brokers learn of a topic one after another,
 * and list it before they have made its logs.
 */
export function servedTopic(
  talk: BrokerRequester,
  port: number,
  name: string,
  isWanted: (topic: TestTopic) => boolean = () => true,
): Promise<TestTopic> {
  return talk.eventually(async () => {
    const topic = await describeTopic(talk, port, name)
    if (topic === undefined || !isWanted(topic) || topic.partitions.some(({ leaderId }) => leaderId < 0)) return undefined
    const served = await Promise.all(topic.brokers.map(broker => isServedBy(talk, broker, topic)))
    return served.every(Boolean) ? topic : undefined
  }, `${name} is served`)
}

async function isServedBy(talk: BrokerRequester, broker: TestTopic['brokers'][number], topic: TestTopic): Promise<boolean> {
  if ((await describeTopic(talk, broker.port, topic.name))?.topicId !== topic.topicId) return false
  const partitions = topic.partitions.filter(it => it.replicaNodes.includes(broker.nodeId)).map(it => it.partitionIndex)
  const { results } = await talk.call(broker.port, describeLogDirs, { topics: [{ topic: topic.name, partitions }] })
  const opened = results.flatMap(directory => directory.topics.flatMap(it => it.partitions))
  return partitions.every(partition => opened.some(it => it.partitionIndex === partition))
}

export const portOf = (topic: TestTopic, nodeId: number): number =>
  topic.brokers.find(broker => broker.nodeId === nodeId)?.port ?? fail(`broker ${nodeId} is not alive`)
export const leaderPort = (topic: TestTopic, partition = 0): number => portOf(topic, topic.partitions[partition]?.leaderId ?? -1)

export const text = (value: string): Uint8Array => new TextEncoder().encode(value)
export const textOf = (bytes: Uint8Array | null): string => new TextDecoder().decode(bytes ?? new Uint8Array(0))

export function batchOf(
  values: readonly string[],
  more: Partial<Parameters<typeof encodeBatch>[0]> = {},
  nowMs = Date.now(),
): Uint8Array {
  const records = values.map((value, index) => ({ timestampMs: nowMs + index, key: null, value: text(value) }))
  return encodeBatch({ records, ...more }, realEnv)
}

export async function produceTo(
  talk: BrokerRequester,
  port: number,
  topic: { name: string; topicId: string },
  batch: Uint8Array,
  options: { acks?: number; partition?: number; timeoutMs?: number; version?: number; transactionalId?: string } = {},
) {
  const records = { chunks: [batch], sizeBytes: batch.length }
  const answer = await talk.call(
    port,
    produce,
    {
      transactionalId: options.transactionalId ?? null,
      acks: options.acks ?? -1,
      timeoutMs: options.timeoutMs ?? longTimeoutMs,
      topicData: [{ name: topic.name, topicId: topic.topicId, partitionData: [{ index: options.partition ?? 0, records }] }],
    },
    options.version,
  )
  const partition = answer.responses[0]?.partitionResponses[0]
  if (partition === undefined) throw new Error('an answer without partition')
  return { ...partition, error: errorName(partition.errorCode), nodeEndpoints: answer.nodeEndpoints }
}

export async function fetchFrom(
  talk: BrokerRequester,
  port: number,
  topic: { name: string; topicId: string },
  offset: number,
  options: {
    partition?: number
    maxWaitMs?: number
    minBytes?: number
    maxBytes?: number
    partitionMaxBytes?: number
    isolationLevel?: number
    version?: number
    currentLeaderEpoch?: number
    rack?: string
  } = {},
) {
  const { zero } = fetch.request
  const answer = await talk.call(
    port,
    fetch,
    {
      ...zero,
      maxWaitMs: options.maxWaitMs ?? 0,
      minBytes: options.minBytes ?? 1,
      maxBytes: options.maxBytes ?? 50_000_000,
      isolationLevel: options.isolationLevel ?? 0,
      sessionEpoch: -1,
      rackId: options.rack ?? '',
      topics: [
        {
          topic: topic.name,
          topicId: topic.topicId,
          partitions: [
            {
              partition: options.partition ?? 0,
              currentLeaderEpoch: options.currentLeaderEpoch ?? -1,
              fetchOffset: offset,
              lastFetchedEpoch: -1,
              logStartOffset: -1,
              partitionMaxBytes: options.partitionMaxBytes ?? 10_000_000,
              replicaDirectoryId: zeroUuid,
              highWatermark: Number.POSITIVE_INFINITY,
            },
          ],
        },
      ],
    },
    options.version,
  )
  const partition = answer.responses[0]?.partitions[0]
  if (partition === undefined) throw new Error('an answer without partition')
  const bytes = Buffer.concat(partition.records?.chunks ?? [])
  const records = [...batchesIn(bytes)]
    .flatMap(batch => [...recordsOf(batch, realEnv.compression)])
    .filter(one => one.offset >= offset)
  return { ...partition, error: errorName(partition.errorCode), bytes, values: records.map(record => textOf(record.value)) }
}

const zeroUuid = 'AAAAAAAAAAAAAAAAAAAAAA'
function fail(message: string): never {
  throw new Error(message)
}
