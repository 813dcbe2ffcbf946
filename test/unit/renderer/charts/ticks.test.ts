import { describe, expect, it } from 'vitest'
import { tickText, ticksThatFit, timeTicks, valueTicks } from '../../../../src-renderer/charts/ticks.ts'

const utc = (text: string) => Date.parse(`${text}Z`)

describe('timeTicks', () => {
  it('are round times in the time zone', () => {
    const range = { fromMs: utc('2026-11-20T13:41:07'), toMs: utc('2026-11-20T14:11:07') }
    const texts = timeTicks(range, 'Asia/Kolkata', 6).map(atMs => tickText(atMs, range, 'Asia/Kolkata'))
    expect(texts).toEqual(['19:15', '19:20', '19:25', '19:30', '19:35', '19:40'])
  })

  it('have seconds between minutes, so that no label repeats', () => {
    const range = { fromMs: utc('2026-11-20T13:41:00'), toMs: utc('2026-11-20T13:46:30') }
    const texts = timeTicks(range, 'UTC', 11).map(atMs => tickText(atMs, range, 'UTC'))
    expect(texts.slice(0, 3)).toEqual(['13:41', '13:41:30', '13:42'])
  })

  it('stay round when the clocks change, and have the date at midnight', () => {
    const range = { fromMs: utc('2026-10-24T10:30:00'), toMs: utc('2026-10-26T10:00:00') }
    const texts = timeTicks(range, 'Europe/Berlin', 6).map(atMs => tickText(atMs, range, 'Europe/Berlin'))
    expect(texts).toEqual(['10-25', '12:00', '10-26'])
  })

  it('never exceed the requested count', () => {
    for (const spanMs of [900, 60_000, 900_000, 86_400_000, 14 * 86_400_000, 900 * 86_400_000])
      expect(timeTicks({ fromMs: 1_000_000, toMs: 1_000_000 + spanMs }, 'UTC', 8).length).toBeLessThanOrEqual(9)
    expect(timeTicks({ fromMs: 5, toMs: 5 }, 'UTC', 8)).toEqual([])
  })
})

describe('ticksThatFit', () => {
  it('leaves out ticks whose labels would be cut off at an edge', () => {
    const around = { xOf: (tick: number) => tick, widthPx: 100 }
    expect(ticksThatFit([0, 10, 14, 50, 86, 90, 100], () => '1234', around)).toEqual([14, 50, 86])
  })
})

describe('valueTicks', () => {
  it('are round numbers, from 0 to the greatest value or above', () => {
    expect(valueTicks(3_411)).toEqual([0, 1_000, 2_000, 3_000, 4_000])
    expect(valueTicks(0.3)).toEqual([0, 1])
    expect(valueTicks(0)).toEqual([0, 1, 2, 3, 4])
  })

  it('are whole numbers, and the same for the top of their own axis', () => {
    for (let greatest = 1; greatest <= 300; greatest += 1) {
      const ticks = valueTicks(greatest)
      expect(ticks.filter(it => !Number.isInteger(it))).toEqual([])
      expect(valueTicks(ticks.at(-1) ?? 0)).toEqual(ticks)
    }
  })

  it('are round durations for times', () => {
    expect(valueTicks(252_000, 'milliseconds')).toEqual([0, 60_000, 120_000, 180_000, 240_000, 300_000])
    expect(valueTicks(0, 'milliseconds').at(-1)).toBe(1_000)
  })
})
