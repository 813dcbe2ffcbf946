import type { Cut, RecordRow } from './records.ts'
import type { TraceSpan } from '../../shared/fields/trace-headers.ts'
import type { Coverage } from '../coverage.ts'

/** Starts with `started`. The results follow topic by topic. */
export type TraceItem =
  | { readonly kind: 'started'; readonly topics: number }
  | { readonly kind: 'found'; readonly records: readonly TracedRecord[] }
  /** The number of records searched so far. */
  | { readonly kind: 'reading'; readonly topic: string; readonly records: number }
  /** The topic is finished. `problem` explains why parts of it could not be read. */
  | {
      readonly kind: 'read'
      readonly topic: string
      readonly records: number
      readonly problem: string | null
      readonly coverage: Coverage
      readonly explanation: QueryExplanation
      readonly fieldHints?: readonly FieldHint[]
    }
  /** The search ended because `recordsMax` records were found. There may be more. */
  | { readonly kind: 'full' }

export interface TracedRecord {
  readonly topic: string
  readonly row: RecordRow
  readonly span: TraceSpan | null
}

export type ScanEnd =
  /** Every record of the range was read. */
  | 'range-done'
  | 'hits-reached'
  /** The filter took too long or failed too often; see `message`. */
  | 'filter-failed'
  | 'cluster-failed'

/** Progress is sent at least four times a second, and hits as soon as they are found, in the order of reading. */
export type ScanItem =
  | { readonly kind: 'hits'; readonly rows: readonly RecordRow[] }
  | ScanProgress
  | (Omit<ScanProgress, 'kind'> & { readonly kind: 'done'; readonly reason: ScanEnd; readonly message: string | null })

export interface ScanProgress extends Explained {
  readonly kind: 'progress'
  readonly partitions: readonly ScanRange[]
  /** The ranges not yet scanned. All hits outside them have been sent. Pass them as `ranges` to resume the scan. */
  readonly remaining: readonly OffsetRange[]
  /** The number of offsets in all ranges: 100 %. */
  readonly offsetsTotal: number
  readonly offsetsDone: number
  readonly scanned: number
  readonly matched: number
  /** Records for which the filter failed, or whose value could not be decoded as required. */
  readonly undecodable: number
  /** The reason for the first of them. */
  readonly firstProblem: string | null
  /** Damaged records. The first ones are among the hits, as rows with `damage`. */
  readonly damaged?: DamageSummary
  readonly bytes: number
  readonly tookMs: number
  /** What the search has missed so far. The last item also accounts for `remaining`. */
  readonly coverage: Coverage
}

/** Part of every result that a filter has selected. */
export interface Explained {
  readonly explanation: QueryExplanation
  /** Set if a field is probably not the intended one. `explanation` has these hints too. */
  readonly fieldHints?: readonly FieldHint[]
}

/** How a query was understood, and what was probably not intended. Empty without a query. */
export interface QueryExplanation {
  /** From left to right. */
  readonly terms: readonly TermShare[]
  readonly hints: readonly QueryHint[]
}

export interface TermShare {
  /** The operators and parentheses around the term, such as `and not (`. */
  readonly before: string
  readonly after: string
  /** Such as `status is PAID`. */
  readonly text: string
  /** The share of the scanned records that it matches, from 0 to 1, before any `not`. Null without records. */
  readonly share: number | null
  /** Whether the share comes from a sample. */
  readonly isEstimate: boolean
  /** Why it matches none or all of them. */
  readonly note: string | null
}

export interface QueryHint {
  /** `syntax`: text that looks like another language. `term`: a term that matches none or all. See FieldHint for the others. */
  readonly kind: FieldHint['kind'] | 'syntax' | 'term'
  /** The field, text or term that it is about. */
  readonly subject: string
  /** Whole sentences, which include the correction. */
  readonly message: string
  /** Their beginning, which quotes no values from the records. */
  readonly summary: string
  readonly fix: QueryFix | null
  /** Set if it only explains an empty result, and the term may well be right. */
  readonly isRoutine?: true
  /** Set if a wider time range may have matches. */
  readonly widensRange?: true
}

export interface QueryFix {
  /** The corrected term. */
  readonly label: string
  /** The whole query, before and after the correction. */
  readonly query: string
  readonly corrected: string
}

export interface FieldHint {
  /**
   * `missing`: no scanned record has the field. `shadowed`: its name, such as `size`, is reserved, and the values have such a field too.
   * `ambiguous`: a list of its values, such as `1,500`, also looks like one number.
   */
  readonly kind: 'missing' | 'shadowed' | 'ambiguous'
  readonly field: string
  /** The nearest field that exists. */
  readonly suggestion: string | null
  /** Whole sentences. */
  readonly message: string
}

/** A summary of damaged batches. */
export interface DamageSummary {
  readonly batches: number
  /** The number of their offsets, which is the maximum number of missing records. */
  readonly offsets: number
  /** `partition 0, offsets 10 to 19: wrong checksum …`. */
  readonly first: string
}

/** `toOffset` is exclusive. */
export interface OffsetRange {
  readonly partition: number
  readonly fromOffset: number
  readonly toOffset: number
}

/** The whole range of one partition in the scan. */
interface ScanRange extends OffsetRange {
  /** Everything before this offset was read. When scanning newest first, this applies to the current chunk. */
  readonly nextOffset: number
}

export type TailItem =
  | { readonly kind: 'ready'; readonly partitions: readonly number[]; readonly from: Cut }
  /** The latest rows. `seen` is the number of new records, of which `rows` are shown. It is 0 if only the other fields have changed. */
  | {
      readonly kind: 'rows'
      readonly rows: readonly RecordRow[]
      readonly seen: number
      readonly seenTotal: number
      readonly next: Cut
      /** The size of the records that this live view keeps in memory. */
      readonly heldBytes: number
      /** Earlier rows whose transaction was open, and has ended since. */
      readonly settled: readonly SettledRecord[]
      /** Of the whole live view. */
      readonly coverage: Coverage
      readonly explanation: QueryExplanation
      readonly fieldHints?: readonly FieldHint[]
    }
  | { readonly kind: 'failure'; readonly message: string; readonly retriable: boolean }

export type SettledRecord = Pick<RecordRow, 'partition' | 'offset' | 'transaction'>

/** Computed from the time indexes (ListOffsets) and not by reading records, so it counts offsets. */
export interface Histogram {
  readonly fromMs: number
  readonly toMs: number
  readonly bucketMs: number
  /** The number of offsets per bucket. */
  readonly counts: readonly number[]
  readonly total: number
  readonly missing: readonly string[]
  /** Set if some partitions have out-of-order timestamps, so that their records were only sampled. */
  readonly isEstimate?: boolean
  /** Set if the budget for automatic downloads did not cover all samples. Out-of-order records may then be in the wrong buckets. */
  readonly isOverBudget?: boolean
  /** With `withOffsets`: the offset at each bucket boundary, for each partition whose timestamps are in order. */
  readonly offsets?: readonly { readonly partition: number; readonly edges: readonly number[] }[]
  /** Why there are no buckets although there are records. */
  readonly reason?: string
}
