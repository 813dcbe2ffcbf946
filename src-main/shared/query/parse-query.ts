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
import type { RecordField } from '../fields/record-field.ts'
import { splitWords } from '../text/text-search.ts'
import { peekFieldAndOperator, peekSqlTerm } from './condition-lookahead.ts'
import { describeAmbiguousList, type Operator, parseOperand } from './parse-operand.ts'
import { sqlKeyword } from './parse-sql-condition.ts'
import { QueryCursor, QueryError, type QueryToken } from './query-cursor.ts'
import { isAtScript, peekKeyword, startsWithSyntax, takeKeyword, takeMinus } from './query-keywords.ts'
import { type Condition, type ConditionSource, poisonTerm, type QueryNode, type ValueTest } from './query-node.ts'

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

/** Matches `lower` in `lower(first`. */
const nameBeforeUnclosedParenthesis = /\w+(?=\([^)]*$)/

function createUnopenedParenthesisError({ text, at, tokens }: QueryCursor): QueryError {
  const words = tokens.filter(token => token.kind === 'word').map(({ from, to }) => text.slice(from, to))
  // The user may have tried to call a function, as in `lower(first name)`. Its opening parenthesis was then read as part of a word.
  const functionName = words.map(word => nameBeforeUnclosedParenthesis.exec(word)?.[0]).find(name => name !== undefined)
  const cause = functionName === undefined ? '' : `; a query has no functions such as ${functionName}()`
  return new QueryError(`this parenthesis was never opened${cause}`, at, at + 1)
}

/** The start of a condition, such as `status:`. */
interface FieldAndOperator {
  readonly field: RecordField
  readonly operator: Operator
  /** The field and the operator as they were typed. */
  readonly source: string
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

/** Where a condition is in the query (`from` and `to`), and where its operand starts (`operandFrom`). */
type OperandSpan = Omit<ConditionSource, 'subject'>

/** Matches text in quotes that contains a space. */
const quotedPhrase = /"(?<inner>[^"]*\s[^"]*)"/y
const comparisonSign = /[<>]=?/y

function takeScript(cursor: QueryCursor): ParsedQuery['script'] {
  const from = cursor.at
  cursor.take('keyword', from + 'js:'.length)
  const expression = cursor.take('script', cursor.text.length).trim()
  if (expression === '') throw new QueryError('add a JavaScript expression, such as value.total > value.limit', from, cursor.at)
  return { expression, from }
}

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

function parseOr(cursor: QueryCursor, scope: Scope): QueryNode | null {
  const children: QueryNode[] = []
  for (;;) {
    const child = parseAnd(cursor, scope)
    const followsOr = children.length > 0
    if (child === null && followsOr) throw createMissingTermError(cursor, 'after')
    if (child !== null) children.push(child)
    if (!takeKeyword(cursor, isInValueGroup(scope), 'OR')) return combine('or', children)
    if (child === null) throw createMissingTermError(cursor, 'before')
  }
}

/** Terms that follow each other are joined by AND, even without the keyword. Neighboring words are merged into one node. */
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
    const previousChild = children.at(-1)
    if (previousChild?.kind === 'words' && child.kind === 'words')
      children[children.length - 1] = { kind: 'words', words: [...previousChild.words, ...child.words] }
    else children.push(child)
  }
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
  return parseCondition(cursor, scope) ?? parseSqlTerm(cursor) ?? { kind: 'words', words: [takeWord(cursor)] }
}

