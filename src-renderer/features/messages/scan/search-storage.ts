import { useMemo } from 'react'
import { tryParseJson } from '../../../../src-main/shared/json/try-parse-json.ts'
import { bridge } from '../../../bridge/bridge.ts'
import { saveUiState, usePreferences } from '../../../preferences/preferences.ts'
import { isStringList, useRemembered } from '../../../preferences/use-remembered.ts'
import { isSearchHistory, migrateSearches } from './search-history.ts'

/** The searches of earlier releases. This key is never written, so that those releases still work. */
const releasedKey = 'scan.filters'
/** The names of those that are in the file by now, so that a deleted one does not come back. */
const copiedKey = 'scan.searches.copied'

export function useSearchHistory() {
  const released = usePreferences(state => state.preferences.window[releasedKey])
  const migrated = useMemo(() => migrateSearches(tryParseJson(released ?? '')).history, [released])
  return useRemembered('scan.history', migrated, isSearchHistory)
}

/** Copies the saved searches of earlier releases to the default file. One that fails is retried at the next start. */
export async function copyReleasedSearches(): Promise<void> {
  const { window } = usePreferences.getState().preferences
  const stored = tryParseJson(window[copiedKey] ?? '')
  const copied = isStringList(stored) ? stored : []
  for (const search of migrateSearches(tryParseJson(window[releasedKey] ?? '')).saved) {
    if (copied.includes(search.name)) continue
    try {
      await bridge.call('saved.changeSearch', { before: null, after: search, inDefaultFile: true })
      copied.push(search.name)
      saveUiState(copiedKey, JSON.stringify(copied))
    } catch {
      // The menu reports a file that cannot be used.
    }
  }
}
