/**
 * Scans JSON text without parsing it into values, so that numbers keep their digits and members their order. Nothing here validates the
 * text, and truncated or invalid JSON never throws.
 */

const quote = 0x22
const backslash = 0x5c
const comma = 0x2c
const colon = 0x3a
const openBrace = 0x7b
const closeBrace = 0x7d
const openBracket = 0x5b
const closeBracket = 0x5d

const isOpening = (code: number): boolean => code === openBrace || code === openBracket
const isClosing = (code: number): boolean => code === closeBrace || code === closeBracket
const isPunctuation = (code: number): boolean => code === comma || code === colon || isOpening(code) || isClosing(code)
/**
 * Matches the same characters as `\s` in a regular expression, because invalid text may contain any of them. The common ones (space, and
 * tab to carriage return) are tested directly, for speed.
 */
const isWhitespace = (code: number): boolean =>
  code <= 0x20 ? code === 0x20 || (code >= 0x09 && code <= 0x0d) : code >= 0xa0 && /\s/.test(String.fromCharCode(code))

export function skipWhitespace(text: string, from: number): number {
  let at = from
  while (at < text.length && isWhitespace(text.charCodeAt(at))) at += 1
  return at
}

/** Returns the position after the closing quote. A regular expression would overflow the stack on strings of a few megabytes. */
export function stringEnd(text: string, from: number): number {
  for (let at = from + 1; ; at += 1) {
    at = text.indexOf('"', at)
    if (at === -1) return text.length
    let before = at - 1
    while (before > from && text.charCodeAt(before) === backslash) before -= 1
    // The quote is escaped if an odd number of backslashes precede it.
    const backslashCount = at - before - 1
    if (backslashCount % 2 === 0) return at + 1
  }
}

/** Returns the position after a number, `true`, `false` or `null`. */
function literalEnd(text: string, from: number): number {
  let at = from
  for (; at < text.length; at += 1) {
    const code = text.charCodeAt(at)
    if (code === quote || isPunctuation(code) || isWhitespace(code)) break
  }
  return at
}

/** Returns the position after the value that starts at `from`, however deeply it is nested. */
export function valueEnd(text: string, from: number): number {
  const first = text.charCodeAt(from)
  if (!isOpening(first)) return first === quote ? stringEnd(text, from) : literalEnd(text, from)
  let depth = 1
  let at = from + 1
  while (depth > 0 && at < text.length) {
    const code = text.charCodeAt(at)
    at = code === quote ? stringEnd(text, at) : at + 1
    if (isOpening(code)) depth += 1
    else if (isClosing(code)) depth -= 1
  }
  return at
}

/** Calls `visit` for each string, literal, bracket, comma and colon, until it returns false. */
export function forEachToken(text: string, visit: (token: string, at: number) => boolean): void {
  let at = 0
  while (at < text.length) {
    const code = text.charCodeAt(at)
    const end = code === quote ? stringEnd(text, at) : isPunctuation(code) ? at + 1 : literalEnd(text, at)
    const isAtWhitespace = end === at
    if (isAtWhitespace) at += 1
    else if (visit(text.slice(at, end), at)) at = end
    else return
  }
}

export function tokenize(text: string): { readonly token: string; readonly at: number }[] {
  const tokens: { token: string; at: number }[] = []
  forEachToken(text, (token, at) => {
    tokens.push({ token, at })
    return true
  })
  return tokens
}

/**
 * Calls `visit` for each member or element of the object or array that starts at `from`, and returns the position after it. `visit`
 * gets the name or index, the start of the value and the start of the name, and returns the position after the value.
 */
export function forEachChild(
  text: string,
  from: number,
  visit: (nameOrIndex: string | number, valueFrom: number, nameFrom: number) => number,
): number {
  const isObject = text[from] === '{'
  let at = skipWhitespace(text, from + 1)
  for (let index = 0; at < text.length && !isClosing(text.charCodeAt(at)); index += 1) {
    const start = at
    let nameOrIndex: string | number = index
    if (isObject) {
      const nameEnd = stringEnd(text, at)
      nameOrIndex = parseString(text.slice(at, nameEnd)) ?? ''
      at = skipWhitespace(text, nameEnd)
      if (text.charCodeAt(at) !== colon) return text.length
      at = skipWhitespace(text, at + 1)
    }
    at = skipWhitespace(text, visit(nameOrIndex, at, start))
    if (text.charCodeAt(at) === comma) at = skipWhitespace(text, at + 1)
    // In invalid JSON, nothing may have been consumed. Stop, since the loop would never end.
    else if (at === start) return text.length
  }
  return Math.min(at + 1, text.length)
}

/** Returns the text of each member or element. As in JSON.parse, the last member with a name wins. */
export function splitChildren(text: string): Map<string, string> {
  const children = new Map<string, string>()
  forEachChild(text, skipWhitespace(text, 0), (nameOrIndex, from) => {
    const to = valueEnd(text, from)
    // In truncated JSON, a value that reaches the end of the text may be incomplete.
    if (to < text.length) children.set(String(nameOrIndex), text.slice(from, to))
    return to
  })
  return children
}

/** Returns undefined if the token is not a complete string. */
export function parseString(token: string): string | undefined {
  if (token.length < 2 || token[0] !== '"' || !token.endsWith('"')) return undefined
  if (!token.includes('\\')) return token.slice(1, -1)
  try {
    return JSON.parse(token) as string
  } catch {
    return undefined
  }
}

export function isJson(text: string): boolean {
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}

/** Replaces the numbers, but not the digits inside of strings. */
export function replaceNumbers(text: string, replace: (token: string) => string): string {
  const pieces: string[] = []
  for (let at = 0; at < text.length; ) {
    const stringFrom = text.indexOf('"', at)
    const end = stringFrom === -1 ? text.length : stringFrom
    pieces.push(text.slice(at, end).replace(/-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g, replace))
    at = stringFrom === -1 ? end : stringEnd(text, stringFrom)
    pieces.push(text.slice(end, at))
  }
  return pieces.join('')
}

/** Turns numbers into strings, so that JSON.parse keeps them as written. */
export const quoteNumbers = (text: string): string => replaceNumbers(text, token => `"${token}"`)

const piecesMax = 8_192

/** Builds a long text from small pieces. It joins them in batches, because an array of all pieces would take more memory than the text. */
export function createTextBuilder() {
  const joined: string[] = []
  let pieces: string[] = []
  let length = 0
  return {
    length: () => length,
    append(piece: string) {
      length += piece.length
      if (pieces.push(piece) < piecesMax) return
      joined.push(pieces.join(''))
      pieces = []
    },
    text: () => joined.join('') + pieces.join(''),
  }
}

/** Removes the whitespace between tokens, and stops after about `charsMax` characters. `rewrite` may replace each token. */
export function minifyJson(text: string, charsMax = Number.POSITIVE_INFINITY, rewrite = (token: string) => token): string {
  const out = createTextBuilder()
  forEachToken(text, token => {
    out.append(rewrite(token))
    return out.length() < charsMax
  })
  return out.text()
}
