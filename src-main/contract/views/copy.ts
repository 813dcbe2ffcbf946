import type { z } from 'zod'
import type { copyPosition } from '../calls/copy.ts'
import type { MaskReport } from '../slice-contents.ts'
import type { ImportRow, TransferProgress } from './transfer.ts'
import type { Failure, FailureReason } from '../failure.ts'
import type { QueryExplanation } from './search.ts'
import type { Coverage } from '../coverage.ts'
import type { KeyPartitioning } from '../partitioners.ts'

/** How far a copy of records from one topic to another has got. An interrupted copy can be resumed from there, in a new *run*. */
export type CopyPosition = z.output<typeof copyPosition>

/**
 * One item in the stream of a running copy. Of the inherited fields, `scanned` and `recordsTotal` count offsets in the source topic, and
 * `records` counts the copied records, including those of earlier runs.
 */
export interface CopyProgress extends Omit<TransferProgress, 'path' | 'line' | 'position' | 'damaged'> {
  /** The numbers of records that were skipped, by reason. */
  readonly leftOut: CopyPosition['leftOut']
  /** Offsets whose records were deleted before they were read. */
  readonly expired: number
  /** Says which of the selected records could not be read, and why. */
  readonly coverage: Coverage
  /** Hints about how the filter matched. Empty until the last item, which also repeats them in its `notes`. */
  readonly explanation: QueryExplanation
  /** What private data was masked in this run. Only set in the last item, and only if masking is on. */
  readonly masking?: MaskReport | undefined
  /** The values that `keepSafe` leaves unmasked. They are reported before the first record is written. */
  readonly keptValues?: readonly Pick<MaskReport, 'topic' | 'safeValues'>[]
  /** Set in the last item of an unfinished copy. Pass it as `continueFrom` to resume. */
  readonly rest?: CopyPosition
}

/** The result of a dry run, which reads some or all of the selected records and writes nothing. */
export interface CopyPreview {
  /** The topics and offsets that the preview is about. */
  readonly extent: Pick<CopyPosition, 'sourceId' | 'targetId' | 'ranges'>
  /** How many of the records read would be copied. */
  readonly records: number
  /** Whether the preview has read all selected records. */
  readonly isWhole: boolean
  /** The number of selected offsets in the source topic. */
  readonly offsetsTotal: number
  /** The target topic. With `keepsPartitions`, each record goes to the same partition number as in the source. */
  readonly target: { readonly exists: boolean; readonly partitionCount: number; readonly keepsPartitions: boolean }
  /** Why the copy would be rejected; null if it can run. */
  readonly problem: string | null
  readonly problemCode?: Failure['code']
  readonly problemReason?: FailureReason
  /** Set if the problem is a rejected record. */
  readonly rejection?: Failure['rejection']
  /** The number of records that the target would reject. The copy's option `skipsRefused` leaves them out instead of failing. */
  readonly refused: number
  /** The gaps in the records that were read. Empty if there is a `problem`. */
  readonly coverage: Coverage
  /** What will be different in the target, as sentences. */
  readonly warnings: readonly string[]
  /** The target's format, such as Avro, if some records are encoded in it. */
  readonly encodeAs?: string
  readonly partitioning?: KeyPartitioning
  /** What masking would do to the records that were read. */
  readonly masking?: MaskReport | undefined
  /** What happens to each schema, as sentences. */
  readonly schemas: readonly string[]
  /** The first records. In these rows, `line` is the offset in the source, and `partition` is the partition in the target. */
  readonly rows: readonly (ImportRow & { readonly sourcePartition: number })[]
}
