// Converts a window's tabs to and from the text of its file. This is the only place that decides what reaches the disk.
import * as z from 'zod/mini'
import { savedWindowCharsMax } from '../../../src-main/contract/limits.ts'
import { routeFromHash, routeToHash } from '../../navigation/route.ts'
import { buildHistory, findConnectionId, type HistoryEntry, listEntries } from '../../navigation/tab-history.ts'
import { emptyLayout, type Tab, type TabLayout, tabsMax } from '../../navigation/tab-layout.ts'
import { findOwnerConnection } from '../../navigation/tabs.ts'
import { filterState, type TabState } from '../../tab-state/tab-state.ts'
import { tryParseJson } from '../../../src-main/shared/json/try-parse-json.ts'
import { hasMessageList } from '../../navigation/topic-set.ts'
import { migrateTab } from '../migration/old-tabs.ts'

const closedTabsMax = 10
const valueCharsMax = 2_000_000
const urlCharsMax = 20_000

export interface WindowContent {
  readonly layout: TabLayout
  readonly states: Readonly<Record<string, TabState>>
}

interface WindowOrigin {
  /** Identifies one load of a page. */
  readonly savedBy?: string | undefined
  /** The address of the connection `opened`, which the user can edit until the app quits. */
  readonly openedAddress?: string | undefined
  /** The addresses of the desktop app's temporary connections, by id. At the next start, their tabs move to these addresses' files. */
  readonly temporaryAddresses?: Readonly<Record<string, string>> | undefined
}

// Each part is parsed separately, so that damage costs only that part.
const withFallback = z.catch
const list = withFallback(z.array(z.unknown()), [])
const optionalText = withFallback(z.optional(z.string()), undefined)
const optionalNumber = withFallback(z.optional(z.int()), undefined)
const flag = withFallback(z.boolean(), false)
const savedWindow = z.object({
  tabs: list,
  activeId: optionalText,
  split: list,
  savedBy: optionalText,
  openedAddress: optionalText,
})
const savedTab = z.object({
  id: z.string(),
  usedAt: optionalNumber,
  isPreview: flag,
  openerId: optionalText,
  closedIndex: optionalNumber,
  entryId: optionalNumber,
  entries: list,
  state: list,
})
const savedEntry = z.object({ id: z.int(), visit: z.int(), url: z.string(), messagesUrl: optionalText })
const savedValue = z.object({ key: z.string(), owner: z.string(), isDraft: flag, value: z.optional(z.unknown()) })
export type SavedEntry = z.infer<typeof savedEntry>
export type SavedValue = z.infer<typeof savedValue>

/** Something that should have been saved, but is too large or not JSON. */
export interface Omission {
  readonly tab: Tab
  readonly isDraft: boolean
}

export const pickSaved = (state: TabState | undefined): TabState => filterState(state, entry => entry.isSaved)

export function serializeWindow({ layout, states }: WindowContent, origin: WindowOrigin = {}) {
  const omissions: Omission[] = []
  const optionalParts: (Omission & { readonly chars: number; readonly remove: () => void })[] = []
  const toSavedTab = (tab: Tab, closedIndex?: number) => {
    const { history, ...fields } = tab
    const entries = listEntries(history).map(entry => toSavedEntry(entry, () => omissions.push({ tab, isDraft: false })))
    const state = Object.entries(pickSaved(states[tab.id])).map(([key, { owner, isDraft, value }]) => ({
      key,
      owner,
      isDraft,
      value,
      connection: findOwnerConnection(tab, owner),
    }))
    const addOptional = (parts: object[], part: object, isDraft = false) =>
      optionalParts.push({ tab, isDraft, chars: measure(part) + 1, remove: () => parts.splice(parts.indexOf(part), 1) })
    for (const entry of entries) if (entry.id !== history.id) addOptional(entries, entry)
    for (const value of state) addOptional(state, value, value.isDraft)
    return { ...fields, closedIndex, entryId: history.id, entries, state }
  }
  const open = layout.tabs.map(tab => toSavedTab(tab))
  const tabs = [...open, ...layout.closed.slice(-closedTabsMax).map(({ tab, index }) => toSavedTab(tab, index))]
  const content = { version: 1, ...origin, activeId: layout.activeId, split: layout.split, tabs }

  const bareTabs = tabs.map(tab => ({ ...tab, state: [], entries: tab.entries.filter(({ id }) => id === tab.entryId) }))
  let freeChars = savedWindowCharsMax - measure({ ...content, tabs: bareTabs })
  const isOpen = ({ tab }: Omission) => layout.tabs.includes(tab)
  for (const part of optionalParts.sort((a, b) => Number(isOpen(b)) - Number(isOpen(a)) || a.chars - b.chars)) {
    if (part.chars <= Math.min(freeChars, valueCharsMax)) freeChars -= part.chars
    else {
      part.remove()
      omissions.push(part)
    }
  }
  return { text: JSON.stringify(content), omissions: omissions.filter(isOpen) }
}

