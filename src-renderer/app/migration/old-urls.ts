// Rewrites the URLs of earlier releases as today's.
import * as z from 'zod/mini'
import type { ClusterLink } from '../../../src-main/shared/cluster-link.ts'
import { formatOperand, formatWord } from '../../../src-main/shared/query/query-text.ts'
import { dayMs, hourMs } from '../../../src-main/shared/time/time-units.ts'
import { draftSchema, emptyDraft } from '../../common/query-box/query-draft.ts'
import { searchFromUrlState, searchToUrlState } from '../../features/messages/scan/search.ts'
import { isWholeNumber } from '../../navigation/addresses.ts'
import type { Route } from '../../navigation/pages.ts'
import { historyRoute } from '../../navigation/record-route.ts'
import { decodeSegments, routeFromHash, routeToHash } from '../../navigation/route.ts'
import { splitRangeSuffix } from '../../navigation/time-range.ts'
import { omitUndefined } from '../../navigation/timeline-route.ts'
import type { MessagesShown } from '../../navigation/topic-address.ts'
import { hasMessageList, toTopicSetRoute } from '../../navigation/topic-set.ts'
import { formToQuery, mergeForm, urlFormToQuery } from './old-searches.ts'

/** Returns any other URL unchanged. `readField` reads the saved state of the URL's tab. */
export function migrateUrl(url: string, readField: (page: string, name: string) => unknown = () => undefined): string {
  const segments = decodeSegments(splitRangeSuffix(url).path)
  const [, connection = '', page, ...options] = segments
  const route = routeFromHash(url)
  if (route === undefined && page === 'trace' && connection !== '')
    return routeToHash(migrateTrace(connection, options, name => readField(`trace ${connection}`, name)))
  // Other clusters had their slices at this URL.
  if (route?.kind === 'snapshots' && connection !== 'local') return routeToHash({ kind: 'slices', connection })
  if (route === undefined || !hasMessageList(route)) return url
  // Pairs of a name and a value follow the page's own segments.
  const pairs = segments.slice(routeToHash({ ...route, shown: {} }).split('/').length)
  const read = (name: string) => pairs.findLast((_, index) => index % 2 === 1 && pairs[index - 1] === name)
  // `search` was the submitted form. What narrowed the rows was in `filter` if it was plain text, and otherwise in `typed`.
  const [search, filter, typed] = ['search', 'filter', 'typed'].map(read)
  if ((search ?? filter ?? typed) === undefined) return url
  const shown = route.shown ?? {}
  const narrowing = filter === undefined ? urlFormToQuery(typed) : formToQuery({ text: filter })
  const hasQuery = (shown.query ?? shown.draft) !== undefined
  const box = hasQuery ? searchFromUrlState(shown, Date.now()) : { draft: narrowing ?? emptyDraft, submitted: null }
  return routeToHash({ ...route, shown: omitUndefined({ ...shown, ...searchToUrlState(mergeForm(search, box)) }) })
}

/** Up to 0.7.0, a restored tab kept its old URL, and so did the links that were copied from it. */
export function migrateLink(link: ClusterLink): ClusterLink {
  const url = migrateUrl(`#/local/${link.page.map(encodeURIComponent).join('/')}`)
  return { ...link, page: decodeSegments(url).slice(2) }
}

const traceSearch = z.object({
  query: draftSchema,
  range: z.enum(['around', 'quarter', 'hour', 'day', 'week', 'all']),
  topic: z.optional(z.string()),
  aroundMs: z.nullable(z.number()),
})
type TraceSearch = z.infer<typeof traceSearch>

/**
 * Up to 0.5.0, the page `trace` searched all topics. Its segments name a search, as in `key/C-1004`, or a record, as in
 * `record/orders/3/512404`. A search that the user had typed was in the tab's state instead.
 */
function migrateTrace(connection: string, [kind, ...segments]: readonly string[], readField: (name: string) => unknown): Route {
  const [topic, partition, offset, keyword, epoch] = segments
  if (kind === 'record' && topic && isWholeNumber(partition) && isWholeNumber(offset)) {
    const leaderEpoch = keyword === 'epoch' && isWholeNumber(epoch) && { leaderEpoch: Number(epoch) }
    return historyRoute(connection, { topic, partition: Number(partition), offset: Number(offset), ...leaderEpoch })
  }
  const search =
    kind === undefined ? z.safeParse(traceSearch, readField('search.request')).data : parseTraceSearch(kind, segments)
  const draft = kind === undefined ? z.safeParse(draftSchema, readField('search.query')).data : undefined
  const shown = {
    // That page also listed the records of open and aborted transactions.
    ...(search && { ...toStart(search), isolation: 'read-uncommitted', query: search.query.text }),
    ...(draft && { draft: draft.text }),
    ...((search?.query.caseSensitive || draft?.caseSensitive) && { case: 'match' }),
  }
  const names = search?.topic === undefined ? undefined : [search.topic]
  return { ...toTopicSetRoute(connection, names ? { kind: 'names', names } : { kind: 'all' }), shown }
}

function parseTraceSearch(scope: string, [text, time]: readonly string[]): TraceSearch | undefined {
  if (!text || (scope !== 'any' && scope !== 'key' && scope !== 'headers')) return undefined
  const operand = formatOperand(text)
  const query = { any: formatWord(text), key: `key:${operand}`, headers: `header.*:*${operand}*` }[scope]
  const aroundMs = isWholeNumber(time) ? Number(time) : null
  return { query: { text: query, caseSensitive: true }, range: aroundMs === null ? 'hour' : 'around', aroundMs }
}

function toStart({ range, aroundMs }: TraceSearch): MessagesShown {
  if (range === 'week') return { start: 'time', timestampMs: Date.now() - 7 * dayMs }
  if (range !== 'around') return { start: { quarter: 'last-15m', hour: 'last-1h', day: 'last-1d', all: 'oldest' }[range] }
  const middleMs = aroundMs ?? Date.now()
  return { start: 'between', timestampMs: Math.max(0, middleMs - hourMs), untilMs: middleMs + hourMs }
}
