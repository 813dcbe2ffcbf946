import { z } from 'zod'
import { formatCount } from '../../shared/text/numbers.ts'
import { HttpError } from '../http/http-error.ts'
import type { RegistryClient } from './client.ts'
import { parseResponse } from './schema-reader.ts'

const itemsMax = 100_000
const pagesMax = 200
const pageItems = 10_000
/**
 * A registry replaces a `limit` above its maximum with its default, so a page with fewer items than requested need not be the last one.
 * Confluent's lowest default is 1,000. Assuming no limit below this one saves a second request for nearly every list.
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
  page: z.ZodType<Item[]>,
  signal?: AbortSignal,
): Promise<PagedList<Item>> {
  const found = new Map<string, Item>()
  for (let pages = 0, offset = 0; pages < pagesMax && found.size <= itemsMax; pages += 1) {
    const query = offset === 0 ? '' : `${path.includes('?') ? '&' : '?'}offset=${offset}&limit=${pageItems}`
    const items = parseResponse(await client.request(`${path}${query}`, signal === undefined ? {} : { signal }), page)
    const sizeBefore = found.size
    for (const item of items) found.set(JSON.stringify(item), item)
    if (items.length < fullPageItemsMin || found.size === sizeBefore) return { items: [...found.values()], cut: null }
    offset += items.length
  }
  const items = [...found.values()].slice(0, itemsMax)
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
