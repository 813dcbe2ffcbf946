// In JSON without a schema, a property name may itself be personal data, as in `{"ada@example.com": 3}`. So masking decides for each name
// whether to keep it or to replace it with a pseudonym. This file lists those decisions for the user to review, in four kinds of group:
// `field` (kept), `doubtful` (kept, but worth a check), `data` (replaced), and `unconfirmed` (replaced until the user confirms it).
// A `FieldNode` is one position in the JSON, such as `value.customer`, and its members are the properties that were seen there.
import type { NameGroup } from '../../../contract/views/masking.ts'
import type { FieldNode } from '../field-node.ts'

/** A group of the kind `data` shows only this many examples. */
const dataNamesMax = 20

/** Names that were decided in the same way. */
interface Decision {
  readonly kind: NameGroup['kind']
  /** The path of the object that has the names, or null if they come from all objects. */
  readonly object: string | null
  readonly names: readonly string[]
}

/** Lists each name at most once as kept and once as replaced. The groups that most need a review come first. */
export function listNames(objects: readonly FieldNode[]): NameGroup[] {
  const listPerObject = (kind: Decision['kind'], listNamesOf: (node: FieldNode) => string[]): Decision[] =>
    objects.map(node => ({ kind, object: node.path, names: listNamesOf(node) }))
  // The fields come first here, so that a name that is clearly a field in one object is not also listed as doubtful in another.
  const kept = removeRepeatedNames([
    { kind: 'field', object: null, names: objects.flatMap(listClearFieldNames) },
    ...listPerObject('doubtful', listDoubtfulNames),
  ])
  const replaced = removeRepeatedNames([
    ...listPerObject('unconfirmed', node => listReplacedNames(node, 'unconfirmed')),
    ...listPerObject('data', node => listReplacedNames(node, 'data')),
  ])
  const doubtful = kept.filter(it => it.kind === 'doubtful')
  const fields = kept.filter(it => it.kind === 'field')
  return [...doubtful, ...replaced, ...fields].map(toNameGroup)
}

/** Leaves each name only in the first decision that has it, and drops the decisions that have no names left. */
function removeRepeatedNames(decisions: readonly Decision[]): Decision[] {
  const seenNames = new Set<string>()
  return decisions.flatMap(decision => {
    const newNames = [...new Set(decision.names)].filter(name => !seenNames.has(name))
    for (const name of newNames) seenNames.add(name)
    return newNames.length === 0 ? [] : [{ ...decision, names: newNames }]
  })
}

function toNameGroup({ kind, object, names }: Decision): NameGroup {
  const isKept = kind !== 'data' && kind !== 'unconfirmed'
  const shownNames = kind === 'data' ? names.slice(0, dataNamesMax) : names
  return { kind, isKept, object, names: shownNames, hasMore: shownNames.length < names.length }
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

/** A member whose name the user has confirmed, or that a masking rule mentions, counts as reviewed and is not listed. */
const listKeptMembers = (node: FieldNode): FieldNode[] =>
  node.listUnreviewedMembers().filter(member => !node.replacedNames.has(member.name))

const listReplacedNames = ({ replacedNames }: FieldNode, reason: 'data' | 'unconfirmed'): string[] =>
  [...replacedNames.keys()].filter(name => replacedNames.get(name) === reason)
