// Masks the records of one topic. This is the second of two passes. The first, the "survey", has built a tree with a `FieldNode` for each
// field. A node says whether its field is masked (`isMasked`), and has the user's explicit `rule` for it, if there is one.
// `survey.parts` decodes a record's "parts": its key, value and headers. It walks their fields, calls the `visit…` methods below for every
// value, and writes back the replacements. A value that is not masked is "kept". If a part cannot be masked, the walk throws `Unmaskable`.
// A record may be walked more than once:
// - If `name` is masked in `{"name": "Ada", "error": "No account for Ada"}`, a second walk replaces the "copy" of `Ada` in `error`.
// - If a part cannot be masked, the record is either skipped, or masked again with a "placeholder" (filler bytes) for that part.
import type { MaskReport } from '../../contract/slice-contents.ts'
import type { PreviewedField, SafeValues } from '../../contract/views/masking.ts'
import { withoutWindow } from '../../formats/decoders/streams/streams-key.ts'
import { findCopies, mayBeEncoded, type MaskedValue } from './copies.ts'
import type { Domains } from './domains.ts'
import type { Splices } from './formats/splices.ts'
import { keyHashes, type KeyHash } from './key-partitioning.ts'
import { countOutcome, hasOnlyPunctuation, type MaskingOutcome } from './outcomes.ts'
import { createPlaceholder } from './placeholders.ts'
import { shiftTimestamp } from './pseudonyms/dates.ts'
import type { Domain, LeafType } from './pseudonyms/domain.ts'
import { notCached } from './pseudonyms/pseudonym-cache.ts'
import type { Pseudonyms } from './pseudonyms/pseudonyms.ts'
import { checkBinaryHasNoCopy, replaceCopiesInKeptValue } from './replace-copies.ts'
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
/** A placeholder can keep the first bytes of its part, if they are a schema id. A header has none. */
const headerPrefixBytes = 0
const previewChars = 200

interface TopicMaskerOptions {
  readonly domains: Domains
  readonly pseudonyms: Pseudonyms
  readonly hashes: readonly KeyHash[]
  readonly treatment: MaskingTreatment
}

/** The second pass over a topic. It masks each record, checks the result, and counts what was masked and kept. */
export class TopicMasker implements FieldVisitor {
  readonly survey: TopicSurvey
  /** Whether times are shifted, and whether an unmaskable record is skipped or gets placeholders. */
  readonly #treatment: MaskingTreatment
  /** Zero unless times are shifted. */
  readonly #shiftDays: number
  /** Knows which values look safe, such as `status: "PAID"`. Set only if the user masks everything but those (`keepSafe`). */
  readonly #safeFields: TopicSurvey['safeFields']
  /** A domain is a group of fields in which equal values get equal pseudonyms. */
  readonly #domains: Domains
  readonly #pseudonyms: Pseudonyms
  /** The hash functions with which producers may have chosen the partitions of the keys. */
  readonly #hashes: readonly KeyHash[]
  /** The caller sets this for a preview, which needs the text of every value, including the kept ones. */
  isPreview = false
  /** What has happened to each value of the current record. */
  #outcomes: MaskingOutcome[] = []
  /** Set while a record is walked a second time, because its kept fields contain these masked values. */
  #copiedValues: readonly MaskedValue[] = []
  /** The number of Protobuf fields that were removed from the current record, because its schema doesn't describe them. */
  #removedFields = 0
  /** Whether the current record's value was masked as one text, although it may have a structure. */
  #hasPlainText = false
  /** The current record's timestamp. A number near it is masked as a time. */
  #timestampMs = noTimestamp
  /** Set for the second attempt at a record that has a part which cannot be decoded. */
  #usesPlaceholders = false
  /** Why parts became placeholders in that attempt. */
  #placeholderReasons: Unmaskable[] = []
  /** The counts for the report. Each field's own counts are also attached to its node, as `node.tally`. */
  #tally = new TopicTally()

