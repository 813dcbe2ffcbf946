// Masks the records of one topic, after the survey (the first pass) has decided which fields are masked.
// A record may be walked more than once:
// - If `name` is masked in `{"name": "Ada", "error": "No account for Ada"}`, a second walk replaces the copy of `Ada` in `error`.
// - If a key, value or header cannot be decoded, the record is masked again, with a placeholder (filler bytes) for that part.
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
import { findPrivacySignInName } from './survey/private-fields.ts'
import { findPrivacySignInValue, mayHoldPrivate } from './survey/private-values.ts'
import type { TopicSurvey } from './survey/survey.ts'
import type { RecordParts } from './topic-parts.ts'
import { createTopicReport, TopicTally, type MaskingTreatment } from './topic-report.ts'
import { orUnmaskable, Unmaskable } from './unmaskable.ts'

/** How often a value is generated from a JSON Schema before giving up, and how many random bytes each attempt gets. */
const generatedTriesMax = 50
const randomBytesPerTry = 256
const noTimestamp = -1
/** A header has no schema id that its placeholder would keep. */
const headerPrefixBytes = 0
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
  /** Set if everything is masked except for the values that look safe, such as `status: "PAID"`. */
  readonly #safeFields: TopicSurvey['safeFields']
  /** A domain is a group of fields in which equal values get equal pseudonyms. */
  readonly #domains: Domains
  readonly #pseudonyms: Pseudonyms
  /** The hash functions with which producers may have chosen the partitions of the keys. */
  readonly #hashes: readonly KeyHash[]
  /** Set for a preview, which shows the values that stay too. */
  isPreview = false
  /** What has happened to each value of the current record. */
  #outcomes: MaskingOutcome[] = []
  /** Set while a record is walked a second time, because its kept fields contain these masked values. */
  #copiedValues: readonly MaskedValue[] = []
  #removedFields = 0
  #hasPlainText = false
  #timestampMs = noTimestamp
  /** Set for the second attempt at a record that has a part which cannot be decoded. */
  #usesPlaceholders = false
  /** Why parts became placeholders in that attempt. */
  #placeholderReasons: Unmaskable[] = []
  #tally = new TopicTally()

  constructor(survey: TopicSurvey, { domains, pseudonyms, hashes, treatment }: TopicMaskerOptions) {
    this.survey = survey
    this.#domains = domains
    this.#pseudonyms = pseudonyms
    this.#hashes = hashes
    this.#treatment = treatment
    this.#shiftDays = treatment.times === 'shift' ? pseudonyms.shiftDays : 0
    this.#safeFields = survey.tree.masks === 'everything' ? survey.safeFields : undefined
  }

  /** Moves the timestamp of a record along with the event times in it. */
  readonly moveTimestamp = (timestampMs: number): number => shiftTimestamp(timestampMs, this.#shiftDays)

  /** Returns the masked record, or the reason why it is skipped. Await `survey.parts.decoding.prepare` first. */
  mask(record: RecordParts, partition: number): RecordParts | Unmaskable {
    this.#timestampMs = record.timestampMs ?? noTimestamp
    this.#usesPlaceholders = false
    let masked = this.#maskWithCopies(record)
    if (masked instanceof Unmaskable) {
      if (this.#treatment.unmaskable === 'skip') {
        this.#countSkipped(record, masked)
        return masked
      }
      // Try again. The parts that fail now become placeholders, so this attempt cannot fail.
      this.#usesPlaceholders = true
      masked = this.#maskWithCopies(record) as RecordParts
    }
    this.#countRecord()
    // The outcomes are views of a fetch response, which they would keep in memory for each topic.
    if (!this.isPreview) this.#outcomes = []
    if (this.#changesPartition(record.key, masked.key, partition)) this.#tally.repartitionedKeys += 1
    return masked
  }

  /** The fields of the record that was masked last. Needs `isPreview`. */
  lastFields(): PreviewedField[] {
    return this.#outcomes
      .filter(outcome => outcome.isDecoded)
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
    return this.#safeFields?.listValues(this.survey.tree.root) ?? []
  }

  report(): MaskReport {
    const safeValues = this.#safeFields === undefined ? undefined : this.listSafeValues()
    return createTopicReport(this.survey.tree, this.#tally, this.#treatment, safeValues)
  }

  visitValue(node: FieldNode, before: string, type: LeafType, constraint?: Constraint): string | undefined {
    const after = this.#mustMask(node, before, type)
      ? this.#findValidPseudonym(node, before, type, constraint)
      : this.#replaceCopies(node, before, type)
    this.#outcomes.push({ isDecoded: true, node, before, after, type })
    return after
  }

  /** Returns true if the value must be reset to `first`: false, or the enum's first symbol. */
  visitEnumOrBoolean(node: FieldNode, before: string, first: string): boolean {
    const isMasked = isMaskedByDefault(node) ? this.#safeFields?.keepsEnumOrBoolean(node) !== true : node.isMasked
    this.#outcomes.push({ isDecoded: true, node, before, after: isMasked ? first : undefined, type: 'enum or boolean' })
    return isMasked
  }

  /**
   * The fast path, which doesn't decode the value. It handles a masked value whose pseudonym is cached, and a kept value that
   * needs no check. Returns false if the value needs `visitValue` instead.
   */
  visitAscii(node: FieldNode, bytes: Buffer, from: number, to: number, type: AsciiType, splices: Splices): boolean {
    // A field has no tally until a record with that field has been counted.
    const { tally } = node
    if (tally === undefined || this.isPreview || this.#usesPlaceholders) return false
    if (node.isMasked) {
      const caches = tally.pseudonyms?.caches
      const cache = type === 'text' ? caches?.text : caches?.number
      if (cache === undefined) return false
      const pseudonymAt = cache.find(bytes, from, to)
      if (pseudonymAt === notCached) return false
      splices.putRange(from, to, cache.bytes, pseudonymAt, cache.findEnd(pseudonymAt))
    } else {
      if (this.#copiedValues.length > 0 || mayHoldPrivate(bytes, from, to)) return false
      if (type === 'text' && mayBeEncoded(bytes, from, to)) return false
    }
    this.#outcomes.push({ isDecoded: false, node, type, bytes, from, to })
    return true
  }

  /** Handles bytes that would be written unchanged. Throws Unmaskable if they may reveal something that was masked. */
  visitOpaque(node: FieldNode, bytes: Uint8Array): void {
    if (this.#usesPlaceholders) throw new Unmaskable('is binary, and may repeat a part that cannot be decoded')
    const before = Buffer.from(bytes).toString()
    checkBinaryHasNoCopy(before, this.#copiedValues)
    this.#outcomes.push({ isDecoded: true, node, before, after: undefined, type: 'opaque' })
  }

  noteSchemaHeader(node: FieldNode): void {
    this.#outcomes.push({ isDecoded: true, node, before: '', after: undefined, type: 'schema id' })
  }

  noteRemovedField(): void {
    this.#removedFields += 1
  }

  notePlainText(): void {
    this.#hasPlainText = true
  }

  #mustMask(node: FieldNode, text: string, type: LeafType): boolean {
    if (!node.isMasked) return this.#usesPlaceholders && mayRevealUndecodedPart(node, text, type)
    const looksSafe = isMaskedByDefault(node) && this.#safeFields?.keeps(node, text) === true
    return !looksSafe || this.#containsPrivateCopy(text)
  }

  /** Whether a text contains a masked value from a field with a private name, such as `email`. */
  #containsPrivateCopy(text: string): boolean {
    return this.#copiedValues.some(({ node, original }) => {
      const hasPrivateName = findPrivacySignInName(node.path) !== undefined
      return hasPrivateName && text.toLowerCase().includes(original.toLowerCase())
    })
  }

  /** Masks the record, and does so a second time if its kept fields turn out to contain masked values. */
  #maskWithCopies(record: RecordParts): RecordParts | Unmaskable {
    this.#copiedValues = []
    const masked = this.#walk(record)
    if (masked instanceof Unmaskable) return masked
    this.#copiedValues = findCopies(this.#outcomes, this.#getPseudonym)
    return this.#copiedValues.length > 0 ? this.#walk(record) : masked
  }

  #walk(record: RecordParts): RecordParts | Unmaskable {
    this.#outcomes = []
    this.#removedFields = 0
    this.#hasPlainText = false
    const { tree, parts } = this.survey
    if (this.#usesPlaceholders) return tree.visit(this, root => this.#walkWithPlaceholders(record, root))
    return orUnmaskable(() => tree.visit(this, root => parts.walk(record, root, this.#shiftDays)))
  }

  #walkWithPlaceholders(record: RecordParts, root: FieldNode): RecordParts {
    const { parts } = this.survey
    this.#placeholderReasons = []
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
        () => [{ name: header.name, value: createPlaceholder(Buffer.from(header.value ?? []), headerPrefixBytes) }],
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
    this.#placeholderReasons.push(masked)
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
      const random = this.#pseudonyms.random(`${attempt} ${text}`, this.#domains.get(node), randomBytesPerTry)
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
    if (this.#copiedValues.length === 0 || node.isMasked) return undefined
    return isKeptByRule(node) ? this.#replacePrivateCopies(node, text, type) : this.#replaceAllCopies(text, type)
  }

  #replaceAllCopies(text: string, type: LeafType): string | undefined {
    if (type === 'text') return replaceCopies(text, this.#copiedValues)
    if (type === 'hex') checkBinaryHasNoCopy(Buffer.from(text, 'hex').toString(), this.#copiedValues)
    if (type !== 'number') return undefined
    // A number is replaced only as a whole, and only by another number.
    const pseudonym = this.#findExactCopy(text, type)?.pseudonym
    return pseudonym !== undefined && /^-?[\d.]+$/.test(pseudonym) ? pseudonym : undefined
  }

  /** The user has asked to keep this field. So only copies that look private are replaced, and an exact copy gets a warning. */
  #replacePrivateCopies(node: FieldNode, text: string, type: LeafType): string | undefined {
    const privateCopies = this.#copiedValues.filter(copy => isPrivateCopy(copy, text))
    if (type === 'hex') checkBinaryHasNoCopy(Buffer.from(text, 'hex').toString(), privateCopies)
    const exactCopy = this.#findExactCopy(text, type)
    if (exactCopy !== undefined) node.stats.warning ??= `it repeats ${exactCopy.node.path}`
    return type === 'text' ? replaceCopies(text, privateCopies) : undefined
  }

  #findExactCopy(text: string, type: LeafType): MaskedValue | undefined {
    const mayBeEqualByChance = type !== 'text' && text.length < copiedDigitsMin
    return mayBeEqualByChance ? undefined : this.#copiedValues.find(copy => copy.original === text)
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
    if (this.#usesPlaceholders) for (const failure of this.#placeholderReasons) tally.placeholders.add(failure)
    for (const outcome of this.#outcomes) {
      const { node } = outcome
      const fieldTally = node.tally ?? this.#addFieldTally(node)
      if (outcome.isDecoded) countDecoded(outcome, fieldTally)
      else countAscii(node, fieldTally)
    }
  }

  #addFieldTally(node: FieldNode): FieldTally {
    // `visitAscii` uses cached pseudonyms only for a field with `pseudonyms`, and never for a record's whole value.
    const isAlwaysMasked = node.isMasked && node.path !== 'value' && this.#safeFields?.mayKeep(node) !== true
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

const isMaskedByDefault = ({ isMasked, rule }: FieldNode): boolean => isMasked && rule === undefined
const isKeptByRule = ({ isMasked, rule }: FieldNode): boolean => !isMasked && rule !== undefined

/**
 * The values of a part that cannot be decoded cannot be searched for in the kept fields. But those often quote the part, as the
 * exception in a dead-letter header does. So only harmless-looking values that a rule keeps are left unmasked.
 */
function mayRevealUndecodedPart(node: FieldNode, text: string, type: LeafType): boolean {
  if (!isKeptByRule(node) || type === 'hex') return true
  return quotationPattern.test(text) || findPrivacySignInValue(text) !== undefined
}

/** Counts a value that took the fast path. A kept one has been checked there, and doesn't look private. */
function countAscii({ isMasked }: FieldNode, tally: FieldTally): void {
  if (isMasked) {
    tally.masked += 1
  } else {
    tally.kept += 1
    tally.stats.privacyChecks += 1
  }
}

/** Matches the pseudonym of an email address, which must not make a kept value look private. */
const emailPseudonymPattern = /[a-z]{15}@example\.invalid/g

/** A kept value in which a copy was replaced counts as both masked and kept. */
function countDecoded({ node, before, after, type }: DecodedOutcome, tally: FieldTally): void {
  if (after !== undefined) tally.masked += 1
  const revealsNothing = node.isMasked && (after !== undefined || isPunctuation(before))
  if (revealsNothing && type !== 'schema id') return
  tally.kept += 1
  if (type === 'opaque') tally.stats.warning = 'it cannot be decoded, so it was not checked'
  else if (type === 'enum or boolean' || type === 'schema id') tally.stats.enumsAndBooleans += 1
  else tally.stats.checkPrivacy(after?.replace(emailPseudonymPattern, '') ?? before)
}

/** A text without letters and digits has no pseudonym, and reveals nothing. */
const isPunctuation = (text: string): boolean => !/[\p{L}\d]/u.test(text)

/** A text that is long, or has whitespace, quotes or assignments, may quote a record. */
const quotationPattern = /[\s"=]|^.{100}/

const keyPlaceholderDomain: Domain = { name: 'placeholders of keys', kind: 'id', mustBeUnique: true }

function checkBinaryHasNoCopy(decoded: string, copies: readonly MaskedValue[]): void {
  if (replaceCopies(decoded, copies) !== undefined) throw new Unmaskable('has a copy of a masked value in binary data')
}
