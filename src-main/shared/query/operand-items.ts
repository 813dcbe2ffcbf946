// Reads the operand of a search condition from the query text. Commas separate its items and `*` is a wildcard, unless they are quoted
// or escaped with a backslash. For example, `a*b,"c,d"` has two items: `a*b` with a wildcard, and the literal text `c,d`.
// The `QueryCursor` is a position (`at`) in the query. `peek` matches a pattern there, and `take` consumes the text up to an index.
import { parseString } from '../json/json-scanner.ts'
import type { QueryCursor } from './query-cursor.ts'

/** An item, split into the literal pieces between its wildcards: `a*b` is `['a', 'b']`, and `a` is `['a']`. */
export type Pieces = readonly string[]

const doubleQuoted = /"(?:\\.|[^"\\])*"/sy
const singleQuoted = /'(?<content>(?:[^']|'')*)'/y
const escapeSequence = /\\(?:u[\da-fA-F]{4}|.)/gs
/** People don't quote `yesterday 13:30`, and the time of day must not become a word of its own. */
const dateAndTime = /(?:yesterday|today|\d{4}-\d\d-\d\d) \d\d?:\d\d(?::\d\d(?:\.\d+)?)?/iy
/** For example `2 hours ago`, `15min ago` or `a day ago`. */
const timeAgo = /(?:\d+(?:\.\d+)? ?|an? )[a-z]+ ago/iy
export const spacedTime = new RegExp(`${dateAndTime.source}|${timeAgo.source}`, 'iy')

/** Consumes an operand, and returns its items. An unquoted time with a space, such as `yesterday 13:30`, is one item. */
export function takeItems(cursor: QueryCursor, operator: string): Pieces[] {
  const isOrdering = /^[<>]=?$/.test(operator)
  // `2 hours ago` only counts as one item after `<` or `>`. After other operators, `hours` and `ago` are separate words.
  const time = cursor.peek(isOrdering ? spacedTime : dateAndTime)?.[0]
  if (time !== undefined && cursor.isBoundary(cursor.at + time.length)) {
    const timeItem: Pieces = [cursor.take('value', cursor.at + time.length)]
    return [timeItem]
  }
  const { items, end } = splitOperand(cursor)
  cursor.take('value', end)
  return items
}

/** Returns the items of the operand at the cursor and where it ends, without consuming it: `a*b,c` gives `[['a', 'b'], ['c']]`. */
function splitOperand(cursor: QueryCursor): { readonly items: Pieces[]; readonly end: number } {
  const { text } = cursor
  const items: Pieces[] = []
  let pieces: string[] = []
  let piece = ''
  let at = cursor.at
  let wordEnd = cursor.findWordEnd(at)
  while (at < wordEnd) {
    // A quote only counts at the start of a piece. The quoted text may have spaces, so the end of the word is found again.
    const quotedPiece = piece === '' ? readQuoted(cursor, at) : undefined
    if (quotedPiece !== undefined) {
      piece = quotedPiece.text
      at = quotedPiece.end
      wordEnd = cursor.findWordEnd(at)
      continue
    }
    const char = text.charAt(at)
    const nextChar = text.charAt(at + 1)
    const isEscape = char === '\\' && /[*,: ]/.test(nextChar)
    if (isEscape) {
      piece += nextChar
    } else if (char === '*') {
      pieces.push(piece)
      piece = ''
    } else if (char === ',') {
      items.push([...pieces, piece])
      pieces = []
      piece = ''
    } else {
      piece += char
    }
    at += isEscape ? 2 : 1
    // An escaped space doesn't end the word.
    if (at > wordEnd) wordEnd = cursor.findWordEnd(at)
  }
  return { items: [...items, [...pieces, piece]], end: at }
}

/** Returns the quoted text at a position, if any. Double quotes take JSON's escapes, and single quotes are doubled, as in SQL. */
export function readQuoted(cursor: QueryCursor, at: number): { readonly text: string; readonly end: number } | undefined {
  const singleQuotedMatch = cursor.peek(singleQuoted, at)
  if (singleQuotedMatch !== null)
    return { text: (singleQuotedMatch.groups?.content ?? '').replaceAll("''", "'"), end: at + singleQuotedMatch[0].length }
  if (cursor.text[at] !== '"') return undefined
  const source = cursor.peek(doubleQuoted, at)?.[0]
  if (source === undefined) throw cursor.unclosedQuote(at)
  // An escape that JSON doesn't know, such as `\d`, is kept as it is.
  const text = source.slice(1, -1).replaceAll(escapeSequence, sequence => parseString(`"${sequence}"`) ?? sequence)
  return { text, end: at + source.length }
}

/** Puts the asterisks of an item back: ['a', 'b'] becomes `a*b`. */
export const toItemText = (item: Pieces): string => item.join('*')
