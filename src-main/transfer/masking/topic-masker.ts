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
import type { Splices } from './formats/splices.ts'
import { keyHashes, type KeyHash } from './key-partitioning.ts'
import { createPlaceholder } from './placeholders.ts'
import { shiftTimestamp } from './pseudonyms/dates.ts'
import type { Domain, LeafType } from './pseudonyms/domain.ts'
import { notCached } from './pseudonyms/pseudonym-cache.ts'
import type { Pseudonyms } from './pseudonyms/pseudonyms.ts'
import type { AsciiType, Constraint, FieldNode, FieldTally, FieldVisitor } from './survey/field-node.ts'
import { SurveyedFieldStats } from './survey/field-stats.ts'
import { findSignInName } from './survey/private-fields.ts'
import { findSignInValue, mayHoldPrivate } from './survey/private-values.ts'
import type { TopicSurvey } from './survey/survey.ts'
import type { RecordParts } from './topic-parts.ts'
import { createTopicReport, TopicTally, type MaskingTreatment } from './topic-report.ts'
import { orUnmaskable, Unmaskable } from './unmaskable.ts'

const generatedTriesMax = 50
const previewChars = 200
/** A number in another field with fewer digits may equal a masked one by chance. */
const copiedDigitsMin = 6

interface TopicMaskerOptions {
  readonly domains: Domains
  readonly pseudonyms: Pseudonyms
  readonly hashes: readonly KeyHash[]
  readonly treatment: MaskingTreatment
}

/** The second pass over a topic. It masks each record, checks the result, and counts what was masked and kept. */
export class TopicMasker implements FieldVisitor {
  readonly survey: TopicSurvey
  readonly #treatment: MaskingTreatment
  /** Zero unless times are shifted. */
  readonly #shiftDays: number
  readonly #safe: TopicSurvey['safe']
  readonly #domains: Domains
  readonly #pseudonyms: Pseudonyms
  readonly #hashes: readonly KeyHash[]
  /** Set for a preview, which shows the values that stay too. */
  describesFields = false
  /** What has happened to each value of the current record. */
  #outcomes: MaskingOutcome[] = []
  /** Set while a record is walked a second time, because its kept fields contain these masked values. */
  #copies: readonly MaskedValue[] = []
  #removedFields = 0
  #hasPlainText = false
  #timestampMs = -1
  /** Why parts of the current record are placeholders. Undefined if all of it can be masked. */
  #failures: Unmaskable[] | undefined
  #tally = new TopicTally()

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
    let masked = this.#maskWithCopies(record)
    if (masked instanceof Unmaskable) {
      if (this.#treatment.unmaskable === 'skip') {
        this.#countSkipped(record, masked)
        return masked
      }
      // With `#failures` set, the parts that fail become placeholders.
      this.#failures = []
      masked = this.#maskWithCopies(record) as RecordParts
    }
    this.#countRecord()
    // The outcomes are views of a fetch response, which they would keep in memory for each topic.
    if (!this.describesFields) this.#outcomes = []
    if (this.#changesPartition(record.key, masked.key, partition)) this.#tally.repartitionedKeys += 1
    return masked
  }

  /** The fields of the record that was masked last. Needs `describesFields`. */
  lastFields(): PreviewedField[] {
    return this.#outcomes
      .filter(outcome => outcome.before !== undefined)
      .filter(({ type }) => type !== 'opaque' && type !== 'schema id')
      .map(({ node, before, after }) => ({
        field: node.path,
        before: before.slice(0, previewChars),
        after: after?.slice(0, previewChars) ?? null,
      }))
  }

