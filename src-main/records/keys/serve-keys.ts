import { noExplanation } from '../../shared/query/explanation.ts'
import { randomUUID } from 'node:crypto'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { emitted, newest } from '../../base/calls/emitted.ts'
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
  readonly seed: number
}

export interface KeyTables {
  /** Scans the keys of a topic into a table, which stays open until the signal aborts. */
  read(reading: KeyTableRequest): AsyncGenerator<KeysProgress, void>
  /** Returns a page of a table, even while it is still loading. Throws NOT_FOUND if the table is closed. */
  page(request: ParsedOf<'keys.page'>): Promise<KeyPage>
}

interface KeyTablesEnv {
  readonly nowMs: () => number
  /** Announces a step that may block the event loop for a long time. */
  readonly busy: (forMs: number) => void
}

export function createKeyTables({ nowMs, busy }: KeyTablesEnv): KeyTables {
  const open = new Map<string, KeyTables['page']>()
  const read = async (reading: KeyTableRequest, emit: (progress: KeysProgress) => void) => {
    const { client, request, decoding, signal, seed } = reading
    const filter = request.filter === null ? undefined : createKeyFilter(request.filter, decoding, client, request)
    const keys = await openKeys({ client, request, filter, signal, seed })
    const table = randomUUID()
    const progress = createProgressReader(keys, filter, nowMs())
    const pages = createPageServer(reading, keys, busy)
    let pendingPage: Promise<unknown> = Promise.resolve()
    open.set(table, async pageRequest => {
      const page = pages(pageRequest)
      pendingPage = page.catch(() => undefined)
      return await page
    })
    const report = (isDone: boolean) => emit({ ...progress(isDone), table })
    try {
      report(false)
      let reportedAtMs = performance.now()
      await keys.read(async () => {
        // Pause the scan while a page is being served, so that the user doesn't wait for it.
        await pendingPage
        if (performance.now() - reportedAtMs < progressIntervalMs) return
        reportedAtMs = performance.now()
        report(false)
      })
      report(true)
      await waitForAbort(signal)
    } finally {
      open.delete(table)
    }
  }
  return {
    read: reading => emitted(reading.signal, (emit, signal) => read({ ...reading, signal }, emit), newest),
    async page(request) {
      const page = open.get(request.table)
      if (page === undefined) throw notFound('this table has expired: refresh the keys')
      return await page(request)
    },
  }
}

const waitForAbort = (signal: AbortSignal): Promise<void> =>
  new Promise(resolve => {
    if (signal.aborted) resolve()
    signal.addEventListener('abort', () => resolve(), { once: true })
  })

function createProgressReader(keys: TopicKeys, filter: KeyFilter | undefined, asOfMs: number) {
  const { table, found, counts } = keys
  const startMs = performance.now()
  return (isDone: boolean): Omit<KeysProgress, 'table'> => {
    const { records, withoutKey, leftOut, bytes } = counts
    const damaged = counts.damaged.summary()
    return {
      isDone,
      asOfMs,
      keys: table.count,
      records,
      withoutKey,
      leftOut,
      bytes,
      undecodable: filter?.counting.undecodable ?? 0,
      firstProblem: filter?.counting.firstProblem ?? null,
      ...(filter?.counting.explain({ isDone, hasTimeRange: false }) ?? { explanation: noExplanation }),
      offsetsDone: found.ranges.reduce((sum, { from, done }) => sum + done - from, 0),
      offsetsTotal: found.offsetsTotal,
      offsetsDeleted: found.offsetsDeleted,
      tookMs: performance.now() - startMs,
      unreadable: found.unreadable,
      coverage: keys.coverage(),
      ...(damaged === undefined ? {} : { damaged }),
    }
  }
}

/** Returns a function that serves pages of the table. The last sort order is cached until more records are read. */
function createPageServer(
  { client, request: { topic }, decoding, signal }: KeyTableRequest,
  keys: TopicKeys,
  busy: KeyTablesEnv['busy'],
): KeyTables['page'] {
  const rows = createKeyRows({ client, topic, keys, decoding, signal })
  const inOrder = createKeyOrder(keys.table, decoding)
  let last: { readonly name: string; readonly chosen: FilteredKeys } | undefined
  const filterAndSort = ({ find, caseSensitive, states, sort, descending }: ParsedOf<'keys.page'>): FilteredKeys => {
    const name = JSON.stringify([find, caseSensitive, states, sort, descending, keys.counts.records])
    if (last?.name === name) return last.chosen
    busy(sortTimeoutMs)
    const chosen = filterKeys(keys, inOrder(), { find, caseSensitive, states }, decoding)
    sortKeys(chosen.ids, keys, { sort, descending })
    last = { name, chosen }
    return chosen
  }
  return async (pageRequest: ParsedOf<'keys.page'>): Promise<KeyPage> => {
    await prepareKeys(keys, decoding)
    const { ids, counts } = filterAndSort(pageRequest)
    const shown = [...ids.subarray(pageRequest.from, pageRequest.from + pageRequest.count)]
    return { rows: await rows.rows(shown, pageRequest.fields), total: ids.length, counts }
  }
}

/** The number of keys sampled to decide whether all are text. A topic usually has a single key format. */
const keysTested = 100

/**
 * Returns a function that lists the key ids in order: null first, then in natural order, or by bytes for binary keys, and ties by
 * partition. Keys added since the previous call are merged in.
 */
function createKeyOrder(table: KeyTable, decoding: Decoding): () => Uint32Array {
  let sorted: Uint32Array = new Uint32Array(0)
  let isText: boolean | undefined
  return () => {
    if (sorted.length === table.count) return sorted
    // Digits in binary keys are not numbers.
    isText ??= !hasBinaryKeys(table, decoding)
    const compare = isText ? compareText : compareBytes
    const inOrder = (a: number, b: number) => table.compareKeys(a, b, compare) || table.partitions[a]! - table.partitions[b]!
    const added = Uint32Array.from({ length: table.count - sorted.length }, (_, index) => sorted.length + index)
    const byStart = prefixOrder(table, added, isText)
    added.sort((a, b) => byStart(a, b) || inOrder(a, b))
    sorted = sorted.length === 0 ? added : mergeSorted(sorted, added, inOrder)
    return sorted
  }
}

function hasBinaryKeys(table: KeyTable, decoding: Decoding): boolean {
  for (let id = 0; id < Math.min(table.count, keysTested); id++) {
    const key = table.key(id)
    if (key !== null && key.length > 0 && decoding.isBinary('key', key)) return true
  }
  return false
}

function mergeSorted(one: Uint32Array, other: Uint32Array, inOrder: (a: number, b: number) => number): Uint32Array {
  const both = new Uint32Array(one.length + other.length)
  let oneAt = 0
  let otherAt = 0
  for (let at = 0; at < both.length; at++) {
    const isOne = otherAt === other.length || (oneAt < one.length && inOrder(one[oneAt]!, other[otherAt]!) < 0)
    both[at] = isOne ? one[oneAt++]! : other[otherAt++]!
  }
  return both
}
