import type { RecordField } from '../fields/record-field.ts'
import { createComparison, createRange, readQuoted, spacedTime } from './parse-operand.ts'
import type { QueryCursor, QueryToken } from './query-cursor.ts'
import type { ValueTest } from './query-node.ts'

/**
 * Parses IN, IS NULL, LIKE and BETWEEN after a field. These are also English words, so they count only in a complete condition, and in
 * lowercase only if it cannot be a sentence from a log.
 */

export interface SqlCondition {
  readonly test: ValueTest
  /** All of them follow the field. */
  readonly tokens: readonly QueryToken[]
}

interface Operand {
  /** Throws QueryError. */
  readonly createTest: () => ValueTest
  readonly tokens: readonly QueryToken[]
  /** Whether nobody would write it in a sentence. */
  readonly isUnmistakable: boolean
}

interface Literal {
  readonly text: string
  readonly isQuoted: boolean
  readonly end: number
}

const nullCheck = /(?<space>\s+)(?<operator>IS(?<not>\s+(?:NOT|not))?)\s+(?:NULL|null)/y
const operatorPattern = /(?<space>\s+)(?<operator>(?<not>NOT\s+)?(?<name>IN|I?LIKE|BETWEEN))(?:\s+|(?=[(['"]))/iy
const bareLiteral = /[^\s,;()[\]'"]+/y
const listStart = /[([]\s*/y
const listSeparator = /\s*,\s*/y
const listEnd = /\s*[)\]]/y
const betweenSeparator = /(?<space>\s+)AND\s+/iy

export const sqlKeyword = /^(?:IN|IS|I?LIKE|BETWEEN)$/

/** Consumes nothing. Throws QueryError for a range that no value could be in. */
export function peekSqlCondition(cursor: QueryCursor, field: RecordField, fieldEnd: number): SqlCondition | undefined {
  const condition = peekNullCheck(cursor, fieldEnd) ?? peekOperation(cursor, field, fieldEnd)
  const end = condition?.tokens.at(-1)?.to ?? 0
  // The parenthesis may close a group that starts after a keyword, and is not open yet.
  return cursor.isBoundary(end) || cursor.text[end] === ')' ? condition : undefined
}

function toOperatorToken({ index, groups }: RegExpExecArray): QueryToken {
  const from = index + (groups?.space?.length ?? 0)
  return { kind: 'operator', from, to: from + (groups?.operator?.length ?? 0) }
}

function peekNullCheck(cursor: QueryCursor, at: number): SqlCondition | undefined {
  const match = cursor.peek(nullCheck, at)
  if (match === null) return undefined
  const end = at + match[0].length
  const tokens = [toOperatorToken(match), { kind: 'value', from: end - 'NULL'.length, to: end } as const]
  return { test: { kind: match.groups?.not === undefined ? 'absent' : 'exists' }, tokens }
}

function peekOperation(cursor: QueryCursor, field: RecordField, at: number): SqlCondition | undefined {
  const match = cursor.peek(operatorPattern, at)
  if (match === null) return undefined
  const { name = '', not } = match.groups ?? {}
  const peekOperand = { IN: peekList, BETWEEN: peekRange }[name.toUpperCase()] ?? peekPattern
  const operand = peekOperand(cursor, at + match[0].length, field)
  if (operand === undefined || !(operand.isUnmistakable || sqlKeyword.test(name))) return undefined
  const positive = operand.createTest()
  const test: ValueTest = not === undefined ? positive : { kind: 'none', test: positive, skipsNull: true }
  return { test, tokens: [toOperatorToken(match), ...operand.tokens] }
}

function peekLiteral(cursor: QueryCursor, at: number): Literal | undefined {
  // An unclosed quote is not an error here, because the text may still be words.
  const isClosed = cursor.text.includes(cursor.text.charAt(at), at + 1)
  const quoted = isClosed ? readQuoted(cursor, at) : undefined
  if (quoted !== undefined) return { ...quoted, isQuoted: true }
  const text = (cursor.peek(spacedTime, at) ?? cursor.peek(bareLiteral, at))?.[0]
  return text === undefined ? undefined : { text, isQuoted: false, end: at + text.length }
}

function peekList(cursor: QueryCursor, from: number, field: RecordField): Operand | undefined {
  const items: Literal[] = []
  let end = from
  for (let before = cursor.peek(listStart, from); before !== null; before = cursor.peek(listSeparator, end)) {
    const item = peekLiteral(cursor, end + before[0].length)
    if (item === undefined) return undefined
    items.push(item)
    end = item.end
  }
  const closing = cursor.peek(listEnd, end)?.[0]
  if (items.length === 0 || closing === undefined) return undefined
  const span = { from, to: end + closing.length }
  return {
    createTest: () => ({ kind: 'any', tests: items.map(item => createComparison(field, '=', item.text, span)) }),
    tokens: [{ kind: 'value', ...span }],
    isUnmistakable: items.length > 1 || items.some(item => item.isQuoted || /^\d/.test(item.text)),
  }
}

function peekRange(cursor: QueryCursor, from: number, field: RecordField): Operand | undefined {
  const low = peekLiteral(cursor, from)
  const separator = low === undefined ? null : cursor.peek(betweenSeparator, low.end)
  if (low === undefined || separator === null) return undefined
  const highFrom = low.end + separator[0].length
  const high = peekLiteral(cursor, highFrom)
  if (high === undefined) return undefined
  const andFrom = low.end + (separator.groups?.space?.length ?? 0)
  return {
    createTest: () => createRange(field, { low: low.text, high: high.text }, { from, to: high.end }),
    tokens: [
      { kind: 'value', from, to: low.end },
      { kind: 'keyword', from: andFrom, to: andFrom + 'AND'.length },
      { kind: 'value', from: highFrom, to: high.end },
    ],
    isUnmistakable: [low, high].every(end => end.isQuoted || /^-?\d/.test(end.text)),
  }
}

function peekPattern(cursor: QueryCursor, from: number): Operand | undefined {
  const pattern = peekLiteral(cursor, from)
  if (pattern === undefined) return undefined
  return {
    createTest: () => parseLikePattern(pattern.text),
    tokens: [{ kind: 'value', from, to: pattern.end }],
    isUnmistakable: pattern.isQuoted && (pattern.text.includes('%') || cursor.text[from] === "'"),
  }
}

/** `%` stands for any text, and `_` for one character. A backslash makes them literal. */
function parseLikePattern(pattern: string): ValueTest {
  const pieces: (string | null)[][] = [[]]
  for (const [written] of pattern.matchAll(/\\[%_\\]|./gsu)) {
    if (written === '%') pieces.push([])
    else pieces.at(-1)?.push(written === '_' ? null : written.replace(/^\\(?=.)/, ''))
  }
  const hasPlaceholder = pieces.some(characters => characters.includes(null))
  return hasPlaceholder ? { kind: 'like', pieces } : { kind: 'match', pieces: pieces.map(characters => characters.join('')) }
}
