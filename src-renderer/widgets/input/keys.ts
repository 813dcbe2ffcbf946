import { useEffect } from 'react'
import { create } from 'zustand'
import { useIsActiveTab } from '../../bridge/active.ts'
import { useLatestValue } from '../../bridge/use-latest-value.ts'

/** A keyboard shortcut of a screen. `key` is as in KeyboardEvent.key; `mod` means Ctrl, or Cmd on a Mac. */
export interface ScreenKey {
  readonly key: string
  readonly mod?: boolean
  /** Shown in the list of shortcuts. */
  readonly label: string
  readonly run: () => void
  /** Whether the shortcut also works in text fields. */
  readonly inFields?: boolean
}

/** The active shortcuts: one list for each component that has called `useScreenKeys`, in the order of registration. */
export const useScreenShortcuts = create<{ readonly screens: readonly (readonly ScreenKey[])[] }>(() => ({ screens: [] }))

/** Registers shortcuts while the component is mounted and its tab is active. The last registered one takes precedence. */
export function useScreenKeys(keys: readonly ScreenKey[]): void {
  const latestKeys = useLatestValue(keys)
  const isActive = useIsActiveTab()
  // The effect depends on the names alone, so that new `run` callbacks don't cause a new registration.
  const keyNames = keys.map(key => key.key).join(' ')
  useEffect(() => {
    if (!isActive) return undefined
    const registeredKeys = latestKeys.current.map((key, index) => ({ ...key, run: () => latestKeys.current[index]?.run() }))
    useScreenShortcuts.setState(({ screens }) => ({ screens: [...screens, registeredKeys] }))
    return () => useScreenShortcuts.setState(({ screens }) => ({ screens: screens.filter(screen => screen !== registeredKeys) }))
  }, [latestKeys, keyNames, isActive])
}

const isInputField = (target: EventTarget | null): boolean =>
  target instanceof HTMLElement && (/^(INPUT|TEXTAREA|SELECT)$/.test(target.tagName) || target.isContentEditable)

/** Runs the shortcut that matches a key press, and returns whether there was one. The app's shell calls this for every key press. */
export function runScreenKey(event: KeyboardEvent): boolean {
  if (event.defaultPrevented) return false
  const mod = event.ctrlKey || event.metaKey
  const isPressed = (key: ScreenKey) => key.key === event.key && (key.mod ?? false) === mod
  const worksHere = (key: ScreenKey) => key.inFields === true || !isInputField(event.target)
  const newestFirst = useScreenShortcuts.getState().screens.toReversed().flat()
  const shortcut = newestFirst.find(key => isPressed(key) && worksHere(key))
  shortcut?.run()
  return shortcut !== undefined
}
