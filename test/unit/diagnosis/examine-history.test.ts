import { expect, it } from 'vitest'
import { examineHistory } from '../../../src-main/diagnosis/groups/examine-history.ts'
import { toOffsetSample } from '../../../src-main/diagnosis/groups/group-context.ts'
import { GroupProgress } from '../../../src-main/sampling/progress/progress.ts'
import { reading } from './group-samples.ts'

it('takes the produce rate from the past while the samples span only one batch', () => {
  const readAt = (second: number) =>
    reading(second, [[4 * second, 10 * second, 'a']], { committedPerSecond: 4, lagGrowthPerSecond: 13 })
  const [estimate, progress] = [new GroupProgress(), new GroupProgress()]
  for (let second = 0; second <= 60; second++) estimate.add(toOffsetSample(readAt(second)))
  for (const second of [59, 60]) progress.add(toOffsetSample(readAt(second)))
  progress.beginWith(estimate)
  expect(examineHistory({ detail: readAt(60), progress }, []).diagnosis.writtenPerSecond).toBe(10)
})

it('raises no finding for a stall that only the past shows', () => {
  const readAt = (second: number) => reading(second, [[40, 100 + second, 'a']])
  const [estimate, progress] = [new GroupProgress(), new GroupProgress()]
  for (let second = 0; second <= 200; second++) estimate.add(toOffsetSample(readAt(second)))
  for (const second of [199, 200]) progress.add(toOffsetSample(readAt(second)))
  progress.beginWith(estimate)
  expect(examineHistory({ detail: readAt(200), progress }, [])).toMatchObject({
    drafts: [],
    diagnosis: { findings: [], unconfirmed: { id: 'member-stuck' } },
  })
  // Only the rebalances since sampling began are known.
  const rebalances = [{ atMs: readAt(200).asOfMs, reason: '', joined: [], left: [], membersAfter: 1 }]
  const { verdict } = examineHistory({ detail: readAt(200), progress, rebalances }, []).diagnosis
  expect(verdict.rest).toContain('outlasted at least 1 rebalance.')
})
