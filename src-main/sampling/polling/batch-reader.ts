// Samples the lag of a batch of groups, and the offsets of a batch of topics. It reads the committed offsets, then the end offsets, and
// then the log start offsets that the lag depends on. The `probe` sends the requests.
// A poll reads one batch, in the *foreground*. A large cluster also has *background* batches, which may take many seconds. If a group's
// end offsets then arrive too long after its committed offsets (the `PairingWindow`), the group gets no sample and waits for another batch.
import { comparePartitions, type TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import type { Time } from '../../base/scheduling/time.ts'
import { createTimeSlicer } from '../../base/scheduling/time-slicer.ts'
import type { Feed } from '../../base/scheduling/watch.ts'
import { knownRecords } from '../../contract/lag.ts'
import type { ClusterOffsets, EndsResponse } from '../cluster-offsets.ts'
import type { LagSampleOptions } from '../groups/group-lag.ts'
import { closeSamplesMs } from '../offset-history.ts'
import type { NoticedReset } from '../groups/offset-resets.ts'
import { EndOffsetReader, partitionsPerRound } from './end-offset-reader.ts'
import { PairingWindow } from './pairing-window.ts'
import { findUncommitted, type PartitionLogs } from '../groups/compute-lag.ts'
import type { Committed, CommittedResult, OffsetProbe } from './probe.ts'
import type { Batch } from './batch-builder.ts'
import { toKnownOffset, type TopicOffsets } from '../topics/topic-offsets.ts'
import type { TrackedGroup, TrackedGroups } from '../groups/tracked-groups.ts'

/** A log start offset is read again when it is this old. */
const startsRenewalMs = 10_000
/** If a start offset cannot be renewed for this long, the lag that depends on it is unknown. */
const startsValidMs = 60_000

/** The state that a batch updates. */
export interface BatchTargets extends Time {
  readonly groups: TrackedGroups
  readonly offsets: ClusterOffsets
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
   * Set for a background batch. Only a background batch has a pairing window. Its samples get the time at which the committed offsets
   * arrived, while those of a foreground batch get the time at which the end offsets arrived.
   */
  readonly isBackground?: boolean
}

export interface SampledBatch {
  readonly atMs: number
  readonly unresponsiveCoordinators: readonly number[]
}

interface BatchTimes {
  /** When the committed offsets were requested. */
  readonly requestedAtMs: number
  readonly atMs: number
}

interface GroupResult {
  readonly group: TrackedGroup
  readonly result: CommittedResult
  /** The offsets in `result`, sorted by partition. Empty if they could not be read. */
  readonly committed: readonly Committed[]
}

export class BatchReader {
  readonly #targets: BatchTargets
  readonly #window: PairingWindow
  readonly #endOffsetReader: EndOffsetReader

  constructor(targets: BatchTargets) {
    this.#targets = targets
    this.#window = new PairingWindow(targets.clock)
    this.#endOffsetReader = new EndOffsetReader(targets)
  }

  async read(batch: Batch, options: ReadOptions): Promise<SampledBatch> {
    const { clock, offsets } = this.#targets
    const { probe, signal, isBackground = false } = options
    // Batches may overlap. Requests are numbered in order, so that an older response never replaces a newer one.
    const requestNumber = offsets.nextRequestNumber()
    const window = isBackground && batch.groups.length > 0 ? this.#window : undefined

    window?.open()
    const requestedAtMs = clock.nowMs()
    const groupResults = await this.#readCommitted(batch.groups, options)
    const committedAtMs = clock.nowMs()

    const fetchedEnds = await this.#endOffsetReader.read({
      groups: groupResults,
      otherTopics: batch.topics,
      window,
      probe,
      signal,
    })
    // These are the groups whose end offsets have arrived in time.
    const { pairedGroups } = fetchedEnds

    const atMs = isBackground ? committedAtMs : fetchedEnds.atMs
    const logs = this.#createLogsView(atMs, fetchedEnds.ends)
    const partitionsNeedingStart = await this.#findOutdatedStarts(pairedGroups, logs, atMs)
    await this.#readStarts(partitionsNeedingStart, options)

    // This yields to the event loop now and then, so that a long loop does not block the process.
    const pauseIfDue = createTimeSlicer(this.#targets)
    for (const { group, result } of pairedGroups) {
      // Another batch may have sampled the group in the meantime.
      const isNewestSample = group.requestNumber < requestNumber
      if (isNewestSample) this.#addSample(group, result, { requestedAtMs, atMs }, logs)
      if (isBackground) await pauseIfDue()
    }
    return { atMs, unresponsiveCoordinators: listUnresponsiveCoordinators(pairedGroups) }
  }

  /** Records that the groups could not be read. */
  fail(groups: readonly TrackedGroup[], atMs: number): void {
    const noEndOffsets: EndsResponse['ends'] = new Map()
    const logs = this.#createLogsView(atMs, noEndOffsets)
    for (const group of groups) this.#addSample(group, { kind: 'unresponsive' }, { requestedAtMs: atMs, atMs }, logs)
  }

  /** Reads and stores log start offsets. Partitions without a response keep their last one. */
  async #readStarts(partitions: readonly TopicPartition[], { probe, signal }: ReadOptions): Promise<void> {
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
      if (result.kind !== 'offsets') return [{ group, result, committed: [] }]
      group.committedCount = result.committed.length
      if (result.committed.length > offsetsMax) return []
      const committed = result.committed.toSorted(comparePartitions)
      return [{ group, result: { kind: 'offsets', committed }, committed }]
    })
  }

  /**
   * Returns the partitions whose log start offset must be read. Where a group has lag or no commit, that offset tells whether retention has
   * removed the records that it has not consumed. Elsewhere it is not needed.
   */
  async #findOutdatedStarts(groupResults: readonly GroupResult[], logs: PartitionLogs, atMs: number): Promise<TopicPartition[]> {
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
    for (const { committed } of groupResults) {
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
  #createLogsView(atMs: number, ends: EndsResponse['ends']): PartitionLogs {
    const { offsets } = this.#targets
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
      },
    }
  }

  #addSample(group: TrackedGroup, result: CommittedResult, { requestedAtMs, atMs }: BatchTimes, logs: PartitionLogs): void {
    const { clock, groups, offsets, resets, wasQueuedSince, keepsFewerSamples } = this.#targets
    // `group.lag.now` is the group's latest sample: still the previous one here, and the new one after `groups.sample`.
    const { asOfMs: previousMs } = group.lag.now
    const sinceMs = group.lag.offsetsRequestedAtMs
    const options: LagSampleOptions = {
      requestedAtMs,
      listed: group,
      wasQueued: previousMs !== null && wasQueuedSince(previousMs),
      keepsFewerSamples: keepsFewerSamples(group),
      // Topics that are assigned to the group but missing from the metadata, probably because the user may not describe them.
      hiddenTopics: group.hiddenTopics?.filter(topic => !offsets.topics.has(topic)) ?? [],
    }
    // `groups.sample` runs the callback, and then updates its own indexes.
    groups.sample(group, clock.monotonicMs(), lag => {
      if (result.kind === 'offsets') lag.add(atMs, result.committed, logs, options)
      else lag.addFailure(atMs, options)
    })
    // If the coordinator is unresponsive, the last error may still apply, so it is kept.
    if (result.kind === 'offsets') group.error = null
    if (result.kind === 'error') group.error = result.reason
    group.requestNumber = offsets.nextRequestNumber()
    updateSchedulingFlags(group)
    const { reset } = group.lag.now
    if (reset !== null) resets.push({ ...reset, group: group.group, atMs, sinceMs })
  }
}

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
