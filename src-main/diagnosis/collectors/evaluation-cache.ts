// Shares one evaluation of a cluster's diagnosis among all callers for a while, because an evaluation is expensive.
// A large cluster is polled slowly, so its evaluations are reused for longer.
import { isDeepStrictEqual } from 'node:util'
import type { ClusterSample } from '../../sampling/cluster-sample.ts'
import type { ConnectionMonitor } from '../../sampling/connection-monitor.ts'

type Sampler = ConnectionMonitor['sampler']

/** The properties of a sample that change when an outage begins or ends. */
interface Availability {
  readonly hasBeenSampled: boolean
  readonly isReachable: boolean
  readonly brokerCount: number
}

const evaluationIntervalMinMs = 900

export class EvaluationCache<Result> {
  readonly #sampler: Sampler
  readonly #nowMs: () => number
  readonly #evaluate: () => Promise<Result>
  #last: { readonly atMs: number; readonly availability: Availability; readonly result: Promise<Result> } | undefined

  constructor(sampler: Sampler, nowMs: () => number, evaluate: () => Promise<Result>) {
    this.#sampler = sampler
    this.#nowMs = nowMs
    this.#evaluate = evaluate
  }

  /** Returns the last evaluation, or starts a new one if that is too old. `maxAgeMs` can shorten the usual interval. */
  get({ maxAgeMs = Number.POSITIVE_INFINITY }: { readonly maxAgeMs?: number } = {}): Promise<Result> {
    const availability = readAvailability(this.#sampler.now.value)
    const atMs = this.#nowMs()
    const limitMs = Math.min(maxAgeMs, this.#chooseIntervalMs(availability))
    if (this.#last === undefined || Math.abs(atMs - this.#last.atMs) >= limitMs)
      this.#last = { atMs, availability, result: this.#evaluate() }
    return this.#last.result
  }

  /** The beginning and the end of an outage must show at once, even in a large cluster. */
  #chooseIntervalMs(availability: Availability): number {
    const hasAvailabilityChanged = !isDeepStrictEqual(availability, this.#last?.availability)
    if (hasAvailabilityChanged) return evaluationIntervalMinMs
    // This is how often the sampler recomputes its cluster-wide totals. It is 0 in a small cluster, where every poll does that.
    const totalsIntervalMs = this.#sampler.surveyIntervalMs()
    return Math.max(evaluationIntervalMinMs, 1.5 * totalsIntervalMs)
  }
}

const readAvailability = ({ asOfMs, cluster, failure }: ClusterSample): Availability => ({
  hasBeenSampled: asOfMs > 0,
  isReachable: failure === null,
  brokerCount: cluster.brokers.size,
})
