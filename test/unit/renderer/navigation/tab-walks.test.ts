import { isDeepStrictEqual } from 'node:util'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import type { RouteOf } from '../../../../src-renderer/navigation/pages.ts'
import { listEntries } from '../../../../src-renderer/navigation/tab-history.ts'
import * as real from '../../../../src-renderer/navigation/tabs.ts'
import { bulk } from '../../../helpers/project/bulk.ts'
import { bindInTab, clearWindow, fields, restartWindow, saveWindow, startWindow } from './test-window.ts'

type Link = RouteOf<'topic'>
type FieldName = keyof typeof fields
const fieldNames = Object.keys(fields) as FieldName[]
const memoryNames: readonly FieldName[] = ['records', 'password']

interface ModelEntry {
  link: Link
  visit: number
}
interface ModelTab {
  entries: ModelEntry[]
  position: number
  values: Record<string, string>
  isPreview: boolean
  opener: ModelTab | undefined
}

const findEntry = (tab: ModelTab) => tab.entries[tab.position] as ModelEntry
const toPage = ({ connection, topic }: Link) => `${connection}/${topic}`
const toKey = (tab: ModelTab, name: FieldName) =>
  `${name} ${name === 'selection' ? findEntry(tab).visit : toPage(findEntry(tab).link)}`
const omit = (tab: ModelTab, names: readonly string[]) =>
  Object.fromEntries(Object.entries(tab.values).filter(([key]) => !names.some(name => key.startsWith(name))))

/** A window as a user would describe it, with mutable lists and no code of the product. */
class Model {
  tabs: ModelTab[] = []
  closed: { tab: ModelTab; index: number }[] = []
  sides: ModelTab[] = []
  /** The active tab comes first. */
  recent: ModelTab[] = []
  visits = 0

  show(tab: ModelTab): void {
    if (!this.sides.includes(tab)) this.sides = this.sides.map(side => (side === this.recent[0] ? tab : side))
    this.recent = [tab, ...this.recent.filter(other => other !== tab)]
  }
  insert(tab: ModelTab, index: number): void {
    this.tabs.splice(index, 0, tab)
    this.show(tab)
  }
  add(link: Link, isPreview = false): void {
    const [opener] = this.recent
    const tab = { entries: [{ link, visit: (this.visits += 1) }], position: 0, values: {}, isPreview, opener }
    this.insert(tab, opener === undefined ? 0 : this.tabs.indexOf(opener) + 1)
  }
  find(link: Link): ModelTab | undefined {
    return [...this.recent.slice(0, 1), ...this.sides, ...this.recent].find(tab => toPage(findEntry(tab).link) === toPage(link))
  }
  follow(tab: ModelTab, link: Link): void {
    const before = findEntry(tab)
    const isSameVisit = toPage(before.link) === toPage(link) && (!link.shown || link.shown.query === before.link.shown?.query)
    this.show(tab)
    if (isSameVisit && link.view === before.link.view) return
    tab.position += 1
    tab.entries.length = tab.position
    tab.entries.push(isSameVisit ? { ...before, link: { ...before.link, view: link.view } } : { link, visit: (this.visits += 1) })
  }
  close(tab: ModelTab): void {
    const index = this.tabs.indexOf(tab)
    this.tabs.splice(index, 1)
    const opener = this.recent[1] === tab.opener ? tab.opener : undefined
    const next = this.sides.find(side => side !== tab) ?? opener ?? this.tabs[index] ?? this.tabs.at(-1)
    if (this.sides.includes(tab)) this.sides = []
    if (this.recent[0] === tab && next) this.show(next)
    this.recent = this.recent.filter(other => other !== tab)
    Object.assign(tab, { values: omit(tab, memoryNames), isPreview: false })
    this.closed.push({ tab, index })
  }
}

interface Step {
  readonly link: Link
  readonly tab: ModelTab
  readonly id: string
  readonly index: number
  readonly name: FieldName
  readonly text: string
}

