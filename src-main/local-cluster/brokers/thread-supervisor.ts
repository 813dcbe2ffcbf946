// Watches the worker thread of one local broker, and tells its owner when the broker is ready, and when and why the thread has exited.
// The owner passes the thread's messages to the `on…` methods. For example, a broker whose port is taken reports a failure and exits:
// `ready` then rejects, and `ended` resolves with the failure's message.
import type { Worker } from 'node:worker_threads'
import type { Timers } from '../../../broker-core/kafka/env/clock.ts'
import { refused } from '../../base/failures.ts'
import { postponeForcedExit } from '../../base/process/process-end.ts'
import { deferred } from '../../base/scheduling/async.ts'
import { startRestartableTimer } from '../../base/scheduling/time.ts'
import type { BrokerEvent, BrokerExit, FailureCause } from './broker-runner.ts'

/** What a thread reports just before it exits, if its broker could not start or has failed. */
export interface BrokerThreadFailure {
  readonly message: string
  /** Empty unless the failure is a bug. */
  readonly stack: string
  readonly isPortInUse: boolean
  readonly cause: FailureCause | undefined
}

export class ThreadSupervisor {
  /** Resolves with the metadata offset that the broker has reached. Rejects if the thread exits first. */
  readonly ready: Promise<number>
  /** Resolves when the thread has exited. Never rejects. */
  readonly ended: Promise<BrokerExit>
  readonly #worker: Worker
  readonly #timers: Timers
  readonly #log: (event: BrokerEvent) => void
  readonly #readiness = deferred<number>()
  /** Each call of `awaitExit` adds a timer that terminates the thread. The list is empty until the broker is asked to stop. */
  readonly #exitTimers: { restart(): void }[] = []
  #isExitExpected = false
  #hasBrokerLoggedFailure = false
  // These three describe the failure, if there is one. They are reported when the thread exits.
  #failureMessage: string | undefined
  #failureCause: FailureCause | undefined
  #portInUseError: Error | undefined

  constructor(worker: Worker, timers: Timers, log: (event: BrokerEvent) => void) {
    this.#worker = worker
    this.#timers = timers
    this.#log = log
    this.ready = this.#readiness.promise
    // Avoids an unhandled rejection: `ended` reports the failure as well.
    this.ready.catch(() => undefined)
    worker.on('error', error => this.#onUncaughtError(error))
    this.ended = new Promise(resolve => {
      worker.once('exit', code => resolve(this.#onExit(code)))
    })
  }

  /** Waits for the exit of a thread that was asked to stop. Terminates it if it makes no progress in closing its logs for `timeoutMs`. */
  async awaitExit(timeoutMs: number): Promise<void> {
    this.#isExitExpected = true
    const timer = startRestartableTimer(this.#timers, timeoutMs, () => void this.#worker.terminate())
    this.#exitTimers.push(timer)
    await this.ended
    timer.cancel()
  }

  async kill(): Promise<void> {
    this.#isExitExpected = true
    await this.#worker.terminate()
  }

  onReady(metadataOffset: number): void {
    this.#readiness.resolve(metadataOffset)
  }

  onLog(event: BrokerEvent): void {
    this.#hasBrokerLoggedFailure ||= event.event === 'broker.failed'
    this.#log(event)
    // A stopping broker that is still closing its logs gets more time, both from `awaitExit` and from the process's shutdown.
    const isStopProgressing = event.event === 'broker.closing-logs' && this.#exitTimers.length > 0
    if (!isStopProgressing) return
    for (const timer of this.#exitTimers) timer.restart()
    postponeForcedExit()
  }

  onFailed({ message, stack, isPortInUse, cause }: BrokerThreadFailure): void {
    this.#failureMessage = message
    this.#failureCause = cause
    if (isPortInUse) this.#portInUseError = createPortError(message)
    // A failure that the broker has logged itself is logged again only for a bug, to add the stack trace.
    const isBug = stack !== ''
    if (isBug || !this.#hasBrokerLoggedFailure) this.#logFailure(message, stack)
  }

  #onUncaughtError({ message, stack }: Error): void {
    if (this.#failureMessage !== undefined) return
    this.#failureMessage = message
    this.#logFailure(message, stack)
  }

  #onExit(exitCode: number): BrokerExit {
    if (!this.#isExitExpected) this.#failureMessage ??= `its thread ended unexpectedly (exit code ${exitCode})`
    // This has no effect if the broker was already ready.
    this.#readiness.reject(new Error(this.#failureMessage ?? 'stopped before it was ready', { cause: this.#portInUseError }))
    return { failure: this.#failureMessage, cause: this.#failureCause }
  }

  #logFailure(message: string, stack: string | undefined): void {
    this.#log({ level: 'error', event: 'broker.failed', fields: { message, stack: stack || undefined } })
  }
}

function createPortError(message: string): Error {
  const hint = undefined
  return refused(message, hint, 'PORT_UNAVAILABLE')
}
