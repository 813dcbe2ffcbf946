import type { Schema } from '@cfworker/json-schema'
import RandExp from 'randexp'
import { randomWholeNumber, type NextFraction } from '../../../base/random.ts'
import type { SampleValues } from './sample-values.ts'

/** Creates candidates for numbers and strings that have to match all of several schemas. The caller validates them. */

/** Returns the values that the schemas have for a keyword. */
export const collect = <K extends keyof Schema>(parts: readonly Schema[], keyword: K): NonNullable<Schema[K]>[] =>
  parts.map(part => part[keyword]).filter(value => value !== undefined && value !== null)

/** Returns a number that suits the name, or else one within the bounds. */
export function createNumber(parts: readonly Schema[], isInteger: boolean, name: string, values: SampleValues): number {
  const { low, high } = findBounds(parts, isInteger)
  const preferred = isInteger ? values.integer(name) : values.float(name)
  const bounded = values.vary(Math.min(high, Math.max(low, preferred)), random => {
    if (preferred >= low && preferred <= high) return preferred
    if (high === Infinity) return trimRoundingError(low + preferred)
    if (low === -Infinity) return trimRoundingError(high - preferred)
    // Consecutive ids stay distinct.
    if (isInteger) return low + (preferred % (high - low + 1))
    return low + random() * (high - low)
  })
  return roundToMultiple(bounded, parts, { low, high }, isInteger)
}

interface Bounds {
  readonly low: number
  readonly high: number
}

/** Returns a nearby number within the bounds that satisfies `multipleOf`, or `bounded` itself if there is none. */
function roundToMultiple(bounded: number, parts: readonly Schema[], { low, high }: Bounds, isInteger: boolean): number {
  const divisors = [...new Set(collect(parts, 'multipleOf'))].filter(divisor => divisor > 0)
  if (divisors.length === 0) return bounded
  const step = divisors.reduce((product, divisor) => product * divisor)
  const first = Math.ceil(bounded / step)
  const multiples = [0, -1, 1, -2, 2, -3, 3, -4, 4].map(offset => trimRoundingError((first + offset) * step))
  const allowed = multiples.filter(number => number >= low && number <= high && (!isInteger || Number.isInteger(number)))
  // Many validators divide in floating point, and so reject 0.07 as a multiple of 0.01.
  return allowed.find(number => Number.isInteger(number / step)) ?? allowed[0] ?? bounded
}

const trimRoundingError = (number: number): number => (Number.isInteger(number) ? number : Number(number.toPrecision(15)))

/** Both bounds are inclusive. */
function findBounds(parts: readonly Schema[], isInteger: boolean): Bounds {
  // In draft 4, the exclusive keywords are flags for `minimum` and `maximum`.
  function toBound(exclusive: unknown, inclusive: number | undefined): number[] {
    if (typeof exclusive === 'number') return [exclusive]
    return exclusive === true && inclusive !== undefined ? [inclusive] : []
  }
  const above = Math.max(...parts.flatMap(part => toBound(part.exclusiveMinimum, part.minimum)))
  const below = Math.min(...parts.flatMap(part => toBound(part.exclusiveMaximum, part.maximum)))
  const isInt32 = collect(parts, 'format').includes('int32')
  const minimum = Math.max(...collect(parts, 'minimum'), isInt32 ? -(2 ** 31) : -Infinity)
  const maximum = Math.min(...collect(parts, 'maximum'), isInt32 ? 2 ** 31 - 1 : Infinity)
  if (isInteger)
    return { low: Math.max(Math.ceil(minimum), Math.floor(above) + 1), high: Math.min(Math.floor(maximum), Math.ceil(below) - 1) }
  const width = Math.min(maximum, below) - Math.max(minimum, above)
  const margin = width > 0.02 ? 0.01 : width / 4
  return { low: Math.max(minimum, above + margin), high: Math.min(maximum, below - margin) }
}

const charsMax = 100_000

