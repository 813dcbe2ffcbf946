// Runs long jobs in the background, such as copying logs, without blocking the event loop. In each *round*, every job does one small
// step. Rounds are repeated for one time slice. Then the scheduler pauses for as long, so that requests are served in between.

import type { CancelTimer, Clock, Timers } from '../../kafka/env/clock.ts'

/** A job is `busy` if it can continue right away, and `idle` if it is waiting for something or has ended. */
export type JobStatus = 'busy' | 'idle'

interface RoundRobinOptions<Job> {
  readonly clock: Clock
  readonly timers: Timers
  readonly timeSliceMs: number
  /** The pause after a round in which all jobs were idle. */
  readonly idleMs: number
  /** Does one step. It is called again and again, until the job is deleted from the scheduler. */
  step(job: Job): JobStatus
  /** Called if a step throws. The scheduler has been stopped by then. */
  bug(error: unknown): void
}

export class RoundRobinScheduler<Key, Job> {
  readonly #options: RoundRobinOptions<Job>
  /** The jobs take their turns in the map's insertion order. */
  readonly #jobs = new Map<Key, Job>()
  /** Set while the next time slice is scheduled. */
  #cancelTimer: CancelTimer | undefined
  #isStopped = false

  constructor(options: RoundRobinOptions<Job>) {
    this.#options = options
  }

  get(key: Key): Job | undefined {
    return this.#jobs.get(key)
  }

  add(key: Key, job: Job): void {
    this.#jobs.set(key, job)
    this.#schedule(0)
  }

  delete(key: Key): void {
    this.#jobs.delete(key)
  }

  /** No further time slice runs. */
  stop(): void {
    this.#isStopped = true
    this.#cancelTimer?.()
  }

  #schedule(delayMs: number): void {
    if (this.#isStopped || this.#cancelTimer !== undefined || this.#jobs.size === 0) return
    const { timers, timeSliceMs, idleMs } = this.#options
    this.#cancelTimer = timers.after(delayMs, () => {
      this.#cancelTimer = undefined
      try {
        const status = this.#runTimeSlice()
        this.#schedule(status === 'busy' ? timeSliceMs : idleMs)
      } catch (error) {
        this.stop()
        this.#options.bug(error)
      }
    })
  }

  /** Runs rounds until all jobs are idle. Returns `busy` if the time is up before that. */
  #runTimeSlice(): JobStatus {
    const { clock, timeSliceMs } = this.#options
    const deadlineMs = clock.monotonicMs() + timeSliceMs
    while (clock.monotonicMs() < deadlineMs) {
      const result = this.#runRound(deadlineMs)
      if (result === 'idle') return 'idle'
      if (result === 'time-up') return 'busy'
    }
    return 'busy'
  }

  /** Returns `busy` if any job is busy after its step, and `idle` if none is. The round ends early if the time is up. */
  #runRound(deadlineMs: number): JobStatus | 'time-up' {
    let roundStatus: JobStatus = 'idle'
    for (const [key, job] of [...this.#jobs]) {
      const jobStatus = this.#options.step(job)
      if (jobStatus === 'busy') roundStatus = 'busy'
      if (this.#options.clock.monotonicMs() >= deadlineMs) {
        this.#moveToBack(key, job)
        return 'time-up'
      }
    }
    return roundStatus
  }

  /** Lets the other jobs go first in the next time slice. */
  #moveToBack(key: Key, job: Job): void {
    // The job may have ended during its step.
    if (!this.#jobs.has(key)) return
    this.#jobs.delete(key)
    this.#jobs.set(key, job)
  }
}
