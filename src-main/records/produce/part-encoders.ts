import { badInput } from '../../base/failures.ts'
import type { HttpAddress } from '../../connections/http/http-address.ts'
import type { Envelope } from '../../contract/envelope.ts'
import type { FindCustomDecoder } from '../../formats/decoders/custom/custom-decoder.ts'
import type { ChosenDecoder } from '../../formats/decoders/decoding.ts'
import type { LocalSchemas } from '../../formats/decoders/schemas/local-schemas.ts'
import type { PartEncoder, RegisteredSchema, Schemas } from '../../formats/decoders/schemas/schemas.ts'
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
    const where = part === 'header' ? `headers.${index - keyAndValue.length}.value` : part
    const encoder = await loadEncoder(typed, { topic: request.topic, part }, sources)
    if (encoder !== undefined) encoders.set(where, encoder)
    schemas.set(typed, encoder?.schema)
  }
  return { get: where => encoders.get(where), registeredSchema: typed => schemas.get(typed) }
}

/** Returns undefined if the encoding needs no schema or custom decoder, or if none is available. */
async function loadEncoder(
  typed: TypedPart,
  at: { readonly topic: string; readonly part: 'key' | 'value' | 'header' },
  sources: EncoderSources,
): Promise<(PartEncoder & Partial<RegistryEncoder>) | undefined> {
  const { local, custom } = sources
  const part = at.part === 'header' ? 'value' : at.part
  const listUsual = async (decoder: ChosenDecoder) =>
    at.part === 'header' || typed.envelope !== undefined ? [] : ((await sources.listEnvelopes?.(part, decoder)) ?? [])
  const inEnvelope = async (decoder: ChosenDecoder, encode: PartEncoder['encode']): Promise<PartEncoder> => {
    const envelope = typed.envelope ?? (await listUsual(decoder)).find(it => it.localSchema !== undefined)
    if (envelope === undefined) return { encode }
    const { wrap, headers } = createEnvelopeWriter(envelope, part)
    return { encode: text => wrap(encode(text)), headers, envelope }
  }
  const { encoding, schema, decoder } = typed
  if (encoding === 'registry') return await loadRegistryEncoder(typed, { ...at, part, usual: await listUsual('auto') }, sources)
  if (encoding === 'schema' && schema !== undefined) {
    const encode = local?.encoder(schema.slice('schema:'.length))
    return encode && (await inEnvelope(schema, encode))
  }
  if (encoding !== 'custom' || !decoder || custom === undefined) return undefined
  if (typed.envelope !== undefined && typed.envelope.localSchema === undefined)
    throw badInput(`${at.part}: a custom decoder cannot write this envelope`)
  return await inEnvelope(`custom:${decoder}`, text => custom(decoder).encode(text, at, typed.envelope?.localSchema))
}
