// Serves the key list of a topic. `read` scans the topic into an in-memory table with one entry per key, and reports its progress along
// with the table's id. While that call stays open, `page` returns filtered and sorted rows of the table.
// Within a table, each key has an *id*: 0, 1, 2 and so on, in the order in which the keys were first seen.
// This code runs in a worker process. `decoding` turns the bytes of the topic's keys and values into text.
import { noExplanation } from '../../shared/query/explanation.ts'
import { randomUUID } from 'node:crypto'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { streamEmitted, newest } from '../../base/calls/emitted.ts'
import { notFound } from '../../base/failures.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { KeyPage, KeysProgress } from '../../contract/views/keys.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { filterKeys, prepareKeys, sortKeys, type FilteredKeys } from './choose-keys.ts'
import { createKeyFilter, type KeyFilter } from './key-filter.ts'
import { createKeyRows } from './key-rows.ts'
import { openKeys, type TopicKeys } from './read-keys.ts'
import { compareBytes, compareText, prefixOrder } from './compare-keys.ts'
import type { KeyTable } from './key-table.ts'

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

export function createKeyTables({ nowMs, busy: announceBlockingStep }: KeyTablesEnv): KeyTables {
  /** For each open table, by its id: the function that serves its pages. */
  const pageServers = new Map<string, KeyTables['page']>()
  const scanIntoTable = async (tableRequest: KeyTableRequest, emit: (progress: KeysProgress) => void) => {
    const { client, request, decoding, signal, seed } = tableRequest
    // The filter is the user's search, which the scan applies to the records. A page request can narrow the keys further.
    const filter = request.filter === null ? undefined : createKeyFilter(request.filter, decoding, client, request)
    // The table starts out empty. `keyScan.read` below fills it.
    const keyScan = await openKeys({ client, request, filter, signal, seed })
    const tableId = randomUUID()
    const readProgress = createProgressReader(keyScan, filter, nowMs())
    const servePage = createPageServer(tableRequest, keyScan, announceBlockingStep)
    // Settles when the latest page request has been served.
    let pendingPage: Promise<unknown> = Promise.resolve()
    pageServers.set(tableId, async pageRequest => {
      const page = servePage(pageRequest)
      pendingPage = page.catch(() => undefined)
      return await page
    })
    const report = ({ isDone }: { readonly isDone: boolean }) => emit({ ...readProgress(isDone), table: tableId })
    try {
      report({ isDone: false })
      let reportedAtMs = performance.now()
      // The scan awaits this callback after each fetched chunk.
      await keyScan.read(async () => {
        // Pause the scan while a page is being served, so that the user doesn't wait for it.
        await pendingPage
        if (performance.now() - reportedAtMs < progressIntervalMs) return
        reportedAtMs = performance.now()
        report({ isDone: false })
      })
      report({ isDone: true })
      // Keep the table open until the caller cancels.
      await waitForAbort(signal)
    } finally {
      pageServers.delete(tableId)
    }
  }
  return {
    // `streamEmitted` turns the callback into a stream. With `newest`, a slow consumer receives only the latest progress.
    read: tableRequest =>
      streamEmitted(tableRequest.signal, (emit, signal) => scanIntoTable({ ...tableRequest, signal }, emit), newest),
    async page(request) {
      const servePage = pageServers.get(request.table)
      if (servePage === undefined) throw notFound('this table has expired: refresh the keys')
      return await servePage(request)
    },
  }
}

const waitForAbort = (signal: AbortSignal): Promise<void> =>
  new Promise(resolve => {
    if (signal.aborted) resolve()
    signal.addEventListener('abort', () => resolve(), { once: true })
  })

