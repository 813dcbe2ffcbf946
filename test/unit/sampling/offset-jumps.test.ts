import { expect, it } from 'vitest'
import { ResetDetector } from '../../../src-main/sampling/groups/offset-resets.ts'

type Sample = readonly [offset: number, removed?: number]

it.each<[string, Sample[], string[]]>([
  ['consumption', [[1], [4]], []],
  ['a rewind', [[4], [1]], ['rewind 4 1']],
  ['a reset by the app', [[1], [9]], ['app 1 9']],
  ['a deletion that grows while the group is down', [[1, 2], [1, 5], [1, 5], [7]], ['deletion 1 6']],
  ['a deletion that may have followed the next commit', [[1, 2], [3]], []],
])('remembers the jumps of a committed offset after %s', (_, samples, expected) => {
  const detector = new ResetDetector()
  const sampled = samples.map(([offset, removed = 0]) => [{ topic: 'orders', partition: 0, offset, removed }])
  detector.expect([{ topic: 'orders', partition: 0, offset: 9 }])
  for (const [index, after] of sampled.entries()) detector.compareSamples(sampled[index - 1] ?? [], after)
  expect(detector.jumps.map(({ cause, from, to }) => `${cause} ${from} ${to}`)).toEqual(expected)
})
