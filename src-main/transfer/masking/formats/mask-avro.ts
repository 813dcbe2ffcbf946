// Masks Avro data in its binary form: private values are replaced with pseudonyms, and all other bytes are copied. For example, the string
// "Ada" (06 41 64 61) may become "Lena" (08 4c 65 6e 61). A boolean or an enum is masked by resetting it to `false` or its first symbol.
// Each field of a topic, such as `value.customer.name`, has a `node` in a tree. The node decides what happens to the field's values:
// `node.visitValue` returns the pseudonym, or undefined to keep the value.
import { dashedUuid } from '../../../base/hex.ts'
import { AvroCursor, type AvroReader, type AvroStep, type AvroVisitor } from '../../../formats/decoders/avro/avro-cursor.ts'
import { encodeDecimal } from '../../../formats/decoders/avro/avro-decimal.ts'
import type { AvroField, AvroFixed, AvroType } from '../../../formats/decoders/avro/avro-type.ts'
import { visitAvro } from '../../../formats/decoders/avro/avro.ts'
import { connectTimeUnits, type TimeUnit } from '../pseudonyms/dates.ts'
import { smallInteger } from '../survey/connect-schemas.ts'
import { declaredNodesMax, type FieldNode } from '../survey/field-node.ts'
import { checkDepth, Unmaskable } from '../unmaskable.ts'
import { encodeVarint, encodeZigzag, maskFloat } from './binary-numbers.ts'
import { maskBytes, maskText } from './mask-json.ts'
import { Splices, type Piece } from './splices.ts'

/** Replaces values in the Avro data that begins at `start`. Throws Unmaskable and DecodeError. */
export function maskAvro(type: AvroType, bytes: Buffer, start: number, node: FieldNode): Buffer {
  const masker = new AvroMasker(bytes, start, node)
  visitAvro(type, masker.cursor, masker)
  if (masker.cursor.at < bytes.length) throw new Unmaskable('has more bytes than its Avro schema describes')
  return masker.splices.result() ?? bytes
}

/** Stands for all keys of a map in a field's path, as in `value.visits.*`. */
const anyMapKey = '*'

/** Adds the fields of a schema to the tree, including those that are null or empty in every record. */
export function declareAvro(type: AvroType, node: FieldNode, enclosingTypes: ReadonlySet<AvroType> = new Set()): void {
  // A type may contain itself. The recursion is followed only while a masking rule names a deeper field, such as `value.next.next.name`.
  const endsRecursion = enclosingTypes.has(type) && !node.hasMaskRuleInside
  if (endsRecursion || node.tree.nodeCount > declaredNodesMax) return
  switch (type.kind) {
    case 'record':
      for (const field of type.fields) declareAvro(field.type, findFieldNode(field, node), new Set(enclosingTypes).add(type))
      return
    case 'union':
      for (const branch of type.branches) declareAvro(branch, node, enclosingTypes)
      return
    case 'array':
      return declareAvro(type.items, node.element(), enclosingTypes)
    case 'map':
      return declareAvro(type.values, node.mapValue(anyMapKey), enclosingTypes)
    case 'null':
      return
    default:
      node.stats.isDeclared = true
  }
}

/** Returns the node of a record's field. If a masking rule still uses a former name of the field, it returns the node of that alias. */
function findFieldNode({ name, aliases }: AvroField, record: FieldNode): FieldNode {
  if (aliases.length === 0 || record.isNamedByRule(name)) return record.member(name)
  return record.member(aliases.find(alias => record.isNamedByRule(alias)) ?? name)
}

/** A zero byte is the encoding of both `false` and the first symbol of an enum. */
const falseOrFirstSymbol = Uint8Array.of(0)

class AvroMasker implements AvroVisitor {
  /** Reads the original bytes. `cursor.at` is its position in them. */
  readonly cursor: AvroCursor
  /** Builds the masked copy. `splices.put(from, to, …)` replaces a range of the original bytes. */
  readonly splices: Splices
  /** The node of the record, union, array or map that is being read. */
  #node: FieldNode
  #depth = 0

