// Masks data inside of another encoding: gzip, HL7's MLLP, Latin-1, UTF-16, MessagePack and CBOR. The data is decoded to UTF-8,
// masked by the caller's function, and encoded again. For example, MessagePack is converted to JSON, masked as JSON, and converted back.
import { isUtf8 } from 'node:buffer'
import { isDeepStrictEqual } from 'node:util'
import { gzipSync } from 'node:zlib'
import { decode as decodeMessagePack } from '@msgpack/msgpack'
import { decode as decodeCbor } from 'cborg'
import { runChain } from '../../formats/decoders/chain.ts'
import { decodeCompact, detectDecoder } from '../../formats/decoders/decode.ts'
import { writeCbor, writeMessagePack } from '../../formats/decoders/typed-json-write.ts'
import { Unmaskable } from '../unmaskable.ts'

const binaryJsonFormats = {
  msgpack: { label: 'MessagePack', write: writeMessagePack, read: decodeMessagePack },
  cbor: { label: 'CBOR', write: writeCbor, read: (bytes: Uint8Array): unknown => decodeCbor(bytes, { useMaps: true }) },
}

const gzipMagic = [0x1f, 0x8b] as const
const isGzip = (bytes: Uint8Array): boolean => bytes[0] === gzipMagic[0] && bytes[1] === gzipMagic[1]

/** MLLP is HL7's envelope for TCP, which some gateways leave on: a vertical tab before the message, and two control characters after it. */
const mllpStart = '\v'
const mllpEnd = '\u001C\r'
const mllpMessageStart = `${mllpStart}MSH|`

const isMllpFrame = (bytes: Buffer): boolean =>
  bytes.toString('latin1', 0, mllpMessageStart.length) === mllpMessageStart &&
  bytes.toString('latin1', bytes.length - mllpEnd.length) === mllpEnd

/** Matches the start of a JSON object (`{"`) or a list of them (`[{"`), of XML (`<?x`, `<order`), or of an HL7 message (`MSH|`). */
const jsonXmlOrHl7Start = /^\s*(?:\[?\s*\{\s*"|<[?\w]{2}|MSH\|)/

/** Matches any character except whitespace, printable ASCII and the accented letters of Latin-1. */
const neitherAsciiNorLetter = /[^\t\r\n -~À-ÿ]/

const inspectedStartChars = 100
/** Shorter binary data often looks like text by chance. */
const latin1CharsMin = 12

/** Whether bytes that are not UTF-8, read as Latin-1, are text such as "Grüße aus Köln". */
function looksLikeLatin1(text: string): boolean {
  // Any bytes can be read as Latin-1 and written back unchanged, so these formats can be masked even if the real encoding is another.
  if (jsonXmlOrHl7Start.test(text.slice(0, inspectedStartChars))) return true
  // Masking replaces only letters and digits. If binary data were mistaken for text, its other bytes would stay unmasked.
  const hasOnlyAsciiAndLetters = !neitherAsciiNorLetter.test(text)
  const hasWord = /[a-z]{3}/i.test(text)
  return hasOnlyAsciiAndLetters && hasWord && text.length >= latin1CharsMin
}

/** The content of encoded data, and how to encode it again. */
interface Decoded {
  readonly content: Uint8Array
  readonly encode: (content: Buffer) => Uint8Array
}

/** Decodes binary data, masks it and encodes it again. Returns undefined for an unknown format. Throws Unmaskable and DecodeError. */
export function maskEncoded(bytes: Buffer, maskContent: (content: Buffer) => Uint8Array): Uint8Array | undefined {
  const decoded = decodeAnyEncoding(bytes)
  if (decoded === undefined) return undefined
  const content = Buffer.from(decoded.content)
  const masked = maskContent(content)
  // `maskContent` returns its argument if it has changed nothing.
  return masked === content ? bytes : decoded.encode(Buffer.from(masked))
}

function decodeAnyEncoding(bytes: Buffer): Decoded | undefined {
  if (isGzip(bytes)) return { content: gunzip(bytes), encode: content => gzipSync(content) }
  if (isMllpFrame(bytes)) return decodeMllp(bytes)
  if (!isUtf8(bytes) && looksLikeLatin1(bytes.toString('latin1'))) return decodeLatin1(bytes)
  const detected = detectDecoder(bytes)
  // 'hex' means that no format was recognized.
  const format = detected === 'hex' ? detectListOfMaps(bytes) : detected
  if (format === 'utf-16le' || format === 'utf-16be') return decodeUtf16(bytes, format)
  if (format === 'msgpack' || format === 'cbor') return decodeBinaryJson(bytes, format)
  if (format === 'bson') throw new Unmaskable('is BSON, which cannot be encoded again')
  return undefined
}

const decodeMllp = (bytes: Buffer): Decoded => ({
  content: bytes.subarray(mllpStart.length, -mllpEnd.length),
  encode: content => Buffer.concat([bytes.subarray(0, mllpStart.length), content, bytes.subarray(-mllpEnd.length)]),
})

const decodeLatin1 = (bytes: Buffer): Decoded => ({
  content: Buffer.from(bytes.toString('latin1')),
  encode: content => Buffer.from(content.toString(), 'latin1'),
})

const decodeUtf16 = (bytes: Buffer, format: 'utf-16le' | 'utf-16be'): Decoded => ({
  content: Buffer.from(new TextDecoder(format).decode(bytes)),
  encode(content) {
    const littleEndian = Buffer.from(`\uFEFF${content.toString()}`, 'utf16le')
    return format === 'utf-16be' ? littleEndian.swap16() : littleEndian
  },
})

function decodeBinaryJson(bytes: Buffer, format: keyof typeof binaryJsonFormats): Decoded {
  const { label, write, read } = binaryJsonFormats[format]
  const json = decodeCompact(bytes, format)
  const reject = (): never => {
    throw new Unmaskable(`is ${label} with types that JSON lacks`)
  }
  // JSON has no type for bytes or times, so they would come back as strings. Data that would change in this way is rejected.
  const survivesRoundTrip = tryConvert(() => isDeepStrictEqual(read(bytes), read(write(json))))
  if (survivesRoundTrip !== true) reject()
  return { content: Buffer.from(json), encode: content => tryConvert(() => write(content.toString())) ?? reject() }
}

/** `detectDecoder` only recognizes these formats if they start with a map. This also accepts a list of maps, as in SenML. */
const detectListOfMaps = (bytes: Buffer): 'cbor' | 'msgpack' | undefined =>
  (['cbor', 'msgpack'] as const).find(format => tryConvert(() => decodeCompact(bytes, format))?.startsWith('[{"'))

function gunzip(bytes: Buffer): Uint8Array {
  const unpacked = tryConvert(() => runChain(bytes, ['gunzip']))
  // Gzip inside of gzip is rejected too, because it could be nested without limit.
  if (unpacked === undefined || isGzip(unpacked)) throw new Unmaskable('is gzip that cannot be unpacked')
  return unpacked
}

/** Returns undefined if a decoder or encoder fails. The libraries throw plain errors for bad input, so any error counts. */
function tryConvert<T>(work: () => T): T | undefined {
  try {
    return work()
  } catch {
    return undefined
  }
}
