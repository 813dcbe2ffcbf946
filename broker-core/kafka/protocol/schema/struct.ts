// Defines the structs of Kafka's protocol. `struct({ id: int32, name: field(string, { since: 2 }) })` returns a codec, which describes the
// struct in all versions. `codec.layout(wire)` returns a *layout*: the functions that read and write one version. `wire` has that version,
// and says whether it is flexible (KIP-482). The functions are generated code where possible (compiled-struct.ts), and otherwise
// *interpreted*: a loop over the fields.

import type { Reader } from '../../base/bytes/reader.ts'
import { FieldNotInVersion, WireFormatError } from '../../base/bytes/wire-format-error.ts'
import { Writer } from '../../base/bytes/writer.ts'
import { compiledStruct } from './compiled-struct.ts'
import type { AnyCodec, Codec, Layout, NullableCodec, Wire } from './wire.ts'

/** In which versions and in which form a field is on the wire. */
interface FieldOptions<T> {
  /** First version with the field. */
  readonly since?: number
  /** Last version with the field. */
  readonly until?: number
  /** The value that is decoded when the field is not on the wire. A tagged field with this value is not written. */
  readonly default?: T
  /** Makes this a tagged field with this tag. */
  readonly tag?: number
  /** First version in which the field is tagged. In earlier versions it is an ordinary field. */
  readonly tagSince?: number
  /** If true, writing a version without this field drops its value silently. Otherwise that throws, unless the value is the default. */
  readonly ignorable?: boolean
}

interface Field<T> extends FieldOptions<T> {
  readonly codec: Codec<T>
  readonly default: T
}

/** A codec alone stands for a field in all versions. */
export type Fields = Readonly<Record<string, AnyCodec | Field<unknown>>>

/** The type of a struct's values, inferred from its fields. */
type Shape<F extends Fields> = {
  readonly [K in keyof F]: F[K] extends Codec<infer T> ? T : F[K] extends Field<infer T> ? T : never
}

/** Declares a field with options. Unless they give a default, it is `codec.zero`, the default value of the type. */
export function field<T>(codec: Codec<T>, options: FieldOptions<NoInfer<T>> = {}): Field<T> {
  return { default: codec.zero, ...options, codec }
}

/** Tagged fields that the schema does not know (WIRE-04), kept so that forwarding a message loses nothing. */
const unknownTags: unique symbol = Symbol('unknown tagged fields')

interface UnknownTag {
  readonly tag: number
  readonly bytes: Uint8Array
}

/** The value of a struct inside codecs, where its type is unknown. */
type Value = Record<string, unknown> & { [unknownTags]?: readonly UnknownTag[] }

export const findUnknownTag = (value: object, tag: number): Uint8Array | undefined =>
  (value as Value)[unknownTags]?.find(it => it.tag === tag)?.bytes

/** Returns a copy of the value that has this as its only unknown tagged field. */
export const withUnknownTag = <T extends object>(value: T, tag: number, bytes: Uint8Array): T => ({
  ...value,
  [unknownTags]: [{ tag, bytes }],
})

export interface StructCodec<T> extends NullableCodec<T> {
  /** The definitions of the fields, for tests that compare them with the specification. */
  readonly fields: Readonly<Record<string, Field<unknown>>>
}

export function struct<F extends Fields>(declared: F): StructCodec<Shape<F>> {
  const fields: Record<string, Field<unknown>> = {}
  for (const [name, given] of Object.entries(declared)) fields[name] = 'codec' in given ? given : field(given)
  // The struct's default value, with the default of every field.
  const zero: Value = Object.fromEntries(Object.entries(fields).map(([name, it]) => [name, it.default]))
  const layout = cacheLayouts(wire => structLayout(selectVersionFields(fields, wire), zero, wire))
  const names = Object.keys(fields)
  const codecs = Object.values(fields).map(it => it.codec)
  const equals = (value: Value, other: Value): boolean => {
    if (value === other) return true
    for (let i = 0; i < names.length; i++) {
      const name = names[i] as string
      if (!(codecs[i] as AnyCodec).equals(value[name], other[name])) return false
    }
    return true
  }
  // This file handles struct values as untyped records. The cast gives callers the type that is inferred from the fields.
  return {
    fields,
    zero,
    layout,
    nullableLayout: (wire: Wire) => nullableStructLayout(layout(wire)),
    equals,
  } as unknown as StructCodec<Shape<F>>
}

