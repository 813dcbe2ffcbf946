import { type MessagePort, receiveMessageOnPort } from 'node:worker_threads'
import type { StopFiles } from '../../../broker-core/broker/cluster/broker.ts'
import { threadRequests } from '../thread-requests.ts'

/** Shared memory with one number. A held thread stands still while that is 0. */
export type Latch = Int32Array<SharedArrayBuffer>

export const newLatch = (): Latch => new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))

export function openLatch(latch: Latch): void {
  Atomics.store(latch, 0, 1)
  Atomics.notify(latch, 0)
}

interface Hold {
  readonly id: number
  readonly latch: Latch
}

/** The host's side. Holds have a port of their own, because a thread that a fault has paused takes them too. */
export function holdsOver(port: MessagePort, ended: Promise<unknown>): (latch: Latch) => Promise<StopFiles> {
  const holds = threadRequests<Latch, StopFiles>((id, latch) => port.postMessage({ id, latch } satisfies Hold))
  port.on('message', ({ id, files }: { id: number; files: StopFiles }) => holds.answered(id, files)).unref()
  void ended.then(() => holds.close('the broker has ended'))
  return holds.ask
}

/** The broker's side. Returns a function that takes a waiting hold, for a thread whose event loop stands still between two tasks. */
export function answerHolds(port: MessagePort, readyForCopy: () => StopFiles): () => void {
  function hold({ id, latch }: Hold): void {
    port.postMessage({ id, files: readyForCopy() })
    Atomics.wait(latch, 0, 0)
  }
  port.on('message', hold)
  return () => {
    const next = receiveMessageOnPort(port)
    if (next !== undefined) hold(next.message as Hold)
  }
}
