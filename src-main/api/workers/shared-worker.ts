// Runs short calls about records, such as reading a page or one record's details, in a worker process that all callers share. The worker
// starts on the first call, and ends when it is idle.
// Decoding a bad value can crash or hang the worker. The call then throws `WorkerLost`, and is retried:
// 1. The next worker logs each value to a file before it decodes it. That is slow, so workers only do it after a crash.
// 2. If that worker crashes too, the last value in the file is the bad one. `CrashingValues` remembers it.
// 3. Later workers don't decode that value.
import type { CallContext, Caller } from '../../base/calls/handlers.ts'
import { refused } from '../../base/failures.ts'
import type { CallName, ParsedOf } from '../../contract/contract.ts'
import type { CrashingValues } from './decode-guard.ts'
import type { RecordSource } from './messages.ts'
import { toWriteError } from './dedicated-worker.ts'
import { workerLink, type LinkOptions, type WorkerResponse, type WorkerLink } from './worker-link.ts'
import { workerIdleMs, type WorkerStore } from './worker-process.ts'
import { loadScaledLimits, WorkerLost, type WatchLimits } from './worker-watch.ts'
import type { CancelTimer, Timers } from '../../../broker-core/kafka/env/clock.ts'
import { repeatEvery } from '../../base/scheduling/time.ts'

/**
 * A session is a list of records that is open in the UI. Without sessions, the worker ends after one idle period (`workerIdleMs`). With
 * sessions, it waits for this many periods, because the user may scroll on at any moment.
 */
const idlePeriodsWithSessions = 5
/** How many workers one call may crash before it fails, if no single value caused the crashes. */
const unexplainedCrashesMax = 2

/** One worker process that serves the short record calls of all callers. */
export interface SharedWorker {
  /** For calls that only read. If the worker crashes, the call is retried without decoding the value that caused the crash. */
  call<N extends CallName>(name: N, input: ParsedOf<N>, context: CallContext): Promise<WorkerResponse<N>>
  /** For calls that write, which are not retried. */
  callOnce<N extends CallName>(name: N, input: ParsedOf<N>, context: CallContext): Promise<WorkerResponse<N>>
  /** Call this when a call is likely to follow. Starts the worker, or keeps it running. */
  prepare(): void
  close(): void
}

/** `pinOf` returns the cluster id that a connection expects. `onThrottle` is called when a broker throttles the worker's requests. */
export interface SharedOptions extends Pick<LinkOptions, 'pinOf' | 'onThrottle'> {
  /** Provides worker processes. It can start one in advance. */
  readonly workers: WorkerStore
  readonly crashingValues: CrashingValues
  /** Returns the settings with which a worker connects to a cluster. Throws NOT_FOUND. */
  readonly sourceOf: (connection: string) => RecordSource
  /** The limits beyond which a worker counts as hung. */
  readonly limits?: WatchLimits
}

export function createSharedWorker(options: SharedOptions): SharedWorker {
  const { workers, crashingValues, sourceOf, pinOf, onThrottle, limits = loadScaledLimits } = options
  const { timers } = workers
  /** The connections that calls have used. A worker's replacement is sent their settings. */
  const usedConnections = new Set<string>()
  /** The request that opened each session, by session id. The worker fills this map, and its replacement reopens the sessions from it. */
  const openSessions = new Map<string, unknown>()
  let currentWorker: { readonly link: WorkerLink; end(): void } | undefined
  let hasLostWorker = false
  const startWorker = () => {
    const worker = workers.take()
    // The guard tells the worker which values to skip and, after a crash, the file to which it logs each value.
    const guard = crashingValues.guard(hasLostWorker)
    const endWorker = () => {
      link.detach()
      return worker.end()
    }
    const onLost = (error: WorkerLost) => {
      const isCurrentWorker = currentWorker?.link === link
      if (isCurrentWorker) currentWorker = undefined
      hasLostWorker = true
      void endWorker()
      const hasFoundBadValue = crashingValues.learn(guard)
      return new SharedWorkerLost(error, hasFoundBadValue)
    }
    const linkOptions = {
      timers,
      guard,
      sourceOf,
      pinOf,
      onThrottle,
      usedConnections,
      survivingValues: openSessions,
      limits,
      onLost,
    }
    // The link carries the calls to the worker, with a separate port for each caller. It fills `usedConnections` as it does so.
    const link: WorkerLink = workerLink(worker, linkOptions)
    // If the worker ends normally, its file of logged values is discarded.
    return { link, end: () => void endWorker().then(() => crashingValues.discard(guard)) }
  }
  const close = () => {
    idleTimer.stop()
    currentWorker?.end()
    currentWorker = undefined
  }
  const idleTimer = createIdleTimer(timers, idlePeriods => {
    const idlePeriodsMax = openSessions.size === 0 ? 1 : idlePeriodsWithSessions
    if (currentWorker?.link.isBusy() === true) idleTimer.restart()
    else if (idlePeriods >= idlePeriodsMax) close()
  })
  const knownCallers = new WeakSet<Caller>()
  const closePortOnDisconnect = (caller: Caller) => {
    if (!knownCallers.has(caller)) caller.onClose(() => currentWorker?.link.closePort(caller.id))
    knownCallers.add(caller)
  }
  const callWorker: SharedWorker['callOnce'] = async (name, input, { caller, signal }) => {
    idleTimer.restart()
    currentWorker ??= startWorker()
    closePortOnDisconnect(caller)
    return await currentWorker.link.port(caller.id).call(name, input, signal)
  }
  return {
    call: (name, input, context) => retryAfterCrash(() => callWorker(name, input, context)),
    async callOnce(name, input, context) {
      try {
        return await callWorker(name, input, context)
      } catch (error) {
        // After a crash, this tells the user that "the call ended early", and that some records may have been written.
        throw toWriteError(error, 'the call')
      }
    },
    prepare: () => (currentWorker === undefined ? workers.prepare() : idleTimer.restart()),
    close,
  }
}

/** A crash that reveals a bad value is always retried, because the next worker skips that value. Other crashes are limited. */
async function retryAfterCrash<Result>(call: () => Promise<Result>): Promise<Result> {
  let unexplainedCrashes = 0
  for (;;) {
    try {
      return await call()
    } catch (error) {
      if (!(error instanceof SharedWorkerLost)) throw error
      if (!error.hasFoundBadValue) unexplainedCrashes += 1
      if (unexplainedCrashes >= unexplainedCrashesMax)
        throw refused(`reading these records took too much time or memory: ${error.message}`)
    }
  }
}

/** Calls `onPeriod` after each idle period, with the number of periods since the last restart. */
function createIdleTimer(timers: Timers, onPeriod: (idlePeriods: number) => void) {
  let cancel: CancelTimer | undefined
  return {
    restart(): void {
      let idlePeriods = 0
      cancel?.()
      cancel = repeatEvery(timers, workerIdleMs, () => onPeriod(++idlePeriods))
    },
    stop: (): void => cancel?.(),
  }
}

/** `hasFoundBadValue` is true if the value that caused the crash is now known, and will not be decoded again. */
class SharedWorkerLost extends WorkerLost {
  readonly hasFoundBadValue: boolean

  constructor({ message, isStuck }: WorkerLost, hasFoundBadValue: boolean) {
    super(message, isStuck)
    this.hasFoundBadValue = hasFoundBadValue
  }
}
