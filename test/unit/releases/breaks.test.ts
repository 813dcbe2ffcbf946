import { expect, it } from 'vitest'
import { findLostFacts, isRetired, listUnannounced, parseUpgradeSteps } from '../../helpers/releases/breaks.ts'
import { findPythonBreaks } from '../../helpers/releases/python-api.ts'

const released = ['browse --from: takes a value', 'browse --json: works without a value', 'stats --json: works without a value']
const without = (prefix: string) => released.filter(fact => !fact.startsWith(prefix))
const check = (now: readonly string[], ...steps: string[]) => listUnannounced(findLostFacts(released, now), now.join('\n'), steps)

it('says which names a step must mention', () => {
  expect(check([...released, 'stats --from: takes a value'])).toEqual([])
  expect(check(without('browse'))).toEqual(['browse is gone: one step must mention `browse`'])
  expect(check(without('browse --json'))).toEqual(['browse --json is gone: one step must mention `--json` and `browse`'])
  expect(check([...without('browse --from'), 'browse --from: works without a value'])).toEqual([
    'browse --from no longer takes a value: one step must mention `--from` and `browse`',
  ])
})

it.for([
  ['browse --from', ['Replace `--from` with `--since`.']],
  ['browse --json', ['Replace `brokerbench browse TOPIC --json`.']],
  ['browse --json', ['`browse` has no `--json`.']],
] as const)('the loss of %s is announced by %j', ([lost, steps]) => {
  expect(check(without(lost), ...steps)).toEqual([])
})

it.for([
  ['browse --from', ['Replace --from with `--since`.']],
  ['browse --from', ['Replace `--from-beginning`.']],
  ['browse --json', ['Replace `stats --json`.']],
  ['browse --json', ['`browse` has changed.', 'Replace `--json`.']],
] as const)('the loss of %s is not announced by %j', ([lost, steps]) => {
  expect(check(without(lost), ...steps)).toHaveLength(1)
})

it('reads only the upgrade steps of the newest section', () => {
  const older = '## 1.0.0\n### Upgrade steps\n- old\n'
  const changelog = `# Changelog\n## 2.0.0\n### Upgrade steps\n\n- one\n  line\n- two\n### Changes\n- new\n${older}`
  expect(parseUpgradeSteps(changelog)).toEqual(['one\n  line\n', 'two\n'])
  expect(parseUpgradeSteps(`## 2.0.0\n### Changes\n- new\n${older}`)).toEqual([])
})

it('a marker retires only its own example', () => {
  const steps = ['Add `--merge`. <!-- example moving-data-42 -->']
  expect(['moving-data-42', 'moving-data-4'].map(name => isRetired(name, steps))).toEqual([true, false])
})

it('a newly required Python parameter breaks only the functions that were there', () => {
  const before = ['wait: accepts a call', 'wait count: is required']
  const now = ['wait: accepts a call', 'wait topic: is required', 'stop: accepts a call', 'stop id: is required']
  expect(findPythonBreaks(before, now)).toEqual([{ path: ['wait', 'topic'], change: 'is required now' }])
})
