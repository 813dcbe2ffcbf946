import type { ParsedOf } from '../../contract/contract.ts'
import type { Preview, RecordRow } from '../../contract/views/records.ts'
import { findNewest, type SearchSources } from './find-newest.ts'
import type { IdenticalRecord } from './record-evidence.ts'

/** A retried batch follows soon after the original. The search reads about this much on either side of the record. */
const recordsMax = 1_000
const bytesMax = 1_000_000
const hitsMax = 100

/** Finds the records nearby that a consumer cannot tell from this one. To the user, they are the same record delivered again. */
export async function findIdenticalRecords(
  request: ParsedOf<'records.explain'>,
  sources: SearchSources,
  row: RecordRow,
): Promise<IdenticalRecord[]> {
  const { partition, offset, key, timestampMs } = row
  if (row.transaction !== null) return []
  const distance = Math.max(1, Math.min(recordsMax, Math.floor(bytesMax / Math.max(1, row.sizeBytes))))
  const ranges = [{ partition, fromOffset: Math.max(0, offset - distance), toOffset: offset + distance + 1 }]
  const search = { partitions: [partition], ranges, hitsMax }
  // Records without a key often have equal values by design, so they also need the same timestamp.
  const { rows } = await findNewest(
    request,
    sources,
    key === null || key.truncated
      ? { ...search, filter: { kind: 'query', text: `timestamp=${timestampMs}` } }
      : { ...search, filter: { kind: 'key', text: key.text } },
  )
  return rows.filter(it => isCopy(it, row)).map(it => describeCopy(it, row))
}

/** A preview shows only the start of a long value, so such records must also have the same timestamp. */
function isCopy(other: RecordRow, row: RecordRow): boolean {
  if (other.offset === row.offset || other.transaction !== null) return false
  const isAlike = other.sizeBytes === row.sizeBytes && isSame(other.key, row.key) && isSame(other.value, row.value)
  const isWhole = row.key?.truncated === false && row.value?.truncated === false
  return isAlike && (isWhole || other.timestampMs === row.timestampMs)
}

const isSame = (one: Preview | null, other: Preview | null): boolean => one?.text === other?.text

const describeCopy = ({ offset, timestampMs, batch }: RecordRow, row: RecordRow): IdenticalRecord => ({
  offset,
  isLikeRetry: timestampMs === row.timestampMs && batch?.producerId === -1 && batch.baseOffset !== row.batch?.baseOffset,
})
