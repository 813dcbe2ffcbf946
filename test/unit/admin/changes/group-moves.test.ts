import { expect, it } from 'vitest'
import { assessMoves } from '../../../../src-main/admin/changes/group-changes.ts'
import { toPartitionKey } from '../../../../src-main/sampling/polling/probe.ts'

it('gives each move the effects of its own kind, and shares them', () => {
  const offsets = [
    [50, 40],
    [50, 30],
    [50, 55],
    [null, 20],
    [null, 101],
    [50, 51],
  ] as const
  const moves = offsets.map(([from, to], partition) => ({ topic: 't', partition, from, to }))
  const createOffsets = (offset: number) =>
    new Map(moves.slice(0, -1).map(it => [toPartitionKey(it.topic, it.partition), offset]))
  const differences = assessMoves(moves, { startOffsets: createOffsets(10), endOffsets: createOffsets(100) }, undefined)
  expect(differences.map(({ effects }) => effects.map(it => it.text))).toEqual([
    [expect.stringContaining('up to 30 records again')],
    [expect.stringContaining('up to 30 records again')],
    [expect.stringContaining('skip up to 6 records')],
    [expect.stringContaining('no committed offset in t-3.')],
    [expect.stringContaining('outside the log in t-4.')],
    [expect.stringContaining('skip up to 6 records'), 'The start and end of t-5 could not be read.'],
  ])
  expect(differences[0]?.effects).toBe(differences[1]?.effects)
})

it.each([
  [49, 'warning'],
  [50, 'warning'],
  [51, 'destructive'],
])('rates a move from 50 to %i as %s', (to, severity) => {
  const key = toPartitionKey('t', 0)
  const bounds = { startOffsets: new Map([[key, 0]]), endOffsets: new Map([[key, 100]]) }
  const [difference] = assessMoves([{ topic: 't', partition: 0, from: 50, to }], bounds, undefined)
  expect(difference?.effects).toMatchObject([{ severity }])
})
