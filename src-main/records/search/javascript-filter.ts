import { randomBytes } from 'node:crypto'
import { Script, createContext } from 'node:vm'
import { parse, type Node } from 'acorn'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { badInput } from '../../base/failures.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import type { JsonToken } from '../../formats/json/json-path.ts'
import type { RecordFields } from './record-fields.ts'

type Matches = (partition: number, record: LogRecord) => boolean

/** Throws BAD_INPUT for a syntax error. It doesn't run the expression, which only the scan's own process may do. */
export function checkExpression(expression: string): void {
  try {
    // Compile it on its own, so that an extra closing bracket can't break out of the wrapper code.
    void new Script(`(${expression}\n)`)
  } catch (error) {
    throw badInput(`expression: ${(error as Error).message}`)
  }
}

/**
 * Compiles a user's expression over `key, value, headers, offset, partition, timestamp`. It runs in a context that has only JavaScript's
 * built-ins: strings and numbers go in, a boolean comes out, and `eval` is disabled. It may loop forever, so call it only in a process
 * that can be killed.
 */
export function compileExpression(expression: string, reader: RecordFields): Matches {
  const { decoding } = reader
  checkExpression(expression)
  const context = createContext(Object.create(null), { codeGeneration: { strings: false, wasm: false } })
  const { usesKey, usesHeaders, valueFields } = analyzeExpression(expression)
  const source = wrapExpression(expression, valueFields ?? [])
  const evaluate = new Script(source, { filename: 'filter' }).runInContext(context) as Evaluate
  const slots = (valueFields ?? []).map(name => reader.value.addPath([name]))
  const pick = (slot: number) => toExactToken(reader.value.getValues(slot)[0])
  return (partition, record) => {
    const { key, value, headers } = record
    const canPickFields = slots.length > 0 && reader.value.read(record) && reader.value.isObject
    const fields = canPickFields ? slots.map(pick) : undefined
    // Parts that the expression does not use are not decoded.
    const needsWholeValue = fields === undefined && valueFields?.length !== 0
    return evaluate(
      usesKey ? decodePart(decoding, 'key', key, record) : undefined,
      needsWholeValue ? decodePart(decoding, 'value', value, record) : undefined,
      fields,
      usesHeaders && headers.length > 0 ? formatHeaders(record, decoding) : '',
      record.offset,
      partition,
      record.timestampMs,
    )
  }
}

/** The expression must see the digits of a large number, which may become a BigInt. */
const toExactToken = (token: JsonToken | undefined) =>
  typeof token === 'number' && Math.abs(token) >= 1e15 ? String(token) : token

type Evaluate = (
  key: string | undefined,
  value: string | undefined,
  /** The fields that the expression uses, instead of the whole value. */
  fields: readonly (JsonToken | undefined)[] | undefined,
  headers: string,
  offset: number,
  partition: number,
  timestamp: number,
) => boolean

const decodePart = (
  decoding: Decoding,
  part: 'key' | 'value' | 'header',
  bytes: Uint8Array | null,
  record: LogRecord,
): string | undefined => (bytes === null ? undefined : decoding.compact(part, bytes, record))

/** Returns the headers as a JSON array of name and value pairs. */
const formatHeaders = (record: LogRecord, decoding: Decoding): string =>
  JSON.stringify(record.headers.map(({ name, value }) => [name, decodePart(decoding, 'header', value, record) ?? null]))

/**
 * Returns the source of the `Evaluate` function for an expression.
 *
 * Text that looks like JSON is parsed, with integers beyond 2^53 as BigInts; a missing key and a tombstone are null. If the expression uses
 * only some fields of an object, the object has only these. Their strings and numbers are read without `JSON.parse`, because that keeps
 * every short string in memory.
 */
