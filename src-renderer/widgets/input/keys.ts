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

export const useScreenShortcuts = create<{ readonly screens: readonly (readonly ScreenKey[])[] }>(() => ({ screens: [] }))

/** Registers shortcuts while the component is mounted and its tab is active. The last registered one takes precedence. */
export function useScreenKeys(keys: readonly ScreenKey[]): void {
  const latest = useLatestValue(keys)
  const isActive = useIsActiveTab()
  const names = keys.map(key => key.key).join(' ')
  useEffect(() => {
    if (!isActive) return undefined
    const own = latest.current.map((key, index) => ({ ...key, run: () => latest.current[index]?.run() }))
    useScreenShortcuts.setState(({ screens }) => ({ screens: [...screens, own] }))
    return () => useScreenShortcuts.setState(({ screens }) => ({ screens: screens.filter(screen => screen !== own) }))
  }, [latest, names, isActive])
}

const isField = (target: EventTarget | null): boolean =>
  target instanceof HTMLElement && (/^(INPUT|TEXTAREA|SELECT)$/.test(target.tagName) || target.isContentEditable)

/** The shell calls this for every key press. Returns whether the key was a shortcut. */
export function runScreenKey(event: KeyboardEvent): boolean {
  if (event.defaultPrevented) return false
  const mod = event.ctrlKey || event.metaKey
  const found = useScreenShortcuts
    .getState()
    .screens.toReversed()
    .flat()
    .find(key => key.key === event.key && (key.mod ?? false) === mod && (key.inFields === true || !isField(event.target)))
  found?.run()
  return found !== undefined
}
