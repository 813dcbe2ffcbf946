import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { type ParsedTime, parseTime } from '../../../src-main/shared/time/parse-time.ts'
import { classifyTypedTime, parseFrom, parseRange } from '../../../src-main/shared/time/pasted-time.ts'
import { minuteMs } from '../../../src-main/shared/time/time-units.ts'
import { parseTarget } from '../../../src-renderer/features/groups/reset/reset-target.ts'
import { parseTimestamp } from '../../../src-renderer/features/produce/produce-form.ts'
import { formatTime, formatTypedTime } from '../../../src-renderer/widgets/display/time.ts'

/** Wednesday, 15:00 in Berlin. */
const clock = { timeZone: 'Europe/Berlin', nowMs: Date.parse('2026-11-18T14:00Z') }

/** Returns the day of November and the time in Berlin, or the problem. */
function describeTime(time: ParsedTime | null | undefined): string | undefined {
  if (time === undefined || time === null) return undefined
  return 'problem' in time
    ? time.problem
    : formatTime(time.timestampMs, clock.timeZone).replace(/^2026-11-|:00\.000$|\.000$/g, '')
}

it.each([
  ['Monday 19:00', '16 19:00'],
  ['Sat 7pm', '14 19:00'],
  ['7.30pm on Monday', '16 19:30'],
  ['Wednesday 15:00', '18 15:00'],
  ['Wednesday 15:01', '11 15:01'],
  ['last Wednesday at 9am', '11 09:00'],
  ['monday', '16 00:00'],
  ['Tue Nov 17 9am', '17 09:00'],
  ['yesterday 2pm', '17 14:00'],
  ['2pm UTC yesterday', '17 15:00'],
  ['19:00 (Monday)', '16 19:00'],
  ['around noon', '18 12:00'],
  ['midnight', '18 00:00'],
  ['15:00', '18 15:00'],
  ['15:01', '17 15:01'],
  ['01:00 NZDT', '18 13:00'],
  ['3h', '18 12:00'],
  ['PT5M', '18 14:55'],
  ['last 20 minutes', '18 14:40'],
  ['past hour', '18 14:00'],
  ['17.11. 08:30', '17 08:30'],
  ['17/Nov/26 8:30 AM', '17 08:30'],
  ['2026年11月17日 08:30', '17 08:30'],
  ['2026-11-17 16:30:00 JST', '17 08:30'],
  ['2026-11-17 08:30:00 GET /carts/9', '17 08:30'],
  ['2026-11-17 08:30:00 POST /carts', '17 08:30'],
  ['2026-11-17 08:30:00 AUDIT user signed in', '17 08:30'],
  ['Nov 17 08:30:00 msk cron[7]: started', '17 08:30'],
  ['2026/11/17 08:30:00 cart saved', '17 08:30'],
  ['08:30:05.250 [pool-1] WARN Carts - slow', '18 08:30:05.250'],
  ['[16:30:05 INF] Cart saved', '17 16:30:05'],
  ['26/11/17 08:30:05 INFO Carts: saved', '17 08:30:05'],
  ['261117 083005 12 INFO Carts: saved', '17 08:30:05'],
  ['20261117-8:30:5:250|Carts|saved', '17 08:30:05.250'],
  ['11-17 08:30:05.250  812  830 D Carts: saved', '17 08:30:05.250'],
  ['77 node-3 disk failed 1794900600 1 replace it', '17 08:30'],
])('reads %s', (text, expected) => {
  expect(describeTime(parseFrom(text, clock))).toBe(expected)
})

it.each([
  ['yesterday 09:00-10:00', undefined, '17 09:00', '17 10:00'],
  ['Monday 22:00-05:00', undefined, '16 22:00', '17 05:00'],
  ['23:00-01:00', undefined, '17 23:00', '18 01:00'],
  ['10-11am', undefined, '18 10:00', '18 11:00'],
  ['2pm-3pm yesterday', undefined, '17 14:00', '17 15:00'],
  ['14:00-16:00', undefined, '18 14:00', '18 16:00'],
  ['monday', 'tuesday', '16 00:00', '18 00:00'],
  ['Wed 9am', 'Wed 6pm', '18 09:00', '18 18:00'],
  ['3h', '2h', '18 12:00', '18 13:00'],
  ['-1h', '23:00', '18 14:00', '18 23:00'],
  ['-2d', '23:00', '16 15:00', '17 23:00'],
  [undefined, '23:00', undefined, '17 23:00'],
])('reads the range from %s until %s', (from, until, ...expected) => {
  const { start, end } = parseRange(from, until, clock)
  expect([describeTime(start), describeTime(end)]).toEqual(expected)
})

