import type { Masking, MaskingState, MaskRule } from '../../contract/masking.ts'
import type { PseudonymKind } from '../../contract/views/masking.ts'
import { normalizeName, type FieldNode } from './survey/field-node.ts'
import type { SurveyedFieldStats } from './survey/field-stats.ts'
import { hasBirthName, hasIdName, hasTimeName, kindOfField, rangeOfField, signOfName } from './survey/private-fields.ts'
import type { Domain } from './pseudonyms/pseudonyms.ts'
import type { TopicSurvey } from './survey/survey.ts'

/*
 * Every field has its own domain, so that guessing the originals of one field, such as a counter, reveals nothing about another. Only
 * fields that are joined share one. Equal values prove a join unless they could be equal by chance, as customer numbers and PINs can.
 */

const isInKey = ({ path }: FieldNode): boolean => /^key(?:$|[.[])/.test(path)
const isIdentifier = (node: FieldNode): boolean => isInKey(node) || node.isEntryKey || hasIdName(node.path)
const isCommonplace = ({ commonplace, values }: SurveyedFieldStats): boolean => commonplace > values / 2
const lastName = ({ path }: FieldNode): string => normalizeName(path.replace(/\.\$\w+$/, '').replace(/^.*\./, ''))

/** The domain of a field that is not joined. A row of Debezium has the same domains before and after a change. */
function ownDomainName(node: FieldNode): string {
  if (node.rule?.domain !== undefined) return `domain ${node.rule.domain}`
  const path = normalizeName(node.path).replace(/^value\.before\./, 'value.after.')
  return `${node.rule?.isShared === true ? '*' : node.tree.topic}:${path}${node.isEntryKey ? ' keys' : ''}`
}

/** Assigns each masked field its domain. */
export class Domains {
  /** For fields that are joined or unique: the name of the shared domain, by the name of their own. */
  readonly joins: ReadonlyMap<string, string>
  /** Fields with equal values that were not joined, because that may be a coincidence. */
  readonly doubtful: readonly (readonly [FieldNode, FieldNode])[]
  /** The names of the domains whose values are hexadecimal. */
  readonly hexDomains: ReadonlySet<string>
  readonly #byName = new Map<string, Domain>()
  readonly #shiftsTimes: boolean

  /** `earlier` is the state of an interrupted run, whose pseudonyms this run must match. */
  constructor(surveys: readonly TopicSurvey[], masking: Masking, earlier?: MaskingState) {
    this.#shiftsTimes = masking.times === 'shift'
    const repeated = surveys.flatMap(findRepeatedFields)
    maskRepetitions(repeated)
    const fields = surveys.flatMap(it => [...it.tree.root.descendants()]).filter(it => it.isMasked && it.stats.values > 0)
    const { joined, doubtful } = compareFields(fields)
    this.doubtful = doubtful
    const found = nameJoins(fields, [...repeated.filter(pair => pair.every(it => it.isMasked)), ...joined])
    if (earlier !== undefined) this.joins = new Map(earlier.joins)
    else this.joins = masking.version === 1 ? joinByKind(fields, found, masking.rules) : found
    const domains = [...groupByDomain(fields, this.joins)]
    const hexDomains = domains.filter(([, nodes]) => isHexadecimal(nodes)).map(([name]) => name)
    this.hexDomains = new Set(earlier === undefined ? hexDomains : earlier.hexDomains)
    for (const [name, nodes] of domains) this.#byName.set(name, this.#create(name, nodes))
  }

  of(node: FieldNode): Domain {
    if (node.domain !== undefined) return node.domain
    const name = findDomainName(node, this.joins)
    node.domain = this.#byName.get(name) ?? this.#create(name, [node])
    this.#byName.set(name, node.domain)
    return node.domain
  }

  #create(name: string, nodes: readonly FieldNode[]): Domain {
    const { kind, isKey, range } = describeDomain(name, nodes)
    const isNamed = (it: FieldNode) => it.rule !== undefined && normalizeName(it.rule.field) === normalizeName(it.path)
    const isId = this.joins.has(name) || nodes.some(it => isNamed(it) || isIdentifier(it))
    const isDistinct = isKey || (isId && (kind === 'id' || kind === 'number' || kind === 'phone'))
    const values = nodes.reduce((sum, it) => sum + it.stats.values, 0)
    const rarelyRepeats = !isKey && values >= 1_000 && nodes.some(it => it.stats.distinct.count > 0.9 * values)
    return {
      name,
      kind,
      isDistinct,
      rarelyRepeats,
      isBounded: nodes.some(it => it.stats.isBounded),
      isHex: this.hexDomains.has(name),
      range,
      // Timestamps that stay would give a shift away.
      eventTimes: this.#shiftsTimes ? findEventTimes(nodes) : undefined,
    }
  }
}

