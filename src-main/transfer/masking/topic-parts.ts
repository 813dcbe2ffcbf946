import { dashedUuid } from '../../base/hex.ts'
import { hasGlueHeader } from '../../contract/decoders.ts'
import { findEnvelopePart } from '../../contract/envelope.ts'
import { uuidDecoder } from '../../formats/decoders/binary.ts'
import { detectDecoder } from '../../formats/decoders/decode.ts'
import { DecodeError, type Decoder, type Layout } from '../../formats/decoders/decoder.ts'
import {
  extraDecoders,
  newDecoding,
  type Decoding,
  type DecodingChoice,
  type SchemaSources,
} from '../../formats/decoders/decoding.ts'
import { hasEnvelopeHeader, headerFraming, measurePrefix } from '../../formats/decoders/schemas/framings.ts'
import { isSpringSchemaHeader } from '../../formats/decoders/schemas/spring-header.ts'
import { isOuterJoinStore } from '../../formats/decoders/streams/guess-layout.ts'
import { splitRecentKey, withoutWindow } from '../../formats/decoders/streams/streams-key.ts'
import { guessFixedSize } from '../../formats/decoders/topic-format/guess-fixed-size.ts'
import type { LogHeader, LogRecord } from '../../formats/log-record.ts'
import { Unmaskable, type FieldNode } from './survey/field-node.ts'
import { afterPlainAscii } from './formats/json-leaves.ts'
import { jsonSchemaType } from './survey/json-schemas.ts'
import { declareAvro, maskAvro } from './formats/mask-avro.ts'
import { maskDelimited, maskEncoded, maskSeparated } from './formats/mask-formats.ts'
import { maskHl7 } from './formats/mask-hl7.ts'
import { beginsLikeJson, maskAscii, maskBytes, maskJson, maskText, readableText, tryMaskJson } from './formats/mask-json.ts'
import { declareProtobuf, maskProtobuf } from './formats/mask-protobuf.ts'
import { maskXml } from './formats/mask-xml.ts'
import { createPlaceholder } from './placeholders.ts'
import { shiftTimestamp } from './pseudonyms/dates.ts'
import { maskFloat, Splices } from './formats/splices.ts'

export type RecordParts = Pick<LogRecord, 'key' | 'value' | 'headers'> & { readonly timestampMs?: number }

export interface SurveyedRecord extends RecordParts {
  readonly partition: number
  readonly offset: number
}

/** If more values begin in different ways like an unknown schema id, those bytes are data. */
const unknownFramesMax = 8

/** Decodes the keys, values and headers of one topic, and walks their fields with the visitor of a tree. */
export class TopicParts {
  readonly decoding: Pick<Decoding, 'needsSchemas' | 'prepare'>
  readonly #choice: DecodingChoice
  /** The schemas whose fields are in the tree, with the node at which each was found. */
  readonly #declared = new WeakMap<object, FieldNode>()
  /** Keys of this size are integers, even if they look like text by chance. */
  #integerKeyBytes: number | undefined
  /** Recognizes the values that are floats or shorts. Null if the topic has none. */
  #numbers: Decoder | null | undefined
  readonly #unknownFrames = new Set<string>()
  readonly #isOuterJoinStore: boolean

