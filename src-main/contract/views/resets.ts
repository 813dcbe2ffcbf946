/** The preview of a reset of a group's committed offsets, partition by partition. Nothing has been changed yet. */
export interface ResetPlan {
  readonly group: string
  readonly asOfMs: number
  readonly rows: readonly ResetRow[]
  /** Why it cannot be applied now, for example because the group has members. */
  readonly blocked: string | null
  /** Only for `committed-at`, if partitions keep their offsets because those of that time are unknown: how many, and why. */
  readonly warning?: string
  /** The estimated download that could find the unknown offsets, if the connection's budget did not suffice. */
  readonly remainingBytes?: number
}

export interface ResetRow {
  readonly topic: string
  readonly partition: number
  /** The committed offset before the reset. Null if nothing is committed yet. */
  readonly from: number | null
  /** The offset that the reset will commit. */
  readonly to: number
  /** `to` minus `from`; null without `from`. */
  readonly delta: number | null
  readonly startOffset: number
  readonly endOffset: number
  readonly lagAfter: number
  /** The timestamp of the record at `to`. Null if `to` is the end of the partition. */
  readonly targetTimestampMs: number | null
  /** Explains a difference from the requested offset: `500 is past the end: using the end`. */
  readonly note: string | null
}
