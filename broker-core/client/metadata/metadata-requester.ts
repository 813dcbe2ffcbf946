// Sends a Metadata request to whichever broker responds. If a broker fails, the next one is tried. If a broker is slow, the request is
// *hedged*: it also goes to the next broker, and the first response wins.
// A client belongs to one cluster id. An address that *leads to another cluster* is one at which a broker reports a different id. It
// counts as a failed broker, because the remaining addresses may still be right.
import type { Clock, Timers } from '../../kafka/env/clock.ts'
import type { Endpoint } from '../../kafka/env/network.ts'
import { errorCode } from '../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import type { metadata } from '../../kafka/protocol/messages/03-metadata.ts'
import { KafkaClientError } from '../client-error.ts'
import type { ClientSettings } from '../client-options.ts'
import type { BrokerPool } from '../connections/broker-pool.ts'
import { addressOf, findClusterReplacedError, isOtherCluster } from '../connections/cluster-guard.ts'
import type { SendOptions } from '../kafka-client.ts'
import type { BrokerNode, ClusterMetadata } from './cluster-metadata.ts'
import { sendHedged } from './hedged-request.ts'
import { LargeReply, largeReplyBytes } from './large-reply.ts'

type MetadataRequest = RequestOf<typeof metadata>
/** A large response is left undecoded, as a `LargeReply`, because decoding it in one step would block the thread. */
type MetadataResponse = ResponseOf<typeof metadata> | LargeReply

/** Sends a Metadata request to one broker. Rejects with KafkaClientError. */
export type SendMetadataRequest = (endpoint: Endpoint, body: MetadataRequest, options: SendOptions) => Promise<MetadataResponse>

interface RequesterOptions {
  readonly bootstrap: ClientSettings['bootstrap']
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly timers: Timers
  readonly send: SendMetadataRequest
  readonly pool: Pick<BrokerPool, 'failedRecently' | 'noteUnresponsive'>
  /** Returns the cached metadata, with the brokers that are known so far. */
  readonly cluster: () => ClusterMetadata
}

interface TimedResponse {
  readonly response: MetadataResponse
  readonly tookMs: number
}

/** A request is also sent to the next broker after this time, plus twice the duration of the last request. */
const hedgeDelayMs = 500
/** The delay for a large response is much longer, because a second download would slow down the first. */
const largeHedgeDelayMs = 10_000

export class MetadataRequester {
  readonly #options: RequesterOptions
  /** The duration of the last request of each scope. */
  readonly #lastDurationMs = { allTopics: 0, selectedTopics: 0 }
  /** The size of the last response about all topics. */
  #allTopicsBytes = 0
  #transferredBytes = 0
  #rotationCount = 0

  constructor(options: RequesterOptions) {
    this.#options = options
  }

  /** The total size of all requests and responses so far. */
  transferredBytes(): number {
    return this.#transferredBytes
  }

  /** Returns the first response of any broker. If every broker fails, this throws the most helpful of their errors. */
  async request(body: MetadataRequest): Promise<MetadataResponse> {
    const { cluster, pool, timers } = this.#options
    const scope = isForAllTopics(body) ? 'allTopics' : 'selectedTopics'
    const baseDelayMs = this.#expectsLargeResponse(body) ? largeHedgeDelayMs : hedgeDelayMs
    const incomingData = new IncomingData()
    let failure = new KafkaClientError('CONNECTION_FAILED')
    // Throwing fails the whole request, while returning undefined makes `sendHedged` try the next broker.
    const onBrokerError = (error: unknown): undefined => {
      if (!(error instanceof KafkaClientError) || isSameAtEveryBroker(error)) throw error
      failure = chooseMoreHelpfulError(failure, error)
      return undefined
    }
    const firstResult = await sendHedged(this.#listCandidates(), {
      send: endpoint => this.#sendAndMeasure(endpoint, body, incomingData).catch(onBrokerError),
      // Hedge only when several brokers are known. The very first response decides which cluster the client belongs to, so the
      // bootstrap addresses are tried strictly in order.
      hedgeAfterMs: () => (cluster().brokers.size > 1 ? baseDelayMs + 2 * this.#lastDurationMs[scope] : undefined),
      // A broker whose response is still arriving is not treated as slow.
      hasReceivedSinceLastCheck: () => incomingData.checkAndReset(),
      // Called for a broker that is still silent when a later one has responded.
      onOvertaken: endpoint => pool.noteUnresponsive(endpoint),
      timers,
    })
    if (firstResult === undefined) throw failure
    this.#lastDurationMs[scope] = firstResult.tookMs
    return firstResult.response
  }

