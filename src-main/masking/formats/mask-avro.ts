// Masks Avro data in its binary form: private values are replaced with pseudonyms, and all other bytes are copied. For example, the string
// "Ada" (06 41 64 61) may become "Lena" (08 4c 65 6e 61).
// Each field of a topic, such as `value.customer.name`, has a `node` in a tree. The node decides what happens to the field's values:
// `node.visitValue` returns the pseudonym, or undefined to keep the value.
import { AvroCursor, type AvroReader, type AvroStep, type AvroVisitor } from '../../formats/decoders/avro/avro-cursor.ts'
import type { AvroField, AvroType } from '../../formats/decoders/avro/avro-type.ts'
import { visitAvro } from '../../formats/decoders/avro/avro.ts'
import { declaredNodesMax, type FieldNode } from '../survey/field-node.ts'
import { checkDepth, Unmaskable } from '../unmaskable.ts'
import { encodeAvroCount, maskAvroScalar, withAvroLength } from './mask-avro-scalar.ts'
import { Splices } from './splices.ts'

/** Replaces values in the Avro data that begins at `start`. Throws Unmaskable and DecodeError. */
export function maskAvro(type: AvroType, bytes: Buffer, start: number, node: FieldNode): Buffer {
  const masker = new AvroMasker(bytes, start, node)
  visitAvro(type, masker.cursor, masker)
  if (masker.cursor.at < bytes.length) throw new Unmaskable('has more bytes than its Avro schema describes')
  return masker.splices.result() ?? bytes
}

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
    const isMapEntry = typeof step === 'string'
    if (isMapEntry) this.#maskMapKey(parent, step, keyFrom)
    const node = findChildNode(parent, step)
    if (type.kind === 'record' || type.kind === 'union' || type.kind === 'array' || type.kind === 'map') {
      this.#node = node
      this.#depth += 1
      // This calls `value` for each value inside of this one.
      visitChildren(this.cursor)
      this.#depth -= 1
      this.#node = parent
    } else {
      const from = this.cursor.at
      const replacement = maskAvroScalar(this.cursor, type, node, this.#depth)
      if (replacement !== undefined) this.splices.put(from, this.cursor.at, ...replacement)
    }
    return ''
  }

  /**
   * Called after the header of each block of an array or map, with the number of its items. If the header has that count as a negative
   * number, it also has the block's size in bytes. Pseudonyms would invalidate the size, so the header is replaced by the count alone.
   */
  block(from: number, count: number): void {
    // In zigzag encoding, the lowest bit is the sign.
    const isNegative = ((this.cursor.bytes[from] as number) & 1) === 1
    if (isNegative) this.splices.put(from, this.cursor.at, encodeAvroCount(count))
  }

  /** The decoder has just read the key, so its bytes end at the cursor. */
  #maskMapKey(map: FieldNode, key: string, keyFrom: number): void {
    const maskedKey = map.mapKey().visitValue(key, 'text')
    if (maskedKey !== undefined) this.splices.put(keyFrom, this.cursor.at, ...withAvroLength(maskedKey))
  }
}

function findChildNode(parent: FieldNode, step: AvroStep): FieldNode {
  const isRootOrUnionBranch = step === undefined
  if (isRootOrUnionBranch) return parent
  const isArrayIndex = typeof step === 'number'
  if (isArrayIndex) return parent.element()
  const isMapKey = typeof step === 'string'
  return isMapKey ? parent.mapValue(step) : findFieldNode(step, parent)
}

/** Returns the node of a record's field. If a masking rule still uses a former name of the field, it returns the node of that alias. */
function findFieldNode({ name, aliases }: AvroField, record: FieldNode): FieldNode {
  if (aliases.length === 0 || record.isNamedByRule(name)) return record.member(name)
  return record.member(aliases.find(alias => record.isNamedByRule(alias)) ?? name)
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
