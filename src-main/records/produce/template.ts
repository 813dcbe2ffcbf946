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
const repeatsMax = 100_000
/** The longest text that all placeholders together may create, because a few kilobytes of them can expand to gigabytes. */
const renderedCharsMax = 67_108_864
/** The maximum total length of a preview's texts. */
const previewedCharsMax = 8_388_608

/**
 * Compiles a text with placeholders: `{{name arguments}}`. Double braces without a name stay as they are. Throws BAD_INPUT for an
 * unknown name or invalid arguments.
 */
export function compileTemplate(text: string, where: string, charsMax = renderedCharsMax): Template {
  const parts: (string | Template)[] = []
  let from = 0
  for (const match of text.matchAll(placeholderPattern)) {
    const [whole, name, argument] = match
    parts.push(text.slice(from, match.index), placeholder(name as string, (argument ?? '').trim(), where))
    from = match.index + whole.length
  }
  parts.push(text.slice(from))
  if (parts.length === 1) return () => text
  return context => {
    let length = 0
    const rendered = parts.map(part => {
      const piece = typeof part === 'string' ? part : part(context)
      length += piece.length
      if (length > charsMax) throw badInput(`${where} is too long: its placeholders expand to more than ${charsMax} characters`)
      return piece
    })
    return rendered.join('')
  }
}

function placeholder(name: string, argument: string, where: string): Template {
  const make = Object.hasOwn(factories, name) ? factories[name] : undefined
  const known = placeholders.find(it => it.name === name)
  if (make === undefined || known === undefined)
    throw badInput(`${where}: unknown placeholder {{${name}}}`, `Available: ${placeholders.map(it => it.name).join(', ')}.`)
  const template = make(argument === '' ? [] : argument.split(/\s+/), argument)
  if (template === undefined) throw badInput(`${where}: {{${name} ${argument}}} is not valid`, `Write it {{${known.usage}}}.`)
  return template
}

/** Undefined if the arguments are invalid. */
type PlaceholderFactory = (argument: readonly string[], whole: string) => Template | undefined

const numberOf = (text: string | undefined, other: number): number => (text === undefined ? other : Number(text))
const areIntegers = (...numbers: readonly number[]): boolean => numbers.every(Number.isSafeInteger)

const plain =
  (render: Template): PlaceholderFactory =>
  argument =>
    argument.length === 0 ? render : undefined

const listed = (items: readonly string[]): PlaceholderFactory => plain(({ random }) => pickOne(random, items))

const words = (text: string): readonly string[] => text.trim().split(/\s+/)

const firstNames = words(`
  Ada Amina Anna Bao Carla Chidi Dmitri Elif Emma Farid Freya Grace Hana Hugo Ines Ivan Jae Jonas José Kofi Lea Liam Lucía Maja Mateo
  Mei Mohammed Nadia Noor Olga Omar Paula Priya Rosa Sami Sofia Søren Tariq Uma Viktor Wei Yara Yusuf Zoë`)
const lastNames = words(`
  Abebe Andersson Bauer Becker Costa Diallo Dubois Eriksen Fischer García Haddad Hansen Ivanova Jansen Kaya Kim Kowalski Lindqvist
  López Mensah Müller Nakamura Nguyen Novák Okafor Olsen Patel Petrov Reyes Rossi Santos Schmidt Silva Singh Suzuki Tanaka Weber Zhang`)
const cities = words(`
  Accra Amsterdam Athen Bangkok Berlin Bern Bogotá Brno Bruxelles Cairo Chennai Dakar Dublin Gdańsk Hanoi Helsinki Istanbul Jakarta
  København Lagos Leipzig Lima Lisboa London Lyon Malmö Milano Montréal Mumbai Nairobi Oslo Porto Praha Quito Rīga Seoul Sydney Tallinn
  Tokyo Toronto Utrecht Warszawa Wien Zürich`)
