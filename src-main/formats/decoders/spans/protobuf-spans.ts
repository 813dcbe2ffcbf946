import { DecodeError } from '../decoder.ts'
import { ProtobufBytes, classifyEncoding, type ProtobufTag } from '../protobuf/protobuf-bytes.ts'
import { guessDepthMax, readableText } from '../protobuf/protobuf-guess.ts'
import { hasSpecialJsonForm } from '../protobuf/well-known-types.ts'
import { defaultText, readScalarJson } from '../protobuf/protobuf-scalars.ts'
import type { ScalarType } from '../protobuf/proto-source.ts'
import type { FieldType, MessageType } from '../protobuf/proto-types.ts'
import { memberNameJson } from '../value-text.ts'
import { leaf, withNameAt, type SpanTree } from './span-tree.ts'

const depthMax = 100

/** Finds the fields of a message, with their tags. Fields are named by the schema, or by number without one. Throws DecodeError. */
export const locateProtobufFields = (bytes: Uint8Array, type?: MessageType, from = 0): SpanTree =>
  messageSpans(new ProtobufBytes(bytes, from), type, bytes.length, 0)

/** All occurrences of one field. */
interface Occurrences {
  readonly field: FieldType | undefined
  readonly spans: SpanTree[]
}

function messageSpans(reader: ProtobufBytes, type: MessageType | undefined, to: number, depth: number): SpanTree {
  if (depth > (type === undefined ? guessDepthMax : depthMax)) throw new DecodeError('nested too deeply')
  const whole = leaf(reader.at, to)
  const fields = new Map<string, Occurrences>()
  reader.forEachField(to, (tag, tagFrom) => {
    const field = type?.numbered(tag.number)
    const name = field?.name ?? String(tag.number)
    const occurrences = fields.get(name) ?? { field, spans: [] }
    fields.set(name, occurrences)
    const spans = type === undefined ? [guessedSpan(reader, tag, depth)] : fieldSpans(reader, field, tag, depth)
    for (const span of spans) occurrences.spans.push(withNameAt(tagFrom, span))
  })
  const message = { ...whole, members: new Map(Array.from(fields, ([name, it]) => [name, mergeOccurrences(it)] as const)) }
  if (type?.fullName === 'google.protobuf.Any') return anySpans(reader, type, message, depth)
  // Well-known types with a JSON form of their own, such as Timestamp, are a single value.
  return type !== undefined && hasSpecialJsonForm(type) ? whole : message
}

/** An `Any` is shown with the fields of the message inside of it. */
function anySpans(reader: ProtobufBytes, type: MessageType, any: SpanTree, depth: number): SpanTree {
  const [url, value] = [1, 2].map(number => any.members?.get(type.numbered(number)?.name ?? ''))
  if (url === undefined) return leaf(any.from, any.to)
  const name = Buffer.from(reader.bytes.subarray(url.valueFrom, url.to)).toString('utf8').split('/').at(-1) ?? ''
  const inner = type.types.message(name)
  if (inner === undefined || value === undefined) return any
  const span = messageSpans(new ProtobufBytes(reader.bytes, value.valueFrom), inner, value.to, depth + 1)
  const members = hasSpecialJsonForm(inner) ? [['value', span] as const] : (span.members ?? [])
  return { ...any, members: new Map([['@type', leaf(url.valueFrom, url.to)], ...members]) }
}

/** Returns one span, or one for each element of a packed field. */
function fieldSpans(reader: ProtobufBytes, field: FieldType | undefined, tag: ProtobufTag, depth: number): SpanTree[] {
  return reader.within(tag, to => {
    const encoding = field === undefined ? 'mismatch' : classifyEncoding(field, tag.wireType)
    if (field === undefined || encoding === 'mismatch') return [leaf(reader.at, to)]
    if (encoding === 'entry') return [entrySpan(reader, field, to, depth)]
    if (typeof field.type === 'object' && field.type.kind === 'message') return [messageSpans(reader, field.type, to, depth + 1)]
    if (encoding === 'single') return [leaf(reader.at, to)]
    const spans: SpanTree[] = []
    while (reader.at < to) spans.push(leaf(reader.at, reader.pass({ ...tag, wireType: field.wireType }).to))
    return spans
  })
}

/** A map entry is shown as a member of an object. */
function entrySpan(reader: ProtobufBytes, field: FieldType, to: number, depth: number): SpanTree {
  const from = reader.at
  const keyType = field.keyType as ScalarType
  let key = defaultText(keyType)
  let value = leaf(to, to)
  reader.forEachField(to, tag => {
    if (tag.number === 1) key = readScalarJson(keyType, reader)
    else value = fieldSpans(reader, { ...field, keyType: undefined, isRepeated: false }, tag, depth)[0] ?? value
  })
  return { ...leaf(from, to), members: new Map([[JSON.parse(memberNameJson(key)) as string, { ...value, from, to }]]) }
}

function mergeOccurrences({ field, spans }: Occurrences): SpanTree {
  const first = spans[0]
  const last = spans.at(-1)
  if (first === undefined || last === undefined) return leaf(0, 0)
  const whole = leaf(first.from, last.to)
  if (field?.keyType !== undefined) return { ...whole, members: new Map(spans.flatMap(span => [...(span.members ?? [])])) }
  // Without a schema, a field that occurs once is a single value.
  return (field === undefined ? spans.length > 1 : field.isRepeated) ? { ...whole, elements: spans } : last
}

/** Without a schema, guesses like the decoder: text, then a message, then bytes. */
function guessedSpan(reader: ProtobufBytes, tag: ProtobufTag, depth: number): SpanTree {
  return reader.within(tag, to => {
    const whole = leaf(reader.at, to)
    if (tag.wireType !== 3 && (tag.wireType !== 2 || readableText(reader.bytes.subarray(reader.at, to)) !== undefined))
      return whole
    try {
      return messageSpans(reader, undefined, to, depth + 1)
    } catch (error) {
      if (error instanceof DecodeError) return whole
      throw error
    }
  })
}
