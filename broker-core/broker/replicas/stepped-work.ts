import type { CancelTimer, Clock, Timers } from '../../kafka/env/clock.ts'

interface SteppedWorkOptions {
  readonly clock: Clock
  readonly timers: Timers
  /** How long it may keep the thread before others get a turn. */
  readonly timeSliceMs: number
  /** Receives an error of a step. Nothing is done afterwards. */
  bug(error: unknown): void
}

interface Job {
  readonly steps: Iterator<void>
  readonly done: () => void
}

/**
 * Does work in small steps, in the given order. It starts at once and yields the thread after each stretch, so that thousands of
 * steps delay no heartbeat. The queue is as long as the work that is not done yet.
 */
export class SteppedWork {
  readonly #options: SteppedWorkOptions
  #jobs: Job[] = []
  #isScheduled = false
  #isStopped = false
  #cancel: CancelTimer = () => {}

  constructor(options: SteppedWorkOptions) {
    this.#options = options
  }

  /** Resolves after the last step, or never if the work is stopped before. Small work is done when this returns. */
  add(steps: Iterator<void>): Promise<void> {
    const isDone = new Promise<void>(resolve => this.#jobs.push({ steps, done: resolve }))
    if (!this.#isScheduled) this.#stretch()
    return isDone
  }

  stop(): void {
    this.#isStopped = true
    this.#jobs = []
    this.#cancel()
  }

  #stretch(): void {
    const { clock, timeSliceMs, timers } = this.#options
    // Also set while it runs, because a step may add work.
    this.#isScheduled = true
    const untilMs = clock.monotonicMs() + timeSliceMs
    try {
      for (let job = this.#jobs[0]; job !== undefined && !this.#isStopped; job = this.#jobs[0]) {
        if (job.steps.next().done === true) {
          this.#jobs.shift()
          job.done()
        }
        if (clock.monotonicMs() < untilMs || this.#jobs.length === 0) continue
        this.#cancel = timers.soon(() => this.#stretch())
        return
      }
      this.#isScheduled = false
    } catch (error) {
      this.stop()
      this.#options.bug(error)
    }
  }
}
