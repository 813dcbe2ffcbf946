import type { BytesLogical, NumberLogical } from './avro-logical.ts'

/** A parsed Avro schema, complete enough to decode and encode values, and to print and compare the schema itself. */
export type AvroType = AvroPlain | AvroNumber | AvroBytes | AvroArray | AvroMap | AvroUnion | AvroNamed
export type AvroNamed = AvroRecord | AvroEnum | AvroFixed

/** The schema's custom attributes, which Avro does not define, and the attributes of logical types, such as `precision`. */
export type AvroAttributes = Readonly<Record<string, unknown>>

interface WithAttributes {
  readonly attributes: AvroAttributes
}
interface AvroPlain extends WithAttributes {
  readonly kind: 'null' | 'boolean' | 'float' | 'double' | 'string'
}
interface AvroNumber extends WithAttributes {
  readonly kind: 'int' | 'long'
  readonly logical: NumberLogical | undefined
}
interface AvroBytes extends WithAttributes {
  readonly kind: 'bytes'
  readonly logical: BytesLogical | undefined
}
export type AvroPrimitive = AvroPlain | AvroNumber | AvroBytes

export interface AvroArray extends WithAttributes {
  readonly kind: 'array'
  readonly items: AvroType
}
export interface AvroMap extends WithAttributes {
  readonly kind: 'map'
  readonly values: AvroType
}
export interface AvroUnion {
  readonly kind: 'union'
  readonly branches: readonly AvroType[]
}

export interface AvroDefinition extends WithAttributes {
  /** Including the namespace. */
  readonly name: string
  readonly doc: string | undefined
  /** Including their namespaces. */
  readonly aliases: readonly string[]
}
export interface AvroRecord extends AvroDefinition {
  readonly kind: 'record'
  /** True if the schema's type is `error`, the kind of record that Avro protocols use for exceptions. */
  readonly isError: boolean
  /** Filled after the record has been registered by name, because its fields may refer to it. */
  readonly fields: readonly AvroField[]
}
export interface AvroField extends WithAttributes {
  readonly name: string
  readonly type: AvroType
  readonly doc: string | undefined
  /** The default as written in the schema, if any. It is validated only on use, because many schemas have invalid defaults. */
  readonly fallback: unknown
  /** The field's sort order, as written in the schema. */
  readonly order: unknown
  readonly aliases: readonly string[]
}
export interface AvroEnum extends AvroDefinition {
  readonly kind: 'enum'
  readonly symbols: readonly string[]
  /** The enum's default symbol, which a reader uses for symbols that it does not know. */
  readonly fallback: string | undefined
}
export interface AvroFixed extends AvroDefinition {
  readonly kind: 'fixed'
  readonly sizeBytes: number
  readonly logical: BytesLogical | undefined
}

/** The full name of a named type, with its namespace. */
export const avroName = (type: AvroType): string | undefined => ('name' in type ? type.name : undefined)

/** The name of a type as a branch of a union: `long`, `map`, `shop.Order`. */
export const branchName = (type: AvroType): string => avroName(type) ?? type.kind

export const namespaceOf = (fullName: string): string => fullName.slice(0, Math.max(0, fullName.lastIndexOf('.')))

export const shortNameOf = (fullName: string): string => fullName.slice(fullName.lastIndexOf('.') + 1)

/** Returns the index of the only branch with this name after its namespace, which kcat leaves out. Otherwise returns -1. */
export function findBranchByShortName(branches: readonly AvroType[], name: string | undefined): number {
  const hasName = (branch: AvroType): boolean => shortNameOf(branchName(branch)) === name
  const index = branches.findIndex(hasName)
  return index === branches.findLastIndex(hasName) ? index : -1
}
