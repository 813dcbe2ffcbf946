// Creates candidates for numbers and strings that have to match several JSON schemas. The caller validates them.
// `SampleValues` supplies a value that suits the property's name. It has two modes: fixed values for a single example record, and random
// values for many records. Its `exampleOr…` methods return their first argument in the first mode, and a random value in the second.
// So `exampleOrRandom(30, 1, 59)` is either 30, or a random number from 1 to 59.
// Example: `price` with { maximum: 10, multipleOf: 0.5 } → the usual 12.99 is clamped to 10.
import type { Schema } from '@cfworker/json-schema'
import RandExp from 'randexp'
import { randomWholeNumber, type NextFraction } from '../../../base/random.ts'
import type { SampleValues } from './sample-values.ts'

/** Returns the values that the schemas have for a keyword. */
export const listKeywordValues = <K extends keyof Schema>(schemas: readonly Schema[], keyword: K): NonNullable<Schema[K]>[] =>
  schemas.map(schema => schema[keyword]).filter(value => value !== undefined && value !== null)

/** Returns a number that suits the name, or else one within the bounds. */
export function createNumber(schemas: readonly Schema[], isInteger: boolean, name: string, values: SampleValues): number {
  const { low, high } = findBounds(schemas, isInteger)
  const preferred = isInteger ? values.integer(name) : values.float(name)
  const clamped = Math.min(high, Math.max(low, preferred))
  // Random records are not clamped, because many of them would then have the same number.
  const bounded = values.exampleOr(clamped, random => spreadWithinBounds(preferred, { low, high }, isInteger, random))
  return roundToMultiple(bounded, schemas, { low, high }, isInteger)
}

/** Both bounds are inclusive. A side without a bound is -Infinity or Infinity. */
interface Bounds {
  readonly low: number
  readonly high: number
}

/** Moves a number into the bounds, so that different numbers tend to stay different. */
function spreadWithinBounds(preferred: number, { low, high }: Bounds, isInteger: boolean, random: NextFraction): number {
  if (preferred >= low && preferred <= high) return preferred
  // With only one bound, the number becomes the distance from that bound.
  if (high === Infinity) return trimRoundingError(low + preferred)
  if (low === -Infinity) return trimRoundingError(high - preferred)
  // An integer wraps around instead of being chosen at random, so that consecutive ids stay distinct.
  return isInteger ? low + (preferred % (high - low + 1)) : low + random() * (high - low)
}

/** Returns a nearby number within the bounds that satisfies `multipleOf`, or `bounded` itself if there is none. */
function roundToMultiple(bounded: number, schemas: readonly Schema[], { low, high }: Bounds, isInteger: boolean): number {
  const divisors = [...new Set(listKeywordValues(schemas, 'multipleOf'))].filter(divisor => divisor > 0)
  if (divisors.length === 0) return bounded
  // Several schemas may each have a `multipleOf`. For 2 and 3, the multiples of 6 satisfy both.
  const step = divisors.reduce((product, divisor) => product * divisor)
  const firstFactor = Math.ceil(bounded / step)
  // The nearest multiples come first.
  const multiples = [0, -1, 1, -2, 2, -3, 3, -4, 4].map(offset => trimRoundingError((firstFactor + offset) * step))
  const allowedMultiples = multiples.filter(number => number >= low && number <= high && (!isInteger || Number.isInteger(number)))
  // Many validators divide in floating point, and so reject 0.07 as a multiple of 0.01. Prefer a multiple that passes their test too.
  return allowedMultiples.find(number => Number.isInteger(number / step)) ?? allowedMultiples[0] ?? bounded
}

/** Turns 0.30000000000000004 into 0.3. */
const trimRoundingError = (number: number): number => (Number.isInteger(number) ? number : Number(number.toPrecision(15)))

/** The strictest value of each keyword among the schemas. A minimum that none of them sets is -Infinity, and such a maximum is Infinity. */
interface Limits {
  readonly minimum: number
  readonly maximum: number
  readonly exclusiveMinimum: number
  readonly exclusiveMaximum: number
}

function findBounds(schemas: readonly Schema[], isInteger: boolean): Bounds {
  const limits = findStrictestLimits(schemas)
  return isInteger ? toIntegerBounds(limits) : toFloatBounds(limits)
}

