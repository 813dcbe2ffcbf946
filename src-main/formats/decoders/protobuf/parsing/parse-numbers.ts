// Parses the numbers of a .proto file: those of fields and enum values, and the ranges in `reserved 2, 9 to 11, 100 to max;`.
// `tokens.take()` consumes the next token. `tokens.skip(x)` consumes it only if it is x, and returns whether it did.
import { isIdentifierToken, isQuoted, parseStringLiteral } from './parse-options.ts'
import { numberMax, type Reserved } from './proto-document.ts'
import type { ProtoTokens } from './proto-tokens.ts'

/** Parses a decimal, hexadecimal or octal integer. A leading zero means octal, as in C. */
export function parseUnsignedNumber(tokens: ProtoTokens): number {
  const token = tokens.take()
  const number = /^0\d+$/.test(token) ? Number.parseInt(token, 8) : Number(token)
  if (!/^\d/.test(token) || !Number.isInteger(number)) tokens.fail(`${JSON.stringify(token)} is not a number`)
  return number
}

export function parseSignedNumber(tokens: ProtoTokens): number {
  // Subtracting from 0 turns `-0` into 0, whereas negating would not.
  return tokens.skip('-') ? 0 - parseUnsignedNumber(tokens) : parseUnsignedNumber(tokens)
}

/** Parses the comma-separated list that follows `reserved` or `extensions`. */
export function parseNumberRanges(tokens: ProtoTokens): readonly Reserved[] {
  const list: Reserved[] = []
  do list.push(parseRangeOrName(tokens))
  while (tokens.skip(','))
  return list
}

/** Parses `5`, `9 to 11` or `100 to max`. A `reserved` statement may also list field names, with or without quotes. */
function parseRangeOrName(tokens: ProtoTokens): Reserved {
  const next = tokens.peek()
  if (isQuoted(next)) return parseStringLiteral(tokens)
  if (isIdentifierToken(next)) return tokens.take()
  const from = parseSignedNumber(tokens)
  if (!tokens.skip('to')) return from
  const to = tokens.skip('max') ? numberMax : parseSignedNumber(tokens)
  return [from, to]
}
