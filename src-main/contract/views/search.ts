// The updates that searches and live views stream to their caller. In all of them, `coverage` says which records could not be searched.
import type { RecordRow } from './records.ts'
import type { Coverage } from '../coverage.ts'
import type { InTopicSet, PartitionInSet } from '../topic-set.ts'

/** Why a scan has ended. */
export type ScanEnd =
  /** Every record of the range was read. */
  | 'range-done'
  /** The scan found as many hits as the request allows. */
  | 'hits-reached'
  /** The filter took too long or failed too often; see `message`. */
  | 'filter-failed'
  | 'cluster-failed'

/** An item of `records.scan`. Progress is sent at least four times a second, and matching records (hits) as soon as they are found. */
export type ScanItem =
  | { readonly kind: 'hits'; readonly rows: readonly RecordRow[] }
  | ScanProgress
  | (Omit<ScanProgress, 'kind'> & { readonly kind: 'done'; readonly reason: ScanEnd; readonly message: string | null })

export interface ScanProgress extends Explained {
  readonly kind: 'progress'
  readonly partitions: readonly ScanRange[]
  /** Only in the first report of a scan without `ranges`. Pass it as `after` to search the records that arrive later. */
  readonly logEnds?: LogEnds
  /** The ranges not yet scanned. All hits outside them have been sent. Pass them as `ranges` to resume the scan. */
  readonly remaining: readonly OffsetRange[]
  /** In a `TopicSet`: the number of topics in this run. */
  readonly topicCount?: number
  /**
   * In a `TopicSet`: the first of the matches that are not hits yet, because unread records may precede them. A small topic's match would
   * otherwise wait for the largest topic. Each report replaces those of the previous one, and they lie within `remaining`.
   */
  readonly earlyRows?: readonly RecordRow[]
  /** What a plan leaves out is part of `remaining` and `coverage` too. */
  readonly plan?: PlanReport
  /** The number of offsets in all ranges. The scan's progress is `offsetsDone / offsetsTotal`. */
  readonly offsetsTotal: number
  readonly offsetsDone: number
  readonly scanned: number
  readonly matched: number
  /** Records for which the filter failed, or whose value could not be decoded as required. */
  readonly undecodable: number
  /** The error of the first undecodable record. */
  readonly firstProblem: string | null
  /** Summarizes the damaged batches that the scan has met. The first few are also sent as hits, whose rows have the field `damage`. */
  readonly damaged?: DamageSummary
  readonly bytes: number
  readonly tookMs: number
  /** What the scan has missed so far. In the `done` item, this includes the ranges in `remaining`. */
  readonly coverage: Coverage
}

/** The end offsets of a topic's partitions when a scan started. */
export interface LogEnds {
  readonly topicId: string | null
  /** In a `TopicSet`, each entry has the id of its own topic. */
  readonly offsets: readonly (PartitionInSet & { readonly offset: number; readonly topicId?: string | null })[]
}

/** What a planned search does not read. */
export interface PlanReport {
  /** The rest of the topics that exceed their budget. */
  readonly partial: LeftOut | null
  /** What follows a few minutes after the time range. */
  readonly late: LeftOut | null
  /** The estimated size of what it does read. Null if the brokers report no sizes. */
  readonly plannedBytes: number | null
  /** The times around which large topics are read. */
  readonly aroundMs: readonly number[]
}

/** How much a scan is going to read at most. */
export interface ScanSize {
  readonly offsetCount: number
  /** An estimate. Null if the brokers report no sizes, and missing if it was not measured. */
  readonly bytes?: number | null
}

export interface LeftOut {
  /** The one with the most bytes first. */
  readonly topics: readonly string[]
  /** Counts offsets. */
  readonly records: number
  /** An estimate, or null if the brokers report no sizes. */
  readonly bytes: number | null
}

/** What has been produced since a scan. The counts are of offsets, so they include markers, and aborted or compacted records. */
export interface NewRecords {
  readonly inRange: number
  /** Those after the end of the scan's time range. They belong to it only if they were produced late. */
  readonly afterRange: number
  /** The topic was recreated or truncated, so the scan's offsets no longer mean the same records. */
  readonly isLogReplaced: boolean
}

/** The fields that explain how a result was filtered. */
export interface Explained {
  readonly explanation: QueryExplanation
  /** Set if the filter names a field that the user probably did not mean. `explanation.hints` repeats these hints. */
  readonly fieldHints?: readonly FieldHint[]
}

/** How a query was understood, and what was probably not intended. Empty without a query. */
export interface QueryExplanation {
  /** The query's conditions, in order. */
  readonly terms: readonly TermShare[]
  readonly hints: readonly QueryHint[]
}

/** One condition (term) of a query, with the fraction of the records that it matches. */
export interface TermShare {
  /** `before` and `after` are the operators and parentheses around the term, such as `and not (` and `)`. */
  readonly before: string
  readonly after: string
  /** Such as `status is PAID`. */
  readonly text: string
  /** The fraction of the scanned records that the term matches, from 0 to 1, ignoring any `not` before it. Null without records. */
  readonly share: number | null
  /** Whether the share comes from a sample. */
  readonly isEstimate: boolean
  /** If the term matches no record or every record, this explains why. */
  readonly note: string | null
}

export interface QueryHint {
  /**
   * `syntax`: the query seems to be written in another query language. `term`: a term matches no record or every record. `schema`: a field
   * differs between schema versions. The other kinds are described at `FieldHint`.
   */
  readonly kind: FieldHint['kind'] | 'syntax' | 'term' | 'schema'
  /** The field, text or term that the hint is about. */
  readonly subject: string
  /** Whole sentences, which include the correction. */
  readonly message: string
  /** The beginning of `message`, without the part that quotes values from records. */
  readonly summary: string
  readonly fix: QueryFix | null
  /** Set if the hint does not point to a mistake. It only explains why nothing matched. */
  readonly isRoutine?: true
  /** Set if a wider time range may have matches. */
  readonly widensRange?: true
  /** What a `schema` hint was written from, so that those of a continued scan can be merged. */
  readonly differences?: readonly SchemaDifference[]
}

