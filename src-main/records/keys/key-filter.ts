import type { Compression } from '../../../broker-core/kafka/env/codec.ts'
import type { FetchedChunk } from '../../../broker-core/client/reading/read-ranges.ts'
import type { RecordCursor } from '../../../broker-core/kafka/records/record-reader.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'
import { batchIsControl } from '../../../broker-core/kafka/records/batch-header.ts'
import { recordsOfBatch } from '../reading/batch-records.ts'
import { CountingFilter } from '../search/counting-filter.ts'
import type { Filter } from '../search/record-filter.ts'

/** Applies a filter to records while the keys of a topic are being scanned. */
export interface KeyFilter {
  /** Whether the filter depends only on the key. If so, keys that don't match need not be stored. */
  readonly isOfKeys: boolean
  readonly counting: CountingFilter
  prepare(chunk: FetchedChunk): Promise<void>
  isMatch(partition: number, offset: number, timestampMs: number, cursor: RecordCursor): boolean
}

/** Throws BAD_INPUT for an invalid filter. */
export function createKeyFilter(filter: Filter, decoding: Decoding, compression: Compression): KeyFilter {
  const counting = new CountingFilter(filter, decoding, [])
  return {
    isOfKeys: filter.kind === 'exactKey' || ((filter.kind === 'text' || filter.kind === 'regex') && filter.in === 'key'),
    counting,
    async prepare({ batches, from }) {
      for (const batch of batches) {
        if (isDamaged(batch) || batchIsControl(batch.bytes, 0)) continue
        for (const records of recordsOfBatch(batch, { compression, from })) await counting.loadSchemas(records)
      }
    },
    isMatch: (partition, offset, timestampMs, cursor) => counting.matches(partition, recordAt(cursor, offset, timestampMs)),
  }
}

const recordAt = (cursor: RecordCursor, offset: number, timestampMs: number): LogRecord => ({
  offset,
  timestampMs,
  timestampType: timestampMs < 0 ? 'none' : 'create',
  key: cursor.key(),
  value: cursor.value(),
  headers: cursor.headers().map(({ key, value }) => ({ name: key, value })),
  transaction: null,
  control: null,
})

/** Creates a record that has only a key, for filters and decoders that need nothing else. */
export const recordOfKey = (key: Uint8Array | null): LogRecord => ({
  offset: 0,
  timestampMs: -1,
  timestampType: 'none',
  key,
  value: null,
  headers: [],
  transaction: null,
  control: null,
})
