// Finds the byte range, or "span", of each field in a Protobuf message, so that the UI can highlight the bytes of a selected field.
// Spans form a tree that mirrors the decoded JSON: `members` for an object, `elements` for an array, and a `leaf` for a single value.
// A span runs `from` the field's tag `to` the end of its value, and the value itself starts at `valueFrom`.
import { DecodeError } from '../decoder.ts'
import { ProtobufBytes, classifyEncoding, type ProtobufTag } from '../protobuf/protobuf-bytes.ts'
import { guessDepthMax, readableText } from '../protobuf/protobuf-guess.ts'
import { hasSpecialJsonForm } from '../protobuf/well-known-types.ts'
import { defaultText, readScalarJson } from '../protobuf/protobuf-scalars.ts'
import type { ScalarType } from '../protobuf/parsing/proto-source.ts'
import type { FieldType, MessageType } from '../protobuf/parsing/proto-types.ts'
import { memberNameJson } from '../value-text.ts'
import { leaf, withNameAt, type SpanTree } from './span-tree.ts'

const depthMax = 100
const lengthDelimitedWireType = 2
const groupWireType = 3

/** Finds the fields of a message, with their tags. Fields are named by the schema, or by number without one. Throws DecodeError. */
export const locateProtobufFields = (bytes: Uint8Array, type?: MessageType, from = 0): SpanTree =>
  locateMessage(new ProtobufBytes(bytes, from), type, bytes.length, 0)

/** All occurrences of one field. */
interface Occurrences {
  readonly field: FieldType | undefined
  readonly spans: SpanTree[]
}

function locateMessage(reader: ProtobufBytes, type: MessageType | undefined, to: number, depth: number): SpanTree {
  if (depth > (type === undefined ? guessDepthMax : depthMax)) throw new DecodeError('nested too deeply')
  const whole = leaf(reader.at, to)
  const fields = new Map<string, Occurrences>()
  reader.forEachField(to, (tag, tagFrom) => {
    const field = type?.numbered(tag.number)
    const name = field?.name ?? String(tag.number)
    const occurrences = fields.get(name) ?? { field, spans: [] }
    fields.set(name, occurrences)
    const spans = type === undefined ? [guessSpan(reader, tag, depth)] : locateFieldValues(reader, field, tag, depth)
    for (const span of spans) occurrences.spans.push(withNameAt(tagFrom, span))
  })
  const message = { ...whole, members: new Map(Array.from(fields, ([name, it]) => [name, mergeOccurrences(it)] as const)) }
  if (type?.fullName === 'google.protobuf.Any') return locateAny(reader, type, message, depth)
  // Well-known types with a JSON form of their own, such as Timestamp, are a single value.
  return type !== undefined && hasSpecialJsonForm(type) ? whole : message
}

/** An `Any` is shown with the fields of the message inside of it. */
function locateAny(reader: ProtobufBytes, type: MessageType, anySpan: SpanTree, depth: number): SpanTree {
  // Field 1 is the type URL, which ends with the name of the message type. Field 2 has the serialized message.
  const [url, value] = [1, 2].map(number => anySpan.members?.get(type.numbered(number)?.name ?? ''))
  if (url === undefined) return leaf(anySpan.from, anySpan.to)
  const name = Buffer.from(reader.bytes.subarray(url.valueFrom, url.to)).toString('utf8').split('/').at(-1) ?? ''
  const packedType = type.types.message(name)
  if (packedType === undefined || value === undefined) return anySpan
  const span = locateMessage(new ProtobufBytes(reader.bytes, value.valueFrom), packedType, value.to, depth + 1)
  const members = hasSpecialJsonForm(packedType) ? [['value', span] as const] : (span.members ?? [])
  return { ...anySpan, members: new Map([['@type', leaf(url.valueFrom, url.to)], ...members]) }
}

/** Returns one span, or one for each element of a packed field. */
function locateFieldValues(reader: ProtobufBytes, field: FieldType | undefined, tag: ProtobufTag, depth: number): SpanTree[] {
  // `within` moves the reader to the start of the field's value, and passes the position of its end.
  return reader.within(tag, to => {
    const encoding = field === undefined ? 'mismatch' : classifyEncoding(field, tag.wireType)
    if (field === undefined || encoding === 'mismatch') return [leaf(reader.at, to)]
    if (encoding === 'entry') return [locateMapEntry(reader, field, to, depth)]
    if (typeof field.type === 'object' && field.type.kind === 'message') return [locateMessage(reader, field.type, to, depth + 1)]
    if (encoding === 'single') return [leaf(reader.at, to)]
    const spans: SpanTree[] = []
    // The field is packed. `pass` skips one element, and returns its range.
    while (reader.at < to) spans.push(leaf(reader.at, reader.pass({ ...tag, wireType: field.wireType }).to))
    return spans
  })
}

/** A map entry is a message with the key in field 1 and the value in field 2. Returns an object with that one member. */
function locateMapEntry(reader: ProtobufBytes, field: FieldType, to: number, depth: number): SpanTree {
  const from = reader.at
  const keyType = field.keyType as ScalarType
  let key = defaultText(keyType)
  let value = leaf(to, to)
  reader.forEachField(to, tag => {
    if (tag.number === 1) key = readScalarJson(keyType, reader)
    else value = locateFieldValues(reader, { ...field, keyType: undefined, isRepeated: false }, tag, depth)[0] ?? value
  })
  const memberName = JSON.parse(memberNameJson(key)) as string
  return { ...leaf(from, to), members: new Map([[memberName, { ...value, from, to }]]) }
}

/** A map becomes an object, and a repeated field an array. For any other field, the last occurrence wins. */
function mergeOccurrences({ field, spans }: Occurrences): SpanTree {
  const first = spans[0]
  const last = spans.at(-1)
  if (first === undefined || last === undefined) return leaf(0, 0)
  const whole = leaf(first.from, last.to)
  if (field?.keyType !== undefined) return { ...whole, members: new Map(spans.flatMap(span => [...(span.members ?? [])])) }
  // Without a schema, a field that occurs once is a single value.
  const isRepeated = field === undefined ? spans.length > 1 : field.isRepeated
  return isRepeated ? { ...whole, elements: spans } : last
}

/** Without a schema, guesses like the decoder: text, then a message, then bytes. */
function guessSpan(reader: ProtobufBytes, tag: ProtobufTag, depth: number): SpanTree {
  return reader.within(tag, to => {
    const whole = leaf(reader.at, to)
    const isBinary = tag.wireType === lengthDelimitedWireType && readableText(reader.bytes.subarray(reader.at, to)) === undefined
    const mayBeMessage = tag.wireType === groupWireType || isBinary
    if (!mayBeMessage) return whole
    try {
      return locateMessage(reader, undefined, to, depth + 1)
    } catch (error) {
      if (error instanceof DecodeError) return whole
      throw error
    }
  })
}
