/** A record as read from a partition. Its bytes are views of the response that contained it. */
export interface LogRecord {
  readonly offset: number
  readonly timestampMs: number
  readonly timestampType: 'create' | 'append' | 'none'
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly LogHeader[]
  /** Null if the record is committed, or belongs to no transaction. */
  readonly transaction: 'aborted' | 'open' | null
  /** The type of a control record, such as a transaction marker. Null for a data record. */
  readonly control: 'commit' | 'abort' | 'other' | null
  /** The header fields of the record's batch. */
  readonly batch?: BatchOrigin
  /** Set on a placeholder for unreadable records, starting at `offset`. `value` then holds their raw bytes. */
  readonly damage?: RecordDamage
}

/** The parts of a record that decoding may need: in internal topics the key determines the value's type, and headers may name schemas. */
export type RecordContext = Pick<LogRecord, 'key' | 'headers'>

export interface RecordDamage {
  /** Inclusive. */
  readonly lastOffset: number
  /** Shown to the user. */
  readonly reason: string
}

/** Shared by all records of a batch. */
export interface BatchOrigin {
  readonly baseOffset: number
  readonly leaderEpoch: number
  /** -1 if the batch has no producer id. */
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
  readonly compression: string
}

export interface LogHeader {
  readonly name: string
  readonly value: Uint8Array | null
}

/** Uncompressed bytes of key, value and headers. */
export function sizeOf(record: LogRecord): number {
  let size = (record.key?.length ?? 0) + (record.value?.length ?? 0)
  for (const header of record.headers) size += header.name.length + (header.value?.length ?? 0)
  return size
}

/** Returns the offset after a record, or after the whole range of a damaged one. */
export const endOf = ({ offset, damage }: LogRecord): number => (damage?.lastOffset ?? offset) + 1
