// Finds the commits that jumped past deleted records. Kafka does not record when it deleted them, and an old commit is below the log
// start even if all went well. So a commit counts only if it is far larger than its neighbors, and a later deletion does not explain it.
import type { SkippedRecords, TimeRange } from '../../contract/views/past-lag.ts'
import { isInRange } from '../../shared/past-lag.ts'
import type { CommitStep } from './commits/group-past.ts'
import { type ConsumedLog, clockToleranceMs, type PastLog } from './end-offsets/past-log.ts'

const neighborsPerSide = 8
const jumpFactor = 3
/** A group that cannot keep up jumps again and again, so its other jumps must not count as usual. */
const usualQuantile = 0.6
/** Retention deletes whole segments, so a log holds between one and about two times its limit. */
const limitFraction = 0.5
/** A period that ends this close to the reading of the log start ends in the present. */
const presentMs = 30_000

/** Kafka Streams deletes these records itself, once it has committed them. */
const isPurged = (group: string, { topic }: PastLog): boolean => topic.startsWith(`${group}-`) && topic.endsWith('-repartition')

/** KafkaJS commits a negative offset when its own is out of range, so a jump can span a step without an offset. */
const findPreviousStep = (steps: readonly CommitStep[], index: number): CommitStep | undefined =>
  steps[steps[index - 1]?.offset === 'none' ? index - 2 : index - 1]

/** Returns the commits with `isSkip` set. */
export function markSkips(group: string, consumed: ConsumedLog): ConsumedLog {
  const { log, commits } = consumed
  if (isPurged(group, log) || log.startOffset <= 0) return consumed
  const { steps } = commits
  const sizes = steps.map(({ offset, isReset }, index) => {
    const previous = findPreviousStep(steps, index)?.offset
    return typeof offset === 'number' && typeof previous === 'number' && !isReset ? offset - previous : 0
  })
  const marked = steps.map((step, index): CommitStep => {
    const size = sizes[index] as number
    if (size <= 0 || Number(step.offset) - size >= log.startOffset) return step
    const neighbors = [
      ...sizes.slice(Math.max(0, index - neighborsPerSide), index),
      ...sizes.slice(index + 1, index + 1 + neighborsPerSide),
    ]
      .filter(it => it > 0)
      .sort((a, b) => a - b)
    const usualSize = neighbors[Math.floor(usualQuantile * neighbors.length)] ?? 0
    const isSkip =
      size > jumpFactor * usualSize && mayHaveBeenDeletedBefore(log, findPreviousStep(steps, index) as CommitStep, step)
    return isSkip ? { ...step, isSkip } : step
  })
  return { log, commits: { ...commits, steps: marked } }
}

function mayHaveBeenDeletedBefore(log: PastLog, previous: CommitStep, { atMs, offset }: CommitStep): boolean {
  const { retentionMs = Infinity, isAtSizeLimit = false } = log.settings ?? {}
  const wasAwayTooLong = atMs - previous.atMs >= retentionMs
  const ageMs = atMs - log.estimateAppendTime(Math.max(Number(offset), log.startOffset)).toMs
  if (wasAwayTooLong || ageMs >= limitFraction * retentionMs) return true
  // A size limit takes only from a backlog about as long as the log. An end offset at the log start is merely a bound.
  const end = log.findSpan(atMs)?.offset ?? 0
  const backlog = Math.max(Number(offset), end > log.startOffset ? end : 0) - Number(previous.offset)
  if (isAtSizeLimit) return backlog >= limitFraction * (log.endOffset - log.startOffset)
  // Only DeleteRecords is left. It must be the last deletion, and retention must not have come this far since.
  return Number(offset) >= log.startOffset && log.readAtMs - previous.atMs < retentionMs
}

export const listSkips = (group: string, partitions: readonly ConsumedLog[], period: TimeRange): SkippedRecords[] =>
  partitions.flatMap(it => [...listJumps(it, period), ...listPendingSkips(group, it, period)]).sort((a, b) => a.atMs - b.atMs)

/** The bound is the whole jump, because `auto.offset.reset=latest` also skips the records that were left. */
const listJumps = ({ log: { topic, partition }, commits: { steps } }: ConsumedLog, period: TimeRange): SkippedRecords[] =>
  steps.flatMap(({ atMs, offset, isSkip }, index) => {
    if (!isSkip || !isInRange(period, atMs)) return []
    const fromOffset = Number(findPreviousStep(steps, index)?.offset)
    return { atMs, topic, partition, fromOffset, recordsMax: Number(offset) - fromOffset }
  })

function listPendingSkips(group: string, { log, commits }: ConsumedLog, { toMs }: TimeRange): SkippedRecords[] {
  const { atMs = Infinity, offset } = commits.steps.at(-1) ?? {}
  const hasStopped = atMs <= toMs - clockToleranceMs && log.readAtMs - toMs <= presentMs
  // A group that has caught up may stay before a last transaction marker.
  if (!hasStopped || typeof offset !== 'number' || offset >= log.startOffset - 1 || isPurged(group, log)) return []
  const { topic, partition, startOffset } = log
  return [{ atMs: toMs, topic, partition, fromOffset: offset, recordsMax: startOffset - offset, isPending: true }]
}
