// Tests whether a key or value that starts like a schema id really matches that schema, and how much such a match proves.
// Example: the bytes `00 00 00 00 07 00 00 00` may be an ordinary 64-bit integer, which only starts like Confluent's prefix for schema 7.
import { succeeds } from '../../../base/succeeds.ts'
import type { Decoder } from '../decoder.ts'
import { ProtobufBytes } from '../protobuf/protobuf-bytes.ts'
import type { Framing } from './framings.ts'
import { framedDecoder, type RegisteredSchema } from './schemas.ts'

/** A key or value, and the schema whose id it seems to begin with. */
export interface FramedBytes {
  readonly bytes: Uint8Array
  /** The prefix with the schema id. `framing.start` is the position of the payload, which follows it. */
  readonly framing: Framing
  /** Undefined if the other schemas that it refers to cannot be resolved. */
  readonly schema: RegisteredSchema | undefined
}

/** Whether the schema can decode the bytes after the id. A schema that we cannot parse may work in other clients, so it always matches. */
export function matchesSchema(framed: FramedBytes): boolean {
  const { bytes, framing, schema } = framed
  if (schema?.type === 'JSON') return succeeds(() => JSON.parse(Buffer.from(bytes.subarray(framing.start)).toString()))
  const decoder = tryCreateDecoder(framed)
  return decoder === undefined || canDecode(decoder, bytes)
}

/** Whether the schema would have decoded random bytes too. The more it accepts, the less a match proves. */
export type Leniency =
  /** The match proves nothing. For example, Protobuf skips all fields that the schema lacks. */
  | 'accepts-anything'
  /** Any payload of this size would match, as with an Avro schema that has only `fixed`, `float` and `double` fields. */
  | 'accepts-same-size'
  | 'strict'

export function measureLeniency(framed: FramedBytes): Leniency {
  const { bytes, framing, schema } = framed
  if (schema?.type === 'JSON') return 'strict'
  const decoder = tryCreateDecoder(framed)
  if (decoder === undefined) return 'accepts-anything'
  if (schema?.type === 'PROTOBUF') return hasUnknownFields(decoder, bytes) ? 'accepts-anything' : 'strict'
  return measureAvroLeniency(decoder, bytes, framing.start)
}

/** Tries payloads that consist of 0xff bytes. In Avro, these are not a valid integer, length or union branch. */
function measureAvroLeniency(decoder: Decoder, bytes: Uint8Array, payloadStart: number): Leniency {
  const acceptsGarbage = (totalSize: number) => {
    const resizedCopy = Buffer.concat([bytes], totalSize)
    return canDecode(decoder, resizedCopy.fill(0xff, payloadStart))
  }
  if (!acceptsGarbage(bytes.length)) return 'strict'
  return acceptsGarbage(bytes.length + 1) ? 'accepts-anything' : 'accepts-same-size'
}

/** Whether a Protobuf value has a top-level field that the schema lacks, or any field that contradicts it. */
function hasUnknownFields(decoder: Decoder, bytes: Uint8Array): boolean {
  // The layout has the message's `type`, and the position at which its fields `start`.
  const layout = decoder.layout?.(bytes)
  if (layout?.format !== 'protobuf') return true
  if (decoder.check?.(bytes) !== undefined) return true
  const reader = new ProtobufBytes(bytes.subarray(layout.start))
  while (!reader.isAtEnd()) {
    const tag = reader.tag()
    const declaredField = layout.type.numbered(tag.number)
    if (declaredField === undefined) return true
    // Skips the field's value.
    reader.pass(tag)
  }
  return false
}

function tryCreateDecoder({ bytes, framing, schema }: FramedBytes): Decoder | undefined {
  try {
    return schema && framedDecoder(framing, schema, bytes)
  } catch {
    return undefined
  }
}

/** Prefers `compact`, which decodes without the work of formatting the text. */
const canDecode = (decoder: Decoder, bytes: Uint8Array): boolean =>
  succeeds(() => decoder.compact?.(bytes) ?? decoder.decode(bytes))
