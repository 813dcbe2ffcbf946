import { expect, it } from 'vitest'
import { emptyEntry, entryKinds, nameHash } from '../../../../broker-core/traffic/journal/journal.ts'
import { adaptScenario } from '../../../../src-main/chaos/scenarios/baseline/adapt-scenario.ts'
import type { ScenarioBaseline, BaselineRun } from '../../../../src-main/chaos/scenarios/baseline/baseline.ts'
import { findBaseline, findBaselineInOneRun } from '../../../../src-main/chaos/scenarios/baseline/find-baseline.ts'
import { judgeBaseline } from '../../../../src-main/chaos/scenarios/baseline/judge-baseline.ts'
import { judgeResult } from '../../../../src-main/chaos/scenarios/baseline/judge-result.ts'
import { collectOutputs } from '../../../../src-main/chaos/scenarios/baseline/run-result.ts'
import { type RenamableScenario, runWithBaseline } from '../../../../src-main/chaos/scenarios/baseline/run-with-baseline.ts'
import { readScenario } from '../../../../src-main/chaos/scenarios/read-scenario.ts'
import type { Report } from '../../../../src-main/chaos/scenarios/report.ts'
import type { NamedScenario } from '../../../../src-main/chaos/scenarios/run-suite.ts'
import type { ExpectationOf, Scenario } from '../../../../src-main/chaos/scenarios/scenario.ts'
import { shippedScenarios } from '../../../../src-main/chaos/scenarios/shipped.ts'
import { readRequestHistory, type TopicLog } from '../../../../src-main/chaos/scenarios/verdicts/run-evidence.ts'
import { likelyBugs } from '../../../../src-main/chaos/scenarios/verdicts/likely-bugs.ts'
import type { ScenarioVerdict } from '../../../../src-main/chaos/scenarios/verdicts/verdict.ts'

const crash = readScenario(shippedScenarios.get('crash-after-commit') ?? '', 'crash').scenario as Scenario

/** Records are written as "a=1 b=2", with letters as keys. */
function log(topic: string, text: string): TopicLog {
  const records = (text.match(/\S+/g) ?? []).map((word, offset) => {
    const [key = '', value = ''] = word.split('=')
    const fields = new Map(Object.entries({ key, value }))
    return { offset, checksum: nameHash(word), key: nameHash(key), state: 'visible' as const, fields }
  })
  return { topic, partition: 0, replicas: [1], from: 0, end: records.length, records }
}

interface Options {
  readonly input?: string
  readonly audit?: string
  readonly fetched?: number
  readonly committed?: number
}

function run(payments: string, { input = 'a=x a=y a=z', audit = '', fetched = 3, committed = 3 }: Options = {}): BaselineRun {
  const entry = { ...emptyEntry, topic: nameHash('orders'), partition: 0, code: 0, atMs: 1 }
  const entries = [
    { ...entry, kind: entryKinds.assignment },
    { ...entry, kind: entryKinds.fetch, offset: 0, count: fetched },
    { ...entry, kind: entryKinds.commit, offset: committed },
  ]
  const outputs = [log('payments', payments), log('audit', audit)]
  const evidence = {
    history: readRequestHistory(entries, new Map()),
    logs: [log('orders', input), ...outputs],
    result: { parts: collectOutputs(outputs, undefined), changedMs: 0 },
    endOffsets: new Map(),
    disruptions: [],
    lags: new Map(),
    names: new Map(),
    startMs: 0,
    endMs: 0,
    nowMs: 60_000,
    isApplicationGone: false,
  }
  return { evidence, lines: undefined }
}

function judge(first: BaselineRun, second: BaselineRun, { evidence }: BaselineRun, isExactlyOnce = false): ScenarioVerdict {
  const { expectations } = adaptScenario(crash, findBaseline(crash, first, second) as ScenarioBaseline) as Scenario
  return judgeResult({ ...(expectations.at(-1) as ExpectationOf<'result'>), isExactlyOnce }, evidence)
}

