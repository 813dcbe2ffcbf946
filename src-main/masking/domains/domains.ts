// A domain is a set of fields in which equal values get equal pseudonyms (masked values). By default every field has its own,
// so that guessing the originals of one field, such as a counter, reveals nothing about another. Fields that hold the same
// identifiers are *joined*, and then share one domain. For example, `value.customerId` of orders joins the domain `customers:key`.
// The input is one *survey* per topic: a first pass over its records. A survey has a `FieldNode` for each field, with the field's path,
// statistics about its values (`stats`), and the user's masking rule for it, if there is one (`rule`).
import type { Masking, MaskingState, MaskRule } from '../../contract/masking.ts'
import type { PseudonymKind } from '../../contract/views/masking.ts'
import {
  findDomainName,
  groupByDomain,
  isDeclaredDomain,
  isKeyDomain,
  mergeJoinedFields,
  nameOwnDomain,
  type Joins,
} from './domain-names.ts'
import { findJoinedFields, findRepeatedFields, isIdField, isInKey, maskRepetitions, type FieldPair } from './field-joins.ts'
import { findNamedReferences } from './named-references.ts'
import type { Domain } from '../pseudonyms/domain.ts'
import type { FieldNode } from '../survey/field-node.ts'
import { normalizeName } from '../survey/field-rules.ts'
import {
  choosePseudonymKind,
  findPrivacySignInName,
  findValidRange,
  hasBirthName,
  hasTimeName,
} from '../survey/private-fields.ts'
import type { TopicSurvey } from '../survey/survey.ts'

/** Assigns each masked field its domain. */
export class Domains {
  /** Maps the name of a field's own domain to that of the domain which it shares. */
  readonly joins: Joins
  /** Fields with equal values that were not joined, because that may be a coincidence. */
  readonly possiblyJoined: readonly FieldPair[]
  /** The names of the domains whose values are hexadecimal. */
  readonly hexDomains: ReadonlySet<string>
  readonly #byName = new Map<string, Domain>()
  readonly #shiftsTimes: boolean

  /** `earlier` is the state of an interrupted run, whose pseudonyms this run must match. */
  constructor(surveys: readonly TopicSurvey[], masking: Masking, earlier?: MaskingState) {
    this.#shiftsTimes = masking.times === 'shift'
    const { fields, foundJoins, possiblyJoined } = findJoins(surveys, masking)
    this.possiblyJoined = possiblyJoined
    const hasVersion1RulesFile = masking.version === 1
    if (earlier !== undefined) this.joins = new Map(earlier.joins)
    else if (hasVersion1RulesFile) this.joins = joinByKind(fields, foundJoins, masking.rules)
    else this.joins = foundJoins

    const domains = [...groupByDomain(fields, this.joins)]
    const hexDomains = domains.filter(([, nodes]) => nodes.some(looksHexadecimal)).map(([name]) => name)
    this.hexDomains = new Set(earlier === undefined ? hexDomains : earlier.hexDomains)
    for (const [name, nodes] of domains) this.#byName.set(name, this.#createDomain(name, nodes))
  }

  /** Returns the field's domain, and caches it on the node. */
  get(node: FieldNode): Domain {
    if (node.domain !== undefined) return node.domain
    const name = findDomainName(node, this.joins)
    node.domain = this.#byName.get(name) ?? this.#createDomain(name, [node])
    this.#byName.set(name, node.domain)
    return node.domain
  }

