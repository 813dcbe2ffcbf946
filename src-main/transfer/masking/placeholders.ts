import { isUtf8 } from 'node:buffer'
import { DecodeError, type Decoder } from '../../formats/decoders/decoder.ts'

/*
 * A placeholder replaces a key or value that cannot be decoded, and makes a consumer fail in the same way. It has the length of its
 * original. Its bytes come from the constants here, and the original decides only which ones are used.
 */

/** Invalid in UTF-8, and as the first byte of every framing. */
const invalidByte = 0xff
/** A header, and the start of an uncompressed block of 64 KiB. */
const truncatedGzip = Buffer.from('1f8b080000000000000001ffff0000', 'hex')
/** In Avro and Protobuf, a length of about a million bytes. */
const excessiveLength = Buffer.of(0xfe, 0xff, 0x7f)

/** Replaces all but the first `start` bytes, which name a schema. With a decoder, it picks a filler on which that fails in the same way. */
export function createPlaceholder(bytes: Buffer, start: number, decoder?: Decoder): Buffer {
  const body = bytes.subarray(start)
  const withPrefix = (filler: Buffer) => Buffer.concat([bytes.subarray(0, start), filler], bytes.length)
  if (decoder === undefined) return withPrefix(fillWithoutSchema(body))
  const originalFailure = describeFailure(decoder, bytes)
  let firstFailing: Buffer | undefined
  for (const filler of listFillers(body.length)) {
    const candidate = withPrefix(filler)
    const failure = describeFailure(decoder, candidate)
    if (failure === originalFailure) return candidate
    if (failure !== undefined) firstFailing ??= candidate
  }
  return firstFailing ?? withPrefix(Buffer.alloc(body.length, invalidByte))
}

/** Avro's 0 and 1, and the tag of a Protobuf field that is probably unknown. A decoder may need them to reach a field with a length. */
const harmlessBytes = [0x00, 0x02, 0x7a]

function* listFillers(length: number): Generator<Buffer> {
  for (const byte of [...harmlessBytes, invalidByte]) yield Buffer.alloc(length, byte)
  for (let at = 0; at < Math.min(length, 16); at += 1)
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
    return error.message.replace(/^.*: |-?\d+/gs, '')
  }
}

/** A bracket, and then only printable ASCII up to the first string or the first byte beyond ASCII. */
const jsonStartPattern = /^[ \t\r\n]*[{[][\t\r\n -~]*(?:$|[\x80-\xff"])/
/** None of the bytes 0 to 8, which only binary data has. */
const plainTextPattern = /^[^\0-\b]*$/

/** The filler still looks like JSON, XML, text, gzip or binary data. */
function fillWithoutSchema(bytes: Buffer): Buffer {
  const text = bytes.toString('latin1')
  const isValidUtf8 = isUtf8(bytes)
  if (jsonStartPattern.test(text)) return Buffer.from(blankJson(text, isValidUtf8), 'latin1')
  if (isValidUtf8 && plainTextPattern.test(text)) {
    const xmlStart = /^\s*</.test(text) ? '<' : ''
    return Buffer.from(xmlStart.padEnd(bytes.length, 'x'))
  }
  const filler = Buffer.alloc(bytes.length, invalidByte)
  const isGzip = bytes.subarray(0, 3).equals(truncatedGzip.subarray(0, 3))
  if (isGzip) truncatedGzip.copy(filler)
  return filler
}

/** A string, which may lack its closing quote. */
const stringToken = /"(?<content>[^"\\]*(?:\\.?[^"\\]*)*)(?<closingQuote>"?)/
/** Anything else between JSON's punctuation, without the whitespace around it. */
const bareToken = /[^{}[\]:," \t\r\n](?:[^{}[\]:,"]*[^{}[\]:," \t\r\n])?/
const tokenPattern = new RegExp(`${stringToken.source}|${bareToken.source}`, 'gs')
const literalPattern = /^(?:true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?)$/

/** Keeps the punctuation outside of strings, so that a parser fails at the same position. Names are replaced too. */
function blankJson(text: string, isValidUtf8: boolean): string {
  return text.replace(tokenPattern, (token, content: string | undefined, closingQuote: string) => {
    if (content !== undefined) return `"${blankString(content, isValidUtf8)}${closingQuote}`
    const filler = literalPattern.test(token) ? '1' : 'x'
    return filler.repeat(token.length)
  })
}

const validEscapePattern = /\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/g
const escapeOrControl = /\\.|[^ -\xff]/s
const escapeControlOrNonAscii = /\\.|[^ -\x7f]/s

/** Fills a string with `x`. Only its first invalid escape, control character or byte is imitated. */
function blankString(content: string, isValidUtf8: boolean): string {
  const withoutValidEscapes = content.replace(validEscapePattern, escape => 'x'.repeat(escape.length))
  const faultAt = withoutValidEscapes.search(isValidUtf8 ? escapeOrControl : escapeControlOrNonAscii)
  if (faultAt < 0) return 'x'.repeat(content.length)
  const fault = imitateFault(withoutValidEscapes.charAt(faultAt))
  return ('x'.repeat(faultAt) + fault).padEnd(content.length, 'x')
}

function imitateFault(character: string): string {
  if (character === '\\') return '\\'
  const isControl = character < ' '
  return isControl ? '\n' : '\xff'
}