function parseGroup(cursor: QueryCursor, scope: Scope): QueryNode {
  const from = cursor.at
  cursor.take('parenthesis', from + 1)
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

/** Parses one term of a value group. It may have its own operator, as in `total:(<10 OR >100)`. */
function parseValueInGroup(cursor: QueryCursor, { field, operator, source }: FieldAndOperator): QueryNode {
  const from = cursor.at
  const ownOperator = cursor.peek(comparisonSign)?.[0] as Operator | undefined
  if (ownOperator !== undefined) cursor.take('operator', from + ownOperator.length)
  // A boundary is where a term ends: at a space, at the parenthesis that closes a group, or at the end of the query.
  if (cursor.isBoundary(cursor.at)) throw new QueryError(`a value is missing after ${ownOperator}`, from, cursor.at)
  const test = parseOperand(cursor, field, ownOperator ?? operator)
  return createConditionNode({ field, operator, source }, cursor.text, { from, operandFrom: from, to: cursor.at }, test)
}

/** Parses a condition such as `total > 100` or `status:(NEW OR PAID)`. Returns undefined if none starts here. */
function parseCondition(cursor: QueryCursor, scope: Scope): QueryNode | undefined {
  const from = cursor.at
  const peeked = peekFieldAndOperator(cursor, from)
  if (peeked === undefined) return undefined
  const { field, operator, fieldEnd, end: operatorEnd } = peeked
  const operandAt = findOperand(cursor, operatorEnd)
  cursor.take('field', fieldEnd)
  cursor.skipSpace()
  cursor.take('operator', operatorEnd)
  // Without an operand, it is plain text, such as `ERROR:`. The two tokens were still recorded, so that the UI can suggest values.
  if (operandAt === undefined) return { kind: 'words', words: splitWords(cursor.text.slice(from, operatorEnd)) }
  cursor.at = operandAt
  const fieldAndOperator: FieldAndOperator = { field, operator, source: cursor.text.slice(from, operandAt) }
  const startsGroup = cursor.text[operandAt] === '('
  if (startsGroup && (operator === ':' || operator === '=')) return parseGroup(cursor, { ...scope, valueGroup: fieldAndOperator })
  if (startsGroup && operator === '!=')
    throw new QueryError('to exclude several values, write field!=a,b', fieldEnd, operandAt + 1)
  const test = parseOperand(cursor, field, operator)
  return createConditionNode(fieldAndOperator, cursor.text, { from, operandFrom: operandAt, to: cursor.at }, test)
}

/**
 * Returns where the operand starts, or undefined if there is none. A space may follow the operator, as in `total > 100`. After a
 * space, a keyword or another condition is not taken for the operand, so `ERROR: status:NEW` has two terms.
 */
function findOperand(cursor: QueryCursor, operatorEnd: number): number | undefined {
  const spaceCount = cursor.peek(/\s*/y, operatorEnd)?.[0].length ?? 0
  const at = operatorEnd + spaceCount
  if (cursor.isBoundary(at)) return undefined
  if (spaceCount === 0) return at
  const startsNextTerm = startsWithSyntax(cursor, at) || peekFieldAndOperator(cursor, at) !== undefined
  return startsNextTerm ? undefined : at
}

/** Builds the node of a condition. `is:poison`, which finds records that break their topic's format, gets a node of its own. */
function createConditionNode(
  { field, operator, source: prefix }: FieldAndOperator,
  text: string,
  span: OperandSpan,
  test: ValueTest,
): QueryNode {
  const operand = text.slice(span.operandFrom, span.to)
  const condition: Condition = {
    kind: 'condition',
    field,
    test,
    literals: listLiterals(prefix, operand),
    source: { ...span, subject: prefix },
  }
  // `total:1,500` and the exclusion `total!=1,500` could mean two values or one number. The user gets a hint about that.
  const isExclusion = test.kind === 'none'
  const mayBeList = operator === ':' || isExclusion
  const ambiguity = mayBeList ? describeAmbiguousList(field, prefix.trim(), operand) : undefined
  if (ambiguity !== undefined) return { ...condition, ambiguity }
  return (prefix.trim() + operand).toLowerCase() === poisonTerm ? { kind: 'poison', condition } : condition
}

/**
 * A condition also matches a record that contains it as text, such as a log line with `status:NEW`. Returns the spellings to search
 * for, each as a list of words that must all occur.
 */
function listLiterals(prefix: string, operand: string): string[][] {
  const hasSpacedOperator = /\s/.test(prefix) && !prefix.trim().endsWith(':')
  if (!hasSpacedOperator) return [splitWords(prefix + operand)]
  // `paid = true` is searched for as a phrase, and as `paid=true`. Its separate words would match far too many records.
  const asTyped = prefix + operand
  const withoutSpaces = prefix.replaceAll(/\s+/g, '') + operand
  return [[asTyped], [withoutSpaces]]
}

/** Parses a condition such as `status IN (NEW, PAID)` or `total BETWEEN 10 AND 20`. */
function parseSqlTerm(cursor: QueryCursor): QueryNode | undefined {
  const from = cursor.at
  const sqlTerm = peekSqlTerm(cursor, from)
  if (sqlTerm === undefined) return undefined
  const firstValue = sqlTerm.tokens.find(token => token.kind === 'value')
  const end = sqlTerm.tokens.at(-1)?.to ?? from
  if (firstValue === undefined || !cursor.isBoundary(end)) return undefined
  cursor.take('field', sqlTerm.fieldEnd)
  for (const token of sqlTerm.tokens) {
    cursor.at = token.from
    cursor.take(token.kind, token.to)
  }
  const { field, test } = sqlTerm
  const source = { from, to: cursor.at, operandFrom: firstValue.from, subject: cursor.text.slice(from, firstValue.from) }
  const asTyped = cursor.text.slice(from, cursor.at)
  // Like any condition, this one also matches a record that contains it as text. A range such as `disk between 80 and 90` is searched
  // for word by word. Other SQL conditions are searched for as a whole phrase, because `is` and `in` occur in too many records.
  const isRange = /\sbetween\s/i.test(source.subject)
  const literal = isRange ? splitWords(asTyped).filter(word => word !== 'AND') : [asTyped]
  return { kind: 'condition', field, test, literals: [literal], source }
}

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
