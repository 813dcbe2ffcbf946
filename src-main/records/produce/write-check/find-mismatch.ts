// Finds out whether a key or value (a "part") that is about to be produced would break the topic's consumers. Its format is compared
// with a sample of the topic's records, and with the topic's subject in the registry.
// Example: plain JSON for a topic of Avro records → "is plain JSON, but the topic’s recent values are Avro…".
// A part is "framed", or has an "envelope", if a prefix or a header names its schema.
// A part's `PartFormat` has one of three kinds: `envelope`, `text` (which includes JSON) or `binary`.
//
// `usage` describes the sample:
// - `windows` has the formats of consecutive records, from several positions in the topic;
// - `expected` is the broad class that most of the sample belongs to, such as `json`, `framed` or `partly-framed`;
// - `mostFrequent` is the exact `PartFormat` that most of the recent records have;
// - `hasEstablishedFormat` says that the sample is clear enough to be trusted over the registry.
import { oncePer } from '../../../base/once.ts'
import { formatNames } from '../../../contract/envelope.ts'
import { findInvalidUuid } from '../../../formats/decoders/avro/avro-write.ts'
import { DecodeError, type SchemaCheck } from '../../../formats/decoders/decoder.ts'
import type { Decoding, SchemaSources } from '../../../formats/decoders/decoding.ts'
import { findSchemaDecoders } from '../../../formats/decoders/schemas/find-decoders.ts'
import { hasEnvelopeHeader } from '../../../formats/decoders/schemas/framings.ts'
import { createJsonCheck } from '../../../formats/decoders/schemas/json-validator.ts'
import type { RegisteredSchema } from '../../../formats/decoders/schemas/schemas.ts'
import { removeContext } from '../../../formats/decoders/schemas/subject-relation.ts'
import { toPoison } from '../../../formats/decoders/topic-format/poison-check.ts'
import { isDominant } from '../../../formats/decoders/topic-format/usual-format.ts'
import { describePart, type PartFormat, type WrittenBytes } from './part-format.ts'
import type { SubjectOfPart } from './subject-lookup.ts'
import type { PartUsage, RecordOrigin } from './topic-usage.ts'

/** What is known about the keys or the values of a topic, and how to read those that are about to be written. */
export interface MismatchContext {
  readonly part: 'key' | 'value'
  /** What a sample of the topic's records shows. */
  readonly usage: PartUsage
  /** The topic's subject in the registry, such as `orders-value`, with its latest schema if it exists. */
  readonly subject: SubjectOfPart
  readonly decoding: Decoding
  /** True if the records are copied from another topic, and their schemas will be registered anew for this one. */
  readonly getsNewSchemaIds: boolean
  /** Where `decoding` finds the schemas of the new records. If they are copied, `topic` is the one that they come from. */
  readonly source: SchemaSources & RecordOrigin
}

/** Says why a key or value does not fit the topic, completing "the value…". Undefined if it fits. */
export function findTopicMismatch(record: WrittenBytes, context: MismatchContext): string | undefined {
  const { part, decoding } = context
  const bytes = record[part]
  const format = describePart(decoding, part, record)
  if (bytes === null || format === undefined) return undefined
  return (
    findPoisonProblem(format, bytes, record, context) ??
    findFormatMismatch(format, context) ??
    findSubjectMismatch(format, record, context) ??
    (format.envelope?.format === 'AVRO' ? findUuidMismatch(bytes, record, context) : undefined)
  )
}

/**
 * Reports a part that the app's record list would mark as a poison record. That happens if it is not JSON in a topic of JSON, or has no
 * schema id in a topic whose other records have one.
 */
function findPoisonProblem(
  format: PartFormat,
  bytes: Uint8Array,
  record: WrittenBytes,
  context: MismatchContext,
): string | undefined {
  const { part, usage, decoding } = context
  const poison = toPoison(decoding.checkFormat(part, bytes, record))
  if (poison === undefined) return undefined
  // A few JSON records don't prove that the topic is meant only for JSON.
  if (usage.expected.kind === 'json' && !usage.hasEstablishedFormat) return undefined
  // For text without a schema id, it helps more to name the topic's format.
  const lacksFraming = format.kind === 'text' && usage.expected.kind === 'framed'
  return (lacksFraming ? describeConflict(format, context) : undefined) ?? poison.problem
}

const describeConflict = (format: PartFormat, { part, usage: { mostFrequent } }: MismatchContext): string | undefined =>
  mostFrequent && `is ${format.label}, but the topic’s recent ${part}s are ${mostFrequent.label}`

/** Reports a part in another format than the topic's usual one. This app could decode it, but the topic's consumers could not. */
function findFormatMismatch(format: PartFormat, context: MismatchContext): string | undefined {
  const { mostFrequent, windows, hasEstablishedFormat, expected } = context.usage
  if (mostFrequent === undefined || !hasEstablishedFormat) return undefined
  if (format.problem !== undefined && mostFrequent.kind === 'envelope') return `cannot be read with its schema: ${format.problem}`
  // A topic that is migrating to a schema still has plain records.
  if (expected.kind === 'partly-framed' && format.kind === 'text') return undefined
  // The conflict must hold for most of the sample, not just for the newest records.
  const isConflict = conflicts(format, mostFrequent) && isDominant(windows, sampled => conflicts(format, sampled))
  return isConflict ? describeConflict(format, context) : undefined
}

