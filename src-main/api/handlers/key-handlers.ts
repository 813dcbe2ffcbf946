import { randomUUID } from 'node:crypto'
import { setNewest } from '../../../broker-core/kafka/base/newest-entries.ts'
import type { HandlersOf } from '../../base/calls/handlers.ts'
import { notFound, refused } from '../../base/failures.ts'
import { checkExpression } from '../../records/search/filters/javascript-filter.ts'
import { toFilterError } from '../workers/dedicated-worker.ts'
import { type OpenKeyTable, openKeyTable } from '../workers/open-key-table.ts'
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
  const tables = new Map<string, OpenKeyTable>()
  return {
    async *'keys.read'(request, context) {
      if (request.filter?.kind === 'javascript') checkExpression(request.filter.expression)
      const id = randomUUID()
      const table = openKeyTable()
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
