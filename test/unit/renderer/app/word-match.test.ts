import { expect, it } from 'vitest'
import { bestFirst, matchRank, narrowNames, preferOpen } from '../../../../src-renderer/app/palette/word-match.ts'

it.each([
  ['Create topic', 'create topic'],
  ['Create topic', 'topic create'],
  ['Config of orders', 'orders config'],
  ['Lag of fulfilment', 'fulf lag'],
  ['Reset offsets of billing', 'reset offsets'],
  ['orders', 'ordrs'],
])('finds %s with “%s”', (name, text) => expect(matchRank(name, text.split(' '))).toBeDefined())

it.each([
  ['orders', 'sro'],
  ['Create topic', 'create group'],
])('does not find %s with “%s”', (name, text) => expect(matchRank(name, text.split(' '))).toBeUndefined())

it('puts names that begin with a word first, then other words, then descriptions', () => {
  const names = ['reorders', 'my-orders', 'orders-2', 'orders']
  const rank = (name: string) => matchRank(name, ['orders']) ?? Infinity
  expect(names.toSorted((a, b) => rank(a) - rank(b))).toEqual(['orders', 'orders-2', 'my-orders', 'reorders'])
  expect(matchRank('Timeline', ['happened'], 'what happened')).toBeGreaterThan(rank('reorders'))
})

it('lists the group with the best match first, and leaves out groups without one', () => {
  const item = (label: string) => ({ label, hint: '' })
  const groups = [
    ['Topics', [item('late-earnings')]],
    ['Groups', [item('billing')]],
    ['Actions', [item('Add ACL'), item('Learn what an application needs')]],
  ] as const
  expect(bestFirst(groups, 'learn')).toEqual([
    ['Actions', [item('Learn what an application needs')]],
    ['Topics', [item('late-earnings')]],
  ])
})

it.each([
  ['orders-dlq', 'compare with', 'orders-dlq'],
  ['orders-dlq', 'compare orders', 'orders'],
  ['deleted', 'compare with', 'audit'],
  [undefined, 'compare with', 'audit'],
])('with the topic %s open, "%s" selects %s', (open, text, expected) => {
  const actions = preferOpen(['audit', 'orders', 'orders-dlq'], open, text).map(name => ({
    label: `Compare ${name} with`,
    hint: '',
  }))
  expect(bestFirst([['', actions]], text)[0]?.[1][0]?.label).toBe(`Compare ${expected} with`)
})

it.each([
  ['lag of billing', 'Lag of billing'],
  ['delete flag-offers-9999', 'Delete group flag-offers-9999'],
  ['group delete', 'Delete group flag-offers-0'],
  ['delete lag', 'Delete group lag'],
])('finds the best action for “%s” without building those of 10,000 names', (text, expected) => {
  const names = [...Array.from({ length: 10_000 }, (_, index) => `flag-offers-${index}`), 'billing', 'lag']
  const build = (name: string) => [`Lag of ${name}`, `Delete group ${name}`].map(label => ({ label, hint: '' }))
  const narrowed = narrowNames(names, build(''), text, 40)
  expect(narrowed.length).toBeLessThanOrEqual(41)
  expect(bestFirst([['', narrowed.flatMap(build)]], text)[0]?.[1][0]?.label).toBe(expected)
})
