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
export function sharedWorker({
  workers,
  crashing,
  sourceOf,
  pinOf,
  onThrottle,
  limits = loadScaledLimits,
}: SharedOptions): SharedWorker {
  const { timers } = workers
  const named = new Set<string>()
  const memory = new Map<string, unknown>()
  let current: { readonly link: WorkerLink; end(): void } | undefined
  let hasLost = false
  const callers = new WeakSet<Caller>()
  const start = () => {
    const worker = workers.take()
    const guard = crashing.guard(hasLost)
    const end = () => {
      link.leave()
      return worker.end()
    }
    const lost = (error: WorkerLost) => {
      if (current?.link === link) current = undefined
      hasLost = true
      void end()
      return new SharedWorkerLost(error, crashing.learn(guard))
    }
    const link: WorkerLink = workerLink(worker, { timers, guard, sourceOf, pinOf, onThrottle, named, memory, limits, lost })
    return { link, end: () => void end().then(() => crashing.discard(guard)) }
  }
  const close = () => {
    idle.stop()
    current?.end()
    current = undefined
  }
  const idle = createIdleTimer(timers, idlePeriods => {
    if (current?.link.isBusy() === true) idle.restart()
    else if (memory.size === 0 || idlePeriods >= idlePeriodsWithSessions) close()
  })
  const callOnce: SharedWorker['callOnce'] = async (name, input, { caller, signal }) => {
    idle.restart()
    current ??= start()
    if (!callers.has(caller)) caller.onClose(() => current?.link.closePort(caller.id))
    callers.add(caller)
    return await current.link.port(caller.id).call(name, input, signal)
  }
  return {
    async call(name, input, context) {
      for (let losses = 0; ; ) {
        try {
          return await callOnce(name, input, context)
        } catch (error) {
          if (!(error instanceof SharedWorkerLost)) throw error
          if (!error.hasLearned) losses += 1
          if (losses >= lossesMax) throw refused(`reading these records took too much time or memory: ${error.message}`)
        }
      }
    },
    async callOnce(name, input, context) {
      try {
        return await callOnce(name, input, context)
      } catch (error) {
        throw toWriteError(error, 'the call')
      }
    },
    prepare: () => (current === undefined ? workers.prepare() : idle.restart()),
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

/** `hasLearned` is true if the value that caused the crash is now known, and will not be decoded again. */
class SharedWorkerLost extends WorkerLost {
  readonly hasLearned: boolean

  constructor({ message, isStuck }: WorkerLost, hasLearned: boolean) {
    super(message, isStuck)
    this.hasLearned = hasLearned
  }
}
