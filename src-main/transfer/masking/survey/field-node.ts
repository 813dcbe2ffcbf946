// The tree of a topic's fields. Masking walks the records twice: the survey builds the tree, and the second pass masks the values.
// For `{"items": [7], "visits": {"ada": 3}}`, the node `value` has the members `value.items` and `value.visits`. One node stands for
// all elements of the array (`value.items[]`), one for all values of the map (`value.visits.*`), and one for all its keys.
// Plain JSON, which has no schema, doesn't say whether a property name is a field name or a map key, which is masked as data.
// Unless a schema, a rule or the user has reviewed a name, `decideNames` guesses that after the survey.
import { detachString } from '../detach-string.ts'
import type { Splices } from '../formats/splices.ts'
import type { Domain, LeafType } from '../pseudonyms/domain.ts'
import type { DomainPseudonyms } from '../pseudonyms/pseudonyms.ts'
import { Unmaskable } from '../unmaskable.ts'
import { advanceRule, normalizeName, startMatching, type FieldRule, type PendingRule } from './field-rules.ts'
import { SurveyedFieldStats } from './field-stats.ts'
import { isClearlyData } from './name-forms.ts'
import { findPrivacySignInName } from './private-fields.ts'

/** What a JSON Schema demands of a value. */
export interface Constraint {
  accepts(text: string): boolean
  /** Generates a value from pseudorandom bytes. It may not be acceptable. */
  generate(random: Buffer): string | undefined
}

export type AsciiType = Extract<LeafType, 'text' | 'number'>

/** One pass over records. The walker of each format reports every value to it, and writes back what it returns. */
export interface FieldVisitor {
  /** Returns the replacement, or undefined to keep the value. May throw Unmaskable. */
  visitValue(node: FieldNode, text: string, type: LeafType, constraint?: Constraint): string | undefined
  /**
   * Returns true to replace the value by `first`, the first of its possible values. With so few values, the original of any other
   * pseudonym could be guessed.
   */
  visitEnumOrBoolean(node: FieldNode, text: string, first: string): boolean
  /**
   * The fast path for a value in ASCII without quotes, backslashes and controls. Returns true if it has done all that `visitValue` would do,
   * without decoding the value, and has put any replacement into `splices`.
   */
  visitAscii?(node: FieldNode, bytes: Buffer, from: number, to: number, type: AsciiType, splices: Splices): boolean
  /** Called for bytes that stay unchanged because they cannot be decoded. */
  visitOpaque(node: FieldNode, bytes: Uint8Array): void
  /** Called for a header that stays unchanged because it names the record's schema. */
  noteSchemaHeader?(node: FieldNode): void
  /** Called for a Protobuf field that is removed because its schema doesn't describe it. */
  noteRemovedField?(): void
  /** Called for a value that is masked as text, although it may have a structure. */
  notePlainText?(): void
}

/** What is masked where no rule applies. */
type DefaultMasking = 'everything' | 'private fields' | 'nothing'

/** Once a tree or an object reaches one of these limits, further names are treated as map keys. */
const nodesMax = 100_000
/** The fields of schemas are added only up to this many nodes, because reused types multiply. */
export const declaredNodesMax = 10_000
const membersMax = 5_000
const jsonMembersMax = 2_000
/** The sizes of a node's `mapKeyCounts` and `replacedNames` are limited to these. */
const countedMapKeysMax = 200
const replacedNamesMax = 100
const nameCharsMax = 200

/** The number of records that have a name, at any position. */
export class NameCount {
  records = 0
  #lastRecord = -1

  /** Counts the record with this number, unless it was counted last. */
  countRecord(record: number): void {
    if (record !== this.#lastRecord) this.records += 1
    this.#lastRecord = record
  }
}

/** The fields of one topic. It grows as records are walked. */
export class FieldTree {
  readonly topic: string
  readonly masks: DefaultMasking
  readonly root: FieldNode
  /** The visitor of the current walk, which `visit` sets. */
  visitor!: FieldVisitor
  /** In masked objects of plain JSON, only these names stay. Undefined if nobody has reviewed the names. */
  readonly confirmedNames: ReadonlySet<string> | undefined
  /** While true, names in JSON are only counted. `decideNames` then decides which of them are map keys. */
  isSurveying = true
  /** True while the survey reads extra records of the topic, which only help to classify names and values, and are not written. */
  isSampling = false
  /** The walkers add to this set. It is undefined for the records whose names are not compared with their values. */
  unreviewedNamesInRecord: Set<string> | undefined
  /** Such a name would give away a masked value of its own record. */
  readonly namesEqualToMaskedValues = new Set<string>()
  /** The names that are replaced although many records have them, as with the fields of one of several event types. */
  readonly recurringNames = new Set<string>()
  /** The number of records that were surveyed, including the current one. */
  surveyedRecords = 0
  readonly nameCounts = new Map<string, NameCount>()
  nodeCount = 0

