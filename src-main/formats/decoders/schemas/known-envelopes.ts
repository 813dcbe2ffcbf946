import type { RecordCursor } from '../../../../broker-core/kafka/records/record-reader.ts'
import { VarintReader } from '../../../../broker-core/kafka/records/record-varint.ts'
import { envelopeHeaders } from '../../../contract/envelope.ts'
import { hasBytes } from '../../json/json-bytes.ts'
import type { LogHeader } from '../../log-record.ts'
import type { Decoder, SharedLayout } from '../decoder.ts'
import type { SchemaKey } from './schema-keys.ts'
import { springHeaderName } from './spring-header.ts'

/** What all keys or values have in common that start with the same bytes, and have the same envelope headers. */
export interface KnownEnvelope {
  readonly layout: SharedLayout
  /** Use it only for the text of a value, not for its envelope or validation. */
  readonly decoder: Decoder
  readonly registry: 'schemas' | 'glue'
  readonly schema: SchemaKey
  readonly isInHeaders: boolean
  readonly headers: readonly LogHeader[]
}

/** A node takes 512 bytes. Envelopes beyond the limit are resolved for each record. */
const nodesMax = 16_384
const headerBytesMax = 255
const noNode = 0
const root = 1
const endOfHeaders = 0

/**
 * Finds the envelope of a key or value without allocating. It is a trie of bytes: for each envelope header the number of its name, its
 * length and its value, then a zero, and then the bytes before the payload.
 */
export class KnownEnvelopes {
  readonly #names: readonly string[]
  readonly #encodedNames: readonly Uint8Array[]
  /** For each node, the next node after each of the 256 bytes. */
  #edges = new Uint16Array(2 * 256)
  /** The envelope that ends at each node, if any. The first two are for `noNode` and `root`. */
  readonly #envelopes: (KnownEnvelope | undefined)[] = [undefined, undefined]
  #numbers = new VarintReader(new Uint8Array(0), 0, 0)

  constructor(part: 'key' | 'value') {
    this.#names = [...Object.values(envelopeHeaders[part]), ...(part === 'value' ? [springHeaderName] : [])]
    this.#encodedNames = this.#names.map(name => Buffer.from(name))
  }

  add(bytes: Uint8Array, allHeaders: readonly LogHeader[], about: Omit<KnownEnvelope, 'headers'>): void {
    const path: number[] = []
    const headers: LogHeader[] = []
    for (const { name, value } of allHeaders) {
      if (!this.#names.includes(name)) continue
      if (value === null || value.length > headerBytesMax) return
      path.push(this.#names.indexOf(name) + 1, value.length, ...value)
      headers.push({ name, value: Buffer.from(value) })
    }
    path.push(endOfHeaders, ...bytes.subarray(0, about.layout.start))
    if (this.#envelopes.length + path.length > nodesMax) return
    let node = root
    for (const byte of path) node = this.#extend(node, byte)
    this.#envelopes[node] ??= { ...about, headers }
  }

  find(bytes: Uint8Array, headers: readonly LogHeader[]): KnownEnvelope | undefined {
    if (this.#isEmpty) return undefined
    let node = root
    for (const { name, value } of headers) {
      const index = this.#names.indexOf(name)
      if (index < 0) continue
      if (value === null) return undefined
      node = this.#followHeader(node, index, value, 0, value.length)
    }
    return this.#findPrefix(node, bytes, 0, bytes.length)
  }

  /** Takes the range of the key or value of the record at the cursor. Throws CorruptRecords. */
  findInBatch(cursor: RecordCursor, from: number, to: number): KnownEnvelope | undefined {
    if (this.#isEmpty) return undefined
    return this.#findPrefix(cursor.headerCount === 0 ? root : this.#followHeaders(cursor), cursor.bytes, from, to)
  }

  /** Whether the record at the cursor has a header that may name a schema. Throws CorruptRecords. */
  hasHeaders(cursor: RecordCursor): boolean {
    return cursor.headerCount > 0 && this.#followHeaders(cursor) !== root
  }

  get #isEmpty(): boolean {
    return this.#envelopes.length === root + 1
  }

  #followHeaders({ bytes, headersAt, headerCount, end }: RecordCursor): number {
    if (this.#numbers.bytes !== bytes) this.#numbers = new VarintReader(bytes, 0, bytes.length)
    const numbers = this.#numbers
    numbers.at = headersAt
    let node = root
    for (let left = headerCount; left > 0; left -= 1) {
      const nameLength = numbers.next()
      if (nameLength < 0) return noNode
      const index = this.#findName(bytes, numbers.at, nameLength)
      numbers.at += nameLength
      const length = numbers.next()
      const from = numbers.at
      numbers.at += Math.max(0, length)
      if (numbers.at > end) return noNode
      if (index >= 0) node = length < 0 ? noNode : this.#followHeader(node, index, bytes, from, numbers.at)
    }
    return node
  }

  #findName(bytes: Uint8Array, from: number, length: number): number {
    for (let index = 0; index < this.#encodedNames.length; index += 1)
      if (hasBytes(bytes, from, from + length, this.#encodedNames[index] as Uint8Array)) return index
    return -1
  }

  #followHeader(start: number, nameIndex: number, bytes: Uint8Array, from: number, to: number): number {
    if (to - from > headerBytesMax) return noNode
    let node = this.#follow(this.#follow(start, nameIndex + 1), to - from)
    for (let at = from; at < to; at += 1) node = this.#follow(node, bytes[at] as number)
    return node
  }

  /** A key or value without a payload is never found, because it may be a number that looks like an id. */
  #findPrefix(afterHeaders: number, bytes: Uint8Array, from: number, to: number): KnownEnvelope | undefined {
    let node = this.#follow(afterHeaders, endOfHeaders)
    for (let at = from; at < to && node !== noNode; at += 1) {
      const envelope = this.#envelopes[node]
      if (envelope !== undefined && (at > from || !mayHavePrefix(envelope, bytes, from))) return envelope
      node = this.#follow(node, bytes[at] as number)
    }
    return undefined
  }

  #follow(node: number, byte: number): number {
    return this.#edges[node * 256 + byte] as number
  }

  #extend(node: number, byte: number): number {
    const known = this.#follow(node, byte)
    if (known !== noNode) return known
    const added = this.#envelopes.push(undefined) - 1
    if (added * 256 === this.#edges.length) {
      const larger = new Uint16Array(this.#edges.length * 2)
      larger.set(this.#edges)
      this.#edges = larger
    }
    this.#edges[node * 256 + byte] = added
    return added
  }
}

/** Even if headers name the schema, a value may start with the header of AWS Glue, or with the indexes or the name of its message. */
function mayHavePrefix({ layout }: KnownEnvelope, bytes: Uint8Array, from: number): boolean {
  const first = bytes[from] as number
  const second = bytes[from + 1]
  const mayBeGlueHeader = first === 3 && (second === 0 || second === 5)
  if (layout.format === 'avro') return mayBeGlueHeader
  // A Protobuf message starts with a tag, which is at least 8.
  return first < 8 || (second === 0x0a && bytes[from + 2] === first - 2)
}
