// The main process's side of the channel to one worker process. It carries the calls of several callers, each on its own named port, and
// rejects them with `WorkerLost` if the worker exits or stops responding. Workers connect to Kafka themselves, so before each call the link
// sends the settings of the connections that the call uses. The settings of one connection are called its "source".
import type { ClusterPin } from '../../../broker-core/kafka/wire/cluster-pin.ts'
import type { Timers } from '../../../broker-core/kafka/env/clock.ts'
import { cancelled } from '../../base/failures.ts'
import { bridgeClient, type BridgeClient } from '../../contract/bridge-client.ts'
import type { CallName, ItemOf, OutputOf, ParsedOf, StreamName } from '../../contract/contract.ts'
import { EncodedJson } from '../../contract/encoded-json.ts'
import type { ToWindow } from '../../contract/messages.ts'
import type { CacheAccess } from '../../records/reading/scan-cache.ts'
import { serveCache } from './cache-channel.ts'
import type { DecodeGuard } from './decode-guard.ts'
import { remember, type FromWorker, type RecordSource, type ToWorker } from './messages.ts'
import type { WorkerProcess } from './worker-process.ts'
import { watchWorker, type WatchLimits, type WorkerLost } from './worker-watch.ts'
import { localConnection } from '../../connections/connections.ts'

/** A response without binary data stays JSON-encoded, so that a page of records is not parsed and serialized a second time. */
export type WorkerResponse<N extends CallName> = OutputOf<N> | EncodedJson<OutputOf<N>>

/** One caller's calls to a worker. They throw WorkerLost if the worker exits or stops responding. */
export interface WorkerPort {
  call<N extends CallName>(name: N, input: ParsedOf<N>, signal: AbortSignal): Promise<WorkerResponse<N>>
  stream<N extends StreamName>(name: N, input: ParsedOf<N>, signal: AbortSignal): AsyncIterable<ItemOf<N>>
}

export interface WorkerLink {
  port(name: string): WorkerPort
  /** Call this when the caller has disconnected. */
  closePort(name: string): void
  isBusy(): boolean
  /** Waits until every call and stream has finished, including cancelled ones. Returns false on timeout. */
  waitUntilIdle(withinMs: number): Promise<boolean>
  /** Stops listening to the worker. */
  detach(): void
}

export interface LinkOptions {
  readonly timers: Timers
  /** The worker's precautions against values whose decoding crashes it. */
  readonly guard: DecodeGuard
  /** Returns the current settings of a connection. Throws NOT_FOUND. */
  readonly sourceOf: (connection: string) => RecordSource
  /** Returns a connection's "pin": the cluster id that it expects. The link tells the pin which cluster the worker has really reached. */
  readonly pinOf?: ((connection: string) => ClusterPin) | undefined
  readonly onThrottle?: ((connection: string, throttleTimeMs: number) => void) | undefined
  /** The connections that calls have used so far. They are sent to every new worker, because a call may continue an earlier one. */
  readonly usedConnections?: Set<string>
  /** Named values that a worker asks the main process to `remember`, so that the worker that replaces it receives them. */
  readonly survivingValues?: Map<string, unknown>
  /** The limits beyond which a worker counts as lost. */
  readonly limits?: WatchLimits | undefined
  /** The main process's cache for scans, to which the worker gets access. */
  readonly cache?: CacheAccess | undefined
  /** How many stream items the worker may send before the caller has read them. */
  readonly bufferedItemsMax?: number | undefined
  /** Returns the error that pending calls are rejected with when the worker is lost. */
  readonly onLost?: (error: WorkerLost) => Error
}

/** Connects to a worker until it is lost or `detach` is called. */
export function workerLink(worker: WorkerProcess, options: LinkOptions): WorkerLink {
  const { guard, survivingValues = new Map<string, unknown>(), onLost = (error: WorkerLost) => error } = options
  const clientsByPort = new Map<string, BridgeClient>()
  const post = (message: ToWorker) => worker.post(message)
  const sourceSender = createSourceSender(options, post)
  const pendingCalls = trackPendingCalls(worker)
  const deliverToPort = (port: string, message: ToWindow) => {
    // Apart from the greeting and the items of a stream, every message is the final one of a call or stream.
    const endsCall = message.kind !== 'hello' && message.kind !== 'item'
    if (endsCall) pendingCalls.remove()
    clientsByPort.get(port)?.receive(message)
  }
  let failure: Error | undefined
  const fail = (error: WorkerLost) => {
    failure = onLost(error)
    for (const client of clientsByPort.values()) client.disconnected(failure)
    pendingCalls.markWorkerLost()
  }
  const handleMessage = (message: FromWorker) => {
    if (message.kind === 'port') deliverToPort(message.port, message.message)
    else if (message.kind === 'json') deliverToPort(message.port, toEncodedResponse(message))
    else if (message.kind === 'remember') remember(survivingValues, message.name, message.value)
    else if (message.kind === 'cluster-id' || message.kind === 'mismatch') updatePin(message, options)
    else if (message.kind === 'throttled') options.onThrottle?.(message.connection, message.throttleTimeMs)
    // A busy worker is pinged regularly, so each pong is a chance to update its settings during a long call.
    else if (message.kind === 'pong') sourceSender.refresh()
  }

  // Listen to the worker, and send it what it needs before its first call.
  const stopListeners = [
    worker.onMessage(message => handleMessage(message as FromWorker)),
    watchWorker(worker, fail, { timers: options.timers, limits: options.limits, isBusy: pendingCalls.isBusy }),
  ]
  if (options.cache !== undefined) stopListeners.push(serveCache(worker, options.cache))
  post({ kind: 'guard', guard, hasCache: options.cache !== undefined })
  for (const [name, value] of survivingValues) post({ kind: 'remembered', name, value })

  // Each port has a client, which turns calls into messages. A `call` message starts a call, and an `open` message starts a stream.
  const createClient = (port: string) =>
    bridgeClient(message => {
      if (message.kind === 'call' || message.kind === 'open') pendingCalls.add()
      post({ kind: 'port', port, message })
    }, options.bufferedItemsMax)
  const prepareClient = (port: string, input: unknown): BridgeClient => {
    if (failure !== undefined) throw failure
    sourceSender.sendForCall(input)
    const client = clientsByPort.get(port) ?? createClient(port)
    clientsByPort.set(port, client)
    return client
  }
  return {
    port: name => createPort(input => prepareClient(name, input)),
    closePort(name) {
      if (clientsByPort.delete(name)) post({ kind: 'closed', port: name })
    },
    isBusy: pendingCalls.isBusy,
    waitUntilIdle: pendingCalls.waitUntilIdle,
    detach() {
      for (const stop of stopListeners) stop()
    },
  }
}