  /** Forgets the records so far, which were masked only to check or preview them. */
  resetReport(): void {
    for (const node of this.#tally.fields.keys()) node.tally = undefined
    this.#tally = new TopicTally()
  }

  /** The values that `keepSafe` keeps. They are known before any record is masked. */
  listSafeValues(): SafeValues[] {
    return this.#safe?.listValues(this.survey.tree.root) ?? []
  }

  report(): MaskReport {
    const safeValues = this.#safe === undefined ? undefined : this.listSafeValues()
    return createTopicReport(this.survey.tree, this.#tally, this.#treatment, safeValues)
  }

  visitValue(node: FieldNode, before: string, type: LeafType, constraint?: Constraint): string | undefined {
    const after = this.#mustMask(node, before, type)
      ? this.#findValidPseudonym(node, before, type, constraint)
      : this.#replaceCopies(node, before, type)
    this.#outcomes.push({ node, before, after, type })
    return after
  }

  visitChoice(node: FieldNode, before: string, first: string): boolean {
    const isMasked = node.isMasked && (node.rule !== undefined || this.#safe?.keepsChoice(node) !== true)
    this.#outcomes.push({ node, before, after: isMasked ? first : undefined, type: 'choice' })
    return isMasked
  }

  /** Handles a masked value whose pseudonym is cached, and a kept value that needs no check. */
  visitAscii(node: FieldNode, bytes: Buffer, from: number, to: number, type: AsciiType, splices: Splices): boolean {
    const { tally } = node
    if (tally === undefined || this.describesFields || this.#failures !== undefined) return false
    if (node.isMasked) {
      const caches = tally.pseudonyms?.caches
      const cache = type === 'text' ? caches?.text : caches?.number
      if (cache === undefined) return false
      const pseudonymAt = cache.find(bytes, from, to)
      if (pseudonymAt === notCached) return false
      splices.putRange(from, to, cache.bytes, pseudonymAt, cache.findEnd(pseudonymAt))
    } else {
      if (this.#copies.length > 0 || mayHoldPrivate(bytes, from, to)) return false
      if (type === 'text' && mayBeEncoded(bytes, from, to)) return false
    }
    this.#outcomes.push({ node, before: undefined, type, bytes, from, to })
    return true
  }

  visitOpaque(node: FieldNode, bytes: Uint8Array, isSchemaId = false): void {
    if (this.#failures && !isSchemaId) throw new Unmaskable('is binary, and may repeat a part that cannot be decoded')
    const before = isSchemaId ? '' : Buffer.from(bytes).toString()
    checkBinaryHasNoCopy(before, this.#copies)
    this.#outcomes.push({ node, before, after: undefined, type: isSchemaId ? 'schema id' : 'opaque' })
  }

  noteRemovedField(): void {
    this.#removedFields += 1
  }

  notePlainText(): void {
    this.#hasPlainText = true
  }

  #mustMask(node: FieldNode, text: string, type: LeafType): boolean {
    if (node.isMasked) {
      const looksSafe = node.rule === undefined && this.#safe?.keeps(node, text) === true
      return !looksSafe || this.#containsPrivateCopy(text)
    }
    if (this.#failures === undefined) return false
    // Part of this record is a placeholder. Nobody can search for copies of what that replaced, and an exception often quotes it.
    const isKeptByRule = node.rule !== undefined
    return !isKeptByRule || type === 'hex' || mayBeQuotation.test(text) || findSignInValue(text) !== undefined
  }

  #containsPrivateCopy(text: string): boolean {
    return this.#copies.some(
      ({ node, original }) => findSignInName(node.path) && text.toLowerCase().includes(original.toLowerCase()),
    )
  }

  /** Masks the record, and does so a second time if its kept fields turn out to contain masked values. */
  #maskWithCopies(record: RecordParts): RecordParts | Unmaskable {
    this.#copies = []
    const masked = this.#walk(record)
    if (masked instanceof Unmaskable) return masked
    this.#copies = findCopies(this.#outcomes, this.#getPseudonym)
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
    this.#failures = []
    const key = this.#maskOrReplace(
      () => parts.walkKey(record, root, this.#shiftDays),
      () => parts.createPlaceholder('key', record) ?? this.#createRandomKey(Buffer.from(record.key ?? [])),
    )
    const value = this.#maskOrReplace(
      () => parts.walkValue(record, root),
      () => parts.createPlaceholder('value', record) ?? null,
    )
    const headers = record.headers.flatMap(header =>
      this.#maskOrReplace(
        () => parts.walkHeaders({ ...record, headers: [header] }, root),
        () => [{ name: header.name, value: createPlaceholder(Buffer.from(header.value ?? []), 0) }],
      ),
    )
    return { key, value, headers }
  }

  #maskOrReplace<Part>(mask: () => Part, createReplacement: () => Part): Part {
    const outcomesBefore = this.#outcomes.length
    const masked = orUnmaskable(mask)
    if (!(masked instanceof Unmaskable)) return masked
    // The values that were visited before the failure are not written.
    this.#outcomes.length = outcomesBefore
    this.#failures?.push(masked)
    return createReplacement()
  }

  /** Different keys must stay different, or compaction would merge their records. */
  #createRandomKey(key: Buffer): Buffer {
    return this.#pseudonyms.random(key.toString('hex'), keyPlaceholderDomain, key.length).subarray(0, key.length)
  }

