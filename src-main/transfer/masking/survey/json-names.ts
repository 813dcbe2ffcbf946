// Decides which property names in plain JSON are field names, which are kept, and which are data, which is masked. In `{"visits":
// {"ada": 3, "bob": 1}}`, `visits` is a field name, but `ada` and `bob` are data: the keys of a map.
// No statistic can prove this, so the result is only a proposal. The names that the user confirms take its place. Terms:
// - A member is the node for one name in an object. It is unreviewed if no schema, rule or confirmation mentions its name.
// - A name is shared if most records have it. A shared name is taken to be a field name, and the others are judged by their form.
// - A field word is the last word of a name that every object has: `customerId` makes `id` one, so `orderId` looks like a field too.
// - An entry (`inner.entry`) is the one node that stands for all values of a map. `isFull` means that an object has more names than
//   the survey tracks.
// - A compound name has a dot, a space or the like, as in `http.method` and `Ada Lovelace`.
import type { NameGroup } from '../../../contract/views/masking.ts'
import type { FieldNode } from './field-node.ts'
import { noJsonType } from './field-stats.ts'
import {
  findLastWord,
  hasFieldEnding,
  isCommonName,
  isCompoundName,
  isPrivateName,
  isQualifiedName,
  looksLikeData,
} from './name-forms.ts'

/** What an interrupted run had decided. A resumed run must decide in the same way. */
interface EarlierNames {
  /** The paths of the names that were kept. Undefined if the run stored only its maps, as later builds of 0.2.0 do. */
  readonly fields: ReadonlySet<string> | undefined
  /** The paths of the objects that were treated as maps. */
  readonly maps: ReadonlySet<string>
}

/** Decides which of the surveyed names stay. The others become map keys, and what was seen under them is merged. */
export function decideNames(root: FieldNode, earlier: EarlierNames | undefined): void {
  const fieldWords = new Set<string>()
  collectFieldWords(root, fieldWords)
  decideObject(root, { fieldWords, earlier, nearbyFieldNames: '' })
  root.tree.isSurveying = false
}

const listUnreviewed = (node: FieldNode): FieldNode[] => [...node.members.values()].filter(member => !member.isReviewed)

const isInEveryObject = (member: FieldNode, { stats }: FieldNode): boolean => member.stats.occurrences >= stats.objects

/** An object with more names than are tracked is a map, even if the next one has the same names. */
const isHugeMap = ({ isFull, stats, members }: FieldNode): boolean => isFull && stats.membersMax >= members.size

const countRecords = (name: string, { tree }: FieldNode): number => tree.nameCounts.get(name)?.records ?? 0

/** In fewer records, a name may recur by chance: a few objects may well be about the same person. */
const recurringRecordsMin = 20

/** Whether most records have the name, or most of the records that have its optional object. A single record shares nothing. */
function isShared(name: string, occurrences: number, node: FieldNode): boolean {
  const records = countRecords(name, node)
  const isInMostRecords = records > Math.max(1, node.tree.surveyedRecords / 2)
  const isInMostObjects = records >= recurringRecordsMin && occurrences > node.stats.objects / 2
  return (isInMostRecords || isInMostObjects) && !isPrivateName(name) && !isHugeMap(node)
}

/**
 * Adds the field words of this node and its descendants to `fieldWords`. They identify field names in objects whose names vary,
 * such as an object with only the changed columns of a row.
 */
function collectFieldWords(node: FieldNode, fieldWords: Set<string>): void {
  const likelyMapKeys = findLikelyMapKeys(node, fieldWords)
  for (const member of node.members.values()) {
    if (likelyMapKeys.has(member) || looksLikeData(member.name) || isCompoundName(member.name)) continue
    if (node.stats.objects > 1 && isInEveryObject(member, node)) fieldWords.add(findLastWord(member.name))
    collectFieldWords(member, fieldWords)
  }
  for (const child of Object.values(node.inner)) collectFieldWords(child, fieldWords)
}

const endsInFieldWord = (name: string, fieldWords: ReadonlySet<string>): boolean =>
  isCommonName(name) || fieldWords.has(findLastWord(name))

