// Formats a parsed .proto file exactly as Confluent's Schema Registry does. The registry calculates a schema's GUID from that text, so the
// order of the declarations and all whitespace must match. Declarations of one kind form a *section*, and blank lines separate sections.
// For example, `message A { int32 id=1; reserved 2; }` gets the line `reserved 2;`, a blank line, and then the line `int32 id = 1;`.
import { declaredType, importKinds, numberMax } from '../../decoders/protobuf/parsing/proto-document.ts'
import type {
  DocumentEnum,
  DocumentExtend,
  DocumentField,
  DocumentMessage,
  DocumentOneof,
  DocumentService,
  OptionValue,
  ProtoDocument,
  ProtoOption,
  Reserved,
} from '../../decoders/protobuf/parsing/proto-document.ts'

export function formatDocument(document: ProtoDocument): string {
  const { syntax, imports } = document
  const headLines = [
    ...(syntax === undefined ? [] : [formatSyntax(syntax)]),
    ...(document.package === undefined ? [] : [`package ${document.package};`]),
  ]
  const sections = [
    importKinds.flatMap(kind => imports.filter(it => it.kind === kind).map(formatImport)),
    document.options.map(formatOptionStatement),
    [...document.messages.map(formatMessage), ...document.enums.map(formatEnum)],
    document.extends.map(formatExtend),
    document.services.map(formatService),
  ]
  const blankLine = ''
  const bodyLines = sections.filter(section => section.length > 0).flatMap(section => [blankLine, ...section])
  const text = [...headLines, ...bodyLines].join('\n')
  return text === '' ? '' : `${text}\n`
}

/** Gives `syntax = "proto3";` or `edition = "2023";`. */
const formatSyntax = ([keyword, version]: NonNullable<ProtoDocument['syntax']>): string => `${keyword} = "${version}";`

/** `kind` is a modifier such as `public`, or empty for a plain import. */
const formatImport = ({ kind, path }: ProtoDocument['imports'][number]): string =>
  kind === '' ? `import "${path}";` : `import ${kind} "${path}";`

/** Formats a block in braces, with a blank line between its sections. */
function formatBlock(head: string, sections: readonly (readonly string[])[]): string {
  const nonEmptySections = sections.filter(section => section.length > 0)
  if (nonEmptySections.length === 0) return `${head} {}`
  const body = nonEmptySections.map(section => section.map(indent).join('')).join('\n')
  return `${head} {\n${body}}`
}

/** Indents every line, even an empty one, and ends it with a line break. */
const indent = (text: string): string =>
  text
    .split('\n')
    .map(line => `  ${line}\n`)
    .join('')

const formatHead = (keyword: string, { name, visibility }: DocumentMessage | DocumentEnum): string =>
  `${visibility === undefined ? '' : `${visibility} `}${keyword} ${name}`

function formatMessage(message: DocumentMessage): string {
  return formatBlock(formatHead('message', message), listBodySections(message))
}

/** A proto2 group declares a field and its message type at once, so it is the only kind of field with a body. */
const isGroup = (field: DocumentField): boolean => field.body !== undefined

function listBodySections(message: DocumentMessage): readonly (readonly string[])[] {
  return [
    message.reserved.map(formatReserved),
    message.options.map(formatOptionStatement),
    message.fields.filter(field => !isGroup(field)).map(formatField),
    message.oneofs.map(formatOneof),
    message.fields.filter(isGroup).map(formatField),
    message.extensions.map(
      ({ numbers, options }) => `extensions ${numbers.map(formatRange).join(', ')}${formatInlineOptions(options)};`,
    ),
    message.extends.map(formatExtend),
    [...message.messages.map(formatMessage), ...message.enums.map(formatEnum)],
  ]
}

const formatOneof = ({ name, options, fields }: DocumentOneof): string =>
  formatBlock(`oneof ${name}`, [
    options.map(formatOptionStatement),
    fields.filter(field => !isGroup(field)).map(formatField),
    fields.filter(isGroup).map(formatField),
  ])

const formatExtend = ({ of: extendee, fields }: DocumentExtend): string =>
  formatBlock(`extend ${extendee}`, [fields.map(formatField)])

function formatField(field: DocumentField): string {
  const declaration = `${declaredType(field)} ${field.name} = ${field.number}`
  if (field.body !== undefined) return formatBlock(declaration, listBodySections(field.body))
  // The registry puts these two options last, in this order.
  const trailingNames = ['default', 'json_name']
  const leadingOptions = field.options.filter(({ name }) => !trailingNames.includes(name))
  const trailingOptions = trailingNames.flatMap(name => field.options.filter(option => option.name === name))
  return `${declaration}${formatInlineOptions([...leadingOptions, ...trailingOptions])};`
}

/** Unlike a message, an enum has only one section. */
const formatEnum = (definition: DocumentEnum): string =>
  formatBlock(formatHead('enum', definition), [
    [
      ...definition.reserved.map(formatReserved),
      ...definition.options.map(formatOptionStatement),
      ...definition.values.map(value => `${value.name} = ${value.number}${formatInlineOptions(value.options)};`),
    ],
  ])

const formatService = ({ name, options, methods }: DocumentService): string =>
  formatBlock(`service ${name}`, [
    options.map(formatOptionStatement),
    methods.map(method => {
      const [request = '', response = ''] = method.types.map(({ isStream, type }) => `${isStream ? 'stream ' : ''}${type}`)
      const head = `rpc ${method.name} (${request}) returns (${response})`
      return method.options.length === 0 ? `${head};` : `${formatBlock(head, [method.options.map(formatOptionStatement)])};`
    }),
  ])

const formatReserved = (reserved: readonly Reserved[]): string => `reserved ${reserved.map(formatRange).join(', ')};`

function formatRange(range: Reserved): string {
  if (typeof range === 'string') return JSON.stringify(range)
  if (typeof range === 'number') return String(range)
  const [from, to] = range
  return `${from} to ${to >= numberMax ? 'max' : to}`
}

const formatOption = ({ name, value }: ProtoOption): string =>
  `${name} = ${value.kind === 'list' ? formatList(value.items.map(formatValue)) : formatValue(value)}`
const formatOptionStatement = (option: ProtoOption): string => `option ${formatOption(option)};`
/** Formats the options that follow a field, an enum value or an extension range, such as ` [deprecated = true]`. */
const formatInlineOptions = (options: readonly ProtoOption[]): string =>
  options.length === 0 ? '' : ` ${formatList(options.map(formatOption))}`

/** A list with a single item stays on one line. */
const formatList = (items: readonly string[]): string =>
  items.length === 1 ? `[${items[0]}]` : formatOnePerLine(items, '[', ']')

function formatValue(value: OptionValue): string {
  switch (value.kind) {
    case 'text':
      return `"${escapeString(value.text)}"`
    case 'plain':
      return value.text
    case 'members':
      return formatOnePerLine(
        [...value.members].map(([name, member]) => `${name}: ${formatValue(member)}`),
        '{',
        '}',
      )
    case 'list':
      return formatOnePerLine(value.items.map(formatValue), '[', ']')
  }
}

const formatOnePerLine = (items: readonly string[], open: string, close: string): string =>
  `${open}\n${items.map((item, index) => indent(index < items.length - 1 ? `${item},` : item)).join('')}${close}`

const escapes: Readonly<Record<string, string>> = {
  '\x07': '\\a',
  '\b': '\\b',
  '\f': '\\f',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\v': '\\v',
  '\\': '\\\\',
  "'": "\\'",
  '"': '\\"',
}
const escapeString = (text: string): string => Array.from(text, character => escapes[character] ?? character).join('')
