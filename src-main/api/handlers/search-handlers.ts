import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import type { ParsedOf } from '../../contract/contract.ts'
import { jobsMax, tailsMax } from '../../contract/limits.ts'
import type { ScanItem, TailItem } from '../../contract/views/search.ts'
import type { CallContext, Handlers, HandlersOf } from '../../base/calls/handlers.ts'
import { openUiFiles } from '../../transfer/ui-files.ts'
import { withUnfinishedFile } from '../../transfer/export/export.ts'
import {
  limitConcurrency,
  describeFilterCrash,
  toFilterError,
  toWriteError,
  type DedicatedWorkers,
  type WorkerRunOptions,
} from '../workers/dedicated-worker.ts'
import { WorkerLost } from '../workers/worker-watch.ts'
import { createResumableScan, createResumableTail, endScan } from '../../records/search/resumable-streams.ts'
import { computeHistogram, createHistogramCache } from '../../records/search/histogram.ts'
import { checkExpression } from '../../records/search/javascript-filter.ts'
import type { Workbench } from '../workbench.ts'
import { getWorkerPool, streamWithinLimit } from '../worker-pool.ts'
import { cancelled, notFound, refused } from '../../base/failures.ts'
import type { CopyProgress } from '../../contract/views/copy.ts'
import type { Connections } from '../../connections/connections.ts'
import type { WorkerPort } from '../workers/worker-link.ts'

type SearchHandlers = HandlersOf<'transfer'> &
  Pick<Handlers, `records.${'scan' | 'cacheScans' | 'stats' | 'compare' | 'testFilter' | 'tail' | 'histogram'}`>

/** Handlers that read many records or run a filter. Each has its own worker process. */
export function searchHandlers(workbench: Workbench): SearchHandlers {
  const { connections, monitors } = workbench
  const { workers, pathOf, scanOptions } = getWorkerPool(workbench)
  const files = openUiFiles(workbench.dataDirectory)
  const enterJob = limitConcurrency(jobsMax, `${jobsMax} searches, imports, exports and copies are already running`)
  const enterTail = limitConcurrency(tailsMax, `${tailsMax} live views are already open`)
  const copies = trackCopies(connections, workers)
  const histograms = createHistogramCache(Date.now)
  return {
    'records.scan': (request, context) =>
      streamWithinLimit(enterJob, () => streamScan(workers, request, scanOptions(request, context))),
    'records.cacheScans': (request, context) => holdScanCache(workbench, request, context),
    // Each item is complete in itself, so a worker that replaces a crashed one simply starts over.
    'records.stats': (request, context) =>
      streamWithinLimit(enterJob, () =>
        workers.stream('records.stats', () => request, { ...scanOptions(request, context), credits: 1 }),
      ),
    'records.compare': (request, { signal }) =>
      streamWithinLimit(enterJob, () => workers.stream('records.compare', () => request, { signal, credits: 1 })),
    async 'records.testFilter'(request, { signal }) {
      if (request.filter.kind === 'javascript') checkExpression(request.filter.expression)
      return await callWithinLimit(enterJob, () => workers.call('records.testFilter', request, signal))
    },
    'records.tail': (request, { signal }) => streamWithinLimit(enterTail, () => streamTail(workers, request, signal)),
    async 'records.histogram'(request, { signal }) {
      // Report the markers that the histogram finds: leaders forget transactions after a day, but their markers still take up
      // offsets.
      const { facts, histogramClient } = monitors.of(request.connection)
      const histogram = await computeHistogram(histogramClient, request, signal, facts.noteMarker, histograms)
      // A scan is likely to follow.
      workers.prepare()
      return histogram
    },
    async *'transfer.export'(request, { signal }) {
      if (request.filter?.kind === 'javascript') checkExpression(request.filter.expression)
      const path = pathOf(request.path)
      const runExport = () => workers.stream('transfer.export', () => ({ ...request, path }), { signal })
      yield* streamWithinLimit(enterJob, () => withUnfinishedFile(path, runExport))
    },
    'transfer.upload': piece => files.upload(piece),
    'transfer.download': piece => files.download({ ...piece, path: pathOf(piece.path) }),
    async 'transfer.preview'(request, { signal }) {
      const input = { ...request, path: pathOf(request.path) }
      return await callWithinLimit(enterJob, () => workers.call('transfer.preview', input, signal))
    },
    async *'transfer.import'(request, { signal }) {
      const input = { ...request, path: pathOf(request.path) }
      const options = { signal: AbortSignal.any([signal, connections.whileWritable(request.connection)]), writes: true }
      const runImport = () => workers.stream('transfer.import', () => input, options)
      yield* streamWithinLimit(enterJob, runImport, error => toWriteError(error, 'the import'))
    },
    async 'transfer.previewCopy'(request, { signal }) {
      if (request.filter?.kind === 'javascript') checkExpression(request.filter.expression)
      return await callWithinLimit(enterJob, () => workers.call('transfer.previewCopy', request, signal))
    },
    async *'transfer.copy'(request, { signal }) {
      if (request.filter?.kind === 'javascript') checkExpression(request.filter.expression)
      yield* streamWithinLimit(
        enterJob,
        () => copies.run(request, signal),
        error => toWriteError(error, 'the copy'),
      )
    },
    'transfer.stopCopy': ({ run }, { signal }) => copies.stop(run, signal),
  }
}