/** How the scanned records of one schema differ from what a consumer with the newest schema reads. */
export interface SchemaDifference {
  readonly part: 'key' | 'value'
  readonly id: number | string | null
  readonly version: number
  readonly type: string | null
  /** Whether other event types may have the same id. */
  readonly sharesId: boolean
  readonly records: number
  readonly changes: readonly SchemaChange[]
  /** Null if no query can allow for the changes. */
  readonly edits: readonly ConditionEdit[] | null
}

export interface SchemaChange {
  /** A clause without values, such as `customer is named cust`. */
  readonly fact: string
  /** A sentence about what the consumer reads instead, which may quote values. */
  readonly effect: string | null
}

/** Makes the condition at the position `from` include or exclude the records of a schema that match all `terms`. */
export interface ConditionEdit {
  readonly from: number
  readonly action: 'include' | 'exclude'
  readonly terms: readonly string[]
}

export interface QueryFix {
  /** The corrected term. */
  readonly label: string
  /** The whole query as the user wrote it. */
  readonly query: string
  /** The whole query with the correction. */
  readonly corrected: string
}

export interface FieldHint {
  /**
   * - `missing`: no scanned record has the field.
   * - `shadowed`: the name is reserved in queries, such as `size`, but the record values have a field of that name too.
   * - `ambiguous`: the query compares the field with a list, such as `1,500`, that could also be meant as one number.
   */
  readonly kind: 'missing' | 'shadowed' | 'ambiguous'
  readonly field: string
  /** The existing field with the most similar name. */
  readonly suggestion: string | null
  /** Whole sentences. */
  readonly message: string
}

/** A summary of damaged batches. */
export interface DamageSummary {
  readonly batches: number
  /** The number of offsets in these batches, which is the maximum number of missing records. */
  readonly offsets: number
  /** Describes the first damaged batch: `partition 0, offsets 10 to 19: wrong checksum …`. */
  readonly first: string
}

/** `toOffset` is exclusive. */
export interface OffsetRange extends InTopicSet {
  readonly partition: number
  readonly fromOffset: number
  readonly toOffset: number
}

/** The whole range of one partition in the scan. */
interface ScanRange extends OffsetRange {
  /**
   * The next offset to read. A newest-first scan divides the range into pieces, starts with the last piece, and reads each one forwards.
   * This is then the next offset within the current piece.
   */
  readonly nextOffset: number
}

/** The new records of a live view. */
export interface TailRows extends Explained {
  readonly kind: 'rows'
  /** If there are too many to show, only the newest of them. */
  readonly rows: readonly RecordRow[]
  /** The offsets of the other new records, with at most one range per partition. All matches within them were skipped. */
  readonly skipped: readonly OffsetRange[]
  /** The number of new records since the previous item. It is 0 if the item only updates other fields, such as `settled`. */
  readonly seen: number
  /** The sum of `seen` since the live view started. */
  readonly seenTotal: number
  /** Only the topics that have advanced since the previous item. */
  readonly next: readonly TopicPosition[]
  /** The size of the records that this live view keeps in memory. */
  readonly heldBytes: number
  /** Earlier rows whose transaction was open, and has ended since. */
  readonly settled: readonly SettledRecord[]
  /** What the live view has missed since it started. */
  readonly coverage: Coverage
}

/** Where the live view of a topic set continues in one topic. */
export interface TopicPosition {
  readonly topic: string
  readonly topicId: string | null
  /** By partition. Null means the end, of an unreadable or unselected partition, or of a muted or denied topic. Further partitions start at 0. */
  readonly offsets: readonly (number | null)[] | null
}

/** An item of `topicSet.tail`. Rows, skipped ranges, settled records and gaps have a `topic`, unless `isInSet` is false. */
export type SetTailItem =
  /** Has every topic, including the muted ones. It is sent again after a worker's crash, but not for a new topic. */
  | { readonly kind: 'ready'; readonly from: readonly TopicPosition[] }
  | TailRows
  /** The cluster's metadata cannot be read. The failure of one topic or broker is a gap instead. */
  | { readonly kind: 'failure'; readonly message: string; readonly retriable: boolean }

/** A record whose transaction has ended, with the outcome. */
export type SettledRecord = Pick<RecordRow, 'topic' | 'partition' | 'offset' | 'transaction'>

/** A topic's traffic over time. It is computed with ListOffsets requests, so it counts offsets and not records. */
export interface Histogram {
  readonly fromMs: number
  readonly toMs: number
  readonly bucketMs: number
  /** The number of offsets per bucket. */
  readonly counts: readonly number[]
  readonly total: number
  /** Describes what the counts leave out, such as `partition 2 (NOT_LEADER_OR_FOLLOWER)`. */
  readonly missing: readonly string[]
  /** Set if some partitions have out-of-order timestamps, so that their records were only sampled. In a `TopicSet`, any may. */
  readonly isEstimate?: boolean
  /** Set if sampling ended early, at the app's limit on background fetches. Some records may then be in the wrong buckets. */
  readonly isOverBudget?: boolean
  /** If the request has set `withOffsets`: the offset at each bucket boundary, for each partition whose timestamps are in order. */
  readonly offsets?: readonly { readonly partition: number; readonly edges: readonly number[] }[]
  /** Why there are no buckets although there are records. */
  readonly reason?: string
}
