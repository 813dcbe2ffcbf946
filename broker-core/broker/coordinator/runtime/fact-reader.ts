// Reads a coordinator's log, such as a partition of `__consumer_offsets`, so that the coordinator can rebuild its state. A fact is one
// change of that state. It is stored either as a record, such as a committed offset, or as the marker that ends a transaction.
import type { Compression } from '../../../kafka/env/codec.ts'
import {
  batchHeaderBytes,
  batchIsControl,
  batchIsTransactional,
  batchProducerEpoch,
  batchProducerId,
  batchRecordCount,
} from '../../../kafka/records/batch-header.ts'
import { batchesIn } from '../../../kafka/records/batch-iterator.ts'
import { controlTypeOf, controlTypes, coordinatorEpochOf } from '../../../kafka/records/control-records.ts'
import { recordsOf } from '../../../kafka/records/record-reader.ts'
import type { PersistedFact } from './machine.ts'

interface ReadFact {
  readonly persisted: PersistedFact
  readonly timestampMs: number
}

/** Yields the facts of the complete batches in `bytes`. Skips null keys, and control records other than COMMIT and ABORT (DISK-03). */
export function* factsIn(bytes: Uint8Array, compression: Compression): Generator<ReadFact> {
  for (const batch of batchesIn(bytes)) {
    if (batchRecordCount(batch, 0) === 0 || batch.length < batchHeaderBytes) continue
    const isControl = batchIsControl(batch, 0)
    const producer = batchIsTransactional(batch, 0)
      ? { producerId: batchProducerId(batch, 0), producerEpoch: batchProducerEpoch(batch, 0) }
      : undefined
    for (const { key, value, timestampMs } of recordsOf(batch, compression)) {
      if (isControl) {
        const type = controlTypeOf(key)
        if (producer === undefined || (type !== controlTypes.commit && type !== controlTypes.abort)) continue
        const committed = type === controlTypes.commit
        yield { persisted: { kind: 'marker', producer, coordinatorEpoch: coordinatorEpochOf(value), committed }, timestampMs }
      } else if (key !== null) {
        // The key and value are copied. Otherwise the coordinator's state would keep all of `bytes` in memory.
        const record = { kind: 'record', key: key.slice(), value: value?.slice() ?? null } as const
        yield { persisted: producer === undefined ? record : { ...record, producer }, timestampMs }
      }
    }
  }
}
