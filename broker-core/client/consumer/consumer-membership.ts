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

type HeartbeatResponse = ResponseOf<typeof consumerGroupHeartbeat>

/** A member leaves by sending one of these as its epoch. A static member leaves only temporarily, and keeps its partitions. */
const leaveEpoch = -1
const staticLeaveEpoch = -2

/**
 * A consumer's group membership with the protocol of KIP-848. Its only request is ConsumerGroupHeartbeat: the broker assigns partitions
 * in the response, and the member reports in its next heartbeat which ones it owns.
 */
export class ConsumerMembership implements GroupMembership {
  readonly #connection: GroupConnection
  readonly #memberId: string
  /** The member epoch, which is 0 until the member has joined. */
  #epoch = 0
  #owned: readonly TopicPartition[] = []
  /**
   * The partitions that were reported last. They are reported again only after a change. Setting this to undefined makes the next
   * heartbeat a full one, with the partitions, the subscription and all settings.
   */
  #reported: readonly TopicPartition[] | undefined
  #intervalMs: number
  readonly #pause: WakeablePause

  constructor(connection: GroupConnection) {
    this.#connection = connection
    this.#pause = new WakeablePause(connection.client.env.timers)
    this.#intervalMs = connection.settings.heartbeatIntervalMs
    this.#memberId = uuidFromRandom(connection.client.env.random.bytes(16))
  }

  rejoin(): void {
    this.#reported = undefined
    this.#pause.wake()
  }

  identity(): GroupMemberIdentity {
    const assignor = this.#connection.settings.serverAssignor ?? ''
    return { memberId: this.#memberId, generation: this.#epoch, assignor, isLeader: false }
  }

  async run(events: MembershipEvents): Promise<void> {
    events.joining()
    while (!events.signal.aborted) {
      const response = await this.#sendHeartbeat(events)
      if (response === undefined) continue
      const changed = await this.#applyAssignment(response, events)
      // Report changes immediately, because other members wait for them.
      if (!changed) await this.#pause.sleep(this.#intervalMs, events.signal)
    }
  }

  async leave(): Promise<void> {
    if (this.#epoch === 0) return
    const isStatic = this.#connection.settings.instanceId !== null
    await this.#send({ memberEpoch: isStatic ? staticLeaveEpoch : leaveEpoch }, { timeoutMs: 3_000 })
  }

  /** Retries until the coordinator responds. Returns undefined if the member was removed and has to join again. */
  async #sendHeartbeat(events: MembershipEvents): Promise<HeartbeatResponse | undefined> {
    const { client, settings } = this.#connection
    const attempt = async (): Promise<HeartbeatResponse> => {
      const response = await this.#send(this.#takeChangedFields(), {
        connectionName: this.#connection.connectionName,
        signal: events.signal,
      })
      const failure = new KafkaClientError(errorName(response.errorCode), { group: settings.groupId }, response.errorMessage)
      // UNRELEASED_INSTANCE_ID means that the previous member with this static id has not left yet, so it is retried too.
      if (failure.retriable || failure.code === 'UNRELEASED_INSTANCE_ID')
        throw new KafkaClientError('COORDINATOR_NOT_AVAILABLE', failure.context, failure.detail)
      return response
    }
    const attemptAndReportErrors = () =>
      attempt().catch((error: unknown) => {
        if (error instanceof KafkaClientError && error.code !== 'CANCELLED') events.onError(error)
        // The broker may not have received the last report.
        this.#reported = undefined
        throw error
      })
    const response = await client.retry(attemptAndReportErrors, { timeoutMs: Number.POSITIVE_INFINITY, signal: events.signal })
    switch (errorName(response.errorCode)) {
      case 'NONE':
        return response
      case 'FENCED_MEMBER_EPOCH':
      case 'UNKNOWN_MEMBER_ID':
        await this.#startOver(events)
        return undefined
      case 'UNSUPPORTED_VERSION':
        // Kafka 3.7 to 3.9 advertise the API, but reject it unless their preview of KIP-848 is enabled.
        if (!response.errorMessage || response.errorMessage === errorMessage('UNSUPPORTED_VERSION'))
          throw unsupportedApi(consumerGroupHeartbeat.name, 0, { group: settings.groupId })
        throw new KafkaClientError('UNSUPPORTED_VERSION', { group: settings.groupId }, response.errorMessage)
      default:
        throw new KafkaClientError(errorName(response.errorCode), { group: settings.groupId }, response.errorMessage)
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
   * Returns the fields of the next heartbeat, and marks the owned partitions as reported. When joining and after a failure, these are
   * all fields, and otherwise only those that have changed. The broker repeats an assignment only in response to a full heartbeat
   * (CG-08), which is how a member recovers from a lost response.
   */
  #takeChangedFields(): Partial<typeof consumerGroupHeartbeat.request.zero> {
    const { settings } = this.#connection
    const isFullHeartbeat = this.#reported === undefined
    const owned = this.#isOwnedReported() ? {} : { topicPartitions: this.#groupOwnedByTopicId() }
    this.#reported = this.#owned
    const { topics: subscribedTopicNames, rackId, rebalanceTimeoutMs, serverAssignor } = settings
    return {
      memberEpoch: this.#epoch,
      ...owned,
      ...(isFullHeartbeat ? { subscribedTopicNames, rackId, rebalanceTimeoutMs, serverAssignor } : {}),
    }
  }

