// The result of checking that the records of a first topic have arrived in a second topic, such as a mirror or an application's output.
// Records are matched by their link: by default the key, or else a chosen field. Two matched records are each other's counterparts.
// Example: one partition of the first topic has the links A, B, C and D, and the second topic has A, A, C and X. Then A is duplicated, B is
// missing, D may still be in flight, and X is extra.
import type { Coverage } from '../coverage.ts'

/**
 * - `missing`: absent from the second topic, although later records of its partition have arrived
 * - `duplicated`: the second topic has its link more often than the first
 * - `outOfOrder`: arrived after a later record that shares its partition in both topics
 * - `extra`: only in the second topic
 * - `inFlight`: absent from the second topic, but no later record of its partition has arrived either
 * - `unverified`: the topics have its link a different number of times, which deleted, unreadable or unselected records may explain
 */
export const comparisonKinds = ['missing', 'duplicated', 'outOfOrder', 'extra', 'inFlight', 'unverified'] as const
export type ComparisonKind = (typeof comparisonKinds)[number]

/** A record of the first topic, or for `extra` of the second. */
export interface ComparedRecord {
  readonly kind: ComparisonKind
  readonly partition: number
  readonly offset: number
  /** The value of the link field. Null if the record has none, or could not be read again. */
  readonly link: string | null
  /** How often the link occurs in each topic; null if unknown. If a link is repeated, any of its records may be the affected one. */
  readonly occurrences: { readonly first: number; readonly second: number } | null
}

export interface ComparedTopic {
  readonly topic: string
  /** The number of committed records that were compared: the selected ones in the first topic, and all in the second. */
  readonly records: number
  readonly withoutLink: number
  readonly undecodable: number
  readonly coverage: Coverage
}

/**
 * Advice that never affects the state or the counts. `message` says what was checked, without naming a CLI or UI option.
 * The kind `link` suggests matching the field `link` of the first topic with the field `toLink` of the second.
 */
export type ComparisonHint = { readonly message: string } & (
  | { readonly kind: 'link'; readonly link: string; readonly toLink: string }
  /** Schemas are missing for the records of one topic. */
  | { readonly kind: 'registry'; readonly side: 'first' | 'second' }
  /**
   * The second topic is compacted, so keys are counted by their latest value there. If a key has the values v1 and then v2 in the first
   * topic, v2 is `current`, v1 is `stale`, and any other value is `different`.
   */
  | { readonly kind: 'compaction'; readonly keys: Readonly<Record<'current' | 'absent' | 'stale' | 'different', number>> }
  | { readonly kind: 'note' }
)

export interface Comparison {
  /** `different` if a difference is proven, even if some records could not be checked. */
  readonly state: 'equal' | 'different' | 'incomplete'
  readonly first: ComparedTopic
  readonly second: ComparedTopic
  /**
   * The number of records of each kind. `extra` is null if those records may stem from records of the first topic that were not read. Extra
   * records make the state `different` only if whole records are compared instead of links.
   */
  readonly counts: Readonly<Record<Exclude<ComparisonKind, 'extra'>, number>> & { readonly extra: number | null }
  /** The number of records whose counterpart is certain. Only these are checked for order and delay. */
  readonly paired: number
  /**
   * The time between the timestamps of counterparts, from a sample of up to a million pairs. Null if there are no pairs, or if the records
   * keep their timestamps, as in a mirror.
   */
  readonly delay: Readonly<Record<'pairs' | 'minMs' | 'medianMs' | 'p99Ms' | 'maxMs', number>> | null
  /** The affected records. The request's `listMax` limits how many of each kind are listed. */
  readonly records: readonly ComparedRecord[]
  /** Sentences about what the result means, apart from the coverage. */
  readonly notes: readonly string[]
  /** Absent if there are none. */
  readonly hints?: readonly ComparisonHint[]
}

/** `progress` is from 0 to 1. */
export type ComparisonItem = { readonly state: 'running'; readonly progress: number } | Comparison