/**
 * Finds the members whose names vary like the keys of a map: there are more of them than any one object has, and their values are
 * alike. For example, `{"ada": 3}`, `{"bob": 1}` and `{"cy": 2}` have three names in all, but only one each.
 */
function findLikelyMapKeys(node: FieldNode, fieldWords: ReadonlySet<string>): Set<FieldNode> {
  const { stats, inner, isFull } = node
  const unfamiliarMembers = listUnreviewed(node).filter(({ name }) => isCompoundName(name) || !endsInFieldWord(name, fieldWords))
  if (isHugeMap(node)) return new Set(unfamiliarMembers)
  const optionalMembers = unfamiliarMembers.filter(member => !isInEveryObject(member, node))
  const exceedLargestObject = optionalMembers.length > stats.membersMax
  const varyLikeMapKeys = exceedLargestObject && (isFull || areAlike(optionalMembers) || rarelyRecur(node, optionalMembers))
  // Beside map keys, an unknown name with the same kind of value looks like a map key too.
  const hasMapKeys = varyLikeMapKeys || inner.entry !== undefined
  const valueNodes = [...node.members.values(), ...(inner.entry === undefined ? [] : [inner.entry])]
  if (hasMapKeys && areAlike(valueNodes)) return new Set(unfamiliarMembers)
  return new Set(varyLikeMapKeys ? optionalMembers : [])
}

/**
 * Whether the members have the same JSON type and, if they are objects, the same required fields. The second condition tells a
 * map from a wrapper whose one name is the type of an event, as in `{"Created": {…}}` and `{"Shipped": {…}}`.
 */
function areAlike(members: readonly FieldNode[]): boolean {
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

/** The last pattern matches all remaining scripts except Latin, in which topics of any language have field names. */
const scripts = [/\p{sc=Cyrillic}/u, /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}]/u, /(?![\p{sc=Latin}\p{sc=Common}])\p{L}/u]

interface NameContext {
  /** The last words of the names that every object has. */
  readonly fieldWords: ReadonlySet<string>
  readonly earlier: EarlierNames | undefined
  /** The field names in and around the object, joined. A rarer name in another script than these is data. */
  readonly nearbyFieldNames: string
}

/** Decides the names of one object, and then those of the objects inside it. Updates the nodes. */
function decideObject(node: FieldNode, outerContext: NameContext): void {
  const unreviewedMembers = listUnreviewed(node)
  const sharedMembers = new Set(unreviewedMembers.filter(member => isShared(member.name, member.stats.occurrences, node)))
  const requiredMembers = mayBeMap(node) ? [] : unreviewedMembers.filter(member => isInEveryObject(member, node))
  const ownName = isNested(node) ? node.name : ''
  const fieldNames = [...requiredMembers, ...sharedMembers].map(member => member.name)
  const context = { ...outerContext, nearbyFieldNames: outerContext.nearbyFieldNames + ownName + fieldNames.join('') }
  keepSharedMapKeys(node, context)
  decideMembers(node, sharedMembers, context)
  // These are reset for the second pass, which counts the names that it writes.
  node.stats.occurrences = 0
  node.firstMember = undefined
  node.nextMember = undefined
  for (const child of node.listChildren()) decideObject(child, context)
}

/** False for the key, the value and the headers themselves. */
const isNested = (node: FieldNode): boolean => node.path.includes('.')

/** A nested object may be a map if all its values are alike. */
const mayBeMap = (node: FieldNode): boolean => isNested(node) && areAlike([...node.members.values()])

/** Once the user has reviewed the names of a topic, a masked object keeps only the confirmed ones. */
const needsConfirmation = (node: FieldNode): boolean => node.isMasked && node.tree.confirmedNames !== undefined

