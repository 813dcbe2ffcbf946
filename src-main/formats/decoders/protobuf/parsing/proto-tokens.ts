/** Where a part of a .proto file is, in characters. */
export interface ProtoRange {
  /** The end of the token before it. Only comments and white space lie between that and `from`. */
  readonly previousTo: number
  readonly from: number
  readonly to: number
}

/** Splits a .proto file into words, numbers, quoted strings and symbols. Skips comments and white space. */
export class ProtoTokens {
  readonly #text: string
  /** The position up to which the text has been scanned, including a token that was only peeked at. */
  #at = 0
  #peekedToken: string | undefined
  /** The start of the token that was scanned last. Errors report its line. */
  #tokenStart = 0
  /** The end of the token that was taken last. */
  #takenEnd = 0

  constructor(text: string) {
    this.#text = text
  }

  /** Returns the next token without consuming it, or an empty string at the end of the text. */
  peek(): string {
    return (this.#peekedToken ??= this.#readToken())
  }

  /** Returns the token after the next one, without consuming either. */
  peekSecond(): string {
    this.peek()
    const at = this.#at
    const tokenStart = this.#tokenStart
    const token = this.#readToken()
    this.#at = at
    this.#tokenStart = tokenStart
    return token
  }

  take(): string {
    const token = this.peek()
    this.#peekedToken = undefined
    this.#takenEnd = this.#at
    return token
  }

  /** Runs `read`, and adds the range that it consumed to its result. */
  withRange<T extends object>(read: () => T): T & { readonly range: ProtoRange } {
    this.peek()
    const previousTo = this.#takenEnd
    const from = this.#tokenStart
    return { ...read(), range: { previousTo, from, to: this.#takenEnd } }
  }

  /** Consumes the token if it is the next one. */
  skip(token: string): boolean {
    if (this.peek() !== token) return false
    this.take()
    return true
  }

  expect(token: string): void {
    if (!this.skip(token)) this.fail(`expected ${JSON.stringify(token)}, but found ${this.#describeNextToken()}`)
  }

  /** Takes an identifier. `what` says what it names, for the error message. */
  word(what: string): string {
    if (!/^[A-Za-z_]/.test(this.peek())) this.fail(`expected the name of ${what}, but found ${this.#describeNextToken()}`)
    return this.take()
  }

  fail(problem: string): never {
    const line = this.#text.slice(0, this.#tokenStart).split(/\r\n|\r|\n/).length
    throw new Error(`line ${line}: ${problem}`)
  }

  #describeNextToken(): string {
    const token = this.peek()
    return token === '' ? 'the end' : JSON.stringify(token.slice(0, 60))
  }

  #readToken(): string {
    this.#skipWhitespaceAndComments()
    this.#tokenStart = this.#at
    const first = this.#text[this.#at] ?? ''
    if (first === '"' || first === "'") this.#at = this.#findStringEnd(first)
    else {
      wordNumberOrSymbol.lastIndex = this.#at
      wordNumberOrSymbol.exec(this.#text)
      this.#at = first === '' ? this.#at : wordNumberOrSymbol.lastIndex
    }
    return this.#text.slice(this.#tokenStart, this.#at)
  }

  #skipWhitespaceAndComments(): void {
    for (;;) {
      whitespace.lastIndex = this.#at
      whitespace.exec(this.#text)
      this.#at = whitespace.lastIndex
      if (this.#text.startsWith('//', this.#at)) this.#at = this.#findCommentEnd(/[\r\n]/g, this.#text.length)
      else if (this.#text.startsWith('/*', this.#at)) this.#at = this.#findCommentEnd(/\*\//g, undefined)
      else return
    }
  }

  /** Returns the position after the comment at `#at`. If `end` doesn't match, it returns `endIfUnclosed`, or fails without one. */
  #findCommentEnd(end: RegExp, endIfUnclosed: number | undefined): number {
    // The search starts after the two characters that open the comment.
    end.lastIndex = this.#at + 2
    if (end.test(this.#text)) return end.lastIndex
    this.#tokenStart = this.#at
    return endIfUnclosed ?? this.fail('a comment is never closed')
  }

  #findStringEnd(quote: string): number {
    for (let at = this.#at + 1; at < this.#text.length; at += 1) {
      const character = this.#text[at]
      if (character === quote) return at + 1
      if (character === '\\') at += 1
    }
    return this.fail('a string is never closed')
  }
}

// Both patterns are sticky: they match at `lastIndex`, and move it to the end of the match.
const whitespace = /[\s\uFEFF]*/y
const wordNumberOrSymbol = /[A-Za-z_]\w*|\d[\w.]*|[^]/y
