import { WireFormatError } from '../../../kafka/base/bytes/wire-format-error.ts'
import { encodeRecordKey, encodeRecordValue } from '../../../kafka/protocol/persisted/coordinator-record.ts'
import { decodeShareRecord, type ShareRecord } from '../../../kafka/protocol/persisted/share/share-record.ts'
import { shareSnapshotRecord, shareUpdateRecord } from '../../../kafka/protocol/persisted/share/share-state.ts'
import type { PersistedFact, PersistedRecord } from '../runtime/machine.ts'

/** INT-03. The facts of the share coordinator are Kafka's records as they are. */
export function encodeShareFact(fact: ShareRecord): PersistedRecord {
  if (fact.type === 'ShareUpdate') {
    const value = fact.value && encodeRecordValue(shareUpdateRecord, fact.value)
    return { kind: 'record', key: encodeRecordKey(shareUpdateRecord, fact.key), value }
  }
  const value = fact.value && encodeRecordValue(shareSnapshotRecord, fact.value)
  return { kind: 'record', key: encodeRecordKey(shareSnapshotRecord, fact.key), value }
}

/** Undefined for a record that is unknown or unreadable; loading skips it. */
export function decodeShareFact(persisted: PersistedFact): ShareRecord | undefined {
  try {
    return persisted.kind === 'record' ? decodeShareRecord(persisted.key, persisted.value) : undefined
  } catch (error) {
    if (error instanceof WireFormatError) return undefined
    throw error
  }
}
