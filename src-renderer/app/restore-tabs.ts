import { useEffect, useState } from 'react'
import { bridge } from '../bridge/bridge.ts'
import { migrateSavedSearches } from '../features/messages/scan/search-storage.ts'
import { loadPreferences, saveUiState, usePreferences } from '../preferences/preferences.ts'
import { openPage, tabsFromText, tabsToText, useTabs, withoutRemovedConnections } from '../navigation/tabs.ts'
import { useConnections } from '../common/cluster/connections.ts'
import { followAddress, openRequestedPage } from './address.ts'

/** The desktop app numbers additional windows in their URL. Each window has its own tabs. */
const windowNumber = new URLSearchParams(location.search).get('window')
const tabsKey = windowNumber === null ? 'tabs' : `tabs:${windowNumber}`

/**
 * Restores the previous session's tabs, then opens the page in the URL. If there is neither, opens the first connection.
 * Returns true once that is done. From then on, it saves the tabs and keeps the URL in step with the active one.
 */
export function useRestoredTabs(hasConnections: boolean): boolean {
  const [isReady, setReady] = useState(false)
  useEffect(() => {
    if (!hasConnections || isReady) return undefined
    let isUnmounted = false
    const restore = async () => {
      const [info] = await Promise.all([bridge.call('app.info', undefined), loadPreferences()])
      if (isUnmounted) return
      void migrateSavedSearches()
      const storedTabs = usePreferences.getState().preferences.window[tabsKey]
      // The sidebar is usable before the tabs are restored. Pages that the user has opened from it meanwhile are reopened afterwards.
      const alreadyOpenTabs = useTabs.getState().tabs.toSorted((a, b) => a.usedAt - b.usedAt)
      if (storedTabs !== undefined) useTabs.setState(tabsFromText(storedTabs))
      openRequestedPage()
      for (const { route } of alreadyOpenTabs) openPage(route)
      const connectionIds = new Set(useConnections.getState().connections.map(({ id }) => id))
      useTabs.setState(state => withoutRemovedConnections(state, connectionIds))
      const { activeId } = useTabs.getState()
      if (activeId === null && info.firstConnection !== null) openPage({ kind: 'overview', connection: info.firstConnection })
      setReady(true)
    }
    void restore()
    return () => {
      isUnmounted = true
    }
  }, [hasConnections, isReady])

  useEffect(() => {
    if (!isReady) return undefined
    const stopSaving = useTabs.subscribe(state => saveUiState(tabsKey, tabsToText(state)))
    const stopFollowing = followAddress()
    return () => {
      stopSaving()
      stopFollowing()
    }
  }, [isReady])
  return isReady
}
