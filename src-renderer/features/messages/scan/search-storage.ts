// Loads the search history of the Messages view from the preferences, and migrates the searches that earlier releases stored there.
import { useMemo } from 'react'
import { tryParseJson } from '../../../../src-main/shared/json/try-parse-json.ts'
import { bridge } from '../../../bridge/bridge.ts'
import { saveUiState, usePreferences } from '../../../preferences/preferences.ts'
import { isStringList, useRemembered } from '../../../preferences/use-remembered.ts'
import { isSearchHistory, migrateSearches } from './search-history.ts'

/** The preference in which earlier releases stored their searches. It is never written, so that those releases still work. */
const legacyKey = 'scan.filters'
/** The preference that lists the names of the searches that have been migrated. Without it, a deleted search would be copied again. */
const copiedKey = 'scan.searches.copied'

/** Until a history has been stored, that of the earlier releases is used. */
export function useSearchHistory() {
  const legacyJson = usePreferences(state => state.preferences.window[legacyKey])
  const migrated = useMemo(() => migrateSearches(tryParseJson(legacyJson ?? '')).history, [legacyJson])
  return useRemembered('scan.history', migrated, isSearchHistory)
}

/** Copies the saved searches of earlier releases to the default file of saved views. One that fails is retried at the next start. */
export async function migrateSavedSearches(): Promise<void> {
  const { window } = usePreferences.getState().preferences
  const stored = tryParseJson(window[copiedKey] ?? '')
  const copiedNames = isStringList(stored) ? stored : []
  for (const search of migrateSearches(tryParseJson(window[legacyKey] ?? '')).saved) {
    if (copiedNames.includes(search.name)) continue
    try {
      // `before: null` adds a search, instead of replacing one.
      await bridge.call('saved.changeSearch', { before: null, after: search, inDefaultFile: true })
      copiedNames.push(search.name)
      saveUiState(copiedKey, JSON.stringify(copiedNames))
    } catch {
      // The error is ignored here, because the menu of saved searches already reports a file that cannot be used.
    }
  }
}
