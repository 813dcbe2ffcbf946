// Tells quickly whether a key, value or header is shown as plain UTF-8 text, so that callers can use its bytes without decoding them.
// Full format detection is slow, so the common cases are decided from the bytes alone: ASCII is text, and a schema prefix is not.
import { openBrace, openBracket } from '../json/json-bytes.ts'
import { detectDecoder, type DecoderOrName } from './decode.ts'

const textDecoders: ReadonlySet<DecoderOrName> = new Set<DecoderOrName>(['text', 'json', 'xml', 'empty'])

const confluentMagicByte = 0
const glueMagicByte = 3
const jsonProbeBytes = 16
const tab = 0x09
const lineFeed = 0x0a
const carriageReturn = 0x0d
const space = 0x20
const deleteCharacter = 0x7f

/** `decoder` is the user's choice. The bytes matter only if it is `auto`. */
export function isShownAsPlainText(bytes: Uint8Array, decoder: DecoderOrName): boolean {
  if (decoder !== 'auto') return textDecoders.has(decoder)
  // No text starts like a schema id or the header of AWS Glue.
  if (bytes[0] === confluentMagicByte || bytes[0] === glueMagicByte) return false
  // Most values are JSON, which can be told from binary formats by its first bytes. Other values are scanned in full.
  const startsLikeJson = bytes[0] === openBrace || bytes[0] === openBracket
  const bytesToCheck = startsLikeJson ? Math.min(bytes.length, jsonProbeBytes) : bytes.length
  return startsWithAsciiText(bytes, bytesToCheck) || textDecoders.has(detectDecoder(bytes))
}

/** Whether the first `count` bytes are printable ASCII, tabs or line breaks. */
function startsWithAsciiText(bytes: Uint8Array, count: number): boolean {
  for (let at = 0; at < count; at += 1) {
    const byte = bytes[at] as number
    const isControl = byte < space && byte !== tab && byte !== lineFeed && byte !== carriageReturn
    if (byte >= deleteCharacter || isControl) return false
  }
  return true
}
