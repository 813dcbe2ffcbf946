import { useEffect, useState } from 'react'
import { bridge, failureOf, useLink } from '../bridge/bridge.ts'
import { openPage, openUrl, useTabs } from '../navigation/tabs.ts'
import { loadPreferences, usePreferences } from '../preferences/preferences.ts'
import { showToast } from '../widgets/dialogs/toasts.ts'
import { followAddress, openRequestedPage } from './address.ts'
import { migratePreferences } from './migration/old-preferences.ts'
import { findMoveChannel, receiveTab } from './tabs/move-tab.ts'
import { workspaceTexts } from './tabs/texts.ts'
import { claimWindow, keepWindowSaved, restoreWindow } from './tabs/window-storage.ts'

let restoring: Promise<void> | undefined

/**
 * Restores the previous session's tabs, then opens the page in the URL. If there is neither, opens the first connection.
 * Returns true once that is done. From then on, it saves the tabs and keeps the URL in step with the active one.
 */
export function useRestoredTabs(hasConnections: boolean): boolean {
  const [isReady, setReady] = useState(false)
  const generation = useLink(link => link.generation)
  useEffect(() => {
    if (!hasConnections) return
    restoring ??= restoreTabs()
    restoring.then(
      () => setReady(true),
      (error: unknown) => {
        const { code, message } = failureOf(error)
        // After a lost link, the next generation tries again. Otherwise the window works without saving.
        if (code === 'DISCONNECTED') restoring = undefined
        else showToast({ level: 'error', title: workspaceTexts.notRestored, detail: message })
        setReady(code !== 'DISCONNECTED')
      },
    )
  }, [hasConnections, generation])
  useEffect(() => (isReady ? followAddress() : undefined), [isReady])
  return isReady
}

async function restoreTabs(): Promise<void> {
  const moveChannel = findMoveChannel()
  const isNew = moveChannel !== undefined
  const [info, opened] = await Promise.all([bridge.call('app.info', undefined), claimWindow({ isNew }), loadPreferences()])
  void migratePreferences()
  // The sidebar is usable before the tabs are restored. Pages that the user has opened from it meanwhile are reopened afterwards.
  const alreadyOpenTabs = useTabs.getState().tabs.toSorted((a, b) => a.usedAt - b.usedAt)
  restoreWindow(opened, isNew ? {} : usePreferences.getState().preferences.window)
  openRequestedPage()
  for (const { history } of alreadyOpenTabs) openUrl(history.route)
  const save = keepWindowSaved()
  if (isNew) await receiveTab(moveChannel, save)
  if (useTabs.getState().activeId === null && info.firstConnection !== null)
    openPage({ kind: 'overview', connection: info.firstConnection })
}
