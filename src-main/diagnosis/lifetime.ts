// Decides when a finding closes. The README of this folder explains the model.
import { findingCatalogue, type IdsEndedBy } from '../contract/finding-catalogue.ts'
import type { Finding } from '../contract/views/findings.ts'

/** What shows that the application has recovered from an event. */
export type Recovery =
  /** One observation settles it, such as a successful retry. `atMs` is null until then. */
  | { readonly kind: 'conclusive'; readonly atMs: number | null }
  /** It can recur between successes, so a success counts only once the next repeat is overdue. */
  | { readonly kind: 'intermittent'; readonly lastSuccessMs: number }
  /** Nothing undoes it, as with a dropped record. It stays open for `irreversibleOpenMs`, even if the application exits. */
  | { readonly kind: 'irreversible' }

/** What a check must supply for the end that the catalogue gives its finding. An event last occurred at `lastMs`; a state has none. */
export type Lifetime =
  | { readonly id: IdsEndedBy<'state' | 'window'>; readonly lastMs?: never; readonly recovery?: never }
  /** A consumer can fail on a record that it has auto-committed, and so have no lag. Such a finding also needs a `recovery`. */
  | { readonly id: IdsEndedBy<'episode'>; readonly lastMs?: number; readonly recovery?: Recovery }
  | { readonly id: IdsEndedBy<'expiry'>; readonly lastMs: number; readonly recovery?: never }
  | { readonly id: IdsEndedBy<'success'>; readonly lastMs?: number; readonly recovery: Recovery }

export const notRecovered: Recovery = { kind: 'conclusive', atMs: null }
export const irreversible: Recovery = { kind: 'irreversible' }

/** An application that is away for less time may be restarting or backing off. This is Kafka's default session timeout. */
export const restartWithinMs = 45_000
/** Repeats that are further apart are no loop. Kubernetes restarts a crashing container at least this often. */
export const loopIntervalMaxMs = 300_000
const irreversibleOpenMs = 300_000

type Timed = Lifetime & Pick<Finding, 'closed'> & { readonly sinceMs?: number | null; readonly occurrences?: number }

/** Sets `closed` if the draft has ended. `goneSinceMs` is when its application disconnected, or null while that is connected. */
export function closeIfEnded<Draft extends Timed>(draft: Draft, nowMs: number, goneSinceMs: number | null = null): Draft {
  const closed = findEnd(draft, nowMs, goneSinceMs)
  return closed === undefined ? draft : { ...draft, closed }
}

export const isOpen = ({ closed }: Pick<Finding, 'closed'>): boolean => closed === undefined

function findEnd(draft: Timed, nowMs: number, goneSinceMs: number | null): Finding['closed'] {
  const { id, lastMs = 0, recovery = findingCatalogue[id].ends === 'expiry' ? irreversible : notRecovered } = draft
  if (recovery.kind === 'conclusive' && recovery.atMs !== null) return { atMs: recovery.atMs, by: 'recovery' }
  const overdueMs = lastMs + (recovery.kind === 'irreversible' ? irreversibleOpenMs : estimateRepeatWithinMs(draft))
  if (nowMs <= overdueMs) return undefined
  if (recovery.kind === 'irreversible') return { atMs: overdueMs, by: goneSinceMs === null ? 'recovery' : 'departure' }
  if (recovery.kind === 'intermittent' && recovery.lastSuccessMs > lastMs) return { atMs: overdueMs, by: 'recovery' }
  if (goneSinceMs === null || nowMs - goneSinceMs <= restartWithinMs) return undefined
  return { atMs: Math.max(goneSinceMs, lastMs), by: 'departure' }
}

/** How soon an event would recur if its cause were still there. */
export function estimateRepeatWithinMs({ sinceMs, lastMs = 0, occurrences = 1 }: Omit<Timed, 'id'>): number {
  const intervalMs = occurrences < 2 ? 0 : (lastMs - (sinceMs ?? lastMs)) / (occurrences - 1)
  return intervalMs > loopIntervalMaxMs ? restartWithinMs : Math.max(restartWithinMs, 2 * intervalMs)
}
