// A domain is a set of fields in which equal values get equal pseudonyms (masked values). By default every field has its own,
// so that guessing the originals of one field, such as a counter, reveals nothing about another. Fields that hold the same
// identifiers are joined, and then share one domain.
// Example: `value.customerId` of the topic orders has the values of the key of the topic customers. Its own domain would be
// `orders:value.customerid`, but both fields get `customers:key`. A rule may also declare a domain by name, which gives `domain NAME`.
// A survey is the first pass over a topic, which collects statistics for each field (`node`). The kind of a domain is the type
// of its pseudonyms, such as 'id', 'phone' or 'date'.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { Masking, MaskingState, MaskRule } from '../../contract/masking.ts'
import type { PseudonymKind } from '../../contract/views/masking.ts'
import { findJoinedFields, findRepeatedFields, isIdField, isInKey, maskRepetitions, type FieldPair } from './field-joins.ts'
import type { Domain } from './pseudonyms/domain.ts'
import type { FieldNode } from './survey/field-node.ts'
import { normalizeName } from './survey/field-rules.ts'
import { choosePseudonymKind, findSignInName, findValidRange, hasBirthName, hasTimeName } from './survey/private-fields.ts'
import type { TopicSurvey } from './survey/survey.ts'

/** Maps the name of a field's own domain to that of its shared domain. A field that may be a primary key is mapped to itself. */
type Joins = ReadonlyMap<string, string>

/** Assigns each masked field its domain. */
export class Domains {
  readonly joins: Joins
  /** Fields with equal values that were not joined, because that may be a coincidence. */
  readonly doubtful: readonly FieldPair[]
  /** The names of the domains whose values are hexadecimal. */
  readonly hexDomains: ReadonlySet<string>
  readonly #byName = new Map<string, Domain>()
  readonly #shiftsTimes: boolean

  /** `earlier` is the state of an interrupted run, whose pseudonyms this run must match. */
  constructor(surveys: readonly TopicSurvey[], masking: Masking, earlier?: MaskingState) {
    this.#shiftsTimes = masking.times === 'shift'
    // Two fields repeat each other if they are equal within a record, such as the key and `value.id`. If one is masked, the other
    // would reveal it, so it is masked too.
    const repeatedPairs = surveys.flatMap(findRepeatedFields)
    maskRepetitions(repeatedPairs)

    const fields = surveys.flatMap(survey => survey.tree.listNodes()).filter(node => node.isMasked && node.stats.values > 0)
    // Other fields are joined because they have the same values across records or topics.
    const { joined, doubtful } = findJoinedFields(fields)
    const maskedRepeatedPairs = repeatedPairs.filter(([left, right]) => left.isMasked && right.isMasked)
    const foundJoins = mergeJoinedFields(fields, [...maskedRepeatedPairs, ...joined])
    this.doubtful = doubtful
    if (earlier !== undefined) this.joins = new Map(earlier.joins)
    else if (masking.version === 1) this.joins = joinByKind(fields, foundJoins, masking.rules)
    else this.joins = foundJoins

    const domains = [...groupByDomain(fields, this.joins)]
    const hexDomains = domains.filter(([, nodes]) => nodes.some(looksHexadecimal)).map(([name]) => name)
    this.hexDomains = new Set(earlier === undefined ? hexDomains : earlier.hexDomains)
    for (const [name, nodes] of domains) this.#byName.set(name, this.#createDomain(name, nodes))
  }

  get(node: FieldNode): Domain {
    if (node.domain !== undefined) return node.domain
    const name = findDomainName(node, this.joins)
    node.domain = this.#byName.get(name) ?? this.#createDomain(name, [node])
    this.#byName.set(name, node.domain)
    return node.domain
  }

  #createDomain(name: string, nodes: readonly FieldNode[]): Domain {
    const { kind, isKey, range } = describeDomain(name, nodes)
    const isJoinedOrUnique = this.joins.has(name)
    const isId = isJoinedOrUnique || nodes.some(node => isNamedExactlyByRule(node) || isIdField(node))
    const hasIdKind = kind === 'id' || kind === 'number' || kind === 'phone'
    return {
      name,
      kind,
      isDistinct: isKey || (isId && hasIdKind),
      rarelyRepeats: !isKey && hasMostlyUniqueValues(nodes),
      isBounded: nodes.some(node => node.stats.isBounded),
      isHex: this.hexDomains.has(name),
      range,
      // Times inside the records are only shifted together with the timestamps. Otherwise, comparing them would reveal the shift.
      eventTimes: this.#shiftsTimes ? chooseEventTimeDetection(nodes) : undefined,
    }
  }
}

