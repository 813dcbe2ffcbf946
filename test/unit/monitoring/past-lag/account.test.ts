import { expect, it } from 'vitest'
import { noteMissingCommits, overlaySampled } from '../../../../src-main/monitoring/past-lag/account.ts'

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
