import { partitionName } from '../../../broker-core/kafka/model/ids.ts'
import { knownLagMs } from '../../contract/lag.ts'
import type { LagHistory, LagSample } from '../../contract/views/groups.ts'
import type { TimeRange, WaitingRecords } from '../../contract/views/past-lag.ts'
import { isInRange, listKnownPeriods } from '../../shared/past-lag.ts'
import { formatDuration, plural } from '../../shared/text/numbers.ts'
import { type PartitionPoints, type PastPoint, usualWaitMaxMs } from './end-offsets/check-ends.ts'
import { computeSamples } from './compute-samples.ts'
import type { EndOffsetLookup } from './end-offsets/end-offset-lookup.ts'
import { findCommitted, type GroupPast } from './commits/group-past.ts'
import { examinePeriod } from './rebuild-period.ts'

interface WaitingRequest {
  readonly group: string
  readonly atMs: number
  readonly topics: readonly string[]
  /** The samples around that moment. */
  readonly sampled: LagHistory
  readonly readCommits: (range: TimeRange) => Promise<GroupPast | undefined>
  readonly signal: AbortSignal
}

interface WaitingRange {
  readonly committed: number
  readonly endOffset: number
  readonly lag: number
  readonly source: 'sampled' | 'rebuilt' | 'estimated' | 'whole-partition'
}

/** The commits on both sides of the moment are evidence for the timestamps. */
const contextMs = 30_000
/** A sample this close is the moment itself. */
const sameMomentMs = 1_000

export async function findWaitingRecords(lookup: EndOffsetLookup, request: WaitingRequest): Promise<WaitingRecords> {
  const { atMs, sampled } = request
  const distance = (sample: LagSample) => Math.abs(sample.atMs - atMs)
  const [nearest] = sampled.samples.filter(it => it.lags.some(lag => lag !== null)).sort((a, b) => distance(a) - distance(b))
  if (nearest !== undefined && distance(nearest) <= sameMomentMs) return (await readMoment(lookup, request, nearest)).records

  // The stored history has the lags of the partitions only for some samples. It is still better than a doubtful reconstruction.
  const { records: rebuilt, isCertain } = await readMoment(lookup, request, undefined)
  const wasSampled = listKnownPeriods(sampled.samples).some(it => isInRange(it, atMs))
  if (nearest === undefined || !wasSampled || isCertain) return rebuilt
  const { missing, ...waiting } = (await readMoment(lookup, request, nearest)).records
  if (waiting.partitions.length === 0) return { ...waiting, missing }
  const side = nearest.atMs < atMs ? 'earlier' : 'later'
  return {
    ...waiting,
    missing: [`The nearest sample of the partitions is ${formatDuration(distance(nearest))} ${side}.`, ...missing],
  }
}

async function readMoment(
  lookup: EndOffsetLookup,
  request: WaitingRequest,
  sample: LagSample | undefined,
): Promise<{ readonly records: WaitingRecords; readonly isCertain: boolean }> {
  const { atMs } = sample ?? request
  const secondMs = Math.floor(atMs / 1_000) * 1_000
  const period = { fromMs: secondMs, toMs: secondMs }
  const commits = request.readCommits({ fromMs: Math.max(0, secondMs - contextMs), toMs: secondMs + contextMs })
  const sampledPartitions = sample === undefined ? [] : request.sampled.partitions
  const sampledLags = new Map(sampledPartitions.map((it, index) => [partitionName(it.topic, it.partition), sample?.lags[index]]))
  const topics = [...new Set([...request.topics, ...sampledPartitions.map(it => it.topic)])]
  // The range only sets the step, and a long one leaves out the moments in between.
  const range = { fromMs: secondMs - 3_600_000, toMs: secondMs }
  const checked = await examinePeriod(lookup, { ...request, topics, range, period, commits })

  const results = checked.partitions.map(partition => {
    const lag = sampledLags.get(partitionName(partition.log.topic, partition.log.partition))
    const found = typeof lag === 'number' ? locateSampledLag(partition, atMs, lag) : toRebuiltRange(partition.points.at(-1))
    return { log: partition.log, found }
  })
  const waiting = results.flatMap(({ log, found }) => (found !== undefined && found.lag > 0 ? [{ log, ...found }] : []))
  const countFrom = (source: WaitingRange['source']) => waiting.filter(it => it.source === source).length
  const deletedCount = waiting.reduce(
    (sum, it) => sum + Math.max(0, Math.min(it.endOffset, it.log.startOffset) - it.committed),
    0,
  )
  const unknownCount = results.filter(it => it.found === undefined).length
  const goneCount = [...sampledLags.values()].filter(Boolean).length - (waiting.length - countFrom('rebuilt'))
  const computed = computeSamples(checked)
  const omissions = [...((await commits)?.omissions ?? []), ...computed.omissions].filter(it => isInRange(it, secondMs))
  const needsReasons = unknownCount > 0 || results.length === 0 || countFrom('sampled') < waiting.length
  const missing = [
    unknownCount > 0 && `The waiting records of ${plural(unknownCount, 'partition')} are unknown.`,
    goneCount > 0 && `The records that were waiting in ${plural(goneCount, 'partition')} are no longer available.`,
    deletedCount > 0 && `${plural(deletedCount, 'waiting record')} ${deletedCount === 1 ? 'has' : 'have'} since been deleted.`,
    countFrom('estimated') > 0 && 'The lag was sampled, but its offsets are estimated from record timestamps.',
    countFrom('whole-partition') > 0 &&
      `The offsets of the lag are unknown in ${plural(countFrom('whole-partition'), 'partition')}, so all records are included.`,
    ...omissions.map(it => needsReasons && it.message),
  ]
  const isEstimated = computed.samples.some(it => it.lag.kind === 'estimated' && (knownLagMs(it) ?? 0) > usualWaitMaxMs)
  const records = {
    atMs,
    partitions: waiting
      .sort((a, b) => b.lag - a.lag)
      .map(({ log, committed, endOffset }) => ({ topic: log.topic, partition: log.partition, committed, endOffset })),
    missing: [...new Set(missing.filter(it => it !== false))],
  }
  return { records, isCertain: records.missing.length === 0 && !isEstimated }
}

const nothing: WaitingRange = { committed: 0, endOffset: 0, lag: 0, source: 'sampled' }

function toRebuiltRange(point: PastPoint | undefined): WaitingRange | undefined {
  if (point?.end === 0) return nothing
  if (typeof point?.committed !== 'number' || typeof point.end !== 'number' || point.committed > point.end) return undefined
  return { committed: point.committed, endOffset: point.end, lag: point.end - point.committed, source: 'rebuilt' }
}

/** A sample has only the number of records. The commit tells where they start, or else the timestamps tell where they end. */
function locateSampledLag({ log, commits, points }: PartitionPoints, atMs: number, lag: number): WaitingRange {
  const committed = findCommitted(commits, atMs)
  const end = points.at(-1)?.end
  // The sampled lag does not count the records that had already been deleted.
  if (typeof committed === 'number' && (committed >= log.startOffset || typeof end !== 'number'))
    return { committed, endOffset: committed + lag, lag, source: 'sampled' }
  if (end === 'deleted' || end === 0 || lag > log.endOffset) return nothing
  if (typeof end !== 'number') return { committed: log.startOffset, endOffset: log.endOffset, lag, source: 'whole-partition' }
  const endOffset = Math.max(end, lag)
  return { committed: endOffset - lag, endOffset, lag, source: 'estimated' }
}
