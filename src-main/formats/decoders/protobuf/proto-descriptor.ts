// Turns a compiled .proto file (a `FileDescriptorProto` in Base64) back into source text. The descriptor is decoded to JSON, and each
// `…Lines` function returns the source lines of one part. For example, in proto3 the field
// `{ name: 'id', number: 1, label: 'LABEL_OPTIONAL', type: 'TYPE_INT64' }` becomes `int64 id = 1;`.
import { formatEnumValueOptions, formatFieldOptions, formatOptionStatements } from './descriptor-options.ts'
import {
  type DescriptorRange,
  type EnumDescriptor,
  type FieldDescriptor,
  type FileDescriptor,
  type MessageDescriptor,
  readFileDescriptor,
  type ServiceDescriptor,
} from './file-descriptor.ts'

/** Whether a schema is Base64. The source text of a .proto file never is, because it has spaces and punctuation. */
export const isCompiledProto = (schema: string): boolean => /^[A-Za-z0-9+/]{8,}={0,2}$/.test(schema)

/**
 * Returns the source text of a registered schema. Clients with Google's libraries (Python, Go, C#) register the compiled form; any other
 * schema is returned unchanged. Custom options are left out, because the compiled form does not contain their names.
 */
export function decompileProto(schema: string): string {
  if (!isCompiledProto(schema)) return schema
  try {
    const file = readFileDescriptor(Buffer.from(schema, 'base64'))
    return `${fileLines(file).join('\n')}\n`
  } catch {
    // The text only looked like Base64. It is returned unchanged, and the .proto parser will report the error.
    return schema
  }
}

function fileLines(file: FileDescriptor): readonly string[] {
  return [
    file.edition === undefined
      ? `syntax = "${file.syntax ?? 'proto2'}";`
      : `edition = "${file.edition.replace('EDITION_', '')}";`,
    ...(file.package === undefined ? [] : [`package ${file.package};`]),
    ...(file.dependency ?? []).map((path, index) => `import ${formatImportKind(file, index)}${JSON.stringify(path)};`),
    ...(file.option_dependency ?? []).map(path => `import option ${JSON.stringify(path)};`),
    ...formatOptionStatements('FileOptions', file.options),
    ...(file.message_type ?? []).flatMap(message => ['', ...messageLines(message, file)]),
    ...(file.enum_type ?? []).flatMap(it => ['', ...enumLines(it)]),
    ...extensionLines(file.extension, file),
    ...(file.service ?? []).flatMap(service => ['', ...serviceLines(service)]),
  ]
}

function formatImportKind(file: FileDescriptor, index: number): string {
  if (file.public_dependency?.includes(index) === true) return 'public '
  return file.weak_dependency?.includes(index) === true ? 'weak ' : ''
}

const block = (head: string, lines: readonly string[]): readonly string[] => [`${head} {`, ...lines.map(line => `  ${line}`), '}']

function messageLines(message: MessageDescriptor, file: FileDescriptor): readonly string[] {
  return block(`${formatVisibility(message)}message ${message.name}`, bodyLines(message, file))
}

function formatVisibility({ visibility }: Pick<MessageDescriptor, 'visibility'>): string {
  if (visibility === 'VISIBILITY_EXPORT') return 'export '
  return visibility === 'VISIBILITY_LOCAL' ? 'local ' : ''
}

/** In a descriptor, the ranges of messages exclude their end, and those of enums include it. In source text, all include it. */
type RangeEnd = 'exclusive' | 'inclusive'

const fieldNumberMax = 536_870_911

function reservedLines(
  owner: Pick<MessageDescriptor, 'reserved_range' | 'reserved_name'>,
  rangeEnd: RangeEnd,
): readonly string[] {
  const ranges = owner.reserved_range ?? []
  const names = owner.reserved_name ?? []
  return [
    ...(ranges.length === 0 ? [] : [`reserved ${ranges.map(range => rangeText(range, rangeEnd)).join(', ')};`]),
    ...(names.length === 0 ? [] : [`reserved ${names.map(name => JSON.stringify(name)).join(', ')};`]),
  ]
}

function rangeText({ start = 0, end = 0 }: DescriptorRange, rangeEnd: RangeEnd): string {
  const last = rangeEnd === 'exclusive' ? end - 1 : end
  return last === start ? String(start) : `${start} to ${last >= fieldNumberMax ? 'max' : last}`
}

/**
 * In a descriptor, a map consists of a field and a nested message: `map<string, int32> stock` is the repeated field `stock` plus the
 * "entry message" `StockEntry`. A `group` of proto2 likewise consists of a field and a nested message.
 */
const isMapOrGroup = (field: FieldDescriptor, parent: MessageDescriptor, file: FileDescriptor): boolean =>
  isMapEntry(findNestedType(field, parent)) || isGroup(field, file)

const isMapEntry = (message: MessageDescriptor | undefined): boolean => message?.options?.['map_entry'] === true

/** Returns the field's type if it is a message that is nested in `parent`. */
const findNestedType = (field: FieldDescriptor, parent: MessageDescriptor): MessageDescriptor | undefined =>
  parent.nested_type?.find(it => field.type_name?.endsWith(`${parent.name}.${it.name}`))

/** Editions have no `group` syntax. There, `TYPE_GROUP` is an ordinary message field with another encoding. */
const isGroup = ({ type }: FieldDescriptor, { edition }: FileDescriptor): boolean =>
  type === 'TYPE_GROUP' && edition === undefined

