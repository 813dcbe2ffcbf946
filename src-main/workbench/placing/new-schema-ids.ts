import { joinBytes } from '../../../broker-core/kafka/base/bytes/join-bytes.ts'
import { CompressionError } from '../../../broker-core/kafka/env/codec.ts'
import { batchCrcIsValid, batchIsControl } from '../../../broker-core/kafka/records/batch-header.ts'
import { batchesIn } from '../../../broker-core/kafka/records/batch-iterator.ts'
import type { BatchCodecs } from '../../../broker-core/kafka/records/batch-writer.ts'
import { CorruptRecords } from '../../../broker-core/kafka/records/record-varint.ts'
import { framedSchemaId } from '../../formats/decoders/schemas/framings.ts'
import { rewriteBatch, type Rewrite } from '../slices/rewrite-batch.ts'

const namesSchema = new Set(['__key_schema_id', '__value_schema_id'])

/** The batches, with other schema ids in keys, values and Confluent's headers. Throws CorruptRecords. */
export function withNewSchemaIds(piece: Uint8Array, newIds: ReadonlyMap<number, number>, codecs: BatchCodecs): Uint8Array {
  if (newIds.size === 0) return piece
  const renumbered = (bytes: Uint8Array | null) => bytes && withNewId(bytes, newIds)
  const rewrite: Rewrite = ({ headers, key, value }) => ({
    key: renumbered(key),
    value: renumbered(value),
    headerValues: headers.map(header => (namesSchema.has(header.name) ? renumbered(header.value) : header.value)),
  })
  const rewritten = [...batchesIn(piece)].map(batch => {
    // Rewriting gives it a new checksum, which would hide the damage.
    if (!batchCrcIsValid(batch, 0, codecs.crc32c)) throw new CorruptRecords('a batch has a wrong checksum')
    return batchIsControl(batch, 0) ? batch : unlessUnreadable(batch, () => rewriteBatch(batch, rewrite, codecs))
  })
  return joinBytes(rewritten)
}

/** A batch that no client can read stays as it is: it may be the very bug that somebody wants to show. */
function unlessUnreadable(batch: Uint8Array, rewrite: () => Uint8Array): Uint8Array {
  try {
    return rewrite()
  } catch (error) {
    if (error instanceof CorruptRecords || error instanceof CompressionError) return batch
    throw error
  }
}

function withNewId(bytes: Uint8Array, newIds: ReadonlyMap<number, number>): Uint8Array {
  const newId = newIds.get(framedSchemaId(bytes) ?? -1)
  if (newId === undefined) return bytes
  const copy = Buffer.from(bytes)
  copy.writeUInt32BE(newId, 1)
  return copy
}
