/** Like `Map.groupBy`, which is newer than the language level of this project. */
export const groupedBy = <Item, Key>(items: Iterable<Item>, keyOf: (item: Item) => Key): Map<Key, Item[]> =>
  groupValues(items, keyOf, item => item)

/** Like `groupedBy`, but collects a value of each item instead of the item itself. */
export function groupValues<Item, Key, Value>(
  items: Iterable<Item>,
  keyOf: (item: Item) => Key,
  valueOf: (item: Item) => Value,
): Map<Key, Value[]> {
  const groups = new Map<Key, Value[]>()
  for (const item of items) {
    const key = keyOf(item)
    const group = groups.get(key)
    if (group === undefined) groups.set(key, [valueOf(item)])
    else group.push(valueOf(item))
  }
  return groups
}

/** Combines the rows that have the same key. `merge` gets the earlier row first. */
export function mergeByKey<Row>(rows: readonly Row[], keyOf: (row: Row) => string, merge: (one: Row, other: Row) => Row): Row[] {
  const byKey = new Map<string, Row>()
  for (const row of rows) {
    const key = keyOf(row)
    const known = byKey.get(key)
    byKey.set(key, known === undefined ? row : merge(known, row))
  }
  return [...byKey.values()]
}
