// Creates the readers for Avro types that contain no other values. A reader consumes one value from the cursor, and returns its JSON.
// A logical type changes how the value is shown: `logical.show` turns the int 0 of a `date` into "1970-01-01". If `show` returns undefined,
// the underlying number or bytes are shown.
import type { AvroCursor, AvroReader } from './avro-cursor.ts'
import type { AvroArray, AvroEnum, AvroMap, AvroRecord, AvroType, AvroUnion } from './avro-type.ts'
import { shortestFloat32, numberText } from '../value-text.ts'

type ScalarType = Exclude<AvroType, AvroRecord | AvroUnion | AvroArray | AvroMap | AvroEnum>

/** `cursor.skip(n)` skips n bytes, and `cursor.sized()` skips length-prefixed bytes. Both return where the skipped bytes begin. */
export function createAvroScalarReader(type: ScalarType): AvroReader {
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

/** An enum value is encoded as the index of its symbol. */
export function createAvroEnumReader({ symbols }: AvroEnum): AvroReader {
  const texts = symbols.map(symbol => JSON.stringify(symbol))
  return cursor => {
    const text = texts[cursor.index(texts.length, 'symbol')] as string
    // One byte can stand for a long symbol, so the symbol counts against the cursor's limit on the decoded text.
    cursor.text.claim(text.length)
    return text
  }
}
