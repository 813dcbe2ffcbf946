// Finds text in a search query that was probably written in another language (SQL, ksqlDB, jq, Lucene or JavaScript), and that our parser
// has read as plain words or as a value. Such a piece of the query is an "excerpt". `translateQuery` rewrites the query if it can.
// Example: `SELECT * FROM orders WHERE total > 100;` has excerpts such as `SELECT *`, and is translated to `total > 100`.
import { parseQuery } from '../../shared/query/parse-query.ts'
import { formatOperand } from '../../shared/query/query-text.ts'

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
/** An operator such as `==`, `&&`, `|` or `=>`. It is code only if the query has other tokens too. */
const operatorWord = /^(?:[!=]==?|=|<>|[<>]=?|[=!]?~=?|\|\|?|&&?|\/\/|=>|[%?*+/-]|\?\?)$/
const sqlWord = /^(?:SELECT|WHERE|IS|IN|[IR]?LIKE|REGEXP|BETWEEN|CONTAINS|MATCHES|EXISTS|LIMIT|INTERVAL|EMIT)$/
/** A keyword that starts a statement. */
const leadingWord = /^(?:select|where|return|typeof)$/
/** A keyword between a field and a value, as in `name contains Ada`. */
const infixWord = /^(?:is|in|i?like|between|contains|matches|exists|startswith|endswith|eq|ne|[gl]te?)$/i
/** Such as `email~amy`. Does not match Lucene's fuzzy search `word~1`. */
const fieldWithOperator = /^(?<field>[\p{L}_][\p{L}\p{N}_.]*)[!~^$%*?|&+]+=?["'\p{L}]/u
const logicWord = /^(?:and|or|not)$/
/** An unquoted value with a call in it, or any value that ends a statement. */
const codeValue = /^[^"'].*(?:\w\(|;$)|^["'].*["'];$/
/** Such as `status PAID`. */
const fieldAndValue = /^(?<field>[\p{L}_][\p{L}\p{N}_.]*) [\p{L}\p{N}_.-]+$/u
/** Quotes or a backslash show that a word is meant literally, unless a semicolon follows. */
const literalWord = /^["\\].*[^;]$/
const sqlClause = /^(?:order|group|sort) by$/i

interface TokenizedQuery {
  readonly text: string
  readonly tokens: ReturnType<typeof parseQuery>['tokens']
}

export function findForeignSyntax(text: string): ForeignSyntax[] {
  const { tokens } = parseQuery(text)
  const field = fieldAndValue.exec(text)?.groups?.field
  if (field !== undefined && tokens.every(token => token.kind === 'word') && !logicWord.test(field))
    return [{ excerpt: text, kind: 'pair', field }]
  const excerpts = tokens.flatMap((_token, index) => checkToken({ text, tokens }, index) ?? [])
  return excerpts.slice(0, excerptsMax)
}

/** Returns the text from one token to another, inclusive. The indexes may be out of range. */
const sliceTokens = ({ text, tokens }: TokenizedQuery, first: number, last = first): string =>
  text.slice(tokens[Math.max(0, first)]?.from, tokens[Math.min(last, tokens.length - 1)]?.to)

const asCode = (excerpt: string): ForeignSyntax => ({ excerpt, kind: 'code' })

function checkToken(query: TokenizedQuery, index: number): ForeignSyntax | undefined {
  const tokenText = sliceTokens(query, index)
  switch (query.tokens[index]?.kind) {
    case 'field':
      // Lucene's `_exists_:name` is three tokens: the field, the colon and the name.
      return tokenText === '_exists_' ? asCode(sliceTokens(query, index, index + 2)) : undefined
    case 'value':
      // The start of a foreign operand, as in `name =~ x` or `total:{1 TO 5}`. The excerpt includes the field, its operator and the next token.
      if (tokenText === '~' || tokenText === '{') return asCode(sliceTokens(query, index - 2, index + 1))
      return codeValue.test(tokenText) ? asCode(tokenText) : undefined
    case 'word':
      return literalWord.test(tokenText) ? undefined : (checkWordAlone(tokenText) ?? checkWordInContext(query, index))
    default:
      return undefined
  }
}

function checkWordAlone(word: string): ForeignSyntax | undefined {
  if (codeWords.some(pattern => pattern.test(word))) return asCode(word)
  const field = fieldWithOperator.exec(word)?.groups?.field
  return field === undefined ? undefined : { ...asCode(word), field }
}

/** Finds keywords and operators, which are ordinary words unless other tokens surround them. */
function checkWordInContext(query: TokenizedQuery, index: number): ForeignSyntax | undefined {
  const { text, tokens } = query
  if (tokens.length === 1) return undefined
  const word = sliceTokens(query, index)
  const withNext = sliceTokens(query, index, index + 1)
  const withNeighbours = sliceTokens(query, index - 1, index + 1)
  const hasCondition = tokens.some(token => token.kind === 'operator')
  const startsStatement = index === 0 && leadingWord.test(word) && (hasCondition || /\bvalue\b/.test(text))
  if (operatorWord.test(word) || sqlWord.test(word) || startsStatement) return asCode(withNeighbours)
  if (hasCondition && sqlClause.test(withNext)) return asCode(withNext)
  if (logicWord.test(word) && index < tokens.length - 1) return { excerpt: withNext, kind: 'operator' }
  if (infixWord.test(word) && tokens[index - 1]?.kind === 'word')
    return { ...asCode(withNeighbours), field: sliceTokens(query, index - 1) }
  return undefined
}

// These patterns match calls such as `name.includes("a")`, `.name | contains("a")` and `name contains "a"`.
const pathPattern = String.raw`(?<path>[\p{L}\p{N}_.@[\]]+)`
const quotedTextPattern = String.raw`(?<quote>["'])(?<text>[^"'\\]+)\k<quote>`
const methodPattern = '(?<method>contains|includes|startswith|endswith)'
const textMethods = [
  new RegExp(String.raw`${pathPattern}(?:\.|\s*\|\s*)${methodPattern}\(${quotedTextPattern}\)`, 'giu'),
  new RegExp(String.raw`${pathPattern}\s+${methodPattern}\s+${quotedTextPattern}`, 'giu'),
]

/** A replacer for `textMethods`. Its last argument holds the named groups. */
function toWildcardCondition(...match: unknown[]): string {
  const groups = match.at(-1) as Record<'path' | 'method' | 'text', string>
  const before = /^starts/i.test(groups.method) ? '' : '*'
  const after = /^ends/i.test(groups.method) ? '' : '*'
  return `${groups.path}:${before}${formatOperand(groups.text)}${after}`
}

/** Applied in this order. */
const rewrites: readonly ((query: string) => string)[] = [
  // Remove `SELECT … WHERE` or `return` from the start.
  query => query.replace(/^(?:select\s.*?\s)?where\s+|^return\s+/is, ''),
  // Remove `EMIT CHANGES;` from the end.
  query => query.replace(/(?:\s+emit changes)?\s*;?$/i, ''),
  // jq: `select(a)` → `a`
  query => query.replace(/^(?:\.\s*\|\s*)?select\((?<condition>.*)\)$/s, '$<condition>'),
  // ksqlDB: `a->b` → `a.b`
  query => query.replaceAll(/(?<=\w)->(?=\w)/g, '.'),
  // `record.value` → `value`, and jq's `tags[]?` → `tags[]`
  query => query.replaceAll(/\brecord\.(?=key|value|headers|partition|offset)|(?<=\])\?/g, ''),
  // `has("a")` and `_exists_:a` → `a:*`
  query => query.replaceAll(/\bhas\("?(?<jq>[\w.]+)"?\)|\b_exists_:(?<lucene>[\w.]+)/g, '$<jq>$<lucene>:*'),
  // jq: `a | test("b")` → `a:/b/`
  query => query.replaceAll(/\s*\|\s*test\("(?<pattern>[^"/\\]+)"\)/g, ':/$<pattern>/'),
  // `a =~ /b/` → `a:/b/`
  query => query.replaceAll(/\s*=~\s*(?=\/)/g, ':'),
  // `a ~ b` → `a:*"b"*`
  query =>
    query.replaceAll(
      /(?<=\w)\s*~\s*(?:"(?<double>[^"\\]+)"|'(?<single>[^']+)'|(?<bare>\p{L}[\w.@-]*))/gu,
      ':*"$<double>$<single>$<bare>"*',
    ),
  // `a.startsWith("b")` → `a:b*`
  query => textMethods.reduce((result, pattern) => result.replaceAll(pattern, toWildcardCondition), query),
  // `a and b` → `a AND b`
  query => uppercaseWords(query, /^(?:is|and|or|not)$/),
]