it.each([
  ['Mon 2026-11-17 08:30', 'is a Tuesday, not a Monday'],
  ['Mon Nov 17 08:30', 'is a Tuesday, not a Monday'],
  ['[Mon Nov 17 08:30:00 2026] [error] down', 'is a Tuesday, not a Monday'],
  ['2026-11-17 08:30 (Monday)', 'is a Tuesday, not a Monday'],
  ['Tue Nov 17 08:30:00 CST 2026', 'several time zones'],
  ['2026-11-17 08:30:00 BST cart saved', 'several time zones'],
  ['2026-11-17 08:30:00 EAT cart saved', 'unknown time zone'],
  ['this morning', 'not an exact time'],
  ['yesterday midnight', 'not an exact time'],
  ['last week', 'not an exact time'],
  ['05/06 08:30', 'May 6 or Jun 5'],
  ['yesterday 2pm-3', 'the end of a range or a UTC offset'],
  ['10:00-2h', 'from the start or back from now'],
  ['08:30 (3 days ago)', '3 days ago'],
  ['08:30:05 three days ago', 'three days ago'],
  ['the day before yesterday 08:30', 'before'],
  ['yesterday 08:30 in Lisbon', 'in Lisbon'],
  ['2026-11-17 08:30 for 2 hours', 'for 2 hours'],
  ['2026-11-17 08:30:00 minus 2h', 'minus 2h'],
  ['next Monday 08:30', 'not a valid time'],
  ['order 1234567890 of the shop was not delivered', 'not a valid time'],
])('rejects %s, and names the cause', (text, cause) => {
  expect(parseRange(text, undefined, clock).start).toHaveProperty('problem', expect.stringContaining(cause))
})

it.each(['2026-10-25 02:30', 'Oct 25 2:30am', '2026-10-25 02:30 Europe/Berlin'])('offers both occurrences of %s', text => {
  const advice = describeTime(parseFrom(text, clock))?.split(': write ')[1]?.split(' or ')
  expect(advice?.map(it => parseFrom(it, clock))).toEqual(
    ['00:30', '01:30'].map(utc => ({ timestampMs: Date.parse(`2026-10-25T${utc}Z`), note: null })),
  )
})

it.each(['2h', 'friday', 'last friday', 'noon', '9am', 'last 15 minutes'])('leaves %s as text in a query and in a file', text => {
  expect(parseTime(text, clock)).toHaveProperty('problem')
  expect(parseTime(text, { ...clock, nowMs: null })).toHaveProperty('problem')
})

it.each([
  ['2pm yesterday', 'day'],
  ['Friday 19:00', 'day'],
  ['2h', 'day'],
  ['9am', 'time-of-day'],
  ['Nov 17 9am', 'fixed'],
  ['2026-11-17 9am', 'fixed'],
])('tells a saved view how %s moves with the clock', (text, expected) => {
  expect(classifyTypedTime(text, clock.nowMs)).toBe(expected)
})

it('resets offsets to the past, but produces a record later today', () => {
  expect(parseTarget('time', '6pm', { ...clock, group: 'billing' })).toHaveProperty(
    'target.timestampMs',
    Date.parse('2026-11-17T17:00Z'),
  )
  expect(describeTime(parseTimestamp('6pm', clock.timeZone, clock.nowMs))).toBe('18 18:00')
})

it('reads a formatted instant back as that instant, or rejects it', () => {
  const clockChanges = ['2026-10-25T01:00Z', '2026-11-01T06:00Z', '2026-03-29T01:00Z', '2027-01-01T00:00Z'].map(Date.parse)
  const sample = fc.record({
    baseMs: fc.constantFrom(...clockChanges),
    shiftMinutes: fc.oneof(fc.integer({ min: -90, max: 90 }), fc.integer({ min: -9_000, max: 9_000 })),
    ageMinutes: fc.integer({ min: 0, max: 22 * 60 }),
    timeZone: fc.constantFrom('Europe/Berlin', 'America/New_York', 'Asia/Kolkata', 'Pacific/Auckland'),
    weekday: fc.constantFrom(undefined, 'short', 'long'),
    date: fc.constantFrom(
      {},
      { month: 'short', day: 'numeric' } as const,
      { year: 'numeric', month: 'long', day: 'numeric' } as const,
    ),
    timeZoneName: fc.constantFrom(undefined, 'short', 'longOffset'),
    locale: fc.constantFrom('en-US', 'en-GB', 'en-NZ'),
  })
  let accepted = 0
  const property = fc.property(sample, ({ baseMs, shiftMinutes, ageMinutes, locale, date, ...style }) => {
    const timestampMs = baseMs + shiftMinutes * minuteMs
    const options = { timeZone: style.timeZone, nowMs: timestampMs + ageMinutes * minuteMs }
    expect(parseFrom(formatTypedTime(timestampMs, style.timeZone), options)).toEqual({ timestampMs, note: null })
    const text = new Intl.DateTimeFormat(locale, { hour: 'numeric', minute: '2-digit', ...date, ...style }).format(timestampMs)
    const parsed = parseFrom(text, options)
    if ('problem' in parsed) return
    accepted++
    expect(parsed.timestampMs, text).toBe(timestampMs)
  })
  fc.assert(property, { seed: 152, numRuns: 500 })
  expect(accepted).toBeGreaterThan(75)
})
