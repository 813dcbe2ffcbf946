import type { Lag } from '../lag.ts'

/** A consumer group with its members or, for clients outside groups, all clients with the same client id. */
export interface Application {
  /** Unique, and stable for as long as the application is observed. */
  readonly id: string
  readonly name: string
  readonly isGroup: boolean
  /** The keys of its clients, as used in findings and on the Requests page. Empty for remote clusters. */
  readonly clients: readonly string[]
}

/** What one application does with one topic. */
export interface TopicUse {
  /** The id of the application. */
  readonly application: string
  readonly topic: string
  readonly does: 'writes' | 'reads'
  /** The recent rate in records per second; null if unknown. */
  readonly perSecond: number | null
  /** Null unless the application is a group with committed offsets for the topic. */
  readonly total: Lag | null
  /** @deprecated Does not tell a lower bound from an exact lag. */
  readonly lag: number | null
  /** When an idle producer last produced; null for all others. */
  readonly idleSinceMs: number | null
}

/** The producers and consumers of a cluster's non-internal topics. */
export interface ApplicationMap {
  readonly asOfMs: number
  /** When tracking of producers and standalone consumers began. Null for remote clusters, where only groups are known. */
  readonly watchedSinceMs: number | null
  /** True if there were so many clients that the oldest were evicted. */
  readonly hasForgotten: boolean
  /** True if some groups could not be read. */
  readonly lacksGroups: boolean
  /** The number of groups whose topics are not known yet, in a large cluster. */
  readonly unreadGroups?: number
  /** Includes topics without known clients. */
  readonly topicCount: number
  readonly applications: readonly Application[]
  readonly uses: readonly TopicUse[]
  /** Present if a search or `usesMax` has narrowed the lists. `omittedUses` match the search, but were beyond `usesMax`. */
  readonly whole?: { readonly applications: number; readonly usedTopics: number; readonly omittedUses: number }
}

/** The producer of a record and the groups that consume it. */
export interface RecordClients {
  /** Null if unknown. */
  readonly author: { readonly name: string; readonly client: string } | null
  /** The groups whose committed offset is past the record. */
  readonly committedBy: readonly string[]
  /** The groups whose committed offset in this partition is not yet past the record. */
  readonly notCommittedBy: readonly string[]
  /** Says why the two lists may be incomplete or outdated. */
  readonly incomplete?: string
}
