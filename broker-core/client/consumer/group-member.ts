import type { TopicPartition } from '../../kafka/model/ids.ts'
import { pause } from '../cancel.ts'
import { Canceller } from '../canceller.ts'
import { isCurable, KafkaClientError } from '../client-error.ts'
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

interface Present {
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
  readonly #wake: () => void
  #present: Present | undefined
  /** The error that ended the membership for good. */
  #failure: KafkaClientError | undefined
  /** A refusal that the next poll throws, while the member goes on asking. */
  #refusal: KafkaClientError | undefined

  constructor(
    client: KafkaClient,
    settings: MemberSettings,
    connectionName: string,
    owner: PartitionOwner,
    events: ConsumerEvents,
    wake: () => void,
  ) {
    this.#client = client
    this.#settings = settings
    this.#connectionName = connectionName
    this.#owner = owner
    this.#events = events
    this.#steps = new PollSteps(wake)
    this.#wake = wake
  }

  identity(): GroupMemberIdentity {
    return this.#present?.membership.identity() ?? noMember
  }

  /**
   * Called during `poll`: joins the group if necessary and runs the steps that a rebalance waits for. Throws the error that ended
   * the membership, and errors of listeners.
   */
  async advance(): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure
    if (this.#present === undefined) this.#join()
    await this.#steps.run()
    const refusal = this.#refusal
    this.#refusal = undefined
    if (refusal !== undefined) throw refusal
  }

  #join(): void {
    const wire = { client: this.#client, settings: this.#settings, connectionName: this.#connectionName }
    const membership = this.#settings.protocol === 'consumer' ? new ConsumerMembership(wire) : new ClassicMembership(wire)
    const cancel = new Canceller()
    this.#present = { membership, cancel }
    const events = {
      signal: cancel.signal,
      joining: () => this.#events.emit?.({ type: 'joining' }),
      assigned: (partitions: readonly TopicPartition[]) => this.#steps.add(() => this.#owner.assigned(partitions)),
      revoke: (partitions: readonly TopicPartition[]) => this.#steps.add(() => this.#owner.revoked(partitions)),
      lose: (partitions: readonly TopicPartition[]) => this.#steps.add(() => this.#owner.lost(partitions)),
      onError: (error: KafkaClientError) => this.#events.trouble(error),
    }
    this.#run(membership, events).catch((error: unknown) => {
      if (cancel.signal.aborted) return
      this.#failure =
        error instanceof KafkaClientError ? error : new KafkaClientError('UNKNOWN_SERVER_ERROR', {}, String(error), error)
      this.#wake()
    })
  }

  /** Asks again after a refusal that can be cured, with the same member id, so that the group does not wait for the old one. */
  async #run(membership: GroupMembership, events: MembershipEvents): Promise<void> {
    while (!events.signal.aborted) {
      await membership.run(events).catch((error: unknown) => {
        if (events.signal.aborted || !(error instanceof KafkaClientError) || !isCurable(error)) throw error
        this.#refusal = error
        this.#wake()
      })
      await pause(this.#client.env.timers, this.#client.settings.backoff.maxMs, events.signal)
      membership.rejoin()
    }
  }

  rejoin(): void {
    this.#present?.membership.rejoin()
  }

  /** Leaves the group. The next `advance` joins it again. */
  async leave(reason?: string): Promise<void> {
    const present = this.abandon()
    if (this.#failure === undefined) await present?.membership.leave(reason)
  }

  /** Stops without a word to the group, like a crashed process. */
  abandon(): Present | undefined {
    const present = this.#present
    this.#present = undefined
    this.#refusal = undefined
    present?.cancel.abort()
    this.#steps.drop()
    // A waiting JoinGroup would delay the request to leave.
    this.#client.closeConnections(this.#connectionName)
    return present
  }
}

interface Step {
  readonly act: () => Promise<void>
  resolve(): void
  reject(reason: unknown): void
}

/**
 * The steps of a rebalance, which run during `poll`. Only then has the program processed its previous records, so that their
 * offsets can be committed.
 */
class PollSteps {
  readonly #wake: () => void
  #steps: Step[] = []

  constructor(wake: () => void) {
    this.#wake = wake
  }

  /** Adds a step. Resolves after a poll has run it. */
  add(act: () => Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#steps.push({ act, resolve, reject })
      this.#wake()
    })
  }

  async run(): Promise<void> {
    for (let step = this.#steps.shift(); step !== undefined; step = this.#steps.shift()) {
      try {
        await step.act()
        step.resolve()
      } catch (error) {
        // The rebalance continues, and the caller of `poll` gets the listener's error.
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
