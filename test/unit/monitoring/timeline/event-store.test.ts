import {
  appendFileSync,
  chmodSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { dayMs } from '../../../../src-main/shared/time/time-units.ts'
import type { TimelineEvent } from '../../../../src-main/contract/views/timeline.ts'
import { openDayFiles } from '../../../../src-main/monitoring/timeline/day-files.ts'
import { dayBytesMax, EventStore } from '../../../../src-main/monitoring/timeline/event-store.ts'
import { eventAt, noon } from './some-events.ts'

let folder = ''
let nowMs = noon
let problems: string[] = []
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'brokerbench-unit-'))
  nowMs = noon
  problems = []
})
afterEach(() => rmSync(folder, { recursive: true, force: true }))

const open = () =>
  new EventStore(
    openDayFiles(folder, problem => problems.push(problem)),
    () => nowMs,
  )
const today = () => join(folder, '2026-11-21.jsonl')
async function eventsIn(store: EventStore, fromMs = 0, toMs = noon * 2): Promise<TimelineEvent[]> {
  const events: TimelineEvent[] = []
  await store.visit(fromMs, toMs, event => events.push(event))
  return events.sort((a, b) => a.id - b.id)
}
const textsIn = async (...order: Parameters<typeof eventsIn>) => (await eventsIn(...order)).map(it => it.text)

describe('stored events', () => {
  it('are the same after a restart, with every field, and ids continue', async () => {
    const event = eventAt(noon, {
      id: 7,
      untilMs: noon + 5,
      kind: 'rebalance',
      level: 'warning',
      reason: 'a “reason”\nof two lines',
      topic: 'orders',
      partition: 0,
      group: 'g',
      brokerId: 0,
      transactionalId: 'x',
      topics: ['a', 'b'],
      count: 12,
    })
    const first = open()
    first.put(event)
    first.put(eventAt(noon + 1, { id: 8 }))
    first.flush()
    const second = open()
    expect(await eventsIn(second)).toEqual([event, eventAt(noon + 1, { id: 8 })])
    expect(second.nextId()).toBe(9)
    expect(await second.oldestMs()).toBe(noon)
  })

  it('survive a crash in the middle of a line, wherever that was', async () => {
    const first = open()
    for (const id of [1, 2, 3]) first.put(eventAt(noon, { id, text: `event ${id}` }))
    first.flush()
    const whole = readFileSync(today())
    const lastLine = whole.lastIndexOf('{')
    for (const bytes of [lastLine, lastLine + 1, lastLine + 20, whole.length - 2]) {
      writeFileSync(today(), whole)
      truncateSync(today(), bytes)
      const second = open()
      second.put(eventAt(noon, { id: 4, text: 'after the crash' }))
      second.flush()
      expect(await textsIn(open())).toEqual(['event 1', 'event 2', 'after the crash'])
    }
  })

  it('that are ongoing can be ended after a restart, and on another day', async () => {
    const first = open()
    first.put(eventAt(noon, { id: 1, text: 'broker 2 is down', isOpen: true }), 'down 2')
    first.flush()
    nowMs = noon + dayMs
    first.flush()
    nowMs = noon + 2 * dayMs
    const second = open()
    const event = second.ongoingEvents.get('down 2')
    expect(event?.text).toBe('broker 2 is down')
    // It is found in a period in which nothing else happened.
    expect(await textsIn(second, nowMs, nowMs + 1)).toEqual(['broker 2 is down'])
    second.put({ ...eventAt(noon, { id: 1 }), text: 'broker 2 was down', untilMs: nowMs }, 'down 2')
    second.flush()
    const third = open()
    expect(third.ongoingEvents.size).toBe(0)
    for (const day of [0, 1, 2])
      expect(await textsIn(third, noon + day * dayMs, noon + day * dayMs)).toEqual(['broker 2 was down'])
  })

  it('include the position in the metadata log, even on a day without events', () => {
    const first = open()
    first.position = { cluster: 'c', offset: 17 }
    first.flush()
    nowMs += dayMs
    first.flush()
    expect(open().position).toEqual({ cluster: 'c', offset: 17 })
  })
})

describe('the limits of stored events', () => {
  it('are 14 days', async () => {
    const store = open()
    for (let day = 0; day < 20; day++) store.put(eventAt(noon - day * dayMs, { id: day + 1 }))
    store.flush()
    expect(readdirSync(folder)).toHaveLength(14)
    nowMs += dayMs
    store.flush()
    expect(readdirSync(folder)).toHaveLength(13)
    expect(await store.oldestMs()).toBe(noon - 12 * dayMs)
  })

  it('are 2 MiB a day: first events should be combined, then only problems are written', async () => {
    const store = open()
    expect(store.isOverBudget).toBe(false)
    writeFileSync(today(), '\n'.repeat(dayBytesMax * 0.6))
    expect(store.isOverBudget).toBe(true)
    writeFileSync(today(), '\n'.repeat(dayBytesMax + 1))
    store.put(eventAt(noon, { id: 1, text: 'routine' }))
    store.put(eventAt(noon, { id: 2, text: 'a problem', level: 'error' }))
    store.flush()
    expect(await textsIn(open())).toEqual(['a problem'])
  })

  it('apply to a growing event: it is rewritten when its count has doubled', () => {
    const store = open()
    for (let count = 1; count <= 1_000; count++) {
      store.put(eventAt(noon, { id: 1, count }))
      store.flush()
    }
    const lines = readFileSync(today(), 'utf8').trim().split('\n')
    expect(lines.map(line => (JSON.parse(line) as { n?: number }).n ?? 1)).toEqual([1, 2, 4, 8, 16, 32, 64, 128, 256, 512])
    store.flush('all')
    expect(readFileSync(today(), 'utf8').trim().split('\n').at(-1)).toContain('"n":1000')
  })
})

describe('a folder that cannot be written', () => {
  it('is reported once. Events stay in memory, and are written when that is possible again', async () => {
    rmSync(folder, { recursive: true })
    writeFileSync(folder, 'a file in the way')
    const store = open()
    for (const id of [1, 2]) {
      store.put(eventAt(noon, { id, text: `event ${id}` }))
      store.flush()
      nowMs += 60_000
    }
    expect(problems).toHaveLength(1)
    expect(problems[0]).toMatch(/the timeline will not be kept after the app quits/)
    expect(await textsIn(store)).toEqual(['event 1', 'event 2'])
    rmSync(folder)
    store.flush()
    expect(await textsIn(open())).toEqual(['event 1', 'event 2'])
  })

  it('does not crash the app when a file cannot be read', async () => {
    writeFileSync(today(), 'x')
    appendFileSync(today(), '\n{"i":1}\n[]\nnull\n')
    chmodSync(today(), 0o000)
    expect(await textsIn(open())).toEqual([])
    chmodSync(today(), 0o600)
    expect(await textsIn(open())).toEqual([])
    expect(statSync(today()).size).toBeGreaterThan(0)
  })
})
