import { cpus, loadavg } from 'node:os'
import { formatSeconds } from '../../../monitoring/diagnosis/wording.ts'
import { inconclusive, type ScenarioVerdict } from './verdict.ts'

export interface LoadSample {
  readonly atMs: number
  /** The CPU time of this process so far. */
  readonly cpuMs: number
  /** Always 0 on Windows. */
  readonly loadPerCore: number
}

export const loadSampleEveryMs = 250
/** Correct applications have passed at 22 processes per core, and timed out at 65. */
const loadPerCoreMax = 25
/** The shortest session timeout in the built-in scenarios. */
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

  /** After an overload, a failure that a lack of time can explain is inconclusive. Every other failure stands. */
  review({ mayBeTimeout, ...verdict }: ScenarioVerdict): ScenarioVerdict {
    const isStalled = this.#stalledMs >= stalledMaxMs
    if (verdict.state !== 'missed' || mayBeTimeout !== true || (!isStalled && this.#peakLoad < loadPerCoreMax)) return verdict
    const sign = isStalled
      ? `the run stalled for ${formatSeconds(this.#stalledMs)}`
      : `its load reached ${Math.round(this.#peakLoad)} per core`
    return { ...verdict, ...inconclusive(`${verdict.evidence} The machine was overloaded (${sign}), so run the scenario again.`) }
  }
}
