// Turns checked end offsets and commits into samples that mean the same as the sampler's, and says what is missing from them.
import { findFirstIndex } from '../../../broker-core/kafka/base/find-first-index.ts'
import { partitionName } from '../../../broker-core/kafka/model/ids.ts'
import {
  combineTimeLags,
  isComplete,
  knownRecords,
  type Lag,
  sumLags,
  toEstimate,
  toLag,
  toTotalLag,
  unknownLag,
} from '../../contract/lag.ts'
import type { LagSample } from '../../contract/views/groups.ts'
import type { PastOmission, TimeRange } from '../../contract/views/past-lag.ts'
import { isInRange } from '../../shared/past-lag.ts'
import { formatList } from '../../shared/text/lists.ts'
import type { EndProblem, PartitionPoints, PastPoint } from './end-offsets/check-ends.ts'
import { type CommitStep, findCommitted } from './commits/group-past.ts'
import type { Witness } from './commits/witnesses.ts'
import { rateWindowMinMs, staggerMs } from './moments.ts'
import { createAgeEstimator, type PastAge } from './past-ages.ts'
import { type ConsumedLog, clockToleranceMs, type PastLog } from './end-offsets/past-log.ts'

type Caveat = EndProblem | 'past-end' | 'uncommitted'

const wordings: Record<Caveat, readonly [PastOmission['reason'], (topics: string, failure: string) => string]> = {
  failed: ['failed', (topics, failure) => `Some past end offsets of ${topics} could not be read: ${failure}.`],
  deleted: [
    'deleted',
    it => `Older records of ${it} have been deleted, so the lag and produce rate at that time are incomplete.`,
  ],
  compacted: ['compacted', it => `Lag and produce rate are omitted where compaction may have removed records of ${it}.`],
  untimed: ['timestamps', it => `Lag and produce rate are omitted because the records of ${it} have no valid timestamps.`],
  ahead: ['timestamps', it => `Lag and produce rate are omitted where records of ${it} had timestamps in the future.`],
  overtaken: [
    'timestamps',
    it => `Lag and produce rate are omitted where commits were past the end of ${it}, or its timestamps were in the future.`,
  ],
  late: ['timestamps', it => `Lag and produce rate are omitted where records of ${it} arrived long after their timestamps.`],
  'past-end': [
    'recreated',
    it => `Lag is omitted where committed offsets are past the end of ${it}, which may have been recreated.`,
  ],
  uncommitted: ['uncommitted', it => `Lag is incomplete where ${it} had records but no committed offset.`],
}

export interface CheckedPeriod {
  readonly period: TimeRange
  readonly stepMs: number
  readonly moments: readonly number[]
  readonly partitions: readonly PartitionPoints[]
  /** Read only around the starts of probable stalls. */
  readonly witnesses?: readonly Witness[]
}

export function computeSamples(checked: CheckedPeriod) {
  const { period, stepMs, moments, partitions } = checked
  const estimateAges = createAgeEstimator(partitions, stepMs)
  const omissions = new OmissionList()
  const samples: LagSample[] = []
  for (const [index, atMs] of moments.entries()) {
    if (!isInRange(period, atMs)) continue
    const ages = estimateAges(index)
    const earlierIndex = findFirstIndex(moments, it => it > atMs - rateWindowMinMs) - 1
    const all = partitions.map((partition, column): PartitionState => {
      const point = partition.points[index] as PastPoint
      return {
        partition,
        point,
        earlier: partition.points[earlierIndex],
        lag: isEndCertain(partition, point) ? countLag(partition, point) : toEstimate(countLag(partition, point)),
        age: ages[column] as PastAge,
      }
    })
    // A topic counts from the group's first commit in it.
    const topics = new Set(all.filter(it => it.point.committed !== 'none').map(it => it.partition.log.topic))
    const consumed = all.filter(it => topics.has(it.partition.log.topic))
    const measured = consumed.length > 0 ? consumed : all
    const around = { fromMs: Math.max(period.fromMs, moments[index - 1] ?? atMs), toMs: moments[index + 1] ?? period.toMs }
    for (const state of measured) omissions.add(findCaveat(state), state.partition.log, around)

    const hasCommits = consumed.some(it => typeof it.point.committed === 'number')
    for (const { point, partition } of consumed)
      if (hasCommits && point.committed === 'none' && typeof point.end === 'number' && point.end > 0)
        omissions.add('uncommitted', partition.log, around)
    // Before their first record, the topics may not have existed.
    if (!hasCommits && measured.every(it => it.point.end === 0)) continue
    const lag = hasCommits ? sumLags(consumed.map(it => it.lag)) : unknownLag
    const lifetimeMs = Math.max(rateWindowMinMs, atMs - Math.min(...measured.map(findFirstRecordMs)))
    const windowMs = Math.min(lifetimeMs, chooseConsumeWindowMs(checked, index))
    const rates = {
      committedPerSecond: hasCommits ? sumRates(consumed.map(it => measureConsumeRate(it, windowMs))) : null,
      appendedPerSecond: sumRates(measured.map(it => measureProduceRate(it, lifetimeMs))),
    }
    if (lag.kind === 'unknown' && Object.values(rates).every(it => it === null)) continue
    const previousMs = samples.at(-1)?.atMs
    samples.push({
      atMs,
      lag,
      ...combineTimeLags(
        lag,
        consumed.map(it => ({ lagMs: it.age.lagMs, lagMsAtLeast: it.age.lagMsAtLeast, lag: knownRecords(it.lag) })),
      ),
      ...rates,
      lags: all.map(it => (isComplete(it.lag) && typeof it.point.committed === 'number' ? knownRecords(it.lag) : null)),
      ...(previousMs !== undefined && previousMs !== moments[index - 1] && { gapSinceMs: previousMs }),
      isRebuilt: true,
    })
  }
  return { samples, omissions: omissions.list() }
}

