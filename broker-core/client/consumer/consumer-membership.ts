import { uuidFromRandom, zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import type { TopicPartition } from '../../kafka/model/ids.ts'
import { errorMessage, errorName } from '../../kafka/model/kafka-errors.ts'
import { consumerGroupHeartbeat } from '../../kafka/protocol/messages/68-consumer-group-heartbeat.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import { groupByTopic } from '../admin/group-by-topic.ts'
import { KafkaClientError } from '../client-error.ts'
import { unsupportedApi } from '../unsupported-api.ts'
import type { SendOptions } from '../kafka-client.ts'
import type { GroupConnection } from './classic-requests.ts'
import { type GroupMemberIdentity, type GroupMembership, type MembershipEvents, without } from './membership.ts'
import { WakeablePause, whileBeating } from './wakeable-pause.ts'

type Reply = ResponseOf<typeof consumerGroupHeartbeat>

const leaveEpoch = -1
const leaveForNowEpoch = -2

/**
 * The protocol of KIP-848, with a single request: the broker assigns the partitions, and the member reports which ones it has.
 */
export class ConsumerMembership implements GroupMembership {
  readonly #wire: GroupConnection
  readonly #memberId: string
  #epoch = 0
  #owned: readonly TopicPartition[] = []
  /**
   * The partitions that were reported last. They are reported again only after a change. Undefined: everything has to be
   * reported.
   */
  #reported: readonly TopicPartition[] | undefined
  #intervalMs: number
  readonly #pause: WakeablePause

  constructor(wire: GroupConnection) {
    this.#wire = wire
    this.#pause = new WakeablePause(wire.client.env.timers)
    this.#intervalMs = wire.settings.heartbeatIntervalMs
    this.#memberId = uuidFromRandom(wire.client.env.random.bytes(16))
  }

  rejoin(): void {
    this.#reported = undefined
    this.#pause.wake()
  }

  identity(): GroupMemberIdentity {
    const assignor = this.#wire.settings.serverAssignor ?? ''
    return { memberId: this.#memberId, generation: this.#epoch, assignor, isLeader: false }
  }

  async run(events: MembershipEvents): Promise<void> {
    events.joining()
    while (!events.signal.aborted) {
      const reply = await this.#beat(events)
      if (reply === undefined) continue
      const changed = await this.#applyAssignment(reply, events)
      // Report changes immediately, because other members wait for them.
      if (!changed) await this.#pause.sleep(this.#intervalMs, events.signal)
    }
  }

  async leave(): Promise<void> {
    if (this.#epoch === 0) return
    const isStatic = this.#wire.settings.instanceId !== null
    await this.#send({ memberEpoch: isStatic ? leaveForNowEpoch : leaveEpoch }, { timeoutMs: 3_000 })
  }

  /** Undefined if the member was removed from the group and has to join again. */
  async #beat(events: MembershipEvents): Promise<Reply | undefined> {
    const { client, settings } = this.#wire
    const attempt = async (): Promise<Reply> => {
      const reply = await this.#send(this.#changedFields(), { connectionName: this.#wire.connectionName, signal: events.signal })
      const failure = new KafkaClientError(errorName(reply.errorCode), { group: settings.groupId }, reply.errorMessage)
      // The previous member with this static id has not left yet.
      if (failure.retriable || failure.code === 'UNRELEASED_INSTANCE_ID')
        throw new KafkaClientError('COORDINATOR_NOT_AVAILABLE', failure.context, failure.detail)
      return reply
    }
    const reportingAttempt = () =>
      attempt().catch((error: unknown) => {
        if (error instanceof KafkaClientError && error.code !== 'CANCELLED') events.onError(error)
        // The broker may not have received the last report.
        this.#reported = undefined
        throw error
      })
    const reply = await client.retry(reportingAttempt, { timeoutMs: Number.POSITIVE_INFINITY, signal: events.signal })
    switch (errorName(reply.errorCode)) {
      case 'NONE':
        return reply
      case 'FENCED_MEMBER_EPOCH':
      case 'UNKNOWN_MEMBER_ID':
        await this.#startOver(events)
        return undefined
      case 'UNSUPPORTED_VERSION':
        // Kafka 3.7 to 3.9 advertise the API, but reject it unless their preview of KIP-848 is enabled.
        if (!reply.errorMessage || reply.errorMessage === errorMessage('UNSUPPORTED_VERSION'))
          throw unsupportedApi(consumerGroupHeartbeat.name, 0, { group: settings.groupId })
        throw new KafkaClientError('UNSUPPORTED_VERSION', { group: settings.groupId }, reply.errorMessage)
      default:
        throw new KafkaClientError(errorName(reply.errorCode), { group: settings.groupId }, reply.errorMessage)
    }
  }

  async #startOver(events: MembershipEvents): Promise<void> {
    const lost = this.#owned
    this.#epoch = 0
    this.#owned = []
    this.#reported = undefined
    events.joining()
    if (lost.length > 0) await events.lose(lost)
  }

  /**
   * Returns all fields when joining and after a failure, otherwise only those that changed. The broker sends the assignment only
   * when it changes or when everything is reported (CG-08). Without a full report, a member that missed a response would never
   * receive it.
   */
  #changedFields(): Partial<typeof consumerGroupHeartbeat.request.zero> {
    const { settings } = this.#wire
    const isWhole = this.#reported === undefined
    const owned = this.#isReported() ? {} : { topicPartitions: this.#ownedById() }
    this.#reported = this.#owned
    const { topics: subscribedTopicNames, rackId, rebalanceTimeoutMs, serverAssignor } = settings
    return {
      memberEpoch: this.#epoch,
      ...owned,
      ...(isWhole ? { subscribedTopicNames, rackId, rebalanceTimeoutMs, serverAssignor } : {}),
    }
  }

  #isReported(): boolean {
    const reported = this.#reported
    return reported !== undefined && without(reported, this.#owned).length === 0 && without(this.#owned, reported).length === 0
  }

  #ownedById() {
    const { topics } = this.#wire.client.cluster()
    return groupByTopic(this.#owned).map(([topic, some]) => ({
      topicId: topics.get(topic)?.topicId ?? zeroUuid,
      partitions: some.map(it => it.partition),
    }))
  }

  #send(fields: Partial<typeof consumerGroupHeartbeat.request.zero>, options: SendOptions): Promise<Reply> {
    const { client, settings } = this.#wire
    const body = {
      ...consumerGroupHeartbeat.request.zero,
      groupId: settings.groupId,
      memberId: this.#memberId,
      instanceId: settings.instanceId,
      rebalanceTimeoutMs: -1,
      subscribedTopicNames: null,
      topicPartitions: null,
      ...fields,
    }
    const destination = { to: 'coordinator', of: 'group', key: settings.groupId } as const
    return client.send(consumerGroupHeartbeat, body, destination, options)
  }

  /** Gives up partitions, then takes over new ones. Returns true if anything changed. */
  async #applyAssignment(reply: Reply, events: MembershipEvents): Promise<boolean> {
    this.#epoch = reply.memberEpoch
    if (reply.heartbeatIntervalMs > 0) this.#intervalMs = reply.heartbeatIntervalMs
    if (reply.assignment === null) return false
    const target = await this.#named(reply.assignment.topicPartitions)
    const gone = without(this.#owned, target)
    const come = without(target, this.#owned)
    if (gone.length > 0) {
      await this.#alive(events, () => events.revoke(gone))
      this.#owned = without(this.#owned, gone)
    }
    if (come.length > 0 || gone.length > 0) {
      this.#owned = target
      await this.#alive(events, () => events.assigned(target))
      return true
    }
    if (target.length === 0) await events.assigned(target)
    return false
  }

  /**
   * A response to these heartbeats may contain a new assignment, which is ignored here. Therefore everything is reported next, so
   * that the broker repeats it.
   */
  #alive(events: MembershipEvents, act: () => Promise<void>): Promise<void> {
    const beat = async (): Promise<void> => {
      this.#reported = undefined
      await this.#send({ memberEpoch: this.#epoch }, { connectionName: this.#wire.connectionName, signal: events.signal })
    }
    return whileBeating(this.#wire.client.env.timers, this.#intervalMs, beat, act)
  }

  /** Replaces the topic ids of an assignment by names. */
  async #named(
    assigned: readonly { readonly topicId: string; readonly partitions: readonly number[] }[],
  ): Promise<readonly TopicPartition[]> {
    const { client, settings } = this.#wire
    const names = () => new Map([...client.cluster().topics.values()].map(it => [it.topicId, it.name]))
    if (assigned.some(it => !names().has(it.topicId))) await client.refresh(settings.topics)
    const known = names()
    return assigned.flatMap(({ topicId, partitions }) => {
      const topic = known.get(topicId)
      return topic === undefined ? [] : partitions.map(partition => ({ topic, partition }))
    })
  }
}
