// Builds and edits search queries, such as `status=failed AND total>100`, and converts them to the filter objects that the
// `records.scan` call takes. A query can end with `js:` and a JavaScript expression, which is called its script.
import type { ParsedOf } from '../../contract/contract.ts'
import { FailureError } from '../../contract/failure.ts'
import { tryParsePath } from '../../contract/fields/field-path.ts'
import { parseString } from '../json/json-scanner.ts'
import { formatField, type RecordField, resolveField } from '../../contract/fields/record-field.ts'
import { needsEscape, type ParsedQuery, parseQuery } from './parse-query.ts'

type FilterOfKind<Kind> = Extract<ParsedOf<'records.scan'>['filter'], { kind: Kind }>
type FilterPart = FilterOfKind<'query' | 'javascript' | 'field'>
/** What a query, and the values that the user has picked in the UI, can amount to. */
export type ScanFilter = FilterPart | { kind: 'all'; filters: FilterPart[] }
export type QueryOptions = Omit<FilterOfKind<'query'>, 'kind' | 'text'>

/** Returns the BAD_INPUT error for an invalid query, with its position. */
export function createQueryFailure(text: string, { message, from, to }: NonNullable<ParsedQuery['error']>): FailureError {
  const excerpt = text.slice(Math.max(0, from), Math.min(to, from + 40))
  return new FailureError({ code: 'BAD_INPUT', message: `invalid query at character ${from + 1} (${excerpt}): ${message}` })
}

/**
 * Returns the filter for a query that the user typed, or null if it is empty. Throws BAD_INPUT. A `query` filter never runs code, so the
 * text after `js:` becomes a filter of its own. Don't call this for text from a link.
 */
export function queryToFilter(text: string, options: QueryOptions = {}): ScanFilter | null {
  const { root, script, error } = parseQuery(text)
  if (error !== null) throw createQueryFailure(text, error)
  // `root` is the syntax tree of the part before the script. It is null if that part is empty.
  const query = root && ({ kind: 'query', text: removeScript(text), ...options } as const)
  if (script === null) return query
  const javascript = { kind: 'javascript', expression: script.expression } as const
  return query === null ? javascript : { kind: 'all', filters: [query, javascript] }
}

/** Returns a query without `js:` and the code after it. */
export function removeScript(text: string): string {
  const { script, tokens } = parseQuery(text)
  if (script === null) return text.trim()
  const lastToken = tokens.findLast(token => token.to <= script.from)
  // In `status=failed AND js: …`, the AND is removed along with the script.
  const endsWithAnd = lastToken?.kind === 'keyword' && text.slice(lastToken.from, lastToken.to) === 'AND'
  return text.slice(0, endsWithAnd ? lastToken.from : script.from).trim()
}

/** Returns a query that also requires `term`. An invalid query is only extended, so that the user can still correct it. */
export function addTerm(text: string, term: string): string {
  const { root, script, tokens } = parseQuery(text)
  const terms = removeScript(text)
  const lastToken = tokens.findLast(token => token.to <= (script?.from ?? text.length))
  // Parentheses keep the new term from binding to the last branch of an OR, or from becoming the value of an unfinished `status=`.
  const needsParentheses = root?.kind === 'or' || lastToken?.kind === 'operator'
  return [needsParentheses ? `(${terms})` : terms, term, script && `js: ${script.expression}`].filter(Boolean).join(' ')
}

/** Returns the shortest spelling of a field token, or the token itself if it is not a path. */
export function normalizeField(token: string): string {
  const name = parseString(token)
  const steps = name === undefined ? tryParsePath(token) : ['value', name]
  // A number is the position of a syntax error.
  return typeof steps === 'number' ? token : formatField(resolveField(steps))
}

/** Replaces a field in all conditions of a query, however it is spelled there. */
export function replaceField(text: string, field: string, replacement: string): string {
  // The tokens are replaced from right to left, so that the positions of the remaining ones stay valid.
  return parseQuery(text)
    .tokens.filter(({ kind, from, to }) => kind === 'field' && normalizeField(text.slice(from, to)) === field)
    .reduceRight((result, { from, to }) => result.slice(0, from) + replacement + result.slice(to), text)
}

/** Letters, digits and a few harmless signs. A dot or a colon must not come first. */
const plainWord = /^[\p{L}\p{N}_@#+-][\p{L}\p{N}\p{M}_@#+.:-]*$/u
/** A range such as `1..5`, a keyword, or the start of a script. */
const querySyntax = /\.\.|^(?:AND|OR|NOT)$|^js:/

/** Quotes a value if a query would otherwise read it as syntax. */
export const formatOperand = (value: string): string =>
  plainWord.test(value) && !querySyntax.test(value) ? value : JSON.stringify(value)

/** Returns a condition for exactly this value: the text of a string, or the JSON of anything else. */
export const formatEquals = (field: RecordField, value: string): string => `${formatField(field)}=${formatOperand(value)}`

/** Formats text to search for in any field. Text with whitespace is quoted, or becomes a regular expression if it has quotes itself. */
export function formatWord(word: string): string {
  if (/\s/.test(word)) return /^[^"]*$/.test(word) ? `"${word}"` : `/${escapeRegExp(word)}/`
  return needsEscape(word) ? `\\${word}` : word
}

/**
 * Returns a query that finds this text in any part of a record, without a regular expression, which a link would not run. A phrase cannot
 * contain quotes, backslashes or line breaks, so the pieces between them become separate terms.
 */
export function formatPlainText(text: string): string {
  const pieces = /\s/.test(text.trim()) ? text.split(/["\\\r\n]/) : [text]
  return pieces.flatMap(piece => (piece.trim() === '' ? [] : formatWord(piece.trim()))).join(' ')
}

export const escapeRegExp = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|/]/g, String.raw`\$&`)

export interface QueryDraft {
  readonly text: string
  readonly caseSensitive: boolean
}
