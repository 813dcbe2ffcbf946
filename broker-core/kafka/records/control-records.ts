// Control records are written by brokers, and applications never see them. They are the markers that commit or abort a transaction, and
// the bookkeeping records of the KRaft log.
import { getInt16, getInt32, setInt16, setInt32 } from '../base/bytes/big-endian.ts'
import { type BatchCodecs, encodeBatch } from './batch-writer.ts'

/** The types that the key of a control record can have. Readers ignore unknown types (DISK-03). */
export const controlTypes = {
  abort: 0,
  commit: 1,
  leaderChange: 2,
  snapshotHeader: 3,
  snapshotFooter: 4,
  kraftVersion: 5,
  kraftVoters: 6,
} as const

type ControlType = (typeof controlTypes)[keyof typeof controlTypes]

/** Key of a control record: int16 version 0, int16 type. */
export function controlRecordKey(type: ControlType): Uint8Array {
  const key = new Uint8Array(4)
  setInt16(key, 2, type)
  return key
}

/** Reads the type from a control record's key, or returns undefined for an invalid key. Newer key versions begin with the same fields. */
export const controlTypeOf = (key: Uint8Array | null): number | undefined =>
  key === null || key.length < 4 || getInt16(key, 0) < 0 ? undefined : getInt16(key, 2)

/** Value of ABORT and COMMIT: int16 version 0, int32 coordinatorEpoch. */
function encodeMarkerValue(coordinatorEpoch: number): Uint8Array {
  const value = new Uint8Array(6)
  setInt32(value, 2, coordinatorEpoch)
  return value
}

/** Reads the coordinator epoch from the value of a transaction marker. Returns -1 if the value is too short. */
export const coordinatorEpochOf = (value: Uint8Array | null): number =>
  value === null || value.length < 6 ? -1 : getInt32(value, 2)

/** Encodes the batch that ends a transaction in a partition: a transactional control batch with one record and no sequence (TXN-12). */
export function encodeTransactionMarker(
  marker: {
    readonly producerId: number
    readonly producerEpoch: number
    readonly coordinatorEpoch: number
    readonly committed: boolean
    readonly timestampMs: number
  },
  codecs: BatchCodecs,
): Uint8Array {
  return encodeBatch(
    {
      records: [
        {
          timestampMs: marker.timestampMs,
          key: controlRecordKey(marker.committed ? controlTypes.commit : controlTypes.abort),
          value: encodeMarkerValue(marker.coordinatorEpoch),
        },
      ],
      producerId: marker.producerId,
      producerEpoch: marker.producerEpoch,
      transactional: true,
      control: true,
    },
    codecs,
  )
}
