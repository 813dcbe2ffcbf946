// Searches for evidence that a backlog is an illusion. By commits and timestamps alone, a producer that was held up looks exactly like
// a consumer that was stuck. Commits in the group's other partitions prove nothing, because a single partition can be stuck too.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { partitionName } from '../../../../broker-core/kafka/model/ids.ts'
import type { LagHistory } from '../../../contract/views/groups.ts'
import type { TimeRange } from '../../../contract/views/past-lag.ts'
import { isInRange } from '../../../shared/past-lag.ts'
import { couldBeCompacted, type PartitionPoints, type PastPoint, type TimestampDoubt, usualWaitMaxMs } from './check-ends.ts'
import { findCommitted } from '../commits/group-past.ts'
import type { BatchSummary } from '../log-probe.ts'
import { type BatchQuery, type ConsumedLog, clockToleranceMs, type EndSpan, type TimeQuery } from './past-log.ts'

/** A period in which the record at `offset` seems to have waited unusually long. */
export interface ApparentStall extends TimeRange, ConsumedLog {
  readonly offset: number
  /** The end of the log halfway through. */
  readonly middle: EndSpan
}

const stallsMax = 12
/** Simultaneous stalls in a topic probably have the same cause. */
const simultaneousStallsMax = 2
const checkedSamplesMax = 4
/** Evidence from this far outside the period still counts. */
export const nearbyMs = 60_000

/** Chooses the stalls to examine: the longest of each topic first. */
export function selectStalls(partitions: readonly PartitionPoints[]): ApparentStall[] {
  const longestFirst = partitions.flatMap(listStalls).sort((a, b) => b.toMs - b.fromMs - (a.toMs - a.fromMs))
  const ranked = [...groupedBy(longestFirst, it => it.log.topic).values()].flatMap(stalls => {
    const chosen: ApparentStall[] = []
    for (const stall of stalls) {
      const simultaneous = chosen.filter(it => it.fromMs < stall.toMs && stall.fromMs < it.toMs)
      if (chosen.length < stallsMax && simultaneous.length < simultaneousStallsMax) chosen.push(stall)
    }
    return chosen.map((stall, rank) => ({ stall, rank }))
  })
  return ranked
    .sort((a, b) => a.rank - b.rank)
    .filter((it, index) => it.rank === 0 || index < stallsMax)
    .map(it => it.stall)
}

function listStalls({ points, ...consumed }: PartitionPoints): ApparentStall[] {
  const { log } = consumed
  const waiting = points.filter(it => typeof it.end === 'number' && typeof it.committed === 'number' && it.committed < it.end)
  return [...groupedBy(waiting, it => Math.max(it.committed as number, log.startOffset))].flatMap(([offset, run]) => {
    const fromMs = log.estimateAppendTime(offset).estimateMs
    const toMs = (run.at(-1) as PastPoint).atMs
    const middle = log.findSpan((run[run.length >> 1] as PastPoint).atMs)
    const isStall = middle !== undefined && middle.offset > offset && toMs - fromMs > usualWaitMaxMs
    return isStall ? [{ ...consumed, offset, fromMs, toMs, middle }] : []
  })
}

export const listStallBatches = ({ log, offset, middle }: ApparentStall): BatchQuery[] =>
  [...new Set([offset, middle.offset - 1])].map(it => ({ log, offset: it }))

/** In each topic that may be compacted, returns the last record before its longest silence, and before a few others. */
export function listCompactionBatches(partitions: readonly PartitionPoints[]): BatchQuery[] {
  const silences = partitions.flatMap(consumed => {
    const { log, points } = consumed
    if (log.settings?.isCompacted === false) return []
    return points.flatMap(({ atMs }) => {
      const span = log.findSpan(atMs)
      const isSuspect = span !== undefined && span.offset > log.startOffset && couldBeCompacted(consumed, atMs, span)
      return isSuspect ? [{ log, offset: span.offset - 1, atMs, lengthMs: span.toMs - atMs }] : []
    })
  })
  return [...groupedBy(silences, it => it.log.topic).values()].flatMap(found => [
    found.reduce((longest, it) => (it.lengthMs > longest.lengthMs ? it : longest)),
    ...pickEvenly(
      found.sort((a, b) => b.atMs - a.atMs),
      4,
    ),
  ])
}

/** Returns the lookups that show whether a stall's batches follow a record with a later timestamp. */
export const listOrderQueries = (stall: ApparentStall): TimeQuery[] =>
  listFetched(stall).map(it => ({ log: stall.log, atMs: it.maxTimestampMs + clockToleranceMs }))

const listFetched = (stall: ApparentStall): BatchSummary[] =>
  listStallBatches(stall).flatMap(it => it.log.batches.get(it.offset) ?? [])

export function checkStall(stall: ApparentStall): TimestampDoubt[] {
  const { log, commits, fromMs, toMs, middle } = stall
  const doubt = { problem: 'late', topic: log.topic, fromMs, toMs, marginMs: usualWaitMaxMs } as const
  const batches = listFetched(stall).filter(it => !it.hasGaps)

  // Replayed records follow one with a later timestamp. They arrived at some time before the next punctual record.
  const isOutOfOrder = (it: BatchSummary) =>
    (log.findSpan(it.maxTimestampMs + clockToleranceMs)?.offset ?? Infinity) < it.baseOffset
  if (batches.length > 0 && batches.every(isOutOfOrder) && middle.toMs - middle.fromMs > usualWaitMaxMs) {
    const consumedMs = commits.steps.find(
      it => it.atMs > toMs && typeof it.offset === 'number' && it.offset >= middle.offset,
    )?.atMs
    return [{ ...doubt, fromMs: middle.fromMs, toMs: Math.min(middle.toMs, consumedMs ?? Infinity) }]
  }

  // A batch is appended as a whole, so its first record cannot have arrived before its last one was created.
  const findDelayMs = (it: BatchSummary) =>
    it.maxTimestampMs - Math.max(it.baseTimestampMs, log.estimateAppendTime(it.baseOffset).fromMs)
  return batches.some(it => findDelayMs(it) > Math.max(clockToleranceMs, (toMs - fromMs) / 5)) ? [doubt] : []
}

