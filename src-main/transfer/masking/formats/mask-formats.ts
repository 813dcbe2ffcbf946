import { isUtf8 } from 'node:buffer'
import { isDeepStrictEqual } from 'node:util'
import { gzipSync } from 'node:zlib'
import { decode as decodeMessagePack } from '@msgpack/msgpack'
import { decode as decodeCbor } from 'cborg'
import { runChain } from '../../../formats/decoders/chain.ts'
import { decodeCompact, detectDecoder } from '../../../formats/decoders/decode.ts'
import { writeCbor, writeMessagePack } from '../../../formats/decoders/typed-json-write.ts'
import { Unmaskable, type FieldNode } from '../survey/field-node.ts'
import { maskText } from './mask-json.ts'

const fieldPatterns = [',', ';', '\t', '|'].map(delimiter => ({
  delimiter,
  pattern: new RegExp(`"([^"]*(?:""[^"]*)*)"(?![^${delimiter}\\r\\n])|[^${delimiter}\\r\\n]+|[${delimiter}\\r\\n]`, 'g'),
}))

/** Masks text with at least three columns as `column1`, `column2` and so on. Returns undefined for other text. */
export function maskDelimited(text: string, node: FieldNode): string | undefined {
  const unquoted = text.replace(/"[^"]*"/g, '""')
  // In a sentence, a space follows each comma.
  const count = (delimiter: string) =>
    /[,;]/.test(delimiter) && unquoted.includes(`${delimiter} `) ? 0 : unquoted.split(delimiter).length
  const { delimiter, pattern } = fieldPatterns.reduce((best, it) => (count(it.delimiter) > count(best.delimiter) ? it : best))
  if (count(delimiter) < 3) return undefined
  let column = 1
  return text.replace(pattern, (field, inner: string | undefined) => {
    if (field === delimiter || field === '\r' || field === '\n') {
      column = field === delimiter ? column + 1 : 1
      return field
    }
    const masked = maskText(inner?.replaceAll('""', '"') ?? field, node.member(`column${column}`), 1)
    return masked === undefined ? field : inner === undefined ? masked : `"${masked.replaceAll('"', '""')}"`
  })
}

/** Matches colour codes, control characters and the `=` after a tag, which stay, and captures the text between them. */
// oxlint-disable-next-line no-control-regex -- the pattern is meant to match control characters
const separatedPattern = /\u001B\[[\d;]{0,20}m|([^\u0000-\u001F=]+)/g

/** Masks text with separators, such as FIX, piece by piece. Returns undefined for binary data. Throws Unmaskable. */
export function maskSeparated(bytes: Buffer, node: FieldNode): Uint8Array | undefined {
  if (detectDecoder(bytes) !== 'text' || !isUtf8(bytes)) return undefined
  const text = bytes.toString()
  if (node.mayHoldMasked && /^[\s\p{Cc}]*(?:\[\s*)?\{\s*"/u.test(text)) throw new Unmaskable('is not valid JSON')
  if (node.leadsOn && !node.isMasked) throw new Unmaskable('is text without fields')
  if (node.isMasked && node.path === 'value') node.tree.visitor.plainText?.()
  // A kept text stays in one piece, because the copy of a masked value may span a separator.
  const masked = node.isMasked
    ? text.replace(separatedPattern, (match, piece?: string) => (piece && node.leaf(piece, 'text')) ?? match)
    : (node.leaf(text, 'text') ?? text)
  return masked === text ? bytes : Buffer.from(masked)
}

const binaryJsonFormats = {
  msgpack: { label: 'MessagePack', write: writeMessagePack, read: decodeMessagePack },
  cbor: { label: 'CBOR', write: writeCbor, read: (bytes: Uint8Array): unknown => decodeCbor(bytes, { useMaps: true }) },
}

const isGzip = (bytes: Uint8Array): boolean => bytes[0] === 0x1f && bytes[1] === 0x8b

/** HL7's envelope for TCP, which some gateways leave on. */
const isMllpFrame = (bytes: Buffer): boolean =>
  bytes.toString('latin1', 0, 5) === '\vMSH|' && bytes.at(-2) === 0x1c && bytes.at(-1) === 0x0d

/**
 * Every byte is a character of Latin-1, so the syntax of JSON, XML and HL7 survives in other encodings too. In other text, each byte
 * beyond ASCII must be a letter, because masking keeps symbols.
 */
const looksLikeLatin1 = (text: string): boolean =>
  /^\s*(?:\[?\s*\{\s*"|<[?\w]{2}|MSH\|)/.test(text.slice(0, 100)) ||
  (text.length >= 12 && /[a-z]{3}/i.test(text) && !/[^\t\r\n -~À-ÿ]/.test(text))

/** Decodes binary data, masks it and encodes it again. Returns undefined for an unknown format. Throws Unmaskable and DecodeError. */
export function maskEncoded(bytes: Buffer, maskDecoded: (decoded: Buffer) => Uint8Array): Uint8Array | undefined {
  const convert = (decoded: Uint8Array, encode: (masked: Buffer) => Uint8Array) => {
    const original = Buffer.from(decoded)
    const masked = maskDecoded(original)
    return masked === original ? bytes : encode(Buffer.from(masked))
  }
  if (isGzip(bytes)) return convert(gunzip(bytes), masked => gzipSync(masked))
  if (isMllpFrame(bytes))
    return convert(bytes.subarray(1, -2), masked => Buffer.concat([bytes.subarray(0, 1), masked, bytes.subarray(-2)]))
  if (!isUtf8(bytes) && looksLikeLatin1(bytes.toString('latin1')))
    return convert(Buffer.from(bytes.toString('latin1')), masked => Buffer.from(masked.toString(), 'latin1'))
  const detected = detectDecoder(bytes)
  const format = detected === 'hex' ? detectList(bytes) : detected
  if (format === 'utf-16le' || format === 'utf-16be') {
    const inOrder = (units: Buffer) => (format === 'utf-16be' ? units.swap16() : units)
    const text = new TextDecoder(format).decode(bytes)
    return convert(Buffer.from(text), masked => inOrder(Buffer.from(`\uFEFF${masked.toString()}`, 'utf16le')))
  }
  if (format === 'bson') throw new Unmaskable('is BSON, which cannot be encoded again')
  if (format !== 'msgpack' && format !== 'cbor') return undefined
  const { label, write, read } = binaryJsonFormats[format]
  const json = decodeCompact(bytes, format)
  // JSON shows bytes and times as text, and they must not silently change their type.
  const fail = (): never => {
    throw new Unmaskable(`is ${label} with types that JSON lacks`)
  }
  if (!attempt(() => isDeepStrictEqual(read(bytes), read(write(json))))) fail()
  return convert(Buffer.from(json), masked => attempt(() => write(masked.toString())) ?? fail())
}

/** Browsing detects only maps, but a list of maps that fills the whole value, as in SenML, is no coincidence either. */
const detectList = (bytes: Buffer) =>
  (['cbor', 'msgpack'] as const).find(format => attempt(() => decodeCompact(bytes, format))?.startsWith('[{"'))

function gunzip(bytes: Buffer): Uint8Array {
  const inner = attempt(() => runChain(bytes, ['gunzip']))
  if (inner === undefined || isGzip(inner)) throw new Unmaskable('is gzip that cannot be unpacked')
  return inner
}

/** The libraries throw plain errors for bad input. */
function attempt<T>(work: () => T): T | undefined {
  try {
    return work()
  } catch {
    return undefined
  }
}
