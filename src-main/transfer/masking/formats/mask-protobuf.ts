// Masks Protobuf messages in their binary form: only the bytes of masked values are replaced, and the enclosing lengths are corrected.
// Each value is reported to its `node` in the topic's tree of fields, such as `value.customer.name`. `node.visitValue` returns
// the pseudonym, or undefined to keep the value. A boolean or an enum is masked by resetting it to its default.
// For example, "Ada" in field 1 (0a 03 41 64 61) may become "Lena" (0a 04 4c 65 6e 61).
// Except for `maskProtobuf`, all `mask…` functions return undefined if nothing has changed.
import { DecodeError } from '../../../formats/decoders/decoder.ts'
import { scalarWireType, type ScalarType } from '../../../formats/decoders/protobuf/proto-source.ts'
import type { EnumType, FieldType, MessageType } from '../../../formats/decoders/protobuf/proto-types.ts'
import { classifyEncoding, ProtobufBytes, type ProtobufTag } from '../../../formats/decoders/protobuf/protobuf-bytes.ts'
import { readScalarJson } from '../../../formats/decoders/protobuf/protobuf-scalars.ts'
import type { LeafType } from '../pseudonyms/domain.ts'
import { declaredNodesMax, type FieldNode } from '../survey/field-node.ts'
import { checkDepth } from '../unmaskable.ts'
import { encodeVarint, encodeZigzag, maskFloat } from './binary-numbers.ts'
import { maskBytes, maskText } from './mask-json.ts'
import { Splices, type Piece } from './splices.ts'

const varintWireType = 0
const lengthDelimitedWireType = 2
const startGroupWireType = 3
const endGroupWireType = 4

/** The field numbers in the entry of a map, and in `google.protobuf.Any`. */
const entryField = { key: 1, value: 2 } as const
const anyField = { typeUrl: 1, content: 2 } as const
const rootDepth = 0

/** Replaces values in the message that begins at `start`. Throws Unmaskable and DecodeError. */
export function maskProtobuf(type: MessageType, bytes: Buffer, start: number, node: FieldNode): Buffer {
  const masked = maskMessage(type, bytes.subarray(start), node, rootDepth)
  return masked === undefined ? bytes : Buffer.concat([bytes.subarray(0, start), masked])
}

/** Adds all fields of a schema to the tree. Messages omit their empty fields, so records alone may not reveal them all. */
export function declareProtobuf(type: MessageType, node: FieldNode, enclosingTypes: ReadonlySet<MessageType> = new Set()): void {
  // A type may contain itself. It is then only followed as deep as the path of a masking rule goes.
  const isNeedlessRecursion = enclosingTypes.has(type) && !node.hasMaskRuleInside
  if (isNeedlessRecursion || node.tree.nodeCount > declaredNodesMax) return
  for (const field of type.fields) {
    const valueNode = findValueNode(field, node.member(field.name))
    if (isMessage(field.type) && !isWrapper(field.type)) declareProtobuf(field.type, valueNode, new Set(enclosingTypes).add(type))
    else valueNode.stats.isDeclared = true
  }
}

/** Returns the node for a field's values: those of a map, the elements of a list, or else the field itself. */
function findValueNode(field: FieldType, fieldNode: FieldNode): FieldNode {
  const isMap = field.keyType !== undefined
  const anyKey = '*'
  if (isMap) return fieldNode.mapValue(anyKey)
  return field.isRepeated ? fieldNode.element() : fieldNode
}

const isMessage = (type: FieldType['type']): type is MessageType => typeof type === 'object' && type.kind === 'message'

/** A field's tag is its number, followed by three bits for its wire type. */
const encodeTag = (number: number, wireType: number): Uint8Array => encodeVarint(number * 8 + wireType)

/**
 * A wrapper is a well-known type that JSON shows as its content: `StringValue` and the like, `Struct` and `Timestamp`. Its inner fields
 * get no nodes of their own, so a masking rule names `value.note`, not `value.note.value`.
 */
const isWrapper = ({ fullName }: MessageType): boolean => /^google\.protobuf\.(?:Struct|Timestamp|\w*Value)$/.test(fullName)

const removed = Symbol('removed')
/** The new value of a field, or `removed` to leave the field out, or undefined to keep it. */
type Replacement = Piece | typeof removed | undefined

/**
 * Calls `replace` for each field of a message, with the reader at the field's value. If `replace` returns a replacement, it must have
 * read that value. Returns the new message, or undefined if nothing was replaced.
 */
