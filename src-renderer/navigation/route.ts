import { texts } from '../common/texts.ts'
import type { Address } from './addresses.ts'
import { pageOf, pages, type PageKind, type Route } from './pages.ts'

/** Routes with the same id share a tab, so all views of a topic do. */
export function routeId(route: Route): string {
  const name = nameOf(route)
  return [route.kind, ...('connection' in route ? [route.connection] : []), ...(name === undefined ? [] : [name])].join(' ')
}

/** The topic, group, subject or connector that the page is about. */
function nameOf(route: Route): string | undefined {
  if ('topic' in route) return route.topic
  if ('group' in route) return route.group
  if ('connector' in route) return route.connector
  return 'subject' in route ? route.subject : undefined
}

export function pageTitle(route: Route): string {
  const name = nameOf(route)
  if (route.kind === 'produce') return texts.produce(route.topic)
  return name === '' ? texts.noGroupId : (name ?? pageOf(route.kind).title)
}

/** For example `#/local/topic/orders/messages`, with every part percent-encoded. */
export function routeToHash(route: Route): string {
  const address = pageOf(route.kind).address as Address<Route> | undefined
  const parts = [...('connection' in route ? [route.connection] : []), route.kind, ...(address?.write(route) ?? [])]
  return `#/${parts.map(part => encodeURIComponent(part)).join('/')}`
}

/** Returns undefined if the hash matches no page. */
export function routeFromHash(hash: string): Route | undefined {
  if (!hash.startsWith('#/')) return undefined
  const [first = '', ...after] = decodedParts(hash.slice(2))
  if (isPage(first) && pageOf(first).isGlobal)
    return pageOf(first).address === undefined && after.length > 0 ? undefined : routeWith(first, {}, after)
  const [kind = '', ...choice] = after
  if (first === '' || !isPage(kind) || pageOf(kind).isGlobal) return undefined
  return routeWith(kind, { connection: first }, choice)
}

const isPage = (name: string): name is PageKind => Object.hasOwn(pages, name)

function routeWith(kind: PageKind, common: { readonly connection?: string }, parts: readonly string[]): Route | undefined {
  const address = pageOf(kind).address as Address<object> | undefined
  const choice = address === undefined ? {} : address.read(parts)
  return choice === undefined ? undefined : ({ kind, ...common, ...choice } as Route)
}

function decodedParts(path: string): string[] {
  try {
    return path.split('/').map(part => decodeURIComponent(part))
  } catch {
    return []
  }
}
