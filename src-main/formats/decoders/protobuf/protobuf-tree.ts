// The decoder for Protobuf without a schema. It shows field numbers instead of names, and guesses the type of each value.
// Many short byte sequences happen to be valid messages, so detection also requires small field numbers and a field with text.
import { DecodeError } from '../decoder.ts'
import { locateProtobufFields } from '../spans/protobuf-spans.ts'
import { guessMessage } from './protobuf-guess.ts'
import { structuredDecoder } from '../structured.ts'

/** Schemas rarely use larger field numbers, so a larger one suggests that the bytes only parse by chance. */
const likelyFieldNumberMax = 200
/** A message usually starts with a low field number. Up to this one, the tag fits into one byte. */
const firstFieldNumberMax = 15
/** The lowest bits of a tag are the wire type, and the others are the field number. */
const wireTypeBits = 3
/** Shorter values are never detected as Protobuf. */
const recognisedBytesMin = 4
const fieldsInReasonMax = 5

export const protobufTree = structuredDecoder({
  name: 'protobuf',
  // Returns why the bytes look like Protobuf, and their JSON. Returns undefined if they do not.
  recognise(bytes) {
    if (bytes.length < recognisedBytesMin) return undefined
    const firstFieldNumber = (bytes[0] as number) >> wireTypeBits
    if (firstFieldNumber > firstFieldNumberMax) return undefined
    const { text, numbers: fieldNumbers, hasText: hasTopLevelText } = guessMessage(bytes)
    if (!hasTopLevelText || fieldNumbers.some(number => number > likelyFieldNumberMax)) return undefined
    return {
      reason: `looks like Protobuf with the fields ${fieldNumbers.slice(0, fieldsInReasonMax).join(', ')} (no schema)`,
      text,
    }
  },
  read: bytes => guessMessage(bytes).text,
  // Spans are the byte ranges of the fields, so that the UI can highlight them.
  spans: bytes => locateProtobufFields(bytes),
})

/**
 * Finds text in the guessed JSON: a string of three or more characters, as in `:"abc",` or `["abc"]`. The surrounding punctuation rules
 * out property names. A string that starts with `0x` does not count, because that is how binary fields are shown.
 */
const textValue = /[:[,]"(?!0x)[^"]{3,}"[,\]}]/

/**
 * A weaker test than `recognise`, which is enough to suggest the decoder to the user. The text may be in a nested message, as in
 * OpenTelemetry's OTLP.
 */
export function resemblesProtobuf(bytes: Uint8Array): boolean {
  try {
    const { text: json, numbers: fieldNumbers } = guessMessage(bytes)
    return fieldNumbers.every(number => number <= likelyFieldNumberMax) && textValue.test(json)
  } catch (error) {
    if (error instanceof DecodeError) return false
    throw error
  }
}