function measure(value: object): number {
  try {
    return JSON.stringify(value).length
  } catch {
    return Number.MAX_SAFE_INTEGER
  }
}

/** `connection` lets the main process remove what belongs to a deleted connection. */
function toSavedEntry({ id, visit, route }: HistoryEntry, onShortened: () => void) {
  const entry = { id, visit, connection: findConnectionId(route) }
  // The URL of a topic's other views leaves out the position and filter of Messages.
  const hasHiddenList = route.kind === 'topic' && route.view !== 'messages' && (route.at ?? route.shown) !== undefined
  const urls = { url: routeToHash(route), ...(hasHiddenList && { messagesUrl: routeToHash({ ...route, view: 'messages' }) }) }
  if (measure(urls) <= urlCharsMax) return { ...entry, ...urls }
  onShortened()
  // These segments name the page, and the rest are its options.
  const segments = urls.url.split('/').slice(0, hasMessageList(route) ? 5 : 4)
  return { ...entry, url: segments.join('/') }
}

export function parseWindow(text: string): WindowContent & WindowOrigin & { readonly isDamaged: boolean } {
  const content = z.safeParse(savedWindow, tryParseJson(text)).data
  if (content === undefined) return { layout: emptyLayout, states: {}, isDamaged: true }
  let isDamaged = false
  function parseEach<Item, T>(items: readonly Item[], parse: (item: Item) => T | undefined): T[] {
    const parsed = items.map(parse).filter(item => item !== undefined)
    isDamaged ||= parsed.length < items.length
    return parsed
  }
  const states = new Map<string, TabState>()
  const all = parseEach(content.tabs, item => {
    const saved = z.safeParse(savedTab, item).data
    const { entries, values } = migrateTab(
      parseEach(saved?.entries ?? [], entry => z.safeParse(savedEntry, entry).data),
      parseEach(saved?.state ?? [], value => z.safeParse(savedValue, value).data),
    )
    const history = buildHistory(parseEach(entries, parseEntry), saved?.entryId)
    if (saved === undefined || history === undefined || states.has(saved.id)) return undefined
    const { id, usedAt = 0, isPreview, openerId = null } = saved
    states.set(id, Object.fromEntries(values.map(({ key, value, ...entry }) => [key, { ...entry, value, isSaved: true }])))
    return { tab: { id, history, usedAt, isPreview, openerId }, index: saved.closedIndex }
  })
  const tabs = all.flatMap(({ tab, index }) => (index === undefined ? [tab] : [])).slice(0, tabsMax)
  const closed = all.flatMap(({ tab, index }) => (index === undefined ? [] : [{ tab, index }]))
  const findId = (id: unknown) => tabs.find(tab => tab.id === id)?.id
  const activeId = findId(content.activeId) ?? tabs[0]?.id ?? null
  const [left, right] = content.split.map(findId)
  const isSplit = left !== undefined && right !== undefined && left !== right && (left === activeId || right === activeId)
  const layout: TabLayout = { tabs, closed, activeId, split: isSplit ? [left, right] : null }
  return { layout, states: Object.fromEntries(states), isDamaged, savedBy: content.savedBy, openedAddress: content.openedAddress }
}

function parseEntry(saved: SavedEntry): HistoryEntry | undefined {
  const route = routeFromHash(saved.url)
  if (route === undefined) return undefined
  const messages = routeFromHash(saved.messagesUrl ?? '')
  const hasHiddenList = route.kind === 'topic' && messages?.kind === 'topic'
  return { id: saved.id, visit: saved.visit, route: hasHiddenList ? { ...messages, ...route } : route }
}
