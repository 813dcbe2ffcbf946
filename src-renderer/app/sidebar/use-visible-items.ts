import { type RefObject, useEffect } from 'react'
import { useIsSampledInTurns } from '../../common/cluster/cluster-state.ts'
import { useOnScreen } from '../../common/monitoring/use-on-screen.ts'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import type { TreeItem } from './tree-items.ts'

/**
 * Reports the topics and groups that are scrolled into view in the sidebar. A large cluster is polled a part at a time,
 * starting with the names on screen. `tree` has one `treeitem` element for each item.
 */
export function useVisibleItems(connection: string, tree: RefObject<HTMLElement | null>, items: readonly TreeItem[]): void {
  const reportVisibleNames = useOnScreen(connection)
  const isSampledInTurns = useIsSampledInTurns(connection)
  const latestItems = useLatestValue(items)
  // The rows are observed anew only when their keys change.
  const itemKeys = items.map(item => item.key).join('\n')
  useEffect(() => {
    if (!isSampledInTurns) return undefined
    const rows = [...(tree.current?.querySelectorAll('[role=treeitem]') ?? [])]
    const visibleRows = new Set<Element>()
    const observer = new IntersectionObserver(entries => {
      for (const { target, isIntersecting } of entries)
        if (isIntersecting) visibleRows.add(target)
        else visibleRows.delete(target)
      const visibleItems = latestItems.current.filter((_, index) => visibleRows.has(rows[index] as Element))
      const listNames = (kind: TreeItem['kind']) => visibleItems.filter(item => item.kind === kind).map(item => item.label)
      reportVisibleNames({ groups: listNames('group'), topics: listNames('topic') })
    })
    for (const row of rows) observer.observe(row)
    return () => observer.disconnect()
  }, [isSampledInTurns, itemKeys, tree, latestItems, reportVisibleNames])
}
