// Compares the keywords of two JSON schemas that limit a value, such as `maxLength`, `minimum` and `pattern`.
import type { Problem } from '../problem.ts'
import type { JsonMembers } from './json-schema.ts'

/** Lowering one of these limits excludes values. */
const upperLimits = ['maxLength', 'maxItems', 'maxContains', 'maxProperties', 'maximum', 'exclusiveMaximum']
const minimumCounts = ['minLength', 'minItems', 'minContains', 'minProperties']
/** Raising one of these limits excludes values. */
const lowerLimits = [...minimumCounts, 'minimum', 'exclusiveMinimum']

/** Finds limits, patterns and flags that exclude more than before. */
export function findLimitProblems(now: JsonMembers, before: JsonMembers, path: string): readonly Problem[] {
  const names = [...upperLimits, ...lowerLimits, 'multipleOf', 'pattern', 'uniqueItems'].filter(name => now[name] !== undefined)
  return names.flatMap(name => {
    const change = classifyChange(name, now[name], before[name])
    if (change === undefined) return []
    // Rules are named as in Confluent's registry, for example MAX_LENGTH_DECREASED.
    const rule = `${toUpperSnakeCase(name)}_${change}`
    const was = before[name] === undefined ? 'there was none before' : `it was ${JSON.stringify(before[name])}`
    return [{ rule, path: `${path}/${name}`, text: `${name} is ${JSON.stringify(now[name])}; ${was}` }]
  })
}

const toUpperSnakeCase = (name: string): string => name.replace(/[A-Z]/g, letter => `_${letter}`).toUpperCase()

type Restriction = 'ADDED' | 'CHANGED' | 'DECREASED' | 'INCREASED'

/** Returns how the keyword has become stricter, or undefined if it has not. */
function classifyChange(name: string, now: unknown, before: unknown): Restriction | undefined {
  // `uniqueItems` is a boolean, and so are `exclusiveMinimum` and `exclusiveMaximum` in draft 4.
  if (typeof now === 'boolean') return now && before !== true ? 'ADDED' : undefined
  if (name === 'pattern' && before === undefined) return 'ADDED'
  if (name === 'pattern') return before === now ? undefined : 'CHANGED'
  if (typeof now !== 'number') return undefined
  const excludesNothing = now === 0 && minimumCounts.includes(name)
  if (typeof before !== 'number') return excludesNothing ? undefined : 'ADDED'
  if (name === 'multipleOf') return isMultiple(before, now) ? undefined : 'CHANGED'
  if (upperLimits.includes(name)) return now < before ? 'DECREASED' : undefined
  return now > before ? 'INCREASED' : undefined
}

/** Tolerates rounding errors: 0.3 is a multiple of 0.1. */
function isMultiple(value: number, step: number): boolean {
  const times = value / step
  return Math.abs(times - Math.round(times)) < 1e-9
}
