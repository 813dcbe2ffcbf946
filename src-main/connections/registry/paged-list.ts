import { z } from 'zod'
import { formatCount } from '../../shared/text/numbers.ts'
import { HttpError } from '../http/http-error.ts'
import type { RegistryClient } from './client.ts'
import { parseResponse } from './schema-reader.ts'

const itemsMax = 100_000
const pagesMax = 200
const pageItems = 10_000
/**
 * A page with fewer items than this is taken to be the last one. Having fewer than `pageItems` proves nothing, because a registry replaces
 * a `limit` above its maximum with its default. Confluent's lowest default is 1,000.
 */
const fullPageItemsMin = 100

export interface PagedList<Item> {
  readonly items: readonly Item[]
  /** Says what is missing if the list is too long to be read completely. */
  readonly cut: string | null
}

/** Reads a list with `offset` and `limit`. A registry that ignores them repeats its items, which ends the list. Throws HttpError. */
export async function fetchPagedList<Item>(
  client: Pick<RegistryClient, 'request'>,
  path: string,
  pageSchema: z.ZodType<Item[]>,
  signal?: AbortSignal,
): Promise<PagedList<Item>> {
  const itemsByJson = new Map<string, Item>()
  for (let pageCount = 0, offset = 0; pageCount < pagesMax && itemsByJson.size <= itemsMax; pageCount += 1) {
    const query = offset === 0 ? '' : `${path.includes('?') ? '&' : '?'}offset=${offset}&limit=${pageItems}`
    const items = parseResponse(await client.request(`${path}${query}`, signal === undefined ? {} : { signal }), pageSchema)
    const sizeBefore = itemsByJson.size
    for (const item of items) itemsByJson.set(JSON.stringify(item), item)
    const hasNewItems = itemsByJson.size > sizeBefore
    if (items.length < fullPageItemsMin || !hasNewItems) return { items: [...itemsByJson.values()], cut: null }
    offset += items.length
  }
  const items = [...itemsByJson.values()].slice(0, itemsMax)
  return { items, cut: `all but the first ${formatCount(items.length)}` }
}

/** Like `fetchPagedList`, for callers that cannot use a part of the list. */
export async function fetchWholeList<Item>(...request: Parameters<typeof fetchPagedList<Item>>): Promise<readonly Item[]> {
  const { items, cut } = await fetchPagedList(...request)
  if (cut !== null) throw new HttpError('refused', `the list has more than ${formatCount(items.length)} entries`)
  return items
}

export const fetchSubjectNames = (client: RegistryClient, signal?: AbortSignal): Promise<PagedList<string>> =>
  fetchPagedList(client, '/subjects', z.array(z.string()), signal)
