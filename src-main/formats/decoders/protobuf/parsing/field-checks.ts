// Compares the fields in a Protobuf value with those of a message type, without decoding their values. Protobuf is lenient, so bytes that
// can be decoded with a type need not be of that type.
// `type.numbered(n)` returns the field with the number n, and `reader.pass(tag)` skips the value that follows a tag.
import { formatErrorPath, type Misfit } from '../../decoder.ts'
import { isUtf8Range } from '../../text.ts'
import { fieldTypeName, type MessageType } from './proto-types.ts'
import { classifyEncoding, ProtobufBytes, type ProtobufTag } from '../protobuf-bytes.ts'

const depthMax = 50
const lengthDelimitedWireType = 2
const wireTypeDescriptions: ReadonlyMap<number, string> = new Map([
  [0, 'a whole number'],
  [1, 'eight bytes'],
  [2, 'a text, bytes or a message'],
  [3, 'a group'],
  [5, 'four bytes'],
])

/**
 * Describes a field of a decodable value that does not match the schema. Consumers fail on invalid UTF-8, and skip a field with the wrong
 * wire type. Unknown fields are not reported, since they are normal when schemas evolve.
 */
export const findFieldMismatch = (type: MessageType, bytes: Uint8Array, from = 0): Misfit | undefined =>
  checkMessage(new ProtobufBytes(bytes, from), type, bytes.length)

/** Returns the worst mismatch between the read position and `end`. For a nested message, `path` has the names of the enclosing fields. */
function checkMessage(
  reader: ProtobufBytes,
  message: MessageType,
  end: number,
  path: readonly string[] = [],
): Misfit | undefined {
  let mismatch: Misfit | undefined
  reader.forEachField(end, tag => {
    const found = checkField(reader, message, tag, path)
    if (found !== undefined && (mismatch === undefined || (mismatch.isSkipped === true && found.isSkipped !== true)))
      mismatch = found
  })
  return mismatch
}

function checkField(
  reader: ProtobufBytes,
  message: MessageType,
  tag: ProtobufTag,
  parentPath: readonly string[],
): Misfit | undefined {
  const field = message.numbered(tag.number)
  if (field === undefined) return undefined
  // A scalar type is a string. Other types are objects, whose kind is `missing` if no .proto file defines them.
  const { type } = field
  const isWireTypeUnknown = typeof type === 'object' && type.kind === 'missing'
  if (isWireTypeUnknown) return undefined
  const encoding = classifyEncoding(field, tag.wireType)
  if (encoding === 'mismatch') {
    const actualType = wireTypeDescriptions.get(tag.wireType) ?? 'something else'
    return {
      misfit: `${formatErrorPath([...parentPath, field.name])}: expected ${fieldTypeName(field)}, found ${actualType}`,
      isSkipped: true,
    }
  }
  if (type === 'string' && encoding === 'single' && field.requiresUtf8) {
    const { from, to } = reader.pass(tag)
    if (!isUtf8Range(reader.view, reader.bytes, from, to))
      return { misfit: `${formatErrorPath([...parentPath, field.name])} is not valid UTF-8` }
  }
  // The wire type fits. If the value is a nested message, its fields are checked too. Map entries and proto2 groups are not entered.
  const isMessage = typeof type === 'object' && type.kind === 'message'
  if (!isMessage) return undefined
  const path = [...parentPath, field.name]
  const isOrdinaryMessage = encoding === 'single' && tag.wireType === lengthDelimitedWireType
  if (!isOrdinaryMessage || path.length >= depthMax) return undefined
  // `within` moves the reader into the nested message for the duration of the callback.
  return reader.within(tag, messageEnd => checkMessage(reader, type, messageEnd, path))
}

/** Almost any bytes parse as unknown fields, so a match needs at least one known field. An empty value always matches. */
export function hasKnownField(type: MessageType, bytes: Uint8Array): boolean {
  const reader = new ProtobufBytes(bytes)
  while (!reader.isAtEnd()) {
    const tag = reader.tag()
    if (type.numbered(tag.number) !== undefined) return true
    reader.pass(tag)
  }
  return bytes.length === 0
}

/** Whether the type defines every top-level field of the value, with a fitting wire type. */
export function hasOnlyKnownFields(type: MessageType, bytes: Uint8Array): boolean {
  const reader = new ProtobufBytes(bytes)
  while (!reader.isAtEnd()) {
    const tag = reader.tag()
    const field = type.numbered(tag.number)
    if (field === undefined) return false
    // A length-delimited value is accepted for any field, because maps and packed lists are encoded that way.
    if (tag.wireType !== lengthDelimitedWireType && tag.wireType !== field.wireType) return false
    reader.pass(tag)
  }
  return true
}
