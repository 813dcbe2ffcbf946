// Validates the properties that a user passes to a client, such as `linger.ms`, and fills in the defaults. Each property has a rule, which
// is built with one of the functions at the end of this file.
import { KafkaClientError } from '../client-error.ts'
import { securityNames } from './security-names.ts'
import { closestName } from '../../kafka/base/closest-name.ts'

/** How a property is validated. */
export interface PropertyRule<T> {
  /** The default value. */
  readonly fallback: T
  /** Returns the parsed value. For invalid input, it returns a description of what is `expected`, or the allowed `names`. */
  read(given: unknown): { readonly value: T } | { readonly expected: string } | { readonly names: readonly string[] }
}

type Given<P, K extends keyof P> = Exclude<P[K], undefined>
/** A rule for each property of a client. */
export type Rules<P> = { readonly [K in keyof P]-?: PropertyRule<Given<P, K>> }
/** All properties with their values. */
export type Values<P> = { readonly [K in keyof P]-?: Given<P, K> }

const createConfigError = (text: string): KafkaClientError => new KafkaClientError('INVALID_CONFIG', {}, text)

/**
 * Adds Kafka's defaults. Throws INVALID_CONFIG for unknown names and invalid values; the message names the property and says what
 * to do. `withoutEffect` are properties of the Java client that make no difference here.
 */
export function readProperties<P extends object>(
  rules: Rules<P>,
  given: Partial<P>,
  withoutEffect: ReadonlySet<string>,
): Values<P> {
  const knownNames = Object.keys(rules)
  for (const name of Object.keys(given)) {
    if (name in rules || withoutEffect.has(name)) continue
    const similar = closestName(name, [...knownNames, ...securityNames])
    throw createConfigError(
      `${name} is not a property of this client${similar === undefined ? '.' : `. Did you mean ${similar}?`}`,
    )
  }
  const values = knownNames.map(name => [name, readValue(name, rules[name as keyof P], given[name as keyof P])])
  return Object.fromEntries(values) as Values<P>
}

function readValue(name: string, rule: PropertyRule<unknown>, given: unknown): unknown {
  if (given === undefined) return rule.fallback
  const result = rule.read(given)
  if ('value' in result) return result.value
  // This is the exact message of the Java client and of Kafka's command-line tools.
  if ('names' in result)
    throw createConfigError(`Invalid value ${given} for configuration ${name}: String must be one of: ${result.names.join(', ')}`)
  throw createConfigError(`${name} must be ${result.expected}, not ${formatValue(given)}.`)
}

const formatValue = (value: unknown): string => (typeof value === 'string' ? `"${value}"` : String(value))

const int32Max = 2 ** 31 - 1

/** Also accepts text, as in .properties files. */
export function wholeNumber(fallback: number, min = 0, max = int32Max): PropertyRule<number> {
  return {
    fallback,
    read(given) {
      const value = typeof given === 'string' && given.trim() !== '' ? Number(given) : given
      const isValid = typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max
      return isValid ? { value } : { expected: `a whole number from ${min} to ${max}` }
    },
  }
}

export function booleanProperty(fallback: boolean): PropertyRule<boolean> {
  return {
    fallback,
    read(given) {
      if (given === 'true' || given === 'false') return { value: given === 'true' }
      return typeof given === 'boolean' ? { value: given } : { expected: 'true or false' }
    },
  }
}

export function enumProperty<T extends string>(fallback: T, names: readonly T[]): PropertyRule<T> {
  return {
    fallback,
    read(given) {
      const value = names.find(name => name === given)
      return value === undefined ? { names } : { value }
    },
  }
}

export function textProperty(fallback: string): PropertyRule<string> {
  return { fallback, read: given => (typeof given === 'string' ? { value: given } : { expected: 'a text' }) }
}

/** Null if it is not set. */
export const textOrNull: PropertyRule<string | null> = {
  fallback: null,
  read: given => (given === null || (typeof given === 'string' && given !== '') ? { value: given } : { expected: 'a text' }),
}

/** For functions and objects, which only a program can pass. `expected` describes them. */
export function objectProperty<T>(fallback: T, isValid: (given: unknown) => given is T, expected: string): PropertyRule<T> {
  return { fallback, read: given => (isValid(given) ? { value: given } : { expected }) }
}

export const isFunction = (given: unknown): boolean => typeof given === 'function'
