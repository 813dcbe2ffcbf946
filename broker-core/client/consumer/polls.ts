import type { Clock } from '../../kafka/env/clock.ts'
import { Canceller } from '../canceller.ts'
import { KafkaClientError } from '../client-error.ts'
import type { ClientEnv } from '../client-options.ts'
import type { ConsumerEvents } from './consumer-events.ts'
import type { Fetcher } from './fetcher.ts'
import type { GroupReading } from './group-reading.ts'
import { WakeablePause } from './wakeable-pause.ts'

type PolledGroup = Pick<GroupReading<unknown, unknown>, 'pollBegins' | 'advance' | 'pollEnds'>

/** Runs the `poll` calls of one consumer, one at a time. Each waits for records, an error, its timeout or the consumer's `wakeup`. */
export class Polls {
  /** `sleep` requires a signal. Each consumer has its own, because a shared one would keep all its listeners from being collected. */
  readonly #neverAborted = new Canceller().signal
  readonly #clock: Clock
  readonly #fetcher: Fetcher
  readonly #group: PolledGroup | undefined
  readonly #events: ConsumerEvents
  readonly #nextEvent: WakeablePause
  #failure: KafkaClientError | undefined
  #isPolling = false
  #shouldEndEarly = false
  #isClosed = false

  constructor(env: ClientEnv, fetcher: Fetcher, group: PolledGroup | undefined, events: ConsumerEvents) {
    this.#clock = env.clock
    this.#fetcher = fetcher
    this.#group = group
    this.#events = events
    this.#nextEvent = new WakeablePause(env.timers)
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /** `take` removes the buffered records. It returns the poll's result as `given`, and the number of records in it as `records`. */
  async run<T>(timeoutMs: number, take: () => { readonly given: T; readonly records: number }): Promise<T> {
    if (this.#isPolling) throw new KafkaClientError('INVALID_REQUEST', {}, 'A poll is under way: await it before the next one.')
    this.#isPolling = true
    this.#group?.pollBegins()
    const untilMs = this.#clock.monotonicMs() + timeoutMs
    try {
      for (;;) {
        if (this.#isClosed) throw new KafkaClientError('CLOSED', {}, 'The consumer is closed.')
        // Joins the group if necessary, and runs the steps that a rebalance is waiting for.
        await this.#group?.advance()
        this.#throwFailure()
        const { given: result, records: recordCount } = take()
        this.#fetcher.fetch()
        const leftMs = untilMs - this.#clock.monotonicMs()
        if (recordCount > 0 || leftMs <= 0 || this.#shouldEndEarly) {
          this.#events.emit?.({ type: 'polled', records: recordCount })
          return result
        }
        // A rounding error may be all that is left, and a simulated clock would not advance by it.
        await this.#nextEvent.sleep(Math.max(1, leftMs), this.#neverAborted)
      }
    } finally {
      this.#isPolling = false
      this.#shouldEndEarly = false
      if (!this.#isClosed) this.#group?.pollEnds()
    }
  }

  /** Throws an error only once, because the application may have fixed the cause with `seek`. */
  #throwFailure(): void {
    const failure = this.#failure
    this.#failure = undefined
    if (failure !== undefined) throw failure
  }

  /** Makes a waiting poll check for records again. */
  wake(): void {
    this.#nextEvent.wake()
  }

  /** Makes the current or the next poll throw this error, unless an earlier error is still pending. */
  fail(error: KafkaClientError): void {
    this.#failure ??= error
    this.wake()
  }

  forgetFailure(): void {
    this.#failure = undefined
  }

  /** Makes the current or the next poll return without waiting. */
  endEarly(): void {
    this.#shouldEndEarly = true
    this.wake()
  }

  close(): void {
    this.#isClosed = true
    this.wake()
  }
}
