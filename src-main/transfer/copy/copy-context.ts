// The types that the steps of a copy share. A copy reads selected records from a source topic, optionally transforms or masks them, and
// produces them to a target topic, which may be on another cluster.
import type { ParsedOf } from '../../contract/contract.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import type { WriteTarget } from '../../records/produce/write-check/topic-usage.ts'
import type { OffsetRange } from '../../contract/views/search.ts'
import type { Masker } from '../../masking/masker.ts'
import type { RecordSelection } from '../../records/search/record-selection.ts'
import type { Coverage } from '../../contract/coverage.ts'

type ContractRequest = Omit<ParsedOf<'transfer.copy'>, 'connection' | 'to' | 'keyDecoder' | 'valueDecoder' | 'run'>

/** The input of the `transfer.copy` call, without its connections and decoders: which records to copy, where to, and how. */
export interface CopyRequest
  extends Omit<RecordSelection, 'isolation' | 'untilOffset'>,
    Omit<ContractRequest, Exclude<keyof RecordSelection, 'isolation'>> {
  readonly untilOffset: number | null
  readonly to: { readonly topic: string }
}

/** The source or the target cluster: its Kafka client and its schema registry. */
type CopySide = Omit<WriteTarget, 'topic'>

/** A record and its source partition. */
export interface SourceRecord {
  readonly partition: number
  readonly record: LogRecord
}

/** The offsets to copy. They are fixed at the start, so a topic can be copied onto itself. */
export interface CopyRanges {
  /** The id of the source topic, if it has one. */
  readonly sourceId: string | null
  readonly ranges: readonly OffsetRange[]
}

/** The inputs of a copy or its preview. */
export interface CopyContext {
  readonly source: CopySide
  readonly target: CopySide
  readonly request: CopyRequest
  /** Decodes the source topic. */
  readonly decoding: Decoding
  /**
   * Transforms records before any other step, while they still have the source's schema ids. May be called more than once for a record.
   * Returns either the new record, or the reason to skip it, as a text that completes "left out because …".
   */
  readonly change?: ((records: readonly SourceRecord[]) => Promise<readonly (LogRecord | string)[]>) | undefined
  /** Set if `change` masks the records. */
  readonly masker?: Masker
  /** What masking does to a record's timestamp. */
  readonly moveTimestamp?: (timestampMs: number) => number
  /** Set if records that cannot be masked are skipped although the user has not chosen that. */
  readonly skipsByDefault?: boolean
  /** The offsets to copy, if they have been resolved already. `coverage` says which of the selected records they leave out, and why. */
  readonly ranges?: CopyRanges & { readonly coverage: Coverage }
  /** Stops the copy in a state from which it can resume. */
  readonly signal: AbortSignal
}
