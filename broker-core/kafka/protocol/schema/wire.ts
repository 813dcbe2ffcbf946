// The types behind the protocol's message definitions. A `Codec` describes a value in all versions of its message. For one version (a
// `Wire`), it returns a `Layout`, which reads and writes the value. For speed, the layout of a struct is compiled into generated code.
import type { Reader } from '../../base/bytes/reader.ts'
import type { Writer } from '../../base/bytes/writer.ts'

/** The wire format of a message: its version, and whether that is flexible, with compact lengths and tagged fields (KIP-482). */
export interface Wire {
  readonly version: number
  readonly flexible: boolean
  /** If true, structs are interpreted instead of compiled. Tests check that both give the same results. */
  readonly isInterpreted?: boolean
}

/** How one version of a value is read and written. It is created once per version, so that no version checks are needed later. */
export interface Layout<T> {
  /** The fewest bytes that a value can take. It is used to reject an array length that the remaining bytes cannot hold. */
  readonly sizeBytesMin: number
  read(from: Reader): T
  write(to: Writer, value: T): void
  /** Set for a primitive: the name of its method in `Reader` and `Writer`, such as `int32`. Compiled code calls that method directly. */
  readonly method?: keyof Reader & keyof Writer
  /** Set for an array. Compiled code uses it to loop over the elements itself. */
  readonly elements?: Elements
  /** Set for a struct: its fields. The request viewer uses them to show the bytes of each field. */
  readonly parts?: StructParts
  /** Set for a nullable struct, which begins with an int8 null marker. This is the layout of the struct after that marker. */
  readonly unlessNull?: Layout<unknown>
}

export interface StructParts {
  /** The untagged fields, in wire order. */
  readonly plain: readonly { readonly name: string; readonly layout: Layout<unknown> }[]
  /** Undefined in versions without tagged fields. */
  readonly tagged: readonly { readonly name: string; readonly tag: number; readonly layout: Layout<unknown> }[] | undefined
}

export interface Elements {
  readonly layout: Layout<unknown>
  /** Reads the array's length, or -1 for null. Throws if the remaining bytes cannot hold that many elements. */
  readCount(from: Reader): number
  /** Writes the array's length. Throws if the value is not an array, or is null where that is not allowed. */
  writeCount(to: Writer, value: readonly unknown[] | null): void
}

/** A value in all versions of its message. */
export interface Codec<T> {
  /** The default value, which a reader gets if the field is not on the wire. It is shared, so it must never be modified. */
  readonly zero: T
  layout(wire: Wire): Layout<T>
  /** Whether a value equals its default, `fallback`. If so, a tagged field is omitted, and a version that lacks the field can be used. */
  equals(value: T, fallback: T): boolean
}

/** A codec whose encoding can also represent null. */
export interface NullableCodec<T> extends Codec<T> {
  nullableLayout(wire: Wire): Layout<T | null>
}

/** The bytes of record batches. Decoding gives one chunk, a view of the received frame. Encoding sends the chunks without copying. */
export interface Records {
  readonly chunks: readonly Uint8Array[]
  readonly sizeBytes: number
}

// oxlint-disable-next-line typescript/no-explicit-any -- a codec both takes and gives its type: no other type stands for "some codec"
export type AnyCodec = Codec<any>

export type TypeOf<C> = C extends Codec<infer T> ? T : never
