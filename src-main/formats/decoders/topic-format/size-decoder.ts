// Applies a guess from a topic's sample, such as "the values of 8 bytes are int64", to single values. A topic may have stray records in
// other formats, so the decoder leaves a value alone if there is good evidence that it is something else.
import { openBrace, openBracket } from '../../json/json-bytes.ts'
import { hex } from '../binary.ts'
import { detectDecoder } from '../decode.ts'
import type { Decoder } from '../decoder.ts'
import { isMarkup, isSelfDescribing } from './guess.ts'

interface ValueTests {
  /** Whether a value resembles the sampled ones. It is then recognised even if it happens to look like text. */
  readonly isTypical: (bytes: Uint8Array) => boolean
  /** Whether an untypical value is better shown in another format, such as a float among small integers. */
  readonly fitsOtherFormat?: (bytes: Uint8Array) => boolean
}

/** Returns a copy of the decoder that claims the values of one size. Its `recognise` returns the reason for that, or undefined. */
export function restrictDecoderToSize(decoder: Decoder, size: number, { isTypical, fitsOtherFormat }: ValueTests): Decoder {
  const reason = `${size} bytes, like other records of this topic`
  const isStray = (bytes: Uint8Array): boolean => {
    if (isTypical(bytes)) {
      // Detection is slow, so it runs for a typical value only if that value may be JSON.
      const mayBeJson = bytes[0] === openBrace || bytes[0] === openBracket
      return mayBeJson && overridesGuess(detectDecoder(bytes), bytes, decoder)
    }
    if (fitsOtherFormat?.(bytes) === true) return true
    const detectedFormat = detectDecoder(bytes)
    return overridesGuess(detectedFormat, bytes, decoder) || isSelfDescribing(detectedFormat)
  }
  return { ...decoder, recognise: bytes => (bytes.length === size && !isStray(bytes) ? reason : undefined) }
}

/** Shows the values of one size in hex, except those that have a format of their own. No value counts as typical. */
export const applyHexToSize = (size: number): Decoder => restrictDecoderToSize(hex, size, { isTypical: () => false })

const uuidBytes = 16

/** Whether the format that was detected from this value alone takes precedence over the guess for the topic. */
function overridesGuess(detectedFormat: Decoder['name'], bytes: Uint8Array, guessedDecoder: Decoder): boolean {
  if (detectedFormat === 'json') return true
  // Any 16 bytes can be shown as a UUID, so that guess gives way if they merely begin like JSON or XML.
  if (bytes.length === uuidBytes && isMarkup(bytes)) return true
  // Protobuf is more useful than a hex dump.
  return detectedFormat === 'protobuf' && guessedDecoder === hex
}
