import type { Masking } from '../../contract/masking.ts'
import { formatList } from '../../shared/text/lists.ts'
import { plural } from '../../shared/text/numbers.ts'
import type { MaskReport } from '../../contract/slice-contents.ts'
import type { PreviewedField, SafeValues } from '../../contract/views/masking.ts'
import { withoutWindow } from '../../formats/decoders/streams/streams-key.ts'
import {
  findCopies,
  isPrivateCopy,
  mayBeEncoded,
  replaceCopies,
  type DecodedOutcome,
  type MaskedValue,
  type MaskingOutcome,
} from './copies.ts'
import type { Domains } from './domains.ts'
import {
  Unmaskable,
  type AsciiType,
  type Constraint,
  type FieldNode,
  type FieldTally,
  type FieldVisitor,
} from './survey/field-node.ts'
import { SurveyedFieldStats } from './survey/field-stats.ts'
import { keyHashes, type KeyHash } from './key-placements.ts'
import { hasBirthName, hasTimeName, mayHoldPrivate, signOfName, signOfValue } from './survey/private-fields.ts'
import { createPlaceholder } from './placeholders.ts'
import { shiftTimestamp } from './pseudonyms/dates.ts'
import type { LeafType, Pseudonyms } from './pseudonyms/pseudonyms.ts'
import type { Splices } from './formats/splices.ts'
import type { TopicSurvey } from './survey/survey.ts'
import { orUnmaskable, ReasonCounts, type RecordParts } from './topic-parts.ts'

const generatedTriesMax = 50
const previewChars = 200
/** A number in another field with fewer digits may equal a masked one by chance. */
const copiedDigitsMin = 6

/** The options in which a slice and a copy differ by default. */
export type Treatment = { readonly [Name in 'unmaskable' | 'times']: NonNullable<Masking[Name]> }

interface TopicMaskerOptions {
  readonly domains: Domains
  readonly pseudonyms: Pseudonyms
  readonly hashes: readonly KeyHash[]
  readonly treatment: Treatment
}

/** The second pass over a topic. It masks each record, checks the result, and counts what was masked and kept. */
export class TopicMasker implements FieldVisitor {
  readonly survey: TopicSurvey
  readonly #treatment: Treatment
  /** Zero unless times are shifted. */
  readonly #shiftDays: number
  readonly #safe: TopicSurvey['safe']
  readonly #domains: Domains
  readonly #pseudonyms: Pseudonyms
  readonly #hashes: readonly KeyHash[]
  /** Set for a preview, which shows the values that stay too. */
  describesFields = false
  #outcomes: MaskingOutcome[] = []
  /** Set while a record is walked a second time, because its kept fields contain these masked values. */
  #copies: readonly MaskedValue[] = []
  #removedFields = 0
  #hasPlainText = false
  #timestampMs = -1
  /** Why parts of the current record are placeholders. Undefined if all of it can be masked. */
  #failures: Unmaskable[] | undefined
  #tally = newTally()

  constructor(survey: TopicSurvey, { domains, pseudonyms, hashes, treatment }: TopicMaskerOptions) {
    this.survey = survey
    this.#domains = domains
    this.#pseudonyms = pseudonyms
    this.#hashes = hashes
    this.#treatment = treatment
    this.#shiftDays = treatment.times === 'shift' ? pseudonyms.shiftDays : 0
    this.#safe = survey.tree.masks === 'everything' ? survey.safe : undefined
  }

