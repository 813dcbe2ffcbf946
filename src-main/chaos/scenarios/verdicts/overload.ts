// A scenario tests an application by injecting faults, and ends with a verdict. On an overloaded machine, a correct application can fail
// with a timeout. This file detects such an overload, and changes the verdict from failed (`missed`) to inconclusive.
import { cpus, loadavg } from 'node:os'
import { formatSeconds } from '../../../diagnosis/wording.ts'
import { inconclusive, type ScenarioVerdict } from './verdict.ts'

export interface LoadSample {
  readonly atMs: number
  /** The CPU time of this process so far. */
  readonly cpuMs: number
  /** The one-minute load average, divided by the number of cores. Always 0 on Windows. */
  readonly loadPerCore: number
}

export const loadSampleEveryMs = 250
/** From this load on, the machine counts as overloaded. In measurements, correct applications passed at 22, and timed out at 65. */
const loadPerCoreMax = 25
/** Stalls of this total length count as an overload too. It is the shortest session timeout in the built-in scenarios. */
const stalledMaxMs = 3_000

export function sampleLoad(): LoadSample {
  const { user, system } = process.cpuUsage()
  return { atMs: Date.now(), cpuMs: (user + system) / 1_000, loadPerCore: (loadavg()[0] ?? 0) / Math.max(1, cpus().length) }
}

/** Notices when the machine withholds CPU time from a run, and so from its brokers and its application. */
export class OverloadDetector {
  #last = sampleLoad()
  #stalledMs = 0
  #peakLoad = 0

  /** A late sample counts as a stall, unless this process was busy itself. */
  add(sample: LoadSample): void {
    const last = this.#last
    const lateMs = sample.atMs - last.atMs - loadSampleEveryMs - (sample.cpuMs - last.cpuMs)
    if (lateMs > loadSampleEveryMs) this.#stalledMs += lateMs
    this.#peakLoad = Math.max(this.#peakLoad, sample.loadPerCore)
    this.#last = sample
  }

  /** After an overload, a failure that a lack of time can explain is inconclusive. Other verdicts are unchanged. */
  review({ mayBeTimeout, ...verdict }: ScenarioVerdict): ScenarioVerdict {
    const isStalled = this.#stalledMs >= stalledMaxMs
    const isOverloaded = isStalled || this.#peakLoad >= loadPerCoreMax
    const mayHaveTimedOut = verdict.state === 'missed' && mayBeTimeout === true
    if (!isOverloaded || !mayHaveTimedOut) return verdict
    const symptom = isStalled
      ? `the run stalled for ${formatSeconds(this.#stalledMs)}`
      : `its load reached ${Math.round(this.#peakLoad)} per core`
    return {
      ...verdict,
      ...inconclusive(`${verdict.evidence} The machine was overloaded (${symptom}), so run the scenario again.`),
    }
  }
}
