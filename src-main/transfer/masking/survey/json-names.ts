import type { NameGroup } from '../../../contract/views/masking.ts'
import type { FieldNode } from './field-node.ts'
import {
  findLastWord,
  hasFieldEnding,
  isCommonName,
  isCompoundName,
  isPrivateName,
  isQualifiedName,
  looksLikeData,
} from './private-fields.ts'

/*
 * Plain JSON doesn't tell field names from data, such as user names in a map, and no statistic can. A name that most records share is
 * taken to be a field name, and the others are judged by their form. This is only a proposal: users review it, and the names that they
 * confirm take its place.
 */

/** What an interrupted run had decided: the paths of the names that stay, or, in release 6bd4add3, only those of the maps. */
interface EarlierNames {
  readonly fields: ReadonlySet<string> | undefined
  readonly maps: ReadonlySet<string>
}

/** Decides which of the surveyed names stay. The others become map keys, and what was seen under them is merged. */
export function decideNames(root: FieldNode, earlier: EarlierNames | undefined): void {
  const words = new Set<string>()
  collectWords(root, words)
  decide(root, { words, earlier, fieldText: '' })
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

/** The last words of the names that every object has. They identify fields elsewhere, such as the changed columns of a row. */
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
  const takeTurns = optional.length > stats.membersMax && (isFull || areAlike(optional) || rarelyRecur(node, optional))
  // Beside keys, an unknown name with the same kind of value looks like a key too.
  const values = [...node.members.values(), ...(inner.entry === undefined ? [] : [inner.entry])]
  if ((takeTurns || inner.entry !== undefined) && areAlike(values)) return new Set(unknown)
  return new Set(takeTurns ? optional : [])
}

