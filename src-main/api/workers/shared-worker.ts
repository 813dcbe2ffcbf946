// One worker process for the short record calls of all callers. A worker is *lost* when it crashes or hangs, usually while decoding a bad
// value. Its successor then gets a *guard* that makes it note each value before decoding it. If the successor is lost too, the last note
// identifies the value, and later workers skip it.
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

/** While a list of records is open, the user may scroll on at any moment, so the worker is kept for this many idle periods. */
const idlePeriodsWithSessions = 5
/** How many workers one call may crash before it fails, if no single value caused the crashes. */
const lossesMax = 2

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

export interface SharedOptions extends Pick<LinkOptions, 'pinOf' | 'onThrottle'> {
  readonly workers: WorkerStore
  readonly crashing: CrashingValues
  /** Throws NOT_FOUND. */
  readonly sourceOf: (connection: string) => RecordSource
  readonly limits?: WatchLimits
}

/** Starts a worker on the first call, and ends it when it is idle. Its successor gets its connections and reopens its sessions. */
export function sharedWorker(options: SharedOptions): SharedWorker {
  const { workers, crashing: crashingValues, sourceOf, pinOf, onThrottle, limits = loadScaledLimits } = options
  const { timers } = workers
  const usedConnections = new Set<string>()
  /** The request of each list of records that is open in the UI, so that a successor can reopen it. */
  const openSessions = new Map<string, unknown>()
  let currentWorker: { readonly link: WorkerLink; end(): void } | undefined
  let hasLostWorker = false
  const registeredCallers = new WeakSet<Caller>()
  const startWorker = () => {
    const worker = workers.take()
    const guard = crashingValues.guard(hasLostWorker)
    const endWorker = () => {
      link.leave()
      return worker.end()
    }
    const onLost = (error: WorkerLost) => {
      if (currentWorker?.link === link) currentWorker = undefined
      hasLostWorker = true
      void endWorker()
      const hasFoundBadValue = crashingValues.learn(guard)
      return new SharedWorkerLost(error, hasFoundBadValue)
    }
    const linkOptions = { timers, guard, sourceOf, pinOf, onThrottle, usedConnections, memory: openSessions, limits, onLost }
    const link: WorkerLink = workerLink(worker, linkOptions)
    return { link, end: () => void endWorker().then(() => crashingValues.discard(guard)) }
  }
  const close = () => {
    idleTimer.stop()
    currentWorker?.end()
    currentWorker = undefined
  }
  const idleTimer = createIdleTimer(timers, idlePeriods => {
    if (currentWorker?.link.isBusy() === true) idleTimer.restart()
    else if (openSessions.size === 0 || idlePeriods >= idlePeriodsWithSessions) close()
  })
  const callWorker: SharedWorker['callOnce'] = async (name, input, { caller, signal }) => {
    idleTimer.restart()
    currentWorker ??= startWorker()
    if (!registeredCallers.has(caller)) caller.onClose(() => currentWorker?.link.closePort(caller.id))
    registeredCallers.add(caller)
    return await currentWorker.link.port(caller.id).call(name, input, signal)
  }
  return {
    async call(name, input, context) {
      for (let unexplainedLosses = 0; ; ) {
        try {
          return await callWorker(name, input, context)
        } catch (error) {
          if (!(error instanceof SharedWorkerLost)) throw error
          if (!error.hasFoundBadValue) unexplainedLosses += 1
          if (unexplainedLosses >= lossesMax)
            throw refused(`reading these records took too much time or memory: ${error.message}`)
        }
      }
    },
    async callOnce(name, input, context) {
      try {
        return await callWorker(name, input, context)
      } catch (error) {
        throw toWriteError(error, 'the call')
      }
    },
    prepare: () => (currentWorker === undefined ? workers.prepare() : idleTimer.restart()),
    close,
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
