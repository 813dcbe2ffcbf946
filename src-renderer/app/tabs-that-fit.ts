import type { Tab } from '../navigation/tabs.ts'

/** Must match the tab's maximum width in the style sheet. */
const tabMaxPx = 260
const characterPx = 6.8
/** Icon, padding and the gap to the next tab. */
const tabOverheadPx = 42
/** The close button, which only the active tab has. */
const closePx = 20
/** The menu that lists the other tabs. */
const menuPx = 90

/**
 * Returns the tabs that fit into the bar without truncation, in their order. The active tab has priority, then the most recently used.
 * `textOf` returns a tab's full label.
 */
export function tabsThatFit(tabs: readonly Tab[], activeId: string | null, barPx: number, textOf: (tab: Tab) => string): Tab[] {
  const estimateWidthPx = (tab: Tab) => Math.min(tabMaxPx, tabOverheadPx + textOf(tab).length * characterPx)
  const totalPx = tabs.reduce((sum, tab) => sum + estimateWidthPx(tab), closePx)
  if (totalPx <= barPx) return [...tabs]
  const lastUse = (tab: Tab) => (tab.id === activeId ? Number.MAX_SAFE_INTEGER : tab.usedAt)
  const shown = new Set<Tab>()
  let remainingPx = barPx - menuPx - closePx
  for (const tab of tabs.toSorted((a, b) => lastUse(b) - lastUse(a))) {
    remainingPx -= estimateWidthPx(tab)
    // The first tab is shown even if it does not fit.
    if (remainingPx < 0 && shown.size > 0) break
    shown.add(tab)
  }
  return tabs.filter(tab => shown.has(tab))
}
