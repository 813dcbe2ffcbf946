const activePage = () => document.querySelector<HTMLElement>('main > [role=tabpanel]:not([hidden])')

/** Returns the focus to the element that opened a dialog, or else to the active page. If something else has taken it, it stays there. */
export function returnFocus(opener: Element | null): void {
  if (document.activeElement === document.body && opener instanceof HTMLElement) opener.focus({ preventScroll: true })
  if (document.activeElement === document.body) activePage()?.focus({ preventScroll: true })
}

/** What counts as a page's main control, best first. */
const mainControls = [
  'input:is([type=text], [type=search], :not([type])):enabled, textarea[role=combobox]',
  '[role=grid]',
  'button:enabled:not([tabindex="-1"])',
]
const loadingMaxMs = 5_000

/**
 * Moves the focus to the active page, and on to its main control once the page has loaded, unless the user or a dialog has taken the
 * focus by then. `region` is the label of the part of the page to look in.
 */
export function focusMainControl(region?: string): void {
  const deadlineMs = performance.now() + loadingMaxMs
  const advance = (page: HTMLElement) => {
    if (document.activeElement !== page || performance.now() > deadlineMs) return
    const scope = region === undefined ? page : page.querySelector(`[aria-label="${region}"]`)
    if (scope !== null && scope.querySelector('[data-loading]') === null) findMainControl(scope)?.focus()
    requestAnimationFrame(() => advance(page))
  }
  // A page that was just opened is rendered by the next frame.
  requestAnimationFrame(() => {
    const page = activePage()
    if (page === null || document.activeElement?.closest('[role=dialog], [role=menu]')) return
    page.focus({ preventScroll: true })
    advance(page)
  })
}

const findMainControl = (scope: Element): HTMLElement | undefined =>
  mainControls.flatMap(selector => [...scope.querySelectorAll<HTMLElement>(selector)]).find(it => it.checkVisibility())
