import { ProtoTypes, type FieldType, type MessageType } from '../../decoders/protobuf/proto-types.ts'
import type { Visibility } from '../../decoders/protobuf/proto-document.ts'
import type { ProtoField, ProtoFile, ProtoMessage } from '../../decoders/protobuf/proto-source.ts'
import { writeProtobuf } from '../../decoders/protobuf/protobuf-write.ts'
import { type ProtoSchema, readProtoSchema } from './proto-schema.ts'

/**
 * Compiles a .proto file to the format of Google's compiler (`FileDescriptorProto`, in Base64). It contains everything that the
 * encoding depends on, but no options for generated code.
 */
export function compileProto(text: string, references: readonly { readonly name: string; readonly schema: string }[]): string {
  const type = new ProtoTypes([]).message('google.protobuf.FileDescriptorProto') as MessageType
  const json = JSON.stringify(describeFile(readProtoSchema(text, references)))
  return Buffer.from(writeProtobuf(type, json)).toString('base64')
}

function describeFile(schema: ProtoSchema): object {
  const { file } = schema.own
  return {
    name: 'default',
    ...(file.fullName === '' ? {} : { package: file.fullName }),
    dependency: file.imports,
    message_type: describeMessages(schema, file, []),
    enum_type: describeEnums(file, file.fullName),
    extension: file.extensions.map(({ of, field }) => ({ ...describeField(file, field, field), extendee: of })),
    ...(file.syntax === 'proto2' ? {} : { syntax: file.syntax }),
    ...(file.edition === undefined ? {} : { edition: `EDITION_${file.edition}` }),
  }
}

/** A map's entry message takes the map's position, because message indexes count entry messages too. */
function describeMessages(
  schema: ProtoSchema,
  { messages }: ProtoFile | ProtoMessage,
  entries: readonly object[],
): readonly object[] {
  const list: object[] = []
  for (const message of messages) list[message.compiledIndex] = describeMessage(schema, message)
  const unusedEntries = [...entries]
  // The entries fill the gaps between the declared messages.
  return Array.from({ length: messages.length + entries.length }, (_, index) => list[index] ?? unusedEntries.shift() ?? {})
}

function describeMessage(schema: ProtoSchema, message: ProtoMessage): object {
  const { file } = schema.own
  const { fields } = schema.types.messageOf(schema.own, message)
  const isExplicit = ({ label }: ProtoField) => file.syntax === 'proto3' && label === 'optional'
  const choices = [...new Set(message.fields.flatMap(field => field.oneof ?? []))]
  // A proto3 `optional` field is the only member of a synthetic oneof.
  const oneofs = [...choices, ...message.fields.filter(isExplicit).map(field => `_${field.name}`)]
  const written = message.fields.map((field, index) => {
    const oneof = field.oneof ?? (isExplicit(field) ? `_${field.name}` : undefined)
    return {
      ...describeField(file, field, fields[index] as FieldType, message),
      ...(oneof === undefined ? {} : { oneof_index: oneofs.indexOf(oneof) }),
      ...(isExplicit(field) ? { proto3_optional: true } : {}),
    }
  })
  const maps = message.fields.flatMap((field, index) =>
    field.keyType === undefined ? [] : [describeMapEntry(field, fields[index] as FieldType)],
  )
  return {
    name: lastName(message.fullName),
    field: written,
    nested_type: describeMessages(schema, message, maps),
    enum_type: describeEnums(file, message.fullName),
    oneof_decl: oneofs.map(name => ({ name })),
    ...describeVisibility(message.visibility),
  }
}

const describeVisibility = (visibility: Visibility | undefined): object =>
  visibility === undefined ? {} : { visibility: `VISIBILITY_${visibility.toUpperCase()}` }

/** `of` supplies the field's type. For an extension field, only the type's name is known. */
function describeField(file: ProtoFile, field: ProtoField, of: FieldType | ProtoField, message?: ProtoMessage): object {
  const packed = field.options.get('packed')
  const isMap = field.keyType !== undefined
  const label = isMap ? 'repeated' : (field.label ?? 'optional')
  return {
    name: field.name,
    number: field.number,
    label: `LABEL_${label.toUpperCase()}`,
    ...(isMap
      ? { type: 'TYPE_MESSAGE', type_name: `.${message?.fullName ?? file.fullName}.${entryName(field.name)}` }
      : describeType(of.type, field.isGroup)),
    ...(packed === undefined ? {} : { options: { packed: packed === 'true' } }),
  }
}

function describeMapEntry(field: ProtoField, { type }: FieldType): object {
  const part = (name: string, number: number, of: FieldType['type']) => ({
    name,
    number,
    label: 'LABEL_OPTIONAL',
    ...describeType(of, false),
  })
  return {
    name: entryName(field.name),
    field: [part('key', 1, field.keyType as FieldType['type']), part('value', 2, type)],
    options: { map_entry: true },
  }
}

/** Like Google's compiler, converts `line_items` to `LineItemsEntry`. */
const entryName = (field: string): string =>
  `${field.replace(/(?:^|_+)(.?)/g, (_all, letter: string) => letter.toUpperCase())}Entry`

const scalarNames = /^(double|float|int32|int64|uint32|uint64|sint32|sint64|fixed32|fixed64|sfixed32|sfixed64|bool|string|bytes)$/

function describeType(type: FieldType['type'] | string, isGroup: boolean): object {
  if (typeof type === 'string') return scalarNames.test(type) ? { type: `TYPE_${type.toUpperCase()}` } : { type_name: type }
  if (type.kind === 'missing') return { type_name: type.name }
  const messageType = isGroup ? 'TYPE_GROUP' : 'TYPE_MESSAGE'
  return { type: type.kind === 'enum' ? 'TYPE_ENUM' : messageType, type_name: `.${type.fullName}` }
}

const describeEnums = (file: ProtoFile, scope: string): readonly object[] =>
  file.enums
    .filter(({ fullName }) => fullName.slice(0, Math.max(0, fullName.lastIndexOf('.'))) === scope)
    .map(({ fullName, values, visibility }) => ({
      name: lastName(fullName),
      ...describeVisibility(visibility),
      value: values.map(([name, number]) => ({ name, number })),
      ...(new Set(values.map(([, number]) => number)).size < values.length ? { options: { allow_alias: true } } : {}),
    }))

const lastName = (fullName: string): string => fullName.slice(fullName.lastIndexOf('.') + 1)
