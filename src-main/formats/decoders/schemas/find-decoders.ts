// Finds the schemas of a key or value. Showing, loading and checking a record share these rules, so they all use the same schema.
import type { RecordContext } from '../../log-record.ts'
import { glueDecoder } from '../aws-glue.ts'
import type { Decoder } from '../decoder.ts'
import { hasInternalDecoder, internalDecoder } from '../internal-topics.ts'
import type { FindMessage } from '../protobuf/protobuf-typed.ts'
import { framedSchemaId, type Framing, readHeaderFraming, readFraming } from './framings.ts'
import type { LocalSchemas } from './local-schemas.ts'
import { framedDecoder, isSchema, type SchemaLookup, type Schemas } from './schemas.ts'
import { readSpringFraming } from './spring-header.ts'

/** A topic, and the sources that may have the schemas of its records. */
export interface TopicSchemas {
  readonly topic: string
  readonly schemas?: Schemas | undefined
  readonly glue?: Schemas | undefined
  readonly local?: LocalSchemas | undefined
}

const none: readonly Decoder[] = []
const noHeaders: RecordContext['headers'] = []

/** The decoders of the schemas that may describe a part, the likeliest first. */
export function extraDecoders(
  sources: TopicSchemas,
  part: 'key' | 'value' | 'header',
  bytes: Uint8Array,
  context: RecordContext | undefined,
): readonly Decoder[] {
  const { topic, schemas, local } = sources
  if (part === 'header') return none
  if (hasInternalDecoder(topic)) {
    const key = context?.key ?? null
    const decoder = part === 'value' && key === null ? undefined : internalDecoder(topic, part === 'key' ? null : key)
    return decoder === undefined ? none : [decoder]
  }
  const framing = detectFraming(sources, part, bytes, context)
  const found = framing === undefined ? undefined : schemas?.get(framing.schema)
  const framed = framing === undefined ? undefined : framedDecoderOrReason(framing, found, bytes, local?.message)
  const own = local?.ofFingerprint(bytes) ?? local?.ofTopic(topic, part)
  const glue = glueDecoder(bytes, topic, sources.glue, own)
  if (glue !== undefined) return [glue]
  if (framed === undefined && own === undefined) return none
  return (isSchema(found) ? [framed, own] : [own, framed]).filter(decoder => decoder !== undefined)
}

/** Assumes that subjects are named after the topic, which is the default of producers. */
export function detectFraming(
  sources: TopicSchemas,
  part: 'key' | 'value' | 'header',
  bytes: Uint8Array,
  context: RecordContext | undefined,
): Framing | undefined {
  const { topic, schemas } = sources
  if (schemas === undefined || part === 'header') return undefined
  const headers = context?.headers ?? noHeaders
  return readSpringFraming(part, headers) ?? readFraming(part, bytes, headers, topic, schemas.hasGlobalIds === true)
}

/** True when the headers name a schema. The bytes may then look like text without being text. */
export function isNamedInHeaders(
  { topic, schemas }: TopicSchemas,
  part: 'key' | 'value' | 'header',
  context: RecordContext | undefined,
): boolean {
  if (schemas === undefined || part === 'header' || context === undefined || context.headers.length === 0) return false
  const { headers } = context
  return (
    (readSpringFraming(part, headers) ?? readHeaderFraming(part, headers, topic, schemas.hasGlobalIds === true)) !== undefined
  )
}

/** An invalid schema is shown as the reason why a value cannot be decoded, like a missing schema. */
function framedDecoderOrReason(
  framing: Framing,
  found: SchemaLookup,
  bytes: Uint8Array,
  elsewhere: FindMessage | undefined,
): Decoder {
  try {
    return framedDecoder(framing, found, bytes, elsewhere)
  } catch (error) {
    return framedDecoder(framing, { problem: (error as Error).message, isRegistered: true }, bytes)
  }
}

/** Registries count their ids from 1, or from 100,001. */
const plausibleIdMax = 10_000_000

export function hasPlausibleId(bytes: Uint8Array): boolean {
  const id = framedSchemaId(bytes) ?? 0
  return id > 0 && id < plausibleIdMax
}
