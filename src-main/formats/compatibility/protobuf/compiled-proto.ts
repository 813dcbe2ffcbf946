// Compiles a .proto file to a `FileDescriptorProto`, as protoc does. Each `describe…` function returns the JSON form of one message of
// Google's descriptor.proto, which is why the keys are in snake case. For example, the field `string id = 1;` is described as
// `{ name: 'id', number: 1, label: 'LABEL_OPTIONAL', type: 'TYPE_STRING' }`.
//
// Descriptors have no map type. `map<string, int32> stock = 1;` becomes a repeated field of a generated *entry message*, `StockEntry`,
// which has the fields `key` and `value`.
//
// A `ProtoSchema` is the parsed input. `own` has the declarations of the file itself, and `types` resolves type names, also in its imports.
import { ProtoTypes, type FieldType, type MessageType } from '../../decoders/protobuf/parsing/proto-types.ts'
import type { Visibility } from '../../decoders/protobuf/parsing/proto-document.ts'
import type { ProtoField, ProtoFile, ProtoMessage } from '../../decoders/protobuf/parsing/proto-source.ts'
import { writeProtobuf } from '../../decoders/protobuf/protobuf-write.ts'
import { type ProtoSchema, readProtoSchema } from './proto-schema.ts'

/** Returns the descriptor in Base64. It contains everything that the encoding depends on, but no options for generated code. */
export function compileProto(text: string, references: readonly { readonly name: string; readonly schema: string }[]): string {
  // Without any files, `ProtoTypes` knows only the built-in types.
  const builtInTypes = new ProtoTypes([])
  const descriptorType = builtInTypes.message('google.protobuf.FileDescriptorProto') as MessageType
  const json = JSON.stringify(describeFile(readProtoSchema(text, references)))
  return Buffer.from(writeProtobuf(descriptorType, json)).toString('base64')
}

function describeFile(schema: ProtoSchema): object {
  const { file } = schema.own
  const packageName = file.fullName
  return {
    // A schema in a registry has no file name.
    name: 'default',
    ...(packageName === '' ? {} : { package: packageName }),
    dependency: file.imports,
    message_type: describeMessages(schema, file),
    enum_type: describeEnums(file, packageName),
    extension: file.extensions.map(({ of: extendee, field }) => ({ ...describeField(file, field, field.type), extendee })),
    ...(file.syntax === 'proto2' ? {} : { syntax: file.syntax }),
    ...(file.edition === undefined ? {} : { edition: `EDITION_${file.edition}` }),
  }
}

/**
 * Lists the messages of a file, or the nested messages of a message, in protoc's order: an entry message is listed where its map field is
 * declared. The order matters because Confluent's wire format identifies a message by its index.
 */
function describeMessages(
  schema: ProtoSchema,
  { messages }: ProtoFile | ProtoMessage,
  entryMessages: readonly object[] = [],
): readonly object[] {
  // `compiledIndex` is a declared message's position in that order. The entry messages fill the positions that are left.
  const declaredByIndex: object[] = []
  for (const message of messages) declaredByIndex[message.compiledIndex] = describeMessage(schema, message)
  const unusedEntries = [...entryMessages]
  const length = messages.length + entryMessages.length
  return Array.from({ length }, (_, index) => declaredByIndex[index] ?? unusedEntries.shift() ?? {})
}

function describeMessage(schema: ProtoSchema, message: ProtoMessage): object {
  const { file } = schema.own
  // The same fields as in `message.fields`, in the same order, but with type names resolved to their definitions.
  const resolvedFields = schema.types.messageOf(schema.own, message).fields
  const oneofs = listOneofNames(file, message)
  const fieldDescriptors = message.fields.map((field, index) => ({
    ...describeField(file, field, (resolvedFields[index] as FieldType).type, message),
    ...describeOneofMembership(file, field, oneofs),
  }))
  const entryMessages = message.fields.flatMap((field, index) =>
    isMapField(field) ? [describeMapEntry(field, resolvedFields[index] as FieldType)] : [],
  )
  return {
    name: lastName(message.fullName),
    field: fieldDescriptors,
    nested_type: describeMessages(schema, message, entryMessages),
    enum_type: describeEnums(file, message.fullName),
    oneof_decl: oneofs.map(name => ({ name })),
    ...describeVisibility(message.visibility),
  }
}

const isMapField = (field: ProtoField): boolean => field.keyType !== undefined

