import { expect, it } from 'vitest'
import { emptyEntry, entryKinds, nameHash } from '../../../../broker-core/traffic/journal/journal.ts'
import { adaptScenario } from '../../../../src-main/chaos/scenarios/baseline/adapt-scenario.ts'
import type { ScenarioBaseline, BaselineRun } from '../../../../src-main/chaos/scenarios/baseline/baseline.ts'
import { findBaseline, findBaselineInOneRun } from '../../../../src-main/chaos/scenarios/baseline/find-baseline.ts'
import { judgeResult } from '../../../../src-main/chaos/scenarios/baseline/judge-result.ts'
import { resultCommandPartName, parseLine } from '../../../../src-main/chaos/scenarios/baseline/run-result.ts'
import { UserCommands } from '../../../../src-main/chaos/scenarios/baseline/user-commands.ts'
import { readScenario } from '../../../../src-main/chaos/scenarios/read-scenario.ts'
import type { ExpectationOf, Guarantee, Scenario } from '../../../../src-main/chaos/scenarios/scenario.ts'
import { shippedScenarios } from '../../../../src-main/chaos/scenarios/shipped.ts'
import { readRequestHistory } from '../../../../src-main/chaos/scenarios/verdicts/run-evidence.ts'

const shipped = (name: string, guarantee?: Guarantee) =>
  readScenario(shippedScenarios.get(name) ?? '', name, guarantee).scenario as Scenario
const crash = shipped('crash-after-commit')
const split = (text: string) => text.split(' ').filter(it => it !== '')

/** A run of a sink that has consumed and committed its input. */
function runSink(after: string, before = ''): BaselineRun {
  const entry = { ...emptyEntry, topic: nameHash('orders'), partition: 0, code: 0, atMs: 1 }
  const history = readRequestHistory(
    [
      { ...entry, kind: entryKinds.fetch, offset: 0, count: 3 },
      { ...entry, kind: entryKinds.commit, offset: 3 },
    ],
    new Map(),
  )
  const result = { parts: new Map([[resultCommandPartName, split(after).map(parseLine)]]), changedMs: 0 }
  const empty = { logs: [], endOffsets: new Map(), disruptions: [], lags: new Map(), names: new Map() }
  const evidence = { ...empty, history, result, startMs: 0, endMs: 0, nowMs: 60_000, isApplicationGone: false }
  return { evidence, lines: { before: split(before), after: split(after) } }
}

it.each([
  ['prints nothing', runSink(''), undefined, '--result printed nothing'],
  ['has rows from the start', runSink('1 2 3', '1 2'), undefined, '2 lines of the result before'],
  ['keeps its rows after the reset', runSink('1 2 3'), runSink('1 2 3', '1 2 3'), '--reset must remove'],
  ['keeps its count after the reset', runSink('3', '0'), runSink('3', '3'), '--reset must remove'],
  ['keeps its totals after the reset', runSink('a|1 b|2'), runSink('a|2 b|4', 'a|1 b|2'), '--reset must remove'],
  ['differs from run to run', runSink('1 2 3'), runSink('1 2'), 'Two runs without faults differ'],
])('a sink that %s has no baseline', (_, first, second, reason) => {
  expect(second === undefined ? findBaselineInOneRun(crash, first) : findBaseline(crash, first, second)).toContain(reason)
})

const sink = findBaseline(crash, runSink('id 1 2 3', 'id'), runSink('id 3 2 1', 'id')) as ScenarioBaseline

it.each([
  ['id 1 2 3', 'met', 'met'],
  ['id 1 3', 'missed', 'missed'],
  ['id 1 2 2 3', 'met', 'missed'],
  ['id 1 2 3 4', 'met', 'missed'],
])('the rows %j are %s for at-least-once, and %s for exactly-once', (rows, ...states) => {
  const judgeUnder = (guarantee: Guarantee) => {
    const { expectations } = adaptScenario(shipped('rolling-restart', guarantee), sink) as Scenario
    return judgeResult(expectations.at(-1) as ExpectationOf<'result'>, runSink(rows).evidence).state
  }
  expect([judgeUnder('at-least-once'), judgeUnder('exactly-once')]).toEqual(states)
})

it('does not say that a sink produces', () => {
  expect((adaptScenario(crash, sink) as Scenario).about).toMatch(/in the group billing\.$/)
})

const filter: ScenarioBaseline = { ...sink, output: 'payments', group: 'consumer', areOutputsTraceable: true }
const kinds = {
  sink,
  filter,
  copier: { ...filter, result: 'one-to-one' },
  'share group': { ...filter, result: 'one-to-one', group: 'share' },
  producer: { ...filter, input: undefined, group: undefined, commits: false, areOutputsTraceable: false },
  'endless producer': { ...filter, input: undefined, group: undefined, commits: false, result: 'endless-producer' },
} satisfies Record<string, ScenarioBaseline>

it.each([
  ['copier', 'rolling-restart', 'at-least-once', 'lost committed-early keys group'],
  ['copier', 'lost-response', 'at-least-once', 'keys'],
  ['copier', 'lost-response', undefined, 'duplicated keys'],
  ['copier', 'aborted-input', 'at-least-once', 'keys'],
  ['copier', 'crash-in-transaction', 'exactly-once', 'The application uses no transactions.'],
  ['share group', 'rolling-restart', undefined, 'lost keys'],
  ['filter', 'rolling-restart', undefined, 'lost committed-early result'],
  ['filter', 'key-order', undefined, 'reordered'],
  ['sink', 'rolling-restart', undefined, 'result'],
  ['sink', 'delivery-error', undefined, 'The application produces no records.'],
  ['sink', 'rebalance', undefined, 'The application joins no group.'],
  ['producer', 'network-split', undefined, 'lost result'],
  ['producer', 'poison-record', undefined, 'The application consumes no records.'],
  ['endless producer', 'delivery-error', undefined, 'lost dropped'],
] as const)('for a %s, %s under %s has: %s', (kind, name, guarantee, outcome) => {
  const adapted = adaptScenario(shipped(name, guarantee), kinds[kind])
  const described = typeof adapted === 'string' ? adapted : adapted.expectations.map(it => it.kind).join(' ')
  expect(described).toBe(outcome)
})

function runCommands(script: string, startTimeoutMs = 60_000) {
  const command = `"${process.execPath}" -e "${script}"`
  const written: string[] = []
  const options = { commands: { reset: command, result: command }, variables: {}, startTimeoutMs, baseline: sink }
  return { commands: new UserCommands({ ...options, write: line => void written.push(line) }), written }
}
const { signal } = new AbortController()

it('a command that fails keeps its error output out of the report', async () => {
  const { commands, written } = runCommands("console.error('secret'); process.exit(3)")
  expect((await commands.readResult(signal)).failure).toBe('The --result command failed with exit status 3.')
  await expect(commands.reset(signal)).rejects.toThrow(/^the --reset command failed with exit status 3$/)
  expect(written.join()).toContain('secret')
})

it.each([
  ['hangs', 'setInterval(Date, 1000)', 200, 'did not finish within 0.2 s'],
  ['prints without end', "setInterval(() => console.log('x'.repeat(1e6)))", undefined, 'printed more than 1 MiB'],
  ['finds rows before there is any input', 'console.log(1); console.log(2)', undefined, '--reset has not worked'],
])('a result command that %s ends the run', async (_, script, limitMs, reason) => {
  await expect(runCommands(script, limitMs).commands.checkEmpty(signal)).rejects.toThrow(reason)
})