  constructor(topic: string, rules: readonly FieldRule[], masks: DefaultMasking, confirmedNames?: ReadonlySet<string>) {
    this.topic = topic
    this.masks = masks
    this.confirmedNames = confirmedNames
    const pendingRules = rules.flatMap(startMatching)
    this.root = new FieldNode(this, '', pendingRules, undefined)
  }

  listNodes(): FieldNode[] {
    return [...this.root.descendants()]
  }

  /** Undefined if too many names are counted already. */
  findNameCount(name: string): NameCount | undefined {
    if (!this.nameCounts.has(name) && this.nameCounts.size < nodesMax) this.nameCounts.set(detachString(name), new NameCount())
    return this.nameCounts.get(name)
  }

  /** Runs `walk` with a visitor. Walks may be nested. */
  visit<T>(visitor: FieldVisitor, walk: (root: FieldNode) => T): T {
    const outer = this.visitor
    this.visitor = visitor
    try {
      return walk(this.root)
    } finally {
      this.visitor = outer
    }
  }
}

/** The counts of one field in the records that were written. */
export interface FieldTally {
  masked: number
  kept: number
  /** The statistics of the kept values, which show whether they look private. */
  readonly stats: SurveyedFieldStats
  /** Set if every value of the field gets the pseudonym of its domain. */
  readonly pseudonyms: DomainPseudonyms | undefined
}

const noName = new Uint8Array()

/** A position in the keys, values or headers of a topic. */
export class FieldNode {
  readonly tree: FieldTree
  /** As a rule names it: `value.items[].note`, or `value.visits.*` for the values of a map. */
  readonly path: string
  /** The innermost rule for this field or one that contains it. */
  readonly rule: FieldRule | undefined
  /** Whether a rule masks a field inside of this one. */
  readonly hasMaskRuleInside: boolean
  readonly members = new Map<string, FieldNode>()
  readonly stats = new SurveyedFieldStats()
  isMasked: boolean
  /** The name of a member. It is empty for other kinds of nodes. */
  name = ''
  /** The name as a JSON string in UTF-8, to compare with the bytes of a record. */
  quotedName: Uint8Array = noName
  /** False for a name in plain JSON that no rule mentions and nobody has confirmed. It may be data. */
  isReviewed = true
  /** Counts the records that have this member's name. It is set only for an unreviewed name. */
  nameCount: NameCount | undefined
  /** True for an unreviewed name that is kept, although nothing shows that it is a field name. */
  isDoubtful = false
  /** True for an unreviewed name that looks like data, and is kept only because most records have it. */
  isKeptForFrequency = false
  /** True if the field occurred only in the extra records; see `FieldTree.isSampling`. */
  isOnlyInSample: boolean
  hasUntrackedNames = false
  /** Some of the names in this JSON object that count as map keys, with the reason. */
  readonly replacedNames = new Map<string, 'data' | 'unconfirmed'>()
  /** How many of these JSON objects had each of the first map keys. Numbers and the like get no member, because most are ids. */
  readonly mapKeyCounts = new Map<string, number>()
  /** The map keys that stay because most objects have them, as with status codes. Their values still share one node. */
  readonly keptMapKeys = new Set<string>()
  /** Lets the JSON walker predict the next name: the member that came first in this object last time, and the one after this member. */
  firstMember: FieldNode | undefined
  nextMember: FieldNode | undefined
  /** What the second pass has written. */
  tally: FieldTally | undefined
  /** True for the node of a map's keys, which has the same path as the map itself. */
  isMapKey = false
  /** The group of fields with which this one shares its pseudonyms. It is assigned when the first value is masked. */
  domain: Domain | undefined
  /** The children that have no name of their own: array elements, map keys and values, and the payload of Connect's envelope. */
  readonly inner: Partial<Record<'element' | 'mapKey' | 'mapValue' | 'payload', FieldNode>> = {}
  /** The rules whose paths have matched so far, and continue inside this field: `value.user.email` is pending at `value.user`. */
  readonly #pendingRules: readonly PendingRule[]

