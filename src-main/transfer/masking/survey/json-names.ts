// Decides which property names in plain JSON are field names, which are kept, and which are data, which is masked. In `{"visits":
// {"ada": 3, "bob": 1}}`, `visits` is a field name, but `ada` and `bob` are data: the keys of a map.
// No statistic can prove this, so the result is only a proposal. The names that the user confirms take its place.
// Masking has two passes. The first, the survey, has built a tree with a `FieldNode` for each name, and the second writes the records.
// Between them, the tree is walked from the top. In each object, a name that most records have is taken to be a field name.
// The others are judged by their form, and by how they vary. A member whose name is data is merged into the node for the map's values.
import type { FieldNode } from './field-node.ts'
import { areAlike, collectKnownEndings, endsLikeField, findLikelyMapKeys, isHugeMap, isInEveryObject } from './map-detection.ts'
import { hasFieldEnding, isCommonName, isCompoundName, isPrivateName, isQualifiedName, looksLikeData } from './name-forms.ts'

/** What an interrupted run had decided. A resumed run must decide in the same way. */
interface InterruptedRunNames {
  /** The paths of the names that were kept. Undefined if the run stored only its maps, as later builds of 0.2.0 do. */
  readonly fields: ReadonlySet<string> | undefined
  /** The paths of the objects that were treated as maps. */
  readonly maps: ReadonlySet<string>
}

/** Decides which of the surveyed names stay. The others become map keys, and what was seen under them is merged. */
export function decideNames(root: FieldNode, interruptedRun: InterruptedRunNames | undefined): void {
  const knownEndings = new Set<string>()
  collectKnownEndings(root, knownEndings)
  decideObject(root, { knownEndings, interruptedRun, nearbyFieldNames: '' })
  root.tree.isSurveying = false
}

const countRecords = (name: string, { tree }: FieldNode): number => tree.nameCounts.get(name)?.records ?? 0

/** A name counts as recurring from this many records on. In fewer, it may recur by chance, because they are about the same person. */
const recurringRecordsMin = 20

/** Whether the name is in most records (at least two), or in most occurrences of its object, `node`, which may be optional. */
function isFrequent(name: string, occurrences: number, node: FieldNode): boolean {
  const records = countRecords(name, node)
  const isInMostRecords = records > Math.max(1, node.tree.surveyedRecords / 2)
  const isInMostObjects = records >= recurringRecordsMin && occurrences > node.stats.objects / 2
  return (isInMostRecords || isInMostObjects) && !isPrivateName(name) && !isHugeMap(node)
}

/** Matches Cyrillic, Chinese or Japanese, and all other non-Latin scripts. Latin field names occur in topics of any language. */
const scripts = [/\p{sc=Cyrillic}/u, /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}]/u, /(?![\p{sc=Latin}\p{sc=Common}])\p{L}/u]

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

/** Concatenates the name of the object, and the names in it that every object or most records have. */
function joinEvidentFieldNames(node: FieldNode, frequentMembers: ReadonlySet<FieldNode>): string {
  const ownName = isNested(node) ? node.name : ''
  const requiredMembers = mayBeMap(node) ? [] : node.listUnreviewedMembers().filter(member => isInEveryObject(member, node))
  return ownName + [...requiredMembers, ...frequentMembers].map(member => member.name).join('')
}

/**
 * Resets the count, because the second pass counts the names that it writes. Also clears the order of the members, from which the JSON
 * scanner predicts the next name, because some of them have become map keys.
 */
function resetForSecondPass(node: FieldNode): void {
  node.stats.occurrences = 0
  node.firstMember = undefined
  node.nextMember = undefined
}

/** False for the key, the value and the headers themselves. */
const isNested = (node: FieldNode): boolean => node.path.includes('.')

/** A nested object may be a map if all its values are alike. */
const mayBeMap = (node: FieldNode): boolean => isNested(node) && areAlike([...node.members.values()])

/** Once the user has reviewed the names of a topic, a masked object keeps only the confirmed ones. */
const needsConfirmation = (node: FieldNode): boolean => node.isMasked && node.tree.confirmedNames !== undefined

/** A name such as `200` or `404` was surveyed as a map key, but stays if most records have it. */
function keepFrequentMapKeys(node: FieldNode, { interruptedRun }: NameContext): void {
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
  /** A rule or an interrupted run says that its object is a map. */
  readonly isInKnownMap: boolean
  readonly looksLikeMapKey: boolean
  /** It may be the name of a person; see `looksPersonal`. */
  readonly isPersonal: boolean
  /** It is not in Latin script, although field names around it are. */
  readonly mixesScripts: boolean
}

function decideMembers(
  node: FieldNode,
  frequentMembers: ReadonlySet<FieldNode>,
  { knownEndings, interruptedRun, nearbyFieldNames }: NameContext,
): void {
  // Both are computed before the loop, because the loop removes the members that become map keys.
  const isMapLike = mayBeMap(node)
  const likelyMapKeys = findLikelyMapKeys(node, knownEndings)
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
      mixesScripts: findScript(name) !== undefined && /[a-z]/i.test(nearbyFieldNames),
    }
    const hasSignOfData = evidence.looksLikeMapKey || evidence.isPersonal || evidence.mixesScripts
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
  // In an object that is not masked, a personal name is listed as data, but remains a member. Otherwise its field's path would lose
  // the name, and paths are used to recognize private values.
  if (evidence.isPersonal && !evidence.isFrequent && !node.isMasked) node.replacedNames.set(name, 'data')

  const isData = isDataName(node, evidence)
  // If many records have a name that was only guessed to be data, the report warns that it may be a field after all.
  const isGuessedData = isData && !evidence.isInKnownMap
  if (isGuessedData && node.isMasked && countRecords(name, node) >= recurringRecordsMin) node.tree.recurringNames.add(name)

  // The decision of an interrupted run takes precedence.
  const isField = interruptedRun?.fields?.has(member.path) ?? !isData
  if (!isField || needsConfirmation(node)) convertToMapKey(node, member, isData ? 'data' : 'unconfirmed')
}

const findScript = (name: string): RegExp | undefined => scripts.find(script => script.test(name))

/** True for `Ada Lovelace`, but not for `http.method`, whose first and last words are typical of fields. */
const isUnusualCompound = (name: string): boolean => isCompoundName(name) && !isQualifiedName(name)

/**
 * Whether a name equals a masked value of its record, is in another script than the field names around it, or has the form of
 * `Ada Lovelace`.
 */
function looksPersonal(name: string, node: FieldNode, nearbyFieldNames: string): boolean {
  if (node.tree.namesEqualToMaskedValues.has(name)) return true
  const script = findScript(name)
  const isInForeignScript = script !== undefined && nearbyFieldNames !== '' && !script.test(nearbyFieldNames)
  return isInForeignScript || (isUnusualCompound(name) && !hasFieldEnding(name))
}

/** Turns a member's name into a map key, and merges its statistics into those of the map's values. */
function convertToMapKey(node: FieldNode, member: FieldNode, reason: 'data' | 'unconfirmed'): void {
  const { name } = member
  node.members.delete(name)
  node.replacedNames.set(name, reason)
  const { stats } = node.mapKey()
  // The survey also samples records that are not being masked. Their names don't count as values, because the values decide which fields
  // share their pseudonyms, and only the selected records may affect that.
  if (!member.isOnlyInSample) {
    stats.addValue(name, 'text')
    stats.addExample(name)
    stats.checkPrivacy(name)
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
  if (mapValue !== undefined) merge(target.mapValue('*'), mapValue)
}
