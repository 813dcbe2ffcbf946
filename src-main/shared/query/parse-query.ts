// A recursive-descent parser for the search language. For example, `timeout status:(NEW OR PAID) -total>100` becomes an AND of
// three terms: the word "timeout", an OR of two conditions on `status`, and the negated condition `total>100`.
// A term is a word, a phrase, a regular expression, a condition, or a group in parentheses. A condition has a subject, which is
// its field and operator (`status:`), and an operand (`NEW`). Inside a group of values, the functions get the `subject` of that
// group; elsewhere it is null. Text that is not valid syntax counts as plain words, so that a pasted log line can be searched for.
// Functions named `peek…` consume nothing. Those named `take…` and `parse…` advance the cursor, and record tokens for highlighting.
import { tryParsePath } from '../fields/field-path.ts'
import { type RecordField, resolveField } from '../fields/record-field.ts'
import { splitWords } from '../text/text-search.ts'
import { describeAmbiguousList, type Operator, parseOperand, readQuoted } from './parse-operand.ts'
import { peekSqlCondition, sqlKeyword } from './parse-sql-condition.ts'
import { QueryCursor, QueryError, type QueryToken } from './query-cursor.ts'
import { type Condition, type ConditionSource, poisonTerm, type QueryNode, type ValueTest } from './query-node.ts'

export interface ParsedQuery {
  /** Null if the query is empty, invalid or only a script. */
  readonly root: QueryNode | null
  /** The JavaScript after `js:`, which must hold too. `from` is the position of `js:`. */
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
    const root = parseOr(cursor, null, 0)
    if (cursor.isAtEnd) return { root, script: null, tokens, error: null }
    if (!isAtScript(cursor)) throw createUnopenedError(cursor)
    return { root, script: takeScript(cursor), tokens, error: null }
  } catch (error) {
    if (!(error instanceof QueryError)) throw error
    return { root: null, script: null, tokens, error: { message: error.message, from: error.from, to: error.to } }
  }
}

function createUnopenedError({ text, at, tokens }: QueryCursor): QueryError {
  const words = tokens.filter(token => token.kind === 'word').map(({ from, to }) => text.slice(from, to))
  // In `lower(name)`, the opening parenthesis was read as part of a word.
  const functionName = words.map(word => /\w+(?=\([^)]*$)/.exec(word)?.[0]).find(name => name !== undefined)
  const cause = functionName === undefined ? '' : `; a query has no functions such as ${functionName}()`
  return new QueryError(`this parenthesis was never opened${cause}`, at, at + 1)
}

/** The field and operator before a group of values, as in `status:(NEW OR PAID)`. */
interface Subject {
  readonly field: RecordField
  readonly operator: Operator
  /** The field and the operator as they were typed. */
  readonly source: string
}

type OperandSpan = Omit<ConditionSource, 'subject'>

