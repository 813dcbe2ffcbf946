import { ProtoTokens } from './proto-tokens.ts'
import {
  parseDottedName,
  numberMax,
  type DocumentEnum,
  type DocumentExtend,
  type DocumentField,
  type DocumentMessage,
  type DocumentOneof,
  type DocumentService,
  type ProtoDocument,
  type ProtoOption,
  type Reserved,
  type OptionValue,
  type Visibility,
} from './proto-document.ts'

/** Reads `[a = 1, (b) = {c: 2}]`, which may be missing. */
function parseFieldOptions(tokens: ProtoTokens): readonly ProtoOption[] {
  const options: ProtoOption[] = []
  if (!tokens.skip('[')) return options
  do options.push(parseOption(tokens))
  while (tokens.skip(','))
  tokens.expect(']')
  return options
}

/** Reads a name and a value: `(shop.hint).text = "x"`. */
function parseOption(tokens: ProtoTokens): ProtoOption {
  let name = ''
  do {
    const isCustom = tokens.skip('(')
    const part = isCustom ? parseDottedName(tokens, 'an option') : tokens.word('an option')
    if (isCustom) tokens.expect(')')
    name += `${name === '' ? '' : '.'}${isCustom ? `(${part})` : part}`
  } while (tokens.skip('.'))
  tokens.expect('=')
  return { name, value: parseValue(tokens, 0) }
}

