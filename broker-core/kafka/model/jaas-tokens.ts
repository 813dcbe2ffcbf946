// Splits a JAAS configuration into words, quoted texts and punctuation, and skips white space and comments. For example,
// `PlainLoginModule required username="alice";` has the tokens `PlainLoginModule`, `required`, `username`, `=`, `alice` and `;`.
// Kafka's parser of `sasl.jaas.config` and Java's parser of JAAS files have slightly different rules, so there are several syntaxes.

/** The patterns are sticky (flag `y`), so they match only at the current position. */
interface Syntax {
  /** One run of white space, or one comment. */
  readonly ignored: RegExp
  readonly word: RegExp
  /** A value without quotes. */
  readonly bareValue: RegExp
  /** The group `content` has the text between the quotes. */
  readonly quoted: RegExp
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
/** For a JAAS file. Accepts only double quotes. */
const fileSyntax: Syntax = { ignored, word: fileWord, bareValue: fileWord, quoted: /(")(?<content>(?:\\[\s\S]|[^"\\\r\n])*)"?/y }
/**
 * The fallback for a `sasl.jaas.config` that Kafka rejects. It has no comments. An unquoted value runs up to white space or a semicolon,
 * and a quoted one may span lines.
 */
const lenientSyntax: Syntax = {
  ignored: /\s+/y,
  word: /[\w$.\xa0-\uffff-]+/y,
  bareValue: /[^\s;"'][^\s;"]*/y,
  quoted: /(["'])(?<content>(?:\\[\s\S]|(?!\1)[^\\])*)\1/y,
}

const syntaxes = { property: propertySyntax, file: fileSyntax, lenient: lenientSyntax }

type ErrorClass = new (message: string) => Error

/** Reads tokens one by one. A `what` parameter describes the expected token for the error message. */
export class JaasTokens {
  readonly #source: string
  readonly #syntax: Syntax
  readonly #errorClass: ErrorClass
  #at = 0

  /** Syntax errors are instances of `errorClass`. */
  constructor(source: string, syntax: keyof typeof syntaxes, errorClass: ErrorClass) {
    this.#source = source
    this.#syntax = syntaxes[syntax]
    this.#errorClass = errorClass
  }

  /** Skips white space and comments, and then returns whether the text has ended. */
  isAtEnd(): boolean {
    let skipped = this.#take(this.#syntax.ignored)
    while (skipped !== undefined) skipped = this.#take(this.#syntax.ignored)
    return this.#at >= this.#source.length
  }

  /** Skips the punctuation character if it comes next, and returns whether it did. */
  skipIfNext(character: string): boolean {
    const isNext = !this.isAtEnd() && this.#source[this.#at] === character
    if (isNext) this.#at++
    return isNext
  }

  expect(character: string, what: string): void {
    if (!this.skipIfNext(character)) throw this.expected(what)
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
    return this.text('a value in double quotes', this.#syntax.bareValue)
  }

  expected(what: string): Error {
    return this.error(`expected ${what}`)
  }

  /** Creates an error with the current line and column. */
  error(problem: string): Error {
    const lines = this.#source.slice(0, this.#at).split(/\r\n?|\n/)
    return new this.#errorClass(`line ${lines.length}, column ${(lines.at(-1) ?? '').length + 1}: ${problem}`)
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
