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

export function didYouMean(typed: string, known: readonly string[]): string {
  const meant = closest(typed.slice(0, 60), known)
  return meant === undefined ? '' : ` Did you mean "${meant}"?`
}

function shown(value: unknown): string {
  if (typeof value === 'object') return Array.isArray(value) ? 'a list' : 'a mapping'
  return JSON.stringify(typeof value === 'string' ? value.slice(0, 60) : value)
}

/**
 * A YAML mapping and its path in the file. Every accessor throws a FieldError for a bad value, and for a missing one unless `otherwise` is
 * given.
 */
export class YamlFields {
  readonly values: Readonly<Record<string, unknown>>
  readonly path: Path
  readonly #what: string

  constructor(value: unknown, path: Path, what: string) {
    const given = value ?? {}
    if (!isObject(given)) throw new FieldError(path, `${what} must be a mapping, such as "name: value", not ${shown(given)}.`)
    this.values = given
    this.path = path
    this.#what = what
  }

  only(names: readonly string[]): this {
    const wrong = Object.keys(this.values).find(name => !names.includes(name))
    if (wrong === undefined) return this
    return this.refuse(
      wrong,
      `${this.#what} has no ${shown(wrong)}.${didYouMean(wrong, names)} Its names are ${names.join(', ')}.`,
    )
  }

  refuse(name: string, message: string): never {
    throw new FieldError([...this.path, name], message)
  }

  has(name: string): boolean {
    return (this.values[name] ?? undefined) !== undefined
  }

  text(name: string, otherwise?: string): string {
    const asText = (it: unknown) =>
      typeof it === 'string' || typeof it === 'number' || typeof it === 'boolean' ? `${it}` : undefined
    return this.#read(name, 'a text (quote it if it begins with a bracket)', asText, otherwise)
  }

  word<Word extends string>(name: string, words: readonly Word[], otherwise?: Word): Word {
    const text = this.text(name, otherwise)
    const message = `"${name}" must be one of ${words.join(', ')}, not ${shown(text)}.${didYouMean(text, words)}`
    return words.find(word => word === text) ?? this.refuse(name, message)
  }

  whole(name: string, min: number, max: number, otherwise?: number): number {
    const inRange = (it: unknown) => (typeof it === 'number' && Number.isInteger(it) && it >= min && it <= max ? it : undefined)
    return this.#read(name, `a whole number from ${min} to ${max}`, inRange, otherwise)
  }

  flag(name: string): boolean {
    return this.#read(name, 'true or false', it => (typeof it === 'boolean' ? it : undefined), false)
  }

  timeMs(name: string, otherwise?: number): number {
    const asTime = (it: unknown) => {
      const ms = it === 0 ? 0 : parseFaultTimeMs(typeof it === 'string' ? it : '')
      return ms <= faultMaxMs ? ms : undefined
    }
    return this.#read(name, 'a time with its unit, such as "200ms", "5s" or "2m", and at most "1h"', asTime, otherwise)
  }

  list(name: string, max = 100): readonly unknown[] {
    const asList = (it: unknown) => (Array.isArray(it) && it.length <= max ? (it as unknown[]) : undefined)
    return this.#read(name, `a list of at most ${max} entries, each after "- "`, asList, [])
  }

  fields(name: string, what: string): YamlFields {
    return new YamlFields(this.values[name], [...this.path, name], what)
  }

  #read<T>(name: string, expected: string, read: (value: unknown) => T | undefined, otherwise: T | undefined): T {
    if (!this.has(name)) return otherwise ?? this.refuse(name, `${this.#what} needs "${name}".`)
    return read(this.values[name]) ?? this.refuse(name, `"${name}" must be ${expected}, not ${shown(this.values[name])}.`)
  }
}
