import type { FieldNode } from './field-node.ts'
import { isFieldName } from './field-stats.ts'
import { signOfName } from './private-fields.ts'

/*
 * JSON doesn't tell maps from objects with fields. Field names recur from record to record, while the keys of a map vary and its values
 * are alike. A key that is taken for a field name would leak, so doubtful cases count as maps.
 */

/** Names that are never data: the wrappers of MongoDB's and Avro's JSON, and the most common fields. */
const structuralName = /^(?:[$@]\w+|string|int|long|float|double|boolean|bytes|array|map|id|type|name|value|status|version)$/
/** This many names that were each seen only once make a map, whatever its values are. */
const singleNamesMin = 8

/** Decides which names in the surveyed JSON are map keys, and merges what was seen under those. `knownMaps` are paths. */
export function settleMaps(root: FieldNode, knownMaps: ReadonlySet<string>): void {
  const fieldNames = new Set<string>()
  const collect = (node: FieldNode) => {
    const { objects } = node.stats
    for (const [name, { stats }] of node.members)
      if (objects >= 10 && stats.occurrences === objects && isFieldName(name) === 'yes') fieldNames.add(name)
  }
  // Debezium lists updated columns as a map, whose keys are the field names of the row.
  for (const node of root.descendants()) if (/\.(?:before|after)$/.test(node.path)) collect(node)
  settle(root, { knownMaps, fieldNames })
  root.tree.isSurveying = false
}

interface Knowledge {
  readonly knownMaps: ReadonlySet<string>
  readonly fieldNames: ReadonlySet<string>
}

function settle(node: FieldNode, knowledge: Knowledge): void {
  for (const name of findMapKeys(node, knowledge)) {
    const member = node.members.get(name) as FieldNode
    node.members.delete(name)
    const { stats } = node.entryKey()
    stats.addValue(name, 'text')
    stats.addExample(name)
    stats.judge(name)
    merge(node.entry(name), member)
  }
  for (const child of [...node.members.values(), ...Object.values(node.inner)]) settle(child, knowledge)
}

function findMapKeys(node: FieldNode, { knownMaps, fieldNames }: Knowledge): string[] {
  const { objects } = node.stats
  const all = [...node.members].filter(([, { stats }]) => stats.occurrences > 0)
  const countOf = (member: FieldNode) => member.stats.occurrences
  const open = all.filter(
    ([name]) => !structuralName.test(name) && !fieldNames.has(name) && !node.isNamedByRule(name) && !isKnownField(name),
  )
  const isAlike = areAlike(all.map(([, member]) => member))
  const singles = open.filter(([, member]) => countOf(member) === 1).length
  const presence = open.reduce((sum, [, member]) => sum + countOf(member), 0) / (objects * open.length)
  const hasRequiredField = all.some(([, member]) => countOf(member) === objects)
  const hasManySingles = singles >= singleNamesMin && singles >= open.length / 2 && objects >= 3 && presence <= 0.5
  // Beside keys such as email addresses, other names with similar values are keys too.
  const hasOtherKeys = node.inner.entry !== undefined && ((isAlike && node.path.includes('.')) || node.members.size >= 500)
  const isVarying = isAlike && !hasRequiredField && open.length >= 2 && presence <= 0.5
  const isPureMap = knownMaps.has(node.path) || node.isDeclaredMap() || isVarying
  node.isMap = objects > 0 && (isPureMap || hasManySingles || hasOtherKeys)
  if (node.isMap) {
    const isField = (member: FieldNode) => !node.isDeclaredMap() && !isAlike && countOf(member) >= objects * 0.9
    return open.filter(([, member]) => !isField(member)).map(([name]) => name)
  }
  const hasFields = !node.path.includes('.') || all.some(([name]) => isFieldName(name) === 'yes')
  return open.filter(([name, member]) => isFieldName(name) !== 'yes' && !(hasFields && countOf(member) > 1)).map(([name]) => name)
}

/** A name such as `email` or `firstName`. Only single words count, because a key like `ada.phone` merely ends in one. */
const isKnownField = (name: string): boolean =>
  /^[a-z]+(?:_?[A-Za-z][a-z]+)?$/.test(name) && signOfName(`value.${name}`) !== undefined

/** Objects with different required fields are not alike. That tells a map from a wrapper whose one name is the type of an event. */
function areAlike(members: readonly FieldNode[]): boolean {
  const requiredFields = members
    .filter(({ stats }) => stats.objects >= 10)
    .map(({ members: inner, stats }) =>
      [...inner].filter(([, it]) => it.stats.occurrences === stats.objects).map(([name]) => name),
    )
  const types = members.map(it => it.stats.jsonType).filter(type => type !== 0)
  return new Set(types).size <= 1 && new Set(requiredFields.map(names => names.sort().join())).size <= 1
}

function merge(target: FieldNode, source: FieldNode): void {
  target.stats.merge(source.stats)
  for (const [name, member] of source.members) merge(target.member(name), member)
  const { element, entryKey, entry } = source.inner
  if (element !== undefined) merge(target.element(), element)
  if (entryKey !== undefined) merge(target.entryKey(), entryKey)
  if (entry !== undefined) merge(target.entry('*'), entry)
}
