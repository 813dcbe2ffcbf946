// Gives each long job, such as a scan or an export, a worker process of its own. One execution of a job in a worker is a *run*.
// Decoding a hostile value can crash or hang a worker (`WorkerLost`). The job is then retried with a *guard*, which makes the next worker
// note each value before decoding it. If that worker crashes too, its last note identifies the value, and the third worker skips it.
import { badInput, cancelled, refused } from '../../base/failures.ts'
import type { CallName, ItemOf, OutputOf, ParsedOf, StreamName } from '../../contract/contract.ts'
import { valueOf } from '../../contract/encoded-json.ts'
import type { CacheLease } from '../../records/reading/scan-cache.ts'
import { noGuard, type CrashingValues, type DecodeGuard } from './decode-guard.ts'
import type { RecordSource } from './messages.ts'
import { listCallConnections, workerLink, type LinkOptions, type WorkerPort } from './worker-link.ts'
import type { WorkerStore } from './worker-process.ts'
import { loadScaledLimits, fixedLimits, WorkerLost, type WatchLimits } from './worker-watch.ts'
import { parseQuery } from '../../shared/query/parse-query.ts'
import { hasRegex } from '../../shared/query/query-node.ts'

/** How long a stream may take to finish cleanly after it was cancelled. */
const finishTimeoutMs = 10_000

export interface WorkerRunOptions {
  readonly signal: AbortSignal
  /** Whether the run writes to a cluster. It is then not retried after a crash, because some records may already have been written. */
  readonly writes?: boolean
  /** Called with each worker that executes the run, so that follow-up calls can reach that worker. */
  readonly onWorker?: (port: WorkerPort) => void
  /** How many stream items may be buffered. */
  readonly credits?: number
  /** Returns the cache of the page that the run belongs to, if it has one. */
  readonly leaseCache?: () => CacheLease | undefined
}

/** Runs a call or stream in a dedicated worker process. After a crash it is retried, without decoding the value that caused the crash. */
export interface DedicatedWorkers {
  /**
   * `getRemainingInput` returns the input for the remaining work. Throws WorkerLost if no value caused the crash, which leaves the user's
   * filter as the cause.
   */
  stream<N extends StreamName>(
    name: N,
    getRemainingInput: () => ParsedOf<N>,
    options: WorkerRunOptions,
  ): AsyncGenerator<ItemOf<N>, void>
  call<N extends CallName>(name: N, input: ParsedOf<N>, signal: AbortSignal): Promise<OutputOf<N>>
  /** Starts a worker before it is needed. */
  prepare(): void
}

export interface DedicatedWorkerOptions extends Pick<LinkOptions, 'pinOf' | 'onThrottle'> {
  readonly workers: WorkerStore
  readonly crashing: CrashingValues
  /** Throws NOT_FOUND. */
  readonly sourceOf: (connection: string) => RecordSource
  /** Aborts when the cluster of a connection is replaced, which ends all runs on it. */
  readonly untilReplaced?: (connection: string) => AbortSignal
  readonly limits?: WatchLimits
}

export function createDedicatedWorkers(workerOptions: DedicatedWorkerOptions): DedicatedWorkers {
  const { crashing: crashingValues, workers } = workerOptions
  return {
    stream(name, getRemainingInput, options) {
      const run = (guard: DecodeGuard) => {
        const input = getRemainingInput()
        return withWorker(workerOptions, { ...options, input, guard }, (port, signal) => port.stream(name, input, signal))
      }
      return options.writes === true ? run(noGuard) : retryAfterCrash(crashingValues, run)
    },
    async call(name, input, signal) {
      const run = (guard: DecodeGuard) =>
        withWorker(workerOptions, { signal, input, guard }, async function* (port, runSignal) {
          yield valueOf(await port.call(name, input, runSignal))
        })
      // The call is wrapped as a stream with one item, so that it shares the retry logic.
      for await (const result of retryAfterCrash(crashingValues, run)) return result
      throw new Error(`${name} exited without a response`)
    },
    prepare: () => workers.prepare(),
  }
}

