import type { TransactionRow } from '../../contract/views/transactions.ts'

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
  const startedAtMs = row?.startedAtMs ?? lastActiveAtMs
  const timeoutMs = row?.timeoutMs ?? Number.POSITIVE_INFINITY
  const isCloseToTimeout = nowMs - startedAtMs >= Math.max(pauseMinMs, timeoutShare * timeoutMs)
  if (isCloseToTimeout) return true
  const activeMs = lastActiveAtMs - startedAtMs
  const usualPauseMs = Math.min(pauseMaxMs, Math.max(pauseMinMs, activeMs))
  const allowedPauseMs = flinkIdPattern.test(row?.transactionalId ?? '') ? checkpointPauseMs : usualPauseMs
  return nowMs - lastActiveAtMs >= allowedPauseMs
}