function findStrictestLimits(schemas: readonly Schema[]): Limits {
  // `exclusiveMinimum` is usually a number. In draft 4 of JSON Schema it is a flag, which makes `minimum` exclusive. Maximums are alike.
  function listExclusiveBound(exclusive: unknown, inclusive: number | undefined): number[] {
    if (typeof exclusive === 'number') return [exclusive]
    return exclusive === true && inclusive !== undefined ? [inclusive] : []
  }
  const exclusiveMinimum = Math.max(...schemas.flatMap(schema => listExclusiveBound(schema.exclusiveMinimum, schema.minimum)))
  const exclusiveMaximum = Math.min(...schemas.flatMap(schema => listExclusiveBound(schema.exclusiveMaximum, schema.maximum)))
  const isInt32 = listKeywordValues(schemas, 'format').includes('int32')
  const minimum = Math.max(...listKeywordValues(schemas, 'minimum'), isInt32 ? -(2 ** 31) : -Infinity)
  const maximum = Math.min(...listKeywordValues(schemas, 'maximum'), isInt32 ? 2 ** 31 - 1 : Infinity)
  return { minimum, maximum, exclusiveMinimum, exclusiveMaximum }
}

/** Example: { minimum: 1.5, exclusiveMaximum: 10 } → 2 to 9. */
function toIntegerBounds({ minimum, maximum, exclusiveMinimum, exclusiveMaximum }: Limits): Bounds {
  const firstAboveExclusive = Math.floor(exclusiveMinimum) + 1
  const lastBelowExclusive = Math.ceil(exclusiveMaximum) - 1
  return { low: Math.max(Math.ceil(minimum), firstAboveExclusive), high: Math.min(Math.floor(maximum), lastBelowExclusive) }
}

/** The distance that a float keeps from an exclusive limit, if the range is wide enough. */
const usualMargin = 0.01

/** Example: { minimum: 1.5, exclusiveMaximum: 10 } → 1.5 to 9.99. */
function toFloatBounds({ minimum, maximum, exclusiveMinimum, exclusiveMaximum }: Limits): Bounds {
  const lowerLimit = Math.max(minimum, exclusiveMinimum)
  const upperLimit = Math.min(maximum, exclusiveMaximum)
  const width = upperLimit - lowerLimit
  const hasRoomForBothMargins = width > 2 * usualMargin
  const margin = hasRoomForBothMargins ? usualMargin : width / 4
  return { low: Math.max(minimum, exclusiveMinimum + margin), high: Math.min(maximum, exclusiveMaximum - margin) }
}

const charsMax = 100_000

/** Creates a string that suits the property's name and the schemas' format, pattern and length. */
export function createString(schemas: readonly Schema[], name: string, values: SampleValues): string {
  const minLength = Math.min(charsMax, Math.max(0, ...listKeywordValues(schemas, 'minLength')))
  const maxLength = Math.min(...listKeywordValues(schemas, 'maxLength'))
  const isBase64 = schemas.some(schema => schema['contentEncoding'] === 'base64')
  const format = isBase64 ? 'byte' : listKeywordValues(schemas, 'format').at(-1)
  const formattedText = formats.get(format)?.(values)
  // Text in a format is not cut or padded to the length. That would break the format, which the caller's validator may not notice.
  const preferredText = formattedText ?? values.text(name).padEnd(minLength, 'x').slice(0, maxLength)
  const pattern = values.pick(listKeywordValues(schemas, 'pattern'))
  return pattern === undefined ? preferredText : (createMatch(pattern, preferredText, minLength, values) ?? preferredText)
}

type CreateString = (values: SampleValues) => string

/** Returns one map entry for each of several formats that share a generator. */
const alias = (names: readonly string[], create: CreateString) => names.map(name => [name, create] as const)

/** A generator for each value of the `format` keyword. */
const formats: ReadonlyMap<string | undefined, CreateString> = new Map<string, CreateString>([
  ...alias(['date-time', 'iso-date-time'], values => values.instant()),
  ...alias(['time', 'iso-time'], values => values.instant().slice('YYYY-MM-DDT'.length)),
  ...alias(['email', 'idn-email'], values => values.text('email')),
  ...alias(['uri', 'iri', 'url', 'uri-reference', 'iri-reference', 'uri-template'], values => values.text('url')),
  ...alias(['hostname', 'idn-hostname'], values => values.exampleOrTemplate('example.com', '{{word}}.example.com')),
  ['date', values => values.instant().slice(0, 'YYYY-MM-DD'.length)],
  ['duration', values => `PT${values.exampleOrRandom(1, 0, 23)}H${values.exampleOrRandom(30, 1, 59)}M`],
  ['uuid', values => values.uuid()],
  ['ipv4', values => `192.0.2.${values.exampleOrRandom(1, 1, 254)}`],
  ['ipv6', values => `2001:db8::${values.exampleOrRandom(1, 1, 0xffff).toString(16)}`],
  ['json-pointer', values => `/${values.key()}`],
  ['json-pointer-uri-fragment', values => `#/${values.key()}`],
  ['relative-json-pointer', values => `0/${values.key()}`],
  ['byte', values => Buffer.from(values.hex(6), 'hex').toString('base64')],
])

