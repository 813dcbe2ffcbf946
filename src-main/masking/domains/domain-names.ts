// Names the domains for masking. A domain is a set of fields in which equal values get equal pseudonyms (masked values).
// Each field (a `FieldNode`) starts in its *own* domain, which is named `TOPIC:PATH`. Two fields are *joined* if they were found to hold
// the same values, like a foreign key and its primary key. They then share one domain, so that they can still be matched after masking.
// Example: `orders:value.customerid` is joined with `customers:key`, and both fields get the domain `customers:key`.
// The user's masking rule for a field may also *declare* its domain, which is then named `domain NAME`.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { FieldPair } from './field-joins.ts'
import type { FieldNode } from '../survey/field-node.ts'
import { normalizeName } from '../survey/field-rules.ts'

/**
 * Maps the name of a field's own domain to that of its shared domain. Other code treats every field in this map as an identifier.
 * A field that may be a primary key is therefore in the map even if it is not joined. Its domain is then mapped to itself.
 */
export type Joins = ReadonlyMap<string, string>

/** Names a field's own domain. Pseudonyms are computed from the domain's name, so changing this scheme would change all of them. */
export function nameOwnDomain(node: FieldNode): string {
  if (node.rule?.domain !== undefined) return `domain ${node.rule.domain}`
  const topic = node.rule?.appliesToAllTopics === true ? '*' : node.tree.topic
  // A Debezium change event has the same row in `before` and `after`, so both share their domains.
  const path = normalizeName(node.path).replace(/^value\.before\./, 'value.after.')
  // The keys of a map have the path of the map itself, so they need a suffix.
  return node.isMapKey ? `${topic}:${path} keys` : `${topic}:${path}`
}

export const isDeclaredDomain = (name: string): boolean => name.startsWith('domain ')
/** Whether the domain is that of a record's key, or of a field inside it. */
export const isKeyDomain = (name: string): boolean => /^[^:]+:key/.test(name)

export function findDomainName(node: FieldNode, joins: Joins): string {
  const ownName = nameOwnDomain(node)
  return joins.get(ownName) ?? ownName
}

export const groupByDomain = (fields: readonly FieldNode[], joins: Joins): Map<string, FieldNode[]> =>
  groupedBy(fields, node => findDomainName(node, joins))

const primaryKeyValuesMin = 20
/** For many values, the number of distinct ones is only an estimate, which may be a little too low. */
const estimatedDistinctShareMin = 0.95

/** A field whose values are all different may be a primary key, whatever it is called. */
function mayBePrimaryKey({ stats: { values: valueCount, distinct } }: FieldNode): boolean {
  const distinctShareMin = distinct.isExact ? 1 : estimatedDistinctShareMin
  return valueCount >= primaryKeyValuesMin && distinct.count >= valueCount * distinctShareMin
}

/**
 * Decides which of two names a shared domain gets. Declared domains come first, keys second, and ties are broken alphabetically, so
 * that other runs are likely to choose the same name.
 */
function isPreferredName(name: string, other: string): boolean {
  if (isDeclaredDomain(name) !== isDeclaredDomain(other)) return isDeclaredDomain(name)
  if (!isDeclaredDomain(name) && isKeyDomain(name) !== isKeyDomain(other)) return isKeyDomain(name)
  return name < other
}

/** Merges the domains of each pair of joined fields, with a union-find structure. The root of each set is its preferred name. */
export function mergeJoinedFields(fields: readonly FieldNode[], pairs: readonly FieldPair[]): Joins {
  const parents = new Map<string, string>()
  const findRoot = (name: string): string => {
    const parent = parents.get(name) ?? name
    return parent === name ? name : findRoot(parent)
  }
  for (const name of fields.filter(mayBePrimaryKey).map(nameOwnDomain)) parents.set(name, name)
  for (const [leftField, rightField] of pairs) {
    const left = findRoot(nameOwnDomain(leftField))
    const right = findRoot(nameOwnDomain(rightField))
    const [root, absorbedRoot] = isPreferredName(left, right) ? [left, right] : [right, left]
    if (root === absorbedRoot) continue
    // Two domains that the user has declared under different names are never merged.
    if (isDeclaredDomain(root) && isDeclaredDomain(absorbedRoot)) continue
    parents.set(root, root)
    parents.set(absorbedRoot, root)
  }
  return new Map([...parents.keys()].map(name => [name, findRoot(name)]))
}
