import { describe, expect, it } from 'vitest'
import { knownRecords, toEstimate, toLag } from '../../../../src-main/contract/lag.ts'
import type { LagHistory, LagSample } from '../../../../src-main/contract/views/groups.ts'
import type { PastOmission } from '../../../../src-main/contract/views/past-lag.ts'
import { findMissingPeriods, overlayStretches } from '../../../../src-main/sampling/past-lag/stretches.ts'
import { decodeStretches, type RebuiltStretch } from '../../../../src-main/sampling/lag-history/rebuilt-stretches.ts'
import { MemorySegment } from '../../../../src-main/sampling/lag-history/segment.ts'
import type { StoredSample } from '../../../../src-main/sampling/lag-history/series-codec.ts'
import { fillGaps } from '../../../../src-main/shared/past-lag.ts'
import { dayMs, hourMs } from '../../../../src-main/shared/time/time-units.ts'
import { createHistoryFolder } from '../../../helpers/data/lag-history.ts'

const stepMs = 10_000

/** Each character is a step: a digit is a lag, `?` an unknown one, `-` no sample, and a space a gap. */
const parse = (line: string): LagSample[] =>
  line.split('').flatMap((character, index) => {
    if (' -'.includes(character)) return []
    const totalLag = character === '?' ? null : Number(character)
    const gap = line[index - 1] === ' ' && { gapSinceMs: 0 }
    const rates = { committedPerSecond: null, appendedPerSecond: null }
    return { atMs: index * stepMs, lag: toLag(totalLag), lagMs: null, ...rates, lags: [totalLag], ...gap }
  })

const format = (samples: readonly StoredSample[]): string =>
  samples
    .map(it => `${it.gapSinceMs === undefined ? '' : ' '}${knownRecords(it.lag) ?? '?'}`)
    .join('')
    .trim()

function toStretch(line: string, reason?: PastOmission['reason']): RebuiltStretch {
  const omitted = { fromMs: line.indexOf('?') * stepMs, toMs: line.lastIndexOf('?') * stepMs }
  return {
    fromMs: 0,
    toMs: (line.length - 1) * stepMs,
    rebuiltAtMs: hourMs,
    stepMs: line.includes('-') ? 2 * stepMs : stepMs,
    samples: parse(line),
    events: [{ atMs: 5, kind: 'left', summary: 'a member left' }],
    omissions: reason === undefined ? [] : [{ ...omitted, reason, message: reason }],
    activity: [],
    omittedPartitions: 0,
  }
}

const whole = { fromMs: 0, toMs: 4 * stepMs }
const wanted = { gaps: [whole], stepMs }

describe('fillGaps', () => {
  const toHistory = (samples: LagSample[], topic = 'a'): LagHistory => ({
    group: 'g',
    partitions: [{ topic, partition: 0 }],
    samples,
    restartsAtMs: [],
  })
  const toRebuilt = (line: string, topic?: string) =>
    toHistory(
      parse(line).map(it => ({ ...it, isRebuilt: true })),
      topic,
    )

  it.for([
    ['1-1  1', '222222', '11221'],
    ['1???1', '-2-2', '1221'],
    ['1    1', '--22', '1 22 1'],
    ['1??', '', '1??'],
  ] as const)('combines "%s" and "%s"', ([sampled, rebuilt, expected]) => {
    expect(format(fillGaps(toHistory(parse(sampled)), toRebuilt(rebuilt)).samples)).toBe(expected)
  })

  it('keeps each lag with its partition', () => {
    const { partitions, samples } = fillGaps(toHistory(parse('-1'), 'b'), toRebuilt('2'))
    expect([partitions.map(it => it.topic), ...samples.map(it => it.lags)]).toEqual([
      ['b', 'a'],
      [null, 2],
      [1, null],
    ])
  })
})

it.for([
  ['zooming in refines it', toStretch('1-9-1'), toStretch('22822'), '22822', []],
  ['zooming out does not coarsen it', toStretch('22822'), toStretch('1-9-1'), '22822', []],
  ['compaction does not erase it', toStretch('1-9-1'), toStretch('???22', 'compacted'), '1922', ['estimated']],
  ['a contradiction does', toStretch('1-9-1'), toStretch('2???2', 'timestamps'), '2???2', ['timestamps']],
  ['a part does not clear a contradiction', toStretch('?????', 'timestamps'), toStretch('222'), '2????', ['timestamps']],
  ['the whole does', toStretch('?????', 'timestamps'), toStretch('22222'), '22222', []],
  ['a permission completes it', toStretch('???11', 'denied'), toStretch('222'), '22211', []],
] as const)('when a period is rebuilt again, %s', ([, older, newer, line, reasons]) => {
  const { samples, omissions, events } = overlayStretches([older, newer], wanted)
  expect([format(samples), omissions.map(it => it.reason), events]).toEqual([line, reasons, older.events])
})

