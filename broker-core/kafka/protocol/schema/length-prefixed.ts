// Reads and writes the protocol types that start with their length: strings, bytes and records. A `Layout` does that for one version.
// In classic versions, the length is an int16 for strings and an int32 for the others, and -1 means null.
// In flexible versions (KIP-482), it is "compact": an unsigned varint with the length plus one, so that 0 means null.
import type { Reader } from '../../base/bytes/reader.ts'
import type { Writer } from '../../base/bytes/writer.ts'
import type { Layout, Records, Wire } from './wire.ts'

function readInt16Length(from: Reader): number {
  const length = from.int16()
  return length < -1 ? from.fail(`length ${length}`) : length
}

function readInt32Length(from: Reader): number {
  const length = from.int32()
  return length < -1 ? from.fail(`length ${length}`) : length
}

/** Returns -1 for null, like the classic lengths. */
function readCompactLength(from: Reader): number {
  return from.unsignedVarint() - 1
}

function failOnNull(from: Reader): never {
  return from.fail('null where it is not allowed')
}

const shortString: Layout<string> = {
  sizeBytesMin: 2,
  read: from => {
    const length = readInt16Length(from)
    return length < 0 ? failOnNull(from) : from.text(length)
  },
  write: (to, value) => to.shortString(value),
}
const compactString: Layout<string> = {
  sizeBytesMin: 1,
  read: from => {
    const length = readCompactLength(from)
    return length < 0 ? failOnNull(from) : from.text(length)
  },
  write: (to, value) => to.compactString(value),
}
export const nullableShortString: Layout<string | null> = {
  sizeBytesMin: 2,
  read: from => {
    const length = readInt16Length(from)
    return length < 0 ? null : from.text(length)
  },
  write: (to, value) => (value === null ? to.int16(-1) : to.shortString(value)),
}
const nullableCompactString: Layout<string | null> = {
  sizeBytesMin: 1,
  read: from => {
    const length = readCompactLength(from)
    return length < 0 ? null : from.text(length)
  },
  write: (to, value) => (value === null ? to.unsignedVarint(0) : to.compactString(value)),
}

export const stringLayout = (wire: Wire): Layout<string> => (wire.flexible ? compactString : shortString)
export const nullableStringLayout = (wire: Wire): Layout<string | null> =>
  wire.flexible ? nullableCompactString : nullableShortString

/** The length field of bytes and records. `sizeBytes` is its smallest size. */
interface LengthPrefix {
  readonly sizeBytes: number
  readonly read: (from: Reader) => number
  readonly write: (to: Writer, length: number) => void
}
const classicPrefix: LengthPrefix = { sizeBytes: 4, read: readInt32Length, write: (to, length) => to.int32(length) }
const compactPrefix: LengthPrefix = {
  sizeBytes: 1,
  read: readCompactLength,
  write: (to, length) => to.unsignedVarint(length + 1),
}
const choosePrefix = (wire: Wire): LengthPrefix => (wire.flexible ? compactPrefix : classicPrefix)

/** Reading returns a view into the received frame, and not a copy. */
export function bytesLayout(wire: Wire): Layout<Uint8Array> {
  const prefix = choosePrefix(wire)
  return {
    sizeBytesMin: prefix.sizeBytes,
    read: from => {
      const length = prefix.read(from)
      return length < 0 ? failOnNull(from) : from.view(length)
    },
    write: (to, value) => {
      prefix.write(to, value.length)
      to.raw(value)
    },
  }
}

export function nullableBytesLayout(wire: Wire): Layout<Uint8Array | null> {
  const prefix = choosePrefix(wire)
  return {
    sizeBytesMin: prefix.sizeBytes,
    read: from => {
      const length = prefix.read(from)
      return length < 0 ? null : from.view(length)
    },
    write: (to, value) => {
      prefix.write(to, value === null ? -1 : value.length)
      if (value !== null) to.raw(value)
    },
  }
}

/** Record batches, as a list of chunks. If they are not nullable, reading rejects null, and writing turns it into zero bytes. */
export function recordsLayout(wire: Wire, { isNullable }: { readonly isNullable: boolean }): Layout<Records | null> {
  const prefix = choosePrefix(wire)
  return {
    sizeBytesMin: prefix.sizeBytes,
    read: from => {
      const length = prefix.read(from)
      if (length >= 0) return { chunks: [from.view(length)], sizeBytes: length }
      return isNullable ? null : failOnNull(from)
    },
    write: (to, value) => {
      if (value === null) return prefix.write(to, isNullable ? -1 : 0)
      prefix.write(to, value.sizeBytes)
      for (const chunk of value.chunks) to.records(chunk)
    },
  }
}
