import type { TransactionRow } from '../contract/views/transactions.ts'

/** A producer may be idle for as long as it had been active in its transaction, within these limits. Most transactions take under 5 s. */
const pauseMinMs = 5_000
const pauseMaxMs = 30_000
/** Flink's transactional ids end with the subtask and a counter, as in `sink-0-17`. */
const flinkIdPattern = /-\d+-\d+$/
/** The idle time allowed for Flink, which keeps a transaction open until the next checkpoint, even without records. */
export const checkpointPauseMs = 150_000
/** A transaction that has used this share of its timeout is about to be aborted, however busy its producer is. */
const timeoutShare = 0.75

/**
 * Whether an open transaction should be reported as blocking read_committed consumers: it is close to its timeout, or its producer has
 * been idle for too long. `row` is the coordinator's view of the transaction, and undefined if no coordinator knows it.
 */
export function isBlocking(row: TransactionRow | undefined, lastActiveAtMs: number, nowMs: number): boolean {
  // If the start is unknown, the producer's last activity is the earliest time at which the transaction is known to have been open.
  const startedAtMs = row?.startedAtMs ?? lastActiveAtMs
  if (isCloseToTimeout(nowMs - startedAtMs, row?.timeoutMs ?? null)) return true
  const isFlink = row !== undefined && flinkIdPattern.test(row.transactionalId)
  const allowedPauseMs = isFlink ? checkpointPauseMs : computeAllowedPauseMs(lastActiveAtMs - startedAtMs)
  const idleMs = nowMs - lastActiveAtMs
  return idleMs >= allowedPauseMs
}

/** `timeoutMs` is null if it is unknown. However short the timeout is, a transaction may stay open for `pauseMinMs`. */
export function isCloseToTimeout(openMs: number, timeoutMs: number | null): boolean {
  if (timeoutMs === null) return false
  return openMs >= pauseMinMs && openMs >= timeoutShare * timeoutMs
}

/** A producer that was active for 1 s may pause for 5 s. After 12 s, it may pause for 12 s, and after a minute, for 30 s. */
const computeAllowedPauseMs = (activeMs: number): number => Math.min(pauseMaxMs, Math.max(pauseMinMs, activeMs))
