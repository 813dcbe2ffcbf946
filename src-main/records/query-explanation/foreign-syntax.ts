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

/** Patterns for a word that is code by itself. A word is a token of the query that is not part of a condition such as `status:PAID`. */
const codeWords = [
  /[\w$]\(/, // a call: lower(status)
  /^!?(?:\.|(?:record\.)?value\.)[\p{L}_].*[^\p{L}\p{N}_.]/u, // a path with an operator: .tags[]?!="a"
  /[\p{L}\p{N}'")\]];$/u, // the end of a statement: 100;
  /\w->\w|^`.+`$/, // ksqlDB: address->city or `name`
]
/** An operator such as `==`, `&&`, `|` or `=>`. It is code only if the query has other tokens too. */
const operatorWord = /^(?:[!=]==?|=|<>|[<>]=?|[=!]?~=?|\|\|?|&&?|\/\/|=>|[%?*+/-]|\?\?)$/
const sqlWord = /^(?:SELECT|WHERE|IS|IN|[IR]?LIKE|REGEXP|BETWEEN|CONTAINS|MATCHES|EXISTS|LIMIT|INTERVAL|EMIT)$/
/** A keyword that starts a statement. */
const leadingWord = /^(?:select|where|return|typeof)$/
/** A keyword between a field and a value, as in `name contains Ada`. */
const infixWord = /^(?:is|in|i?like|between|contains|matches|exists|startswith|endswith|eq|ne|[gl]te?)$/i
/** A field name followed by a foreign operator and a value, such as `email~amy`. Does not match Lucene's fuzzy search `word~1`. */
const fieldWithOperator = /^(?<field>[\p{L}_][\p{L}\p{N}_.]*)[!~^$%*?|&+]+=?["'\p{L}]/u
const logicWord = /^(?:and|or|not)$/
/** Patterns for the value of a condition that is really code. */
const codeValues = [
  /^[^"'].*\w\(/, // an unquoted call: now()
  /^[^"'].*;$/, // the end of a statement: 100;
  /^["'].*["'];$/, // the same after a quoted value: 'PAID';
]
/** A whole query that consists of a field name, a space and a value, such as `status PAID`. */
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
      // The start of a foreign operand, as in `name =~ x` or `total:{1 TO 5}`.
      // The excerpt includes the field, its operator and the next token.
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
  // A token of the kind `operator` is what follows the field of a condition, such as `:` or `>`.
  const hasCondition = tokens.some(token => token.kind === 'operator')
  const refersToRecord = hasCondition || /\bvalue\b/.test(text)
  const startsStatement = index === 0 && leadingWord.test(word) && refersToRecord
  if (operatorWord.test(word) || sqlWord.test(word) || startsStatement) return asCode(withNeighbours)
  if (hasCondition && sqlClause.test(withNext)) return asCode(withNext)
  if (logicWord.test(word) && index < tokens.length - 1) return { excerpt: withNext, kind: 'operator' }
  if (infixWord.test(word) && tokens[index - 1]?.kind === 'word')
    return { ...asCode(withNeighbours), field: sliceTokens(query, index - 1) }
  return undefined
}