it('joins the parts of a stall, and drops it where the lag is omitted', () => {
  const stall = { group: 'g', topic: 'a', partition: 0, offset: 7, fromMs: 0, untilMs: whole.toMs }
  const parts = [{ untilMs: stepMs }, { fromMs: stepMs + 1_000 }].map(it => ({
    ...toStretch('12345'),
    stalls: [{ ...stall, ...it }],
  }))
  expect(overlayStretches(parts, wanted).stalls).toEqual([stall])
  expect(overlayStretches([{ ...toStretch('?????', 'uncommitted'), stalls: [stall] }], wanted).stalls).toEqual([stall])
  expect(overlayStretches([...parts, toStretch('?????', 'timestamps')], wanted).stalls).toEqual([])
})

it('shows nothing in a period that was sampled', () => {
  const gaps = [
    { fromMs: 0, toMs: stepMs },
    { ...whole, fromMs: 3 * stepMs },
  ]
  expect(format(overlayStretches([toStretch('12345')], { gaps, stepMs }).samples)).toBe('12 45')
})

it('rebuilds only what another attempt can improve', () => {
  const findMissing = (stretch: RebuiltStretch, nowMs = dayMs) => findMissingPeriods([stretch], wanted, nowMs)
  expect(findMissing(toStretch('??111', 'compacted'))).toEqual([])
  expect(findMissing(toStretch('??111', 'budget'))).toEqual([{ fromMs: 0, toMs: stepMs }])
  expect(findMissing(toStretch('1-1-1'))).toEqual([whole])
  const fresh = { ...toStretch('11111'), rebuiltAtMs: whole.toMs }
  expect([findMissing(fresh, whole.toMs + 1_000), findMissing(fresh)]).toEqual([[], [whole]])
})

it('stores stretches apart from the samples, until their day expires', async () => {
  const { open, problems } = createHistoryFolder()
  const sample = { atMs: 0, lag: toLag(7), lagMs: null, lagMsAtLeast: 900, committedPerSecond: 1, appendedPerSecond: 2 }
  const estimates = [toLag(5), { kind: 'at-least', records: 5 } as const].map((lag, index) => ({
    ...sample,
    atMs: index + 1,
    lag: toEstimate(lag),
  }))
  const stretches = [{ ...toStretch('7??', 'compacted'), samples: [sample, ...estimates] }, toStretch('--')]
  await (await open(hourMs)).addRebuilt('a/b', stretches)
  const store = await open(hourMs)
  expect(await store.readRebuilt('a/b', whole)).toEqual(stretches)
  expect([await store.readRebuilt('a', whole), (await store.read('a/b', whole)).samples]).toEqual([[], []])
  for (let day = 1; day <= 16; day++) store.poll(day * dayMs, { other: [1] })
  await store.settled()
  expect([await store.readRebuilt('a/b', whole), problems]).toEqual([[], []])
})

it('takes what 0.5.0 has stored for estimates, and rebuilds it for its commits', async () => {
  const { samples, activity: _, ...fields } = toStretch('11111')
  const stall = { group: 'g', topic: 'a', partition: 0, offset: 1, fromMs: 0, untilMs: 30_000 }
  const note = { ...whole, reason: 'estimated', message: 'The backlog in a is based on producer timestamps.' }
  const segment = new MemorySegment()
  for (const sample of samples) segment.addSample(JSON.stringify({ ...fields, stalls: [stall], omissions: [note] }), sample)
  const stretches = await decodeStretches(segment)
  expect(stretches).toMatchObject([
    { stalls: [{ isProbable: true }], omissions: [], samples: samples.map(it => ({ lag: toEstimate(it.lag) })) },
  ])
  expect(findMissingPeriods(stretches, wanted, dayMs)).toEqual([whole])
  // The new stretch has seen the commits in place, and the old one still has a jump.
  const jump = { fromMs: 5, toMs: 5, kind: 'jumped' } as const
  const older = { ...(stretches[0] as RebuiltStretch), activity: [{ ...whole, kind: 'silent' } as const, jump] }
  const newer = {
    ...toStretch('11111'),
    possibleStalls: [{ ...stall, isProbable: true } as const],
    activity: [{ fromMs: 20_000, toMs: whole.toMs, kind: 'in-place' } as const],
  }
  expect(overlayStretches([older, newer], wanted)).toMatchObject({
    stalls: [],
    possibleStalls: [stall],
    activity: [{ kind: 'silent', toMs: 19_999 }, jump, { kind: 'in-place' }],
  })
})
