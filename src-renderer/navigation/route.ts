// A route identifies what a tab shows, such as `{ kind: 'group', connection: 'local', group: 'billing' }`. Its URL is
// `#/CONNECTION/KIND/…`, or `#/KIND/…` for a global page, which belongs to no connection. A page's `address` converts the route's other
// fields to and from the remaining URL segments.
import { texts } from '../common/texts.ts'
import type { Address } from './addresses.ts'
import { pageOf, pages, type PageKind, type Route } from './pages.ts'
import { applyRange } from './route-range.ts'
import { formatRangeSuffix, splitRangeSuffix } from './time-range.ts'
import { formatTopicSetTitle, toTopicSetId } from './topic-set.ts'

/** Identifies a page: all views of a topic have the same id. */
export function routeId(route: Route): string {
  const name = route.kind === 'messages' ? toTopicSetId(route.topics) : findResourceName(route)
  return [route.kind, ...('connection' in route ? [route.connection] : []), ...(name === undefined ? [] : [name])].join(' ')
}

/** The topic, group, subject or connector that the page is about. */
function findResourceName(route: Route): string | undefined {
  if ('topic' in route) return route.topic
  if ('group' in route) return route.group
  if ('connector' in route) return route.connector
  return 'subject' in route ? route.subject : undefined
}

export function pageTitle(route: Route): string {
  const name = findResourceName(route)
  if (route.kind === 'produce') return texts.produce(route.topic)
  if (route.kind === 'messages') return [route.shown?.query, formatTopicSetTitle(route.topics)].filter(Boolean).join(' · ')
  // Kafka allows a group to have an empty id.
  if (name === '') return texts.noGroupId
  return name ?? pageOf(route.kind).title
}

/** For example `#/local/topic/orders/messages`, with every part percent-encoded. */
export function routeToHash(route: Route): string {
  const address = pageOf(route.kind).address as Address<Route> | undefined
  const parts = [...('connection' in route ? [route.connection] : []), route.kind, ...(address?.write(route) ?? [])]
  // Half of a surrogate pair, as in pasted text that was cut off, cannot be encoded.
  const path = parts.map(part => encodeURIComponent(part.replace(/\p{Surrogate}/gu, '\uFFFD'))).join('/')
  return `#/${path}${formatRangeSuffix('range' in route ? route.range : undefined)}`
}

/** Returns undefined if the hash matches no page. */
export function routeFromHash(hash: string): Route | undefined {
  const { path, range } = splitRangeSuffix(hash)
  const route = parsePath(path)
  return route && range ? applyRange(route, range, Date.now()) : route
}

function parsePath(hash: string): Route | undefined {
  if (!hash.startsWith('#/')) return undefined
  const [first = '', ...rest] = decodeSegments(hash.slice(2))
  if (isPage(first) && pageOf(first).isGlobal) {
    const hasUnexpectedSegments = pageOf(first).address === undefined && rest.length > 0
    return hasUnexpectedSegments ? undefined : parseRoute(first, {}, rest)
  }
  const [kind = '', ...segments] = rest
  if (first === '' || !isPage(kind) || pageOf(kind).isGlobal) return undefined
  return parseRoute(kind, { connection: first }, segments)
}

const isPage = (name: string): name is PageKind => Object.hasOwn(pages, name)

function parseRoute(kind: PageKind, common: { readonly connection?: string }, parts: readonly string[]): Route | undefined {
  const address = pageOf(kind).address as Address<object> | undefined
  const pageFields = address === undefined ? {} : address.read(parts)
  return pageFields === undefined ? undefined : ({ kind, ...common, ...pageFields } as Route)
}

export function decodeSegments(path: string): string[] {
  try {
    return path.split('/').map(part => decodeURIComponent(part))
  } catch {
    return []
  }
}
