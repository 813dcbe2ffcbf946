// Keeps the keys of a topic's key table sorted while a scan is still adding to it. Each key has an *id*: 0, 1, 2 and so on, in the order in
// which the keys were first seen. Example: the keys b, a10 and a2 have the ids 0, 1 and 2, so the sorted ids are [2, 1, 0].
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { compareBytes, compareText, prefixOrder } from './compare-keys.ts'
import type { KeyTable } from './key-table.ts'

/** The number of keys sampled to decide whether all are text. A topic usually has a single key format. */
const sampledKeysMax = 100

/**
 * Returns a function that lists the key ids, sorted by key. The null key comes first. Text keys are in natural order (`a2` before `a10`),
 * binary keys in byte order, and equal keys in partition order. Each call sorts only the new keys, and merges them in.
 */
export function createKeyOrder(table: KeyTable, decoding: Decoding): () => Uint32Array {
  let sortedIds: Uint32Array = new Uint32Array(0)
  // This is decided at the first sort and then kept, because merging needs one order for all keys.
  let isText: boolean | undefined
  return () => {
    if (sortedIds.length === table.count) return sortedIds
    isText ??= !hasBinaryKeys(table, decoding)
    const compare = isText ? compareText : compareBytes
    // The same key has one entry for each partition that it occurs in.
    const compareIds = (a: number, b: number) => table.compareKeys(a, b, compare) || table.partitions[a]! - table.partitions[b]!
    // Ids are consecutive, so the new keys are those from `sortedIds.length` on.
    const newIds = Uint32Array.from({ length: table.count - sortedIds.length }, (_, index) => sortedIds.length + index)
    // Comparing the first bytes is fast, and decides most pairs.
    const comparePrefixes = prefixOrder(table, newIds, isText)
    newIds.sort((a, b) => comparePrefixes(a, b) || compareIds(a, b))
    sortedIds = sortedIds.length === 0 ? newIds : mergeSorted(sortedIds, newIds, compareIds)
    return sortedIds
  }
}

function hasBinaryKeys(table: KeyTable, decoding: Decoding): boolean {
  for (let id = 0; id < Math.min(table.count, sampledKeysMax); id++) {
    const key = table.key(id)
    if (key !== null && key.length > 0 && decoding.isBinary('key', key)) return true
  }
  return false
}

function mergeSorted(left: Uint32Array, right: Uint32Array, compareIds: (a: number, b: number) => number): Uint32Array {
  const merged = new Uint32Array(left.length + right.length)
  let leftAt = 0
  let rightAt = 0
  for (let at = 0; at < merged.length; at++) {
    const takesLeft = rightAt === right.length || (leftAt < left.length && compareIds(left[leftAt]!, right[rightAt]!) < 0)
    merged[at] = takesLeft ? left[leftAt++]! : right[rightAt++]!
  }
  return merged
}