  /** Moves the timestamp of a record along with the event times in it. */
  readonly moveTimestamp = (timestampMs: number): number => shiftTimestamp(timestampMs, this.#shiftDays)

  /** Returns the masked record, or the reason why it is skipped. Await `survey.parts.decoding.prepare` first. */
  mask(record: RecordParts, partition: number): RecordParts | Unmaskable {
    this.#timestampMs = record.timestampMs ?? -1
    this.#failures = undefined
    let masked = this.#walkUntilClean(record)
    if (masked instanceof Unmaskable && this.#treatment.unmaskable === 'skip') {
      this.#outcomes = []
      this.#tally.dropped.add(masked)
      if (record.key !== null) this.#tally.droppedKeys += 1
      return masked
    }
    if (masked instanceof Unmaskable) {
      this.#failures = []
      masked = this.#walkUntilClean(record) as RecordParts
    }
    this.#count()
    // Views would keep a fetch response in memory for each topic.
    if (!this.describesFields) this.#outcomes = []
    const { key } = masked
    if (key !== record.key && key && record.key && this.#isStray(record.key, key, partition)) this.#tally.strays += 1
    return masked
  }

  /** The fields of the record that was masked last. Needs `describesFields`. */
  lastFields(): PreviewedField[] {
    return this.#outcomes
      .filter(it => it.before !== undefined)
      .filter(({ type }) => type !== 'opaque' && type !== 'schema id')
      .map(it => ({
        field: it.node.path,
        before: it.before.slice(0, previewChars),
        after: it.after?.slice(0, previewChars) ?? null,
      }))
  }

  /** Forgets the records so far, which were masked only to check or preview them. */
  resetReport(): void {
    for (const node of this.#tally.fields.keys()) node.tally = undefined
    this.#tally = newTally()
  }

  /** The values that `keepSafe` keeps. They are known before any record is masked. */
  listSafeValues(): SafeValues[] {
    return this.#safe?.listValues(this.survey.tree.root) ?? []
  }

  report(): MaskReport {
    const { fields, records, dropped } = this.#tally
    const pathsOf = (has: (tally: FieldTally) => boolean) => [
      ...new Set([...fields].filter(it => has(it[1])).map(it => it[0].path)),
    ]
    const kept = pathsOf(it => it.kept > 0)
    const looksPrivate = new Map(
      [...fields].flatMap(([node, tally]) => describeRisk(node, tally).map(it => [node.path, it] as const)),
    )
    const { name, tree } = this.survey
    const objects = [...tree.root.descendants()].filter(it => it.isMasked)
    const members = objects.flatMap(it => [...it.members.values()]).filter(it => !it.isReviewed && it.stats.occurrences > 0)
    const mapKeys = objects.flatMap(it => [...it.sharedMapKeys])
    const sharedNames = new Set([...members.filter(it => it.staysAsShared).map(it => it.name), ...mapKeys])
    const renamed = objects.filter(it => it.replacedNames.size > 0 && (it.inner.entryKey?.tally?.masked ?? 0) > 0)
    const outdated = renamed.filter(it => [...it.replacedNames.values()].includes('unconfirmed')).map(it => it.path)
    return {
      topic: name,
      records,
      masked: pathsOf(it => it.masked > 0).filter(path => !kept.includes(path)),
      partlyMasked: pathsOf(it => it.masked > 0).filter(path => kept.includes(path)),
      kept,
      unreviewedNames: new Set([...members.map(it => it.name), ...mapKeys]).size,
      ...(sharedNames.size > 0 && { sharedNames: [...sharedNames] }),
      namesReplacedIn: [...new Set(renamed.map(it => it.path))],
      ...(this.#safe && { safeValues: this.listSafeValues() }),
      ...this.#treatment,
      dropped: dropped.all(),
      looksPrivate: Array.from(looksPrivate, ([field, reason]) => ({ field, reason })),
      warnings: this.#listWarnings(outdated),
    }
  }

  /** `outdated` has the objects in which names were replaced because nobody had confirmed them. */
  #listWarnings(outdated: readonly string[]): string[] {
    const { placeholders, droppedKeys, plainTexts, strays, removedFields } = this.#tally
    const { name, tree } = this.survey
    const warnings = placeholders.all().map(it => `${name} gets ${plural(it.records, 'placeholder')}, because ${it.reason}.`)
    if (droppedKeys > 0)
      warnings.push(
        `Skipped ${plural(droppedKeys, 'record')} with a key. In a compacted topic, the key's older value stays current.`,
      )
    if (plainTexts > 0)
      warnings.push(
        `Masked ${plural(plainTexts, 'value')} of ${name} as plain text, because the structure is unknown. Parsing the result may fail.`,
      )
    if (outdated.length > 0)
      warnings.push(`Names that are not confirmed were replaced, which includes any new fields: ${formatList(outdated, 5)}.`)
    if (tree.recurringNames.size > 0 && tree.confirmedNames === undefined)
      warnings.push(
        `Replaced ${plural(tree.recurringNames.size, 'name')} that many records of ${name} have. If any is a field, review the names.`,
      )
    const scrambled = this.#findScrambledTimes()
    if (scrambled.length > 0)
      warnings.push(`Times lose their order unless you shift them or keep their fields: ${formatList(scrambled, 5)}.`)
    if (strays > 0) warnings.push(`${plural(strays, 'masked key')} of ${name} would hash to another partition than before.`)
    if (removedFields > 0)
      warnings.push(`Removed ${plural(removedFields, 'Protobuf field')} that the schemas of ${name} do not describe.`)
    return warnings
  }

  #findScrambledTimes(): string[] {
    if (this.#treatment.times === 'shift' || this.survey.tree.masks !== 'everything') return []
    const masked = [...this.#tally.fields].filter(([, tally]) => tally.masked > 0).map(([node]) => node.path)
    return [...new Set(masked.filter(path => hasTimeName(path) && !hasBirthName(path)))]
  }

  leaf(node: FieldNode, before: string, type: LeafType, constraint?: Constraint): string | undefined {
    const after = this.#isMasked(node, before, type)
      ? this.#pseudonymOf(node, before, type, constraint)
      : this.#withoutCopies(node, before, type)
    this.#outcomes.push({ node, before, after, type })
    return after
  }

  choice(node: FieldNode, before: string, first: string): boolean {
    const isMasked = node.isMasked && (node.rule !== undefined || this.#safe?.keepsChoice(node) !== true)
    this.#outcomes.push({ node, before, after: isMasked ? first : undefined, type: 'choice' })
    return isMasked
  }

  ascii(node: FieldNode, bytes: Buffer, from: number, to: number, type: AsciiType, splices: Splices): boolean {
    const { tally } = node
    if (tally === undefined || this.describesFields || this.#failures !== undefined) return false
    if (node.isMasked) {
      const caches = tally.pseudonyms?.caches
      const cache = type === 'text' ? caches?.text : caches?.number
      const found = cache?.find(bytes, from, to) ?? 0
      if (cache === undefined || found === 0) return false
      splices.putRange(from, to, cache.bytes, found, cache.endOf(found))
    } else if (this.#copies.length > 0 || mayHoldPrivate(bytes, from, to)) return false
    else if (type === 'text' && mayBeEncoded(bytes, from, to)) return false
    this.#outcomes.push({ node, before: undefined, type, bytes, from, to })
    return true
  }

  opaque(node: FieldNode, bytes: Uint8Array, isSchemaId = false): void {
    if (this.#failures && !isSchemaId) throw new Unmaskable('is binary, and may repeat a part that cannot be decoded')
    const before = isSchemaId ? '' : Buffer.from(bytes).toString()
    if (replaceCopies(before, this.#copies) !== undefined) throw copyInBinary()
    this.#outcomes.push({ node, before, after: undefined, type: isSchemaId ? 'schema id' : 'opaque' })
  }

  removed(): void {
    this.#removedFields += 1
  }

  plainText(): void {
    this.#hasPlainText = true
  }

  #isMasked(node: FieldNode, text: string, type: LeafType): boolean {
    if (node.isMasked) {
      if (node.rule !== undefined || this.#safe?.keeps(node, text) !== true) return true
      return this.#copies.some(it => signOfName(it.node.path) && text.toLowerCase().includes(it.original.toLowerCase()))
    }
    // Nobody can search for copies of what a placeholder replaced, and an exception often quotes it.
    if (this.#failures === undefined) return false
    return node.rule === undefined || type === 'hex' || /[\s"=]|^.{100}/.test(text) || signOfValue(text) !== undefined
  }

  /** Walks the record again if its kept fields contain masked values. */
  #walkUntilClean(record: RecordParts): RecordParts | Unmaskable {
    this.#copies = []
    const masked = this.#walk(record)
    if (!(masked instanceof Unmaskable)) this.#copies = findCopies(this.#outcomes, this.#lookUp)
    return this.#copies.length > 0 ? this.#walk(record) : masked
  }

  #walk(record: RecordParts): RecordParts | Unmaskable {
    this.#outcomes = []
    this.#removedFields = 0
    this.#hasPlainText = false
    const { tree, parts } = this.survey
    if (this.#failures) return tree.visit(this, root => this.#walkWithPlaceholders(record, root))
    return orUnmaskable(() => tree.visit(this, root => parts.walk(record, root, this.#shiftDays)))
  }

  #walkWithPlaceholders(record: RecordParts, root: FieldNode): RecordParts {
    const { parts } = this.survey
    const failures: Unmaskable[] = (this.#failures = [])
    const attempt = <Part>(walk: () => Part, replace: () => Part): Part => {
      const { length } = this.#outcomes
      const result = orUnmaskable(walk)
      if (!(result instanceof Unmaskable)) return result
      this.#outcomes.length = length
      failures.push(result)
      return replace()
    }
    // Different keys must stay different, or compaction would merge their records.
    const drawKey = (key: Buffer) =>
      this.#pseudonyms.random(key.toString('hex'), keyPlaceholders, key.length).subarray(0, key.length)
    return {
      key: attempt(
        () => parts.key(record, root, this.#shiftDays),
        () => parts.createPlaceholder('key', record) ?? drawKey(Buffer.from(record.key ?? [])),
      ),
      value: attempt(
        () => parts.value(record, root),
        () => parts.createPlaceholder('value', record) ?? null,
      ),
      headers: record.headers.flatMap(header =>
        attempt(
          () => parts.headers({ ...record, headers: [header] }, root),
          () => [{ name: header.name, value: createPlaceholder(Buffer.from(header.value ?? []), 0) }],
        ),
      ),
    }
  }

  #pseudonymOf(node: FieldNode, text: string, type: LeafType, constraint: Constraint | undefined): string | undefined {
    const pseudonym = this.#lookUp(node, text, type)
    if (pseudonym === text && isPunctuation(text)) return undefined
    if (constraint === undefined || constraint.accepts(pseudonym)) return pseudonym
    let isOriginalAllowed = false
    for (let attempt = 0; attempt < generatedTriesMax; attempt += 1) {
      const generated = constraint.generate(this.#pseudonyms.random(`${attempt} ${text}`, this.#domains.of(node), 256))
      if (generated === text) isOriginalAllowed = true
      else if (generated !== undefined && constraint.accepts(generated)) return generated
    }
    // The schema allows no other value, as with `const`. The report lists the field as kept.
    if (isOriginalAllowed) return undefined
    throw new Unmaskable('would violate its JSON schema when masked')
  }

  readonly #lookUp = (node: FieldNode, text: string, type: LeafType): string =>
    this.#pseudonyms.get(text, type, this.#domains.of(node), this.#timestampMs)

  #withoutCopies(node: FieldNode, text: string, type: LeafType): string | undefined {
    if (this.#copies.length === 0 || node.isMasked) return undefined
    const copies = node.rule === undefined ? this.#copies : this.#copies.filter(it => isPrivateCopy(it, text))
    if (type === 'hex' && replaceCopies(Buffer.from(text, 'hex').toString(), copies) !== undefined) throw copyInBinary()
    const repeated = this.#copies.find(it => it.original === text && (type === 'text' || text.length >= copiedDigitsMin))
    if (node.rule !== undefined && repeated !== undefined) node.stats.warning ??= `it repeats ${repeated.node.path}`
    if (type === 'text') return replaceCopies(text, copies)
    return type === 'number' && node.rule === undefined && /^-?[\d.]+$/.test(repeated?.pseudonym ?? '')
      ? repeated?.pseudonym
      : undefined
  }

  #count(): void {
    const { fields } = this.#tally
    this.#tally.records += 1
    if (this.#failures) for (const failure of this.#failures) this.#tally.placeholders.add(failure)
    this.#tally.removedFields += this.#removedFields
    if (this.#hasPlainText) this.#tally.plainTexts += 1
    for (const outcome of this.#outcomes) {
      const { node } = outcome
      if (node.tally === undefined) fields.set(node, (node.tally = this.#createTally(node)))
      const { tally } = node
      if (outcome.before === undefined) countAscii(node, tally)
      else this.#countDecoded(outcome, tally)
    }
  }

  #countDecoded({ node, before, after, type }: DecodedOutcome, tally: FieldTally): void {
    if (after !== undefined) tally.masked += 1
    if (node.isMasked && (after !== undefined || isPunctuation(before)) && type !== 'schema id') return
    tally.kept += 1
    if (type === 'opaque') tally.stats.warning = 'it cannot be decoded, so it was not checked'
    else if (type === 'choice' || type === 'schema id') tally.stats.choices += 1
    else tally.stats.judge(after?.replace(/[a-z]{15}@example\.invalid/g, '') ?? before)
  }

  #createTally(node: FieldNode): FieldTally {
    const isAlwaysMasked = node.isMasked && node.path !== 'value' && this.#safe?.mayKeep(node) !== true
    const pseudonyms = isAlwaysMasked ? this.#pseudonyms.of(this.#domains.of(node)) : undefined
    return { masked: 0, kept: 0, stats: new SurveyedFieldStats(), pseudonyms }
  }

  /** Whether the key hashed to its partition, and no longer does. */
  #isStray(before: Uint8Array, after: Uint8Array, partition: number): boolean {
    const { partitionCount } = this.survey
    const fits = (hash: KeyHash, key: Uint8Array) => keyHashes[hash](withoutWindow(key)) % partitionCount === partition
    return partitionCount > 1 && this.#hashes.some(hash => !fits(hash, after) && fits(hash, before))
  }
}

function countAscii({ isMasked }: FieldNode, tally: FieldTally): void {
  if (isMasked) return void (tally.masked += 1)
  tally.kept += 1
  tally.stats.judged += 1
}

/** Such a text has no pseudonym, and reveals nothing. */
const isPunctuation = (text: string): boolean => !/[\p{L}\d]/u.test(text)

const keyPlaceholders = { name: 'placeholders of keys', kind: 'id', isDistinct: true } as const

const copyInBinary = () => new Unmaskable('has a copy of a masked value in binary data')

const newTally = () => ({
  fields: new Map<FieldNode, FieldTally>(),
  records: 0,
  placeholders: new ReasonCounts(),
  dropped: new ReasonCounts(),
  droppedKeys: 0,
  plainTexts: 0,
  strays: 0,
  removedFields: 0,
})

/** Completes "looks private because …", if a kept field does. */
function describeRisk(node: FieldNode, { kept, stats }: FieldTally): string[] {
  if (kept === 0) return []
  const named = stats.choices === kept ? undefined : signOfName(node.path)
  const held = stats.contentSign()
  const reason =
    stats.warning ?? (held && `it holds ${held.what}`) ?? node.stats.warning ?? (named && `its name suggests ${named.what}`)
  return reason === undefined ? [] : [reason]
}
