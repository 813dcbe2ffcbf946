import { contextPrefix } from '../../../connections/registry/schema-reader.ts'
import { formatNames } from '../../../contract/envelope.ts'
import { findInvalidUuid } from '../../../formats/decoders/avro/avro-write.ts'
import { DecodeError } from '../../../formats/decoders/decoder.ts'
import type { Decoding, SchemaSources } from '../../../formats/decoders/decoding.ts'
import { extraDecoders } from '../../../formats/decoders/schemas/find-decoders.ts'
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
  if (expected.kind === 'partly-framed' && format.kind === 'text') return undefined
  const isConflict = conflicts(format, typical) && isDominant(windows, sampled => conflicts(format, sampled))
  return isConflict ? describeConflict(format, context) : undefined
}

/** Binary formats without a schema are detected by heuristics, so they are never told apart. */
function conflicts(format: PartFormat, sampled: PartFormat): boolean {
  if (format.signature === sampled.signature || sampled.kind === 'text') return false
  if (sampled.kind === 'envelope') return format.class !== 'unknown'
  if (sampled.class === 'unknown') return format.kind === 'text'
  const isFramed = format.envelope !== undefined && format.envelope.framing !== 'bare'
  return isFramed || format.class === 'json' || (format.kind === 'text' && sampled.decoder !== 'hex')
}

function findSubjectMismatch(format: PartFormat, record: WrittenBytes, context: MismatchContext): string | undefined {
  const { part, usage, subject } = context
  const { name, latest } = subject
  if (latest === undefined) return undefined
  if (format.envelope !== undefined) return findForeignSubject(format.envelope.subject, context)
  if (format.class === 'json' && usage.expected.kind === 'json') {
    // Apicurio's headers also accompany Avro in its JSON encoding, which is plain JSON.
    if (hasEnvelopeHeader(part, record.headers)) return undefined
    if (latest.type === 'JSON') {
      const found = createJsonCheck(latest.schema, latest.references)(Buffer.from(record[part] ?? []).toString('utf8'))
      return found !== undefined && 'misfit' in found ? `does not match the subject ${name}: ${found.misfit}` : undefined
    }
  }
  // Established records outweigh the subject, unless they are binary, and so may be its Avro without a schema id.
  const isSubjectInUse = !usage.isEstablished || usage.typical?.kind === 'binary'
  const lacksSchema = format.kind === 'text' || usage.typical === undefined
  return isSubjectInUse && lacksSchema
    ? `is ${format.label}, but the topic has the ${formatNames[latest.type]} subject ${name}`
    : undefined
}

const removeContext = (subject: string): string => subject.slice(contextPrefix(subject).length)

function findForeignSubject(
  used: string | undefined,
  { part, usage, subject, isRenumbered }: MismatchContext,
): string | undefined {
  if (used === undefined || removeContext(used) === subject.name) return undefined
  // A copy moves a schema to the target's subject, unless its subject is named after the record.
  if (isRenumbered && used.endsWith(`-${part}`)) return undefined
  const sampledSubjects = usage.windows.flat().flatMap(it => it.envelope?.subject ?? [])
  const isForeign = sampledSubjects.every(it => removeContext(it) === subject.name)
  return isForeign ? `uses the subject ${used}, but the topic’s subject is ${subject.name}` : undefined
}

/** Avro allows any string, but consumers that convert the logical type fail. */
function findUuidMismatch(
  bytes: Uint8Array,
  record: WrittenBytes,
  { part, decoding, source }: MismatchContext,
): string | undefined {
  try {
    const layout = extraDecoders(source, part, bytes, record)[0]?.layout?.(bytes)
    const problem = layout?.format === 'avro' ? findInvalidUuid(layout.type, decoding.compact(part, bytes, record)) : undefined
    return problem && `may be rejected by consumers: ${problem}`
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}