/** Retries after a crash, for as long as each crash reveals a new bad value. */
async function* retryAfterCrash<Item>(
  crashingValues: CrashingValues,
  run: (guard: DecodeGuard) => AsyncIterable<Item>,
): AsyncGenerator<Item, void> {
  let hasCrashed = false
  for (;;) {
    const guard = crashingValues.guard(hasCrashed)
    try {
      yield* run(guard)
      return
    } catch (error) {
      if (!(error instanceof WorkerLost)) throw error
      const hasFoundBadValue = crashingValues.learn(guard)
      // Only a replacement worker records which value it is decoding, so the first crash is always retried.
      if (hasCrashed && !hasFoundBadValue) throw error
      hasCrashed = true
    } finally {
      crashingValues.discard(guard)
    }
  }
}

interface WorkerRun extends WorkerRunOptions {
  readonly input: unknown
  readonly guard: DecodeGuard
}

/** Borrows a worker for one run. It is reused afterwards, unless it is still busy or has run the user's JavaScript. */
async function* withWorker<Item>(
  { workers, sourceOf, pinOf, onThrottle, limits, untilReplaced }: DedicatedWorkerOptions,
  { guard, input, credits, onWorker, leaseCache, signal }: WorkerRun,
  run: (port: WorkerPort, signal: AbortSignal) => AsyncIterable<Item>,
): AsyncGenerator<Item, void> {
  const worker = workers.take()
  const { timers } = workers
  const lease = leaseCache?.()
  const link = workerLink(worker, {
    timers,
    guard,
    sourceOf,
    pinOf,
    onThrottle,
    limits: limits ?? limitsFor(input),
    credits,
    cache: lease?.access,
  })
  const port = link.port('run')
  onWorker?.(port)
  const clusterReplaced = AbortSignal.any(listCallConnections(input).flatMap(connection => untilReplaced?.(connection) ?? []))
  // A cancelled producer would still retry its last batches, and write them to the new cluster.
  const kill = () => void worker.end()
  clusterReplaced.addEventListener('abort', kill)
  try {
    yield* run(port, AbortSignal.any([signal, clusterReplaced]))
  } catch (error) {
    throw clusterReplaced.aborted ? cancelled(clusterReplaced) : error
  } finally {
    clusterReplaced.removeEventListener('abort', kill)
    const isReusable = !clusterReplaced.aborted && !runsUserJavaScript(input) && (await link.idle(finishTimeoutMs))
    link.closePort('run')
    link.leave()
    lease?.release()
    if (isReusable) workers.giveBack(worker)
    else {
      await worker.end()
      workers.prepare()
    }
  }
}

/** The user's JavaScript may never return, or may leave something running. */
const runsUserJavaScript = (input: unknown): boolean => listFilters(input).some(({ kind }) => kind === 'javascript')

function listFilters(input: unknown) {
  const { filter } = input as Partial<Pick<ParsedOf<'records.stats'>, 'filter'>>
  if (filter === undefined || filter === null) return []
  return filter.kind === 'all' ? filter.filters : [filter]
}

const mayNeverReturn = (filter: ReturnType<typeof listFilters>[number]): boolean =>
  filter.kind === 'query' ? hasRegex(parseQuery(filter.text).root) : filter.kind === 'javascript' || filter.kind === 'regex'

/**
 * A user's filter may never return, so it times out quickly. Everything else is our own code, which only appears stuck on a busy machine.
 */
export const limitsFor = (input: unknown): WatchLimits =>
  listFilters(input).some(mayNeverReturn) ? fixedLimits : loadScaledLimits

/** Limits the number of concurrent runs. The returned function acquires a slot, and returns a function that releases it. */
export function limitConcurrency(max: number, limitMessage: string): () => () => void {
  let running = 0
  return () => {
    if (running >= max) throw refused(limitMessage, 'Wait until one has finished, or cancel one.')
    running += 1
    return () => {
      running -= 1
    }
  }
}

/** If a worker has crashed twice and no decoded value caused it, the user's filter must be the cause. */
export const describeFilterCrash = ({ isStuck }: WorkerLost): string =>
  isStuck ? 'the filter took more than 3 s for one record' : 'the filter ran out of memory on one record'

export const toFilterError = (error: unknown): unknown =>
  error instanceof WorkerLost ? badInput(`filter: ${describeFilterCrash(error)}`) : error

/** Converts the crash of a worker that was writing to a cluster into an error for the user. It is unknown how much was written. */
export const toWriteError = (error: unknown, jobName: string): unknown =>
  error instanceof WorkerLost
    ? refused(`${jobName} ended early: ${error.message}`, 'Some records may already have been written: check the topic.')
    : error
