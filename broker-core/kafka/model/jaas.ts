/** One entry of JAAS: `org.example.LoginModule required name="value" …;`. */
export interface LoginModule {
  readonly module: string
  readonly options: Readonly<Record<string, string>>
}

/** The login modules of each section of a JAAS file, such as `KafkaServer` and `KafkaClient`. */
export type JaasSections = ReadonlyMap<string, readonly LoginModule[]>

/** JAAS that cannot be read. The message says where and what is expected there; it never quotes the text, which has passwords. */
export class JaasError extends Error {
  override readonly name = 'JaasError'
}

/**
 * Reads a value of `sasl.jaas.config` as Kafka does. Where Kafka rejects it only because a number or a value with punctuation has no
 * quotes, or because quotes span lines, the value is read as it was meant. Throws JaasError, also for a second module.
 */
export function parseLoginModule(text: string): LoginModule {
  try {
    return readOnlyOneModule(new Tokens(text, propertySyntax))
  } catch (error) {
    const lenientResult = tryParse(() => readOnlyOneModule(new Tokens(text, lenientSyntax)))
    if (lenientResult === undefined) throw error
    return lenientResult
  }
}

/** For the settings of a client, where the last semicolon may be missing. Undefined for anything but one login module. */
export const parseJaas = (text: string): LoginModule | undefined =>
  tryParse(() => parseLoginModule(text)) ?? tryParse(() => parseLoginModule(`${text};`))

/**
 * Reads the file that `-Djava.security.auth.login.config` names, as Java does. `${name}` in a value stands for one of Java's system
 * properties. Throws JaasError.
 */
export function parseJaasFile(text: string, systemProperties: ReadonlyMap<string, string> = new Map()): JaasSections {
  const tokens = new Tokens(text, { ...fileSyntax, expand: value => expandProperties(value, systemProperties) })
  const sections = new Map<string, readonly LoginModule[]>()
  while (!tokens.isAtEnd()) {
    const name = tokens.text('the name of a section, such as KafkaServer')
    if (sections.has(name)) throw tokens.error(`the section ${name} is there twice: keep one`)
    tokens.expect('{', 'an opening brace after the name of the section')
    const modules: LoginModule[] = []
    while (!tokens.skip('}')) modules.push(readModule(tokens))
    tokens.expect(';', 'a semicolon after the closing brace')
    sections.set(name, modules)
  }
  return sections
}

/** The login modules of a broker's listener: those of `<listener in lower case>.KafkaServer`, otherwise those of `KafkaServer`. */
export function serverModules(sections: JaasSections, listener: string): readonly LoginModule[] {
  const listenerModules = sections.get(`${listener.toLowerCase()}.KafkaServer`) ?? []
  return listenerModules.length > 0 ? listenerModules : (sections.get('KafkaServer') ?? [])
}

/** A login module as a value of `sasl.jaas.config`. */
export function loginModuleText({ module, options }: LoginModule): string {
  const pairs = Object.entries(options).map(([name, value]) => ` ${quoteIfNeeded(name)}=${jaasQuoted(value)}`)
  return `${quoteIfNeeded(module)} required${pairs.join('')};`
}

/** Any text as the value of an option, with its quotes. */
export const jaasQuoted = (text: string): string =>
  `"${text.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\r', '\\r')}"`

const quoteIfNeeded = (name: string): string => (/^[A-Za-z_][\w.$-]*$/.test(name) ? name : jaasQuoted(name))

function tryParse(parse: () => LoginModule): LoginModule | undefined {
  try {
    return parse()
  } catch (error) {
    if (error instanceof JaasError) return undefined
    throw error
  }
}

function readOnlyOneModule(tokens: Tokens): LoginModule {
  const module = readModule(tokens)
  if (!tokens.isAtEnd()) throw tokens.expected('the end, since there can be only one login module')
  return module
}

function readModule(tokens: Tokens): LoginModule {
  const module = tokens.text('the class of a login module')
  const expectedFlag = 'required, requisite, sufficient or optional after the class'
  if (!/^(required|requisite|sufficient|optional)$/i.test(tokens.text(expectedFlag)))
    throw tokens.error(`expected ${expectedFlag}`)
  const options = new Map<string, string>()
  while (!tokens.skip(';')) {
    const name = tokens.text('name="value", or a semicolon after the last option')
    tokens.expect('=', 'an equals sign after the name of the option')
    options.set(name, tokens.value())
  }
  return { module, options: Object.fromEntries(options) }
}

