import { describe, expect, it } from 'vitest'
import {
  decodeVersionedRecord,
  encodeVersionedRecord,
  type VersionedMetadataRecord,
  type MetadataRecordData,
  metadataRecordSchemas,
  type MetadataRecordType,
} from '../../../../broker-core/kafka/protocol/persisted/metadata/metadata-record.ts'

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')
const bytes = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'hex'))

/** Fields left out have their defaults, which for changes mean "as it was". */
function metadataRecord<N extends MetadataRecordType>(
  type: N,
  data: Partial<MetadataRecordData<N>>,
  version: number = metadataRecordSchemas[type].versions[1],
): VersionedMetadataRecord {
  const { zero } = metadataRecordSchemas[type].body
  // The compiler does not connect N with its member of the union.
  return { type, version, data: { ...zero, ...data } } as unknown as VersionedMetadataRecord
}

describe('metadata records', () => {
  it('frames a record as frame version, type, version, message', () => {
    expect(hex(encodeVersionedRecord(metadataRecord('NoOpRecord', {})))).toBe('01140000')
    const feature = metadataRecord('FeatureLevelRecord', { name: 'metadata.version', featureLevel: 25 })
    expect(hex(encodeVersionedRecord(feature))).toBe(`010c0011${hex(new TextEncoder().encode('metadata.version'))}001900`)
  })

  it('leaves out unchanged fields of a partition', () => {
    const change = metadataRecord('PartitionChangeRecord', { partitionId: 3, topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', leader: 2 })
    const written = encodeVersionedRecord(change)
    expect(hex(written)).toBe('010502000000030000000000000000000000000000000101010400000002')
    expect(decodeVersionedRecord(written)).toEqual(change)
  })

  it('reads every type in every version back as it was', () => {
    for (const [type, schema] of Object.entries(metadataRecordSchemas)) {
      for (let version = schema.versions[0]; version <= schema.versions[1]; version++) {
        const record = metadataRecord(type as MetadataRecordType, {}, version)
        expect(decodeVersionedRecord(encodeVersionedRecord(record))).toEqual(record)
      }
    }
  })

  it('refuses unknown frames, types, versions and bytes left over', () => {
    expect(() => decodeVersionedRecord(bytes('02140000'))).toThrow('frame version 2')
    expect(() => decodeVersionedRecord(bytes('017f0000'))).toThrow('unknown type 127')
    expect(() => decodeVersionedRecord(bytes('01140900'))).toThrow('no version 9')
    expect(() => decodeVersionedRecord(bytes('0114000000'))).toThrow('1 bytes after')
  })
})
