// Caches decoders by envelope, so that a scan does not resolve the schema of each record again. An "envelope" is what a serializer puts
// around the payload to name its schema: a prefix, such as Confluent's zero byte and id, or headers, such as `apicurio.value.globalId`.
//
// The cache is a trie of bytes, so that a lookup allocates nothing. The path to an envelope has three parts:
// 1. for each envelope header: the index of its name plus 1, the length of its value, and the value;
// 2. a zero (`endOfHeaders`);
// 3. the prefix.
// For example, Avro with Confluent's schema id 5 and no envelope headers has the path `00` + `00 00 00 00 05`.
import type { RecordCursor } from '../../../../broker-core/kafka/records/record-reader.ts'
import { VarintReader } from '../../../../broker-core/kafka/records/record-varint.ts'
import { envelopeHeaders } from '../../../contract/envelope.ts'
import { hasBytes } from '../../json/json-bytes.ts'
import type { LogHeader } from '../../log-record.ts'
import type { Decoder, SharedLayout } from '../decoder.ts'
import { messageNameTag, protobufTagMin, tagAndLengthBytes } from './framings.ts'
import type { SchemaKey } from './schema-keys.ts'
import { springHeaderName } from './spring-header.ts'
import { glueUncompressed, glueVersionByte, glueZlib } from './write-envelope.ts'

/** What all keys or values have in common that start with the same bytes, and have the same envelope headers. */
export interface KnownEnvelope {
  /** The type of the payload, and the position at which it starts. */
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
/** A node has one edge for each value of a byte. */
const edgesPerNode = 256
/** The result of a failed step. All its edges lead back to itself, so a lookup need not check after each step. */
const noNode = 0
const root = 1
const endOfHeaders = 0

/** The envelopes seen so far in either the keys or the values of a topic. */
export class KnownEnvelopes {
  readonly #headerNames: readonly string[]
  readonly #encodedHeaderNames: readonly Uint8Array[]
  /** The child of a node for a byte is at `node * edgesPerNode + byte`. */
  #edges = new Uint16Array(2 * edgesPerNode)
  /** The envelope that ends at each node, if any. The first two are for `noNode` and `root`. */
  readonly #envelopes: (KnownEnvelope | undefined)[] = [undefined, undefined]
  #varints = new VarintReader(new Uint8Array(0), 0, 0)

  constructor(part: 'key' | 'value') {
    this.#headerNames = [...Object.values(envelopeHeaders[part]), ...(part === 'value' ? [springHeaderName] : [])]
    this.#encodedHeaderNames = this.#headerNames.map(name => Buffer.from(name))
  }

