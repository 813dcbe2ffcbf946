import type { MaskRule, Masking, MaskingState, KeepRule } from '../../../contract/masking.ts'
import type { SchemaSources } from '../../../formats/decoders/decoding.ts'
import { isSearchable } from '../copies.ts'
import {
  FieldTree,
  Unmaskable,
  type AsciiType,
  type Constraint,
  type FieldNode,
  type FieldRule,
  type FieldVisitor,
} from './field-node.ts'
import type { DistinctSample } from './field-stats.ts'
import { decideNames } from './json-names.ts'
import { mayHoldPrivate, mayRepeatValue } from './private-fields.ts'
import { detach, type LeafType } from '../pseudonyms/pseudonyms.ts'
import { EnumColumns, SafeFields } from './safe-fields.ts'
import { orUnmaskable, ReasonCounts, TopicParts, type SurveyedRecord } from '../topic-parts.ts'

/** In this many records of a topic, all fields are examined and compared with each other. */
const detailedRecordsMax = 1_000
const comparedValuesMax = 500
const keysMax = 200
/** A sample of the whole topic could not outweigh a selection of this many records. */
const sampledSelectionMax = 10_000
/** The distinct values of all topics are sampled into this many hashes, which take about 20 MB. */
const hashesMax = 500_000

/** Limits the memory of all samples of distinct values, by thinning out the largest. */
export class SampleBudget {
  readonly #samples = new Set<DistinctSample>()
  #hashes = 0

  grew(sample: DistinctSample): void {
    if (sample.hashes.length === 1) this.#samples.add(sample)
    if (++this.#hashes <= hashesMax) return
    const average = this.#hashes / this.#samples.size
    this.#hashes = 0
    for (const other of this.#samples) {
      if (other.hashes.length >= average) other.shrink()
      this.#hashes += other.hashes.length
    }
  }
}

export interface SurveyOptions {
  readonly masking: Masking
  readonly schemas: SchemaSources
  readonly budget: SampleBudget
}

export const appliesTo = (rule: Pick<MaskRule, 'topic'>, topic: string): boolean => rule.topic === null || rule.topic === topic

/** The first pass over a topic. It learns which fields there are, which objects are maps, and which fields have equal values. */
export class TopicSurvey implements FieldVisitor {
  readonly name: string
  readonly partitionCount: number
  readonly parts: TopicParts
  readonly tree: FieldTree
  readonly matchedRules = new Set<MaskRule | KeepRule>()
  readonly unread = new ReasonCounts()
  /** Some records with keys, without their values. */
  readonly keys: SurveyedRecord[] = []
  /** For pairs of fields, the number of records in which they had the same value. */
  readonly equalCounts = new Map<FieldNode, Map<FieldNode, number>>()
  /** Set if safe values are kept or suggested. */
  readonly safe: SafeFields | undefined
  readonly enumColumns = new EnumColumns()
  records = 0
  readonly #budget: SampleBudget
  readonly #fieldByValue = new Map<string, FieldNode>()
  /** The masked texts of the current record in lower case, with their fields. */
  #maskedTexts: (readonly [string, FieldNode])[] = []
  readonly #judgesAll: boolean
  /** The partitions and offsets of the first records, so that the sample does not count them again. */
  readonly #selected = new Set<string>()

  constructor(name: string, partitionCount: number, { masking, schemas, budget }: SurveyOptions) {
    this.name = name
    this.partitionCount = partitionCount
    this.parts = new TopicParts(name, schemas)
    this.#budget = budget
    const common = (rule: MaskRule | KeepRule) => ({ field: rule.field, onMatch: () => void this.matchedRules.add(rule) })
    const rules: FieldRule[] = [
      ...masking.rules
        .filter(rule => appliesTo(rule, name))
        .map(rule => ({ ...common(rule), isKept: false, kind: rule.as, domain: rule.domain, isShared: rule.topic === null })),
      ...(masking.keep ?? []).filter(rule => appliesTo(rule, name)).map(rule => ({ ...common(rule), isKept: true })),
    ]
    const confirmed = (masking.names ?? []).filter(it => appliesTo(it, name))
    const masks = masking.anonymize ? 'everything' : masking.proposed ? 'private fields' : 'nothing'
    this.tree = new FieldTree(name, rules, masks, confirmed.length === 0 ? undefined : new Set(confirmed.flatMap(it => it.keep)))
    this.#judgesAll = this.tree.masks === 'private fields'
    this.safe = masking.keepSafe === true || this.#judgesAll ? new SafeFields() : undefined
  }

  /** The schemas of the records must have been loaded with `parts.decoding.prepare`. */
  add(records: readonly SurveyedRecord[]): void {
    if (this.keys.length < keysMax) this.parts.learnKeys(records)
    this.parts.learnValues(records)
    this.tree.visit(this, root => {
      for (const record of records) {
        if (record.key !== null && this.keys.length < keysMax) this.keys.push({ ...copyRecord(record), value: null })
        if (this.records < sampledSelectionMax) this.#selected.add(`${record.partition} ${record.offset}`)
        if (this.records < sampledSelectionMax) this.tree.recordNames = new Set()
        const failure = this.#walk(record, root)
        if (this.tree.recordNames) this.#findRepeatedNames(this.tree.recordNames)
        if (failure !== undefined) this.unread.add(failure)
        if (this.records++ < detailedRecordsMax) this.#fieldByValue.clear()
      }
    })
  }

