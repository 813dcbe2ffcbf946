// Finds duplicates of a record in its partition, such as those that a producer without idempotence writes when it retries.
import type { ParsedOf } from '../../contract/contract.ts'
import type { Preview, RecordRow } from '../../contract/views/records.ts'
import { findNewest, type NewestMatchQuery, type SearchSources } from './find-newest.ts'
import type { IdenticalRecord } from './record-evidence.ts'

/** A retried batch follows soon after the original. The search reads about this much on either side of the record. */
const recordsMax = 1_000
const bytesMax = 1_000_000
/** The search stops after this many matches. */
const hitsMax = 100
/** The producer id in the batches of a producer without idempotence. */
const noProducerId = -1

interface IdenticalRecords {
  readonly records: readonly IdenticalRecord[]
  /** False if the search stopped early, as it does for a key with very many records. */
  readonly isComplete: boolean
}

/** Finds the records near `row` that a consumer cannot tell from it. To the user, they are the same record delivered again. */
export async function findIdenticalRecords(
  request: ParsedOf<'records.explain'>,
  sources: SearchSources,
  row: RecordRow,
): Promise<IdenticalRecords> {
  const { partition, offset, key, timestampMs } = row
  // Transactional producers are idempotent, so their retries write no duplicates.
  if (row.transaction !== null) return { records: [], isComplete: true }
  const recordsWithinBytes = Math.floor(bytesMax / Math.max(1, row.sizeBytes))
  const distance = Math.max(1, Math.min(recordsMax, recordsWithinBytes))
  const ranges = [{ partition, fromOffset: Math.max(0, offset - distance), toOffset: offset + distance + 1 }]
  // The search goes by key. If the key is null or truncated, it goes by timestamp instead, which a retry repeats.
  const filter: NewestMatchQuery['filter'] =
    key === null || key.truncated ? { kind: 'query', text: `timestamp=${timestampMs}` } : { kind: 'key', text: key.text }
  const { rows, hasMore } = await findNewest(request, sources, { filter, partitions: [partition], ranges, hitsMax })
  const records = rows.filter(it => isCopy(it, row)).map(it => describeCopy(it, row))
  return { records, isComplete: !hasMore }
}

/**
 * Compares size, key and value. A row has only a preview of its key and value, which may be truncated. If either is truncated or null,
 * equal previews prove little, so the timestamps must be equal too.
 */
function isCopy(other: RecordRow, row: RecordRow): boolean {
  if (other.offset === row.offset || other.transaction !== null) return false
  const isAlike = other.sizeBytes === row.sizeBytes && hasSameText(other.key, row.key) && hasSameText(other.value, row.value)
  const isFullyCompared = row.key?.truncated === false && row.value?.truncated === false
  return isAlike && (isFullyCompared || other.timestampMs === row.timestampMs)
}

const hasSameText = (one: Preview | null, other: Preview | null): boolean => one?.text === other?.text

const describeCopy = ({ offset, timestampMs, batch }: RecordRow, row: RecordRow): IdenticalRecord => ({
  offset,
  // A retry without idempotence repeats the timestamp, has no producer id, and is stored in another batch.
  isLikeRetry:
    timestampMs === row.timestampMs && batch?.producerId === noProducerId && batch.baseOffset !== row.batch?.baseOffset,
})
