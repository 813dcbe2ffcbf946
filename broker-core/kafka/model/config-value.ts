// Validates and normalizes configuration values by their type, like Kafka's ConfigDef. The error messages are Kafka's own.

export type ConfigType = 'boolean' | 'string' | 'int' | 'short' | 'long' | 'double' | 'list' | 'class' | 'password'

/** What a value has to be. */
export interface ValueRule {
  readonly type: ConfigType
  readonly min?: number
  readonly max?: number
  readonly oneOf?: readonly string[]
  /** Whether `oneOf` is compared case-insensitively. */
  readonly isAnyCase?: boolean
}

const bitsByType = { int: 32, short: 16, long: 64 } as const

/** The reason why `value` is invalid, in Kafka's words; undefined when it is valid. */
export function valueProblem(rule: ValueRule, value: string): string | undefined {
  const text = value.trim()
  switch (rule.type) {
    case 'boolean':
      return /^(true|false)$/i.test(text) ? undefined : 'Expected value to be either true or false'
    case 'int':
    case 'short':
    case 'long':
      return isInteger(text, bitsByType[rule.type])
        ? boundsProblem(rule, Number(text))
        : `Not a number of type ${rule.type.toUpperCase()}`
    case 'double':
      return text !== '' && Number.isFinite(Number(text)) ? boundsProblem(rule, Number(text)) : 'Not a number of type DOUBLE'
    case 'list':
      return listItemsOf(text)
        .map(item => choiceProblem(rule, item))
        .find(problem => problem !== undefined)
    default:
      return choiceProblem(rule, text)
  }
}

/** Whether the text is an integer that fits into a signed type with this many bits. */
const isInteger = (text: string, bitCount: number): boolean =>
  /^[+-]?\d{1,19}$/.test(text) && BigInt.asIntN(bitCount, BigInt(text)) === BigInt(text)

function boundsProblem(rule: ValueRule, value: number): string | undefined {
  if (rule.min !== undefined && value < rule.min) return `Value must be at least ${rule.min}`
  if (rule.max !== undefined && value > rule.max) return `Value must be no more than ${rule.max}`
  return undefined
}

export function choiceProblem({ oneOf, isAnyCase }: ValueRule, value: string): string | undefined {
  if (oneOf === undefined) return undefined
  const isKnown = isAnyCase === true ? oneOf.some(choice => choice.toLowerCase() === value.toLowerCase()) : oneOf.includes(value)
  return isKnown ? undefined : `String must be one of: ${oneOf.join(', ')}`
}

export const listItemsOf = (list: string): string[] =>
  list
    .split(',')
    .map(item => item.trim())
    .filter(item => item !== '')

/**
 * Returns a value as Kafka prints it after parsing it, such as `5` for `+05` (META-08 in docs/rules). An invalid value, which an earlier
 * release may have stored, is only trimmed.
 */
export function normalizeValue(rule: Pick<ValueRule, 'type'> & { readonly keepsDuplicates?: boolean }, value: string): string {
  const { type, keepsDuplicates = false } = rule
  const text = value.trim()
  if (valueProblem({ type }, text) !== undefined) return text
  switch (type) {
    case 'boolean':
      return text.toLowerCase()
    case 'int':
    case 'short':
    case 'long':
      return String(BigInt(text))
    case 'double':
      return formatJavaDouble(Number(text))
    case 'list':
      return (keepsDuplicates ? listItemsOf(text) : [...new Set(listItemsOf(text))]).join(',')
    default:
      return text
  }
}

/** Java's `Double.toString`: always with a fraction, and with an exponent outside [0.001, 10,000,000). */
function formatJavaDouble(value: number): string {
  const isPlain = value === 0 || (Math.abs(value) >= 1e-3 && Math.abs(value) < 1e7)
  const [digits = '', exponent] = (isPlain ? String(value) : value.toExponential()).split('e')
  const decimal = digits.includes('.') ? digits : `${digits}.0`
  return exponent === undefined ? decimal : `${decimal}E${Number(exponent)}`
}
