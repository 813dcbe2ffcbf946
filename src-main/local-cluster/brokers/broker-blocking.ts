// Blocks a broker's worker thread: for an injected fault (a pause or a slow disk), and while a snapshot of its files is saved.
// The host requests both with calls on two message ports, one for snapshots and one for faults. A call can arrive in two ways:
// - While the thread is running, `serveRpc` receives it as a `message` event, and responds.
// - While a fault is blocking the thread, there are no events. So the port is polled, and the message is passed to `serveRpc` by hand.
// A call never blocks by itself, because its response has to be sent first. The thread is blocked afterwards.
import { type MessagePort, receiveMessageOnPort } from 'node:worker_threads'
import type { ShutdownFiles } from '../../../broker-core/broker/cluster/broker.ts'
import type { Env } from '../../../broker-core/kafka/env/env.ts'
import { type ActiveFault, blockThread, isOver } from '../../../broker-core/traffic/faults/active-fault.ts'
import { BrokerFaults, type FaultUpdate } from '../../../broker-core/traffic/faults/broker-faults.ts'
import { serveRpc } from '../../base/process/thread-rpc.ts'

/** One number in shared memory. A thread that waits for the latch is blocked while that number is 0. */
export type Latch = Int32Array<SharedArrayBuffer>

export const newLatch = (): Latch => new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))

export function openLatch(latch: Latch): void {
  Atomics.store(latch, 0, 1)
  Atomics.notify(latch, 0)
}

export interface HoldCalls {
  /**
   * Freezes the broker for a snapshot: prepares its files for copying, and then blocks it until the latch opens. Returns the files that a
   * clean shutdown would write, which the snapshot includes. Also works while the broker is paused.
   */
  hold(latch: Latch): ShutdownFiles
}

export interface FaultCalls {
  /** Replaces the broker's faults. Also works while the broker is paused. */
  setFaults(update: FaultUpdate): void
}

/** Options for `serveRpc`. No call is expected to fail, so an error crashes the thread instead of being sent to the caller. */
const crashOnAnyError = { mayFail: [] }

/** Serves `hold` calls on the port. Returns a function that polls for one such call, for use while the broker is paused. */
export function serveHolds(port: MessagePort, readyForCopy: () => ShutdownFiles): () => void {
  let currentLatch: Latch | undefined
  const hold = (latch: Latch) => {
    currentLatch = latch
    return readyForCopy()
  }
  const handleCall = serveRpc<HoldCalls>(port, { hold }, crashOnAnyError)
  const blockUntilLatchOpens = () => currentLatch && Atomics.wait(currentLatch, 0, 0)
  // Event handlers run in the order in which they were added, so this one runs after `serveRpc` has sent the response.
  port.on('message', blockUntilLatchOpens)
  return function pollForHold() {
    const next = receiveMessageOnPort(port)
    if (next === undefined) return
    handleCall(next.message)
    blockUntilLatchOpens()
  }
}

const pollIntervalMs = 20

/**
 * Applies faults to the broker in this thread. A pause takes effect only after `ready` was called, because the caller that starts the
 * broker would otherwise wait forever. `whilePaused` is called periodically during a pause, so that a snapshot can still be taken.
 */
export function serveFaults(
  port: MessagePort,
  env: Env,
  whilePaused: () => void,
): { readonly faults: BrokerFaults; ready(): void } {
  const blocker = new FaultBlocker(port, env)
  // This event handler runs after that of `serveRpc`, which has replaced the faults and sent the response.
  port.on('message', () => blocker.blockWhilePaused(whilePaused))
  // The faults that have already been sent apply from the broker's start.
  blocker.servePendingCalls()
  return {
    faults: blocker.faults,
    ready() {
      blocker.allowsPauses = true
      blocker.blockWhilePaused(whilePaused)
    },
  }
}

/** Receives a broker's faults from the port, and blocks the thread for those that require it. */
class FaultBlocker {
  readonly faults: BrokerFaults
  allowsPauses = false
  readonly #port: MessagePort
  readonly #env: Env
  readonly #handleCall: (message: unknown) => void

  constructor(port: MessagePort, env: Env) {
    this.#port = port
    this.#env = env
    this.faults = new BrokerFaults(env, (slowDisk, delayMs) => this.#delayDiskWrite(slowDisk, delayMs))
    this.#handleCall = serveRpc<FaultCalls>(port, { setFaults: update => this.faults.set(update) }, crashOnAnyError)
  }

  /** Serves the `setFaults` calls that are waiting on the port, without using the event loop. */
  servePendingCalls(): void {
    for (let next = receiveMessageOnPort(this.#port); next !== undefined; next = receiveMessageOnPort(this.#port))
      this.#handleCall(next.message)
  }

  /** Blocks until no pause is in effect. Returns at once if there is none. */
  blockWhilePaused(onEachPoll?: () => void): void {
    for (let pause = this.#findPause(); pause !== undefined; pause = this.#findPause())
      this.#blockDuring(pause, Number.POSITIVE_INFINITY, onEachPoll)
  }

  /** `BrokerFaults` calls this before each write to a slow disk. */
  #delayDiskWrite(slowDisk: ActiveFault, delayMs: number): void {
    this.#blockDuring(slowDisk, delayMs)
    // A pause may have arrived during the delay. It begins in the middle of this write, and snapshots are not served until it ends.
    this.blockWhilePaused()
  }

  /** Blocks for `forMs`, or until the fault ends. Wakes up regularly to serve calls, which may remove the fault. */
  #blockDuring(injected: ActiveFault, forMs: number, onEachPoll?: () => void): void {
    const { clock } = this.#env
    const endMs = clock.monotonicMs() + forMs
    for (let leftMs = forMs; leftMs > 0 && this.#isInEffect(injected); leftMs = endMs - clock.monotonicMs()) {
      blockThread(injected, Math.min(leftMs, pollIntervalMs))
      this.servePendingCalls()
      onEachPoll?.()
    }
  }

  #findPause(): ActiveFault | undefined {
    if (!this.allowsPauses) return undefined
    return this.faults.own.find(injected => injected.fault.pause === true && this.#isInEffect(injected))
  }

  /** Whether the fault has not ended, and is still among those that target this broker (`faults.own`). */
  #isInEffect(injected: ActiveFault): boolean {
    return !isOver(injected) && this.faults.own.some(({ id }) => id === injected.id)
  }
}