interface PartitionState {
  readonly partition: PartitionPoints
  readonly point: PastPoint
  /** Where the window of the produce rate starts. */
  readonly earlier: PastPoint | undefined
  readonly lag: Lag
  readonly age: PastAge
}

/** The end offset needs no producer's timestamp if the broker has set them, or if the group had already reached today's end. */
const isEndCertain = ({ log }: ConsumedLog, { reached }: PastPoint): boolean =>
  log.settings?.hasLogAppendTime === true || reached === log.endOffset

function countLag({ log, commits: { steps } }: PartitionPoints, { atMs, committed, end }: PastPoint): Lag {
  if (typeof end !== 'number') return unknownLag
  if (typeof committed !== 'number') return toLag(end === 0 ? 0 : null)
  // Deleted records are not lag, and it is unknown when they were deleted, unless the group went on to consume them.
  if (committed >= log.startOffset - 1) return toLag(end - Math.max(committed, log.startOffset))
  const next = steps[findFirstIndex(steps, it => it.atMs > atMs)]
  const wereConsumed = typeof next?.offset === 'number' && !next.isReset && !next.isSkip && next.offset < log.startOffset
  return wereConsumed ? toLag(end - committed) : toTotalLag(Math.max(0, end - log.startOffset), false)
}

function findCaveat({ point, lag }: PartitionState): Caveat | undefined {
  if (typeof point.end !== 'number') return point.end
  if (typeof point.committed !== 'number' || isComplete(lag)) return undefined
  return point.committed > point.end ? 'past-end' : 'deleted'
}

const sumRates = (rates: readonly (number | null)[]): number | null =>
  rates.reduce((sum, it) => (sum === null || it === null ? null : sum + it), 0)

/** Returns -Infinity unless the log was still empty at the start of the period. */
const findFirstRecordMs = ({ partition: { log, points } }: PartitionState): number =>
  (points[0]?.end === 0 ? log.findSpan(points[0].atMs)?.toMs : undefined) ?? -Infinity

function measureProduceRate({ earlier, point }: PartitionState, windowMaxMs: number): number | null {
  if (typeof earlier?.end !== 'number' || typeof point.end !== 'number') return null
  return (Math.max(0, point.end - earlier.end) * 1_000) / Math.min(windowMaxMs, point.atMs - earlier.atMs)
}

/** A window of a round length contains the same number of commits each time, which keeps the rate steady. */
function chooseConsumeWindowMs({ period, stepMs, moments }: CheckedPeriod, index: number): number {
  const atMs = moments[index] as number
  const sincePreviousMs = Math.ceil((atMs - (moments[index - 1] ?? atMs)) / staggerMs) * staggerMs
  // The commits were read from one window before the period.
  const readMs = (1 + Math.floor((atMs - period.fromMs) / rateWindowMinMs)) * rateWindowMinMs
  return Math.min(readMs, Math.max(stepMs, rateWindowMinMs, sincePreviousMs))
}

function measureConsumeRate({ partition, point: { atMs, end } }: PartitionState, windowMs: number): number | null {
  if (end === 0) return 0
  const { commits } = partition
  const { steps } = commits
  let previous = findCommitted(commits, atMs - windowMs)
  let records = 0
  let index = findFirstIndex(steps, it => it.atMs > atMs - windowMs)
  for (; previous !== 'unknown' && (steps[index]?.atMs ?? Infinity) <= atMs; index++) {
    if (isPastEnd(partition, index) || isPastEnd(partition, index - 1)) return null
    const { offset, isReset, isSkip } = steps[index] as CommitStep
    if (isSkip) return null
    if (typeof offset === 'number' && typeof previous === 'number' && !isReset) records += Math.max(0, offset - previous)
    previous = offset
  }
  return previous === 'unknown' ? null : (records * 1_000) / windowMs
}

function isPastEnd({ log, commits: { steps } }: ConsumedLog, index: number): boolean {
  const step = steps[index]
  if (typeof step?.offset !== 'number' || log.endOffset < 0) return false
  if (step.offset > log.endOffset) return true
  // The log may have grown past the commit since. Timestamps in the future look the same, but are not followed by a rewind.
  const next = steps[index + 1]?.offset
  return (
    typeof next === 'number' &&
    next < step.offset &&
    log.estimateAppendTime(step.offset - 1).fromMs > step.atMs + clockToleranceMs
  )
}

/** Joins consecutive moments with the same caveat. All periods of a caveat get the same message, so that it is shown once. */
class OmissionList {
  readonly #entries = new Map<Caveat, { names: Set<string>; failure: string; ranges: { fromMs: number; toMs: number }[] }>()

  add(caveat: Caveat | undefined, { topic, partition, failure = 'no response' }: PastLog, range: TimeRange): void {
    if (caveat === undefined) return
    const entry = this.#entries.get(caveat) ?? { names: new Set<string>(), failure, ranges: [] }
    this.#entries.set(caveat, entry)
    entry.names.add(caveat === 'uncommitted' ? partitionName(topic, partition) : topic)
    const last = entry.ranges.at(-1)
    if (last !== undefined && last.toMs >= range.fromMs) last.toMs = range.toMs
    else entry.ranges.push({ ...range })
  }

  list(): PastOmission[] {
    return [...this.#entries].flatMap(([caveat, { names, failure, ranges }]) => {
      const [reason, describe] = wordings[caveat]
      const message = describe(formatList([...names].sort()), failure)
      return ranges.map(range => ({ ...range, reason, message }))
    })
  }
}
