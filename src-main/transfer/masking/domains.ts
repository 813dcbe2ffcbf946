// A domain is a set of fields in which equal values get equal pseudonyms. Every field has its own, so that guessing the originals of one
// field, such as a counter, reveals nothing about another. Only fields that are joined share one.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { Masking, MaskingState, MaskRule } from '../../contract/masking.ts'
import type { PseudonymKind } from '../../contract/views/masking.ts'
import { findJoinedFields, findRepeatedFields, isIdField, isInKey, maskRepetitions, type FieldPair } from './field-joins.ts'
import type { Domain } from './pseudonyms/domain.ts'
import type { FieldNode } from './survey/field-node.ts'
import { normalizeName } from './survey/field-rules.ts'
import { choosePseudonymKind, findSignInName, findValidRange, hasBirthName, hasTimeName } from './survey/private-fields.ts'
import type { TopicSurvey } from './survey/survey.ts'

/** For fields that are joined or unique: the name of the shared domain, by the name of their own. */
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
    const repeated = surveys.flatMap(findRepeatedFields)
    maskRepetitions(repeated)

    const fields = surveys.flatMap(survey => survey.tree.listNodes()).filter(node => node.isMasked && node.stats.values > 0)
    const { joined, doubtful } = findJoinedFields(fields)
    const maskedRepetitions = repeated.filter(([left, right]) => left.isMasked && right.isMasked)
    const foundJoins = mergeJoinedFields(fields, [...maskedRepetitions, ...joined])
    this.doubtful = doubtful
    if (earlier !== undefined) this.joins = new Map(earlier.joins)
    else if (masking.version === 1) this.joins = joinByKind(fields, foundJoins, masking.rules)
    else this.joins = foundJoins

    const domains = [...groupByDomain(fields, this.joins)]
    const hexDomains = domains.filter(([, nodes]) => nodes.some(looksHexadecimal)).map(([name]) => name)
    this.hexDomains = new Set(earlier === undefined ? hexDomains : earlier.hexDomains)
    for (const [name, nodes] of domains) this.#byName.set(name, this.#create(name, nodes))
  }

  get(node: FieldNode): Domain {
    if (node.domain !== undefined) return node.domain
    const name = findDomainName(node, this.joins)
    node.domain = this.#byName.get(name) ?? this.#create(name, [node])
    this.#byName.set(name, node.domain)
    return node.domain
  }

  #create(name: string, nodes: readonly FieldNode[]): Domain {
    const { kind, isKey, range } = describeDomain(name, nodes)
    const isId = this.joins.has(name) || nodes.some(node => hasOwnRule(node) || isIdField(node))
    const hasIdKind = kind === 'id' || kind === 'number' || kind === 'phone'
    return {
      name,
      kind,
      isDistinct: isKey || (isId && hasIdKind),
      rarelyRepeats: !isKey && hasMostlyUniqueValues(nodes),
      isBounded: nodes.some(node => node.stats.isBounded),
      isHex: this.hexDomains.has(name),
      range,
      // Timestamps that stay would give a shift away.
      eventTimes: this.#shiftsTimes ? chooseEventTimeDetection(nodes) : undefined,
    }
  }
}

/** Whether a rule names exactly this field, and not one that contains it. */
const hasOwnRule = ({ rule, path }: FieldNode): boolean => rule !== undefined && normalizeName(rule.field) === normalizeName(path)

const looksHexadecimal = ({ stats }: FieldNode): boolean => stats.hexHints > stats.hexVetoes

function hasMostlyUniqueValues(nodes: readonly FieldNode[]): boolean {
  const values = nodes.reduce((sum, node) => sum + node.stats.values, 0)
  return values >= 1_000 && nodes.some(node => node.stats.distinct.count > 0.9 * values)
}

function chooseEventTimeDetection(nodes: readonly FieldNode[]): Domain['eventTimes'] {
  if (nodes.some(node => node.rule?.kind === 'date' || hasBirthName(node.path))) return undefined
  if (nodes.some(node => hasTimeName(node.path))) return 'by name'
  const isIdOrPrivate = nodes.some(node => isIdField(node) || findSignInName(node.path) !== undefined)
  return isIdOrPrivate ? 'by schema' : 'by value'
}