  constructor(survey: TopicSurvey, { domains, pseudonyms, hashes, treatment }: TopicMaskerOptions) {
    this.survey = survey
    this.#domains = domains
    this.#pseudonyms = pseudonyms
    this.#hashes = hashes
    this.#treatment = treatment
    this.#shiftDays = treatment.times === 'shift' ? pseudonyms.shiftDays : 0
    this.#safeFields = survey.tree.defaultMasking === 'everything' ? survey.safeFields : undefined
  }

  /** Moves the timestamp of a record along with the event times in it. */
  readonly moveTimestamp = (timestampMs: number): number => shiftTimestamp(timestampMs, this.#shiftDays)

  /** Returns the masked record, or the reason why it is skipped. Its schemas must have been loaded with `survey.parts.decoding.prepare`. */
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
    // Release the outcomes, because they point into the fetch response and would keep it in memory.
    if (!this.isPreview) this.#outcomes = []
    if (this.#changesPartition(record.key, masked.key, partition)) this.#tally.repartitionedKeys += 1
    return masked
  }

  /** The readable fields of the record that was masked last, without binary data and schema ids. Needs `isPreview`. */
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

  /** Returns the replacement of a decoded value, or undefined to keep it. `constraint` is what a JSON Schema demands of the value. */
  visitValue(node: FieldNode, before: string, type: LeafType, constraint?: Constraint): string | undefined {
    const after = this.#mustMask(node, before, type)
      ? this.#findValidPseudonym(node, before, type, constraint)
      : replaceCopiesInKeptValue(node, before, type, this.#copiedValues)
    this.#outcomes.push({ isDecoded: true, node, before, after, type })
    return after
  }

  /** Returns true if the value must be reset to `first`: false, or the enum's first symbol. */
  visitEnumOrBoolean(node: FieldNode, before: string, first: string): boolean {
    const looksSafe = isMaskedByDefault(node) && this.#safeFields?.keepsEnumOrBoolean(node) === true
    const isMasked = node.isMasked && !looksSafe
    this.#outcomes.push({ isDecoded: true, node, before, after: isMasked ? first : undefined, type: 'enum or boolean' })
    return isMasked
  }

  /**
   * The fast path, which doesn't decode the value. It handles a masked value whose pseudonym is cached, and a kept value that
   * needs no check. A replacement is added to `splices`, the list of edits to `bytes`. Returns false if the value needs `visitValue`.
   */
  visitAscii(node: FieldNode, bytes: Buffer, from: number, to: number, type: AsciiType, splices: Splices): boolean {
    // A field has no tally until a record with that field has been counted.
    const { tally } = node
    if (tally === undefined || this.isPreview || this.#usesPlaceholders) return false
    const isHandled = node.isMasked
      ? putCachedPseudonym(tally, bytes, from, to, type, splices)
      : this.#canKeepUnchecked(bytes, from, to, type)
    if (isHandled) this.#outcomes.push({ isDecoded: false, node, type, bytes, from, to })
    return isHandled
  }

  /** A kept value must be decoded if it may look private, or if it may contain a copy of a masked value, even in Base64 or URL encoding. */
  #canKeepUnchecked(bytes: Buffer, from: number, to: number, type: AsciiType): boolean {
    if (this.#copiedValues.length > 0 || mayHoldPrivate(bytes, from, to)) return false
    const mayHideCopy = type === 'text' && mayBeEncoded(bytes, from, to)
    return !mayHideCopy
  }

  /** Handles bytes that cannot be decoded, and would be written unchanged. Throws Unmaskable if they may reveal a masked value. */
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
    // A kept field is masked after all if it may quote a part that had to be replaced by a placeholder.
    if (!node.isMasked) return this.#usesPlaceholders && mayRevealUndecodedPart(node, text, type)
    // In a masked field, a value is kept after all if no rule applies, it looks safe, and it contains no private copy.
    const looksSafe = isMaskedByDefault(node) && this.#safeFields?.isSafeValue(node, text) === true
    const canKeep = looksSafe && !this.#containsPrivateCopy(text)
    return !canKeep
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

  /** Walks the record once. `tree.visit(this, …)` directs the walk's calls to the `visit…` and `note…` methods of this object. */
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
      // Only a key with a schema gets filler bytes. Any other key gets random ones.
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
    // A text such as "--" has no pseudonym, and reveals nothing.
    if (pseudonym === text && hasOnlyPunctuation(text)) return undefined
    if (constraint === undefined || constraint.accepts(pseudonym)) return pseudonym
    return this.#generateFromSchema(node, text, constraint)
  }

  /** Generates a value that the schema accepts. The random bytes depend on the text, so equal texts get equal results. */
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
      countOutcome(outcome, fieldTally)
    }
  }

