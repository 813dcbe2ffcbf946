// Templates for generated records. For example, `order-{{counter}} from {{city}}` may render as `order-1 from Oslo`.
import { badInput } from '../../base/failures.ts'
import { pickOne, randomWholeNumber, type NextFraction } from '../../base/random.ts'
import { placeholderPattern, placeholders } from '../../shared/placeholders.ts'

/** The values that templates can use for one record. */
export interface TemplateContext {
  /** The number of the record in its run, starting at 0. */
  readonly index: number
  readonly nowMs: number
  readonly random: NextFraction
  /** The line of the input file, if there is one. */
  readonly line: string
}

export type Template = (context: TemplateContext) => string

/** The longest text that one placeholder may create. */
const placeholderCharsMax = 100_000
/** The longest text that all placeholders together may create, because a few kilobytes of them can expand to gigabytes. */
const renderedCharsMax = 67_108_864
/** The maximum total length of a preview's texts. */
const previewedCharsMax = 8_388_608

/**
 * Compiles a text with placeholders: `{{name arguments}}`. Double braces without a name stay as they are. Throws BAD_INPUT for an
 * unknown name or invalid arguments. `fieldName` says in error messages which text this is.
 */
export function compileTemplate(text: string, fieldName: string, charsMax = renderedCharsMax): Template {
  const parts: (string | Template)[] = []
  let from = 0
  for (const match of text.matchAll(placeholderPattern)) {
    const [matchedText, name, argumentText] = match
    parts.push(text.slice(from, match.index), compilePlaceholder(name as string, (argumentText ?? '').trim(), fieldName))
    from = match.index + matchedText.length
  }
  parts.push(text.slice(from))
  if (parts.length === 1) return () => text
  return context => {
    let length = 0
    const rendered = parts.map(part => {
      const piece = typeof part === 'string' ? part : part(context)
      length += piece.length
      if (length > charsMax)
        throw badInput(`${fieldName} is too long: its placeholders expand to more than ${charsMax} characters`)
      return piece
    })
    return rendered.join('')
  }
}

function compilePlaceholder(name: string, argumentText: string, fieldName: string): Template {
  const factory = Object.hasOwn(factories, name) ? factories[name] : undefined
  const documentation = placeholders.find(it => it.name === name)
  if (factory === undefined || documentation === undefined)
    throw badInput(`${fieldName}: unknown placeholder {{${name}}}`, `Available: ${placeholders.map(it => it.name).join(', ')}.`)
  const template = factory(argumentText === '' ? [] : argumentText.split(/\s+/), argumentText)
  if (template === undefined)
    throw badInput(`${fieldName}: {{${name} ${argumentText}}} is not valid`, `Write it {{${documentation.usage}}}.`)
  return template
}

/** Compiles one placeholder, given its arguments both split at whitespace and as one text. Returns undefined if they are invalid. */
type PlaceholderFactory = (args: readonly string[], argumentText: string) => Template | undefined

const parseNumberOr = (text: string | undefined, fallback: number): number => (text === undefined ? fallback : Number(text))
const areIntegers = (...numbers: readonly number[]): boolean => numbers.every(Number.isSafeInteger)

const withoutArguments =
  (render: Template): PlaceholderFactory =>
  args =>
    args.length === 0 ? render : undefined

const pickFrom = (items: readonly string[]): PlaceholderFactory => withoutArguments(({ random }) => pickOne(random, items))

const splitWords = (text: string): readonly string[] => text.trim().split(/\s+/)

const firstNames = splitWords(`
  Ada Amina Anna Bao Carla Chidi Dmitri Elif Emma Farid Freya Grace Hana Hugo Ines Ivan Jae Jonas José Kofi Lea Liam Lucía Maja Mateo
  Mei Mohammed Nadia Noor Olga Omar Paula Priya Rosa Sami Sofia Søren Tariq Uma Viktor Wei Yara Yusuf Zoë`)
const lastNames = splitWords(`
  Abebe Andersson Bauer Becker Costa Diallo Dubois Eriksen Fischer García Haddad Hansen Ivanova Jansen Kaya Kim Kowalski Lindqvist
  López Mensah Müller Nakamura Nguyen Novák Okafor Olsen Patel Petrov Reyes Rossi Santos Schmidt Silva Singh Suzuki Tanaka Weber Zhang`)
const cities = splitWords(`
  Accra Amsterdam Athen Bangkok Berlin Bern Bogotá Brno Bruxelles Cairo Chennai Dakar Dublin Gdańsk Hanoi Helsinki Istanbul Jakarta
  København Lagos Leipzig Lima Lisboa London Lyon Malmö Milano Montréal Mumbai Nairobi Oslo Porto Praha Quito Rīga Seoul Sydney Tallinn
  Tokyo Toronto Utrecht Warszawa Wien Zürich`)