function parseValue(tokens: ProtoTokens, depth: number): OptionValue {
  if (depth > depthMax) tokens.fail('the values of options are nested too deeply')
  const next = tokens.peek()
  if (next === '{' || next === '<') return parseMessageLiteral(tokens, depth)
  if (next === '[') return parseList(tokens, depth)
  if (/^["']/.test(next)) return { kind: 'text', text: parseStringLiteral(tokens) }
  return { kind: 'plain', text: /^[A-Za-z_]/.test(next) ? parseDottedName(tokens, 'a value') : parseNumber(tokens) }
}

/** Adjacent string literals are concatenated. */
function parseStringLiteral(tokens: ProtoTokens): string {
  if (!/^["']/.test(tokens.peek())) tokens.fail('expected a text in quotes')
  let text = ''
  while (/^["']/.test(tokens.peek())) text += unescapeText(tokens.take().slice(1, -1))
  return text
}

/** A number with its sign and exponent, or `-inf`. */
function parseNumber(tokens: ProtoTokens): string {
  const sign = tokens.skip('-') ? '-' : ''
  tokens.skip('+')
  const point = tokens.skip('.') ? '.' : ''
  const text = tokens.take()
  if (!/^\w/.test(text)) tokens.fail(`${JSON.stringify(text)} is not a value`)
  if (!/^\d[\d.]*e$/i.test(text)) return `${sign}${point}${text}`
  const exponentSign = tokens.skip('-') ? '-' : ''
  tokens.skip('+')
  return `${sign}${point}${text}${exponentSign}${tokens.take()}`
}

function parseMessageLiteral(tokens: ProtoTokens, depth: number): OptionValue {
  const end = tokens.take() === '{' ? '}' : '>'
  const members = new Map<string, OptionValue>()
  while (!tokens.skip(end)) {
    const name = parseMemberName(tokens)
    if (!tokens.skip(':') && !/^[{<[]$/.test(tokens.peek())) tokens.fail(`expected a value for ${name}`)
    const value = parseValue(tokens, depth + 1)
    const before = members.get(name)
    members.set(name, before === undefined ? value : { kind: 'list', items: [...toItems(before), ...toItems(value)] })
    if (!tokens.skip(',')) tokens.skip(';')
  }
  return { kind: 'members', members }
}

const toItems = (value: OptionValue): readonly OptionValue[] => (value.kind === 'list' ? value.items : [value])

/** `[shop.hint]` names an extension. */
function parseMemberName(tokens: ProtoTokens): string {
  if (!tokens.skip('[')) return tokens.word('a member')
  let name = parseDottedName(tokens, 'an extension')
  while (tokens.skip('/')) name += `/${parseDottedName(tokens, 'a type')}`
  tokens.expect(']')
  return `[${name}]`
}

function parseList(tokens: ProtoTokens, depth: number): OptionValue {
  tokens.expect('[')
  const items: OptionValue[] = []
  while (!tokens.skip(']')) {
    items.push(parseValue(tokens, depth + 1))
    tokens.skip(',')
  }
  return { kind: 'list', items }
}

const escapes: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' }

const escapeSequence = /\\(?:[0-7]{1,3}|[xX][\da-fA-F]{1,2}|u[\da-fA-F]{4}|.)/gs

const unescapeText = (text: string): string => text.replace(escapeSequence, sequence => decodeEscape(sequence.slice(1)))

/** `body` follows the backslash: octal digits, `x` or `u` with hex digits, or a single character. */
function decodeEscape(body: string): string {
  if (/^[0-7]/.test(body)) return String.fromCharCode(Number.parseInt(body, 8))
  if (body.length > 1) return String.fromCharCode(Number.parseInt(body.slice(1), 16))
  return escapes[body] ?? body
}

/** Parses a .proto file into a full syntax tree, for decoders, the registry and the Schemas page. Throws an Error that names the line. */
export const parseDocument = (text: string): ProtoDocument => new DocumentParser(new ProtoTokens(text)).file()

const labels: ReadonlySet<string> = new Set(['optional', 'required', 'repeated'])
const depthMax = 64

type WithoutRange<T> = Omit<T, 'range'>

interface OpenScope {
  readonly options: ProtoOption[]
  readonly messages: DocumentMessage[]
  readonly enums: DocumentEnum[]
  readonly extends: DocumentExtend[]
}

const emptyScope = (): OpenScope => ({ options: [], messages: [], enums: [], extends: [] })

class DocumentParser {
  readonly #tokens: ProtoTokens
  #syntax: ProtoDocument['syntax']

  constructor(tokens: ProtoTokens) {
    this.#tokens = tokens
  }

  file(): ProtoDocument {
    const tokens = this.#tokens
    const file = emptyScope()
    const imports = [] as ProtoDocument['imports'][number][]
    const services = [] as DocumentService[]
    let name: string | undefined
    while (tokens.peek() !== '') {
      const word = tokens.peek()
      if (word === 'syntax' || word === 'edition') this.#syntax = [tokens.take(), this.#setting()]
      else if (tokens.skip('package')) {
        name = parseDottedName(tokens, 'a package')
        tokens.expect(';')
      } else if (tokens.skip('import')) {
        imports.push({ kind: /^\w/.test(tokens.peek()) ? tokens.take() : '', path: parseStringLiteral(tokens) })
        tokens.expect(';')
      } else if (tokens.skip('service')) services.push(this.#service())
      else if (!this.#definition(file, 0)) tokens.fail(`${JSON.stringify(word)} is not expected in a .proto file`)
    }
    return { ...file, syntax: this.#syntax, package: name, imports, services }
  }

  #setting(): string {
    this.#tokens.expect('=')
    const value = parseStringLiteral(this.#tokens)
    this.#tokens.expect(';')
    return value
  }

  /** Parses a definition that is allowed both in a file and in a message, and adds it to the scope. Returns false if none starts here. */
  #definition(scope: OpenScope, depth: number, visibility?: Visibility): boolean {
    const tokens = this.#tokens
    if (tokens.skip(';')) return true
    if (tokens.skip('option')) scope.options.push(this.#option())
    else if (tokens.peek() === 'message')
      scope.messages.push({ ...tokens.withRange(() => this.#message(this.#named('a message'), depth)), visibility })
    else if (tokens.peek() === 'enum')
      scope.enums.push({ ...tokens.withRange(() => this.#enum(this.#named('an enum'))), visibility })
    else if (tokens.skip('extend')) scope.extends.push({ of: parseDottedName(tokens, 'a message'), fields: this.#fields(depth) })
    else if (this.#syntax?.[0] === 'edition' && visibility === undefined && /^(?:export|local)$/.test(tokens.peek()))
      return this.#definition(scope, depth, tokens.take() as Visibility)
    else return false
    return true
  }

  /** The name that follows a keyword. */
  #named(what: string): string {
    this.#tokens.take()
    return this.#tokens.word(what)
  }

  #option(): ProtoOption {
    const option = parseOption(this.#tokens)
    this.#tokens.expect(';')
    return option
  }

  #message(name: string, depth: number): WithoutRange<DocumentMessage> {
    const tokens = this.#tokens
    if (depth > depthMax) tokens.fail('messages are nested too deeply')
    const reserved: (readonly Reserved[])[] = []
    const extensions: DocumentMessage['extensions'][number][] = []
    const own = emptyScope()
    const fields = [] as DocumentField[]
    const oneofs = [] as DocumentOneof[]
    tokens.expect('{')
    while (!tokens.skip('}'))
      if (tokens.skip('reserved')) reserved.push(this.#reserved())
      else if (tokens.skip('extensions')) extensions.push(this.#extensions())
      else if (tokens.peek() === 'oneof') oneofs.push(tokens.withRange(() => this.#oneof(this.#named('a oneof'), depth)))
      else if (!this.#definition(own, depth + 1)) fields.push(this.#field(depth))
    return { ...own, name, reserved, fields, oneofs, extensions }
  }

  #oneof(name: string, depth: number): WithoutRange<DocumentOneof> {
    const options = [] as ProtoOption[]
    const fields = [] as DocumentField[]
    this.#tokens.expect('{')
    while (!this.#tokens.skip('}'))
      if (this.#tokens.skip('option')) options.push(this.#option())
      else if (!this.#tokens.skip(';')) fields.push(this.#field(depth))
    return { name, options, fields }
  }

  #fields(depth: number): readonly DocumentField[] {
    const fields: DocumentField[] = []
    this.#tokens.expect('{')
    while (!this.#tokens.skip('}')) if (!this.#tokens.skip(';')) fields.push(this.#field(depth))
    return fields
  }

  #field(depth: number): DocumentField {
    const tokens = this.#tokens
    return tokens.withRange(() => {
      const label = labels.has(tokens.peek()) ? (tokens.take() as DocumentField['label']) : undefined
      const types = this.#types()
      const name = tokens.word('a field')
      tokens.expect('=')
      const field = { label, ...types, name, number: this.#number(), options: parseFieldOptions(tokens) }
      if (field.type === 'group' && tokens.peek() === '{')
        return { ...field, body: tokens.withRange(() => this.#message(name, depth + 1)) }
      tokens.expect(';')
      return field
    })
  }

  #types(): Pick<DocumentField, 'type' | 'keyType'> {
    const first = parseDottedName(this.#tokens, 'a type')
    if (first !== 'map' || !this.#tokens.skip('<')) return { type: first, keyType: undefined }
    const keyType = parseDottedName(this.#tokens, 'a type')
    this.#tokens.expect(',')
    const type = parseDottedName(this.#tokens, 'a type')
    this.#tokens.expect('>')
    return { type, keyType }
  }

  #signedNumber(): number {
    return this.#tokens.skip('-') ? 0 - this.#number() : this.#number()
  }

  /** A leading zero means octal, as in C. */
  #number(): number {
    const token = this.#tokens.take()
    const number = /^0\d+$/.test(token) ? Number.parseInt(token, 8) : Number(token)
    if (!/^\d/.test(token) || !Number.isInteger(number)) this.#tokens.fail(`${JSON.stringify(token)} is not a number`)
    return number
  }

  #reserved(): readonly Reserved[] {
    const reserved = this.#ranges()
    this.#tokens.expect(';')
    return reserved
  }

  #extensions(): DocumentMessage['extensions'][number] {
    const extensions = { numbers: this.#ranges(), options: parseFieldOptions(this.#tokens) }
    this.#tokens.expect(';')
    return extensions
  }

  #ranges(): readonly Reserved[] {
    const list: Reserved[] = []
    do list.push(this.#range())
    while (this.#tokens.skip(','))
    return list
  }

  #range(): Reserved {
    const next = this.#tokens.peek()
    if (/^["']/.test(next)) return parseStringLiteral(this.#tokens)
    if (/^[A-Za-z_]/.test(next)) return this.#tokens.take()
    const from = this.#signedNumber()
    if (!this.#tokens.skip('to')) return from
    return [from, this.#tokens.skip('max') ? numberMax : this.#signedNumber()]
  }

  #enum(name: string): WithoutRange<DocumentEnum> {
    const tokens = this.#tokens
    const values: DocumentEnum['values'][number][] = []
    const options = [] as ProtoOption[]
    const reserved = [] as (readonly Reserved[])[]
    tokens.expect('{')
    while (!tokens.skip('}'))
      if (tokens.skip('option')) options.push(this.#option())
      else if (tokens.skip('reserved')) reserved.push(this.#reserved())
      else if (!tokens.skip(';')) {
        const value = tokens.word('a value')
        tokens.expect('=')
        values.push({ name: value, number: this.#signedNumber(), options: parseFieldOptions(tokens) })
        tokens.expect(';')
      }
    return { name, options, reserved, values }
  }

  #service(): DocumentService {
    const name = this.#tokens.word('a service')
    const options = [] as ProtoOption[]
    const methods = [] as DocumentService['methods'][number][]
    this.#tokens.expect('{')
    while (!this.#tokens.skip('}'))
      if (this.#tokens.skip('option')) options.push(this.#option())
      else if (this.#tokens.skip('rpc')) methods.push(this.#method())
      else this.#tokens.expect(';')
    return { name, options, methods }
  }

  #method(): DocumentService['methods'][number] {
    const name = this.#tokens.word('a method')
    const options = [] as ProtoOption[]
    const request = this.#messageType()
    this.#tokens.expect('returns')
    const types = [request, this.#messageType()]
    if (this.#tokens.skip('{')) {
      while (!this.#tokens.skip('}')) {
        if (this.#tokens.skip(';')) continue
        this.#tokens.expect('option')
        options.push(this.#option())
      }
    } else this.#tokens.expect(';')
    return { name, options, types }
  }

  #messageType(): { readonly isStream: boolean; readonly type: string } {
    this.#tokens.expect('(')
    const isStream = this.#tokens.skip('stream')
    const type = parseDottedName(this.#tokens, 'a message')
    this.#tokens.expect(')')
    return { isStream, type }
  }
}
