// Decodes Avro's binary encoding to JSON text. Each type of a schema gets a reader: a function that reads one value from a cursor and
// returns its JSON. If the cursor has a visitor, each nested value is read through the visitor, which can observe or replace it.
// `cursor.text.claim(n)` counts n characters against a limit, and throws if a few bytes would decode to an enormous text.
import { withNameAt, type SpanTree, SpanRecorder } from '../spans/span-tree.ts'
import { AvroCursor, type AvroReader, type AvroVisitor } from './avro-cursor.ts'
import {
  type AvroArray,
  type AvroEnum,
  type AvroField,
  type AvroMap,
  type AvroRecord,
  type AvroType,
  type AvroUnion,
  branchName,
} from './avro-type.ts'
import { createBranchNaming } from './avro-union.ts'
import { DecodeError, prependStep, describeDecodeError, SchemaMismatch } from '../decoder.ts'
import { shortestFloat32, numberText } from '../value-text.ts'

/** A step is the field, array index or map key that leads to a value from its parent. The root and a union's branch have none. */
const noStep = undefined

/** Returns compact JSON. `convert` may replace the JSON of each value, innermost first. Throws DecodeError. */
export function readAvro(type: AvroType, bytes: Uint8Array, convert?: (type: AvroType, text: string) => string): string {
  const cursor = new AvroCursor(bytes)
  if (convert !== undefined)
    cursor.visitor = {
      value(valueType, read) {
        const text = read(cursor)
        const converted = convert(valueType, text)
        cursor.text.claim(Math.max(0, converted.length - text.length))
        return converted
      },
    }
  try {
    const read = avroReader(type)
    const text = cursor.visitor?.value(type, read, noStep, 0) ?? read(cursor)
    const unreadBytes = bytes.length - cursor.at
    if (unreadBytes > 0) throw new DecodeError(unreadBytes === 1 ? 'one byte is left over' : `${unreadBytes} bytes are left over`)
    return text
  } catch (error) {
    throw new SchemaMismatch('Avro', describeDecodeError(error as Error), Math.max(0, bytes.length - cursor.at))
  }
}

/** Passes the next value, and then each value inside of it, to the visitor. Throws DecodeError. */
export function visitAvro(type: AvroType, cursor: AvroCursor, visitor: AvroVisitor): void {
  cursor.visitor = visitor
  visitor.value(type, avroReader(type), noStep, cursor.at)
}

const readers = new WeakMap<AvroType, AvroReader>()

/** Readers are cached per type, because a topic has many values of the same type. */
export function avroReader(type: AvroType): AvroReader {
  const known = readers.get(type)
  if (known !== undefined) return known
  const reader = newReader(type)
  readers.set(type, reader)
  return reader
}

function newReader(type: AvroType): AvroReader {
  switch (type.kind) {
    case 'record':
      return recordReader(type)
    case 'union':
      return unionReader(type)
    case 'array':
      return arrayReader(type)
    case 'map':
      return mapReader(type)
    case 'enum':
      return enumReader(type)
    default:
      return scalarReader(type)
  }
}

type ScalarType = Exclude<AvroType, AvroRecord | AvroUnion | AvroArray | AvroMap | AvroEnum>

/** `cursor.skip` returns the position of the skipped bytes. `logical.show` formats a value of a logical type, such as a date. */
function scalarReader(type: ScalarType): AvroReader {
  switch (type.kind) {
    case 'null':
      return () => 'null'
    case 'boolean':
      return cursor => (cursor.bytes[cursor.skip(1)] === 0 ? 'false' : 'true')
    case 'string':
      return cursor => cursor.quoted()
    case 'float':
      return cursor => numberText(shortestFloat32(cursor.bytes.readFloatLE(cursor.skip(4))))
    case 'double':
      return cursor => numberText(cursor.bytes.readDoubleLE(cursor.skip(8)))
    case 'int':
    case 'long': {
      const { logical } = type
      if (logical === undefined) return cursor => String(cursor.long())
      return cursor => {
        const value = cursor.long()
        return logical.show(value) ?? String(value)
      }
    }
    case 'bytes':
    case 'fixed': {
      const { logical } = type
      const skipValue = type.kind === 'bytes' ? (it: AvroCursor) => it.sized() : (it: AvroCursor) => it.skip(type.sizeBytes)
      return cursor => {
        const from = skipValue(cursor)
        return logical?.show(cursor.bytes.subarray(from, cursor.at)) ?? `"0x${cursor.bytes.toString('hex', from, cursor.at)}"`
      }
    }
  }
}

function enumReader({ symbols }: AvroEnum): AvroReader {
  const texts = symbols.map(symbol => JSON.stringify(symbol))
  return cursor => {
    const text = texts[cursor.index(texts.length, 'symbol')] as string
    cursor.text.claim(text.length)
    return text
  }
}

