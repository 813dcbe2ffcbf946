// Samples a batch of groups and topics: first the committed offsets, then the end offsets, then the start offsets that the lag
// depends on. A lookup is one round of ListOffsets requests, for about 8,000 partitions at most. A coordinator is silent if it does not respond.
// The lag is only right if the end offsets are read soon after the committed offsets, within the pairing window. In a long
// batch, topics whose end offsets miss that window are late, and their groups are left for a later batch.
// Example: a batch needs three lookups, and the window closes after the second. The groups that consume a topic of the third
// lookup get no sample. An oversized group, whose topics alone fill a lookup, gets one anyway, because a later batch would be no faster.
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

/** More partitions in one request to their leaders would block the process for too long. */
const partitionsPerLookup = 8_000
const startsMaxAgeMs = 10_000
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
  /** True if the batch may take long. The pairing window then applies, and the samples get the time of the committed offsets. */
  readonly isLong?: boolean
}

export interface SampledBatch {
  readonly atMs: number
  /** The coordinators that did not respond. */
  readonly silent: readonly number[]
}

type EndsByTopic = EndsResponse['ends']

interface GroupResult {
  readonly group: TrackedGroup
  readonly result: CommittedResult
}

interface EndsRequest {
  readonly topics: ReadonlySet<string>
  /** These topics are not requested once the pairing window has no room for another lookup. */
  readonly skippableTopics: ReadonlySet<string>
  readonly window: PairingWindow | undefined
}

interface FoundEnds {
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
    const window = options.isLong === true && batch.groups.length > 0 ? this.#window : undefined
    window?.open()
    const groupResults = await this.#readCommitted(batch.groups, options)
    const committedAtMs = clock.nowMs()

    const oversizedGroups = window === undefined ? [] : groupResults.filter(result => this.#isOversized(result))
    const consumedTopics = listTopics(groupResults)
    // The topics are in the order of their groups, so that the first lookup completes the first groups.
    const topics = new Set([...consumedTopics, ...batch.topics])
    const skippableTopics = new Set(consumedTopics)
    for (const topic of listTopics(oversizedGroups)) skippableTopics.delete(topic)
    const foundEnds = await this.#readEnds({ topics, skippableTopics, window }, options)

    const hasLateEnds = (result: GroupResult) => listCommitted(result).some(({ topic }) => foundEnds.lateTopics.has(topic))
    const usableResults = groupResults.filter(it => oversizedGroups.includes(it) || !hasLateEnds(it))
    const committed = usableResults.map(listCommitted)
    const atMs = options.isLong === true ? committedAtMs : foundEnds.atMs
    const ends = this.#viewEnds(atMs, foundEnds.ends)
    await this.readStarts(await this.#findDueStarts(committed, ends, atMs), options)

    const pauseIfDue = createTimeSlicer(this.#targets)
    for (const { group, result } of usableResults) {
      // Another batch may have sampled the group in the meantime.
      const isNewestSample = group.requestNumber < requestNumber
      if (isNewestSample) this.#addSample(group, result, atMs, ends)
      if (options.isLong === true) await pauseIfDue()
    }
    const withoutResponse = usableResults.filter(it => it.result.kind === 'silent')
    return { atMs, silent: withoutResponse.flatMap(it => it.group.coordinatorId ?? []) }
  }

  /** Records that the groups could not be read. */
  fail(groups: readonly TrackedGroup[], atMs: number): void {
    const ends = this.#viewEnds(atMs, new Map())
    for (const group of groups) this.#addSample(group, { kind: 'silent' }, atMs, ends)
  }

  /** Partitions without a response keep their last start offset. */
  async readStarts(
    partitions: readonly TopicPartition[],
    { probe, signal }: Pick<ReadOptions, 'probe' | 'signal'>,
  ): Promise<void> {
    const { clock, offsets } = this.#targets
    for (let from = 0; from < partitions.length; from += partitionsPerLookup) {
      const lookup = partitions.slice(from, from + partitionsPerLookup)
      const starts = await probe.starts(lookup, signal).catch(() => [])
      const atMs = clock.nowMs()
      for (const [index, { topic, partition }] of lookup.entries()) {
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

  /** Whether the group's topics alone fill a lookup. */
  #isOversized(result: GroupResult): boolean {
    let partitions = 0
    for (const topic of listTopics([result]))
      partitions += this.#targets.offsets.topics.get(topic)?.metadata.partitions.length ?? 0
    return partitions >= partitionsPerLookup
  }

  async #readEnds({ topics: names, skippableTopics, window }: EndsRequest, { probe, signal }: ReadOptions): Promise<FoundEnds> {
    const { clock, offsets, wasQueuedSince } = this.#targets
    const endsByTopic = new Map<string, readonly number[]>()
    let atMs = clock.nowMs()
    const lateTopics = new Set<string>()
    for (const plannedTopics of this.#splitIntoLookups(names)) {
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

  #splitIntoLookups(names: ReadonlySet<string>): TopicMetadata[][] {
    const lookups: TopicMetadata[][] = []
    let partitionsInLookup = 0
    for (const name of names) {
      const metadata = this.#targets.offsets.topics.get(name)?.metadata
      if (metadata === undefined) continue
      if (lookups.length === 0 || partitionsInLookup >= partitionsPerLookup) {
        lookups.push([])
        partitionsInLookup = 0
      }
      lookups.at(-1)?.push(metadata)
      partitionsInLookup += metadata.partitions.length
    }
    return lookups
  }

  /** The partitions in which a group has lag or no commit, unless their start offset is recent. */
  async #findDueStarts(committed: readonly (readonly Committed[])[], ends: Ends, atMs: number): Promise<TopicPartition[]> {
    const { offsets } = this.#targets
    const duePartitions = new Set<TopicPartition>()
    const addIfDue = (at: TopicPartition) => {
      const topic = offsets.topics.get(at.topic)
      const end = ends.end(at)
      if (topic === undefined || end === undefined) return
      const isRecent = Math.abs(atMs - (topic.startAsOfMs(at.partition) ?? Number.NEGATIVE_INFINITY)) < startsMaxAgeMs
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
  #viewEnds(atMs: number, ends: EndsByTopic): Ends {
    const { offsets, unread } = this.#targets
    return {
      end: at => toKnownOffset(ends.get(at.topic)?.[at.partition]),
      history: at => offsets.topics.get(at.topic)?.history,
      partitionCount: topic => offsets.topics.get(topic)?.metadata.partitions.length ?? 0,
      share: at => offsets.share(at),
      unread: {
        startOffset: at => offsets.topics.get(at.topic)?.start(at.partition, atMs - startsValidMs),
        timestampMs: (at, offset) => unread.timestampMs(at, offset),
        pastMarkers: (at, offset) => unread.pastMarkers(at, offset),
      },
    }
  }

  /** Adds the result to the group's lag, and updates the flags that decide what is read next for the group. */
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
    if (result.kind !== 'silent') group.error = result.kind === 'error' ? result.reason : null
    group.requestNumber = offsets.nextRequestNumber()
    const { lag, lagMs, stepMs, reset } = group.lag.now
    group.isAwaited = false
    const hasLag = (knownRecords(lag) ?? 0) > 0
    group.needsTimes = hasLag
    // If the age of the lag is unknown because the last two samples are far apart, another sample soon can tell it.
    const areSamplesDistant = stepMs > closeSamplesMs
    group.needsRecheck = hasLag && lagMs === null && areSamplesDistant && group.state !== 'Empty'
    if (reset !== null) resets.push({ ...reset, group: group.group, atMs, sinceMs: previousMs ?? atMs })
  }
}
