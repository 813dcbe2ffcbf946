// Creates candidates for numbers and strings that have to match several JSON schemas. The caller validates them.
// `SampleValues` supplies a value that suits the property's name: a fixed one for a single example, or a random one for many records.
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
  // An example uses the clamped number. Random records use the callback, so that they don't all end up on a bound.
  const bounded = values.exampleOr(clamped, random => {
    if (preferred >= low && preferred <= high) return preferred
    if (high === Infinity) return trimRoundingError(low + preferred)
    if (low === -Infinity) return trimRoundingError(high - preferred)
    // Wrap around instead of choosing at random, so that consecutive ids stay distinct.
    if (isInteger) return low + (preferred % (high - low + 1))
    return low + random() * (high - low)
  })
  return roundToMultiple(bounded, schemas, { low, high }, isInteger)
}

interface Bounds {
  readonly low: number
  readonly high: number
}

/** Returns a nearby number within the bounds that satisfies `multipleOf`, or `bounded` itself if there is none. */
function roundToMultiple(bounded: number, schemas: readonly Schema[], { low, high }: Bounds, isInteger: boolean): number {
  const divisors = [...new Set(listKeywordValues(schemas, 'multipleOf'))].filter(divisor => divisor > 0)
  if (divisors.length === 0) return bounded
  const step = divisors.reduce((product, divisor) => product * divisor)
  const firstFactor = Math.ceil(bounded / step)
  // The nearest multiples come first.
  const multiples = [0, -1, 1, -2, 2, -3, 3, -4, 4].map(offset => trimRoundingError((firstFactor + offset) * step))
  const allowedMultiples = multiples.filter(number => number >= low && number <= high && (!isInteger || Number.isInteger(number)))
  // Many validators divide in floating point, and so reject 0.07 as a multiple of 0.01.
  return allowedMultiples.find(number => Number.isInteger(number / step)) ?? allowedMultiples[0] ?? bounded
}

/** Turns 0.30000000000000004 into 0.3. */
const trimRoundingError = (number: number): number => (Number.isInteger(number) ? number : Number(number.toPrecision(15)))

/** Both bounds are inclusive. */
function findBounds(schemas: readonly Schema[], isInteger: boolean): Bounds {
  // In draft 4, the exclusive keywords are flags for `minimum` and `maximum`.
  function listExclusiveBound(exclusive: unknown, inclusive: number | undefined): number[] {
    if (typeof exclusive === 'number') return [exclusive]
    return exclusive === true && inclusive !== undefined ? [inclusive] : []
  }
  const exclusiveMinimum = Math.max(...schemas.flatMap(schema => listExclusiveBound(schema.exclusiveMinimum, schema.minimum)))
  const exclusiveMaximum = Math.min(...schemas.flatMap(schema => listExclusiveBound(schema.exclusiveMaximum, schema.maximum)))
  const isInt32 = listKeywordValues(schemas, 'format').includes('int32')
  const minimum = Math.max(...listKeywordValues(schemas, 'minimum'), isInt32 ? -(2 ** 31) : -Infinity)
  const maximum = Math.min(...listKeywordValues(schemas, 'maximum'), isInt32 ? 2 ** 31 - 1 : Infinity)
  if (isInteger)
    return {
      low: Math.max(Math.ceil(minimum), Math.floor(exclusiveMinimum) + 1),
      high: Math.min(Math.floor(maximum), Math.ceil(exclusiveMaximum) - 1),
    }
  const width = Math.min(maximum, exclusiveMaximum) - Math.max(minimum, exclusiveMinimum)
  // Stay 0.01 away from an exclusive bound, or less if the range is too narrow for that.
  const margin = width > 0.02 ? 0.01 : width / 4
  return { low: Math.max(minimum, exclusiveMinimum + margin), high: Math.min(maximum, exclusiveMaximum - margin) }
}

const charsMax = 100_000

/** Creates a string that suits the property's name and the schemas' format, pattern and length. */
export function createString(schemas: readonly Schema[], name: string, values: SampleValues): string {
  const minLength = Math.min(charsMax, Math.max(0, ...listKeywordValues(schemas, 'minLength')))
  const maxLength = Math.min(...listKeywordValues(schemas, 'maxLength'))
  const isBase64 = schemas.some(schema => schema['contentEncoding'] === 'base64')
  const formattedText = formats.get(isBase64 ? 'byte' : listKeywordValues(schemas, 'format').at(-1))?.(values)
  // Cutting or padding would break a format, and the validator does not know them all.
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
    // The source of random numbers. An example has none.
    const { contentRandom: random } = values.options
    // Letters and digits are easier to read, but some patterns need other characters.
    const usesAlphanumerics = random === undefined || random() < 0.5
    if (usesAlphanumerics) restrictToAlphanumerics(generator)
    else if (needsUnicode(pattern)) generator.defaultRange.add(nonAsciiRange.from, nonAsciiRange.to)
    if (random === undefined) generator.randInt = from => from
    else varyMatches(generator, minLength, random)
    return generator.gen()
  } catch {
    return undefined
  }
}

/** Replaces printable ASCII with 0-9, A-Z and a-z. */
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
  // The pattern's fixed characters count towards the length too, so up to four fewer repetitions are tried.
  generator.max = needsLongMatch ? minLength - randomWholeNumber(random, 0, 4) : usualRepetitionsMax
  // Chance alone would seldom reach a long minimum length, so half of the attempts repeat as often as possible. RandExp draws the count
  // of a `*` or `+` from a range whose width is `generator.max`, which is how that draw is recognized.
  const repeatsMost = needsLongMatch && random() < 0.5
  generator.randInt = (from, to) => (repeatsMost && to - from === generator.max ? to : randomWholeNumber(random, from, to))
}
