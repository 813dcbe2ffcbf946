// Checks whether a Protobuf message can be decoded in a single pass, which needs its fields in the order of their numbers. The check runs
// for every message, so it only skims the bytes, and says no to anything unusual. The general reader then handles that message.
import type { FieldType, MessageType } from './parsing/proto-types.ts'

const varintWire = 0
const fixed64Wire = 1
const groupWire = 3
const fixed32Wire = 5

/** A tag is a varint: the field number, followed by three bits for the wire type. One byte holds the field numbers 1 to 15. */
const wireTypeBits = 3
const wireTypeMask = 0b111
/** Set in each byte of a varint except the last. The other seven bits hold the value, the lowest first. */
const continuationBit = 0x80
const varintBytesMax = 10
/** Four bytes hold lengths below 256 MiB, which cannot overflow 32-bit arithmetic. */
const lengthBytesMax = 4

/** Returns the field number of a one-byte tag. */
export const readShortTagNumber = (tag: number): number => tag >> wireTypeBits

/**
 * Whether the message between `from` and `to` is complete, and has its fields in order. Also returns false for a field that is unknown,
 * packed, a map or part of a oneof, or whose number is above 15.
 */
export function hasFieldsInOrder(type: MessageType, bytes: Uint8Array, from: number, to: number): boolean {
  const sortedFields = type.byNumber
  let fieldIndex = 0
  let previousNumber = 0
  let at = from
  while (at < to) {
    const tag = bytes[at] as number
    const number = readShortTagNumber(tag)
    const isValidShortTag = tag < continuationBit && number !== 0
    if (!isValidShortTag) return false
    // The index only moves forward, so a field that is out of order is not found, just like an unknown one.
    while (fieldIndex < sortedFields.length && (sortedFields[fieldIndex] as FieldType).number < number) fieldIndex += 1
    const field = sortedFields[fieldIndex]
    if (field?.number !== number) return false
    // A packed field fails here, because its wire type is length-delimited instead of that of its elements.
    if (field.wireType !== (tag & wireTypeMask)) return false
    const isSingularFieldRepeated = number === previousNumber && !field.isRepeated
    const isOneofOrMap = field.oneof !== undefined || field.keyType !== undefined
    const isNumberDeclaredTwice = sortedFields[fieldIndex + 1]?.number === number
    if (isSingularFieldRepeated || isOneofOrMap || isNumberDeclaredTwice) return false
    previousNumber = number
    const valueEnd = findValueEnd(bytes, at + 1, field.wireType)
    if (valueEnd === undefined) return false
    at = valueEnd
  }
  return at === to
}

/** Returns the position after the value that starts at `from`. Undefined for a group, and for a truncated or overlong varint. */
function findValueEnd(bytes: Uint8Array, from: number, wireType: number): number | undefined {
  switch (wireType) {
    case varintWire:
      return findVarintEnd(bytes, from)
    case fixed64Wire:
      return from + 8
    case fixed32Wire:
      return from + 4
    case groupWire:
      return undefined
    default:
      return findLengthDelimitedEnd(bytes, from)
  }
}

function findVarintEnd(bytes: Uint8Array, from: number): number | undefined {
  for (let at = from; at < bytes.length && at < from + varintBytesMax; at += 1)
    if ((bytes[at] as number) < continuationBit) return at + 1
  return undefined
}

/** The value starts with its length as a varint. */
function findLengthDelimitedEnd(bytes: Uint8Array, from: number): number | undefined {
  let length = 0
  for (let at = from; at < bytes.length && at < from + lengthBytesMax; at += 1) {
    const byte = bytes[at] as number
    length |= (byte & 0x7f) << (7 * (at - from))
    if (byte < continuationBit) return at + 1 + length
  }
  return undefined
}