function rewriteFields(bytes: Buffer, replace: (tag: ProtobufTag, reader: ProtobufBytes) => Replacement): Buffer | undefined {
  const reader = new ProtobufBytes(bytes)
  // `splices.put(from, to, ...pieces)` replaces a range of the bytes with the pieces, or deletes it if there are none.
  const splices = new Splices(bytes)
  reader.forEachField(bytes.length, (tag, tagFrom) => {
    const from = reader.at
    const masked = replace(tag, reader)
    if (masked === undefined) return
    if (masked === removed) splices.put(tagFrom, reader.at)
    // A length-delimited value needs its new length in front of it, and a group needs its end tag after it.
    else if (tag.wireType === lengthDelimitedWireType)
      splices.put(from, reader.at, encodeVarint(Buffer.byteLength(masked)), masked)
    else if (tag.wireType === startGroupWireType) splices.put(from, reader.at, masked, encodeTag(tag.number, endGroupWireType))
    else splices.put(from, reader.at, masked)
  })
  return splices.result()
}

function readValueBytes(reader: ProtobufBytes, tag: ProtobufTag): Buffer {
  // `pass` skips the value, and returns the range of its content.
  const { from, to } = reader.pass(tag)
  return reader.bytes.subarray(from, to) as Buffer
}

function readString(reader: ProtobufBytes): string {
  // `end` reads the length prefix, and returns the position at which the content ends.
  const to = reader.end()
  return reader.text(to - reader.at)
}

/** JSON puts 64-bit integers in quotes, which are removed here. */
const readIntegerText = (type: ScalarType, reader: ProtobufBytes): string => readScalarJson(type, reader).replaceAll('"', '')

/**
 * A field that the schema doesn't describe cannot be masked, so it is removed wherever it may be private. Consumers with this
 * schema would skip it anyway. Elsewhere it stays, and is reported as bytes that could not be decoded.
 */
function maskUnknownField(node: FieldNode, reader: ProtobufBytes, tag: ProtobufTag): Replacement {
  const bytes = readValueBytes(reader, tag)
  const { visitor } = node.tree
  if (node.mayNeedMasking) {
    visitor.noteRemovedField?.()
    return removed
  }
  visitor.visitOpaque(node, bytes)
  return undefined
}

function maskMessage(type: MessageType, bytes: Buffer, node: FieldNode, depth: number): Buffer | undefined {
  checkDepth(depth)
  if (type.fullName === 'google.protobuf.Any') return maskAny(type, bytes, node, depth)
  const isInWrapper = isWrapper(type)
  const isTimestamp = type.fullName === 'google.protobuf.Timestamp'
  return rewriteFields(bytes, (tag, reader) => {
    const field = type.numbered(tag.number)
    if (field === undefined) return maskUnknownField(node, reader, tag)
    if (isInWrapper && tag.wireType === varintWireType) {
      // A JSON null in a `Struct` has nothing to mask.
      if (field.name === 'null_value') return undefined
      // Of a `Timestamp`, only the seconds are masked. The fraction of a second is kept.
      if (field.name === 'nanos') return undefined
      if (isTimestamp) return maskInteger('int64', reader, node, 'seconds')
    }
    const fieldNode = isInWrapper ? node : node.member(field.name)
    const isList = field.isRepeated && field.keyType === undefined
    return maskField(field, tag, reader, isList ? fieldNode.element() : fieldNode, depth)
  })
}

function maskField(field: FieldType, tag: ProtobufTag, reader: ProtobufBytes, node: FieldNode, depth: number): Replacement {
  // The field is written as a map entry, a single value or a packed list, or else its wire type doesn't match the schema.
  const encoding = classifyEncoding(field, tag.wireType)
  if (encoding === 'mismatch') return maskUnknownField(node, reader, tag)
  if (encoding === 'entry') return maskMapEntry(field, readValueBytes(reader, tag), node, depth)
  if (encoding === 'single') return maskValue(field, tag, reader, node, depth)
  return maskPacked(field, tag.number, readValueBytes(reader, tag), node, depth)
}

function maskPacked(field: FieldType, number: number, bytes: Buffer, node: FieldNode, depth: number): Replacement {
  const reader = new ProtobufBytes(bytes)
  const splices = new Splices(bytes)
  while (!reader.isAtEnd()) {
    const from = reader.at
    const masked = maskValue(field, { number, wireType: field.wireType }, reader, node, depth)
    if (masked === removed) return removed
    if (masked !== undefined) splices.put(from, reader.at, masked)
  }
  return splices.result()
}

