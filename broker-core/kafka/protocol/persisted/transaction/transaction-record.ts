import { decodeCoordinatorRecord, type DecodedRecord } from '../coordinator-record.ts'
import { transactionLogRecord } from './transaction-log.ts'

/** The record types of `__transaction_state`, by the number that starts a record's key. There is only one. */
export const transactionRecordsByKey: ReadonlyMap<number, typeof transactionLogRecord> = new Map([
  [transactionLogRecord.key, transactionLogRecord],
])

export type TransactionRecord = DecodedRecord<typeof transactionLogRecord>

/** Returns undefined for an unknown type. Throws WireFormatError for bytes that are not such a record. */
export function decodeTransactionRecord(key: Uint8Array, value: Uint8Array | null): TransactionRecord | undefined {
  return decodeCoordinatorRecord(transactionRecordsByKey, key, value)
}

/** The states of a transaction. A record's `transactionStatus` is an index into this list. */
export const transactionStatuses = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
  'Dead',
  'PrepareEpochFence',
] as const

export type TransactionStatus = (typeof transactionStatuses)[number]
