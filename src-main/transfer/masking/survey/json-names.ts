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

/*
 * Plain JSON doesn't tell field names from data, such as user names in a map, and no statistic can. A name that most records share is
 * taken to be a field name, and the others are judged by their form. This is only a proposal: users review it, and the names that they
 * confirm take its place.
 */

/** What an interrupted run had decided: the paths of the names that stay, or, in the later 0.2.0, only those of the maps. */
interface EarlierNames {
  readonly fields: ReadonlySet<string> | undefined
  readonly maps: ReadonlySet<string>
}

/** Decides which of the surveyed names stay. The others become map keys, and what was seen under them is merged. */
export function decideNames(root: FieldNode, earlier: EarlierNames | undefined): void {
  const words = new Set<string>()
  collectWords(root, words)
  decideObject(root, { words, earlier, fieldText: '' })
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

/** Collects the last words of the names that every object has. They identify fields elsewhere, such as the changed columns of a row. */
function collectWords(node: FieldNode, words: Set<string>): void {
  const varying = findVarying(node, words)
  for (const member of node.members.values()) {
    if (varying.has(member) || looksLikeData(member.name) || isCompoundName(member.name)) continue
    if (node.stats.objects > 1 && isInEveryObject(member, node)) words.add(findLastWord(member.name))
    collectWords(member, words)
  }
  for (const child of Object.values(node.inner)) collectWords(child, words)
}

const isKnownWord = (name: string, words: ReadonlySet<string>): boolean => isCommonName(name) || words.has(findLastWord(name))

/** Finds the names that take turns like the keys of a map: there are more of them than any one object has, and their values are alike. */
function findVarying(node: FieldNode, words: ReadonlySet<string>): Set<FieldNode> {
  const { stats, inner, isFull } = node
  const unknown = listUnreviewed(node).filter(({ name }) => isCompoundName(name) || !isKnownWord(name, words))
  if (isHugeMap(node)) return new Set(unknown)
  const optional = unknown.filter(member => !isInEveryObject(member, node))
  const outnumberMembers = optional.length > stats.membersMax
  const takeTurns = outnumberMembers && (isFull || areAlike(optional) || rarelyRecur(node, optional))
  // Beside map keys, an unknown name with the same kind of value looks like a map key too.
  const hasMapKeys = takeTurns || inner.entry !== undefined
  const values = [...node.members.values(), ...(inner.entry === undefined ? [] : [inner.entry])]
  if (hasMapKeys && areAlike(values)) return new Set(unknown)
  return new Set(takeTurns ? optional : [])
}

/** Objects with different required fields are not alike. That tells a map from a wrapper whose one name is the type of an event. */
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
  const unique = candidates.filter(member => member.stats.occurrences === 1)
  return unique.length > members.length / 2 && !members.some(member => isInEveryObject(member, node))
}

/** The last pattern matches all remaining scripts except Latin, in which topics of any language have field names. */
const scripts = [/\p{sc=Cyrillic}/u, /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}]/u, /(?![\p{sc=Latin}\p{sc=Common}])\p{L}/u]

interface NameContext {
  /** The last words of the names that every object has. */
  readonly words: ReadonlySet<string>
  readonly earlier: EarlierNames | undefined
  /** The field names in and around the object, joined. A rarer name in another script than these is data. */
  readonly fieldText: string
}

function decideObject(node: FieldNode, outer: NameContext): void {
  const unreviewed = listUnreviewed(node)
  const shared = new Set(unreviewed.filter(member => isShared(member.name, member.stats.occurrences, node)))
  const required = mayBeMap(node) ? [] : unreviewed.filter(member => isInEveryObject(member, node))
  const ownName = isNested(node) ? node.name : ''
  const fieldNames = [...required, ...shared].map(member => member.name)
  const context = { ...outer, fieldText: outer.fieldText + ownName + fieldNames.join('') }
  keepSharedMapKeys(node, context)
  decideMembers(node, shared, context)
  // From here on, the second pass counts the names that it writes.
  node.stats.occurrences = 0
  node.firstMember = undefined
  node.nextMember = undefined
  for (const child of node.listChildren()) decideObject(child, context)
}

/** False for the key, the value and the headers themselves. */
const isNested = (node: FieldNode): boolean => node.path.includes('.')

const mayBeMap = (node: FieldNode): boolean => isNested(node) && areAlike([...node.members.values()])

const needsConfirmation = (node: FieldNode): boolean => node.isMasked && node.tree.confirmedNames !== undefined

/** A name such as `200` or `404` was surveyed as a map key, but stays if most records have it. */
function keepSharedMapKeys(node: FieldNode, { earlier }: NameContext): void {
  if (!node.isMasked && node.tree.masks !== 'private fields') return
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
  readonly isKnown: boolean
  /** A rule or an interrupted run says that its object is a map. */
  readonly isInKnownMap: boolean
  readonly looksLikeMapKey: boolean
  readonly isPersonal: boolean
  /** It is not in Latin script, although field names around it are. */
  readonly mixesScripts: boolean
}

