// A recursive-descent parser for .proto files. The functions at the top parse options and literals; `DocumentParser` parses the rest.
// Of the token methods, `peek` returns the next token (empty at the end), `take` consumes it, `skip(x)` consumes it only if it is x and
// returns whether it did, and `expect(x)` throws unless it is x. Arguments such as 'a field' are used in error messages.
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

const depthMax = 64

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
  // The tokenizer splits `1e-5` into `1e`, `-` and `5`.
  const continuesWithExponent = /^\d[\d.]*e$/i.test(text)
  if (!continuesWithExponent) return `${sign}${point}${text}`
  const exponentSign = tokens.skip('-') ? '-' : ''
  tokens.skip('+')
  return `${sign}${point}${text}${exponentSign}${tokens.take()}`
}

/** Reads `{a: 1, b {c: 2}}` or `<a: 1>`. The values of a member that is repeated are collected into a list. */
function parseMessageLiteral(tokens: ProtoTokens, depth: number): OptionValue {
  const end = tokens.take() === '{' ? '}' : '>'
  const members = new Map<string, OptionValue>()
  while (!tokens.skip(end)) {
    const name = parseMemberName(tokens)
    // The colon is optional before a message or a list.
    if (!tokens.skip(':') && !/^[{<[]$/.test(tokens.peek())) tokens.fail(`expected a value for ${name}`)
    const value = parseValue(tokens, depth + 1)
    const earlierValue = members.get(name)
    members.set(name, earlierValue === undefined ? value : { kind: 'list', items: [...toItems(earlierValue), ...toItems(value)] })
    if (!tokens.skip(',')) tokens.skip(';')
  }
  return { kind: 'members', members }
}

const toItems = (value: OptionValue): readonly OptionValue[] => (value.kind === 'list' ? value.items : [value])

/** Reads a plain name, an extension (`[shop.hint]`) or the type URL of an Any (`[type.googleapis.com/shop.Order]`). */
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
export const parseDocument = (text: string): ProtoDocument => new DocumentParser(new ProtoTokens(text)).parseFile()

const labels: ReadonlySet<string> = new Set(['optional', 'required', 'repeated'])

type WithoutRange<T> = Omit<T, 'range'>

/** The definitions of a file or message, which are added as they are parsed. */
interface ScopeContent {
  readonly options: ProtoOption[]
  readonly messages: DocumentMessage[]
  readonly enums: DocumentEnum[]
  readonly extends: DocumentExtend[]
}

const emptyScope = (): ScopeContent => ({ options: [], messages: [], enums: [], extends: [] })

class DocumentParser {
  readonly #tokens: ProtoTokens
  #syntax: ProtoDocument['syntax']

  constructor(tokens: ProtoTokens) {
    this.#tokens = tokens
  }

  parseFile(): ProtoDocument {
    const tokens = this.#tokens
    const file = emptyScope()
    const imports = [] as ProtoDocument['imports'][number][]
    const services = [] as DocumentService[]
    let packageName: string | undefined
    while (tokens.peek() !== '') {
      const word = tokens.peek()
      if (word === 'syntax' || word === 'edition') this.#syntax = [tokens.take(), this.#parseSyntaxVersion()]
      else if (tokens.skip('package')) {
        packageName = parseDottedName(tokens, 'a package')
        tokens.expect(';')
      } else if (tokens.skip('import')) {
        // The path may follow a modifier, as in `import public "a.proto"`.
        imports.push({ kind: /^\w/.test(tokens.peek()) ? tokens.take() : '', path: parseStringLiteral(tokens) })
        tokens.expect(';')
      } else if (tokens.skip('service')) services.push(this.#parseService())
      else if (!this.#tryParseDefinition(file, 0)) tokens.fail(`${JSON.stringify(word)} is not expected in a .proto file`)
    }
    return { ...file, syntax: this.#syntax, package: packageName, imports, services }
  }

  #parseSyntaxVersion(): string {
    this.#tokens.expect('=')
    const value = parseStringLiteral(this.#tokens)
    this.#tokens.expect(';')
    return value
  }

  /** Parses a definition that is allowed both in a file and in a message, and adds it to the scope. Returns false if none starts here. */
  #tryParseDefinition(scope: ScopeContent, depth: number, visibility?: Visibility): boolean {
    const tokens = this.#tokens
    if (tokens.skip(';')) return true
    if (tokens.skip('option')) scope.options.push(this.#parseOptionStatement())
    else if (tokens.peek() === 'message')
      scope.messages.push({
        ...tokens.withRange(() => this.#parseMessage(this.#parseKeywordAndName('a message'), depth)),
        visibility,
      })
    else if (tokens.peek() === 'enum')
      scope.enums.push({ ...tokens.withRange(() => this.#parseEnum(this.#parseKeywordAndName('an enum'))), visibility })
    else if (tokens.skip('extend'))
      scope.extends.push({ of: parseDottedName(tokens, 'a message'), fields: this.#parseExtendBody(depth) })
    else if (visibility === undefined && this.#isAtVisibilityKeyword())
      return this.#tryParseDefinition(scope, depth, tokens.take() as Visibility)
    else return false
    return true
  }

  /** Only files that declare an edition can write `export message …` or `local enum …`. */
  #isAtVisibilityKeyword(): boolean {
    const [syntaxKeyword] = this.#syntax ?? []
    return syntaxKeyword === 'edition' && /^(?:export|local)$/.test(this.#tokens.peek())
  }

  /** Consumes a keyword such as `message`, and returns the name that follows it. */
  #parseKeywordAndName(what: string): string {
    this.#tokens.take()
    return this.#tokens.word(what)
  }

  #parseOptionStatement(): ProtoOption {
    const option = parseOption(this.#tokens)
    this.#tokens.expect(';')
    return option
  }

  #parseMessage(name: string, depth: number): WithoutRange<DocumentMessage> {
    const tokens = this.#tokens
    if (depth > depthMax) tokens.fail('messages are nested too deeply')
    const reserved: (readonly Reserved[])[] = []
    const extensions: DocumentMessage['extensions'][number][] = []
    const scope = emptyScope()
    const fields = [] as DocumentField[]
    const oneofs = [] as DocumentOneof[]
    tokens.expect('{')
    while (!tokens.skip('}'))
      if (tokens.skip('reserved')) reserved.push(this.#parseReserved())
      else if (tokens.skip('extensions')) extensions.push(this.#parseExtensions())
      else if (tokens.peek() === 'oneof')
        oneofs.push(tokens.withRange(() => this.#parseOneof(this.#parseKeywordAndName('a oneof'), depth)))
      else if (!this.#tryParseDefinition(scope, depth + 1)) fields.push(this.#parseField(depth))
    return { ...scope, name, reserved, fields, oneofs, extensions }
  }

  #parseOneof(name: string, depth: number): WithoutRange<DocumentOneof> {
    const options = [] as ProtoOption[]
    const fields = [] as DocumentField[]
    this.#tokens.expect('{')
    while (!this.#tokens.skip('}'))
      if (this.#tokens.skip('option')) options.push(this.#parseOptionStatement())
      else if (!this.#tokens.skip(';')) fields.push(this.#parseField(depth))
    return { name, options, fields }
  }

  #parseExtendBody(depth: number): readonly DocumentField[] {
    const fields: DocumentField[] = []
    this.#tokens.expect('{')
    while (!this.#tokens.skip('}')) if (!this.#tokens.skip(';')) fields.push(this.#parseField(depth))
    return fields
  }

  #parseField(depth: number): DocumentField {
    const tokens = this.#tokens
    return tokens.withRange(() => {
      const label = labels.has(tokens.peek()) ? (tokens.take() as DocumentField['label']) : undefined
      const types = this.#parseFieldType()
      const name = tokens.word('a field')
      tokens.expect('=')
      const field = { label, ...types, name, number: this.#parseInteger(), options: parseFieldOptions(tokens) }
      if (field.type === 'group' && tokens.peek() === '{')
        return { ...field, body: tokens.withRange(() => this.#parseMessage(name, depth + 1)) }
      tokens.expect(';')
      return field
    })
  }

  #parseFieldType(): Pick<DocumentField, 'type' | 'keyType'> {
    const first = parseDottedName(this.#tokens, 'a type')
    if (first !== 'map' || !this.#tokens.skip('<')) return { type: first, keyType: undefined }
    const keyType = parseDottedName(this.#tokens, 'a type')
    this.#tokens.expect(',')
    const type = parseDottedName(this.#tokens, 'a type')
    this.#tokens.expect('>')
    return { type, keyType }
  }

  #parseSignedInteger(): number {
    // Subtracting from 0 turns `-0` into 0, whereas negating would not.
    return this.#tokens.skip('-') ? 0 - this.#parseInteger() : this.#parseInteger()
  }

  /** A leading zero means octal, as in C. */
  #parseInteger(): number {
    const token = this.#tokens.take()
    const number = /^0\d+$/.test(token) ? Number.parseInt(token, 8) : Number(token)
    if (!/^\d/.test(token) || !Number.isInteger(number)) this.#tokens.fail(`${JSON.stringify(token)} is not a number`)
    return number
  }

  #parseReserved(): readonly Reserved[] {
    const reserved = this.#parseRanges()
    this.#tokens.expect(';')
    return reserved
  }

  #parseExtensions(): DocumentMessage['extensions'][number] {
    const extensions = { numbers: this.#parseRanges(), options: parseFieldOptions(this.#tokens) }
    this.#tokens.expect(';')
    return extensions
  }

  #parseRanges(): readonly Reserved[] {
    const list: Reserved[] = []
    do list.push(this.#parseRangeOrName())
    while (this.#tokens.skip(','))
    return list
  }

  /** Reads `5`, `9 to 11`, `100 to max`, or a field name with or without quotes. */
  #parseRangeOrName(): Reserved {
    const next = this.#tokens.peek()
    if (/^["']/.test(next)) return parseStringLiteral(this.#tokens)
    if (/^[A-Za-z_]/.test(next)) return this.#tokens.take()
    const from = this.#parseSignedInteger()
    if (!this.#tokens.skip('to')) return from
    return [from, this.#tokens.skip('max') ? numberMax : this.#parseSignedInteger()]
  }

  #parseEnum(name: string): WithoutRange<DocumentEnum> {
    const tokens = this.#tokens
    const values: DocumentEnum['values'][number][] = []
    const options = [] as ProtoOption[]
    const reserved = [] as (readonly Reserved[])[]
    tokens.expect('{')
    while (!tokens.skip('}'))
      if (tokens.skip('option')) options.push(this.#parseOptionStatement())
      else if (tokens.skip('reserved')) reserved.push(this.#parseReserved())
      else if (!tokens.skip(';')) {
        const value = tokens.word('a value')
        tokens.expect('=')
        values.push({ name: value, number: this.#parseSignedInteger(), options: parseFieldOptions(tokens) })
        tokens.expect(';')
      }
    return { name, options, reserved, values }
  }

  #parseService(): DocumentService {
    const name = this.#tokens.word('a service')
    const options = [] as ProtoOption[]
    const methods = [] as DocumentService['methods'][number][]
    this.#tokens.expect('{')
    while (!this.#tokens.skip('}'))
      if (this.#tokens.skip('option')) options.push(this.#parseOptionStatement())
      else if (this.#tokens.skip('rpc')) methods.push(this.#parseMethod())
      else this.#tokens.expect(';')
    return { name, options, methods }
  }

  #parseMethod(): DocumentService['methods'][number] {
    const name = this.#tokens.word('a method')
    const options = [] as ProtoOption[]
    const request = this.#parseMethodType()
    this.#tokens.expect('returns')
    const types = [request, this.#parseMethodType()]
    if (this.#tokens.skip('{')) {
      while (!this.#tokens.skip('}')) {
        if (this.#tokens.skip(';')) continue
        this.#tokens.expect('option')
        options.push(this.#parseOptionStatement())
      }
    } else this.#tokens.expect(';')
    return { name, options, types }
  }

  #parseMethodType(): { readonly isStream: boolean; readonly type: string } {
    this.#tokens.expect('(')
    const isStream = this.#tokens.skip('stream')
    const type = parseDottedName(this.#tokens, 'a message')
    this.#tokens.expect(')')
    return { isStream, type }
  }
}
