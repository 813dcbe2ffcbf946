import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { parseTime } from '../../../src-main/shared/time/parse-time.ts'
import { formatTime } from '../../../src-renderer/widgets/display/time.ts'

const nowMs = Date.UTC(2026, 10, 20, 13, 3, 0)
const berlin = (text: string) => {
  const parsed = parseTime(text, { timeZone: 'Europe/Berlin', nowMs })
  return 'timestampMs' in parsed ? new Date(parsed.timestampMs).toISOString() : parsed.problem
}

describe('parsing times', () => {
  it.each([
    ['2026-11-20 14:03', '2026-11-20T13:03:00.000Z'],
    ['2026-11-20T14:03:00.012', '2026-11-20T13:03:00.012Z'],
    ['2026-11-20', '2026-11-19T23:00:00.000Z'],
    ['2026-07-01 12:00', '2026-07-01T10:00:00.000Z'],
    ['2026-10-25 01:30', '2026-10-24T23:30:00.000Z'],
    ['2026-10-25 03:30', '2026-10-25T02:30:00.000Z'],
    ['2026-03-29 03:30', '2026-03-29T01:30:00.000Z'],
    ['14:03:07', '2026-11-20T13:03:07.000Z'],
    ['2026-11-20T14:03:00Z', '2026-11-20T14:03:00.000Z'],
    ['2026-11-20 14:03:00+0530', '2026-11-20T08:33:00.000Z'],
    ['1763643780', '2025-11-20T13:03:00.000Z'],
    ['1763643780000', '2025-11-20T13:03:00.000Z'],
    ['-15m', '2026-11-20T12:48:00.000Z'],
    ['- 1.5h', '2026-11-20T11:33:00.000Z'],
    ['now', '2026-11-20T13:03:00.000Z'],
    ['2024-08-13 11:42:07,123', '2024-08-13T09:42:07.123Z'],
    ['2024-08-13 11:42:07.123456789+00', '2024-08-13T11:42:07.123Z'],
    ['2024/08/13 11:42', '2024-08-13T09:42:00.000Z'],
    ['13.08.2024 11:42', '2024-08-13T09:42:00.000Z'],
    ['3.4.2024, 11:42:07', '2024-04-03T09:42:07.000Z'],
    ['13.08.24 11:42 Uhr', '2024-08-13T09:42:00.000Z'],
    ['8/13/2024 11:42 AM', '2024-08-13T09:42:00.000Z'],
    ['8/13/2024, 12:07:09\u202fPM', '2024-08-13T10:07:09.000Z'],
    ['8/13/24 12:05 am', '2024-08-12T22:05:00.000Z'],
    ['13/08/2024', '2024-08-12T22:00:00.000Z'],
    ['04/04/2024', '2024-04-03T22:00:00.000Z'],
    ['13 Aug 2024 11:42', '2024-08-13T09:42:00.000Z'],
    ['August 13, 2024 11:42 AM', '2024-08-13T09:42:00.000Z'],
    ['13-Sept-2024', '2024-09-12T22:00:00.000Z'],
    ['Tue, 13 Aug 2024 11:42:07 GMT', '2024-08-13T11:42:07.000Z'],
    ['Tue Aug 13 2024 11:42:07 GMT+0200 (Central European Summer Time)', '2024-08-13T09:42:07.000Z'],
    ['Tue Aug 13 11:42:07 CEST 2024', '2024-08-13T09:42:07.000Z'],
    ['2024-08-13T11:42:07+02:00[Europe/Berlin]', '2024-08-13T09:42:07.000Z'],
    ['2024-08-13 11:42 America/New_York', '2024-08-13T15:42:00.000Z'],
    ['13/Aug/2024:11:42:07 -0400', '2024-08-13T15:42:07.000Z'],
    ['20240813T114207Z', '2024-08-13T11:42:07.000Z'],
    ['20240813114207', '2024-08-13T09:42:07.000Z'],
    ['1763643780.012', '2025-11-20T13:03:00.012Z'],
    ['1763643780012345', '2025-11-20T13:03:00.012Z'],
    ['CreateTime:1763643780000', '2025-11-20T13:03:00.000Z'],
  ])('%s in Berlin is %s', (text, expected) => {
    expect(berlin(text)).toBe(expected)
  })

  it('a time that is skipped when clocks go forward moves past the gap; one that occurs twice means the first', () => {
    expect(berlin('2026-03-29 02:30')).toBe('2026-03-29T01:30:00.000Z')
    expect(berlin('2026-10-25 02:30')).toBe('2026-10-25T00:30:00.000Z')
  })

  it.each([
    '',
    '1969-12-31',
    'tomorrow',
    '2026-13-01',
    '2026-02-30',
    '2026-02-30T12:00:00Z',
    '25:00',
    '12:61',
    '-5 parsecs',
    '99999999999999999999',
    '<script>',
    '13/13/2024',
    '13:00 PM',
    '2024-08-13 11:42 IST',
    '2024-08-13 11:42 Nowhere/Land',
  ])('%s is rejected with a reason', text => {
    expect(parseTime(text, { timeZone: 'UTC', nowMs })).toHaveProperty('problem')
  })

  it.each([
    [2024, 366],
    [2026, 365],
    [2100, 365],
  ])('the year %i has %i valid days', (year, dayCount) => {
    const countTo = (length: number) => Array.from({ length }, (_, index) => String(index + 1).padStart(2, '0'))
    const timestamps = countTo(12).flatMap(month => countTo(31).map(day => `${year}-${month}-${day}T12:00:00Z`))
    const accepted = timestamps.filter(text => 'timestampMs' in parseTime(text, { timeZone: 'UTC', nowMs }))
    expect(accepted).toHaveLength(dayCount)
  })

  it('a date with ambiguous day and month is rejected with both meanings, unless the order is known', () => {
    const read = (text: string, dateOrder?: 'day-first' | 'month-first') => {
      const parsed = parseTime(text, { timeZone: 'UTC', nowMs: null, dateOrder: dateOrder ?? null })
      return 'problem' in parsed ? parsed.problem : new Date(parsed.timestampMs).toISOString().slice(0, 10)
    }
    expect(read('03/04/2024 11:42')).toBe('03/04/2024 could mean 3 April 2024 or 4 March 2024: write 2024-04-03 or 2024-03-04')
    expect(read('13/08/24')).toBe('13/08/24 could mean 13 August 2024 or 24 August 2013: write 2024-08-13 or 2013-08-24')
    expect(read('03/04/2024', 'day-first')).toBe('2024-04-03')
    expect(read('03-04-2024', 'month-first')).toBe('2024-03-04')
    expect(read('8/13/2024', 'day-first')).toMatch(/not a valid time/)
    expect(read('2024-08-13', 'month-first')).toBe('2024-08-13')
  })

  it('times in files need a date', () => {
    for (const text of ['14:03', '-15m', 'now', '03:00.1'])
      expect(parseTime(text, { timeZone: 'UTC', nowMs: null }), text).toEqual({
        problem: 'not a valid time: use a format such as 2026-11-20 14:03:00, 20.11.2026 14:03',
      })
  })

  it('parses every time that the UI shows, in every time zone', () => {
    const zones = fc.constantFrom('UTC', 'Europe/Berlin', 'Asia/Kolkata', 'America/St_Johns', 'Pacific/Apia')
    fc.assert(
      fc.property(fc.integer({ min: 0, max: 4_000_000_000_000 }), zones, (ms, zone) => {
        const parsed = parseTime(formatTime(ms, zone), { timeZone: zone, nowMs })
        const back = 'timestampMs' in parsed ? parsed.timestampMs : Number.NaN
        // In the hour that occurs twice, the same text means two moments.
        expect(formatTime(back, zone)).toBe(formatTime(ms, zone))
      }),
    )
  })
})
