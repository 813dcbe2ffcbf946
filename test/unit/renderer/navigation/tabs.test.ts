import { beforeEach, describe, expect, it } from 'vitest'
import * as z from 'zod/mini'
import { parseLegacyTabs } from '../../../../src-renderer/app/migration/old-tabs.ts'
import { createThrottledSaver } from '../../../../src-renderer/app/tabs/throttled-saver.ts'
import { pageTitle } from '../../../../src-renderer/navigation/route.ts'
import { emptyLayout, tabsMax } from '../../../../src-renderer/navigation/tab-layout.ts'
import {
  closePage,
  findActiveRoute,
  forgetConnections,
  goBack,
  goForward,
  isCollectingField,
  openPage,
  previewPage,
  switchPage,
  useTabs,
} from '../../../../src-renderer/navigation/tabs.ts'
import { topicViews } from '../../../../src-renderer/navigation/topic-address.ts'
import { isSameData } from '../../../../src-renderer/tab-state/same-data.ts'
import { savedField } from '../../../../src-renderer/tab-state/tab-state.ts'
import { useToasts } from '../../../../src-renderer/widgets/dialogs/toasts.ts'
import { bindInTab, fields, restartWindow, saveWindow, startWindow } from './test-window.ts'

const topic = (name: string, connection = 'local') => ({ kind: 'topic', connection, topic: name, view: 'messages' }) as const
const listTitles = ({ tabs } = useTabs.getState()) => tabs.map(tab => pageTitle(tab.history.route))
const listDrafts = () => useTabs.getState().tabs.map(({ id }) => bindInTab(fields.draft, id).get())
function openWithDraft(name: string, draft = `draft-${name}`): void {
  openPage(topic(name))
  bindInTab(fields.draft).set(draft)
}

beforeEach(startWindow)

describe('tabs', () => {
  it('all keep their drafts at the limit and after a restart, and one more is rejected', () => {
    const names = Array.from({ length: tabsMax }, (_, index) => `t${index}`)
    for (const name of names) openWithDraft(name)
    openPage(topic('extra'))
    expect(useToasts.getState().toasts).toHaveLength(1)
    restartWindow()
    expect(listDrafts()).toEqual(names.map(name => `draft-${name}`))
  })

  it('go back to their opener, and forward again', () => {
    for (const name of ['a', 'b']) openPage(topic(name))
    goBack()
    expect(findActiveRoute()).toEqual(topic('a'))
    goForward()
    expect(findActiveRoute()).toEqual(topic('b'))
  })

  it('do not replace a preview that has a draft', () => {
    previewPage(topic('a'))
    bindInTab(fields.draft).set('x')
    previewPage(topic('b'))
    expect(listDrafts()).toEqual(['x', ''])
  })

  it('that are collecting records switch views, but leave a link to other records to a new tab', () => {
    openPage(topic('a'))
    bindInTab(isCollectingField).set(true)
    openPage({ ...topic('a'), view: 'config' })
    expect(listTitles()).toEqual(['a'])
    for (const offset of [1, 2]) openPage({ ...topic('a'), at: { kind: 'record', partition: 0, offset } })
    expect(listTitles()).toEqual(['a', 'a'])
  })

  it('switch back to a page as the user left it', () => {
    const requests = { kind: 'wire', connection: 'local' } as const
    openPage({ ...requests, clients: ['billing'] })
    bindInTab(fields.selection).set('7')
    switchPage({ kind: 'findings', connection: 'local' })
    switchPage(requests)
    expect([findActiveRoute(), bindInTab(fields.selection).get()]).toEqual([{ ...requests, clients: ['billing'] }, '7'])
  })

  it('close with their topic, unless they have a draft', () => {
    openWithDraft('a')
    openPage(topic('b'))
    for (const name of ['a', 'b']) closePage(topic(name))
    expect(listTitles()).toEqual(['a'])
  })

  it('keep nothing of a deleted connection, and all drafts of the others', () => {
    openWithDraft('a')
    switchPage(topic('b', 'gone'))
    for (const field of [fields.draft, fields.selection]) bindInTab(field).set('gone')
    for (const name of ['c', 'd']) openPage(topic(name, 'gone'))
    closePage(topic('d', 'gone'))
    forgetConnections(id => id === 'gone')
    expect(listDrafts()).toEqual(['draft-a'])
    expect(saveWindow().text).not.toContain('gone')
  })

  it('compare a value with the initial one as JSON would', () => {
    expect([isSameData([], {}), isSameData({ a: undefined }, {}), isSameData({}, { a: 1 })]).toEqual([false, true, false])
  })
})

