// Finds the schema ids in records, so that they can be replaced when the records are copied to a cluster with another registry.
//
// A key or value is "framed" if it has a schema id, usually as Confluent's prefix of a zero byte and four bytes of id. Other data can
// begin the same way: the 64-bit key 20,000,000 is `00 00 00 00 01 31 2d 00`, which reads as id 1. Replacing that would corrupt the key.
// So an id in a prefix counts as real only if the remaining bytes "fit" (can be decoded with) the schema, and the id is also either
// - "proven": the schema is registered for this topic's keys or values, or a value fits it that is too long to do so by chance; or
// - "plausible": neither the schema's subjects nor the topic's other records suggest that the fit is a coincidence.
import type { LogRecord } from '../../log-record.ts'
import { type Framing, readFraming } from './framings.ts'
import { type RegisteredSchema, framedDecoder } from './schemas.ts'
import { envelopeHeaders } from '../../../contract/envelope.ts'
import { writeSchemaId } from './write-envelope.ts'
import type { Decoder } from '../decoder.ts'
import { ProtobufBytes } from '../protobuf/protobuf-bytes.ts'

/** A key or value, and the schema whose id it seems to begin with. */
interface FramedBytes {
  readonly bytes: Uint8Array
  readonly framing: Framing
  /** Undefined if its references cannot be resolved. */
  readonly schema: RegisteredSchema | undefined
}

/**
 * Whether the bytes after the id are a value of the schema.
 * A schema that we cannot parse may still work in other clients, so any bytes count as fitting it.
 */
function fitsSchema(framed: FramedBytes): boolean {
  const { bytes, framing, schema } = framed
  if (schema?.type === 'JSON') return succeeds(() => JSON.parse(Buffer.from(bytes.subarray(framing.start)).toString()))
  const decoder = tryCreateDecoder(framed)
  return decoder === undefined || decodes(decoder, bytes)
}

/**
 * Says how easily other bytes would have fitted the schema too. The more lenient the schema, the less a fit proves.
 * - `anything`: bytes of any size fit, as for Avro's `bytes`, or for Protobuf fields that the schema lacks and that are only skipped.
 * - `same-size`: all bytes of this size fit, as for Avro schemas that consist of `fixed`, `float` and `double`.
 * - `strict`: arbitrary bytes do not fit.
 */
function findLeniency(framed: FramedBytes): 'anything' | 'same-size' | 'strict' {
  const { bytes, framing, schema } = framed
  if (schema?.type === 'JSON') return 'strict'
  const decoder = tryCreateDecoder(framed)
  if (decoder === undefined) return 'anything'
  if (schema?.type === 'PROTOBUF') return hasUnknownFields(decoder, bytes) ? 'anything' : 'strict'
  // Tests the Avro schema with a payload of only 0xff bytes, which is not a valid integer, length or union branch.
  const acceptsNoise = (size: number) => decodes(decoder, Buffer.concat([bytes], size).fill(0xff, framing.start))
  if (!acceptsNoise(bytes.length)) return 'strict'
  return acceptsNoise(bytes.length + 1) ? 'anything' : 'same-size'
}

/** Whether a Protobuf value has a top-level field that the schema lacks, or any field with the wrong wire type. */
function hasUnknownFields(decoder: Decoder, bytes: Uint8Array): boolean {
  const layout = decoder.layout?.(bytes)
  if (layout?.format !== 'protobuf' || decoder.check?.(bytes) !== undefined) return true
  const reader = new ProtobufBytes(bytes.subarray(layout.start))
  while (!reader.isAtEnd()) {
    const tag = reader.tag()
    if (layout.type.numbered(tag.number) === undefined) return true
    reader.pass(tag)
  }
  return false
}

function tryCreateDecoder({ bytes, framing, schema }: FramedBytes): Decoder | undefined {
  try {
    return schema && framedDecoder(framing, schema, bytes)
  } catch {
    return undefined
  }
}

const decodes = (decoder: Decoder, bytes: Uint8Array): boolean =>
  succeeds(() => decoder.compact?.(bytes) ?? decoder.decode(bytes))

function succeeds(attempt: () => unknown): boolean {
  try {
    attempt()
    return true
  } catch {
    return false
  }
}

