import { zeroUuid } from '../../../broker-core/kafka/base/bytes/uuid.ts'
import type { CompressionName } from '../../../broker-core/kafka/env/codec.ts'
import { errorCode, type KafkaErrorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
} from '../../../broker-core/kafka/protocol/embedded/consumer-protocol.ts'
import { encodeVersioned } from '../../../broker-core/kafka/protocol/message.ts'
import { fetch } from '../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { listOffsets } from '../../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import { offsetCommit } from '../../../broker-core/kafka/protocol/messages/08-offset-commit.ts'
import { offsetFetch } from '../../../broker-core/kafka/protocol/messages/09-offset-fetch.ts'
import { joinGroup } from '../../../broker-core/kafka/protocol/messages/11-join-group.ts'
import { heartbeat } from '../../../broker-core/kafka/protocol/messages/12-heartbeat.ts'
import { leaveGroup } from '../../../broker-core/kafka/protocol/messages/13-leave-group.ts'
import { syncGroup } from '../../../broker-core/kafka/protocol/messages/14-sync-group.ts'
import { encodeBatch } from '../../../broker-core/kafka/records/batch-writer.ts'
import { encodeTransactionMarker } from '../../../broker-core/kafka/records/control-records.ts'
import type { FakeConnection, FakeTraffic } from './fake-traffic.ts'
import { steadyEnv } from '../waiting/steady-env.ts'

const env = steadyEnv()

export function batch(count: number, compression: CompressionName = 'none', producerId?: number): Uint8Array {
  const records = Array.from({ length: count }, () => ({ timestampMs: 0, key: null, value: new Uint8Array(100) }))
  return encodeBatch({ records, compression, ...(producerId !== undefined && { producerId, transactional: true }) }, env)
}

export const marker = (producerId: number, committed: boolean): Uint8Array =>
  encodeTransactionMarker({ producerId, committed, producerEpoch: 0, coordinatorEpoch: 0, timestampMs: 0 }, env)

interface Joining {
  readonly topics?: readonly string[]
  /** The topics whose partition 0 it is given; by default those that it subscribes to. */
  readonly given?: readonly string[]
  readonly assignor?: string
  readonly instanceId?: string
  readonly error?: KafkaErrorName
}

const codeOf = (error: KafkaErrorName | undefined): number => (error === undefined ? 0 : errorCode(error))
let lastMember = 0

/** A consumer of partition 0 of `orders` on one connection. Its session lasts 10 s, and it must poll every 20 s. */
export class FakeConsumer {
  readonly connection: FakeConnection
  readonly #groupId: string
  #memberId = ''
  /** The topic and partition that it fetches and commits. */
  topic = 'orders'
  partition = 0
  settings = { isolationLevel: 0, maxWaitMs: 500, minBytes: 1 }

  constructor(played: FakeTraffic, clientId: string, software?: string, groupId = 'billing') {
    this.connection = played.connect(clientId, software)
    this.#groupId = groupId
  }

  get #member() {
    return { groupId: this.#groupId, memberId: this.#memberId }
  }

