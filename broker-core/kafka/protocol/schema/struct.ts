// Defines the structs of Kafka's protocol. `struct({ id: int32, name: field(string, { since: 2 }) })` returns a codec, which describes the
// struct in all versions. `codec.layout(wire)` returns a *layout*: the functions that read and write one version. `wire` has that version,
// and says whether it is flexible (KIP-482). The functions are generated code where possible (compiled-struct.ts), and otherwise
// *interpreted*: a loop over the fields.

import { compiledStruct } from './compiled-struct.ts'
import {
  checkMissingFields,
  selectVersionFields,
  type StructField,
  type StructFieldOptions,
  type VersionFields,
} from './struct-fields.ts'
import { readTaggedSection, type StructValue, unknownTags, writeTaggedSection } from './tagged-fields.ts'
import type { AnyCodec, Codec, Layout, NullableCodec, Wire } from './wire.ts'

/** A codec alone stands for a field in all versions. */
export type Fields = Readonly<Record<string, AnyCodec | StructField<unknown>>>

/** The type of a struct's values, inferred from its fields. */
type Shape<F extends Fields> = {
  readonly [K in keyof F]: F[K] extends Codec<infer T> ? T : F[K] extends StructField<infer T> ? T : never
}

/** Declares a field with options. Unless they give a default, it is `codec.zero`, the default value of the type. */
export function field<T>(codec: Codec<T>, options: StructFieldOptions<NoInfer<T>> = {}): StructField<T> {
  return { default: codec.zero, ...options, codec }
}

export interface StructCodec<T> extends NullableCodec<T> {
  /** The definitions of the fields, for tests that compare them with the specification. */
  readonly fields: Readonly<Record<string, StructField<unknown>>>
}

export function struct<F extends Fields>(declared: F): StructCodec<Shape<F>> {
  const fields: Record<string, StructField<unknown>> = {}
  for (const [name, given] of Object.entries(declared)) fields[name] = 'codec' in given ? given : field(given)
  // The struct's default value, with the default of every field.
  const zero: StructValue = Object.fromEntries(Object.entries(fields).map(([name, it]) => [name, it.default]))
  const layout = cacheLayouts(wire => structLayout(selectVersionFields(fields, wire), zero, wire))
  // This file handles struct values as untyped records. The cast gives callers the type that is inferred from the fields.
  return {
    fields,
    zero,
    layout,
    nullableLayout: (wire: Wire) => nullableStructLayout(layout(wire)),
    equals: createEquals(fields),
  } as unknown as StructCodec<Shape<F>>
}

/** Returns a function that compares two values of a struct, field by field. */
function createEquals(
  fields: Readonly<Record<string, StructField<unknown>>>,
): (value: StructValue, other: StructValue) => boolean {
  const names = Object.keys(fields)
  const codecs = Object.values(fields).map(it => it.codec)
  return (value, other) => {
    if (value === other) return true
    for (let i = 0; i < names.length; i++) {
      const name = names[i] as string
      if (!(codecs[i] as AnyCodec).equals(value[name], other[name])) return false
    }
    return true
  }
}

/** Returns a function that creates each layout only once. */
function cacheLayouts(createLayout: (wire: Wire) => Layout<StructValue>): (wire: Wire) => Layout<StructValue> {
  // Each array is indexed by version. Tests set `isInterpreted` to compare both kinds of layout, so each kind has its own cache.
  const createCache = () => ({ flexible: [] as Layout<StructValue>[], classic: [] as Layout<StructValue>[] })
  const compiled = createCache()
  const interpreted = createCache()
  return wire => {
    const cache = wire.isInterpreted === true ? interpreted : compiled
    const byVersion = wire.flexible ? cache.flexible : cache.classic
    return (byVersion[wire.version] ??= createLayout(wire))
  }
}

