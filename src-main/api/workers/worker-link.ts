// The main process's side of the channel to one worker process. A *link* carries the calls of several callers, each on its own named *port*,
// and watches the worker, which is *lost* if it exits or stops responding. Before a call, the link sends the worker the *source* of each
// connection that the call uses: its address, credentials and *pin*, which is the cluster id that the connection must stay on.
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
  idle(withinMs: number): Promise<boolean>
  /** Stops listening to the worker. */
  leave(): void
}

export interface LinkOptions {
  readonly timers: Timers
  readonly guard: DecodeGuard
  /** Throws NOT_FOUND. */
  readonly sourceOf: (connection: string) => RecordSource
  /** Returns a connection's pin, which is updated if the worker is the first to learn the cluster id, or reaches a wrong cluster. */
  readonly pinOf?: ((connection: string) => ClusterPin) | undefined
  readonly onThrottle?: ((connection: string, throttleTimeMs: number) => void) | undefined
  /** The connections that calls have used so far. They are sent to every new worker, because a call may continue an earlier one. */
  readonly usedConnections?: Set<string>
  /** The values that workers stored for their successors. */
  readonly memory?: Map<string, unknown>
  readonly limits?: WatchLimits | undefined
  readonly cache?: CacheAccess | undefined
  /** How many stream items may be in flight. */
  readonly credits?: number | undefined
  /** Returns the error that pending calls are rejected with when the worker is lost. */
  readonly onLost?: (error: WorkerLost) => Error
}

/** Connects to a worker until it is lost or `leave` is called. */
export function workerLink(worker: WorkerProcess, options: LinkOptions): WorkerLink {
  const { guard, memory = new Map<string, unknown>(), onLost = (error: WorkerLost) => error } = options
  const usedConnections = options.usedConnections ?? new Set<string>()
  const clientsByPort = new Map<string, BridgeClient>()
  const post = (message: ToWorker) => worker.post(message)
  const pendingCalls = trackPendingCalls(worker)
  const receive = (port: string, message: ToWindow) => {
    const endsCall = message.kind !== 'hello' && message.kind !== 'item'
    if (endsCall) pendingCalls.change(-1)
    clientsByPort.get(port)?.receive(message)
  }
  let failure: Error | undefined
  const fail = (error: WorkerLost) => {
    failure = onLost(error)
    for (const client of clientsByPort.values()) client.disconnected(failure)
    pendingCalls.giveUp()
  }
  const stopListeners = [
    worker.onMessage(raw => {
      const message = raw as FromWorker
      if (message.kind === 'port') receive(message.port, message.message)
      else if (message.kind === 'json')
        receive(message.port, { kind: 'ok', id: message.id, value: new EncodedJson(message.text) })
      else if (message.kind === 'remember') remember(memory, message.name, message.value)
      else if (message.kind === 'cluster-id' || message.kind === 'mismatch') updatePin(message, options)
      else if (message.kind === 'throttled') options.onThrottle?.(message.connection, message.throttleTimeMs)
      else if (message.kind === 'pong') refreshSources()
    }),
    watchWorker(worker, fail, { timers: options.timers, limits: options.limits, isBusy: pendingCalls.isBusy }),
  ]
  if (options.cache !== undefined) stopListeners.push(serveCache(worker, options.cache))
  post({ kind: 'guard', guard, hasCache: options.cache !== undefined })
  for (const [name, value] of memory) post({ kind: 'remembered', name, value })
  const sendSources = createSourceSender(options.sourceOf, usedConnections, post)
  /** Runs whenever a busy worker responds to a ping. It keeps the sources that can change up to date during a long call. */
  const refreshSources = () => {
    const inputWithoutConnections = {}
    if ([...usedConnections].some(it => mayChangeDuringCall(it, options))) sendSources(inputWithoutConnections)
  }
  const newClient = (port: string) =>
    bridgeClient(message => {
      if (message.kind === 'call' || message.kind === 'open') pendingCalls.change(1)
      post({ kind: 'port', port, message })
    }, options.credits)
  const prepareClient = (port: string, input: unknown): BridgeClient => {
    if (failure !== undefined) throw failure
    sendSources(input)
    const client = clientsByPort.get(port) ?? newClient(port)
    clientsByPort.set(port, client)
    return client
  }
  return {
    port: name => createPort(input => prepareClient(name, input)),
    closePort(name) {
      if (clientsByPort.delete(name)) post({ kind: 'closed', port: name })
    },
    isBusy: pendingCalls.isBusy,
    idle: pendingCalls.idle,
    leave() {
      for (const stop of stopListeners) stop()
    },
  }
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

/** Counts the pending calls and streams. The worker keeps the app alive only while there are any. */
function trackPendingCalls(worker: WorkerProcess) {
  let count = 0
  let isLost = false
  let notifyWaiter = () => {}
  return {
    isBusy: () => count > 0,
    change(by: 1 | -1) {
      count += by
      worker.hold(count > 0)
      if (count === 0) notifyWaiter()
    },
    /** Call this when the worker is lost, because its pending calls will never finish. */
    giveUp() {
      isLost = true
      notifyWaiter()
    },
    idle: (withinMs: number): Promise<boolean> =>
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

/** Returns a function that sends a worker the connections that a call needs, and any others that have changed. */
function createSourceSender(
  sourceOf: LinkOptions['sourceOf'],
  usedConnections: Set<string>,
  post: (message: ToWorker) => void,
): (input: unknown) => void {
  const sentSources = new Map<string, string>()
  const send = (connection: string, source: RecordSource | null) => {
    const json = JSON.stringify(source)
    if (sentSources.get(connection) !== json) post({ kind: 'source', connection, source })
    sentSources.set(connection, json)
  }
  return input => {
    const connectionsOfCall = listCallConnections(input)
    for (const connection of connectionsOfCall) {
      send(connection, sourceOf(connection))
      usedConnections.add(connection)
    }
    for (const connection of usedConnections)
      if (!connectionsOfCall.includes(connection)) send(connection, sourceIfKnown(connection, sourceOf))
  }
}

/** The local cluster's credentials can change at any time, and so can the state of a connection that has reached a wrong cluster. */
const mayChangeDuringCall = (connection: string, { sourceOf }: LinkOptions): boolean =>
  connection === localConnection || (sourceIfKnown(connection, sourceOf)?.pin.mismatches?.length ?? 0) > 0

/**
 * Records the cluster id, or the wrong cluster, that a worker has found. Ignores the message if the connection was edited or removed after
 * it was sent to the worker, which its `edition` counter shows.
 */
function updatePin(message: Extract<FromWorker, { kind: 'cluster-id' | 'mismatch' }>, { sourceOf, pinOf }: LinkOptions): void {
  const { connection, edition } = message
  const pin = sourceIfKnown(connection, sourceOf)?.edition === edition ? pinOf?.(connection) : undefined
  if (message.kind === 'mismatch') pin?.mismatches?.add(message.mismatch)
  else pin?.learn(message.clusterId)
}

function sourceIfKnown(connection: string, sourceOf: LinkOptions['sourceOf']): RecordSource | null {
  try {
    return sourceOf(connection)
  } catch {
    // The connection has been removed.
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
