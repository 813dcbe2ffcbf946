// Parses the options of a .proto file, such as `[deprecated = true]`, and their values: strings, numbers, lists and message literals.
// `tokens.skip(x)` consumes the next token only if it is x, and returns whether it did.
// An argument such as 'an option' names what was expected, for the error message.
import { parseDottedName, type OptionValue, type ProtoOption } from './proto-document.ts'
import type { ProtoTokens } from './proto-tokens.ts'

const depthMax = 64

/** Reads `[a = 1, (b) = {c: 2}]`, which may be missing. */
export function parseFieldOptions(tokens: ProtoTokens): readonly ProtoOption[] {
  const options: ProtoOption[] = []
  if (!tokens.skip('[')) return options
  do options.push(parseOption(tokens))
  while (tokens.skip(','))
  tokens.expect(']')
  return options
}

/** Reads a name and a value: `(shop.hint).text = "x"`. */
export function parseOption(tokens: ProtoTokens): ProtoOption {
  const nameParts: string[] = []
  do nameParts.push(parseOptionNamePart(tokens))
  while (tokens.skip('.'))
  tokens.expect('=')
  return { name: nameParts.join('.'), value: parseValue(tokens, 0) }
}

/** Reads a word, or the name of a custom option with its parentheses. */
function parseOptionNamePart(tokens: ProtoTokens): string {
  if (!tokens.skip('(')) return tokens.word('an option')
  const customName = parseDottedName(tokens, 'an option')
  tokens.expect(')')
  return `(${customName})`
}

function parseValue(tokens: ProtoTokens, depth: number): OptionValue {
  if (depth > depthMax) tokens.fail('the values of options are nested too deeply')
  const next = tokens.peek()
  if (next === '{' || next === '<') return parseMessageLiteral(tokens, depth)
  if (next === '[') return parseList(tokens, depth)
  if (isQuoted(next)) return { kind: 'text', text: parseStringLiteral(tokens) }
  return { kind: 'plain', text: isIdentifierToken(next) ? parseDottedName(tokens, 'a value') : parseNumber(tokens) }
}

export const isQuoted = (token: string): boolean => /^["']/.test(token)
export const isIdentifierToken = (token: string): boolean => /^[A-Za-z_]/.test(token)

/** Adjacent string literals are concatenated. */
export function parseStringLiteral(tokens: ProtoTokens): string {
  if (!isQuoted(tokens.peek())) tokens.fail('expected a text in quotes')
  let text = ''
  while (isQuoted(tokens.peek())) text += unescapeText(tokens.take().slice(1, -1))
  return text
}

/** A number with its sign and exponent, or `-inf`. */
function parseNumber(tokens: ProtoTokens): string {
  const sign = tokens.skip('-') ? '-' : ''
  tokens.skip('+')
  const point = tokens.skip('.') ? '.' : ''
  const text = tokens.take()
  if (!/^\w/.test(text)) tokens.fail(`${JSON.stringify(text)} is not a value`)
  // The tokenizer splits `1e-5` into `1e`, `-` and `5`.
  const continuesWithExponent = /^\d[\d.]*e$/i.test(text)
  if (!continuesWithExponent) return `${sign}${point}${text}`
  const exponentSign = tokens.skip('-') ? '-' : ''
  tokens.skip('+')
  return `${sign}${point}${text}${exponentSign}${tokens.take()}`
}

/** Reads `{a: 1, b {c: 2}}` or `<a: 1>`. The values of a member that is repeated are collected into a list. */
function parseMessageLiteral(tokens: ProtoTokens, depth: number): OptionValue {
  const end = tokens.take() === '{' ? '}' : '>'
  const members = new Map<string, OptionValue>()
  while (!tokens.skip(end)) {
    const name = parseMemberName(tokens)
    // The colon is optional before a message or a list.
    if (!tokens.skip(':') && !/^[{<[]$/.test(tokens.peek())) tokens.fail(`expected a value for ${name}`)
    const value = parseValue(tokens, depth + 1)
    const earlierValue = members.get(name)
    members.set(name, earlierValue === undefined ? value : { kind: 'list', items: [...toItems(earlierValue), ...toItems(value)] })
    if (!tokens.skip(',')) tokens.skip(';')
  }
  return { kind: 'members', members }
}

const toItems = (value: OptionValue): readonly OptionValue[] => (value.kind === 'list' ? value.items : [value])

/** Reads a plain name, an extension (`[shop.hint]`) or the type URL of an Any (`[type.googleapis.com/shop.Order]`). */
function parseMemberName(tokens: ProtoTokens): string {
  if (!tokens.skip('[')) return tokens.word('a member')
  let name = parseDottedName(tokens, 'an extension')
  while (tokens.skip('/')) name += `/${parseDottedName(tokens, 'a type')}`
  tokens.expect(']')
  return `[${name}]`
}

function parseList(tokens: ProtoTokens, depth: number): OptionValue {
  tokens.expect('[')
  const items: OptionValue[] = []
  while (!tokens.skip(']')) {
    items.push(parseValue(tokens, depth + 1))
    tokens.skip(',')
  }
  return { kind: 'list', items }
}

const escapes: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' }

/** A backslash, followed by an octal, hexadecimal or Unicode escape, or by any single character. */
const escapeSequence = /\\(?:[0-7]{1,3}|[xX][\da-fA-F]{1,2}|u[\da-fA-F]{4}|.)/gs

const unescapeText = (text: string): string => text.replace(escapeSequence, sequence => decodeEscape(sequence.slice(1)))

/** `body` follows the backslash: octal digits, `x` or `u` with hex digits, or a single character. */
function decodeEscape(body: string): string {
  if (/^[0-7]/.test(body)) return String.fromCharCode(Number.parseInt(body, 8))
  if (body.length > 1) return String.fromCharCode(Number.parseInt(body.slice(1), 16))
  return escapes[body] ?? body
}
