import { expect, it } from 'vitest'
import { findFirstIndex } from '../../../broker-core/kafka/base/find-first-index.ts'
import { classifySilence, examineTopic } from '../../../src-main/diagnosis/inputs/silence-rule.ts'
import { dayMs, hourMs, minuteMs } from '../../../src-main/shared/time/time-units.ts'

const mondayMs = Date.UTC(2026, 10, 16)
type Schedule = (day: number, hour: number, minute: number) => boolean

/** The topic has a record every 2 s while `isActive`, until `stoppedMs`. Times are relative to a Monday's midnight. */
async function judge(isActive: Schedule, { keptMs, stoppedMs, nowMs }: { keptMs: number; stoppedMs: number; nowMs: number }) {
  const records: number[] = []
  for (let atMs = mondayMs + nowMs - keptMs; atMs < mondayMs + stoppedMs; atMs += 2_000) {
    const day = Math.floor((atMs - mondayMs) / dayMs + 14) % 7
    if (isActive(day, (atMs % dayMs) / hourMs, (atMs % hourMs) / minuteMs)) records.push(atMs)
  }
  let lookups = 0
  const pattern = await examineTopic(async moments => {
    lookups += moments.length
    return moments.map(atMs => records[findFirstIndex(records, it => it >= atMs)] ?? Infinity)
  }, mondayMs + nowMs)
  expect(lookups).toBeLessThanOrEqual(80)
  if (typeof pattern === 'string') return pattern
  expect(records.at(-1)! - pattern.lastRecordMs).toBeLessThanOrEqual(2_000)
  return classifySilence(mondayMs + nowMs - pattern.lastRecordMs, pattern)
}

const always: Schedule = () => true
const office: Schedule = (day, hour) => day < 5 && hour >= 8 && hour < 18
const weekdays: Schedule = day => day < 5
/** It ends earlier every night. */
const nightly: Schedule = (day, hour) => hour >= 1 && hour < 5.5 - day / 10
const hourly: Schedule = (_day, _hour, minute) => minute < 20
const at = (day: number, hour: number) => day * dayMs + hour * hourMs

it.each([
  ['a busy topic', always, 8 * dayMs, at(0, 14), 40_000, 'unusual'],
  ['a busy topic, hours later', always, 8 * dayMs, at(0, 14), 5 * hourMs, 'unusual'],
  ['a young topic', always, 3 * minuteMs, at(0, 14), minuteMs, 'unusual'],
  ['a short pause', always, dayMs, at(0, 14), 20_000, 'recent'],
  ['a single burst', always, 70_000, at(0, 14), minuteMs, 'possible'],
  ['office hours on a Monday', office, 8 * dayMs, at(0, 14), 5 * minuteMs, 'unusual'],
  ['the end of office hours', office, 3 * dayMs, at(2, 18), 5 * minuteMs, 'usual'],
  ['a weekend', weekdays, 8 * dayMs, at(5, 0), 5 * minuteMs, 'usual'],
  ['a weekend with a short retention', weekdays, 3 * dayMs, at(5, 0), 12 * hourMs, 'possible'],
  ['a nightly batch', nightly, 3 * dayMs, at(3, 5.2), 5 * minuteMs, 'usual'],
  ['an hourly batch', hourly, 5 * hourMs, at(3, 5 + 1 / 3), 30 * minuteMs, 'possible'],
  ['an unused topic', always, 10 * dayMs, at(0, 14), 9 * dayMs, 'old'],
] as const)('judges the silence of %s', async (_name, schedule, keptMs, stoppedMs, silentMs, expected) => {
  expect(await judge(schedule, { keptMs, stoppedMs, nowMs: stoppedMs + silentMs })).toBe(expected)
})
