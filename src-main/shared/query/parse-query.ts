// A recursive-descent parser for the search language. For example, `timeout status:(NEW OR PAID) -total>100` becomes an AND of
// three terms: the word "timeout", an OR of two conditions on `status`, and the negated condition `total>100`.
//
//   query     = or, optionally followed by `js:` and a script
//   or        = and { OR and }
//   and       = term { [AND] term }
//   term      = (NOT | -) term  |  ( or )  |  /regex/  |  condition  |  word  |  "phrase"
//   condition = field operator operand  |  field operator value-group  |  an SQL condition, such as `field IN (a, b)`
//
// A value group, such as `(NEW OR PAID)`, follows the rule `( or )`, but its terms are operands for the field before it.
//
// Text that is not valid syntax counts as plain words, so that a pasted log line can be searched for.
// Functions named `peek…` consume nothing. Those named `take…` and `parse…` advance the cursor, and record tokens for highlighting.
import { peekFieldAndOperator } from './condition-lookahead.ts'
import { type FieldAndOperator, parseCondition, parseSqlTerm, parseValueInGroup } from './parse-condition.ts'
import { sqlKeyword } from './parse-sql-condition.ts'
import { QueryCursor, QueryError, type QueryToken } from './query-cursor.ts'
import { isAtScript, peekKeyword, startsWithSyntax, takeKeyword, takeMinus } from './query-keywords.ts'
import type { QueryNode } from './query-node.ts'

export interface ParsedQuery {
  /** Null if the query is empty, invalid or only a script. */
  readonly root: QueryNode | null
  /** The JavaScript after `js:`, which a record must satisfy as well. `from` is the position of `js:`. */
  readonly script: { readonly expression: string; readonly from: number } | null
  /** In order. After an error, only those before it. */
  readonly tokens: readonly QueryToken[]
  readonly error: Pick<QueryError, 'message' | 'from' | 'to'> | null
}

export const queryCharsMax = 10_000
const nestingMax = 32

/** Never throws, since it runs while the user is typing. */
export function parseQuery(text: string): ParsedQuery {
  const cursor = new QueryCursor(text)
  const { tokens } = cursor
  try {
    if (text.length > queryCharsMax)
      throw new QueryError(`a query has at most ${queryCharsMax} characters`, queryCharsMax, text.length)
    const root = parseOr(cursor, { valueGroup: null, nesting: 0 })
    if (cursor.isAtEnd) return { root, script: null, tokens, error: null }
    // Parsing stops early only at `js:`, or at a closing parenthesis.
    if (!isAtScript(cursor)) throw createUnopenedParenthesisError(cursor)
    return { root, script: takeScript(cursor), tokens, error: null }
  } catch (error) {
    if (!(error instanceof QueryError)) throw error
    return { root: null, script: null, tokens, error: { message: error.message, from: error.from, to: error.to } }
  }
}

function takeScript(cursor: QueryCursor): ParsedQuery['script'] {
  const from = cursor.at
  cursor.take('keyword', from + 'js:'.length)
  const expression = cursor.take('script', cursor.text.length).trim()
  if (expression === '') throw new QueryError('add a JavaScript expression, such as value.total > value.limit', from, cursor.at)
  return { expression, from }
}

/** Matches `lower` in `lower(first`. */
const nameBeforeUnclosedParenthesis = /\w+(?=\([^)]*$)/

function createUnopenedParenthesisError({ text, at, tokens }: QueryCursor): QueryError {
  const words = tokens.filter(token => token.kind === 'word').map(({ from, to }) => text.slice(from, to))
  // The user may have tried to call a function, as in `lower(first name)`. Its opening parenthesis was then read as part of a word.
  const functionName = words.map(word => nameBeforeUnclosedParenthesis.exec(word)?.[0]).find(name => name !== undefined)
  const cause = functionName === undefined ? '' : `; a query has no functions such as ${functionName}()`
  return new QueryError(`this parenthesis was never opened${cause}`, at, at + 1)
}

/** Where in the query the parser is. */
interface Scope {
  /** Between the parentheses of `status:(NEW OR PAID)`, this is `status:`, which applies to each value. Null elsewhere. */
  readonly valueGroup: FieldAndOperator | null
  /** The number of enclosing parentheses and negations. */
  readonly nesting: number
}

const enterNested = (scope: Scope): Scope => ({ ...scope, nesting: scope.nesting + 1 })
const isInValueGroup = (scope: Scope): boolean => scope.valueGroup !== null

function combine(kind: 'and' | 'or', children: readonly QueryNode[]): QueryNode | null {
  return children.length > 1 ? { kind, children } : (children[0] ?? null)
}

/** Creates the error for an operator, such as OR, that lacks a term on one side. The operator is the last token that was taken. */
function createMissingTermError(cursor: QueryCursor, side: 'before' | 'after'): QueryError {
  const { from, to } = cursor.tokens.at(-1) ?? { from: 0, to: 0 }
  const word = cursor.text.slice(from, to)
  if (side === 'after' && isAtScript(cursor)) return new QueryError(`js: cannot follow ${word}; put it at the end`, from, to)
  return new QueryError(`a term is missing ${side} ${word}; to search for the text, write \\${word}`, from, to)
}

