import { expect, it } from 'vitest'
import { compareResults, formatChanges } from '../../helpers/releases/compare-results.ts'

const recorded = { 'browse a: key': { 0: '1', 1: '2' } }
const today = { 'browse a: key': { 0: 'one', 1: 'two\x1b' }, 'explain a: key': { 0: '1' } }
const list = (rows: string) => [{ reason: 'wrong', rows: { 'browse a: key': rows } }]

it('a listed row does not hide another one', () => {
  const { unexplained } = compareResults({ recorded, next: undefined, today, listed: list('0') })
  expect(formatChanges(unexplained)).toBe('browse a: key [1]\n  was 2\n  now two\\x1b\n')
})

it('finds rows and parts that were added or lost', () => {
  const changed = { 'browse a: key': { 0: '1' }, 'browse a: headers': { 0: 'h' } }
  const { unexplained } = compareResults({ recorded, next: undefined, today: changed, listed: [] })
  expect(unexplained.map(({ before, now }) => [before, now])).toEqual([
    [undefined, 'h'],
    ['2', undefined],
  ])
})

it.for(['0 1', 'all'])('a row that is listed as "%s" must differ', rows => {
  const restored = { 'browse a: key': { 0: 'one', 1: '2' } }
  expect(compareResults({ recorded, next: undefined, today: restored, listed: list(rows) }).obsolete).toEqual([
    'browse a: key [1]',
  ])
})

it('leaves a row that has changed since the next release to that release', () => {
  const next = { 'browse a: key': { 0: 'one', 1: '2' } }
  expect(compareResults({ recorded, next, today, listed: [] }).unexplained.map(it => it.row)).toEqual(['0'])
})
