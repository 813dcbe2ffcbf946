import { seededRandom } from '../../../base/random.ts'
import { SampleValues } from './sample-values.ts'
import type { SampleGenerator } from './schema-sample.ts'

/** Keeps generated ids apart from those of the numbered examples, and above the usual minimums. */
const firstGeneratedId = 1_000_000
const snakeCaseId = /(?:^|_)(?:id|uuid|ID)$/
const camelCaseId = /[a-z](?:Id|ID|Uuid)$/
const uuidPattern = /^[0-9a-f-]{36}$/

/**
 * Returns the values for a scenario, by their number from 1. Each is the schema's example with its number in the linked field and in
 * every field that is named like an id. If the schema rejects that, as a pattern may, the value is generated with the same fields set.
 */
export function createNumberedSamples(generator: SampleGenerator, nowMs: number, linked: unknown): (number: number) => string {
  const isIdName = (name: string) => name === linked || snakeCaseId.test(name) || camelCaseId.test(name)
  const example: unknown = JSON.parse(generator.normalize(generator.generate(new SampleValues({ nowMs }))))
  const numberExample = (number: number): string | undefined => {
    const text = JSON.stringify(withIds(example, number, isIdName))
    try {
      generator.normalize(text)
      return text
    } catch {
      return undefined
    }
  }
  const generate = (number: number): string => {
    const findId = (name: string) => (isIdName(name) ? firstGeneratedId + number : undefined)
    return generator.generate(new SampleValues({ nowMs, content: seededRandom(number), findId }))
  }
  const canNumberExample = numberExample(1) !== undefined
  if (!canNumberExample) return generate
  return number => numberExample(number) ?? generate(number)
}

/** Copies a JSON value, and puts the number into every id. `isId` is true within a field that is named like one. */
function withIds(value: unknown, number: number, isIdName: (name: string) => boolean, isId = false): unknown {
  if (Array.isArray(value)) return value.map(it => withIds(it, number, isIdName, isId))
  if (typeof value === 'object' && value !== null)
    return Object.fromEntries(
      Object.entries(value).map(([name, member]) => [name, withIds(member, number, isIdName, isId || isIdName(name))]),
    )
  if (!isId) return value
  if (typeof value !== 'string') return typeof value === 'number' ? number : value
  if (uuidPattern.test(value)) return `${value.slice(0, 24)}${String(number).padStart(12, '0')}`
  return `${value.replace(/\d+$/, '')}${number}`
}