/** A name such as `200` or `404` was surveyed as a map key, but stays if most records have it. */
function keepSharedMapKeys(node: FieldNode, { earlier }: NameContext): void {
  const mayBeMasked = node.isMasked || node.tree.masks === 'private fields'
  if (!mayBeMasked) return
  const isKnownMap = node.isDeclaredMap() || earlier?.maps.has(node.path) === true
  for (const [name, count] of node.mapKeyCounts) {
    const stayedEarlier = earlier?.fields?.has(`${node.path}.${name}`)
    const stays = stayedEarlier ?? (!isKnownMap && isShared(name, count, node))
    if (!stays) continue
    if (needsConfirmation(node)) {
      node.replacedNames.set(name, 'unconfirmed')
    } else {
      node.sharedMapKeys.add(name)
      node.replacedNames.delete(name)
    }
  }
}

/** What speaks for and against a name being a field name. */
interface NameEvidence {
  /** Most records have it. */
  readonly isShared: boolean
  /** It ends in a word that field names end in. */
  readonly hasFieldWord: boolean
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
  sharedMembers: ReadonlySet<FieldNode>,
  { fieldWords, earlier, nearbyFieldNames }: NameContext,
): void {
  // Both are computed before the loop, because the loop removes the members that become map keys.
  const isMapLike = mayBeMap(node)
  const likelyMapKeys = findLikelyMapKeys(node, fieldWords)
  for (const member of listUnreviewed(node)) {
    const { name } = member
    if (node.isNamedByRule(name)) continue
    const hasFieldWord = endsInFieldWord(name, fieldWords)
    const evidence: NameEvidence = {
      isShared: sharedMembers.has(member),
      hasFieldWord,
      isInKnownMap: node.isDeclaredMap() || (earlier?.maps.has(node.path) === true && !hasFieldWord),
      looksLikeMapKey: likelyMapKeys.has(member) || looksLikeData(name) || (isCompoundName(name) && !hasFieldWord),
      isPersonal: looksPersonal(name, node, nearbyFieldNames),
      mixesScripts: findScript(name) !== undefined && /[a-z]/i.test(nearbyFieldNames),
    }
    const hasSignOfData = evidence.looksLikeMapKey || evidence.isPersonal || evidence.mixesScripts
    member.staysAsShared = evidence.isShared && hasSignOfData
    member.isDoubtful = needsReview(member, node, evidence, isMapLike)
    keepOrReplaceName(member, node, evidence, earlier)
  }
}

/** Whether the name is doubtful, so that the user should check it if it is kept. */
function needsReview(
  member: FieldNode,
  node: FieldNode,
  { hasFieldWord, mixesScripts }: NameEvidence,
  isMapLike: boolean,
): boolean {
  if (member.staysAsShared || mixesScripts || isUnusualCompound(member.name)) return true
  if (isMapLike && !isCommonName(member.name)) return true
  const isRequired = node.stats.objects > 1 && isInEveryObject(member, node)
  return !hasFieldWord && !isRequired
}

function isDataName(node: FieldNode, evidence: NameEvidence): boolean {
  if (evidence.isInKnownMap) return true
  if (evidence.isShared) return false
  return evidence.looksLikeMapKey || (evidence.isPersonal && node.isMasked)
}

function keepOrReplaceName(member: FieldNode, node: FieldNode, evidence: NameEvidence, earlier: EarlierNames | undefined): void {
  const { name } = member
  // In an object that is not masked, a personal name is listed as data, but remains a member. As a map key, it would no longer be
  // part of the path, which is one of the signs that a value is private.
  if (evidence.isPersonal && !evidence.isShared && !node.isMasked) node.replacedNames.set(name, 'data')

  const isData = isDataName(node, evidence)
  const isGuessedData = isData && !evidence.isInKnownMap
  if (isGuessedData && node.isMasked && countRecords(name, node) >= recurringRecordsMin) node.tree.recurringNames.add(name)

  const isField = earlier?.fields?.has(member.path) ?? !isData
  if (!isField || needsConfirmation(node)) moveToEntries(node, member, isData ? 'data' : 'unconfirmed')
}

const findScript = (name: string): RegExp | undefined => scripts.find(script => script.test(name))

/** True for `Ada Lovelace`, but not for `http.method`, whose first and last words are typical of fields. */
const isUnusualCompound = (name: string): boolean => isCompoundName(name) && !isQualifiedName(name)

/**
 * Whether a name equals a masked value of its record, is in another script than the field names around it, or has the form of `Ada Lovelace`.
 */
