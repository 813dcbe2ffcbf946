import { expect, it } from 'vitest'
import { noteMissingCommits, overlaySampled } from '../../../../src-main/sampling/past-lag/account.ts'

const range = { fromMs: 0, toMs: 300_000 }
const gaps = [{ fromMs: 0, toMs: 100_000 }]
const nothing = { events: [], stalls: [], possibleStalls: [], activity: [], skips: [], omissions: [] }
const stall = { group: 'g', topic: 't', partition: 0, offset: 7, fromMs: 10_000, untilMs: 150_000 }

it('confirms a rebuilt stall by its sampled part, and drops a possible one that samples have not seen', () => {
  const possibleStalls = [stall, { ...stall, offset: 8 }, { ...stall, offset: 9, fromMs: 120_000 }].map(it => ({
    ...it,
    isProbable: true as const,
  }))
  const account = overlaySampled(
    { ...nothing, possibleStalls },
    { range, gaps, stalls: [{ ...stall, fromMs: 101_000 }], jumps: [] },
  )
  expect(account.stalls).toEqual([stall])
  expect(account.possibleStalls).toMatchObject([{ offset: 8 }])
})

it('keeps omissions about lag only in the gaps, and those about commits everywhere', () => {
  const omissions = (['deleted', 'compacted'] as const).map(reason => ({ ...range, reason, message: '' }))
  expect(overlaySampled({ ...nothing, omissions }, { range, gaps, stalls: [], jumps: [] }).omissions).toMatchObject([
    { reason: 'deleted', toMs: 100_000 },
    { reason: 'compacted', toMs: 100_000 },
    { reason: 'compacted', fromMs: 100_001, toMs: range.toMs },
  ])
})

it('says that a group without commits cannot be judged', () => {
  expect(noteMissingCommits({ ...range, ...nothing }).omissions).toMatchObject([{ reason: 'uncommitted' }])
  expect(noteMissingCommits({ ...range, ...nothing, activity: [{ ...range, kind: 'silent' as const }] }).omissions).toEqual([])
})

it('counts the records that were seen to be deleted, and keeps the bound of the commit that skipped them', () => {
  const skip = { atMs: 200_000, topic: 't', partition: 0, fromOffset: 135, recordsMax: 390 }
  const times = { sinceMs: 150_000, fromMs: 150_000, toMs: 151_000 }
  const jump = { cause: 'deletion', topic: 't', partition: 0, from: 135, to: 393, ...times } as const
  expect(overlaySampled({ ...nothing, skips: [skip] }, { range, gaps, stalls: [], jumps: [jump] }).skips).toEqual([
    { ...skip, deletedRecords: 258 },
  ])
})
