import { expect, it } from 'vitest'
import { estimateRemainingMs, type Pace, trackPace } from '../../../../src-renderer/common/remaining-time.ts'

/** Each sample is written as `done@seconds`. */
function track(samples: string): Pace | null {
  let pace: Pace | null = null
  for (const sample of samples.split(' ')) {
    const [done = 0, seconds = 0] = sample.split('@').map(Number)
    pace = trackPace(pace, { done, tookMs: seconds * 1_000 })
  }
  return pace
}

it.each([
  ['one record after a slow start', '0@0.5 1@1.4', null],
  ['a stall after the first records', '1@1 2@2 2@20 2@30', null],
  ['a handful of records', '1@1 2@2 4@3 8@4', null],
  ['a burst', '1000@1 2000@1.1 3000@1.2 4000@1.3', null],
  ['a steady pace, without the time before it', '0@5 1000@20 2000@21 3000@22 4000@23', 80_000],
  ['a small share of a long job', '100@1 200@5 300@8 400@13', 3_200_000],
  ['a job that has started over', '1000@1 2000@2 3000@3 4000@4 10@1', null],
])('estimates the time for 80,000 more from %s', (_basis, samples, expectedMs) => {
  expect(estimateRemainingMs(track(samples), 80_000)).toBe(expectedMs)
})
