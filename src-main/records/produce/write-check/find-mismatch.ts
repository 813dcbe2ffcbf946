// Finds out whether a key or value (a "part") that is about to be produced would break the topic's consumers. Its format is compared
// with a sample of the topic's records, and with the topic's subject in the registry.
// Example: plain JSON for a topic of Avro records → "is plain JSON, but the topic’s recent values are Avro…".
// A part is "framed", or has an "envelope", if a prefix or a header names its schema.
// The sample (`usage`) consists of *windows*: consecutive records from several positions in the topic. `usage.expected` is the format that
// most of them have, and `hasEstablishedFormat` says that there are enough of them to trust it over the registry.
import { contextPrefix } from '../../../connections/registry/schema-reader.ts'
import { formatNames } from '../../../contract/envelope.ts'
import { findInvalidUuid } from '../../../formats/decoders/avro/avro-write.ts'
import { DecodeError } from '../../../formats/decoders/decoder.ts'
import type { Decoding, SchemaSources } from '../../../formats/decoders/decoding.ts'
import { findSchemaDecoders } from '../../../formats/decoders/schemas/find-decoders.ts'
import { hasEnvelopeHeader } from '../../../formats/decoders/schemas/framings.ts'
import { createJsonCheck } from '../../../formats/decoders/schemas/json-validator.ts'
import type { RegisteredSchema } from '../../../formats/decoders/schemas/schemas.ts'
import { toPoison } from '../../../formats/decoders/topic-format/poison-check.ts'
import { isDominant } from '../../../formats/decoders/topic-format/usual-format.ts'
import { describePart, type PartFormat, type WrittenBytes } from './part-format.ts'
import type { SubjectOfPart } from './subject-lookup.ts'
import type { PartUsage } from './topic-usage.ts'

/** What is known about the keys or the values of a topic, and how to read those that are about to be written. */
export interface MismatchContext {
  readonly part: 'key' | 'value'
  /** What a sample of the topic's records shows. */
  readonly usage: PartUsage
  readonly subject: SubjectOfPart
  readonly decoding: Decoding
  /** The records are a copy, whose schemas will be registered for the target. */
  readonly getsNewSchemaIds: boolean
  /** The schemas of `decoding`. For a copy, the topic is the source. */
  readonly source: SchemaSources & { readonly topic: string }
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

/** Applies the check by which the record list marks a record as poison: it lacks the JSON or the schema id that the others have. */
function findPoisonProblem(
  format: PartFormat,
  bytes: Uint8Array,
  record: WrittenBytes,
  context: MismatchContext,
): string | undefined {
  const { part, usage, decoding } = context
  const poison = toPoison(decoding.checkFormat(part, bytes, record))
  if (poison === undefined) return undefined
  // In a tiny JSON topic, one more record would change the expected format.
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
  const isSameFormat = format.signature === sampled.signature
  if (isSameFormat || sampled.kind === 'text') return false
  // A part whose schema is unavailable may well have the right envelope.
  if (sampled.kind === 'envelope') return !format.hasUnavailableSchema
  if (sampled.hasUnavailableSchema) return format.kind === 'text'
  // The sampled part is binary without a schema. Such formats are detected by heuristics, so two of them never count as a conflict.
  // The framing `bare` means that the record does not name its schema. `hex` is the decoder for unrecognized bytes.
  const isFramed = format.envelope !== undefined && format.envelope.framing !== 'bare'
  const isSampledFormatRecognized = sampled.decoder !== 'hex'
  return isFramed || format.isJson || (format.kind === 'text' && isSampledFormatRecognized)
}

/** Compares the part with the registry subject that is named after the topic, such as `orders-value`. */
function findSubjectMismatch(format: PartFormat, record: WrittenBytes, context: MismatchContext): string | undefined {
  const { part, usage, subject } = context
  const { name: subjectName, latest: latestSchema } = subject
  if (latestSchema === undefined) return undefined
  if (format.envelope !== undefined) return findForeignSubject(format.envelope.subject, context)
  if (format.isJson && usage.expected.kind === 'json') {
    // Apicurio's headers also accompany Avro in its JSON encoding, which is plain JSON.
    if (hasEnvelopeHeader(part, record.headers)) return undefined
    if (latestSchema.type === 'JSON') {
      const violation = findJsonSchemaViolation(record[part], latestSchema)
      return violation === undefined ? undefined : `does not match the subject ${subjectName}: ${violation}`
    }
  }
  return needsSchemaId(format, usage)
    ? `is ${format.label}, but the topic has the ${formatNames[latestSchema.type]} subject ${subjectName}`
    : undefined
}

function findJsonSchemaViolation(bytes: Uint8Array | null, { schema, references }: RegisteredSchema): string | undefined {
  const check = createJsonCheck(schema, references)
  const result = check(Buffer.from(bytes ?? []).toString('utf8'))
  return result !== undefined && 'misfit' in result ? result.misfit : undefined
}

/** Whether a part without a schema id should have one, given that the topic has a subject. */
function needsSchemaId(format: PartFormat, { hasEstablishedFormat, mostFrequent }: PartUsage): boolean {
  // If the topic has enough records without a schema id, its subject is probably unused. Binary records are the exception, because they
  // may be the subject's Avro without an id.
  const isSubjectInUse = !hasEstablishedFormat || mostFrequent?.kind === 'binary'
  // A binary part may be such Avro too, unless the topic has no records that suggest it.
  const mayBeBareAvro = format.kind !== 'text' && mostFrequent !== undefined
  return isSubjectInUse && !mayBeBareAvro
}

/** Removes the registry context from a subject: `:.staging:orders-value` → `orders-value`. */
const removeContext = (subject: string): string => subject.slice(contextPrefix(subject).length)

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
