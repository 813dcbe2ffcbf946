// Masking replaces the private data in records with pseudonyms. This file decides which property names in JSON without a schema are field
// names, which are kept, and which are data, which is masked. In `{"visits": {"ada": 3, "bob": 1}}`, `visits` is a field name, but `ada`
// and `bob` are data: the keys of a map. A name that most records have is taken to be a field name, and the others are judged by form.
//
// Masking reads the records twice, and this code runs between the two passes. The first pass, the *survey*, has built a tree with one
// `FieldNode` per path, and has counted what occurs there. For the example, the node `value.visits` has two *members*, `ada` and `bob`.
// When these turn out to be map keys, their nodes are merged into `value.visits.*`, which stands for all values of the map. The second
// pass then masks according to the updated tree.
import { convertToMapKey } from './convert-to-map-key.ts'
import type { FieldNode } from '../field-node.ts'
import { judgeName, type JudgedObject, type NameVerdict } from './judge-name.ts'
import { areAlike, collectKnownEndings, findLikelyMapKeys, isHugeMap, isInEveryObject } from './map-detection.ts'
import { isPrivateName } from './name-forms.ts'

/** What an interrupted masking run had decided. When it is resumed, it must decide in the same way. */
interface InterruptedRunNames {
  /** The paths of the names that were kept. Undefined if the run was saved by an older release, which stored only `maps`. */
  readonly fields: ReadonlySet<string> | undefined
  /** The paths of the objects that were treated as maps. */
  readonly maps: ReadonlySet<string>
}

/** Decides which of the names in the tree are kept, and turns the others into map keys. This ends the survey. */
export function decideNames(root: FieldNode, interruptedRun: InterruptedRunNames | undefined): void {
  // The next call fills this set with the last words of the names that are always present, such as `id` for `customerId`.
  const knownEndings = new Set<string>()
  collectKnownEndings(root, knownEndings)
  decideObject(root, { knownEndings, interruptedRun, nearbyFieldNames: '' })
  root.tree.isSurveying = false
}

const countRecords = (name: string, { tree }: FieldNode): number => tree.nameCounts.get(name)?.records ?? 0

/** A name counts as recurring from this many records on. In fewer, it may recur by chance, because they are about the same person. */
const recurringRecordsMin = 20

/** Whether a name is frequent enough to count as a field name. `occurrences` says how many of the objects at `node` have it. */
function isFrequent(name: string, occurrences: number, node: FieldNode): boolean {
  const records = countRecords(name, node)
  const isInMostRecords = records > Math.max(1, node.tree.surveyedRecords / 2)
  // This covers the fields of an optional object, which only few records have.
  const isInMostObjects = records >= recurringRecordsMin && occurrences > node.stats.objects / 2
  if (!isInMostRecords && !isInMostObjects) return false
  // Frequency does not count for a private name, such as an email address, or in an object with thousands of properties.
  return !isPrivateName(name) && !isHugeMap(node)
}

interface NameContext {
  /** The last words of the names that every object has. */
  readonly knownEndings: ReadonlySet<string>
  readonly interruptedRun: InterruptedRunNames | undefined
  /** The field names in and around the object, concatenated. They only show which scripts, such as Cyrillic, field names use here. */
  readonly nearbyFieldNames: string
}

/** Decides the names of one object, and then those of the objects inside it. Updates the nodes. */
function decideObject(node: FieldNode, outerContext: NameContext): void {
  // Only *unreviewed* members are judged: those whose name has not been confirmed by a schema, a masking rule or the user.
  const frequentMembers = new Set(
    node.listUnreviewedMembers().filter(member => isFrequent(member.name, member.stats.occurrences, node)),
  )
  const nearbyFieldNames = outerContext.nearbyFieldNames + joinEvidentFieldNames(node, frequentMembers)
  const context = { ...outerContext, nearbyFieldNames }
  keepFrequentMapKeys(node, context)
  decideMembers(node, frequentMembers, context)
  resetForSecondPass(node)
  for (const child of node.listChildren()) decideObject(child, context)
}

/** True for a path such as `value.visits`, and false for the record's `key`, `value` and `headers` themselves. */
const isNested = (node: FieldNode): boolean => node.path.includes('.')

/** A nested object may be a map if all its values have the same type and structure. */
const mayBeMap = (node: FieldNode): boolean => isNested(node) && areAlike([...node.members.values()])

