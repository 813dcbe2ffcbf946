import { DecodeError } from '../../../formats/decoders/decoder.ts'
import { scalarWireType, type ScalarType } from '../../../formats/decoders/protobuf/proto-source.ts'
import type { EnumType, FieldType, MessageType } from '../../../formats/decoders/protobuf/proto-types.ts'
import { ProtobufBytes, type ProtobufTag, encodingOf } from '../../../formats/decoders/protobuf/protobuf-bytes.ts'
import { readScalarJson } from '../../../formats/decoders/protobuf/protobuf-scalars.ts'
import { maskBytes, maskText } from './mask-json.ts'
import { checkDepth, declaredNodesMax, type FieldNode } from '../survey/field-node.ts'
import { maskFloat, Splices, varintBytes, zigzagBytes, type Piece } from './splices.ts'
import type { LeafType } from '../pseudonyms/pseudonyms.ts'

/** Replaces values in the message that begins at `start`. Throws Unmaskable and DecodeError. */
export function maskProtobuf(type: MessageType, bytes: Buffer, start: number, node: FieldNode): Buffer {
  const masked = maskMessage(type, bytes.subarray(start), node, 0)
  return masked === undefined ? bytes : Buffer.concat([bytes.subarray(0, start), masked])
}

/** Adds the fields of a schema to the tree, since a message omits those that are empty. */
export function declareProtobuf(type: MessageType, node: FieldNode, open: ReadonlySet<MessageType> = new Set()): void {
  if ((open.has(type) && !node.leadsOn) || node.tree.nodeCount > declaredNodesMax) return
  for (const field of type.fields) {
    const own = node.member(field.name)
    const inner = field.keyType === undefined ? (field.isRepeated ? own.element() : own) : own.entry('*')
    if (isMessage(field.type) && !isWrapper(field.type)) declareProtobuf(field.type, inner, new Set(open).add(type))
    else inner.stats.isDeclared = true
  }
}

const isMessage = (type: FieldType['type']): type is MessageType => typeof type === 'object' && type.kind === 'message'

/** Messages whose fields are no steps of a rule, because people see only what is in them. */
const isWrapper = ({ fullName }: MessageType): boolean => /^google\.protobuf\.(?:Struct|Timestamp|\w*Value)$/.test(fullName)

/** Stands for a field that is left out. */
const removed = Symbol('removed')
type Replacement = Piece | typeof removed | undefined

/** Calls `replace` after each tag. It may read the value and return a replacement. Undefined if nothing was replaced. */
function rewritten(bytes: Buffer, replace: (tag: ProtobufTag, reader: ProtobufBytes) => Replacement): Buffer | undefined {
  const reader = new ProtobufBytes(bytes)
  const splices = new Splices(bytes)
  reader.forEachField(bytes.length, (tag, tagFrom) => {
    const from = reader.at
    const masked = replace(tag, reader)
    if (masked === undefined) return
    if (masked === removed) splices.put(tagFrom, reader.at)
    else if (tag.wireType === 2) splices.put(from, reader.at, varintBytes(Buffer.byteLength(masked)), masked)
    else splices.put(from, reader.at, masked, ...(tag.wireType === 3 ? [varintBytes(tag.number * 8 + 4)] : []))
  })
  return splices.result()
}

function taken(reader: ProtobufBytes, tag: ProtobufTag): Buffer {
  const { from, to } = reader.pass(tag)
  return reader.bytes.subarray(from, to) as Buffer
}

/** Readers with this schema skip a field that it doesn't describe, so the field can be removed wherever it may be private. */
function unknown(node: FieldNode, reader: ProtobufBytes, tag: ProtobufTag): Replacement {
  const bytes = taken(reader, tag)
  const { visitor } = node.tree
  if (!node.mayHoldMasked) return void visitor.opaque(node, bytes)
  visitor.removed?.()
  return removed
}

function maskMessage(type: MessageType, bytes: Buffer, node: FieldNode, depth: number): Buffer | undefined {
  checkDepth(depth)
  if (type.fullName === 'google.protobuf.Any') return maskAny(type, bytes, node, depth)
  const isTransparent = isWrapper(type)
  const isTimestamp = type.fullName === 'google.protobuf.Timestamp'
  return rewritten(bytes, (tag, reader) => {
    const field = type.numbered(tag.number)
    if (field === undefined) return unknown(node, reader, tag)
    // The fraction of a second stays, like the timestamp of the record.
    const isKept = isTransparent && (field.name === 'null_value' || field.name === 'nanos') && tag.wireType === 0
    if (isKept) return undefined
    const own = isTransparent ? node : node.member(field.name)
    if (isTimestamp && tag.wireType === 0) return maskInteger('int64', reader, text => own.leaf(text, 'seconds'))
    return maskField(field, tag, reader, field.isRepeated && field.keyType === undefined ? own.element() : own, depth)
  })
}

