// Repairs metadata logs that release 0.1.0 wrote. Apache Kafka does not start unless all records of a batch in the metadata log have
// the same timestamp, but that release gave each control record its own.
import type { Disk } from '../../kafka/env/disk.ts'
import {
  batchBaseOffset,
  batchCrcIsValid,
  batchIsControl,
  batchLeaderEpoch,
  batchRecordCount,
} from '../../kafka/records/batch-header.ts'
import { batchesIn, wholeBatchesBytes } from '../../kafka/records/batch-iterator.ts'
import { type BatchCodecs, encodeBatch } from '../../kafka/records/batch-writer.ts'
import { recordsOf } from '../../kafka/records/record-reader.ts'
import { readWhole, replaceWhole } from '../../kafka/env/whole-file.ts'

/**
 * Gives all records of a control batch the timestamp of the first, so that every node repairs it to the same bytes. Offsets and epoch are
 * kept. Returns the same array if the batch needs no repair, or is corrupt.
 */
export function repairTimestamps(batch: Uint8Array, codecs: BatchCodecs): Uint8Array {
  // The 0 is the position of the batch in the bytes.
  const mayNeedRepair = batchIsControl(batch, 0) && batchRecordCount(batch, 0) >= 2
  if (!mayNeedRepair || !batchCrcIsValid(batch, 0, codecs.crc32c)) return batch
  const records = [...recordsOf(batch, codecs.compression)]
  const timestampMs = records[0]?.timestampMs ?? -1
  if (records.every(record => record.timestampMs === timestampMs)) return batch
  return encodeBatch(
    {
      records: records.map(({ key, value }) => ({ timestampMs, key, value })),
      control: true,
      baseOffset: batchBaseOffset(batch, 0),
      leaderEpoch: batchLeaderEpoch(batch, 0),
    },
    codecs,
  )
}

/**
 * Reads a segment file, and first repairs it on disk if necessary. The file is replaced atomically. The repair may move batches within the
 * file, which is safe, because Kafka rebuilds the indexes of this log at each start.
 */
export function readRepaired(directory: string, name: string, disk: Disk, codecs: BatchCodecs): Uint8Array {
  const bytes = readWhole(`${directory}/${name}`, disk)
  const batches = [...batchesIn(bytes)]
  const repaired = batches.map(batch => repairTimestamps(batch, codecs))
  if (repaired.every((batch, index) => batch === batches[index])) return bytes
  const incompleteTail = bytes.subarray(wholeBatchesBytes(bytes))
  replaceWhole(directory, name, [...repaired, incompleteTail], disk)
  return readWhole(`${directory}/${name}`, disk)
}
