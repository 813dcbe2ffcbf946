import { foldMapEntries } from './map-entries.ts'
import { parseDocument } from './parse-document.ts'
import {
  inFileOrder,
  type Definitions,
  type DocumentField,
  type DocumentMessage,
  type ProtoDocument,
  type ProtoOption,
  type Visibility,
} from './proto-document.ts'

export type ScalarType =
  | 'double'
  | 'float'
  | 'int32'
  | 'int64'
  | 'uint32'
  | 'uint64'
  | 'sint32'
  | 'sint64'
  | 'fixed32'
  | 'fixed64'
  | 'sfixed32'
  | 'sfixed64'
  | 'bool'
  | 'string'
  | 'bytes'

/** Protobuf's wire types: varint, eight bytes, length and bytes, group, end of group, four bytes. */
export type WireType = 0 | 1 | 2 | 3 | 5

export const scalars: ReadonlyMap<string, WireType> = new Map<ScalarType, WireType>([
  ...(['int32', 'int64', 'uint32', 'uint64', 'sint32', 'sint64', 'bool'] as const).map(type => [type, 0] as const),
  ...(['double', 'fixed64', 'sfixed64'] as const).map(type => [type, 1] as const),
  ...(['float', 'fixed32', 'sfixed32'] as const).map(type => [type, 5] as const),
  ...(['string', 'bytes'] as const).map(type => [type, 2] as const),
])
export const scalarWireType = (type: ScalarType): WireType => scalars.get(type) as WireType

/** Options with a single value, by name. Features are named `features.field_presence`, however they are written. */
type ProtoOptions = ReadonlyMap<string, string>

/** A file or a message, in which names are looked up before the enclosing scope. */
export interface ProtoScope {
  readonly fullName: string
  readonly outer: ProtoScope | undefined
  readonly options: ProtoOptions
}

export interface ProtoField {
  readonly name: string
  readonly number: number
  /** A scalar type, or a type name that is not resolved yet. */
  readonly type: string
  /** The key type of a map. */
  readonly keyType: string | undefined
  readonly label: DocumentField['label']
  readonly isGroup: boolean
  readonly oneof: string | undefined
  readonly options: ProtoOptions
  readonly scope: ProtoScope
}

export interface ProtoEnum {
  readonly fullName: string
  readonly visibility: Visibility | undefined
  /** In the order of the file; several names may have the same number. */
  readonly values: readonly (readonly [name: string, number: number])[]
}

export interface ProtoMessage extends ProtoScope, MessagePosition {
  readonly visibility: Visibility | undefined
  readonly fields: readonly ProtoField[]
  /** Without the entry messages of maps. */
  readonly messages: readonly ProtoMessage[]
}

/** The position of a message among its siblings. All numbers are equal, unless the parent has `map<…>` fields or groups. */
interface MessagePosition {
  /** Counts the messages that the text declares, as Java clients do. */
  readonly index: number
  /** Counts as Google's compiler does, which also generates a message for every `map<…>` field. */
  readonly compiledIndex: number
  /** The range of indexes that producers may write. Registries move maps and groups up, so their original positions are unknown. */
  readonly indexMin: number
  readonly indexMax: number
}

export interface ProtoFile extends ProtoScope {
  readonly syntax: 'proto2' | 'proto3' | 'editions'
  /** Such as `2023`. */
  readonly edition: string | undefined
  readonly imports: readonly string[]
  readonly messages: readonly ProtoMessage[]
  /** Includes those nested in messages. */
  readonly enums: readonly ProtoEnum[]
  readonly extensions: readonly { readonly of: string; readonly field: ProtoField }[]
}

/** Parses a .proto file, reduced to what is needed to read values. Throws an Error that names the line. */
export const parseProto = (text: string): ProtoFile => toProtoFile(parseDocument(text))

