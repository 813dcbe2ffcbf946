// The fields of a protocol struct, and which of them are on the wire in a given version. In each version, a field is either *plain*
// (always written, in a fixed order), *tagged* (optional, KIP-482) or absent. For example, a field with `{ since: 2, tag: 0, tagSince: 5 }`
// is absent in versions 0 and 1, plain in versions 2 to 4, and tagged from version 5 on.
// A field's codec describes its type in all versions, and a layout reads and writes that type in one version.
import { FieldNotInVersion, WireFormatError } from '../../base/bytes/wire-format-error.ts'
import type { Codec, Layout, Wire } from './wire.ts'

/** In which versions and in which form a field is on the wire. */
export interface StructFieldOptions<T> {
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

export interface StructField<T> extends StructFieldOptions<T> {
  readonly codec: Codec<T>
  readonly default: T
}

export interface TaggedField {
  readonly name: string
  readonly tag: number
  readonly layout: Layout<unknown>
  readonly field: StructField<unknown>
}

/** The fields of a struct in one version. */
export interface VersionFields {
  readonly flexible: boolean
  /** The fields that are not tagged, in wire order. */
  readonly plain: readonly { readonly name: string; readonly layout: Layout<unknown> }[]
  /** In ascending order of their tags. */
  readonly tagged: readonly TaggedField[]
  /** The fields that this version lacks, except for the ignorable ones. */
  readonly missing: readonly { readonly name: string; readonly field: StructField<unknown> }[]
  readonly version: number
}

export function selectVersionFields(fields: Readonly<Record<string, StructField<unknown>>>, wire: Wire): VersionFields {
  const { version, flexible } = wire
  const all = Object.entries(fields).map(([name, it]) => ({ name, field: it, form: findForm(it, version) }))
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

function findForm(options: StructFieldOptions<unknown>, version: number): 'absent' | 'plain' | 'tagged' {
  if (version < (options.since ?? 0) || version > (options.until ?? Number.POSITIVE_INFINITY)) return 'absent'
  return options.tag !== undefined && version >= (options.tagSince ?? 0) ? 'tagged' : 'plain'
}

/** Throws if a field that this version lacks has a value other than its default, because writing would lose that value. */
export function checkMissingFields(versionFields: VersionFields, value: Readonly<Record<string, unknown>>): void {
  for (const { name, field: definition } of versionFields.missing) {
    const given = value[name]
    if (given === undefined || definition.codec.equals(given, definition.default)) continue
    throw new FieldNotInVersion(name, versionFields.version, definition.since)
  }
}