export type RecordPart = 'key' | 'value'
export const recordParts = ['key', 'value'] as const
type RecordBytes = Pick<LogRecord, 'key' | 'value' | 'headers'>

/** A schema in the registry of the cluster that the records come from. */
export interface SourceSchema {
  readonly id: number
  /** Empty if the registry does not list them. */
  readonly subjects: readonly string[]
  /** The schema with its references. Undefined if they cannot be resolved. */
  readonly built: RegisteredSchema | undefined
}

/** A key or value that refers to a schema, or seems to. */
export interface SchemaId<Schema = SourceSchema> {
  readonly part: RecordPart
  readonly bytes: Uint8Array
  readonly framing: Framing
  readonly source: Schema
}

/** Up to this size, numbers, UUIDs and windowed keys fit a schema by chance too often for the fit to prove anything. */
const shortBytesMax = 24

/** Whether the size is that of a 64-bit integer or a UUID. */
export const isNumberSize = (length: number): boolean => length === 8 || length === 16

/** Returns how a key or value seems to refer to a schema. A header takes precedence over the first bytes. */
export function findFraming(topic: string, part: RecordPart, record: RecordBytes): Framing | undefined {
  const bytes = record[part]
  // Apicurio's global ids are not looked for.
  const hasGlobalIds = false
  return bytes === null ? undefined : readFraming(part, bytes, record.headers, topic, hasGlobalIds)
}

/** Whether the schema is registered under the subject that the default `TopicNameStrategy` uses. */
export const hasTopicSubject = ({ subjects }: SourceSchema, topic: string, part: RecordPart): boolean =>
  subjects.some(subject => subject === `${topic}-${part}` || subject.endsWith(`:${topic}-${part}`))

/**
 * Tells real schema ids in one topic from bytes that only begin like one. `observe` collects evidence and `find` decides, so call
 * `observe` with as many records as possible before `find`.
 */
export class SchemaIdFinder<Schema extends SourceSchema = SourceSchema> {
  /** Whether `find` has rejected something that looks like a schema id and is not obviously a number. Callers warn the user about it. */
  hasRejected = false
  readonly #topic: string
  readonly #lookUp: (framing: Framing, part: RecordPart) => Schema | undefined
  readonly #evidence = { key: newEvidence(), value: newEvidence() }

  constructor(topic: string, lookUp: (framing: Framing, part: RecordPart) => Schema | undefined) {
    this.#topic = topic
    this.#lookUp = lookUp
  }

