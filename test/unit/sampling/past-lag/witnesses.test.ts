import { expect, it } from 'vitest'
import type { CommitStep, GroupPast } from '../../../../src-main/sampling/past-lag/commits/group-past.ts'
import { findWitnessedMs } from '../../../../src-main/sampling/past-lag/commits/witnesses.ts'
import type { PastLog } from '../../../../src-main/sampling/past-lag/end-offsets/past-log.ts'

const log = { topic: 'orders', partition: 0, startOffset: 0, endOffset: 100 } as PastLog

it.each([
  ['consumed it', {}, 20_000],
  ['was reset before it', { isReset: true }, Infinity],
] as const)('dates a record by a witness that %s', (_name, mark, expectedMs) => {
  const steps: CommitStep[] = [10, 20, 30, 40, 50, 60].map((offset, index) => ({
    atMs: index * 5_000,
    offset,
    ...(offset === 40 && mark),
  }))
  const past = { partitions: [{ topic: 'orders', partition: 0, steps }] } as unknown as GroupPast
  expect(findWitnessedMs({ group: 'audit', past }, log, 45)).toBe(expectedMs)
})