/** Creates a string that suits the property's name and the schemas' format, pattern and length. */
export function createString(parts: readonly Schema[], name: string, values: SampleValues): string {
  const minLength = Math.min(charsMax, Math.max(0, ...collect(parts, 'minLength')))
  const maxLength = Math.min(...collect(parts, 'maxLength'))
  const isBase64 = parts.some(part => part['contentEncoding'] === 'base64')
  const formatted = formats.get(isBase64 ? 'byte' : collect(parts, 'format').at(-1))?.(values)
  // Cutting or padding would break a format, and the validator does not know them all.
  const usual = formatted ?? values.text(name).padEnd(minLength, 'x').slice(0, maxLength)
  const pattern = values.pick(collect(parts, 'pattern'))
  return pattern === undefined ? usual : (createMatch(pattern, usual, minLength, values) ?? usual)
}

type CreateString = (values: SampleValues) => string

const alias = (names: readonly string[], create: CreateString) => names.map(name => [name, create] as const)

const formats: ReadonlyMap<string | undefined, CreateString> = new Map<string, CreateString>([
  ...alias(['date-time', 'iso-date-time'], values => values.instant()),
  ...alias(['time', 'iso-time'], values => values.instant().slice(11)),
  ...alias(['email', 'idn-email'], values => values.text('email')),
  ...alias(['uri', 'iri', 'url', 'uri-reference', 'iri-reference', 'uri-template'], values => values.text('url')),
  ...alias(['hostname', 'idn-hostname'], values => values.fill('example.com', '{{word}}.example.com')),
  ['date', values => values.instant().slice(0, 10)],
  ['duration', values => `PT${values.between(1, 0, 23)}H${values.between(30, 1, 59)}M`],
  ['uuid', values => values.uuid()],
  ['ipv4', values => `192.0.2.${values.between(1, 1, 254)}`],
  ['ipv6', values => `2001:db8::${values.between(1, 1, 0xffff).toString(16)}`],
  ['json-pointer', values => `/${values.key()}`],
  ['json-pointer-uri-fragment', values => `#/${values.key()}`],
  ['relative-json-pointer', values => `0/${values.key()}`],
  ['byte', values => Buffer.from(values.hex(6), 'hex').toString('base64')],
])

const patternCharsMax = 2_000
/** Matches repetition counts that would generate very long strings. */
const longRepetition = /\{\d{4,}/

/** Returns `usual` if it matches. An example otherwise gets the shortest match, with the first letter or digit of each choice. */
function createMatch(pattern: string, usual: string, minLength: number, values: SampleValues): string | undefined {
  if (pattern.length > patternCharsMax || longRepetition.test(pattern)) return undefined
  try {
    if (usual.length >= minLength && new RegExp(pattern, 'u').test(usual)) return usual
    const generator = new RandExp(new RegExp(simplifyPattern(pattern)))
    const { content } = values.options
    // Letters and digits are easier to read, but some patterns need other characters.
    const usesAlphanumerics = content === undefined || content() < 0.5
    if (usesAlphanumerics) restrictToAlphanumerics(generator)
    else if (needsUnicode(pattern)) generator.defaultRange.add(0xa1, 0xd7ff)
    if (content === undefined) generator.randInt = from => from
    else varyMatches(generator, minLength, content)
    return generator.gen()
  } catch {
    return undefined
  }
}

/** Replaces printable ASCII with 0-9, A-Z and a-z. */
function restrictToAlphanumerics({ defaultRange }: RandExp): void {
  defaultRange.subtract(32, 126).add(48, 57).add(65, 90).add(97, 122)
}

/** Whether the pattern names characters outside of ASCII, and not just to exclude them. */
const needsUnicode = (pattern: string): boolean => /[^ -~]|\\u/.test(pattern) && !pattern.includes('[^')

/** RandExp knows no Unicode properties, and would use a large upper bound in full. */
const simplifyPattern = (pattern: string): string =>
  pattern
    .replace(/\\p\{Lu\}/g, 'A')
    .replace(/\\p\{L\w*\}/g, 'a')
    .replace(/\\p\{N\w*\}/g, '\\d')
    .replace(/\{(?<min>\d+),\d{3,}\}/g, '{$<min>,}')

function varyMatches(generator: RandExp, minLength: number, random: NextFraction): void {
  const isStretched = minLength > 8
  generator.max = isStretched ? minLength - randomWholeNumber(random, 0, 4) : 8
  // An open repetition is the choice that spans `max`. Chance alone would seldom reach a long minimum length.
  const isLongest = isStretched && random() < 0.5
  generator.randInt = (from, to) => (isLongest && to - from === generator.max ? to : randomWholeNumber(random, from, to))
}
