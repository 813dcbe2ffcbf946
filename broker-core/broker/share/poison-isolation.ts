// Isolates a poison record, which makes every delivery that contains it fail, so that its neighbours don't reach the delivery limit with it
// (SH-18). Records that have used up half of their deliveries are *suspects*, and are redelivered in ever smaller parts.
// Example: 100 records were first acquired together, the delivery limit is 6, and every delivery fails. The first three deliveries have all
// 100 records. The fourth has 50, the fifth has 25, and the last one has a single record.
import { type InclusiveOffsetRange, countOffsetsInRange } from './runs.ts'

/** Consecutive records that are available again, after `deliveryCount` deliveries. */
interface FailedRecords extends InclusiveOffsetRange {
  readonly deliveryCount: number
}

/** A record is never a suspect after a single failure, even with a low delivery limit. */
const suspectDeliveryCountMin = 2

const computeSuspectDeliveryCount = (deliveryCountLimit: number): number =>
  Math.max(suspectDeliveryCountMin, Math.ceil(deliveryCountLimit / 2))

/** Whether the records are suspects, which must not share a fetch with any others. */
export function isSuspectedPoison({ deliveryCount }: FailedRecords, deliveryCountLimit: number): boolean {
  return deliveryCount >= computeSuspectDeliveryCount(deliveryCountLimit)
}

/**
 * Returns the offset before which a fetch must end, if it redelivers `suspects` from `firstOffset` on. `inFlightBatch` is the range of
 * records with which they were first acquired.
 */
export function findIsolationEndOffset(
  suspects: FailedRecords,
  firstOffset: number,
  inFlightBatch: InclusiveOffsetRange,
  deliveryCountLimit: number,
): number {
  const isLastDelivery = suspects.deliveryCount >= deliveryCountLimit - 1
  const halvings = suspects.deliveryCount - computeSuspectDeliveryCount(deliveryCountLimit) + 1
  const recordCount = isLastDelivery ? 1 : Math.max(1, countOffsetsInRange(inFlightBatch) >> halvings)
  return Math.min(firstOffset + recordCount, suspects.lastOffset + 1, inFlightBatch.lastOffset + 1)
}