  #createDomain(name: string, nodes: readonly FieldNode[]): Domain {
    const { kind, isKey, range } = describeDomain(name, nodes)
    return {
      name,
      kind,
      mustBeUnique: isKey || this.#holdsIds(name, nodes, kind),
      rarelyRepeats: !isKey && hasMostlyUniqueValues(nodes),
      hasSchemaLimits: nodes.some(node => node.stats.hasSchemaLimits),
      isHex: this.hexDomains.has(name),
      range,
      // With `times: 'shift'`, masking moves the records' timestamps into the past, and the times in their fields by the same amount.
      eventTimes: this.#shiftsTimes ? chooseEventTimeDetection(nodes) : undefined,
    }
  }

  /** Whether the values identify something, so that two of them must never get the same pseudonym. */
  #holdsIds(name: string, nodes: readonly FieldNode[], kind: PseudonymKind): boolean {
    const canIdentify = kind === 'id' || kind === 'number' || kind === 'phone'
    if (!canIdentify) return false
    // `joins` has an entry for each shared domain, and also for each field that may be a primary key.
    const isSharedOrPrimaryKey = this.joins.has(name)
    return isSharedOrPrimaryKey || nodes.some(node => isNamedExactlyByRule(node) || isIdField(node))
  }
}

interface FoundJoins {
  /** The masked fields that have values. */
  readonly fields: readonly FieldNode[]
  readonly foundJoins: Joins
  readonly possiblyJoined: readonly FieldPair[]
}

/** Finds the fields that must share a domain. Also marks a field as masked if it repeats a masked one, which it would reveal. */
function findJoins(surveys: readonly TopicSurvey[], { version }: Masking): FoundJoins {
  // Some fields are equal within a record, such as the key and `value.id`.
  const repeatedPairs = surveys.flatMap(findRepeatedFields)
  maskRepetitions(repeatedPairs)
  const maskedRepeatedPairs = repeatedPairs.filter(([left, right]) => left.isMasked && right.isMasked)

  // Others have the same values across records or topics.
  const fields = surveys.flatMap(survey => survey.tree.listNodes()).filter(node => node.isMasked && node.stats.values > 0)
  const { joined, possiblyJoined } = findJoinedFields(fields)

  // Rules files before version 4 must keep their pseudonyms.
  const references = version === undefined ? findNamedReferences(fields) : []
  const referringFields = new Set(references.map(([field]) => field))
  return {
    fields,
    foundJoins: mergeJoinedFields(fields, [...maskedRepeatedPairs, ...joined, ...references]),
    // A field whose name says what it refers to is equal to other ids only by chance.
    possiblyJoined: possiblyJoined.filter(pair => !pair.some(field => referringFields.has(field))),
  }
}

/** Whether one of the user's masking rules names exactly this field, and not one that contains it. */
const isNamedExactlyByRule = ({ rule, path }: FieldNode): boolean =>
  rule !== undefined && normalizeName(rule.field) === normalizeName(path)

/** Whether more of the field's values suggest hexadecimal text than contradict it. */
const looksHexadecimal = ({ stats }: FieldNode): boolean => stats.hexLikeValues > stats.nonHexValues

const mostlyUnique = { valuesMin: 1_000, distinctShareMin: 0.9 }

function hasMostlyUniqueValues(nodes: readonly FieldNode[]): boolean {
  const values = nodes.reduce((sum, node) => sum + node.stats.values, 0)
  return (
    values >= mostlyUnique.valuesMin && nodes.some(node => node.stats.distinct.count > mostlyUnique.distinctShareMin * values)
  )
}

/**
 * An event time says when something happened, and is shifted instead of being replaced by a pseudonym. Returns how event times are
 * recognized in these fields, or undefined if none of their values may be shifted.
 */
function chooseEventTimeDetection(nodes: readonly FieldNode[]): Domain['eventTimes'] {
  // A shift can be guessed, so it would not hide a date of birth.
  if (nodes.some(node => node.rule?.kind === 'date' || hasBirthName(node.path))) return undefined
  // Every time in a field such as `createdAt` is an event time.
  if (nodes.some(node => hasTimeName(node.path))) return 'by name'
  // An id or a private value may look like a recent time by chance, so only a schema's logical type counts there.
  if (nodes.some(node => isIdField(node) || hasPrivateName(node))) return 'by schema'
  // Anywhere else, a time near the record's timestamp is an event time.
  return 'by value'
}

/** Whether the field's name is a sign of private data, as `email` is. */
const hasPrivateName = ({ path }: FieldNode): boolean => findPrivacySignInName(path) !== undefined

