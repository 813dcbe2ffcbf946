import type { Coverage } from '../coverage.ts'

/**
 * `extra`: only in the second topic. `inFlight`: absent, but no later record has overtaken it. `unverified`: the counts of its link
 * differ, which deleted, unreadable or unselected records may explain.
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
  /** How often its link is in each topic, if that is known. Any record of a repeated link may be the affected one. */
  readonly occurrences: { readonly first: number; readonly second: number } | null
}

export interface ComparedTopic {
  readonly topic: string
  /** The committed records: those selected in the first topic, and all of the second. */
  readonly records: number
  readonly withoutLink: number
  readonly undecodable: number
  readonly coverage: Coverage
}

/** Advice that never affects the state or the counts. `message` says what was checked, and names no option. */
export type ComparisonHint = { readonly message: string } & (
  | { readonly kind: 'link'; readonly link: string; readonly toLink: string }
  | { readonly kind: 'registry'; readonly side: 'first' | 'second' }
  /** The keys by their latest value in the second topic. A `stale` one is an earlier value of the first topic. */
  | { readonly kind: 'compaction'; readonly keys: Readonly<Record<'current' | 'absent' | 'stale' | 'different', number>> }
  | { readonly kind: 'note' }
)

export interface Comparison {
  /** `different` if a difference is proven, even if some records could not be checked. */
  readonly state: 'equal' | 'different' | 'incomplete'
  readonly first: ComparedTopic
  readonly second: ComparedTopic
  /** `extra` is null if unknown records of the first topic may explain it. It is a difference only if the content is compared. */
  readonly counts: Readonly<Record<Exclude<ComparisonKind, 'extra'>, number>> & { readonly extra: number | null }
  /** The records whose counterpart is certain. Only these are checked for order and delay. */
  readonly paired: number
  /** The differences of the timestamps, in a sample of up to a million pairs. Null if they don't show the delay. */
  readonly delay: Readonly<Record<'pairs' | 'minMs' | 'medianMs' | 'p99Ms' | 'maxMs', number>> | null
  /** Up to `listMax` of each kind. */
  readonly records: readonly ComparedRecord[]
  /** Sentences about what the result means, apart from the coverage. */
  readonly notes: readonly string[]
  /** Absent if there are none. */
  readonly hints?: readonly ComparisonHint[]
}

/** `progress` is from 0 to 1. */
export type ComparisonItem = { readonly state: 'running'; readonly progress: number } | Comparison
