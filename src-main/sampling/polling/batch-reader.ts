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

export interface BatchTargets extends Time {
  readonly groups: TrackedGroups
  readonly offsets: ClusterOffsets
  readonly unread: UnreadRecords
  readonly resets: Feed<NoticedReset>
  /** Whether the sampler has been serving others since a sample at this time. */
  readonly wasQueuedSince: (asOfMs: number) => boolean
  readonly isThinned: (group: TrackedGroup) => boolean
}

export interface ReadOptions {
  readonly probe: OffsetProbe
  readonly signal: AbortSignal
  /** A group with more committed offsets is left for a later batch. */
  readonly offsetsMax?: number
  /**
   * True if the batch may take long. Its groups are then dated by their committed offsets, and left for a later batch if their end offsets
   * cannot be read soon after those.
   */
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
  /** These are skipped once it is too late to pair them with the committed offsets. */
  readonly optional: ReadonlySet<string>
  readonly window: PairingWindow | undefined
}

interface FoundEnds {
  /** The time of the last response. */
  readonly atMs: number
  readonly ends: EndsByTopic
  /** The topics that were skipped, or read too long after the committed offsets. */
  readonly late: ReadonlySet<string>
}

const listCommitted = ({ result }: GroupResult): readonly Committed[] => (result.kind === 'offsets' ? result.committed : [])

function listTopics(results: readonly GroupResult[]): Set<string> {
  const topics = new Set<string>()
  for (const result of results) for (const { topic } of listCommitted(result)) topics.add(topic)
  return topics
}

/** `found` has one offset for each partition with a leader, in the order of `topics`. The other partitions get NaN. */
function indexEnds(topics: readonly TopicMetadata[], found: readonly number[]): EndsByTopic {
  let next = 0
  const takeEnd = ({ leaderId }: { readonly leaderId: number }): number => {
    if (leaderId < 0) return Number.NaN
    const end = found[next] ?? Number.NaN
    next += 1
    return end
  }
  return new Map(topics.map(({ name, partitions }) => [name, partitions.map(takeEnd)]))
}

/** Samples groups and topics: first the committed offsets, then the end offsets, then the start offsets that the lag depends on. */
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
    const all = await this.#readCommitted(batch.groups, options)
    const committedAtMs = clock.nowMs()
    const oversized = window === undefined ? [] : all.filter(result => this.#isOversized(result))
    const optional = listTopics(all)
    // The topics are in the order of their groups, so that the first lookup completes the first groups.
    const topics = new Set([...optional, ...batch.topics])
    for (const topic of listTopics(oversized)) optional.delete(topic)
    const found = await this.#readEnds({ topics, optional, window }, options)
    const hasLateEnds = (result: GroupResult) => listCommitted(result).some(({ topic }) => found.late.has(topic))
    const results = all.filter(it => oversized.includes(it) || !hasLateEnds(it))
    const committed = results.map(listCommitted)
    const atMs = options.isLong === true ? committedAtMs : found.atMs
    const ends = this.#viewEnds(atMs, found.ends)
    await this.readStarts(await this.#findDueStarts(committed, ends, atMs), options)
    const pauseIfDue = createTimeSlicer(this.#targets)
    for (const { group, result } of results) {
      if (group.requestNumber < requestNumber) this.#apply(group, result, atMs, ends)
      if (options.isLong === true) await pauseIfDue()
    }
    const withoutResponse = results.filter(it => it.result.kind === 'silent')
    return { atMs, silent: withoutResponse.flatMap(it => it.group.coordinatorId ?? []) }
  }

  /** Records that the groups could not be read. */
  fail(groups: readonly TrackedGroup[], atMs: number): void {
    const ends = this.#viewEnds(atMs, new Map())
    for (const group of groups) this.#apply(group, { kind: 'silent' }, atMs, ends)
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

  /** A group that fills a lookup by itself would be no faster in a later batch. */
  #isOversized(result: GroupResult): boolean {
    let partitions = 0
    for (const topic of listTopics([result]))
      partitions += this.#targets.offsets.topics.get(topic)?.metadata.partitions.length ?? 0
    return partitions >= partitionsPerLookup
  }

  async #readEnds({ topics: names, optional, window }: EndsRequest, { probe, signal }: ReadOptions): Promise<FoundEnds> {
    const { clock, offsets, wasQueuedSince } = this.#targets
    const all = new Map<string, readonly number[]>()
    let atMs = clock.nowMs()
    const late = new Set<string>()
    for (const planned of this.#splitIntoLookups(names)) {
      const hasRoom = window?.hasRoom ?? true
      const topics = hasRoom ? planned : planned.filter(({ name }) => !optional.has(name))
      const requestNumber = offsets.nextRequestNumber()
      const withLeader = topics.flatMap(({ name, partitions }) =>
        partitions.filter(it => it.leaderId >= 0).map(({ partition }) => ({ topic: name, partition })),
      )
      const found = await probe.ends(withLeader, signal)
      const isInTime = hasRoom && (window?.finishLookup() ?? true)
      if (!isInTime) for (const { name } of planned) late.add(name)
      const ends = indexEnds(topics, found)
      atMs = clock.nowMs()
      offsets.addEnds({ atMs, monotonicMs: clock.monotonicMs(), requestNumber, ends, wasQueuedSince })
      for (const [name, ofTopic] of ends) all.set(name, ofTopic)
    }
    return { atMs, ends: all, late }
  }

  #splitIntoLookups(names: ReadonlySet<string>): TopicMetadata[][] {
    const lookups: TopicMetadata[][] = []
    let partitions = partitionsPerLookup
    for (const name of names) {
      const metadata = this.#targets.offsets.topics.get(name)?.metadata
      if (metadata === undefined) continue
      if (partitions >= partitionsPerLookup) {
        lookups.push([])
        partitions = 0
      }
      lookups.at(-1)?.push(metadata)
      partitions += metadata.partitions.length
    }
    return lookups
  }

  /** The partitions in which a group has lag or no commit, unless their start offset is recent. */
  async #findDueStarts(committed: readonly (readonly Committed[])[], ends: Ends, atMs: number): Promise<TopicPartition[]> {
    const { offsets } = this.#targets
    const due = new Set<TopicPartition>()
    const addIfDue = (at: TopicPartition) => {
      const topic = offsets.topics.get(at.topic)
      const end = ends.end(at)
      if (topic === undefined || end === undefined) return
      const isRecent = Math.abs(atMs - (topic.startAsOfMs(at.partition) ?? Number.NEGATIVE_INFINITY)) < startsMaxAgeMs
      // A start offset beyond the end belongs to a log that has since been replaced.
      if (!isRecent || (topic.start(at.partition) ?? 0) > end) due.add(topic.partition(at.partition))
    }
    const pauseIfDue = createTimeSlicer(this.#targets)
    for (const ofGroup of committed) {
      for (const at of ofGroup) if (at.offset < (ends.end(at) ?? 0)) addIfDue(at)
      for (const at of findUncommitted(ofGroup, ends)) addIfDue(at)
      await pauseIfDue()
    }
    return [...due]
  }

  /** Uses the end offsets of this batch, because another batch may replace those in `offsets` before their start offsets are read. */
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

  #apply(group: TrackedGroup, result: CommittedResult, atMs: number, ends: Ends): void {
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
    group.needsTimes = (knownRecords(lag) ?? 0) > 0
    group.needsRecheck = group.needsTimes && lagMs === null && stepMs > closeSamplesMs && group.state !== 'Empty'
    if (reset !== null) resets.push({ ...reset, group: group.group, atMs, sinceMs: previousMs ?? atMs })
  }
}
