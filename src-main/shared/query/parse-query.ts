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
  const call = words.map(word => /\w+(?=\([^)]*$)/.exec(word)?.[0]).find(name => name !== undefined)
  const cause = call === undefined ? '' : `; a query has no functions such as ${call}()`
  return new QueryError(`this parenthesis was never opened${cause}`, at, at + 1)
}

/** The field and operator before a group of values, as in `status:(NEW OR PAID)`. */
interface Subject {
  readonly field: RecordField
  readonly operator: Operator
  readonly source: string
}

type OperandSpan = Omit<ConditionSource, 'subject'>

const keyword = /(?:AND|OR|NOT)(?=$|[\s()])/y
const otherKeyword = /(?:and|or|not|&&|\|\|)(?=[\s(])|!/y
const otherSpellings: Readonly<Record<string, string>> = { '&&': 'AND', '||': 'OR', '!': 'NOT' }
const beforeField = /(?:[\s(!-]|not\s|NOT\s)*/y
/** A minus before a digit is a sign, and two are the start of a command-line option. */
const minus = /-(?=[^\s\d)-])/y
const scriptStart = /js:/y
const phrase = /"(?<inner>[^"]*\s[^"]*)"/y
const fieldPath = /(?![\d-])(?:[\p{L}\p{N}\p{M}_@$#*.-]|\[(?:\d*|\*|"(?:[^"]|"")*"|'(?:[^']|'')*')\])+/uy
const operatorAfterField = /\s*(?:!==?|<>|[<>]=?|={1,3})|:(?!\/\/)(?:[<>]=?)?/y
const comparison = /[<>]=?/y

const isAtScript = (cursor: QueryCursor): boolean => cursor.peek(scriptStart) !== null

/** Whether a keyword, a negating minus or `js:` starts here. */
const startsWithSyntax = (cursor: QueryCursor, at: number): boolean =>
  [keyword, minus, scriptStart].some(it => cursor.peek(it, at) !== null)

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
  const strict = cursor.peek(keyword)?.[0]
  if (strict !== undefined) return { word: strict, end: cursor.at + strict.length }
  const spelling = cursor.peek(otherKeyword)?.[0]
  if (spelling === undefined) return undefined
  const word = otherSpellings[spelling] ?? spelling.toUpperCase()
  const end = cursor.at + spelling.length
  const nextAt = end + (cursor.peek(beforeField, end)?.[0].length ?? 0)
  const lastKind = cursor.tokens.at(-1)?.kind
  const mayEndValue = lastKind === 'value' || lastKind === 'regex' || lastKind === 'parenthesis'
  // An opening parenthesis ends no value.
  const followsValue = mayEndValue && !/\(\s*$/.test(cursor.text.slice(0, cursor.at))
  const isBeforeCondition =
    subject === null ? cursor.peek(fieldPath, nextAt) !== null && startsCondition(cursor, nextAt) : !cursor.isBoundary(nextAt)
  return isBeforeCondition && (word === 'NOT' || followsValue) ? { word, end } : undefined
}

function takeKeyword(cursor: QueryCursor, subject: Subject | null, word: string): boolean {
  const found = peekKeyword(cursor, subject)
  if (found?.word !== word) return false
  cursor.take('keyword', found.end)
  return true
}

function takeMinus(cursor: QueryCursor): boolean {
  if (cursor.peek(minus) === null) return false
  cursor.take('keyword', cursor.at + 1)
  return true
}

function missingTerm(cursor: QueryCursor, side: 'before' | 'after'): QueryError {
  const { from, to } = cursor.tokens.at(-1) ?? { from: 0, to: 0 }
  const word = cursor.text.slice(from, to)
  if (side === 'after' && isAtScript(cursor)) return new QueryError(`js: cannot follow ${word}; put it at the end`, from, to)
  return new QueryError(`a term is missing ${side} ${word}; to search for the text, write \\${word}`, from, to)
}

function parseOr(cursor: QueryCursor, subject: Subject | null, nesting: number): QueryNode | null {
  const children: QueryNode[] = []
  for (;;) {
    const child = parseAnd(cursor, subject, nesting)
    if (child === null && children.length > 0) throw missingTerm(cursor, 'after')
    if (child !== null) children.push(child)
    if (!takeKeyword(cursor, subject, 'OR')) return combine('or', children)
    if (child === null) throw missingTerm(cursor, 'before')
  }
}

function parseAnd(cursor: QueryCursor, subject: Subject | null, nesting: number): QueryNode | null {
  const children: QueryNode[] = []
  for (;;) {
    cursor.skipSpace()
    const isExplicit = takeKeyword(cursor, subject, 'AND')
    if (isExplicit && children.length === 0) throw missingTerm(cursor, 'before')
    const child = parseTerm(cursor, subject, nesting)
    if (child === null && isExplicit && !isAtScript(cursor)) throw missingTerm(cursor, 'after')
    if (child === null) return combine('and', children)
    const last = children.at(-1)
    if (last?.kind === 'words' && child.kind === 'words')
      children[children.length - 1] = { kind: 'words', words: [...last.words, ...child.words] }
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
    if (child === null) throw missingTerm(cursor, 'after')
    return { kind: 'not', child }
  }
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
  if (isAtScript(cursor)) throw new QueryError('js: cannot be in parentheses; put it at the end', cursor.at, cursor.at + 3)
  if (cursor.isAtEnd) throw new QueryError('this parenthesis is not closed', from, from + 1)
  cursor.take('parenthesis', cursor.at + 1)
  cursor.depth -= 1
  if (node === null) throw new QueryError('the parentheses are empty', from, cursor.at)
  return node
}

function parseListedValue(cursor: QueryCursor, { field, operator, source }: Subject): QueryNode {
  const from = cursor.at
  const own = cursor.peek(comparison)?.[0] as Operator | undefined
  if (own !== undefined) cursor.take('operator', from + own.length)
  if (cursor.isBoundary(cursor.at)) throw new QueryError(`a value is missing after ${own}`, from, cursor.at)
  const test = parseOperand(cursor, field, own ?? operator)
  return toTerm({ field, operator, source }, cursor.text, { from, operandFrom: from, to: cursor.at }, test)
}

function toTerm({ field, operator, source: subject }: Subject, text: string, span: OperandSpan, test: ValueTest): QueryNode {
  const operand = text.slice(span.operandFrom, span.to)
  const isList = operator === ':' || test.kind === 'none'
  const condition: Condition = {
    kind: 'condition',
    field,
    test,
    literals: listLiterals(subject, operand),
    source: { ...span, subject },
  }
  const ambiguity = isList ? describeAmbiguousList(field, subject.trim(), operand) : undefined
  if (ambiguity !== undefined) return { ...condition, ambiguity }
  return (subject.trim() + operand).toLowerCase() === poisonTerm ? { kind: 'poison', condition } : condition
}

/** As separate words, `paid = true` would match every record that has a header, the name and a `true` somewhere. */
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
  return typeof steps === 'number' || steps.length === 0
    ? undefined
    : { field: resolveField(steps), fieldEnd: from + path.length }
}

/** Finds a field and the operator after it, without consuming them. */
function peekSubject(cursor: QueryCursor, from: number) {
  const found = peekField(cursor, from)
  const sign = found && cursor.peek(operatorAfterField, found.fieldEnd)?.[0]
  if (found === undefined || sign === undefined) return undefined
  return { ...found, operator: normalizeOperator(sign.trim()), end: found.fieldEnd + sign.length }
}

/** Accepts the spellings of JavaScript, such as `===` and `!==`, and of Lucene, such as `:>=`. */
function normalizeOperator(sign: string): Operator {
  if (sign === '==' || sign === '===') return '='
  if (sign === '!==') return '!='
  const hasColonPrefix = sign.startsWith(':') && sign.length > 1
  return (hasColonPrefix ? sign.slice(1) : sign) as Operator
}

function peekSqlTerm(cursor: QueryCursor, from: number) {
  const found = peekField(cursor, from)
  const condition = found && peekSqlCondition(cursor, found.field, found.fieldEnd)
  return found && condition && { ...found, ...condition }
}

const startsCondition = (cursor: QueryCursor, at: number): boolean =>
  (peekSubject(cursor, at) ?? peekSqlTerm(cursor, at)) !== undefined

function parseSqlTerm(cursor: QueryCursor): QueryNode | undefined {
  const from = cursor.at
  const found = peekSqlTerm(cursor, from)
  // The first token is the operator.
  const firstValue = found?.tokens[1]
  if (found === undefined || firstValue === undefined || !cursor.isBoundary(found.tokens.at(-1)?.to ?? from)) return undefined
  cursor.take('field', found.fieldEnd)
  for (const token of found.tokens) {
    cursor.at = token.from
    cursor.take(token.kind, token.to)
  }
  const { field, test } = found
  const source = { from, to: cursor.at, operandFrom: firstValue.from, subject: cursor.text.slice(from, firstValue.from) }
  const written = cursor.text.slice(from, cursor.at)
  // `disk between 80 and 90` may also be words of a log line. Words such as `is` and `in` are in too many records for that.
  const isRange = /\sbetween\s/i.test(source.subject)
  const literal = isRange ? splitWords(written).filter(word => word !== 'AND') : [written]
  return { kind: 'condition', field, test, literals: [literal], source }
}

/** A space may follow the operator, as in `total > 100`. It never joins a term that has a meaning of its own. */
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
  const typed: Subject = { field, operator, source: cursor.text.slice(from, operandAt) }
  if (cursor.text[operandAt] === '(' && (operator === ':' || operator === '=')) return parseGroup(cursor, typed, nesting)
  if (cursor.text[operandAt] === '(' && operator === '!=')
    throw new QueryError('to exclude several values, write field!=a,b', fieldEnd, operandAt + 1)
  const test = parseOperand(cursor, field, operator)
  return toTerm(typed, cursor.text, { from, operandFrom: operandAt, to: cursor.at }, test)
}

/** Quotes around a single word are literal, so that `"A-1"` finds exactly that JSON string. */
function takeWord(cursor: QueryCursor): string {
  const from = cursor.at
  const match = cursor.peek(phrase)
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
  const bare = word.replace(/^\\+/, '')
  const cursor = new QueryCursor(bare)
  if (sqlKeyword.test(bare) || /^[()<>=!/]/.test(bare) || startsWithSyntax(cursor, 0)) return true
  try {
    return peekSubject(cursor, 0) !== undefined
  } catch {
    // An unclosed quote.
    return true
  }
}
