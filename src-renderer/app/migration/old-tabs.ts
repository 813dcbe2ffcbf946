// Converts the tabs of earlier releases while a window is restored. Its next save then has only today's forms.
import * as z from 'zod/mini'
import { tryParseJson } from '../../../src-main/shared/json/try-parse-json.ts'
import { listState } from '../../features/messages/reading/list-state.ts'
import type { Route } from '../../navigation/pages.ts'
import { routeFromHash, routeId } from '../../navigation/route.ts'
import { emptyLayout, type TabLayout, tabsMax, withPageOpened, withTabActive } from '../../navigation/tab-layout.ts'
import { createTabId } from '../../navigation/tabs.ts'
import { isStringList } from '../../preferences/use-remembered.ts'
import type { SavedEntry, SavedValue } from '../tabs/saved-window.ts'
import { mergeForm } from './old-searches.ts'
import { migrateUrl } from './old-urls.ts'

const isField = ({ key, owner }: SavedValue, name: string): boolean => key === JSON.stringify([owner, name, ''])

const oldList = z.extend(listState, { search: z.extend(listState.shape.search, { linked: z.optional(z.string()) }) })

export function migrateTab(oldEntries: readonly SavedEntry[], oldValues: readonly SavedValue[]) {
  const readField = (page: string, name: string) => oldValues.find(it => it.owner === page && isField(it, name))?.value
  const entries = oldEntries.map(entry => ({
    ...entry,
    url: migrateUrl(entry.url, readField),
    messagesUrl: entry.messagesUrl && migrateUrl(entry.messagesUrl),
  }))
  function migrateList(saved: SavedValue): SavedValue {
    const list = isField(saved, 'messages.list') ? z.safeParse(oldList, saved.value).data : undefined
    if (list === undefined) return saved
    const { linked, ...search } = list.search
    const value = { ...(saved.value as object), search: mergeForm(linked, search) }
    if (list.choice.kind !== 'live' || list.isLive !== undefined) return { ...saved, value }
    // Up to 0.6.0, Live was only a choice of where to start, and the muted topics belonged to the page.
    const route = routeFromHash(entries.find(({ visit }) => saved.owner === `visit ${visit}`)?.url ?? '')
    const muted = route && readField(routeId(route), 'messages.muted')
    return { ...saved, value: { ...(isStringList(muted) && { muted }), ...value, isLive: true } }
  }
  return { entries, values: oldValues.filter(it => !isField(it, 'messages.muted')).map(migrateList) }
}

const oldWindow = z.object({ places: z.array(z.unknown()), active: z.optional(z.unknown()) })

/** Up to 0.4.0, a window was a list of URLs and the `routeId` of the active one. */
export function parseLegacyTabs(text: string): TabLayout {
  const { places = [], active } = z.safeParse(oldWindow, tryParseJson(text)).data ?? {}
  const urls = places.slice(0, tabsMax).filter(url => typeof url === 'string')
  const routes = urls.flatMap<Route>(url => routeFromHash(migrateUrl(url)) ?? [])
  const layout = routes.reduce((opened, route) => withPageOpened(opened, route, createTabId()), emptyLayout)
  const activeId = String(active)
    .replace(/^trace (.*)/, 'messages $1 *')
    .replace(/^snapshots (?!local$)/, 'slices ')
  return withTabActive(layout, layout.tabs.find(tab => routeId(tab.history.route) === activeId)?.id ?? null)
}
