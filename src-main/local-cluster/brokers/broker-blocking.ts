import { type MessagePort, receiveMessageOnPort } from 'node:worker_threads'
import type { StopFiles } from '../../../broker-core/broker/cluster/broker.ts'
import type { Env } from '../../../broker-core/kafka/env/env.ts'
import { type ActiveFault, blockThread, isOver } from '../../../broker-core/traffic/faults/active-fault.ts'
import { BrokerFaults, type FaultUpdate } from '../../../broker-core/traffic/faults/broker-faults.ts'
import { serveRpc } from '../../base/process/thread-rpc.ts'

// Blocks a broker's thread: for a pause, for a slow disk, and while a snapshot is saved. A blocked thread has no event loop, so the calls
// that it must still serve arrive on separate ports, which it polls.

/** One number in shared memory. A thread that waits for the latch is blocked while that number is 0. */
export type Latch = Int32Array<SharedArrayBuffer>

export const newLatch = (): Latch => new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))

export function openLatch(latch: Latch): void {
  Atomics.store(latch, 0, 1)
  Atomics.notify(latch, 0)
}

export interface HoldCalls {
  /** Calls `RunningBroker.readyForCopy`, and then blocks the broker until the latch opens. Also works while the broker is paused. */
  hold(latch: Latch): StopFiles
}

export interface FaultCalls {
  /** Replaces the broker's faults. Also works while the broker is paused. */
  setFaults(update: FaultUpdate): void
}

/** Returns a function that serves one pending call, for use while the thread is paused between two tasks. */
export function serveHolds(port: MessagePort, readyForCopy: () => StopFiles): () => void {
  let current: Latch | undefined
  const hold = (latch: Latch) => {
    current = latch
    return readyForCopy()
  }
  const handle = serveRpc<HoldCalls>(port, { hold }, { mayFail: [] })
  const waitForLatch = () => current && Atomics.wait(current, 0, 0)
  // This listener runs after the response has been sent.
  port.on('message', waitForLatch)
  return () => {
    const next = receiveMessageOnPort(port)
    if (next === undefined) return
    handle(next.message)
    waitForLatch()
  }
}

const pollIntervalMs = 20

/**
 * Applies faults to the broker in this thread. A pause takes effect only after `ready` was called, because the caller that starts the broker
 * would otherwise wait forever. `betweenTasks` is called periodically during a pause, unless the pause began in the middle of a write.
 */
export function serveFaults(
  port: MessagePort,
  env: Env,
  betweenTasks: () => void,
): { readonly faults: BrokerFaults; ready(): void } {
  const faults = new BrokerFaults(env, (active, forMs) => {
    block(active, forMs)
    // A pause may have been added in the meantime.
    pause()
  })
  const handle = serveRpc<FaultCalls>(port, { setFaults: update => faults.set(update) }, { mayFail: [] })
  let isReady = false
  const isActive = (active: ActiveFault) => !isOver(active) && faults.own.some(({ id }) => id === active.id)
  const findPause = () => faults.own.find(active => isReady && active.fault.pause === true && isActive(active))

  function servePending(): void {
    for (let next = receiveMessageOnPort(port); next !== undefined; next = receiveMessageOnPort(port)) handle(next.message)
  }
  function block(active: ActiveFault, forMs: number, meanwhile?: () => void): void {
    const endMs = env.clock.monotonicMs() + forMs
    for (let leftMs = forMs; leftMs > 0 && isActive(active); leftMs = endMs - env.clock.monotonicMs()) {
      blockThread(active, Math.min(leftMs, pollIntervalMs))
      servePending()
      meanwhile?.()
    }
  }
  function pause(meanwhile?: () => void): void {
    for (let active = findPause(); active !== undefined; active = findPause()) block(active, Number.POSITIVE_INFINITY, meanwhile)
  }

  // This listener runs after the faults have been replaced and the response has been sent.
  port.on('message', () => pause(betweenTasks))
  servePending()
  return {
    faults,
    ready() {
      isReady = true
      pause(betweenTasks)
    },
  }
}
