// Waits for the application that a chaos scenario is testing, and decides how long is too long.
// Mostly it waits for *work*, which is what the scenario's expectations need to see the application do. For "every order has a payment",
// the work is producing to payments. All times are epoch milliseconds.
import { setTimeout as pause } from 'node:timers/promises'
import type { ApplicationControl } from './application-faults.ts'
import type { Scenario } from '../scenario.ts'
import { slowCommitMs } from '../verdicts/judge-recovery.ts'
import type { RequestHistory } from '../verdicts/run-evidence.ts'
import { findWork } from '../verdicts/work.ts'

interface WaiterParts {
  readonly scenario: Pick<Scenario, 'expectations' | 'timeoutMs'>
  /** Undefined if the user runs the application, so that its process is unknown. */
  readonly application: ApplicationControl | undefined
  /** How long the application may take to start. */
  readonly startTimeoutMs: number
  readonly signal: AbortSignal
  /** Returns the requests that clients have sent so far. */
  history(): RequestHistory
}

interface WaitOptions {
  /** Extends the timeout, because commits can be far apart. */
  readonly needsCommit?: boolean
  readonly pollMs?: number
}

/** After a fault, a client may wait for a request or session timeout, which is often 30 s. */
export const workTimeoutMinMs = 40_000
const defaultPollMs = 100

export class ApplicationWaiter {
  readonly #parts: WaiterParts
  #hasGivenUp = false
  #allowsForStartup = false

  constructor(parts: WaiterParts) {
    this.#parts = parts
  }

  /** True once a wait for work has failed. The run cannot pass then, so waiting again would only cost time. */
  get hasGivenUp(): boolean {
    return this.#hasGivenUp
  }

  get isWaitingPointless(): boolean {
    return this.#hasGivenUp || this.#parts.application?.isRunning === false
  }

  /** True while an application that has exited on its own is starting again. That time must not count against it. */
  get isRestarting(): boolean {
    const { application, startTimeoutMs } = this.#parts
    if (application?.exitedAtMs === undefined || !application.isRunning) return false
    const deadlineMs = application.exitedAtMs + startTimeoutMs + workTimeoutMinMs
    return Date.now() < deadlineMs && !this.hasWorkedSince(application.exitedAtMs)
  }

  hasWorkedSince(sinceMs: number): boolean {
    const history = this.#parts.history()
    return this.#parts.scenario.expectations.every(it => findWork(it, history).count(sinceMs) > 0)
  }

  /** Adds the application's startup time to every timeout, until the next `waitForWork` has ended. */
  allowForStartup(): void {
    this.#allowsForStartup = true
  }

  /** Waits until the application has worked after `sinceMs`. If it does not, this returns false, and the waiter gives up for good. */
  async waitForWork(sinceMs: number): Promise<boolean> {
    const needsCommit = this.#parts.scenario.expectations.some(it => it.kind === 'committed-early')
    const hasWorked = await this.waitUntil(() => this.hasWorkedSince(sinceMs), { needsCommit })
    if (!hasWorked) this.#hasGivenUp = true
    this.#allowsForStartup = false
    return hasWorked
  }

  /** Polls until the condition holds. Returns false after a timeout, or as soon as waiting is pointless. */
  async waitUntil(condition: () => boolean, { needsCommit = false, pollMs = defaultPollMs }: WaitOptions = {}): Promise<boolean> {
    const { scenario, startTimeoutMs, signal } = this.#parts
    const timeoutMs = Math.max(scenario.timeoutMs, needsCommit ? slowCommitMs : workTimeoutMinMs)
    const deadlineMs = Date.now() + timeoutMs + (this.#allowsForStartup ? startTimeoutMs : 0)
    while (!condition()) {
      if (this.isWaitingPointless) return false
      if (Date.now() > deadlineMs && !this.isRestarting) return false
      await pause(pollMs, undefined, { signal })
    }
    return true
  }
}
