import { isDesktop } from '../bridge/port.ts'
import { texts } from '../common/texts.ts'
import { copyText } from '../widgets/input/clipboard.ts'
import type { Route } from './pages.ts'
import { routeToHash } from './route.ts'

/** Copies a link to a page, never with the token. The desktop app has no URL that a browser could open, so it copies only the hash. */
export function copyLink(route: Route): void {
  if (isDesktop()) void copyText(routeToHash(route), texts.linkCopiedInDesktop)
  else void copyText(`${location.origin}${location.pathname}${routeToHash(route)}`, texts.linkCopied)
}
