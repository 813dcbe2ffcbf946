import { decodeCoordinatorRecord, type DecodedRecord } from '../coordinator-record.ts'
import { shareSnapshotRecord, shareUpdateRecord } from './share-state.ts'

const shareRecords = [shareSnapshotRecord, shareUpdateRecord] as const

/** The record types of `__share_group_state`, by the type number with which a record's key begins. */
export const shareRecordsByKey: ReadonlyMap<number, (typeof shareRecords)[number]> = new Map(
  shareRecords.map(record => [record.key, record]),
)

export type ShareStateRecord = DecodedRecord<(typeof shareRecords)[number]>

/** Decodes a record of `__share_group_state`. Returns undefined for an unknown type, and throws WireFormatError for malformed bytes. */
export function decodeShareRecord(key: Uint8Array, value: Uint8Array | null): ShareStateRecord | undefined {
  return decodeCoordinatorRecord(shareRecordsByKey, key, value)
}
