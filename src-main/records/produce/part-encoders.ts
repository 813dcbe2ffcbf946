// Loads the encoders for the parts of a record (key, value, headers) that need a schema or a custom decoder. A "typed" part is one as
// the user typed it: a text and its encoding.
// An "envelope" is what a serializer adds to name the schema, such as Confluent's magic byte and schema id. Unless the request names an
// envelope, a part gets one that the topic's recent records have, so that the topic's consumers can read it.
import { badInput } from '../../base/failures.ts'
import type { HttpAddress } from '../../connections/http/http-address.ts'
import type { Envelope } from '../../contract/envelope.ts'
import type { FindCustomDecoder } from '../../formats/decoders/custom/custom-decoder.ts'
import type { ChosenDecoder } from '../../formats/decoders/decoding.ts'
import type { LocalSchemas } from '../../formats/decoders/schemas/local-schemas.ts'
import type { PartEncoder } from '../../formats/decoders/schemas/schema-encoders.ts'
import type { RegisteredSchema, Schemas } from '../../formats/decoders/schemas/schemas.ts'
import { createEnvelopeWriter } from '../../formats/decoders/schemas/write-envelope.ts'
import { keyAndValue } from '../reading/missing-schemas.ts'
import { type PartEncoders, type TypedPart, typedParts } from './encode-record.ts'
import { loadRegistryEncoder, type RegistryEncoder } from './registry-encoder.ts'

export interface EncoderSources {
  readonly local: LocalSchemas | undefined
  readonly custom?: FindCustomDecoder | undefined
  /** Null if the connection has no schema registry. */
  readonly registry: HttpAddress | null
  readonly glue?: Schemas | undefined
  /** The envelopes that the topic's recent records usually have, newest first. A part without its own gets one of them. */
  readonly listEnvelopes?: (part: 'key' | 'value', decoder: ChosenDecoder) => Promise<readonly Envelope[]>
}

/** Loads the schemas that a request uses. Throws BAD_INPUT if that fails, and REFUSED for a schema with rules. */
export async function loadRequestEncoders(
  request: Parameters<typeof typedParts>[0] & { readonly topic: string },
  sources: EncoderSources,
): Promise<PartEncoders> {
  const encoders = new Map<string, PartEncoder>()
  const schemas = new Map<TypedPart, RegisteredSchema | undefined>()
  for (const [index, typed] of typedParts(request).entries()) {
    if (typed === null) continue
    // `typedParts` lists the key, the value, and then the headers.
    const part = keyAndValue[index] ?? 'header'
    const fieldName = part === 'header' ? `headers.${index - keyAndValue.length}.value` : part
    const encoder = await loadEncoder(typed, { topic: request.topic, part }, sources)
    if (encoder !== undefined) encoders.set(fieldName, encoder)
    schemas.set(typed, encoder?.schema)
  }
  return { get: fieldName => encoders.get(fieldName), registeredSchema: typed => schemas.get(typed) }
}

/** Returns undefined if the encoding needs no schema or custom decoder, or if none is available. */
async function loadEncoder(
  typed: TypedPart,
  target: { readonly topic: string; readonly part: 'key' | 'value' | 'header' },
  sources: EncoderSources,
): Promise<(PartEncoder & Partial<RegistryEncoder>) | undefined> {
  const { local: localSchemas, custom: findCustomDecoder } = sources
  // A header is encoded like a value.
  const encodedAs = target.part === 'header' ? 'value' : target.part
  const needsTopicEnvelope = target.part !== 'header' && typed.envelope === undefined
  const listUsualEnvelopes = async (decoder: ChosenDecoder) =>
    needsTopicEnvelope ? ((await sources.listEnvelopes?.(encodedAs, decoder)) ?? []) : []
  // Adds the envelope, if there is one, to an encoder that does not use the registry.
  const addEnvelope = async (decoder: ChosenDecoder, encode: PartEncoder['encode']): Promise<PartEncoder> => {
    const envelope = typed.envelope ?? (await listUsualEnvelopes(decoder)).find(it => it.localSchema !== undefined)
    if (envelope === undefined) return { encode }
    const { wrap, headers } = createEnvelopeWriter(envelope, encodedAs)
    return { encode: text => wrap(encode(text)), headers, envelope }
  }
  const { encoding, schema, decoder: decoderName } = typed
  if (encoding === 'registry')
    return await loadRegistryEncoder(typed, { ...target, part: encodedAs, usual: await listUsualEnvelopes('auto') }, sources)
  if (encoding === 'schema' && schema !== undefined) {
    const encode = localSchemas?.encoder(schema.slice('schema:'.length))
    return encode && (await addEnvelope(schema, encode))
  }
  if (encoding !== 'custom' || !decoderName || findCustomDecoder === undefined) return undefined
  const hasRegistryEnvelope = typed.envelope !== undefined && typed.envelope.localSchema === undefined
  if (hasRegistryEnvelope) throw badInput(`${target.part}: a custom decoder cannot write this envelope`)
  return await addEnvelope(`custom:${decoderName}`, text =>
    findCustomDecoder(decoderName).encode(text, target, typed.envelope?.localSchema),
  )
}
