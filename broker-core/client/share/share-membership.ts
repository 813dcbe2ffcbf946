import { uuidFromRandom } from '../../kafka/base/bytes/uuid.ts'
import type { TopicPartition } from '../../kafka/model/ids.ts'
import { errorName } from '../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import { shareGroupHeartbeat } from '../../kafka/protocol/messages/76-share-group-heartbeat.ts'
import { type CancelSignal, pause } from '../cancel.ts'
import { KafkaClientError } from '../client-error.ts'
import type { KafkaClient, SendOptions } from '../kafka-client.ts'

export interface AssignedSharePartition extends TopicPartition {
  readonly topicId: string
}

export interface ShareMembershipSettings {
  readonly groupId: string
  readonly topics: readonly string[]
  readonly rackId: string | null
}

type HeartbeatResponse = ResponseOf<typeof shareGroupHeartbeat>

const joinEpoch = 0
const leaveEpoch = -1
/**
 * A new member sends quick heartbeats until it has partitions. Brokers assign a partition only after they have set up its state, which
 * takes far less than their heartbeat interval.
 */
const quickHeartbeatIntervalMs = 250
const quickHeartbeatsMax = 20

const createUnsupportedError = (): KafkaClientError =>
  new KafkaClientError(
    'UNSUPPORTED_VERSION',
    {},
    'This cluster has no share groups. They need Brokerbench or Apache Kafka 4.1 or later, with the feature share.version at 1 or higher: see kafka-features describe.',
  )

/** Throws UNSUPPORTED_VERSION if the brokers lack share groups. Checks ApiVersions, because FindCoordinator would create a topic. */
export async function expectShareGroups(client: KafkaClient): Promise<void> {
  if ((await client.retry(() => client.versionsOf(shareGroupHeartbeat, { to: 'any' }))) === undefined)
    throw createUnsupportedError()
}

/** A member of a share group (KIP-932). It owns no partitions, so it has nothing to give up when its assignment changes. */
export class ShareMembership {
  readonly memberId: string
  readonly #client: KafkaClient
  readonly #subscription: ShareMembershipSettings
  #epoch = joinEpoch

  constructor(client: KafkaClient, subscription: ShareMembershipSettings) {
    this.#client = client
    this.#subscription = subscription
    this.memberId = uuidFromRandom(client.env.random.bytes(16))
  }

  /** Joins and sends heartbeats. Rejects with a permanent error, or with CANCELLED when the signal aborts. */
  async run(signal: CancelSignal, onAssigned: (partitions: readonly AssignedSharePartition[]) => void): Promise<never> {
    let quickHeartbeatsLeft = quickHeartbeatsMax
    for (;;) {
      const response = await this.#client.retry(() => this.#heartbeat(signal), { timeoutMs: Number.POSITIVE_INFINITY, signal })
      if (response === undefined) {
        // The member was removed from the group. It has lost its partitions, and joins again with the next heartbeat.
        this.#epoch = joinEpoch
        onAssigned([])
        await pause(this.#client.env.timers, quickHeartbeatIntervalMs, signal)
        continue
      }
      this.#epoch = response.memberEpoch
      // A null assignment means no change.
      if (response.assignment !== null) {
        const partitions = await this.#resolveTopicNames(response.assignment.topicPartitions, signal)
        if (partitions.length > 0) quickHeartbeatsLeft = 0
        onAssigned(partitions)
      }
      const intervalMs = quickHeartbeatsLeft > 0 ? quickHeartbeatIntervalMs : response.heartbeatIntervalMs
      if (quickHeartbeatsLeft > 0) quickHeartbeatsLeft -= 1
      await pause(this.#client.env.timers, intervalMs, signal)
    }
  }

  async leave(): Promise<void> {
    if (this.#epoch > joinEpoch) await this.#send(leaveEpoch, { timeoutMs: 3_000 })
  }

  /** Returns undefined if the member was removed from the group and has to join again. */
  async #heartbeat(signal: CancelSignal): Promise<HeartbeatResponse | undefined> {
    const response = await this.#send(this.#epoch, { signal })
    const code = errorName(response.errorCode)
    if (code === 'NONE') return response
    if (code === 'FENCED_MEMBER_EPOCH' || code === 'UNKNOWN_MEMBER_ID') return undefined
    if (code === 'UNSUPPORTED_VERSION') throw createUnsupportedError()
    throw new KafkaClientError(code, { group: this.#subscription.groupId }, response.errorMessage)
  }

  /** Always includes the subscribed topics, which makes the broker repeat the assignment in case an earlier response was lost. */
  #send(memberEpoch: number, options: SendOptions): Promise<HeartbeatResponse> {
    const { groupId, rackId, topics } = this.#subscription
    const body = { groupId, memberId: this.memberId, memberEpoch, rackId, subscribedTopicNames: topics }
    return this.#client.send(shareGroupHeartbeat, body, { to: 'coordinator', of: 'group', key: groupId }, options)
  }

  /** Adds the topic names to an assignment, which has only topic ids. Topics that are unknown even after a refresh are left out. */
  async #resolveTopicNames(
    assigned: readonly { readonly topicId: string; readonly partitions: readonly number[] }[],
    signal: CancelSignal,
  ): Promise<readonly AssignedSharePartition[]> {
    const { topics } = this.#subscription
    const findTopic = (id: string) => topics.map(name => this.#client.cluster().topics.get(name)).find(it => it?.topicId === id)
    const hasUnknownPartition = assigned.some(({ topicId, partitions }) => {
      const knownCount = findTopic(topicId)?.partitions.length ?? 0
      return partitions.some(partition => partition >= knownCount)
    })
    if (hasUnknownPartition) await this.#client.refresh(topics, { timeoutMs: Number.POSITIVE_INFINITY, signal })
    return assigned.flatMap(({ topicId, partitions }) => {
      const topic = findTopic(topicId)?.name
      return topic === undefined ? [] : partitions.map(partition => ({ topic, topicId, partition }))
    })
  }
}
