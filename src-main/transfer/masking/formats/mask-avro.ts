import { visitAvro } from '../../../formats/decoders/avro/avro.ts'
import { dashedUuid } from '../../../base/hex.ts'
import { AvroCursor, type AvroReader, type AvroStep, type AvroVisitor } from '../../../formats/decoders/avro/avro-cursor.ts'
import { encodeDecimal } from '../../../formats/decoders/avro/avro-decimal.ts'
import type { AvroField, AvroFixed, AvroType } from '../../../formats/decoders/avro/avro-type.ts'
import { maskBytes, maskText } from './mask-json.ts'
import { checkDepth, declaredNodesMax, Unmaskable, type FieldNode } from '../survey/field-node.ts'
import { maskFloat, Splices, varintBytes, zigzagBytes, type Piece } from './splices.ts'
import { smallInteger } from '../survey/json-schemas.ts'
import { connectTimeUnits, type TimeUnit } from '../pseudonyms/dates.ts'

/** Replaces values in the Avro data that begins at `start`. Throws Unmaskable and DecodeError. */
export function maskAvro(type: AvroType, bytes: Buffer, start: number, node: FieldNode): Buffer {
  const masker = new AvroMasker(bytes, start, node)
  visitAvro(type, masker.cursor, masker)
  if (masker.cursor.at < bytes.length) throw new Unmaskable('has more bytes than its Avro schema describes')
  return masker.splices.result() ?? bytes
}

/** Adds the fields of a schema to the tree, including those that are null or empty in every record. */
export function declareAvro(type: AvroType, node: FieldNode, open: ReadonlySet<AvroType> = new Set()): void {
  // A type may contain itself, and is then followed only as far as a rule goes.
  if ((open.has(type) && !node.leadsOn) || node.tree.nodeCount > declaredNodesMax) return
  if (type.kind === 'record')
    for (const field of type.fields) declareAvro(field.type, nodeOfField(field, node), new Set(open).add(type))
  else if (type.kind === 'union') for (const branch of type.branches) declareAvro(branch, node, open)
  else if (type.kind === 'array') declareAvro(type.items, node.element(), open)
  else if (type.kind === 'map') declareAvro(type.values, node.entry('*'), open)
  else if (type.kind !== 'null') node.stats.isDeclared = true
}

/** A rule also finds a field that was renamed. */
const nodeOfField = ({ name, aliases }: AvroField, node: FieldNode): FieldNode =>
  node.member(aliases.length === 0 || node.isNamedByRule(name) ? name : (aliases.find(it => node.isNamedByRule(it)) ?? name))

const zero = Uint8Array.of(0)

class AvroMasker implements AvroVisitor {
  readonly cursor: AvroCursor
  readonly splices: Splices
  #node: FieldNode
  #depth = 0

  constructor(bytes: Buffer, start: number, node: FieldNode) {
    this.cursor = new AvroCursor(bytes, start)
    this.splices = new Splices(bytes)
    this.#node = node
  }

  value(type: AvroType, read: AvroReader, step: AvroStep, keyFrom: number): string {
    checkDepth(this.#depth)
    const parent = this.#node
    const node = this.#child(parent, step, keyFrom)
    if (type.kind === 'record' || type.kind === 'union' || type.kind === 'array' || type.kind === 'map') {
      this.#node = node
      this.#depth += 1
      read(this.cursor)
      this.#depth -= 1
      this.#node = parent
    } else {
      const from = this.cursor.at
      const parts = this.#scalar(type, node, this.#depth)
      if (parts !== undefined) this.splices.put(from, this.cursor.at, ...parts)
    }
    return ''
  }

  /** A negative count is followed by the block's size in bytes, which pseudonyms would invalidate. */
  block(from: number, count: number): void {
    if ((this.cursor.bytes[from]! & 1) === 1) this.splices.put(from, this.cursor.at, varintBytes(count * 2))
  }

  #child(parent: FieldNode, step: AvroStep, keyFrom: number): FieldNode {
    if (step === undefined) return parent
    if (typeof step !== 'string') return typeof step === 'number' ? parent.element() : nodeOfField(step, parent)
    const masked = parent.entryKey().leaf(step, 'text')
    if (masked !== undefined) this.splices.put(keyFrom, this.cursor.at, ...sized(masked))
    return parent.entry(step)
  }

