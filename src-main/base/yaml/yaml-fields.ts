// Reads typed values from a parsed YAML file. Errors carry the path of the bad value, so that the caller can report its line.
import { closest } from '../../../broker-core/kafka/base/closest-name.ts'
import { faultMaxMs, parseFaultTimeMs } from '../../../broker-core/traffic/faults/fault.ts'
import { isObject } from '../../shared/json/is-object.ts'

export type Path = readonly (string | number)[]

export class FieldError extends Error {
  readonly path: Path

  constructor(path: Path, message: string) {
    super(message)
    this.path = path
  }
}

/** Only this much of a text is quoted in a message, or compared with the known names. */
const textCharsMax = 60

export function didYouMean(typed: string, known: readonly string[]): string {
  const suggestion = closest(typed.slice(0, textCharsMax), known)
  return suggestion === undefined ? '' : ` Did you mean "${suggestion}"?`
}

function describeValue(value: unknown): string {
  if (typeof value === 'object') return Array.isArray(value) ? 'a list' : 'a mapping'
  return JSON.stringify(typeof value === 'string' ? value.slice(0, textCharsMax) : value)
}

/**
 * A YAML mapping and its path in the file. Every accessor throws a FieldError for a bad value, and for a missing one unless
 * `defaultValue` is given. A missing flag is false, and a missing list or mapping is empty.
 */
export class YamlFields {
  readonly values: Readonly<Record<string, unknown>>
  readonly path: Path
  /** What messages call this mapping. */
  readonly #label: string

  constructor(value: unknown, path: Path, label: string) {
    const given = value ?? {}
    if (!isObject(given))
      throw new FieldError(path, `${label} must be a mapping, such as "name: value", not ${describeValue(given)}.`)
    this.values = given
    this.path = path
    this.#label = label
  }

  /** Throws if the mapping has a key that is not among `names`. */
  only(names: readonly string[]): this {
    const unknownName = Object.keys(this.values).find(name => !names.includes(name))
    if (unknownName === undefined) return this
    return this.refuse(
      unknownName,
      `${this.#label} has no ${describeValue(unknownName)}.${didYouMean(unknownName, names)} Its names are ${names.join(', ')}.`,
    )
  }

  /** Throws a FieldError that points at this key. */
  refuse(name: string, message: string): never {
    throw new FieldError([...this.path, name], message)
  }

  has(name: string): boolean {
    const value = this.values[name]
    return value !== undefined && value !== null
  }

  text(name: string, defaultValue?: string): string {
    const asText = (it: unknown) =>
      typeof it === 'string' || typeof it === 'number' || typeof it === 'boolean' ? `${it}` : undefined
    return this.#read(name, 'a text (quote it if it begins with a bracket)', asText, defaultValue)
  }

  /** Reads one of the allowed words. */
  word<Word extends string>(name: string, words: readonly Word[], defaultValue?: Word): Word {
    const text = this.text(name, defaultValue)
    const message = `"${name}" must be one of ${words.join(', ')}, not ${describeValue(text)}.${didYouMean(text, words)}`
    return words.find(word => word === text) ?? this.refuse(name, message)
  }

  /** Reads an integer. */
  whole(name: string, min: number, max: number, defaultValue?: number): number {
    const inRange = (it: unknown) => (typeof it === 'number' && Number.isInteger(it) && it >= min && it <= max ? it : undefined)
    return this.#read(name, `a whole number from ${min} to ${max}`, inRange, defaultValue)
  }

  flag(name: string): boolean {
    return this.#read(name, 'true or false', it => (typeof it === 'boolean' ? it : undefined), false)
  }

  /** Reads a duration such as `5s`, with the same syntax and limit as the duration of an injected fault. */
  timeMs(name: string, defaultValue?: number): number {
    const asTime = (it: unknown) => {
      // Zero is the only time that needs no unit.
      if (it === 0) return 0
      if (typeof it !== 'string') return undefined
      const ms = parseFaultTimeMs(it)
      return Number.isNaN(ms) || ms > faultMaxMs ? undefined : ms
    }
    return this.#read(name, 'a time with its unit, such as "200ms", "5s" or "2m", and at most "1h"', asTime, defaultValue)
  }

  list(name: string, max = 100): readonly unknown[] {
    const asList = (it: unknown) => (Array.isArray(it) && it.length <= max ? (it as unknown[]) : undefined)
    return this.#read(name, `a list of at most ${max} entries, each after "- "`, asList, [])
  }

  /** Reads a nested mapping. */
  fields(name: string, label: string): YamlFields {
    return new YamlFields(this.values[name], [...this.path, name], label)
  }

  #read<T>(name: string, expected: string, read: (value: unknown) => T | undefined, defaultValue: T | undefined): T {
    if (!this.has(name)) return defaultValue ?? this.refuse(name, `${this.#label} needs "${name}".`)
    return read(this.values[name]) ?? this.refuse(name, `"${name}" must be ${expected}, not ${describeValue(this.values[name])}.`)
  }
}
