import { type RefObject, useEffect } from 'react'
import { useIsSampledInTurns } from '../../common/cluster/cluster-state.ts'
import { useOnScreen } from '../../common/monitoring/use-on-screen.ts'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import type { TreeItem } from './tree-items.ts'

/** Reports the topics and groups that are scrolled into view in the sidebar. `tree` has one `treeitem` for each item. */
export function useVisibleItems(connection: string, tree: RefObject<HTMLElement | null>, items: readonly TreeItem[]): void {
  const report = useOnScreen(connection)
  const isSampledInTurns = useIsSampledInTurns(connection)
  const latest = useLatestValue(items)
  const keys = items.map(item => item.key).join('\n')
  useEffect(() => {
    if (!isSampledInTurns) return undefined
    const rows = [...(tree.current?.querySelectorAll('[role=treeitem]') ?? [])]
    const visible = new Set<Element>()
    const observer = new IntersectionObserver(entries => {
      for (const { target, isIntersecting } of entries)
        if (isIntersecting) visible.add(target)
        else visible.delete(target)
      const shown = latest.current.filter((_, at) => visible.has(rows[at] as Element))
      const listNames = (kind: TreeItem['kind']) => shown.filter(item => item.kind === kind).map(item => item.label)
      report({ groups: listNames('group'), topics: listNames('topic') })
    })
    for (const row of rows) observer.observe(row)
    return () => observer.disconnect()
  }, [isSampledInTurns, keys, tree, latest, report])
}
