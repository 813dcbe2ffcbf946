import type { CancelTimer, Clock, Timers } from '../../kafka/env/clock.ts'

interface SteppedWorkOptions {
  readonly clock: Clock
  readonly timers: Timers
  /** How long steps may run before the event loop gets a turn. */
  readonly timeSliceMs: number
  /** Called if a step throws. All work has been stopped by then. */
  bug(error: unknown): void
}

interface Job {
  readonly steps: Iterator<void>
  readonly done: () => void
}

/**
 * Runs jobs one after another. A job is an iterator, and each call of its `next` does one small step. Work starts at once, and yields to
 * the event loop after each time slice, so that thousands of steps don't delay heartbeats.
 */
export class SteppedWork {
  readonly #options: SteppedWorkOptions
  #jobs: Job[] = []
  #isRunningOrScheduled = false
  #isStopped = false
  #cancelNextSlice: CancelTimer = () => {}

  constructor(options: SteppedWorkOptions) {
    this.#options = options
  }

  /** Resolves after the last step, or never if `stop` comes first. If no other job is waiting, a short job finishes before this returns. */
  add(steps: Iterator<void>): Promise<void> {
    const isDone = new Promise<void>(resolve => this.#jobs.push({ steps, done: resolve }))
    if (!this.#isRunningOrScheduled) this.#runTimeSlice()
    return isDone
  }

  stop(): void {
    this.#isStopped = true
    this.#jobs = []
    this.#cancelNextSlice()
  }

  #runTimeSlice(): void {
    const { clock, timeSliceMs, timers } = this.#options
    // This is set before the steps run, because a step may call `add`, which must not start a nested slice.
    this.#isRunningOrScheduled = true
    const untilMs = clock.monotonicMs() + timeSliceMs
    try {
      for (let job = this.#jobs[0]; job !== undefined && !this.#isStopped; job = this.#jobs[0]) {
        if (job.steps.next().done === true) {
          this.#jobs.shift()
          job.done()
        }
        const isTimeUp = clock.monotonicMs() >= untilMs
        if (isTimeUp && this.#jobs.length > 0) {
          this.#cancelNextSlice = timers.soon(() => this.#runTimeSlice())
          return
        }
      }
      this.#isRunningOrScheduled = false
    } catch (error) {
      this.stop()
      this.#options.bug(error)
    }
  }
}
