// Masking replaces the private data in records with pseudonyms. This file decides which property names in JSON without a schema are field
// names, which are kept, and which are data, which is masked. In `{"visits": {"ada": 3, "bob": 1}}`, `visits` is a field name, but `ada`
// and `bob` are data: the keys of a map. A name that most records have is taken to be a field name, and the others are judged by form.
//
// Masking reads the records twice, and this code runs between the two passes. It records its decisions by updating the nodes below.
// - The first pass, the *survey*, has built a tree with one `FieldNode` per path, such as `value.visits`, and counted what occurs there.
// - The *members* of a node are the nodes of its properties. Map keys have no nodes of their own: all entries of a map share one node for
//   their keys and one for their values. So when `ada` turns out to be a map key, its node is merged into `value.visits.*`.
// - A member is *unreviewed* unless a schema, one of the user's masking rules or the user has confirmed its name. Only those are judged.
// - `node.isMasked` says whether the values in that node get masked.
import type { FieldNode } from './field-node.ts'
import { areAlike, collectKnownEndings, endsLikeField, findLikelyMapKeys, isHugeMap, isInEveryObject } from './map-detection.ts'
import { hasFieldEnding, isCommonName, isCompoundName, isPrivateName, isQualifiedName, looksLikeData } from './name-forms.ts'

/** What an interrupted masking run had decided. When it is resumed, it must decide in the same way. */
interface InterruptedRunNames {
  /** The paths of the names that were kept. Undefined if the run was saved by a build of version 0.2.0 that stored only `maps`. */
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

const cyrillicLetter = /\p{sc=Cyrillic}/u
const chineseOrJapaneseLetter = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}]/u
const anyNonLatinLetter = /(?![\p{sc=Latin}\p{sc=Common}])\p{L}/u
const nonLatinScripts = [cyrillicLetter, chineseOrJapaneseLetter, anyNonLatinLetter]

/** Returns the pattern for the script of a name. Undefined for Latin, which proves nothing because topics of any language use it. */
const findNonLatinScript = (name: string): RegExp | undefined => nonLatinScripts.find(script => script.test(name))

interface NameContext {
  /** The last words of the names that every object has. */
  readonly knownEndings: ReadonlySet<string>
  readonly interruptedRun: InterruptedRunNames | undefined
  /** The field names in and around the object, concatenated. They only show which scripts, such as Cyrillic, field names use here. */
  readonly nearbyFieldNames: string
}

/** Decides the names of one object, and then those of the objects inside it. Updates the nodes. */
function decideObject(node: FieldNode, outerContext: NameContext): void {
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

/** Concatenates the object's own name, its frequent names and, unless it may be a map, the names that it always has. */
function joinEvidentFieldNames(node: FieldNode, frequentMembers: ReadonlySet<FieldNode>): string {
  const ownName = isNested(node) ? node.name : ''
  const requiredMembers = mayBeMap(node) ? [] : node.listUnreviewedMembers().filter(member => isInEveryObject(member, node))
  return ownName + [...requiredMembers, ...frequentMembers].map(member => member.name).join('')
}

function resetForSecondPass(node: FieldNode): void {
  // The second pass counts again, this time the names that it writes.
  node.stats.occurrences = 0
  // The JSON scanner predicts the next name by following these links. They may now lead to members that have become map keys.
  node.firstMember = undefined
  node.nextMember = undefined
}

/** True for a path such as `value.visits`, and false for the record's `key`, `value` and `headers` themselves. */
const isNested = (node: FieldNode): boolean => node.path.includes('.')

/** A nested object may be a map if all its values have the same type and structure. */
const mayBeMap = (node: FieldNode): boolean => isNested(node) && areAlike([...node.members.values()])

/** Once the user has reviewed the names of a topic, a masked object keeps only the confirmed ones. */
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
    const wasKeptBefore = interruptedRun?.fields?.has(`${node.path}.${name}`)
    const stays = wasKeptBefore ?? (!isKnownMap && isFrequent(name, count, node))
    if (!stays) continue
    if (needsConfirmation(node)) {
      node.replacedNames.set(name, 'unconfirmed')
    } else {
      node.keptMapKeys.add(name)
      node.replacedNames.delete(name)
    }
  }
}

/** What speaks for and against a name being a field name. */
interface NameEvidence {
  /** Most records have it. */
  readonly isFrequent: boolean
  /** It ends in a word that field names end in, as `orderId` does. */
  readonly hasFamiliarEnding: boolean
  /** A rule says that its object is a map. An interrupted run may say so too, but that applies only to names without a familiar ending. */
  readonly isInKnownMap: boolean
  /** The names of its object vary from record to record, or it has the form of an id, a file name or the like. */
  readonly looksLikeMapKey: boolean
  /** It may be the name of a person, such as `Ada Lovelace`. */
  readonly isPersonal: boolean
  /** It is not in Latin script, although field names around it are. */
  readonly mixesScripts: boolean
}

