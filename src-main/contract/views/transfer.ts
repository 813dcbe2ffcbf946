// The progress of exporting records to a file or importing them from one, and the preview of an import.
import type { z } from 'zod'
import type { importPosition, importReading } from '../calls/transfer.ts'
import type { HeaderPreview, Preview, ProducedRange } from './records.ts'
import type { DamageSummary, QueryExplanation } from './search.ts'
import type { Coverage } from '../coverage.ts'
import type { Failure } from '../failure.ts'
import type { KeyPartitioning } from '../partitioners.ts'

/** An export or import reports its progress several times a second. In the last item, `done` is true. */
export interface TransferProgress {
  readonly path: string
  /** The number of records that have been exported or imported. */
  readonly records: number
  /** The number of records read. More than `records` if a filter skips some, or if an import is waiting for acknowledgements. */
  readonly scanned: number
  readonly bytes: number
  /** The expected final value of `scanned`, estimated from offsets or the file size; null if unknown. */
  readonly recordsTotal: number | null
  readonly tookMs: number
  /** A sorted export reads all records before it writes any. While it is writing, this is the number already in the file. */
  readonly sorted?: number
  /** Damaged records that an export has skipped. */
  readonly damaged?: DamageSummary
  /** Sentences for the user: what else may be missing from a finished export and why, or what an import has changed. */
  readonly notes?: readonly string[]
  /** For a pipe, as in `Produced`. */
  readonly validationNote?: string
  readonly done: boolean
  /** For an import: nothing is written while the file is checked. */
  readonly phase?: 'checking' | 'writing'
  /** For an import: the first line that may not have been written. */
  readonly line?: number
  /** For an import: says that the topic's retention was changed. The last item repeats this in its `notes`. */
  readonly retentionNote?: string
  /** The checkpoint of an import that has written something. Pass it as `continueFrom` to resume after a failure. */
  readonly position?: ImportPosition
  /** For an import from a pipe: where the acknowledged records are. */
  readonly ranges?: readonly ProducedRange[]
  /** In the last item of an import from a pipe: how many records were sent without a response, and so may have been written. */
  readonly unconfirmed?: number
}

export interface ExportProgress extends TransferProgress {
  /** Which records could not be read, and why. */
  readonly coverage: Coverage
  /** How the filter's query was understood, with hints about likely mistakes. Empty until the last item, whose `notes` repeat the hints. */
  readonly explanation: QueryExplanation
}

export type ImportPosition = z.output<typeof importPosition>

export type ImportParseOptions = z.output<typeof importReading>

/** The preview of an import. Nothing was written. */
export interface ImportPreview {
  readonly path: string
  readonly modifiedMs: number
  /** The id of the target topic. */
  readonly targetId: string | null
  readonly sizeBytes: number
  /** The options for parsing the file, including those that were detected. Pass them to the import. */
  readonly reading: ImportParseOptions
  /** The available fields or columns. */
  readonly names: readonly string[]
  /** Describes what is ambiguous about the file, or is null. An import of an ambiguous file is rejected unless it passes `reading`. */
  readonly unclear: string | null
  /** Set if the detected fields would change the records, so that accepting the preview is not enough. */
  readonly needsValueChoice?: true
  /** Warnings for the user. */
  readonly warnings: readonly string[]
  /** Remarks that need no action, such as where the types of a table's columns come from. */
  readonly notes?: readonly string[]
  /** The format in which the records are encoded, such as Avro. */
  readonly encodeAs?: string
  readonly partitioning?: KeyPartitioning
  /** The number of the last line, if it looks like a spreadsheet's row of totals. `reading.totalRow` says whether it is imported. */
  readonly totalRowLine: number | null
  /** The first line with an escaped formula such as `'=1+1`. `reading.apostrophes` says whether the apostrophe is removed. */
  readonly apostropheLine: number | null
  /** Describes the first line that cannot be imported. Nothing is written if there is one. */
  readonly problem: string | null
  /** The `problem` as the error with which the import would fail. */
  readonly failure?: Failure
  /** The first records as they would be written. */
  readonly rows: readonly ImportRow[]
  readonly counts: ImportCounts
  /** Set if the file has records of several topics, or may have. */
  readonly topics?: SourceTopicChoice
}

export interface SourceTopicChoice {
  readonly counts: readonly SourceTopicCount[]
  /** False if the file may have more topics and records, usually because only its start was read. */
  readonly isWhole: boolean
  /** The `sourceTopic` to import with, and to which the rest of the preview applies. Missing until the user has chosen one. */
  readonly selected?: string | null
}

export interface SourceTopicCount {
  /** Empty for the records that name no topic. */
  readonly topic: string
  readonly records: number
}

export interface ImportCounts {
  readonly records: number
  readonly nullKeys: number
  readonly nullValues: number
  /** False if only the start of a large file was counted. */
  readonly isWhole: boolean
}

export interface ImportRow {
  readonly line: number
  /** Null if the record can go to any partition, or if that is not known yet. */
  readonly partition: number | null
  /** Null if the record gets the time of the import. */
  readonly timestampMs: number | null
  readonly key: Preview | null
  readonly value: Preview | null
  readonly headers: readonly HeaderPreview[]
}
