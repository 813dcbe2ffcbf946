// Reads and writes the tagged fields at the end of a struct in a flexible version (KIP-482). They start with their count. Each field then
// has its tag, its size and its content. The count, the tags and the sizes are unsigned varints, and the tags must ascend.
// A field that has its default value is not written.
import type { Reader } from '../../base/bytes/reader.ts'
import { Writer } from '../../base/bytes/writer.ts'
import type { TaggedField } from './struct-fields.ts'
import type { Layout } from './wire.ts'

/** Under this key, a struct keeps the tagged fields that its schema does not know, so that forwarding it loses nothing (WIRE-04). */
export const unknownTags: unique symbol = Symbol('unknown tagged fields')

interface UnknownTag {
  readonly tag: number
  readonly bytes: Uint8Array
}

/** The value of a struct inside codecs, where its type is unknown. */
export type StructValue = Record<string, unknown> & { [unknownTags]?: readonly UnknownTag[] }

/** Reads `count` tagged fields, and stores them in `value`. The caller has already read the count. */
export function readTaggedSection(from: Reader, count: number, knownFields: readonly TaggedField[], value: StructValue): void {
  // Fails if the rest of the input is too short for that many fields. Each takes at least one byte for its tag, and one for its size.
  const fieldBytesMin = 2
  from.checkCount(count, fieldBytesMin)
  let unknown: UnknownTag[] | undefined
  for (let i = 0, previousTag = -1; i < count; i++) {
    const tag = from.unsignedVarint()
    if (tag <= previousTag) from.fail(`tag ${tag} after ${previousTag}`)
    previousTag = tag
    const size = from.unsignedVarint()
    const known = knownFields.find(it => it.tag === tag)
    if (known !== undefined) value[known.name] = readSized(from, size, known.layout)
    else (unknown ??= []).push({ tag, bytes: from.view(size) })
  }
  if (unknown !== undefined) value[unknownTags] = unknown
}

/** Reads the content of a field, which must have exactly the stated size. */
function readSized(from: Reader, size: number, layout: Layout<unknown>): unknown {
  if (size > from.remaining()) from.fail(`tagged field of ${size} bytes, ${from.remaining()} left`)
  const end = from.position + size
  const value = layout.read(from)
  if (from.position !== end) from.fail(`tagged field of ${size} bytes ended at ${from.position}, not ${end}`)
  return value
}

export function writeTaggedSection(to: Writer, knownFields: readonly TaggedField[], value: StructValue): void {
  const payloads = encodeTaggedFields(knownFields, value)
  if (payloads === undefined) return to.unsignedVarint(0)
  to.unsignedVarint(payloads.length)
  for (const { tag, chunks, sizeBytes } of payloads) {
    to.unsignedVarint(tag)
    to.unsignedVarint(sizeBytes)
    for (const chunk of chunks) to.raw(chunk)
  }
}

interface TaggedPayload {
  readonly tag: number
  readonly chunks: readonly Uint8Array[]
  readonly sizeBytes: number
}

/** Encodes the unknown fields, and those that differ from their defaults. Returns undefined if there are none, to save an allocation. */
function encodeTaggedFields(knownFields: readonly TaggedField[], value: StructValue): TaggedPayload[] | undefined {
  let payloads: TaggedPayload[] | undefined
  for (const { name, tag, layout, field: definition } of knownFields) {
    if (value[name] === undefined || definition.codec.equals(value[name], definition.default)) continue
    const payload = new Writer()
    layout.write(payload, value[name])
    payloads ??= []
    payloads.push({ tag, sizeBytes: payload.sizeBytes(), chunks: payload.finish() })
  }
  const unknown = value[unknownTags]
  if (unknown === undefined) return payloads
  const unknownPayloads = unknown.map(({ tag, bytes }) => ({ tag, chunks: [bytes], sizeBytes: bytes.length }))
  return [...(payloads ?? []), ...unknownPayloads].sort((a, b) => a.tag - b.tag)
}