  constructor(tree: FieldTree, path: string, pendingRules: readonly PendingRule[], rule: FieldRule | undefined) {
    this.tree = tree
    this.path = path
    this.rule = rule
    this.#pendingRules = pendingRules
    this.hasMaskRuleInside = pendingRules.some(({ rule }) => !rule.isKept)
    this.isMasked = rule === undefined ? isMaskedByDefault(tree.masks, path) : !rule.isKept
    this.isOnlyInSample = tree.isSampling
    tree.nodeCount += 1
  }

  /** Whether bytes that cannot be decoded here may hold something that has to be masked. */
  get mayNeedMasking(): boolean {
    return this.isMasked || this.hasMaskRuleInside || (this.tree.masks === 'private fields' && this.rule === undefined)
  }

  /** Whether a rule masks only fields inside of this one, so that a value without fields cannot be masked. */
  get masksOnlyInnerFields(): boolean {
    return this.hasMaskRuleInside && !this.isMasked
  }

  /** Returns the member for a name that a schema declares, or that is known not to be data. Creates it, and marks it as reviewed. */
  member(name: string): FieldNode {
    const existingMember = this.members.get(name)
    if (existingMember !== undefined) {
      existingMember.isReviewed = true
      return existingMember
    }
    return this.#hasRoom(name, membersMax) ? this.#addMember(name, { isReviewed: true }) : this.#getMapValueNode()
  }

  /**
   * Returns the member for a name in plain JSON, or undefined if the name is a map key. An unreviewed name gets a new member only
   * during the survey, or if a rule matches it.
   */
  memberUnlessMapKey(name: string): FieldNode | undefined {
    const existingMember = this.members.get(name)
    if (existingMember !== undefined) return existingMember
    const isReviewed = this.#isNameReviewed(name)
    if (this.isNamedByRule(name)) return this.#addMember(name, { isReviewed })
    if (isReviewed && this.#hasRoom(name, membersMax)) return this.#addMember(name, { isReviewed: true })
    if (!this.tree.isSurveying) return undefined
    if (!isClearlyData(name) && this.#hasRoom(name, jsonMembersMax)) return this.#addMember(name, { isReviewed: false })
    this.#surveyMapKey(name)
    return undefined
  }

  #surveyMapKey(name: string): void {
    this.hasUntrackedNames ||= this.members.size >= jsonMembersMax
    if (name.length <= nameCharsMax) this.countMapKey(name, 1)
    if (this.mapKeyCounts.has(name)) this.tree.findNameCount(name)?.countRecord(this.tree.surveyedRecords)
    this.noteReplaced(name, 'data')
  }

  /** Counts an occurrence of this member. `firstByte` is that of its value in JSON. */
  countOccurrence(firstByte: number): void {
    this.stats.addMember(firstByte)
    this.nameCount?.countRecord(this.tree.surveyedRecords)
  }

  /**
   * Used when an object turns out to be a map, so that its members are merged into one node. `source` is a field of such a
   * member. Returns the child of this node that it is merged into.
   */
  adopt(name: string, source: FieldNode): FieldNode {
    const isNew = !this.members.has(name)
    if (isNew && this.members.size >= membersMax && !this.isNamedByRule(name)) return this.#getMapValueNode()
    const member = this.members.get(name) ?? this.#addMember(name, { isReviewed: source.isReviewed })
    member.isOnlyInSample = source.isOnlyInSample && (isNew || member.isOnlyInSample)
    return member
  }

  countMapKey(name: string, objects: number): void {
    const count = this.mapKeyCounts.get(name)
    if (count !== undefined) this.mapKeyCounts.set(name, count + objects)
    else if (this.mapKeyCounts.size < countedMapKeysMax) this.mapKeyCounts.set(detachString(name), objects)
  }

  noteReplaced(name: string, reason: 'data' | 'unconfirmed'): void {
    if (this.replacedNames.size < replacedNamesMax) this.replacedNames.set(detachString(name.slice(0, nameCharsMax)), reason)
  }

  /** Returns the node for the value of a map's entry. All entries share one node, unless a rule names their key. */
  mapValue(key: string): FieldNode {
    if (!this.isNamedByRule(key)) return this.#getMapValueNode()
    return this.members.get(key) ?? this.#addMember(key, { isReviewed: this.#isNameReviewed(key) })
  }

  /** Returns the node for the keys of this map. */
  mapKey(): FieldNode {
    if (this.inner.mapKey === undefined) {
      this.inner.mapKey = new FieldNode(this.tree, this.path, [], this.rule)
      this.inner.mapKey.isMapKey = true
    }
    return this.inner.mapKey
  }

  element(): FieldNode {
    this.inner.element ??= new FieldNode(this.tree, `${this.path}[]`, this.#pendingRules, this.rule)
    return this.inner.element
  }

  /** Returns the node for the `payload` in Kafka Connect's JSON envelope. A rule may name its fields with or without `payload.`. */
  payload(): FieldNode {
    this.inner.payload ??= this.#createChild('payload', this.path, this.#pendingRules)
    return this.inner.payload
  }

  /** Reports a value to the current visitor. Returns its replacement, or undefined to keep it. */
  visitValue(text: string, type: LeafType, constraint?: Constraint): string | undefined {
    if (text === '') return undefined
    this.#assertScalarAllowed()
    return this.tree.visitor.visitValue(this, text, type, constraint)
  }

  /** Reports a boolean or an enum to the current visitor. Returns true to replace it by `first`. */
  visitEnumOrBoolean(text: string, first: string): boolean {
    this.#assertScalarAllowed()
    return this.tree.visitor.visitEnumOrBoolean(this, text, first)
  }

  /** Whether the next step of a pending rule matches this name, other than by the wildcard `*`. */
  isNamedByRule(name: string): boolean {
    if (this.#pendingRules.length === 0) return false
    const normalized = normalizeName(name)
    return this.#pendingRules.some(
      pending => !pending.remainingPath.startsWith('*') && advanceRule(pending, normalized) !== undefined,
    )
  }

  /** Whether a rule such as `value.visits.*` masks all members, which declares this to be a map. */
  isDeclaredMap(): boolean {
    return this.isMasked && this.#pendingRules.some(({ rule, remainingPath }) => remainingPath === '*' && !rule.isKept)
  }

  listUnreviewedMembers(): FieldNode[] {
    return [...this.members.values()].filter(member => !member.isReviewed)
  }

  listChildren(): FieldNode[] {
    return [...this.members.values(), ...Object.values(this.inner)]
  }

  /** This node and all nodes inside of it. */
  *descendants(): Generator<FieldNode> {
    yield this
    for (const child of this.listChildren()) yield* child.descendants()
  }

  #assertScalarAllowed(): void {
    if (this.masksOnlyInnerFields) throw new Unmaskable('has a single value where a rule expects fields')
  }

  /**
   * Whether the user has confirmed the name, or written all of it in a rule. The rule `value.user` also matches the flattened
   * name `user.email`, but doesn't make that name reviewed.
   */
  #isNameReviewed(name: string): boolean {
    if (this.tree.confirmedNames?.has(name) === true && !this.isDeclaredMap()) return true
    return this.#pendingRules.some(({ remainingPath }) => `${remainingPath}.`.startsWith(`${normalizeName(name)}.`))
  }

