// A trigger gets successive observations, and returns an event once for each occurrence of its condition.
import { type Gap, type GapReason, isFailedRead } from '../../contract/coverage.ts'
import { findingIds } from '../../contract/finding-catalogue.ts'
import { isCaughtUp } from '../../contract/lag.ts'
import type { Diagnosis, Finding, GroupDiagnosis } from '../../contract/views/findings.ts'
import type { TailRows } from '../../contract/views/search.ts'
import type { WatchEvent } from './watch-events.ts'

export type Trigger<Observation> = (observation: Observation, nowMs: number) => WatchEvent | undefined

/** One fault causes several findings within seconds. They are collected until none has been added for this long. */
const stormQuietMs = 5_000
/** Both the longest wait for a storm to end, and the shortest time between two notifications about findings. */
const stormMaxMs = 30_000
const closedAlarmsMax = 1_000

/** Reports the alarms that open after the first diagnosis. */
export function createProblemTrigger(): Trigger<Pick<Diagnosis, 'findings' | 'alarmCount'>> {
  const findNewAlarms = trackAlarms()
  const collected = new Map<string, Finding>()
  let firstMs = 0
  let lastMs = 0
  let notifiedMs = -Infinity
  return ({ findings, alarmCount }, nowMs) => {
    for (const alarm of findNewAlarms(findings.slice(0, alarmCount))) {
      if (collected.size === 0) firstMs = nowMs
      lastMs = nowMs
      collected.set(alarm.key, alarm)
    }
    const isStormOver = nowMs - lastMs >= stormQuietMs || nowMs - firstMs >= stormMaxMs
    if (collected.size === 0 || !isStormOver || nowMs - notifiedMs < stormMaxMs) return undefined
    // A risk that has already ended needs no attention, such as the replicas of a restarted broker that have caught up.
    const openKeys = new Set(findings.map(it => it.key))
    const alarms = [...collected.values()].filter(it => it.level === 'problem' || openKeys.has(it.key))
    collected.clear()
    if (alarms.length === 0) return undefined
    notifiedMs = nowMs
    const ids = findingIds.filter(id => alarms.some(it => it.id === id))
    const onlyAlarm = alarms.length === 1 ? alarms[0] : undefined
    return { kind: 'problem', count: alarms.length, ids, about: onlyAlarm?.about ?? { kind: 'cluster' } }
  }
}

/** An alarm that returns with the same start was only hidden, for example by its cause, and is not new. */
function trackAlarms(): (alarms: readonly Finding[]) => Finding[] {
  let open: Map<string, Finding> | undefined
  let closed: Finding[] = []
  const isReturning = ({ key, sinceMs }: Finding) =>
    sinceMs !== null && closed.some(it => it.key === key && it.sinceMs === sinceMs)
  return alarms => {
    // An unreachable cluster is reported as an interruption.
    const added = alarms.filter(it => open?.has(it.key) === false && it.id !== 'unreachable' && !isReturning(it))
    // An outage hides all other findings, without closing them.
    const isOutage = alarms.some(it => ['unreachable', 'no-controller', 'cluster-failed'].includes(it.id))
    const previous = [...(open?.values() ?? [])]
    const current = new Map([...(isOutage ? previous : []), ...alarms].map(it => [it.key, it]))
    closed = [...closed, ...previous.filter(it => !current.has(it.key))].slice(-closedAlarmsMax)
    open = current
    return added
  }
}

export type LagObservation = Pick<GroupDiagnosis, 'lag' | 'trend' | 'members'>

const findLongestCommitIntervalMs = ({ members }: LagObservation): number =>
  members.reduce((longest, it) => Math.max(longest, it.commitsEveryMs ?? 0), 0)

/** Any backlog counts as `keeping-up` until its first commit is overdue, so the trend must outlast a commit interval by this much. */
const keepingUpMarginMs = 10_000

/** A busy group never shows a lag of 0. It has caught up when its records are only waiting for the next commit. */
export function createCaughtUpTrigger(): Trigger<LagObservation> {
  let keepingUpSinceMs = Infinity
  return (group, nowMs) => {
    const isKeepingUp = group.lag.kind === 'exact' && group.trend === 'keeping-up'
    keepingUpSinceMs = isKeepingUp ? Math.min(keepingUpSinceMs, nowMs) : Infinity
    const hasKeptUp = nowMs - keepingUpSinceMs >= findLongestCommitIntervalMs(group) + keepingUpMarginMs
    return isCaughtUp(group.lag) || hasKeptUp ? { kind: 'caught-up' } : undefined
  }
}

const lagRecoveryMs = 60_000

/** Every commit can take the lag below the limit. It has only recovered once it has stayed there for several commits. */
export function createLagTrigger(limit: number): Trigger<LagObservation> {
  let isReported = false
  let belowSinceMs = Infinity
  return (group, nowMs) => {
    const { lag } = group
    belowSinceMs = lag.kind === 'exact' && lag.records <= limit ? Math.min(belowSinceMs, nowMs) : Infinity
    if (nowMs - belowSinceMs >= Math.max(lagRecoveryMs, 2 * findLongestCommitIntervalMs(group))) isReported = false
    if (isReported || lag.kind === 'unknown' || lag.records <= limit) return undefined
    isReported = true
    return { kind: 'lag', lag, limit }
  }
}

const burstQuietMs = 30_000

/** Reports the first match of each burst. */
export function createMatchTrigger(topic: string): Trigger<Pick<TailRows, 'rows' | 'skipped'>> {
  let lastMatchMs = -Infinity
  return ({ rows, skipped: [skipped] }, nowMs) => {
    const first = skipped === undefined ? rows[0] : { partition: skipped.partition, offset: skipped.fromOffset }
    if (first === undefined) return undefined
    const isNewBurst = nowMs - lastMatchMs >= burstQuietMs
    lastMatchMs = nowMs
    return isNewBurst ? { kind: 'match', first: { topic, partition: first.partition, offset: first.offset } } : undefined
  }
}

function mayHideMatch(gap: Gap): boolean {
  // Without partitions, this is about matches that were found, but arrived too fast to be listed.
  if (gap.reason === 'limit') return gap.partitions.length > 0
  // These records are searched later.
  return !isFailedRead(gap) && gap.reason !== 'open-transaction'
}

/** Reports once for each reason that records were not searched. */
export function createGapTrigger(): Trigger<Pick<TailRows, 'coverage'>> {
  const reported = new Set<GapReason>()
  return ({ coverage }) => {
    const added = coverage.gaps.filter(it => mayHideMatch(it) && !reported.has(it.reason))
    for (const { reason } of added) reported.add(reason)
    return added.length > 0 ? { kind: 'unsearched' } : undefined
  }
}
