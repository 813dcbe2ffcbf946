// A probe feeds the triggers of one watch with what the pages also show, and says whether the condition can be observed.
import { toFailure } from '../../base/failures.ts'
import type { WatchCondition } from '../../contract/calls/watches.ts'
import { isFailedRead } from '../../contract/coverage.ts'
import type { Diagnosis, GroupDiagnosis } from '../../contract/views/findings.ts'
import type { SetTailItem } from '../../contract/views/search.ts'
import type { ClusterSample } from '../../sampling/cluster-sample.ts'
import {
  createCaughtUpTrigger,
  createGapTrigger,
  createLagTrigger,
  createMatchTrigger,
  createProblemTrigger,
} from './triggers.ts'
import type { Interruption, WatchEvent } from './watch-events.ts'

type MatchCondition = Extract<WatchCondition, { kind: 'match' }>

export interface WatchSources {
  readonly getSample: () => Pick<ClusterSample, 'asOfMs' | 'failure' | 'groupsFailure'>
  readonly hasTopic: (topic: string) => boolean
  readonly diagnose: () => Promise<Diagnosis>
  readonly diagnoseGroup: (group: string) => Promise<GroupDiagnosis | null>
  readonly tail: (condition: MatchCondition) => AsyncIterable<SetTailItem>
}

interface ProbeContext extends WatchSources {
  readonly monotonicMs: () => number
  readonly emit: (event: WatchEvent | undefined) => void
}

export type ProbeStatus = 'starting' | 'watching' | 'missing' | Interruption
export type WatchProbe = () => Promise<ProbeStatus>

export function createProbe(condition: WatchCondition, context: ProbeContext): WatchProbe {
  const probe = chooseProbe(condition, context)
  return async () => {
    const { failure, asOfMs } = context.getSample()
    if (failure !== null) return 'unreachable'
    return asOfMs === 0 ? 'starting' : await probe()
  }
}

function chooseProbe(condition: WatchCondition, context: ProbeContext): WatchProbe {
  if (condition.kind === 'problem') return probeFindings(context)
  return condition.kind === 'match' ? probeTopic(condition, context) : probeGroup(condition, context)
}

function probeFindings({ diagnose, emit, monotonicMs }: ProbeContext): WatchProbe {
  const trigger = createProblemTrigger()
  return async () => {
    const diagnosis = await diagnose()
    if (diagnosis.verdict === null) return 'starting'
    emit(trigger(diagnosis, monotonicMs()))
    return 'watching'
  }
}

function probeGroup(condition: Extract<WatchCondition, { group: string }>, context: ProbeContext): WatchProbe {
  const trigger = condition.kind === 'lag' ? createLagTrigger(condition.limit) : createCaughtUpTrigger()
  return async () => {
    const diagnosis = await context.diagnoseGroup(condition.group)
    if (diagnosis === null) return context.getSample().groupsFailure === null ? 'missing' : 'lag-unknown'
    const { lag, asOfMs } = diagnosis
    // With the sample's own time, reading one sample repeatedly proves no duration.
    context.emit(trigger(diagnosis, asOfMs))
    const isAboveLimit = condition.kind === 'lag' && lag.kind === 'at-least' && lag.records > condition.limit
    return lag.kind === 'exact' || isAboveLimit ? 'watching' : 'lag-unknown'
  }
}

/** A tail reports every failed attempt, but not its recovery. */
const tailFailureMs = 5_000

function probeTopic(condition: MatchCondition, { tail, hasTopic, emit, monotonicMs }: ProbeContext): WatchProbe {
  const triggers = [createMatchTrigger(condition.topic), createGapTrigger()]
  let status: ProbeStatus = 'starting'
  let failedAtMs = -Infinity
  // The metadata of a large cluster may not have a new topic yet.
  let wasListed = false
  let hasStarted = false
  let needsRetry = false
  async function follow(): Promise<void> {
    for await (const item of tail(condition)) {
      // A retry starts at the end offsets, so it skips whatever was produced since the failed attempt.
      if (!hasStarted && status === 'unreadable') emit({ kind: 'unsearched' })
      hasStarted = true
      if (item.kind === 'failure') failedAtMs = monotonicMs()
      else status = item.kind === 'rows' && item.coverage.gaps.some(isFailedRead) ? 'unreadable' : 'watching'
      if (item.kind === 'rows') for (const trigger of triggers) emit(trigger(item, monotonicMs()))
    }
  }
  const end = () => emit({ kind: 'ended', reason: 'failed' })
  /** A running tail outlasts an outage by itself, but it cannot start during one. */
  function handleFailure(error: unknown): void {
    const { code, retriable } = toFailure(error)
    needsRetry = !hasStarted && retriable === true && code !== 'NOT_FOUND'
    if (needsRetry) status = 'unreadable'
    else end()
  }
  function start(): void {
    needsRetry = false
    follow().then(end, handleFailure)
  }
  start()
  return async () => {
    if (hasTopic(condition.topic)) wasListed = true
    else if (wasListed) return 'missing'
    if (needsRetry) start()
    return monotonicMs() - failedAtMs < tailFailureMs ? 'unreadable' : status
  }
}
