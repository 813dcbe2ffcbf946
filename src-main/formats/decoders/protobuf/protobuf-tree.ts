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
const recognisedBytesMin = 4

/** Matches a string value of at least three characters in the JSON of a guessed message. Bytes are strings that start with `0x`. */
const textValue = /[:[,]"(?!0x)[^"]{3,}"[,\]}]/

/** Whether the bytes are a message with text at any depth, as in OpenTelemetry's OTLP. That is enough to suggest the decoder. */
export function resemblesProtobuf(bytes: Uint8Array): boolean {
  try {
    const { text, numbers } = guessMessage(bytes)
    return numbers.every(number => number <= likelyFieldNumberMax) && textValue.test(text)
  } catch (error) {
    if (error instanceof DecodeError) return false
    throw error
  }
}

/** Protobuf without a schema: field numbers, and values of the most likely types. */
export const protobufTree = structuredDecoder({
  name: 'protobuf',
  recognise(bytes) {
    // Many short byte sequences are valid messages, so only those with a top-level text field and small field numbers are recognised.
    if (bytes.length < recognisedBytesMin) return undefined
    const firstFieldNumber = (bytes[0] as number) >> wireTypeBits
    if (firstFieldNumber > firstFieldNumberMax) return undefined
    const { text, numbers, hasText } = guessMessage(bytes)
    if (!hasText || numbers.some(number => number > likelyFieldNumberMax)) return undefined
    return { reason: `looks like Protobuf with the fields ${numbers.slice(0, 5).join(', ')} (no schema)`, text }
  },
  read: bytes => guessMessage(bytes).text,
  spans: bytes => locateProtobufFields(bytes),
})