  #hasRoom(name: string, limit: number): boolean {
    const isWithinLimits = this.members.size < limit && this.tree.nodeCount < nodesMax && name.length <= nameCharsMax
    return isWithinLimits || this.isNamedByRule(name)
  }

  #addMember(nameInRecord: string, { isReviewed }: { isReviewed: boolean }): FieldNode {
    const name = detachString(nameInRecord)
    const node = this.#createChild(name, this.path === '' ? name : `${this.path}.${name}`)
    node.name = name
    node.quotedName = new TextEncoder().encode(JSON.stringify(name))
    node.isReviewed = isReviewed
    if (!isReviewed) node.nameCount = this.tree.findNameCount(name)
    this.members.set(name, node)
    return node
  }

  #getMapValueNode(): FieldNode {
    this.inner.mapValue ??= this.#createChild('*', `${this.path}.*`)
    return this.inner.mapValue
  }

  /** `inheritedRules` are passed on to the child without having to match its name. */
  #createChild(name: string, path: string, inheritedRules: readonly PendingRule[] = []): FieldNode {
    const advancedRules = this.#pendingRules.flatMap(pending => advanceRule(pending, normalizeName(name)) ?? [])
    const matchedRules = advancedRules.filter(({ remainingPath }) => remainingPath === '').map(({ rule }) => rule)
    const stillPending = advancedRules.filter(({ remainingPath }) => remainingPath !== '')
    for (const rule of matchedRules) rule.onMatch()
    // A field that is both masked and kept is masked.
    const ownRule = matchedRules.findLast(rule => !rule.isKept) ?? matchedRules.at(-1)
    return new FieldNode(this.tree, path, [...stillPending, ...inheritedRules], ownRule ?? this.rule)
  }
}

const isMaskedByDefault = (masks: DefaultMasking, path: string): boolean =>
  masks === 'everything' || (masks === 'private fields' && findPrivacySignInName(path) !== undefined)