const countries = words(
  'AT AU BE BR CA CH CL CN CO CZ DE DK EE EG ES FI FR GB GH GR ID IE IN IT JP KE KR LV MX NG NL NO NZ PE PL PT SE SN TH TR US VN ZA',
)
const plainWords = words(`
  amber anchor apple arrow autumn basket beacon birch blossom bridge bright candle canvas cedar cloud cobalt copper coral dawn delta
  desert ember falcon feather field forest garden glacier granite harbour harvest hazel hollow island ivory jasper lantern lemon linen
  maple marble meadow mellow mirror morning mountain nectar north ocean olive orchard paper pebble pepper pine planet quartz quiet rain
  river saffron sail silver spring stone summer sunset thunder timber tulip valley velvet violet walnut water willow winter`)

const factories: Readonly<Record<string, PlaceholderFactory>> = {
  counter(argument) {
    const first = numberOf(argument[0], 1)
    const step = numberOf(argument[1], 1)
    return argument.length <= 2 && areIntegers(first, step) ? ({ index }) => String(first + index * step) : undefined
  },
  random(argument) {
    const from = Number(argument[0])
    const to = Number(argument[1])
    const isRange = argument.length === 2 && areIntegers(from, to, to - from) && from <= to
    return isRange ? ({ random }) => String(randomWholeNumber(random, from, to)) : undefined
  },
  decimal(argument) {
    const from = Number(argument[0])
    const to = Number(argument[1])
    const digits = numberOf(argument[2], 2)
    const isRange = [2, 3].includes(argument.length) && Number.isFinite(to - from) && from <= to
    if (!isRange || !areIntegers(digits) || digits < 0 || digits > 15) return undefined
    return ({ random }) => (from + random() * (to - from)).toFixed(digits)
  },
  pick(_argument, whole) {
    const choices = whole.split('|').map(choice => choice.trim())
    return whole === '' ? undefined : ({ random }) => pickOne(random, choices)
  },
  uuid: plain(({ random }) => uuidOf(random)),
  hex: repeated(2, '0123456789abcdef'),
  letters: repeated(1, 'abcdefghijklmnopqrstuvwxyz0123456789'),
  boolean: listed(['true', 'false']),
  now: plain(({ nowMs }) => new Date(nowMs).toISOString()),
  epoch: plain(({ nowMs }) => String(nowMs)),
  firstName: listed(firstNames),
  lastName: listed(lastNames),
  email: plain(({ random }) => `${ascii(pickOne(random, firstNames))}.${ascii(pickOne(random, lastNames))}@example.org`),
  city: listed(cities),
  country: listed(countries),
  word: listed(plainWords),
  sentence(argument) {
    const count = numberOf(argument[0], 8)
    if (argument.length > 1 || !areIntegers(count) || count < 1 || count > 10_000) return undefined
    return ({ random }) => sentence(random, count)
  },
  line: plain(({ line }) => line),
}

function repeated(perUnit: number, alphabet: string): PlaceholderFactory {
  return argument => {
    const count = Number(argument[0]) * perUnit
    if (argument.length !== 1 || !areIntegers(count) || count < 1 || count > repeatsMax) return undefined
    return ({ random }) => Array.from({ length: count }, () => alphabet[Math.floor(random() * alphabet.length)]).join('')
  }
}

/** Generates a version 4 UUID. */
function uuidOf(random: NextFraction): string {
  const digits = Array.from({ length: 32 }, () => randomWholeNumber(random, 0, 15).toString(16))
  digits[12] = '4'
  digits[16] = '89ab'[randomWholeNumber(random, 0, 3)] as string
  return digits.join('').replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5')
}

const ascii = (name: string): string =>
  name.normalize('NFD').replace(/\p{M}/gu, '').replaceAll('ø', 'o').replaceAll('ł', 'l').toLowerCase()

function sentence(random: NextFraction, count: number): string {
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
