// Supplies the values for samples that are generated from a schema. It has two modes:
// - an "example" has fixed values that are easy to read, and is what the user gets for editing;
// - "varied" samples have random values, for producing many records.
// A field's name guides its value: `text('email')` → `ada@example.com`, `integer('quantity')` → 2, `float('price')` → 12.99.
import { randomWholeNumber, type NextFraction } from '../../../base/random.ts'
import { dayMs } from '../../../shared/time/time-units.ts'
import { compileTemplate, type Template } from '../template.ts'
import { exampleUuid, interpretFieldName } from './field-name-meaning.ts'

const idMax = 999_999_999
/** The share of optional values that varied samples leave out. */
const omittedShare = 0.25

export interface SampleOptions {
  /** The time of an example. Varied times are in the 30 days before it. */
  readonly nowMs: number
  /** The random numbers for scalar values. Without them, the values are fixed and easy to recognize as examples. */
  readonly contentRandom?: NextFraction
  /** The random numbers for branches, optional fields and lengths. Without them, a sample shows as much of the schema as it can. */
  readonly shapeRandom?: NextFraction
  /** For a field whose value must differ in every record, returns this record's id. Returns undefined for all other fields. */
  readonly findId?: (name: string) => number | undefined
}

/** Makes every choice in a sample, so that one walk of a schema yields both its example and varied records. */
export class SampleValues {
  readonly options: SampleOptions

  constructor(options: SampleOptions) {
    this.options = options
  }

  /** Only an example uses the defaults and examples of its schema. */
  get isExample(): boolean {
    return this.options.contentRandom === undefined
  }

  /** Returns `example` in an example, and otherwise a random value from `create`. */
  exampleOr<T>(example: T, create: (random: NextFraction) => T): T {
    const { contentRandom } = this.options
    return contentRandom === undefined ? example : create(contentRandom)
  }

  /** Returns `example` in an example, and otherwise a random whole number in the range. */
  exampleOrRandom(example: number, from: number, to: number): number {
    return this.exampleOr(example, random => randomWholeNumber(random, from, to))
  }

  /** An example has the first item. */
  pick<T>(items: readonly T[]): T | undefined {
    return items[this.exampleOrRandom(0, 0, items.length - 1)]
  }

  /** Returns alternatives, such as the branches of a union, in the order in which to try them. A varied sample starts at a random one. */
  chooseOrder<T>(items: readonly T[]): readonly T[] {
    const { shapeRandom } = this.options
    const first = shapeRandom === undefined ? 0 : randomWholeNumber(shapeRandom, 0, items.length - 1)
    return first === 0 ? items : [...items.slice(first), ...items.slice(0, first)]
  }

  /** Decides whether an optional value is left out, or is null. */
  shouldOmit(): boolean {
    const { shapeRandom } = this.options
    return shapeRandom !== undefined && shapeRandom() < omittedShare
  }

  /** Chooses the length of an array or map. */
  chooseLength(): number {
    const { shapeRandom } = this.options
    return shapeRandom === undefined ? 1 : randomWholeNumber(shapeRandom, 0, 4)
  }

  /**
   * Returns `example` in an example, and otherwise fills in `template`, such as `{{firstName}} {{lastName}}`. A sample has no record number
   * or input line, so the template must use neither `{{index}}` nor `{{line}}`.
   */
  exampleOrTemplate(example: string, template: string): string {
    return this.exampleOr(example, random => compileOnce(template)({ index: 0, line: '', nowMs: this.options.nowMs, random }))
  }

  boolean(): boolean {
    return this.exampleOr(true, random => random() < 0.5)
  }

  uuid(): string {
    return this.exampleOrTemplate(exampleUuid, '{{uuid}}')
  }

  /** Returns a single word, as for the key of a map. */
  key(): string {
    return this.exampleOrTemplate('key', '{{word}}')
  }

  /** Returns hex digits, for `sizeBytes` bytes if that is given. */
  hex(sizeBytes?: number): string {
    return this.exampleOr(fitHex('0513', sizeBytes), random =>
      Buffer.from(Array.from({ length: sizeBytes ?? 8 }, () => randomWholeNumber(random, 0, 255))).toString('hex'),
    )
  }

  timeMs(): number {
    return this.options.nowMs - this.exampleOrRandom(0, 0, 30 * dayMs)
  }

  /** In UTC, with milliseconds: `2026-01-31T09:30:00.000Z`. */
  instant(): string {
    return new Date(this.timeMs()).toISOString()
  }

  /** Returns a text that suits the field's name. Without a better idea, an example has the name itself in words, such as `order note`. */
  text(name: string): string {
    const { words, textRule: rule, isTimestamp, isDate, isId } = describeName(name)
    const id = this.options.findId?.(name)
    const mustIdentifyRecord = id !== undefined
    // A rule supplies realistic values for a well-known name, such as `city`. Unless they are UUIDs, they repeat and cannot serve as ids.
    const ruleApplies = rule !== undefined && (rule.example === exampleUuid || !mustIdentifyRecord)
    if (ruleApplies) return this.exampleOrTemplate(rule.example, rule.template)
    if (isTimestamp) return this.instant()
    if (isDate) return this.instant().slice(0, 'YYYY-MM-DD'.length)
    if (isId || mustIdentifyRecord) return formatId(words, id ?? this.exampleOrRandom(1, 1, idMax))
    return this.exampleOrTemplate(words || 'text', '{{word}} {{word}}')
  }

  integer(name: string): number {
    const { integerRule: rule, isTimestamp, isMilliseconds, isYear, isId } = describeName(name)
    const id = this.options.findId?.(name)
    if (id !== undefined) return id
    if (isTimestamp || isMilliseconds) return this.timeMs()
    if (isYear) return new Date(this.options.nowMs).getUTCFullYear() - this.exampleOrRandom(0, 0, 5)
    if (rule !== undefined) return this.exampleOrRandom(rule.example, rule.from, rule.to)
    return this.exampleOrRandom(1, 1, isId ? idMax : 1_000)
  }

  float(name: string): number {
    const { isMoney } = describeName(name)
    const id = this.options.findId?.(name)
    if (id !== undefined) return id
    // Other numbers stay below 90, so that they are also valid as percentages and coordinates.
    const hundredths = isMoney ? this.exampleOrRandom(1_299, 100, 50_000) : this.exampleOrRandom(150, 1, 8_999)
    return hundredths / 100
  }
}

/** For the words `customer id` and the number 1, returns `customer-1`. */
function formatId(words: string, number: number): string {
  const prefix = words.replace(/ ?\bid$/, '').replaceAll(' ', '-') || 'id'
  return `${prefix}-${number}`
}

/** Pads or cuts hex digits at the front. */
export const fitHex = (hex: string, sizeBytes: number | undefined): string =>
  sizeBytes === undefined ? hex : hex.padStart(sizeBytes * 2, '0').slice(Math.max(0, hex.length - sizeBytes * 2))

/** Enum symbols that only say that the field was not set. */
export const isUnsetSymbol = (symbol: string): boolean => /(^|_)(UNKNOWN|UNSPECIFIED)$/i.test(symbol)

const cacheSizeMax = 10_000

/** Every generated record has the same field names and templates, so their analysis is cached. */
function memoize<T>(compute: (key: string) => T): (key: string) => T {
  const cache = new Map<string, T>()
  return key => {
    if (cache.size >= cacheSizeMax) cache.clear()
    if (!cache.has(key)) cache.set(key, compute(key))
    return cache.get(key) as T
  }
}

const compileOnce = memoize((template): Template => compileTemplate(template, 'sample'))

const describeName = memoize(interpretFieldName)