/** Objects with different required fields are not alike. That tells a map from a wrapper whose one name is the type of an event. */
function areAlike(members: readonly FieldNode[]): boolean {
  const types = members.map(member => member.stats.jsonType).filter(type => type !== 0)
  const requiredNames = members
    .map(member => member.inner.element ?? member)
    .filter(value => value.stats.objects > 1)
    .map(value => [...value.members.values()].filter(it => isInEveryObject(it, value)).map(it => it.name))
  return new Set(types).size <= 1 && new Set(requiredNames.map(names => names.sort().join())).size <= 1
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

function decide(node: FieldNode, outer: NameContext): void {
  const shared = new Set(listUnreviewed(node).filter(member => isShared(member.name, member.stats.occurrences, node)))
  const required = mayBeMap(node) ? [] : listUnreviewed(node).filter(member => isInEveryObject(member, node))
  const ownName = node.path.includes('.') ? node.name : ''
  const context = { ...outer, fieldText: [outer.fieldText, ownName, ...[...required, ...shared].map(it => it.name)].join('') }
  keepSharedMapKeys(node, context)
  decideMembers(node, shared, context)
  // From here on, the second pass counts the names that it writes.
  node.stats.occurrences = 0
  node.firstMember = node.nextMember = undefined
  for (const child of [...node.members.values(), ...Object.values(node.inner)]) decide(child, context)
}

const mayBeMap = (node: FieldNode): boolean => node.path.includes('.') && areAlike([...node.members.values()])

const needsConfirmation = (node: FieldNode): boolean => node.isMasked && node.tree.confirmedNames !== undefined

function keepSharedMapKeys(node: FieldNode, { earlier }: NameContext): void {
  if (!node.isMasked && node.tree.masks !== 'private fields') return
  for (const [name, count] of node.mapKeyCounts) {
    const isField = isShared(name, count, node) && !node.isDeclaredMap() && earlier?.maps.has(node.path) !== true
    if (!(earlier?.fields?.has(`${node.path}.${name}`) ?? isField)) continue
    if (needsConfirmation(node)) node.replacedNames.set(name, 'unconfirmed')
    else {
      node.sharedMapKeys.add(name)
      node.replacedNames.delete(name)
    }
  }
}

function decideMembers(node: FieldNode, shared: ReadonlySet<FieldNode>, context: NameContext): void {
  const { words, earlier, fieldText } = context
  const isMapLike = mayBeMap(node)
  const varying = findVarying(node, words)
  for (const member of listUnreviewed(node)) {
    const { name } = member
    if (node.isNamedByRule(name)) continue
    const isKnown = isKnownWord(name, words)
    const isInMap = node.isDeclaredMap() || (earlier?.maps.has(node.path) === true && !isKnown)
    const looksLikeKey = varying.has(member) || looksLikeData(name) || (isCompoundName(name) && !isKnown)
    const isPersonal = looksPersonal(name, node, fieldText)
    // In an object that is not masked, the name is only listed: as a map key, it could no longer show its value to be private.
    if (isPersonal && !node.isMasked && !shared.has(member)) node.replacedNames.set(name, 'data')
    const isData = isInMap || (!shared.has(member) && (looksLikeKey || (isPersonal && node.isMasked)))
    const stays = !needsConfirmation(node) && (earlier?.fields?.has(member.path) ?? !isData)
    const mixesScripts = findScript(name) !== undefined && /[a-z]/i.test(fieldText)
    const isRegular = isKnown || (node.stats.objects > 1 && isInEveryObject(member, node))
    member.staysAsShared = shared.has(member) && (looksLikeKey || isPersonal || mixesScripts)
    member.isDoubtful =
      member.staysAsShared || isUnqualified(name) || mixesScripts || !isRegular || (isMapLike && !isCommonName(name))
    if (isData && node.isMasked && !isInMap && countRecords(name, node) >= recurringRecordsMin) node.tree.recurringNames.add(name)
    if (!stays) moveToEntries(node, member, isData ? 'data' : 'unconfirmed')
  }
}

const findScript = (name: string): RegExp | undefined => scripts.find(script => script.test(name))

const isUnqualified = (name: string): boolean => isCompoundName(name) && !isQualifiedName(name)

function looksPersonal(name: string, node: FieldNode, fieldText: string): boolean {
  const isForeign = fieldText !== '' && findScript(name)?.test(fieldText) === false
  return node.tree.repeatedNames.has(name) || isForeign || (isUnqualified(name) && !hasFieldEnding(name))
}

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
  const listed = { kept: new Set<string>(), replaced: new Set<string>() }
  const createGroup = (kind: NameGroup['kind'], object: string | null, all: readonly string[]): NameGroup[] => {
    const isKept = kind !== 'data' && kind !== 'unconfirmed'
    const seen = isKept ? listed.kept : listed.replaced
    const names = all.filter(name => !seen.has(name) && seen.add(name))
    const shown = kind === 'data' ? names.slice(0, dataNamesMax) : names
    return names.length === 0 ? [] : [{ kind, isKept, object, names: shown, hasMore: shown.length < names.length }]
  }
  const findKept = (node: FieldNode) => listUnreviewed(node).filter(it => !node.replacedNames.has(it.name))
  const listKept = (node: FieldNode, isDoubtful: boolean) =>
    findKept(node).flatMap(it => (it.isDoubtful === isDoubtful ? [it.name] : []))
  const listReplaced = ({ path, replacedNames }: FieldNode, kind: 'data' | 'unconfirmed') => {
    const names = [...replacedNames.keys()].filter(name => replacedNames.get(name) === kind)
    return createGroup(kind, path, names)
  }
  const fieldNames = objects.flatMap(node => listKept(node, false))
  const fields = createGroup('field', null, fieldNames)
  const doubtful = objects.flatMap(node => createGroup('doubtful', node.path, [...listKept(node, true), ...node.sharedMapKeys]))
  const replaced = (['unconfirmed', 'data'] as const).flatMap(kind => objects.flatMap(node => listReplaced(node, kind)))
  return [...doubtful, ...replaced, ...fields]
}
