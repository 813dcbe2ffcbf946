// Implements `ssl.principal.mapping.rules`, which maps the subject of a client's certificate to a user name. The rules use Java's regular
// expressions, which are translated to JavaScript's. Example: `RULE:^CN=(.*?),.*$/$1/L` maps `CN=Ada,O=Shop` to `ada`.
import { ConfigError } from '../config/config-error.ts'

/** The user for a subject; undefined when the rule does not fit. */
type Rule = (subject: string) => string | undefined

const property = 'ssl.principal.mapping.rules'
/** `DEFAULT`, `RULE:pattern/replacement/` with an optional L or U for lower or upper case, or nothing. */
const ruleSyntax =
  /\s*(?:(?<defaultKeyword>DEFAULT)|RULE:(?<pattern>(?:\\.|[^\\/])*)\/(?<replacement>(?:\\.|[^\\/])*)\/(?<caseFlag>[LU]?))?\s*(?:,|$)/y

/**
 * SEC-08: from the subject of a client's certificate to a user name, by the first rule that fits. Undefined when none does, and
 * the client must be refused. Throws ConfigError.
 */
export function principalMapping(text: string): (subject: string) => string | undefined {
  const rules = parseRules(text)
  return subject => rules.reduce<string | undefined>((name, rule) => name ?? rule(subject), undefined)
}

function parseRules(text: string): readonly Rule[] {
  const rules: Rule[] = []
  for (let at = 0; at < text.length; at = ruleSyntax.lastIndex) {
    ruleSyntax.lastIndex = at
    const match = ruleSyntax.exec(text)
    if (match === null)
      throw new ConfigError(`${property} has no valid rule at character ${at + 1}: use DEFAULT or RULE:pattern/replacement/[LU]`)
    const { defaultKeyword, pattern, replacement = '', caseFlag = '' } = match.groups ?? {}
    if (defaultKeyword !== undefined) rules.push(subject => subject)
    if (pattern !== undefined) rules.push(createRule(pattern, replacement, caseFlag))
  }
  return rules
}

/** As in Kafka, the pattern must fit the whole subject, and then replaces each place where it is found. */
function createRule(pattern: string, replacement: string, caseFlag: string): Rule {
  const searchPattern = translatePattern(pattern)
  const wholePattern = new RegExp(`^(?:${searchPattern.source})$`, searchPattern.flags.replace('g', ''))
  const template = translateReplacement(replacement)
  return subject => {
    if (!wholePattern.test(subject)) return undefined
    const name = subject.replace(searchPattern, template)
    if (caseFlag === 'L') return name.toLowerCase()
    return caseFlag === 'U' ? name.toUpperCase() : name
  }
}

/** What differs in a Java replacement: an escaped character, `${name}`, `$0`, and a dollar sign that refers to no group. */
const replacementSyntax = /\\(?<escaped>.)|\$\{(?<groupName>\w+)\}|\$(?<zero>0)|\$(?!\d)/g

function translateReplacement(replacement: string): string {
  return replacement.replace(replacementSyntax, (_, escaped?: string, groupName?: string, zero?: string) => {
    if (groupName !== undefined) return `$<${groupName}>`
    if (zero !== undefined) return '$&'
    const literal = escaped ?? '$'
    return literal === '$' ? '$$' : literal
  })
}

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

/** Translates a Java pattern. Throws ConfigError for syntax that has no translation, since it could match the wrong subjects. */
function translatePattern(text: string): RegExp {
  // Inline flags, such as `(?i)`, are supported only at the start, where they may follow a `^`.
  const { flags = '', body = '' } = /^(?:\^?\(\?(?<flags>[isu]+)\))?(?<body>[\s\S]*)$/.exec(text)?.groups ?? {}
  const anchorBeforeFlags = text.startsWith('^(?') && flags !== '' ? '^' : ''
  let isInClass = false
  try {
    const source = body.replace(patternToken, token => {
      if (isInClass && (token === '[' || token === '&&')) throw new Error('classes of characters cannot be combined')
      const wasInClass = isInClass
      if (token === '[' || token === ']') isInClass = token === '['
      return translateToken(token, wasInClass)
    })
    return new RegExp(anchorBeforeFlags + source, [...new Set(`gu${flags}`)].join(''))
  } catch (error) {
    const reason = (error as Error).message.replace(/^.*: /, '').toLowerCase()
    throw new ConfigError(`${property}: the pattern ${text} is wrong or not supported (${reason}): write it in a simpler way`)
  }
}

/** `isInClass` is true inside square brackets. Literal characters become `\u{…}`, because the flag `u` rejects needless escapes. */
function translateToken(token: string, isInClass: boolean): string {
  const literal = (characters: string) => [...characters].map(one => `\\u{${one.codePointAt(0)?.toString(16)}}`).join('')
  if (token.startsWith('\\Q')) return literal(token.slice(2).replace(/\\E$/, ''))
  if (/^\\[^A-Za-z0-9]$/u.test(token)) return literal(token.slice(1))
  if (token === '}' || (token === ']' && !isInClass)) return literal(token)
  const { letter, name = '' } = /^\\(?<letter>[pP])\{(?<name>\w+)\}$/.exec(token)?.groups ?? {}
  const isNegated = letter === 'P'
  if (!Object.hasOwn(asciiClasses, name)) return anchors[token] ?? token
  if (isInClass && isNegated) throw new Error('classes of characters cannot be combined')
  return isInClass ? `${asciiClasses[name]}` : `[${isNegated ? '^' : ''}${asciiClasses[name]}]`
}