const wrapExpression = (expression: string, fields: readonly string[]): string => String.raw`'use strict';
(() => {
  const parse = JSON.parse
  const mark = '\u0000${randomBytes(12).toString('hex')}:'
  // Long integers pass through JSON.parse as marked strings, and then become BigInts.
  const exactly = text => {
    parse(text)
    const marked = text.replace(
      /"(?:[^"\\]|\\.)*"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/gs,
      token => (/^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? JSON.stringify(mark + token) : token),
    )
    return parse(marked, (_name, value) =>
      typeof value === 'string' && value.startsWith(mark) ? BigInt(value.slice(mark.length)) : value)
  }
  const isLong = /\d{16}/
  // Parses a key or value that starts with { (123) or [ (91).
  const read = raw => {
    if (raw === undefined) return null
    const text = raw.trimStart()
    const first = text.charCodeAt(0)
    if (first === 123 || first === 91) {
      try {
        return isLong.test(text) ? exactly(text) : parse(text)
      } catch {}
    }
    return raw
  }
  // Parses one field. Strings start with a quote (34), and numbers with a minus (45) or a digit (48 to 57).
  const one = text => {
    if (typeof text !== 'string') return text
    const first = text.charCodeAt(0)
    if (first === 34) return text.includes('\\') ? parse(text) : text.slice(1, -1)
    if (isLong.test(text)) return exactly(text)
    return first === 45 || (first >= 48 && first <= 57) ? +text : parse(text)
  }
  const some = fields => ({ ${fields.map((name, index) => `${JSON.stringify(name)}: one(fields[${index}])`).join(', ')} })
  ${exactHelpers}
  const filter = (key, value, headers, offset, partition, timestamp) => ${makeExact(expression)}
  return (key, value, fields, headers, offset, partition, timestamp) =>
    !!filter(
      read(key),
      fields === undefined ? read(value) : some(fields),
      headers === '' ? {} : Object.fromEntries(parse(headers)),
      offset,
      partition,
      timestamp,
    )
})()`

/** The variable that holds the arithmetic helpers in a filter's context. */
const helpers = '__exact'

type AstNode = Node & {
  readonly operator?: string
  readonly left?: AstNode
  readonly right?: AstNode
  readonly argument?: AstNode
  readonly value?: unknown
  readonly raw?: string
}

const arithmetic: ReadonlySet<string> = new Set(['+', '-', '*', '/', '%', '**', '&', '|', '^', '<<', '>>'])

/**
 * Rewrites an expression so that numbers beyond 2^53 are exact: their literals become BigInts, and `===` and arithmetic call helpers that
 * accept a mix of BigInts and numbers, which JavaScript itself rejects. `==`, `<` and `>` already compare such a mix exactly. An expression
 * that cannot be parsed stays as it is.
 */
function makeExact(expression: string): string {
  const source = `(${expression}\n)`
  let program: AstNode
  try {
    program = parse(source, { ecmaVersion: 'latest', preserveParens: true })
  } catch {
    return source
  }
  return rewriteNode(program, source)
}

function rewriteNode(node: AstNode, source: string): string {
  const { type, operator = '', left, right, argument } = node
  const text = (part: AstNode) => rewriteNode(part, source)
  if (type === 'Literal') return rewriteLiteral(node)
  if (type === 'BinaryExpression' && left !== undefined && right !== undefined) {
    if ((operator === '===' || operator === '!==') && !isNonNumericLiteral(left) && !isNonNumericLiteral(right))
      return `${operator === '!==' ? '!' : ''}${helpers}.same(${text(left)}, ${text(right)})`
    if (arithmetic.has(operator)) return rewriteArithmetic(operator, left, right, text)
  }
  if (type === 'AssignmentExpression' && left?.type === 'Identifier' && right !== undefined) {
    // `a += b` becomes `a = a + b`.
    const binaryOperator = operator.slice(0, -1)
    if (arithmetic.has(binaryOperator)) return `${text(left)} = ${rewriteArithmetic(binaryOperator, left, right, text)}`
  }
  if (type === 'UnaryExpression' && operator === '+' && argument !== undefined) return `Number(${text(argument)})`
  return rewriteChildren(node, source)
}

/** Inlines a fast path for variables that hold plain numbers, which makes loops in a filter a hundred times faster. */
function rewriteArithmetic(operator: string, left: AstNode, right: AstNode, text: (part: AstNode) => string): string {
  const exact = `${helpers}.of(${JSON.stringify(operator)}, ${text(left)}, ${text(right)})`
  const parts = [left, right]
  const names = parts.filter(part => part.type === 'Identifier')
  const isSimple = parts.every(part => part.type === 'Identifier' || Number.isSafeInteger(part.value))
  if (!isSimple || names.length === 0) return exact
  const areNumbers = names.map(name => `typeof ${text(name)} === 'number'`).join(' && ')
  return `(${areNumbers} ? ${text(left)} ${operator} ${text(right)} : ${exact})`
}

/** Rewrites the children of a node, and keeps the source text between them. */
function rewriteChildren(node: AstNode, source: string): string {
  let at = node.start
  let text = ''
  for (const part of listChildren(node)) {
    // In the shorthand `{ id }`, the key and the value cover the same source text.
    if (part.start < at) continue
    text += source.slice(at, part.start) + rewriteNode(part, source)
    at = part.end
  }
  return text + source.slice(at, node.end)
}

const isNode = (value: unknown): value is AstNode =>
  typeof value === 'object' && value !== null && 'type' in value && 'start' in value

