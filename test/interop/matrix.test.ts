import { expect, it } from 'vitest'
import { shippedScenarios } from '../../src-main/chaos/scenarios/shipped.ts'
import { listTrials, mutants, pathOf, runTrial } from './matrix/matrix.ts'

// A sample of the mutation matrix. `npm run matrix` runs all of it.

it.each(mutants)('$scenario names the bug $bug', ({ scenario, named }) => {
  expect(/^catches:\n(?: {2}- .*\n)+/m.exec(shippedScenarios.get(scenario) ?? '')?.[0]).toContain(named)
})

const sample = listTrials('kafkajs', [process.execPath, pathOf('billing.mjs')]).filter(
  ({ name, scenario }) => scenario === 'crash-after-commit' && name !== 'kafkajs exactly-once',
)

for (const trial of sample)
  it.concurrent(`${trial.name} ${trial.expected === 'met' ? 'passes' : 'fails'} ${trial.scenario}`, async context => {
    const { outcome, details } = await runTrial(trial, context.signal)
    context.expect(outcome, details).toBe(trial.expected)
  })
