// Samples a batch of groups and topics: first the committed offsets, then the end offsets, then the start offsets that the lag depends on.
// A lag is only right if the end offsets are read soon after the committed offsets. A background batch may need several rounds of
// ListOffsets requests, so a `PairingWindow` decides which rounds are in time. Groups that depend on a later round wait for another batch.
import type { TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { comparePartitions, type TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import type { Time } from '../../base/scheduling/time.ts'
import { createTimeSlicer } from '../../base/scheduling/time-slicer.ts'
import type { Feed } from '../../base/scheduling/watch.ts'
import { knownRecords } from '../../contract/lag.ts'
import type { ClusterOffsets, EndsResponse } from '../cluster-offsets.ts'
import type { LagSampleOptions } from '../groups/group-lag.ts'
import { closeSamplesMs } from '../offset-history.ts'
import type { NoticedReset } from '../groups/offset-resets.ts'
import { PairingWindow } from './pairing-window.ts'
import { type Ends, findUncommitted } from '../groups/partition-lag.ts'
import type { Committed, CommittedResult, OffsetProbe } from './probe.ts'
import type { Batch } from './schedule.ts'
import { toKnownOffset } from '../topics/topic-offsets.ts'
import type { TrackedGroup, TrackedGroups } from '../groups/tracked-groups.ts'
import type { UnreadRecords } from '../groups/unread-records.ts'

/** More partitions in one round of ListOffsets requests to their leaders would block the process for too long. */
const partitionsPerRound = 8_000
const startsRenewalMs = 10_000
/** If a start offset cannot be renewed for this long, the lag that depends on it is unknown. */
const startsValidMs = 60_000

/** The state that a batch updates. */
export interface BatchTargets extends Time {
  readonly groups: TrackedGroups
  readonly offsets: ClusterOffsets
  readonly unread: UnreadRecords
  readonly resets: Feed<NoticedReset>
  /** Whether the time since a sample was spent on other groups and topics, so that it does not count as a gap in the sampling. */
  readonly wasQueuedSince: (asOfMs: number) => boolean
  /** Whether the group keeps fewer samples in memory. */
  readonly isThinned: (group: TrackedGroup) => boolean
}

export interface ReadOptions {
  readonly probe: OffsetProbe
  readonly signal: AbortSignal
  /** A group with more committed offsets is left for a later batch. */
  readonly offsetsMax?: number
  /** A background batch may take long. The pairing window then applies, and the samples get the time of the committed offsets. */
  readonly isBackground?: boolean
}

export interface SampledBatch {
  readonly atMs: number
  readonly unresponsiveCoordinators: readonly number[]
}

type EndsByTopic = EndsResponse['ends']

interface GroupResult {
  readonly group: TrackedGroup
  readonly result: CommittedResult
}

interface EndsRequest {
  readonly topics: ReadonlySet<string>
  /** These topics are not requested once the pairing window has no room for another round. */
  readonly skippableTopics: ReadonlySet<string>
  readonly window: PairingWindow | undefined
}

interface FetchedEnds {
  /** The time of the last response. */
  readonly atMs: number
  readonly ends: EndsByTopic
  /** The topics that were skipped, or read too long after the committed offsets. */
  readonly lateTopics: ReadonlySet<string>
}

const listCommitted = ({ result }: GroupResult): readonly Committed[] => (result.kind === 'offsets' ? result.committed : [])

function listTopics(results: readonly GroupResult[]): Set<string> {
  const topics = new Set<string>()
  for (const result of results) for (const { topic } of listCommitted(result)) topics.add(topic)
  return topics
}

/** `endOffsets` has one offset for each partition with a leader, in the order of `topics`. The other partitions get NaN. */
function indexEnds(topics: readonly TopicMetadata[], endOffsets: readonly number[]): EndsByTopic {
  let next = 0
  const takeEnd = ({ leaderId }: { readonly leaderId: number }): number => {
    if (leaderId < 0) return Number.NaN
    const end = endOffsets[next] ?? Number.NaN
    next += 1
    return end
  }
  return new Map(topics.map(({ name, partitions }) => [name, partitions.map(takeEnd)]))
}

/** The groups in `mustSample` get their end offsets even after the window has closed. */
function planEndsRequest(
  batch: Batch,
  groupResults: readonly GroupResult[],
  mustSample: readonly GroupResult[],
  window: PairingWindow | undefined,
): EndsRequest {
  const consumedTopics = listTopics(groupResults)
  const skippableTopics = new Set(consumedTopics)
  for (const topic of listTopics(mustSample)) skippableTopics.delete(topic)
  // The topics are in the order of their groups, so that the first round completes the first groups.
  return { topics: new Set([...consumedTopics, ...batch.topics]), skippableTopics, window }
}

const hasLateEnds = (result: GroupResult, { lateTopics }: FetchedEnds): boolean =>
  listCommitted(result).some(({ topic }) => lateTopics.has(topic))

const listUnresponsiveCoordinators = (results: readonly GroupResult[]): number[] =>
  results.filter(it => it.result.kind === 'silent').flatMap(it => it.group.coordinatorId ?? [])

export class BatchReader {
  readonly #targets: BatchTargets
  readonly #window: PairingWindow

  constructor(targets: BatchTargets) {
    this.#targets = targets
    this.#window = new PairingWindow(targets.clock)
  }

  async read(batch: Batch, options: ReadOptions): Promise<SampledBatch> {
    const { clock, offsets } = this.#targets
    const requestNumber = offsets.nextRequestNumber()
    const window = options.isBackground === true && batch.groups.length > 0 ? this.#window : undefined
    window?.open()
    const groupResults = await this.#readCommitted(batch.groups, options)
    const committedAtMs = clock.nowMs()

    const mustSample = window === undefined ? [] : groupResults.filter(result => this.#fillsWholeRound(result))
    const fetchedEnds = await this.#readEnds(planEndsRequest(batch, groupResults, mustSample, window), options)
    const usableResults = groupResults.filter(it => mustSample.includes(it) || !hasLateEnds(it, fetchedEnds))

    const committed = usableResults.map(listCommitted)
    const atMs = options.isBackground === true ? committedAtMs : fetchedEnds.atMs
    const ends = this.#createLogsView(atMs, fetchedEnds.ends)
    await this.readStarts(await this.#findDueStarts(committed, ends, atMs), options)

    const pauseIfDue = createTimeSlicer(this.#targets)
    for (const { group, result } of usableResults) {
      // Another batch may have sampled the group in the meantime.
      const isNewestSample = group.requestNumber < requestNumber
      if (isNewestSample) this.#addSample(group, result, atMs, ends)
      if (options.isBackground === true) await pauseIfDue()
    }
    return { atMs, unresponsiveCoordinators: listUnresponsiveCoordinators(usableResults) }
  }

  /** Records that the groups could not be read. */
  fail(groups: readonly TrackedGroup[], atMs: number): void {
    const ends = this.#createLogsView(atMs, new Map())
    for (const group of groups) this.#addSample(group, { kind: 'silent' }, atMs, ends)
  }

  /** Partitions without a response keep their last start offset. */
  async readStarts(
    partitions: readonly TopicPartition[],
    { probe, signal }: Pick<ReadOptions, 'probe' | 'signal'>,
  ): Promise<void> {
    const { clock, offsets } = this.#targets
    for (let from = 0; from < partitions.length; from += partitionsPerRound) {
      const roundPartitions = partitions.slice(from, from + partitionsPerRound)
      const starts = await probe.starts(roundPartitions, signal).catch(() => [])
      const atMs = clock.nowMs()
      for (const [index, { topic, partition }] of roundPartitions.entries()) {
        const start = starts[index] ?? Number.NaN
        if (!Number.isNaN(start)) offsets.topics.get(topic)?.setStart(partition, start, atMs)
      }
    }
  }

  /** Also updates each group's `committedCount`. Groups with more than `offsetsMax` offsets are left out of the result. */
  async #readCommitted(
    groups: readonly TrackedGroup[],
    { probe, signal, offsetsMax = Infinity }: ReadOptions,
  ): Promise<GroupResult[]> {
    const results = groups.length === 0 ? [] : await probe.committed(groups, signal)
    return groups.flatMap((group, index): GroupResult[] => {
      const result = results[index] as CommittedResult
      if (result.kind !== 'offsets') return [{ group, result }]
      group.committedCount = result.committed.length
      if (result.committed.length > offsetsMax) return []
      return [{ group, result: { kind: 'offsets', committed: result.committed.toSorted(comparePartitions) } }]
    })
  }

  /** A group whose topics alone fill a round is sampled even if its end offsets are late, because another batch would be no faster. */
  #fillsWholeRound(result: GroupResult): boolean {
    let partitions = 0
    for (const topic of listTopics([result]))
      partitions += this.#targets.offsets.topics.get(topic)?.metadata.partitions.length ?? 0
    return partitions >= partitionsPerRound
  }

  async #readEnds({ topics: names, skippableTopics, window }: EndsRequest, { probe, signal }: ReadOptions): Promise<FetchedEnds> {
    const { clock, offsets, wasQueuedSince } = this.#targets
    const endsByTopic = new Map<string, readonly number[]>()
    let atMs = clock.nowMs()
    const lateTopics = new Set<string>()
    for (const plannedTopics of this.#splitIntoRounds(names)) {
      const hasRoom = window?.hasRoom ?? true
      const topics = hasRoom ? plannedTopics : plannedTopics.filter(({ name }) => !skippableTopics.has(name))
      const requestNumber = offsets.nextRequestNumber()
      const partitionsWithLeader = topics.flatMap(({ name, partitions }) =>
        partitions.filter(it => it.leaderId >= 0).map(({ partition }) => ({ topic: name, partition })),
      )
      const endOffsets = await probe.ends(partitionsWithLeader, signal)
      const isInTime = hasRoom && (window?.finishLookup() ?? true)
      if (!isInTime) for (const { name } of plannedTopics) lateTopics.add(name)
      const ends = indexEnds(topics, endOffsets)
      atMs = clock.nowMs()
      offsets.addEnds({ atMs, monotonicMs: clock.monotonicMs(), requestNumber, ends, wasQueuedSince })
      for (const [name, topicEnds] of ends) endsByTopic.set(name, topicEnds)
    }
    return { atMs, ends: endsByTopic, lateTopics }
  }

  #splitIntoRounds(names: ReadonlySet<string>): TopicMetadata[][] {
    const rounds: TopicMetadata[][] = []
    let partitionsInRound = 0
    for (const name of names) {
      const metadata = this.#targets.offsets.topics.get(name)?.metadata
      if (metadata === undefined) continue
      if (rounds.length === 0 || partitionsInRound >= partitionsPerRound) {
        rounds.push([])
        partitionsInRound = 0
      }
      rounds.at(-1)?.push(metadata)
      partitionsInRound += metadata.partitions.length
    }
    return rounds
  }

  /** The partitions in which a group has lag or no commit, unless their start offset is recent. */
  async #findDueStarts(committed: readonly (readonly Committed[])[], ends: Ends, atMs: number): Promise<TopicPartition[]> {
    const { offsets } = this.#targets
    const duePartitions = new Set<TopicPartition>()
    const addIfDue = (at: TopicPartition) => {
      const topic = offsets.topics.get(at.topic)
      const end = ends.end(at)
      if (topic === undefined || end === undefined) return
      const isRecent = Math.abs(atMs - (topic.startAsOfMs(at.partition) ?? Number.NEGATIVE_INFINITY)) < startsRenewalMs
      // A start offset beyond the end belongs to a log that has since been replaced.
      const isStartBeyondEnd = (topic.start(at.partition) ?? 0) > end
      if (!isRecent || isStartBeyondEnd) duePartitions.add(topic.partition(at.partition))
    }
    const pauseIfDue = createTimeSlicer(this.#targets)
    for (const groupOffsets of committed) {
      for (const at of groupOffsets) if (at.offset < (ends.end(at) ?? 0)) addIfDue(at)
      for (const at of findUncommitted(groupOffsets, ends)) addIfDue(at)
      await pauseIfDue()
    }
    return [...duePartitions]
  }

  /**
   * Returns what the lag calculation needs to know about the logs. It uses the end offsets of this batch, because another batch
   * may replace those in `offsets` before their start offsets are read.
   */
  #createLogsView(atMs: number, ends: EndsByTopic): Ends {
    const { offsets, unread } = this.#targets
    return {
      end: at => toKnownOffset(ends.get(at.topic)?.[at.partition]),
      history: at => offsets.topics.get(at.topic)?.history,
      partitionCount: topic => offsets.topics.get(topic)?.metadata.partitions.length ?? 0,
      intern: at => offsets.intern(at),
      unread: {
        startOffset: at => offsets.topics.get(at.topic)?.start(at.partition, atMs - startsValidMs),
        timestampMs: (at, offset) => unread.timestampMs(at, offset),
        pastMarkers: (at, offset) => unread.pastMarkers(at, offset),
      },
    }
  }

  #addSample(group: TrackedGroup, result: CommittedResult, atMs: number, ends: Ends): void {
    const { clock, groups, offsets, resets, wasQueuedSince, isThinned } = this.#targets
    const { asOfMs: previousMs } = group.lag.now
    const options: LagSampleOptions = {
      wasQueued: previousMs !== null && wasQueuedSince(previousMs),
      isThinned: isThinned(group),
      hiddenTopics: group.hiddenTopics?.filter(topic => !offsets.topics.has(topic)) ?? [],
    }
    groups.sample(group, clock.monotonicMs(), lag => {
      if (result.kind === 'offsets') lag.add(atMs, result.committed, ends, options)
      else lag.addFailure(atMs, options)
    })
    // Without a response from the coordinator ('silent'), the last error may still apply.
    if (result.kind !== 'silent') group.error = result.kind === 'error' ? result.reason : null
    group.requestNumber = offsets.nextRequestNumber()
    updateSchedulingFlags(group)
    const { reset } = group.lag.now
    if (reset !== null) resets.push({ ...reset, group: group.group, atMs, sinceMs: previousMs ?? atMs })
  }
}

/** Decides from a group's new sample what has to be read next for it. */
function updateSchedulingFlags(group: TrackedGroup): void {
  const { lag, lagMs, stepMs } = group.lag.now
  const hasLag = (knownRecords(lag) ?? 0) > 0
  group.isAwaitedByDiagnosis = false
  group.needsTimestamps = hasLag
  // If the age of the lag is unknown because the last two samples are far apart, another sample soon can tell it.
  const areSamplesDistant = stepMs > closeSamplesMs
  group.needsSampleForLagAge = hasLag && lagMs === null && areSamplesDistant && group.state !== 'Empty'
}
