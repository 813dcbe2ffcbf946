// The array type of Kafka's protocol. Flexible versions of a message use compact counts (KIP-482), so the type has two levels:
// - A `Codec` describes a value in all versions of a message. Its `zero` is the default value.
// - A `Layout` reads and writes the value in one version. `Wire` has that version's number, and whether it is flexible.
import { WireFormatError } from '../../base/bytes/wire-format-error.ts'
import type { Reader } from '../../base/bytes/reader.ts'
import type { Writer } from '../../base/bytes/writer.ts'
import type { Codec, Elements, Layout, NullableCodec, Wire } from './wire.ts'

const emptyArray: readonly never[] = []

/** Elements after an int32 count (-1 for null), or after an unsigned varint of count plus one (0 for null). */
export function array<T>(element: Codec<T>): NullableCodec<readonly T[]> {
  return {
    zero: emptyArray,
    layout: wire => arrayLayout(element.layout(wire), wire, { isNullable: false }) as Layout<readonly T[]>,
    nullableLayout: wire => arrayLayout(element.layout(wire), wire, { isNullable: true }),
    equals: (value, fallback) =>
      value.length === fallback.length && value.every((item, index) => element.equals(item, fallback[index] as T)),
  }
}

function arrayLayout<T>(
  element: Layout<T>,
  wire: Wire,
  { isNullable }: { readonly isNullable: boolean },
): Layout<readonly T[] | null> {
  const header = describeElements(element, wire, isNullable)
  return {
    sizeBytesMin: wire.flexible ? 1 : 4,
    elements: header,
    read(reader) {
      const count = header.readCount(reader)
      if (count < 0) return null
      const items: T[] = []
      for (let i = 0; i < count; i++) items.push(element.read(reader))
      return items
    },
    write(writer, value) {
      header.writeCount(writer, value)
      if (value !== null) for (const item of value) element.write(writer, item)
    },
  }
}

/** Returns the element's layout with the functions for the count. They are exposed so that generated code can run its own loop. */
function describeElements(layout: Layout<unknown>, wire: Wire, isNullable: boolean): Elements {
  const readRawCount = wire.flexible ? readCompactCount : readClassicCount
  const writeRawCount = wire.flexible ? writeCompactCount : writeClassicCount
  const { sizeBytesMin } = layout
  return {
    layout,
    readCount(reader) {
      const count = readRawCount(reader)
      // Rejects a count that the remaining bytes cannot hold.
      if (count > 0) reader.checkCount(count, sizeBytesMin)
      return count < 0 && !isNullable ? reader.fail('null where it is not allowed') : count
    },
    writeCount(writer, value) {
      if (Array.isArray(value)) writeRawCount(writer, value.length)
      else if (value === null && isNullable) writeRawCount(writer, -1)
      else throw new WireFormatError(`${String(value)} is not an array`)
    },
  }
}

function readClassicCount(reader: Reader): number {
  const count = reader.int32()
  return count < -1 ? reader.fail(`count ${count}`) : count
}

function readCompactCount(reader: Reader): number {
  return reader.unsignedVarint() - 1
}

function writeClassicCount(writer: Writer, count: number): void {
  writer.int32(count)
}

function writeCompactCount(writer: Writer, count: number): void {
  writer.unsignedVarint(count + 1)
}