/** Returns null if there is no term. */
function parseOr(cursor: QueryCursor, scope: Scope): QueryNode | null {
  const first = parseAnd(cursor, scope)
  const children: QueryNode[] = first === null ? [] : [first]
  while (takeKeyword(cursor, isInValueGroup(scope), 'OR')) {
    if (first === null) throw createMissingTermError(cursor, 'before')
    const next = parseAnd(cursor, scope)
    if (next === null) throw createMissingTermError(cursor, 'after')
    children.push(next)
  }
  return combine('or', children)
}

/** Terms that follow each other are joined by AND, even without the keyword. Returns null if there is no term. */
function parseAnd(cursor: QueryCursor, scope: Scope): QueryNode | null {
  const children: QueryNode[] = []
  for (;;) {
    cursor.skipSpace()
    const hasAndKeyword = takeKeyword(cursor, isInValueGroup(scope), 'AND')
    if (hasAndKeyword && children.length === 0) throw createMissingTermError(cursor, 'before')
    const child = parseTerm(cursor, scope)
    // `a AND js:…` is valid, because a script is always combined with the rest of the query by AND.
    if (child === null && hasAndKeyword && !isAtScript(cursor)) throw createMissingTermError(cursor, 'after')
    if (child === null) return combine('and', children)
    appendTerm(children, child)
  }
}

/** Neighboring words are merged into one node. */
function appendTerm(terms: QueryNode[], term: QueryNode): void {
  const previous = terms.at(-1)
  if (previous?.kind === 'words' && term.kind === 'words')
    terms[terms.length - 1] = { kind: 'words', words: [...previous.words, ...term.words] }
  else terms.push(term)
}

/** Returns null if no term starts here. */
function parseTerm(cursor: QueryCursor, scope: Scope): QueryNode | null {
  cursor.skipSpace()
  const { at, text } = cursor
  if (scope.nesting > nestingMax) throw new QueryError(`the query is nested more than ${nestingMax} levels deep`, at - 1, at)
  if (cursor.isAtEnd || text[at] === ')' || isAtScript(cursor)) return null
  const isNegated = takeKeyword(cursor, isInValueGroup(scope), 'NOT') || takeMinus(cursor)
  if (isNegated) {
    const child = parseTerm(cursor, enterNested(scope))
    if (child === null) throw createMissingTermError(cursor, 'after')
    return { kind: 'not', child }
  }
  // AND and OR are left to the callers.
  if (peekKeyword(cursor, isInValueGroup(scope)) !== undefined) return null
  if (text[at] === '(') return parseGroup(cursor, scope)
  if (scope.valueGroup !== null) return parseValueInGroup(cursor, scope.valueGroup)
  const pattern = cursor.takeRegex()
  if (pattern !== undefined) return { kind: 'regex', pattern }
  const parseValueGroup = (valueGroup: FieldAndOperator): QueryNode => parseGroup(cursor, { ...scope, valueGroup })
  return parseCondition(cursor, parseValueGroup) ?? parseSqlTerm(cursor) ?? { kind: 'words', words: [takeWord(cursor)] }
}

function parseGroup(cursor: QueryCursor, scope: Scope): QueryNode {
  const from = cursor.at
  cursor.take('parenthesis', from + 1)
  // While the depth is above zero, a closing parenthesis ends a word instead of being part of it.
  cursor.depth += 1
  const node = parseOr(cursor, enterNested(scope))
  if (isAtScript(cursor))
    throw new QueryError('js: cannot be in parentheses; put it at the end', cursor.at, cursor.at + 'js:'.length)
  if (cursor.isAtEnd) throw new QueryError('this parenthesis is not closed', from, from + 1)
  cursor.take('parenthesis', cursor.at + 1)
  cursor.depth -= 1
  if (node === null) throw new QueryError('the parentheses are empty', from, cursor.at)
  return node
}

/** Matches text in quotes that contains a space. */
const quotedPhrase = /"(?<inner>[^"]*\s[^"]*)"/y

/**
 * Consumes a word or a quoted phrase. Quotes around a single word are literal, so that `"A-1"` finds exactly that JSON string. A
 * leading backslash is dropped if it keeps the word from being read as syntax, as in `\AND`.
 */
function takeWord(cursor: QueryCursor): string {
  const from = cursor.at
  const match = cursor.peek(quotedPhrase)
  if (match !== null && cursor.isBoundary(from + match[0].length)) {
    cursor.take('word', from + match[0].length)
    return match.groups?.inner ?? ''
  }
  const hasBackslashBeforeText = cursor.text[from] === '\\' && !cursor.isBoundary(from + 1)
  const isEscaped = hasBackslashBeforeText && needsEscape(cursor.text.slice(from + 1, cursor.findWordEnd()))
  return cursor.take('word', cursor.findWordEnd()).slice(isEscaped ? 1 : 0)
}

/** Whether a word needs a backslash before it to be plain text, wherever it is in a query. */
export function needsEscape(word: string): boolean {
  const unescapedWord = word.replace(/^\\+/, '')
  const cursor = new QueryCursor(unescapedWord)
  const startsWithSpecialCharacter = /^[()<>=!/]/.test(unescapedWord)
  if (sqlKeyword.test(unescapedWord) || startsWithSpecialCharacter || startsWithSyntax(cursor, 0)) return true
  try {
    return peekFieldAndOperator(cursor, 0) !== undefined
  } catch {
    // Reading the word as a field has failed, because it has an unclosed quote.
    return true
  }
}