const countries = splitWords(
  'AT AU BE BR CA CH CL CN CO CZ DE DK EE EG ES FI FR GB GH GR ID IE IN IT JP KE KR LV MX NG NL NO NZ PE PL PT SE SN TH TR US VN ZA',
)
const plainWords = splitWords(`
  amber anchor apple arrow autumn basket beacon birch blossom bridge bright candle canvas cedar cloud cobalt copper coral dawn delta
  desert ember falcon feather field forest garden glacier granite harbour harvest hazel hollow island ivory jasper lantern lemon linen
  maple marble meadow mellow mirror morning mountain nectar north ocean olive orchard paper pebble pepper pine planet quartz quiet rain
  river saffron sail silver spring stone summer sunset thunder timber tulip valley velvet violet walnut water willow winter`)

const factories: Readonly<Record<string, PlaceholderFactory>> = {
  // {{counter [first] [step]}}
  counter(args) {
    const first = parseNumberOr(args[0], 1)
    const step = parseNumberOr(args[1], 1)
    return args.length <= 2 && areIntegers(first, step) ? ({ index }) => String(first + index * step) : undefined
  },
  // {{random from to}}
  random(args) {
    const from = Number(args[0])
    const to = Number(args[1])
    const isRange = args.length === 2 && areIntegers(from, to, to - from) && from <= to
    return isRange ? ({ random }) => String(randomWholeNumber(random, from, to)) : undefined
  },
  // {{decimal from to [digits]}}
  decimal(args) {
    const from = Number(args[0])
    const to = Number(args[1])
    const digits = parseNumberOr(args[2], 2)
    const isRange = [2, 3].includes(args.length) && Number.isFinite(to - from) && from <= to
    if (!isRange || !areIntegers(digits) || digits < 0 || digits > 15) return undefined
    return ({ random }) => (from + random() * (to - from)).toFixed(digits)
  },
  // {{pick a|b|c}}
  pick(_args, argumentText) {
    const choices = argumentText.split('|').map(choice => choice.trim())
    return argumentText === '' ? undefined : ({ random }) => pickOne(random, choices)
  },
  uuid: withoutArguments(({ random }) => generateUuid(random)),
  // {{hex bytes}} has two characters per byte, and {{letters count}} has one per letter.
  hex: generateCharacters(2, '0123456789abcdef'),
  letters: generateCharacters(1, 'abcdefghijklmnopqrstuvwxyz0123456789'),
  boolean: pickFrom(['true', 'false']),
  now: withoutArguments(({ nowMs }) => new Date(nowMs).toISOString()),
  epoch: withoutArguments(({ nowMs }) => String(nowMs)),
  firstName: pickFrom(firstNames),
  lastName: pickFrom(lastNames),
  email: withoutArguments(
    ({ random }) => `${toLowerAscii(pickOne(random, firstNames))}.${toLowerAscii(pickOne(random, lastNames))}@example.org`,
  ),
  city: pickFrom(cities),
  country: pickFrom(countries),
  word: pickFrom(plainWords),
  // {{sentence [words]}}
  sentence(args) {
    const count = parseNumberOr(args[0], 8)
    if (args.length > 1 || !areIntegers(count) || count < 1 || count > 10_000) return undefined
    return ({ random }) => generateSentence(random, count)
  },
  line: withoutArguments(({ line }) => line),
}

function generateCharacters(charsPerUnit: number, alphabet: string): PlaceholderFactory {
  return args => {
    const count = Number(args[0]) * charsPerUnit
    if (args.length !== 1 || !areIntegers(count) || count < 1 || count > placeholderCharsMax) return undefined
    return ({ random }) => Array.from({ length: count }, () => alphabet[Math.floor(random() * alphabet.length)]).join('')
  }
}

/** Generates a version 4 UUID. */
function generateUuid(random: NextFraction): string {
  const digits = Array.from({ length: 32 }, () => randomWholeNumber(random, 0, 15).toString(16))
  // These two digits hold the version and the variant.
  digits[12] = '4'
  digits[16] = '89ab'[randomWholeNumber(random, 0, 3)] as string
  return digits.join('').replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5')
}

/** Removes accents: `Søren` becomes `soren`, and `José` becomes `jose`. */
const toLowerAscii = (name: string): string =>
  name.normalize('NFD').replace(/\p{M}/gu, '').replaceAll('ø', 'o').replaceAll('ł', 'l').toLowerCase()

function generateSentence(random: NextFraction, count: number): string {
  const text = Array.from({ length: count }, () => pickOne(random, plainWords)).join(' ')
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`
}

/** The texts for `records.previewTemplate`, one per record. */
export function previewTemplate(
  request: { readonly text: string; readonly count: number },
  options: { readonly random: NextFraction; readonly nowMs: number },
): string[] {
  const template = compileTemplate(request.text, 'text', Math.floor(previewedCharsMax / request.count))
  return Array.from({ length: request.count }, (_, index) => template({ ...options, index, line: 'a line of the file' }))
}
