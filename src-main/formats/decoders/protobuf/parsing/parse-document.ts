// A recursive-descent parser for .proto files, with one method for each construct of the grammar.
// - `tokens.peek()` returns the next token, and `tokens.take()` also consumes it.
// - `tokens.skip(x)` consumes the next token only if it is x, and returns whether it did. `tokens.expect(x)` throws unless it is x.
// - `tokens.word('a field')` consumes an identifier. Its argument goes into the error "expected the name of a field".
// - `tokens.withRange(parse)` adds to the result of `parse` the range of the text that it has consumed.
import { parseNumberRanges, parseSignedNumber, parseUnsignedNumber } from './parse-numbers.ts'
import { parseFieldOptions, parseOption, parseStringLiteral } from './parse-options.ts'
import { ProtoTokens } from './proto-tokens.ts'
import {
  parseDottedName,
  type DocumentEnum,
  type DocumentExtend,
  type DocumentField,
  type DocumentMessage,
  type DocumentOneof,
  type DocumentService,
  type ProtoDocument,
  type ProtoOption,
  type Reserved,
  type Visibility,
} from './proto-document.ts'

/** `depth` counts the messages that enclose a definition. */
const topLevelDepth = 0
const depthMax = 64
/** What `tokens.peek()` returns after the last token. */
const endOfFile = ''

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
    while (tokens.peek() !== endOfFile) {
      const word = tokens.peek()
      if (word === 'syntax' || word === 'edition') this.#syntax = [tokens.take(), this.#parseSyntaxVersion()]
      else if (tokens.skip('package')) packageName = this.#parsePackage()
      else if (tokens.skip('import')) imports.push(this.#parseImport())
      else if (tokens.skip('service')) services.push(this.#parseService())
      else if (!this.#tryParseDefinition(file, topLevelDepth))
        tokens.fail(`${JSON.stringify(word)} is not expected in a .proto file`)
    }
    return { ...file, syntax: this.#syntax, package: packageName, imports, services }
  }

  #parsePackage(): string {
    const name = parseDottedName(this.#tokens, 'a package')
    this.#tokens.expect(';')
    return name
  }

  /** The path may follow a modifier, as in `import public "a.proto"`. Without one, `kind` is empty. */
  #parseImport(): ProtoDocument['imports'][number] {
    const hasModifier = /^\w/.test(this.#tokens.peek())
    const kind = hasModifier ? this.#tokens.take() : ''
    const path = parseStringLiteral(this.#tokens)
    this.#tokens.expect(';')
    return { kind, path }
  }

  #parseSyntaxVersion(): string {
    this.#tokens.expect('=')
    const value = parseStringLiteral(this.#tokens)
    this.#tokens.expect(';')
    return value
  }

  /** Parses a definition that is allowed both in a file and in a message, and adds it to the scope. Returns false if none starts here. */
  #tryParseDefinition(scope: ScopeContent, depth: number): boolean {
    const tokens = this.#tokens
    const visibility = this.#parseVisibility()
    // A lone semicolon is an empty statement.
    if (tokens.skip(';')) return true
    if (tokens.skip('option')) scope.options.push(this.#parseOptionStatement())
    else if (tokens.peek() === 'message') scope.messages.push({ ...this.#parseMessageDefinition(depth), visibility })
    else if (tokens.peek() === 'enum') scope.enums.push({ ...this.#parseEnumDefinition(), visibility })
    else if (tokens.skip('extend')) scope.extends.push(this.#parseExtend(depth))
    else return false
    return true
  }

  /** Consumes the first word of `export message …` or `local enum …`, if it comes next. Only files that declare an edition have these. */
  #parseVisibility(): Visibility | undefined {
    const [syntaxKeyword] = this.#syntax ?? []
    if (syntaxKeyword !== 'edition' || !/^(?:export|local)$/.test(this.#tokens.peek())) return undefined
    // The word can also begin a field's type, as in `export.v1.Job job = 1;`.
    const isBeforeDefinition = /^(?:message|enum)$/.test(this.#tokens.peekSecond())
    return isBeforeDefinition ? (this.#tokens.take() as Visibility) : undefined
  }

  /** The range of a message, enum or oneof includes its keyword, so the keyword is consumed only inside of `withRange`. */
  #parseMessageDefinition(depth: number): DocumentMessage {
    return this.#tokens.withRange(() => this.#parseMessage(this.#parseKeywordAndName('a message'), depth))
  }

  #parseEnumDefinition(): DocumentEnum {
    return this.#tokens.withRange(() => this.#parseEnum(this.#parseKeywordAndName('an enum')))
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

  /** Parses the body of a message, including its braces. */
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

  #parseExtend(depth: number): DocumentExtend {
    const extendedMessage = parseDottedName(this.#tokens, 'a message')
    const fields: DocumentField[] = []
    this.#tokens.expect('{')
    while (!this.#tokens.skip('}')) {
      if (this.#tokens.skip(';')) continue
      fields.push(this.#parseField(depth))
    }
    return { of: extendedMessage, fields }
  }

  #parseField(depth: number): DocumentField {
    const tokens = this.#tokens
    return tokens.withRange(() => {
      const label = labels.has(tokens.peek()) ? (tokens.take() as DocumentField['label']) : undefined
      const types = this.#parseFieldType()
      const name = tokens.word('a field')
      tokens.expect('=')
      const field = { label, ...types, name, number: parseUnsignedNumber(tokens), options: parseFieldOptions(tokens) }
      // A `group` of proto2 declares a field and a nested message at once.
      if (field.type === 'group' && tokens.peek() === '{')
        return { ...field, body: tokens.withRange(() => this.#parseMessage(name, depth + 1)) }
      tokens.expect(';')
      return field
    })
  }

  /** Parses a type name, or `map<KEY, VALUE>`. For a map, `type` is the type of its values. */
  #parseFieldType(): Pick<DocumentField, 'type' | 'keyType'> {
    const first = parseDottedName(this.#tokens, 'a type')
    // Without `<`, `map` is an ordinary type name.
    if (first !== 'map' || !this.#tokens.skip('<')) return { type: first, keyType: undefined }
    const keyType = parseDottedName(this.#tokens, 'a type')
    this.#tokens.expect(',')
    const type = parseDottedName(this.#tokens, 'a type')
    this.#tokens.expect('>')
    return { type, keyType }
  }

  #parseReserved(): readonly Reserved[] {
    const reserved = parseNumberRanges(this.#tokens)
    this.#tokens.expect(';')
    return reserved
  }

  #parseExtensions(): DocumentMessage['extensions'][number] {
    const extensions = { numbers: parseNumberRanges(this.#tokens), options: parseFieldOptions(this.#tokens) }
    this.#tokens.expect(';')
    return extensions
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
      else if (!tokens.skip(';')) values.push(this.#parseEnumValue())
    return { name, options, reserved, values }
  }

  #parseEnumValue(): DocumentEnum['values'][number] {
    const name = this.#tokens.word('a value')
    this.#tokens.expect('=')
    const value = { name, number: parseSignedNumber(this.#tokens), options: parseFieldOptions(this.#tokens) }
    this.#tokens.expect(';')
    return value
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
    const request = this.#parseMethodType()
    this.#tokens.expect('returns')
    const response = this.#parseMethodType()
    return { name, options: this.#parseMethodOptions(), types: [request, response] }
  }

  /** A method ends with a semicolon, or with a block of options. */
  #parseMethodOptions(): readonly ProtoOption[] {
    const options: ProtoOption[] = []
    if (!this.#tokens.skip('{')) {
      this.#tokens.expect(';')
      return options
    }
    while (!this.#tokens.skip('}')) {
      if (this.#tokens.skip(';')) continue
      this.#tokens.expect('option')
      options.push(this.#parseOptionStatement())
    }
    return options
  }

  #parseMethodType(): { readonly isStream: boolean; readonly type: string } {
    this.#tokens.expect('(')
    const isStream = this.#tokens.skip('stream')
    const type = parseDottedName(this.#tokens, 'a message')
    this.#tokens.expect(')')
    return { isStream, type }
  }
}