/** Whether a rule names exactly this field, and not one that contains it. */
const isNamedExactlyByRule = ({ rule, path }: FieldNode): boolean =>
  rule !== undefined && normalizeName(rule.field) === normalizeName(path)

/** Whether more of the field's values suggest hexadecimal text than contradict it. */
const looksHexadecimal = ({ stats }: FieldNode): boolean => stats.hexHints > stats.hexVetoes

const mostlyUnique = { valuesMin: 1_000, distinctShareMin: 0.9 }

function hasMostlyUniqueValues(nodes: readonly FieldNode[]): boolean {
  const values = nodes.reduce((sum, node) => sum + node.stats.values, 0)
  return (
    values >= mostlyUnique.valuesMin && nodes.some(node => node.stats.distinct.count > mostlyUnique.distinctShareMin * values)
  )
}

/**
 * Decides which values of these fields count as event times, which are shifted instead of replaced: all times ('by name', as in
 * `createdAt`), times near the record's timestamp ('by value'), only those that a schema declares ('by schema'), or none, as for a date of birth.
 */
function chooseEventTimeDetection(nodes: readonly FieldNode[]): Domain['eventTimes'] {
  if (nodes.some(node => node.rule?.kind === 'date' || hasBirthName(node.path))) return undefined
  if (nodes.some(node => hasTimeName(node.path))) return 'by name'
  const isIdOrPrivate = nodes.some(node => isIdField(node) || hasPrivateName(node))
  return isIdOrPrivate ? 'by schema' : 'by value'
}

/** Whether the field's name is a sign of private data, as `email` is. */
const hasPrivateName = ({ path }: FieldNode): boolean => findSignInName(path) !== undefined

/** Names the domain of a field that is not joined. The secret key of a domain derives from its name, so names must never change. */
function nameOwnDomain(node: FieldNode): string {
  if (node.rule?.domain !== undefined) return `domain ${node.rule.domain}`
  const topic = node.rule?.isShared === true ? '*' : node.tree.topic
  // A Debezium change event has the same row in `before` and `after`, so both share their domains.
  const path = normalizeName(node.path).replace(/^value\.before\./, 'value.after.')
  // The keys of a map have the path of the map itself, so they need a suffix.
  return node.isEntryKey ? `${topic}:${path} keys` : `${topic}:${path}`
}

const isDeclaredDomain = (name: string): boolean => name.startsWith('domain ')
const isKeyDomain = (name: string): boolean => /^[^:]+:key/.test(name)

function findDomainName(node: FieldNode, joins: Joins): string {
  const ownName = nameOwnDomain(node)
  return joins.get(ownName) ?? ownName
}

const groupByDomain = (fields: readonly FieldNode[], joins: Joins): Map<string, FieldNode[]> =>
  groupedBy(fields, node => findDomainName(node, joins))

/** `range` limits the pseudonyms of a field such as a month to its valid values. */
function describeDomain(name: string, nodes: readonly FieldNode[]): Pick<Domain, 'kind' | 'range'> & { isKey: boolean } {
  // A declared domain may be a key in another run.
  const isKey = isDeclaredDomain(name) || isKeyDomain(name) || nodes.some(node => isInKey(node) || node.isEntryKey)
  const range = isKey ? undefined : findValidRange(nodes[0]?.path ?? '')
  return { kind: chooseDomainKind(nodes, isKey), isKey, range }
}

function chooseDomainKind(nodes: readonly FieldNode[], isKey: boolean): PseudonymKind {
  const [kind, ...otherKinds] = new Set(nodes.map(node => node.rule?.kind ?? choosePseudonymKind(node.path)))
  if (kind === undefined || otherKinds.length > 0) return 'id'
  // Different keys must stay different, so they get ids instead of invented words, which may collide.
  return isKey && kind !== 'date' ? 'id' : kind
}

