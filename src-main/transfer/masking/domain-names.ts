// Names the domains for masking. A domain is a set of fields in which equal values get equal pseudonyms (masked values).
// Example: `value.customerId` of the topic orders has the values of the key of the topic customers. Its own domain would be
// `orders:value.customerid`, but both fields get `customers:key`. A rule may also declare a domain by name, which gives `domain NAME`.
// Two fields are "joined" if they were found to hold the same values, like a foreign key and its primary key.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { FieldPair } from './field-joins.ts'
import type { FieldNode } from './survey/field-node.ts'
import { normalizeName } from './survey/field-rules.ts'

/**
 * Maps the name of a field's own domain to that of its shared domain. Having an entry also marks a domain as one of identifiers, so
 * a field that may be a primary key has one even if it is not joined. It is then mapped to itself.
 */
export type Joins = ReadonlyMap<string, string>

/** Names the domain of a field that is not joined. The secret key of a domain derives from its name, so names must never change. */
export function nameOwnDomain(node: FieldNode): string {
  if (node.rule?.domain !== undefined) return `domain ${node.rule.domain}`
  const topic = node.rule?.appliesToAllTopics === true ? '*' : node.tree.topic
  // A Debezium change event has the same row in `before` and `after`, so both share their domains.
  const path = normalizeName(node.path).replace(/^value\.before\./, 'value.after.')
  // The keys of a map have the path of the map itself, so they need a suffix.
  return node.isMapKey ? `${topic}:${path} keys` : `${topic}:${path}`
}

export const isDeclaredDomain = (name: string): boolean => name.startsWith('domain ')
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

/** Merges the domains of each pair, with a union-find structure. */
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
    // A declared name is always preferred, so it could only be absorbed by another declared one. Those two stay apart.
    if (root === absorbedRoot || isDeclaredDomain(absorbedRoot)) continue
    parents.set(root, root)
    parents.set(absorbedRoot, root)
  }
  return new Map([...parents.keys()].map(name => [name, findRoot(name)]))
}