  #findRepeatedNames(recordNames: ReadonlySet<string>): void {
    const byLowerCase = new Map(Array.from(recordNames, name => [name.toLowerCase(), name]))
    for (const [text, { path }] of this.#maskedTexts) {
      const name = byLowerCase.get(text)
      if (name !== undefined && isSearchable(name) && !mayRepeatValue(name, path)) this.tree.repeatedNames.add(detach(name))
    }
    this.#maskedTexts = []
    this.tree.recordNames = undefined
  }

  /** Whether the decision about names in plain JSON, safe values or unknown schema ids needs more records than the selected ones. */
  needsSample(): boolean {
    const hasNames = (node: FieldNode) => (node.isMasked || this.#judgesAll) && node.stats.objects > 0
    if (this.records >= sampledSelectionMax) return false
    return this.safe !== undefined || this.unread.all().length > 0 || [...this.tree.root.descendants()].some(hasNames)
  }

  /** Counts the names and the safe values in other records of the topic. Call it after the last `add`. */
  addSample(records: readonly SurveyedRecord[]): void {
    this.tree.isSampling = true
    const leaf = (node: FieldNode, text: string) => void this.safe?.count(node, text, this.tree.surveyedRecords)
    const choice = (node: FieldNode, text: string) => {
      this.safe?.countChoice(node, text)
      return false
    }
    this.tree.visit({ leaf, choice, opaque: () => undefined, ascii: node => this.safe?.mayKeep(node) !== true }, root => {
      for (const record of records) if (!this.#selected.has(`${record.partition} ${record.offset}`)) this.#walk(record, root)
    })
    this.tree.isSampling = false
  }

  /** A part that cannot be decoded must not hide the fields of the others. */
  #walk(record: SurveyedRecord, root: FieldNode): Unmaskable | undefined {
    this.tree.surveyedRecords += 1
    const key = orUnmaskable(() => this.parts.key(record, root))
    const value = orUnmaskable(() => this.parts.value(record, root))
    const headers = orUnmaskable(() => this.parts.headers(record, root))
    return [key, value, headers].find(result => result instanceof Unmaskable)
  }

  /** Ends the survey. `earlier` is what an interrupted run had decided. */
  finish(earlier?: MaskingState): void {
    decideNames(this.tree.root, earlier && { maps: new Set(earlier.maps), fields: earlier.fields && new Set(earlier.fields) })
    if (!this.#judgesAll) return
    for (const node of this.tree.root.descendants())
      node.isMasked ||= node.rule === undefined && node.stats.contentSign() !== undefined
  }

  leaf(node: FieldNode, text: string, type: LeafType, constraint?: Constraint): undefined {
    const { stats } = node
    this.safe?.count(node, text, this.tree.surveyedRecords)
    this.enumColumns.count(node, text)
    if (this.tree.recordNames && node.mayHoldMasked && !node.isEntryKey) this.#maskedTexts.push([text.toLowerCase(), node])
    const isDetailed = this.records < detailedRecordsMax
    if (isDetailed || this.#judgesAll) stats.judge(text)
    if (isDetailed && type === 'text') stats.countHex(text)
    if (!isDetailed && !node.isMasked && stats.signs.size === 0) return
    if (stats.addValue(text, type)) this.#budget.grew(stats.distinct)
    stats.isBounded ||= constraint !== undefined
    if (!isDetailed || !this.#countRecord(node, text) || this.#fieldByValue.size > comparedValuesMax) return
    const other = this.#fieldByValue.get(text)
    if (other === undefined) return void this.#fieldByValue.set(text, node)
    const counts = this.equalCounts.get(node) ?? new Map<FieldNode, number>()
    this.equalCounts.set(node, counts.set(other, (counts.get(other) ?? 0) + 1))
  }

  ascii(node: FieldNode, bytes: Buffer, from: number, to: number, type: AsciiType): boolean {
    const { stats } = node
    const isCounted = node.isMasked || stats.signs.size > 0
    if (this.records < detailedRecordsMax || (this.#judgesAll && mayHoldPrivate(bytes, from, to))) return false
    if (isCounted && (this.tree.recordNames !== undefined || this.safe?.mayKeep(node) === true)) return false
    if (this.#judgesAll) stats.judged += 1
    if (isCounted && stats.addBytes(bytes, from, to, type)) this.#budget.grew(stats.distinct)
    return true
  }

  choice(node: FieldNode, text: string): boolean {
    node.stats.choices += 1
    this.safe?.countChoice(node, text)
    if (this.records < detailedRecordsMax) this.#countRecord(node, text)
    return false
  }

  opaque(): void {}

  /** Returns true for the first value of a field in a record. */
  #countRecord({ stats }: FieldNode, text: string): boolean {
    stats.addExample(text)
    if (stats.lastRecord === this.records) return false
    stats.lastRecord = this.records
    stats.records += 1
    return true
  }
}

const copyOf = (bytes: Uint8Array | null) => bytes && new Uint8Array(bytes)

/** Views would keep whole fetch responses in memory. */
export const copyRecord = ({ partition, offset, timestampMs = -1, key, value, headers }: SurveyedRecord): SurveyedRecord => ({
  partition,
  offset,
  timestampMs,
  key: copyOf(key),
  value: copyOf(value),
  headers: headers.map(it => ({ name: it.name, value: copyOf(it.value) })),
})
