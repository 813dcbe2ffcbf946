import { useEffect, useLayoutEffect, useState } from 'react'
import { usePreferences } from './preferences.ts'

const darkQuery = '(prefers-color-scheme: dark)'

/** The chosen theme, or that of the system. */
export function useTheme(): 'light' | 'dark' {
  const chosen = usePreferences(state => state.preferences.theme)
  const [systemIsDark, setSystemIsDark] = useState(() => matchMedia(darkQuery).matches)
  useEffect(() => {
    const query = matchMedia(darkQuery)
    const listen = () => setSystemIsDark(query.matches)
    query.addEventListener('change', listen)
    return () => query.removeEventListener('change', listen)
  }, [])
  if (chosen !== 'system') return chosen
  return systemIsDark ? 'dark' : 'light'
}

/** Sets theme and density as classes of the root element. */
export function useAppearance(): void {
  const theme = useTheme()
  const density = usePreferences(state => state.preferences.density)
  useLayoutEffect(() => {
    document.documentElement.className = [theme === 'light' ? 'light' : 'dark', density].join(' ')
  }, [theme, density])
  const chosen = usePreferences(state => state.preferences.theme)
  useEffect(() => shareWithManual(chosen), [chosen])
}

/** Passes the theme to the manual's pages, which share the app's local storage and read it in `packaging/manual/theme.js`. */
function shareWithManual(theme: string): void {
  try {
    if (theme === 'system') localStorage.removeItem('brokerbench.theme')
    else localStorage.setItem('brokerbench.theme', theme)
  } catch {
    // Without storage, the manual follows the system's theme.
  }
}

/** The IANA name of the time zone in which times are shown. */
export function useTimeZone(): string {
  const chosen = usePreferences(state => state.preferences.timeZone)
  return chosen === 'system' ? systemTimeZone() : chosen
}

const zoneCacheMs = 1_000
let systemZone = { name: '', asOfMs: Number.NEGATIVE_INFINITY }

/** The result is cached, because every timestamp cell needs it and the browser's lookup is slow. */
function systemTimeZone(): string {
  const nowMs = performance.now()
  if (nowMs - systemZone.asOfMs > zoneCacheMs)
    systemZone = { name: Intl.DateTimeFormat().resolvedOptions().timeZone, asOfMs: nowMs }
  return systemZone.name
}