/** Whether the field is in a oneof of the source. The compiler also wraps each `optional` field of proto3 in a oneof of its own. */
const isInOneof = (field: FieldDescriptor): boolean => field.oneof_index !== undefined && field.proto3_optional !== true

/** Returns the lines between the braces of a message. */
function bodyLines(message: MessageDescriptor, file: FileDescriptor): readonly string[] {
  // The fields of maps and groups are written with their nested messages.
  const plainFields = (message.field ?? []).filter(field => !isMapOrGroup(field, message, file))
  return [
    ...formatOptionStatements('MessageOptions', message.options),
    ...reservedLines(message, 'exclusive'),
    ...(message.extension_range ?? []).map(range => `extensions ${rangeText(range, 'exclusive')};`),
    ...(message.nested_type ?? []).flatMap(nestedMessage => nestedMessageLines(nestedMessage, message, file)),
    ...(message.enum_type ?? []).flatMap(enumLines),
    ...plainFields.filter(field => !isInOneof(field)).map(field => fieldLine(field, file)),
    ...oneofLines(message, plainFields),
    ...extensionLines(message.extension, file),
  ]
}

/** Writes a nested message. If it belongs to a map or a group, this writes the field too. */
function nestedMessageLines(
  nestedMessage: MessageDescriptor,
  parent: MessageDescriptor,
  file: FileDescriptor,
): readonly string[] {
  const field = parent.field?.find(it => isMapOrGroup(it, parent, file) && findNestedType(it, parent) === nestedMessage)
  if (field === undefined) return messageLines(nestedMessage, file)
  if (isGroup(field, file)) return groupLines(field, nestedMessage, file)
  return canUseMapSyntax(parent)
    ? [mapLine(field, nestedMessage)]
    : [fieldLine(field, file), ...messageLines(nestedMessage, file)]
}

/**
 * In Confluent's wire format, a Kafka record names its message type by position, such as "the second nested message". Entry messages
 * count in those positions, but `map<…>` removes them from the source, which could shift the others. So `map<…>` is only written if all
 * nested messages are entries. Confluent's registry does the same.
 */
const canUseMapSyntax = ({ nested_type: nestedMessages = [] }: MessageDescriptor): boolean => nestedMessages.every(isMapEntry)

function oneofLines({ oneof_decl: oneofs = [] }: MessageDescriptor, fields: readonly FieldDescriptor[]): readonly string[] {
  return oneofs.flatMap((oneof, index) => {
    const oneofFields = fields.filter(field => isInOneof(field) && field.oneof_index === index)
    return oneofFields.length === 0 ? [] : block(`oneof ${oneof.name}`, oneofFields.map(unlabelledLine))
  })
}

const groupLines = (field: FieldDescriptor, body: MessageDescriptor, file: FileDescriptor): readonly string[] =>
  block(`${formatLabel(field)} group ${body.name} = ${field.number}`, bodyLines(body, file))

const formatLabel = ({ label }: FieldDescriptor): string => label?.replace('LABEL_', '').toLowerCase() ?? 'optional'
const typeText = ({ type = '', type_name: name }: FieldDescriptor): string => name ?? type.replace('TYPE_', '').toLowerCase()
const unlabelledLine = (field: FieldDescriptor): string =>
  `${typeText(field)} ${field.name} = ${field.number}${formatFieldOptions(field)};`

function fieldLine(field: FieldDescriptor, file: FileDescriptor): string {
  const label = formatLabel(field)
  const omitsLabel = label === 'optional' && !needsOptionalKeyword(field, file)
  return omitsLabel ? unlabelledLine(field) : `${label} ${unlabelledLine(field)}`
}

/**
 * A descriptor labels every singular field as optional. The source has that keyword always in proto2, sometimes in proto3,
 * and never in editions.
 */
function needsOptionalKeyword(field: FieldDescriptor, { syntax, edition }: FileDescriptor): boolean {
  if (edition !== undefined) return false
  return syntax !== 'proto3' || field.proto3_optional === true
}

const mapKeyFieldNumber = 1
const mapValueFieldNumber = 2

function mapLine(field: FieldDescriptor, { field: entryFields = [] }: MessageDescriptor): string {
  const formatEntryType = (number: number) => entryFields.filter(it => it.number === number).map(typeText)[0] ?? 'string'
  const mapType = `map<${formatEntryType(mapKeyFieldNumber)}, ${formatEntryType(mapValueFieldNumber)}>`
  return `${mapType} ${field.name} = ${field.number}${formatFieldOptions(field)};`
}

function enumLines(enumType: EnumDescriptor): readonly string[] {
  const values = (enumType.value ?? []).map(
    ({ name, number = 0, options }) => `${name} = ${number}${formatEnumValueOptions(options)};`,
  )
  return block(`${formatVisibility(enumType)}enum ${enumType.name}`, [
    ...formatOptionStatements('EnumOptions', enumType.options),
    ...reservedLines(enumType, 'inclusive'),
    ...values,
  ])
}

function extensionLines(extensions: readonly FieldDescriptor[] = [], file: FileDescriptor): readonly string[] {
  return extensions.flatMap(field => block(`extend ${field.extendee}`, [fieldLine(field, file)]))
}

const serviceLines = ({ name, method = [] }: ServiceDescriptor): readonly string[] =>
  block(
    `service ${name}`,
    method.map(rpc => {
      const request = `${rpc.client_streaming === true ? 'stream ' : ''}${rpc.input_type}`
      const response = `${rpc.server_streaming === true ? 'stream ' : ''}${rpc.output_type}`
      return `rpc ${rpc.name} (${request}) returns (${response});`
    }),
  )