  /** Returns a pseudonym that the field's schema accepts, or undefined to keep the value. */
  #findValidPseudonym(node: FieldNode, text: string, type: LeafType, constraint: Constraint | undefined): string | undefined {
    const pseudonym = this.#getPseudonym(node, text, type)
    if (pseudonym === text && isPunctuation(text)) return undefined
    if (constraint === undefined || constraint.accepts(pseudonym)) return pseudonym
    return this.#generateFromSchema(node, text, constraint)
  }

  #generateFromSchema(node: FieldNode, text: string, constraint: Constraint): string | undefined {
    let isOriginalAllowed = false
    for (let attempt = 0; attempt < generatedTriesMax; attempt += 1) {
      const random = this.#pseudonyms.random(`${attempt} ${text}`, this.#domains.get(node), 256)
      const generated = constraint.generate(random)
      if (generated === text) isOriginalAllowed = true
      else if (generated !== undefined && constraint.accepts(generated)) return generated
    }
    // The schema allows no other value, as with `const`. The report lists the field as kept.
    if (isOriginalAllowed) return undefined
    throw new Unmaskable('would violate its JSON schema when masked')
  }

  readonly #getPseudonym = (node: FieldNode, text: string, type: LeafType): string =>
    this.#pseudonyms.get(text, type, this.#domains.get(node), this.#timestampMs)

  /** Replaces the record's masked values inside of a kept one. Returns undefined if there are none. */
  #replaceCopies(node: FieldNode, text: string, type: LeafType): string | undefined {
    if (this.#copies.length === 0 || node.isMasked) return undefined
    const isKeptByRule = node.rule !== undefined
    const copies = isKeptByRule ? this.#copies.filter(copy => isPrivateCopy(copy, text)) : this.#copies
    if (type === 'hex') checkBinaryHasNoCopy(Buffer.from(text, 'hex').toString(), copies)

    const mayBeEqualByChance = type !== 'text' && text.length < copiedDigitsMin
    const repeated = mayBeEqualByChance ? undefined : this.#copies.find(copy => copy.original === text)
    if (isKeptByRule && repeated !== undefined) node.stats.warning ??= `it repeats ${repeated.node.path}`

    if (type === 'text') return replaceCopies(text, copies)
    if (type !== 'number' || isKeptByRule || repeated === undefined) return undefined
    const isNumeric = /^-?[\d.]+$/.test(repeated.pseudonym)
    return isNumeric ? repeated.pseudonym : undefined
  }

  #countSkipped(record: RecordParts, reason: Unmaskable): void {
    this.#outcomes = []
    this.#tally.dropped.add(reason)
    if (record.key !== null) this.#tally.droppedKeys += 1
  }

  #countRecord(): void {
    const tally = this.#tally
    tally.records += 1
    tally.removedFields += this.#removedFields
    if (this.#hasPlainText) tally.plainTexts += 1
    if (this.#failures) for (const failure of this.#failures) tally.placeholders.add(failure)
    for (const outcome of this.#outcomes) {
      const { node } = outcome
      const fieldTally = node.tally ?? this.#addFieldTally(node)
      if (outcome.before === undefined) countAscii(node, fieldTally)
      else countDecoded(outcome, fieldTally)
    }
  }

  #addFieldTally(node: FieldNode): FieldTally {
    const isAlwaysMasked = node.isMasked && node.path !== 'value' && this.#safe?.mayKeep(node) !== true
    const pseudonyms = isAlwaysMasked ? this.#pseudonyms.forDomain(this.#domains.get(node)) : undefined
    node.tally = { masked: 0, kept: 0, stats: new SurveyedFieldStats(), pseudonyms }
    this.#tally.fields.set(node, node.tally)
    return node.tally
  }

  /** Whether the key hashed to its partition before it was masked, and no longer does. */
  #changesPartition(before: Uint8Array | null, after: Uint8Array | null, partition: number): boolean {
    const { partitionCount } = this.survey
    if (partitionCount <= 1 || before === after || !before || !after) return false
    for (const hash of this.#hashes) {
      const partitionAfter = keyHashes[hash](withoutWindow(after)) % partitionCount
      if (partitionAfter === partition) continue
      const partitionBefore = keyHashes[hash](withoutWindow(before)) % partitionCount
      if (partitionBefore === partition) return true
    }
    return false
  }
}

function countAscii({ isMasked }: FieldNode, tally: FieldTally): void {
  if (isMasked) {
    tally.masked += 1
  } else {
    tally.kept += 1
    tally.stats.judged += 1
  }
}

const emailPseudonymPattern = /[a-z]{15}@example\.invalid/g

/** A kept value in which a copy was replaced counts as both masked and kept. */
function countDecoded({ node, before, after, type }: DecodedOutcome, tally: FieldTally): void {
  if (after !== undefined) tally.masked += 1
  const revealsNothing = node.isMasked && (after !== undefined || isPunctuation(before))
  if (revealsNothing && type !== 'schema id') return
  tally.kept += 1
  if (type === 'opaque') tally.stats.warning = 'it cannot be decoded, so it was not checked'
  else if (type === 'choice' || type === 'schema id') tally.stats.choices += 1
  else tally.stats.judge(after?.replace(emailPseudonymPattern, '') ?? before)
}

/** A text without letters and digits has no pseudonym, and reveals nothing. */
const isPunctuation = (text: string): boolean => !/[\p{L}\d]/u.test(text)

/** A text that is long, or has whitespace, quotes or assignments, may quote a record. */
const mayBeQuotation = /[\s"=]|^.{100}/

const keyPlaceholderDomain: Domain = { name: 'placeholders of keys', kind: 'id', isDistinct: true }

function checkBinaryHasNoCopy(decoded: string, copies: readonly MaskedValue[]): void {
  if (replaceCopies(decoded, copies) !== undefined) throw new Unmaskable('has a copy of a masked value in binary data')
}
