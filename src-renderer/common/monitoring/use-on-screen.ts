import { useCallback, useEffect, useRef } from 'react'
import { shownNamesMax } from '../../../src-main/contract/limits.ts'
import { useIsActiveTab } from '../../bridge/active.ts'
import { bridge } from '../../bridge/bridge.ts'
import { useIsSampledInTurns } from '../cluster/cluster-state.ts'

/** Short enough that scrolling takes effect soon. */
const checkIntervalMs = 500
/** Unchanged names are reported again, because the sampler forgets them after 12 s. */
const repeatAfterMs = 4_000

interface VisibleNames {
  readonly groups?: readonly string[]
  readonly topics?: readonly string[]
}

/**
 * Tells the main process which rows of a list are visible. A cluster that is too large to be read in each poll is sampled in
 * turns, and the visible rows then come first. Call the returned function whenever the visible rows change; it causes no render.
 */
export function useOnScreen(connection: string): (names: VisibleNames) => void {
  const visibleNames = useRef<VisibleNames>({})
  const isSampledInTurns = useIsSampledInTurns(connection)
  const isActive = useIsActiveTab()
  useEffect(() => {
    if (!isSampledInTurns || !isActive) return undefined
    let lastReport = { key: '', atMs: 0 }
    const report = () => {
      const groups = visibleNames.current.groups?.slice(0, shownNamesMax) ?? []
      const topics = visibleNames.current.topics?.slice(0, shownNamesMax) ?? []
      const key = JSON.stringify([groups.toSorted(), topics.toSorted()])
      const isDue = key !== lastReport.key || performance.now() - lastReport.atMs >= repeatAfterMs
      if (!isDue || groups.length + topics.length === 0 || document.hidden) return
      lastReport = { key, atMs: performance.now() }
      // A failure is ignored. The rows are only refreshed later, and the report is repeated soon.
      bridge.call('cluster.show', { connection, groups, topics }).catch(() => undefined)
    }
    report()
    const timer = setInterval(report, checkIntervalMs)
    return () => clearInterval(timer)
  }, [connection, isSampledInTurns, isActive])
  return useCallback(names => {
    visibleNames.current = names
  }, [])
}
