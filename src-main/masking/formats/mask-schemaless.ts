// Masks keys, values and headers that have no schema, which means replacing private values with pseudonyms. The format is recognized from
// the bytes, in this order: JSON, other UTF-8 text (XML, HL7, CSV or plain), a binary integer or UUID, and text in another encoding.
// Anything else throws Unmaskable.
// Only a record's value is split into the fields of XML, HL7 or CSV. In a key or a header, such text counts as one value.
// `node` stands for the key, value or header in the topic's tree of fields, and knows the user's rules for it. `node.visitValue` returns
// the pseudonym for a value, or undefined to keep it.
import { dashedUuid } from '../../base/hex.ts'
import { hasGlueHeader } from '../../contract/decoders.ts'
import { uuidDecoder } from '../../formats/decoders/binary.ts'
import { lessThan } from '../ascii.ts'
import type { FieldNode } from '../survey/field-node.ts'
import { Unmaskable } from '../unmaskable.ts'
import { maskFloat } from './binary-numbers.ts'
import { afterPlainAscii } from './json-leaves.ts'
import { maskDelimited, maskSeparated } from './mask-delimited.ts'
import { maskEncoded } from './mask-encoded.ts'
import { maskHl7 } from './mask-hl7.ts'
import { beginsLikeJson, decodeReadableText, maskAscii, maskBytes, maskJson, maskText, tryMaskJson } from './mask-json.ts'
import { maskXml } from './mask-xml.ts'
import { Splices } from './splices.ts'

export const missingSchemaReason = 'is binary, and no registry gave its schema'

const int16Bytes = 2
const int32Bytes = 4
const int64Bytes = 8
const uuidBytes = 16
/** The JSON starts at the first byte, because no schema id precedes it. */
const jsonStart = 0
/** The nesting depth of a whole key, value or header. */
const rootDepth = 0
/** Confluent's serializers start with a zero byte and a four-byte schema id. */
const confluentMagicByte = 0
const confluentHeaderBytes = 5

const isRecordValue = (node: FieldNode): boolean => node.path === 'value'

/** Kafka's serializers write integers in four or eight bytes, and others write UUIDs in sixteen. */
const hasScalarSize = ({ length }: Buffer): boolean => length === int32Bytes || length === int64Bytes || length === uuidBytes

/**
 * Returns the same bytes if nothing was replaced. Throws Unmaskable.
 * `node.masksOnlyInnerFields` is true if a rule such as `value.email` masks a field, but none masks the whole value. Bytes whose fields
 * cannot be read are then unmaskable, because passing them through could reveal that field.
 */
export function maskWithoutSchema(bytes: Buffer, node: FieldNode): Uint8Array {
  if (beginsLikeJson(bytes)) {
    // Other formats can begin like JSON. For invalid JSON, `maskJson` throws. `tryMaskJson` returns undefined, so that they are tried.
    const json = node.masksOnlyInnerFields ? maskJson(bytes, jsonStart, node) : tryMaskJson(bytes, jsonStart, node)
    if (json !== undefined) return json
  }
  // A fast path for keys and headers, which avoids decoding them.
  if (!isRecordValue(node) && isPlainAsciiText(bytes)) {
    // `maskAscii` adds its replacements to this list of edits.
    const splices = new Splices(bytes)
    const tookFastPath = maskAscii(node, bytes, 0, bytes.length, 'text', splices)
    if (tookFastPath) return splices.result() ?? bytes
  }
  const text = decodeReadableText(bytes)
  return text === undefined ? maskNonText(bytes, node) : maskUtf8Text(bytes, text, node)
}

/** Whether the bytes are printable ASCII without quotes or backslashes. Text that begins with `<` doesn't count: it may be XML. */
const isPlainAsciiText = (bytes: Buffer): boolean => bytes[0] !== lessThan && afterPlainAscii(bytes, 0) === bytes.length

/** Masks bytes that are not UTF-8 text: a scalar, text in another encoding, or text with control characters as separators. */
function maskNonText(bytes: Buffer, node: FieldNode): Uint8Array {
  if (isScalar(bytes, node)) return maskBinary(bytes, node)
  // Data such as gzip, UTF-16 or MessagePack is decoded, masked from the start like any other bytes, and encoded again.
  const masked = maskEncoded(bytes, decoded => maskWithoutSchema(decoded, node)) ?? maskSeparated(bytes, node)
  // As a last resort, `maskBinary` may still treat a value of 16 bytes as a UUID. It throws for any other size.
  return masked ?? maskBinary(bytes, node)
}

/** Whether the bytes are an integer or a UUID. A record's value of 16 bytes may also be a short document, so it must look like a UUID. */
function isScalar(bytes: Buffer, node: FieldNode): boolean {
  if (bytes.length === uuidBytes && isRecordValue(node)) return looksLikeUuid(bytes)
  return hasScalarSize(bytes)
}

function looksLikeUuid(bytes: Buffer): boolean {
  const isWholeValue = true
  return uuidDecoder.recognise(bytes, isWholeValue) !== undefined
}

/** A word, a number, an id, a time or an email address, which has no fields that masking could have missed. */
const singleTermPattern = /^[\p{L}\p{M}\d_.@:+-]*$/u

function maskUtf8Text(bytes: Buffer, text: string, node: FieldNode): Uint8Array {
  // A rule that gives the value a kind of pseudonym, such as 'email', declares it to be a single value without fields.
  const isDeclaredSingleValue = Boolean(node.rule?.kind)
  // `mayNeedMasking` is true if the value or one of its fields is masked, or if private fields are to be recognized by their names.
  const mayHaveFieldsToMask = isRecordValue(node) && node.mayNeedMasking && !isDeclaredSingleValue
  const maskedByField = mayHaveFieldsToMask ? maskTextByField(text, node) : undefined
  if (maskedByField === undefined) return maskTextAsWhole(bytes, text, node)
  return maskedByField === text ? bytes : Buffer.from(maskedByField)
}

