// The primitive types of Kafka's protocol. A `Codec` describes a type in all versions of a message, and has three members:
// - `layout(wire)` returns the functions that read and write the type in one version.
// - `zero` is the value of a field that is not on the wire.
// - `equals(value, fallback)` tells whether a value equals the field's default.
import { zeroUuid } from '../../base/bytes/uuid.ts'
import {
  bytesLayout,
  nullableBytesLayout,
  nullableShortString,
  nullableStringLayout,
  recordsLayout,
  stringLayout,
} from './length-prefixed.ts'
import type { Codec, Layout, NullableCodec, Records } from './wire.ts'

function isIdentical<T>(value: T, fallback: T): boolean {
  return value === fallback
}

/** Creates the codec of a type that is encoded in the same way in all versions. */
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

const float64Layout: Layout<number> = { sizeBytesMin: 8, read: from => from.float64(), write: (to, value) => to.float64(value) }
export const float64: Codec<number> = {
  zero: 0,
  layout: () => float64Layout,
  equals: Object.is,
}

/** 22 characters of unpadded URL-safe base64. */
export const uuid: Codec<string> = createMethodCodec(zeroUuid, 'uuid', 16)

export const string: NullableCodec<string> = {
  zero: '',
  layout: stringLayout,
  nullableLayout: nullableStringLayout,
  equals: isIdentical,
}

/** A string with an int16 length even in flexible versions (KIP-482), like the client id in a request header (WIRE-02). */
export const classicNullableString: Codec<string | null> = { zero: '', layout: () => nullableShortString, equals: isIdentical }

const noBytes = new Uint8Array(0)

/** Reading returns a view into the received frame. Copy it if it has to outlive the frame. */
export const bytes: NullableCodec<Uint8Array> = {
  zero: noBytes,
  layout: bytesLayout,
  nullableLayout: nullableBytesLayout,
  equals: sameBytes,
}

function sameBytes(value: Uint8Array, fallback: Uint8Array): boolean {
  return value === fallback || (value.length === fallback.length && value.every((byte, index) => byte === fallback[index]))
}

/** Record batches as opaque bytes. Null is rejected when reading, and is written as zero bytes. */
export const records: Codec<Records | null> = {
  zero: null,
  layout: wire => recordsLayout(wire, { isNullable: false }),
  equals: isIdentical,
}
export const nullableRecords: Codec<Records | null> = {
  zero: null,
  layout: wire => recordsLayout(wire, { isNullable: true }),
  equals: isIdentical,
}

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