/** `isKey`: the domain's values are used as record keys or map keys. `range` keeps pseudonyms valid, such as 1 to 12 for a month. */
function describeDomain(name: string, nodes: readonly FieldNode[]): Pick<Domain, 'kind' | 'range'> & { isKey: boolean } {
  // A rule can put its field into a domain with an explicit name. Another run may put a key into that domain, so it counts as a key.
  const isKey = isDeclaredDomain(name) || isKeyDomain(name) || nodes.some(node => isInKey(node) || node.isMapKey)
  const range = isKey ? undefined : findValidRange(nodes[0]?.path ?? '')
  return { kind: chooseDomainKind(nodes, isKey), isKey, range }
}

/** The kind is the type of the pseudonyms, such as 'phone' or 'date'. Fields that disagree get the neutral kind 'id'. */
function chooseDomainKind(nodes: readonly FieldNode[], isKey: boolean): PseudonymKind {
  const [kind, ...otherKinds] = new Set(nodes.map(node => node.rule?.kind ?? choosePseudonymKind(node.path)))
  if (kind === undefined || otherKinds.length > 0) return 'id'
  // Different keys must stay different, so they get ids instead of invented words, which may collide.
  return isKey && kind !== 'date' ? 'id' : kind
}

/**
 * The rest of this file is for rules files of version 1, which can't name domains. They promise that equal values of the same kind get
 * equal pseudonyms in every run. So all fields of a kind share one domain: for example, all fields that are masked as 'date'.
 */
function joinByKind(fields: readonly FieldNode[], foundJoins: Joins, rules: readonly MaskRule[]): Joins {
  const joins = new Map(foundJoins)
  for (const [name, nodes] of groupByDomain(fields, foundJoins)) {
    const { kind, range } = describeDomain(name, nodes)
    const hasRule = nodes.some(node => node.rule !== undefined)
    // Fields with a range, such as months, and fields that no rule masks keep their domains.
    if (range !== undefined || !hasRule) continue
    const sharedName = nameSharedDomain(toSharedKind(kind, rules), rules)
    // A shared domain has an entry too, which maps its name to itself.
    if (!joins.has(sharedName)) joins.set(sharedName, sharedName)
    for (const node of nodes) joins.set(nameOwnDomain(node), sharedName)
  }
  return joins
}

const isKeyRule = (rule: MaskRule): boolean => rule.field.startsWith('key')
const getRuleKind = (rule: MaskRule): PseudonymKind => rule.as ?? choosePseudonymKind(rule.field)

/**
 * Returns the kind whose domain the fields of `kind` use. That is `kind` itself, or 'id' if such a field may have to match a key, because
 * keys are masked as ids. Example: with the rule `key=phone`, all phone numbers use the domain of ids. Dates always keep their own.
 */
function toSharedKind(kind: PseudonymKind, rules: readonly MaskRule[]): PseudonymKind {
  const keyRules = rules.filter(isKeyRule)
  // Without a rule for a key, any number or phone number is assumed to be one.
  const keyKinds: readonly PseudonymKind[] = keyRules.length > 0 ? keyRules.map(getRuleKind) : ['number', 'phone']
  return kind !== 'date' && keyKinds.includes(kind) ? 'id' : kind
}

/** Names the domain of a kind after the first rule of that kind, as in `orders:key`. Rules for keys are preferred. */
function nameSharedDomain(sharedKind: PseudonymKind, rules: readonly MaskRule[]): string {
  const rulesWithoutRange = rules.filter(rule => findValidRange(rule.field) === undefined)
  const candidates = [...rules.filter(isKeyRule), ...rulesWithoutRange]
  const namingRule = candidates.find(rule => toSharedKind(getRuleKind(rule), rules) === sharedKind)
  return namingRule === undefined ? `kind ${sharedKind}` : `${namingRule.topic ?? '*'}:${normalizeName(namingRule.field)}`
}