const jsonOrXmlStart = /^\s*[{<]/

/** Handles text that was not split into fields. `node.isMasked` says whether it is to be masked as a whole, as by the rule `value`. */
function maskTextAsWhole(bytes: Buffer, text: string, node: FieldNode): Uint8Array {
  if (node.masksOnlyInnerFields) throw new Unmaskable('is text without fields')
  // No rule applies to this value, but its private fields are to be recognized by their names. In broken JSON or XML, those are unreadable.
  const dependsOnFieldNames = node.mayNeedMasking && !node.isMasked
  if (dependsOnFieldNames && jsonOrXmlStart.test(text)) throw new Unmaskable('is not valid JSON')
  const masked = maskText(text, node, rootDepth)
  if (masked === undefined) return bytes
  // The report warns that the value was masked as one text, although it may have a structure.
  const mayHaveStructure = node.isMasked && isRecordValue(node) && !singleTermPattern.test(text)
  if (mayHaveStructure) node.tree.visitor.notePlainText?.()
  return Buffer.from(masked)
}

const jsonObjectStart = /^\s*(?:\[\s*)?\{\s*"/
const xmlStart = /^\s*<[?!\p{L}_]/u

/** Masks XML, HL7 and delimited text. Returns undefined for text that has no fields. */
function maskTextByField(text: string, node: FieldNode): string | undefined {
  // Valid JSON has been masked earlier, so text that starts like a JSON object must be broken.
  if (jsonObjectStart.test(text)) throw new Unmaskable('is not valid JSON')
  if (xmlStart.test(text)) {
    const xml = maskXml(text, node)
    if (xml === undefined) throw new Unmaskable('is XML that is malformed, or has a DOCTYPE or a processing instruction')
    return xml
  }
  // HL7 and delimited text are split into fields only if the whole value is masked.
  if (!node.isMasked) return undefined
  return maskHl7(text, node) ?? maskDelimited(text, node)
}

/** Masks a big-endian short, float or double, as Kafka's serializers write them. */
export function maskShortOrFloat(bytes: Buffer, node: FieldNode): Uint8Array {
  const copy = Buffer.from(bytes)
  if (bytes.length === int16Bytes) {
    const text = String(bytes.readInt16BE())
    copy.writeInt16BE(Number(node.visitValue(text, 'number') ?? text))
    return copy
  }
  const number = bytes.length === Float32Array.BYTES_PER_ELEMENT ? bytes.readFloatBE() : bytes.readDoubleBE()
  // The first two bytes identify a NaN. Its other bits may hold anything, so they are cleared.
  const nanMarkerBytes = 2
  if (Number.isNaN(number) && node.mayNeedMasking) return copy.fill(0, nanMarkerBytes)
  // `maskFloat` takes and returns little-endian bytes.
  const littleEndian = copy.reverse()
  return maskFloat(littleEndian, node)?.reverse() ?? bytes
}

/** Headers have no schema, so binary data in them that is no integer or UUID is replaced byte for byte. */
export function maskHeader(bytes: Buffer, node: FieldNode): Uint8Array {
  if (hasScalarSize(bytes) || decodeReadableText(bytes) !== undefined) return maskWithoutSchema(bytes, node)
  // A binary header has no fields, so a rule for a field inside it masks the whole header.
  if (node.isMasked || node.hasMaskRuleInside) return maskBytes(bytes, node, rootDepth) ?? bytes
  // The header is kept, and only reported.
  node.tree.visitor.visitOpaque(node, bytes)
  return bytes
}

/** Masks a big-endian integer or a UUID. Throws Unmaskable for other binary data. */
export function maskBinary(bytes: Buffer, node: FieldNode): Uint8Array {
  const mayBeAvro = isRecordValue(node) && looksLikeShortAvro(bytes)
  if (!hasScalarSize(bytes) || node.masksOnlyInnerFields || mayBeAvro) throw new Unmaskable(explainUnknownBinary(bytes))
  if (bytes.length === uuidBytes) {
    const uuid = dashedUuid(bytes)
    const maskedUuid = node.visitValue(uuid, 'hex') ?? uuid
    return Buffer.from(maskedUuid.replaceAll('-', ''), 'hex')
  }
  const text = String(bytes.length === int32Bytes ? bytes.readInt32BE() : bytes.readBigInt64BE())
  const masked = BigInt(node.visitValue(text, 'number') ?? text)
  // An int32 is the last four bytes of the same number as an int64.
  const long = Buffer.allocUnsafe(int64Bytes)
  long.writeBigInt64BE(BigInt.asIntN(64, masked))
  return long.subarray(int64Bytes - bytes.length)
}

/**
 * A short Avro value can have 16 bytes, like a UUID. It starts with two zero bytes: the magic byte, and the high byte of its schema id.
 * A UUID hardly ever does.
 */
const looksLikeShortAvro = (bytes: Buffer): boolean =>
  bytes.length === uuidBytes && bytes[0] === confluentMagicByte && bytes[1] === 0

function explainUnknownBinary(bytes: Buffer): string {
  if (hasGlueHeader(bytes)) return 'has a schema of AWS Glue, which cannot be masked'
  const mayHaveSchemaId = bytes[0] === confluentMagicByte && bytes.length >= confluentHeaderBytes
  return mayHaveSchemaId ? missingSchemaReason : 'is binary, and has no known schema'
}