  observe(record: RecordBytes): void {
    for (const part of recordParts) {
      const bytes = record[part]
      const framing = findFraming(this.#topic, part, record)
      if (bytes === null || framing?.isInHeaders === true) continue
      const source = framing && this.#lookUp(framing, part)
      if (framing === undefined || source === undefined) this.#observeUnframed(part, bytes)
      else this.#observeCandidate({ part, bytes, framing, source })
    }
  }

  /** Returns the real schema ids of a record. */
  find(record: RecordBytes): SchemaId<Schema>[] {
    const schemaIds: SchemaId<Schema>[] = []
    for (const part of recordParts) {
      const bytes = record[part]
      const framing = findFraming(this.#topic, part, record)
      if (bytes === null || framing === undefined) continue
      const source = this.#lookUp(framing, part)
      const candidate = source && { part, bytes, framing, source }
      // An id in a header cannot be a coincidence, so it needs no evidence.
      const isFitting = candidate !== undefined && (framing.isInHeaders || fitsSchema(toFramedBytes(candidate)))
      const isReal = isFitting && (framing.isInHeaders || this.#isProven(candidate) || this.#isPlausible(candidate))
      const isObviouslyNumber = !isFitting && !framing.isInHeaders && isNumberSize(bytes.length)
      if (isReal) schemaIds.push(candidate)
      else if (!isObviouslyNumber) this.hasRejected = true
    }
    return schemaIds
  }

  #observeCandidate(candidate: SchemaId): void {
    const { part, bytes, source } = candidate
    const evidence = this.#evidence[part]
    const isLong = bytes.length > shortBytesMax
    // Decoding is expensive, and another long value adds nothing.
    if (isLong && evidence.fittingIds.has(source.id) && this.#isProven(candidate)) return
    if (!fitsSchema(toFramedBytes(candidate))) return this.#observeUnframed(part, bytes)
    evidence.fittingIds.add(source.id)
    if (isLong && findLeniency(toFramedBytes(candidate)) !== 'anything') evidence.provenIds.add(source.id)
  }

  #observeUnframed(part: RecordPart, bytes: Uint8Array): void {
    const evidence = this.#evidence[part]
    evidence.hasUnframed = true
    const mayBeFixedSize = isNumberSize(bytes.length) || (bytes[0] === 0 && bytes.length <= shortBytesMax)
    if (mayBeFixedSize) evidence.unframedSizes.add(bytes.length)
  }

  #isProven({ part, source }: SchemaId): boolean {
    return this.#evidence[part].provenIds.has(source.id) || hasTopicSubject(source, this.#topic, part)
  }

  /**
   * Judges a fitting schema that is not registered under the topic's name. That is normal with record-name strategies, and in dead-letter
   * or mirrored topics.
   */
  #isPlausible(candidate: SchemaId): boolean {
    const { part, bytes, source } = candidate
    const { hasUnframed, unframedSizes } = this.#evidence[part]
    const leniency = findLeniency(toFramedBytes(candidate))
    // A serializer frames every record, so similar records without framing show that this one fits only by chance.
    const hasSimilarUnframed = leniency === 'anything' ? hasUnframed : unframedSizes.has(bytes.length)
    if (hasSimilarUnframed) return false
    const mayBeNumber = isNumberSize(bytes.length)
    // A subject such as `orders-value` shows that the schema is used for the same part of another topic.
    const hasSubjectForPart = source.subjects.some(subject => subject.endsWith(`-${part}`))
    if (hasSubjectForPart) return !mayBeNumber || leniency === 'strict'
    // Otherwise, the subject must be named after the record type, such as `shop.Order`.
    const mayHaveRecordName = source.subjects.length === 0 || source.subjects.some(subject => !/-(key|value)$/.test(subject))
    // A record name doesn't say whether the schema is for keys or values, but it is hardly ever for both.
    const isNumberKeyWithValueSchema = mayBeNumber && part === 'key' && this.#evidence.value.fittingIds.has(source.id)
    return mayHaveRecordName && !isNumberKeyWithValueSchema
  }
}

/** What the keys, or the values, of a topic have shown so far. */
const newEvidence = () => ({
  /** The ids of the schemas that at least one key or value has fitted. */
  fittingIds: new Set<number>(),
  /** The ids of the schemas that a key or value has fitted which is too long to fit by chance. */
  provenIds: new Set<number>(),
  /** Whether a key or value has had no schema id, an unknown one, or one whose schema it does not fit. */
  hasUnframed: false,
  /** The sizes of those unframed keys or values that may be of a fixed-size type, such as a number. */
  unframedSizes: new Set<number>(),
})

const toFramedBytes = ({ bytes, framing, source }: SchemaId) => ({ bytes, framing, schema: source.built })

/** Returns a copy of the record in which a schema id that `SchemaIdFinder` has found is replaced with another. */
export function withSchemaId<Rewritten extends RecordBytes>(
  record: Rewritten,
  { part, bytes, framing }: SchemaId,
  { id, guid }: { readonly id: number; readonly guid?: string | null | undefined },
): Rewritten {
  // A GUID is replaced with a GUID if there is one. Not every registry has GUIDs, and a header may hold a numeric id instead.
  const idBytes = writeSchemaId(
    framing.id.kind === 'guid' && guid ? { kind: 'guid', value: guid } : { kind: 'id', value: String(id) },
  )
  if (!framing.isInHeaders) return { ...record, [part]: Buffer.concat([idBytes, bytes.subarray(framing.start)]) }
  const name = envelopeHeaders[part].confluentId
  const headerIndex = record.headers.findLastIndex(header => header.name === name)
  return {
    ...record,
    headers: record.headers.with(headerIndex, { name, value: Buffer.concat([idBytes, framing.messageIndexes ?? Buffer.of()]) }),
  }
}