const isProto3Optional = (file: ProtoFile, field: ProtoField): boolean => file.syntax === 'proto3' && field.label === 'optional'

/** protoc wraps a proto3 field `optional string note` in a synthetic oneof `_note`. */
const nameSyntheticOneof = (field: ProtoField): string => `_${field.name}`

/** The synthetic oneofs are listed after the declared ones. */
function listOneofNames(file: ProtoFile, { fields }: ProtoMessage): string[] {
  const declaredOneofs = new Set(fields.flatMap(field => field.oneof ?? []))
  return [...declaredOneofs, ...fields.filter(field => isProto3Optional(file, field)).map(nameSyntheticOneof)]
}

function describeOneofMembership(file: ProtoFile, field: ProtoField, oneofNames: readonly string[]): object {
  if (isProto3Optional(file, field))
    return { oneof_index: oneofNames.indexOf(field.oneof ?? nameSyntheticOneof(field)), proto3_optional: true }
  return field.oneof === undefined ? {} : { oneof_index: oneofNames.indexOf(field.oneof) }
}

const describeVisibility = (visibility: Visibility | undefined): object =>
  visibility === undefined ? {} : { visibility: `VISIBILITY_${visibility.toUpperCase()}` }

/** For an extension field, `type` is only the name as written, and there is no enclosing `message`. */
function describeField(file: ProtoFile, field: ProtoField, type: FieldType['type'] | string, message?: ProtoMessage): object {
  const packed = field.options.get('packed')
  const isMap = isMapField(field)
  const label = isMap ? 'repeated' : (field.label ?? 'optional')
  return {
    name: field.name,
    number: field.number,
    label: `LABEL_${label.toUpperCase()}`,
    ...(isMap
      ? { type: 'TYPE_MESSAGE', type_name: `.${message?.fullName ?? file.fullName}.${entryName(field.name)}` }
      : describeType(type, { isGroup: field.isGroup })),
    ...(packed === undefined ? {} : { options: { packed: packed === 'true' } }),
  }
}

function describeMapEntry(field: ProtoField, { type: valueType }: FieldType): object {
  const describeEntryField = (name: string, number: number, type: FieldType['type']) => ({
    name,
    number,
    label: 'LABEL_OPTIONAL',
    ...describeType(type, { isGroup: false }),
  })
  return {
    name: entryName(field.name),
    field: [describeEntryField('key', 1, field.keyType as FieldType['type']), describeEntryField('value', 2, valueType)],
    options: { map_entry: true },
  }
}

/** Like Google's compiler, converts `line_items` to `LineItemsEntry`. */
const entryName = (field: string): string =>
  `${field.replace(/(?:^|_+)(.?)/g, (_all, letter: string) => letter.toUpperCase())}Entry`

const scalarNames = /^(double|float|int32|int64|uint32|uint64|sint32|sint64|fixed32|fixed64|sfixed32|sfixed64|bool|string|bytes)$/

function describeType(type: FieldType['type'] | string, { isGroup }: Pick<ProtoField, 'isGroup'>): object {
  if (typeof type === 'string') return scalarNames.test(type) ? { type: `TYPE_${type.toUpperCase()}` } : { type_name: type }
  if (type.kind === 'missing') return { type_name: type.name }
  const messageType = isGroup ? 'TYPE_GROUP' : 'TYPE_MESSAGE'
  return { type: type.kind === 'enum' ? 'TYPE_ENUM' : messageType, type_name: `.${type.fullName}` }
}

/** Describes the enums that are declared directly in `scope`, which is the full name of a package or a message. */
const describeEnums = (file: ProtoFile, scope: string): readonly object[] =>
  file.enums
    .filter(({ fullName }) => parentName(fullName) === scope)
    .map(({ fullName, values, visibility }) => ({
      name: lastName(fullName),
      ...describeVisibility(visibility),
      value: values.map(([name, number]) => ({ name, number })),
      ...(hasDuplicates(values.map(([, number]) => number)) ? { options: { allow_alias: true } } : {}),
    }))

const hasDuplicates = (numbers: readonly number[]): boolean => new Set(numbers).size < numbers.length

/** `shop.Order.Status` gives `shop.Order`. A name without a dot gives the empty string. */
const parentName = (fullName: string): string => fullName.slice(0, Math.max(0, fullName.lastIndexOf('.')))

/** `shop.Order.Status` gives `Status`. */
const lastName = (fullName: string): string => fullName.slice(fullName.lastIndexOf('.') + 1)
