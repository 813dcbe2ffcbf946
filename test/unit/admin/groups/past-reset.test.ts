import { expect, it } from 'vitest'
import { planPastReset } from '../../../../src-main/admin/groups/past-reset.ts'
import type { PastOffsets } from '../../../../src-main/sampling/past-lag/commits/commit-log.ts'

const offsets = [0, 1, 2, 3, 4]
const endOffset = 4
const unchangedWarning = { warning: expect.stringMatching(/^1 partition will not.* Why\.$/), remainingBytes: 9 }

/** Returns the group's offset after a reset to the past. `endThen` is the offset of the first record that was produced after that time. */
function reset(committed: number | null, startOffset: number, endThen: number, then?: PastOffsets['offsets'][number]['offset']) {
  const firstRemaining = Math.max(startOffset, endThen)
  const atTime = firstRemaining < endOffset ? firstRemaining : -1
  const partition = { topic: 'orders', partition: 0, committed, startOffset, endOffset, atTime }
  const ofOtherPartition = { topic: 'orders', partition: 1, offset: 1 }
  const pastOffsets = then === undefined ? [ofOtherPartition] : [{ ...partition, offset: then }, ofOtherPartition]
  const { rows, ...caveats } = planPastReset([partition], { offsets: pastOffsets, reasons: ['Why.'], remainingBytes: 9 })
  return { offset: rows[0]?.to ?? committed, ...caveats }
}

const states = [null, 0, 3, 9].flatMap(committed =>
  offsets.flatMap(startOffset => offsets.map(endThen => [committed, startOffset, endThen] as const)),
)

it('a reset to the past consumes again every remaining record that the group had not consumed by then', () => {
  for (const [committed, startOffset, endThen] of states)
    for (const then of offsets.filter(it => it <= endThen))
      expect(reset(committed, startOffset, endThen, then)).toEqual({
        offset: offsets.find(it => it >= then && it >= startOffset),
      })
})

it('a reset to the past changes nothing if the offset of that time is unknown, or belongs to an earlier topic of the same name', () => {
  for (const [committed, startOffset, endThen] of states) {
    const isCreatedSince = endThen === 0 && startOffset < endOffset
    const ofEarlierTopic = [endOffset + 1, ...offsets.filter(it => isCreatedSince && it > startOffset)]
    for (const then of [undefined, 'none', 'unknown', ...ofEarlierTopic] as const)
      expect(reset(committed, startOffset, endThen, then)).toEqual({ offset: committed, ...unchangedWarning })
  }
})
