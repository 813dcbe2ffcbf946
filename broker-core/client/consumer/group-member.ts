// Connects a consumer's `poll` to the group protocol, which is running in the background. When a rebalance changes the consumer's
// partitions, the protocol queues a *step* (assigned, revoked or lost) and waits. The next `poll` runs that step, which lets the protocol
// continue. Errors of the protocol are handed over in the same way: they are stored, and the next `poll` throws them.
import type { TopicPartition } from '../../kafka/model/ids.ts'
import { pause } from '../cancel.ts'
import { Canceller } from '../canceller.ts'
import { needsOperator, KafkaClientError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { ClassicMembership } from './classic-membership.ts'
import type { ConsumerEvents } from './consumer-events.ts'
import { ConsumerMembership } from './consumer-membership.ts'
import type { MemberSettings } from './member-settings.ts'
import type { GroupMemberIdentity, GroupMembership, MembershipEvents } from './membership.ts'

/** What the consumer does when its partitions change. Called during `poll`. */
export interface PartitionOwner {
  assigned(partitions: readonly TopicPartition[]): Promise<void>
  revoked(partitions: readonly TopicPartition[]): Promise<void>
  lost(partitions: readonly TopicPartition[]): Promise<void>
}

interface ActiveMembership {
  /** Runs the group protocol, classic or KIP-848, in the background. */
  readonly membership: GroupMembership
  readonly cancel: Canceller
}

const noMember: GroupMemberIdentity = { memberId: '', generation: -1, assignor: '', isLeader: false }

/** A consumer's membership in its group. It starts at a poll, and again after the consumer has left. */
export class ConsumerGroupMember {
  readonly #client: KafkaClient
  readonly #settings: MemberSettings
  /** A separate connection, because JoinGroup waits for the other members. */
  readonly #connectionName: string
  readonly #owner: PartitionOwner
  readonly #events: ConsumerEvents
  readonly #steps: PollSteps
  /** Wakes a waiting `poll`, so that it runs a new step or throws a new error. */
  readonly #wakePoll: () => void
  /** Undefined before the first poll, and after the consumer has left. */
  #active: ActiveMembership | undefined
  /** The error that ended the membership for good. Every later poll throws it. */
  #fatalError: KafkaClientError | undefined
  /** An error that the next poll throws once, while the member keeps retrying in the background. */
  #retriableError: KafkaClientError | undefined

  constructor(
    client: KafkaClient,
    settings: MemberSettings,
    connectionName: string,
    owner: PartitionOwner,
    events: ConsumerEvents,
    wakePoll: () => void,
  ) {
    this.#client = client
    this.#settings = settings
    this.#connectionName = connectionName
    this.#owner = owner
    this.#events = events
    this.#steps = new PollSteps(wakePoll)
    this.#wakePoll = wakePoll
  }

  identity(): GroupMemberIdentity {
    return this.#active?.membership.identity() ?? noMember
  }

  /**
   * Called during `poll`: joins the group if necessary and runs the steps that a rebalance waits for. Throws the error that ended
   * the membership, and errors of the application's rebalance listener.
   */
  async advance(): Promise<void> {
    if (this.#fatalError !== undefined) throw this.#fatalError
    if (this.#active === undefined) this.#join()
    await this.#steps.run()
    const retriableError = this.#retriableError
    this.#retriableError = undefined
    if (retriableError !== undefined) throw retriableError
  }

  #join(): void {
    const options = { client: this.#client, settings: this.#settings, connectionName: this.#connectionName }
    const membership = this.#settings.protocol === 'consumer' ? new ConsumerMembership(options) : new ClassicMembership(options)
    const cancel = new Canceller()
    this.#active = { membership, cancel }
    const events = {
      signal: cancel.signal,
      joining: () => this.#events.emit?.({ type: 'joining' }),
      assigned: (partitions: readonly TopicPartition[]) => this.#steps.add(() => this.#owner.assigned(partitions)),
      revoke: (partitions: readonly TopicPartition[]) => this.#steps.add(() => this.#owner.revoked(partitions)),
      lose: (partitions: readonly TopicPartition[]) => this.#steps.add(() => this.#owner.lost(partitions)),
      onError: (error: KafkaClientError) => this.#events.trouble(error),
    }
    this.#runWithRetries(membership, events).catch((error: unknown) => {
      // The consumer has left, so the error only reports that cancellation.
      if (cancel.signal.aborted) return
      this.#fatalError =
        error instanceof KafkaClientError ? error : new KafkaClientError('UNKNOWN_SERVER_ERROR', {}, String(error), error)
      this.#wakePoll()
    })
  }

  /**
   * Runs the membership, and retries after an error that an operator can fix (`needsOperator`), such as a missing ACL. The retry keeps
   * the member id, so that the group does not wait for the old id to time out. Rejects with any other error, and when cancelled.
   */
  async #runWithRetries(membership: GroupMembership, events: MembershipEvents): Promise<void> {
    while (!events.signal.aborted) {
      // `run` takes part in all rebalances. It ends only with an error, or when it is cancelled.
      await membership.run(events).catch((error: unknown) => {
        const isRetriable = !events.signal.aborted && error instanceof KafkaClientError && needsOperator(error)
        if (!isRetriable) throw error
        this.#retriableError = error
        this.#wakePoll()
      })
      await pause(this.#client.env.timers, this.#client.settings.backoff.maxMs, events.signal)
      membership.rejoin()
    }
  }

  /** Triggers a rebalance, for example because the subscription has changed. */
  rejoin(): void {
    this.#active?.membership.rejoin()
  }

  /** Leaves the group. The next `advance` joins it again. */
  async leave(reason?: string): Promise<void> {
    const active = this.abandon()
    if (this.#fatalError === undefined) await active?.membership.leave(reason)
  }

  /** Stops without notifying the coordinator, like a crashed process. Returns the membership that was stopped. */
  abandon(): ActiveMembership | undefined {
    const active = this.#active
    this.#active = undefined
    this.#retriableError = undefined
    active?.cancel.abort()
    this.#steps.drop()
    // Close the connection, because a JoinGroup that is waiting on it would delay a subsequent LeaveGroup.
    this.#client.closeConnections(this.#connectionName)
    return active
  }
}

interface Step {
  readonly act: () => Promise<void>
  /** Lets the rebalance continue. */
  resolve(): void
}

/**
 * Queues the rebalance callbacks (assigned, revoked, lost) as steps for the next `poll`. Only then has the application processed its
 * previous records, so that their offsets can be committed.
 */
class PollSteps {
  readonly #wakePoll: () => void
  #steps: Step[] = []

  constructor(wakePoll: () => void) {
    this.#wakePoll = wakePoll
  }

  /** Adds a step. Resolves after a poll has run it, even if it has failed. Never settles if the step is dropped. */
  add(act: () => Promise<void>): Promise<void> {
    return new Promise(resolve => {
      this.#steps.push({ act, resolve })
      this.#wakePoll()
    })
  }

  async run(): Promise<void> {
    for (let step = this.#steps.shift(); step !== undefined; step = this.#steps.shift()) {
      try {
        await step.act()
        step.resolve()
      } catch (error) {
        // The rebalance continues, and the caller of `poll` gets the error of the rebalance listener.
        step.resolve()
        throw error
      }
    }
  }

  /** Removes all steps, because the membership has ended. */
  drop(): void {
    this.#steps = []
  }
}
