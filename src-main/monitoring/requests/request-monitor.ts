// Feeds the Requests page, which lists the Kafka requests that the local brokers or a proxy handle, and the clients that send them.
// `RequestMonitor` polls the brokers for both. `RequestBuffer` keeps the listed requests, so that their fields can be decoded on demand.
import type { ObservedClient } from '../../../broker-core/traffic/clients.ts'
import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import { pauseUnlessAborted } from '../../base/scheduling/time.ts'
import type {
  ObservedClientView,
  RequestsUpdate,
  RequestFields,
  RecordedMessageView,
  RecordedRequestView,
} from '../../contract/views/requests.ts'
import { stripBidiControls } from '../../diagnosis/wording.ts'
import { isBrokerbenchClient, libraryText } from '../../diagnosis/libraries.ts'
import type { HostTraffic } from '../../local-cluster/host-traffic.ts'
import { apisByKey, knownApis } from '../../../broker-core/kafka/protocol/registry.ts'
import { decodeFields } from '../../../broker-core/traffic/recording/fields.ts'
import {
  type RecordedMessage,
  estimateMemory,
  type RecordedRequest,
} from '../../../broker-core/traffic/recording/recorded-request.ts'
import { Ring } from '../../../broker-core/traffic/recording/ring.ts'
import type { Timers } from '../../../broker-core/kafka/env/clock.ts'

interface ClientSelection {
  /** Null for all clients. */
  readonly clients: readonly string[] | null
  /** Whether "all clients" includes Brokerbench's own. */
  readonly includesOwn: boolean
}

const requestsEveryMs = 300
/** Heavy traffic is polled less often: it is too fast to read anyway, and rendering it takes CPU time from the brokers. */
const heavyTrafficEveryMs = 1_500
const clientsEveryMs = 2_000

/** Streams the requests and clients of the local cluster or of a proxy. Shared by all UI sessions. */
export class RequestMonitor {
  readonly #traffic: HostTraffic
  readonly #nextRequestId: () => number
  readonly #timers: Timers
  #lastWatcherId = 0

  constructor(traffic: HostTraffic, nextRequestId: () => number, timers: Timers) {
    this.#timers = timers
    this.#nextRequestId = nextRequestId
    this.#traffic = traffic
  }