it.each<[string, string, Options, number, string]>([
  ['has just committed everything', 'a=1', {}, 1_000, 'waiting'],
  ['has committed everything, and is quiet', 'a=1', {}, 3_000, 'met'],
  ['has committed everything, but has no output yet', '', {}, 3_000, 'waiting'],
  ['has committed everything long ago, without output', '', {}, 11_000, 'met'],
  ['has committed only a part', 'a=1', { committed: 1 }, 9_000, 'waiting'],
  ['has committed only a part, and stays quiet', 'a=1', { committed: 1 }, 11_000, 'met'],
  ['may still commit for the first time', 'a=1', { committed: 0 }, 34_000, 'waiting'],
  ['never commits', 'a=1', { committed: 0 }, 36_000, 'met'],
  ['may still fetch the rest', 'a=1', { fetched: 2 }, 34_000, 'waiting'],
  ['never fetches the rest', 'a=1', { fetched: 2 }, 36_000, 'unknown'],
  ['is judged after the time limit', 'a=1', {}, 601_000, 'unknown'],
])('ends a run without faults in time if the application %s', (_, payments, options, nowMs, state) => {
  const evidence = { ...run(payments, options).evidence, nowMs }
  expect(judgeBaseline({ kind: 'baseline', input: 'orders', topics: undefined }, evidence).state).toBe(state)
})

const growing = 'a=1 a=3 a=6'
const unique = { input: 'a=x b=y c=z' }
const split = 'a=1 a=2 b=1 b=2 c=1 c=2'

it.each<[string, string, string, string, Options, string, string]>([
  ['events or totals, all there', growing, growing, growing, {}, 'met', 'met'],
  ['events or totals, without an earlier one', growing, growing, 'a=1 a=6', {}, 'unknown', 'unknown'],
  ['events or totals, with a repeat in place of a loss', growing, growing, 'a=1 a=1 a=6', {}, 'unknown', 'unknown'],
  ['events or totals, without the last one', growing, growing, 'a=1 a=3', {}, 'missed', 'missed'],
  ['events or totals, with a repeat', growing, growing, 'a=1 a=3 a=3 a=6', {}, 'met', 'missed'],
  ['events or totals, with a late retry', growing, growing, 'a=1 a=6 a=3', {}, 'unknown', 'unknown'],
  ['totals across partitions', growing, growing, 'a=3 a=5 a=6', {}, 'met', 'met'],
  ['totals that count twice', growing, growing, 'a=1 a=3 a=5 a=8', {}, 'met', 'missed'],
  ['totals that start again', growing, growing, 'a=1 a=3 a=3', {}, 'missed', 'missed'],
  ['cached totals', growing, 'a=3 a=6', 'a=6', {}, 'met', 'met'],
  ['a splitter with a loss', split, split, 'a=2 b=1 b=2 c=1 c=2', unique, 'missed', 'missed'],
  ['a splitter with duplicates', split, split, `a=1 a=2 ${split}`, unique, 'met', 'missed'],
  ['a splitter with a late retry', split, split, 'a=2 a=1 b=1 b=2 c=1 c=2', unique, 'met', 'met'],
])('%s', (_, first, second, result, options, ...states) => {
  const judgeUnder = (isExactlyOnce: boolean) =>
    judge(run(first, options), run(second, options), run(result, options), isExactlyOnce).state
  expect([judgeUnder(false), judgeUnder(true)]).toEqual(states)
})

it('names the field of a total that is too high, and the bug', () => {
  expect(judge(run('a=6'), run('a=6'), run('a=8'), true)).toMatchObject({
    evidence: '1 of 1 record in payments is too high in value.',
    explanation: likelyBugs.countedTwice,
  })
})

it('counts duplicates separately whose fields differ only in where a comma is', () => {
  const once = 'a,b=c a=b,c'
  expect(judge(run(once), run(once), run(`${once} ${once}`), true).evidence).toBe('2 of 2 records in payments are duplicated.')
})

const list = (value: string, length = 20) => Array.from({ length }, (_, index) => `k${index}=${value}`).join(' ')
const filter = (value: string, length = 20) => run(list(value, length), { input: list('x', 21), fetched: 21, committed: 20 })
const restart = { sentence: '', planned: crash.faults[0], sinceMs: 0, fromMs: 5, untilMs: 6, miss: undefined }

it('does not suggest a flush to an application that sent no produce request', () => {
  const evidence = { ...filter('paid', 19).evidence, disruptions: [restart] }
  expect(judge(filter('paid'), filter('paid'), { evidence, lines: undefined }).explanation).toMatchObject(likelyBugs.earlyCommit)
})

it('names the field and the bug if a linked output has other content', () => {
  expect(judge(filter('paid'), filter('paid'), filter('new'))).toMatchObject({
    evidence: expect.stringContaining('missing or changed in value'),
    explanation: likelyBugs.changedOutput,
  })
})