  #addFieldTally(node: FieldNode): FieldTally {
    // The fast path replaces values without examining them. A record's whole value must be examined, because it may have fields inside,
    // as CSV does. So must the values of a field in which some look safe.
    const mustExamineValues = () => node.path === 'value' || this.#safeFields?.mayHaveSafeValues(node) === true
    const canUseFastPath = node.isMasked && !mustExamineValues()
    const fastPathPseudonyms = canUseFastPath ? this.#pseudonyms.forDomain(this.#domains.get(node)) : undefined
    node.tally = { masked: 0, kept: 0, stats: new SurveyedFieldStats(), fastPathPseudonyms }
    this.#tally.fields.set(node, node.tally)
    return node.tally
  }

  /** Whether the key hashed to its partition before it was masked, and no longer does. */
  #changesPartition(before: Uint8Array | null, after: Uint8Array | null, partition: number): boolean {
    const { partitionCount } = this.survey
    if (!before || !after) return false
    if (before === after || partitionCount <= 1) return false
    for (const hash of this.#hashes) {
      // Kafka Streams partitions a windowed key without its window.
      const partitionAfter = keyHashes[hash](withoutWindow(after)) % partitionCount
      if (partitionAfter === partition) continue
      const partitionBefore = keyHashes[hash](withoutWindow(before)) % partitionCount
      if (partitionBefore === partition) return true
    }
    return false
  }
}

/** Adds an edit to `splices` that replaces a range of bytes by their pseudonym. Returns false if that is not in the cache. */
function putCachedPseudonym(
  tally: FieldTally,
  bytes: Buffer,
  from: number,
  to: number,
  type: AsciiType,
  splices: Splices,
): boolean {
  const caches = tally.fastPathPseudonyms?.caches
  const cache = type === 'text' ? caches?.text : caches?.number
  if (cache === undefined) return false
  // The cache stores all its pseudonyms in one buffer, `cache.bytes`, and returns a position in it.
  const pseudonymAt = cache.find(bytes, from, to)
  if (pseudonymAt === notCached) return false
  splices.putRange(from, to, cache.bytes, pseudonymAt, cache.findEnd(pseudonymAt))
  return true
}

const isMaskedByDefault = ({ isMasked, rule }: FieldNode): boolean => isMasked && rule === undefined
const isKeptByRule = ({ isMasked, rule }: FieldNode): boolean => !isMasked && rule !== undefined

/**
 * Kept fields often quote other parts of their record, as the exception in a dead-letter header does. If such a part cannot be decoded,
 * its values are unknown, so their copies cannot be found. A value then stays unmasked only if a rule keeps it and it looks harmless.
 * Bytes (the type `hex`) never count as harmless.
 */
function mayRevealUndecodedPart(node: FieldNode, text: string, type: LeafType): boolean {
  if (!isKeptByRule(node) || type === 'hex') return true
  return quotationPattern.test(text) || findPrivacySignInValue(text) !== undefined
}

/** A text that is long, or has whitespace, quotes or assignments, may quote a record. */
const quotationPattern = /[\s"=]|^.{100}/

const keyPlaceholderDomain: Domain = { name: 'placeholders of keys', kind: 'id', mustBeUnique: true }