/**
 * A rules file of version 1 can't declare domains. It promises that equal values of the same kind get equal pseudonyms in every run, so
 * all fields of a kind share one domain.
 */
function joinByKind(fields: readonly FieldNode[], foundJoins: Joins, rules: readonly MaskRule[]): Joins {
  const joins = new Map(foundJoins)
  for (const [name, nodes] of groupByDomain(fields, foundJoins)) {
    const { kind, range } = describeDomain(name, nodes)
    const hasRule = nodes.some(node => node.rule !== undefined)
    if (range !== undefined || !hasRule) continue
    const sharedName = nameSharedDomain(toSharedKind(kind, rules), rules)
    if (!joins.has(sharedName)) joins.set(sharedName, sharedName)
    for (const node of nodes) joins.set(nameOwnDomain(node), sharedName)
  }
  return joins
}

const isKeyRule = (rule: MaskRule): boolean => rule.field.startsWith('key')
const getRuleKind = (rule: MaskRule): PseudonymKind => rule.as ?? choosePseudonymKind(rule.field)

/** Keys are masked like ids, so their kinds count as 'id', except for dates. Without rules for keys, numbers and phone numbers do. */
function toSharedKind(kind: PseudonymKind, rules: readonly MaskRule[]): PseudonymKind {
  const keyRules = rules.filter(isKeyRule)
  const idKinds: readonly PseudonymKind[] = keyRules.length > 0 ? keyRules.map(getRuleKind) : ['number', 'phone']
  return kind !== 'date' && idKinds.includes(kind) ? 'id' : kind
}

/** Names the domain of a kind after the first rule of that kind. Rules for keys come first. */
function nameSharedDomain(sharedKind: PseudonymKind, rules: readonly MaskRule[]): string {
  const rulesWithoutRange = rules.filter(rule => findValidRange(rule.field) === undefined)
  const candidates = [...rules.filter(isKeyRule), ...rulesWithoutRange]
  const namingRule = candidates.find(rule => toSharedKind(getRuleKind(rule), rules) === sharedKind)
  return namingRule === undefined ? `kind ${sharedKind}` : `${namingRule.topic ?? '*'}:${normalizeName(namingRule.field)}`
}

const primaryKeyValuesMin = 20
/** For many values, the number of distinct ones is only an estimate, which may be a little too low. */
const estimatedDistinctShareMin = 0.95

/** A field whose values are all different may be a primary key, whatever it is called. */
function mayBePrimaryKey({ stats: { values, distinct } }: FieldNode): boolean {
  const distinctShareMin = distinct.isExact ? 1 : estimatedDistinctShareMin
  return values >= primaryKeyValuesMin && distinct.count >= values * distinctShareMin
}

/**
 * Returns a sort key; a shared domain gets the name with the lowest one. Declared domains come first and keys second, so that
 * other runs are likely to choose the same name.
 */
function toNamingOrder(name: string): string {
  if (isDeclaredDomain(name)) return `0${name}`
  return isKeyDomain(name) ? `1${name}` : `2${name}`
}

/** Merges the domains of each pair, with a union-find structure. */
function mergeJoinedFields(fields: readonly FieldNode[], pairs: readonly FieldPair[]): Joins {
  const parents = new Map<string, string>()
  const findRoot = (name: string): string => {
    const parent = parents.get(name) ?? name
    return parent === name ? name : findRoot(parent)
  }
  for (const name of fields.filter(mayBePrimaryKey).map(nameOwnDomain)) parents.set(name, name)
  for (const [leftField, rightField] of pairs) {
    const left = findRoot(nameOwnDomain(leftField))
    const right = findRoot(nameOwnDomain(rightField))
    const [root, absorbedRoot] = toNamingOrder(left) < toNamingOrder(right) ? [left, right] : [right, left]
    // Two declared domains stay apart.
    if (root === absorbedRoot || isDeclaredDomain(absorbedRoot)) continue
    parents.set(root, root)
    parents.set(absorbedRoot, root)
  }
  return new Map([...parents.keys()].map(name => [name, findRoot(name)]))
}
