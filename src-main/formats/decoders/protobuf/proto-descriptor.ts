// Turns a compiled .proto file (a `FileDescriptorProto` in Base64) back into source text. The descriptor is decoded to JSON, whose types
// are at the end of this file, and each `…Lines` function returns the source lines of one part. For example, in proto3 the field
// `{ name: 'id', number: 1, label: 'LABEL_OPTIONAL', type: 'TYPE_INT64' }` becomes `int64 id = 1;`.
import { type MessageType, ProtoTypes } from './proto-types.ts'
import { readProtobuf } from './protobuf-typed.ts'

const builtInTypes = new ProtoTypes([])
const findBuiltInMessage = (name: string) => builtInTypes.message(`google.protobuf.${name}`) as MessageType

/** Whether a schema is Base64. The source text of a .proto file never is, because it has spaces and punctuation. */
export const isCompiledProto = (schema: string): boolean => /^[A-Za-z0-9+/]{8,}={0,2}$/.test(schema)

/**
 * Returns the text of a .proto file. Clients with Google's libraries (Python, Go, C#) register the compiled form in Base64
 * instead. Custom options are left out, because the compiled form does not contain their names.
 */
export function decompileProto(schema: string): string {
  if (!isCompiledProto(schema)) return schema
  try {
    const file = JSON.parse(
      readProtobuf(findBuiltInMessage('FileDescriptorProto'), Buffer.from(schema, 'base64')),
    ) as FileDescriptor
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
    ...optionLines('FileOptions', file.options),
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

const isMapEntry = (message: MessageDescriptor | undefined): boolean => message?.options?.['map_entry'] === true

/** Returns the lines between the braces of a message. */
function bodyLines(message: MessageDescriptor, file: FileDescriptor): readonly string[] {
  const plainFields = (message.field ?? []).filter(field => !isMapOrGroup(field, message, file))
  return [
    ...optionLines('MessageOptions', message.options),
    ...reservedLines(message, 'exclusive'),
    ...(message.extension_range ?? []).map(range => `extensions ${rangeText(range, 'exclusive')};`),
    ...(message.nested_type ?? []).flatMap(nestedMessage => nestedMessageLines(nestedMessage, message, file)),
    ...(message.enum_type ?? []).flatMap(enumLines),
    ...plainFields.filter(field => !isInOneof(field)).map(field => fieldLine(field, file)),
    ...oneofLines(message, plainFields),
    ...extensionLines(message.extension, file),
  ]
}

/**
 * Writes a nested message, together with its field if it belongs to a map or a group. In a descriptor, each of those is a field plus a
 * nested message. For example, `map<string, int32> stock` is the repeated field `stock` plus the entry message `StockEntry`.
 */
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

const findNestedType = (field: FieldDescriptor, parent: MessageDescriptor): MessageDescriptor | undefined =>
  parent.nested_type?.find(it => field.type_name?.endsWith(`${parent.name}.${it.name}`))

const isMapOrGroup = (field: FieldDescriptor, parent: MessageDescriptor, file: FileDescriptor): boolean =>
  isMapEntry(findNestedType(field, parent)) || isGroup(field, file)

/** The compiler wraps each `optional` field of proto3 in a oneof of its own, which the source doesn't have and which doesn't count here. */
const isInOneof = (field: FieldDescriptor): boolean => field.oneof_index !== undefined && field.proto3_optional !== true

function oneofLines({ oneof_decl: oneofs = [] }: MessageDescriptor, fields: readonly FieldDescriptor[]): readonly string[] {
  return oneofs.flatMap((oneof, index) => {
    const oneofFields = fields.filter(field => isInOneof(field) && field.oneof_index === index)
    return oneofFields.length === 0 ? [] : block(`oneof ${oneof.name}`, oneofFields.map(unlabelledLine))
  })
}

/** Editions have no `group` syntax. There, `TYPE_GROUP` is an ordinary message field with another encoding. */
const isGroup = ({ type }: FieldDescriptor, { edition }: FileDescriptor): boolean =>
  type === 'TYPE_GROUP' && edition === undefined

const groupLines = (field: FieldDescriptor, body: MessageDescriptor, file: FileDescriptor): readonly string[] =>
  block(`${formatLabel(field)} group ${body.name} = ${field.number}`, bodyLines(body, file))

const formatLabel = ({ label }: FieldDescriptor): string => label?.replace('LABEL_', '').toLowerCase() ?? 'optional'
const typeText = ({ type = '', type_name: name }: FieldDescriptor): string => name ?? type.replace('TYPE_', '').toLowerCase()
const unlabelledLine = (field: FieldDescriptor): string =>
  `${typeText(field)} ${field.name} = ${field.number}${fieldOptions(field)};`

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
  return `${mapType} ${field.name} = ${field.number}${fieldOptions(field)};`
}

/** Returns the options in brackets that follow a field, such as ` [default = 5, deprecated = true]`, or an empty string. */
function fieldOptions(field: FieldDescriptor): string {
  const { name, json_name: jsonName, default_value: value, type = '' } = field
  const hasCustomJsonName = jsonName !== undefined && jsonName !== toCamelCase(name)
  return bracketOptions([
    ...(value === undefined ? [] : [`default = ${formatDefault(value, type)}`]),
    ...(hasCustomJsonName ? [`json_name = ${JSON.stringify(jsonName)}`] : []),
    ...optionTexts('FieldOptions', field.options),
  ])
}

const bracketOptions = (options: readonly string[]): string => (options.length === 0 ? '' : ` [${options.join(', ')}]`)

const toCamelCase = (name: string): string => name.replace(/_+(.?)/g, (_all, letter: string) => letter.toUpperCase())

/** The descriptor stores the default of a bytes field already escaped, and that of a string field unescaped. */
function formatDefault(value: string, type: string): string {
  if (type === 'TYPE_BYTES') return `"${value}"`
  return type === 'TYPE_STRING' ? JSON.stringify(value) : value
}

function enumLines(enumType: EnumDescriptor): readonly string[] {
  const values = (enumType.value ?? []).map(
    ({ name, number = 0, options }) => `${name} = ${number}${bracketOptions(optionTexts('EnumValueOptions', options))};`,
  )
  return block(`${formatVisibility(enumType)}enum ${enumType.name}`, [
    ...optionLines('EnumOptions', enumType.options),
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

function rangeText({ start = 0, end = 0 }: NumberRange, rangeEnd: RangeEnd): string {
  const last = rangeEnd === 'exclusive' ? end - 1 : end
  return last === start ? String(start) : `${start} to ${last >= fieldNumberMax ? 'max' : last}`
}

const optionLines = (optionsMessageName: string, options: Options | undefined): readonly string[] =>
  optionTexts(optionsMessageName, options).map(text => `option ${text};`)

/**
 * Formats each option as `name = value`, and nested ones as `features.field_presence = IMPLICIT`. Strings need quotes and enum names don't,
 * but both are strings in JSON. So each option's type is looked up in the built-in message, such as `FieldOptions`.
 */
function optionTexts(optionsMessageName: string, options: Options = {}, namePrefix = ''): readonly string[] {
  const message = findBuiltInMessage(optionsMessageName)
  return Object.entries(options).flatMap(([name, value]) => {
    const optionType = message.named(name)?.type
    if (optionType === undefined || Array.isArray(value)) return []
    if (typeof optionType === 'object' && optionType.kind === 'message')
      return optionTexts(optionType.fullName.replace('google.protobuf.', ''), value as Options, `${namePrefix}${name}.`)
    return [`${namePrefix}${name} = ${optionType === 'string' ? JSON.stringify(value) : String(value)}`]
  })
}

/** A compiled .proto file (`FileDescriptorProto`), as returned by the reader of Protobuf values. */
interface FileDescriptor {
  readonly package?: string
  readonly dependency?: readonly string[]
  readonly public_dependency?: readonly number[]
  readonly weak_dependency?: readonly number[]
  readonly option_dependency?: readonly string[]
  readonly message_type?: readonly MessageDescriptor[]
  readonly enum_type?: readonly EnumDescriptor[]
  readonly service?: readonly ServiceDescriptor[]
  readonly extension?: readonly FieldDescriptor[]
  readonly options?: Options
  readonly syntax?: string
  readonly edition?: string
}

type Options = Readonly<Record<string, unknown>>

/** `end` is exclusive, except for enums. */
interface NumberRange {
  readonly start?: number
  readonly end?: number
}

interface MessageDescriptor {
  readonly name: string
  readonly visibility?: string
  readonly field?: readonly FieldDescriptor[]
  readonly nested_type?: readonly MessageDescriptor[]
  readonly enum_type?: readonly EnumDescriptor[]
  readonly extension?: readonly FieldDescriptor[]
  readonly extension_range?: readonly NumberRange[]
  readonly oneof_decl?: readonly { readonly name: string }[]
  readonly reserved_range?: readonly NumberRange[]
  readonly reserved_name?: readonly string[]
  readonly options?: Options
}

interface FieldDescriptor {
  readonly name: string
  readonly number: number
  /** For example `LABEL_REPEATED`. */
  readonly label?: string
  /** For example `TYPE_INT64`. */
  readonly type?: string
  readonly type_name?: string
  readonly extendee?: string
  readonly default_value?: string
  readonly json_name?: string
  readonly oneof_index?: number
  readonly proto3_optional?: boolean
  readonly options?: Options
}

interface EnumDescriptor {
  readonly name: string
  readonly visibility?: string
  readonly value?: readonly { readonly name: string; readonly number?: number; readonly options?: Options }[]
  readonly reserved_range?: readonly NumberRange[]
  readonly reserved_name?: readonly string[]
  readonly options?: Options
}

interface ServiceDescriptor {
  readonly name: string
  readonly method?: readonly {
    readonly name: string
    readonly input_type: string
    readonly output_type: string
    readonly client_streaming?: boolean
    readonly server_streaming?: boolean
  }[]
}
