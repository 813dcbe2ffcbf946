// Chooses a decoder for a key or value that seems to name a schema, if that schema is not available.
import { hex, int64Decoder, uuidDecoder } from '../binary.ts'
import { detectDecoder } from '../decode.ts'
import type { Decoder } from '../decoder.ts'
import type { Framing } from './framings.ts'
import type { SchemaProblem } from './schemas.ts'

/** Why the schema could not be fetched, `missing` if the registry does not have it, or undefined if it has not been requested yet. */
type FailedLookup = SchemaProblem | 'missing' | undefined

/** Unless the schema is known to exist, bytes that may be a number or UUID are shown as one. */
export function findFallbackDecoder(framing: Framing, lookup: FailedLookup, bytes: Uint8Array): Decoder {
  const isKnownToExist = typeof lookup === 'object' && lookup.isRegistered
  const numberDecoder = isKnownToExist ? undefined : findNumberOrUuidDecoder(bytes)
  return numberDecoder ?? createHexDecoder(framing, lookup)
}

/** Shows hex, and explains why the schema is not available. Unless the schema is known to exist, any detected format takes precedence. */
function createHexDecoder({ name, isInHeaders }: Framing, lookup: FailedLookup): Decoder {
  if (typeof lookup === 'object') {
    const schemaName = isInHeaders ? `${name} (named in the headers)` : name
    const reason = `uses ${schemaName}, which could not be fetched: ${lookup.problem}`
    return { ...hex, recognise: bytes => (lookup.isRegistered || hasNoDetectedFormat(bytes) ? reason : undefined) }
  }
  const problem = lookup === 'missing' ? `the registry has no ${name}` : `${name} has not been fetched yet`
  return { ...hex, recognise: bytes => (hasNoDetectedFormat(bytes) ? `binary data; ${problem}` : undefined) }
}

const hasNoDetectedFormat = (bytes: Uint8Array): boolean => detectDecoder(bytes) === 'hex'

/** An int64 or a UUID that begins with a zero byte looks like a framed value. Returns its decoder if the bytes may be one of these. */
export function findNumberOrUuidDecoder(bytes: Uint8Array): Decoder | undefined {
  if (bytes[0] !== 0) return undefined
  const isWhole = true
  return [uuidDecoder, int64Decoder].find(decoder => decoder.recognise(bytes, isWhole) !== undefined)
}
