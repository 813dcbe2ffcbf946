// The consumer lab runs a real consumer group, in which the user adds, slows down, pauses, stops and kills members to watch it rebalance.
// The UI shows each member as a card with a number (1, 2, …), and a list of events. It is updated with the result of `LabGroup.next`.
import type { z } from 'zod'
import type { AssignorName } from '../../../../broker-core/client/consumer/assignors.ts'
import { deserializers } from '../../../../broker-core/client/node/index.ts'
import type { ConsumerProperties } from '../../../../broker-core/client/properties/consumer-properties.ts'
import { FailureError } from '../../../contract/failure.ts'
import type { consumerLabSettings, consumerLabAction } from '../../../contract/calls/labs.ts'
import { labMembersMax } from '../../../contract/limits.ts'
import type {
  ConsumerLabEvent,
  ConsumerLabItem,
  TimedConsumerLabEvent,
  LabMemberState,
  LabMemberView,
} from '../../../contract/views/lab-consumer.ts'
import { ConsumerApplication, type ApplicationEvents } from './consumer-application.ts'
import { PartitionOwners, DebouncedCount, ProcessedRecords } from './group-tracking.ts'

/** The state of one member, from its start until its card disappears from the UI. */
class LabMember {
  readonly number: number
  /** The consumer with its poll loop. */
  program: ConsumerApplication
  state: LabMemberState = 'joining'
  partitions: readonly number[] = []
  /** The number of records that the member has processed. */
  processed = 0
  #generation = -1
  /** When the member was paused, killed or stopped without leaving the group; null otherwise. */
  quietSinceMs: number | null = null

  constructor(number: number, program: ConsumerApplication) {
    this.number = number
    this.program = program
  }

  view(limits: GroupLimits): LabMemberView {
    const { number: member, state, partitions, processed, quietSinceMs } = this
    if (state === 'running') this.#generation = this.program.identity().generation
    const limitMs = state === 'paused' ? limits.pollMs : limits.sessionMs
    return {
      member,
      state,
      partitions,
      processed,
      generation: this.#generation,
      isSlow: this.program.isSlow,
      // When the group will remove the member, unless it returns.
      givenUpAtMs: quietSinceMs === null ? null : quietSinceMs + limitMs,
    }
  }
}

export interface GroupLimits {
  /** `session.timeout.ms`: the group removes a member after this long without a heartbeat. */
  readonly sessionMs: number
  /** `max.poll.interval.ms` */
  readonly pollMs: number
}

/**
 * The number of the next member: the lowest that was never used, otherwise the one that has been free for longest. This way a new
 * member is rarely mistaken for one that is gone. `freed` has the numbers of removed members, oldest first. Undefined if all are taken.
 */
export function nextNumber(taken: ReadonlySet<number>, freed: readonly number[], max: number): number | undefined {
  for (let number = 1; number <= max; number += 1) if (!taken.has(number) && !freed.includes(number)) return number
  return freed.find(number => !taken.has(number))
}

export type ConsumerLabSettings = z.output<typeof consumerLabSettings>
export type ConsumerLabAction = z.output<typeof consumerLabAction>

/** The number of events buffered for the next UI update. Beyond it, the oldest are dropped. */
const eventsMax = 200
const debounceMs = 1_000

/** A killed member, or a stopped static one. It has sent no request to leave, so the coordinator lists it until its session expires. */
interface Ghost {
  readonly member: LabMember
  readonly memberId: string
  readonly sinceMs: number
}

interface LabGroupOptions {
  readonly settings: ConsumerLabSettings
  readonly limits: GroupLimits
  readonly bootstrap: string
  readonly topic: string
  readonly groupId: string
  /** Milliseconds since the run began. */
  readonly nowMs: () => number
}

/** The members of one consumer group, what the user does to them, and what happens as a result. */
export class LabGroup {
  readonly #options: LabGroupOptions
  readonly #members = new Map<number, LabMember>()
  readonly #owners: PartitionOwners
  readonly #processedByPartition: readonly ProcessedRecords[]
  /** The totals of records that were processed twice, and that were skipped. Debouncing turns a burst of them into one event. */
  readonly #repeatedCount = new DebouncedCount(debounceMs)
  readonly #missedCount = new DebouncedCount(debounceMs)
  #freedNumbers: readonly number[] = []
  #ghosts: readonly Ghost[] = []
  #pendingEvents: TimedConsumerLabEvent[] = []
  #failure: unknown

  constructor(options: LabGroupOptions) {
    this.#options = options
    this.#owners = new PartitionOwners(options.settings.partitions)
    this.#processedByPartition = Array.from({ length: options.settings.partitions }, () => new ProcessedRecords())
    for (let count = 0; count < options.settings.members; count += 1) this.#addMember()
  }

