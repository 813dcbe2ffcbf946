import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { parseFrom, parseRange } from '../../../src-main/shared/time/pasted-time.ts'

const newYear = { timeZone: 'Europe/Berlin', nowMs: Date.parse('2026-12-31T23:10Z') }

it.each([
  ['Nov 3, 2026 @ 09:00:00.125', '08:00:00.125'],
  ['@timestamp\tNov 3, 2026 @ 09:00:00.125000001\tPayment failed', '08:00:00.125'],
  ['{"level":"WARN","@timestamp":"2026-11-03T09:00:00.125Z","message":"late"}', '09:00:00.125'],
  ['"@timestamp": "2026-11-03T09:00:00.125Z",', '09:00:00.125'],
  ['November 3, 2026 at 9:00 PM', '20:00'],
  ['<165>1 2026-11-03T09:00:00.000003-07:00 HOST app 8710 - - up at 10:00', '16:00'],
  ['2026-11-03T09:00:00+0200 web-1 systemd[1]: Started', '07:00'],
  ['Tue 2026-11-03 09:00:00 UTC web-1 systemd[1]: Started', '09:00'],
  ['[2026-11-03 09:00:00,125] INFO Rolled a segment (kafka.log.Log)', '08:00:00.125'],
  ['2026-11-03 09:00:00.125  WARN 1 --- [main]', '08:00:00.125'],
  ['[03/Nov/2026:09:00:00 -0400]', '13:00'],
  ['[Tue Nov 03 09:00:00.125456 2026] [core:error]', '08:00:00.125'],
  ['Tue Nov  3 09:00:00 PM UTC 2026', '21:00'],
  ['Tue Nov 3 09:00:00 2026 +0300', '06:00'],
  ['November 03, 2026, 04:15:30 (UTC-05:00)', '09:15:30'],
  ['2026-11-03 09:00:00 (UTC) started', '09:00'],
  ['03.11.2026 09:00 Uhr (UTC)', '09:00'],
  ['2026-11-03 09:00:00 INFO set timezone=UTC', '08:00'],
  ['{"@timestamp":"2026-11-03T09:00:00Z","tz":"+05:00"}', '09:00'],
  ['2026-11-03 09:00:00 +0530 IST', '03:30'],
  ['2026-11-03 09:00:00-10:00', '19:00'],
  ['ERROR 2026-11-03 09:00:00 p.m. payment failed', '20:00'],
  ['{"due":"2026-12-01T00:00:00Z","ts":1793696400.5}', '09:00:00.500'],
  ['{"observedTimeUnixNano":"1793696460000000000","timeUnixNano":"1793696400500000000"}', '09:00:00.500'],
  ['{"id":1793690000,"created":1793696400}', '09:00'],
  ['{"retention_ms":1209600000,"sent_ms":1793696400500}', '09:00:00.500'],
  ['%3|1793696400.125|FAIL|rdkafka#producer-1| [thrd:main]: Connect failed (after 2ms)', '09:00:00.125'],
  ['1793696400.125     45 192.0.2.1 TCP_MISS/503 GET http://shop.example/?due=2026-12-01T00:00:00Z', '09:00:00.125'],
  ['[1793696400] SERVICE ALERT: web-1;HTTP;CRITICAL', '09:00'],
  ['msg=sent startTimeMs=1793696400500', '09:00:00.500'],
  ['level=warn date=2026-11-03 time=09:00:00 tz="-0500" msg="late"', '14:00'],
])('reads %s', (text, utc) => {
  const parsed = parseFrom(text, newYear)
  expect(parsed).toMatchObject({ timestampMs: Date.parse(`2026-11-03T${utc}Z`) })
  expect(parsed).not.toMatchObject({ note: expect.stringContaining('assuming') })
})

it.each([
  ['Dec 31 23:59:58', '2026-12-31T22:59:58Z', 2026],
  ['Jan  1 00:05:00', '2026-12-31T23:05Z', 2027],
  ['Jan  1 08:00:00 web-1', '2027-01-01T07:00Z', 2027],
  ['Jan 3', '2026-01-02T23:00Z', 2026],
  ['Feb 29 12:00:00', '2024-02-29T11:00Z', 2024],
  ['<34>Oct 11 22:14:15 web-1 su: failed', '2026-10-11T20:14:15Z', 2026],
  ['Nov 03 09:00:00.125456 web-1 kernel: up', '2026-11-03T08:00:00.125Z', 2026],
  ['*Nov  3 09:00:00.125 UTC: %LINK-3-UPDOWN', '2026-11-03T09:00:00.125Z', 2026],
  ['E1103 09:00:00.125456    2011 main.go:12] failed', '2026-11-03T08:00:00.125Z', 2026],
])('names the year that it assumes for %s on 1 January', (text, time, year) => {
  expect(parseFrom(text, newYear)).toMatchObject({
    timestampMs: Date.parse(time),
    note: expect.stringContaining(`the year ${year}`),
  })
})

it.each([
  ['Dec 31 23:00:00', 'Jan 5 01:00:00', '2027-01-05T00:00Z'],
  ['2024-11-03', 'Nov 4', '2024-11-04T23:00Z'],
  ['Nov 3 09:00:00', 'Nov 3 08:00:00', '2026-11-03T07:00Z'],
  ['Nov 3, 2026 @ 09:00:00.000', '09:30', '2026-11-03T08:30Z'],
])('ends a range from %s until %s', (from, until, time) => {
  expect(parseRange(from, until, newYear).end).toMatchObject({ timestampMs: Date.parse(time) })
})

