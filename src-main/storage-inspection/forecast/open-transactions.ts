// Finds a log's oldest open transaction from its files, for when no broker is running that could report the last stable offset.
// The producer snapshot beside the active segment lists the transactions that were open when that segment began. Those whose marker is not
// in the segment are still open. Transactions that began later are ignored, since the active segment is not compacted anyway.
import { readFileSync } from 'node:fs'
import { decodeProducerSnapshot } from '../../../broker-core/broker/storage/producers/producer-snapshot.ts'
import { crc32c } from '../../../broker-core/kafka/env/node/codecs/checksum.ts'
import { batchIsControl, batchProducerId } from '../../../broker-core/kafka/records/batch-header.ts'
import { readBatchHeaders, type SegmentFile } from '../../log-files/batch-spans.ts'

/** Returns the first offset of the oldest transaction that began before the active segment and is still open, or undefined. */
export function findEarlierOpenTransaction(active: SegmentFile): number | undefined {
  const firstOffsetsByProducer = readOpenTransactions(active)
  if (firstOffsetsByProducer.size === 0) return undefined
  // A control batch is the marker that ends its producer's transaction. `header` is undefined for bytes that are not a batch.
  for (const { header } of readBatchHeaders(active, 0)) {
    if (header !== undefined && batchIsControl(header, 0)) firstOffsetsByProducer.delete(batchProducerId(header, 0))
    if (firstOffsetsByProducer.size === 0) return undefined
  }
  return Math.min(...firstOffsetsByProducer.values())
}

/** Returns the first offset of each transaction that was open when the segment began, by producer id. Empty without a valid snapshot. */
function readOpenTransactions({ path }: SegmentFile): Map<number, number> {
  let bytes: Uint8Array
  try {
    bytes = readFileSync(path.replace(/\.log$/, '.snapshot'))
  } catch {
    return new Map()
  }
  const entries = decodeProducerSnapshot(bytes, crc32c) ?? []
  return new Map(
    entries
      .filter(entry => entry.currentTransactionFirstOffset >= 0)
      .map(entry => [entry.producerId, entry.currentTransactionFirstOffset]),
  )
}
