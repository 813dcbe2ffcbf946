// Finds out whether a key or value (a "part") that is about to be produced would break the topic's consumers.
// Example: plain JSON for a topic of Avro records → "is plain JSON, but the topic’s recent values are Avro…".
// The part's format is compared with a sample of the topic (`usage`), which is read in "windows" from several positions:
// - `usage.expected` is the format by which the record list marks unfit records as "poison";
// - `usage.typical` is the most frequent recent format;
// - `usage.isEstablished` means that the sample is large enough to count for more than the topic's subject in the registry.
// A part is "framed", or has an "envelope", if a prefix or a header names its schema.
import { contextPrefix } from '../../../connections/registry/schema-reader.ts'
import { formatNames } from '../../../contract/envelope.ts'
import { findInvalidUuid } from '../../../formats/decoders/avro/avro-write.ts'
import { DecodeError } from '../../../formats/decoders/decoder.ts'
import type { Decoding, SchemaSources } from '../../../formats/decoders/decoding.ts'
import { findSchemaDecoders } from '../../../formats/decoders/schemas/find-decoders.ts'
import { hasEnvelopeHeader } from '../../../formats/decoders/schemas/framings.ts'
import { createJsonCheck } from '../../../formats/decoders/schemas/json-validator.ts'
import { toPoison } from '../../../formats/decoders/topic-format/poison-check.ts'
import { isDominant } from '../../../formats/decoders/topic-format/usual-format.ts'
import { describePart, type PartFormat, type WrittenBytes } from './part-format.ts'
import type { SubjectOfPart } from './subject-lookup.ts'
import type { PartUsage } from './topic-usage.ts'

/** What is known about the keys or the values of a topic, and how to read those that are about to be written. */
export interface MismatchContext {
  readonly part: 'key' | 'value'
  readonly usage: PartUsage
  readonly subject: SubjectOfPart
  readonly decoding: Decoding
  /** The records are a copy, whose schemas will be registered for the target. */
  readonly isRenumbered: boolean
  /** The schemas of `decoding`. For a copy, the topic is the source. */
  readonly source: SchemaSources & { readonly topic: string }
}

/**
 * Says why a key or value does not fit the topic, completing "the value…". Undefined if it fits. JSON, text and schema ids are judged as in
 * the list of records. The other checks cover what the list does not mark.
 */
export function findTopicMismatch(record: WrittenBytes, context: MismatchContext): string | undefined {
  const { part, usage, decoding } = context
  const bytes = record[part]
  const format = describePart(decoding, part, record)
  if (bytes === null || format === undefined) return undefined
  const poison = toPoison(decoding.checkFormat(part, bytes, record))
  // In a tiny JSON topic, one more record would change the expected format, so nothing counts as poison there.
  const isExpectationReliable = usage.isEstablished || usage.expected.kind !== 'json'
  if (poison !== undefined && isExpectationReliable) {
    const lacksFraming = format.kind === 'text' && usage.expected.kind === 'framed'
    const conflict = lacksFraming ? describeConflict(format, context) : undefined
    return conflict ?? poison.problem
  }
  return (
    findFormatMismatch(format, context) ??
    findSubjectMismatch(format, record, context) ??
    (format.envelope?.format === 'AVRO' ? findUuidMismatch(bytes, record, context) : undefined)
  )
}

const describeConflict = (format: PartFormat, { part, usage: { typical } }: MismatchContext): string | undefined =>
  typical && `is ${format.label}, but the topic’s recent ${part}s are ${typical.label}`

/** The record list can show every framing and binary format, but a consumer reads only the topic's usual one. */
function findFormatMismatch(format: PartFormat, context: MismatchContext): string | undefined {
  const { typical, windows, isEstablished, expected } = context.usage
  if (typical === undefined || !isEstablished) return undefined
  if (format.problem !== undefined && typical.kind === 'envelope') return `cannot be read with its schema: ${format.problem}`
  // A topic that is migrating to a schema still has plain records.
  if (expected.kind === 'partly-framed' && format.kind === 'text') return undefined
  const isConflict = conflicts(format, typical) && isDominant(windows, sampled => conflicts(format, sampled))
  return isConflict ? describeConflict(format, context) : undefined
}

