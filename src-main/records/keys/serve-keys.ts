// Serves the key list of a topic. `read` scans the topic into an in-memory table with one entry per key, and reports its progress along
// with the table's id. While that call stays open, `page` returns filtered and sorted rows of the table.
// Within a table, each key has an *id*: 0, 1, 2 and so on, in the order in which the keys were first seen.
// This code runs in a worker process. `decoding` turns the bytes of the topic's keys and values into text.
import { randomUUID } from 'node:crypto'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { streamEmitted, keepNewestItem } from '../../base/calls/emitted.ts'
import { notFound } from '../../base/failures.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { KeyPage, KeysProgress } from '../../contract/views/keys.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { filterKeys, prepareKeys, sortKeys, type FilteredKeys } from './choose-keys.ts'
import { createKeyFilter } from './key-filter.ts'
import { createKeyRows } from './key-rows.ts'
import { openKeys, type TopicKeys } from './read-keys.ts'
import { createKeyOrder } from './key-order.ts'
import { createKeyProgressReader } from './key-scan-progress.ts'

const progressIntervalMs = 200
/** Sorting a million keys takes a second or two, and longer on a busy machine. */
const sortTimeoutMs = 20_000

interface KeyTableRequest {
  readonly client: KafkaClient
  readonly request: ParsedOf<'keys.read'>
  readonly decoding: Decoding
  readonly signal: AbortSignal
  /** The seed of the table's hash function. */
  readonly seed: number
}

export interface KeyTables {
  /** Scans the keys of a topic into a table, which stays open until the signal aborts. */
  read(tableRequest: KeyTableRequest): AsyncGenerator<KeysProgress, void>
  /** Returns a page of a table, even while it is still loading. Throws NOT_FOUND if the table is closed. */
  page(request: ParsedOf<'keys.page'>): Promise<KeyPage>
}

interface KeyTablesEnv {
  readonly nowMs: () => number
  /** Announces a step that may block the event loop for this long, so that the worker is not taken to be stuck. */
  readonly busy: (forMs: number) => void
}

/** For each open table, by its id: the function that serves its pages. */
type PageServers = Map<string, KeyTables['page']>

export function createKeyTables(env: KeyTablesEnv): KeyTables {
  const pageServers: PageServers = new Map()
  return {
    read(tableRequest) {
      const scan = (emit: (progress: KeysProgress) => void, signal: AbortSignal) =>
        scanAndServe({ ...tableRequest, signal }, env, pageServers, emit)
      // This turns the calls of `emit` into a stream. With `keepNewestItem`, a slow consumer receives only the latest progress.
      return streamEmitted(tableRequest.signal, scan, keepNewestItem)
    },
    async page(request) {
      const servePage = pageServers.get(request.table)
      if (servePage === undefined) throw notFound('this table has expired: refresh the keys')
      return await servePage(request)
    },
  }
}

/** Scans the topic into a new table, which is listed in `pageServers` from the start of the scan until the signal aborts. */
async function scanAndServe(
  tableRequest: KeyTableRequest,
  { nowMs, busy: announceBlockingStep }: KeyTablesEnv,
  pageServers: PageServers,
  emit: (progress: KeysProgress) => void,
): Promise<void> {
  const { client, request, decoding, signal, seed } = tableRequest
  // The filter is the user's search, which the scan applies to the records. A page request can narrow the keys further.
  const filter = request.filter === null ? undefined : createKeyFilter(request.filter, decoding, client, request)
  // The table starts out empty. `runScan` below fills it.
  const keyScan = await openKeys({ client, request, filter, signal, seed })
  const tableId = randomUUID()
  const readProgress = createKeyProgressReader(keyScan, filter, nowMs())
  const servePage = createPageServer(tableRequest, keyScan, announceBlockingStep)

  // This promise resolves when the latest page request has ended, with or without success.
  let pendingPage: Promise<unknown> = Promise.resolve()
  pageServers.set(tableId, async pageRequest => {
    const page = servePage(pageRequest)
    pendingPage = page.catch(() => undefined)
    return await page
  })
  try {
    await runScan(keyScan, {
      waitForPage: () => pendingPage,
      report: ({ isDone }) => emit({ ...readProgress(isDone), table: tableId }),
    })
    await waitForAbort(signal)
  } finally {
    pageServers.delete(tableId)
  }
}

interface ScanCallbacks {
  readonly waitForPage: () => Promise<unknown>
  readonly report: (state: { readonly isDone: boolean }) => void
}

/** Reads the whole topic, and reports the progress at the start, at intervals and at the end. */
async function runScan(keyScan: TopicKeys, { waitForPage, report }: ScanCallbacks): Promise<void> {
  report({ isDone: false })
  let reportedAtMs = performance.now()
  // The scan awaits this callback after each fetched chunk.
  await keyScan.read(async () => {
    // Pause the scan while a page is being served, so that the user doesn't wait for the scan.
    await waitForPage()
    if (performance.now() - reportedAtMs < progressIntervalMs) return
    reportedAtMs = performance.now()
    report({ isDone: false })
  })
  report({ isDone: true })
}

const waitForAbort = (signal: AbortSignal): Promise<void> =>
  new Promise(resolve => {
    if (signal.aborted) resolve()
    signal.addEventListener('abort', () => resolve(), { once: true })
  })

/** Returns a function that serves pages of the table. The last sort order is cached until more records are read. */
function createPageServer(
  { client, request: { topic }, decoding, signal }: KeyTableRequest,
  keyScan: TopicKeys,
  announceBlockingStep: KeyTablesEnv['busy'],
): KeyTables['page'] {
  const keyRows = createKeyRows({ client, topic, keys: keyScan, decoding, signal })
  const listIdsInOrder = createKeyOrder(keyScan.table, decoding)
  let lastResult: { readonly cacheKey: string; readonly filteredKeys: FilteredKeys } | undefined
  const filterAndSort = ({ find, caseSensitive, states, sort, descending }: ParsedOf<'keys.page'>): FilteredKeys => {
    const cacheKey = JSON.stringify([find, caseSensitive, states, sort, descending, keyScan.counts.records])
    if (lastResult?.cacheKey === cacheKey) return lastResult.filteredKeys
    announceBlockingStep(sortTimeoutMs)
    // The ids start out sorted by key. `sortKeys` then applies the requested column and direction, in place.
    const filteredKeys = filterKeys(keyScan, listIdsInOrder(), { find, caseSensitive, states }, decoding)
    sortKeys(filteredKeys.ids, keyScan, { sort, descending })
    lastResult = { cacheKey, filteredKeys }
    return filteredKeys
  }
  return async (pageRequest: ParsedOf<'keys.page'>): Promise<KeyPage> => {
    // Detects the format of the keys, and loads their schemas.
    await prepareKeys(keyScan, decoding)
    const { ids, counts } = filterAndSort(pageRequest)
    const pageIds = [...ids.subarray(pageRequest.from, pageRequest.from + pageRequest.count)]
    return { rows: await keyRows.rows(pageIds, pageRequest.fields), total: ids.length, counts }
  }
}
