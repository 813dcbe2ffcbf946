// Judges the expectations of a chaos scenario after its timeline, which produces the input and injects the faults, has ended.
// The application may still be catching up then. So a verdict such as "3 records are missing" is reported as waiting, and judged again,
// until the records have arrived or the application has made no progress for the scenario's timeout.
import { setTimeout as pause } from 'node:timers/promises'
import type { EvidenceCollector } from './evidence-collector.ts'
import type { Expectation, Scenario } from './scenario.ts'
import type { ScenarioTimeline } from './timeline.ts'
import { applyTimeout, judge } from './verdicts/judge.ts'
import { type Evidence, inconclusive, type ScenarioVerdict } from './verdicts/verdict.ts'

interface JudgingParts {
  readonly scenario: Scenario
  readonly timeline: Pick<ScenarioTimeline, 'poison' | 'isRestarting'>
  readonly timelineEndMs: number
  readonly collector: EvidenceCollector
  /** Why the faults may have had less effect than intended. If set, no expectation passes. */
  readonly doubt: string | undefined
  readonly signal: AbortSignal
}

const judgeEveryMs = 700

/** Passes the verdicts of each round to `onVerdicts`, one for each expectation. Resolves when none of them is waiting. */
export async function judgeUntilFinal(
  { scenario, timeline, timelineEndMs, collector, doubt, signal }: JudgingParts,
  onVerdicts: (verdicts: readonly ScenarioVerdict[]) => void,
): Promise<void> {
  const { expectations, timeoutMs } = scenario
  const progress = new ProgressTracker(timelineEndMs)
  for (;;) {
    const evidence = await collector.collect()
    // The topics are not read at the same instant, so the evidence may have an output whose input came too late to be read.
    // The inputs are therefore taken from a second read.
    const inputLogs = expectations.some(comparesInputWithOutput) ? await collector.readAllLogs() : evidence.logs
    const inputs = { ...scenario, logs: inputLogs, poison: timeline.poison }
    const currentVerdicts = expectations.map(it => judge(it, evidence, inputs))
    progress.update(currentVerdicts, evidence, timeline.isRestarting)
    // `applyTimeout` turns a verdict that more records could still change into a waiting one, unless the timeout has passed.
    const wait = { waitedMs: evidence.nowMs - timelineEndMs, idleMs: evidence.nowMs - progress.lastProgressMs, timeoutMs }
    const reportedVerdicts = currentVerdicts.map(it => applyDoubt(applyTimeout(it, wait), doubt))
    onVerdicts(reportedVerdicts)
    if (reportedVerdicts.every(it => it.state !== 'waiting')) return
    await pause(judgeEveryMs, undefined, { signal })
  }
}

/** Notes when the application last made progress after the end of the timeline. The scenario's timeout counts from then. */
class ProgressTracker {
  lastProgressMs: number
  #lowestPendingCount = Number.POSITIVE_INFINITY

  constructor(timelineEndMs: number) {
    this.lastProgressMs = timelineEndMs
  }

  /** Progress means that fewer records are pending than ever, that the application is restarting, or that its result has changed. */
  update(verdicts: readonly ScenarioVerdict[], { nowMs, result }: Evidence, isRestarting: boolean): void {
    const pendingCount = verdicts.reduce((sum, it) => sum + (it.pendingCount ?? 0), 0)
    const isProgressing = pendingCount < this.#lowestPendingCount || isRestarting
    this.lastProgressMs = Math.max(isProgressing ? nowMs : this.lastProgressMs, result?.changedMs ?? 0)
    this.#lowestPendingCount = Math.min(this.#lowestPendingCount, pendingCount)
  }
}

/** True for an expectation about the records that flow `from` an input topic `to` an output topic. */
const comparesInputWithOutput = (expectation: Expectation) => 'from' in expectation

/** A pass (`met`) proves nothing if the faults may have had too little effect. */
const applyDoubt = (verdict: ScenarioVerdict, doubt: string | undefined): ScenarioVerdict =>
  verdict.state === 'met' && doubt !== undefined ? { ...verdict, ...inconclusive(doubt) } : verdict