/** Whether a consumer of the sampled format would fail on the new one. */
function conflicts(format: PartFormat, sampled: PartFormat): boolean {
  // Two formats have the same signature if one deserializer can read both. A consumer of text can read any bytes.
  const isSameFormat = format.signature === sampled.signature
  if (isSameFormat || sampled.kind === 'text') return false
  // A part whose schema is unavailable may well have the right envelope.
  if (sampled.kind === 'envelope') return !format.hasUnavailableSchema
  // The sampled part has a schema id, but its schema is unavailable. Then only text is certain to be wrong.
  if (sampled.hasUnavailableSchema) return format.kind === 'text'
  return conflictsWithPlainBinary(format, sampled)
}

/**
 * Handles a sampled format that is binary and has no schema. Such formats are only guessed, so another one of them is never a conflict.
 * A framed part or JSON is always a conflict. Other text is one only if the sampled format was recognized.
 */
function conflictsWithPlainBinary(format: PartFormat, sampled: PartFormat): boolean {
  // A `bare` part was encoded with a schema, but does not name it.
  const isFramed = format.envelope !== undefined && format.envelope.framing !== 'bare'
  // `hex` is the decoder for unrecognized bytes.
  const isSampledFormatRecognized = sampled.decoder !== 'hex'
  return isFramed || format.isJson || (format.kind === 'text' && isSampledFormatRecognized)
}

/** Compares the part with the topic's subject. A framed part must use that subject, and plain JSON must match its JSON Schema. */
function findSubjectMismatch(format: PartFormat, record: WrittenBytes, context: MismatchContext): string | undefined {
  const { part, usage, subject } = context
  const { name: subjectName, latest: latestSchema } = subject
  if (latestSchema === undefined) return undefined
  // Even if consumers can deserialize such a part, they lose some of its data.
  if (format.problem !== undefined && format.envelope?.subject === subjectName)
    return `cannot be read with its schema: ${format.problem}`
  if (format.envelope !== undefined) return findForeignSubject(format.envelope.subject, context)
  if (format.isJson && usage.expected.kind === 'json') {
    // Apicurio's headers also accompany Avro in its JSON encoding, which is plain JSON.
    if (hasEnvelopeHeader(part, record.headers)) return undefined
    if (latestSchema.type === 'JSON') {
      const check = checkPlainJson(record[part], latestSchema)
      return check !== undefined && 'misfit' in check ? `does not match the subject ${subjectName}: ${check.misfit}` : undefined
    }
  }
  return needsSchemaId(format, usage)
    ? `is ${format.label}, but the topic has the ${formatNames[latestSchema.type]} subject ${subjectName}`
    : undefined
}

const getJsonCheck = oncePer(({ schema, references }: RegisteredSchema) => createJsonCheck(schema, references))

export const checkPlainJson = (bytes: Uint8Array | null, schema: RegisteredSchema): SchemaCheck =>
  getJsonCheck(schema)(Buffer.from(bytes ?? []).toString('utf8'))

/** Whether to report that a part has no schema id, although the topic has a subject. */
function needsSchemaId(format: PartFormat, { hasEstablishedFormat, mostFrequent }: PartUsage): boolean {
  // An established format counts for more than the subject, and `findFormatMismatch` has already checked it. A binary format is the
  // exception: those records may be the subject's Avro without an id, so the subject still applies.
  const isSubjectOverruled = hasEstablishedFormat && mostFrequent?.kind !== 'binary'
  if (isSubjectOverruled) return false
  // Text is always reported. A binary part may be Avro without an id, so it is reported only if the sample has nothing to compare it with.
  const isSampleEmpty = mostFrequent === undefined
  return format.kind === 'text' || isSampleEmpty
}

/** Reports a part that uses another subject than the topic's own, unless sampled records do so too. */
function findForeignSubject(
  usedSubject: string | undefined,
  { part, usage, subject, getsNewSchemaIds }: MismatchContext,
): string | undefined {
  if (usedSubject === undefined || removeContext(usedSubject) === subject.name) return undefined
  // A copy registers a schema from a subject such as `source-value` under the target's own subject, so that is no mismatch.
  if (getsNewSchemaIds && usedSubject.endsWith(`-${part}`)) return undefined
  const sampledSubjects = usage.windows.flat().flatMap(it => it.envelope?.subject ?? [])
  const sampleUsesOnlyTopicSubject = sampledSubjects.every(it => removeContext(it) === subject.name)
  return sampleUsesOnlyTopicSubject ? `uses the subject ${usedSubject}, but the topic’s subject is ${subject.name}` : undefined
}

/** Reports an invalid value in an Avro field of the logical type `uuid`. Avro accepts any string, but consumers that convert it fail. */
export function findUuidMismatch(
  bytes: Uint8Array,
  record: WrittenBytes,
  { part, decoding, source }: MismatchContext,
): string | undefined {
  try {
    // The first decoder is that of the most likely schema, and its layout has the parsed Avro type.
    const layout = findSchemaDecoders(source, part, bytes, record)[0]?.layout?.(bytes)
    const problem =
      layout?.format === 'avro' || layout?.format === 'avro-json'
        ? findInvalidUuid(layout.type, decoding.compact(part, bytes, record))
        : undefined
    return problem && `may be rejected by consumers: ${problem}`
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}
