/**
 * Runs in the page. Names the controls that are not whole: those that stick out of what clips them, and buttons that are narrower than their
 * text. Rows of tables, the tabs of the window and the steps of an experiment scroll sideways on purpose.
 */
export function cutControls(): string[] {
  const scrollsSideways = '[role=grid], [role=table], #root > div > header [role=tablist], ol[aria-live], .monaco-editor'
  const isCutBy = (box: DOMRect, parent: Element | null): boolean => {
    if (parent === null) return false
    const { overflowX, overflowY, position } = getComputedStyle(parent)
    const { left, right, top, bottom } = parent.getBoundingClientRect()
    if (overflowX !== 'visible' && (box.left < left - 1 || box.right > right + 1)) return true
    if (overflowY === 'hidden' && (box.top < top - 1 || box.bottom > bottom + 1)) return true
    // What can be scrolled to is in sight if the part that scrolls is.
    const seen = overflowY === 'auto' ? new DOMRect(box.x, top, box.width, bottom - top) : box
    return position === 'fixed'
      ? seen.left < 0 || seen.right > innerWidth || seen.bottom > innerHeight
      : isCutBy(seen, parent.parentElement)
  }
  const isNarrow = (control: Element): boolean =>
    control.matches('button') &&
    control.scrollWidth > control.clientWidth + 1 &&
    getComputedStyle(control).textOverflow !== 'ellipsis'
  return [...document.querySelectorAll('button, input, textarea, summary, [role=slider]')]
    .filter(control => control.checkVisibility() && control.closest(`${scrollsSideways}, .visually-hidden`) === null)
    .filter(control => isNarrow(control) || isCutBy(control.getBoundingClientRect(), control.parentElement))
    .map(control => (control.getAttribute('aria-label') ?? (control.textContent || control.outerHTML)).slice(0, 80))
}
