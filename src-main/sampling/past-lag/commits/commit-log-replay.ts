// Replays consecutive chunks of `__consumer_offsets`, and decides what they prove about a group's committed offsets.
// Compaction removes a record only if its key has a later one, and then removes all earlier records of that key too.
import { zeroUuid } from '../../../../broker-core/kafka/base/bytes/uuid.ts'
import { comparePartitions, partitionName, type TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import type { CommitPeriod, PastGroupEvent, TimeRange } from '../../../contract/views/past-lag.ts'
import { plural } from '../../../shared/text/numbers.ts'
import { subtractPeriods } from '../periods.ts'
import { listCommitActivity } from './commit-activity.ts'
import type { ChunkEntry, CommitChunk, CommitEntry } from './commit-log-chunk.ts'
import { type DeletedOffset, toDeletionKey } from './deleted-offsets.ts'
import type { PartitionPast, PastOffset } from './group-past.ts'
import { MemberChanges, type MemberNames } from './member-changes.ts'
import { PastResets } from './past-resets.ts'

export interface ReplayContext extends TimeRange {
  /** The group's state, from before the end of the log was looked up. */
  readonly committed: readonly (TopicPartition & { readonly offset: number })[]
  readonly members: MemberNames | undefined
  /** Null for a deleted topic. Topics without an entry are left out. */
  readonly topicIds: ReadonlyMap<string, string | null>
  /** By `toDeletionKey`, whether the topic has outlived a deletion of its offsets. */
  readonly survivals: ReadonlyMap<string, boolean>
  /** What precedes the chunks. */
  readonly earlierRecords: 'none' | 'deleted' | 'unread'
  /** The chunks have all of the group's records from this time on. */
  readonly readSinceMs: number
  readonly reachesEnd: boolean
}

/** `untraceable`: the offset has no topic id and was deleted later, which also happens when its topic is deleted. */
type UnknownCause = 'unread' | 'compacted' | 'contradicted' | 'deleted' | 'recreated' | 'untraceable'

export interface UnknownPeriod extends TimeRange {
  readonly cause: UnknownCause
  readonly topic: string
}

export interface ReplayedPast {
  readonly partitions: readonly PartitionPast[]
  readonly events: readonly PastGroupEvent[]
  readonly activity: readonly CommitPeriod[]
  readonly unknown: readonly UnknownPeriod[]
  readonly deleted: readonly DeletedOffset[]
  /** More of the log might name or count the members of an event. */
  readonly lacksMembers: boolean
}

interface Step {
  readonly atMs: number
  offset: PastOffset
  cause?: UnknownCause
  isReset?: true
  repeatedAtMs?: number[]
}

interface PartitionState extends TopicPartition {
  readonly steps: Step[]
  readonly holesBeforeFirst: number
  last: CommitEntry
  holesBeforeLast: number
  lastReadNumber: number
  commitCount: number
  /** The steps since the last tombstone whose commits have no topic id. */
  stepsWithoutId: Step[]
}

/** The default of `transaction.max.timeout.ms`. */
const transactionMaxMs = 900_000
const beginningMs = Number.NEGATIVE_INFINITY
const unknownFrom = (atMs: number, cause: UnknownCause): Step => ({ atMs, offset: 'unknown', cause })

export async function replayChunks(
  chunks: readonly CommitChunk[],
  context: ReplayContext,
  yieldToEventLoop: () => Promise<void>,
): Promise<ReplayedPast> {
  const replay = new Replay(context)
  for (const chunk of chunks) {
    replay.add(chunk)
    await yieldToEventLoop()
  }
  const { members } = replay
  if (context.reachesEnd && context.members !== undefined) members.countBackFrom(context.members)
  const partitions: PartitionPast[] = []
  const unknown: UnknownPeriod[] = []
  const allSteps: Step[][] = []
  const resets = new PastResets(members.changes)
  for (const { topic, partition, steps } of replay.finish()) {
    resets.addPartition(steps)
    allSteps.push(steps)
    partitions.push({ topic, partition, steps: clipSteps(steps, context) })
    for (const period of listUnknownPeriods(topic, steps, context)) unknown.push(period)
    await yieldToEventLoop()
  }
  const isInRange = ({ atMs }: { readonly atMs: number }) => context.fromMs <= atMs && atMs <= context.toMs
  const changes = members.changes.filter(isInRange)
  const events = [
    ...changes.flatMap(it => members.describe(it)),
    ...[...replay.tombstoneCountsByTime].map(describeDeletion).filter(isInRange),
    ...resets.describe().filter(isInRange),
  ]
  return {
    partitions: partitions.sort(comparePartitions),
    events: events.sort((a, b) => a.atMs - b.atMs),
    activity: listCommitActivity(
      allSteps,
      subtractPeriods([{ fromMs: Math.max(context.fromMs, context.readSinceMs), toMs: context.toMs }], replay.holes),
    ),
    unknown,
    deleted: replay.deleted,
    lacksMembers: changes.some(it => it.count === undefined || it.joined.size + it.left.size === 0),
  }
}

function clipSteps(steps: readonly Step[], { fromMs, toMs }: TimeRange): Step[] {
  const shown = steps.filter((step, index) => step.atMs <= toMs && (steps[index + 1]?.atMs ?? Infinity) > fromMs)
  // The offset that was valid at the start keeps its time, if it has one.
  if (shown[0]?.atMs === beginningMs) shown[0] = { ...shown[0], atMs: fromMs }
  return shown
}

function* listUnknownPeriods(topic: string, steps: readonly Step[], range: TimeRange): Generator<UnknownPeriod> {
  for (const [index, { atMs, cause }] of steps.entries()) {
    const fromMs = Math.max(atMs, range.fromMs)
    const endMs = Math.min(steps[index + 1]?.atMs ?? Infinity, range.toMs + 1)
    if (cause !== undefined && fromMs < endMs) yield { cause, topic, fromMs, toMs: endMs - 1 }
  }
}

class Replay {
  readonly members: MemberChanges
  readonly deleted: DeletedOffset[] = []
  readonly holes: TimeRange[] = []
  readonly tombstoneCountsByTime = new Map<number, number>()
  readonly #context: ReplayContext
  readonly #partitions = new Map<string, PartitionState>()
  readonly #producersWithMarker = new Set<number>()
  readonly #openTransactions = new Map<number, readonly (CommitEntry & { readonly readNumber: number })[]>()
  #readNumber = 0
  #firstMs = Number.POSITIVE_INFINITY
  /** The index of the last hole that each read has found. */
  readonly #lastHoleByRead = new Map<number, number>()
  #previousChunk: CommitChunk | undefined
  /** A key has appeared twice since the last hole, so compaction has not come this far. */
  #isPastCompaction = false
  /** Transactional commits are replayed later than their position in the log. */
  #isInLogOrder = true
  /** From this time on, every commit that took effect is in the chunks, unless it was compacted. */
  #completeSinceMs: number

  constructor(context: ReplayContext) {
    this.#context = context
    this.#completeSinceMs = context.readSinceMs
    this.members = new MemberChanges(context.members ?? new Map(), { startsEmpty: context.earlierRecords === 'none' })
  }

  add(chunk: CommitChunk): void {
    this.#readNumber = chunk.readNumber
    this.#isInLogOrder &&= chunk.ownProducerIds.size === 0
    this.#firstMs = Math.min(this.#firstMs, chunk.firstMs)
    for (const entry of chunk.entries) {
      if (entry.kind === 'commit') this.#addCommit(entry, chunk.readNumber)
      else if (entry.kind === 'marker') this.#addMarker(entry)
      else if (entry.kind === 'hole') this.#addHole(entry)
      else this.members.add(entry)
    }
    for (const [producerId, commits] of chunk.openTransactions)
      this.#openTransactions.set(producerId, [
        ...(this.#openTransactions.get(producerId) ?? []),
        ...commits.map(it => ({ ...it, readNumber: chunk.readNumber })),
      ])
    this.#previousChunk = chunk
  }

  *finish(): Generator<TopicPartition & { readonly steps: Step[] }> {
    const { committed, reachesEnd } = this.#context
    const currentByName = new Map(committed.map(it => [partitionName(it.topic, it.partition), it]))
    for (const [name, state] of this.#partitions) {
      const { steps, last } = state
      const current = currentByName.get(name)?.offset ?? 'none'
      const isNewestCommit = reachesEnd && last.offset === current
      if (!isNewestCommit) this.#crossHoles(state, current)
      // Compaction has passed the first commit, so there is no earlier one to be found.
      if (steps[0]?.cause === 'unread' && this.holes.length > state.holesBeforeFirst) steps[0].cause = 'compacted'
      const { offset, isReset } = steps.at(-1) as Step
      const lacksCurrentCommit = reachesEnd && !isReset && typeof offset === 'number' && current !== 'none' && offset < current
      if (lacksCurrentCommit) pushStep(steps, unknownFrom(last.atMs + 1, 'contradicted'))
      yield state
    }
    for (const [name, { topic, partition, offset }] of currentByName) {
      if (this.#partitions.has(name)) continue
      const steps = this.#listInitialSteps()
      // A key's newest commit is never compacted, so it must precede the chunks.
      if (reachesEnd && this.#context.earlierRecords === 'none')
        steps.splice(0, steps.length, unknownFrom(beginningMs, 'contradicted'))
      else if (reachesEnd) pushStep(steps, { atMs: this.#completeSinceMs, offset })
      yield { topic, partition, steps }
    }
  }

  #addHole({ fromMs, atMs }: Extract<ChunkEntry, { kind: 'hole' }>): void {
    this.holes.push({ fromMs: Math.max(fromMs, this.#previousChunk?.lastMs ?? beginningMs), toMs: atMs })
    this.#lastHoleByRead.set(this.#readNumber, this.holes.length - 1)
    this.#isPastCompaction = false
    // The markers of transactions that an earlier read found open may be gone by now.
    for (const [producerId, commits] of this.#openTransactions) {
      if (commits.every(it => it.readNumber >= this.#readNumber)) continue
      this.#openTransactions.delete(producerId)
      this.#completeSinceMs = Number.POSITIVE_INFINITY
    }
    this.members.addHole()
  }

  #addMarker({ producerId, atMs, isCommit }: Extract<ChunkEntry, { kind: 'marker' }>): void {
    const commits = this.#openTransactions.get(producerId)
    const mayPrecedeChunks = !this.#producersWithMarker.has(producerId) && atMs - this.#firstMs <= transactionMaxMs
    this.#openTransactions.delete(producerId)
    this.#producersWithMarker.add(producerId)
    if (!isCommit) return
    if (mayPrecedeChunks) this.#completeSinceMs = Math.max(this.#completeSinceMs, atMs)
    for (const commit of commits ?? []) this.#addCommit({ ...commit, atMs }, commit.readNumber)
  }

  #addCommit(commit: CommitEntry, readNumber: number): void {
    const { key, offset, atMs } = commit
    const topicId = this.#context.topicIds.get(key.topic)
    if (topicId === undefined) return
    const state = this.#partitions.get(key.name) ?? this.#addPartition(commit)
    // As in the coordinator, a transaction does not overwrite an offset that was written after its own.
    if (commit.logOffset < state.last.logOffset) return
    this.#crossHoles(state, offset)
    const isRepeatedKey = state.commitCount > 0 && state.holesBeforeLast === this.holes.length
    this.#isPastCompaction ||= isRepeatedKey && !this.#hasNewerHole(0, state.lastReadNumber)
    state.last = commit
    state.holesBeforeLast = this.holes.length
    state.lastReadNumber = readNumber
    state.commitCount++

    const hasIds = key.topicId !== zeroUuid && topicId !== zeroUuid
    if (offset === 'none') {
      if (commit.isTombstone) this.#addTombstone(state, atMs)
      pushStep(state.steps, { atMs, offset })
    } else if (topicId === null) pushStep(state.steps, unknownFrom(atMs, 'deleted'))
    else if (hasIds && key.topicId !== topicId) pushStep(state.steps, unknownFrom(atMs, 'recreated'))
    else {
      const previous = state.steps.at(-1)
      const step = pushStep(state.steps, { atMs, offset })
      if (step === previous) (step.repeatedAtMs ??= []).push(atMs)
      if (!hasIds) state.stepsWithoutId.push(step)
    }
  }

  #addTombstone({ topic, partition, stepsWithoutId }: PartitionState, atMs: number): void {
    this.tombstoneCountsByTime.set(atMs, (this.tombstoneCountsByTime.get(atMs) ?? 0) + 1)
    const steps = stepsWithoutId.splice(0)
    const offset = steps.at(-1)?.offset
    if (typeof offset === 'number') {
      const deleted = { topic, partition, offset, atMs }
      this.deleted.push(deleted)
      if (this.#context.survivals.get(toDeletionKey(deleted))) return
    }
    for (const step of steps) Object.assign(step, unknownFrom(step.atMs, 'untraceable'))
  }

  #addPartition(commit: CommitEntry): PartitionState {
    const { name, topic, partition } = commit.key
    const state = {
      topic,
      partition,
      steps: this.#listInitialSteps(),
      holesBeforeFirst: this.holes.length,
      last: commit,
      holesBeforeLast: this.holes.length,
      lastReadNumber: this.#readNumber,
      commitCount: 0,
      stepsWithoutId: [],
    }
    this.#partitions.set(name, state)
    return state
  }

  /** What is known about a partition that has had no record so far. */
  #listInitialSteps(): Step[] {
    const { earlierRecords } = this.#context
    if (earlierRecords !== 'none') return [unknownFrom(beginningMs, earlierRecords === 'unread' ? 'unread' : 'compacted')]
    const lastHole = this.holes.at(-1)
    if (lastHole === undefined) return [{ atMs: beginningMs, offset: 'none' }]
    const steps = [unknownFrom(beginningMs, 'compacted')]
    if (this.#isPastCompaction && this.#isInLogOrder) steps.push({ atMs: lastHole.toMs, offset: 'none' })
    return steps
  }

  /** Whether a hole from this index on was found after that read, whose records may then have been compacted too. */
  #hasNewerHole(fromIndex: number, readNumber: number): boolean {
    return [...this.#lastHoleByRead].some(([number, index]) => number > readNumber && index >= fromIndex)
  }

  /** Accounts for the holes between a partition's last commit and its next known offset. */
  #crossHoles(state: PartitionState, nextOffset: PastOffset): void {
    const firstHole = this.holes[state.holesBeforeLast]
    if (firstHole === undefined) return
    const hasSurvived = !this.#hasNewerHole(state.holesBeforeLast, state.lastReadNumber)
    if (hasSurvived && nextOffset === state.last.offset) return
    const before = state.steps.at(-1) as Step
    if (before.offset === 'unknown') return
    pushStep(state.steps, unknownFrom(Math.max(firstHole.fromMs, state.last.atMs), 'compacted'))
    // The only commit that compaction has left of a key is the one that was valid at the end of the compacted part.
    if (!hasSurvived || state.commitCount > 1) return
    const step = pushStep(state.steps, { atMs: (this.holes.at(-1) as TimeRange).toMs, offset: before.offset })
    if (state.stepsWithoutId.length > 0) state.stepsWithoutId.push(step)
  }
}

/** Returns the step that is valid afterwards. */
function pushStep(steps: Step[], step: Step): Step {
  const previous = steps.at(-1) as Step
  if (previous.offset === step.offset && previous.cause === step.cause) return previous
  if (typeof previous.offset === 'number' && typeof step.offset === 'number' && step.offset < previous.offset) step.isReset = true
  // A new coordinator's clock may be behind that of the old one.
  const ordered = step.atMs < previous.atMs ? { ...step, atMs: previous.atMs } : step
  steps.push(ordered)
  return ordered
}

function describeDeletion([atMs, partitions]: readonly [number, number]): PastGroupEvent {
  return { atMs, kind: 'reset', summary: `Offsets were deleted or expired in ${plural(partitions, 'partition')}` }
}
