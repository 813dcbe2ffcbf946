// A slice is an extract of a cluster: offset ranges of some topics, as the original record batches. `SliceContents` describes its topics,
// groups and schemas, including the range (`from`, `to`) of each partition. A bundle is a slice that is saved as a file.
import type { SliceContents } from '../../../contract/slice-contents.ts'

/**
 * Stores a slice while it is being read from its cluster. Each partition's batches arrive in offset order, and contain no records outside
 * its range. A transaction without a marker counts as aborted.
 */
export interface SliceWriter {
  /** Resolves once the batches have been copied or written, which takes longer if the disk is slow. Calls must not overlap. */
  write(topic: string, partition: number, batches: readonly Uint8Array[]): Promise<void>
  /** Commits the slice, which doesn't exist until this resolves. */
  finish(contents: SliceContents): Promise<void>
  /** Deletes what was written. Idempotent. */
  abandon(): Promise<void>
}

/** A readable slice: either a bundle, or a slice that is staged in a folder for import. */
export interface Slice {
  readonly contents: SliceContents
  /** The total size of all batches, which is an upper bound for the disk space of one replica. */
  readonly bytes: number
  /** Yields a partition's data in chunks of a few megabytes, each of whole batches. The caller may modify them. Throws FailureError. */
  batchesOf(topic: string, partition: number): AsyncIterable<Uint8Array>
  close(): Promise<void>
}
