import { joinBytes } from '../../../../broker-core/kafka/base/bytes/join-bytes.ts'
import { CompressionError } from '../../../../broker-core/kafka/env/codec.ts'
import { batchCrcIsValid, batchIsControl } from '../../../../broker-core/kafka/records/batch-header.ts'
import { batchesIn } from '../../../../broker-core/kafka/records/batch-iterator.ts'
import type { BatchCodecs } from '../../../../broker-core/kafka/records/batch-writer.ts'
import { CorruptRecords } from '../../../../broker-core/kafka/records/record-varint.ts'
import { SchemaIdFinder, withSchemaId } from '../../../formats/decoders/schemas/schema-ids.ts'
import { rewriteBatch, type Rewrite } from '../rewrite-batch.ts'
import type { SchemaLookUp } from '../source-schemas.ts'

/**
 * When a slice (selected records of another cluster) is imported, its schemas get new ids in the local registry. This rewrites the ids
 * in one topic's records. It works on pieces, which are consecutive batches of one partition. Its methods throw CorruptRecords.
 */
export class BatchRenumberer {
  readonly #finder: SchemaIdFinder
  readonly #newIds: ReadonlyMap<number, number>
  readonly #codecs: BatchCodecs

  /** `topic` is the source's topic name, which the subjects are based on. `newIds` maps the source's schema ids to the local ones. */
  constructor(topic: string, lookUp: SchemaLookUp, newIds: ReadonlyMap<number, number>, codecs: BatchCodecs) {
    this.#finder = new SchemaIdFinder(topic, lookUp)
    this.#newIds = newIds
    this.#codecs = codecs
  }

  /** Whether some records seemed to start with a schema id, but were left unchanged because that was probably a coincidence. */
  get hasRejected(): boolean {
    return this.#finder.hasRejected
  }

  /**
   * Collects evidence about which ids are real, and changes nothing. Call it for all pieces before the first `renumber`, so that equal
   * keys are treated alike in every piece.
   */
  observe(piece: Uint8Array): void {
    this.#rewrite(piece, record => {
      this.#finder.observe(record)
      return 'same'
    })
  }

  renumber(piece: Uint8Array): Uint8Array {
    const batches = this.#rewrite(piece, record => {
      let changed = record
      for (const found of this.#finder.find(record)) {
        const id = this.#newIds.get(found.source.id)
        if (id !== undefined) changed = withSchemaId(changed, found, { id })
      }
      if (changed === record) return 'same'
      return { key: changed.key, value: changed.value, headerValues: changed.headers.map(header => header.value) }
    })
    return joinBytes(batches)
  }

  #rewrite(piece: Uint8Array, rewrite: Rewrite): Uint8Array[] {
    return [...batchesIn(piece)].map(batch => {
      // Rewriting computes a new checksum, which would hide any corruption.
      if (!batchCrcIsValid(batch, 0, this.#codecs.crc32c)) throw new CorruptRecords('a batch has a wrong checksum')
      return batchIsControl(batch, 0) ? batch : rewriteIfReadable(batch, () => rewriteBatch(batch, rewrite, this.#codecs))
    })
  }
}

/** An unreadable batch is kept unchanged: it may be the very bug that the slice is meant to reproduce. */
function rewriteIfReadable(batch: Uint8Array, rewrite: () => Uint8Array): Uint8Array {
  try {
    return rewrite()
  } catch (error) {
    if (error instanceof CorruptRecords || error instanceof CompressionError) return batch
    throw error
  }
}
