// Filters and sorts the keys of a topic for the key list. A key is represented by its id, which is its index in the columns of the
// key table: `table.offsets[id]` is the offset of that key's newest record.
// A key's state is `present`, or `deleted` if its newest record is a tombstone. The user can also compare the topic with an earlier point
// in time. `changes` then has the differences, and a key may also be `added`, `changed` or `removed` since then.
import type { ParsedOf } from '../../contract/contract.ts'
import type { KeyState } from '../../contract/views/keys.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { recordFilter } from '../search/filters/record-filter.ts'
import { getKeyState } from './key-changes.ts'
import { toKeyRecord } from './key-filter.ts'
import type { TopicKeys } from './read-keys.ts'

export type KeysFilter = Pick<ParsedOf<'keys.page'>, 'find' | 'caseSensitive' | 'states'>
export type KeysSorting = Pick<ParsedOf<'keys.page'>, 'sort' | 'descending'>

export interface FilteredKeys {
  readonly ids: Uint32Array
  /** The number of keys that contain the search text, by state. */
  readonly counts: Readonly<Record<KeyState, number>>
}

const keysSampled = 1_000

/** The scan stores keys as raw bytes. This detects their format from a sample, and loads their schemas. */
export async function prepareKeys({ table }: TopicKeys, decoding: Decoding): Promise<void> {
  // `toKeyRecord` wraps a key in an otherwise empty record, because decoders and filters work on records.
  const toRecord = (id: number) => ({ ...toKeyRecord(table.key(id)), timestampMs: table.timestampsMs[id]! })
  await decoding.prepare(Array.from({ length: Math.min(table.count, keysSampled) }, (_, id) => toRecord(id)))
}

/** Filters keys by search text and state, preserving their order. */
export function filterKeys(keys: TopicKeys, allIds: Uint32Array, filter: KeysFilter, decoding: Decoding): FilteredKeys {
  const { table, changes } = keys
  const containsText = createTextTest(keys, filter, decoding)
  const states = new Set(filter.states)
  const counts = { present: 0, deleted: 0, added: 0, changed: 0, removed: 0 }
  const ids = new Uint32Array(allIds.length)
  let count = 0
  for (const id of allIds) {
    // Besides the text to find in the keys, the user may have a query for whole records. The scan has stored its result in `isMatch`.
    const matchesRecordFilter = table.isMatch[id] !== 0
    if (!matchesRecordFilter || !containsText(id)) continue
    const state = getKeyState(table, changes, id)
    counts[state] += 1
    if (states.has(state)) ids[count++] = id
  }
  return { ids: ids.subarray(0, count), counts }
}

/** Returns a test for whether a key's decoded text contains `find`. Of a very long key, only the start is stored and searched. */
function createTextTest(
  { table }: TopicKeys,
  { find, caseSensitive = false }: KeysFilter,
  decoding: Decoding,
): (id: number) => boolean {
  if (find === '') return () => true
  const { matches } = recordFilter({ kind: 'text', text: find, in: 'key', caseSensitive }, decoding)
  return id => {
    try {
      return matches(table.partitions[id]!, toKeyRecord(table.key(id)))
    } catch {
      // An undecodable key doesn't match any text.
      return false
    }
  }
}

const stateOrder: readonly KeyState[] = ['added', 'changed', 'removed', 'present', 'deleted']

/** Sorts keys in place. The input must be in key order, which is preserved among ties. */
export function sortKeys(ids: Uint32Array, keys: TopicKeys, { sort, descending }: KeysSorting): void {
  if (sort === 'key') {
    if (descending) ids.reverse()
    return
  }
  const values = getSortColumn(sort, ids, keys)
  const sign = descending ? -1 : 1
  ids.sort((a, b) => sign * (values[a]! - values[b]!))
}

/** Returns the number to sort by for each key, indexed by key id. */
function getSortColumn(sort: Exclude<KeysSorting['sort'], 'key'>, ids: Uint32Array, { table, changes }: TopicKeys) {
  if (sort === 'time') return table.timestampsMs
  // A key's `versions` is the number of records that have it.
  if (sort === 'versions') return table.versions
  if (sort === 'partition') return table.partitions
  if (sort === 'offset') return table.offsets
  const states = new Uint8Array(table.count)
  for (const id of ids) states[id] = stateOrder.indexOf(getKeyState(table, changes, id))
  return states
}
