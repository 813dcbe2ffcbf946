import { type MessageType, ProtoTypes } from './proto-types.ts'
import { readProtobuf } from './protobuf-typed.ts'

const types = new ProtoTypes([])
const typeNamed = (name: string) => types.message(`google.protobuf.${name}`) as MessageType

/** A .proto file has spaces and punctuation, which Base64 does not. */
export const isCompiledProto = (schema: string): boolean => /^[A-Za-z0-9+/]{8,}={0,2}$/.test(schema)

/**
 * Returns the text of a .proto file. Clients with Google's libraries (Python, Go, C#) register the compiled form in Base64
 * instead. Custom options are left out, because the compiled form does not contain their names.
 */
export function decompileProto(schema: string): string {
  if (!isCompiledProto(schema)) return schema
  try {
    const file = JSON.parse(readProtobuf(typeNamed('FileDescriptorProto'), Buffer.from(schema, 'base64'))) as FileDescriptor
    return `${fileLines(file).join('\n')}\n`
  } catch {
    // A single word is not a .proto file either. The parser will report the error.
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

/**
 * Message indexes count the entry messages of maps. Beside other nested messages, entries therefore stay messages, as in Confluent's
 * registry: every client then counts alike, wherever the fields are moved.
 */
function bodyLines(message: MessageDescriptor, file: FileDescriptor): readonly string[] {
  const { name, field: fields = [], nested_type: nested = [], oneof_decl: oneofs = [] } = message
  const findNestedType = (field: FieldDescriptor) => nested.find(it => field.type_name?.endsWith(`${name}.${it.name}`))
  const isMapOrGroup = (field: FieldDescriptor) => isMapEntry(findNestedType(field)) || isGroup(field, file)
  const plain = fields.filter(field => !isMapOrGroup(field))
  const keepsEntries = !nested.every(isMapEntry)
  const isOutsideOneof = (field: FieldDescriptor) => field.oneof_index === undefined || field.proto3_optional === true
  return [
    ...optionLines('MessageOptions', message.options),
    ...reservedLines(message, 1),
    ...(message.extension_range ?? []).map(range => `extensions ${rangeText(range, 1)};`),
    ...nested.flatMap(inner => {
      const field = fields.find(other => isMapOrGroup(other) && findNestedType(other) === inner)
      if (field === undefined) return messageLines(inner, file)
      if (isGroup(field, file)) return groupLines(field, inner, file)
      return keepsEntries ? [fieldLine(field, file), ...messageLines(inner, file)] : [mapLine(field, inner)]
    }),
    ...(message.enum_type ?? []).flatMap(enumLines),
    ...plain.filter(isOutsideOneof).map(field => fieldLine(field, file)),
    ...oneofs.flatMap((oneof, index) => {
      const own = plain.filter(field => !isOutsideOneof(field) && field.oneof_index === index)
      return own.length === 0 ? [] : block(`oneof ${oneof.name}`, own.map(unlabelledLine))
    }),
    ...extensionLines(message.extension, file),
  ]
}

const isGroup = ({ type }: FieldDescriptor, { edition }: FileDescriptor): boolean =>
  type === 'TYPE_GROUP' && edition === undefined

const groupLines = (field: FieldDescriptor, body: MessageDescriptor, file: FileDescriptor): readonly string[] =>
  block(`${formatLabel(field)} group ${body.name} = ${field.number}`, bodyLines(body, file))

const formatLabel = ({ label }: FieldDescriptor): string => label?.replace('LABEL_', '').toLowerCase() ?? 'optional'
const typeText = ({ type = '', type_name: name }: FieldDescriptor): string => name ?? type.replace('TYPE_', '').toLowerCase()
const unlabelledLine = (field: FieldDescriptor): string =>
  `${typeText(field)} ${field.name} = ${field.number}${fieldOptions(field)};`

function fieldLine(field: FieldDescriptor, { syntax, edition }: FileDescriptor): string {
  const label = formatLabel(field)
  const isImplied = label === 'optional' && (edition !== undefined || (syntax === 'proto3' && field.proto3_optional !== true))
  return `${isImplied ? '' : `${label} `}${unlabelledLine(field)}`
}

function mapLine(field: FieldDescriptor, { field: parts = [] }: MessageDescriptor): string {
  const formatPartType = (number: number) => parts.filter(it => it.number === number).map(typeText)[0] ?? 'string'
  return `map<${formatPartType(1)}, ${formatPartType(2)}> ${field.name} = ${field.number}${fieldOptions(field)};`
}

function fieldOptions(field: FieldDescriptor): string {
  const { name, json_name: json, default_value: value, type = '' } = field
  const usualJson = name.replace(/_+(.?)/g, (_all, letter: string) => letter.toUpperCase())
  const parts = [
    ...(value === undefined ? [] : [`default = ${/STRING|BYTES/.test(type) ? quoted(value, type) : value}`]),
    ...(json === undefined || json === usualJson ? [] : [`json_name = ${JSON.stringify(json)}`]),
    ...optionTexts('FieldOptions', field.options),
  ]
  return parts.length === 0 ? '' : ` [${parts.join(', ')}]`
}

/** Bytes are already escaped. */
const quoted = (value: string, type: string): string => (type === 'TYPE_BYTES' ? `"${value}"` : JSON.stringify(value))

function enumLines(of: EnumDescriptor): readonly string[] {
  const values = (of.value ?? []).map(({ name, number = 0, options }) => {
    const parts = optionTexts('EnumValueOptions', options)
    return `${name} = ${number}${parts.length === 0 ? '' : ` [${parts.join(', ')}]`};`
  })
  return block(`${formatVisibility(of)}enum ${of.name}`, [
    ...optionLines('EnumOptions', of.options),
    ...reservedLines(of, 0),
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

/** `endOffset` is 1 if the end of a range is exclusive, and 0 if it is inclusive. */
function reservedLines(of: Pick<MessageDescriptor, 'reserved_range' | 'reserved_name'>, endOffset: number): readonly string[] {
  const ranges = of.reserved_range ?? []
  const names = of.reserved_name ?? []
  return [
    ...(ranges.length === 0 ? [] : [`reserved ${ranges.map(range => rangeText(range, endOffset)).join(', ')};`]),
    ...(names.length === 0 ? [] : [`reserved ${names.map(name => JSON.stringify(name)).join(', ')};`]),
  ]
}

function rangeText({ start = 0, end = 0 }: NumberRange, endOffset: number): string {
  const last = end - endOffset
  return last === start ? String(start) : `${start} to ${last >= 536_870_911 ? 'max' : last}`
}

const optionLines = (type: string, options: Options | undefined): readonly string[] =>
  optionTexts(type, options).map(text => `option ${text};`)

/** Strings and enum names look the same in JSON, but not in a .proto file. */
function optionTexts(type: string, options: Options = {}, before = ''): readonly string[] {
  const message = typeNamed(type)
  return Object.entries(options).flatMap(([name, value]) => {
    const of = message.named(name)?.type
    if (of === undefined || Array.isArray(value)) return []
    if (typeof of === 'object' && of.kind === 'message')
      return optionTexts(of.fullName.replace('google.protobuf.', ''), value as Options, `${before}${name}.`)
    return [`${before}${name} = ${of === 'string' ? JSON.stringify(value) : String(value)}`]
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
