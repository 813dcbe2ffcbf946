// Finds the parts of a search query that were probably written in another language (SQL, ksqlDB, jq, Lucene or JavaScript), and that our
// parser has read as plain words or as a value. Each token is checked by itself first, and then together with its neighbours.
// Example: in `SELECT * FROM orders WHERE total > 100;`, it finds excerpts such as `SELECT *` and `100;`.
import { parseQuery } from '../../shared/query/parse-query.ts'

export interface ForeignSyntax {
  readonly excerpt: string
  /**
   * - `code`: a keyword, operator or call of another language
   * - `operator`: a lowercase AND, OR or NOT
   * - `pair`: a field and a value without a colon, such as `status PAID`
   */
  readonly kind: 'code' | 'operator' | 'pair'
  /** If set, the excerpt is only suspicious if the records have this field. */
  readonly field?: string
}

const excerptsMax = 8

// The parser splits a query into tokens. A condition such as `status:PAID` has a `field`, an `operator` and a `value` token. A search
// term outside of a condition is a `word`.

/** `lower(status)` */
const functionCall = /[\w$]\(/
/** `.tags`, `value.tags` or `record.value.tags`, perhaps negated with `!`. Matches up to the first letter of `tags`. */
const pathStart = String.raw`^!?(?:\.|(?:record\.)?value\.)[\p{L}_]`
const nonPathCharacter = String.raw`[^\p{L}\p{N}_.]`
/** `.tags[0]` or `value.total!=5` */
const pathWithOperator = new RegExp(`${pathStart}.*${nonPathCharacter}`, 'u')
/** `100;` or `f(x);` */
const statementEnd = /[\p{L}\p{N}'")\]];$/u
/** `address->city`, or a name in backticks. */
const ksqlName = /\w->\w|^`.+`$/
/** The words that are code, whatever surrounds them. */
const codeWords = [functionCall, pathWithOperator, statementEnd, ksqlName]

/** The values of a condition that are really code. */
const codeValues = [
  /^[^"'].*\w\(/, // an unquoted call: now()
  /^[^"'].*;$/, // the end of a statement: 100;
  /^["'].*["'];$/, // the same after a quoted value: 'PAID';
]

const comparisonOperators = ['=', '==', '===', '!=', '!==', '<>', '<', '<=', '>', '>=']
const regexOperators = ['~', '~=', '=~', '=~=', '!~', '!~=']
const otherOperators = ['|', '||', '&', '&&', '//', '??', '=>', '%', '?', '*', '+', '/', '-']
const foreignOperators = new Set([...comparisonOperators, ...regexOperators, ...otherOperators])

const sqlWord = /^(?:SELECT|WHERE|IS|IN|[IR]?LIKE|REGEXP|BETWEEN|CONTAINS|MATCHES|EXISTS|LIMIT|INTERVAL|EMIT)$/
const sqlClause = /^(?:order|group|sort) by$/i
/** A keyword that starts a statement. */
const leadingWord = /^(?:select|where|return|typeof)$/
/** A keyword between a field and a value, as in `name contains Ada`. */
const infixWord = /^(?:is|in|i?like|between|contains|matches|exists|startswith|endswith|eq|ne|[gl]te?)$/i
const logicWord = /^(?:and|or|not)$/

const fieldName = String.raw`(?<field>[\p{L}_][\p{L}\p{N}_.]*)`
/** A field name, a foreign operator, and then a letter or a quote, as in `email~amy`. Does not match Lucene's fuzzy search `word~1`. */
const fieldWithOperator = new RegExp(String.raw`^${fieldName}[!~^$%*?|&+]+=?["'\p{L}]`, 'u')
/** A whole query that consists of a field name, a space and a value, such as `status PAID`. */
const fieldAndValue = new RegExp(String.raw`^${fieldName} [\p{L}\p{N}_.-]+$`, 'u')
/** A word that begins with a double quote or a backslash is meant literally, unless it ends with a semicolon. */
const literalWord = /^["\\].*[^;]$/

interface TokenizedQuery {
  readonly text: string
  readonly tokens: ReturnType<typeof parseQuery>['tokens']
}

export function findForeignSyntax(text: string): ForeignSyntax[] {
  const { tokens } = parseQuery(text)
  const field = fieldAndValue.exec(text)?.groups?.field
  const hasOnlyWords = tokens.every(token => token.kind === 'word')
  if (field !== undefined && hasOnlyWords && !logicWord.test(field)) return [{ excerpt: text, kind: 'pair', field }]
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
      // In `name =~ x` and `total:{1 TO 5}`, the parser takes `~` and `{` for the value.
      // The excerpt has the field and the operator before that value, and one token after it.
      if (tokenText === '~' || tokenText === '{') return asCode(sliceTokens(query, index - 2, index + 1))
      return codeValues.some(pattern => pattern.test(tokenText)) ? asCode(tokenText) : undefined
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
  // `select` or `return` may be an ordinary search term. It counts as code only if the query also has a condition or mentions `value`.
  const refersToRecord = hasCondition || /\bvalue\b/.test(text)
  const startsStatement = index === 0 && leadingWord.test(word) && refersToRecord
  if (foreignOperators.has(word) || sqlWord.test(word) || startsStatement) return asCode(withNeighbours)

  const startsSqlClause = hasCondition && sqlClause.test(withNext)
  if (startsSqlClause) return asCode(withNext)

  const isLowercaseLogic = logicWord.test(word) && index < tokens.length - 1
  if (isLowercaseLogic) return { excerpt: withNext, kind: 'operator' }

  // In `name contains Ada`, the previous word may be a field.
  const mayFollowField = infixWord.test(word) && tokens[index - 1]?.kind === 'word'
  return mayFollowField ? { ...asCode(withNeighbours), field: sliceTokens(query, index - 1) } : undefined
}
