import { expect, it } from 'vitest'
import { formatJunitReport } from '../../../../src-main/chaos/scenarios/junit.ts'
import { markdownOf, markdownOfSuite, type Report, summarizeSuite } from '../../../../src-main/chaos/scenarios/report.ts'

const report = (outcome: Report['outcome'], text = 'Text'): Report => ({
  name: null,
  title: text,
  about: text,
  careful: text,
  outcome,
  headline: { first: text, second: text },
  startedAtMs: 0,
  elapsedMs: 1_000,
  lengthMs: 1_000,
  faults: [],
  samples: [],
  expectations: [
    {
      title: text,
      state: 'missed',
      evidence: text,
      explanation: { cause: '', fix: '', records: [{ position: text, events: [text] }] },
    },
  ],
  version: '1',
  notes: [text],
  findings: [],
})

it.each([
  ['<script>', '\\<script>'],
  ['\u001b[31mred', '\\[31mred'],
  ['_x_ ~~x~~ NOT_LEADER', '\\_x\\_ \\~\\~x\\~\\~ NOT_LEADER'],
  ['see https://example.com or @name', 'see `https://example.com` or `@name`'],
  ['a\n# b', 'a # b'],
  ['# heading', '\\# heading'],
  ['--- x', '\\--- x'],
  ['--result failed', '--result failed'],
])('keeps %j as text wherever it appears', (text, escaped) => {
  expect(markdownOf(report('missed', text))).toBe(markdownOf(report('missed', 'PLACEHOLDER')).replaceAll('PLACEHOLDER', escaped))
})

it.each([
  [['met', 'met'], [], 'met'],
  [['met', 'unknown'], [], 'unknown'],
  [['unknown', 'missed'], [], 'missed'],
  [['met'], ['other'], 'unknown'],
] as const)('the outcome of %j, without %j, is %s', (outcomes, notRun, outcome) => {
  expect(
    summarizeSuite(
      outcomes.map(it => report(it)),
      notRun,
    ).outcome,
  ).toBe(outcome)
})

it('a suite ends with one table, and nothing but a pass is green in JUnit XML', () => {
  const suite = summarizeSuite([report('met'), report('missed', '"]]><&\u0001'), report('unknown')], ['other'])
  expect(markdownOfSuite(suite)).toMatch(/1 passed, 1 failed, 1 inconclusive, 1 not run\.\*\*\n\n(\|.*\n){6}$/)
  const xml = formatJunitReport(suite)
  expect(xml).toContain('tests="4" failures="1" errors="2"')
  expect(xml).toContain('name="&#34;]]&#62;&#60;&#38; "')
})