const isHexadecimal = (nodes: readonly FieldNode[]): boolean => nodes.some(({ stats }) => stats.hexHints > stats.hexVetoes)

function findEventTimes(nodes: readonly FieldNode[]): Domain['eventTimes'] {
  if (nodes.some(it => it.rule?.kind === 'date' || hasBirthName(it.path))) return undefined
  if (nodes.some(it => hasTimeName(it.path))) return 'by name'
  return nodes.some(it => isIdentifier(it) || signOfName(it.path) !== undefined) ? 'by schema' : 'by value'
}

type Joins = ReadonlyMap<string, string>

function findDomainName(node: FieldNode, joins: Joins): string {
  const own = ownDomainName(node)
  return joins.get(own) ?? own
}

function groupByDomain(fields: readonly FieldNode[], joins: Joins): Map<string, FieldNode[]> {
  const members = new Map<string, FieldNode[]>()
  for (const node of fields) {
    const name = findDomainName(node, joins)
    members.set(name, [...(members.get(name) ?? []), node])
  }
  return members
}

function describeDomain(name: string, nodes: readonly FieldNode[]) {
  const kinds = new Set(nodes.map(it => it.rule?.kind ?? kindOfField(it.path)))
  // Keys must not merge, so they never get invented words. A declared domain may be a key in another run.
  const isKey = name.startsWith('domain ') || /^[^:]+:key/.test(name) || nodes.some(it => isInKey(it) || it.isEntryKey)
  const kind = kinds.size === 1 && !(isKey && !kinds.has('date')) ? [...kinds][0]! : 'id'
  return { kind, isKey, range: isKey ? undefined : rangeOfField(nodes[0]?.path ?? '') }
}

/**
 * A file of version 1 can't declare domains. It promises that equal values of the same kind get equal pseudonyms in every run, so all
 * fields of a kind share one domain. Its name depends only on the rules: it is the own domain of the first one, or of the first key.
 */
function joinByKind(fields: readonly FieldNode[], found: Joins, rules: readonly MaskRule[]): Joins {
  const getKind = (rule: MaskRule) => rule.as ?? kindOfField(rule.field)
  const keyRules = rules.filter(it => it.field.startsWith('key'))
  // Keys are masked like ids. Without keys, whose pseudonyms must fit a partition, numbers are masked like ids too.
  const idKinds: readonly PseudonymKind[] = keyRules.length > 0 ? keyRules.map(getKind) : ['number', 'phone']
  const toSharedKind = (kind: PseudonymKind) => (kind !== 'date' && idKinds.includes(kind) ? 'id' : kind)
  const candidates = [...keyRules, ...rules.filter(it => rangeOfField(it.field) === undefined)]
  const joins = new Map(found)
  for (const [name, nodes] of groupByDomain(fields, found)) {
    const { kind, range } = describeDomain(name, nodes)
    if (range !== undefined || nodes.every(it => it.rule === undefined)) continue
    const first = candidates.find(rule => toSharedKind(getKind(rule)) === toSharedKind(kind))
    const shared = first === undefined ? `kind ${toSharedKind(kind)}` : `${first.topic ?? '*'}:${normalizeName(first.field)}`
    if (!joins.has(shared)) joins.set(shared, shared)
    for (const node of nodes) joins.set(ownDomainName(node), shared)
  }
  return joins
}

type Pair = readonly [FieldNode, FieldNode]

/** Finds the fields that have the same value in nearly every record that has both, such as the key and an id. */
function findRepeatedFields({ equalCounts }: TopicSurvey): Pair[] {
  return [...equalCounts].flatMap(([node, counts]) =>
    [...counts].flatMap(([other, count]): Pair[] => {
      const isUsual = count >= 0.9 * Math.min(node.stats.records, other.stats.records)
      const isChance = isCommonplace(node.stats) && node.stats.distinct.count < 3 && !(isIdentifier(node) && isIdentifier(other))
      return isUsual && !isChance ? [[node, other]] : []
    }),
  )
}

