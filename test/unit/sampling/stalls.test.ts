import { expect, it } from 'vitest'
import { createGroupLagTracker } from '../../../src-main/sampling/groups/group-lag.ts'

const second = 1_000

/** Second, committed offset and end offset. */
type Sample = readonly [number, number, number]

/** One sample per second while 5 records/s are produced. `offsetAt` returns the committed offset. */
const seconds = (from: number, to: number, offsetAt: (atS: number) => number): Sample[] =>
  Array.from({ length: to - from + 1 }, (_, index) => [from + index, offsetAt(from + index), 5 * (from + index) + 5])
const commitsEvery = (everyS: number) => (atS: number) => 5 * (atS - (atS % everyS))
const quick = seconds(0, 20, commitsEvery(1))

function stopsIn(samples: readonly Sample[]) {
  const tracker = createGroupLagTracker('g', 10)
  const ended = samples.flatMap(([atS, offset, end]) => {
    const committed = [{ topic: 'orders', partition: 4, offset, metadata: null }]
    tracker.add(atS * second, committed, { end: () => end, history: () => undefined })
    return tracker.takeEndedStalls()
  })
  return [...ended, ...tracker.listOpenStalls()].map(it => `${it.offset}: ${it.fromMs / second}–${it.untilMs / second}`)
}

it.each<[string, readonly Sample[], readonly string[]]>([
  ['a stop, to the last sample that shows it', [...quick, ...seconds(21, 50, () => 100), [55, 270, 280]], ['100: 20–50']],
  ['a stop that goes on', [...quick, ...seconds(21, 40, () => 100)], ['100: 20–40']],
  ['a short wait', [...quick, ...seconds(21, 28, () => 100), [29, 145, 150]], []],
  ['commits between two distant samples', [...quick, [32, 160, 165], [48, 240, 245], [64, 320, 325]], []],
  ['the same offset before and after a sleep', [...quick, [3_600, 100, 105], [3_601, 105, 105]], []],
  [
    'a stop on both sides of a gap',
    [...quick, ...seconds(21, 35, () => 100), ...seconds(300, 320, () => 100)],
    ['100: 20–35', '100: 300–320'],
  ],
  ['a group that commits once a minute', seconds(50, 600, commitsEvery(60)), []],
  ['the same, when it stops', [...seconds(50, 300, commitsEvery(60)), ...seconds(301, 430, () => 1_500)], ['1500: 300–430']],
  ['a group that was never seen to commit', seconds(0, 200, () => 0), ['0: 0–200']],
  ['nothing to read', [...quick, ...seconds(21, 200, () => 105).map(([atS]): Sample => [atS, 105, 105])], []],
])('detects stalls: %s', (_, samples, stalls) => {
  expect(stopsIn(samples)).toEqual(stalls)
})