function looksPersonal(name: string, node: FieldNode, nearbyFieldNames: string): boolean {
  if (node.tree.repeatedNames.has(name)) return true
  const script = findScript(name)
  const isInForeignScript = script !== undefined && nearbyFieldNames !== '' && !script.test(nearbyFieldNames)
  return isInForeignScript || (isUnusualCompound(name) && !hasFieldEnding(name))
}

/** Turns a member into a map key and its entry. */
function moveToEntries(node: FieldNode, member: FieldNode, reason: 'data' | 'unconfirmed'): void {
  const { name } = member
  node.members.delete(name)
  node.replacedNames.set(name, reason)
  const { stats } = node.entryKey()
  // Names from the extra sample of the topic don't count as values: only the selected records decide which fields are joined.
  if (!member.isOnlyInSample) {
    stats.addValue(name, 'text')
    stats.addExample(name)
    stats.judge(name)
  }
  merge(node.entry(name), member)
}

/** Adds everything that the survey has seen in and below `source` to `target`. */
function merge(target: FieldNode, source: FieldNode): void {
  target.stats.merge(source.stats)
  target.isFull ||= source.isFull
  for (const [name, reason] of source.replacedNames) target.noteReplaced(name, reason)
  for (const [name, count] of source.mapKeyCounts) target.countMapKey(name, count)
  for (const [name, member] of source.members) merge(target.adopt(name, member), member)
  const { element, entryKey, entry } = source.inner
  if (element !== undefined) merge(target.element(), element)
  if (entryKey !== undefined) merge(target.entryKey(), entryKey)
  if (entry !== undefined) merge(target.entry('*'), entry)
}

/** Of names that are data, a few examples are enough. */
const dataNamesMax = 20

/** Lists each name in these objects once for each decision. What most needs a review comes first. */
export function listNames(objects: readonly FieldNode[]): NameGroup[] {
  const listedNames: ListedNames = { kept: new Set(), replaced: new Set() }
  const certainNames = objects.flatMap(node => listKeptNames(node, { isDoubtful: false }))
  const fieldGroups = createGroup('field', null, certainNames, listedNames)
  const doubtfulGroups = objects.flatMap(node => {
    const names = [...listKeptNames(node, { isDoubtful: true }), ...node.sharedMapKeys]
    return createGroup('doubtful', node.path, names, listedNames)
  })
  const unconfirmedGroups = objects.flatMap(node =>
    createGroup('unconfirmed', node.path, listReplacedNames(node, 'unconfirmed'), listedNames),
  )
  const dataGroups = objects.flatMap(node => createGroup('data', node.path, listReplacedNames(node, 'data'), listedNames))
  return [...doubtfulGroups, ...unconfirmedGroups, ...dataGroups, ...fieldGroups]
}

/** The names that are in a group already. */
type ListedNames = Readonly<Record<'kept' | 'replaced', Set<string>>>

/** Groups the names that are not listed yet, and adds them to `listed`. Returns no group if there are none. */
function createGroup(kind: NameGroup['kind'], object: string | null, names: readonly string[], listed: ListedNames): NameGroup[] {
  const isKept = kind !== 'data' && kind !== 'unconfirmed'
  const alreadyListed = isKept ? listed.kept : listed.replaced
  const newNames = [...new Set(names)].filter(name => !alreadyListed.has(name))
  if (newNames.length === 0) return []
  for (const name of newNames) alreadyListed.add(name)
  const shownNames = kind === 'data' ? newNames.slice(0, dataNamesMax) : newNames
  return [{ kind, isKept, object, names: shownNames, hasMore: shownNames.length < newNames.length }]
}

function listKeptNames(node: FieldNode, { isDoubtful }: { isDoubtful: boolean }): string[] {
  const keptMembers = listUnreviewed(node).filter(member => !node.replacedNames.has(member.name))
  return keptMembers.filter(member => member.isDoubtful === isDoubtful).map(member => member.name)
}

const listReplacedNames = ({ replacedNames }: FieldNode, reason: 'data' | 'unconfirmed'): string[] =>
  [...replacedNames.keys()].filter(name => replacedNames.get(name) === reason)
