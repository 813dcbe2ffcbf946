import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { openDayFiles } from '../../../../src-main/monitoring/timeline/day-files.ts'
import { EventStore } from '../../../../src-main/monitoring/timeline/event-store.ts'
import { newEvent } from '../../../../src-main/monitoring/timeline/reported-event.ts'
import type { ReportedEvent } from '../../../../src-main/monitoring/timeline/reported-event.ts'
import { openTimeline } from '../../../../src-main/monitoring/timeline/timeline.ts'
import { anyEvent, everything, happeningAt, noon } from './some-events.ts'

let folder = ''
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'brokerbench-unit-'))
})
afterEach(() => rmSync(folder, { recursive: true, force: true }))

/** `due` runs the scheduled work. */
function open() {
  const waiting: (() => void)[] = []
  const store = new EventStore(
    openDayFiles(folder, () => undefined),
    () => noon,
  )
  const timeline = openTimeline({ store, nowMs: () => noon, after: (_delayMs, work) => waiting.push(work) })
  const due = () => waiting.splice(0).forEach(work => work())
  const texts = async () => (await timeline.window(everything)).events.map(it => `${it.text}${it.isOpen ? ' …' : ''}`)
  return { timeline, due, texts }
}

const down: ReportedEvent = {
  event: newEvent('broker', 'Broker 2 was stopped', { atMs: noon - 5, brokerId: 2, isOpen: true }),
  similar: { key: '', text: () => '' },
  span: 'down 2',
}

describe('a timeline', () => {
  it('sends new events to followers together, and again when they have grown or ended', async () => {
    const { timeline, due } = open()
    const abort = new AbortController()
    const items = timeline.follow({ ...anyEvent, kinds: ['broker', 'election'] }, abort.signal)
    const next = async () => (await items.next()).value?.map(it => [it.id, it.text, it.count, it.isOpen])
    const first = next()
    timeline.add(...Array.from({ length: 10 }, (_, at) => happeningAt(noon, at)))
    timeline.add(down)
    due()
    expect(await first).toEqual([
      [1, '10 elections', 10, false],
      [2, 'Broker 2 was stopped', 1, true],
    ])
    timeline.add(happeningAt(noon, 1), { endedSpan: 'down 2', atMs: noon, ending: ' and started again' })
    due()
    expect(await next()).toEqual([
      [1, '11 elections', 11, false],
      [2, 'Broker 2 was stopped and started again', 1, false],
    ])
    abort.abort()
  })

  it('lets the end of an event raise its level', async () => {
    const { timeline } = open()
    timeline.add(down, { endedSpan: 'down 2', atMs: noon, level: 'warning' })
    expect((await timeline.window(everything)).events).toMatchObject([{ isOpen: false, level: 'warning' }])
  })

  it('shows an ongoing event once, and its end after a restart', async () => {
    const first = open()
    first.timeline.add(down, down)
    first.timeline.close()
    const second = open()
    second.timeline.add(down)
    expect(await second.texts()).toEqual(['Broker 2 was stopped …'])
    second.timeline.add(
      { endedSpan: 'down 2', atMs: noon },
      { endedSpan: 'down 2', atMs: noon },
      { endedSpan: 'unknown', atMs: noon },
    )
    expect(await second.texts()).toEqual(['Broker 2 was stopped'])
  })

  it('keeps at most 500 ongoing events', async () => {
    const { timeline, texts } = open()
    for (let id = 0; id < 600; id++) timeline.add({ ...down, span: `down ${id}` })
    expect((await texts()).filter(text => text.endsWith('…'))).toHaveLength(500)
  })

  it('stores what it read from the metadata log together with the position', () => {
    const { timeline } = open()
    timeline.addLogged([happeningAt(noon, 1)], { cluster: 'c', offset: 5 })
    // A crash: nothing is closed.
    expect(open().timeline.position).toEqual({ cluster: 'c', offset: 5 })
  })
})
