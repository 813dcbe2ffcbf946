import { everyElement, everyMember, type PathStep } from '../../../src-main/contract/fields/field-path.ts'

/** The model of a field path: follows it in parsed JSON, and returns every value that it selects. */
export function valuesAt(given: unknown, steps: readonly PathStep[]): unknown[] {
  const [step, ...rest] = steps
  if (step === undefined) return [given]
  const value = typeof given === 'string' ? parseEmbedded(given) : given
  if (typeof value !== 'object' || value === null) return []
  if (step === everyElement || step === everyMember)
    return Array.isArray(value) === (step === everyElement) ? Object.values(value).flatMap(it => valuesAt(it, rest)) : []
  return Object.hasOwn(value, step) ? valuesAt((value as Record<PathStep, unknown>)[step], rest) : []
}

function parseEmbedded(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
