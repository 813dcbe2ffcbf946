import { isUtf8 } from 'node:buffer'
import { isJson } from '../../contract/text/json-scanner.ts'
import {
  afterScalar,
  afterSpace,
  closeBrace,
  closeBracket,
  colon,
  comma,
  openBrace,
  openBracket,
  quote,
  backslash,
} from '../../formats/json/json-bytes.ts'
import { encodeDecimal, formatAvroDecimal } from '../../formats/decoders/avro/avro-decimal.ts'
import { checkDepth, Unmaskable, type Constraint, type FieldNode } from './field-node.ts'
import { parseConnectSchema, type JsonType } from './json-schemas.ts'
import { Splices } from './splices.ts'

/** Replaces values in the JSON that begins at `start`. Everything else keeps its bytes. Throws Unmaskable. */
export function maskJson(bytes: Buffer, start: number, node: FieldNode, depth = 0, type?: JsonType): Buffer {
  if (!isUtf8(start === 0 ? bytes : bytes.subarray(start))) throw invalid()
  const masker = new JsonMasker(bytes, start)
  const envelope = type === undefined ? findEnvelope(bytes, start) : undefined
  if (envelope === undefined) masker.value(node, depth, type)
  else masker.envelope(node, depth, envelope.payloadType)
  masker.json.end()
  return masker.splices.result() ?? bytes
}

/** True if it begins like an object, a list or a string. */
export function beginsLikeJson(bytes: Buffer): boolean {
  const first = new JsonCursor(bytes, 0).peek()
  return first === openBrace || first === openBracket || first === quote
}

export const isJsonAfterBom = (text: string): boolean => isJson(text.replace(/^\uFEFF/, ''))

/** Base64 of `{"`, `[{` or `["`. */
const base64JsonPattern = /^(?:ey[IJ]|W3[st]|Wy[IJ])[A-Za-z\d+/]+={0,2}$/

/**
 * Returns the pseudonym of a text, or undefined to keep it. JSON inside of it, also in Base64, is masked field by field. Throws
 * Unmaskable.
 */