/** Whether a consumer of the sampled format would fail on the new one. */
function conflicts(format: PartFormat, sampled: PartFormat): boolean {
  const isSameFormat = format.signature === sampled.signature
  if (isSameFormat || sampled.kind === 'text') return false
  // A part whose schema is unavailable may well have the right envelope.
  if (sampled.kind === 'envelope') return !hasUnavailableSchema(format)
  if (hasUnavailableSchema(sampled)) return format.kind === 'text'
  // The sampled part is binary without a schema. Such formats are detected by heuristics, so two of them never count as a conflict.
  const isFramed = format.envelope !== undefined && format.envelope.framing !== 'bare'
  const isSampledFormatRecognized = sampled.decoder !== 'hex'
  return isFramed || format.class === 'json' || (format.kind === 'text' && isSampledFormatRecognized)
}

/** The part has a schema id, but the registry could not be queried. */
const hasUnavailableSchema = (format: PartFormat): boolean => format.class === 'unknown'

/** Compares the part with the registry subject that is named after the topic, such as `orders-value`. */
function findSubjectMismatch(format: PartFormat, record: WrittenBytes, context: MismatchContext): string | undefined {
  const { part, usage, subject } = context
  const { name: subjectName, latest: latestSchema } = subject
  if (latestSchema === undefined) return undefined
  if (format.envelope !== undefined) return findForeignSubject(format.envelope.subject, context)
  if (format.class === 'json' && usage.expected.kind === 'json') {
    // Apicurio's headers also accompany Avro in its JSON encoding, which is plain JSON.
    if (hasEnvelopeHeader(part, record.headers)) return undefined
    if (latestSchema.type === 'JSON') {
      const checkResult = createJsonCheck(
        latestSchema.schema,
        latestSchema.references,
      )(Buffer.from(record[part] ?? []).toString('utf8'))
      return checkResult !== undefined && 'misfit' in checkResult
        ? `does not match the subject ${subjectName}: ${checkResult.misfit}`
        : undefined
    }
  }
  // If the topic has enough records without a schema id, its subject is probably unused. Binary records are the exception, because they
  // may be the subject's Avro without an id.
  const isSubjectInUse = !usage.isEstablished || usage.typical?.kind === 'binary'
  const lacksSchema = format.kind === 'text' || usage.typical === undefined
  return isSubjectInUse && lacksSchema
    ? `is ${format.label}, but the topic has the ${formatNames[latestSchema.type]} subject ${subjectName}`
    : undefined
}

/** Removes the registry context from a subject: `:.staging:orders-value` → `orders-value`. */
const removeContext = (subject: string): string => subject.slice(contextPrefix(subject).length)

/** Reports a part that uses another subject than the topic's own, unless sampled records do so too. */
function findForeignSubject(
  usedSubject: string | undefined,
  { part, usage, subject, isRenumbered }: MismatchContext,
): string | undefined {
  if (usedSubject === undefined || removeContext(usedSubject) === subject.name) return undefined
  // A copy moves a schema to the target's subject, unless its subject is named after the record.
  if (isRenumbered && usedSubject.endsWith(`-${part}`)) return undefined
  const sampledSubjects = usage.windows.flat().flatMap(it => it.envelope?.subject ?? [])
  const sampleUsesOnlyTopicSubject = sampledSubjects.every(it => removeContext(it) === subject.name)
  return sampleUsesOnlyTopicSubject ? `uses the subject ${usedSubject}, but the topic’s subject is ${subject.name}` : undefined
}

/** Avro allows any string, but consumers that convert the logical type fail. */
function findUuidMismatch(
  bytes: Uint8Array,
  record: WrittenBytes,
  { part, decoding, source }: MismatchContext,
): string | undefined {
  try {
    // The first decoder is that of the most likely schema, and its layout has the parsed Avro type.
    const layout = findSchemaDecoders(source, part, bytes, record)[0]?.layout?.(bytes)
    const problem = layout?.format === 'avro' ? findInvalidUuid(layout.type, decoding.compact(part, bytes, record)) : undefined
    return problem && `may be rejected by consumers: ${problem}`
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}