  constructor(topic: string, schemas: SchemaSources) {
    this.#choice = { ...schemas, topic, key: 'auto', value: 'auto' }
    this.#isOuterJoinStore = isOuterJoinStore(topic)
    // Only schemas are loaded with it, which needs no sample of the topic.
    this.decoding = newDecoding({ ...this.#choice, key: 'hex', value: 'hex' })
  }

  /** Detects keys that are integers as Kafka's serializers write them, including all that browsing shows as integers. */
  learnKeys(records: readonly RecordParts[]): void {
    const keys = records.flatMap(({ key }) => (key === null ? [] : [toBuffer(withoutWindow(key))]))
    const hasNoSchema = (key: Buffer) => extraDecoders(this.#choice, 'key', key, undefined).every(it => it.layout === undefined)
    const areIntegers = (size: 4 | 8) => {
      const bare = keys.filter(key => key.length === size && hasNoSchema(key))
      if (bare.length <= keys.length / 2) return false
      const binary = bare.filter(key => readableText(key) === undefined)
      return binary.length > keys.length / 2 || guessFormat(size, bare, 'key')?.name.startsWith('int') === true
    }
    this.#integerKeyBytes ??= ([4, 8] as const).find(areIntegers)
  }

  /** Detects values that are numbers, in the same way as browsing does. */
  learnValues(records: readonly RecordParts[]): void {
    if (this.#numbers !== undefined) return
    const values = records.flatMap(({ value }) => (value === null ? [] : [toBuffer(value)])).slice(0, 200)
    if (values.length === 0) return
    const size = ([2, 4, 8] as const).find(bytes => values.filter(it => it.length === bytes).length > values.length / 2)
    const decoder = size && guessFormat(size, values, 'value')
    this.#numbers = decoder?.name === 'int16' || decoder?.name.startsWith('float') ? decoder : null
  }

  /** Throws Unmaskable, whose message completes "left out because …". */
  walk(record: RecordParts, root: FieldNode, shiftDays: number): RecordParts {
    return { key: this.key(record, root, shiftDays), value: this.value(record, root), headers: this.headers(record, root) }
  }

  key(record: RecordParts, root: FieldNode, shiftDays = 0): Uint8Array | null {
    const { key } = record
    if (key === null) return null
    const node = root.member('key')
    const outerJoin = this.#isOuterJoinStore ? splitRecentKey(key, 'outer-join') : undefined
    const inner = outerJoin?.inner ?? withoutWindow(key)
    // The end of a key with a schema may look like a window by chance, so the whole key is tried first.
    const isWindowed = inner !== key && !this.#fitsSchema(key, record)
    const masked = walkPart('the key', isWindowed ? inner : key, node, bytes =>
      bytes.length === this.#integerKeyBytes ? maskBinary(bytes, node) : this.#decode('key', bytes, record, node),
    )
    if (!isWindowed) return masked
    const window = Buffer.from(outerJoin === undefined ? key.subarray(inner.length) : key.subarray(0, -inner.length))
    for (let at = 0; at + 8 <= window.length; at += 8)
      window.writeBigInt64BE(BigInt(shiftTimestamp(Number(window.readBigInt64BE(at)), shiftDays)), at)
    return Buffer.concat(outerJoin === undefined ? [masked, window] : [window, masked])
  }

  value(record: RecordParts, root: FieldNode): Uint8Array | null {
    const node = root.member('value')
    return record.value && walkPart('the value', record.value, node, bytes => this.#decode('value', bytes, record, node))
  }

  headers({ headers }: RecordParts, root: FieldNode): readonly LogHeader[] {
    if (headers.length === 0) return headers
    const all = root.member('header')
    return headers.map(header => {
      const { name, value } = header
      const node = all.member(name)
      if (value === null) return header
      // Nobody could read the record without the headers of its envelope.
      if (findEnvelopePart(name) === undefined && !isSpringSchemaHeader(header))
        return { name, value: walkPart('a header', value, node, it => maskHeader(it, node)) }
      node.tree.visitor.opaque(node, value, true)
      return header
    })
  }

  /** Creates the replacement of a key or value that cannot be masked. Undefined for a key that names no schema. */
  createPlaceholder(part: 'key' | 'value', record: RecordParts): Uint8Array | undefined {
    const bytes = toBuffer(record[part] as Uint8Array)
    for (const decoder of extraDecoders(this.#choice, part, bytes, record))
      try {
        const layout = decoder.layout?.(bytes)
        if (layout !== undefined) return createPlaceholder(bytes, layout.start, layout.format === 'json' ? undefined : decoder)
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error
      }
    if (part === 'key') return undefined
    return createPlaceholder(bytes, this.#unknownFrames.size > unknownFramesMax ? 0 : this.#measurePrefix(bytes))
  }

  #measurePrefix(bytes: Uint8Array): number {
    return measurePrefix(bytes, this.#choice.schemas?.hasGlobalIds === true)
  }

  #fitsSchema(key: Uint8Array, record: RecordParts): boolean {
    try {
      const decoder = extraDecoders(this.#choice, 'key', key, record).find(it => it.layout?.(key) !== undefined)
      return decoder?.decode(key) !== undefined
    } catch (error) {
      if (error instanceof DecodeError) return false
      throw error
    }
  }

  #decode(part: 'key' | 'value', bytes: Buffer, record: RecordParts, node: FieldNode): Uint8Array {
    for (const decoder of extraDecoders(this.#choice, part, bytes, record)) {
      const layout = decoder.layout?.(bytes)
      if (layout === undefined) continue
      if ('type' in layout && this.#declared.get(layout.type) !== node) {
        this.#declared.set(layout.type, node)
        if (layout.format === 'avro') declareAvro(layout.type, node)
        else declareProtobuf(layout.type, node)
      }
      return maskWithSchema(bytes, layout, node, decoder)
    }
    // Without its schema, Avro may look like text.
    const mayBeNamed = hasEnvelopeHeader(part, record.headers) && !beginsLikeJson(bytes)
    if (mayBeNamed && headerFraming(part, record.headers, this.#choice.topic, true) !== undefined) throw new Unmaskable(noSchema)
    if (part === 'key') return maskWithoutSchema(bytes, node)
    if (this.#numbers?.recognise(bytes, true) !== undefined) return maskNumber(bytes, node)
    const frameBytes = bytes.length === 8 ? 0 : this.#measurePrefix(bytes)
    if (frameBytes > 0 && this.#unknownFrames.size <= unknownFramesMax)
      this.#unknownFrames.add(bytes.toString('hex', 0, frameBytes))
    return maskWithoutSchema(bytes, node)
  }
}

/** Guesses the format of the keys or values that have this size. */
function guessFormat(size: 2 | 4 | 8, all: readonly Buffer[], part: 'key' | 'value'): Decoder | undefined {
  const sized = all.filter(it => it.length === size).slice(0, 200)
  const distinct = new Map(sized.map(it => [it.toString('hex'), it]))
  const sample = Array.from(distinct.values(), bytes => ({ bytes, format: detectDecoder(bytes), isEncodedText: false, count: 1 }))
  return guessFixedSize(size, sample, [], part).decoder
}

const toBuffer = (bytes: Uint8Array): Buffer =>
  Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)

/** A part that cannot be decoded stays as it is, unless something in it may have to be masked. */
function walkPart(name: string, part: Uint8Array, node: FieldNode, mask: (bytes: Buffer) => Uint8Array): Uint8Array {
  if (part.length === 0) return part
  try {
    const bytes = toBuffer(part)
    const masked = mask(bytes)
    return masked === bytes ? part : masked
  } catch (error) {
    if (!(error instanceof Unmaskable || error instanceof DecodeError)) throw error
    // The message of a DecodeError may quote the record.
    const reason = error instanceof Unmaskable ? error : new Unmaskable('does not match its schema')
    const failure = node.mayHoldMasked ? reason : orUnmaskable(() => node.tree.visitor.opaque(node, part))
    if (failure instanceof Unmaskable) throw new Unmaskable(`${name} ${failure.message}`)
    return part
  }
}

function maskWithSchema(bytes: Buffer, layout: Layout, node: FieldNode, decoder: Decoder): Uint8Array {
  if (layout.format === 'avro') return maskAvro(layout.type, bytes, layout.start, node)
  if (layout.format === 'protobuf') return maskProtobuf(layout.type, bytes, layout.start, node)
  if (layout.format === 'bytes') {
    const masked = maskBytes(bytes.subarray(layout.start), node, 0)
    return masked === undefined ? bytes : Buffer.concat([bytes.subarray(0, layout.start), masked])
  }
  const schema = layout.schema()
  const masked = maskJson(bytes, layout.start, node, 0, schema && jsonSchemaType(schema))
  // Conditions that span several fields can only be checked on the result.
  const isInvalid = (it: Uint8Array) => 'misfit' in (decoder.check?.(it) ?? {})
  if (masked !== bytes && isInvalid(masked) && !isInvalid(bytes))
    throw new Unmaskable('would violate its JSON schema when masked')
  return masked
}

const lessThan = 0x3c

function maskWithoutSchema(bytes: Buffer, node: FieldNode): Uint8Array {
  const needsFields = node.leadsOn && !node.isMasked
  const isBracketed = beginsLikeJson(bytes)
  if (needsFields && isBracketed) return maskJson(bytes, 0, node)
  const json = isBracketed ? tryMaskJson(bytes, 0, node) : undefined
  if (json !== undefined) return json
  if (node.path !== 'value' && bytes[0] !== lessThan && afterPlainAscii(bytes, 0) === bytes.length) {
    const splices = new Splices(bytes)
    if (maskAscii(node, bytes, 0, bytes.length, 'text', splices)) return splices.result() ?? bytes
  }
  const text = readableText(bytes)
  if (text === undefined) {
    const isScalar = scalarSizes.includes(bytes.length) && (bytes.length < 16 || node.path !== 'value' || isUuid(bytes))
    if (isScalar) return maskBinary(bytes, node)
    return maskEncoded(bytes, inner => maskWithoutSchema(inner, node)) ?? maskSeparated(bytes, node) ?? maskBinary(bytes, node)
  }
  const byField = node.path === 'value' && node.mayHoldMasked && !node.rule?.kind ? maskTextByField(text, node) : undefined
  if (byField !== undefined) return byField === text ? bytes : Buffer.from(byField)
  if (needsFields) throw new Unmaskable('is text without fields')
  // Proposals go by the names of fields, which cannot be found in broken JSON or XML.
  if (node.mayHoldMasked && !node.isMasked && /^\s*[{<]/.test(text)) throw new Unmaskable('is not valid JSON')
  const masked = maskText(text, node, 0)
  if (masked === undefined) return bytes
  if (node.isMasked && node.path === 'value' && !singleTermPattern.test(text)) node.tree.visitor.plainText?.()
  return Buffer.from(masked)
}

/** A word, a number, an id, a time or an email address, which has no fields that masking could have missed. */
const singleTermPattern = /^[\p{L}\p{M}\d_.@:+-]*$/u

const isUuid = (bytes: Buffer): boolean => uuidDecoder.recognise(bytes, true) !== undefined

/** Returns undefined for text that has no fields. */
function maskTextByField(text: string, node: FieldNode): string | undefined {
  if (/^\s*(?:\[\s*)?\{\s*"/.test(text)) throw new Unmaskable('is not valid JSON')
  if (!/^\s*<[?!\p{L}_]/u.test(text)) return node.isMasked ? (maskHl7(text, node) ?? maskDelimited(text, node)) : undefined
  const xml = maskXml(text, node)
  if (xml === undefined) throw new Unmaskable('is XML that is malformed, or has a DOCTYPE or a processing instruction')
  return xml
}

/** Masks a big-endian short, float or double. The spare bits of NaN may hold anything, so they are cleared. */
function maskNumber(bytes: Buffer, node: FieldNode): Uint8Array {
  const masked = Buffer.from(bytes)
  if (bytes.length === 2) {
    masked.writeInt16BE(Number(node.leaf(String(bytes.readInt16BE()), 'number') ?? bytes.readInt16BE()))
    return masked
  }
  const isNan = Number.isNaN(bytes.length === 4 ? bytes.readFloatBE() : bytes.readDoubleBE())
  if (isNan && node.mayHoldMasked) return masked.fill(0, 2)
  return maskFloat(masked.reverse(), node)?.reverse() ?? bytes
}

/** Headers have no schema, so other binary data in them is replaced byte for byte. */
function maskHeader(bytes: Buffer, node: FieldNode): Uint8Array {
  const isBlob = !scalarSizes.includes(bytes.length) && readableText(bytes) === undefined
  if (!isBlob) return maskWithoutSchema(bytes, node)
  if (node.isMasked || node.leadsOn) return maskBytes(bytes, node, 0) ?? bytes
  node.tree.visitor.opaque(node, bytes)
  return bytes
}

/** Kafka's serializers write integers in four or eight bytes, and others write UUIDs in sixteen. */
const scalarSizes = [4, 8, 16]
const noSchema = 'is binary, and no registry gave its schema'

function maskBinary(bytes: Buffer, node: FieldNode): Uint8Array {
  if (!scalarSizes.includes(bytes.length) || (node.leadsOn && !node.isMasked) || (node.path === 'value' && looksFramed(bytes))) {
    if (hasGlueHeader(bytes)) throw new Unmaskable('has a schema of AWS Glue, which cannot be masked')
    throw new Unmaskable(bytes[0] === 0 && bytes.length >= 5 ? noSchema : 'is binary, and has no known schema')
  }
  if (bytes.length === 16) {
    const uuid = dashedUuid(bytes)
    return Buffer.from((node.leaf(uuid, 'hex') ?? uuid).replaceAll('-', ''), 'hex')
  }
  const text = String(bytes.length === 4 ? bytes.readInt32BE() : bytes.readBigInt64BE())
  const masked = Buffer.allocUnsafe(8)
  masked.writeBigInt64BE(BigInt.asIntN(64, BigInt(node.leaf(text, 'number') ?? text)))
  return masked.subarray(8 - bytes.length)
}

/** A short Avro value can have the size of a UUID, which hardly ever starts with two zero bytes. */
const looksFramed = (bytes: Buffer): boolean => bytes.length === 16 && bytes[0] === 0 && bytes[1] === 0

/** Returns the result, or the reason why there is none. */
export function orUnmaskable<T>(work: () => T): T | Unmaskable {
  try {
    return work()
  } catch (error) {
    if (error instanceof Unmaskable) return error
    throw error
  }
}

/** Counts records by the reason why they cannot be masked. There are only a few dozen reasons. */
export class ReasonCounts {
  readonly #counts = new Map<string, number>()

  add({ message }: Unmaskable): void {
    this.#counts.set(message, (this.#counts.get(message) ?? 0) + 1)
  }

  all(): { reason: string; records: number }[] {
    return Array.from(this.#counts, ([reason, records]) => ({ reason, records }))
  }
}
