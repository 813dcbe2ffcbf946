// Reduces the syntax tree of a .proto file (the `Document…` types) to what is needed to read values (the `Proto…` types).
// Each message also gets its position among its siblings, because Confluent's wire format identifies a message by a path of indexes.
import { foldMapEntries } from '../map-entries.ts'
import { listMessagePositions, type MessagePosition, type PositionedMessage } from '../message-positions.ts'
import { parseDocument } from './parse-document.ts'
import {
  inFileOrder,
  type Definitions,
  type DocumentField,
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

/** Protobuf's wire types: 0 is a varint, 1 is eight bytes, 2 is length-delimited, 3 starts a group, and 5 is four bytes. */
export type WireType = 0 | 1 | 2 | 3 | 5

const varintWire = 0
const fixed64Wire = 1
const lengthDelimitedWire = 2
const fixed32Wire = 5

const withWireType = (wireType: WireType, types: readonly ScalarType[]) => types.map(type => [type, wireType] as const)

/** The wire type of each scalar type. */
export const scalars: ReadonlyMap<string, WireType> = new Map<ScalarType, WireType>([
  ...withWireType(varintWire, ['int32', 'int64', 'uint32', 'uint64', 'sint32', 'sint64', 'bool']),
  ...withWireType(fixed64Wire, ['double', 'fixed64', 'sfixed64']),
  ...withWireType(fixed32Wire, ['float', 'fixed32', 'sfixed32']),
  ...withWireType(lengthDelimitedWire, ['string', 'bytes']),
])
export const scalarWireType = (type: ScalarType): WireType => scalars.get(type) as WireType

/** Options with a single value, by name. A feature always has a dotted name, such as `features.field_presence`. */
type ProtoOptions = ReadonlyMap<string, string>

/** A file or a message. A type name is looked up in its own scope first, and then in the `outer` one. */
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
  /** A group is proto2's way to declare a field and its message type at once. */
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
  /** The nested messages, without the key-value "entry messages" that represent maps. */
  readonly messages: readonly ProtoMessage[]
}

export interface ProtoFile extends ProtoScope {
  readonly syntax: 'proto2' | 'proto3' | 'editions'
  /** Such as `2023`. */
  readonly edition: string | undefined
  readonly imports: readonly string[]
  readonly messages: readonly ProtoMessage[]
  /** Includes those nested in messages. */
  readonly enums: readonly ProtoEnum[]
  /** The fields of all `extend` blocks. `of` is the name of the extended message, which is not resolved yet. */
  readonly extensions: readonly { readonly of: string; readonly field: ProtoField }[]
}

/** Parses a .proto file, reduced to what is needed to read values. Throws an Error that names the line. */
export const parseProto = (text: string): ProtoFile => toProtoFile(parseDocument(text))

/** Gives every part its full name and its scope, and turns groups into messages. */
export function toProtoFile(document: ProtoDocument): ProtoFile {
  // For example `['syntax', 'proto3']` or `['edition', '2023']`.
  const [keyword, version] = document.syntax ?? []
  const scope = { fullName: document.package ?? '', outer: undefined, options: flattenOptions(document.options) }
  const classicSyntax = version === 'proto3' ? 'proto3' : 'proto2'
  const collected: CollectedDefinitions = { enums: [], extensions: [] }
  collectEnumsAndExtensions(scope, document, collected)
  const messages = listMessagePositions(document).map(it => toProtoMessage(it, scope, collected))
  return {
    ...scope,
    syntax: keyword === 'edition' ? 'editions' : classicSyntax,
    edition: keyword === 'edition' ? version : undefined,
    // An `import option` provides only custom options, and no types for fields.
    imports: document.imports.flatMap(({ kind, path }) => (kind === 'option' ? [] : [path])),
    messages,
    ...collected,
  }
}

/** The enums and extensions collected from all scopes of a file. */
interface CollectedDefinitions {
  readonly enums: ProtoEnum[]
  readonly extensions: ProtoFile['extensions'][number][]
}

/** Adds the enums and extensions that one file or message declares to `collected`. */
function collectEnumsAndExtensions(scope: ProtoScope, definitions: Definitions, collected: CollectedDefinitions): void {
  for (const { name, values, visibility } of definitions.enums)
    collected.enums.push({ fullName: qualify(scope, name), visibility, values: values.map(value => [value.name, value.number]) })
  for (const { of, fields: extensionFields } of definitions.extends)
    for (const field of extensionFields) collected.extensions.push({ of, field: toProtoField(field, scope, undefined) })
}

/** Converts a message with all its nested messages, and adds their enums and extensions to `collected`. */
function toProtoMessage(
  { message, position }: PositionedMessage,
  outer: ProtoScope,
  collected: CollectedDefinitions,
): ProtoMessage {
  const scope = { fullName: qualify(outer, message.name), outer, options: flattenOptions(message.options) }
  collectEnumsAndExtensions(scope, message, collected)
  const oneofNameByField = new Map(message.oneofs.flatMap(({ name, fields }) => fields.map(field => [field, name] as const)))
  const oneofFields = [...oneofNameByField.keys()]
  // A registry may have replaced each map with a repeated field and an explicit entry message. Folding restores the `map<…>` fields.
  const folded = foldMapEntries(message)
  // The entry messages are left out of the result, but still count for the positions of the other messages.
  const messagesAfterFolding = new Set(folded.messages)
  const entryMessages = new Set(message.messages.filter(it => !messagesAfterFolding.has(it)))
  const positionedMessages = listMessagePositions(message, [...message.fields, ...oneofFields])
  const nestedMessages = positionedMessages.filter(it => !entryMessages.has(it.message))
  return {
    ...scope,
    ...position,
    visibility: message.visibility,
    fields: inFileOrder([...folded.fields, ...oneofFields]).map(field => toProtoField(field, scope, oneofNameByField.get(field))),
    messages: nestedMessages.map(it => toProtoMessage(it, scope, collected)),
  }
}

function toProtoField(field: DocumentField, scope: ProtoScope, oneof: string | undefined): ProtoField {
  const { name, type, number, keyType, label } = field
  const isGroup = field.body !== undefined
  // `group Result = 1 {…}` declares a field `result` of the type `Result`.
  const nameAndType = isGroup ? { name: name.toLowerCase(), type: name } : { name, type }
  return { ...nameAndType, number, keyType, label, isGroup, oneof, options: flattenOptions(field.options), scope }
}

/** Expands `features = { a: X }` into `features.a = X`, and drops all other options whose value is a message or a list. */
function flattenOptions(options: readonly ProtoOption[]): ProtoOptions {
  const expandedOptions = options.flatMap(option =>
    option.name === 'features' && option.value.kind === 'members'
      ? [...option.value.members].map(([name, value]) => ({ name: `features.${name}`, value }))
      : [option],
  )
  // Only strings, numbers and identifiers have a `text`.
  return new Map(expandedOptions.flatMap(({ name, value }) => ('text' in value ? [[name, value.text]] : [])))
}

const qualify = ({ fullName }: ProtoScope, name: string): string => (fullName === '' ? name : `${fullName}.${name}`)
