/** Reads a search query, such as `status:paid (total>5 OR /gift/)`, from left to right, and records its tokens for syntax highlighting. */

export interface QueryToken {
  readonly kind: 'field' | 'operator' | 'value' | 'keyword' | 'parenthesis' | 'regex' | 'word' | 'script'
  readonly from: number
  /** Exclusive. */
  readonly to: number
}

export class QueryError extends Error {
  readonly from: number
  /** Exclusive. */
  readonly to: number

  constructor(message: string, from: number, to: number) {
    super(message)
    this.from = from
    this.to = to
  }
}

const escapeSequence = String.raw`\\.`
const characterClass = String.raw`\[(?:${escapeSequence}|[^\]\\])*\]`
const plainCharacter = String.raw`[^/\\[]`
/** Captures the pattern of `/pattern/`. As in JavaScript, a slash does not end it if it is escaped or in a character class. */
const regexLiteral = new RegExp(`/((?:${escapeSequence}|${characterClass}|${plainCharacter})+)/`, 'suy')

export class QueryCursor {
  readonly text: string
  readonly tokens: QueryToken[] = []
  /** The index of the next character to read. */
  at = 0
  /** The number of open parentheses. */
  depth = 0

  constructor(text: string) {
    this.text = text
  }

  get isAtEnd(): boolean {
    return this.at >= this.text.length
  }

  /** Matches a pattern at a position, without consuming any text. The pattern must have the sticky flag. */
  peek(pattern: RegExp, at = this.at): RegExpExecArray | null {
    pattern.lastIndex = at
    return pattern.exec(this.text)
  }

  /** Consumes the text up to `to` as one token, and returns it. */
  take(kind: QueryToken['kind'], to: number): string {
    const from = this.at
    this.tokens.push({ kind, from, to })
    this.at = to
    return this.text.slice(from, to)
  }

  skipSpace(): void {
    this.at += this.peek(/\s*/y)?.[0].length ?? 0
  }

  /** Whether a term can end before this position. */
  isBoundary(at: number): boolean {
    const next = this.text[at]
    return next === undefined || /\s/.test(next) || (next === ')' && this.depth > 0)
  }

  /** Returns the index after the word that starts at `from`. Parentheses that open within the word belong to it, as in `charge(id)`. */
  findWordEnd(from = this.at): number {
    let openInWord = 0
    for (let at = from; ; at += 1) {
      if (this.text[at] === '(') openInWord += 1
      else if (this.text[at] === ')' && openInWord > 0) openInWord -= 1
      else if (this.isBoundary(at)) return at
    }
  }

  /** Consumes `/pattern/`, and returns the pattern. Returns undefined for other text, including a path such as `/api/orders`. */
  takeRegex(): string | undefined {
    const from = this.at
    const [whole, pattern] = this.peek(regexLiteral) ?? []
    if (whole === undefined || pattern === undefined || !this.isBoundary(from + whole.length)) return undefined
    this.take('regex', from + whole.length)
    try {
      void new RegExp(pattern, 'u')
    } catch (error) {
      // The engine's message repeats the pattern, and has the reason after its last colon.
      const reason = (error as Error).message.replace(/^.*: /s, '').toLowerCase()
      throw new QueryError(`invalid regular expression: ${reason}`, from, this.at)
    }
    return pattern
  }

  unclosedQuote(from: number): QueryError {
    return new QueryError('the closing quote is missing', from, this.text.length)
  }
}
