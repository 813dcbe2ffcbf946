// The consumer lab runs a real consumer group, in which the user adds, slows down, pauses, stops and kills members to watch it rebalance.
// The UI shows each member as a card with a number (1, 2, …), and a list of events. It is updated with the result of `LabGroup.next`.
import type { z } from 'zod'
import { FailureError } from '../../../contract/failure.ts'
import type { consumerLabSettings, consumerLabAction } from '../../../contract/calls/labs.ts'
import { labMembersMax } from '../../../contract/limits.ts'
import type { ConsumerLabEvent, ConsumerLabItem, TimedConsumerLabEvent } from '../../../contract/views/lab-consumer.ts'
import { ConsumerApplication, type ApplicationEvents } from './consumer-application.ts'
import { PartitionOwners } from './group-tracking.ts'
import { createMemberProperties, ConsumerLabMember, type LabMemberOptions } from './lab-member.ts'
import { ProcessingTotals } from './processing-totals.ts'

export interface GroupLimits {
  /** `session.timeout.ms`: the group removes a member after this long without a heartbeat. */
  readonly sessionMs: number
  /** `max.poll.interval.ms` */
  readonly pollMs: number
}

export type ConsumerLabSettings = z.output<typeof consumerLabSettings>
export type ConsumerLabAction = z.output<typeof consumerLabAction>

/** The number of events buffered for the next UI update. Beyond it, the oldest are dropped. */
const eventsMax = 200

/** A killed member, or a stopped static member. It has not left the group, so the coordinator lists it until its session expires. */
interface Ghost {
  readonly member: ConsumerLabMember
  readonly memberId: string
  readonly sinceMs: number
}

interface LabGroupOptions extends LabMemberOptions {
  readonly topic: string
  /** Milliseconds since the run began. */
  readonly nowMs: () => number
}

/** The members of one consumer group, what the user does to them, and what happens as a result. */
export class LabGroup {
  readonly #options: LabGroupOptions
  readonly #members = new Map<number, ConsumerLabMember>()
  /** Which member is actually consuming each partition. */
  readonly #owners: PartitionOwners
  readonly #totals: ProcessingTotals
  /** The numbers of removed members, oldest first. */
  #freedNumbers: readonly number[] = []
  #ghosts: readonly Ghost[] = []
  #pendingEvents: TimedConsumerLabEvent[] = []
  /** The first error of any member. It ends the lab. */
  #failure: unknown

  constructor(options: LabGroupOptions) {
    this.#options = options
    this.#owners = new PartitionOwners(options.settings.partitions)
    this.#totals = new ProcessingTotals(options.settings.partitions)
    for (let count = 0; count < options.settings.members; count += 1) this.#addMember()
  }

  async act(action: ConsumerLabAction): Promise<void> {
    if (action.kind === 'add') return this.#addMember()
    const member = this.#members.get(action.member)
    // The member may be gone by the time the user clicks on its card.
    if (member === undefined) return
    if (action.kind === 'start') return this.#restart(member)
    if (member.isDown || member.state === 'stopping') return
    switch (action.kind) {
      case 'kill':
        return this.#kill(member)
      case 'stop':
        return await this.#stop(member)
      case 'pause':
        return this.#pause(member)
      case 'resume':
        return this.#resume(member)
      case 'slow':
        member.application.isSlow = true
        return this.#emit({ kind: 'slowed', member: member.number })
      case 'fast':
        member.application.isSlow = false
        return this.#emit({ kind: 'hastened', member: member.number })
    }
  }

  #emit(event: ConsumerLabEvent): void {
    this.#pendingEvents.push({ atMs: this.#options.nowMs(), ...event })
    if (this.#pendingEvents.length > eventsMax) this.#pendingEvents.shift()
  }

  #addMember(): void {
    const number = nextNumber(new Set(this.#members.keys()), this.#freedNumbers, labMembersMax)
    if (number === undefined)
      throw new FailureError({ code: 'BAD_INPUT', message: `The lab is limited to ${labMembersMax} members.` })
    this.#freedNumbers = this.#freedNumbers.filter(one => one !== number)
    this.#members.set(number, new ConsumerLabMember(number, this.#startApplication(number)))
  }

  #startApplication(number: number): ConsumerApplication {
    const { settings, topic } = this.#options
    return new ConsumerApplication(
      { topic, commit: settings.commit, properties: createMemberProperties(number, this.#options) },
      this.#createApplicationListener(number),
    )
  }

  #createApplicationListener(number: number): ApplicationEvents {
    const { nowMs, limits } = this.#options
    const findMember = () => this.#members.get(number)
    return {
      assigned: partitions => this.#onAssigned(number, partitions),
      // The partitions were revoked or lost.
      gaveUp: partitions => {
        this.#owners.giveUp(number, partitions, nowMs())
        findMember()?.removePartitions(partitions)
      },
      processed: (partition, recordNumber) => {
        this.#totals.noteProcessed(partition, recordNumber)
        const member = findMember()
        if (member !== undefined) member.processed += 1
      },
      absent: () => {
        // The member has exceeded `max.poll.interval.ms` and left the group. Its partitions are free now, although the application only
        // learns of that at its next poll.
        this.#owners.giveUp(number, findMember()?.partitions ?? [], nowMs())
        if (findMember()?.state === 'paused') this.#emit({ kind: 'absent', member: number, limitMs: limits.pollMs })
      },
      commitRefused: () => this.#emit({ kind: 'commitRefused', member: number }),
      failed: error => {
        this.#failure ??= error
      },
    }
  }

  #onAssigned(number: number, partitions: readonly number[]): void {
    const member = this.#members.get(number)
    if (member === undefined) return
    if (member.state === 'joining') {
      member.state = 'running'
      // At the start all members join at once, and the event about the first assignment already covers that.
      if (this.#owners.hasBegun) this.#emit({ kind: 'joined', member: number })
    }
    member.partitions = partitions
    this.#owners.take(number, partitions, this.#options.nowMs())
    // The group gave these partitions to this member, so ghosts no longer have them.
    for (const { member: ghost } of this.#ghosts) if (ghost !== member) ghost.removePartitions(partitions)
  }

  #pause(member: ConsumerLabMember): void {
    if (member.state !== 'running') return
    member.state = 'paused'
    member.quietSinceMs = this.#options.nowMs()
    member.application.pause()
    this.#emit({ kind: 'paused', member: member.number, limitMs: this.#options.limits.pollMs })
  }

  #resume(member: ConsumerLabMember): void {
    if (member.state !== 'paused') return
    member.state = 'running'
    member.quietSinceMs = null
    member.application.resume()
    this.#emit({ kind: 'resumed', member: member.number })
  }

