import type { SliceContents, SlicedGroup } from '../slice-contents.ts'

/** What a slice would take. Nothing was written. */
export interface SlicePreview {
  readonly topics: readonly PreviewedTopic[]
  /** All groups with positions in these topics. */
  readonly groups: readonly Pick<SlicedGroup, 'name' | 'kind'>[]
  /** Those of the topics that the local cluster already has. They need other names there. */
  readonly takenNames: readonly string[]
  /** Sentences about what the slice would lack. */
  readonly notes: readonly string[]
}

interface PreviewedTopic {
  readonly name: string
  readonly partitions: number
  /** An upper limit, from the offsets. For a key, the records that are searched. */
  readonly recordsAbout: number
  /** As stored, estimated from a sample; null if that could not be read. For a key, the bytes that are searched. */
  readonly bytesAbout: number | null
}

/** The contents of a slice, without the text of its schemas. */
export interface SliceSummary extends Pick<SliceContents, 'takenAtMs' | 'source' | 'masked' | 'leftOut'> {
  readonly topics: readonly { readonly name: string; readonly partitions: number; readonly records: number }[]
  readonly groups: readonly Pick<SlicedGroup, 'name' | 'kind'>[]
  readonly schemas: number
}

export interface BundleView extends SliceSummary {
  readonly path: string
  /** The size of the file. */
  readonly sizeBytes: number
  /** Those of its topics that the local cluster already has. */
  readonly takenNames: readonly string[]
}

/** Several times a second. The last item has `report`. */
export interface SliceProgress {
  /** `describing` fetches schemas, settings and positions. Only a slice for the local cluster has `placing`. */
  readonly phase: 'planning' | 'reading' | 'describing' | 'placing' | 'done'
  /** The records that are in the slice so far. */
  readonly records: number
  /** How much of this phase is done, from 0 to 1; null if unknown. */
  readonly fraction: number | null
  /** An upper limit of `records`; null if unknown, as for a key. */
  readonly recordsTotal: number | null
  /** Read from the source so far. */
  readonly bytes: number
  readonly tookMs: number
  /** One of the last records that were read. */
  readonly recent: RecentRecord | null
  readonly report: SliceReport | null
}

export interface RecentRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly before: ShownRecord
  /** Null without masking. */
  readonly after: ShownRecord | null
}

/** Decoded, and cut off if it is long. Structured formats are JSON. */
export interface ShownRecord {
  readonly key: string | null
  readonly value: string | null
}

export interface SliceReport extends SliceSummary {
  /** The bundle that was written; null if the slice is in the local cluster, where `topics` has its local names. */
  readonly bundle: { readonly path: string; readonly sizeBytes: number } | null
  /** Sentences about what the slice lacks, or what is not as at the source. */
  readonly notes: readonly string[]
}
