// Finds the `LineDecoding` of a record. A decoder is named only after encoding the text with it has given the same bytes.
import { setNewest } from '../../../broker-core/kafka/base/newest-entries.ts'
import { oncePer } from '../../base/once.ts'
import type { Envelope } from '../../contract/envelope.ts'
import { FailureError } from '../../contract/failure.ts'
import { writeAvro } from '../../formats/decoders/avro/avro-write.ts'
import { DecodeError, type ValueLayout } from '../../formats/decoders/decoder.ts'
import type { Decoding, Part } from '../../formats/decoders/decoding.ts'
import { writeProtobuf } from '../../formats/decoders/protobuf/protobuf-write.ts'
import { readFraming } from '../../formats/decoders/schemas/framings.ts'
import { isSchema } from '../../formats/decoders/schemas/schemas.ts'
import { createEnvelopeWriter, type EnvelopeWriter } from '../../formats/decoders/schemas/write-envelope.ts'
import { toBuffer } from '../../formats/decoders/value-text.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { isJson, minifyJson } from '../../shared/json/json-scanner.ts'
import { replaceEnvelopeHeaders } from '../produce/envelope-headers.ts'
import {
  computeSchemaCrc,
  type DecodedAs,
  extractSpacing,
  type LineDecoding,
  reverseDecoder,
  type ReversibleDecoder,
  reversibleDecoders,
} from './line-decoding.ts'
import { hexDumpStart } from './printed-parts.ts'

export interface PartDescription {
  readonly decodedAs?: DecodedAs
  readonly envelope?: Envelope
}

export interface PrintedPart<Name extends Part = Part> {
  readonly part: Name
  readonly bytes: Uint8Array
  /** As the line has it. */
  readonly text: string
  readonly record: LogRecord
  readonly decoding: Decoding
}

/** Detecting a format is slow, so the decoder of the previous record is tried first. */
const getLastDecoders = oncePer((_decoding: Decoding) => new Map<Part, ReversibleDecoder>())

/** Returns undefined if the text is the bytes themselves. */
export function describePart(printed: PrintedPart): PartDescription | undefined {
  const { part, bytes, text, record, decoding } = printed
  // The most common binary keys take a shortcut.
  if (bytes.length === 8 && text === String(toBuffer(bytes).readBigInt64BE())) return { decodedAs: 'int64' }
  // This is what is printed for bytes that their decoder or schema rejects.
  const isHex = text.startsWith('0x')
  const withSchema = part === 'header' || isHex ? undefined : describeWithSchema(printed as PrintedPart<typeof part>)
  if (withSchema !== undefined) return withSchema
  if (text.startsWith(hexDumpStart) && decoding.isHexDump(part, bytes, record)) return { decodedAs: 'hex' }
  if (Buffer.byteLength(text) === bytes.length && isSame(Buffer.from(text), bytes)) return undefined
  const isReversible = (name: ReversibleDecoder | undefined): name is ReversibleDecoder =>
    name !== undefined && restores(bytes, () => reverseDecoder(name, text, part))
  const lastDecoders = getLastDecoders(decoding)
  const lastDecoder = lastDecoders.get(part)
  if (isReversible(lastDecoder)) return { decodedAs: lastDecoder }
  const used = isHex ? 'hex' : decoding.preview(part, bytes, record).decoder
  const decoder = reversibleDecoders.find(name => name === used)
  if (isReversible(decoder)) {
    lastDecoders.set(part, decoder)
    return { decodedAs: decoder }
  }
  lastDecoders.delete(part)
  return { decodedAs: describeSpacing(bytes, text) ?? 'lossy' }
}

/** Returns undefined if no part has a description. `headers` has those of the record's headers, at their indexes. */
export function describeLine(
  record: LogRecord,
  key: PartDescription | undefined,
  value: PartDescription | undefined,
  headers: readonly (PartDescription | undefined)[] | undefined,
): LineDecoding | undefined {
  if (key === undefined && value === undefined && headers === undefined) return undefined
  const hasDecodedAs = key?.decodedAs !== undefined || value?.decodedAs !== undefined || headers !== undefined
  return {
    keyEnvelope: key?.envelope,
    valueEnvelope: value?.envelope,
    decodedAs: hasDecodedAs
      ? { key: key?.decodedAs, value: value?.decodedAs, headers: headers && groupByName(record, headers) }
      : undefined,
  }
}

function groupByName({ headers }: LogRecord, descriptions: readonly (PartDescription | undefined)[]) {
  const byName = new Map<string, (DecodedAs | null)[]>()
  for (const [index, { name }] of headers.entries()) {
    const entries = byName.get(name) ?? []
    entries.push(descriptions[index]?.decodedAs ?? null)
    byName.set(name, entries)
  }
  return [...byName].filter(([, entries]) => entries.some(entry => entry !== null))
}

