import { describe, expect, it } from 'vitest'
import {
  withTopicChanged,
  withTabClosed,
  withPageOpened,
  withPageSwitched,
  tabsFromText,
  tabsMax,
  tabsToText,
  withoutRemovedConnections,
} from '../../../../src-renderer/navigation/tabs.ts'
import type { TabsState } from '../../../../src-renderer/navigation/tabs.ts'

const none: TabsState = { tabs: [], activeId: null }
const topic = (name: string) => ({ kind: 'topic', connection: 'local', topic: name, view: 'messages' }) as const
const open = (names: readonly string[]) => names.map(topic).reduce<TabsState>(withPageOpened, none)
const titles = (state: TabsState) => state.tabs.map(tab => tab.id.split(' ')[2])

describe('tabs', () => {
  it('show a page in its existing tab, or in a new tab after the active one', () => {
    const two = withPageOpened(open(['a', 'b']), topic('a'))
    expect(titles(two)).toEqual(['a', 'b'])
    expect(two.activeId).toBe('topic local a')
    expect(titles(withPageOpened(two, topic('c')))).toEqual(['a', 'c', 'b'])
  })

  it('switch to a page in the active tab, unless the page already has one', () => {
    expect(titles(withPageSwitched(open(['a', 'b']), topic('c')))).toEqual(['a', 'c'])
    expect(withPageSwitched(open(['a', 'b']), topic('a'))).toMatchObject({ tabs: { length: 2 }, activeId: 'topic local a' })
  })

  it('stay on the view that the user switched to when another view of the topic updates its state', () => {
    const state = withPageOpened(withPageOpened(open(['a', 'b']), { ...topic('a'), view: 'partitions' }), { kind: 'settings' })
    const after = withTopicChanged(state, 'topic local a', { shown: { start: 'oldest' } })
    expect(after.tabs.map(tab => tab.route)).toEqual([
      { ...topic('a'), view: 'partitions', shown: { start: 'oldest' } },
      { kind: 'settings' },
      topic('b'),
    ])
    expect(after.activeId).toBe(state.activeId)
  })

  it('show the right neighbour of a closed tab, or the left one if there is none', () => {
    const state = withPageOpened(open(['a', 'b', 'c']), topic('b'))
    expect(withTabClosed(state, 'topic local b').activeId).toBe('topic local c')
    expect(withTabClosed(open(['a', 'b']), 'topic local b').activeId).toBe('topic local a')
    expect(withTabClosed(open(['a']), 'topic local a')).toEqual(none)
  })

  it(`are ${tabsMax} at most: the one that was unused for longest is closed`, () => {
    const full = open(Array.from({ length: tabsMax }, (_, index) => `t${index}`))
    const used = withPageOpened(full, topic('t0'))
    const more = withPageOpened(used, topic('new'))
    expect(more.tabs).toHaveLength(tabsMax)
    expect(titles(more)).toContain('t0')
    expect(titles(more)).not.toContain('t1')
  })

  it('close when their connection is removed', () => {
    const gone = { kind: 'overview', connection: 'opened' } as const
    const state = withPageOpened(withPageOpened(open(['a']), gone), { kind: 'settings' })
    expect(withoutRemovedConnections(state, new Set(['local'])).tabs.map(tab => tab.route.kind)).toEqual(['topic', 'settings'])
    expect(withoutRemovedConnections(withPageOpened(none, gone), new Set(['local']))).toEqual(none)
  })

  it('are read from the stored format', () => {
    const stored = tabsFromText('{"places":["#/local/topic/a/messages","#/local/topic/b/messages"],"active":"topic local a"}')
    expect(titles(stored)).toEqual(['a', 'b'])
    expect(stored.activeId).toBe('topic local a')
  })

  it('are restored from their text, skipping URLs that match no page', () => {
    const state = withPageOpened(open(['a', 'b']), topic('a'))
    const back = tabsFromText(tabsToText(state))
    expect(titles(back)).toEqual(['a', 'b'])
    expect(back.activeId).toBe(state.activeId)
    for (const text of ['', '{', 'null', '[]', '{"places":[1,"#/x"],"active":"y"}'])
      expect(tabsFromText(text), text).toEqual(none)
  })
})
