// What tests get when they import fast-check: the library, with a fixed seed and fewer cases.
import * as fc from 'fast-check'

export * from 'fast-check'

// Properties try the same inputs in every run, so that a run fails only because of a change. `PROPERTY_SEED=7` tries others.
const runSeed = Number(process.env['PROPERTY_SEED'] ?? 1)
fc.configureGlobal({ seed: runSeed })

const runsAllCases = process.env['PROPERTY_CASES'] === 'all'
const caseDivisor = 5
/** A test that runs all of its cases needs more time in proportion. */
export const timeoutFactor = runsAllCases ? caseDivisor : 1
const defaultCases = 100
/** Properties with very few cases generate large inputs, and a single one would miss too much. */
const minCases = 5

/** Runs all of a property's examples and the first fifth of its generated cases, or all of them with `PROPERTY_CASES=all`. */
export function assert<T>(property: fc.IRawProperty<T>, given: fc.Parameters<T> = {}): Promise<void> | void {
  // A property's own seed is relative to that of the run, so that it gets new inputs too.
  const parameters = { ...given, seed: runSeed + (given.seed ?? 1) - 1 }
  if (runsAllCases) return fc.assert(property, parameters)
  const { numRuns = defaultCases, examples = [] } = parameters
  const generated = Math.max(minCases, Math.ceil(numRuns / caseDivisor))
  return fc.assert(property, { ...parameters, numRuns: Math.min(numRuns, examples.length + generated) })
}