  constructor(bytes: Buffer, start: number, node: FieldNode) {
    this.cursor = new AvroCursor(bytes, start)
    this.splices = new Splices(bytes)
    this.#node = node
  }

  /**
   * Called by the decoder for each value. `step` is the value's position in its parent: a record's field, an array index or a map key.
   * For a map key, `keyFrom` is where its bytes begin. The decoder expects the value's JSON as the result, which masking does not need.
   */
  value(type: AvroType, visitChildren: AvroReader, step: AvroStep, keyFrom: number): string {
    checkDepth(this.#depth)
    const parent = this.#node
    const node = this.#enterChild(parent, step, keyFrom)
    if (type.kind === 'record' || type.kind === 'union' || type.kind === 'array' || type.kind === 'map') {
      this.#node = node
      this.#depth += 1
      visitChildren(this.cursor)
      this.#depth -= 1
      this.#node = parent
    } else {
      const from = this.cursor.at
      const replacement = this.#maskScalar(type, node, this.#depth)
      if (replacement !== undefined) this.splices.put(from, this.cursor.at, ...replacement)
    }
    return ''
  }

  /**
   * Called after the header of each block of an array or map. A negative count is followed by the block's size in bytes, which
   * pseudonyms would invalidate. Such a header is replaced by the positive count alone.
   */
  block(from: number, count: number): void {
    // In zigzag encoding, the lowest bit is the sign.
    const isNegative = ((this.cursor.bytes[from] as number) & 1) === 1
    if (isNegative) this.splices.put(from, this.cursor.at, encodeCount(count))
  }

  /** Returns the node of an array element, a record field or a map entry. The key of an entry is masked on the way. */
  #enterChild(parent: FieldNode, step: AvroStep, keyFrom: number): FieldNode {
    const isRootOrUnionBranch = step === undefined
    if (isRootOrUnionBranch) return parent
    const isArrayIndex = typeof step === 'number'
    if (isArrayIndex) return parent.element()
    const isRecordField = typeof step !== 'string'
    if (isRecordField) return findFieldNode(step, parent)
    const maskedKey = parent.mapKey().visitValue(step, 'text')
    if (maskedKey !== undefined) this.splices.put(keyFrom, this.cursor.at, ...withLengthPrefix(maskedKey))
    return parent.mapValue(step)
  }

  /**
   * Reads a scalar, and returns the bytes that replace it, or undefined to keep it. `cursor.skip` advances by a number of bytes, and
   * `cursor.sized` advances past content that has a length prefix. Both return the position at which the content starts.
   */
  #maskScalar(type: AvroType, node: FieldNode, depth: number): readonly Piece[] | undefined {
    const { cursor } = this
    const { bytes } = cursor
    switch (type.kind) {
      case 'boolean': {
        const isTrue = bytes[cursor.skip(1)] !== 0
        const isMasked = node.visitEnumOrBoolean(String(isTrue), 'false')
        return isMasked ? [falseOrFirstSymbol] : undefined
      }
      case 'enum': {
        const symbol = type.symbols[cursor.index(type.symbols.length, 'symbol')] as string
        const isMasked = node.visitEnumOrBoolean(symbol, type.symbols[0] as string)
        return isMasked ? [falseOrFirstSymbol] : undefined
      }
      case 'int':
      case 'long': {
        const number = cursor.long()
        return toPieces(maskInteger(String(number), type, node))
      }
      case 'float':
      case 'double': {
        const from = cursor.skip(type.kind === 'float' ? Float32Array.BYTES_PER_ELEMENT : Float64Array.BYTES_PER_ELEMENT)
        return toPieces(maskFloat(bytes.subarray(from, cursor.at), node))
      }
      case 'string': {
        const from = cursor.sized()
        const masked = maskText(bytes.toString('utf8', from, cursor.at), node, depth)
        return masked === undefined ? undefined : withLengthPrefix(masked)
      }
      case 'bytes': {
        const from = cursor.sized()
        const content = bytes.subarray(from, cursor.at)
        const masked = isDecimal(type, content) ? maskDecimal(content, type, node) : maskBytes(content, node, depth)
        return masked === undefined ? undefined : withLengthPrefix(masked)
      }
      case 'fixed': {
        const from = cursor.skip(type.sizeBytes)
        return toPieces(maskFixed(bytes.subarray(from, cursor.at), type, node))
      }
      default:
        return undefined
    }
  }
}

