// Validates what the user types as the value of a topic or broker config.
import type { ConfigDefinition, ConfigEntryView } from '../../../src-main/contract/views/topics.ts'
import { texts } from '../texts.ts'
import { findAmbiguity, plainSetting } from './typed-setting.ts'

const words = texts.rules

/** What a value must satisfy. Comes from the definition of the property, or from its type if there is no definition. */
export type ConfigRule = Pick<ConfigDefinition, 'name' | 'type' | 'choices' | 'minimum' | 'maximum'>

const integerBounds: Readonly<Partial<Record<ConfigRule['type'], readonly [bigint, bigint]>>> = {
  short: [-32_768n, 32_767n],
  int: [-2_147_483_648n, 2_147_483_647n],
  long: [-9_223_372_036_854_775_808n, 9_223_372_036_854_775_807n],
}

/**
 * Returns why a value is invalid, or undefined if it is valid. Durations and sizes may have a unit, as in `7d`. Integers are
 * compared as bigints, because a number cannot hold every long exactly.
 */
export function configError(rule: ConfigRule, typed: string): string | undefined {
  const bounds = integerBounds[rule.type]
  // This converts an amount with a unit to the plain number that Kafka expects.
  const value = plainSetting(rule.name, typed)
  // An amount is ambiguous if its separator could be either a decimal point or a thousands separator.
  if (bounds !== undefined) return findAmbiguity(rule.name, typed) ?? findIntegerError(rule, value, bounds)
  switch (rule.type) {
    case 'boolean':
      return value === 'true' || value === 'false' ? undefined : words.trueOrFalse
    case 'double':
      return findDoubleError(rule, value)
    case 'list': {
      const unknownItem = listItems(value).find(item => rule.choices !== null && !rule.choices.includes(item))
      return unknownItem === undefined ? undefined : words.notOneOf(unknownItem, rule.choices?.join(', ') ?? '')
    }
    default:
      return rule.choices === null || rule.choices.includes(value) ? undefined : words.oneOf(rule.choices.join(', '))
  }
}

function findIntegerError(rule: ConfigRule, value: string, [min, max]: readonly [bigint, bigint]): string | undefined {
  if (!/^[+-]?\d+$/.test(value)) return describeIntegerFormat(rule.name)
  const number = BigInt(value.replace('+', ''))
  const minimum = rule.minimum === null ? min : BigInt(Math.ceil(rule.minimum))
  const maximum = rule.maximum === null ? max : BigInt(Math.floor(rule.maximum))
  if (number < minimum) return words.atLeast(minimum)
  return number > maximum ? words.atMost(maximum) : undefined
}

function describeIntegerFormat(configName: string): string {
  if (configName.endsWith('.ms')) return words.duration
  return configName.endsWith('.bytes') ? words.size : words.whole
}

function findDoubleError(rule: ConfigRule, value: string): string | undefined {
  if (value === '' || !Number.isFinite(Number(value))) return words.number
  if (rule.minimum !== null && Number(value) < rule.minimum) return words.atLeast(rule.minimum)
  return rule.maximum !== null && Number(value) > rule.maximum ? words.atMost(rule.maximum) : undefined
}

export const listItems = (value: string): string[] =>
  value
    .split(',')
    .map(item => item.trim())
    .filter(item => item !== '')

/** The type and its bounds, such as `long · 0 to 9,000`. */
export function boundsText({ type, minimum, maximum }: ConfigRule): string {
  const upper = maximum === null || maximum >= Number.MAX_SAFE_INTEGER ? null : maximum
  if (minimum === null) return upper === null ? type : words.upTo(type, upper)
  return upper === null ? words.from(type, minimum) : words.between(type, minimum, upper)
}

/** Returns the property's definition. For a property that only the broker knows, the rule checks just the type. */
export const ruleOf = (entry: ConfigEntryView, definitions: readonly ConfigDefinition[] | undefined): ConfigRule =>
  definitions?.find(definition => definition.name === entry.name) ?? {
    name: entry.name,
    type: entry.type,
    choices: entry.type === 'boolean' ? ['true', 'false'] : null,
    minimum: null,
    maximum: null,
  }
