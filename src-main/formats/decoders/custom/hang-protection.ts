// A user's decoder script blocks the app while it runs. A timeout limits each call, but a page of records needs hundreds of calls.
// These two classes make further calls fail at once: `StoppedInputs` for an input that has hung before, and `SlowScriptBreaker` for all
// inputs while a script is repeatedly slow.
import { createHash } from 'node:crypto'
import { setNewest } from '../../../../broker-core/kafka/base/newest-entries.ts'
import { DecodeError } from '../decoder.ts'

const stoppedInputsMax = 1_000

/** Remembers the inputs on which the script had to be stopped. `functionName` is `decode` or `encode`. */
export class StoppedInputs {
  readonly #problemsByHash = new Map<string, string>()

  add(functionName: string, input: Uint8Array, problem: string): void {
    setNewest(this.#problemsByHash, hashCall(functionName, input), problem, stoppedInputsMax)
  }

  throwIfStoppedBefore(functionName: string, input: Uint8Array): void {
    // Most scripts are never stopped, and their inputs need no hashing.
    if (this.#problemsByHash.size === 0) return
    const problem = this.#problemsByHash.get(hashCall(functionName, input))
    if (problem !== undefined) throw new DecodeError(problem)
  }
}

const hashCall = (functionName: string, input: Uint8Array): string =>
  createHash('sha256').update(functionName).update(input).digest('base64')

const slowCallWindowMs = 30_000
const pauseMs = 30_000

/**
 * A circuit breaker. A call is slow if it takes at least an eighth of the timeout. If the slow calls of the last 30 s add up to three
 * timeouts, the script is paused for 30 s.
 */
export class SlowScriptBreaker {
  readonly #fileName: string
  readonly #timeoutMs: number
  readonly #nowMs: () => number
  #slowCalls: readonly { readonly atMs: number; readonly tookMs: number }[] = []
  #pausedUntilMs = Number.NEGATIVE_INFINITY

  constructor(fileName: string, timeoutMs: number, nowMs: () => number) {
    this.#fileName = fileName
    this.#timeoutMs = timeoutMs
    this.#nowMs = nowMs
  }

  throwIfPaused(): void {
    if (this.#nowMs() >= this.#pausedUntilMs) return
    throw new DecodeError(
      `${this.#fileName} was too slow for several values, and is paused for ${pauseMs / 1_000} s or until you save it`,
    )
  }

  recordCall(tookMs: number): void {
    if (tookMs < this.#timeoutMs / 8) return
    const atMs = this.#nowMs()
    this.#slowCalls = [...this.#slowCalls.filter(call => atMs - call.atMs < slowCallWindowMs), { atMs, tookMs }]
    const totalMs = this.#slowCalls.reduce((sum, call) => sum + call.tookMs, 0)
    if (totalMs >= 3 * this.#timeoutMs) this.#pausedUntilMs = atMs + pauseMs
  }
}