  /**
   * Yields the requests that the brokers record. The brokers record only while they are being polled, so they stop if the caller stops
   * reading. The first item confirms that recording has started.
   */
  async *requests(
    { clients, includesOwn }: ClientSelection,
    buffer: RequestBuffer,
    signal: AbortSignal,
  ): AsyncIterable<RequestsUpdate> {
    // Clients that were selected explicitly are shown even if they are Brokerbench's own.
    const showsOwnRequests = includesOwn || clients !== null
    // The brokers record separately for each caller, which this id identifies. Each poll returns the requests since the previous one.
    const watcherId = ++this.#lastWatcherId
    try {
      for (let isFirstPoll = true; !signal.aborted; isFirstPoll = false) {
        const resultByBroker = await this.#traffic.query<'recorded'>({ name: 'recorded', args: [watcherId, clients] })
        const results = [...resultByBroker]
        const requests = results.flatMap(([brokerId, result]) =>
          result.requests
            .filter(it => showsOwnRequests || !isBrokerbenchClient(it))
            .map(it => buffer.add(this.#nextRequestId(), brokerId, it)),
        )
        // Brokers drop requests if there are too many to record.
        const dropped = results.reduce((sum, [, result]) => sum + result.dropped, 0)
        const brokersJustStarted = results.filter(([, result]) => result.isFirst).map(([brokerId]) => brokerId)
        // All brokers start recording with the first poll. If one starts later, its recording was interrupted, for example by a restart.
        const interrupted = isFirstPoll ? [] : brokersJustStarted
        const hasUpdate = requests.length > 0 || dropped > 0 || interrupted.length > 0
        if (isFirstPoll || hasUpdate) yield { requests, dropped, interrupted }
        await pauseUnlessAborted(this.#timers, dropped > 0 ? heavyTrafficEveryMs : requestsEveryMs, signal)
      }
    } finally {
      void this.#traffic.query<'endRecording'>({ name: 'endRecording', args: [watcherId] })
    }
  }

  async *clients(signal: AbortSignal): AsyncIterable<readonly ObservedClientView[]> {
    let before: ClientActivity | undefined
    while (!signal.aborted) {
      const now = await this.#traffic.activity('all')
      yield toClientViews(now, before)
      before = now
      await pauseUnlessAborted(this.#timers, clientsEveryMs, signal)
    }
  }
}

function toClientViews(now: ClientActivity, before: ClientActivity | undefined): ObservedClientView[] {
  const previousTotals = new Map(before?.clients.map(it => [it.key, it.counts.requests.total]))
  const computeRate = ({ key, counts }: ObservedClient): number | null => {
    if (before === undefined || now.asOfMs <= before.asOfMs) return null
    const newRequests = counts.requests.total - (previousTotals.get(key) ?? 0)
    // The count can decrease when a broker has crashed or has evicted the client.
    return newRequests < 0 ? null : (newRequests * 1_000) / (now.asOfMs - before.asOfMs)
  }
  return now.clients
    .map(client => ({
      key: client.key,
      clientId: client.clientId,
      host: client.host,
      user: stripBidiControls(client.user),
      library: stripBidiControls(libraryText(client)),
      isOwn: isBrokerbenchClient(client),
      connections: client.connections,
      requestsPerSecond: computeRate(client),
    }))
    .sort(compareClients)
}

/** Connected clients come first. */
function compareClients(one: ObservedClientView, other: ObservedClientView): number {
  const isOneConnected = one.connections > 0
  const isOtherConnected = other.connections > 0
  if (isOneConnected !== isOtherConnected) return isOneConnected ? -1 : 1
  return one.key < other.key ? -1 : 1
}

const apiNames = new Map(knownApis.map(({ key, name }) => [key, name]))

const routineLimits = { requests: 3_000, bytes: 8_000_000 }
const nonRoutineLimits = { requests: 12_000, bytes: 40_000_000 }

/** Buffers the requests that one UI session lists. They are kept here rather than in the brokers, so that they survive a broker restart. */
export class RequestBuffer {
  /** Routine requests, such as heartbeats and empty fetches, have their own buffer, so that they never evict other requests. */
  readonly #routine = new Ring<RecordedRequest>(routineLimits.requests, routineLimits.bytes)
  readonly #nonRoutine = new Ring<RecordedRequest>(nonRoutineLimits.requests, nonRoutineLimits.bytes)

  /** Stores a request, and returns its row for the list. */
  add(id: number, brokerId: number, recorded: RecordedRequest): RecordedRequestView {
    const { address, atMs, closedFor, error, header, request, response, routine } = recorded
    const isRoutine = routine !== null
    const ring = isRoutine ? this.#routine : this.#nonRoutine
    ring.add(id, recorded, estimateMemory(recorded))
    return {
      id,
      atMs,
      brokerId,
      clientId: stripBidiControls(recorded.clientId),
      address,
      api: header === null ? 'No header' : (apiNames.get(header.apiKey) ?? `API ${header.apiKey}`),
      version: header?.apiVersion ?? null,
      about: stripBidiControls(recorded.about),
      requestBytes: request.sizeBytes,
      responseBytes: response === null ? 0 : response.sizeBytes,
      tookMs: roundToMicroseconds(recorded.tookMs),
      workMs: roundToMicroseconds(recorded.workMs),
      error,
      closedFor,
      routine,
    }
  }

  /** Decodes the request and its response. Returns null if they have been evicted from the buffer. */
  fields(id: number): RequestFields | null {
    const recorded = this.#nonRoutine.get(id) ?? this.#routine.get(id)
    if (recorded === undefined) return null
    const { header, request, response } = recorded
    const api = header === null ? undefined : apisByKey.get(header.apiKey)
    const toMessageView = (side: 'request' | 'response', message: RecordedMessage): RecordedMessageView => {
      // Some messages were decoded when they were recorded. `end` says why the list of fields ends early, if it does.
      if (message.kind === 'fields') return { fields: message.fields, end: message.end }
      // A message that cannot be decoded is withheld, because any of its bytes may be a secret.
      return message.kind === 'bytes' && api !== undefined
        ? decodeFields(api, message.version, side, message)
        : { fields: [], end: 'withheld' }
    }
    return { request: toMessageView('request', request), response: response && toMessageView('response', response) }
  }
}

const roundToMicroseconds = (ms: number): number => Math.round(ms * 1_000) / 1_000
