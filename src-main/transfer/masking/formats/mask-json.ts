import { isUtf8 } from 'node:buffer'
import { openBrace, openBracket, quote } from '../../../formats/json/json-bytes.ts'
import { encodeDecimal, formatAvroDecimal } from '../../../formats/decoders/avro/avro-decimal.ts'
import { Unmaskable, type AsciiType, type Constraint, type FieldNode } from '../survey/field-node.ts'
import { decodeString, findJsonStart, JsonLeaves } from './json-leaves.ts'
import type { JsonType } from '../survey/json-schemas.ts'
import { Splices } from './splices.ts'

/** Replaces values in the JSON that begins at `start`. Everything else keeps its bytes. Throws Unmaskable. */
export function maskJson(bytes: Buffer, start: number, node: FieldNode, depth = 0, type?: JsonType): Buffer {
  const masked = tryMaskJson(bytes, start, node, depth, type)
  if (masked === undefined) throw new Unmaskable('is not valid JSON')
  return masked
}

/** JSON inside of a string is scanned while the leaves of the outer document are in use, so each takes its own from here. */
const idleLeaves: JsonLeaves[] = []
/** The arrays of a larger document are not reused, so that their memory is freed. */
const reusedLeavesMax = 100_000

/** Returns undefined for invalid JSON, and then has not reported any value to the visitor. */
export function tryMaskJson(bytes: Buffer, start: number, node: FieldNode, depth = 0, type?: JsonType): Buffer | undefined {
  const leaves = idleLeaves.pop() ?? new JsonLeaves()
  const masked = leaves.scan(bytes, start, node, depth, type) ? maskLeaves(bytes, leaves, depth) : undefined
  if (leaves.count <= reusedLeavesMax) idleLeaves.push(leaves)
  return masked
}

const letterT = 0x74
const letterF = 0x66

function maskLeaves(bytes: Buffer, { count, nodes, types, starts, ends, isPlain }: JsonLeaves, depth: number): Buffer {
  const splices = new Splices(bytes)
  for (let index = 0; index < count; index += 1) {
    const node = nodes[index] as FieldNode
    const type = types[index]
    const from = starts[index] as number
    const to = ends[index] as number
    const first = bytes[from] as number
    const quotes = first === quote ? 1 : 0
    const isBoolean = first === letterT || first === letterF
    const isSimple = isPlain[index] === true && !isBoolean && (type === undefined || isUnconstrained(type, node))
    if (isSimple && maskAscii(node, bytes, from + quotes, to - quotes, quotes === 1 ? 'text' : 'number', splices)) continue
    const text = quotes === 1 ? decodeString(bytes, from, to, isPlain[index] === true) : decodeLiteral(bytes, from, to)
    const symbols = type?.symbols?.includes(quotes === 0 ? text : JSON.stringify(text)) ? type.symbols : undefined
    if (symbols === undefined && quotes === 1) {
      const masked = node.isEntryKey ? node.leaf(text, 'text') : maskString(text, node, depth, type)
      if (masked !== undefined) splices.putJsonString(from, to, masked)
    } else {
      const masked = symbols === undefined ? maskLiteral(text, node, type) : maskSymbol(text, node, symbols)
      if (masked !== undefined) splices.put(from, to, masked)
    }
  }
  return splices.result() ?? bytes
}

const decodeLiteral = (bytes: Buffer, from: number, to: number): string =>
  bytes[from] === letterT ? 'true' : bytes[from] === letterF ? 'false' : bytes.toString('latin1', from, to)

const isUnconstrained = ({ bytes, symbols, unit, constraintFor }: JsonType, node: FieldNode): boolean =>
  bytes === undefined && symbols === undefined && (!node.isMasked || (unit === undefined && constraintFor === undefined))

