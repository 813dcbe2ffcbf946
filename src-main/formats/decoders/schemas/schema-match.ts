// Tests whether a key or value that starts like a schema id really matches that schema, and how much such a match proves.
import type { Decoder } from '../decoder.ts'
import { ProtobufBytes } from '../protobuf/protobuf-bytes.ts'
import type { Framing } from './framings.ts'
import { framedDecoder, type RegisteredSchema } from './schemas.ts'

/** A key or value, and the schema whose id it seems to begin with. */
export interface FramedBytes {
  readonly bytes: Uint8Array
  readonly framing: Framing
  /** Undefined if its references cannot be resolved. */
  readonly schema: RegisteredSchema | undefined
}

/** Whether the schema can decode the bytes after the id. A schema that we cannot parse may work in other clients, so it always matches. */
export function matchesSchema(framed: FramedBytes): boolean {
  const { bytes, framing, schema } = framed
  if (schema?.type === 'JSON') return succeeds(() => JSON.parse(Buffer.from(bytes.subarray(framing.start)).toString()))
  const decoder = tryCreateDecoder(framed)
  return decoder === undefined || decodes(decoder, bytes)
}

/** Whether the schema would have decoded random bytes too. The more it accepts, the less a match proves. */
export type Leniency =
  /** As for Avro's `bytes`, or for Protobuf fields that the schema lacks and that are only skipped. */
  | 'accepts-anything'
  /** As for Avro schemas that consist of `fixed`, `float` and `double`. */
  | 'accepts-same-size'
  | 'strict'

export function measureLeniency(framed: FramedBytes): Leniency {
  const { bytes, framing, schema } = framed
  if (schema?.type === 'JSON') return 'strict'
  const decoder = tryCreateDecoder(framed)
  if (decoder === undefined) return 'accepts-anything'
  if (schema?.type === 'PROTOBUF') return hasUnknownFields(decoder, bytes) ? 'accepts-anything' : 'strict'
  // Tests the Avro schema with the same prefix and a payload of only 0xff bytes, which is not a valid integer, length or union branch.
  const acceptsGarbage = (size: number) => decodes(decoder, Buffer.concat([bytes], size).fill(0xff, framing.start))
  if (!acceptsGarbage(bytes.length)) return 'strict'
  return acceptsGarbage(bytes.length + 1) ? 'accepts-anything' : 'accepts-same-size'
}

/** Whether a Protobuf value has a top-level field that the schema lacks, or any field with the wrong wire type. */
function hasUnknownFields(decoder: Decoder, bytes: Uint8Array): boolean {
  const layout = decoder.layout?.(bytes)
  if (layout?.format !== 'protobuf') return true
  const hasWrongWireType = decoder.check?.(bytes) !== undefined
  if (hasWrongWireType) return true
  const reader = new ProtobufBytes(bytes.subarray(layout.start))
  while (!reader.isAtEnd()) {
    const tag = reader.tag()
    if (layout.type.numbered(tag.number) === undefined) return true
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

const decodes = (decoder: Decoder, bytes: Uint8Array): boolean =>
  succeeds(() => decoder.compact?.(bytes) ?? decoder.decode(bytes))

function succeeds(attempt: () => unknown): boolean {
  try {
    attempt()
    return true
  } catch {
    return false
  }
}
