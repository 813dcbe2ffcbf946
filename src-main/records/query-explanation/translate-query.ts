// Translates a search query that was written in SQL, ksqlDB, jq, Lucene or JavaScript into our query language, for a "Did you mean" hint.
// Example: `SELECT * FROM orders WHERE total > 100;` → `total > 100`.
import { parseQuery } from '../../shared/query/parse-query.ts'
import { formatOperand } from '../../shared/query/query-text.ts'
import { findForeignSyntax } from './foreign-syntax.ts'

/** Returns the query in our language, or undefined if some of it would still be misread. */
export function translateQuery(query: string): string | undefined {
  const translated = rewrites.reduce((result, rewrite) => rewrite(result), query)
  if (isUnderstood(translated) && translated !== query) return translated
  // JavaScript that cannot be translated can still be run as it is, with the prefix `js:`.
  const expression = query.replace(/^return\s+/, '').replace(/;$/, '')
  return isJavaScript(expression) ? `js: ${expression}` : undefined
}

/**
 * Whether a query parses, and has no syntax of another language left. `findForeignSyntax` also reports each `pair`: two plain words such as
 * `status PAID`, which might be a field and a value without a colon. They are valid in our language, so they are tolerated.
 */
const isUnderstood = (query: string): boolean =>
  parseQuery(query).error === null && findForeignSyntax(query).every(it => it.kind === 'pair')

/** Applied in this order. In our language, `a:b` compares the field `a`, `*` is a wildcard, and `/b/` is a regular expression. */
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
  // `a ~ b` → `a:*"b"*`, where b may be in double quotes, in single quotes or bare
  query =>
    query.replaceAll(
      /(?<=\w)\s*~\s*(?:"(?<double>[^"\\]+)"|'(?<single>[^']+)'|(?<bare>\p{L}[\w.@-]*))/gu,
      ':*"$<double>$<single>$<bare>"*',
    ),
  // `a.startsWith("b")` → `a:b*`
  query => textMethodPatterns.reduce((result, pattern) => result.replaceAll(pattern, toWildcardCondition), query),
  // `a and b` → `a AND b`
  query => uppercaseWords(query, /^(?:is|and|or|not)$/),
]

// The parts of a call such as `name.includes("a")`.
const pathPattern = String.raw`(?<path>[\p{L}\p{N}_.@[\]]+)`
const quotedTextPattern = String.raw`(?<quote>["'])(?<text>[^"'\\]+)\k<quote>`
const methodPattern = '(?<method>contains|includes|startswith|endswith)'
const textMethodPatterns = [
  // `name.includes("a")`, and jq's `.name | contains("a")`
  new RegExp(String.raw`${pathPattern}(?:\.|\s*\|\s*)${methodPattern}\(${quotedTextPattern}\)`, 'giu'),
  // `name contains "a"`
  new RegExp(String.raw`${pathPattern}\s+${methodPattern}\s+${quotedTextPattern}`, 'giu'),
]

/** A replacer for `textMethodPatterns`. Its last argument holds the named groups. */
function toWildcardCondition(...match: unknown[]): string {
  const groups = match.at(-1) as Record<'path' | 'method' | 'text', string>
  const before = /^starts/i.test(groups.method) ? '' : '*'
  const after = /^ends/i.test(groups.method) ? '' : '*'
  return `${groups.path}:${before}${formatOperand(groups.text)}${after}`
}

/** Uppercases the words that match `pattern`. Only whole, unquoted words are changed. */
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

/** JavaScript accesses a part of the record, and has none of the keywords and operators of SQL or jq. */
const isJavaScript = (query: string): boolean =>
  recordAccess.test(query) && ![sqlOrJqKeyword, singlePipe, singleEquals].some(pattern => pattern.test(query))
