// Injects a chaos scenario's fault into the brokers, and injects it again if it has expired without a *hit*, which is a request that the
// fault has affected. Example: Produce requests are to fail for 1 s, but a slow application sends none in that second. The fault would
// have tested nothing, so it is repeated until it gets a hit or its timeout has passed.
import { setTimeout as pause } from 'node:timers/promises'
import type { FaultStatus } from '../../../broker-core/traffic/faults/fault-list.ts'
import type { Fault } from '../../../broker-core/traffic/faults/fault.ts'
import type { RunTools } from '../../local-cluster/run-tools.ts'
import { type ApplicationWaiter, workTimeoutMinMs } from './application/application-waiter.ts'

interface RepeatingFaultParts {
  readonly fault: Fault
  /** How long one injection lasts. */
  readonly durationMs: number
  /** For how long the fault may be repeated after the planned end of its first injection. */
  readonly timeoutMs: number
  readonly tools: Pick<RunTools, 'brokers' | 'signal'>
  readonly waiter: ApplicationWaiter
  /** Called at every poll while the fault is active, and once more when it is over. */
  onProgress(progress: Pick<FaultStatus, 'hits' | 'leftMs'>): void
}

const pollMs = 50

/** Call `inject`, and then `waitForEnd`. */
export class RepeatingFault {
  readonly #parts: RepeatingFaultParts
  /** The brokers give each injection a new id. */
  readonly #injectionIds: number[] = []

  constructor(parts: RepeatingFaultParts) {
    this.#parts = parts
  }

  /** Resolves when the fault is in effect on every broker. */
  async inject(): Promise<void> {
    const { fault, durationMs, tools } = this.#parts
    tools.signal.throwIfAborted()
    const { id } = await tools.brokers.faults.add({ ...fault, for: `${durationMs}ms` })
    this.#injectionIds.push(id)
  }

  /**
   * Resolves with the number of hits when the fault and its repetitions are over. A fault that is a state, such as a paused broker, does
   * not count hits. It is never repeated, and its result is null.
   */
  async waitForEnd(): Promise<number | null> {
    const { tools, onProgress } = this.#parts
    try {
      return await this.#repeatUntilHit(Date.now())
    } finally {
      const status = this.#findLatestStatus()
      if (isActive(status)) await tools.brokers.faults.remove(status.id)
      onProgress({ hits: this.#findLatestStatus()?.hits ?? null, leftMs: 0 })
    }
  }

  async #repeatUntilHit(startedAtMs: number): Promise<number | null> {
    for (;;) {
      if ((await this.#pollWhileActive(startedAtMs)) === 'timed-out') return 0
      const hits = await this.#finishInjection()
      const needsRepetition = hits === 0 && !this.#parts.waiter.isWaitingPointless && !this.#hasTimedOut(startedAtMs)
      if (!needsRepetition) return hits
      await this.inject()
    }
  }

  /** The first injection always runs to its end. A repetition is cut short if it still has no hit at the timeout. */
  async #pollWhileActive(startedAtMs: number): Promise<'ended' | 'timed-out'> {
    const { tools, onProgress } = this.#parts
    const isRepetition = this.#injectionIds.length > 1
    for (let status = this.#findLatestStatus(); isActive(status); status = this.#findLatestStatus()) {
      onProgress(status)
      await pause(pollMs, undefined, { signal: tools.signal })
      if (isRepetition && this.#hasTimedOut(startedAtMs) && this.#findLatestStatus()?.hits === 0) return 'timed-out'
    }
    return 'ended'
  }

  /** Undoes the injection that has just ended, and returns its hits. */
  async #finishInjection(): Promise<number | null> {
    const status = this.#findLatestStatus()
    if (status === undefined) return null
    if (status.ended?.by === 'removal') throw new Error(`somebody ended a fault early: ${status.sentence}`)
    // Only an expired fault is removed. A fault that has reached its request limit may still be delaying a response, and removing the
    // fault would release that response.
    if (status.ended?.by === 'time') await this.#parts.tools.brokers.faults.remove(status.id)
    return status.hits
  }

  #hasTimedOut(startedAtMs: number): boolean {
    const { durationMs, timeoutMs, waiter } = this.#parts
    const overtimeMs = Date.now() - startedAtMs - durationMs
    if (overtimeMs <= timeoutMs) return false
    // An application that has not resumed its work gets more time, because it has sent nothing that this fault could hit.
    return overtimeMs > workTimeoutMinMs || waiter.hasWorkedSince(startedAtMs)
  }

  /** Undefined if the brokers no longer list the latest injection. */
  #findLatestStatus(): FaultStatus | undefined {
    const id = this.#injectionIds.at(-1)
    return this.#parts.tools.brokers.faults.list().find(it => it.id === id)
  }
}

type ActiveStatus = FaultStatus & { readonly ended: null }

const isActive = (status: FaultStatus | undefined): status is ActiveStatus => status !== undefined && status.ended === null