const listChildren = (node: AstNode): AstNode[] =>
  Object.values(node)
    .flat()
    .filter(isNode)
    .sort((one, other) => one.start - other.start)

function rewriteLiteral({ value, raw = '' }: AstNode): string {
  const isLong = typeof value === 'number' && Number.isInteger(value) && !Number.isSafeInteger(value)
  return isLong && /^(\d[\d_]*|0[xob][\da-f_]+)$/i.test(raw) ? `${raw}n` : raw
}

/** True for a literal that never equals a number: text without digits, true, false or null. */
const isNonNumericLiteral = ({ type, value }: AstNode): boolean =>
  type === 'Literal' && typeof value !== 'number' && typeof value !== 'bigint' && !(typeof value === 'string' && /\d/.test(value))

/** Source code that defines the helpers, and patches the `Math` functions to accept BigInts. */
const exactHelpers = String.raw`
  const isNumeric = value => typeof value !== 'string' || /^\s*-?\d+\s*$/.test(value)
  const isBig = value => typeof value === 'bigint'
  const canMix = value => ['bigint', 'number', 'string'].includes(typeof value) && isNumeric(value)
  const settled = value => (Number.isSafeInteger(Number(value)) ? Number(value) : value)
  const operations = {
    '+': (a, b) => a + b, '-': (a, b) => a - b, '*': (a, b) => a * b, '/': (a, b) => a / b, '%': (a, b) => a % b,
    '**': (a, b) => a ** b, '&': (a, b) => a & b, '|': (a, b) => a | b, '^': (a, b) => a ^ b,
    '<<': (a, b) => a << b, '>>': (a, b) => a >> b,
  }
  const mixed = (operator, a, b) => {
    const run = operations[operator]
    const [left, right] = [a, b].map(value => (isBig(value) ? value : Number(value)))
    if (![left, right].every(value => isBig(value) || Number.isInteger(value))) return run(Number(left), Number(right))
    const x = BigInt(left)
    const y = BigInt(right)
    const isWhole = operator === '/' ? y !== 0n && x % y === 0n : (operator !== '%' || y !== 0n) && (operator !== '**' || y >= 0n)
    return isWhole ? settled(run(x, y)) : run(Number(left), Number(right))
  }
  const ${helpers} = {
    same: (a, b) => a === b || ((isBig(a) || isBig(b)) && canMix(a) && canMix(b) && a == b),
    of: (operator, a, b) =>
      isBig(a) === isBig(b) || (operator === '+' && (typeof a === 'string' || typeof b === 'string'))
        ? operations[operator](a, b)
        : mixed(operator, a, b),
  }
  BigInt.prototype.toJSON = function () { return String(this) }
  for (const name of Object.getOwnPropertyNames(Math)) {
    const own = Math[name]
    if (typeof own !== 'function') continue
    const isKept = ['floor', 'ceil', 'round', 'trunc'].includes(name)
    Math[name] = (...values) => {
      if (!values.some(isBig)) return own(...values)
      if (isKept) return values[0]
      if (name === 'abs') return values[0] < 0n ? -values[0] : values[0]
      if (name === 'max' || name === 'min') return values.reduce((a, b) => ((name === 'max') === b > a ? b : a))
      return own(...values.map(Number))
    }
  }
`

/** The parts of a record that an expression may use, based on its source text. When in doubt, a part counts as used. */
interface ExpressionUsage {
  readonly usesKey: boolean
  readonly usesHeaders: boolean
  /** The fields of the value that it uses; null when it may use all of the value. */
  readonly valueFields: readonly string[] | null
}

const fieldsMax = 8

export function analyzeExpression(expression: string): ExpressionUsage {
  // An identifier may be written with escapes.
  if (/\\u/i.test(expression)) return { usesKey: true, usesHeaders: true, valueFields: null }
  return {
    usesKey: /(?<![\w$])key(?![\w$])/.test(expression),
    usesHeaders: /(?<![\w$])headers(?![\w$])/.test(expression),
    valueFields: listValueFields(expression),
  }
}

/** Such as `value.total` and `value?.total`. */
const fieldAccess = /^value\s*\??\.\s*(?<field>[\p{ID_Start}$_][\p{ID_Continue}$]*)/u

/** Returns null unless every `value` is followed by a dot and a field name that isn't a built-in property of objects. */
function listValueFields(expression: string): readonly string[] | null {
  const fields = new Set<string>()
  for (const { index } of expression.matchAll(/(?<![\w$])value(?![\w$])/g)) {
    const field = fieldAccess.exec(expression.slice(index))?.groups?.field
    if (field === undefined || field in Object.prototype) return null
    fields.add(field)
  }
  return fields.size > fieldsMax ? null : [...fields]
}