const uppercaseKeyword = /(?:AND|OR|NOT)(?=$|[\s()])/y
const alternativeKeyword = /(?:and|or|not|&&|\|\|)(?=[\s(])|!/y
const keywordsBySymbol: Readonly<Record<string, string>> = { '&&': 'AND', '||': 'OR', '!': 'NOT' }
/** What may stand between a keyword and the next field: spaces, opening parentheses and negations. */
const prefixBeforeField = /(?:[\s(!-]|not\s|NOT\s)*/y
/** A minus before a digit is a sign, and two are the start of a command-line option. */
const negatingMinus = /-(?=[^\s\d)-])/y
const scriptStart = /js:/y
const quotedPhrase = /"(?<inner>[^"]*\s[^"]*)"/y
/** Such as `customer.city`, `items[0].sku` or `headers["trace id"]`. It does not start with a digit or a minus. */
const fieldPath = /(?![\d-])(?:[\p{L}\p{N}\p{M}_@$#*.-]|\[(?:\d*|\*|"(?:[^"]|"")*"|'(?:[^']|'')*')\])+/uy
/** A comparison, which may follow a space, or a colon, which may not. The colon of a URL (`://`) is no operator. */
const operatorAfterField = /\s*(?:!==?|<>|[<>]=?|={1,3})|:(?!\/\/)(?:[<>]=?)?/y
const comparisonSign = /[<>]=?/y

const isAtScript = (cursor: QueryCursor): boolean => cursor.peek(scriptStart) !== null

/** Whether a keyword, a negating minus or `js:` starts here. */
const startsWithSyntax = (cursor: QueryCursor, at: number): boolean =>
  [uppercaseKeyword, negatingMinus, scriptStart].some(it => cursor.peek(it, at) !== null)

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

/**
 * Finds the keyword at the cursor. Other spellings, as in Kibana or JavaScript, count only between conditions, so that `not found` and
 * `this or that` stay plain words.
 */
function peekKeyword(cursor: QueryCursor, subject: Subject | null): { readonly word: string; readonly end: number } | undefined {
  const uppercaseWord = cursor.peek(uppercaseKeyword)?.[0]
  if (uppercaseWord !== undefined) return { word: uppercaseWord, end: cursor.at + uppercaseWord.length }
  const spelling = cursor.peek(alternativeKeyword)?.[0]
  if (spelling === undefined) return undefined
  const word = keywordsBySymbol[spelling] ?? spelling.toUpperCase()
  const end = cursor.at + spelling.length
  const isKeyword = isBeforeCondition(cursor, subject, end) && (word === 'NOT' || isAfterValue(cursor))
  return isKeyword ? { word, end } : undefined
}

/** Whether a condition follows this position. In a group of values, any value counts as one. */
function isBeforeCondition(cursor: QueryCursor, subject: Subject | null, at: number): boolean {
  const nextAt = at + (cursor.peek(prefixBeforeField, at)?.[0].length ?? 0)
  if (subject !== null) return !cursor.isBoundary(nextAt)
  return cursor.peek(fieldPath, nextAt) !== null && startsCondition(cursor, nextAt)
}

/** Whether the last token is a value, a regular expression or a closing parenthesis. */
function isAfterValue({ text, at, tokens }: QueryCursor): boolean {
  const lastKind = tokens.at(-1)?.kind
  const mayEndValue = lastKind === 'value' || lastKind === 'regex' || lastKind === 'parenthesis'
  const endsWithOpeningParenthesis = /\(\s*$/
  return mayEndValue && !endsWithOpeningParenthesis.test(text.slice(0, at))
}

function takeKeyword(cursor: QueryCursor, subject: Subject | null, word: string): boolean {
  const nextKeyword = peekKeyword(cursor, subject)
  if (nextKeyword?.word !== word) return false
  cursor.take('keyword', nextKeyword.end)
  return true
}

function takeMinus(cursor: QueryCursor): boolean {
  if (cursor.peek(negatingMinus) === null) return false
  cursor.take('keyword', cursor.at + 1)
  return true
}

function createMissingTermError(cursor: QueryCursor, side: 'before' | 'after'): QueryError {
  const { from, to } = cursor.tokens.at(-1) ?? { from: 0, to: 0 }
  const word = cursor.text.slice(from, to)
  if (side === 'after' && isAtScript(cursor)) return new QueryError(`js: cannot follow ${word}; put it at the end`, from, to)
  return new QueryError(`a term is missing ${side} ${word}; to search for the text, write \\${word}`, from, to)
}

function parseOr(cursor: QueryCursor, subject: Subject | null, nesting: number): QueryNode | null {
  const children: QueryNode[] = []
  for (;;) {
    const child = parseAnd(cursor, subject, nesting)
    if (child === null && children.length > 0) throw createMissingTermError(cursor, 'after')
    if (child !== null) children.push(child)
    if (!takeKeyword(cursor, subject, 'OR')) return combine('or', children)
    if (child === null) throw createMissingTermError(cursor, 'before')
  }
}

/** Terms that follow each other are joined by AND, even without the keyword. Neighboring words are merged into one node. */
function parseAnd(cursor: QueryCursor, subject: Subject | null, nesting: number): QueryNode | null {
  const children: QueryNode[] = []
  for (;;) {
    cursor.skipSpace()
    const isExplicit = takeKeyword(cursor, subject, 'AND')
    if (isExplicit && children.length === 0) throw createMissingTermError(cursor, 'before')
    const child = parseTerm(cursor, subject, nesting)
    if (child === null && isExplicit && !isAtScript(cursor)) throw createMissingTermError(cursor, 'after')
    if (child === null) return combine('and', children)
    const previousChild = children.at(-1)
    if (previousChild?.kind === 'words' && child.kind === 'words')
      children[children.length - 1] = { kind: 'words', words: [...previousChild.words, ...child.words] }
    else children.push(child)
  }
}

/** Returns null if no term starts here. */
function parseTerm(cursor: QueryCursor, subject: Subject | null, nesting: number): QueryNode | null {
  cursor.skipSpace()
  const { at, text } = cursor
  if (nesting > nestingMax) throw new QueryError(`the query is nested more than ${nestingMax} levels deep`, at - 1, at)
  if (cursor.isAtEnd || text[at] === ')' || isAtScript(cursor)) return null
  const isNegated = takeKeyword(cursor, subject, 'NOT') || takeMinus(cursor)
  if (isNegated) {
    const child = parseTerm(cursor, subject, nesting + 1)
    if (child === null) throw createMissingTermError(cursor, 'after')
    return { kind: 'not', child }
  }
  // AND and OR are left to the callers.
  if (peekKeyword(cursor, subject) !== undefined) return null
  if (text[at] === '(') return parseGroup(cursor, subject, nesting)
  if (subject !== null) return parseListedValue(cursor, subject)
  const pattern = cursor.takeRegex()
  if (pattern !== undefined) return { kind: 'regex', pattern }
  return parseCondition(cursor, nesting) ?? parseSqlTerm(cursor) ?? { kind: 'words', words: [takeWord(cursor)] }
}

function parseGroup(cursor: QueryCursor, subject: Subject | null, nesting: number): QueryNode {
  const from = cursor.at
  cursor.take('parenthesis', from + 1)
  cursor.depth += 1
  const node = parseOr(cursor, subject, nesting + 1)
  if (isAtScript(cursor))
    throw new QueryError('js: cannot be in parentheses; put it at the end', cursor.at, cursor.at + 'js:'.length)
  if (cursor.isAtEnd) throw new QueryError('this parenthesis is not closed', from, from + 1)
  cursor.take('parenthesis', cursor.at + 1)
  cursor.depth -= 1
  if (node === null) throw new QueryError('the parentheses are empty', from, cursor.at)
  return node
}

/** Parses one value in a group of values. It may have its own operator, as in `total:(<10 OR >100)`. */
function parseListedValue(cursor: QueryCursor, { field, operator, source }: Subject): QueryNode {
  const from = cursor.at
  const ownOperator = cursor.peek(comparisonSign)?.[0] as Operator | undefined
  if (ownOperator !== undefined) cursor.take('operator', from + ownOperator.length)
  if (cursor.isBoundary(cursor.at)) throw new QueryError(`a value is missing after ${ownOperator}`, from, cursor.at)
  const test = parseOperand(cursor, field, ownOperator ?? operator)
  return toTerm({ field, operator, source }, cursor.text, { from, operandFrom: from, to: cursor.at }, test)
}

/** Builds the node of a condition. `is:poison`, which finds records that break their topic's format, gets a node of its own. */
function toTerm({ field, operator, source: subject }: Subject, text: string, span: OperandSpan, test: ValueTest): QueryNode {
  const operand = text.slice(span.operandFrom, span.to)
  const isExclusion = test.kind === 'none'
  const mayBeList = operator === ':' || isExclusion
  const condition: Condition = {
    kind: 'condition',
    field,
    test,
    literals: listLiterals(subject, operand),
    source: { ...span, subject },
  }
  const ambiguity = mayBeList ? describeAmbiguousList(field, subject.trim(), operand) : undefined
  if (ambiguity !== undefined) return { ...condition, ambiguity }
  return (subject.trim() + operand).toLowerCase() === poisonTerm ? { kind: 'poison', condition } : condition
}

/**
 * A condition also matches a record that contains it as text, such as a log line with `status:NEW`. Returns the ways in which it
 * may be written there, each as a list of words. `paid = true` stays one phrase, with or without its first space, because its
 * separate words would match far too many records.
 */
function listLiterals(subject: string, operand: string): string[][] {
  const hasSpacedSign = /\s/.test(subject) && !subject.trim().endsWith(':')
  if (!hasSpacedSign) return [splitWords(subject + operand)]
  return [[subject + operand], [subject.replaceAll(/\s+/g, '') + operand]]
}

/** Finds a path or a quoted name, without consuming it. */
function peekField(cursor: QueryCursor, from: number): { readonly field: RecordField; readonly fieldEnd: number } | undefined {
  const name = cursor.text[from] === '"' ? readQuoted(cursor, from) : undefined
  if (name !== undefined) return { field: resolveField(['value', name.text]), fieldEnd: name.end }
  const path = cursor.peek(fieldPath, from)?.[0] ?? ''
  const steps = tryParsePath(path)
  // For an invalid path, the result is the position of the error.
  const isInvalidPath = typeof steps === 'number'
  if (isInvalidPath || steps.length === 0) return undefined
  return { field: resolveField(steps), fieldEnd: from + path.length }
}

/** Finds a field and the operator after it, without consuming them. */
function peekSubject(cursor: QueryCursor, from: number) {
  const peekedField = peekField(cursor, from)
  const sign = peekedField && cursor.peek(operatorAfterField, peekedField.fieldEnd)?.[0]
  if (peekedField === undefined || sign === undefined) return undefined
  return { ...peekedField, operator: normalizeOperator(sign.trim()), end: peekedField.fieldEnd + sign.length }
}

/** Accepts the spellings of JavaScript, such as `===` and `!==`, and of Lucene, such as `:>=`. */
function normalizeOperator(sign: string): Operator {
  if (sign === '==' || sign === '===') return '='
  if (sign === '!==') return '!='
  const hasColonPrefix = sign.startsWith(':') && sign.length > 1
  return (hasColonPrefix ? sign.slice(1) : sign) as Operator
}

function peekSqlTerm(cursor: QueryCursor, from: number) {
  const peekedField = peekField(cursor, from)
  const condition = peekedField && peekSqlCondition(cursor, peekedField.field, peekedField.fieldEnd)
  return peekedField && condition && { ...peekedField, ...condition }
}

const startsCondition = (cursor: QueryCursor, at: number): boolean =>
  (peekSubject(cursor, at) ?? peekSqlTerm(cursor, at)) !== undefined

/** Parses a condition such as `status IN (NEW, PAID)` or `total BETWEEN 10 AND 20`. */
function parseSqlTerm(cursor: QueryCursor): QueryNode | undefined {
  const from = cursor.at
  const sqlTerm = peekSqlTerm(cursor, from)
  // The first token is the operator.
  const firstValue = sqlTerm?.tokens[1]
  if (sqlTerm === undefined || firstValue === undefined || !cursor.isBoundary(sqlTerm.tokens.at(-1)?.to ?? from)) return undefined
  cursor.take('field', sqlTerm.fieldEnd)
  for (const token of sqlTerm.tokens) {
    cursor.at = token.from
    cursor.take(token.kind, token.to)
  }
  const { field, test } = sqlTerm
  const source = { from, to: cursor.at, operandFrom: firstValue.from, subject: cursor.text.slice(from, firstValue.from) }
  const written = cursor.text.slice(from, cursor.at)
  // `disk between 80 and 90` may also be part of a log line, so a range matches its separate words too. The other conditions
  // only match as a whole phrase, because words such as `is` and `in` occur in too many records.
  const isRange = /\sbetween\s/i.test(source.subject)
  const literal = isRange ? splitWords(written).filter(word => word !== 'AND') : [written]
  return { kind: 'condition', field, test, literals: [literal], source }
}

/**
 * Returns where the operand starts, or undefined if there is none. A space may follow the operator, as in `total > 100`. After a
 * space, a keyword or another condition is not taken for the operand, so `ERROR: status:NEW` has two terms.
 */
function findOperand(cursor: QueryCursor, from: number): number | undefined {
  const at = from + (cursor.peek(/\s*/y, from)?.[0].length ?? 0)
  if (cursor.isBoundary(at)) return undefined
  if (at === from) return at
  const isTerm = startsWithSyntax(cursor, at) || peekSubject(cursor, at) !== undefined
  return isTerm ? undefined : at
}

function parseCondition(cursor: QueryCursor, nesting: number): QueryNode | undefined {
  const from = cursor.at
  const subject = peekSubject(cursor, from)
  if (subject === undefined) return undefined
  const { field, operator, fieldEnd, end } = subject
  const operandAt = findOperand(cursor, end)
  cursor.take('field', fieldEnd)
  cursor.skipSpace()
  cursor.take('operator', end)
  // Without an operand it is plain text, such as `ERROR:`. Its tokens still let the UI complete a value.
  if (operandAt === undefined) return { kind: 'words', words: splitWords(cursor.text.slice(from, end)) }
  cursor.at = operandAt
  const typedSubject: Subject = { field, operator, source: cursor.text.slice(from, operandAt) }
  const startsGroup = cursor.text[operandAt] === '('
  if (startsGroup && (operator === ':' || operator === '=')) return parseGroup(cursor, typedSubject, nesting)
  if (startsGroup && operator === '!=')
    throw new QueryError('to exclude several values, write field!=a,b', fieldEnd, operandAt + 1)
  const test = parseOperand(cursor, field, operator)
  return toTerm(typedSubject, cursor.text, { from, operandFrom: operandAt, to: cursor.at }, test)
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
  const isEscaped =
    cursor.text[from] === '\\' && !cursor.isBoundary(from + 1) && needsEscape(cursor.text.slice(from + 1, cursor.findWordEnd()))
  return cursor.take('word', cursor.findWordEnd()).slice(isEscaped ? 1 : 0)
}

/** Whether a word needs a backslash before it to be plain text, wherever it is in a query. */
export function needsEscape(word: string): boolean {
  const unescapedWord = word.replace(/^\\+/, '')
  const cursor = new QueryCursor(unescapedWord)
  if (sqlKeyword.test(unescapedWord) || /^[()<>=!/]/.test(unescapedWord) || startsWithSyntax(cursor, 0)) return true
  try {
    return peekSubject(cursor, 0) !== undefined
  } catch {
    // An unclosed quote.
    return true
  }
}
