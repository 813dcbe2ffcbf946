// What the UI shows of a KRaft metadata log: its records, and the cluster's state at any offset, through which the user can step.
/** An object in the metadata log, such as `topic orders` or `broker 2`. */
export type MetadataSubject = string

export interface MetadataItem {
  readonly subject: MetadataSubject
  readonly name: string
  /** The item's properties, as pairs of name and value. Long lists are shortened. */
  readonly facts: readonly (readonly [name: string, value: string])[]
}

export interface MetadataSection {
  readonly kind:
    | 'brokers'
    | 'controllers'
    | 'features'
    | 'topics'
    | 'configs'
    | 'quotas'
    | 'users'
    | 'acls'
    | 'tokens'
    | 'producers'
  /** The number of items of this kind, regardless of the user's search text. */
  readonly count: number
  /** The number of items that match the search text. `items` contains only the first of them. */
  readonly found?: number
  readonly items: readonly MetadataItem[]
}

export interface MetadataState {
  /** This state results from applying all records before this offset. */
  readonly offset: number
  /** Earlier states are not available, because a snapshot has replaced their records. */
  readonly startOffset: number
  readonly endOffset: number
  /** The time of the last applied record. Null if there is none. */
  readonly atMs: number | null
  /**
   * The `offset` of the previous and of the next state, or null if there is none. A step skips the records that change nothing, which
   * are most records of an idle cluster.
   */
  readonly earlierOffset?: number | null
  readonly laterOffset?: number | null
  /** The offset after the last record in the log that changed something. */
  readonly changedUntil?: number
  /** What the last applied record changed. Empty if the current state was requested, instead of the state at an offset. */
  readonly changed: readonly MetadataSubject[]
  readonly sections: readonly MetadataSection[]
}

export interface MetadataLogRecord {
  readonly offset: number
  readonly epoch: number
  readonly atMs: number
  /** Kafka's name for the record type, such as `PartitionChangeRecord`. */
  readonly type: string
  readonly subjects: readonly MetadataSubject[]
  /** A short description of the change. */
  readonly summary: string
  /** The fields as JSON, without secrets. */
  readonly json: string
}

export interface MetadataRecords {
  readonly records: readonly MetadataLogRecord[]
  readonly hasEarlier: boolean
}
