// Parses and writes JAAS configurations, in two forms: the value of `sasl.jaas.config`, which is one login module, and a JAAS file, which
// has named sections of login modules. Both use the same tokenizer, with slightly different syntax rules.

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
 * Parses a value of `sasl.jaas.config` as Kafka does. If that fails, it tries again with a lenient syntax, which allows unquoted numbers
 * and punctuation, and line breaks within quotes. Throws JaasError if both fail, or if there is more than one module.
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

/** Like `parseLoginModule`, but accepts a missing final semicolon, and returns undefined instead of throwing. For client settings. */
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

/** Formats a login module as a value of `sasl.jaas.config`. */
export function loginModuleText({ module, options }: LoginModule): string {
  const pairs = Object.entries(options).map(([name, value]) => ` ${quoteIfNeeded(name)}=${jaasQuoted(value)}`)
  return `${quoteIfNeeded(module)} required${pairs.join('')};`
}

/** Quotes and escapes a text, so that it can be the value of an option. */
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
  readonly ignored: RegExp
  readonly word: RegExp
  /** A value without quotes. */
  readonly bareValue: RegExp
  /** The group `content` has the text between the quotes. */
  readonly quoted: RegExp
  /** Replaces the `${…}` references in a value. Returns undefined if one of them cannot be resolved. */
  readonly expand?: (value: string) => string | undefined
}

const whiteSpace = /[\0- ]+/
const blockComment = /\/\*[\s\S]*?(?:\*\/|$)/
/** As in Java's tokenizer, even a single slash begins a line comment. The character after it is skipped even if it is a line break. */
const lineComment = /\/[\s\S]?[^\r\n]*/
const ignored = new RegExp([whiteSpace, blockComment, lineComment].map(pattern => pattern.source).join('|'), 'y')
/** A word is like a Java identifier that may also contain dots and hyphens. In a file, it may contain asterisks too. */
const propertyWord = /[A-Za-z$_\xa0-\uffff][\w$.\xa0-\uffff-]*/y
const fileWord = /[A-Za-z$_*\xa0-\uffff][\w$*.\xa0-\uffff-]*/y

/**
 * For `sasl.jaas.config`. Accepts single and double quotes. As in Java, a quoted text without a closing quote ends at the end of its
 * line.
 */
const propertySyntax: Syntax = {
  ignored,
  word: propertyWord,
  bareValue: propertyWord,
  // The content consists of backslash escapes, and of any characters but the opening quote (`\1`) and line breaks.
  quoted: /(["'])(?<content>(?:\\[\s\S]|(?!\1)[^\\\r\n])*)\1?/y,
}
/** Accepts only double quotes. */
const fileSyntax: Syntax = { ignored, word: fileWord, bareValue: fileWord, quoted: /(")(?<content>(?:\\[\s\S]|[^"\\\r\n])*)"?/y }
/** Has no comments. An unquoted value runs up to white space or a semicolon, and a quoted one may span lines. */
const lenientSyntax: Syntax = {
  ignored: /\s+/y,
  word: /[\w$.\xa0-\uffff-]+/y,
  bareValue: /[^\s;"'][^\s;"]*/y,
  quoted: /(["'])(?<content>(?:\\[\s\S]|(?!\1)[^\\])*)\1/y,
}

/** Reads tokens one by one. A `what` parameter describes the expected token for the error message. */
class Tokens {
  readonly #source: string
  readonly #syntax: Syntax
  #at = 0

  constructor(source: string, syntax: Syntax) {
    this.#source = source
    this.#syntax = syntax
  }

  /** Skips white space and comments, and then returns whether the text has ended. */
  isAtEnd(): boolean {
    let skipped = this.#take(this.#syntax.ignored)
    while (skipped !== undefined) skipped = this.#take(this.#syntax.ignored)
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

  /** Reads a word, or a text in quotes. */
  text(what: string, word: RegExp = this.#syntax.word): string {
    if (this.isAtEnd()) throw this.expected(what)
    const quoted = this.#take(this.#syntax.quoted)?.groups?.['content']
    const text = quoted === undefined ? this.#take(word)?.[0] : resolveEscapes(quoted)
    if (text === undefined) throw this.expected(what)
    return text
  }

  /** Reads the value of an option. */
  value(): string {
    const { bareValue, expand } = this.#syntax
    const rawValue = this.text('a value in double quotes', bareValue)
    const value = expand === undefined ? rawValue : expand(rawValue)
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

  /** Moves past the pattern if it matches at the current position. */
  #take(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.#at
    const match = pattern.exec(this.#source) ?? undefined
    if (match !== undefined) this.#at = pattern.lastIndex
    return match
  }
}

const escapes: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' }

/** A backslash, followed by either an octal number up to 377 or any one character. */
const escapeSequence = /\\(?:(?<octal>[0-3]?[0-7]{1,2})|(?<character>[\s\S]))/g

/** Resolves escapes in the same way as Java's StreamTokenizer. */
const resolveEscapes = (text: string): string =>
  text.replace(escapeSequence, (_all, octal: string | undefined, character: string) =>
    octal === undefined ? (escapes[character] ?? character) : String.fromCharCode(Number.parseInt(octal, 8)),
  )

/** `${{…}}`, which runs to the end of the value if it is not closed. */
const doubleBraces = /\$\{\{[\s\S]*?(?:\}\}|$)/
const propertyReference = /\$\{(?<name>[^}]*)\}/
const doubleBracesOrReference = new RegExp(`${doubleBraces.source}|${propertyReference.source}`, 'g')

/**
 * Replaces each `${name}` with its system property. `${{…}}` stays as it is, and `${/}` is a slash. Like Java, rejects a value that names
 * an unset property or that becomes empty, by returning undefined.
 */
function expandProperties(value: string, systemProperties: ReadonlyMap<string, string>): string | undefined {
  let areAllSet = true
  const result = value.replace(doubleBracesOrReference, (match, name: string | undefined) => {
    if (name === undefined) return match
    const replacement = name === '/' ? '/' : systemProperties.get(name)
    areAllSet &&= replacement !== undefined
    return replacement ?? ''
  })
  const hasBecomeEmpty = result === '' && value !== ''
  return areAllSet && !hasBecomeEmpty ? result : undefined
}
