// Turns Kafka's own binary records into the texts that `kafka-dump-log.sh` prints: the records of internal topics such as
// __consumer_offsets, for which the user selects a decoder with an option, and control records, which need no option.
import { decodeGroupRecord } from '../../../../broker-core/kafka/protocol/persisted/group/group-record.ts'
import { decodeVersionedRecord } from '../../../../broker-core/kafka/protocol/persisted/metadata/metadata-record.ts'
import { decodeControlValue } from '../../../../broker-core/kafka/protocol/persisted/raft/control-values.ts'
import { leaderChange } from '../../../../broker-core/kafka/protocol/persisted/raft/leader-change.ts'
import {
  snapshotFooterRecord,
  snapshotHeaderRecord,
} from '../../../../broker-core/kafka/protocol/persisted/raft/snapshot-ends.ts'
import { kraftVersionRecord, votersRecord } from '../../../../broker-core/kafka/protocol/persisted/raft/voters.ts'
import { decodeShareRecord } from '../../../../broker-core/kafka/protocol/persisted/share/share-record.ts'
import { decodeTransactionRecord } from '../../../../broker-core/kafka/protocol/persisted/transaction/transaction-record.ts'
import { controlTypeOf, controlTypes, coordinatorEpochOf } from '../../../../broker-core/kafka/records/control-records.ts'
import { UsageFailure } from '../../shell/failure.ts'
import { recordJson } from '../records/record-json.ts'
import { remoteLogMetadataText } from './remote-log-metadata.ts'

/** A part that is null is not printed. */
interface DecodedTexts {
  readonly key: string | null
  readonly value: string | null
}

/** Returns undefined for a record of an unknown type. */
export type DumpDecoder = (key: Uint8Array | null, value: Uint8Array | null, offset: number) => DecodedTexts | undefined

/** Parses a coordinator's record into objects. Returns undefined for an unknown type. */
type ReadRecord = (key: Uint8Array, value: Uint8Array | null) => { readonly key: unknown; readonly value: unknown } | undefined

const readLeadingInt16 = (bytes: Uint8Array): number => Buffer.from(bytes).readInt16BE(0)

/** In the records of coordinators, a key starts with its type, and a value with its version. */
const createCoordinatorDecoder =
  (read: ReadRecord): DumpDecoder =>
  (key, value) => {
    if (key === null || key.length < 2) return undefined
    const record = read(key, value)
    if (record === undefined) return undefined
    return {
      key: `{"type":"${readLeadingInt16(key)}","data":${recordJson(record.key)}}`,
      value: value === null ? '<DELETE>' : `{"version":"${readLeadingInt16(value)}","data":${recordJson(record.value)}}`,
    }
  }

/** Kafka prints `PartitionChangeRecord` as PARTITION_CHANGE_RECORD. */
const metadataDecoder: DumpDecoder = (_, value) => {
  if (value === null) return undefined
  const { type, version, data } = decodeVersionedRecord(value)
  const name = type.replace(/(?<!^)([A-Z])/g, '_$1').toUpperCase()
  return { key: null, value: `{"type":"${name}","version":${version},"data":${recordJson(data)}}` }
}

const remoteLogDecoder: DumpDecoder = (_, value, offset) => {
  try {
    return { key: null, value: remoteLogMetadataText(value ?? new Uint8Array(0)) }
  } catch (error) {
    return { key: null, value: `Error at offset ${offset}, skipping. ${(error as Error).message}` }
  }
}

/** By the name of the option that selects the decoder. */
const decoders = {
  'remote-log-metadata-decoder': remoteLogDecoder,
  'offsets-decoder': createCoordinatorDecoder(decodeGroupRecord),
  'transaction-log-decoder': createCoordinatorDecoder(decodeTransactionRecord),
  'share-group-state-decoder': createCoordinatorDecoder(decodeShareRecord),
  'cluster-metadata-decoder': metadataDecoder,
}

/** `given` has the values of the options. Returns undefined if none of them selects a decoder. */
export function chooseDumpDecoder(given: Readonly<Record<keyof typeof decoders, boolean>>): DumpDecoder | undefined {
  const names = (Object.keys(decoders) as (keyof typeof decoders)[]).filter(name => given[name])
  if (names.length > 1) throw new UsageFailure(`Only one of these may be used: ${names.map(name => `--${name}`).join(', ')}`)
  return names[0] === undefined ? undefined : decoders[names[0]]
}

/** Control records of the metadata quorum, by type. */
const quorumRecordFormatters: Readonly<Record<number, (value: Uint8Array) => string>> = {
  2: value => `LeaderChange: ${recordJson(decodeControlValue(leaderChange, value))}`,
  3: value => `SnapshotHeader ${recordJson(decodeControlValue(snapshotHeaderRecord, value))}`,
  4: value => `SnapshotFooter ${recordJson(decodeControlValue(snapshotFooterRecord, value))}`,
  5: value => `KRaftVersion ${recordJson(decodeControlValue(kraftVersionRecord, value))}`,
  6: value => `KRaftVoters ${recordJson(decodeControlValue(votersRecord, value))}`,
}

/** Formats a transaction marker, or a control record of the metadata quorum. */
export function formatDumpedControlRecord(key: Uint8Array | null, value: Uint8Array | null): string {
  const type = controlTypeOf(key)
  if (type === controlTypes.abort || type === controlTypes.commit)
    return `endTxnMarker: ${type === controlTypes.commit ? 'COMMIT' : 'ABORT'} coordinatorEpoch: ${coordinatorEpochOf(value)}`
  const format = type === undefined ? undefined : quorumRecordFormatters[type]
  return format === undefined || value === null ? `controlType: UNKNOWN(${type})` : format(value)
}
