// Rebuilds a group's lag in one period. The other files decide what to look up and what it means; this one has the order of the requests.
import { partitionName, type TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import type { LagHistory, Stall } from '../../contract/views/groups.ts'
import type { PastLag, PastOmission, TimeRange } from '../../contract/views/past-lag.ts'
import { isInRange } from '../../shared/past-lag.ts'
import { formatCount, formatDuration } from '../../shared/text/numbers.ts'
import {
  checkEnds,
  isUnconfirmed,
  listPresentQueries,
  type PartitionPoints,
  type TimestampDoubt,
} from './end-offsets/check-ends.ts'
import { type CheckedPeriod, computeSamples } from './compute-samples.ts'
import {
  checkArrivals,
  checkSampledEnd,
  checkSampledRates,
  checkStall,
  listArrivalQueries,
  listCompactionBatches,
  listOrderQueries,
  listSampledEnds,
  listSampleQueries,
  listStallBatches,
  nearbyMs,
  selectStalls,
} from './end-offsets/doubts.ts'
import type { EndOffsetLookup } from './end-offsets/end-offset-lookup.ts'
import { findCommitted, type GroupPast, type PartitionPast } from './commits/group-past.ts'
import type { Witness, WitnessSource } from './commits/witnesses.ts'
import { chooseStepMs, listGridMoments, listPeakMoments, rebuiltPartitionsMax, sortMoments } from './moments.ts'
import { createAgeEstimator } from './past-ages.ts'
import { type ConsumedLog, clockToleranceMs, PastLog, type TimeQuery } from './end-offsets/past-log.ts'
import { listSkips, markSkips } from './past-skips.ts'
import { findPastStalls, type JudgedStall, judgeStalls, type PastStalls, proofDelayMaxMs } from './past-stalls.ts'
import { intersectPeriods, widenPeriod } from './periods.ts'

export interface PeriodRequest {
  readonly group: string
  /** Their end offsets are looked up while the commits are being read. The commits may add further topics. */
  readonly topics: readonly string[]
  /** The whole range that is shown, which decides the distance between the samples. */
  readonly range: TimeRange
  readonly period: TimeRange
  readonly commits: Promise<GroupPast | undefined>
  /** Reads the commits of another period, as evidence. */
  readonly readCommits: (range: TimeRange) => Promise<GroupPast | undefined>
  /** Evidence for or against the timestamps. */
  readonly sampled: LagHistory
  /** Without it, no proof of stalls is searched for. */
  readonly witnessSource?: WitnessSource
  readonly signal: AbortSignal
}

export interface RebuiltPeriod extends PastStalls, Pick<PastLag, 'activity' | 'skips'> {
  readonly history: LagHistory
  /** Only those that are due to the consumed topics, and not to the commits. */
  readonly omissions: readonly PastOmission[]
}

/** An age that these limits leave imprecise is a lower bound. */
const ageRoundsMax = 8
const ageLookupsMax = 10_000
/** Witnesses are read for this many incidents of a period, the longest first. */
const incidentsMax = 3
const witnessesPerIncidentMax = 3

/** Throws only if it is cancelled, or if `commits` is rejected. */
export async function rebuildPeriod(lookup: EndOffsetLookup, request: PeriodRequest): Promise<RebuiltPeriod> {
  const { group, range, period } = request
  const checked = await examinePeriod(lookup, request)
  const { samples, omissions } = computeSamples(checked)
  const partitions = checked.partitions.map(({ log }) => ({ topic: log.topic, partition: log.partition }))
  const note = (reason: PastOmission['reason'], consequence: string) => {
    const message = `The group has ${formatCount(partitions.length)} partitions, so ${consequence}.`
    omissions.push({ fromMs: period.fromMs, toMs: period.toMs, reason, message })
  }
  if (partitions.length > rebuiltPartitionsMax) note('failed', 'its past lag is not rebuilt')
  else if (checked.stepMs > chooseStepMs(range, 1))
    note('estimated', `its rebuilt points are ${formatDuration(checked.stepMs)} apart`)
  const skips = listSkips(group, checked.partitions, period)
  const activity = addJumps(await request.commits, skips, period)
  return {
    history: { group, partitions, samples, restartsAtMs: [] },
    ...findPastStalls(group, checked),
    activity,
    skips,
    omissions,
  }
}

function addJumps(past: GroupPast | undefined, skips: PastLag['skips'], period: TimeRange): PastLag['activity'] {
  const resets = past?.events.filter(it => it.kind === 'reset' && isInRange(period, it.atMs)) ?? []
  const timesMs = [...resets, ...skips.filter(it => !it.isPending)].map(it => it.atMs).sort((a, b) => a - b)
  // Some clients commit each partition separately, so commits within a second are one jump.
  const jumpsMs = timesMs.filter((atMs, index) => atMs - (timesMs[index - 1] ?? -Infinity) >= 1_000)
  return [
    ...(past?.activity ?? []).flatMap(({ kind, ...whole }) => intersectPeriods([whole], [period]).map(it => ({ ...it, kind }))),
    ...jumpsMs.map(atMs => ({ fromMs: atMs, toMs: atMs, kind: 'jumped' as const })),
  ].sort((a, b) => a.fromMs - b.fromMs || a.toMs - b.toMs)
}

export async function examinePeriod(lookup: EndOffsetLookup, request: PeriodRequest): Promise<CheckedPeriod> {
  const { range, period, signal } = request
  const planGrid = (partitionCount: number) =>
    partitionCount > rebuiltPartitionsMax ? [] : listGridMoments(period, chooseStepMs(range, partitionCount))
  const prefetch = async () => {
    const logs = await lookup.open(request.topics, period.toMs, signal)
    await lookup.lookUp(listQueries(logs, planGrid(logs.length)), signal)
  }
  const [past] = await Promise.all([request.commits, prefetch()])
  const consumed = await openConsumedLogs(lookup, request, past)
  const logs = consumed.map(it => it.log)
  const stepMs = chooseStepMs(range, logs.length)
  const grid = planGrid(logs.length)
  if (grid.length === 0) return { period, stepMs, moments: [], partitions: checkEnds(consumed, [], []) }

  const moments = sortMoments([...grid, ...listPeakMoments(past?.partitions ?? [], period, stepMs)])
  await lookup.lookUp(listQueries(logs, moments), signal)
  // A log without timestamps looks idle, until a search from the beginning finds nothing either.
  const idleLogs = logs.filter(it => it.findSpan(grid[0] as number)?.toMs === Infinity)
  await lookup.lookUp(
    idleLogs.flatMap(log => listQueries([log], [0, log.timestampMinMs])),
    signal,
  )

  const unchecked = { period, stepMs, moments, partitions: checkEnds(consumed, moments, []) }
  await refineAges(lookup, unchecked, signal)
  const doubts = await Promise.all([
    examineStalls(lookup, unchecked.partitions, signal),
    compareWithPresent(lookup, unchecked, past, request),
  ])
  const withSkips = consumed.map(it => markSkips(request.group, it))
  const checked = { ...unchecked, partitions: checkEnds(withSkips, moments, doubts.flat()) }
  // Transaction markers and discarded points change which record is the oldest.
  await refineAges(lookup, checked, signal)
  // The group's own commits get the download budget first.
  return past?.isDone ? await gatherProof(lookup, checked, request) : checked
}

/** Sends no request unless a stall is probable. */
async function gatherProof(lookup: EndOffsetLookup, checked: CheckedPeriod, request: PeriodRequest): Promise<CheckedPeriod> {
  const { group, witnessSource, signal } = request
  if (witnessSource === undefined) return checked
  const witnesses: Witness[] = []
  const listUnproven = (needs: JudgedStall['needs']) =>
    judgeStalls(group, { ...checked, witnesses })
      .filter(it => it.needs === needs)
      .sort(({ stall: a }, { stall: b }) => b.untilMs - b.fromMs - (a.untilMs - a.fromMs))
  await lookup.readBatches(
    listUnproven('batch').map(({ log, stall }) => ({ log, offset: stall.offset })),
    signal,
  )

  const examined: Stall[] = []
  const isSameIncident = (a: Stall, b: Stall) => a.topic === b.topic && Math.abs(a.fromMs - b.fromMs) <= proofDelayMaxMs / 2
  const listStalls = () => listUnproven('witness').map(it => it.stall)
  while (examined.length < incidentsMax) {
    const longest = listStalls().find(stall => !examined.some(it => isSameIncident(it, stall)))
    if (longest === undefined) break
    examined.push(longest)
    const listOpen = () => listStalls().filter(it => isSameIncident(it, longest))
    const others = (await witnessSource.list(listOpen())).filter(it => it !== group)
    const range = widenPeriod({ fromMs: longest.fromMs, toMs: longest.fromMs }, proofDelayMaxMs)
    for (const other of others.slice(0, witnessesPerIncidentMax))
      if (listOpen().length > 0) witnesses.push(await witnessSource.read(other, range))
  }
  return { ...checked, witnesses }
}

const listQueries = (logs: readonly PastLog[], moments: readonly number[]): TimeQuery[] =>
  logs.flatMap(log => moments.map(atMs => ({ log, atMs })))

const toKey = ({ topic, partition }: TopicPartition): string => partitionName(topic, partition)

async function openConsumedLogs(
  lookup: EndOffsetLookup,
  { topics: currentTopics, period, signal }: PeriodRequest,
  past: GroupPast | undefined,
): Promise<ConsumedLog[]> {
  const committed = past?.partitions ?? []
  const topics = [...new Set([...currentTopics, ...committed.map(it => it.topic)])].sort()
  const commitsByKey = new Map(committed.map(it => [toKey(it), it]))
  const pair = (log: PastLog): ConsumedLog => {
    const { topic, partition } = log
    const uncommitted: PartitionPast = { topic, partition, steps: past === undefined ? [] : [{ atMs: 0, offset: 'none' }] }
    return { log, commits: commitsByKey.get(toKey(log)) ?? uncommitted }
  }
  const isPastEnd = ({ log, commits }: ConsumedLog) => {
    const offset = findCommitted(commits, period.toMs)
    return log.failure === undefined && typeof offset === 'number' && offset > log.endOffset
  }
  let logs = await lookup.open(topics, period.toMs, signal)
  // The commits may be newer than the end offsets.
  if (logs.map(pair).some(isPastEnd)) logs = await lookup.open(topics, Infinity, signal)

  // A partition that is gone still makes the total a lower bound while the group had an offset in it.
  const keys = new Set(logs.map(toKey))
  const failures = new Map(logs.map(it => [it.topic, it.failure]))
  const missing = committed
    .filter(it => !keys.has(toKey(it)))
    .map(({ topic, partition }) => {
      const failure = failures.get(topic) ?? 'the partition no longer exists'
      return new PastLog({ topic, partition, startOffset: -1, endOffset: -1, failure }, 0, undefined)
    })
  return [...logs, ...missing].map(pair)
}

async function refineAges(lookup: EndOffsetLookup, { period, stepMs, moments, partitions }: CheckedPeriod, signal: AbortSignal) {
  const estimateAges = createAgeEstimator(partitions, stepMs)
  let indexes = [...moments.keys()].filter(index => isInRange(period, moments[index] as number)).reverse()
  let lookupsLeft = ageLookupsMax
  for (let round = 0; round < ageRoundsMax && indexes.length > 0 && lookupsLeft > 0; round++) {
    const planned = new Map<PastLog, Set<number>>()
    indexes = indexes.filter(index => {
      const queries = estimateAges(index).flatMap(it => it.queries ?? [])
      for (const { log, atMs } of queries) planned.set(log, (planned.get(log) ?? new Set<number>()).add(atMs))
      return queries.length > 0
    })
    // No round takes all that is left, so that the search gets far in at least some partitions.
    const queries = [...planned].flatMap(([log, times]) => listQueries([log], [...times])).slice(0, Math.ceil(lookupsLeft / 2))
    lookupsLeft -= queries.length
    await lookup.lookUp(queries, signal)
  }
}

async function examineStalls(
  lookup: EndOffsetLookup,
  partitions: readonly PartitionPoints[],
  signal: AbortSignal,
): Promise<TimestampDoubt[]> {
  const stalls = selectStalls(partitions)
  await lookup.readBatches([...stalls.flatMap(listStallBatches), ...listCompactionBatches(partitions)], signal)
  await lookup.lookUp(stalls.flatMap(listOrderQueries), signal)
  return stalls.flatMap(checkStall)
}

async function compareWithPresent(
  lookup: EndOffsetLookup,
  { partitions, moments }: CheckedPeriod,
  past: GroupPast | undefined,
  request: PeriodRequest,
): Promise<TimestampDoubt[]> {
  const { sampled, signal } = request
  const sampledEnds = past === undefined ? [] : listSampledEnds(partitions, sampled, past)
  const arrivals = past === undefined ? [] : listArrivalQueries(await readLatestCommits(lookup, partitions, past, request))
  const isOvertaken = partitions.some(it => it.points.some(point => point.end === 'overtaken'))
  await lookup.lookUp(
    [...sampledEnds.flatMap(listSampleQueries), ...arrivals, ...(isOvertaken ? partitions.flatMap(listPresentQueries) : [])],
    signal,
  )
  const idle = arrivals.filter(({ log, atMs }) => log.findSpan(atMs)?.toMs === Infinity && !log.lacksTimestamps)
  await lookup.watchArrivals(idle, signal)
  return [
    ...sampledEnds.flatMap(it => checkSampledEnd(it, moments)),
    ...checkSampledRates(partitions, sampled, moments),
    ...checkArrivals(idle, moments),
  ]
}

/** If a period ends in the past with a backlog, and its log now seems idle, only the latest commits can show that records arrive late. */
async function readLatestCommits(
  lookup: EndOffsetLookup,
  partitions: readonly PartitionPoints[],
  past: GroupPast,
  { readCommits, signal }: PeriodRequest,
): Promise<readonly ConsumedLog[]> {
  const nowMs = Math.floor(Math.max(0, ...partitions.map(it => it.log.readAtMs)))
  const recentMs = nowMs - clockToleranceMs
  if (past.toMs >= recentMs) return partitions
  const logs = partitions
    .filter(({ log, points }) => !log.settings?.hasLogAppendTime && points.slice(-1).some(it => isUnconfirmed(log, it)))
    .map(it => it.log)
  await lookup.lookUp(listQueries(logs, [recentMs]), signal)
  if (!logs.some(it => it.findSpan(recentMs)?.toMs === Infinity)) return partitions
  const latest = await readCommits({ fromMs: Math.max(0, nowMs - 2 * nearbyMs), toMs: nowMs })
  const commitsByKey = new Map(latest?.partitions.map(it => [toKey(it), it]))
  return partitions.map(({ log, commits }) => ({ log, commits: commitsByKey.get(toKey(log)) ?? commits }))
}
