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

/** Whether the bytes after the id are a value of the schema. A schema that we cannot parse may still work elsewhere, so it passes. */
function fitsSchema(framed: FramedBytes): boolean {
  const { bytes, framing, schema } = framed
  if (schema?.type === 'JSON') return succeeds(() => JSON.parse(Buffer.from(bytes.subarray(framing.start)).toString()))
  const decoder = tryCreateDecoder(framed)
  return decoder === undefined || decodes(decoder, bytes)
}

/**
 * Says which other bytes would have fitted too: `anything` for Avro's `bytes` and for Protobuf fields that are only skipped,
 * `same-size` for schemas that consist of `fixed`, `float` and `double`.
 */
function findLeniency(framed: FramedBytes): 'anything' | 'same-size' | 'strict' {
  const { bytes, framing, schema } = framed
  if (schema?.type === 'JSON') return 'strict'
  const decoder = tryCreateDecoder(framed)
  if (decoder === undefined) return 'anything'
  if (schema?.type === 'PROTOBUF') return hasUnknownFields(decoder, bytes) ? 'anything' : 'strict'
  // A run of 0xff is not a valid number, length or union branch.
  const acceptsNoise = (size: number) => decodes(decoder, Buffer.concat([bytes], size).fill(0xff, framing.start))
  if (!acceptsNoise(bytes.length)) return 'strict'
  return acceptsNoise(bytes.length + 1) ? 'anything' : 'same-size'
}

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
  /** Undefined if its references cannot be resolved. */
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
  return bytes === null ? undefined : readFraming(part, bytes, record.headers, topic, false)
}

/** Whether the schema is registered under the subject that the default `TopicNameStrategy` uses. */
export const hasTopicSubject = ({ subjects }: SourceSchema, topic: string, part: RecordPart): boolean =>
  subjects.some(subject => subject === `${topic}-${part}` || subject.endsWith(`:${topic}-${part}`))

/**
 * Tells real schema ids in one topic from bytes that only begin like one, such as the 64-bit key 20,000,000 (id 1). The rest of the
 * bytes must be a value of the schema. Unless the schema is registered for this topic's key or value, a fit that could be chance
 * also needs support from the schema's subjects and from the other records. So `observe` as many records as possible before `find`.
 */
export class SchemaIdFinder<Schema extends SourceSchema = SourceSchema> {
  /** Whether `find` has rejected bytes that someone could take for a framed value. */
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
    const found: SchemaId<Schema>[] = []
    for (const part of recordParts) {
      const bytes = record[part]
      const framing = findFraming(this.#topic, part, record)
      if (bytes === null || framing === undefined) continue
      const source = this.#lookUp(framing, part)
      const candidate = source && { part, bytes, framing, source }
      const isFitting = candidate !== undefined && (framing.isInHeaders || fitsSchema(framedBytes(candidate)))
      const isReal = isFitting && (framing.isInHeaders || this.#isProven(candidate) || this.#isPlausible(candidate))
      if (isReal) found.push(candidate)
      else if (isFitting || framing.isInHeaders || !isNumberSize(bytes.length)) this.hasRejected = true
    }
    return found
  }

  #observeCandidate(candidate: SchemaId): void {
    const { part, bytes, source } = candidate
    const evidence = this.#evidence[part]
    const isLong = bytes.length > shortBytesMax
    // Decoding is expensive, and another long value adds nothing.
    if (isLong && evidence.fittingIds.has(source.id) && this.#isProven(candidate)) return
    if (!fitsSchema(framedBytes(candidate))) return this.#observeUnframed(part, bytes)
    evidence.fittingIds.add(source.id)
    if (isLong && findLeniency(framedBytes(candidate)) !== 'anything') evidence.provenIds.add(source.id)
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

  /** Record-name strategies, and dead-letter or mirrored topics, use schemas that are not registered under the topic's name. */
  #isPlausible(candidate: SchemaId): boolean {
    const { part, bytes, source } = candidate
    const { hasUnframed, unframedSizes } = this.#evidence[part]
    const leniency = findLeniency(framedBytes(candidate))
    // A serializer frames every record, so similar records without framing show that this one fits only by chance.
    const hasSimilarUnframed = leniency === 'anything' ? hasUnframed : unframedSizes.has(bytes.length)
    if (hasSimilarUnframed) return false
    const isNumber = isNumberSize(bytes.length)
    if (source.subjects.some(subject => subject.endsWith(`-${part}`))) return !isNumber || leniency === 'strict'
    const mayHaveRecordName = source.subjects.length === 0 || source.subjects.some(subject => !/-(key|value)$/.test(subject))
    // A record name doesn't say whether the schema is for keys or values, but it is hardly ever for both.
    const isNumberKeyWithValueSchema = isNumber && part === 'key' && this.#evidence.value.fittingIds.has(source.id)
    return mayHaveRecordName && !isNumberKeyWithValueSchema
  }
}

/** What the keys, or the values, of a topic have shown so far. */
const newEvidence = () => ({
  fittingIds: new Set<number>(),
  /** Schemas with a value that is too long to fit by chance. */
  provenIds: new Set<number>(),
  hasUnframed: false,
  unframedSizes: new Set<number>(),
})

const framedBytes = ({ bytes, framing, source }: SchemaId) => ({ bytes, framing, schema: source.built })

/** Returns the record with another id in place of one that `SchemaIdFinder` has found. */
export function withSchemaId<Rewritten extends RecordBytes>(
  record: Rewritten,
  { part, bytes, framing }: SchemaId,
  { id, guid }: { readonly id: number; readonly guid?: string | null | undefined },
): Rewritten {
  // A header may hold an id or a GUID, and not every registry has GUIDs.
  const named = writeSchemaId(
    framing.id.kind === 'guid' && guid ? { kind: 'guid', value: guid } : { kind: 'id', value: String(id) },
  )
  if (!framing.isInHeaders) return { ...record, [part]: Buffer.concat([named, bytes.subarray(framing.start)]) }
  const name = envelopeHeaders[part].confluentId
  const at = record.headers.findLastIndex(header => header.name === name)
  return {
    ...record,
    headers: record.headers.with(at, { name, value: Buffer.concat([named, framing.messageIndexes ?? Buffer.of()]) }),
  }
}
