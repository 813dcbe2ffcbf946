// Lists the names of a topic for the user's review, and stops a run that has unreviewed ones.
import { FailureError } from '../../../contract/failure.ts'
import type { NameGroup, NamesToReview, ReviewedName } from '../../../contract/views/masking.ts'
import { canBeMap } from '../../../shared/name-choices.ts'
import { formatList } from '../../../shared/text/lists.ts'
import { plural } from '../../../shared/text/numbers.ts'
import type { FieldNode, FieldTree } from '../field-node.ts'
import { containsDataKey, hasDataKey, listDataKeys } from './data-names.ts'
import { isCommonName, isUnmistakablyData, looksLikeData } from './name-forms.ts'

/** An answer about a name holds for the whole topic, so the entries of an undeclared map need not all list their fields. */
const groupsPerNameMax = 5
const listedTopicsMax = 10

/** `dataKeys` are those of all topics in the run, because a header may name a user of another topic. */
export function listNames(tree: FieldTree, dataKeys: readonly string[] = listDataKeys([tree])): NamesToReview {
  const { confirmedNames, answers, maps } = tree.names
  const groups = new Map<string, NameGroup>()
  const commonNames = new Set<string>()
  const groupCounts = new Map<string, number>()
  const isDecidedByUser = (name: string): boolean => {
    if (confirmedNames?.has(name) === true || answers.has(name)) return true
    if (confirmedNames !== undefined || !isCommonName(name)) return !isUnmistakablyData(name)
    commonNames.add(name)
    return false
  }
  const hasRoom = (name: string): boolean => {
    const count = groupCounts.get(name) ?? 0
    groupCounts.set(name, count + 1)
    return count < groupsPerNameMax
  }
  for (const node of tree.root.descendants()) {
    if (!node.masksNames || node.isMapKey) continue
    const isMap = maps.has(node.path)
    if (node.isMap() && !isMap) continue
    // Connect's envelope and its payload have the same path.
    const earlier = groups.get(node.path)
    const isNew = (name: string) => earlier?.names.some(it => it.name === name) !== true
    const newNames = isMap
      ? []
      : node.listNotedNames().filter(name => isToReview(node, name) && isNew(name) && isDecidedByUser(name))
    const names = [...(earlier?.names ?? []), ...describeNames(node, newNames.filter(hasRoom), dataKeys)]
    const hasMore = !isMap && (node.hasUnlistedNames || earlier?.hasMore === true)
    if (names.length > 0 || isMap || hasMore) groups.set(node.path, { object: node.path, names, isMap, hasMore })
  }
  return { groups: [...groups.values()], commonNames: [...commonNames] }
}

/** A schema may have declared the name since it was noted. */
const isToReview = (object: FieldNode, name: string): boolean => object.members.get(name)?.isDeclaredName !== true

function describeNames(object: FieldNode, names: readonly string[], dataKeys: readonly string[]): ReviewedName[] {
  const hasDataSibling = hasDataKey(object)
  // Header names and consumer groups are listed together, but are not the keys of one object.
  const isAroundRecords = !canBeMap({ object: object.path })
  const isSuspect = (name: string): boolean => (isAroundRecords ? containsDataKey(name, dataKeys) : hasDataSibling)
  return names.map(name => ({
    name,
    state: object.judgeName(name),
    looksLikeData: looksLikeData(name) || isSuspect(name) || object.earlierMapKeys?.has(name) === true,
  }))
}

const listUnreviewed = ({ names }: NameGroup): string[] => names.filter(it => it.state === 'unreviewed').map(it => it.name)

export const findUnreviewedGroups = (tree: FieldTree, dataKeys?: readonly string[]): NameGroup[] =>
  listNames(tree, dataKeys).groups.filter(group => group.hasMore || listUnreviewed(group).length > 0)

/** Throws one failure for all topics. Its message and hint have no names, because they end up in logs. */
export function assertNamesReviewed(trees: readonly FieldTree[]): void {
  const dataKeys = listDataKeys(trees)
  const unreviewedNames = trees
    .map(tree => ({ topic: tree.topic, groups: findUnreviewedGroups(tree, dataKeys) }))
    .filter(it => it.groups.length > 0)
  if (unreviewedNames.length === 0) return
  const counts = unreviewedNames.map(({ topic, groups }) => {
    const count = plural(new Set(groups.flatMap(listUnreviewed)).size, 'name')
    return `${groups.some(group => group.hasMore) ? 'more than ' : ''}${count} in ${topic}`
  })
  throw new FailureError({
    code: 'REFUSED',
    reason: 'UNREVIEWED_NAMES',
    message: `the records have names that may be private and have not been reviewed: ${formatList(counts, listedTopicsMax)}`,
    hint: 'Review the names, and try again.',
    unreviewedNames,
  })
}
