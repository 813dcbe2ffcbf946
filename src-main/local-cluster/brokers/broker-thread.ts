// Runs each local broker in a worker thread. This file is the side of the host, which is the thread that manages the cluster. It starts
// the worker, forwards calls to it, and watches for its exit. The worker's side is `broker-worker.ts`. Both talk through RPC: `call` waits
// for a result, and `notify` doesn't.
// The host can also inject a failure (a *fault*), and block the broker while a snapshot copies its files (a *hold*).
import { MessageChannel, type MessagePort, Worker } from 'node:worker_threads'
import type { RecoveryProgress } from '../../../broker-core/broker/cluster/broker.ts'
import { shareFallbackWarning } from '../../../broker-core/kafka/env/node/codecs/fallback-warning.ts'
import type { Timers } from '../../../broker-core/kafka/env/clock.ts'
import { nodeTimers } from '../../../broker-core/kafka/env/node/timers.ts'
import { deferred } from '../../base/scheduling/async.ts'
import { refused } from '../../base/failures.ts'
import { raiseHeapFloor } from '../../base/process/heap-floor.ts'
import { postponeForcedExit } from '../../base/process/process-end.ts'
import { type RpcClient, rpcClient, serveRpc } from '../../base/process/thread-rpc.ts'
import { resultWithin, startRestartableTimer } from '../../base/scheduling/time.ts'
import type { FaultCalls, HoldCalls } from './broker-blocking.ts'
import type { BrokerCalls, BrokerEvent, BrokerExit, BrokerHandle, FailureCause, RunBroker } from './broker-runner.ts'
import { brokersMax } from '../cluster-shape.ts'
import type { InternalConnections } from '../security/internal-connections.ts'

export interface BrokerStart {
  readonly properties: ReadonlyMap<string, string>
  /** Whether the broker must ask the host before it changes feature levels, such as `metadata.version`. */
  readonly asksBeforeChangingLevels: boolean
  /** Shared memory in which the brokers of a test cluster register their connections to each other. Undefined for other clusters. */
  readonly internalConnections: SharedArrayBuffer | undefined
}

/** The methods of a broker's thread, implemented in `broker-worker.ts`. */
export interface BrokerThreadMethods extends BrokerCalls {
  /** Called once, before any other method. Faults arrive on `faultPort`, and holds on `holdPort`. */
  start(options: BrokerStart, faultPort: MessagePort, holdPort: MessagePort): Promise<void>
  /** Exits the thread. With `handsOver`, other brokers take over its partitions first, which is pointless if all of them stop. */
  stop(handsOver: boolean): Promise<void>
  /** Lets clients in once the broker has applied the metadata log up to this offset. */
  admitClients(metadataOffset: number): void
  ping(): true
}

/** What a broker's thread calls on its host. */
export interface BrokerHostMethods {
  ready(metadataOffset: number): void
  log(event: BrokerEvent): void
  /** Reports the progress of log recovery, before `ready`. The host cannot poll for it, because the thread is blocked meanwhile. */
  recovering(progress: RecoveryProgress): void
  /** The broker waits for this call before it changes feature levels, and leaves them unchanged if it throws. */
  beforeLevels(levels: ReadonlyMap<string, number>): void
  /** The last call before the thread exits: the broker could not start, or has failed. */
  failed(error: {
    readonly message: string
    /** Empty unless the failure is a bug. */
    readonly stack: string
    readonly isPortInUse: boolean
    readonly cause: FailureCause | undefined
  }): void
}

const pingTimeoutMs = 1_000

/** The file name of the thread's entry in the build folder. */
export const brokerThreadEntry = 'broker-worker.cjs'

/** Runs each broker in a thread of its own. */
export interface BrokerThreads {
  readonly run: RunBroker
  /** Starts up to `count` threads and lets them load their code. The next brokers use these threads and are ready sooner. */
  prepare(count: number): void
  /** Terminates the prepared threads that no broker uses. */
  discard(): void
}

/**
 * Runs brokers in worker threads; `entryPath` is the file that each thread executes. Only test clusters pass
 * `internalConnections`, which lets brokers recognise each other's connections.
 */
export function brokersInThreads(
  entryPath: string,
  internalConnections?: InternalConnections,
  timers: Timers = nodeTimers,
): BrokerThreads {
  const preparedWorkers = new Set<Worker>()
  const newThread = () => {
    // A larger heap helps busy brokers. A test cluster doesn't get one, because it starts often and is rarely busy.
    const isTestCluster = internalConnections !== undefined
    if (!isTestCluster) raiseHeapFloor()
    // Lets all threads share one flag, so that the warning about a missing native codec is printed only once.
    shareFallbackWarning()
    return new Worker(entryPath, { name: 'broker' })
  }
  return {
    run(properties, onEvent, onRecovery, beforeLevels) {
      const worker = takePrepared(preparedWorkers) ?? newThread()
      const { threadId } = worker
      worker.once('exit', () => internalConnections?.forgetThread(threadId))
      const start = {
        properties,
        asksBeforeChangingLevels: beforeLevels !== undefined,
        internalConnections: internalConnections?.memory,
      }
      return startInThread(worker, start, superviseThread(worker, timers, onEvent, onRecovery, beforeLevels))
    },
    prepare(count) {
      // A count above the limit is only capped here. The user gets an error for it later, when the cluster is opened.
      while (preparedWorkers.size < Math.min(count, brokersMax)) {
        const worker = newThread()
        preparedWorkers.add(worker)
        // If a prepared thread fails, it is just forgotten. A broker then starts its own thread, which reports the same problem.
        const forget = () => preparedWorkers.delete(worker)
        worker.once('error', forget).once('exit', forget)
      }
    },
    discard() {
      for (const worker of preparedWorkers) void worker.terminate()
      preparedWorkers.clear()
    },
  }
}