/** Names the domain of a field that is not joined. The secret key of a domain derives from its name, so names must never change. */
function nameOwnDomain(node: FieldNode): string {
  if (node.rule?.domain !== undefined) return `domain ${node.rule.domain}`
  const topic = node.rule?.isShared === true ? '*' : node.tree.topic
  // A row of Debezium has the same domains before and after a change.
  const path = normalizeName(node.path).replace(/^value\.before\./, 'value.after.')
  return node.isEntryKey ? `${topic}:${path} keys` : `${topic}:${path}`
}

const isDeclaredDomain = (name: string): boolean => name.startsWith('domain ')
const isKeyDomain = (name: string): boolean => /^[^:]+:key/.test(name)

function findDomainName(node: FieldNode, joins: Joins): string {
  const own = nameOwnDomain(node)
  return joins.get(own) ?? own
}

const groupByDomain = (fields: readonly FieldNode[], joins: Joins): Map<string, FieldNode[]> =>
  groupedBy(fields, node => findDomainName(node, joins))

function describeDomain(name: string, nodes: readonly FieldNode[]): Pick<Domain, 'kind' | 'range'> & { isKey: boolean } {
  // A declared domain may be a key in another run.
  const isKey = isDeclaredDomain(name) || isKeyDomain(name) || nodes.some(node => isInKey(node) || node.isEntryKey)
  const range = isKey ? undefined : findValidRange(nodes[0]?.path ?? '')
  return { kind: chooseDomainKind(nodes, isKey), isKey, range }
}

function chooseDomainKind(nodes: readonly FieldNode[], isKey: boolean): PseudonymKind {
  const [kind, ...otherKinds] = new Set(nodes.map(node => node.rule?.kind ?? choosePseudonymKind(node.path)))
  if (kind === undefined || otherKinds.length > 0) return 'id'
  // Keys must not merge, so they never get invented words.
  return isKey && kind !== 'date' ? 'id' : kind
}

/**
 * A rules file of version 1 can't declare domains. It promises that equal values of the same kind get equal pseudonyms in every run, so
 * all fields of a kind share one domain. That domain is named after the first rule of the kind, and rules for keys come first.
 */
function joinByKind(fields: readonly FieldNode[], foundJoins: Joins, rules: readonly MaskRule[]): Joins {
  const getKind = (rule: MaskRule) => rule.as ?? choosePseudonymKind(rule.field)
  const keyRules = rules.filter(rule => rule.field.startsWith('key'))
  // Keys are masked like ids. Without keys, whose pseudonyms must fit a partition, numbers are masked like ids too.
  const idKinds: readonly PseudonymKind[] = keyRules.length > 0 ? keyRules.map(getKind) : ['number', 'phone']
  const toSharedKind = (kind: PseudonymKind) => (kind !== 'date' && idKinds.includes(kind) ? 'id' : kind)
  const namingRules = [...keyRules, ...rules.filter(rule => findValidRange(rule.field) === undefined)]
  const nameSharedDomain = (kind: PseudonymKind): string => {
    const first = namingRules.find(rule => toSharedKind(getKind(rule)) === kind)
    return first === undefined ? `kind ${kind}` : `${first.topic ?? '*'}:${normalizeName(first.field)}`
  }

  const joins = new Map(foundJoins)
  for (const [name, nodes] of groupByDomain(fields, foundJoins)) {
    const { kind, range } = describeDomain(name, nodes)
    if (range !== undefined || nodes.every(node => node.rule === undefined)) continue
    const shared = nameSharedDomain(toSharedKind(kind))
    if (!joins.has(shared)) joins.set(shared, shared)
    for (const node of nodes) joins.set(nameOwnDomain(node), shared)
  }
  return joins
}

/** A field whose values are all different may be a primary key, whatever it is called. */
function mayBePrimaryKey({ stats: { values, distinct } }: FieldNode): boolean {
  const distinctShareMin = distinct.isExact ? 1 : 0.95
  return values >= 20 && distinct.count >= values * distinctShareMin
}

/** A shared domain is named after a declared domain, or else a key, so that other runs are likely to choose the same name. */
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
    const [root, merged] = toNamingOrder(left) < toNamingOrder(right) ? [left, right] : [right, left]
    // Two declared domains stay apart.
    if (root === merged || isDeclaredDomain(merged)) continue
    parents.set(root, root)
    parents.set(merged, root)
  }
  return new Map([...parents.keys()].map(name => [name, findRoot(name)]))
}
