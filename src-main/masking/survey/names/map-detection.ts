// Tells whether the property names of a JSON object are field names, which masking keeps, or the keys of a map, which are data and get
// masked. In `{"visits": {"ada": 3}}`, `visits` is a field name and `ada` is a map key. Two signs point to map keys:
// - The names vary from record to record, while their values are alike.
// - The names are "unfamiliar": they don't end like a known field. If every object has a `customerId`, then `orderId` is familiar too.
//
// A `FieldNode` stands for one JSON path, such as `visits`, in all records. Its `members` are the nodes of the properties found there.
// Its `stats` count how often the path occurred (`occurrences`), how often it held an object (`objects`), and the most properties in one
// such object (`membersMax`). All array elements share the node `unnamedChildren.element`, and the values of all known map keys `mapValue`.
import type { FieldNode } from '../field-node.ts'
import { noJsonType } from '../field-stats.ts'
import { findLastWord, isCommonName, isCompoundName, looksLikeData } from './name-forms.ts'

export const isInEveryObject = (member: FieldNode, { stats }: FieldNode): boolean => member.stats.occurrences >= stats.objects

/**
 * A node keeps only a limited number of members, and sets `hasUntrackedNames` if there were more. If a single object was enough to reach
 * that limit, it counts as a map, even if every record repeats the same names.
 */
export const isHugeMap = ({ hasUntrackedNames, stats, members }: FieldNode): boolean =>
  hasUntrackedNames && stats.membersMax >= members.size

/**
 * Adds to `knownEndings` the last word of each name that every object has, in this node and below: `id` for `customerId`. Those words
 * identify field names in objects whose names vary, such as an object with only the changed columns of a row.
 */
export function collectKnownEndings(node: FieldNode, knownEndings: Set<string>): void {
  const likelyMapKeys = findLikelyMapKeys(node, knownEndings)
  for (const member of node.members.values()) {
    const mayBeData = likelyMapKeys.has(member) || looksLikeData(member.name) || isCompoundName(member.name)
    if (mayBeData) continue
    if (node.stats.objects > 1 && isInEveryObject(member, node)) knownEndings.add(findLastWord(member.name))
    collectKnownEndings(member, knownEndings)
  }
  for (const child of Object.values(node.unnamedChildren)) collectKnownEndings(child, knownEndings)
}

export const endsLikeField = (name: string, knownEndings: ReadonlySet<string>): boolean =>
  isCommonName(name) || knownEndings.has(findLastWord(name))

/**
 * Finds the members whose names vary like the keys of a map: there are more of them than any one object has, and their values are
 * alike. For example, `{"ada": 3}`, `{"bob": 1}` and `{"cy": 2}` have three names in all, but only one each.
 */
export function findLikelyMapKeys(node: FieldNode, knownEndings: ReadonlySet<string>): Set<FieldNode> {
  // A name is unreviewed unless a schema, a masking rule or the user has confirmed it as a field name.
  const unfamiliarMembers = node.listUnreviewedMembers().filter(({ name }) => isUnfamiliarName(name, knownEndings))
  if (isHugeMap(node)) return new Set(unfamiliarMembers)
  const optionalMembers = unfamiliarMembers.filter(member => !isInEveryObject(member, node))
  const doOptionalNamesVary = varyLikeMapKeys(optionalMembers, node)
  const hasKnownMapKeys = node.unnamedChildren.mapValue !== undefined
  const hasMapKeys = doOptionalNamesVary || hasKnownMapKeys
  // If some names are map keys and all values are alike, then every unfamiliar name counts as a map key, even one that all objects have.
  if (hasMapKeys && areAllValuesAlike(node)) return new Set(unfamiliarMembers)
  return new Set(doOptionalNamesVary ? optionalMembers : [])
}

/** A compound name has a dot, a space or the like, as in `Ada Price`. Its last word proves nothing. */
const isUnfamiliarName = (name: string, knownEndings: ReadonlySet<string>): boolean =>
  isCompoundName(name) || !endsLikeField(name, knownEndings)

function varyLikeMapKeys(members: readonly FieldNode[], object: FieldNode): boolean {
  const outnumberLargestObject = members.length > object.stats.membersMax
  if (!outnumberLargestObject) return false
  return object.hasUntrackedNames || areAlike(members) || rarelyRecur(object, members)
}

/** Compares the values of all members, and those of the names that are already known to be map keys. */
function areAllValuesAlike({ members, unnamedChildren: { mapValue } }: FieldNode): boolean {
  return areAlike(mapValue === undefined ? [...members.values()] : [...members.values(), mapValue])
}

/**
 * Whether the members have the same JSON type and, if they are objects, the same required fields. The second condition tells a
 * map from a wrapper whose one name is the type of an event, as in `{"Created": {…}}` and `{"Shipped": {…}}`.
 */
export function areAlike(members: readonly FieldNode[]): boolean {
  const types = members.map(member => member.stats.jsonType).filter(type => type !== noJsonType)
  // Arrays are compared by their elements. A single object doesn't show which of its fields are required.
  const objects = members.map(member => member.unnamedChildren.element ?? member).filter(value => value.stats.objects > 1)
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
