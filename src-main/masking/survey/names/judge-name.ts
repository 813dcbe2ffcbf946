// Judges whether one property name in JSON without a schema is a field name, or data: the key of a map. In `{"visits": {"ada": 3}}`,
// `visits` is a field name and `ada` is a map key. A `FieldNode` stands for one path, such as `value.visits`, in all records of a topic.
// Its *members* are the nodes of the properties found there, and `isMasked` says whether its values are masked. This file changes no node.
import type { FieldNode } from '../field-node.ts'
import { endsLikeField, isInEveryObject } from './map-detection.ts'
import { hasFieldEnding, isCommonName, isCompoundName, isQualifiedName, looksLikeData } from './name-forms.ts'

/** What is known about the object whose names are judged. */
export interface JudgedObject {
  readonly node: FieldNode
  /** The members that most records have. */
  readonly frequentMembers: ReadonlySet<FieldNode>
  /** Whether the object is nested, and all its values have the same type and structure. */
  readonly isMapLike: boolean
  /** The members whose names vary from record to record. */
  readonly likelyMapKeys: ReadonlySet<FieldNode>
  /** Whether masking is being resumed, and treated this object as a map before. */
  readonly wasMapInInterruptedRun: boolean
  /** The last words of the topic's evident field names, such as `id` for `customerId`. */
  readonly knownEndings: ReadonlySet<string>
  /** The field names in and around the object, concatenated. They only show which scripts, such as Cyrillic, field names use here. */
  readonly nearbyFieldNames: string
}

export interface NameVerdict {
  readonly kind: 'field name' | 'key of a known map' | 'guessed map key'
  /** The name may be that of a person, and is not frequent. */
  readonly isRarePersonalName: boolean
  /** The name looks like data, but is frequent. */
  readonly isKeptForFrequency: boolean
  /** The user should check the name if it is kept. */
  readonly needsReview: boolean
}

/** What speaks for and against a name being a field name. */
interface NameEvidence {
  /** Most records have it. */
  readonly isFrequent: boolean
  /** It ends in a word that field names end in, as `orderId` does. */
  readonly hasFamiliarEnding: boolean
  /** The names of its object vary from record to record, or it has the form of an id, a file name or the like. */
  readonly looksLikeMapKey: boolean
  /** It may be the name of a person, such as `Ada Lovelace`. */
  readonly isPersonal: boolean
  /** It is not in Latin script, although field names around it are. */
  readonly mixesScripts: boolean
}

export function judgeName(member: FieldNode, object: JudgedObject): NameVerdict {
  const evidence = collectEvidence(member, object)
  const hasSignOfData = evidence.looksLikeMapKey || evidence.isPersonal || evidence.mixesScripts
  const isKeptForFrequency = evidence.isFrequent && hasSignOfData
  return {
    kind: classifyName(object, evidence),
    isRarePersonalName: evidence.isPersonal && !evidence.isFrequent,
    isKeptForFrequency,
    needsReview: isKeptForFrequency || isDoubtfulFieldName(member, object, evidence),
  }
}

function collectEvidence(member: FieldNode, object: JudgedObject): NameEvidence {
  const { name } = member
  const hasFamiliarEnding = endsLikeField(name, object.knownEndings)
  // A compound name has a dot, a space or the like.
  const isUnfamiliarCompound = isCompoundName(name) && !hasFamiliarEnding
  return {
    isFrequent: object.frequentMembers.has(member),
    hasFamiliarEnding,
    looksLikeMapKey: object.likelyMapKeys.has(member) || looksLikeData(name) || isUnfamiliarCompound,
    isPersonal: looksPersonal(name, object),
    mixesScripts: findNonLatinScript(name) !== undefined && /[a-z]/i.test(object.nearbyFieldNames),
  }
}

function classifyName({ node, wasMapInInterruptedRun }: JudgedObject, evidence: NameEvidence): NameVerdict['kind'] {
  // A masking rule such as `value.visits.*` declares a map.
  if (node.isDeclaredMap()) return 'key of a known map'
  if (wasMapInInterruptedRun && !evidence.hasFamiliarEnding) return 'key of a known map'
  if (evidence.isFrequent) return 'field name'
  if (evidence.looksLikeMapKey) return 'guessed map key'
  // Looking personal is enough only in a masked object. In other objects, private values are still recognized by the words in their path,
  // and the path below a map key has `*` instead of the name.
  return evidence.isPersonal && node.isMasked ? 'guessed map key' : 'field name'
}

/** Whether the name is odd for a field, or nothing shows that it is one. */
function isDoubtfulFieldName(member: FieldNode, { node, isMapLike }: JudgedObject, evidence: NameEvidence): boolean {
  if (evidence.mixesScripts || isUnusualCompound(member.name)) return true
  if (isMapLike && !isCommonName(member.name)) return true
  const isRequired = node.stats.objects > 1 && isInEveryObject(member, node)
  return !evidence.hasFamiliarEnding && !isRequired
}

/** `Ada Lovelace` is an unusual compound name, whereas `http.method` has words that are typical of fields. */
const isUnusualCompound = (name: string): boolean => isCompoundName(name) && !isQualifiedName(name)

const cyrillicLetter = /\p{sc=Cyrillic}/u
const chineseOrJapaneseLetter = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}]/u
const anyNonLatinLetter = /(?![\p{sc=Latin}\p{sc=Common}])\p{L}/u
const nonLatinScripts = [cyrillicLetter, chineseOrJapaneseLetter, anyNonLatinLetter]

/** Returns the pattern for the script of a name. Undefined for Latin, which proves nothing because topics of any language use it. */
const findNonLatinScript = (name: string): RegExp | undefined => nonLatinScripts.find(script => script.test(name))

/** Whether a name may be that of a person. */
function looksPersonal(name: string, { node, nearbyFieldNames }: JudgedObject): boolean {
  // In `{"user": "ada", "visits": {"ada": 3}}`, keeping the name `ada` would reveal the masked value of `user`.
  if (node.tree.namesEqualToMaskedValues.has(name)) return true
  const script = findNonLatinScript(name)
  const differsInScriptFromFields = script !== undefined && nearbyFieldNames !== '' && !script.test(nearbyFieldNames)
  if (differsInScriptFromFields) return true
  // True for `Ada Lovelace`, but not for `Due Date`.
  return isUnusualCompound(name) && !hasFieldEnding(name)
}
