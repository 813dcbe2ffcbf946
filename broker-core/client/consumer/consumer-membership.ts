import type { TopicPartition } from '../../kafka/model/ids.ts'
import { errorMessage, errorName } from '../../kafka/model/kafka-errors.ts'
import { consumerGroupHeartbeat } from '../../kafka/protocol/messages/68-consumer-group-heartbeat.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import { KafkaClientError } from '../client-error.ts'
import { unsupportedApi } from '../unsupported-api.ts'
import type { GroupConnection } from './classic-requests.ts'
import { ConsumerHeartbeatSender } from './consumer-heartbeats.ts'
import { type GroupMemberIdentity, type GroupMembership, type MembershipEvents, without } from './membership.ts'
import { WakeablePause, whileBeating } from './wakeable-pause.ts'

type HeartbeatResponse = ResponseOf<typeof consumerGroupHeartbeat>

/**
 * A consumer's group membership with the protocol of KIP-848. Its only request is ConsumerGroupHeartbeat: the broker assigns partitions
 * in the response, and the member reports in its next heartbeat which ones it owns.
 */
export class ConsumerMembership implements GroupMembership {
  readonly #connection: GroupConnection
  readonly #heartbeats: ConsumerHeartbeatSender
  /** The member epoch, which is 0 until the member has joined. */
  #epoch = 0
  #owned: readonly TopicPartition[] = []
  #intervalMs: number
  /** The wait between two heartbeats, which `rejoin` cuts short. */
  readonly #pause: WakeablePause

  constructor(connection: GroupConnection) {
    this.#connection = connection
    this.#pause = new WakeablePause(connection.client.env.timers)
    this.#intervalMs = connection.settings.heartbeatIntervalMs
    this.#heartbeats = new ConsumerHeartbeatSender(connection)
  }

  /** Sends a full heartbeat at once. Unlike the others, a full heartbeat contains the subscription and all settings. */
  rejoin(): void {
    this.#heartbeats.makeNextFull()
    this.#pause.wake()
  }

  identity(): GroupMemberIdentity {
    const assignor = this.#connection.settings.serverAssignor ?? ''
    return { memberId: this.#heartbeats.memberId, generation: this.#epoch, assignor, isLeader: false }
  }

  async run(events: MembershipEvents): Promise<void> {
    events.joining()
    while (!events.signal.aborted) {
      const response = await this.#sendHeartbeat(events)
      if (response === 'removed') continue
      const hasChanged = await this.#applyAssignment(response, events)
      // Report changes immediately, because other members wait for them.
      if (!hasChanged) await this.#pause.sleep(this.#intervalMs, events.signal)
    }
  }

  async leave(): Promise<void> {
    if (this.#epoch === 0) return
    await this.#heartbeats.sendLeave()
  }

  /** Retries until the coordinator responds. Returns `removed` if the member is no longer in the group, and has to join again. */
  async #sendHeartbeat(events: MembershipEvents): Promise<HeartbeatResponse | 'removed'> {
    const attempt = () =>
      this.#attemptHeartbeat(events).catch((error: unknown) => {
        if (error instanceof KafkaClientError && error.code !== 'CANCELLED') events.onError(error)
        // The request or its response may have been lost, so the next heartbeat has to repeat everything.
        this.#heartbeats.makeNextFull()
        throw error
      })
    const response = await this.#connection.client.retry(attempt, { timeoutMs: Number.POSITIVE_INFINITY, signal: events.signal })
    switch (errorName(response.errorCode)) {
      case 'NONE':
        return response
      case 'FENCED_MEMBER_EPOCH':
      case 'UNKNOWN_MEMBER_ID':
        await this.#startOver(events)
        return 'removed'
      default:
        throw createPermanentError(response, this.#connection.settings.groupId)
    }
  }

  /** Sends one heartbeat. If the response has an error that is worth a retry, this throws an error that `client.retry` retries. */
  async #attemptHeartbeat(events: MembershipEvents): Promise<HeartbeatResponse> {
    const response = await this.#heartbeats.sendRegular(this.#epoch, this.#owned, events.signal)
    const error = toClientError(response, this.#connection.settings.groupId)
    // UNRELEASED_INSTANCE_ID means that the previous member with this static id has not left yet.
    const isWorthRetry = error.retriable || error.code === 'UNRELEASED_INSTANCE_ID'
    if (isWorthRetry) throw new KafkaClientError('COORDINATOR_NOT_AVAILABLE', error.context, error.detail)
    return response
  }

  /** Prepares to join the group again, and tells the application that its partitions are lost. */
  async #startOver(events: MembershipEvents): Promise<void> {
    const lost = this.#owned
    this.#epoch = 0
    this.#owned = []
    this.#heartbeats.makeNextFull()
    events.joining()
    if (lost.length > 0) await events.lose(lost)
  }

  /** Gives up partitions, then takes over new ones. Returns true if anything changed. */
  async #applyAssignment(response: HeartbeatResponse, events: MembershipEvents): Promise<boolean> {
    this.#epoch = response.memberEpoch
    if (response.heartbeatIntervalMs > 0) this.#intervalMs = response.heartbeatIntervalMs
    // The coordinator sends null if the assignment has not changed.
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

  /** Runs one of the application's rebalance callbacks, and sends heartbeats meanwhile. */
  #runWithHeartbeats(events: MembershipEvents, callback: () => Promise<void>): Promise<void> {
    const sendKeepAlive = () => this.#heartbeats.sendKeepAlive(this.#epoch, events.signal)
    return whileBeating(this.#connection.client.env.timers, this.#intervalMs, sendKeepAlive, callback)
  }

  /** Replaces the topic ids of an assignment by names. Leaves out a topic whose id is still unknown after a metadata refresh. */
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

function toClientError(response: HeartbeatResponse, group: string): KafkaClientError {
  return new KafkaClientError(errorName(response.errorCode), { group }, response.errorMessage)
}

function createPermanentError(response: HeartbeatResponse, group: string): KafkaClientError {
  // Kafka 3.7 to 3.9 advertise the API, but reject it without an explanation unless their preview of KIP-848 is enabled.
  const hasExplanation = Boolean(response.errorMessage) && response.errorMessage !== errorMessage('UNSUPPORTED_VERSION')
  const isApiDisabled = errorName(response.errorCode) === 'UNSUPPORTED_VERSION' && !hasExplanation
  return isApiDisabled ? unsupportedApi(consumerGroupHeartbeat.name, 0, { group }) : toClientError(response, group)
}