function takePrepared(prepared: Set<Worker>): Worker | undefined {
  const [worker] = prepared
  if (worker === undefined) return undefined
  prepared.delete(worker)
  worker.removeAllListeners('error').removeAllListeners('exit')
  return worker
}

function createPortError(message: string): Error {
  const hint = undefined
  return refused(message, hint, 'PORT_UNAVAILABLE')
}

interface Supervisor extends Pick<BrokerHandle, 'ready' | 'ended' | 'kill'> {
  /** Waits for the thread to exit. Terminates it if it makes no progress in closing its logs for `timeoutMs`. */
  awaitExit(timeoutMs: number): Promise<void>
}

/** Serves the thread's calls to its host, and tracks when and why the thread exits. */
function superviseThread(
  worker: Worker,
  timers: Timers,
  onEvent: BrokerHostMethods['log'],
  onRecovery: BrokerHostMethods['recovering'],
  beforeLevels: BrokerHostMethods['beforeLevels'] = () => undefined,
): Supervisor {
  // The handlers below set these, and the `exit` listener reports them through `ready` and `ended`.
  let failure: string | undefined
  let failureCause: FailureCause | undefined
  let portInUseError: Error | undefined
  let isExitExpected = false
  let hasLoggedFailure = false
  // One timer for each call of `awaitExit`, so the list is empty until the broker is asked to stop.
  const exitTimers: { restart(): void }[] = []
  const ready = deferred<number>()
  // Avoids an unhandled rejection: `ended` reports the failure as well.
  ready.promise.catch(() => undefined)
  const reportFailure = (message: string, stack: string | undefined) => {
    failure = message
    onEvent({ level: 'error', event: 'broker.failed', fields: { message, stack: stack || undefined } })
  }
  serveRpc<BrokerHostMethods>(worker, {
    ready: ready.resolve,
    recovering: onRecovery,
    beforeLevels,
    log(event) {
      hasLoggedFailure ||= event.event === 'broker.failed'
      onEvent(event)
      // A stopping broker that is still closing its logs gets more time, both from `awaitExit` and from the process's shutdown.
      const isStopProgressing = event.event === 'broker.closing-logs' && exitTimers.length > 0
      if (!isStopProgressing) return
      for (const timer of exitTimers) timer.restart()
      postponeForcedExit()
    },
    failed({ message, stack, isPortInUse, cause }) {
      failureCause = cause
      if (isPortInUse) portInUseError = createPortError(message)
      // A failure that the broker has logged itself is reported again only for a bug, to add the stack trace.
      const isBug = stack !== ''
      if (isBug || !hasLoggedFailure) reportFailure(message, stack)
      else failure = message
    },
  })
  worker.on('error', error => {
    if (failure === undefined) reportFailure(error.message, error.stack)
  })
  const ended = new Promise<BrokerExit>(resolve => {
    worker.once('exit', code => {
      if (!isExitExpected) failure ??= `its thread ended unexpectedly (exit code ${code})`
      ready.reject(new Error(failure ?? 'stopped before it was ready', { cause: portInUseError }))
      resolve({ failure, cause: failureCause })
    })
  })
  return {
    ready: ready.promise,
    ended,
    async awaitExit(timeoutMs) {
      isExitExpected = true
      const timer = startRestartableTimer(timers, timeoutMs, () => void worker.terminate())
      exitTimers.push(timer)
      await ended
      timer.cancel()
    },
    async kill() {
      isExitExpected = true
      await worker.terminate()
    },
  }
}

function startInThread(worker: Worker, start: BrokerStart, { awaitExit, ...supervisor }: Supervisor): BrokerHandle {
  // Once the thread has exited, calls to it fail with this reason.
  const exitReason = supervisor.ended.then(({ failure }) => failure ?? 'the broker was stopped')
  const thread = rpcClient<BrokerThreadMethods>(worker, exitReason)
  // Faults and holds have their own channels, because they must also reach a thread that is blocked, as during an injected pause.
  const [faults, faultPort] = openChannel<FaultCalls>(exitReason)
  const [holds, holdPort] = openChannel<HoldCalls>(exitReason)
  thread.notify('start', start, faultPort, holdPort)
  return {
    ...supervisor,
    admitClients: metadataOffset => thread.notify('admitClients', metadataOffset),
    stop(withinMs, { handsOver }) {
      thread.notify('stop', handsOver)
      return awaitExit(withinMs)
    },
    async delayMs() {
      const startMs = performance.now()
      const pong = await resultWithin(nodeTimers, pingTimeoutMs, thread.call('ping'))
      return pong === undefined ? undefined : performance.now() - startMs
    },
    // The remaining methods only forward their call to the thread.
    changeSecurity: change => thread.call('changeSecurity', change),
    continueOffsets: offsets => thread.call('continueOffsets', offsets),
    maintain: request => thread.call('maintain', request),
    permissions: learning => thread.call('permissions', learning),
    place: batches => thread.call('place', batches),
    queryTraffic: query => thread.call('queryTraffic', query),
    recordsInFlight: query => thread.call('recordsInFlight', query),
    releaseLostClients: () => thread.call('releaseLostClients'),
    settings: replacement => thread.call('settings', replacement),
    setFaults: update => faults.call('setFaults', update),
    hold: latch => holds.call('hold', latch),
  }
}

/** Returns a client, and the port on which the thread serves it. The channel does not keep the process alive. */
function openChannel<Methods>(exitReason: Promise<string>): [RpcClient<Methods>, MessagePort] {
  const { port1, port2 } = new MessageChannel()
  const client = rpcClient<Methods>(port1, exitReason)
  port1.unref()
  return [client, port2]
}
