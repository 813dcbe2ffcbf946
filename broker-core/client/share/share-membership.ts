import { uuidFromRandom } from '../../kafka/base/bytes/uuid.ts'
import type { TopicPartition } from '../../kafka/model/ids.ts'
import { errorName } from '../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import { shareGroupHeartbeat } from '../../kafka/protocol/messages/76-share-group-heartbeat.ts'
import { type CancelSignal, pause } from '../cancel.ts'
import { KafkaClientError } from '../client-error.ts'
import type { KafkaClient, SendOptions } from '../kafka-client.ts'

export interface SharePartition extends TopicPartition {
  readonly topicId: string
}

export interface ShareSubscription {
  readonly groupId: string
  readonly topics: readonly string[]
  readonly rackId: string | null
}

type Reply = ResponseOf<typeof shareGroupHeartbeat>

const leaveEpoch = -1
/** Brokers assign a partition only after they have set up its state, which takes far less than their heartbeat interval. */
const firstAssignmentPauseMs = 250
const firstAssignmentBeats = 20

const noShareGroups = (): KafkaClientError =>
  new KafkaClientError(
    'UNSUPPORTED_VERSION',
    {},
    'This cluster has no share groups. They need Brokerbench or Apache Kafka 4.1 or later, with the feature share.version at 1 or higher: see kafka-features describe.',
  )

/** Throws UNSUPPORTED_VERSION if the brokers do not know share groups. Asking for a coordinator would create a topic. */
export async function expectShareGroups(client: KafkaClient): Promise<void> {
  if ((await client.retry(() => client.versionsOf(shareGroupHeartbeat, { to: 'any' }))) === undefined) throw noShareGroups()
}

/** A member of a share group (KIP-932). It owns no partitions, so it has nothing to give up when its assignment changes. */
export class ShareMembership {
  readonly memberId: string
  readonly #client: KafkaClient
  readonly #subscription: ShareSubscription
  #epoch = 0

  constructor(client: KafkaClient, subscription: ShareSubscription) {
    this.#client = client
    this.#subscription = subscription
    this.memberId = uuidFromRandom(client.env.random.bytes(16))
  }

  /** Joins and sends heartbeats. Rejects with a permanent error, or with CANCELLED when the signal aborts. */
  async run(signal: CancelSignal, assigned: (partitions: readonly SharePartition[]) => void): Promise<never> {
    let quickBeats = firstAssignmentBeats
    for (;;) {
      const reply = await this.#client.retry(() => this.#beat(signal), { timeoutMs: Number.POSITIVE_INFINITY, signal })
      this.#epoch = reply?.memberEpoch ?? 0
      if (reply?.assignment !== null) {
        const partitions = await this.#named(reply?.assignment.topicPartitions ?? [], signal)
        quickBeats = partitions.length > 0 ? 0 : quickBeats
        assigned(partitions)
      }
      const isHurried = reply === undefined || quickBeats-- > 0
      await pause(this.#client.env.timers, isHurried ? firstAssignmentPauseMs : reply.heartbeatIntervalMs, signal)
    }
  }

  async leave(): Promise<void> {
    if (this.#epoch > 0) await this.#send(leaveEpoch, { timeoutMs: 3_000 })
  }

  /** Undefined if the member was removed from the group and has to join again. */
  async #beat(signal: CancelSignal): Promise<Reply | undefined> {
    const reply = await this.#send(this.#epoch, { signal })
    const code = errorName(reply.errorCode)
    if (code === 'NONE') return reply
    if (code === 'FENCED_MEMBER_EPOCH' || code === 'UNKNOWN_MEMBER_ID') return undefined
    if (code === 'UNSUPPORTED_VERSION') throw noShareGroups()
    throw new KafkaClientError(code, { group: this.#subscription.groupId }, reply.errorMessage)
  }

  /** Always names the topics: then the broker repeats the assignment, which a lost response would otherwise take with it. */
  #send(memberEpoch: number, options: SendOptions): Promise<Reply> {
    const { groupId, rackId, topics } = this.#subscription
    const body = { groupId, memberId: this.memberId, memberEpoch, rackId, subscribedTopicNames: topics }
    return this.#client.send(shareGroupHeartbeat, body, { to: 'coordinator', of: 'group', key: groupId }, options)
  }

  async #named(
    assigned: readonly { readonly topicId: string; readonly partitions: readonly number[] }[],
    signal: CancelSignal,
  ): Promise<readonly SharePartition[]> {
    const { topics } = this.#subscription
    const known = (id: string) => topics.map(name => this.#client.cluster().topics.get(name)).find(it => it?.topicId === id)
    const isMissing = assigned.some(it => Math.max(...it.partitions) >= (known(it.topicId)?.partitions.length ?? 0))
    if (isMissing) await this.#client.refresh(topics, { timeoutMs: Number.POSITIVE_INFINITY, signal })
    return assigned.flatMap(({ topicId, partitions }) => {
      const topic = known(topicId)?.name
      return topic === undefined ? [] : partitions.map(partition => ({ topic, topicId, partition }))
    })
  }
}
