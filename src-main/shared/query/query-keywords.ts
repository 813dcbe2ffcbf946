// Recognizes the keywords of the search language: AND, OR, NOT, a minus that negates a term, and `js:`, which starts a script.
// The cursor's `peek` matches a sticky pattern at a position without consuming it, and `take` consumes text as a token.
import { startsCondition } from './condition-lookahead.ts'
import type { QueryCursor } from './query-cursor.ts'

/** AND, OR or NOT, followed by a space, a parenthesis or the end of the query. */
const uppercaseKeyword = /(?:AND|OR|NOT)(?=$|[\s()])/y
/** A lowercase or symbolic keyword, followed by a space or an opening parenthesis. Anything may follow `!`. */
const alternativeKeyword = /(?:and|or|not|&&|\|\|)(?=[\s(])|!/y
const keywordsBySymbol: Readonly<Record<string, string>> = { '&&': 'AND', '||': 'OR', '!': 'NOT' }
/** What may stand between a keyword and the next field: spaces, opening parentheses and negations. */
const prefixBeforeField = /(?:[\s(!-]|not\s|NOT\s)*/y
/**
 * A minus that negates the term right after it, as in `-status:PAID`. It does not count before a space or `)`, before a digit, where it is
 * a sign, or before another minus, as in `--verbose`.
 */
const negatingMinus = /-(?=[^\s\d)-])/y
const scriptStart = /js:/y

export const isAtScript = (cursor: QueryCursor): boolean => cursor.peek(scriptStart) !== null

/** Whether a keyword, a negating minus or `js:` starts here. */
export const startsWithSyntax = (cursor: QueryCursor, at: number): boolean =>
  [uppercaseKeyword, negatingMinus, scriptStart].some(it => cursor.peek(it, at) !== null)

/**
 * Finds the keyword at the cursor. Uppercase always counts. Other spellings, such as `or` and `&&`, count only between conditions, so that
 * `not found` and `this or that` stay plain words. `isInValueGroup` is true between the parentheses of `status:(NEW or PAID)`.
 */
export function peekKeyword(
  cursor: QueryCursor,
  isInValueGroup: boolean,
): { readonly word: string; readonly end: number } | undefined {
  const uppercaseWord = cursor.peek(uppercaseKeyword)?.[0]
  if (uppercaseWord !== undefined) return { word: uppercaseWord, end: cursor.at + uppercaseWord.length }
  const spelling = cursor.peek(alternativeKeyword)?.[0]
  if (spelling === undefined) return undefined
  const word = keywordsBySymbol[spelling] ?? spelling.toUpperCase()
  const end = cursor.at + spelling.length
  // NOT only needs a condition after it. AND and OR also need an operand before them.
  const isKeyword = isBeforeCondition(cursor, isInValueGroup, end) && (word === 'NOT' || isAfterValue(cursor))
  return isKeyword ? { word, end } : undefined
}

/** Whether a condition, such as `status:PAID`, follows this position. In a group of values, any value counts as one. */
function isBeforeCondition(cursor: QueryCursor, isInValueGroup: boolean, at: number): boolean {
  const nextAt = at + (cursor.peek(prefixBeforeField, at)?.[0].length ?? 0)
  if (isInValueGroup) return !cursor.isBoundary(nextAt)
  return startsCondition(cursor, nextAt)
}

/** Whether the last token is a value, a regular expression or a closing parenthesis. Both parentheses have the same token kind. */
function isAfterValue({ text, at, tokens }: QueryCursor): boolean {
  const lastKind = tokens.at(-1)?.kind
  const mayEndValue = lastKind === 'value' || lastKind === 'regex' || lastKind === 'parenthesis'
  const endsWithOpeningParenthesis = /\(\s*$/
  return mayEndValue && !endsWithOpeningParenthesis.test(text.slice(0, at))
}

/** Consumes the next keyword if it is `word`, in any of its spellings. Returns whether it did. */
export function takeKeyword(cursor: QueryCursor, isInValueGroup: boolean, word: string): boolean {
  const nextKeyword = peekKeyword(cursor, isInValueGroup)
  if (nextKeyword?.word !== word) return false
  cursor.take('keyword', nextKeyword.end)
  return true
}

export function takeMinus(cursor: QueryCursor): boolean {
  if (cursor.peek(negatingMinus) === null) return false
  cursor.take('keyword', cursor.at + 1)
  return true
}
