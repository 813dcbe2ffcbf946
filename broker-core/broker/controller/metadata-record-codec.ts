import { WireFormatError } from '../../kafka/base/bytes/wire-format-error.ts'
import {
  decodeVersionedRecord,
  encodeVersionedRecord,
  type VersionedMetadataRecord,
} from '../../kafka/protocol/persisted/metadata/metadata-record.ts'
import { metadataFeature } from './feature-levels.ts'
import type { MetadataRecord } from './metadata-records.ts'
import { recordVersion } from './metadata-version.ts'

/**
 * Encodes records for the metadata log in the versions of the given `metadata.version`. A record that changes it applies to the
 * records after it.
 */
export function encodeMetadataRecords(records: readonly MetadataRecord[], metadataVersion: number): Uint8Array[] {
  let currentMetadataVersion = metadataVersion
  return records.map(record => {
    if (record.type === 'FeatureLevelRecord' && record.name === metadataFeature) currentMetadataVersion = record.featureLevel
    return encodeMetadataRecord(record, currentMetadataVersion)
  })
}

/** Encodes one record. Fields that its version does not have are left out. */
export function encodeMetadataRecord(record: MetadataRecord, metadataVersion: number): Uint8Array {
  const { type } = record
  // The whole record can be passed as `data`, because the encoder ignores its extra `type` field.
  return encodeVersionedRecord({
    type,
    version: recordVersion(type, metadataVersion),
    data: record,
  } as unknown as VersionedMetadataRecord)
}

/** Throws WireFormatError: a metadata log that is not completely understood must not be used. */
export function decodeMetadataRecord(value: Uint8Array): MetadataRecord {
  const { type, data } = decodeVersionedRecord(value)
  if (typeof data !== 'object') throw new WireFormatError(`metadata record ${type} without fields`)
  // The compiler does not connect `type` with the member of the union that `data` belongs to.
  return { ...data, type } as unknown as MetadataRecord
}
