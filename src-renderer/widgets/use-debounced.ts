import { useEffect, useState } from 'react'

/** Returns the value once it has been stable for `afterMs` (compared as JSON), and null until then. */
export function useDebounced<T>(value: T | null, afterMs: number): T | null {
  const key = value === null ? null : JSON.stringify(value)
  const [settled, setSettled] = useState<string | null>(key)
  useEffect(() => {
    const timer = setTimeout(() => setSettled(key), afterMs)
    return () => clearTimeout(timer)
  }, [key, afterMs])
  return key !== null && settled === key ? value : null
}

/** The last value that was defined. */
export function useLastDefined<T>(value: T | undefined): T | undefined {
  const [last, setLast] = useState(value)
  if (value !== undefined && value !== last) setLast(value)
  return value ?? last
}