/** Offers a value to the fast path of the visitor. Returns false if it has to be decoded. */
export function maskAscii(node: FieldNode, bytes: Buffer, from: number, to: number, type: AsciiType, splices: Splices): boolean {
  if (from === to) return true
  if (node.leadsOn || (type === 'text' && mayHoldJson(bytes[from] as number, to - from > 1 ? bytes[from + 1] : 0))) return false
  return node.tree.visitor.ascii?.(node, bytes, from, to, type, splices) === true
}

/** Judges a text by its first two characters: a bracket, whitespace, or the Base64 of a bracket. */
const mayHoldJson = (first: number, second: number | undefined): boolean =>
  first === openBrace || first === openBracket || first <= 0x20 || first === 0x57 || (first === 0x65 && second === 0x79)

/** True if it begins like an object, a list or a string. */
export function beginsLikeJson(bytes: Buffer): boolean {
  const first = bytes[findJsonStart(bytes, 0)]
  return first === openBrace || first === openBracket || first === quote
}

/** Base64 of `{"`, `[{` or `["`. */
const base64JsonPattern = /^(?:ey[IJ]|W3[st]|Wy[IJ])[A-Za-z\d+/]+={0,2}$/

/**
 * Returns the pseudonym of a text, or undefined to keep it. JSON inside of it, also in Base64, is masked field by field. Throws
 * Unmaskable.
 */
export function maskText(text: string, node: FieldNode, depth: number, constraint?: Constraint): string | undefined {
  if (!mayHoldJson(text.charCodeAt(0), text.charCodeAt(1))) return node.leaf(text, 'text', constraint)
  const isBase64 = base64JsonPattern.test(text)
  const bytes = isBase64 || /^\s*[[{]/.test(text) ? Buffer.from(text, isBase64 ? 'base64' : 'utf8') : undefined
  const masked = bytes && tryMaskJson(bytes, 0, node, depth + 1)
  if (masked === undefined) return node.leaf(text, 'text', constraint)
  return masked === bytes ? undefined : masked.toString(isBase64 ? 'base64' : 'utf8')
}

// oxlint-disable-next-line no-control-regex -- the pattern is meant to match control characters
const controls = /[\u0000-\u0008\u000B\u000C\u000E-\u001F]/

/** Undefined for binary data. */
export function readableText(bytes: Buffer): string | undefined {
  const text = isUtf8(bytes) ? bytes.toString('utf8') : undefined
  return text === undefined || controls.test(text) ? undefined : text
}

/** As `maskText`, for a field of bytes. */
export function maskBytes(bytes: Buffer, node: FieldNode, depth: number): Buffer | undefined {
  const text = readableText(bytes)
  const masked = text === undefined ? node.leaf(bytes.toString('hex'), 'hex') : maskText(text, node, depth)
  return masked === undefined ? undefined : Buffer.from(masked, text === undefined ? 'hex' : 'utf8')
}

const maskString = (text: string, node: FieldNode, depth: number, type: JsonType | undefined): string | undefined =>
  type?.bytes === undefined
    ? maskText(text, node, depth, type?.constraintFor?.(text, true))
    : maskBase64(Buffer.from(text, 'base64'), node, depth, type.bytes.scale)?.toString('base64')

function maskBase64(bytes: Buffer, node: FieldNode, depth: number, scale: number | undefined): Buffer | undefined {
  const decimal = scale === undefined || scale < 0 || scale > 1_000 ? undefined : formatAvroDecimal(bytes, scale, Infinity)
  if (decimal === undefined) return maskBytes(bytes, node, depth)
  const masked = node.leaf(decimal, 'number')
  return masked === undefined ? undefined : encodeDecimal(BigInt(masked.replace('.', '')))
}

function maskLiteral(word: string, node: FieldNode, type: JsonType | undefined): string | undefined {
  if (word === 'true' || word === 'false') return node.choice(word, 'false') ? 'false' : undefined
  return node.leaf(word, type?.unit ?? 'number', type?.constraintFor?.(word, false))
}

const maskSymbol = (text: string, node: FieldNode, [first = '']: readonly string[]): string | undefined =>
  node.choice(text, String(JSON.parse(first))) ? first : undefined
