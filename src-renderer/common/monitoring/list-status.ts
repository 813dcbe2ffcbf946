import { createContext, useContext, useLayoutEffect } from 'react'
import { useIsActiveTab } from '../../bridge/active.ts'

/** What a topic's page needs to know about its list of records. */
export interface ListStatus {
  /** The first rows have arrived, or the list is not waiting for any. */
  readonly isSettled: boolean
  readonly isEmpty: boolean
  /** The inspector is below the list, so height is scarce. */
  readonly isCramped: boolean
}

export const ListStatusContext = createContext<((flag: keyof ListStatus, isSet: boolean) => void) | null>(null)

/** Sets a flag for as long as the calling component is on screen. */
export function useReportListStatus(flag: keyof ListStatus, isSet: boolean): void {
  const report = useContext(ListStatusContext)
  const isOnScreen = useIsActiveTab()
  useLayoutEffect(() => {
    if (report === null || !isSet || !isOnScreen) return undefined
    report(flag, true)
    return () => report(flag, false)
  }, [report, flag, isSet, isOnScreen])
}
