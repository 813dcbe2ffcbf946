import { expect, it } from 'vitest'
import { parseFrom, parseUntil } from '../../../src-main/shared/time/pasted-time.ts'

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
  expect(parseUntil(until, newYear, from)).toMatchObject({ timestampMs: Date.parse(time) })
})

it.each([
  '',
  'Feb 30 09:00:00',
  'Nov 3 09:00:0',
  'Tue 2026-11-03 09:00:00 IST web-1 cron: up',
  '2026-11-03 09:00 Tokyo',
  '2026-11-03 09:00 Pacific Time',
  '[03/04/2026 09:00]',
])('rejects %j', text => {
  expect(parseFrom(text, newYear)).toHaveProperty('problem')
})
