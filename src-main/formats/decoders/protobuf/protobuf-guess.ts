// Decodes Protobuf without a schema, like `protoc --decode_raw`. The bytes contain only field numbers and wire types, so the result is
// JSON such as `{"1":150,"2":"abc"}`. Numbers are shown as unsigned integers, and bytes that are neither text nor a message as `"0x…"`.
import { isUtf8 } from 'node:buffer'
import { DecodeError } from '../decoder.ts'
import { ProtobufBytes, type ProtobufTag } from './protobuf-bytes.ts'
import { bytesJson } from '../value-text.ts'

export const guessDepthMax = 50

// The wire types, apart from that of length-delimited values.
const varintType = 0
const fixed64Type = 1
const startGroupType = 3
const fixed32Type = 5

/** A message read without a schema: field numbers, and values of the most likely types. */
export interface GuessedMessage {
  /** Compact JSON. */
  readonly text: string
  /** The numbers of its direct fields. */
  readonly numbers: readonly number[]
  /** True when one of its direct fields is text of at least three characters. */
  readonly hasText: boolean
}

/** Throws DecodeError. */
export function guessMessage(bytes: Uint8Array, depth = 0): GuessedMessage {
  if (depth > guessDepthMax) throw new DecodeError('nested too deeply')
  const reader = new ProtobufBytes(bytes)
  // For each field number: the JSON of its values, separated by commas, and how many there are.
  const fieldsByNumber = new Map<number, { text: string; count: number }>()
  let hasText = false
  reader.forEachField(bytes.length, tag => {
    const text = readFieldAsJson(reader, tag, depth)
    hasText ||= isLongEnoughText(text)
    const field = fieldsByNumber.get(tag.number)
    if (field === undefined) fieldsByNumber.set(tag.number, { text, count: 1 })
    else {
      field.text += `,${text}`
      field.count += 1
    }
  })
  // A field that occurs more than once is repeated.
  const fields = Array.from(fieldsByNumber, ([number, { text, count }]) => `"${number}":${count === 1 ? text : `[${text}]`}`)
  return { text: `{${fields.join(',')}}`, numbers: [...fieldsByNumber.keys()], hasText }
}

/** Whether the JSON is text of at least three characters plus two quotes. A string that starts with `0x` stands for bytes. */
const isLongEnoughText = (json: string): boolean => json.length >= 5 && json.startsWith('"') && !json.startsWith('"0x')

/** Reads the value that follows a tag, and returns it as JSON. */
function readFieldAsJson(reader: ProtobufBytes, tag: ProtobufTag, depth: number): string {
  if (tag.wireType === varintType) return String(reader.unsigned())
  // Fixed-size numbers are little-endian.
  if (tag.wireType === fixed64Type) return String(reader.view.getBigUint64(reader.take(8), true))
  if (tag.wireType === fixed32Type) return String(reader.view.getUint32(reader.take(4), true))
  // `pass` skips the value, and returns the range of its content.
  const { from, to } = reader.pass(tag)
  const bytes = reader.bytes.subarray(from, to)
  return tag.wireType === startGroupType ? guessMessage(bytes, depth + 1).text : guessLengthDelimited(bytes, depth)
}

/** Reads the bytes as text if possible, otherwise as a message, otherwise as bytes. */
function guessLengthDelimited(bytes: Uint8Array, depth: number): string {
  const text = readableText(bytes)
  if (text !== undefined) return JSON.stringify(text)
  try {
    return guessMessage(bytes, depth + 1).text
  } catch (error) {
    if (error instanceof DecodeError) return bytesJson(bytes)
    throw error
  }
}

const utf8 = new TextDecoder('utf-8', { ignoreBOM: true })

/** Undefined for bytes that are not text, or that contain control characters. */
export function readableText(bytes: Uint8Array): string | undefined {
  // Checked first, because a nested message nearly always has a byte that is not UTF-8 near its beginning.
  if (!isUtf8(bytes)) return undefined
  const text = utf8.decode(bytes)
  // oxlint-disable-next-line no-control-regex -- the pattern is meant to match control characters
  return /[\u0000-\u0008\u000B\u000C\u000E-\u001F\u007F]/.test(text) ? undefined : text
}
