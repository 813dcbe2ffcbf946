// What the rules in `interruptions.ts` examine: the time from one delivery of the record to a group until the next, or until now.
import type { Departure } from '../../../broker-core/traffic/members.ts'
import type { CommitSeries } from './commit-series.ts'
import type { GroupDelivery } from './attribute-deliveries.ts'
import type { ObservedRecord } from './observed-record.ts'
import type { GroupState } from './record-evidence.ts'
import type { InterruptionCause } from './interruption-causes.ts'
import type { OffsetFetch } from './partition-traffic.ts'

export interface DeliveryPeriod {
  readonly record: ObservedRecord
  readonly group: string
  readonly findings: GroupState['findings']
  /** The group's current offset. Null if it has none, or if it is unknown. */
  readonly committedOffset: number | null
  readonly delivery: GroupDelivery
  readonly nextDelivery: GroupDelivery | undefined
  readonly untilMs: number
  /** What the explanation calls the consumer. */
  readonly name: string
  /** Where the group resumed, or will. Null if it has no committed offset. */
  readonly resumeOffset: number | null
}

export interface InterruptionExplanation {
  readonly cause: InterruptionCause
  /** One sentence that starts with a client's name. */
  readonly text: string
  /** Null if it is unknown. */
  readonly atMs: number | null
}

/** Returns undefined if the rule does not explain the period. */
export type Rule = (period: DeliveryPeriod) => InterruptionExplanation | undefined

/** A process that exits closes all its connections within this time. */
export const exitWithinMs = 1_000

export const isDuring = ({ delivery, untilMs }: DeliveryPeriod, atMs: number | null): atMs is number =>
  atMs !== null && atMs >= delivery.time.fromMs && atMs <= untilMs

/** All commits of the group, including those outside the period. */
export const listGroupCommits = ({ record, group }: DeliveryPeriod): CommitSeries[] =>
  record.traffic.commitSeries.filter(it => it.groupId === group)

/** The group's OffsetFetch requests after the delivery, up to the end of the period. */
export const listOffsetFetches = (period: DeliveryPeriod): OffsetFetch[] =>
  period.record.traffic.offsetFetches.filter(
    it => it.groupId === period.group && it.atMs > period.delivery.time.fromMs && isDuring(period, it.atMs),
  )

/** The first time after the delivery that its member left the group or was removed from it. That may be after the period. */
export const findDeparture = ({ delivery }: DeliveryPeriod): Departure | undefined =>
  delivery.member?.departures.find(it => it.atMs >= delivery.time.fromMs)