/** Runs a call that counts against a limit of concurrent jobs. */
async function callWithinLimit<Value>(enter: () => () => void, call: () => Promise<Value>): Promise<Value> {
  const leave = enter()
  try {
    return await call()
  } catch (error) {
    throw toFilterError(error)
  } finally {
    leave()
  }
}

/** Nothing is cached for a cluster or log directory in this app, which is as fast to read again. */
async function* holdScanCache(
  workbench: Workbench,
  { connection, topic }: ParsedOf<'records.cacheScans'>,
  { signal, caller }: CallContext,
): AsyncGenerator<null, void> {
  const isRemote = workbench.connections.get(connection).kind !== 'directory' && workbench.hostOf(connection) === undefined
  const release = isRemote ? getWorkerPool(workbench).scanCache.hold({ callerId: caller.id, connection, topic }) : undefined
  try {
    yield null
    if (!signal.aborted) await once(signal, 'abort')
  } finally {
    release?.()
  }
}

async function* streamScan(
  workers: DedicatedWorkers,
  request: ParsedOf<'records.scan'>,
  options: WorkerRunOptions,
): AsyncGenerator<ScanItem, void> {
  if (request.filter.kind === 'javascript') checkExpression(request.filter.expression)
  const scan = createResumableScan(request)
  try {
    for await (const item of workers.stream('records.scan', scan.nextRequest, options)) {
      const fresh = scan.take(item)
      if (fresh !== undefined) yield fresh
    }
  } catch (error) {
    if (!(error instanceof WorkerLost)) throw error
    yield endScan(scan.progress(), 'filter-failed', describeFilterCrash(error))
  }
}

async function* streamTail(
  workers: DedicatedWorkers,
  request: ParsedOf<'records.tail'>,
  signal: AbortSignal,
): AsyncGenerator<TailItem, void> {
  if (request.filter?.kind === 'javascript') checkExpression(request.filter.expression)
  const tail = createResumableTail(request.from)
  // One item at a time, so that a slow UI sees the newest records instead of a backlog.
  const items = workers.stream('records.tail', () => ({ ...request, from: tail.from() }), { signal, credits: 1 })
  for await (const item of items) {
    const fresh = tail.take(item)
    if (fresh !== undefined) yield fresh
  }
}

/** Runs each copy in its own worker, and tracks the workers so that a copy can be stopped. */
function trackCopies(connections: Pick<Connections, 'whileWritable'>, workers: DedicatedWorkers) {
  const running = new Map<string, WorkerPort>()
  const stop = async (run: string, signal: AbortSignal): Promise<null> => {
    const worker = running.get(run)
    if (worker === undefined) throw notFound('this copy is not running')
    await worker.call('transfer.stopCopy', { run }, signal)
    return null
  }
  return {
    stop,
    async *run(request: ParsedOf<'transfer.copy'>, signal: AbortSignal): AsyncGenerator<CopyProgress, void> {
      const { run = randomUUID() } = request
      if (running.has(run)) throw refused(`a copy named ${run} is already running`)
      const writable = connections.whileWritable(request.to.connection)
      // A copy whose target becomes read-only is stopped and not cancelled, so that it can be continued.
      const onReadOnly = () => void stop(run, signal).catch(() => undefined)
      writable.addEventListener('abort', onReadOnly)
      try {
        const options = { signal, writes: true, onWorker: (worker: WorkerPort) => void running.set(run, worker) }
        let isDone = false
        for await (const progress of workers.stream('transfer.copy', () => ({ ...request, run }), options)) {
          isDone = progress.done
          yield progress
        }
        // The code is REFUSED, because READ_ONLY would imply that nothing was written.
        if (writable.aborted && !isDone) throw refused(`the copy was stopped: ${cancelled(writable).message}`)
      } finally {
        writable.removeEventListener('abort', onReadOnly)
        running.delete(run)
      }
    },
  }
}
