import type { DecoderName } from '../../contract/decoders.ts'
import { DecodeError, type Decoder } from './decoder.ts'
import { prettyPrintJson } from './json.ts'
import type { SpanTree } from './spans/span-tree.ts'

/** Why the format was detected, with the compact JSON that was decoded along the way. */
interface Recognised {
  readonly reason: string
  readonly text: string
}

/** Creates the decoder of a binary format whose values are shown as JSON. It cannot decode a value that is truncated (not whole). */
export function structuredDecoder(format: {
  readonly name: DecoderName
  /** Returns why a whole value looks like this format, with its JSON if detection had to decode it. */
  readonly recognise: (bytes: Uint8Array) => string | Recognised | undefined
  /** Returns compact JSON. May throw any error. */
  readonly read: (bytes: Uint8Array) => string
  /** Returns the byte range of each field. Called only with whole values that could be decoded. May throw any error. */
  readonly spans?: (bytes: Uint8Array) => SpanTree | undefined
}): Decoder {
  // Caches the last value that was detected, because it is usually decoded next.
  let lastRecognised: { readonly bytes: Uint8Array; readonly text: string } | undefined
  // A value that a search or a row has previewed is often checked or printed next.
  const previewedTexts = new WeakMap<Uint8Array, string>()
  const toCompactJson = (bytes: Uint8Array): string => {
    const cached = lastRecognised
    lastRecognised = undefined
    const text = cached?.bytes === bytes ? cached.text : previewedTexts.get(bytes)
    if (text !== undefined) return text
    try {
      return format.read(bytes)
    } catch (error) {
      if (error instanceof DecodeError) throw error
      throw new DecodeError(`not ${format.name}: ${(error as Error).message}`, { cause: error })
    }
  }
  return {
    name: format.name,
    language: 'json',
    recognise(bytes, isWhole) {
      if (!isWhole || bytes.length === 0) return undefined
      try {
        const detection = format.recognise(bytes)
        const hasDecodedText = typeof detection === 'object'
        if (!hasDecodedText) return detection
        lastRecognised = { bytes, text: detection.text }
        return detection.reason
      } catch {
        return undefined
      }
    },
    decode: bytes => formatWithinLimit(toCompactJson(bytes)),
    decodeStart: (bytes, charsMax) => prettyPrintJson(toCompactJson(bytes), charsMax),
    compact: toCompactJson,
    spans: bytes => format.spans?.(bytes),
    preview(bytes, isWhole) {
      if (!isWhole) throw new DecodeError('incomplete')
      const text = toCompactJson(bytes)
      previewedTexts.set(bytes, text)
      return text
    },
  }
}

/** Well below V8's limit for strings. */
const formattedCharsMax = 67_108_864

/** Deeply nested values have long indentation, which could turn megabytes into gigabytes. */
function formatWithinLimit(compactJson: string): string {
  const text = prettyPrintJson(compactJson, formattedCharsMax)
  if (text.length < formattedCharsMax) return text
  throw new DecodeError(`formatted, it would be longer than ${formattedCharsMax / 1_048_576} million characters`)
}