/** Returns a function that creates each layout only once. */
function cacheLayouts(createLayout: (wire: Wire) => Layout<Value>): (wire: Wire) => Layout<Value> {
  // Each array is indexed by version. Tests set `isInterpreted` to compare both kinds of layout, so each kind has its own cache.
  const createCache = () => ({ flexible: [] as Layout<Value>[], classic: [] as Layout<Value>[] })
  const compiled = createCache()
  const interpreted = createCache()
  return wire => {
    const cache = wire.isInterpreted === true ? interpreted : compiled
    const byVersion = wire.flexible ? cache.flexible : cache.classic
    return (byVersion[wire.version] ??= createLayout(wire))
  }
}

interface TaggedField {
  readonly name: string
  readonly tag: number
  readonly layout: Layout<unknown>
  readonly field: Field<unknown>
}

/** The fields of a struct in one version. */
interface VersionFields {
  readonly flexible: boolean
  /** The fields that are not tagged, in wire order. */
  readonly plain: readonly { readonly name: string; readonly layout: Layout<unknown> }[]
  /** In ascending order of their tags. */
  readonly tagged: readonly TaggedField[]
  /** The fields that this version lacks, except for the ignorable ones. */
  readonly missing: readonly { readonly name: string; readonly field: Field<unknown> }[]
  readonly version: number
}

function selectVersionFields(fields: Readonly<Record<string, Field<unknown>>>, wire: Wire): VersionFields {
  const { version, flexible } = wire
  const all = Object.entries(fields).map(([name, it]) => ({ name, field: it, form: findEncoding(it, version) }))
  const plain = all.filter(it => it.form === 'plain')
  const tagged = all
    .filter(it => it.form === 'tagged')
    .map(it => ({ name: it.name, tag: it.field.tag as number, layout: it.field.codec.layout(wire), field: it.field }))
  if (tagged.length > 0 && !flexible) throw new WireFormatError(`tagged fields in version ${version}, which is not flexible`)
  return {
    version,
    flexible,
    plain: plain.map(it => ({ name: it.name, layout: it.field.codec.layout(wire) })),
    tagged: tagged.sort((a, b) => a.tag - b.tag),
    missing: all.filter(it => it.form === 'absent' && it.field.ignorable !== true),
  }
}

function findEncoding(options: FieldOptions<unknown>, version: number): 'absent' | 'plain' | 'tagged' {
  if (version < (options.since ?? 0) || version > (options.until ?? Number.POSITIVE_INFINITY)) return 'absent'
  return options.tag !== undefined && version >= (options.tagSince ?? 0) ? 'tagged' : 'plain'
}

