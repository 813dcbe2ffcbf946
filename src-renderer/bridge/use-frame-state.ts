import { useCallback, useLayoutEffect, useRef, useState } from 'react'
import { useIsActiveTab } from './active.ts'
import { useLatestValue } from './use-latest-value.ts'

/** State that renders its newest value at most once per frame, and in a hidden tab only when that is shown again. */
export function useFrameState<T>(): readonly [T | null, (next: T) => void] {
  const [rendered, setRendered] = useState<T | null>(null)
  const newest = useRef(rendered)
  const frame = useRef(0)
  const isOnScreen = useIsActiveTab()
  const latestIsOnScreen = useLatestValue(isOnScreen)
  useLayoutEffect(() => {
    if (isOnScreen) setRendered(newest.current)
  }, [isOnScreen])
  const update = useCallback(
    (next: T) => {
      newest.current = next
      cancelAnimationFrame(frame.current)
      if (latestIsOnScreen.current) frame.current = requestAnimationFrame(() => setRendered(next))
    },
    [latestIsOnScreen],
  )
  return [rendered, update]
}
