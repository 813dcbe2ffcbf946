import { writeSync } from 'node:fs'
import { expect, it } from 'vitest'
import { checkedOutcome, closingLines, describeSuite, formatFileTimes, type Outcome } from '../../setup/outcomes.mjs'
import { runSuite } from '../../setup/run-suites.mjs'

type File = Outcome['files'][number]

const fileWith = (tests: File['tests'], more: Partial<File> = {}): File => ({
  path: 'a.test.ts',
  seconds: 1,
  errors: [],
  tests,
  ...more,
})
const suiteOf = (files: readonly File[], status = 0) => ({
  name: 'unit',
  seconds: 1,
  outcome: checkedOutcome({ files, errors: [] }, status),
})
const passing = { name: 'one', state: 'passed' }

it('names skipped tests with their reason, and never counts them as passed', () => {
  const skipped = ['two', 'three'].map(name => ({ name, state: 'skipped', remark: 'there is no Go' }))
  const { lines, total } = closingLines([suiteOf([fileWith([passing, ...skipped, { name: 'four', state: 'pending' }])])], true)
  expect(total).toEqual({ passed: 1, failed: 0, skipped: 3 })
  expect(lines.filter(line => line.startsWith('did not run'))).toEqual([
    'did not run: unit: a.test.ts: two and 1 more: there is no Go',
    'did not run: unit: a.test.ts: four',
  ])
})

it.each([
  [true, false, { passed: 0, failed: 1, skipped: 0 }],
  [true, true, { passed: 0, failed: 0, skipped: 1 }],
  [false, false, { passed: 0, failed: 0, skipped: 1 }],
])('names a suite that could not run (strict: %s, optional: %s)', (isStrict, isOptional, counts) => {
  const { lines, total } = closingLines([{ name: 'window', reason: 'no display', isOptional }], isStrict)
  expect(total).toEqual(counts)
  expect(lines).toContain('did not run: window: no display')
})

it.each([
  ['ends with an error although its tests passed', suiteOf([fileWith([passing])], 1)],
  ['finds no tests', suiteOf([])],
  ['cannot load a file', suiteOf([fileWith([], { errors: ['no such module'] })], 1)],
  ['leaves no report', { name: 'unit', seconds: 1, outcome: checkedOutcome(undefined, 0) }],
])('fails a runner that %s', (_, suite) => {
  expect(closingLines([suite], false).total.failed).toBe(1)
})

const timedFiles = [2, 10, 0.5, 3].map((seconds, index) => fileWith([passing], { path: `${index}.test.ts`, seconds }))

it('gives a suite one line, with its time and its three slowest files', () => {
  expect(describeSuite(suiteOf(timedFiles))).toBe(
    'unit: 4 passed, 0 failed, 0 skipped, 1.0 s (slowest: 1.test.ts 10.0 s, 3.test.ts 3.0 s, 0.test.ts 2.0 s)',
  )
})

it('records the time of every file, the slowest first', () => {
  expect(formatFileTimes([{ name: 'window', reason: 'no display' }, suiteOf(timedFiles)])).toBe(
    '10.0\tunit\t1.test.ts\n3.0\tunit\t3.test.ts\n2.0\tunit\t0.test.ts\n0.5\tunit\t2.test.ts\n',
  )
})

it.each([
  ['passed', [expect.stringMatching(/^unit: 1 passed/)]],
  ['failed', [expect.stringMatching(/^unit: 0 passed, 1 failed/), 'the details']],
])('without a terminal, prints plain text, and the output only of a failed suite (%s)', async (state, expected) => {
  const run = (output: number) => {
    writeSync(output, '\u001B[31mthe details\u001B[39m')
    return { files: [fileWith([{ name: 'one', state }])], errors: [] }
  }
  const printed: string[] = []
  await runSuite({ name: 'unit', run }, {}, { say: (line: string) => printed.push(line), isTerminal: false })
  expect(printed).toEqual(expected)
})