function uppercaseWords(query: string, pattern: RegExp): string {
  return parseQuery(query)
    .tokens.filter(({ kind, from, to }) => kind === 'word' && pattern.test(query.slice(from, to)))
    .reduce((result, { from, to }) => result.slice(0, from) + result.slice(from, to).toUpperCase() + result.slice(to), query)
}

/** Such as `value.total` and `headers["id"]`. */
const recordAccess = /(?<![\w.])(?:value|key|headers)[.[]/
const sqlOrJqKeyword = /\b(?:AND|OR|NOT|and|or|not|select|has)\b/
const singlePipe = /[^|]\|[^|]/
const singleEquals = /[^=!<>]=[^=>]/

const isJavaScript = (query: string): boolean =>
  recordAccess.test(query) && ![sqlOrJqKeyword, singlePipe, singleEquals].some(pattern => pattern.test(query))

/** Returns the query in our language, or undefined if some of it would still be misread. */
export function translateQuery(query: string): string | undefined {
  const translated = rewrites.reduce((result, rewrite) => rewrite(result), query)
  // Two plain words always look like a `pair`, so that kind does not count as foreign here.
  const isUnderstood = parseQuery(translated).error === null && findForeignSyntax(translated).every(it => it.kind === 'pair')
  if (isUnderstood && translated !== query) return translated
  const expression = query.replace(/^return\s+/, '').replace(/;$/, '')
  return isJavaScript(expression) ? `js: ${expression}` : undefined
}