/** From the first printable character after ASCII to the last one before the surrogates. */
const nonAsciiRange = { from: 0xa1, to: 0xd7ff }
const patternCharsMax = 2_000
/** Matches repetition counts that would generate very long strings. */
const longRepetition = /\{\d{4,}/

/**
 * Returns a string that matches the pattern: the preferred text if possible, and otherwise a generated one. An example takes the first
 * option of every choice, so `[A-Z]{2}\d+` gives `AA0`. Returns undefined for a pattern that cannot be handled.
 */
function createMatch(pattern: string, preferredText: string, minLength: number, values: SampleValues): string | undefined {
  if (pattern.length > patternCharsMax || longRepetition.test(pattern)) return undefined
  try {
    if (preferredText.length >= minLength && new RegExp(pattern, 'u').test(preferredText)) return preferredText
    const generator = new RandExp(new RegExp(simplifyPattern(pattern)))
    const { contentRandom: random } = values.options
    const isExample = random === undefined
    if (isExample) {
      restrictToAlphanumerics(generator)
      // RandExp makes every choice by calling `randInt(from, to)`.
      generator.randInt = from => from
    } else {
      varyCharacters(generator, pattern, random)
      varyMatches(generator, minLength, random)
    }
    return generator.gen()
  } catch {
    return undefined
  }
}

/** Letters and digits are easier to read, but some patterns need other characters. So half of the attempts allow those. */
function varyCharacters(generator: RandExp, pattern: string, random: NextFraction): void {
  if (random() < 0.5) restrictToAlphanumerics(generator)
  else if (needsUnicode(pattern)) generator.defaultRange.add(nonAsciiRange.from, nonAsciiRange.to)
}

/** Limits the characters that the generator chooses from to 0-9, A-Z and a-z, instead of all printable ASCII. */
function restrictToAlphanumerics({ defaultRange }: RandExp): void {
  const code = (character: string) => character.charCodeAt(0)
  defaultRange.subtract(code(' '), code('~')).add(code('0'), code('9')).add(code('A'), code('Z')).add(code('a'), code('z'))
}

/** Whether the pattern names characters outside of ASCII, and not just to exclude them. */
const needsUnicode = (pattern: string): boolean => /[^ -~]|\\u/.test(pattern) && !pattern.includes('[^')

/** Replaces Unicode properties, which RandExp doesn't know, and removes large upper bounds as in `{1,500}`, which it would use in full. */
const simplifyPattern = (pattern: string): string =>
  pattern
    .replace(/\\p\{Lu\}/g, 'A')
    .replace(/\\p\{L\w*\}/g, 'a')
    .replace(/\\p\{N\w*\}/g, '\\d')
    .replace(/\{(?<min>\d+),\d{3,}\}/g, '{$<min>,}')

const usualRepetitionsMax = 8

/** Configures the generator to make random choices, and to repeat `*` and `+` often enough to reach `minLength`. */
function varyMatches(generator: RandExp, minLength: number, random: NextFraction): void {
  const needsLongMatch = minLength > usualRepetitionsMax
  // `max` limits the repetitions. The pattern's fixed characters count towards the length too, so up to four fewer are tried.
  generator.max = needsLongMatch ? minLength - randomWholeNumber(random, 0, 4) : usualRepetitionsMax
  // Chance alone would seldom reach a long minimum length, so half of the attempts repeat as often as possible.
  const usesMostRepetitions = needsLongMatch && random() < 0.5
  generator.randInt = (from, to) => {
    // For the number of repetitions of a `*` or `+`, RandExp asks for a number from a range whose width is `max`.
    const isRepetitionCount = to - from === generator.max
    return usesMostRepetitions && isRepetitionCount ? to : randomWholeNumber(random, from, to)
  }
}