/** Avro writes counts and lengths in zigzag encoding, which doubles a positive number. */
const encodeCount = (count: number): Uint8Array => encodeVarint(count * 2)
const withLengthPrefix = (piece: Piece): readonly Piece[] => [encodeCount(Buffer.byteLength(piece)), piece]
const toPieces = (bytes: Uint8Array | undefined): readonly Piece[] | undefined => (bytes === undefined ? undefined : [bytes])

type IntegerType = AvroType & { kind: 'int' | 'long' }

/** Returns the unit of a date or time, from its logical type in Avro or in Kafka Connect. */
function findTimeUnit({ logical, attributes }: IntegerType): TimeUnit | undefined {
  if (logical === undefined) return connectTimeUnits.get(attributes['connect.name'])
  const logicalType = String(attributes['logicalType'])
  // The name of a timestamp type ends with its unit, as in `timestamp-millis` and `local-timestamp-micros`.
  return logicalType === 'date' ? 'days' : (logicalType.replace(/^.*timestamp-/, '') as TimeUnit)
}

function maskInteger(text: string, type: IntegerType, node: FieldNode): Uint8Array | undefined {
  // Avro has no int8 or int16, so Kafka Connect marks them with `connect.type`.
  const isSmallInteger = type.attributes['connect.type'] !== undefined
  // A pseudonym may have more digits than the original, which could overflow such a type. The constraint prevents that.
  const constraint = isSmallInteger ? smallInteger : undefined
  const masked = node.visitValue(text, findTimeUnit(type) ?? 'number', constraint)
  if (masked === undefined) return undefined
  const bits = type.kind === 'int' ? 32 : 64
  return encodeZigzag(BigInt.asIntN(bits, BigInt(masked)))
}

type BytesType = AvroType & { kind: 'bytes' | 'fixed' }

/** Whether the type is a decimal, and the bytes are a valid one, which can be shown as text. */
const isDecimal = (type: BytesType, bytes: Buffer): boolean =>
  /^(?:big-)?decimal$/.test(String(type.attributes['logicalType'])) && type.logical?.show(bytes) !== undefined

/** Masks a decimal as text, such as `12.50`, so that it gets the same pseudonym as it would in JSON. */
function maskDecimal(bytes: Buffer, type: BytesType, node: FieldNode): Buffer | undefined {
  const masked = node.visitValue(type.logical?.show(bytes) as string, 'number')
  if (masked === undefined) return undefined
  // A `big-decimal` includes its scale, so `parse` can encode the text as it is. If that fails, the value is replaced with 0.
  if (type.attributes['logicalType'] === 'big-decimal') return type.logical?.parse(masked) ?? type.logical?.parse(0)
  const precision = BigInt(type.attributes['precision'] as number)
  // A `decimal` is stored without its point, so 12.50 is 1250. Leading digits beyond the schema's precision are dropped.
  const unscaled = BigInt(masked.replace('.', '')) % 10n ** precision
  if (type.kind !== 'fixed') return encodeDecimal(unscaled)
  return encodeDecimal(BigInt.asIntN(type.sizeBytes * 8, unscaled), type.sizeBytes)
}

const uuidBytes = 16

function maskFixed(bytes: Buffer, type: AvroFixed, node: FieldNode): Buffer | undefined {
  if (isDecimal(type, bytes)) return maskDecimal(bytes, type, node)
  const masked = node.visitValue(bytes.length === uuidBytes ? dashedUuid(bytes) : bytes.toString('hex'), 'hex')
  return masked === undefined ? undefined : Buffer.from(masked.replaceAll('-', ''), 'hex')
}
