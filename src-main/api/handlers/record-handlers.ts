import { randomInt } from 'node:crypto'
import type { HandlersOf, Handlers } from '../../base/calls/handlers.ts'
import { locateRecord } from '../../records/messages/record-location.ts'
import { findKeyPartition } from '../../records/produce/produce-one.ts'
import type { Workbench } from '../workbench.ts'
import { getWorkerPool } from '../worker-pool.ts'
import { replicaFiles } from '../../records/messages/replica-files.ts'
import { downstreamHandlers } from './downstream-handlers.ts'
import { recordHistoryHandlers } from './record-history-handlers.ts'
import { searchHandlers } from './search-handlers.ts'
import { notFound } from '../../base/failures.ts'
import { seededRandom } from '../../base/random.ts'
import { previewTemplate } from '../../records/produce/template.ts'
import { limitConcurrency, toWriteError, type DedicatedWorkers } from '../workers/dedicated-worker.ts'
import type { WorkerPort } from '../workers/worker-link.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { TraceItem } from '../../contract/views/search.ts'
import type { Clusters } from '../../connections/clusters.ts'
import { isInternal } from '../../base/internal-topics.ts'

/** Records are only decoded in worker processes. The handlers that run there are in `api/workers`. */
export function recordHandlers(workbench: Workbench): HandlersOf<'records' | 'transfer' | 'masking' | 'trace'> {
  const { clusters } = workbench
  const { worker, workers, forward, pathOf } = getWorkerPool(workbench)
  const filesOf = replicaFiles(workbench.host, workbench.open)
  const search = searchHandlers(workbench)
  return {
    ...forward([
      'records.open',
      'records.page',
      'records.close',
      'records.detail',
      'records.bytes',
      'records.text',
      'records.field',
    ]),
    ...forward([
      'records.topicSchemas',
      'records.inferSchemas',
      'records.usualTypes',
      'records.sample',
      'records.previewGenerated',
    ]),
    ...forward(['masking.propose', 'masking.preview']),
    ...produceHandlers(workbench),
    ...search,
    ...recordHistoryHandlers(workbench, search['records.scan']),
    ...downstreamHandlers(workbench, search['records.scan']),
    ...traceHandlers(clusters, workers),
    'records.location': (request, { signal }) =>
      locateRecord(clusters.client(request.connection), request, { files: filesOf(request.connection), signal }),
    async 'records.produce'(request, context) {
      // A write is not retried after a crash, so the check runs first, which is retried until the worker skips the values that crash it.
      // Its errors are ignored, because the write repeats the check and reports them.
      await worker.call('records.checkWrite', { ...request, file: null }, context).catch(() => undefined)
      context.signal.throwIfAborted()
      return await worker.callOnce('records.produce', request, context)
    },
    'records.checkWrite': async (request, context) =>
      await worker.call('records.checkWrite', { ...request, file: request.file && pathOf(request.file) }, context),
    'records.partitionOfKey': (request, { signal }) => findKeyPartition(clusters.client(request.connection), request, signal),
  }
}

const tracesMax = 4

/** Each trace searches all topics in its own worker process. */
function traceHandlers(clusters: Clusters, workers: DedicatedWorkers): Pick<Handlers, 'trace.follow'> {
  const enter = limitConcurrency(tracesMax, `${tracesMax} searches across topics are already running`)
  return {
    async *'trace.follow'(request, { signal }) {
      const leave = enter()
      try {
        const topics = request.topics ?? (await fetchTopicNames(clusters, request.connection))
        yield { kind: 'started', topics: topics.length }
        yield* streamTrace({ ...request, topics }, workers, signal)
      } finally {
        leave()
      }
    },
  }
}

/** If the worker is replaced, the new one continues with the remaining topics. */
async function* streamTrace(
  request: ParsedOf<'trace.follow'>,
  workers: DedicatedWorkers,
  signal: AbortSignal,
): AsyncGenerator<TraceItem, void> {
  const left = new Set(request.topics)
  for await (const item of workers.stream('trace.follow', () => ({ ...request, topics: [...left] }), { signal })) {
    if (item.kind === 'read') left.delete(item.topic)
    yield item
  }
}

/** A search of all topics must not miss a new one, so the list is requested anew, however large it is. */
async function fetchTopicNames(clusters: Clusters, connection: string): Promise<readonly string[]> {
  const { topics } = await clusters.client(connection).refresh(null)
  return [...topics.values()].filter(topic => !isInternal(topic)).map(topic => topic.name)
}

type ProduceHandlers = Pick<Handlers, 'records.produceMany' | 'records.endProduce' | 'records.previewTemplate'>

const runsMax = 16

/** Handlers that send many records. Each run has its own worker process. */
function produceHandlers(workbench: Workbench): ProduceHandlers {
  const { clusters, nowMs } = workbench
  const { workers, pathOf } = getWorkerPool(workbench)
  const runs = new Map<string, WorkerPort>()
  const enter = limitConcurrency(runsMax, `${runsMax} producer runs are already active`)
  return {
    async *'records.produceMany'(request, { signal }) {
      const both = AbortSignal.any([signal, clusters.whileWritable(request.connection)])
      const input = { ...request, file: request.file === null ? null : pathOf(request.file) }
      let worker: WorkerPort | undefined
      let run = ''
      const leave = enter()
      try {
        const onWorker = (port: WorkerPort) => {
          worker = port
        }
        const options = { signal: both, writes: true, onWorker }
        for await (const progress of workers.stream('records.produceMany', () => input, options)) {
          run = progress.run
          if (worker !== undefined) runs.set(run, worker)
          yield progress
        }
      } catch (error) {
        throw toWriteError(error, 'the run')
      } finally {
        leave()
        runs.delete(run)
      }
    },
    async 'records.endProduce'(request, { signal }) {
      const worker = runs.get(request.run)
      if (worker === undefined) throw notFound('this run has no open transaction')
      return await worker.call('records.endProduce', request, signal)
    },
    async 'records.previewTemplate'(request) {
      const random = seededRandom(request.seed ?? randomInt(2 ** 32))
      return await Promise.resolve(previewTemplate(request, { nowMs: nowMs(), random }))
    },
  }
}
