import { Reader } from '../../../base/bytes/reader.ts'
import { WireFormatError } from '../../../base/bytes/wire-format-error.ts'
import { Writer } from '../../../base/bytes/writer.ts'
import { type Message, messageLayout, type MessageOf } from '../../message.ts'
import * as access from './access.ts'
import * as brokers from './brokers.ts'
import * as configs from './configs.ts'
import * as controllers from './controllers.ts'
import * as features from './features.ts'
import * as logControl from './log-control.ts'
import * as producerIds from './producer-ids.ts'
import * as topics from './topics.ts'

/** Every record of the metadata log, by Kafka's name. */
export const metadataRecordSchemas = {
  RegisterBrokerRecord: brokers.registerBrokerRecord,
  UnregisterBrokerRecord: brokers.unregisterBrokerRecord,
  TopicRecord: topics.topicRecord,
  PartitionRecord: topics.partitionRecord,
  ConfigRecord: configs.configRecord,
  PartitionChangeRecord: topics.partitionChangeRecord,
  FenceBrokerRecord: brokers.fenceBrokerRecord,
  UnfenceBrokerRecord: brokers.unfenceBrokerRecord,
  RemoveTopicRecord: topics.removeTopicRecord,
  DelegationTokenRecord: access.delegationTokenRecord,
  UserScramCredentialRecord: access.userScramCredentialRecord,
  FeatureLevelRecord: features.featureLevelRecord,
  ClientQuotaRecord: configs.clientQuotaRecord,
  ProducerIdsRecord: producerIds.producerIdsRecord,
  BrokerRegistrationChangeRecord: brokers.brokerRegistrationChangeRecord,
  AccessControlEntryRecord: access.accessControlEntryRecord,
  RemoveAccessControlEntryRecord: access.removeAccessControlEntryRecord,
  NoOpRecord: logControl.noOpRecord,
  ZkMigrationStateRecord: features.zkMigrationStateRecord,
  RemoveUserScramCredentialRecord: access.removeUserScramCredentialRecord,
  BeginTransactionRecord: logControl.beginTransactionRecord,
  EndTransactionRecord: logControl.endTransactionRecord,
  AbortTransactionRecord: logControl.abortTransactionRecord,
  RemoveDelegationTokenRecord: access.removeDelegationTokenRecord,
  RegisterControllerRecord: controllers.registerControllerRecord,
  ClearElrRecord: topics.clearElrRecord,
  UnregisterControllerRecord: controllers.unregisterControllerRecord,
} as const

export type MetadataRecordType = keyof typeof metadataRecordSchemas
export type MetadataRecordData<N extends MetadataRecordType> = MessageOf<(typeof metadataRecordSchemas)[N]>

/** One record with the version in which it is (or was) written; a union distinguished by `type`. */
export type VersionedMetadataRecord = {
  [N in MetadataRecordType]: { readonly type: N; readonly version: number; readonly data: MetadataRecordData<N> }
}[MetadataRecordType]

const schemas: Readonly<Record<string, Message<unknown>>> = metadataRecordSchemas
const typesByKey: ReadonlyMap<number, MetadataRecordType> = new Map(
  (Object.keys(metadataRecordSchemas) as MetadataRecordType[]).map(type => [schemas[type]?.key as number, type]),
)

const frameVersion = 1

/**
 * Encodes a record's value for the metadata log: the frame version, the record's type number (`schema.key`) and its version, each as an
 * unsigned varint, and then the message. Metadata records have no Kafka record key.
 */
export function encodeVersionedRecord(record: VersionedMetadataRecord): Uint8Array {
  const schema = schemas[record.type] as Message<unknown>
  const writer = new Writer()
  writer.unsignedVarint(frameVersion)
  writer.unsignedVarint(schema.key as number)
  writer.unsignedVarint(record.version)
  messageLayout(schema, record.version).write(writer, record.data)
  return writer.finishBytes()
}

/**
 * Reads a record's value. Its byte fields share the memory of `value`. Throws WireFormatError for unknown types and versions, and for
 * trailing bytes: a metadata log that is not completely understood must not be used.
 */
export function decodeVersionedRecord(value: Uint8Array): VersionedMetadataRecord {
  const reader = new Reader(value)
  const frame = reader.unsignedVarint()
  if (frame !== frameVersion) reader.fail(`metadata record in frame version ${frame}`)
  const key = reader.unsignedVarint()
  const version = reader.unsignedVarint()
  const type = typesByKey.get(key)
  if (type === undefined) throw new WireFormatError(`metadata record of unknown type ${key}`)
  const data = messageLayout(schemas[type] as Message<unknown>, version).read(reader)
  if (reader.remaining() > 0) reader.fail(`${reader.remaining()} bytes after a ${type}`)
  return { type, version, data } as VersionedMetadataRecord
}