function maskValue(field: FieldType, tag: ProtobufTag, reader: ProtobufBytes, node: FieldNode, depth: number): Replacement {
  const { type } = field
  if (tag.wireType !== field.wireType) return maskUnknownField(node, reader, tag)
  if (typeof type === 'object') {
    if (type.kind === 'missing') return maskUnknownField(node, reader, tag)
    if (type.kind === 'enum') return maskEnum(type, reader, node)
    return maskMessage(type, readValueBytes(reader, tag), node, depth + 1)
  }
  if (type === 'bool') return maskBoolean(reader, node)
  if (type === 'float' || type === 'double') return maskFloat(readValueBytes(reader, tag), node)
  if (type === 'bytes') return maskBytes(readValueBytes(reader, tag), node, depth)
  if (type === 'string') return maskText(readString(reader), node, depth)
  return maskInteger(type, reader, node, 'number')
}

function maskBoolean(reader: ProtobufBytes, node: FieldNode): Uint8Array | undefined {
  const isTrue = reader.unsigned() !== 0
  const defaultText = 'false'
  return node.visitEnumOrBoolean(String(isTrue), defaultText) ? encodeVarint(0) : undefined
}

/** A masked enum gets its first value. */
function maskEnum({ names }: EnumType, reader: ProtobufBytes, node: FieldNode): Uint8Array | undefined {
  const number = Number(BigInt.asIntN(32, BigInt(reader.unsigned())))
  const firstNumber = names.keys().next().value ?? 0
  const isMasked = node.visitEnumOrBoolean(names.get(number) ?? String(number), names.get(firstNumber) ?? '0')
  return isMasked ? encodeVarint(BigInt(firstNumber)) : undefined
}

/** `leafType` says what the integer means: a plain `number`, or a time in a unit such as `seconds`. */
function maskInteger(type: ScalarType, reader: ProtobufBytes, node: FieldNode, leafType: LeafType): Uint8Array | undefined {
  const masked = node.visitValue(readIntegerText(type, reader), leafType)
  if (masked === undefined) return undefined
  const number = BigInt(masked)
  if (scalarWireType(type) === varintWireType) return type.startsWith('sint') ? encodeZigzag(number) : encodeVarint(number)
  // The fixed-size types are little-endian, so the 32-bit ones take the first half.
  const bytes = Buffer.allocUnsafe(BigUint64Array.BYTES_PER_ELEMENT)
  bytes.writeBigUInt64LE(BigInt.asUintN(64, number))
  return type.endsWith('32') ? bytes.subarray(0, Uint32Array.BYTES_PER_ELEMENT) : bytes
}

/** Searches a message for one string or integer field, because fields may come in any order. If it repeats, the last one counts. */
function peekField(bytes: Buffer, number: number, type: ScalarType): string {
  const reader = new ProtobufBytes(bytes)
  let text = ''
  reader.forEachField(bytes.length, tag => {
    if (tag.number !== number) return
    if (tag.wireType !== scalarWireType(type)) throw new DecodeError('wrong wire type')
    text = type === 'string' ? readString(reader) : readIntegerText(type, reader)
  })
  return text
}

/** An entry of a map is a message with a key and a value, both of which may be masked. */
function maskMapEntry(field: FieldType, bytes: Buffer, map: FieldNode, depth: number): Buffer | undefined {
  const keyType = field.keyType as ScalarType
  const valueNode = map.mapValue(peekField(bytes, entryField.key, keyType))
  return rewriteFields(bytes, (tag, reader) => {
    if (tag.number > entryField.value) return maskUnknownField(map, reader, tag)
    if (tag.number === entryField.value) return maskValue(field, tag, reader, valueNode, depth)
    // The remaining field is the key.
    if (keyType === 'bool') return undefined
    if (keyType === 'string') return map.mapKey().visitValue(readString(reader), 'text')
    return maskInteger(keyType, reader, map.mapKey(), 'number')
  })
}

/** An `Any` has a message as bytes, and a URL that ends with the name of its type. */
function maskAny(anyType: MessageType, bytes: Buffer, node: FieldNode, depth: number): Buffer | undefined {
  const url = peekField(bytes, anyField.typeUrl, 'string')
  const type = anyType.types.message(url.slice(url.lastIndexOf('/') + 1))
  return rewriteFields(bytes, (tag, reader) => {
    if (type === undefined) return maskUnknownField(node, reader, tag)
    if (tag.number === anyField.typeUrl) return undefined
    const isContent = tag.number === anyField.content && tag.wireType === lengthDelimitedWireType
    return isContent ? maskMessage(type, readValueBytes(reader, tag), node, depth + 1) : maskUnknownField(node, reader, tag)
  })
}