function structLayout(versionFields: VersionFields, zero: StructValue, wire: Wire): Layout<StructValue> {
  // A flexible struct ends with the number of its tagged fields, which takes at least one byte.
  const tagCountBytes = versionFields.flexible ? 1 : 0
  const sizeBytesMin = versionFields.plain.reduce((sum, it) => sum + it.layout.sizeBytesMin, tagCountBytes)
  // Compiling gives undefined if the runtime forbids generated code.
  const compiledAccessors = wire.isInterpreted === true ? undefined : compileAccessors(versionFields, zero)
  const { read, write } = compiledAccessors ?? createInterpretedAccessors(versionFields, zero)
  return {
    sizeBytesMin,
    read,
    write,
    // The request viewer uses `parts` to show the bytes of each field.
    parts: { plain: versionFields.plain, tagged: versionFields.flexible ? versionFields.tagged : undefined },
  }
}

/** Generates `read` and `write`. The generated code handles the plain (untagged) fields itself, and calls back for everything else. */
function compileAccessors(
  versionFields: VersionFields,
  zero: StructValue,
): Pick<Layout<StructValue>, 'read' | 'write'> | undefined {
  return compiledStruct<StructValue>({
    defaults: zero,
    untagged: versionFields.plain,
    absent: versionFields.missing.map(it => it.name),
    checkAbsentFields: value => checkMissingFields(versionFields, value),
    tagged: versionFields.flexible
      ? {
          names: versionFields.tagged.map(it => it.name),
          unknownKey: unknownTags,
          read: (from, count, value) => readTaggedSection(from, count, versionFields.tagged, value),
          write: (to, value) => writeTaggedSection(to, versionFields.tagged, value),
        }
      : undefined,
  })
}

function createInterpretedAccessors(
  versionFields: VersionFields,
  zero: StructValue,
): Pick<Layout<StructValue>, 'read' | 'write'> {
  return {
    read(from) {
      const value: StructValue = { ...zero }
      for (const { name, layout } of versionFields.plain) value[name] = layout.read(from)
      if (versionFields.flexible) readTaggedSection(from, from.unsignedVarint(), versionFields.tagged, value)
      return value
    },
    write(to, value) {
      checkMissingFields(versionFields, value)
      for (const { name, layout } of versionFields.plain) layout.write(to, value[name])
      if (versionFields.flexible) writeTaggedSection(to, versionFields.tagged, value)
    },
  }
}

/** A nullable struct starts with an int8, which is -1 for null and 1 if the fields follow (WIRE-06). */
function nullableStructLayout(layout: Layout<StructValue>): Layout<StructValue | null> {
  return {
    sizeBytesMin: 1,
    // The layout of what follows the marker, for code that inspects layouts.
    unlessNull: layout,
    read: from => (from.int8() < 0 ? null : layout.read(from)),
    write: (to, value) => {
      to.int8(value === null ? -1 : 1)
      if (value !== null) layout.write(to, value)
    },
  }
}

/** A nullable struct in a tagged field. There, its marker is not an int8 but an unsigned varint: 0 for null, and 1 otherwise. */
export function nullableTagged<T>(codec: StructCodec<T>): Codec<T | null> {
  return {
    zero: codec.zero,
    layout: wire => nullableTaggedLayout(codec.layout(wire)),
    equals: (value, other) => (value === null || other === null ? value === other : codec.equals(value, other)),
  }
}

function nullableTaggedLayout<T>(layout: Layout<T>): Layout<T | null> {
  return {
    sizeBytesMin: 1,
    read: from => (from.unsignedVarint() === 0 ? null : layout.read(from)),
    write: (to, value) => {
      to.unsignedVarint(value === null ? 0 : 1)
      if (value !== null) layout.write(to, value)
    },
  }
}

/** A decoded struct keeps the tagged fields that its schema does not know. Returns the bytes of the one with this tag. */
export const findUnknownTag = (value: object, tag: number): Uint8Array | undefined =>
  (value as StructValue)[unknownTags]?.find(it => it.tag === tag)?.bytes

/** Returns a copy of the value whose only unknown tagged field is the given one. */
export const withUnknownTag = <T extends object>(value: T, tag: number, bytes: Uint8Array): T => ({
  ...value,
  [unknownTags]: [{ tag, bytes }],
})