/** Gives every part its full name and its scope, and turns groups into messages. */
export function toProtoFile(document: ProtoDocument): ProtoFile {
  const [keyword, version] = document.syntax ?? []
  const scope = { fullName: document.package ?? '', outer: undefined, options: flattenOptions(document.options) }
  const classicSyntax = version === 'proto3' ? 'proto3' : 'proto2'
  const found: Found = { enums: [], extensions: [] }
  return {
    ...scope,
    syntax: keyword === 'edition' ? 'editions' : classicSyntax,
    edition: keyword === 'edition' ? version : undefined,
    imports: document.imports.flatMap(({ kind, path }) => (kind === 'option' ? [] : [path])),
    messages: collectMessages(scope, document, [], document.messages, found),
    ...found,
  }
}

/** The enums and extensions collected from all scopes of a file. */
interface Found {
  readonly enums: ProtoEnum[]
  readonly extensions: ProtoFile['extensions'][number][]
}

/** Also adds the enums and extensions of the scope to `found`. Declared messages that are not in `kept` only take up their index. */
function collectMessages(
  scope: ProtoScope,
  own: Definitions,
  fields: readonly DocumentField[],
  kept: readonly DocumentMessage[],
  found: Found,
): readonly ProtoMessage[] {
  for (const { name, values, visibility } of own.enums)
    found.enums.push({ fullName: qualify(scope, name), visibility, values: values.map(value => [value.name, value.number]) })
  for (const { of, fields: added } of own.extends)
    for (const field of added) found.extensions.push({ of, field: toProtoField(field, scope, undefined) })
  const all = [...fields, ...own.extends.flatMap(extend => extend.fields)]
  const maps = all.filter(field => field.keyType !== undefined)
  const groups = all.flatMap(field => field.body ?? [])
  const listed = new Set([...kept, ...groups])
  const compiled = inFileOrder([...own.messages, ...groups, ...maps])
  const declared = compiled.flatMap((part, compiledIndex) => ('oneofs' in part ? [{ message: part, compiledIndex }] : []))
  return declared.flatMap(({ message, compiledIndex }, index) => {
    const position = { index, compiledIndex, indexMin: Math.max(0, index - groups.length), indexMax: index + maps.length }
    return listed.has(message) ? [toProtoMessage(message, scope, position, found)] : []
  })
}

function toProtoMessage(message: DocumentMessage, outer: ProtoScope, position: MessagePosition, found: Found): ProtoMessage {
  const scope = { fullName: qualify(outer, message.name), outer, options: flattenOptions(message.options) }
  const oneofNames = new Map(message.oneofs.flatMap(({ name, fields }) => fields.map(field => [field, name] as const)))
  const folded = foldMapEntries(message)
  const fields = inFileOrder([...folded.fields, ...oneofNames.keys()])
  return {
    ...scope,
    ...position,
    visibility: message.visibility,
    fields: fields.map(field => toProtoField(field, scope, oneofNames.get(field))),
    messages: collectMessages(scope, message, [...message.fields, ...oneofNames.keys()], folded.messages, found),
  }
}

function toProtoField(field: DocumentField, scope: ProtoScope, oneof: string | undefined): ProtoField {
  const { name, type, number, keyType, label } = field
  const isGroup = field.body !== undefined
  const own = isGroup ? { name: name.toLowerCase(), type: name } : { name, type }
  return { ...own, number, keyType, label, isGroup, oneof, options: flattenOptions(field.options), scope }
}

function flattenOptions(options: readonly ProtoOption[]): ProtoOptions {
  const single = options.flatMap(option =>
    option.name === 'features' && option.value.kind === 'members'
      ? [...option.value.members].map(([name, value]) => ({ name: `features.${name}`, value }))
      : [option],
  )
  return new Map(single.flatMap(({ name, value }) => ('text' in value ? [[name, value.text]] : [])))
}

const qualify = ({ fullName }: ProtoScope, name: string): string => (fullName === '' ? name : `${fullName}.${name}`)