/** Weighs the evidence for each unreviewed member of an object, and keeps its name or turns it into a map key. */
function decideMembers(
  node: FieldNode,
  frequentMembers: ReadonlySet<FieldNode>,
  { knownEndings, interruptedRun, nearbyFieldNames }: NameContext,
): void {
  // Both are computed before the loop, because the loop removes the members that become map keys.
  const isMapLike = mayBeMap(node)
  const likelyMapKeys = findLikelyMapKeys(node, knownEndings)
  const hasLatinFieldNames = /[a-z]/i.test(nearbyFieldNames)
  for (const member of node.listUnreviewedMembers()) {
    const { name } = member
    if (node.isNamedByRule(name)) continue
    const hasFamiliarEnding = endsLikeField(name, knownEndings)
    const evidence: NameEvidence = {
      isFrequent: frequentMembers.has(member),
      hasFamiliarEnding,
      isInKnownMap: node.isDeclaredMap() || (interruptedRun?.maps.has(node.path) === true && !hasFamiliarEnding),
      looksLikeMapKey: likelyMapKeys.has(member) || looksLikeData(name) || (isCompoundName(name) && !hasFamiliarEnding),
      isPersonal: looksPersonal(name, node, nearbyFieldNames),
      mixesScripts: findNonLatinScript(name) !== undefined && hasLatinFieldNames,
    }
    const hasSignOfData = evidence.looksLikeMapKey || evidence.isPersonal || evidence.mixesScripts
    // These two flags let the masking report point out doubtful names to the user.
    member.isKeptForFrequency = evidence.isFrequent && hasSignOfData
    member.needsReview = needsReview(member, node, evidence, isMapLike)
    keepOrReplaceName(member, node, evidence, interruptedRun)
  }
}

/** Whether the user should check the name if it is kept. */
function needsReview(
  member: FieldNode,
  node: FieldNode,
  { hasFamiliarEnding, mixesScripts }: NameEvidence,
  isMapLike: boolean,
): boolean {
  if (member.isKeptForFrequency || mixesScripts || isUnusualCompound(member.name)) return true
  if (isMapLike && !isCommonName(member.name)) return true
  const isRequired = node.stats.objects > 1 && isInEveryObject(member, node)
  return !hasFamiliarEnding && !isRequired
}

function isDataName(node: FieldNode, evidence: NameEvidence): boolean {
  if (evidence.isInKnownMap) return true
  if (evidence.isFrequent) return false
  return evidence.looksLikeMapKey || (evidence.isPersonal && node.isMasked)
}

function keepOrReplaceName(
  member: FieldNode,
  node: FieldNode,
  evidence: NameEvidence,
  interruptedRun: InterruptedRunNames | undefined,
): void {
  const { name } = member
  // In an object that is not masked, looking personal is not enough to make a name a map key. It is only listed as data for the user.
  // As a map key, its path would end in `*` instead of the name, and private values are recognized by the words in their path.
  const isRarePersonalName = evidence.isPersonal && !evidence.isFrequent
  if (isRarePersonalName && !node.isMasked) node.replacedNames.set(name, 'data')

  const isData = isDataName(node, evidence)
  // If many records have a name that was only guessed to be data, the report warns that it may be a field after all.
  const isGuessedData = isData && !evidence.isInKnownMap
  if (isGuessedData && node.isMasked && countRecords(name, node) >= recurringRecordsMin) node.tree.recurringNames.add(name)

  // The decision of an interrupted run takes precedence.
  const isField = interruptedRun?.fields?.has(member.path) ?? !isData
  if (!isField || needsConfirmation(node)) convertToMapKey(node, member, isData ? 'data' : 'unconfirmed')
}

/** A compound name has a dot, a space or the like. `Ada Lovelace` is an unusual one, whereas `http.method` has words typical of fields. */
const isUnusualCompound = (name: string): boolean => isCompoundName(name) && !isQualifiedName(name)

/** Whether a name may be that of a person. */
function looksPersonal(name: string, node: FieldNode, nearbyFieldNames: string): boolean {
  // In `{"user": "ada", "visits": {"ada": 3}}`, keeping the name `ada` would reveal the masked value of `user`.
  if (node.tree.namesEqualToMaskedValues.has(name)) return true
  const script = findNonLatinScript(name)
  const differsInScriptFromFields = script !== undefined && nearbyFieldNames !== '' && !script.test(nearbyFieldNames)
  if (differsInScriptFromFields) return true
  // True for `Ada Lovelace`, but not for `Due Date`.
  return isUnusualCompound(name) && !hasFieldEnding(name)
}

/** Turns a member's name into a map key, and merges its statistics into those of the map's values. */
function convertToMapKey(node: FieldNode, member: FieldNode, reason: 'data' | 'unconfirmed'): void {
  const { name } = member
  node.members.delete(name)
  node.replacedNames.set(name, reason)
  const keyStats = node.mapKey().stats
  // The name now counts as a value of the map's key node. Fields with the same values will later get the same pseudonyms, and only the
  // records that are being masked may affect that. So the name is skipped if it occurred only in the extra records that the survey samples.
  if (!member.isOnlyInSample) {
    keyStats.addValue(name, 'text')
    keyStats.addExample(name)
    keyStats.checkPrivacy(name)
  }
  merge(node.mapValue(name), member)
}

/** Adds everything that the survey has seen in and below `source` to `target`. */
function merge(target: FieldNode, source: FieldNode): void {
  target.stats.merge(source.stats)
  target.hasUntrackedNames ||= source.hasUntrackedNames
  for (const [name, reason] of source.replacedNames) target.noteReplaced(name, reason)
  for (const [name, count] of source.mapKeyCounts) target.countMapKey(name, count)
  for (const [name, member] of source.members) merge(target.findMergeTarget(name, member), member)
  const { element, mapKey, mapValue } = source.unnamedChildren
  if (element !== undefined) merge(target.element(), element)
  if (mapKey !== undefined) merge(target.mapKey(), mapKey)
  const anyKey = '*'
  if (mapValue !== undefined) merge(target.mapValue(anyKey), mapValue)
}