/**
 * Finds the partitions in which the group is still committing, well after the newest timestamp. Either it is clearing a backlog, or
 * the records are arriving late. The times are the broker's, so the local clock does not matter.
 */
export function listArrivalQueries(partitions: readonly ConsumedLog[]): TimeQuery[] {
  return partitions.flatMap(({ log, commits: { steps } }) => {
    const [, commit, last] = steps
      .slice(-4)
      .filter(it => typeof it.offset === 'number')
      .slice(-3)
    const isCommitting = commit !== undefined && last !== undefined && last.atMs > log.readAtMs - nearbyMs
    return isCommitting && !log.settings?.hasLogAppendTime ? [{ log, atMs: commit.atMs - clockToleranceMs }] : []
  })
}

export function checkArrivals(queries: readonly TimeQuery[], moments: readonly number[]): TimestampDoubt[] {
  const lateByTopic = new Map(queries.filter(it => it.log.hasLateRecords).map(it => [it.log.topic, it.atMs]))
  return [...lateByTopic].map(([topic, atMs]) => ({ ...surround(moments, atMs), toMs: Infinity, topic, problem: 'late' }))
}

/** A sampled lag plus the committed offset is an end offset. The clocks may differ, so it is only known within limits. */
export interface SampledEnd extends TimeQuery {
  readonly lowest: number
  readonly highest: number
}

export function listSampledEnds(partitions: readonly ConsumedLog[], sampled: LagHistory, commitsRange: TimeRange): SampledEnd[] {
  const columns = new Map(sampled.partitions.map((it, index) => [partitionName(it.topic, it.partition), index]))
  const samples = sampled.samples.filter(it => !it.isTotalOnly && it.lag.kind !== 'unknown' && isInRange(commitsRange, it.atMs))
  return pickEvenly(samples, checkedSamplesMax).flatMap(({ atMs, lags }) =>
    partitions.flatMap(({ log, commits }) => {
      const lag = lags[columns.get(partitionName(log.topic, log.partition)) ?? -1]
      const offsets = [0, -1, 1].map(side => findCommitted(commits, atMs + side * clockToleranceMs))
      const known = offsets.filter(it => typeof it === 'number')
      const isComparable = typeof offsets[0] === 'number' && offsets[0] >= log.startOffset && atMs <= log.readAtMs
      if (typeof lag !== 'number' || !isComparable) return []
      // An error that is small beside the real lag does not change the picture.
      const slack = Math.max(1, lag / 4)
      return [{ log, atMs, lowest: Math.min(...known) + lag - slack, highest: Math.max(...known) + lag + slack }]
    }),
  )
}

export const listSampleQueries = ({ log, atMs }: SampledEnd): TimeQuery[] =>
  [-1, 1].map(side => ({ log, atMs: atMs + side * clockToleranceMs }))

export function checkSampledEnd({ log, atMs, lowest, highest }: SampledEnd, moments: readonly number[]): TimestampDoubt[] {
  const doubt = { ...surround(moments, atMs), topic: log.topic, partition: log.partition }
  if ((log.findSpan(atMs - clockToleranceMs)?.offset ?? 0) > highest) return [{ ...doubt, problem: 'late' }]
  return (log.findSpan(atMs + clockToleranceMs)?.offset ?? Infinity) < lowest ? [{ ...doubt, problem: 'ahead' }] : []
}

/** Needs no commits: the sampler has seen records arrive while, by their timestamps, all partitions were idle. */
export function checkSampledRates(
  partitions: readonly ConsumedLog[],
  sampled: LagHistory,
  moments: readonly number[],
): TimestampDoubt[] {
  const topics = new Set(partitions.map(it => it.log.topic))
  if (sampled.partitions.some(it => !topics.has(it.topic))) return []
  const contradicting = sampled.samples.find(({ atMs, appendedPerSecond, gapSinceMs }, index) => {
    const previous = sampled.samples[index - 1]
    if (!appendedPerSecond || previous === undefined || gapSinceMs !== undefined) return false
    const sinceMs = previous.atMs - Math.max(nearbyMs, atMs - previous.atMs)
    return partitions.every(({ log }) => {
      const span = log.findSpan(sinceMs)
      if (span === undefined || atMs > log.readAtMs) return false
      const mayBeRemoved = (log.startOffset > 0 && span.offset <= log.startOffset) || log.settings?.isCompacted
      return !mayBeRemoved && span.toMs > atMs + nearbyMs
    })
  })
  if (contradicting === undefined) return []
  return [...topics].map(topic => ({ ...surround(moments, contradicting.atMs), topic, problem: 'late' }))
}

/** Evidence of a lasting fault applies to the moments on both sides of it, and spreads from there. */
const surround = (moments: readonly number[], atMs: number) => ({
  fromMs: moments.findLast(it => it <= atMs - clockToleranceMs) ?? -Infinity,
  toMs: moments.find(it => it >= atMs) ?? Infinity,
  marginMs: Infinity,
})

function pickEvenly<T>(items: readonly T[], count: number): readonly T[] {
  if (items.length <= count) return items
  return Array.from({ length: count }, (_, index) => items[Math.round((index * (items.length - 1)) / (count - 1))] as T)
}