  #isOwnedReported(): boolean {
    const reported = this.#reported
    return reported !== undefined && without(reported, this.#owned).length === 0 && without(this.#owned, reported).length === 0
  }

  #groupOwnedByTopicId() {
    const { topics } = this.#connection.client.cluster()
    return groupByTopic(this.#owned).map(([topic, ownedInTopic]) => ({
      topicId: topics.get(topic)?.topicId ?? zeroUuid,
      partitions: ownedInTopic.map(it => it.partition),
    }))
  }

  #send(fields: Partial<typeof consumerGroupHeartbeat.request.zero>, options: SendOptions): Promise<HeartbeatResponse> {
    const { client, settings } = this.#connection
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
  async #applyAssignment(response: HeartbeatResponse, events: MembershipEvents): Promise<boolean> {
    this.#epoch = response.memberEpoch
    if (response.heartbeatIntervalMs > 0) this.#intervalMs = response.heartbeatIntervalMs
    if (response.assignment === null) return false
    const target = await this.#resolveTopicNames(response.assignment.topicPartitions)
    const revoked = without(this.#owned, target)
    const added = without(target, this.#owned)
    if (revoked.length > 0) {
      await this.#runWithHeartbeats(events, () => events.revoke(revoked))
      this.#owned = without(this.#owned, revoked)
    }
    if (added.length > 0 || revoked.length > 0) {
      this.#owned = target
      await this.#runWithHeartbeats(events, () => events.assigned(target))
      return true
    }
    // An empty assignment changes nothing, but the consumer still has to learn that it has joined.
    if (target.length === 0) await events.assigned(target)
    return false
  }

  /**
   * Keeps sending heartbeats while a rebalance callback is running. Their responses are ignored, although they may contain a new
   * assignment. The next regular heartbeat is therefore a full one, so that the broker repeats the assignment.
   */
  #runWithHeartbeats(events: MembershipEvents, callback: () => Promise<void>): Promise<void> {
    const sendKeepAlive = async (): Promise<void> => {
      this.#reported = undefined
      await this.#send({ memberEpoch: this.#epoch }, { connectionName: this.#connection.connectionName, signal: events.signal })
    }
    return whileBeating(this.#connection.client.env.timers, this.#intervalMs, sendKeepAlive, callback)
  }

  /** Replaces the topic ids of an assignment by names. */
  async #resolveTopicNames(
    assigned: readonly { readonly topicId: string; readonly partitions: readonly number[] }[],
  ): Promise<readonly TopicPartition[]> {
    const { client, settings } = this.#connection
    const indexNamesById = () => new Map([...client.cluster().topics.values()].map(it => [it.topicId, it.name]))
    if (assigned.some(it => !indexNamesById().has(it.topicId))) await client.refresh(settings.topics)
    const namesById = indexNamesById()
    return assigned.flatMap(({ topicId, partitions }) => {
      const topic = namesById.get(topicId)
      return topic === undefined ? [] : partitions.map(partition => ({ topic, partition }))
    })
  }
}