it.each([
  '',
  'Feb 30 09:00:00',
  'Nov 3 09:00:0',
  'Tue 2026-11-03 09:00:00 IST web-1 cron: up',
  '2026-11-03 09:00 Tokyo',
  '2026-11-03 09:00 Pacific Time',
  '[03/04/2026 09:00]',
  'now-1M',
  '24. Nov. 2025, 13:00:51 (Mittlere Greenwich-Zeit) it failed',
  '10:15-10:30',
  '2026-11-03 09:00-10:00',
  '2026-11-03 09:00 (Tokyo)',
  '2026-11-03 09:00 CST (UTC+8)',
  '2026-11-03 09:00 UTC +02:00',
  '2026-11-03 09:00 to 10:00 or so',
  'UTC 2026-11-03 09:00:00 up and running',
  '2024 Nov 3 09:00:00 switch up',
  '1793696400 was not delivered',
  '1793696400.125 to 10:00 or so',
  '1793696400.125 + 5 min',
  '1793696400.125 1793696460.125',
])('rejects %j', text => {
  expect(parseFrom(text, newYear)).toHaveProperty('problem')
})

it('says which of several times it used', () => {
  expect(parseFrom('{"paid":"2026-11-03T09:00:00Z","sent":"2026-11-04T09:00:00Z"}', newYear)).toHaveProperty(
    'note',
    'using 2026-11-03T09:00:00Z from the field paid',
  )
})

const evening = { timeZone: 'Europe/Berlin', nowMs: Date.parse('2026-11-03T22:00Z') }

it.each([
  ['10:15-10:30', '09:15', '09:30'],
  ['9:15 – 9:30 PM UTC', '21:15', '21:30'],
  ['2026-11-03 23:15 UTC to 23:30', '23:15', '23:30'],
  ['2026-11-03T10:15Z/PT15M', '10:15', '10:30'],
  ['PT15M/2026-11-03T10:30Z', '10:15', '10:30'],
  ['Nov 3, 2026 @ 10:15:00.000 → Nov 3, 2026 @ 10:30:00.000', '09:15', '09:30'],
  ['{"from":"now-1h","to":"now"}', '21:00', '22:00'],
  ['https://grafana.example/d/a?from=2026-11-03T10:15:00&to=2026-11-03T10:30:00&timezone=Asia%2FTokyo', '01:15', '01:30'],
  ["_g=(time:(from:'2026-11-03T10:15:00.000Z',to:now))", '10:15', '22:00'],
])('sets both ends from %s', (text, start, end) => {
  expect(parseRange(text, undefined, evening)).toMatchObject({
    start: { timestampMs: Date.parse(`2026-11-03T${start}Z`) },
    end: { timestampMs: Date.parse(`2026-11-03T${end}Z`) },
  })
})

it('accepts an explicit end only if it matches the range', () => {
  expect(parseRange('10:15-10:30', '10:30', evening).end).toHaveProperty('timestampMs')
  expect(parseRange('10:15-10:30', '10:45', evening).end).toHaveProperty('problem', expect.stringContaining('remove one'))
})

it('reads a time that Intl has formatted as that instant, or rejects it', () => {
  const zones = [
    'UTC',
    'America/New_York',
    'America/St_Johns',
    'Pacific/Honolulu',
    'Europe/London',
    'Asia/Kolkata',
    'Asia/Shanghai',
  ]
  const sample = fc.record({
    seconds: fc.integer({ min: 1_600_000_000, max: 1_790_000_000 }),
    locale: fc.constantFrom('en-US', 'en-GB', 'en-CA', 'en-IN', 'sv-SE', 'de-DE', 'fr-FR', 'ja-JP', 'zh-CN', 'ko-KR'),
    timeZone: fc.constantFrom(...zones),
    timeZoneName: fc.constantFrom('short', 'long', 'shortOffset', 'longOffset'),
    month: fc.constantFrom('2-digit', 'short', 'long'),
    hour12: fc.boolean(),
    hasBrackets: fc.boolean(),
    line: fc.constantFrom(
      '#',
      '[#] INFO up',
      'ERROR # it failed',
      '{"id":1700000000,"time":"#"}',
      'a=1 ts=# b=2',
      '# to #',
      '# – #',
    ),
  })
  let accepted = 0
  const property = fc.property(sample, ({ seconds, locale, hasBrackets, line, ...style }) => {
    const digits = { year: 'numeric', day: 'numeric', hour: 'numeric', minute: '2-digit', second: '2-digit' } as const
    const formatter = new Intl.DateTimeFormat(locale, { ...digits, ...style })
    const instants: number[] = []
    const text = line.replaceAll('#', () => {
      instants.push((seconds + instants.length * 900) * 1_000)
      const parts = formatter.formatToParts(instants.at(-1))
      return parts.map(({ type, value }) => (type === 'timeZoneName' && hasBrackets ? `(${value})` : value)).join('')
    })
    const { start, end } = parseRange(text, undefined, newYear)
    if (start !== undefined && 'problem' in start) return
    accepted++
    expect(
      [start, end].flatMap(time => (time && 'timestampMs' in time ? time.timestampMs : [])),
      text,
    ).toEqual(instants)
  })
  fc.assert(property, { seed: 127, numRuns: 1_500 })
  expect(accepted).toBeGreaterThan(50)
})

it.each([
  ['-15M', '2026-11-03T21:45Z', 'reading M as minutes'],
  ['14:00-05:00', '2026-11-03T19:00Z', 'reading -05:00 as a UTC offset'],
])('keeps the meaning that %s has in scripts, and says which that is', (text, time, note) => {
  expect(parseFrom(text, evening)).toEqual({ timestampMs: Date.parse(time), note })
})