/** Returns undefined unless the text is the JSON of the bytes without its white space. */
function describeSpacing(bytes: Uint8Array, text: string): DecodedAs | undefined {
  const original = toBuffer(bytes).toString()
  const isOnlyRespaced = isSame(Buffer.from(original), bytes) && isJson(original) && minifyJson(original) === text
  return isOnlyRespaced ? { spacing: extractSpacing(original) } : undefined
}

const isSame = (a: Uint8Array | null | undefined, b: Uint8Array | null | undefined): boolean =>
  a === b || (a instanceof Uint8Array && b instanceof Uint8Array && Buffer.compare(a, b) === 0)

function restores(bytes: Uint8Array, encode: () => Uint8Array | undefined): boolean {
  try {
    return isSame(encode(), bytes)
  } catch (error) {
    if (error instanceof DecodeError || error instanceof FailureError || error instanceof SyntaxError) return false
    throw error
  }
}

type KeyOrValue = PrintedPart<'key' | 'value'>

interface Framer extends EnvelopeWriter {
  readonly envelope: Envelope
  readonly prefix: Uint8Array
}

/** Reading an envelope is slow, so that of the previous record with the same schema is tried first. */
const getFramers = oncePer((_decoding: Decoding) => new Map<string, Framer>())
const framersMax = 1_000

/** Returns undefined if the text is not what a schema has decoded, as with a chosen decoder. */
function describeWithSchema(printed: KeyOrValue): PartDescription | undefined {
  const { part, bytes, text, record, decoding } = printed
  const identity = decoding.identifySchema(part, bytes, record)
  const layout = identity?.layout
  if (identity === undefined || layout === undefined) return undefined
  const describe = (framer: Framer | undefined): PartDescription | undefined => {
    if (framer === undefined || !keepsHeaders(record, part, framer)) return undefined
    const { envelope, prefix } = framer
    // Text does not show everything, such as the order of Protobuf's fields or the blocks of an Avro array.
    if (!restores(bytes, () => framer.wrap(encodePayload(layout, text)))) {
      const hasPrefix = isSame(prefix, bytes.subarray(0, prefix.length))
      const decodedAs =
        layout.format === 'json' && hasPrefix ? describeSpacing(bytes.subarray(prefix.length), minifyJson(text)) : undefined
      return decodedAs && { envelope, decodedAs }
    }
    // An import finds a schema through its subject, and clients number nested messages in two different ways.
    const isUncertain = envelope.subject === undefined || (envelope.message?.indexes?.length ?? 0) > 1
    return isUncertain ? { envelope, decodedAs: { prefix: toBuffer(prefix).toString('hex') } } : { envelope }
  }
  const framers = getFramers(decoding)
  const name = `${part} ${identity.id} ${identity.subject} ${identity.version} ${identity.type}`
  const likePrevious = describe(framers.get(name))
  if (likePrevious !== undefined) return likePrevious
  const envelope = readEnvelope(printed)
  if (envelope === undefined) return undefined
  const framer = createFramer(envelope, part)
  if (framer !== undefined) setNewest(framers, name, framer, framersMax)
  return describe(framer) ?? { envelope, decodedAs: 'lossy' }
}

function readEnvelope({ part, bytes, record, decoding }: KeyOrValue): Envelope | undefined {
  // These change the content further, so the schema could not encode their text. An example of a chain is `base64>avro`.
  const chosen = decoding.origin.choice[part]
  if (chosen.includes('>') || chosen.startsWith('custom:') || chosen === 'connect') return undefined
  if (decoding.isUnreadable(part, bytes, record)) return undefined
  const { envelope, failure } = decoding.whole(part, bytes, record)
  if (failure !== null || envelope?.format === undefined) return undefined
  const { schemas, topic } = decoding.origin.choice
  const framing = readFraming(part, bytes, record.headers, topic, schemas?.hasGlobalIds === true)
  const schema = framing && envelope.subject !== undefined ? schemas?.get(framing.schema) : undefined
  return isSchema(schema) ? { ...envelope, schemaCrc: computeSchemaCrc(schema) } : envelope
}

function createFramer(envelope: Envelope, part: 'key' | 'value'): Framer | undefined {
  try {
    const writer = createEnvelopeWriter(envelope, part)
    return { ...writer, envelope, prefix: writer.wrap(new Uint8Array()) }
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}

function encodePayload(layout: ValueLayout, text: string): Uint8Array {
  if (layout.format === 'avro') return writeAvro(layout.type, text)
  if (layout.format === 'protobuf') return writeProtobuf(layout.type, text)
  if (layout.format === 'json' && isJson(text)) return Buffer.from(minifyJson(text))
  throw new DecodeError('only the import can encode this')
}

function keepsHeaders(record: LogRecord, part: 'key' | 'value', { headers: envelopeHeaders }: Framer): boolean {
  if (envelopeHeaders === undefined) return true
  const before = record.headers.map(({ name, value }) => ({ key: name, value }))
  const after = replaceEnvelopeHeaders(before, part, envelopeHeaders)
  return (
    after.length === before.length &&
    after.every(({ key, value }, index) => key === before[index]?.key && isSame(value, before[index].value))
  )
}
