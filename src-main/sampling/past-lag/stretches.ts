// Decides what still has to be rebuilt, and what to show where a period has been rebuilt more than once.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { isComplete } from '../../contract/lag.ts'
import type { Stall } from '../../contract/views/groups.ts'
import type { CommitPeriod, PastGroupEvent, PastOmission, SkippedRecords, TimeRange } from '../../contract/views/past-lag.ts'
import type { RebuiltStretch } from '../lag-history/rebuilt-stretches.ts'
import type { StoredSample } from '../lag-history/series-codec.ts'
import { isInRange, listKnownPeriods } from '../../shared/past-lag.ts'
import { formatDuration } from '../../shared/text/numbers.ts'
import { joinStalls, toStallKey } from './past-stalls.ts'
import { intersectPeriods, subtractPeriods, unitePeriods, widenPeriod } from './periods.ts'

/** Transactions and delayed records can still change this much of the past. It is a producer's default `delivery.timeout.ms`. */
const settlingMs = 120_000

/** Whether another attempt could find what was omitted. */
const isRetriable: Readonly<Record<PastOmission['reason'], boolean>> = {
  denied: true,
  hidden: true,
  budget: true,
  failed: true,
  'share-group': true,
  compacted: false,
  deleted: false,
  recreated: false,
  uncommitted: false,
  timestamps: false,
  estimated: false,
}

/** Samples lie on whole seconds, so a shorter period has no line to draw. */
const periodMinMs = 2_000

export const isDrawable = ({ fromMs, toMs }: TimeRange): boolean => toMs - fromMs >= periodMinMs

/** Returns the parts of a stretch that need no further attempt. What had not settled when it was rebuilt gets one more. */
export function listFinishedPeriods(stretch: RebuiltStretch, nowMs: number): TimeRange[] {
  const hasSettled = nowMs >= stretch.toMs + settlingMs
  const toMs = hasSettled ? Math.min(stretch.toMs, stretch.rebuiltAtMs - settlingMs) : stretch.toMs
  const retriable = stretch.omissions.filter(it => isRetriable[it.reason])
  return subtractPeriods([{ fromMs: stretch.fromMs, toMs }], retriable).filter(isDrawable)
}

/** The periods of a range that were not sampled, and the interval at which they need samples. */
export interface SamplingGaps {
  readonly gaps: readonly TimeRange[]
  readonly stepMs: number
}

/** Newest first. */
export function findMissingPeriods(
  stretches: readonly RebuiltStretch[],
  { gaps, stepMs }: SamplingGaps,
  nowMs: number,
): TimeRange[] {
  const finished = stretches
    .filter(it => it.stepMs <= stepMs && it.activity !== undefined)
    .flatMap(it => listFinishedPeriods(it, nowMs))
  return subtractPeriods(gaps, finished).filter(isDrawable).reverse()
}

/** The periods in which a stretch is the one to show. */
interface Claim {
  readonly stretch: RebuiltStretch
  periods: readonly TimeRange[]
}

/** What a stretch knows, best first. So a contradiction replaces an older lag, while compaction or a denial does not. */
const knowledgeLevels: readonly ((stretch: RebuiltStretch) => readonly TimeRange[])[] = [
  ({ samples, omissions, stepMs }) => [
    ...listKnownPeriods(samples, it => isComplete(it.lag)),
    ...omissions.filter(it => it.reason === 'timestamps').map(it => widenPeriod(it, stepMs)),
  ],
  ({ samples }) => listKnownPeriods(samples, it => it.lag.kind !== 'unknown'),
  stretch => [stretch],
]

/** A stretch that covers only part of a contradiction may not have seen its evidence, and can only correct its outermost steps. */
function listOpenContradictions(stretch: RebuiltStretch, oldestFirst: readonly RebuiltStretch[]): TimeRange[] {
  const newer = oldestFirst.slice(oldestFirst.indexOf(stretch) + 1)
  return stretch.omissions
    .filter(
      ({ reason, fromMs, toMs }) => reason === 'timestamps' && !newer.some(it => isInRange(it, fromMs) && isInRange(it, toMs)),
    )
    .map(it => widenPeriod(it, -stretch.stepMs))
}

