// Recognizes the keywords of the search language: AND, OR, NOT, a minus that negates a term, and `js:`, which starts a script.
// The cursor's `peek` matches a sticky pattern at a position without consuming it, and `take` consumes text as a token.
import { startsCondition } from './condition-lookahead.ts'
import type { QueryCursor } from './query-cursor.ts'

const uppercaseKeyword = /(?:AND|OR|NOT)(?=$|[\s()])/y
const alternativeKeyword = /(?:and|or|not|&&|\|\|)(?=[\s(])|!/y
const keywordsBySymbol: Readonly<Record<string, string>> = { '&&': 'AND', '||': 'OR', '!': 'NOT' }
/** What may stand between a keyword and the next field: spaces, opening parentheses and negations. */
const prefixBeforeField = /(?:[\s(!-]|not\s|NOT\s)*/y
/** A minus before a digit is a sign, and two are the start of a command-line option. */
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
  const isKeyword = isBeforeCondition(cursor, isInValueGroup, end) && (word === 'NOT' || isAfterValue(cursor))
  return isKeyword ? { word, end } : undefined
}

/** Whether a condition follows this position. In a group of values, any value counts as one. */
function isBeforeCondition(cursor: QueryCursor, isInValueGroup: boolean, at: number): boolean {
  const nextAt = at + (cursor.peek(prefixBeforeField, at)?.[0].length ?? 0)
  if (isInValueGroup) return !cursor.isBoundary(nextAt)
  return startsCondition(cursor, nextAt)
}

/** Whether the last token is a value, a regular expression or a closing parenthesis. */
function isAfterValue({ text, at, tokens }: QueryCursor): boolean {
  const lastKind = tokens.at(-1)?.kind
  const mayEndValue = lastKind === 'value' || lastKind === 'regex' || lastKind === 'parenthesis'
  const endsWithOpeningParenthesis = /\(\s*$/
  return mayEndValue && !endsWithOpeningParenthesis.test(text.slice(0, at))
}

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
