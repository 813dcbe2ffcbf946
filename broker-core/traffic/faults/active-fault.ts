// The runtime state of an injected fault, which the brokers' threads share through atomic operations. A hit is one request or write that
// the fault has affected. A fault's `count` limits its hits, and its `group` restricts it to the clients of one consumer group.
import { murmur2 } from '../../kafka/base/bytes/hashes.ts'
import type { Clock, Timers } from '../../kafka/env/clock.ts'
import type { Fault } from './fault.ts'

/** An active fault. It is plain data, so that it can be sent to another thread. */
export interface ActiveFault {
  readonly id: number
  readonly fault: Fault
  /**
   * Shared memory with the layout `[hit count, is over, client id hash, client id hash, …]`. Only a fault with `group` has the hashes.
   * Through them, a partition leader recognizes the group's members, although only the coordinator has seen them join.
   */
  readonly cells: Int32Array
}

const hitsCell = 0
const overCell = 1
const firstClientCell = 2
/** Beyond this many client ids, a fault hits the group's other clients only in the requests that contain the group id. */
const groupClientsMax = 1_000

export const faultCellsBytes = ({ group }: Fault): number => 4 * (firstClientCell + (group === undefined ? 0 : groupClientsMax))

/** The hash is never 0, because 0 marks a free cell. */
const hashClientId = (clientId: string): number => murmur2(new TextEncoder().encode(clientId)) || 1

/** Stores the client id's hash in the first free cell, unless it is already there. */
export function addGroupClient({ cells }: ActiveFault, clientId: string): void {
  const hash = hashClientId(clientId)
  for (let cell = firstClientCell; cell < cells.length; cell++) {
    const previous = Atomics.compareExchange(cells, cell, 0, hash)
    if (previous === 0 || previous === hash) return
  }
}

export const isGroupClient = ({ cells }: ActiveFault, clientId: string): boolean =>
  cells.includes(hashClientId(clientId), firstClientCell)

export const countHits = ({ cells }: ActiveFault): number => Atomics.load(cells, hitsCell)
/** True if the fault has expired or was removed. A fault that has used up its count is not over: it still delays the requests it hit. */
export const isOver = ({ cells }: ActiveFault): boolean => Atomics.load(cells, overCell) !== 0

export function markOver({ cells }: ActiveFault): void {
  Atomics.store(cells, overCell, 1)
  Atomics.notify(cells, overCell)
}

/** Counts one hit. Returns false if no hits are left, in which case the fault must not be applied. */
export function takeHit(active: ActiveFault): boolean {
  const countMax = active.fault.count ?? 2 ** 31 - 1
  // Retry if another thread has counted a hit in the meantime.
  for (let hits = countHits(active); hits < countMax && !isOver(active); hits = countHits(active))
    if (Atomics.compareExchange(active.cells, hitsCell, hits, hits + 1) === hits) return true
  return false
}

/** Blocks the thread for `forMs`, or until the fault is over. Requires a dedicated thread and shared memory. */
export function blockThread({ cells }: ActiveFault, forMs: number): void {
  Atomics.wait(cells, overCell, 0, forMs)
}

const pollIntervalMs = 100

/** Resolves after `forMs`, or shortly after the fault is over or the client has disconnected. */
export async function delayByFault(
  active: ActiveFault,
  forMs: number,
  { clock, timers }: { readonly clock: Clock; readonly timers: Timers },
  isDisconnected: () => boolean,
): Promise<void> {
  const endMs = clock.monotonicMs() + forMs
  for (let leftMs = forMs; leftMs > 0 && !isOver(active) && !isDisconnected(); leftMs = endMs - clock.monotonicMs())
    await new Promise<void>(resolve => timers.after(Math.min(leftMs, pollIntervalMs), resolve))
}
