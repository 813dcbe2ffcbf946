// Masks data inside of another encoding: gzip, HL7's MLLP, Latin-1, UTF-16, MessagePack and CBOR.
import { isUtf8 } from 'node:buffer'
import { isDeepStrictEqual } from 'node:util'
import { gzipSync } from 'node:zlib'
import { decode as decodeMessagePack } from '@msgpack/msgpack'
import { decode as decodeCbor } from 'cborg'
import { runChain } from '../../../formats/decoders/chain.ts'
import { decodeCompact, detectDecoder } from '../../../formats/decoders/decode.ts'
import { writeCbor, writeMessagePack } from '../../../formats/decoders/typed-json-write.ts'
import { Unmaskable } from '../unmaskable.ts'

const binaryJsonFormats = {
  msgpack: { label: 'MessagePack', write: writeMessagePack, read: decodeMessagePack },
  cbor: { label: 'CBOR', write: writeCbor, read: (bytes: Uint8Array): unknown => decodeCbor(bytes, { useMaps: true }) },
}

const isGzip = (bytes: Uint8Array): boolean => bytes[0] === 0x1f && bytes[1] === 0x8b

/** HL7's envelope for TCP, which some gateways leave on. */
const isMllpFrame = (bytes: Buffer): boolean =>
  bytes.toString('latin1', 0, 5) === '\vMSH|' && bytes.at(-2) === 0x1c && bytes.at(-1) === 0x0d

const jsonXmlOrHl7Start = /^\s*(?:\[?\s*\{\s*"|<[?\w]{2}|MSH\|)/

function looksLikeLatin1(text: string): boolean {
  // Every byte is a character of Latin-1, so the syntax of these formats survives in other encodings too.
  if (jsonXmlOrHl7Start.test(text.slice(0, 100))) return true
  // In other text, each byte beyond ASCII must be a letter, because masking keeps symbols.
  const hasOnlyAsciiAndLetters = !/[^\t\r\n -~À-ÿ]/.test(text)
  return hasOnlyAsciiAndLetters && text.length >= 12 && /[a-z]{3}/i.test(text)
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
  return masked === content ? bytes : decoded.encode(Buffer.from(masked))
}

function decodeAnyEncoding(bytes: Buffer): Decoded | undefined {
  if (isGzip(bytes)) return { content: gunzip(bytes), encode: content => gzipSync(content) }
  if (isMllpFrame(bytes)) return decodeMllp(bytes)
  if (!isUtf8(bytes) && looksLikeLatin1(bytes.toString('latin1'))) return decodeLatin1(bytes)
  const detected = detectDecoder(bytes)
  const format = detected === 'hex' ? detectListOfMaps(bytes) : detected
  if (format === 'utf-16le' || format === 'utf-16be') return decodeUtf16(bytes, format)
  if (format === 'msgpack' || format === 'cbor') return decodeBinaryJson(bytes, format)
  if (format === 'bson') throw new Unmaskable('is BSON, which cannot be encoded again')
  return undefined
}

const decodeMllp = (bytes: Buffer): Decoded => ({
  content: bytes.subarray(1, -2),
  encode: content => Buffer.concat([bytes.subarray(0, 1), content, bytes.subarray(-2)]),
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
  // JSON shows bytes and times as text, and they must not silently change their type.
  const survivesRoundTrip = tryConvert(() => isDeepStrictEqual(read(bytes), read(write(json))))
  if (survivesRoundTrip !== true) reject()
  return { content: Buffer.from(json), encode: content => tryConvert(() => write(content.toString())) ?? reject() }
}

/** Browsing detects only maps, but a list of maps that fills the whole value, as in SenML, is no coincidence either. */
const detectListOfMaps = (bytes: Buffer): 'cbor' | 'msgpack' | undefined =>
  (['cbor', 'msgpack'] as const).find(format => tryConvert(() => decodeCompact(bytes, format))?.startsWith('[{"'))

function gunzip(bytes: Buffer): Uint8Array {
  const inner = tryConvert(() => runChain(bytes, ['gunzip']))
  if (inner === undefined || isGzip(inner)) throw new Unmaskable('is gzip that cannot be unpacked')
  return inner
}

/** Returns undefined if a decoder or encoder fails. The libraries throw plain errors for bad input, so any error counts. */
function tryConvert<T>(work: () => T): T | undefined {
  try {
    return work()
  } catch {
    return undefined
  }
}
