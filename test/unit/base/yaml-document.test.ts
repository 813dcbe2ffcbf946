import { expect, it } from 'vitest'
import { parseYaml } from '../../../src-main/base/yaml/yaml-document.ts'

const parse = (value: string) =>
  parseYaml(`list:\n  - name: &name a\n    query: ${value}\n    other: *name\n`, 'file', { schema: 'failsafe' })

function expectAdvice(typed: string, finding: { readonly line: number; readonly message: string } | undefined): void {
  expect(finding?.line).toBe(3)
  const advised = parse(/write ('.*')\./.exec(finding?.message ?? '')?.[1] ?? 'no advice')
  expect([advised.problem, advised.warnings, advised.document.getIn(['list', 0, 'query'])]).toEqual([undefined, [], typed])
}

it.each([
  '!status:PAID total>5',
  "!name:'Ann'",
  '!heartbeat',
  '! status:PAID',
  '!(a OR b)',
  '!!status:PAID a',
  '!city:Lyon "desk lamp"',
  '&& total>5',
  '&amp; more',
  '*timeout*',
  '*timeout* a',
  '["http.status"]:500',
  '[1 TO 5',
  '{"id": 1} a',
  '"desk lamp" city:Lyon',
  'status: PAID',
  '@timestamp>5',
  '>100',
  '- a',
])('rejects the unquoted text %s, and says what to write', typed => {
  expectAdvice(typed, parse(typed).problem)
})

it.each(['order #123', '#123', '&nbsp total>5', '!json "{}"'])(
  'accepts %s, which may be meant as YAML, with a warning',
  typed => {
    const { problem, warnings } = parse(typed)
    expect([problem, warnings.map(({ path }) => path)]).toEqual([undefined, [['list', 0, 'query']]])
    expectAdvice(typed, warnings[0])
  },
)

it.each([
  ['a !b &c *d e#f [1] {2}', 'a !b &c *d e#f [1] {2}'],
  ['total>5 # large ones', 'total>5'],
  ['"a #b" #quoted', 'a #b'],
  ['!!str 007', '007'],
  ['|- #block\n      !a #b', '!a #b'],
  ['*name', 'a'],
])('reads %j without a warning', (typed, query) => {
  const { problem, warnings, document } = parse(typed)
  expect([problem, warnings, document.toJS()]).toMatchObject([undefined, [], { list: [{ query }] }])
})

it('does not advise quotes for a wrong indentation', () => {
  expect(parseYaml('a: 1\n  b: 2\nc: 3\n', 'file').problem?.message).not.toContain('write')
})
