// Tracks each topic's produce rate over the last five minutes, for the sparklines of the topic list. A line has one rate for
// each step of about 5 s. In a large cluster, a topic may be sampled less often than that, so its line repeats the last rate
// until the next sample.
// Example: the line ends with 10, and two steps pass without a sample: 10, 10, 10. The third step has a sample with 300 new
// records in 15 s, and corrects all three steps: 10, 20, 20, 20.
import type { TopicRates } from '../../contract/views/topics.ts'

const stepMs = 5_000
const stepsMax = 60

/** The records of a topic since its first sample, and the time of its last sample. */
interface TopicCount {
  readonly appended: number
  readonly asOfMs: number | null
}

interface Line {
  /** `appended` and `asOfMs` are those of the last sample that the line includes. */
  appended: number
  asOfMs: number
  /** The steps since the topic's last sample. */
  waitedSteps: number
  /** Undefined while the topic has been idle for the whole period. */
  perSecond?: number[] | undefined
}

export class TopicRateLines {
  #stepTimes: readonly number[] = []
  #lastStepMs: number | undefined
  readonly #lines = new Map<string, Line>()

  /** Adds a step to every line, unless the last step is too recent. */
  add(atMs: number, counts: ReadonlyMap<string, TopicCount>): void {
    if (this.#lastStepMs !== undefined && Math.abs(atMs - this.#lastStepMs) < stepMs) return
    const previousStepMs = this.#lastStepMs
    this.#lastStepMs = atMs
    if (previousStepMs !== undefined) this.#stepTimes = [...this.#stepTimes, atMs].slice(-stepsMax)
    for (const topic of this.#lines.keys()) if (!counts.has(topic)) this.#lines.delete(topic)
    for (const [topic, count] of counts) {
      if (count.asOfMs === null) continue
      const line = this.#lines.get(topic)
      if (line !== undefined) this.#addStep(line, count.asOfMs, count)
      else if (previousStepMs === undefined) {
        // The very first call only records where each topic starts.
        this.#lines.set(topic, { appended: count.appended, asOfMs: count.asOfMs, waitedSteps: 0 })
      } else {
        // The topic is new since the previous step, so its first sample may already have growth.
        const newLine = { appended: 0, asOfMs: previousStepMs, waitedSteps: 0 }
        this.#lines.set(topic, newLine)
        this.#addStep(newLine, count.asOfMs, count)
      }
    }
  }

  /** Idle topics are left out. */
  list(topics: Iterable<string> = this.#lines.keys()): TopicRates {
    const lines = [...topics].flatMap(topic => {
      const perSecond = this.#lines.get(topic)?.perSecond
      return perSecond === undefined ? [] : [{ topic, perSecond: [...perSecond] }]
    })
    return { atMs: this.#stepTimes, topics: lines }
  }

  /** Extends `line` by one step, in place. `asOfMs` is the time of the topic's last sample. */
  #addStep(line: Line, asOfMs: number, { appended }: TopicCount): void {
    const { perSecond: rates } = line
    if (rates !== undefined) {
      rates.push(rates.at(-1) ?? 0)
      if (rates.length > this.#stepTimes.length) rates.shift()
    }
    line.waitedSteps += 1
    const hasNewSample = asOfMs !== line.asOfMs
    if (!hasNewSample) return

    const elapsedSeconds = (asOfMs - line.asOfMs) / 1_000
    const hasClockGoneBack = elapsedSeconds < 0
    const averageRate = hasClockGoneBack ? 0 : Math.max(0, appended - line.appended) / elapsedSeconds
    const stepsSincePreviousSample = line.waitedSteps
    line.waitedSteps = 0
    line.appended = appended
    line.asOfMs = asOfMs

    const isStillIdle = rates === undefined && averageRate === 0
    if (isStillIdle) return
    const correctedRates = rates ?? this.#stepTimes.map(() => 0)
    correctedRates.fill(averageRate, -stepsSincePreviousSample)
    line.perSecond = correctedRates.some(it => it > 0) ? correctedRates : undefined
  }
}
