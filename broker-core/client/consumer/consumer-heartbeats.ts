// Builds and sends the ConsumerGroupHeartbeat requests of one group member (KIP-848). A *full* heartbeat contains the member's
// subscription, its settings and the partitions that it owns. Any other heartbeat leaves out what the coordinator already knows.
// The coordinator repeats an assignment only in response to a full heartbeat, so a member sends one whenever it may have missed a
// response (rule CG-08 in docs/rules/groups.md).
import { uuidFromRandom, zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import type { TopicPartition } from '../../kafka/model/ids.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import { consumerGroupHeartbeat } from '../../kafka/protocol/messages/68-consumer-group-heartbeat.ts'
import { groupByTopic } from '../admin/group-by-topic.ts'
import type { CancelSignal } from '../cancel.ts'
import type { SendOptions } from '../kafka-client.ts'
import type { GroupConnection } from './classic-requests.ts'
import { without } from './membership.ts'

type HeartbeatRequest = typeof consumerGroupHeartbeat.request.zero
type HeartbeatResponse = ResponseOf<typeof consumerGroupHeartbeat>

/** A member leaves the group by sending this as its epoch. */
const leaveEpoch = -1
/** A static member sends this epoch instead. It leaves only temporarily, and keeps its partitions. */
const staticLeaveEpoch = -2

export class ConsumerHeartbeatSender {
  /** In this protocol, the member chooses its own id. */
  readonly memberId: string
  readonly #connection: GroupConnection
  #isNextFull = true
  /** The owned partitions as of the last regular heartbeat. */
  #reported: readonly TopicPartition[] = []

  constructor(connection: GroupConnection) {
    this.#connection = connection
    this.memberId = uuidFromRandom(connection.client.env.random.bytes(16))
  }

  /** Makes the next regular heartbeat a full one. */
  makeNextFull(): void {
    this.#isNextFull = true
  }

  sendRegular(memberEpoch: number, owned: readonly TopicPartition[], signal: CancelSignal): Promise<HeartbeatResponse> {
    const { settings, connectionName } = this.#connection
    const { topics: subscribedTopicNames, rackId, rebalanceTimeoutMs, serverAssignor } = settings
    const mustReportOwned = this.#isNextFull || !areSamePartitions(owned, this.#reported)
    const fields = {
      memberEpoch,
      ...(mustReportOwned ? { topicPartitions: this.#groupByTopicId(owned) } : {}),
      ...(this.#isNextFull ? { subscribedTopicNames, rackId, rebalanceTimeoutMs, serverAssignor } : {}),
    }
    this.#isNextFull = false
    this.#reported = owned
    return this.#send(fields, { connectionName, signal })
  }

  /**
   * Sends a heartbeat that only keeps the member in the group. Its response is ignored, although it may contain a new assignment, so
   * the next regular heartbeat is a full one.
   */
  async sendKeepAlive(memberEpoch: number, signal: CancelSignal): Promise<void> {
    this.makeNextFull()
    await this.#send({ memberEpoch }, { connectionName: this.#connection.connectionName, signal })
  }

  sendLeave(): Promise<HeartbeatResponse> {
    const isStatic = this.#connection.settings.instanceId !== null
    return this.#send({ memberEpoch: isStatic ? staticLeaveEpoch : leaveEpoch }, { timeoutMs: 3_000 })
  }

  #groupByTopicId(partitions: readonly TopicPartition[]): { topicId: string; partitions: number[] }[] {
    const { topics } = this.#connection.client.cluster()
    return groupByTopic(partitions).map(([topic, partitionsOfTopic]) => ({
      topicId: topics.get(topic)?.topicId ?? zeroUuid,
      partitions: partitionsOfTopic.map(it => it.partition),
    }))
  }

  #send(fields: Partial<HeartbeatRequest>, options: SendOptions): Promise<HeartbeatResponse> {
    const { client, settings } = this.#connection
    const body = {
      ...consumerGroupHeartbeat.request.zero,
      groupId: settings.groupId,
      memberId: this.memberId,
      instanceId: settings.instanceId,
      // In the next three fields, -1 and null mean "unchanged".
      rebalanceTimeoutMs: -1,
      subscribedTopicNames: null,
      topicPartitions: null,
      ...fields,
    }
    const destination = { to: 'coordinator', of: 'group', key: settings.groupId } as const
    return client.send(consumerGroupHeartbeat, body, destination, options)
  }
}

function areSamePartitions(left: readonly TopicPartition[], right: readonly TopicPartition[]): boolean {
  return without(left, right).length === 0 && without(right, left).length === 0
}