export function maskText(text: string, node: FieldNode, depth: number, constraint?: Constraint): string | undefined {
  const first = text.charCodeAt(0)
  const isBase64 = (first === 0x65 || first === 0x57) && base64JsonPattern.test(text)
  const mayBeJson = isBase64 || first === openBrace || first === openBracket || (first <= 0x20 && /^\s*[[{]/.test(text))
  const bytes = mayBeJson ? Buffer.from(text, isBase64 ? 'base64' : 'utf8') : undefined
  if (bytes === undefined || !isUtf8(bytes) || !isJsonAfterBom(bytes.toString())) return node.leaf(text, 'text', constraint)
  const masked = maskJson(bytes, 0, node, depth + 1)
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

const envelopeNames = ['"schema"', '"payload"'].map(name => Buffer.from(name))
const connectSchemas = new Map<string, JsonType | undefined>()
const connectSchemasMax = 100

/** Detects Kafka Connect's `{"schema":…,"payload":…}`. Its schema describes the fields, and has to stay as it is. */
function findEnvelope(bytes: Buffer, start: number): { readonly payloadType: JsonType | undefined } | undefined {
  const json = new JsonCursor(bytes, start)
  if (json.peek() !== openBrace || !json.enter(closeBrace)) return undefined
  if (!envelopeNames.some(name => name.every((byte, at) => bytes[json.at + at] === byte))) return undefined
  const names: string[] = []
  let schema = ''
  do {
    names.push(json.string())
    json.expect()
    const from = json.at
    json.pass(1)
    if (names.at(-1) === 'schema') schema = bytes.toString('utf8', from, json.at).trim()
  } while (json.hasMore(closeBrace))
  if (names.sort().join() !== 'payload,schema') return undefined
  if (!connectSchemas.has(schema)) {
    if (connectSchemas.size === connectSchemasMax) connectSchemas.clear()
    connectSchemas.set(schema, parseConnectSchema(JSON.parse(schema)))
  }
  const payloadType = connectSchemas.get(schema)
  return payloadType === undefined && schema !== 'null' ? undefined : { payloadType }
}

class JsonMasker {
  readonly json: JsonCursor
  readonly splices: Splices

  constructor(bytes: Buffer, start: number) {
    this.json = new JsonCursor(bytes, start)
    this.splices = new Splices(bytes)
  }

  value(node: FieldNode, depth: number, type: JsonType | undefined): void {
    checkDepth(depth)
    const { json } = this
    const first = json.peek()
    const from = json.at
    if (first === openBrace) return this.#object(node, depth, type)
    if (first === openBracket) return this.#array(node.element(), depth, type)
    const masked = first === quote ? maskString(json.string(), node, depth, type) : maskLiteral(json.literal(), node, type)
    if (masked !== undefined) this.splices.put(from, json.at, masked)
  }

  envelope(node: FieldNode, depth: number, payloadType: JsonType | undefined): void {
    const { json } = this
    json.peek()
    for (let hasMore = json.enter(closeBrace); hasMore; hasMore = json.hasMore(closeBrace)) {
      const name = json.string()
      json.expect()
      if (name === 'payload') this.value(node.payload(), depth + 1, payloadType)
      else json.pass(depth + 1)
    }
  }

  #object(node: FieldNode, depth: number, type: JsonType | undefined): void {
    const { json } = this
    const { isSurveying } = node.tree
    let members = 0
    for (let hasMore = json.enter(closeBrace); hasMore; hasMore = json.hasMore(closeBrace)) {
      const from = json.at
      const name = json.string()
      const declared = type?.field(name)
      const field = declared ? node.member(name) : type?.entries ? undefined : node.jsonMember(name)
      const maskedKey = field === undefined ? node.entryKey().leaf(name, 'text') : undefined
      if (maskedKey !== undefined) this.splices.put(from, json.at, quoteText(maskedKey))
      json.expect()
      if (isSurveying && declared === undefined) {
        field?.stats.addMember(json.peek())
        node.stats.membersMax = Math.max(node.stats.membersMax, ++members)
      }
      this.value(field ?? node.entry(name), depth + 1, declared ?? type?.entries)
    }
    if (members > 0) node.stats.objects += 1
  }

  #array(element: FieldNode, depth: number, type: JsonType | undefined): void {
    const { json } = this
    for (let index = 0, hasMore = json.enter(closeBracket); hasMore; hasMore = json.hasMore(closeBracket))
      this.value(element, depth + 1, type?.item(index++))
  }
}

const quoteText = (text: string): string => (/^[\w .@-]*$/.test(text) ? `"${text}"` : JSON.stringify(text))

function maskString(text: string, node: FieldNode, depth: number, type: JsonType | undefined): string | undefined {
  if (type?.symbols?.includes(JSON.stringify(text))) return maskSymbol(text, node, type.symbols)
  const masked =
    type?.bytes === undefined
      ? maskText(text, node, depth, type?.constraintFor?.(text, true))
      : maskBase64(Buffer.from(text, 'base64'), node, depth, type.bytes.scale)?.toString('base64')
  return masked === undefined ? undefined : quoteText(masked)
}

function maskBase64(bytes: Buffer, node: FieldNode, depth: number, scale: number | undefined): Buffer | undefined {
  const decimal = scale === undefined || scale < 0 || scale > 1_000 ? undefined : formatAvroDecimal(bytes, scale, Infinity)
  if (decimal === undefined) return maskBytes(bytes, node, depth)
  const masked = node.leaf(decimal, 'number')
  return masked === undefined ? undefined : encodeDecimal(BigInt(masked.replace('.', '')))
}

function maskLiteral(word: string, node: FieldNode, type: JsonType | undefined): string | undefined {
  if (word === 'null') return undefined
  if (type?.symbols?.includes(word)) return maskSymbol(word, node, type.symbols)
  if (word === 'true' || word === 'false') return node.choice(word, 'false') ? 'false' : undefined
  return node.leaf(word, type?.unit ?? 'number', type?.constraintFor?.(word, false))
}

const maskSymbol = (text: string, node: FieldNode, [first = '']: readonly string[]): string | undefined =>
  node.choice(text, String(JSON.parse(first))) ? first : undefined

const invalid = () => new Unmaskable('is not valid JSON')

/** Moves through UTF-8 JSON without building its values. Throws Unmaskable. */
class JsonCursor {
  readonly #bytes: Buffer
  #latin1: string | undefined
  at: number

  constructor(bytes: Buffer, start: number) {
    this.#bytes = bytes
    const hasByteOrderMark = bytes[start] === 0xef && bytes[start + 1] === 0xbb && bytes[start + 2] === 0xbf
    this.at = hasByteOrderMark ? start + 3 : start
  }

  /** Skips whitespace and returns the next byte; -1 at the end. */
  peek(): number {
    const bytes = this.#bytes
    if (this.at < bytes.length) this.at = afterSpace(bytes, this.at)
    return this.at < bytes.length ? (bytes[this.at] as number) : -1
  }

  /** Consumes an opening bracket. Returns false if the closing one follows. */
  enter(closing: number): boolean {
    this.at += 1
    if (this.peek() !== closing) return true
    this.at += 1
    return false
  }

  /** Consumes the comma or closing bracket after a value. Returns false for the bracket. */
  hasMore(closing: number): boolean {
    const isClosed = this.peek() === closing
    this.expect(isClosed ? closing : comma)
    if (!isClosed) this.peek()
    return !isClosed
  }

  expect(byte: number = colon): void {
    if (this.peek() !== byte) throw invalid()
    this.at += 1
  }

  end(): void {
    if (this.peek() !== -1) throw invalid()
  }

  string(): string {
    const bytes = this.#bytes
    const from = this.at
    if (bytes[from] !== quote) throw invalid()
    this.#skipScalar()
    for (let at = from + 1; at < this.at; at += 1)
      if ((bytes[at] as number) >= 0x80 || bytes[at] === backslash)
        return JSON.parse(bytes.toString('utf8', from, this.at)) as string
    return this.#ascii(from + 1, this.at - 1)
  }

  /** Reads a number, `true`, `false` or `null`. */
  literal(): string {
    const from = this.at
    this.#skipScalar()
    return this.#ascii(from, this.at)
  }

  /** Slicing one string is much cheaper than decoding each token. */
  #ascii(from: number, to: number): string {
    return (this.#latin1 ??= this.#bytes.toString('latin1')).slice(from, to)
  }

  pass(depth: number): void {
    checkDepth(depth)
    const first = this.peek()
    if (first !== openBrace && first !== openBracket) return this.#skipScalar()
    const closing = first === openBrace ? closeBrace : closeBracket
    for (let hasMore = this.enter(closing); hasMore; hasMore = this.hasMore(closing)) {
      if (first === openBrace) {
        if (this.peek() !== quote) throw invalid()
        this.#skipScalar()
        this.expect()
      }
      this.pass(depth + 1)
    }
  }

  #skipScalar(): void {
    this.at = afterScalar(this.#bytes, this.at)
    if (this.at < 0) throw invalid()
  }
}