/** Shows each moment from the stretch that knows it best. Among equals, one that is fine enough wins, and then the newest. */
export function overlayStretches(
  oldestFirst: readonly RebuiltStretch[],
  { gaps, stepMs }: SamplingGaps,
): Required<Pick<RebuiltStretch, 'samples' | 'events' | 'stalls' | 'possibleStalls' | 'activity' | 'skips' | 'omissions'>> {
  const stretches = oldestFirst.toReversed().sort((a, b) => Math.max(a.stepMs, stepMs) - Math.max(b.stepMs, stepMs))
  const claims = stretches.map((stretch): Claim => ({ stretch, periods: [] }))
  let unclaimed = gaps
  for (const listPeriods of [(it: RebuiltStretch) => listOpenContradictions(it, oldestFirst), ...knowledgeLevels])
    for (const claim of claims) {
      const periods = intersectPeriods(intersectPeriods([claim.stretch], listPeriods(claim.stretch)), unclaimed)
      claim.periods = unitePeriods([...claim.periods, ...periods])
      unclaimed = subtractPeriods(unclaimed, periods)
    }
  const omissions = joinOmissions(claims, stepMs)
  const omitted = omissions.filter(it => it.reason !== 'estimated' && it.reason !== 'uncommitted')
  const shown = subtractPeriods(gaps, omitted).filter(isDrawable)
  // A short stretch may lack the commits that make a wait a stall, so all stretches count.
  const possibleStalls = joinStalls(
    stretches.flatMap(it => it.possibleStalls ?? []),
    gaps,
  )
  const isPossible = (stall: Stall) =>
    stall.isProbable &&
    possibleStalls.some(it => toStallKey(it) === toStallKey(stall) && it.fromMs <= stall.untilMs && stall.fromMs <= it.untilMs)
  const stalls = joinStalls(
    stretches.flatMap(it => it.stalls ?? []).filter(it => !isPossible(it)),
    shown,
  )
  return {
    samples: joinSamples(claims, gaps),
    events: joinEvents(stretches, gaps),
    stalls,
    possibleStalls,
    activity: joinActivity(oldestFirst, gaps),
    skips: joinSkips(oldestFirst, gaps),
    omissions,
  }
}

/** The newest stretch that knows a moment wins. An older one may have read commits that compaction has removed since. */
function joinActivity(oldestFirst: readonly RebuiltStretch[], gaps: readonly TimeRange[]): CommitPeriod[] {
  let unclaimed = gaps
  const periods: CommitPeriod[] = []
  for (const { activity = [] } of oldestFirst.toReversed()) {
    for (const [kind, same] of groupedBy(activity, it => it.kind))
      for (const it of intersectPeriods(same, kind === 'jumped' ? gaps : unclaimed)) periods.push({ ...it, kind })
    unclaimed = subtractPeriods(unclaimed, activity)
  }
  return [...groupedBy(periods, it => it.kind)]
    .flatMap(([kind, same]) => unitePeriods(same).map(it => ({ ...it, kind })))
    .sort((a, b) => a.fromMs - b.fromMs)
}

/** The newest stretch wins, so that a jump replaces the pending one. */
function joinSkips(oldestFirst: readonly RebuiltStretch[], gaps: readonly TimeRange[]): SkippedRecords[] {
  const skips = oldestFirst.flatMap(it => it.skips ?? []).filter(it => gaps.some(gap => isInRange(gap, it.atMs)))
  return [...new Map(skips.map(it => [`${it.topic} ${it.partition} ${it.fromOffset}`, it])).values()].sort(
    (a, b) => a.atMs - b.atMs,
  )
}

function joinSamples(claims: readonly Claim[], gaps: readonly TimeRange[]): StoredSample[] {
  const samples = claims
    .flatMap(({ stretch, periods }) => stretch.samples.filter(it => periods.some(period => isInRange(period, it.atMs))))
    .sort((a, b) => a.atMs - b.atMs)
  const covered = intersectPeriods(
    gaps,
    claims.flatMap(it => listKnownPeriods(it.stretch.samples, () => true)).map(it => widenPeriod(it, periodMinMs)),
  )
  return samples.map((sample, index) => {
    const previousMs = samples[index - 1]?.atMs
    if (previousMs === undefined) return sample
    const isConnected = covered.some(it => it.fromMs <= previousMs && sample.atMs <= it.toMs)
    return isConnected ? sample : { ...sample, gapSinceMs: previousMs }
  })
}

/** Each moment's events come from one stretch, because another may word the same ones differently. */
function joinEvents(stretches: readonly RebuiltStretch[], gaps: readonly TimeRange[]): PastGroupEvent[] {
  const eventsByTime = new Map(stretches.toReversed().flatMap(it => [...groupedBy(it.events, event => event.atMs)]))
  return [...eventsByTime.values()]
    .flat()
    .filter(it => gaps.some(gap => isInRange(gap, it.atMs)))
    .sort((a, b) => a.atMs - b.atMs)
}

function noteCoarseness({ fromMs, toMs, stepMs }: RebuiltStretch): PastOmission {
  return {
    fromMs,
    toMs,
    reason: 'estimated',
    message: `These points were rebuilt earlier, and are ${formatDuration(stepMs)} apart.`,
  }
}

function joinOmissions(claims: readonly Claim[], stepMs: number): PastOmission[] {
  const clipped = claims.flatMap(({ stretch, periods }) =>
    stretch.omissions
      .concat(stretch.stepMs > stepMs ? noteCoarseness(stretch) : [])
      .flatMap(omission => intersectPeriods([omission], periods.filter(isDrawable)).map(it => ({ ...omission, ...it }))),
  )
  return [...groupedBy(clipped, it => it.message).values()]
    .flatMap(same => unitePeriods(same).map(it => ({ ...(same[0] as PastOmission), ...it })))
    .sort((a, b) => a.fromMs - b.fromMs)
}
