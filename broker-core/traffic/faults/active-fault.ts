import { murmur2 } from '../../kafka/base/bytes/hashes.ts'
import type { Clock, Timers } from '../../kafka/env/clock.ts'
import type { Fault } from './fault.ts'

/** An active fault. It is plain data, so that it can be sent to another thread. */
export interface ActiveFault {
  readonly id: number
  readonly fault: Fault
  /**
   * The hit count, the ended flag and, with `group`, the hashes of its client ids. Threads share this memory, so `count` limits their hits
   * together, and a partition leader knows the members that only the coordinator has seen.
   */
  readonly cells: Int32Array
}

const hitsCell = 0
const overCell = 1
const firstClientCell = 2
/** Further clients of a group are hit only in the requests that name it. */
const groupClientsMax = 1_000

export const faultCellsBytes = ({ group }: Fault): number => 4 * (firstClientCell + (group === undefined ? 0 : groupClientsMax))

/** Never 0, which marks a free cell. */
const hashClientId = (clientId: string): number => murmur2(new TextEncoder().encode(clientId)) || 1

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
  isGone: () => boolean,
): Promise<void> {
  const endMs = clock.monotonicMs() + forMs
  for (let leftMs = forMs; leftMs > 0 && !isOver(active) && !isGone(); leftMs = endMs - clock.monotonicMs())
    await new Promise<void>(resolve => timers.after(Math.min(leftMs, pollIntervalMs), resolve))
}
