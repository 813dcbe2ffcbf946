// Translates Java's regular expressions and replacement strings to JavaScript's. A pattern is split into tokens, and each token is
// translated on its own. Syntax that has no translation is rejected, because it could otherwise match the wrong text.

/** Java's names for classes of ASCII characters. */
const asciiClasses: Readonly<Record<string, string>> = {
  Lower: 'a-z',
  Upper: 'A-Z',
  Alpha: 'a-zA-Z',
  Digit: '0-9',
  Alnum: 'a-zA-Z0-9',
  XDigit: '0-9a-fA-F',
  Punct: '!-/:-@\\[-`{-~',
  Graph: '!-~',
  Print: ' -~',
  Blank: ' \\t',
  Space: ' \\t-\\r',
  Cntrl: '\\x00-\\x1f\\x7f',
  ASCII: '\\x00-\\x7f',
}
const anchors: Readonly<Record<string, string>> = { '\\A': '^', '\\z': '$', '\\Z': '$' }
/** One token of a Java pattern: a `\Q…\E` quote, a class such as `\p{Alpha}`, an escape, a `{1,3}` quantifier, `&&`, or a character. */
const patternToken = /\\Q[\s\S]*?(?:\\E|$)|\\[pP]\{\w+\}|\\[\s\S]|\{\d+,?\d*\}|&&|[\s\S]/gu

/** Inline flags, such as `(?i)`, are supported only at the start of a pattern, where they may follow a `^`. */
const leadingFlagsSyntax = /^(?<anchor>\^?)\(\?(?<flags>[isu]+)\)/
/** A named class such as `\p{Alpha}`. With a capital `P` it is negated. */
const namedClassSyntax = /^\\(?<letter>[pP])\{(?<name>\w+)\}$/
const escapedPunctuationSyntax = /^\\[^A-Za-z0-9]$/u
const combinedClassesMessage = 'classes of characters cannot be combined'

/** Returns a global regular expression. Throws an error if the pattern is invalid or cannot be translated. */
export function translateJavaPattern(pattern: string): RegExp {
  const flagsMatch = leadingFlagsSyntax.exec(pattern)
  const { anchor = '', flags = '' } = flagsMatch?.groups ?? {}
  const body = flagsMatch === null ? pattern : pattern.slice(flagsMatch[0].length)
  const uniqueFlags = [...new Set(`gu${flags}`)].join('')
  return new RegExp(anchor + translateTokens(body), uniqueFlags)
}

function translateTokens(body: string): string {
  let isInBrackets = false
  return body.replace(patternToken, token => {
    const translation = translateToken(token, isInBrackets)
    if (token === '[') isInBrackets = true
    if (token === ']') isInBrackets = false
    return translation
  })
}

function translateToken(token: string, isInBrackets: boolean): string {
  // Java has unions and intersections of character classes, such as `[a-d[m-p]]` and `[a-z&&[^b]]`.
  if (isInBrackets && (token === '[' || token === '&&')) throw new Error(combinedClassesMessage)
  if (token.startsWith('\\Q')) return toLiteral(token.slice('\\Q'.length).replace(/\\E$/, ''))
  if (escapedPunctuationSyntax.test(token)) return toLiteral(token.slice(1))
  const isUnmatchedClosingBracket = token === '}' || (token === ']' && !isInBrackets)
  if (isUnmatchedClosingBracket) return toLiteral(token)
  return translateAsciiClass(token, isInBrackets) ?? anchors[token] ?? token
}

/** Writes each character as `\u{…}`, because JavaScript's `u` flag rejects escapes such as `\=` that Java allows. */
const toLiteral = (text: string): string => [...text].map(character => `\\u{${character.codePointAt(0)?.toString(16)}}`).join('')

/** Translates `\p{Digit}` to `[0-9]`, for example. Returns undefined for any other kind of token. */
function translateAsciiClass(token: string, isInBrackets: boolean): string | undefined {
  const { letter, name = '' } = namedClassSyntax.exec(token)?.groups ?? {}
  if (!Object.hasOwn(asciiClasses, name)) return undefined
  const characters = asciiClasses[name]
  const isNegated = letter === 'P'
  if (isInBrackets && isNegated) throw new Error(combinedClassesMessage)
  if (isInBrackets) return characters
  return isNegated ? `[^${characters}]` : `[${characters}]`
}

/** The parts of a replacement that differ in JavaScript: an escaped character, `${name}`, `$0`, and a `$` that refers to no group. */
const replacementSyntax = /\\(?<escaped>.)|\$\{(?<groupName>\w+)\}|\$(?<wholeMatch>0)|\$(?!\d)/g

export function translateJavaReplacement(replacement: string): string {
  return replacement.replace(replacementSyntax, (_, escaped?: string, groupName?: string, wholeMatch?: string) => {
    if (groupName !== undefined) return `$<${groupName}>`
    if (wholeMatch !== undefined) return '$&'
    const literal = escaped ?? '$'
    // JavaScript writes a literal dollar sign as `$$`.
    return literal === '$' ? '$$' : literal
  })
}