/** Kafka's parser of `sasl.jaas.config` and Java's parser of JAAS files accept different unquoted text. The patterns are sticky. */
interface Syntax {
  /** One run of white space, or one comment. */
  readonly gap: RegExp
  readonly word: RegExp
  /** A value without quotes. */
  readonly bareValue: RegExp
  /** The group `content` has the text between the quotes. */
  readonly quoted: RegExp
  /** Undefined when the value names something that does not exist. */
  readonly expand?: (value: string) => string | undefined
}

/** Any slash outside quotes begins a comment, which takes the next character even if that ends the line. */
const gap = /[\0- ]+|\/\*[\s\S]*?(?:\*\/|$)|\/[\s\S]?[^\r\n]*/y
const propertyWord = /[A-Za-z$_\xa0-\uffff][\w$.\xa0-\uffff-]*/y
const fileWord = /[A-Za-z$_*\xa0-\uffff][\w$*.\xa0-\uffff-]*/y

/** Quotes also end with their line. */
const propertySyntax: Syntax = {
  gap,
  word: propertyWord,
  bareValue: propertyWord,
  quoted: /(["'])(?<content>(?:\\[\s\S]|(?!\1)[^\\\r\n])*)\1?/y,
}
const fileSyntax: Syntax = { gap, word: fileWord, bareValue: fileWord, quoted: /(")(?<content>(?:\\[\s\S]|[^"\\\r\n])*)"?/y }
const lenientSyntax: Syntax = {
  gap: /\s+/y,
  word: /[\w$.\xa0-\uffff-]+/y,
  bareValue: /[^\s;"'][^\s;"]*/y,
  quoted: /(["'])(?<content>(?:\\[\s\S]|(?!\1)[^\\])*)\1/y,
}

class Tokens {
  readonly #source: string
  readonly #syntax: Syntax
  #at = 0

  constructor(source: string, syntax: Syntax) {
    this.#source = source
    this.#syntax = syntax
  }

  /** Also skips white space and comments. */
  isAtEnd(): boolean {
    while (this.#take(this.#syntax.gap) !== undefined);
    return this.#at >= this.#source.length
  }

  /** Skips the punctuation character if it comes next. */
  skip(character: string): boolean {
    const isNext = !this.isAtEnd() && this.#source[this.#at] === character
    if (isNext) this.#at++
    return isNext
  }

  expect(character: string, what: string): void {
    if (!this.skip(character)) throw this.expected(what)
  }

  /** A word, or a text in quotes. */
  text(what: string, word: RegExp = this.#syntax.word): string {
    if (this.isAtEnd()) throw this.expected(what)
    const quoted = this.#take(this.#syntax.quoted)?.groups?.['content']
    const text = quoted === undefined ? this.#take(word)?.[0] : resolveEscapes(quoted)
    if (text === undefined) throw this.expected(what)
    return text
  }

  value(): string {
    const { bareValue, expand } = this.#syntax
    const written = this.text('a value in double quotes', bareValue)
    const value = expand === undefined ? written : expand(written)
    if (value === undefined) throw this.error('a value has ${…} with a name that is not set: give it with -Dname=value')
    return value
  }

  expected(what: string): JaasError {
    return this.error(`expected ${what}`)
  }

  error(problem: string): JaasError {
    const lines = this.#source.slice(0, this.#at).split(/\r\n?|\n/)
    return new JaasError(`line ${lines.length}, column ${(lines.at(-1) ?? '').length + 1}: ${problem}`)
  }

  #take(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.#at
    const match = pattern.exec(this.#source) ?? undefined
    if (match !== undefined) this.#at = pattern.lastIndex
    return match
  }
}

const escapes: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' }

/** Resolves escapes in the same way as Java's StreamTokenizer. */
const resolveEscapes = (text: string): string =>
  text.replace(/\\(?:([0-3]?[0-7]{1,2})|([\s\S]))/g, (_all, octal: string | undefined, character: string) =>
    octal === undefined ? (escapes[character] ?? character) : String.fromCharCode(Number.parseInt(octal, 8)),
  )

/**
 * Replaces each `${name}` with its system property. `${{…}}` stays as it is, and `${/}` is a slash. Like Java, rejects a value that names
 * an unset property or that becomes empty, by returning undefined.
 */
function expandProperties(value: string, systemProperties: ReadonlyMap<string, string>): string | undefined {
  let areAllSet = true
  const result = value.replace(/\$\{\{[\s\S]*?(?:\}\}|$)|\$\{([^}]*)\}/g, (match, name: string | undefined) => {
    if (name === undefined) return match
    const replacement = name === '/' ? '/' : systemProperties.get(name)
    areAllSet &&= replacement !== undefined
    return replacement ?? ''
  })
  return areAllSet && (result !== '' || value === '') ? result : undefined
}