/** A field that repeats a masked one would give it away, so it is masked too, unless a rule keeps it. */
function maskRepetitions(pairs: readonly Pair[]): void {
  // Each field is paired with the first one that has its value, so two rounds reach all of them.
  for (const [left, right] of [...pairs, ...pairs])
    for (const [node, other] of [[left, right] as const, [right, left] as const]) {
      if (node.isMasked || !other.isMasked) continue
      if (node.rule === undefined) node.isMasked = true
      else node.stats.warning = `it repeats ${other.path}`
    }
}

/** Comparing takes quadratic time, so fields beyond this many are joined only by rules. */
const comparedFieldsMax = 2_000

function compareFields(all: readonly FieldNode[]): { joined: Pair[]; doubtful: Pair[] } {
  const described = all.map(node => ({ node, isId: isIdentifier(node), isKey: isInKey(node), name: lastName(node) }))
  const fields = described.sort((a, b) => Number(b.isId) - Number(a.isId)).slice(0, comparedFieldsMax)
  const joined: Pair[] = []
  const doubtful: Pair[] = []
  for (const [index, left] of fields.entries())
    for (const right of fields.slice(index + 1)) {
      const pair = [left.node, right.node] as const
      const { stats: a } = left.node
      const { stats: b } = right.node
      const hasId = left.isId || right.isId
      const hasSameName = left.name === right.name && !/^(?:id|number|no|code|value|\*)$/.test(left.name)
      const isWeak = isCommonplace(a) && isCommonplace(b)
      if (isWeak && !hasId && !hasSameName) continue
      const { shared, share } = measureOverlap(a, b, hasId ? Infinity : 256)
      if (shared === 0) continue
      const isOtherTopic = left.node.tree !== right.node.tree
      const referencesKey = isOtherTopic && (left.isKey || right.isKey)
      const isJoined = isWeak
        ? hasSameName || (referencesKey && left.isId && right.isId) || (hasId && isBeyondChance(a, b, shared, share))
        : hasId || share >= 0.5
      if (isJoined) joined.push(pair)
      else if (share >= 0.9 && shared >= 5 && (referencesKey || (left.isId && right.isId))) doubtful.push(pair)
    }
  return { joined, doubtful }
}

/** `share` is the part of the smaller sample that is also in the larger one. */
function measureOverlap(
  left: SurveyedFieldStats,
  right: SurveyedFieldStats,
  probesMax: number,
): { shared: number; share: number } {
  const small = left.distinct.count <= right.distinct.count ? left : right
  const large = small === left ? right : left
  let probes = 0
  let shared = 0
  for (const hash of small.distinct.hashes) {
    if (hash >= large.distinct.limit) continue
    if (large.distinct.has(hash)) shared += 1
    if (++probes >= Math.min(probesMax, 20_000)) break
  }
  return { shared, share: shared / Math.max(1, probes) }
}

/** Whether far more numbers are shared than the density of the denser field explains. */
function isBeyondChance(left: SurveyedFieldStats, right: SurveyedFieldStats, shared: number, share: number): boolean {
  const density = Math.max(...[left, right].map(it => it.distinct.count / (it.highest - it.lowest + 1)))
  return share > 2 * density && shared * Math.log(share / density) > 14
}

/** Merges joined fields into domains. Each is named after a declared domain, or else a key, so that other runs are likely to agree. */
function nameJoins(fields: readonly FieldNode[], pairs: readonly Pair[]): Map<string, string> {
  const joins = new Map<string, string>()
  const rootOf = (name: string): string => {
    const parent = joins.get(name) ?? name
    return parent === name ? name : rootOf(parent)
  }
  const rank = (name: string) => `${name.startsWith('domain ') ? 0 : /^[^:]+:key/.test(name) ? 1 : 2}${name}`
  // A field whose values are all different may be a primary key, whatever it is called.
  for (const node of fields)
    if (node.stats.values >= 20 && node.stats.distinct.count >= node.stats.values * (node.stats.distinct.isExact ? 1 : 0.95))
      joins.set(ownDomainName(node), ownDomainName(node))
  for (const pair of pairs) {
    const [first = '', second = ''] = pair.map(it => rootOf(ownDomainName(it))).sort((a, b) => (rank(a) < rank(b) ? -1 : 1))
    // Two declared domains stay apart.
    if (first !== second && !second.startsWith('domain ')) joins.set(first, first).set(second, first)
  }
  return new Map([...joins.keys()].map(name => [name, rootOf(name)]))
}
