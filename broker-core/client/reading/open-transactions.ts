// Finds out how transactions ended that seem open in a read_uncommitted response. A batch after the last stable offset seems open if its
// transaction's commit or abort marker is not in the same response. The transaction may well have ended, though, because the last stable
// offset only waits for the oldest open transaction. So this reads ahead in the log, and looks for the markers.
import { batchIsControl } from '../../kafka/records/batch-header.ts'
import type { ClientEnv } from '../client-options.ts'
import type { FetchedPartition } from './fetch-partitions.ts'
import {
  type FetchedBatch,
  type FetchedOrDamagedBatch,
  isDamaged,
  splitIntoBatches,
  type TransactionOutcome,
} from './fetched-batch.ts'

/** How many bytes are searched for markers. A transaction whose marker is not found in them still counts as open. */
const markerSearchBytesMax = 8_388_608
const markerFetchBytes = 1_048_576

interface MarkerSearch {
  /** The search ends at this offset. */
  readonly highWatermark: number
  readonly env: Pick<ClientEnv, 'compression' | 'crc32c'>
  /** Fetches from the same partition, with read_uncommitted. */
  readonly fetch: (offset: number, bytesMax: number) => Promise<FetchedPartition>
}

/** Returns the batches, with the outcome `open` replaced wherever a later marker shows how the transaction ended. */
export async function resolveOpenTransactions(
  batches: readonly FetchedOrDamagedBatch[],
  { highWatermark, env, fetch }: MarkerSearch,
): Promise<readonly FetchedOrDamagedBatch[]> {
  // A producer has only one transaction at a time, so its next marker ends the one that seems open.
  const producerIds = batches.filter(isOpen).map(batch => batch.header.producerId)
  const unresolvedProducerIds = new Set(producerIds.filter(id => id >= 0))
  const outcomesByProducerId = new Map<number, TransactionOutcome>()
  let offset = (batches.at(-1)?.lastOffset ?? highWatermark) + 1
  let searchedBytes = 0
  while (unresolvedProducerIds.size > 0 && offset < highWatermark && searchedBytes < markerSearchBytesMax) {
    const fetched = await fetch(offset, markerFetchBytes)
    const laterBatches = splitIntoBatches(fetched, offset, env).batches
    const lastBatch = laterBatches.at(-1)
    if (lastBatch === undefined) break
    for (const { header, outcome } of laterBatches.filter(isMarker)) {
      if (unresolvedProducerIds.has(header.producerId)) outcomesByProducerId.set(header.producerId, outcome)
      unresolvedProducerIds.delete(header.producerId)
    }
    offset = lastBatch.lastOffset + 1
    searchedBytes += fetched.records.length
  }
  if (outcomesByProducerId.size === 0) return batches
  return batches.map((batch): FetchedOrDamagedBatch => {
    if (!isOpen(batch)) return batch
    return { ...batch, outcome: outcomesByProducerId.get(batch.header.producerId) ?? 'open' }
  })
}

const isOpen = (batch: FetchedOrDamagedBatch): batch is FetchedBatch => !isDamaged(batch) && batch.outcome === 'open'

const isMarker = (batch: FetchedOrDamagedBatch): batch is FetchedBatch => !isDamaged(batch) && batchIsControl(batch.bytes, 0)