  async act(action: ConsumerLabAction): Promise<void> {
    if (action.kind === 'add') return this.#addMember()
    const member = this.#members.get(action.member)
    // The member may be gone by the time the user clicks on its card.
    if (member === undefined) return
    if (action.kind === 'start') return this.#restart(member)
    if (member.state === 'killed' || member.state === 'stopped' || member.state === 'stopping') return
    if (action.kind === 'kill') this.#kill(member)
    else if (action.kind === 'stop') await this.#stop(member)
    else if (action.kind === 'pause' || action.kind === 'resume') this.#setPaused(member, action.kind === 'pause')
    else {
      member.program.isSlow = action.kind === 'slow'
      this.#emit({ kind: action.kind === 'slow' ? 'slowed' : 'hastened', member: member.number })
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
    this.#members.set(number, new LabMember(number, this.#startApplication(number)))
  }

  #startApplication(number: number): ConsumerApplication {
    const { settings, topic } = this.#options
    return new ConsumerApplication(
      { topic, commit: settings.commit, properties: memberProperties(number, this.#options) },
      this.#createApplicationListener(number),
    )
  }

  #createApplicationListener(number: number): ApplicationEvents {
    const { nowMs, limits } = this.#options
    const findMember = () => this.#members.get(number)
    return {
      assigned: partitions => this.#onAssigned(number, partitions),
      gaveUp: partitions => {
        this.#owners.giveUp(number, partitions, nowMs())
        const member = findMember()
        if (member !== undefined) member.partitions = member.partitions.filter(one => !partitions.includes(one))
      },
      processed: (partition, record) => {
        this.#processedByPartition[partition]?.take(record)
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
      // At the start all members join at once, which the event about the first assignment already covers.
      if (this.#owners.hasBegun) this.#emit({ kind: 'joined', member: number })
    }
    member.partitions = partitions
    this.#owners.take(number, partitions, this.#options.nowMs())
    // The group gave these partitions to this member, so ghosts no longer have them.
    for (const { member: ghost } of this.#ghosts)
      if (ghost !== member) ghost.partitions = ghost.partitions.filter(one => !partitions.includes(one))
  }

  #setPaused(member: LabMember, isPaused: boolean): void {
    if (member.state !== (isPaused ? 'running' : 'paused')) return
    member.state = isPaused ? 'paused' : 'running'
    member.quietSinceMs = isPaused ? this.#options.nowMs() : null
    if (isPaused) member.program.pause()
    else member.program.resume()
    if (isPaused) this.#emit({ kind: 'paused', member: member.number, limitMs: this.#options.limits.pollMs })
    else this.#emit({ kind: 'resumed', member: member.number })
  }

  #kill(member: LabMember): void {
    const { memberId } = member.program.identity()
    member.program.kill()
    this.#turnIntoGhost(member, 'killed', memberId)
    this.#emit({ kind: 'killed', member: member.number, limitMs: this.#options.limits.sessionMs })
  }

  async #stop(member: LabMember): Promise<void> {
    member.state = 'stopping'
    member.quietSinceMs = null
    const { partitions } = member
    const { memberId } = member.program.identity()
    await member.program.stop()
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
  #turnIntoGhost(member: LabMember, state: 'killed' | 'stopped', memberId: string): void {
    const sinceMs = this.#options.nowMs()
    member.state = state
    member.quietSinceMs = sinceMs
    this.#owners.giveUp(member.number, member.partitions, sinceMs)
    this.#ghosts = [...this.#ghosts, { member, memberId, sinceMs }]
  }

  #restart(member: LabMember): void {
    if (member.state !== 'killed' && member.state !== 'stopped') return
    const restarted = new LabMember(member.number, this.#startApplication(member.number))
    restarted.processed = member.processed
    this.#members.set(member.number, restarted)
    // The group recognises a static member as the one it is waiting for.
    if (this.#options.settings.isStatic) this.#ghosts = this.#ghosts.filter(ghost => ghost.member !== member)
    this.#emit({ kind: 'returned', member: member.number })
  }

  #remove(member: LabMember): void {
    if (this.#members.get(member.number) !== member) return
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
    const partitions = this.#processedByPartition.map(({ position, repeated, missed }, partition) => ({
      repeated,
      missed,
      lag: Math.max(0, (produced[partition] ?? 0) - position),
    }))
    this.#emitOutcomes(members, partitions, atMs)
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

  /** Emits the events for a finished rebalance, and for records that were processed twice or skipped. */
  #emitOutcomes(members: readonly LabMember[], partitions: ConsumerLabItem['partitions'], atMs: number): void {
    const isJoining = members.some(({ state }) => state === 'joining')
    const running = members.filter(({ state }) => state === 'running').map(({ number }) => number)
    const finishedRebalance = isJoining ? undefined : this.#owners.settled(running, atMs)
    if (finishedRebalance !== undefined) this.#emit({ kind: 'shared', ...finishedRebalance })
    const sum = (field: 'repeated' | 'missed') => partitions.reduce((total, partition) => total + partition[field], 0)
    // `changed` returns the difference from the last reported total, once the total is stable.
    const repeated = this.#repeatedCount.changed(sum('repeated'), atMs)
    if (repeated > 0) this.#emit({ kind: 'repeated', records: repeated })
    const missed = this.#missedCount.changed(sum('missed'), atMs)
    if (missed > 0) this.#emit({ kind: 'missed', records: missed })
    // The total falls when a member processes skipped records after all.
    if (missed < 0) this.#emit({ kind: 'late', records: -missed })
  }

  /** Kills every member, so that nothing keeps running. */
  end(): void {
    for (const { program } of this.#members.values()) program.kill()
  }
}

/** Small, so that a slow member polls again in time to stay in its group. */
const recordsPerPoll = 10

/** Kafka's defaults, except where they would keep the user waiting. */
function memberProperties(number: number, options: LabGroupOptions): ConsumerProperties<string, string> {
  const { settings, limits, groupId, bootstrap } = options
  const isClassic = settings.protocol === 'classic'
  return {
    'bootstrap.servers': bootstrap,
    'client.id': `m${number}`,
    'group.id': groupId,
    'group.protocol': settings.protocol,
    'group.instance.id': settings.isStatic ? `m${number}` : null,
    'key.deserializer': deserializers.string,
    'value.deserializer': deserializers.string,
    'auto.offset.reset': 'earliest',
    'max.poll.records': recordsPerPoll,
    'max.poll.interval.ms': limits.pollMs,
    'session.timeout.ms': limits.sessionMs,
    'heartbeat.interval.ms': 500,
    ...(isClassic
      ? { 'partition.assignment.strategy': settings.assignor as AssignorName }
      : { 'group.remote.assignor': settings.assignor }),
  }
}