/** Each action is applied to the product and to the model. */
const actions = {
  open(model, { link }) {
    real.openPage(link)
    const tab = model.find(link)
    if (tab === undefined) return model.add(link)
    model.follow(tab, link)
    tab.isPreview = false
  },
  openTwice(model, { link }) {
    real.openInNewTab(link)
    model.add(link)
  },
  preview(model, { link }) {
    real.previewPage(link)
    const existing = model.find(link)
    const preview = model.tabs.find(tab => tab.isPreview)
    if (existing) model.show(existing)
    else if (preview) model.follow(preview, link)
    else model.add(link, true)
  },
  navigate(model, { tab, id, link }) {
    real.activateTab(id)
    real.switchPage(link)
    model.show(tab)
    model.follow(model.find(link) ?? tab, link)
  },
  type(_model, { tab, id, name, text }) {
    const value = memoryNames.includes(name) && text !== '' ? `CANARY${text}` : text
    real.keepTab(id)
    bindInTab(fields[name], id).set(value)
    tab.isPreview = false
    tab.values[toKey(tab, name)] = value
  },
  back(model, { tab, id }) {
    real.activateTab(id)
    real.goBack()
    model.show(tab)
    if (tab.position > 0) tab.position -= 1
    else if (tab.opener && model.tabs.includes(tab.opener)) model.show(tab.opener)
  },
  forward(model, { tab, id }) {
    real.activateTab(id)
    model.show(tab)
    if (tab.position === tab.entries.length - 1) return
    real.goForward()
    tab.position += 1
  },
  duplicate(model, { tab, id }) {
    real.duplicateTab(id)
    tab.isPreview = false
    model.insert({ ...tab, opener: tab, entries: [...tab.entries], values: omit(tab, ['records']) }, model.tabs.indexOf(tab) + 1)
  },
  move(model, { tab, id, index }) {
    real.moveTab(id, index)
    tab.isPreview = false
    model.tabs.splice(index, 0, ...model.tabs.splice(model.tabs.indexOf(tab), 1))
  },
  split(model, { tab, id }) {
    const left = [...model.sides, ...model.recent].find(other => other !== tab)
    if (left === undefined) return
    real.showBeside(id)
    model.sides = [left, tab]
    for (const side of model.sides) side.isPreview = false
    model.show(tab)
  },
  close(model, { tab, id }) {
    real.closeTabs([id])
    const hasDraft = Object.values(omit(tab, ['filter', 'selection', 'records'])).some(value => value !== '')
    expect(real.useCloseRequest.getState().ids).toEqual(hasDraft ? [id] : [])
    if (hasDraft) real.discardTabs([id])
    real.useCloseRequest.setState({ ids: [] })
    model.close(tab)
  },
  reopen(model) {
    real.reopenTab()
    const last = model.closed.pop()
    if (last) model.insert(last.tab, last.index)
  },
  restart(model) {
    const { text } = saveWindow()
    expect(text).not.toContain('CANARY')
    expect(restartWindow(text)).toEqual({ isDamaged: false })
    model.closed = model.closed.slice(-10)
    for (const tab of model.tabs) tab.values = omit(tab, memoryNames)
  },
} satisfies Record<string, (model: Model, step: Step) => void>

function expectSame(model: Model): void {
  const { tabs, activeId, split } = real.useTabs.getState()
  const actual = tabs.map(({ id, history, isPreview }) => ({
    links: listEntries(history).map(({ route }) => route),
    position: history.back.length,
    values: fieldNames.map(name => bindInTab(fields[name], id).get()),
    isPreview,
    isActive: id === activeId,
    side: split?.indexOf(id) ?? -1,
  }))
  const expected = model.tabs.map(tab => ({
    links: tab.entries.map(({ link }) => link),
    position: tab.position,
    values: fieldNames.map(name => tab.values[toKey(tab, name)] ?? ''),
    isPreview: tab.isPreview,
    isActive: tab === model.recent[0],
    side: model.sides.indexOf(tab),
  }))
  // `toEqual` is too slow to run after every step.
  if (!isDeepStrictEqual(actual, expected)) expect(actual).toEqual(expected)
}

const views = [
  { view: 'messages' },
  { view: 'keys' },
  { view: 'messages', shown: { query: 'a/b' } },
  { view: 'messages', shown: { query: '%' } },
] as const
const steps = fc.record({
  action: fc.constantFrom(...(Object.keys(actions) as (keyof typeof actions)[]), 'type', 'type', 'type', 'navigate', 'close'),
  link: fc
    .tuple(fc.constantFrom('local', 'staging'), fc.constantFrom('a', 'b', 'c'), fc.constantFrom(...views))
    .map(([connection, topic, view]): Link => ({ kind: 'topic', connection, topic, ...view })),
  target: fc.nat(20),
  index: fc.nat(6),
  name: fc.constantFrom(...fieldNames),
  text: fc.string({ maxLength: 4 }),
})

it('every tab matches a simple model along random walks, and memory fields never reach the stored text', () => {
  startWindow()
  const property = fc.property(fc.array(steps, { maxLength: 80, size: 'max' }), walk => {
    clearWindow()
    const model = new Model()
    for (const { action, target, ...step } of walk) {
      const position = target % model.tabs.length
      const id = real.useTabs.getState().tabs[position]?.id ?? ''
      const needsTab = id === '' && action !== 'reopen' && action !== 'restart'
      actions[needsTab ? 'preview' : action](model, { ...step, id, tab: model.tabs[position] as ModelTab })
      expectSame(model)
    }
    actions.restart(model)
    expectSame(model)
  })
  fc.assert(property, { numRuns: bulk(125, 300) })
})
