// Times a broker's heartbeats to the controller. Only one is in flight at a time, and the next one follows an interval after its
// response. `trigger` starts the loop, and later brings the next heartbeat forward.

import type { CancelTimer, Timers } from '../../kafka/env/clock.ts'

interface HeartbeatLoopOptions<Response> {
  readonly timers: Timers
  /** Without a registration, no heartbeat is sent, and the loop pauses until the next call of `trigger`. */
  isRegistered(): boolean
  /** Sends one heartbeat. Resolves with undefined if there is no response. */
  send(): Promise<Response | undefined>
  onResponse(response: Response): void
  /** Called after each heartbeat, so that the interval can depend on the broker's state. */
  chooseIntervalMs(): number
}

export class BrokerHeartbeatLoop<Response> {
  readonly #options: HeartbeatLoopOptions<Response>
  #isStopped = false
  #isInFlight = false
  #wasTriggeredWhileInFlight = false
  #cancelTimer: CancelTimer = () => {}

  constructor(options: HeartbeatLoopOptions<Response>) {
    this.#options = options
  }

  /** Sends a heartbeat now. If one is in flight, the new one is sent right after its response. */
  trigger(): void {
    if (this.#isStopped || !this.#options.isRegistered()) return
    if (this.#isInFlight) this.#wasTriggeredWhileInFlight = true
    else void this.#sendAndScheduleNext()
  }

  /** Nothing is sent afterwards, and the response to a heartbeat in flight is ignored. */
  stop(): void {
    this.#isStopped = true
    this.#cancelTimer()
  }

  async #sendAndScheduleNext(): Promise<void> {
    const options = this.#options
    this.#isInFlight = true
    this.#cancelTimer()
    const response = await options.send()
    this.#isInFlight = false
    if (this.#isStopped) return
    if (response !== undefined) options.onResponse(response)
    if (this.#wasTriggeredWhileInFlight) {
      this.#wasTriggeredWhileInFlight = false
      this.trigger()
    } else {
      this.#cancelTimer = options.timers.after(options.chooseIntervalMs(), () => this.trigger())
    }
  }
}
