import { randomUUID } from 'node:crypto'
import { setNewest } from '../../../broker-core/kafka/base/newest-entries.ts'
import type { HandlersOf } from '../../base/calls/handlers.ts'
import { deferred } from '../../base/scheduling/async.ts'
import { cancelled, notFound, refused } from '../../base/failures.ts'
import type { OutputOf, ParsedOf } from '../../contract/contract.ts'
import { valueOf as decodeIfEncoded } from '../../contract/encoded-json.ts'
import { checkExpression } from '../../records/search/javascript-filter.ts'
import { toFilterError } from '../workers/dedicated-worker.ts'
import type { WorkerPort } from '../workers/worker-link.ts'
import { WorkerLost } from '../workers/worker-watch.ts'
import type { Workbench } from '../workbench.ts'
import { getWorkerPool } from '../worker-pool.ts'

/** Each table has a worker process, which needs about 200 MB for a million keys. */
const tablesMax = 4

/**
 * Handlers for *key tables*, which list the keys of a topic. The stream `keys.read` builds a table in its own worker process and reports
 * the table's id. For as long as that stream is open, `keys.page` returns rows of the table.
 */
export function keyHandlers(workbench: Workbench): HandlersOf<'keys'> {
  const { dedicatedWorkers, scanOptions } = getWorkerPool(workbench)
  /** In least recently used order. */
  const tables = new Map<string, OpenTable>()
  return {
    async *'keys.read'(request, context) {
      if (request.filter?.kind === 'javascript') checkExpression(request.filter.expression)
      const id = randomUUID()
      const table = openTable()
      const [leastRecentTable] = tables.values()
      if (tables.size >= tablesMax) leastRecentTable?.close(evictedError())
      tables.set(id, table)
      const options = {
        ...scanOptions(request, context),
        signal: AbortSignal.any([context.signal, table.signal]),
        onWorker: table.setWorker,
      }
      try {
        for await (const progress of dedicatedWorkers.stream('keys.read', () => request, options)) {
          // The worker's id for the table changes if the worker crashes and is replaced. So the caller gets `id`, which never changes.
          table.markReady(progress.table)
          yield { ...progress, table: id }
        }
      } catch (error) {
        throw toFilterError(error)
      } finally {
        tables.delete(id)
        table.close(expiredError())
      }
    },
    async 'keys.page'(request, { signal }) {
      const table = tables.get(request.table)
      if (table === undefined) throw expiredError()
      // Marks the table as the most recently used.
      setNewest(tables, request.table, table, tablesMax)
      return await table.page(request, signal)
    },
  }
}

const expiredError = () => notFound('this table has expired: refresh the keys')
const evictedError = () =>
  refused(`${tablesMax} other key tables have been opened, so this one was closed`, 'Refresh to see the keys again.')

interface OpenTable {
  /** Aborts when the table is closed. */
  readonly signal: AbortSignal
  /** Called with the first worker, and with each replacement. */
  readonly setWorker: (worker: WorkerPort) => void
  /** Called when the worker is ready, with its own id for the table. */
  markReady(idInWorker: string): void
  /** If the worker crashes, its replacement serves the page. */
  page(request: ParsedOf<'keys.page'>, signal: AbortSignal): Promise<OutputOf<'keys.page'>>
  close(reason: Error): void
}

function openTable(): OpenTable {
  const closeController = new AbortController()
  let worker: WorkerPort | undefined
  /** Page requests wait for this. It is replaced by a pending one whenever the worker is replaced. */
  let readyWorker = deferred<{ readonly worker: WorkerPort; readonly idInWorker: string }>()
  const whenClosed = new Promise<never>((_resolve, reject) =>
    closeController.signal.addEventListener('abort', () => reject(cancelled(closeController.signal)), { once: true }),
  )
  // Prevents an unhandled rejection if the table is closed while no page is waiting.
  whenClosed.catch(() => undefined)
  return {
    signal: closeController.signal,
    setWorker(newWorker) {
      worker = newWorker
      readyWorker = deferred()
    },
    markReady(idInWorker) {
      if (worker !== undefined) readyWorker.resolve({ worker, idInWorker })
    },
    async page(request, signal) {
      for (;;) {
        const awaitedWorker = readyWorker
        const { worker: port, idInWorker } = await Promise.race([awaitedWorker.promise, whenClosed])
        try {
          return decodeIfEncoded(await port.call('keys.page', { ...request, table: idInWorker }, signal))
        } catch (error) {
          if (!(error instanceof WorkerLost)) throw error
          // The next attempt must wait for a new worker, instead of calling the crashed one again.
          const isAlreadyReplaced = readyWorker !== awaitedWorker
          if (!isAlreadyReplaced) readyWorker = deferred()
        }
      }
    },
    close: reason => closeController.abort(reason),
  }
}