function recordReader(type: AvroRecord): AvroReader {
  const { fields } = type
  const prefixes = fields.map(({ name }, index) => `${index === 0 ? '{' : ','}${JSON.stringify(name)}:`)
  const fixedChars = prefixes.reduce((sum, prefix) => sum + prefix.length, 2)
  // The cursor remembers the key of an object that has only one, because it could be mistaken for a union value (see `unionReader`).
  const onlyKey = fields.length === 1 ? fields[0]?.name : undefined
  const childReaders: AvroReader[] = []
  const reader: AvroReader = cursor => {
    cursor.enter()
    cursor.text.claim(fixedChars)
    let text = ''
    let index = 0
    try {
      for (; index < childReaders.length; index += 1) {
        const read = childReaders[index] as AvroReader
        const field = fields[index] as AvroField
        text += (prefixes[index] as string) + (cursor.visitor?.value(field.type, read, field, cursor.at) ?? read(cursor))
      }
    } catch (error) {
      const { name, type: expected } = fields[index] as AvroField
      throw prependStep(error, name, branchName(expected))
    }
    cursor.leave()
    cursor.onlyKey = onlyKey
    return text === '' ? '{}' : `${text}}`
  }
  // Cached before the readers of its fields are created, because a record may be recursive.
  readers.set(type, reader)
  childReaders.push(...fields.map(field => avroReader(field.type)))
  return reader
}

/** Avro writes arrays and maps in blocks. `cursor.block()` returns the number of elements in the next block, or 0 at the end. */
function arrayReader({ items }: AvroArray): AvroReader {
  const read = avroReader(items)
  return cursor => {
    cursor.enter()
    let text = ''
    let index = 0
    for (let count = cursor.block(); count > 0; count = cursor.block())
      try {
        for (; count > 0; count -= 1, index += 1)
          text += (index === 0 ? '' : ',') + (cursor.visitor?.value(items, read, index, cursor.at) ?? read(cursor))
      } catch (error) {
        throw prependStep(error, index, branchName(items))
      }
    cursor.leave()
    return `[${text}]`
  }
}

function mapReader({ values }: AvroMap): AvroReader {
  const read = avroReader(values)
  return cursor => {
    cursor.enter()
    let text = ''
    let key = ''
    let size = 0
    for (let count = cursor.block(); count > 0; count = cursor.block())
      for (; count > 0; count -= 1) {
        const from = cursor.at
        key = cursor.string()
        try {
          text += `${size === 0 ? '' : ','}${JSON.stringify(key)}:${cursor.visitor?.value(values, read, key, from) ?? read(cursor)}`
        } catch (error) {
          throw prependStep(error, key, branchName(values))
        }
        size += 1
      }
    cursor.leave()
    cursor.onlyKey = size === 1 ? key : undefined
    return `{${text}}`
  }
}

/** A value is wrapped in the name of its branch, as in `{"long": 5}`, only if the bare value would be ambiguous. */
function unionReader(type: AvroUnion): AvroReader {
  const { branches } = type
  const naming = createBranchNaming(type)
  const prefixes = branches.map(branch => `{${JSON.stringify(branchName(branch))}:`)
  const childReaders = branches.map(avroReader)
  return cursor => {
    const index = cursor.index(branches.length, 'branch')
    const branch = branches[index] as AvroType
    const read = childReaders[index] as AvroReader
    const text = cursor.visitor?.value(branch, read, noStep, cursor.at) ?? read(cursor)
    // A visitor that only rewrites bytes returns no text.
    if (text === '' || !naming.isNamed(index, text, cursor.onlyKey)) return text
    cursor.visitor?.namedBranch?.(branchName(branch))
    const prefix = prefixes[index] as string
    cursor.text.claim(prefix.length + 1)
    return `${prefix}${text}}`
  }
}

/**
 * Returns the span (the byte range) of the next value, with those of its nested values as a tree, and moves the cursor past it. Avro data
 * has no field names, so a field's span is that of its value.
 */
export function nextAvroSpan(root: AvroType, cursor: AvroCursor): SpanTree {
  const spans = new SpanRecorder()
  let isBranchNamed = false
  visitAvro(root, cursor, {
    value(type, read, step, from) {
      spans.begin(cursor.at)
      const text = read(cursor)
      // `spans.last` is the span that ended last. For a union, that is the span of its branch.
      const branch = spans.last
      spans.end(cursor.at)
      // A bare union value is shown as its branch, so it takes the branch's span, extended back to include the branch index.
      if (type.kind === 'union' && !isBranchNamed) spans.last = withNameAt(spans.last.from, branch)
      isBranchNamed = false
      // Attaches the span to its parent, as an array element or as an object member.
      if (typeof step === 'number') spans.element()
      else if (step !== undefined) spans.member(typeof step === 'string' ? step : step.name, from)
      return text
    },
    namedBranch(name) {
      isBranchNamed = true
      spans.member(name)
    },
  })
  return spans.last
}

export const locateAvroFields = (type: AvroType, bytes: Uint8Array, from = 0): SpanTree =>
  nextAvroSpan(type, new AvroCursor(bytes, from))
