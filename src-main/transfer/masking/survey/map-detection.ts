// Tells from the statistics of a JSON object whether its property names vary like the keys of a map.
// A name is less suspect if it ends like a known field does: if every object has a `customerId`, then `orderId` is a field too.
import type { FieldNode } from './field-node.ts'
import { noJsonType } from './field-stats.ts'
import { findLastWord, isCommonName, isCompoundName, looksLikeData } from './name-forms.ts'

export const isInEveryObject = (member: FieldNode, { stats }: FieldNode): boolean => member.stats.occurrences >= stats.objects

/** An object with more names than are tracked is a map, even if the next one has the same names. */
export const isHugeMap = ({ hasUntrackedNames, stats, members }: FieldNode): boolean =>
  hasUntrackedNames && stats.membersMax >= members.size

/**
 * Collects the last word of each name that every object has, in this node and below. Those words identify field names in objects
 * whose names vary, such as an object with only the changed columns of a row.
 */
export function collectKnownEndings(node: FieldNode, knownEndings: Set<string>): void {
  const likelyMapKeys = findLikelyMapKeys(node, knownEndings)
  for (const member of node.members.values()) {
    if (likelyMapKeys.has(member) || looksLikeData(member.name) || isCompoundName(member.name)) continue
    if (node.stats.objects > 1 && isInEveryObject(member, node)) knownEndings.add(findLastWord(member.name))
    collectKnownEndings(member, knownEndings)
  }
  for (const child of Object.values(node.inner)) collectKnownEndings(child, knownEndings)
}

export const endsLikeField = (name: string, knownEndings: ReadonlySet<string>): boolean =>
  isCommonName(name) || knownEndings.has(findLastWord(name))

/**
 * Finds the members whose names vary like the keys of a map: there are more of them than any one object has, and their values are
 * alike. For example, `{"ada": 3}`, `{"bob": 1}` and `{"cy": 2}` have three names in all, but only one each.
 */
export function findLikelyMapKeys(node: FieldNode, knownEndings: ReadonlySet<string>): Set<FieldNode> {
  const { stats, inner, hasUntrackedNames } = node
  // A compound name has a dot, a space or the like, as in `Ada Price`. Its last word proves nothing.
  const unfamiliarMembers = node
    .listUnreviewedMembers()
    .filter(({ name }) => isCompoundName(name) || !endsLikeField(name, knownEndings))
  if (isHugeMap(node)) return new Set(unfamiliarMembers)
  const optionalMembers = unfamiliarMembers.filter(member => !isInEveryObject(member, node))
  const outnumberLargestObject = optionalMembers.length > stats.membersMax
  const varyLikeMapKeys =
    outnumberLargestObject && (hasUntrackedNames || areAlike(optionalMembers) || rarelyRecur(node, optionalMembers))
  // Beside map keys, an unknown name with the same kind of value looks like a map key too.
  const hasMapKeys = varyLikeMapKeys || inner.mapValue !== undefined
  const valueNodes = [...node.members.values(), ...(inner.mapValue === undefined ? [] : [inner.mapValue])]
  if (hasMapKeys && areAlike(valueNodes)) return new Set(unfamiliarMembers)
  return new Set(varyLikeMapKeys ? optionalMembers : [])
}

/**
 * Whether the members have the same JSON type and, if they are objects, the same required fields. The second condition tells a
 * map from a wrapper whose one name is the type of an event, as in `{"Created": {…}}` and `{"Shipped": {…}}`.
 */
export function areAlike(members: readonly FieldNode[]): boolean {
  const types = members.map(member => member.stats.jsonType).filter(type => type !== noJsonType)
  const objects = members.map(member => member.inner.element ?? member).filter(value => value.stats.objects > 1)
  return new Set(types).size <= 1 && new Set(objects.map(joinRequiredNames)).size <= 1
}

function joinRequiredNames(object: FieldNode): string {
  const required = [...object.members.values()].filter(member => isInEveryObject(member, object))
  const names = required.map(member => member.name)
  return names.sort().join()
}

/** Objects that have no name in common, and whose names are mostly unique, are maps whatever their values are. */
function rarelyRecur(node: FieldNode, candidates: readonly FieldNode[]): boolean {
  const members = [...node.members.values()]
  const uniqueMembers = candidates.filter(member => member.stats.occurrences === 1)
  return uniqueMembers.length > members.length / 2 && !members.some(member => isInEveryObject(member, node))
}