/** A `json` message is the successful response to a call, with the result already serialized. */
function toEncodedResponse({ id, text }: Extract<FromWorker, { kind: 'json' }>): ToWindow {
  return { kind: 'ok', id, value: new EncodedJson(text) }
}

const createPort = (clientFor: (input: unknown) => BridgeClient): WorkerPort => ({
  async call(name, input, signal) {
    if (signal.aborted) throw cancelled(signal)
    return await unlessAborted(clientFor(input).call(name, input as never, signal), signal)
  },
  async *stream(name, input, signal) {
    if (!signal.aborted) yield* clientFor(input).stream(name, input as never, signal)
    if (signal.aborted) throw cancelled(signal)
  },
})

/** Counts the pending calls and streams. While there are any, `worker.hold` keeps the app from exiting. */
function trackPendingCalls(worker: WorkerProcess) {
  let count = 0
  let isLost = false
  let notifyWaiter = () => {}
  const setCount = (newCount: number) => {
    count = newCount
    worker.hold(count > 0)
    if (count === 0) notifyWaiter()
  }
  return {
    isBusy: () => count > 0,
    add: () => setCount(count + 1),
    remove: () => setCount(count - 1),
    /** Ends the wait in `waitUntilIdle`, because the calls of a lost worker will never finish. */
    markWorkerLost() {
      isLost = true
      notifyWaiter()
    },
    waitUntilIdle: (withinMs: number): Promise<boolean> =>
      new Promise(resolve => {
        if (count === 0 || isLost) return resolve(count === 0)
        const timer = setTimeout(() => resolve(false), withinMs)
        notifyWaiter = () => {
          clearTimeout(timer)
          resolve(count === 0)
        }
      }),
  }
}

/** The connections that a call reads from or writes to. */
export function listCallConnections(input: unknown): string[] {
  const { connection, to } = input as { readonly connection?: string; readonly to?: { readonly connection?: string } | null }
  return [connection, to?.connection].filter(it => it !== undefined)
}

/** Sends the settings of connections to a worker, unless it already has the same ones. */
function createSourceSender(options: LinkOptions, post: (message: ToWorker) => void) {
  const { sourceOf, usedConnections = new Set<string>() } = options
  const sentJsonByConnection = new Map<string, string>()
  const sendIfChanged = (connection: string, source: RecordSource | null) => {
    const json = JSON.stringify(source)
    if (sentJsonByConnection.get(connection) !== json) post({ kind: 'source', connection, source })
    sentJsonByConnection.set(connection, json)
  }
  const updateConnections = (connections: readonly string[]) => {
    for (const connection of connections) sendIfChanged(connection, findSource(connection, sourceOf))
  }
  return {
    /** Sends the connections that a call needs, and updates those of earlier calls. */
    sendForCall(input: unknown): void {
      const connectionsOfCall = listCallConnections(input)
      for (const connection of connectionsOfCall) {
        sendIfChanged(connection, sourceOf(connection))
        usedConnections.add(connection)
      }
      updateConnections([...usedConnections].filter(it => !connectionsOfCall.includes(it)))
    },
    /** Sends the settings that have changed while a call is running. */
    refresh(): void {
      const connections = [...usedConnections]
      if (connections.some(it => mayChangeDuringCall(it, sourceOf))) updateConnections(connections)
    },
  }
}

/** The local cluster's credentials can change at any time. So can a pin's list of clusters that had an unexpected id, if it has any. */
function mayChangeDuringCall(connection: string, sourceOf: LinkOptions['sourceOf']): boolean {
  if (connection === localConnection) return true
  const wrongClusters = findSource(connection, sourceOf)?.pin.mismatches ?? []
  return wrongClusters.length > 0
}

/** Records that a worker has learned a connection's cluster id, or has reached a cluster with another id than the expected one. */
function updatePin(message: Extract<FromWorker, { kind: 'cluster-id' | 'mismatch' }>, { sourceOf, pinOf }: LinkOptions): void {
  const { connection, edition } = message
  // The edition goes up when the connection is edited, so this ignores what the worker has found with older settings.
  const isOutdated = findSource(connection, sourceOf)?.edition !== edition
  if (isOutdated) return
  const pin = pinOf?.(connection)
  if (message.kind === 'mismatch') pin?.mismatches?.add(message.mismatch)
  else pin?.learn(message.clusterId)
}

/** Returns null if the connection has been removed. */
function findSource(connection: string, sourceOf: LinkOptions['sourceOf']): RecordSource | null {
  try {
    return sourceOf(connection)
  } catch {
    return null
  }
}

/** Rejects as soon as the call is cancelled. The worker is notified too, but may still be busy with the cancelled step. */
function unlessAborted<T>(response: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(cancelled(signal))
    signal.addEventListener('abort', abort, { once: true })
    response.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort))
  })
}