it('names a missing flush if a restarted producer never sent a record', () => {
  const { expectations } = adaptScenario(
    crash,
    findBaseline(crash, run('a=x b=y'), run('a=x b=y')) as ScenarioBaseline,
  ) as Scenario
  const expectation = { ...(expectations.at(-1) as ExpectationOf<'result'>), input: undefined }
  const { explanation } = judgeResult(expectation, { ...run('a=x').evidence, disruptions: [restart] })
  expect(explanation).toMatchObject(likelyBugs.exitWithoutFlush)
})

it('lets an overload excuse a missing record only until the input is committed', () => {
  const mayBeTimeout = (committed: number) => judge(run(growing), run(growing), run('a=1', { committed })).mayBeTimeout
  expect([mayBeTimeout(2), mayBeTimeout(3)]).toEqual([true, false])
})

it('does not pass while input is unconsumed', () => {
  expect(judge(run(growing), run(growing), run(growing, { fetched: 2 })).state).toBe('unknown')
})

it('compares the second output topic of a copier', () => {
  const both = run(unique.input, { ...unique, audit: 'a=x b=y' })
  expect(findBaselineInOneRun(crash, both)).toBeUndefined()
  expect(judge(both, both, run(unique.input, { ...unique, audit: 'a=x' })).evidence).toContain('in audit is missing')
})

it.each([
  ['one output topic', run(unique.input, unique), undefined],
  ['two output topics', run(unique.input, { ...unique, audit: 'a=x' }), run('', unique)],
  ['repeated keys', run('a=x a=y a=z'), run('')],
])('a copier with %s that remembers its input gets new records', (_, first, second) => {
  const baseline = second === undefined ? findBaselineInOneRun(crash, first) : findBaseline(crash, first, second)
  expect(adaptScenario(crash, baseline as ScenarioBaseline)).toMatchObject({ usedRecords: 400 })
})

it('says when the two runs without faults had different partitions', () => {
  const { evidence } = run('b=1')
  const logs = [...evidence.logs, { ...log('orders', ''), partition: 1 }]
  expect(findBaseline(crash, run('a=2'), { evidence: { ...evidence, logs }, lines: undefined })).toContain('input partitions')
})

it('runs the second baseline as another instance', async () => {
  const instances: unknown[] = []
  const named: RenamableScenario = { name: 'crash', scenario: crash, withOutput: () => crash }
  const runOnce = async ({ instance = 1 }: NamedScenario) => {
    instances.push(instance)
    return { report: { outcome: 'met' } as Report, wasStarted: true, observed: run(growing) }
  }
  const { signal } = new AbortController()
  await runWithBaseline(named, [named], {
    output: undefined,
    hasResultCommand: false,
    version: '',
    signal,
    run: runOnce,
    write: () => undefined,
  })
  expect(instances).toEqual([1, 2, 1])
})

const copy = run(unique.input, unique)
const skipAll = run('', unique)

it.each([
  ['a copier that remembers its input', 799, [skipAll], 'scenario baseline', 0, 'no baseline'],
  [
    'a copier that remembers part of its input',
    799,
    [run('c=z', unique), skipAll],
    'scenario baseline baseline',
    0,
    'no baseline',
  ],
  ['a copier', 799, [copy], 'scenario baseline', 0, ''],
  ['an aggregator', 799, [run(growing), run(growing)], 'scenario baseline baseline scenario', 3, ''],
  ['a copier', 800, [copy], 'baseline scenario', 1, ''],
])('%s with %i records gets its report from a run that had fresh records or a baseline', async (...row) => {
  const [, recordsMax, baselines, order, reported, note] = row
  const named: RenamableScenario = { name: 'crash', scenario: crash, withOutput: () => crash }
  const runs: string[] = []
  const runOnce = async ({ scenario }: NamedScenario) => {
    const isBaseline = scenario.faults.length === 0
    const report = { outcome: 'met', elapsedMs: runs.length, notes: [], expectations: [] } as Partial<Report> as Report
    runs.push(isBaseline ? 'baseline' : 'scenario')
    return { report, wasStarted: true, observed: isBaseline ? baselines.shift() : undefined }
  }
  const { signal } = new AbortController()
  const options = { output: undefined, hasResultCommand: false, version: '', signal, write: () => undefined }
  const [report] = (await runWithBaseline(named, [named], { ...options, recordsMax, run: runOnce })).scenarios
  expect([runs.join(' '), report?.outcome, report?.elapsedMs]).toEqual([order, 'met', reported])
  expect(report?.notes).toEqual(note === '' ? [] : [expect.stringContaining(note)])
})
