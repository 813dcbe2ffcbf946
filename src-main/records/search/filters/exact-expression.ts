// Makes a user's JavaScript filter exact for integers beyond 2^53, such as 64-bit ids, which records pass to it as BigInts.
// `makeExact` rewrites the expression, and `exactHelpers` is the source code of the helpers that the rewritten expression calls.
// Example: `value.id === 9007199254740993` → `__exact.same(value.id, 9007199254740993n)`.
import { parse, type Node } from 'acorn'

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
export function makeExact(expression: string): string {
  // The line break ends a trailing `//` comment.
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
  const rewrite = (part: AstNode) => rewriteNode(part, source)
  if (type === 'Literal') return rewriteLiteral(node)
  if (type === 'BinaryExpression' && left !== undefined && right !== undefined) {
    const mayCompareNumbers = !isNonNumericLiteral(left) && !isNonNumericLiteral(right)
    if (operator === '===' && mayCompareNumbers) return `${helpers}.same(${rewrite(left)}, ${rewrite(right)})`
    if (operator === '!==' && mayCompareNumbers) return `!${helpers}.same(${rewrite(left)}, ${rewrite(right)})`
    if (arithmetic.has(operator)) return rewriteArithmetic(operator, left, right, rewrite)
  }
  if (type === 'AssignmentExpression' && left?.type === 'Identifier' && right !== undefined) {
    // `a += b` becomes `a = a + b`.
    const binaryOperator = operator.slice(0, -1)
    if (arithmetic.has(binaryOperator)) return `${rewrite(left)} = ${rewriteArithmetic(binaryOperator, left, right, rewrite)}`
  }
  // Unary plus throws for a BigInt.
  if (type === 'UnaryExpression' && operator === '+' && argument !== undefined) return `Number(${rewrite(argument)})`
  return rewriteChildren(node, source)
}

/**
 * `a + b` becomes `__exact.of("+", a, b)`. If the operands are just variables and small integers, a fast path for plain numbers is inlined,
 * which makes loops in a filter a hundred times faster: `i + 1` becomes `(typeof i === 'number' ? i + 1 : __exact.of("+", i, 1))`.
 */
function rewriteArithmetic(operator: string, left: AstNode, right: AstNode, rewrite: (part: AstNode) => string): string {
  const helperCall = `${helpers}.of(${JSON.stringify(operator)}, ${rewrite(left)}, ${rewrite(right)})`
  const operands = [left, right]
  const variables = operands.filter(part => part.type === 'Identifier')
  const hasSimpleOperands = operands.every(part => part.type === 'Identifier' || Number.isSafeInteger(part.value))
  if (!hasSimpleOperands || variables.length === 0) return helperCall
  const areNumbers = variables.map(variable => `typeof ${rewrite(variable)} === 'number'`).join(' && ')
  return `(${areNumbers} ? ${rewrite(left)} ${operator} ${rewrite(right)} : ${helperCall})`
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

/** Appends `n` to an integer literal beyond 2^53, unless it is written with an exponent or a fraction. */
function rewriteLiteral({ value, raw = '' }: AstNode): string {
  const isUnsafeInteger = typeof value === 'number' && Number.isInteger(value) && !Number.isSafeInteger(value)
  return isUnsafeInteger && /^(\d[\d_]*|0[xob][\da-f_]+)$/i.test(raw) ? `${raw}n` : raw
}

/** True for a literal that never equals a number: text without digits, true, false or null. */
const isNonNumericLiteral = ({ type, value }: AstNode): boolean =>
  type === 'Literal' && typeof value !== 'number' && typeof value !== 'bigint' && !(typeof value === 'string' && /\d/.test(value))

/** Source code that defines the helpers, and patches the `Math` functions to accept BigInts. */
export const exactHelpers = String.raw`
  // The comparison helper treats a string as a number only if it holds an integer.
  const isNumeric = value => typeof value !== 'string' || /^\s*-?\d+\s*$/.test(value)
  const isBig = value => typeof value === 'bigint'
  const canMix = value => ['bigint', 'number', 'string'].includes(typeof value) && isNumeric(value)
  // Turns a BigInt result back into a number if that is exact.
  const settled = value => (Number.isSafeInteger(Number(value)) ? Number(value) : value)
  const operations = {
    '+': (a, b) => a + b, '-': (a, b) => a - b, '*': (a, b) => a * b, '/': (a, b) => a / b, '%': (a, b) => a % b,
    '**': (a, b) => a ** b, '&': (a, b) => a & b, '|': (a, b) => a | b, '^': (a, b) => a ^ b,
    '<<': (a, b) => a << b, '>>': (a, b) => a >> b,
  }
  // Applies an operator to a BigInt and another type. Uses BigInts if both operands and the result are whole, and doubles otherwise.
  const mixed = (operator, a, b) => {
    const run = operations[operator]
    const [left, right] = [a, b].map(value => (isBig(value) ? value : Number(value)))
    if (![left, right].every(value => isBig(value) || Number.isInteger(value))) return run(Number(left), Number(right))
    const x = BigInt(left)
    const y = BigInt(right)
    let isWhole = true
    if (operator === '/') isWhole = y !== 0n && x % y === 0n
    if (operator === '%') isWhole = y !== 0n
    if (operator === '**') isWhole = y >= 0n
    return isWhole ? settled(run(x, y)) : run(Number(left), Number(right))
  }
  const ${helpers} = {
    // Replaces ===. A BigInt also equals a number or a string with the same value.
    same: (a, b) => a === b || ((isBig(a) || isBig(b)) && canMix(a) && canMix(b) && a == b),
    // Replaces an arithmetic operator.
    of: (operator, a, b) => {
      if (isBig(a) === isBig(b)) return operations[operator](a, b)
      const isConcatenation = operator === '+' && (typeof a === 'string' || typeof b === 'string')
      return isConcatenation ? operations[operator](a, b) : mixed(operator, a, b)
    },
  }
  // JSON.stringify and the Math functions would throw for a BigInt.
  BigInt.prototype.toJSON = function () { return String(this) }
  for (const name of Object.getOwnPropertyNames(Math)) {
    const original = Math[name]
    if (typeof original !== 'function') continue
    const isRounding = ['floor', 'ceil', 'round', 'trunc'].includes(name)
    Math[name] = (...values) => {
      if (!values.some(isBig)) return original(...values)
      if (isRounding) return values[0]
      if (name === 'abs') return values[0] < 0n ? -values[0] : values[0]
      if (name === 'max') return values.reduce((a, b) => (b > a ? b : a))
      if (name === 'min') return values.reduce((a, b) => (b > a ? a : b))
      return original(...values.map(Number))
    }
  }
`
