import { WireFormatError } from '../../base/bytes/wire-format-error.ts'
import type { Reader } from '../../base/bytes/reader.ts'
import type { Writer } from '../../base/bytes/writer.ts'
import type { Codec, Elements, Layout, NullableCodec, Wire } from './wire.ts'

const nothing: readonly never[] = []

/** Elements after an int32 count (-1 for null), or after an unsigned varint of count plus one (0 for null). */
export function array<T>(element: Codec<T>): NullableCodec<readonly T[]> {
  return {
    zero: nothing,
    layout: wire => arrayLayout(element.layout(wire), wire, false) as Layout<readonly T[]>,
    nullableLayout: wire => arrayLayout(element.layout(wire), wire, true),
    equals: (value, fallback) =>
      value.length === fallback.length && value.every((item, index) => element.equals(item, fallback[index] as T)),
  }
}

function arrayLayout<T>(element: Layout<T>, wire: Wire, isNullable: boolean): Layout<readonly T[] | null> {
  const elements = elementsOf(element, wire, isNullable)
  return {
    sizeBytesMin: wire.flexible ? 1 : 4,
    elements,
    read(from) {
      const count = elements.readCount(from)
      if (count < 0) return null
      const items: T[] = []
      for (let i = 0; i < count; i++) items.push(element.read(from))
      return items
    },
    write(to, value) {
      elements.writeCount(to, value)
      if (value !== null) for (const item of value) element.write(to, item)
    },
  }
}

function elementsOf(layout: Layout<unknown>, wire: Wire, isNullable: boolean): Elements {
  const readCount = wire.flexible ? readCompactCount : readClassicCount
  const writeCount = wire.flexible ? writeCompactCount : writeClassicCount
  const { sizeBytesMin } = layout
  return {
    layout,
    readCount(from) {
      const count = readCount(from)
      if (count > 0) from.checkCount(count, sizeBytesMin)
      return count < 0 && !isNullable ? from.fail('null where it is not allowed') : count
    },
    writeCount(to, value) {
      if (Array.isArray(value)) writeCount(to, value.length)
      else if (value === null && isNullable) writeCount(to, -1)
      else throw new WireFormatError(`${String(value)} is not an array`)
    },
  }
}

function readClassicCount(from: Reader): number {
  const count = from.int32()
  return count < -1 ? from.fail(`count ${count}`) : count
}

function readCompactCount(from: Reader): number {
  return from.unsignedVarint() - 1
}

function writeClassicCount(to: Writer, count: number): void {
  to.int32(count)
}

function writeCompactCount(to: Writer, count: number): void {
  to.unsignedVarint(count + 1)
}
