import {
  type CoordinatorRecord,
  encodeRecordKey,
  encodeRecordValue,
} from '../../../kafka/protocol/persisted/coordinator-record.ts'
import type { PersistedRecord } from '../runtime/machine.ts'

/** A record of `__consumer_offsets`; without a value, its tombstone. */
export function groupRecord<K, V>(
  schema: CoordinatorRecord<K, V>,
  key: NoInfer<K>,
  value: NoInfer<V> | undefined,
  version?: number,
): PersistedRecord {
  return {
    kind: 'record',
    key: encodeRecordKey(schema, key),
    value: value === undefined ? null : encodeRecordValue(schema, value, version),
  }
}