function maskField(field: FieldType, tag: ProtobufTag, reader: ProtobufBytes, node: FieldNode, depth: number): Replacement {
  const encoding = encodingOf(field, tag.wireType)
  if (encoding === 'mismatch') return unknown(node, reader, tag)
  if (encoding === 'entry') return maskEntry(field, taken(reader, tag), node, depth)
  if (encoding === 'single') return maskValue(field, tag, reader, node, depth)
  const bytes = taken(reader, tag)
  const packed = new ProtobufBytes(bytes)
  const splices = new Splices(bytes)
  while (!packed.isAtEnd()) {
    const from = packed.at
    const masked = maskValue(field, { number: tag.number, wireType: field.wireType }, packed, node, depth)
    if (masked === removed) return removed
    if (masked !== undefined) splices.put(from, packed.at, masked)
  }
  return splices.result()
}

function maskValue(field: FieldType, tag: ProtobufTag, reader: ProtobufBytes, node: FieldNode, depth: number): Replacement {
  const { type } = field
  if (tag.wireType !== field.wireType || (typeof type === 'object' && type.kind === 'missing')) return unknown(node, reader, tag)
  if (typeof type === 'object')
    return type.kind === 'enum' ? maskEnum(type, reader, node) : maskMessage(type, taken(reader, tag), node, depth + 1)
  if (type === 'bool') return node.choice(String(reader.unsigned() !== 0), 'false') ? varintBytes(0) : undefined
  if (type === 'float' || type === 'double') return maskFloat(taken(reader, tag), node)
  if (type === 'bytes') return maskBytes(taken(reader, tag), node, depth)
  if (type === 'string') return maskText(textOf(reader), node, depth)
  return maskInteger(type, reader, text => node.leaf(text, 'number'))
}

function textOf(reader: ProtobufBytes): string {
  const to = reader.end()
  return reader.text(to - reader.at)
}

function maskEnum({ names }: EnumType, reader: ProtobufBytes, node: FieldNode): Uint8Array | undefined {
  const number = Number(BigInt.asIntN(32, BigInt(reader.unsigned())))
  const [firstNumber = 0, firstName = '0'] = names.entries().next().value ?? []
  return node.choice(names.get(number) ?? String(number), firstName) ? varintBytes(BigInt(firstNumber)) : undefined
}

const integerText = (type: ScalarType, reader: ProtobufBytes): string => readScalarJson(type, reader).replaceAll('"', '')

function maskInteger(type: ScalarType, reader: ProtobufBytes, mask: (text: string) => string | undefined) {
  const masked = mask(integerText(type, reader))
  if (masked === undefined) return undefined
  const number = BigInt(masked)
  if (scalarWireType(type) === 0) return type.startsWith('sint') ? zigzagBytes(number) : varintBytes(number)
  const bytes = Buffer.allocUnsafe(8)
  bytes.writeBigUInt64LE(BigInt.asUintN(64, number))
  return type.endsWith('32') ? bytes.subarray(0, 4) : bytes
}

/** The last field with this number and wire type, which is the one that counts. It may come after those that depend on it. */
function lastText(bytes: Buffer, number: number, type: ScalarType): string {
  let text = ''
  rewritten(bytes, (tag, reader) => {
    if (tag.number !== number) return undefined
    if (tag.wireType !== scalarWireType(type)) throw new DecodeError('wrong wire type')
    text = type === 'string' ? textOf(reader) : integerText(type, reader)
  })
  return text
}

/** An entry of a map is a message with its key as field 1, and its value as field 2. */
function maskEntry(field: FieldType, bytes: Buffer, node: FieldNode, depth: number): Buffer | undefined {
  const keyType = field.keyType as ScalarType
  const own = node.entry(lastText(bytes, 1, keyType))
  const rename = (type: LeafType) => (name: string) => node.entryKey().leaf(name, type)
  return rewritten(bytes, (tag, reader) => {
    if (tag.number > 2) return unknown(node, reader, tag)
    if (tag.number === 2) return maskValue(field, tag, reader, own, depth)
    if (keyType === 'string') return rename('text')(textOf(reader))
    return keyType === 'bool' ? undefined : maskInteger(keyType, reader, rename('number'))
  })
}

/** Field 1 names the type of the message in field 2. */
function maskAny(any: MessageType, bytes: Buffer, node: FieldNode, depth: number): Buffer | undefined {
  const url = lastText(bytes, 1, 'string')
  const type = any.types.message(url.slice(url.lastIndexOf('/') + 1))
  return rewritten(bytes, (tag, reader) => {
    if (tag.number === 1) return type === undefined ? unknown(node, reader, tag) : undefined
    if (tag.number !== 2 || tag.wireType !== 2 || type === undefined) return unknown(node, reader, tag)
    return maskMessage(type, taken(reader, tag), node, depth + 1)
  })
}