function structLayout(versionFields: VersionFields, zero: Value, wire: Wire): Layout<Value> {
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

/** Generates `read` and `write`. The generated code handles the plain fields itself, and calls back for everything else. */
function compileAccessors(versionFields: VersionFields, zero: Value): Pick<Layout<Value>, 'read' | 'write'> | undefined {
  return compiledStruct<Value>({
    defaults: zero,
    untagged: versionFields.plain,
    absent: versionFields.missing.map(it => it.name),
    checkAbsentFields: value => checkAbsentFields(versionFields, value),
    tagged: versionFields.flexible
      ? {
          names: versionFields.tagged.map(it => it.name),
          unknownKey: unknownTags,
          read: (from, count, value) => readTagged(from, count, versionFields, value),
          write: (to, value) => writeTagged(to, versionFields, value),
        }
      : undefined,
  })
}

function createInterpretedAccessors(versionFields: VersionFields, zero: Value): Pick<Layout<Value>, 'read' | 'write'> {
  return {
    read(from) {
      const value: Value = { ...zero }
      for (const { name, layout } of versionFields.plain) value[name] = layout.read(from)
      if (versionFields.flexible) readTagged(from, from.unsignedVarint(), versionFields, value)
      return value
    },
    write(to, value) {
      checkAbsentFields(versionFields, value)
      for (const { name, layout } of versionFields.plain) layout.write(to, value[name])
      if (versionFields.flexible) writeTagged(to, versionFields, value)
    },
  }
}

/** A nullable struct starts with an int8, which is -1 for null and 1 if the fields follow (WIRE-06). */
function nullableStructLayout(layout: Layout<Value>): Layout<Value | null> {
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

/**
 * A struct that may be null in a tagged field. Kafka marks it there with an unsigned varint (0 null, 1 present) instead of the
 * int8 of WIRE-06.
 */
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

/** Reads `count` tagged fields, and stores them in `value`. Their tags must ascend. */
function readTagged(from: Reader, count: number, versionFields: VersionFields, value: Value): void {
  // Fails if the rest of the input is too short for that many fields. Each takes at least one byte for its tag, and one for its size.
  const fieldBytesMin = 2
  from.checkCount(count, fieldBytesMin)
  let unknown: UnknownTag[] | undefined
  for (let i = 0, previousTag = -1; i < count; i++) {
    const tag = from.unsignedVarint()
    if (tag <= previousTag) from.fail(`tag ${tag} after ${previousTag}`)
    previousTag = tag
    const size = from.unsignedVarint()
    const known = versionFields.tagged.find(it => it.tag === tag)
    if (known !== undefined) value[known.name] = readSized(from, size, known.layout)
    else (unknown ??= []).push({ tag, bytes: from.view(size) })
  }
  if (unknown !== undefined) value[unknownTags] = unknown
}

/** The field must have exactly the stated size. */
function readSized(from: Reader, size: number, layout: Layout<unknown>): unknown {
  if (size > from.remaining()) from.fail(`tagged field of ${size} bytes, ${from.remaining()} left`)
  const end = from.position + size
  const value = layout.read(from)
  if (from.position !== end) from.fail(`tagged field of ${size} bytes ended at ${from.position}, not ${end}`)
  return value
}

function writeTagged(to: Writer, versionFields: VersionFields, value: Value): void {
  const payloads = encodeTaggedFields(versionFields, value)
  if (payloads === undefined) return to.unsignedVarint(0)
  to.unsignedVarint(payloads.length)
  for (const { tag, chunks, sizeBytes } of payloads) {
    to.unsignedVarint(tag)
    to.unsignedVarint(sizeBytes)
    for (const chunk of chunks) to.raw(chunk)
  }
}

interface TaggedPayload {
  readonly tag: number
  readonly chunks: readonly Uint8Array[]
  readonly sizeBytes: number
}

/** Encodes the tagged fields that differ from their defaults. Returns undefined if there are none, which saves allocating an array. */
function encodeTaggedFields(versionFields: VersionFields, value: Value): TaggedPayload[] | undefined {
  let payloads: TaggedPayload[] | undefined
  for (const { name, tag, layout, field: definition } of versionFields.tagged) {
    if (value[name] === undefined || definition.codec.equals(value[name], definition.default)) continue
    const payload = new Writer()
    layout.write(payload, value[name])
    payloads ??= []
    payloads.push({ tag, sizeBytes: payload.sizeBytes(), chunks: payload.finish() })
  }
  const unknown = value[unknownTags]
  if (unknown === undefined) return payloads
  const unknownPayloads = unknown.map(({ tag, bytes }) => ({ tag, chunks: [bytes], sizeBytes: bytes.length }))
  return [...(payloads ?? []), ...unknownPayloads].sort((a, b) => a.tag - b.tag)
}

/** Throws if a field that this version lacks has a value other than its default. */
function checkAbsentFields(versionFields: VersionFields, value: Value): void {
  for (const { name, field: definition } of versionFields.missing) {
    const given = value[name]
    if (given === undefined || definition.codec.equals(given, definition.default)) continue
    throw new FieldNotInVersion(name, versionFields.version, definition.since)
  }
}