  /** Remembers the envelope of a key or value. Does nothing if an envelope header is null or too long, or if the trie is full. */
  add(bytes: Uint8Array, allHeaders: readonly LogHeader[], envelope: Omit<KnownEnvelope, 'headers'>): void {
    const path: number[] = []
    const headers: LogHeader[] = []
    for (const { name, value } of allHeaders) {
      if (!this.#headerNames.includes(name)) continue
      if (value === null || value.length > headerBytesMax) return
      path.push(this.#headerNames.indexOf(name) + 1, value.length, ...value)
      headers.push({ name, value: Buffer.from(value) })
    }
    path.push(endOfHeaders, ...bytes.subarray(0, envelope.layout.start))
    if (this.#envelopes.length + path.length > nodesMax) return
    let node = root
    for (const byte of path) node = this.#followOrAdd(node, byte)
    this.#envelopes[node] ??= { ...envelope, headers }
  }

  find(bytes: Uint8Array, headers: readonly LogHeader[]): KnownEnvelope | undefined {
    if (this.#isEmpty) return undefined
    let node = root
    for (const { name, value } of headers) {
      const index = this.#headerNames.indexOf(name)
      if (index < 0) continue
      if (value === null) return undefined
      node = this.#followHeader(node, index, value, 0, value.length)
    }
    return this.#findPrefix(node, bytes, 0, bytes.length)
  }

  /** Like `find`, for a record that is still in its batch. `from` and `to` delimit its key or value. Throws CorruptRecords. */
  findInBatch(cursor: RecordCursor, from: number, to: number): KnownEnvelope | undefined {
    if (this.#isEmpty) return undefined
    return this.#findPrefix(cursor.headerCount === 0 ? root : this.#followBatchHeaders(cursor), cursor.bytes, from, to)
  }

  /** Whether the record at the cursor has a header that may name a schema. Throws CorruptRecords. */
  hasHeaders(cursor: RecordCursor): boolean {
    return cursor.headerCount > 0 && this.#followBatchHeaders(cursor) !== root
  }

  get #isEmpty(): boolean {
    return this.#envelopes.length === root + 1
  }

  /** Parses the record's headers in the batch, and returns the node that its envelope headers lead to: `root` if it has none. */
  #followBatchHeaders({ bytes, headersAt, headerCount, end }: RecordCursor): number {
    if (this.#varints.bytes !== bytes) this.#varints = new VarintReader(bytes, 0, bytes.length)
    const varints = this.#varints
    varints.at = headersAt
    let node = root
    for (let headersLeft = headerCount; headersLeft > 0; headersLeft -= 1) {
      const nameLength = varints.next()
      if (nameLength < 0) return noNode
      const nameIndex = this.#findHeaderName(bytes, varints.at, nameLength)
      varints.at += nameLength
      const valueLength = varints.next()
      const valueFrom = varints.at
      varints.at += Math.max(0, valueLength)
      if (varints.at > end) return noNode
      const isEnvelopeHeader = nameIndex >= 0
      const isNullValue = valueLength < 0
      if (isEnvelopeHeader) node = isNullValue ? noNode : this.#followHeader(node, nameIndex, bytes, valueFrom, varints.at)
    }
    return node
  }

  #findHeaderName(bytes: Uint8Array, from: number, length: number): number {
    for (let index = 0; index < this.#encodedHeaderNames.length; index += 1)
      if (hasBytes(bytes, from, from + length, this.#encodedHeaderNames[index] as Uint8Array)) return index
    return -1
  }

  #followHeader(start: number, nameIndex: number, bytes: Uint8Array, from: number, to: number): number {
    if (to - from > headerBytesMax) return noNode
    let node = this.#follow(this.#follow(start, nameIndex + 1), to - from)
    for (let at = from; at < to; at += 1) node = this.#follow(node, bytes[at] as number)
    return node
  }

  /**
   * Follows the first bytes of the key or value until an envelope ends. At least one byte of payload must remain, because bytes without
   * a payload may be a number that only looks like a schema id.
   */
  #findPrefix(afterHeaders: number, bytes: Uint8Array, from: number, to: number): KnownEnvelope | undefined {
    let node = this.#follow(afterHeaders, endOfHeaders)
    for (let at = from; at < to && node !== noNode; at += 1) {
      const envelope = this.#envelopes[node]
      const hasMatchedPrefix = at > from
      if (envelope !== undefined && (hasMatchedPrefix || !mayHavePrefix(envelope, bytes, from))) return envelope
      node = this.#follow(node, bytes[at] as number)
    }
    return undefined
  }

  #follow(node: number, byte: number): number {
    return this.#edges[node * edgesPerNode + byte] as number
  }

  #followOrAdd(node: number, byte: number): number {
    const existingChild = this.#follow(node, byte)
    if (existingChild !== noNode) return existingChild
    const newChild = this.#envelopes.push(undefined) - 1
    const isFull = newChild * edgesPerNode === this.#edges.length
    if (isFull) {
      const largerEdges = new Uint16Array(this.#edges.length * 2)
      largerEdges.set(this.#edges)
      this.#edges = largerEdges
    }
    this.#edges[node * edgesPerNode + byte] = newChild
    return newChild
  }
}

/**
 * Even if headers name the schema, a value may start with the header of AWS Glue, or with the indexes or the name of its Protobuf message.
 * An envelope that was cached without a prefix does not apply to such a value.
 */
function mayHavePrefix({ layout }: KnownEnvelope, bytes: Uint8Array, from: number): boolean {
  const firstByte = bytes[from] as number
  const secondByte = bytes[from + 1]
  const mayBeGlueHeader = firstByte === glueVersionByte && (secondByte === glueUncompressed || secondByte === glueZlib)
  if (layout.format === 'avro') return mayBeGlueHeader
  const startsWithTag = firstByte >= protobufTagMin
  // Apicurio's message name starts with its total length, a tag, and the length of the name.
  const mayBeMessageName = secondByte === messageNameTag && bytes[from + 2] === firstByte - tagAndLengthBytes
  return !startsWithTag || mayBeMessageName
}
