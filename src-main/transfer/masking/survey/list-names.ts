// In JSON without a schema, a property name may itself be personal data, as in `{"ada@example.com": 3}`. So masking decides for each name
// whether to keep it or to replace it with a pseudonym. This file lists those decisions for the user to review, in four kinds of group:
// `field` (kept), `doubtful` (kept, but worth a check), `data` (replaced), and `unconfirmed` (replaced until the user confirms it).
// A `FieldNode` is one position in the JSON, such as `value.customer`, and its members are the properties that were seen there.
import type { NameGroup } from '../../../contract/views/masking.ts'
import type { FieldNode } from './field-node.ts'

/** A group of the kind `data` shows only this many examples. */
const dataNamesMax = 20

/** Lists each name at most once as kept and once as replaced. The groups that most need a review come first. */
export function listNames(objects: readonly FieldNode[]): NameGroup[] {
  // A name is listed only in the first group that is created for it. So a name that is clearly a field in one object is not also
  // listed as doubtful in another.
  const listedNames: ListedNames = { kept: new Set(), replaced: new Set() }
  const fieldGroups = createGroup('field', null, objects.flatMap(listClearFieldNames), listedNames)
  const doubtfulGroups = objects.flatMap(node => createGroup('doubtful', node.path, listDoubtfulNames(node), listedNames))
  const unconfirmedGroups = objects.flatMap(node =>
    createGroup('unconfirmed', node.path, listReplacedNames(node, 'unconfirmed'), listedNames),
  )
  const dataGroups = objects.flatMap(node => createGroup('data', node.path, listReplacedNames(node, 'data'), listedNames))
  return [...doubtfulGroups, ...unconfirmedGroups, ...dataGroups, ...fieldGroups]
}

/** The names that are in a group already. */
type ListedNames = Readonly<Record<'kept' | 'replaced', Set<string>>>

/**
 * Groups the names that are not listed yet, and adds them to `listed`. Returns no group if there are none. `object` is the path of
 * the object that has the names, or null for a group that spans all objects.
 */
function createGroup(kind: NameGroup['kind'], object: string | null, names: readonly string[], listed: ListedNames): NameGroup[] {
  const isKept = kind !== 'data' && kind !== 'unconfirmed'
  const alreadyListed = isKept ? listed.kept : listed.replaced
  const newNames = [...new Set(names)].filter(name => !alreadyListed.has(name))
  if (newNames.length === 0) return []
  for (const name of newNames) alreadyListed.add(name)
  const shownNames = kind === 'data' ? newNames.slice(0, dataNamesMax) : newNames
  return [{ kind, isKept, object, names: shownNames, hasMore: shownNames.length < newNames.length }]
}

function listClearFieldNames(node: FieldNode): string[] {
  const clearMembers = listKeptMembers(node).filter(member => !member.needsReview)
  return clearMembers.map(member => member.name)
}

/** Map keys that are kept, such as status codes, always need a review. */
function listDoubtfulNames(node: FieldNode): string[] {
  const doubtfulMembers = listKeptMembers(node).filter(member => member.needsReview)
  return [...doubtfulMembers.map(member => member.name), ...node.keptMapKeys]
}

const listKeptMembers = (node: FieldNode): FieldNode[] =>
  node.listUnreviewedMembers().filter(member => !node.replacedNames.has(member.name))

const listReplacedNames = ({ replacedNames }: FieldNode, reason: 'data' | 'unconfirmed'): string[] =>
  [...replacedNames.keys()].filter(name => replacedNames.get(name) === reason)