function decideMembers(node: FieldNode, shared: ReadonlySet<FieldNode>, { words, earlier, fieldText }: NameContext): void {
  // Both must be found before any member is moved.
  const isMapLike = mayBeMap(node)
  const varying = findVarying(node, words)
  for (const member of listUnreviewed(node)) {
    const { name } = member
    if (node.isNamedByRule(name)) continue
    const isKnown = isKnownWord(name, words)
    const evidence: NameEvidence = {
      isShared: shared.has(member),
      isKnown,
      isInKnownMap: node.isDeclaredMap() || (earlier?.maps.has(node.path) === true && !isKnown),
      looksLikeMapKey: varying.has(member) || looksLikeData(name) || (isCompoundName(name) && !isKnown),
      isPersonal: looksPersonal(name, node, fieldText),
      mixesScripts: findScript(name) !== undefined && /[a-z]/i.test(fieldText),
    }
    member.staysAsShared = evidence.isShared && (evidence.looksLikeMapKey || evidence.isPersonal || evidence.mixesScripts)
    member.isDoubtful = needsReview(member, node, evidence, isMapLike)
    keepOrReplaceName(member, node, evidence, earlier)
  }
}

function needsReview(member: FieldNode, node: FieldNode, { isKnown, mixesScripts }: NameEvidence, isMapLike: boolean): boolean {
  if (member.staysAsShared || mixesScripts || isUnqualified(member.name)) return true
  if (isMapLike && !isCommonName(member.name)) return true
  const isRequired = node.stats.objects > 1 && isInEveryObject(member, node)
  return !isKnown && !isRequired
}

function isDataName(node: FieldNode, evidence: NameEvidence): boolean {
  if (evidence.isInKnownMap) return true
  if (evidence.isShared) return false
  return evidence.looksLikeMapKey || (evidence.isPersonal && node.isMasked)
}

function keepOrReplaceName(member: FieldNode, node: FieldNode, evidence: NameEvidence, earlier: EarlierNames | undefined): void {
  const { name } = member
  // In an object that is not masked, the name is only listed: as a map key, it could no longer show its value to be private.
  if (evidence.isPersonal && !evidence.isShared && !node.isMasked) node.replacedNames.set(name, 'data')

  const isData = isDataName(node, evidence)
  const isGuessedData = isData && !evidence.isInKnownMap
  if (isGuessedData && node.isMasked && countRecords(name, node) >= recurringRecordsMin) node.tree.recurringNames.add(name)

  const isField = earlier?.fields?.has(member.path) ?? !isData
  if (!isField || needsConfirmation(node)) moveToEntries(node, member, isData ? 'data' : 'unconfirmed')
}

const findScript = (name: string): RegExp | undefined => scripts.find(script => script.test(name))

const isUnqualified = (name: string): boolean => isCompoundName(name) && !isQualifiedName(name)

function looksPersonal(name: string, node: FieldNode, fieldText: string): boolean {
  if (node.tree.repeatedNames.has(name)) return true
  const script = findScript(name)
  const isInForeignScript = script !== undefined && fieldText !== '' && !script.test(fieldText)
  return isInForeignScript || (isUnqualified(name) && !hasFieldEnding(name))
}

/** Turns a member into a map key and its entry. */
function moveToEntries(node: FieldNode, member: FieldNode, reason: 'data' | 'unconfirmed'): void {
  const { name } = member
  node.members.delete(name)
  node.replacedNames.set(name, reason)
  const { stats } = node.entryKey()
  // Joins depend only on the selected records.
  if (!member.isOnlyInSample) {
    stats.addValue(name, 'text')
    stats.addExample(name)
    stats.judge(name)
  }
  merge(node.entry(name), member)
}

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
  const listed: ListedNames = { kept: new Set(), replaced: new Set() }
  const certainNames = objects.flatMap(node => listKeptNames(node, { isDoubtful: false }))
  const fields = createGroup('field', null, certainNames, listed)
  const doubtful = objects.flatMap(node => {
    const names = [...listKeptNames(node, { isDoubtful: true }), ...node.sharedMapKeys]
    return createGroup('doubtful', node.path, names, listed)
  })
  const unconfirmed = objects.flatMap(node =>
    createGroup('unconfirmed', node.path, listReplacedNames(node, 'unconfirmed'), listed),
  )
  const data = objects.flatMap(node => createGroup('data', node.path, listReplacedNames(node, 'data'), listed))
  return [...doubtful, ...unconfirmed, ...data, ...fields]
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
  const shown = kind === 'data' ? newNames.slice(0, dataNamesMax) : newNames
  return [{ kind, isKept, object, names: shown, hasMore: shown.length < newNames.length }]
}

function listKeptNames(node: FieldNode, { isDoubtful }: { isDoubtful: boolean }): string[] {
  const kept = listUnreviewed(node).filter(member => !node.replacedNames.has(member.name))
  return kept.filter(member => member.isDoubtful === isDoubtful).map(member => member.name)
}

const listReplacedNames = ({ replacedNames }: FieldNode, reason: 'data' | 'unconfirmed'): string[] =>
  [...replacedNames.keys()].filter(name => replacedNames.get(name) === reason)