  #expectsLargeResponse(body: MetadataRequest): boolean {
    return isForAllTopics(body) && this.#allTopicsBytes > largeReplyBytes
  }

  /** Returns undefined if the broker tells the client to go back to its bootstrap addresses. The next candidate is then tried. */
  async #sendAndMeasure(
    endpoint: Endpoint,
    body: MetadataRequest,
    incomingData: IncomingData,
  ): Promise<TimedResponse | undefined> {
    const { clock, send } = this.#options
    const sentAtMs = clock.monotonicMs()
    let responseBytes = 0
    const response = await send(endpoint, body, {
      // A large response gets a separate connection, so that it does not delay other responses.
      ...(this.#expectsLargeResponse(body) && { connectionName: 'all topics' }),
      waitsWhileReceiving: true,
      onBytes: (bytes, direction) => {
        this.#transferredBytes += bytes
        if (direction === 'sent') return
        responseBytes += bytes
        incomingData.noteArrival()
      },
    })
    if (isForAllTopics(body)) this.#allTopicsBytes = responseBytes
    if (!(response instanceof LargeReply) && response.errorCode === errorCode('REBOOTSTRAP_REQUIRED')) return undefined
    return { response, tookMs: clock.monotonicMs() - sentAtMs }
  }

  /**
   * Returns the addresses to try. The known brokers come first, in rotating order to spread the load. The bootstrap addresses
   * follow, because the whole cluster may have moved (KIP-899). Addresses that have failed recently are moved to the end.
   */
  #listCandidates(): readonly Endpoint[] {
    const { bootstrap, pool } = this.#options
    const distinctEndpoints = removeDuplicates([...this.#rotateBrokers(), ...bootstrap])
    return [
      ...distinctEndpoints.filter(it => !pool.failedRecently(it)),
      ...distinctEndpoints.filter(it => pool.failedRecently(it)),
    ]
  }

  /** Returns the known brokers, starting with a different one at each call. */
  #rotateBrokers(): readonly BrokerNode[] {
    const brokers = [...this.#options.cluster().brokers.values()]
    if (brokers.length === 0) return []
    const firstIndex = this.#rotationCount % brokers.length
    this.#rotationCount += 1
    return [...brokers.slice(firstIndex), ...brokers.slice(0, firstIndex)]
  }
}

/** Tracks whether any bytes of a response have arrived since the last check. */
class IncomingData {
  #hasArrived = false

  noteArrival(): void {
    this.#hasArrived = true
  }

  checkAndReset(): boolean {
    const hasArrived = this.#hasArrived
    this.#hasArrived = false
    return hasArrived
  }
}

const isForAllTopics = (body: MetadataRequest): boolean => body.topics === null

/** True if another broker would return the same error. */
function isSameAtEveryBroker(error: KafkaClientError): boolean {
  return ['CLOSED', 'CANCELLED', 'INVALID_CONFIG', 'SASL_AUTHENTICATION_FAILED', 'UNSUPPORTED_VERSION'].includes(error.code)
}

/**
 * Chooses the error to report if every broker fails. In order of preference:
 * 1. The cluster was replaced: a bootstrap address leads to another cluster.
 * 2. Some other address leads to another cluster.
 * 3. The later error.
 */
function chooseMoreHelpfulError(earlierError: KafkaClientError, laterError: KafkaClientError): KafkaClientError {
  const wasClusterReplaced = findClusterReplacedError(laterError) !== undefined
  if (wasClusterReplaced) return laterError
  return isOtherCluster(earlierError) ? earlierError : laterError
}

function removeDuplicates(endpoints: readonly Endpoint[]): readonly Endpoint[] {
  const byAddress = new Map<string, Endpoint>()
  for (const endpoint of endpoints) if (!byAddress.has(addressOf(endpoint))) byAddress.set(addressOf(endpoint), endpoint)
  return [...byAddress.values()]
}