  /** Returns the bytes that replace it. */
  #scalar(type: AvroType, node: FieldNode, depth: number): readonly Piece[] | undefined {
    const { cursor } = this
    const { bytes } = cursor
    switch (type.kind) {
      case 'boolean': {
        const isSet = bytes[cursor.skip(1)] !== 0
        return node.choice(String(isSet), 'false') ? [zero] : undefined
      }
      case 'enum': {
        const symbol = type.symbols[cursor.index(type.symbols.length, 'symbol')] as string
        return node.choice(symbol, type.symbols[0] as string) ? [zero] : undefined
      }
      case 'int':
      case 'long': {
        const number = cursor.long()
        return listed(maskInteger(String(number), type, node))
      }
      case 'float':
      case 'double': {
        const from = cursor.skip(type.kind === 'float' ? 4 : 8)
        return listed(maskFloat(bytes.subarray(from, cursor.at), node))
      }
      case 'string': {
        const from = cursor.sized()
        const masked = maskText(bytes.toString('utf8', from, cursor.at), node, depth)
        return masked === undefined ? undefined : sized(masked)
      }
      case 'bytes': {
        const from = cursor.sized()
        const read = bytes.subarray(from, cursor.at)
        const masked = isDecimal(type, read) ? maskDecimal(read, type, node) : maskBytes(read, node, depth)
        return masked === undefined ? undefined : sized(masked)
      }
      case 'fixed': {
        const from = cursor.skip(type.sizeBytes)
        return listed(maskFixed(bytes.subarray(from, cursor.at), type, node))
      }
      default:
        return undefined
    }
  }
}

const sized = (piece: Piece): readonly Piece[] => [varintBytes(Buffer.byteLength(piece) * 2), piece]
const listed = (bytes: Uint8Array | undefined) => (bytes === undefined ? undefined : [bytes])

function maskInteger(text: string, type: AvroType & { kind: 'int' | 'long' }, node: FieldNode): Uint8Array | undefined {
  const logical = type.logical === undefined ? undefined : String(type.attributes['logicalType'])
  const unit = logical === 'date' ? 'days' : (logical?.replace(/^.*timestamp-/, '') as TimeUnit | undefined)
  const isSmall = type.attributes['connect.type'] !== undefined
  const leafType = unit ?? connectTimeUnits.get(type.attributes['connect.name']) ?? 'number'
  const masked = node.leaf(text, leafType, isSmall ? smallInteger : undefined)
  return masked === undefined ? undefined : zigzagBytes(BigInt.asIntN(type.kind === 'int' ? 32 : 64, BigInt(masked)))
}

type BytesType = AvroType & { kind: 'bytes' | 'fixed' }

const isDecimal = (type: BytesType, bytes: Buffer): boolean =>
  /^(?:big-)?decimal$/.test(String(type.attributes['logicalType'])) && type.logical?.show(bytes) !== undefined

/** Masked as the text that JSON would have, so that both formats get the same pseudonym. */
function maskDecimal(bytes: Buffer, type: BytesType, node: FieldNode): Buffer | undefined {
  const masked = node.leaf(type.logical?.show(bytes) as string, 'number')
  if (masked === undefined) return undefined
  if (type.attributes['logicalType'] === 'big-decimal') return type.logical?.parse(masked) ?? type.logical?.parse(0)
  const digits = BigInt(masked.replace('.', '')) % 10n ** BigInt(type.attributes['precision'] as number)
  return type.kind === 'fixed' ? encodeDecimal(BigInt.asIntN(type.sizeBytes * 8, digits), type.sizeBytes) : encodeDecimal(digits)
}

function maskFixed(bytes: Buffer, type: AvroFixed, node: FieldNode): Buffer | undefined {
  if (isDecimal(type, bytes)) return maskDecimal(bytes, type, node)
  const masked = node.leaf(bytes.length === 16 ? dashedUuid(bytes) : bytes.toString('hex'), 'hex')
  return masked === undefined ? undefined : Buffer.from(masked.replaceAll('-', ''), 'hex')
}
