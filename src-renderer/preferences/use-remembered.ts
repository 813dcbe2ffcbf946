import { createContext, useCallback, useContext, useMemo } from 'react'
import { saveUiState, usePreferences } from './preferences.ts'

/** Temporary values for some keys. Within this context, `useRemembered` reads and changes them, and leaves the stored ones alone. */
export interface Overrides {
  readonly values: Readonly<Record<string, string>>
  readonly set: (key: string, text: string) => void
}

export const OverridesContext = createContext<Overrides | null>(null)

/**
 * State that persists across restarts, as JSON under `key` (at most 200 characters; the value at most 64 KiB). Values that fail `isValid`,
 * such as those of an older version, are ignored.
 */
export function useRemembered<T>(
  key: string,
  initial: T,
  isValid: (value: unknown) => value is T,
): readonly [T, (value: T) => void] {
  const stored = usePreferences(state => state.preferences.window[key])
  const overrides = useContext(OverridesContext)
  const isOverridden = overrides !== null && overrides.values[key] !== undefined
  const text = overrides?.values[key] ?? stored
  const save = isOverridden ? overrides.set : saveUiState
  const value = useMemo(() => parseStored(text, isValid), [text, isValid]) ?? initial
  const remember = useCallback((next: T) => save(key, JSON.stringify(next)), [key, save])
  return [value, remember]
}

function parseStored<T>(text: string | undefined, isValid: (value: unknown) => value is T): T | undefined {
  if (text === undefined) return undefined
  try {
    const value: unknown = JSON.parse(text)
    return isValid(value) ? value : undefined
  } catch {
    return undefined
  }
}

export const isStringList = (value: unknown): value is string[] =>
  Array.isArray(value) && value.every(item => typeof item === 'string')
export const isText = (value: unknown): value is string => typeof value === 'string'
export const isNumber = (value: unknown): value is number => typeof value === 'number'
export const isBoolean = (value: unknown): value is boolean => typeof value === 'boolean'
