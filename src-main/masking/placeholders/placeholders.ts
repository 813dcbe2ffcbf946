// A key or value that cannot be decoded cannot be masked either. It is replaced by a placeholder, which reveals nothing, but makes a
// consumer fail in the same way as the original did.
// It has the length of its original, and keeps the prefix that names a schema. The rest is filler: bytes made from the constants
// in this file. The original only decides which filler is used.
// Example: the truncated JSON `{"age":42,"name":"Ad` becomes `{"xxx":11,"xxxx":"xx`.
import { isUtf8 } from 'node:buffer'
import { DecodeError, type Decoder } from '../../formats/decoders/decoder.ts'

/** This byte is invalid in UTF-8, and no schema registry's wire format starts with it. */
const invalidByte = 0xff
/** The filler for gzip data starts with a gzip header that announces an uncompressed block of 64 KiB, so that it looks truncated. */
const truncatedGzip = Buffer.from('1f8b080000000000000001ffff0000', 'hex')
const gzipSignature = truncatedGzip.subarray(0, 3)
/** Avro and Protobuf decoders read this varint as a length of a million bytes or more. */
const excessiveLength = Buffer.of(0xfe, 0xff, 0x7f)

/**
 * Replaces all but the first `prefixBytes` bytes, which name a schema. Given a decoder, it tries fillers until the decoder fails
 * in the same way as on the original. Failing that, it uses the first filler on which the decoder fails at all.
 */
export function createPlaceholder(bytes: Buffer, prefixBytes: number, decoder?: Decoder): Buffer {
  const body = bytes.subarray(prefixBytes)
  const withPrefix = (filler: Buffer) => Buffer.concat([bytes.subarray(0, prefixBytes), filler], bytes.length)
  if (decoder === undefined) return withPrefix(fillWithoutSchema(body))
  const originalFailure = describeFailure(decoder, bytes)
  let firstFailingCandidate: Buffer | undefined
  for (const filler of listFillers(body.length)) {
    const candidate = withPrefix(filler)
    const failure = describeFailure(decoder, candidate)
    if (failure === originalFailure) return candidate
    if (failure !== undefined) firstFailingCandidate ??= candidate
  }
  return firstFailingCandidate ?? withPrefix(Buffer.alloc(body.length, invalidByte))
}

/**
 * A decoder probably accepts these bytes, and so reads on until it reaches the `excessiveLength` in a filler, or the end of the data.
 * In Avro, 0x00 and 0x02 are the numbers 0 and 1. In Protobuf, 0x7a is the tag of field 15, which is skipped if the schema lacks it.
 */
const harmlessBytes = [0x00, 0x02, 0x7a]

/** `excessiveLength` is tried at this many positions. */
const lengthPositionsMax = 16

/** Yields fillers that repeat one byte, and then fillers that have `excessiveLength` at each of their first positions. */
function* listFillers(length: number): Generator<Buffer> {
  for (const byte of [...harmlessBytes, invalidByte]) yield Buffer.alloc(length, byte)
  for (let at = 0; at < Math.min(length, lengthPositionsMax); at += 1)
    for (const byte of harmlessBytes) {
      const filler = Buffer.alloc(length, byte)
      excessiveLength.copy(filler, at)
      yield filler
    }
}

/** Returns the kind of failure, without its field and its numbers. Undefined if the bytes can be decoded. */
function describeFailure(decoder: Decoder, bytes: Buffer): string | undefined {
  try {
    decoder.decode(bytes)
    return undefined
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
    // The name of the field is at the start of the message, and ends at the last ": ".
    const fieldOrNumber = /^.*: |-?\d+/gs
    return error.message.replace(fieldOrNumber, '')
  }
}

/** Matches an opening bracket, followed by only printable ASCII up to the first string or the first non-ASCII byte. */
const jsonStartPattern = /^[ \t\r\n]*[{[][\t\r\n -~]*(?:$|[\x80-\xff"])/
/** Only binary data has the bytes 0 to 8. This matches text without them. (In a character class, `\b` is the byte 8.) */
const plainTextPattern = /^[^\0-\b]*$/

/** Returns filler that looks like the same format as the original: JSON, XML, text, gzip or other binary data. */
function fillWithoutSchema(bytes: Buffer): Buffer {
  const text = bytes.toString('latin1')
  const isValidUtf8 = isUtf8(bytes)
  if (jsonStartPattern.test(text)) return Buffer.from(blankJson(text, isValidUtf8), 'latin1')
  if (isValidUtf8 && plainTextPattern.test(text)) {
    const xmlStart = /^\s*</.test(text) ? '<' : ''
    return Buffer.from(xmlStart.padEnd(bytes.length, 'x'))
  }
  const filler = Buffer.alloc(bytes.length, invalidByte)
  const isGzip = bytes.subarray(0, gzipSignature.length).equals(gzipSignature)
  if (isGzip) truncatedGzip.copy(filler)
  return filler
}

/** A string, which may lack its closing quote. */
const stringToken = /"(?<content>[^"\\]*(?:\\.?[^"\\]*)*)(?<closingQuote>"?)/
const nonPunctuation = /[^{}[\]:,"]/.source
const nonPunctuationNonSpace = /[^{}[\]:," \t\r\n]/.source
/** Any other text between JSON's punctuation, such as `42` or `true`, without the whitespace around it. */
const bareToken = `${nonPunctuationNonSpace}(?:${nonPunctuation}*${nonPunctuationNonSpace})?`
const tokenPattern = new RegExp(`${stringToken.source}|${bareToken}`, 'gs')
/** A valid bare token: `true`, `false`, `null` or a number. */
const literalPattern = /^(?:true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?)$/

/** Replaces all strings, names and other tokens by filler. The punctuation between them stays, so a parser fails at the same position. */
function blankJson(text: string, isValidUtf8: boolean): string {
  return text.replace(tokenPattern, (token, content: string | undefined, closingQuote: string) => {
    if (content !== undefined) return `"${blankString(content, isValidUtf8)}${closingQuote}`
    // A valid token stays valid as a number, and an invalid one stays invalid.
    const filler = literalPattern.test(token) ? '1' : 'x'
    return filler.repeat(token.length)
  })
}

const validEscapePattern = /\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/g
/** Matches an escape or a control character. Once the valid escapes are removed, either one makes a JSON string invalid. */
const faultPattern = /\\.|[^ -\xff]/s
const faultOrNonAsciiPattern = /\\.|[^ -\x7f]/s

/**
 * Fills a JSON string with `x`, except for its first fault: an invalid escape, a control character, or a non-ASCII byte if the
 * value is not valid UTF-8. For example, `ab\qcd` becomes `xx\xxx`.
 */
function blankString(content: string, isValidUtf8: boolean): string {
  const withoutValidEscapes = content.replace(validEscapePattern, escape => 'x'.repeat(escape.length))
  const faultAt = withoutValidEscapes.search(isValidUtf8 ? faultPattern : faultOrNonAsciiPattern)
  if (faultAt < 0) return 'x'.repeat(content.length)
  const fault = imitateFault(withoutValidEscapes.charAt(faultAt))
  return ('x'.repeat(faultAt) + fault).padEnd(content.length, 'x')
}

/** Returns a fixed character that is invalid for the same reason as this one. */
function imitateFault(character: string): string {
  if (character === '\\') return '\\'
  const isControl = character < ' '
  return isControl ? '\n' : '\xff'
}