  #kill(member: ConsumerLabMember): void {
    const { memberId } = member.application.identity()
    member.application.kill()
    this.#turnIntoGhost(member, 'killed', memberId)
    this.#emit({ kind: 'killed', member: member.number, limitMs: this.#options.limits.sessionMs })
  }

  async #stop(member: ConsumerLabMember): Promise<void> {
    member.state = 'stopping'
    member.quietSinceMs = null
    const { partitions } = member
    const { memberId } = member.application.identity()
    await member.application.stop()
    if (this.#options.settings.isStatic) {
      // A static member does not leave the group, which keeps its partitions for it. Stopping has cleared them here, so restore them.
      member.partitions = partitions
      this.#turnIntoGhost(member, 'stopped', memberId)
      this.#emit({ kind: 'stoppedForNow', member: member.number, limitMs: this.#options.limits.sessionMs })
    } else {
      this.#remove(member)
      this.#emit({ kind: 'left', member: member.number })
    }
  }

  /** The member's card keeps its partitions, because the group still assigns them to it. But `#owners` counts them as unconsumed. */
  #turnIntoGhost(member: ConsumerLabMember, state: 'killed' | 'stopped', memberId: string): void {
    const sinceMs = this.#options.nowMs()
    member.state = state
    member.quietSinceMs = sinceMs
    this.#owners.giveUp(member.number, member.partitions, sinceMs)
    this.#ghosts = [...this.#ghosts, { member, memberId, sinceMs }]
  }

  #restart(member: ConsumerLabMember): void {
    if (!member.isDown) return
    const restarted = new ConsumerLabMember(member.number, this.#startApplication(member.number))
    restarted.processed = member.processed
    this.#members.set(member.number, restarted)
    // A static member takes the place of its ghost. A dynamic member gets a new member id, so its ghost remains until the session expires.
    if (this.#options.settings.isStatic) this.#ghosts = this.#ghosts.filter(ghost => ghost.member !== member)
    this.#emit({ kind: 'returned', member: member.number })
  }

  #remove(member: ConsumerLabMember): void {
    const wasRestarted = this.#members.get(member.number) !== member
    // After a restart, the number and the card belong to the new member.
    if (wasRestarted) return
    this.#members.delete(member.number)
    this.#freedNumbers = [...this.#freedNumbers, member.number]
  }

  get hasGhosts(): boolean {
    return this.#ghosts.length > 0
  }

  /** Takes the member ids that the coordinator still lists, and removes the ghosts that are no longer among them. */
  learnMembers(memberIds: ReadonlySet<string>): void {
    const nowMs = this.#options.nowMs()
    for (const { member, sinceMs } of this.#ghosts.filter(ghost => !memberIds.has(ghost.memberId))) {
      this.#remove(member)
      this.#emit({ kind: 'noticed', member: member.number, afterMs: nowMs - sinceMs })
    }
    this.#ghosts = this.#ghosts.filter(ghost => memberIds.has(ghost.memberId))
  }

  /** Returns the next update for the UI. `produced` is the number of records in each partition. Throws the error of a failed member. */
  next(produced: readonly number[]): ConsumerLabItem {
    if (this.#failure !== undefined) throw this.#failure
    const atMs = this.#options.nowMs()
    const members = [...this.#members.values()].sort((a, b) => a.number - b.number)
    const partitions = this.#totals.listPartitions(produced)
    this.#emitIfRebalanceFinished(members, atMs)
    for (const event of this.#totals.takeEvents(atMs)) this.#emit(event)
    const news = this.#pendingEvents
    this.#pendingEvents = []
    return {
      atMs,
      members: members.map(one => one.view(this.#options.limits)),
      partitions,
      changes: this.#owners.takeChanges(),
      news,
    }
  }

  #emitIfRebalanceFinished(members: readonly ConsumerLabMember[], atMs: number): void {
    if (members.some(({ state }) => state === 'joining')) return
    const running = members.filter(({ state }) => state === 'running').map(({ number }) => number)
    // `settled` returns the effects of a rebalance once, when the partitions have stopped moving. The event for that is called `shared`.
    const effects = this.#owners.settled(running, atMs)
    if (effects !== undefined) this.#emit({ kind: 'shared', ...effects })
  }

  /** Kills every member, so that nothing keeps running. */
  end(): void {
    for (const { application } of this.#members.values()) application.kill()
  }
}

/**
 * The number of the next member: the lowest that was never used, otherwise the one that has been free for longest. This way a new
 * member is rarely mistaken for one that is gone. `freed` has the numbers of removed members, oldest first. Undefined if all are taken.
 */
export function nextNumber(taken: ReadonlySet<number>, freed: readonly number[], max: number): number | undefined {
  for (let number = 1; number <= max; number += 1) if (!taken.has(number) && !freed.includes(number)) return number
  return freed.find(number => !taken.has(number))
}
