/** QUO-03: the time over which a rate is measured. */
export interface QuotaWindow {
  /** `quota.window.num` */
  readonly samplesMax: number
  /** `quota.window.size.seconds` */
  readonly sampleMs: number
}

/** Kafka's defaults. */
export const defaultWindow: QuotaWindow = { samplesMax: 11, sampleMs: 1000 }

/** QUO-03: `throttle_time_ms` is an int32, which the delay for a tiny quota would exceed. */
export const throttleMsMax = 2 ** 31 - 1

/** The minimum time over which a client's rate is measured, so that its first requests do not count as a burst. */
export const windowMs = ({ sampleMs, samplesMax }: QuotaWindow): number => Math.max(1, samplesMax - 1) * sampleMs

interface Sample {
  readonly startMs: number
  value: number
}

/** Measures a rate, such as bytes per second, for a quota. Amounts are summed into samples of `sampleMs`, which expire one by one. */
export class Rate {
  readonly #mode: 'whole-window' | 'since-first'
  readonly #window: QuotaWindow
  #samples: Sample[] = []

  /**
   * The modes differ while there are only a few samples. `whole-window`, for client quotas, divides the total by at least `windowMs`.
   * `since-first`, for replication throttles, divides it by the time since the first sample.
   */
  constructor(mode: 'whole-window' | 'since-first' = 'whole-window', window = defaultWindow) {
    this.#mode = mode
    this.#window = window
  }

  record(value: number, nowMs: number): void {
    this.#dropExpiredSamples(nowMs)
    let sample = this.#samples.at(-1)
    if (sample === undefined || nowMs - sample.startMs >= this.#window.sampleMs) {
      sample = { startMs: nowMs, value: 0 }
      this.#samples.push(sample)
    }
    sample.value += value
  }

  perSecond(nowMs: number): number {
    this.#dropExpiredSamples(nowMs)
    const total = this.#samples.reduce((sum, sample) => sum + sample.value, 0)
    return total / (this.#measuredDurationMs(nowMs) / 1000)
  }

  /** Returns how long the client must pause to bring its rate down to `quotaPerSecond`, or 0 if it is within the quota (QUO-03). */
  throttleMs(quotaPerSecond: number, nowMs: number): number {
    const rate = this.perSecond(nowMs)
    if (rate <= quotaPerSecond) return 0
    return Math.min(Math.ceil(((rate - quotaPerSecond) / quotaPerSecond) * this.#measuredDurationMs(nowMs)), throttleMsMax)
  }

  /** The amount that can be added until the rate reaches `quotaPerSecond`; negative when it is above. */
  room(quotaPerSecond: number, nowMs: number): number {
    return (quotaPerSecond - this.perSecond(nowMs)) * (this.#measuredDurationMs(nowMs) / 1000)
  }

  /** Returns the time by which the total of the samples is divided. */
  #measuredDurationMs(nowMs: number): number {
    const { sampleMs } = this.#window
    const elapsedMs = nowMs - (this.#samples[0]?.startMs ?? nowMs)
    if (this.#mode === 'since-first') return Math.max(elapsedMs, sampleMs)
    // Pad the time with empty samples up to the minimum window, as Kafka does.
    const missingSamples = Math.max(0, windowMs(this.#window) / sampleMs - Math.floor(elapsedMs / sampleMs))
    return elapsedMs + missingSamples * sampleMs
  }

  #dropExpiredSamples(nowMs: number): void {
    const cutoffMs = nowMs - this.#window.samplesMax * this.#window.sampleMs
    if ((this.#samples[0]?.startMs ?? nowMs) > cutoffMs) return
    this.#samples = this.#samples.filter(sample => sample.startMs > cutoffMs)
  }
}
