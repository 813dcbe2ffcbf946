/**
 * One item of the stream that scans the log directories on this machine. An entry is a folder or file directly in a log directory. Each
 * item contains only the entries that are new or have changed since the previous item.
 */
export interface DirectoriesItem {
  readonly asOfMs: number
  /** Always the full list. */
  readonly directories: readonly LogDirectoryView[]
  readonly entries: readonly DirectoryEntry[]
  /** Keys of entries that are no longer there: the index of the directory and the name, such as `0 orders-3`. */
  readonly gone: readonly string[]
  /** Whether everything has been read at least once. */
  readonly isComplete: boolean
}

export interface LogDirectoryView {
  readonly path: string
  /** From `meta.properties`. */
  readonly brokerId: number | null
  readonly clusterId: string | null
  readonly entryCount: number
  /** How many of the entries the scan has read so far. */
  readonly readCount: number
  /** The disk that contains the directory. Several directories can share one. */
  readonly disk: { readonly id: number; readonly freeBytes: number; readonly totalBytes: number } | null
  readonly problems: readonly DirectoryProblem[]
}

/**
 * - `other-cluster`: the directory belongs to a different cluster than the first directory.
 * - `unclean`: the broker is running, or was not stopped cleanly.
 */
export type DirectoryProblem = 'unreadable' | 'no-meta-properties' | 'other-cluster' | 'unclean'

/**
 * - `moving`: the future copy of a replica that is being moved to this directory.
 * - `deleted`: a deleted replica whose files will soon be removed.
 * - `stray`: a replica that the cluster did not assign to this broker.
 * - `quorum`: the metadata log.
 * - `broker`: a file of the broker itself, such as a checkpoint.
 * - `unknown`: something that brokers do not write.
 */
export type EntryKind = 'partition' | 'moving' | 'deleted' | 'stray' | 'quorum' | 'broker' | 'unknown'

/** A folder or file in a log directory. */
export interface DirectoryEntry {
  /** The index in `directories`. */
  readonly directory: number
  readonly name: string
  readonly kind: EntryKind
  readonly topic: string | null
  readonly partition: number | null
  /** The size of all its files. */
  readonly sizeBytes: number
  /** The size of the `.log` files that are in use. */
  readonly logBytes: number
  readonly segmentCount: number
  /** The size of the files that brokers will soon remove: `.deleted`, `.cleaned` and `.swap`. */
  readonly leftoverBytes: number
  readonly problems: readonly EntryProblem[]
}

/** `not-batches` means that the newest segment does not start with a record batch. */
export type EntryProblem =
  | 'unreadable'
  | 'no-segments'
  | 'not-batches'
  | 'damaged-index'
  | 'missing-index'
  | 'damaged-checkpoint'
  | 'unknown-files'
