import type { MetadataRecordType } from '../../kafka/protocol/persisted/metadata/metadata-record.ts'

/**
 * The supported levels of metadata.version (KIP-584, KIP-778). A level determines the versions in which records are written, so
 * that every node of a cluster, even of an earlier release, can read its log. The list starts at the level that introduced
 * the log directory of each replica (KIP-858).
 */
export const metadataVersions: readonly MetadataVersion[] = [
  { level: 17, name: '3.7-IV2', changesRecords: true },
  { level: 18, name: '3.7-IV3', changesRecords: false },
  { level: 19, name: '3.7-IV4', changesRecords: false },
  { level: 20, name: '3.8-IV0', changesRecords: false },
  { level: 21, name: '3.9-IV0', changesRecords: false },
  { level: 22, name: '4.0-IV0', changesRecords: false },
  { level: 23, name: '4.0-IV1', changesRecords: true },
  { level: 24, name: '4.0-IV2', changesRecords: false },
  { level: 25, name: '4.0-IV3', changesRecords: false },
  { level: 26, name: '4.1-IV0', changesRecords: false },
  { level: 27, name: '4.1-IV1', changesRecords: false },
  { level: 28, name: '4.2-IV0', changesRecords: false },
  { level: 29, name: '4.2-IV1', changesRecords: false },
  { level: 30, name: '4.3-IV0', changesRecords: true },
  { level: 31, name: '4.4-IV0', changesRecords: false },
  { level: 32, name: '4.4-IV1', changesRecords: true },
  { level: 33, name: '4.4-IV2', changesRecords: true },
]

interface MetadataVersion {
  readonly level: number
  readonly name: string
  /** Records of this level can contain information that lower levels have no fields for. */
  readonly changesRecords: boolean
}

export const oldestMetadataVersion = 17
export const newestMetadataVersion = 33
/** From this level on, partition records can contain eligible leader replicas (KIP-966). */
export const elrMetadataVersion = 23
/** From this level on, broker records can contain cordoned directories (KIP-1066). */
export const cordonMetadataVersion = 30
/** From this level on, the host of an ACL can be a range of addresses (KIP-1276). */
export const addressRangeMetadataVersion = 32
/** From this level on, controllers can be unregistered. */
export const unregisterControllerMetadataVersion = 33

/** Whether a downgrade from the level `present` to `next` could lose information in records. Such a downgrade is rejected (META-11). */
export const losesRecordsBelow = (present: number, next: number): boolean =>
  metadataVersions.some(({ level, changesRecords }) => changesRecords && level > next && level <= present)

/** Finds `4.1-IV0`, or for `4.1` the last level of that release; undefined for an unknown name. */
export const metadataVersionNamed = (name: string): MetadataVersion | undefined =>
  metadataVersions.findLast(version => version.name === name || version.name.startsWith(`${name}-`))

/** The version in which records of `type` are written at a level of metadata.version. */
export function recordVersion(type: MetadataRecordType, level: number): number {
  switch (type) {
    case 'RegisterBrokerRecord':
      return level >= cordonMetadataVersion ? 4 : 3
    case 'BrokerRegistrationChangeRecord':
      return level >= cordonMetadataVersion ? 3 : 2
    case 'PartitionRecord':
    case 'PartitionChangeRecord':
      return level >= elrMetadataVersion ? 2 : 1
    default:
      return 0
  }
}
