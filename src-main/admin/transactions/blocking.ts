import type { TransactionRow } from '../../contract/views/transactions.ts'

/** Most transactions end sooner. One whose producer has been writing for longer may pause for as long, up to `pauseMaxMs`. */
const pauseMinMs = 5_000
const pauseMaxMs = 30_000
/** Flink's ids end with the subtask and a counter. It keeps a transaction open until the next checkpoint, even without records. */
const checkpointId = /-\d+-\d+$/
export const checkpointPauseMs = 150_000
/** A transaction that has used this share of its timeout is about to be aborted, however busy its producer is. */
const timeoutShare = 0.75

/** Whether an open transaction is worth reporting. `row` is undefined if no coordinator knows it. */
export function isBlocking(row: TransactionRow | undefined, lastActiveAtMs: number, nowMs: number): boolean {
  const startedAtMs = row?.startedAtMs ?? lastActiveAtMs
  if (nowMs - startedAtMs >= Math.max(pauseMinMs, timeoutShare * (row?.timeoutMs ?? Number.POSITIVE_INFINITY))) return true
  const usualPauseMs = Math.min(pauseMaxMs, Math.max(pauseMinMs, lastActiveAtMs - startedAtMs))
  return nowMs - lastActiveAtMs >= (checkpointId.test(row?.transactionalId ?? '') ? checkpointPauseMs : usualPauseMs)
}