/** Returns a function that takes a snapshot of the scan's counters. */
function createProgressReader(keyScan: TopicKeys, filter: KeyFilter | undefined, asOfMs: number) {
  const { table, keyRanges, counts } = keyScan
  const startMs = performance.now()
  return (isDone: boolean): Omit<KeysProgress, 'table'> => {
    // `withoutKey` counts the records with a null key, and `leftOut` those whose keys did not fit into the table.
    const { records, withoutKey, leftOut, bytes } = counts
    const damagedBatches = counts.damaged.summary()
    return {
      isDone,
      asOfMs,
      keys: table.count,
      records,
      withoutKey,
      leftOut,
      bytes,
      ...describeFilterResults(filter, isDone),
      // There is one offset range per partition. `done` is the offset up to which the scan has read it.
      offsetsDone: keyRanges.ranges.reduce((sum, { from, done }) => sum + done - from, 0),
      offsetsTotal: keyRanges.offsetsTotal,
      offsetsDeleted: keyRanges.offsetsDeleted,
      tookMs: performance.now() - startMs,
      // These two tell the user which partitions cannot be read, and what else the result leaves out.
      unreadable: keyRanges.unreadable,
      coverage: keyScan.coverage(),
      ...(damagedBatches === undefined ? {} : { damaged: damagedBatches }),
    }
  }
}

/** Says on how many records the filter has failed, why it failed first, and how the user's query was understood. */
function describeFilterResults(filter: KeyFilter | undefined, isDone: boolean) {
  if (filter === undefined) return { undecodable: 0, firstProblem: null, explanation: noExplanation }
  const { counting } = filter
  return {
    undecodable: counting.undecodable,
    firstProblem: counting.firstProblem,
    ...counting.explain({ isDone, hasTimeRange: false }),
  }
}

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

/** The number of keys sampled to decide whether all are text. A topic usually has a single key format. */
const sampledKeysMax = 100

/**
 * Returns a function that lists the key ids, sorted by key. The null key comes first. Text keys are in natural order (`a2` before `a10`),
 * binary keys in byte order, and equal keys in partition order. Each call sorts only the new keys, and merges them in.
 */
function createKeyOrder(table: KeyTable, decoding: Decoding): () => Uint32Array {
  let sortedIds: Uint32Array = new Uint32Array(0)
  let isText: boolean | undefined
  return () => {
    if (sortedIds.length === table.count) return sortedIds
    isText ??= !hasBinaryKeys(table, decoding)
    const compare = isText ? compareText : compareBytes
    // The same key has one entry for each partition that it occurs in.
    const compareIds = (a: number, b: number) => table.compareKeys(a, b, compare) || table.partitions[a]! - table.partitions[b]!
    // Ids are consecutive, so the new keys are those from `sortedIds.length` on.
    const newIds = Uint32Array.from({ length: table.count - sortedIds.length }, (_, index) => sortedIds.length + index)
    // Comparing the first bytes is fast, and decides most pairs.
    const comparePrefixes = prefixOrder(table, newIds, isText)
    newIds.sort((a, b) => comparePrefixes(a, b) || compareIds(a, b))
    sortedIds = sortedIds.length === 0 ? newIds : mergeSorted(sortedIds, newIds, compareIds)
    return sortedIds
  }
}

function hasBinaryKeys(table: KeyTable, decoding: Decoding): boolean {
  for (let id = 0; id < Math.min(table.count, sampledKeysMax); id++) {
    const key = table.key(id)
    if (key !== null && key.length > 0 && decoding.isBinary('key', key)) return true
  }
  return false
}

function mergeSorted(left: Uint32Array, right: Uint32Array, compareIds: (a: number, b: number) => number): Uint32Array {
  const merged = new Uint32Array(left.length + right.length)
  let leftAt = 0
  let rightAt = 0
  for (let at = 0; at < merged.length; at++) {
    const takesLeft = rightAt === right.length || (leftAt < left.length && compareIds(left[leftAt]!, right[rightAt]!) < 0)
    merged[at] = takesLeft ? left[leftAt++]! : right[rightAt++]!
  }
  return merged
}
