import { expect, it } from 'vitest'
import { describeSkips, findMainStall } from '../../../../src-main/shared/wording/past-lag-text.ts'

it('leads with the longest stall, even if only a shorter one is certain', () => {
  const certain = { group: 'g', topic: 't', partition: 0, offset: 7, fromMs: 0, untilMs: 20_000 }
  const longest = { ...certain, partition: 1, untilMs: 300_000, isProbable: true as const }
  expect(findMainStall([certain, longest])).toBe(longest)
})

it('names the partition that has lost most', () => {
  const skips = [10, 90].map((recordsMax, partition) => ({ atMs: 0, topic: 't', partition, fromOffset: 0, recordsMax }))
  expect(describeSkips('g', skips)).toMatch(/^g may have lost up to 100 records of t-1 and 1 more partition: /)
})
