// Runs each local broker in a worker thread. This file is the side of the host, which is the thread that manages the cluster. It starts
// the worker, forwards calls to it, and watches for its exit. The worker's side is `broker-worker.ts`. Both talk through RPC: `call` waits
// for a result, and `notify` doesn't.
// The host can also inject a failure (a *fault*), and block the broker while a snapshot copies its files (a *hold*).
import { MessageChannel, type MessagePort, Worker } from 'node:worker_threads'
import type { RecoveryProgress } from '../../../broker-core/broker/cluster/broker.ts'
import { shareFallbackWarning } from '../../../broker-core/kafka/env/node/codecs/fallback-warning.ts'
import type { Timers } from '../../../broker-core/kafka/env/clock.ts'
import { nodeTimers } from '../../../broker-core/kafka/env/node/timers.ts'
import { raiseHeapFloor } from '../../base/process/heap-floor.ts'
import { type RpcClient, rpcClient, serveRpc } from '../../base/process/thread-rpc.ts'
import { resultWithin } from '../../base/scheduling/time.ts'
import type { FaultCalls, HoldCalls } from './broker-blocking.ts'
import type { BrokerCalls, BrokerEvent, BrokerHandle, RunBroker } from './broker-runner.ts'
import { type BrokerThreadFailure, ThreadSupervisor } from './thread-supervisor.ts'
import { brokersMax } from '../cluster-shape.ts'
import type { InternalConnections } from '../security/internal-connections.ts'

export interface BrokerStart {
  readonly properties: ReadonlyMap<string, string>
  /** Shared memory in which the brokers of a test cluster register their connections to each other. Undefined for other clusters. */
  readonly internalConnections: SharedArrayBuffer | undefined
}

/** The methods of a broker's thread, implemented in `broker-worker.ts`. */
export interface BrokerThreadMethods extends BrokerCalls {
  /** Called once, before any other method. Faults arrive on `faultPort`, and holds on `holdPort`. */
  start(options: BrokerStart, faultPort: MessagePort, holdPort: MessagePort): Promise<void>
  /** Stops the broker and exits the thread. With `handsOver` (a controlled shutdown), other brokers first take over its partitions. */
  stop(handsOver: boolean): Promise<void>
  /** Lets clients in once the broker has applied the metadata log up to this offset. */
  admitClients(metadataOffset: number): void
  /** The time until it returns is the delay of the thread's event loop. */
  ping(): true
}

/** What a broker's thread calls on its host. */
export interface BrokerHostMethods {
  /** The broker has started, and has applied the metadata log up to this offset. */
  ready(metadataOffset: number): void
  log(event: BrokerEvent): void
  /** Reports the progress of log recovery, before `ready`. The host cannot poll for it, because the thread is blocked meanwhile. */
  recovering(progress: RecoveryProgress): void
  /** The last call before the thread exits: the broker could not start, or has failed. */
  failed(failure: BrokerThreadFailure): void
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
    run(properties, onEvent, onRecovery) {
      const worker = takePrepared(preparedWorkers) ?? newThread()
      const { threadId } = worker
      worker.once('exit', () => internalConnections?.forgetThread(threadId))
      const supervisor = new ThreadSupervisor(worker, timers, onEvent)
      serveRpc<BrokerHostMethods>(worker, {
        ready: metadataOffset => supervisor.onReady(metadataOffset),
        recovering: onRecovery,
        log: event => supervisor.onLog(event),
        failed: failure => supervisor.onFailed(failure),
      })
      const start: BrokerStart = {
        properties,
        internalConnections: internalConnections?.memory,
      }
      return startInThread(worker, start, supervisor)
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

/**
 * Prepares one thread now, and the others when `rest` resolves. If there is no code cache yet, the first thread saves one meanwhile, so
 * the brokers' code is compiled only once.
 */
export async function prepareInStages(
  threads: Pick<BrokerThreads, 'prepare'>,
  count: number,
  rest: Promise<void>,
): Promise<void> {
  threads.prepare(Math.min(count, 1))
  await rest
  threads.prepare(count)
}

function takePrepared(prepared: Set<Worker>): Worker | undefined {
  const [worker] = prepared
  if (worker === undefined) return undefined
  prepared.delete(worker)
  // Removes the listeners that `prepare` has added.
  worker.removeAllListeners('error').removeAllListeners('exit')
  return worker
}

/** Tells the thread to start its broker, and returns the handle through which the host controls it. */
function startInThread(worker: Worker, start: BrokerStart, supervisor: ThreadSupervisor): BrokerHandle {
  // Once the thread has exited, calls to it fail with this reason.
  const exitReason = supervisor.ended.then(({ failure }) => failure ?? 'the broker was stopped')
  const thread = rpcClient<BrokerThreadMethods>(worker, exitReason)
  // Faults and holds have their own channels, because they must also reach a thread that is blocked, as during an injected pause.
  const [faults, faultPort] = openChannel<FaultCalls>(exitReason)
  const [holds, holdPort] = openChannel<HoldCalls>(exitReason)
  thread.notify('start', start, faultPort, holdPort)
  return {
    ready: supervisor.ready,
    ended: supervisor.ended,
    kill: () => supervisor.kill(),
    admitClients: metadataOffset => thread.notify('admitClients', metadataOffset),
    stop(withinMs, { handsOver }) {
      thread.notify('stop', handsOver)
      return supervisor.awaitExit(withinMs)
    },
    async delayMs() {
      const startMs = performance.now()
      const pong = await resultWithin(nodeTimers, pingTimeoutMs, thread.call('ping'))
      return pong === undefined ? undefined : performance.now() - startMs
    },
    // The remaining methods only forward their call to the thread.
    changeSecurity: change => thread.call('changeSecurity', change),
    continueOffsets: offsets => thread.call('continueOffsets', offsets),
    holdClients: scope => thread.call('holdClients', scope),
    maintain: request => thread.call('maintain', request),
    permissions: learning => thread.call('permissions', learning),
    place: batches => thread.call('place', batches),
    queryTraffic: query => thread.call('queryTraffic', query),
    recordsInFlight: query => thread.call('recordsInFlight', query),
    balanceLeaders: () => thread.call('balanceLeaders'),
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
