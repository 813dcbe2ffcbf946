import type { TopicRates } from '../../contract/views/topics.ts'

const stepMs = 5_000
const stepsMax = 60

/** The records of a topic since its first sample, and the time of its last sample. */
interface Count {
  readonly appended: number
  readonly asOfMs: number | null
}

interface Line {
  appended: number
  asOfMs: number
  /** The steps since the topic's last sample. */
  waitedSteps: number
  /** Undefined while the topic has been idle for the whole period. */
  perSecond?: number[] | undefined
}

/** Tracks each topic's produce rate over the last five minutes, for the sparklines of the topic list. */
export class TopicRateLines {
  #times: readonly number[] = []
  #stepAtMs: number | undefined
  readonly #lines = new Map<string, Line>()

  add(atMs: number, counts: ReadonlyMap<string, Count>): void {
    if (this.#stepAtMs !== undefined && Math.abs(atMs - this.#stepAtMs) < stepMs) return
    const previousMs = this.#stepAtMs
    this.#stepAtMs = atMs
    if (previousMs !== undefined) this.#times = [...this.#times, atMs].slice(-stepsMax)
    for (const topic of this.#lines.keys()) if (!counts.has(topic)) this.#lines.delete(topic)
    for (const [topic, count] of counts) {
      if (count.asOfMs === null) continue
      const line = this.#lines.get(topic)
      if (line !== undefined) this.#extend(line, count.asOfMs, count)
      else if (previousMs === undefined)
        this.#lines.set(topic, { appended: count.appended, asOfMs: count.asOfMs, waitedSteps: 0 })
      else {
        // The topic is new since the previous step, so its first sample may already have growth.
        const newLine = { appended: 0, asOfMs: previousMs, waitedSteps: 0 }
        this.#lines.set(topic, newLine)
        this.#extend(newLine, count.asOfMs, count)
      }
    }
  }

  /** Idle topics are left out. */
  list(topics: Iterable<string> = this.#lines.keys()): TopicRates {
    const lines = [...topics].flatMap(topic => {
      const perSecond = this.#lines.get(topic)?.perSecond
      return perSecond === undefined ? [] : [{ topic, perSecond: [...perSecond] }]
    })
    return { atMs: this.#times, topics: lines }
  }

  /** A topic that is waiting for its turn keeps its last rate. Its next sample then replaces that with the average since the last one. */
  #extend(line: Line, asOfMs: number, count: Count): void {
    const { perSecond: rates } = line
    if (rates !== undefined) {
      rates.push(rates.at(-1) ?? 0)
      if (rates.length > this.#times.length) rates.shift()
    }
    line.waitedSteps += 1
    if (asOfMs === line.asOfMs) return
    const { appended } = count
    const rate = asOfMs < line.asOfMs ? 0 : Math.max(0, appended - line.appended) / ((asOfMs - line.asOfMs) / 1_000)
    const steps = line.waitedSteps
    line.waitedSteps = 0
    line.appended = appended
    line.asOfMs = asOfMs
    if (rates === undefined && rate === 0) return
    const next = rates ?? this.#times.map(() => 0)
    // The average applies to all steps since the previous sample.
    next.fill(rate, -steps)
    line.perSecond = next.some(it => it > 0) ? next : undefined
  }
}
