import { type MessagePort, receiveMessageOnPort } from 'node:worker_threads'
import type { ShutdownFiles } from '../../../broker-core/broker/cluster/broker.ts'
import type { Env } from '../../../broker-core/kafka/env/env.ts'
import { type ActiveFault, blockThread, isOver } from '../../../broker-core/traffic/faults/active-fault.ts'
import { BrokerFaults, type FaultUpdate } from '../../../broker-core/traffic/faults/broker-faults.ts'
import { serveRpc } from '../../base/process/thread-rpc.ts'

// Blocks a broker's thread: for an injected fault (a pause or a slow disk), and while a snapshot of its files is saved. A blocked thread
// has no event loop, so the calls that it must still serve arrive on separate message ports, which it polls.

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

/** Serves `hold` calls on the port. Returns a function that polls for one such call, for use while the broker is paused. */
export function serveHolds(port: MessagePort, readyForCopy: () => ShutdownFiles): () => void {
  let currentLatch: Latch | undefined
  const hold = (latch: Latch) => {
    currentLatch = latch
    return readyForCopy()
  }
  // With an empty `mayFail`, any error in a call crashes the thread.
  const handleCall = serveRpc<HoldCalls>(port, { hold }, { mayFail: [] })
  const waitForLatch = () => currentLatch && Atomics.wait(currentLatch, 0, 0)
  // This listener runs after the response has been sent.
  port.on('message', waitForLatch)
  return () => {
    const next = receiveMessageOnPort(port)
    if (next === undefined) return
    handleCall(next.message)
    waitForLatch()
  }
}

const pollIntervalMs = 20

/**
 * Applies faults to the broker in this thread. A pause takes effect only after `ready` was called, because the caller that starts the
 * broker would otherwise wait forever. `whilePaused` is called periodically during a pause, so that a snapshot can still be taken. It is
 * not called if the pause began in the middle of a disk write.
 */
export function serveFaults(
  port: MessagePort,
  env: Env,
  whilePaused: () => void,
): { readonly faults: BrokerFaults; ready(): void } {
  // The callback simulates a slow disk. It is called before a write.
  const faults = new BrokerFaults(env, (injected, forMs) => {
    blockDuring(injected, forMs)
    // A pause may have been added in the meantime.
    blockWhilePaused()
  })
  const handleCall = serveRpc<FaultCalls>(port, { setFaults: update => faults.set(update) }, { mayFail: [] })
  let isReady = false
  // `faults.own` lists the faults that currently target this broker.
  const isInEffect = (injected: ActiveFault) => !isOver(injected) && faults.own.some(({ id }) => id === injected.id)
  const findPause = () => faults.own.find(injected => isReady && injected.fault.pause === true && isInEffect(injected))

  function servePending(): void {
    for (let next = receiveMessageOnPort(port); next !== undefined; next = receiveMessageOnPort(port)) handleCall(next.message)
  }
  /** Blocks for `forMs`, or until the fault ends. Wakes up regularly to serve calls, which may remove the fault. */
  function blockDuring(injected: ActiveFault, forMs: number, onEachPoll?: () => void): void {
    const endMs = env.clock.monotonicMs() + forMs
    for (let leftMs = forMs; leftMs > 0 && isInEffect(injected); leftMs = endMs - env.clock.monotonicMs()) {
      blockThread(injected, Math.min(leftMs, pollIntervalMs))
      servePending()
      onEachPoll?.()
    }
  }
  function blockWhilePaused(onEachPoll?: () => void): void {
    for (let injected = findPause(); injected !== undefined; injected = findPause())
      blockDuring(injected, Number.POSITIVE_INFINITY, onEachPoll)
  }

  // This listener runs after the faults have been replaced and the response has been sent.
  port.on('message', () => blockWhilePaused(whilePaused))
  servePending()
  return {
    faults,
    ready() {
      isReady = true
      blockWhilePaused(whilePaused)
    },
  }
}