/** Concatenates the evident field names: the object's own name, its frequent names and, unless it may be a map, those it always has. */
function joinEvidentFieldNames(node: FieldNode, frequentMembers: ReadonlySet<FieldNode>): string {
  const ownName = isNested(node) ? node.name : ''
  const requiredMembers = mayBeMap(node) ? [] : node.listUnreviewedMembers().filter(member => isInEveryObject(member, node))
  return ownName + [...requiredMembers, ...frequentMembers].map(member => member.name).join('')
}

/** Once the user has reviewed the names of a topic, an object whose values get masked (`isMasked`) keeps only the confirmed names. */
const needsConfirmation = (node: FieldNode): boolean => node.isMasked && node.tree.confirmedNames !== undefined

/**
 * The survey treats a name without letters, such as the status code `404`, as a map key from the start, so it is not a member. This keeps
 * such a name unmasked if it is frequent. `node.replacedNames` lists the names that will be masked, each with the reason.
 */
function keepFrequentMapKeys(node: FieldNode, { interruptedRun }: NameContext): void {
  // With `private fields`, masking detects by itself what is private, so it may also affect a node that is not marked as masked.
  const mayBeMasked = node.isMasked || node.tree.defaultMasking === 'private fields'
  if (!mayBeMasked) return
  const isKnownMap = node.isDeclaredMap() || interruptedRun?.maps.has(node.path) === true
  for (const [name, count] of node.mapKeyCounts) {
    // The decision of an interrupted run takes precedence. It is undefined if there is none.
    const wasKeptBefore = interruptedRun?.fields?.has(`${node.path}.${name}`)
    const isFieldName = wasKeptBefore ?? (!isKnownMap && isFrequent(name, count, node))
    if (!isFieldName) continue
    if (needsConfirmation(node)) {
      // The name stays masked, but the reason tells the user that it can be confirmed.
      node.replacedNames.set(name, 'unconfirmed')
    } else {
      node.keptMapKeys.add(name)
      node.replacedNames.delete(name)
    }
  }
}

/** Judges each unreviewed member of an object, and either keeps its name or turns it into a map key. */
function decideMembers(
  node: FieldNode,
  frequentMembers: ReadonlySet<FieldNode>,
  { knownEndings, interruptedRun, nearbyFieldNames }: NameContext,
): void {
  // This is computed before the loop, because the loop removes the members that become map keys.
  const object: JudgedObject = {
    node,
    frequentMembers,
    isMapLike: mayBeMap(node),
    likelyMapKeys: findLikelyMapKeys(node, knownEndings),
    wasMapInInterruptedRun: interruptedRun?.maps.has(node.path) === true,
    knownEndings,
    nearbyFieldNames,
  }
  for (const member of node.listUnreviewedMembers()) {
    if (node.isNamedByRule(member.name)) continue
    const verdict = judgeName(member, object)
    noteForReport(node, member, verdict)
    const isData = verdict.kind !== 'field name'
    // The decision of an interrupted run takes precedence, if there is one.
    const isField = interruptedRun?.fields?.has(member.path) ?? !isData
    const mustBeMasked = !isField || needsConfirmation(node)
    // The user is told why: either the name looks like data, or it looks like a field name but has not been confirmed.
    if (mustBeMasked) convertToMapKey(node, member, isData ? 'data' : 'unconfirmed')
  }
}

/** Records the doubts about a name, which the masking report points out to the user. */
function noteForReport(node: FieldNode, member: FieldNode, verdict: NameVerdict): void {
  const { name } = member
  member.isKeptForFrequency = verdict.isKeptForFrequency
  member.needsReview = verdict.needsReview
  // In an object that is not masked, a rare personal name may remain a member, but it is still listed as data.
  if (verdict.isRarePersonalName && !node.isMasked) node.replacedNames.set(name, 'data')
  // If many records have a name that was only guessed to be a map key, the report warns that it may be a field after all.
  const isRecurringGuess = verdict.kind === 'guessed map key' && countRecords(name, node) >= recurringRecordsMin
  if (isRecurringGuess && node.isMasked) node.tree.recurringNames.add(name)
}

function resetForSecondPass(node: FieldNode): void {
  // The second pass counts again, this time the names that it writes.
  node.stats.occurrences = 0
  // The JSON scanner predicts the next name by following these links. They may now lead to members that have become map keys.
  node.firstMember = undefined
  node.nextMember = undefined
}
