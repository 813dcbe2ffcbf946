// Converts the recent pages and the searches that earlier releases kept in the preferences.
import * as z from 'zod/mini'
import { isObject } from '../../../src-main/shared/json/is-object.ts'
import { tryParseJson } from '../../../src-main/shared/json/try-parse-json.ts'
import { bridge } from '../../bridge/bridge.ts'
import { historyKey, trimToLimits } from '../../features/messages/scan/search-history.ts'
import { recentKey } from '../../navigation/recent-pages.ts'
import { saveUiState, usePreferences } from '../../preferences/preferences.ts'
import { isStringList } from '../../preferences/use-remembered.ts'
import { formToQuery } from './old-searches.ts'
import { migrateUrl } from './old-urls.ts'

/** The saved and the recent searches of releases up to 0.2.0. */
const formsKey = 'scan.filters'
/** The names of the saved searches that have been copied so far. Without it, a deleted search would be copied again. */
const copiedKey = 'scan.searches.copied'

const readPreference = (key: string): unknown => tryParseJson(usePreferences.getState().preferences.window[key] ?? '')

/** Reads one of the lists of searches. Each has its form as `draft`, and the given fields. */
function readSearches<Fields extends object>(list: 'saved' | 'recent', fields: z.ZodMiniType<Fields>) {
  const lists = readPreference(formsKey)
  const entries: unknown[] = isObject(lists) && Array.isArray(lists[list]) ? lists[list] : []
  return entries.filter(isObject).flatMap(entry => {
    const search = z.safeParse(fields, entry).data
    const draft = formToQuery(entry.draft)
    return search && draft ? [{ ...search, query: draft.text, caseSensitive: draft.caseSensitive }] : []
  })
}

export async function migratePreferences(): Promise<void> {
  const urls = readPreference(recentKey)
  if (isStringList(urls) && urls.some(url => migrateUrl(url) !== url))
    saveUiState(recentKey, JSON.stringify(urls.map(url => migrateUrl(url))))
  if (readPreference(formsKey) === undefined) return

  const saved = readSearches('saved', z.object({ name: z.string(), pinnedTo: z.array(z.string()) }))
  if (readPreference(historyKey) === undefined) {
    const pins = saved.flatMap(({ name, pinnedTo }) => pinnedTo.map(topic => ({ name, topic })))
    const recent = readSearches('recent', z.object({ topic: z.string() }))
    saveUiState(historyKey, JSON.stringify(trimToLimits({ pins, recent })))
  }
  const stored = readPreference(copiedKey)
  const copiedNames = isStringList(stored) ? stored : []
  for (const { name, query, caseSensitive } of saved) {
    if (copiedNames.includes(name)) continue
    try {
      await bridge.call('saved.changeSearch', { before: null, after: { name, query, caseSensitive }, inDefaultFile: true })
      copiedNames.push(name)
      saveUiState(copiedKey, JSON.stringify(copiedNames))
    } catch {
      // The next start tries again. The menu of saved views already reports a file that cannot be used.
    }
  }
  if (saved.every(({ name }) => copiedNames.includes(name))) for (const key of [formsKey, copiedKey]) saveUiState(key, null)
}
