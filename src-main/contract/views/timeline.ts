import type { Notice } from './app.ts'

/**
 * - `cluster`: it started, stopped or could not be reached; its controller changed
 * - `broker`: one started, stopped, crashed or was cut off; it refused a client
 * - `election`: a partition has another leader, or none
 * - `in-sync`: a replica fell out of sync or caught up
 * - `replicas`: replicas moved to other brokers
 * - `disk`: recoveries, damage, full or broken disks
 */
export type TimelineKind =
  | 'cluster'
  | 'broker'
  | 'election'
  | 'in-sync'
  | 'replicas'
  | 'topic'
  | 'configuration'
  | 'rebalance'
  | 'transaction'
  | 'retention'
  | 'compaction'
  | 'disk'

/** Filters and the window tell events with `isAccess` from the others of their kind. */
export type ShownKind = TimelineKind | 'access'

/** Something that happened in a cluster. An event with a known `id` replaces the earlier one: it ended, or its count grew. */
export interface TimelineEvent {
  readonly id: number
  readonly atMs: number
  /**
   * If only the latest possible time is known, which is then `atMs`: the earliest one. Other clusters are asked about once a second, and for
   * settings and transactions less often. Null if the time is exact.
   */
  readonly sinceMs: number | null
  /** The end of an event with a duration. Null for a moment, and while the event goes on. */
  readonly untilMs: number | null
  /** True while it goes on: a broker that is still down, for example. */
  readonly isOpen: boolean
  readonly kind: TimelineKind
  /** A sign-in or a request was refused, or a fault of security was on. The kind is then `broker`. */
  readonly isAccess?: true
  readonly level: Notice['level']
  /** One sentence without a full stop: `orders-3: leader 1 → 2`. */
  readonly text: string
  /** Why it happened, if that is known: `broker 1 was stopped`. */
  readonly reason: string | null
  /** What it is about. Null if it is about something else, or about several. */
  readonly topic: string | null
  readonly partition: number | null
  /** Where in the partition: the offset at which it starts after records were deleted. */
  readonly offset: number | null
  readonly group: string | null
  readonly brokerId: number | null
  readonly transactionalId: string | null
  /** All topics concerned, if there are several; the first 100. The filter for a topic finds them too. */
  readonly topics: readonly string[]
  /** The number of similar changes that it stands for. */
  readonly count: number
}

export interface TimelineWindow {
  readonly asOfMs: number
  /** Oldest first. If there are more than asked for, only the newest. */
  readonly events: readonly TimelineEvent[]
  /** The number of events that match, also of those that are not in `events`. */
  readonly total: number
  /** How many matching events began in each of the equal steps from `fromMs` to `toMs`. Kinds without events are missing. */
  readonly counts: Readonly<Partial<Record<TimelineKind, readonly number[]>>>
  /** The time of the oldest stored event of the connection, whatever the filter; null if there is none. */
  readonly oldestMs: number | null
}

/**
 * The lag of one group or of all together. Long periods are thinned out; each sample is then the highest of its step. The lag
 * stays the same until the next sample: while there is none, only the first zero is stored.
 */
export interface TimelineLag {
  readonly samples: readonly { readonly atMs: number; readonly totalLag: number }[]
}
