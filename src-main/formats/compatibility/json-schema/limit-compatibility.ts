// Compares the keywords of two JSON schemas that limit a value, such as `maxLength`, `minimum` and `pattern`.
import type { Problem } from '../problem.ts'
import type { JsonMembers } from './json-schema.ts'

/** Lowering one of these limits excludes values. */
const upperLimits = ['maxLength', 'maxItems', 'maxContains', 'maxProperties', 'maximum', 'exclusiveMaximum']
const minimumCounts = ['minLength', 'minItems', 'minContains', 'minProperties']
/** Raising one of these limits excludes values. */
const lowerLimits = [...minimumCounts, 'minimum', 'exclusiveMinimum']
const limitingKeywords = [...upperLimits, ...lowerLimits, 'multipleOf', 'pattern', 'uniqueItems']

/** Finds the keywords with which the new schema excludes values that the old one allowed. */
export function findLimitProblems(newSchema: JsonMembers, oldSchema: JsonMembers, path: string): readonly Problem[] {
  const usedKeywords = limitingKeywords.filter(keyword => newSchema[keyword] !== undefined)
  return usedKeywords.flatMap(keyword => {
    const newValue = newSchema[keyword]
    const oldValue = oldSchema[keyword]
    const change = classifyChange(keyword, newValue, oldValue)
    if (change === undefined) return []
    // Rules are named as in Confluent's registry, for example MAX_LENGTH_DECREASED.
    const rule = `${toUpperSnakeCase(keyword)}_${change}`
    const oldValueText = oldValue === undefined ? 'there was none before' : `it was ${JSON.stringify(oldValue)}`
    return [{ rule, path: `${path}/${keyword}`, text: `${keyword} is ${JSON.stringify(newValue)}; ${oldValueText}` }]
  })
}

const toUpperSnakeCase = (name: string): string => name.replace(/[A-Z]/g, letter => `_${letter}`).toUpperCase()

type Restriction = 'ADDED' | 'CHANGED' | 'DECREASED' | 'INCREASED'

/** Returns how the keyword has become stricter, or undefined if it has not. */
function classifyChange(keyword: string, newValue: unknown, oldValue: unknown): Restriction | undefined {
  // `uniqueItems` is a boolean, and so are `exclusiveMinimum` and `exclusiveMaximum` in draft 4.
  if (typeof newValue === 'boolean') return newValue && oldValue !== true ? 'ADDED' : undefined
  if (keyword === 'pattern') return classifyPatternChange(newValue, oldValue)
  if (typeof newValue !== 'number') return undefined
  return typeof oldValue === 'number' ? classifyLimitChange(keyword, newValue, oldValue) : classifyNewLimit(keyword, newValue)
}

/** Patterns are only compared as text, so any change counts as stricter. */
function classifyPatternChange(newPattern: unknown, oldPattern: unknown): Restriction | undefined {
  if (oldPattern === undefined) return 'ADDED'
  return oldPattern === newPattern ? undefined : 'CHANGED'
}

function classifyLimitChange(keyword: string, newLimit: number, oldLimit: number): Restriction | undefined {
  // Changing `multipleOf` from 10 to 5 excludes nothing, because every multiple of 10 is also a multiple of 5.
  if (keyword === 'multipleOf') return isMultiple(oldLimit, newLimit) ? undefined : 'CHANGED'
  if (upperLimits.includes(keyword)) return newLimit < oldLimit ? 'DECREASED' : undefined
  return newLimit > oldLimit ? 'INCREASED' : undefined
}

function classifyNewLimit(keyword: string, limit: number): Restriction | undefined {
  const excludesNothing = limit === 0 && minimumCounts.includes(keyword)
  return excludesNothing ? undefined : 'ADDED'
}

/** Tolerates rounding errors: 0.3 is a multiple of 0.1. */
function isMultiple(value: number, step: number): boolean {
  const times = value / step
  return Math.abs(times - Math.round(times)) < 1e-9
}
