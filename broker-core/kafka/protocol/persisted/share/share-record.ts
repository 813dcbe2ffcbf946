import { decodeCoordinatorRecord, type DecodedRecord } from '../coordinator-record.ts'
import { shareSnapshotRecord, shareUpdateRecord } from './share-state.ts'

const shareRecords = [shareSnapshotRecord, shareUpdateRecord] as const

/** Every record of `__share_group_state`. */
export const shareRecordsByKey: ReadonlyMap<number, (typeof shareRecords)[number]> = new Map(
  shareRecords.map(record => [record.key, record]),
)

export type ShareStateRecord = DecodedRecord<(typeof shareRecords)[number]>

/** Undefined for an unknown type. Throws WireFormatError for bytes that are not such a record. */
export function decodeShareRecord(key: Uint8Array, value: Uint8Array | null): ShareStateRecord | undefined {
  return decodeCoordinatorRecord(shareRecordsByKey, key, value)
}
