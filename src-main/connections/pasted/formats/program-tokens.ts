// A tokenizer that is tolerant enough for JSON, HOCON, and the source code of most languages.

export interface Token {
  readonly kind: 'string' | 'word' | 'punctuation'
  /** For a string, its content without quotes and escapes. */
  readonly value: string
  /** The offset after the token. */
  readonly end: number
  /** True for a string such as `f"{name}"`, whose value is only known at run time. */
  readonly isInterpolated?: boolean
}

export const openingBrackets = '{(['
export const closingBrackets = '})]'

const spaceOrComments = /(?:\s|#[^\n]*|\/\/[^\n]*|\/\*[\s\S]*?\*\/)*/y
/** A string in any kind of quotes, with an optional prefix such as Python's `r` and `f`, or C#'s `@` and `$`. */
const stringLiteral = /(?<prefix>[rRbBuUfF@$]{0,2})(?<quote>"""|'''|"|'|`)(?<content>(?:\\[\s\S]|(?!\k<quote>)[^\\])*)\k<quote>/y
const word = /[A-Za-z_$][\w$.-]*|-?\d[\w.]*/y
const punctuation = /=>|:=|==|[\s\S]/y

/** Returns the first token at or after `offset`, or undefined at the end of the text. */
export function readToken(text: string, offset: number): Token | undefined {
  const start = offset + (matchAt(spaceOrComments, text, offset)?.[0].length ?? 0)
  if (start >= text.length) return undefined
  const literal = matchAt(stringLiteral, text, start)
  if (literal !== null) return toStringToken(literal)
  const name = matchAt(word, text, start)?.[0]
  if (name !== undefined) return { kind: 'word', value: name, end: start + name.length }
  const sign = matchAt(punctuation, text, start)?.[0] ?? ''
  return { kind: 'punctuation', value: sign, end: start + sign.length }
}

function matchAt(stickyPattern: RegExp, text: string, offset: number): RegExpExecArray | null {
  stickyPattern.lastIndex = offset
  return stickyPattern.exec(text)
}

function toStringToken(literal: RegExpExecArray): Token {
  const { prefix = '', quote, content = '' } = literal.groups ?? {}
  const isRaw = /^[rR@]/.test(prefix) || quote === '`'
  const isFormatString = /^[fF$]/.test(prefix) && content.includes('{')
  const isTemplate = quote === '`' && content.includes('${')
  return {
    kind: 'string',
    value: isRaw ? content : resolveEscapes(content),
    end: literal.index + literal[0].length,
    isInterpolated: isFormatString || isTemplate,
  }
}

// Without braces, `\u` takes exactly four digits. Whatever follows them is text, even if it looks hexadecimal.
const escapeSequence = /\\(?:u(?<unicode>[0-9A-Fa-f]{4}|\{[0-9A-Fa-f]{1,6}\})|x(?<hex>[0-9A-Fa-f]{2})|(?<character>[\s\S]))/g
const escapedCharacters: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', f: '\f', '\n': '' }
const codePointMax = 0x10ffff

function resolveEscapes(content: string): string {
  return content.replace(escapeSequence, (_match, unicode?: string, hex?: string, character?: string) => {
    if (character !== undefined) return escapedCharacters[character] ?? character
    const digits = (unicode ?? hex ?? '').replace(/[{}]/g, '')
    return String.fromCodePoint(Math.min(Number.parseInt(digits, 16), codePointMax))
  })
}

/** Whether a token is one of the characters in `signs`. */
export const isPunctuation = (token: Token | undefined, signs: string): boolean =>
  token?.kind === 'punctuation' && signs.includes(token.value)

export const isAssignment = (token: Token | undefined): boolean =>
  token?.kind === 'punctuation' && [':', '=', '=>', ':='].includes(token.value)

/** Joins adjacent string literals, as in Python and C, and those connected with a plus. */
export function joinStrings(text: string, first: Token): Pick<Token, 'value' | 'end'> {
  let { value, end } = first
  for (let next = readToken(text, end); next !== undefined; next = readToken(text, end)) {
    const operand = isPunctuation(next, '+') ? readToken(text, next.end) : next
    if (operand?.kind !== 'string') break
    const isNextKey = isAssignment(readToken(text, operand.end))
    if (isNextKey) break
    value += operand.value
    end = operand.end
  }
  return { value, end }
}

/** The longest expression that is skipped as a whole. Without a limit, unbalanced brackets would rescan the same text repeatedly. */
const expressionCharactersMax = 2_000

/** Returns the offset of the next comma, semicolon, line end or closing bracket outside of inner brackets and strings. */
export function findExpressionEnd(text: string, start: number): number {
  const limit = Math.min(text.length, start + expressionCharactersMax)
  let depth = 0
  let offset = start
  while (offset < limit) {
    const character = text.charAt(offset)
    if (`"'`.includes(character)) {
      offset = readToken(text, offset)?.end ?? offset + 1
      continue
    }
    if (depth === 0 && `${closingBrackets},;\n`.includes(character)) break
    if (openingBrackets.includes(character)) depth += 1
    if (closingBrackets.includes(character)) depth -= 1
    offset += 1
  }
  return offset
}
