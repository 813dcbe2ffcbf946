import { parseQuery } from '../../shared/query/parse-query.ts'
import { formatOperand } from '../../shared/query/query-text.ts'

/** Finds text that was probably written in another query language, and that the parser has read as words or as a value. */

export interface ForeignSyntax {
  readonly excerpt: string
  /** `operator` is a lowercase AND, OR or NOT, and `pair` a field and a value without a colon. */
  readonly kind: 'code' | 'operator' | 'pair'
  /** If set, the excerpt is only suspicious if the records have this field. */
  readonly field?: string
}

const excerptsMax = 8

/** A word that is code by itself. */
const codeWords = [
  /[\w$]\(/, // a call: lower(status)
  /^!?(?:\.|(?:record\.)?value\.)[\p{L}_].*[^\p{L}\p{N}_.]/u, // a path with an operator: .tags[]?!="a"
  /[\p{L}\p{N}'")\]];$/u, // the end of a statement
  /\w->\w|^`.+`$/, // ksqlDB
]
/** A word that is code between two others. */
const operatorWord = /^(?:[!=]==?|=|<>|[<>]=?|[=!]?~=?|\|\|?|&&?|\/\/|=>|[%?*+/-]|\?\?)$/
const sqlWord = /^(?:SELECT|WHERE|IS|IN|[IR]?LIKE|REGEXP|BETWEEN|CONTAINS|MATCHES|EXISTS|LIMIT|INTERVAL|EMIT)$/
const leadingWord = /^(?:select|where|return|typeof)$/
const infixWord = /^(?:is|in|i?like|between|contains|matches|exists|startswith|endswith|eq|ne|[gl]te?)$/i
/** Such as `email~amy`. Lucene's `word~1` has no operand. */
const fieldWithOperator = /^(?<field>[\p{L}_][\p{L}\p{N}_.]*)[!~^$%*?|&+]+=?["'\p{L}]/u
const logicWord = /^(?:and|or|not)$/
const codeValue = /^[^"'].*(?:\w\(|;$)|^["'].*["'];$/

export function findForeignSyntax(text: string): ForeignSyntax[] {
  const { tokens } = parseQuery(text)
  const slice = (first: number, last: number) =>
    text.slice(tokens[Math.max(0, first)]?.from, tokens[Math.min(last, tokens.length - 1)]?.to)
  const [, field] = /^([\p{L}_][\p{L}\p{N}_.]*) [\p{L}\p{N}_.-]+$/u.exec(text) ?? []
  if (field !== undefined && tokens.every(token => token.kind === 'word') && !logicWord.test(field))
    return [{ excerpt: text, kind: 'pair', field }]
  const hasCondition = tokens.some(token => token.kind === 'operator')
  const found = tokens.flatMap(({ kind }, index): ForeignSyntax[] => {
    const written = slice(index, index)
    const isLast = index === tokens.length - 1
    if (kind === 'field') return written === '_exists_' ? [{ excerpt: slice(index, index + 2), kind: 'code' }] : []
    if (kind === 'value' && /^[~{]$/.test(written)) return [{ excerpt: slice(index - 2, index + 1), kind: 'code' }]
    if (kind === 'value') return codeValue.test(written) ? [{ excerpt: written, kind: 'code' }] : []
    if (kind !== 'word' || /^["\\].*[^;]$/.test(written)) return []
    if (codeWords.some(pattern => pattern.test(written))) return [{ excerpt: written, kind: 'code' }]
    const subject = fieldWithOperator.exec(written)?.groups?.field
    if (subject !== undefined) return [{ excerpt: written, kind: 'code', field: subject }]
    if (tokens.length === 1) return []
    const withNeighbours = slice(index - 1, index + 1)
    const startsStatement = index === 0 && leadingWord.test(written) && (hasCondition || /\bvalue\b/.test(text))
    if (operatorWord.test(written) || sqlWord.test(written) || startsStatement) return [{ excerpt: withNeighbours, kind: 'code' }]
    if (hasCondition && /^(?:order|group|sort) by$/i.test(slice(index, index + 1)))
      return [{ excerpt: slice(index, index + 1), kind: 'code' }]
    if (logicWord.test(written) && !isLast) return [{ excerpt: slice(index, index + 1), kind: 'operator' }]
    const previous = tokens[index - 1]?.kind === 'word' ? slice(index - 1, index - 1) : undefined
    return infixWord.test(written) && previous !== undefined ? [{ excerpt: withNeighbours, kind: 'code', field: previous }] : []
  })
  return found.slice(0, excerptsMax)
}

const path = String.raw`(?<path>[\p{L}\p{N}_.@[\]]+)`
const text = String.raw`(?<quote>["'])(?<text>[^"'\\]+)\k<quote>`
const method = '(?<method>contains|includes|startswith|endswith)'
const textMethods = [
  new RegExp(String.raw`${path}(?:\.|\s*\|\s*)${method}\(${text}\)`, 'giu'),
  new RegExp(String.raw`${path}\s+${method}\s+${text}`, 'giu'),
]

function toWildcardCondition(...match: unknown[]): string {
  const { path: field = '', method: name = '', text: wanted = '' } = match.at(-1) as Record<string, string>
  return `${field}:${/^starts/i.test(name) ? '' : '*'}${formatOperand(wanted)}${/^ends/i.test(name) ? '' : '*'}`
}

const rewrites: readonly ((query: string) => string)[] = [
  query => query.replace(/^(?:select\s.*?\s)?where\s+|^return\s+/is, ''),
  query => query.replace(/(?:\s+emit changes)?\s*;?$/i, ''),
  query => query.replace(/^(?:\.\s*\|\s*)?select\((.*)\)$/s, '$1'),
  query => query.replaceAll(/(?<=\w)->(?=\w)/g, '.'),
  query => query.replaceAll(/\brecord\.(?=key|value|headers|partition|offset)|(?<=\])\?/g, ''),
  query => query.replaceAll(/\bhas\("?([\w.]+)"?\)|\b_exists_:([\w.]+)/g, '$1$2:*'),
  query => query.replaceAll(/\s*\|\s*test\("([^"/\\]+)"\)/g, ':/$1/'),
  query => query.replaceAll(/\s*=~\s*(?=\/)/g, ':'),
  query => query.replaceAll(/(?<=\w)\s*~\s*(?:"([^"\\]+)"|'([^']+)'|(\p{L}[\w.@-]*))/gu, ':*"$1$2$3"*'),
  query => textMethods.reduce((result, pattern) => result.replaceAll(pattern, toWildcardCondition), query),
  query => uppercaseWords(query, /^(?:is|and|or|not)$/),
]

function uppercaseWords(query: string, pattern: RegExp): string {
  return parseQuery(query)
    .tokens.filter(({ kind, from, to }) => kind === 'word' && pattern.test(query.slice(from, to)))
    .reduce((result, { from, to }) => result.slice(0, from) + result.slice(from, to).toUpperCase() + result.slice(to), query)
}

const isJavaScript = (query: string): boolean =>
  /(?<![\w.])(?:value|key|headers)[.[]/.test(query) &&
  !/\b(?:AND|OR|NOT|and|or|not|select|has)\b|[^|]\|[^|]|[^=!<>]=[^=>]/.test(query)

/** Returns the query in our language, or undefined if some of it would still be misread. */
export function translateQuery(query: string): string | undefined {
  const translated = rewrites.reduce((result, rewrite) => rewrite(result), query)
  const isUnderstood = parseQuery(translated).error === null && findForeignSyntax(translated).every(it => it.kind === 'pair')
  if (isUnderstood && translated !== query) return translated
  const expression = query.replace(/^return\s+/, '').replace(/;$/, '')
  return isJavaScript(expression) ? `js: ${expression}` : undefined
}
