// Tells why a transactional producer was fenced: another producer took over its transactional id, or its transaction timed out.
// Each row is one client's use of the id. Its `claims` are the epochs that it got from InitProducerId as a new instance, and its
// `fencings` are its requests that were rejected for their epoch.
import type { TransactionalIdActivity } from '../../../../broker-core/traffic/transactional-ids.ts'

type Rows = readonly TransactionalIdActivity[]

/**
 * Finds the producers that took over a transactional id while its owner was still running.
 * Example: B gets epoch 5, and then a request with epoch 4 is rejected, so B is a successor. After an ordinary restart no request is
 * rejected, and after a timeout nobody has got a newer epoch before the rejection.
 */
export function findSuccessors(rows: Rows): TransactionalIdActivity[] {
  const fencings = rows.flatMap(it => it.fencings)
  const claims = rows.flatMap(row => row.claims.map(claim => ({ ...claim, row }))).sort((one, other) => one.atMs - other.atMs)
  const listFencingsBetween = (fromMs: number, untilMs = Number.POSITIVE_INFINITY) =>
    fencings.filter(it => it.atMs >= fromMs && it.atMs <= untilMs)

  const fencingClaims = claims.filter(({ atMs, producerEpoch, producerId }, index) => {
    const fencingsUntilNextClaim = listFencingsBetween(atMs, claims[index + 1]?.atMs)
    return fencingsUntilNextClaim.some(it => it.producerId === producerId && it.producerEpoch < producerEpoch)
  })

  // A producer that has to wait for the abort of an open transaction fences its owner before it gets the id.
  const hasAbortFenced = (abortMs: number) => {
    const nextClaim = claims.find(it => it.atMs >= abortMs)
    return listFencingsBetween(abortMs, nextClaim?.atMs).length > 0
  }
  const waitingProducers = rows.filter(row => row.abortsMs.some(hasAbortFenced))
  return [...fencingClaims.map(it => it.row), ...waitingProducers]
}

/** Returns transaction.timeout.ms if its expiry explains an error at `errorMs`, and otherwise undefined. */
export function findExpiredTimeoutMs(rows: Rows, errorMs: number): number | undefined {
  const timeoutMs = rows.find(it => it.timeoutMs !== null)?.timeoutMs ?? 0
  // No transaction can have timed out sooner than `timeoutMs` after its producer got its epoch.
  const couldHaveTimedOut = rows.some(row => row.claims.some(claim => errorMs - claim.atMs >= timeoutMs))
  const wasFenced = rows.some(it => it.fencings.length > 0)
  return timeoutMs > 0 && couldHaveTimedOut && wasFenced ? timeoutMs : undefined
}
