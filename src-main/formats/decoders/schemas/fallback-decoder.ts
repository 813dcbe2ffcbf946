// Chooses a decoder for a key or value that seems to name a schema, if that schema is not available. A `Framing` is that reference,
// such as Confluent's magic byte and schema id.
// A decoder claims a value through its method `recognise`. That returns the reason to show to the user, or undefined to leave the value
// to the other decoders.
import { hex, int64Decoder, uuidDecoder } from '../binary.ts'
import { detectDecoder } from '../decode.ts'
import type { Decoder } from '../decoder.ts'
import type { Framing } from './framings.ts'
import type { SchemaProblem } from './schemas.ts'

/** Why the schema could not be fetched, `missing` if the registry does not have it, or undefined if it has not been requested yet. */
type FailedLookup = SchemaProblem | 'missing' | undefined

/**
 * If the schema is registered but could not be loaded, the bytes are shown as hex. Otherwise they may only look like a schema id by
 * coincidence, so other formats are tried first.
 */
export function findFallbackDecoder(framing: Framing, lookup: FailedLookup, bytes: Uint8Array): Decoder {
  const schemaExists = typeof lookup === 'object' && lookup.isRegistered
  if (schemaExists) return { ...hex, recognise: () => explainHex(framing, lookup) }
  const numberDecoder = findNumberOrUuidDecoder(bytes)
  if (numberDecoder !== undefined) return numberDecoder
  return { ...hex, recognise: value => (hasNoDetectedFormat(value) ? explainHex(framing, lookup) : undefined) }
}

function explainHex({ name, isInHeaders }: Framing, lookup: FailedLookup): string {
  if (lookup === 'missing') return `binary data; the registry has no ${name}`
  if (lookup === undefined) return `binary data; ${name} has not been fetched yet`
  const schemaName = isInHeaders ? `${name} (named in the headers)` : name
  return `uses ${schemaName}, which could not be fetched: ${lookup.problem}`
}

/** Detection falls back to hex if it recognises no format. */
const hasNoDetectedFormat = (bytes: Uint8Array): boolean => detectDecoder(bytes) === 'hex'

/** An int64 or a UUID that begins with a zero byte seems to have a schema id. Returns its decoder if the bytes may be one. */
export function findNumberOrUuidDecoder(bytes: Uint8Array): Decoder | undefined {
  if (bytes[0] !== 0) return undefined
  const hasAllBytesOfValue = true
  return [uuidDecoder, int64Decoder].find(decoder => decoder.recognise(bytes, hasAllBytesOfValue) !== undefined)
}