describe('saved tabs', () => {
  it.each(topicViews)('keep the position and filter of Messages while %s is shown', view => {
    const route = { ...topic('a'), view, at: { kind: 'time', timestampMs: 5 }, shown: { query: 'x' } } as const
    openPage(route)
    restartWindow()
    expect(findActiveRoute()).toEqual(route)
  })

  it('leave out only what is too large or not JSON', () => {
    openWithDraft('huge', 'x'.repeat(2_000_001))
    openWithDraft('bigint')
    bindInTab(savedField('number', z.bigint(), 0n)).set(1n)
    openPage({ ...topic('url'), shown: { draft: 'x'.repeat(30_000) } })
    openPage({ ...topic('surrogate'), shown: { draft: '\uD83D' } })
    expect(saveWindow().omissions.map(({ tab }) => pageTitle(tab.history.route))).toEqual(['url', 'huge', 'bigint'])
    restartWindow()
    expect(listDrafts()).toEqual(['', 'draft-bigint', '', ''])
  })

  it('leave out the largest value of a window that is full', () => {
    for (const extra of [4, 0, 1, 2, 3]) openWithDraft(`t${extra}`, 'x'.repeat(1_900_000 + extra))
    expect(saveWindow().omissions.map(({ tab }) => pageTitle(tab.history.route))).toEqual(['t4'])
  })

  it.each([
    ['"#/local/topic/a/messages"', '"#/nowhere"', ['draft-b'], true],
    ['"tabs":[', '"tabs":[null,{"id":"x"},', ['draft-a', 'draft-b'], true],
    ['"key"', '"kay"', ['', 'draft-b'], true],
    ['"draft-a"', '7', ['', 'draft-b'], false],
    ['"split":null', '"split":["x",1]', ['draft-a', 'draft-b'], false],
    ['{', '', [], true],
  ])('lose only the damaged part if %s becomes %s', (good, bad, drafts, isDamaged) => {
    for (const name of ['a', 'b']) openWithDraft(name)
    expect(restartWindow(saveWindow().text.replace(good, bad))).toEqual({ isDamaged })
    expect(listDrafts()).toEqual(drafts)
    expect(useTabs.getState().split).toBeNull()
  })

  it('are read from the format of 0.4.0', () => {
    const layout = parseLegacyTabs('{"places":["#/local/topic/a/messages","#/local/topic/b/messages"],"active":"topic local a"}')
    expect([listTitles(layout), findActiveRoute(layout)]).toEqual([['a', 'b'], topic('a')])
    for (const text of ['', '{', 'null', '[]', '{"places":[1,"#/x"],"active":"y"}'])
      expect(parseLegacyTabs(text), text).toEqual(emptyLayout)
  })

  it('are saved during continuous typing, and again after a failure, which is reported once', async () => {
    const events: unknown[] = []
    let failuresLeft = 2
    const saver = createThrottledSaver({
      serialize: () => 'text',
      write: text => ((failuresLeft -= 1) < 0 ? Promise.resolve(events.push(text)) : Promise.reject(new Error('full'))),
      onFailure: () => events.push('failed'),
      setTimer(_run, delayMs) {
        events.push(delayMs)
        return () => undefined
      },
    })
    for (let key = 0; key < 3; key += 1) saver.schedule()
    for (let attempt = 0; attempt < 4; attempt += 1) await saver.flush()
    expect(events).toEqual([300, 'failed', 5_000, 5_000, 'text'])
  })
})