  join({ topics = [this.topic], given = topics, assignor = 'range', instanceId, error }: Joining = {}): this {
    const metadata = encodeVersioned(consumerProtocolSubscription, 0, { ...consumerProtocolSubscription.body.zero, topics })
    const settings = {
      protocolType: 'consumer',
      sessionTimeoutMs: 10_000,
      rebalanceTimeoutMs: 20_000,
      groupInstanceId: instanceId ?? null,
    }
    const answer = this.connection.ask(joinGroup, 5, { ...this.#member, ...settings, protocols: [{ name: assignor, metadata }] })
    if (error === undefined) this.#memberId ||= `member-${++lastMember}`
    answer({ memberId: this.#memberId, protocolName: assignor, errorCode: codeOf(error) })
    if (error !== undefined) return this
    const assignedPartitions = given.map(name => ({ topic: name, partitions: [0] }))
    const assignment = encodeVersioned(consumerProtocolAssignment, 0, { assignedPartitions, userData: null })
    this.connection.ask(syncGroup, 3, this.#member)({ assignment })
    return this.beat()
  }

  beat(error?: KafkaErrorName): this {
    this.connection.ask(heartbeat, 3, this.#member)({ errorCode: codeOf(error) })
    return this
  }

  leave(reason: string | null = null): this {
    const members = [{ memberId: this.#memberId, groupInstanceId: null, reason }]
    this.connection.ask(leaveGroup, 5, { groupId: this.#groupId, members })()
    this.#memberId = ''
    return this
  }

  /** Fetches its committed offset, and receives this one. */
  resume(committedOffset: number): this {
    const partitions = [{ partitionIndex: 0, committedOffset, committedLeaderEpoch: -1, metadata: null, errorCode: 0 }]
    const request = { groupId: this.#groupId, topics: [{ name: this.topic, partitionIndexes: [0] }] }
    this.connection.ask(offsetFetch, 5, request)({ topics: [{ name: this.topic, partitions }] })
    return this
  }

  commit(committedOffset: number, error?: KafkaErrorName): this {
    const named = { name: this.topic, topicId: zeroUuid }
    const partitions = [{ partitionIndex: this.partition, committedOffset, committedLeaderEpoch: -1, committedMetadata: null }]
    const answer = this.connection.ask(offsetCommit, 5, { ...this.#member, topics: [{ ...named, partitions }] })
    answer({ topics: [{ ...named, partitions: [{ partitionIndex: this.partition, errorCode: codeOf(error) }] }] })
    return this
  }

  fetch(fetchOffset: number, ...chunks: Uint8Array[]): this {
    this.ask(fetchOffset)(chunks)
    return this
  }

  /** Sends a Fetch, and returns a function that sends the response. */
  ask(fetchOffset: number): (chunks: Uint8Array[], error?: KafkaErrorName) => void {
    const named = { topic: this.topic, topicId: zeroUuid }
    const partitions = [{ ...asked, partition: this.partition, fetchOffset }]
    const answer = this.connection.ask(fetch, 11, { ...this.settings, topics: [{ ...named, partitions }] })
    return (chunks, error) => {
      const records = { chunks, sizeBytes: chunks.reduce((sum, chunk) => sum + chunk.length, 0) }
      answer({
        responses: [{ ...named, partitions: [{ ...given, partitionIndex: this.partition, errorCode: codeOf(error), records }] }],
      })
    }
  }

  /** Gets OFFSET_OUT_OF_RANGE, looks up one end of the partition, and continues there. */
  jump(from: number, to: number, end: 'earliest' | 'latest' = 'latest'): this {
    this.ask(from)([], 'OFFSET_OUT_OF_RANGE')
    const partitions = [{ partitionIndex: 0, currentLeaderEpoch: -1, timestamp: end === 'latest' ? -1 : -2 }]
    this.connection.ask(listOffsets, 3, { topics: [{ name: this.topic, partitions }] })()
    return this.fetch(to)
  }

  close(): void {
    this.connection.close()
  }
}

const asked = {
  partition: 0,
  currentLeaderEpoch: -1,
  lastFetchedEpoch: -1,
  logStartOffset: -1,
  partitionMaxBytes: 1_000_000,
  replicaDirectoryId: zeroUuid,
  highWatermark: Number.POSITIVE_INFINITY,
}
const given = {
  partitionIndex: 0,
  highWatermark: 1_000,
  lastStableOffset: 1_000,
  logStartOffset: 0,
  divergingEpoch: { epoch: -1, endOffset: -1 },
  currentLeader: { leaderId: -1, leaderEpoch: -1 },
  snapshotId: { endOffset: -1, epoch: -1 },
  abortedTransactions: null,
  preferredReadReplica: -1,
}
