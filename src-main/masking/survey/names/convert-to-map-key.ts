// Restructures the tree of a topic's fields once a JSON property name turns out to be data: the key of a map.
// Until then, the name has a node of its own, like any field. For `{"visits": {"ada": {"count": 3}}}`, there are the nodes
// `value.visits.ada` and `value.visits.ada.count`. Afterwards, their statistics are in `value.visits.*` and `value.visits.*.count`, which
// all entries of the map share. The name `ada` itself counts as a value of the node for the map's keys.
import type { FieldNode } from '../field-node.ts'

/** Removes `member` from `map`. `reason` says why its name will be masked: it looks like data, or the user has not confirmed it. */
export function convertToMapKey(map: FieldNode, member: FieldNode, reason: 'data' | 'unconfirmed'): void {
  const { name } = member
  map.members.delete(name)
  map.replacedNames.set(name, reason)
  const keyStats = map.mapKey().stats
  // These statistics decide which fields share their pseudonyms, and only the records that are being masked may affect that decision.
  // So the name is not counted if it occurred only in the sample: other records of the topic, which were read just to classify names.
  if (!member.isOnlyInSample) {
    keyStats.addValue(name, 'text')
    keyStats.addExample(name)
    keyStats.checkPrivacy(name)
  }
  merge(map.mapValue(name), member)
}

/** Adds the statistics of `source` to `target`, and those of its children to the corresponding children of `target`. */
function merge(target: FieldNode, source: FieldNode): void {
  target.stats.merge(source.stats)
  target.mergeMapKeys(source)
  for (const [name, member] of source.members) merge(target.findMergeTarget(name, member), member)
  const { element, mapKey, mapValue } = source.unnamedChildren
  if (element !== undefined) merge(target.element(), element)
  if (mapKey !== undefined) merge(target.mapKey(), mapKey)
  const anyKey = '*'
  if (mapValue !== undefined) merge(target.mapValue(anyKey), mapValue)
}
