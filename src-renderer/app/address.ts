// Keeps the browser's address bar and the app's active tab in sync. The URL's hash encodes a route, such as a topic's page.
import { routeFromHash, routeToHash } from '../navigation/route.ts'
import type { Route } from '../navigation/pages.ts'
import { openPage, useTabs } from '../navigation/tabs.ts'
import { takeToken } from '../bridge/token.ts'

/** The route in the address bar, held until the previous session's tabs are restored. */
let requestedRoute: ReturnType<typeof routeFromHash>
/** True once the tabs are restored. From then on, a new URL opens its page at once. */
let isFollowing = false

/** Call this first, so that no change of the URL is missed. */
export function watchAddress(): void {
  // Removes the authentication token from the URL, and stores it.
  takeToken()
  requestedRoute = routeFromHash(location.hash)
  window.addEventListener('hashchange', ({ newURL }) => {
    // Use the event's URL, because a page may have changed `location` since.
    const route = routeFromHash(new URL(newURL).hash)
    if (route === undefined) return
    if (isFollowing) openPage(route)
    else requestedRoute = route
  })
}

/** Returns a route's hash without the view state of a topic's page (`shown`), such as its filter. */
const toPageHash = (route: Route): string => routeToHash(route.kind === 'topic' ? { ...route, shown: {} } : route)

export function openRequestedPage(): void {
  if (requestedRoute !== undefined) openPage(requestedRoute)
  requestedRoute = undefined
}

/**
 * Shows the route of the active tab in the address bar, so that copied links and the browser's Back and Forward work. Opens the page when
 * the user enters a URL.
 */
export function followAddress(): () => void {
  openRequestedPage()
  isFollowing = true
  const updateAddress = ({ tabs, activeId }: ReturnType<typeof useTabs.getState>) => {
    const active = tabs.find(tab => tab.id === activeId)
    const hash = active === undefined ? '' : routeToHash(active.route)
    if (hash === location.hash) return
    const previousRoute = routeFromHash(location.hash)
    // No history entry is added if the URL had no route yet, as when the tabs are restored. Nor is one added for a change within
    // a page, such as each letter typed into a filter.
    const replacesEntry =
      previousRoute === undefined || (active !== undefined && toPageHash(previousRoute) === toPageHash(active.route))
    history[replacesEntry ? 'replaceState' : 'pushState'](null, '', `${location.pathname}${hash}`)
  }
  updateAddress(useTabs.getState())
  const unsubscribe = useTabs.subscribe(updateAddress)
  return () => {
    unsubscribe()
    isFollowing = false
  }
}
