import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { payingProgram, startScenario } from '../helpers/app/scenario-command.ts'

const lostResponse = `brokers: 1
topics: { payments: { partitions: 1 } }
faults:
  - { at: 0s, api: Produce, lose: response, count: 1 }
length: 1s
expect: [never: lost, never: duplicated]
`

it('a scenario finds the duplicate of kafkajs after a lost response, and reports it without its content', async context => {
  const run = startScenario(context, lostResponse, ['--report', 'report.md', '--', ...payingProgram])
  expect(await run.status, run.stderr()).toBe(1)
  expect(run.report()).toMatchObject({
    outcome: 'missed',
    faults: [{ hits: 1 }],
    expectations: [{ state: 'met' }, { state: 'missed' }],
  })
  const report = readFileSync(join(run.folder, 'report.md'), 'utf8')
  expect(report).toContain('1 record is a copy')
  expect(report).toContain('enable.idempotence=true')
  expect(report).toContain('(problem: duplicates-written)')
  expect(report).not.toMatch(/payload|kafkajs-payer/)
  expect(run.leftOver()).toEqual([])
})
