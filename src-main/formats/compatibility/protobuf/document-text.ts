import { declaredType, importKinds, numberMax } from '../../decoders/protobuf/proto-document.ts'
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
} from '../../decoders/protobuf/proto-document.ts'

/** Writes a .proto file as Confluent's registry stores it, because GUIDs are calculated from that text. */
export function formatDocument(document: ProtoDocument): string {
  const { syntax, imports } = document
  const head = [
    ...(syntax === undefined ? [] : [`${syntax[0]} = "${syntax[1]}";`]),
    ...(document.package === undefined ? [] : [`package ${document.package};`]),
  ]
  const imported = (kind: string) =>
    imports.filter(it => it.kind === kind).map(({ path }) => `import ${kind === '' ? '' : `${kind} `}"${path}";`)
  const sections = [
    importKinds.flatMap(imported),
    document.options.map(optionLine),
    [...document.messages.map(messageText), ...document.enums.map(enumText)],
    document.extends.map(extendText),
    document.services.map(serviceText),
  ]
  const text = [...head, ...sections.filter(it => it.length > 0).flatMap(it => ['', ...it])].join('\n')
  return text === '' ? '' : `${text}\n`
}

/** Formats a block in braces, with a blank line between its sections. */
function block(head: string, sections: readonly (readonly string[])[]): string {
  const filled = sections.filter(it => it.length > 0)
  if (filled.length === 0) return `${head} {}`
  return `${head} {\n${filled.map(lines => lines.map(indented).join('')).join('\n')}}`
}

/** Empty lines are indented, too. */
const indented = (text: string): string =>
  text
    .split('\n')
    .map(line => `  ${line}\n`)
    .join('')

const formatHead = (keyword: string, { name, visibility }: DocumentMessage | DocumentEnum): string =>
  `${visibility === undefined ? '' : `${visibility} `}${keyword} ${name}`

function messageText(message: DocumentMessage): string {
  return block(formatHead('message', message), listBodySections(message))
}

function listBodySections(message: DocumentMessage): readonly (readonly string[])[] {
  return [
    message.reserved.map(reservedLine),
    message.options.map(optionLine),
    message.fields.filter(field => field.body === undefined).map(fieldText),
    message.oneofs.map(oneofText),
    message.fields.filter(field => field.body !== undefined).map(fieldText),
    message.extensions.map(({ numbers, options }) => `extensions ${numbers.map(rangeText).join(', ')}${optionList(options)};`),
    message.extends.map(extendText),
    [...message.messages.map(messageText), ...message.enums.map(enumText)],
  ]
}

const oneofText = ({ name, options, fields }: DocumentOneof): string =>
  block(`oneof ${name}`, [
    options.map(optionLine),
    fields.filter(field => field.body === undefined).map(fieldText),
    fields.filter(field => field.body !== undefined).map(fieldText),
  ])

const extendText = ({ of, fields }: DocumentExtend): string => block(`extend ${of}`, [fields.map(fieldText)])

function fieldText(field: DocumentField): string {
  const start = `${declaredType(field)} ${field.name} = ${field.number}`
  if (field.body !== undefined) return block(start, listBodySections(field.body))
  const trailingNames = ['default', 'json_name']
  const leading = field.options.filter(({ name }) => !trailingNames.includes(name))
  const trailing = trailingNames.flatMap(name => field.options.filter(option => option.name === name))
  return `${start}${optionList([...leading, ...trailing])};`
}

const enumText = (of: DocumentEnum): string =>
  block(formatHead('enum', of), [
    [
      ...of.reserved.map(reservedLine),
      ...of.options.map(optionLine),
      ...of.values.map(value => `${value.name} = ${value.number}${optionList(value.options)};`),
    ],
  ])

const serviceText = ({ name, options, methods }: DocumentService): string =>
  block(`service ${name}`, [
    options.map(optionLine),
    methods.map(method => {
      const [request = '', response = ''] = method.types.map(({ isStream, type }) => `${isStream ? 'stream ' : ''}${type}`)
      const head = `rpc ${method.name} (${request}) returns (${response})`
      return method.options.length === 0 ? `${head};` : `${block(head, [method.options.map(optionLine)])};`
    }),
  ])

const reservedLine = (reserved: readonly Reserved[]): string => `reserved ${reserved.map(rangeText).join(', ')};`

function rangeText(range: Reserved): string {
  if (typeof range === 'string') return JSON.stringify(range)
  if (typeof range === 'number') return String(range)
  return `${range[0]} to ${range[1] >= numberMax ? 'max' : range[1]}`
}

const optionText = ({ name, value }: ProtoOption): string =>
  `${name} = ${value.kind === 'list' ? listText(value.items.map(valueText)) : valueText(value)}`
const optionLine = (option: ProtoOption): string => `option ${optionText(option)};`
const optionList = (options: readonly ProtoOption[]): string =>
  options.length === 0 ? '' : ` ${listText(options.map(optionText))}`

/** A list with a single item stays on one line. */
const listText = (items: readonly string[]): string => (items.length === 1 ? `[${items[0]}]` : formatOnePerLine(items, '[', ']'))

function valueText(value: OptionValue): string {
  switch (value.kind) {
    case 'text':
      return `"${escaped(value.text)}"`
    case 'plain':
      return value.text
    case 'members':
      return formatOnePerLine(
        [...value.members].map(([name, member]) => `${name}: ${valueText(member)}`),
        '{',
        '}',
      )
    case 'list':
      return formatOnePerLine(value.items.map(valueText), '[', ']')
  }
}

const formatOnePerLine = (items: readonly string[], open: string, close: string): string =>
  `${open}\n${items.map((item, index) => indented(index < items.length - 1 ? `${item},` : item)).join('')}${close}`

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
const escaped = (text: string): string => Array.from(text, character => escapes[character] ?? character).join('')
