// The primitive types of Kafka's protocol. A `Codec` describes a type in all versions of a message, and its `layout` returns the functions
// that read and write it in one version (`Wire`). Flexible versions (KIP-482) use compact lengths, which are varints.
// `zero` is the value of a field that is not on the wire, and `equals` tells whether a value is the field's default.
import type { Reader } from '../../base/bytes/reader.ts'
import { zeroUuid } from '../../base/bytes/uuid.ts'
import type { Writer } from '../../base/bytes/writer.ts'
import type { Codec, Layout, NullableCodec, Records, Wire } from './wire.ts'

function isIdentical<T>(value: T, fallback: T): boolean {
  return value === fallback
}

function createUnversionedCodec<T>(zero: T, layout: Layout<T>): Codec<T> {
  return { zero, layout: () => layout, equals: isIdentical }
}

type Method = 'bool' | 'int8' | 'int16' | 'uint16' | 'int32' | 'int64' | 'int64Exact' | 'uuid'

/** Creates the codec of a type that `Reader` and `Writer` each handle with a method of the given name. */
function createMethodCodec<T>(zero: T, method: Method, sizeBytesMin: number): Codec<T> {
  return createUnversionedCodec(zero, {
    sizeBytesMin,
    method,
    read: from => from[method]() as T,
    write: (to, value) => to[method](value as never),
  })
}

export const bool: Codec<boolean> = createMethodCodec(false, 'bool', 1)

export const int8: Codec<number> = createMethodCodec(0, 'int8', 1)

export const int16: Codec<number> = createMethodCodec(0, 'int16', 2)

export const uint16: Codec<number> = createMethodCodec(0, 'uint16', 2)

export const int32: Codec<number> = createMethodCodec(0, 'int32', 4)

/** Read as a number, which is exact below 2^53. Larger values are rejected. */
export const int64: Codec<number> = createMethodCodec(0, 'int64', 8)

/** All 64 bits as a bigint, for hashes and similar values. */
export const int64Exact: Codec<bigint> = createMethodCodec(0n, 'int64Exact', 8)

const LONG_MAX = 0x7fff_ffff_ffff_ffffn

/** An int64 whose largest value says "no limit" and reads as Infinity. */
export const int64OrInfinity: Codec<number> = createUnversionedCodec(0, {
  sizeBytesMin: 8,
  read: from => {
    // Checking the first byte avoids creating a bigint for ordinary values. `int64ExactAhead` reads without advancing.
    if (from.remaining() >= 8 && from.bytes[from.position] === 0x7f && from.int64ExactAhead() === LONG_MAX) {
      from.advance(8)
      return Number.POSITIVE_INFINITY
    }
    return from.int64()
  },
  write: (to, value) => (value === Number.POSITIVE_INFINITY ? to.int64Exact(LONG_MAX) : to.int64(value)),
})

export const float64: Codec<number> = {
  zero: 0,
  layout: () => float64Layout,
  equals: Object.is,
}
const float64Layout: Layout<number> = { sizeBytesMin: 8, read: from => from.float64(), write: (to, value) => to.float64(value) }

/** 22 characters of unpadded URL-safe base64. */
export const uuid: Codec<string> = createMethodCodec(zeroUuid, 'uuid', 16)

/** -1 means null. Smaller lengths are rejected. */
function readInt16Length(from: Reader): number {
  const length = from.int16()
  return length < -1 ? from.fail(`length ${length}`) : length
}

function readInt32Length(from: Reader): number {
  const length = from.int32()
  return length < -1 ? from.fail(`length ${length}`) : length
}

/** The wire has the length plus one, and 0 for null. So this also returns -1 for null. */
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
const nullableShortString: Layout<string | null> = {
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

export const string: NullableCodec<string> = {
  zero: '',
  layout: wire => (wire.flexible ? compactString : shortString),
  nullableLayout: wire => (wire.flexible ? nullableCompactString : nullableShortString),
  equals: isIdentical,
}

/** A string that is not compact even in flexible versions, as the client id in a request header is (WIRE-02). */
export const classicNullableString: Codec<string | null> = { zero: '', layout: () => nullableShortString, equals: isIdentical }

/** A prefix with the number of bytes that follow, or that marks null. */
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

function bytesLayout(prefix: LengthPrefix): Layout<Uint8Array> {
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

function nullableBytesLayout(prefix: LengthPrefix): Layout<Uint8Array | null> {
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

const noBytes = new Uint8Array(0)

/** Reading returns a view into the received frame. Copy it if it has to outlive the frame. */
export const bytes: NullableCodec<Uint8Array> = {
  zero: noBytes,
  layout: wire => bytesLayout(choosePrefix(wire)),
  nullableLayout: wire => nullableBytesLayout(choosePrefix(wire)),
  equals: sameBytes,
}

function sameBytes(value: Uint8Array, fallback: Uint8Array): boolean {
  return value === fallback || (value.length === fallback.length && value.every((byte, index) => byte === fallback[index]))
}

function recordsLayout(prefix: LengthPrefix, nullable: boolean): Layout<Records | null> {
  return {
    sizeBytesMin: prefix.sizeBytes,
    read: from => {
      const length = prefix.read(from)
      if (length >= 0) return { chunks: [from.view(length)], sizeBytes: length }
      return nullable ? null : failOnNull(from)
    },
    write: (to, value) => {
      if (value === null && !nullable) prefix.write(to, 0)
      else prefix.write(to, value === null ? -1 : value.sizeBytes)
      if (value !== null) for (const chunk of value.chunks) to.records(chunk)
    },
  }
}

function recordsCodec(isNullable: (version: number) => boolean): Codec<Records | null> {
  return { zero: null, layout: wire => recordsLayout(choosePrefix(wire), isNullable(wire.version)), equals: isIdentical }
}

/** Record batches as opaque bytes. Null is rejected when reading, and is written as zero bytes. */
export const records: Codec<Records | null> = recordsCodec(() => false)
export const nullableRecords: Codec<Records | null> = recordsCodec(() => true)

/** Adds null to a codec from version `since` on; earlier versions reject null. The zero value stays that of `codec`. */
export function nullable<T>(codec: NullableCodec<T>, range: { since?: number } = {}): Codec<T | null> {
  const since = range.since ?? 0
  return {
    zero: codec.zero,
    layout: wire => (wire.version >= since ? codec.nullableLayout(wire) : widenToNullable(codec.layout(wire))),
    equals: (value, fallback) => (value === null || fallback === null ? value === fallback : codec.equals(value, fallback)),
  }
}

function widenToNullable<T>(layout: Layout<T>): Layout<T | null> {
  // Only the type changes. The layout still rejects null at runtime, as it does any other value of a wrong type.
  return layout
}

export const nullableString: Codec<string | null> = nullable(string)
export const nullableBytes: Codec<Uint8Array | null> = nullable(bytes)
