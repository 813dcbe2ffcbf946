// Samples the lag of a batch of groups, and the offsets of a batch of topics. It reads the committed offsets, then the end offsets, and
// then the log start offsets that the lag depends on. The `probe` sends the requests.
//
// A lag is only right if the end offsets are read soon after the committed offsets. A background batch may be so large that its end offsets
// take several rounds of ListOffsets requests. The "pairing window", about 5 s from the request for the committed offsets, limits that.
// Example: the round for `orders` ends after 2 s, and the one for `payments` after 6 s. So `payments` is "late". The groups that consume
// it get no sample, and wait for another batch.
import type { PartitionMetadata, TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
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
import { findUncommitted, type PartitionLogs } from '../groups/compute-lag.ts'
import type { Committed, CommittedResult, OffsetProbe } from './probe.ts'
import type { Batch } from './batch-builder.ts'
import { toKnownOffset, type TopicOffsets } from '../topics/topic-offsets.ts'
import type { TrackedGroup, TrackedGroups } from '../groups/tracked-groups.ts'
import type { UnreadRecords } from '../groups/unread-records.ts'

/** More partitions in one round of ListOffsets requests to their leaders would block the process for too long. */
const partitionsPerRound = 8_000
/** A log start offset is read again when it is this old. */
const startsRenewalMs = 10_000
/** If a start offset cannot be renewed for this long, the lag that depends on it is unknown. */
const startsValidMs = 60_000

/** The state that a batch updates. */
export interface BatchTargets extends Time {
  readonly groups: TrackedGroups
  readonly offsets: ClusterOffsets
  /** What is known about the first unconsumed record of each partition, such as its timestamp. */
  readonly unread: UnreadRecords
  /** Receives the offset resets that the samples reveal. */
  readonly resets: Feed<NoticedReset>
  /**
   * In a large cluster, groups and topics take turns. Returns true if one that was last sampled at this time has only been waiting for its
   * turn since. The long interval then does not count as an interruption of the sampling.
   */
  readonly wasQueuedSince: (asOfMs: number) => boolean
  /** Whether the group keeps fewer samples in memory. */
  readonly keepsFewerSamples: (group: TrackedGroup) => boolean
}

export interface ReadOptions {
  readonly probe: OffsetProbe
  readonly signal: AbortSignal
  /** A group with more committed offsets is left for a later batch. */
  readonly offsetsMax?: number
  /**
   * Set for a batch that may take long. Only such a batch has a pairing window, and its samples are dated by the arrival of the committed
   * offsets instead of the end offsets.
   */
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
  /** These topics are not requested once the pairing window has no time left for another round. */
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

export class BatchReader {
  readonly #targets: BatchTargets
  readonly #window: PairingWindow

  constructor(targets: BatchTargets) {
    this.#targets = targets
    this.#window = new PairingWindow(targets.clock)
  }

  async read(batch: Batch, options: ReadOptions): Promise<SampledBatch> {
    const { clock, offsets } = this.#targets
    const isBackground = options.isBackground === true
    // Batches may overlap. Requests are numbered in order, so that an older response never replaces a newer one.
    const requestNumber = offsets.nextRequestNumber()
    const window = isBackground && batch.groups.length > 0 ? this.#window : undefined

    window?.open()
    const groupResults = await this.#readCommitted(batch.groups, options)
    const committedAtMs = clock.nowMs()

    // A huge group, whose topics fill a round on their own, is sampled even if they are late, because another batch would be no faster.
    const hugeGroups = window === undefined ? [] : groupResults.filter(result => this.#fillsWholeRound(result))
    const fetchedEnds = await this.#readEnds(planEndsRequest(batch, groupResults, hugeGroups, window), options)
    const usableResults = groupResults.filter(it => hugeGroups.includes(it) || !consumesLateTopic(it, fetchedEnds))

    const atMs = isBackground ? committedAtMs : fetchedEnds.atMs
    const logs = this.#createLogsView(atMs, fetchedEnds.ends)
    const partitionsNeedingStart = await this.#findOutdatedStarts(usableResults.map(listCommitted), logs, atMs)
    await this.readStarts(partitionsNeedingStart, options)

    // This yields to the event loop now and then, so that a long loop does not block the process.
    const pauseIfDue = createTimeSlicer(this.#targets)
    for (const { group, result } of usableResults) {
      // Another batch may have sampled the group in the meantime.
      const isNewestSample = group.requestNumber < requestNumber
      if (isNewestSample) this.#addSample(group, result, atMs, logs)
      if (isBackground) await pauseIfDue()
    }
    return { atMs, unresponsiveCoordinators: listUnresponsiveCoordinators(usableResults) }
  }

  /** Records that the groups could not be read. */
  fail(groups: readonly TrackedGroup[], atMs: number): void {
    const noEndOffsets: EndsByTopic = new Map()
    const logs = this.#createLogsView(atMs, noEndOffsets)
    for (const group of groups) this.#addSample(group, { kind: 'unresponsive' }, atMs, logs)
  }

  /** Reads and stores log start offsets. Partitions without a response keep their last one. */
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

  #fillsWholeRound(result: GroupResult): boolean {
    let partitions = 0
    for (const topic of listTopics([result]))
      partitions += this.#targets.offsets.topics.get(topic)?.metadata.partitions.length ?? 0
    return partitions >= partitionsPerRound
  }

  /** Reads and stores the end offsets, round by round. */
  async #readEnds({ topics: names, skippableTopics, window }: EndsRequest, { probe, signal }: ReadOptions): Promise<FetchedEnds> {
    const { clock, offsets, wasQueuedSince } = this.#targets
    const endsByTopic = new Map<string, readonly number[]>()
    const lateTopics = new Set<string>()
    let atMs = clock.nowMs()
    for (const plannedTopics of this.#splitIntoRounds(names)) {
      const startsInTime = window === undefined || window.hasTimeForRound
      // A round that starts too late is still sent, but without the skippable topics.
      const topics = startsInTime ? plannedTopics : plannedTopics.filter(({ name }) => !skippableTopics.has(name))
      const requestNumber = offsets.nextRequestNumber()
      const endOffsets = await probe.ends(listPartitionsWithLeader(topics), signal)

      const hasFinishedInTime = startsInTime && (window === undefined || window.finishRound())
      if (!hasFinishedInTime) for (const { name } of plannedTopics) lateTopics.add(name)

      const ends = groupEndsByTopic(topics, endOffsets)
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

  /** Returns the partitions in which a group has lag or no commit, and whose log start offset is outdated. */
  async #findOutdatedStarts(
    committedByGroup: readonly (readonly Committed[])[],
    logs: PartitionLogs,
    atMs: number,
  ): Promise<TopicPartition[]> {
    const { offsets } = this.#targets
    // `topic.partition` always returns the same object for a partition, so this set has no duplicates.
    const outdatedPartitions = new Set<TopicPartition>()
    const addIfOutdated = (at: TopicPartition) => {
      const topic = offsets.topics.get(at.topic)
      const end = logs.end(at)
      if (topic === undefined || end === undefined) return
      if (isStartOutdated(topic, at.partition, end, atMs)) outdatedPartitions.add(topic.partition(at.partition))
    }
    const pauseIfDue = createTimeSlicer(this.#targets)
    for (const committed of committedByGroup) {
      for (const commit of committed) {
        const hasLag = commit.offset < (logs.end(commit) ?? 0)
        if (hasLag) addIfOutdated(commit)
      }
      for (const partition of findUncommitted(committed, logs)) addIfOutdated(partition)
      await pauseIfDue()
    }
    return [...outdatedPartitions]
  }

  /**
   * Returns what the lag calculation needs to know about the logs. The end offsets are this batch's own, and not the stored ones. While
   * this batch waits for the start offsets, another batch may store newer end offsets, which would not match the committed offsets.
   */
  #createLogsView(atMs: number, ends: EndsByTopic): PartitionLogs {
    const { offsets, unread } = this.#targets
    const startsValidSinceMs = atMs - startsValidMs
    return {
      end: at => toKnownOffset(ends.get(at.topic)?.[at.partition]),
      // The earlier samples of the end offsets, which tell when a record was appended.
      history: at => offsets.topics.get(at.topic)?.history,
      partitionCount: topic => offsets.topics.get(topic)?.metadata.partitions.length ?? 0,
      // All groups share one object per partition, which saves memory.
      intern: at => offsets.intern(at),
      unread: {
        startOffset: at => offsets.topics.get(at.topic)?.start(at.partition, startsValidSinceMs),
        timestampMs: (at, offset) => unread.timestampMs(at, offset),
        // Skips the transaction markers at this offset, if any are known.
        pastMarkers: (at, offset) => unread.pastMarkers(at, offset),
      },
    }
  }

  #addSample(group: TrackedGroup, result: CommittedResult, atMs: number, logs: PartitionLogs): void {
    const { clock, groups, offsets, resets, wasQueuedSince, keepsFewerSamples } = this.#targets
    // `group.lag.now` is the group's latest sample: still the previous one here, and the new one after `groups.sample`.
    const { asOfMs: previousMs } = group.lag.now
    const options: LagSampleOptions = {
      wasQueued: previousMs !== null && wasQueuedSince(previousMs),
      keepsFewerSamples: keepsFewerSamples(group),
      // Topics that are assigned to the group but missing from the metadata, probably because the user may not describe them.
      hiddenTopics: group.hiddenTopics?.filter(topic => !offsets.topics.has(topic)) ?? [],
    }
    groups.sample(group, clock.monotonicMs(), lag => {
      if (result.kind === 'offsets') lag.add(atMs, result.committed, logs, options)
      else lag.addFailure(atMs, options)
    })
    // Without a response from the coordinator, the last error may still apply.
    if (result.kind !== 'unresponsive') group.error = result.kind === 'error' ? result.reason : null
    group.requestNumber = offsets.nextRequestNumber()
    updateSchedulingFlags(group)
    const { reset } = group.lag.now
    if (reset !== null) resets.push({ ...reset, group: group.group, atMs, sinceMs: previousMs ?? atMs })
  }
}

const listCommitted = ({ result }: GroupResult): readonly Committed[] => (result.kind === 'offsets' ? result.committed : [])

function listTopics(results: readonly GroupResult[]): Set<string> {
  const topics = new Set<string>()
  for (const result of results) for (const { topic } of listCommitted(result)) topics.add(topic)
  return topics
}

/** The topics of `hugeGroups` are read even after the pairing window has closed. */
function planEndsRequest(
  batch: Batch,
  groupResults: readonly GroupResult[],
  hugeGroups: readonly GroupResult[],
  window: PairingWindow | undefined,
): EndsRequest {
  const consumedTopics = listTopics(groupResults)
  const skippableTopics = new Set(consumedTopics)
  for (const topic of listTopics(hugeGroups)) skippableTopics.delete(topic)
  // The topics are in the order of their groups, so that the first round completes the first groups.
  return { topics: new Set([...consumedTopics, ...batch.topics]), skippableTopics, window }
}

const hasLeader = ({ leaderId }: PartitionMetadata): boolean => leaderId >= 0

const listPartitionsWithLeader = (topics: readonly TopicMetadata[]): TopicPartition[] =>
  topics.flatMap(({ name, partitions }) => partitions.filter(hasLeader).map(({ partition }) => ({ topic: name, partition })))

/** `endOffsets` is in the order of `listPartitionsWithLeader(topics)`. The partitions without a leader get NaN. */
function groupEndsByTopic(topics: readonly TopicMetadata[], endOffsets: readonly number[]): EndsByTopic {
  let nextIndex = 0
  const takeEnd = (partition: PartitionMetadata): number => {
    if (!hasLeader(partition)) return Number.NaN
    const end = endOffsets[nextIndex] ?? Number.NaN
    nextIndex += 1
    return end
  }
  return new Map(topics.map(({ name, partitions }) => [name, partitions.map(takeEnd)]))
}

const consumesLateTopic = (result: GroupResult, { lateTopics }: FetchedEnds): boolean =>
  listCommitted(result).some(({ topic }) => lateTopics.has(topic))

function isStartOutdated(topic: TopicOffsets, partition: number, endOffset: number, nowMs: number): boolean {
  const readAtMs = topic.startAsOfMs(partition)
  // The difference can be negative, for example if the clock was set back.
  if (readAtMs === undefined || Math.abs(nowMs - readAtMs) >= startsRenewalMs) return true
  // A start offset beyond the end belongs to a log that has since been replaced.
  return (topic.start(partition) ?? 0) > endOffset
}

const listUnresponsiveCoordinators = (results: readonly GroupResult[]): number[] =>
  results.filter(it => it.result.kind === 'unresponsive').flatMap(it => it.group.coordinatorId ?? [])

/** Tells the scheduler what to read next for a group that has just been sampled. */
function updateSchedulingFlags(group: TrackedGroup): void {
  // The age of the lag is the age of the oldest unconsumed record.
  const { lag, lagMs: lagAgeMs, stepMs: sincePreviousSampleMs } = group.lag.now
  const hasLag = (knownRecords(lag) ?? 0) > 0
  // If the diagnosis was waiting for a new sample of this group, it has one now.
  group.isAwaitedByDiagnosis = false
  group.needsTimestamps = hasLag
  // If the age is unknown because the last two samples are far apart, another sample soon can tell it.
  const areSamplesDistant = sincePreviousSampleMs > closeSamplesMs
  group.needsSampleForLagAge = hasLag && lagAgeMs === null && areSamplesDistant && group.state !== 'Empty'
}
