import { WireFormatError } from '../../kafka/base/bytes/wire-format-error.ts'
import { type ControllerCall, type ControllerChannel, ControllerUnavailable } from '../controller/controller-channel.ts'
import type { RaftNode } from '../consensus/raft-node.ts'
import type { Env } from '../../kafka/env/env.ts'
import type { Api, RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { type Endpoint, isSameEndpoint } from '../../kafka/env/network.ts'
import { errorCode } from '../../kafka/model/kafka-errors.ts'
import type { OutboundConnection } from '../../kafka/wire/outbound-connection.ts'
import type { ConnectToPeer } from './peer-connector.ts'

interface ControllerChannelOptions {
  readonly nodeId: number
  readonly raft: Pick<RaftNode, 'leaderAndEpoch' | 'endpointsOf'>
  readonly env: Pick<Env, 'timers' | 'clock'>
  /** The timeout for opening a connection. Each call has its own timeout. */
  readonly requestTimeoutMs: number
  readonly connect: ConnectToPeer
}

/** The connection to the quorum's leader, which is the active controller. It may still be opening. */
interface Link {
  readonly leaderId: number
  readonly endpoint: Endpoint
  readonly opening: Promise<OutboundConnection>
}

const defaultTimeoutMs = 30_000
const firstPauseMs = 10
const pauseMaxMs = 200
const leaderCheckMs = 250

/**
 * Sends a broker's requests to the active controller, over TCP even when that is this node. It uses one connection, opened when
 * needed and replaced when the leader changes or the connection breaks.
 */
export const controllerChannel = (options: ControllerChannelOptions): ControllerChannel => new Channel(options)

class Channel implements ControllerChannel {
  readonly #options: ControllerChannelOptions
  #currentLink: Link | undefined
  /** The leader may have several addresses, some of them outdated. This count selects one, so each failure moves on to the next. */
  #addressFailures = 0
  #isClosed = false

  constructor(options: ControllerChannelOptions) {
    this.#options = options
  }

  async send<A extends Api>(api: A, request: RequestOf<A>, call: ControllerCall<A> = {}): Promise<ResponseOf<A>> {
    const { clock } = this.#options.env
    const deadlineMs = clock.monotonicMs() + (call.timeoutMs ?? defaultTimeoutMs)
    for (let pauseMs = firstPauseMs; ; pauseMs = Math.min(pauseMs * 2, pauseMaxMs)) {
      if (this.#isClosed) throw new ControllerUnavailable(`${api.name}: the channel is closed`)
      const leftMs = Math.max(1, deadlineMs - clock.monotonicMs())
      const responseOrReason = await this.#trySend(api, request, call, leftMs)
      if (typeof responseOrReason !== 'string') return responseOrReason
      const isTimeUp = clock.monotonicMs() + pauseMs >= deadlineMs
      if (isTimeUp) throw new ControllerUnavailable(`${api.name}: ${responseOrReason}`)
      await this.#pause(pauseMs)
    }
  }

  close(): void {
    this.#isClosed = true
    this.#closeLink()
  }

  /**
   * Makes one attempt, which ends in one of three ways:
   * - It returns the active controller's response.
   * - It returns a string, which says why this attempt has failed. The caller retries.
   * - It throws, because a retry cannot help.
   */
  async #trySend<A extends Api>(
    api: A,
    request: RequestOf<A>,
    call: ControllerCall<A>,
    leftMs: number,
  ): Promise<ResponseOf<A> | string> {
    const { leaderId } = this.#options.raft.leaderAndEpoch()
    if (leaderId === undefined) return 'no leader of the quorum is known'
    try {
      const link = this.#getOrOpenLink(leaderId)
      const connection = await link.opening
      const version = connection.negotiatedVersion(api, call.version)
      if (version === undefined) return this.#handleUnsupportedApi(api, link)
      const pendingResponse: Promise<ResponseOf<A>> = connection.call(api, version, request, { timeoutMs: leftMs })
      // The result is undefined if the leader changes before it has responded.
      const response = await Promise.race([pendingResponse, this.#waitForLeaderChange(leaderId, pendingResponse)])
      if (response === undefined) return `node ${leaderId} leads no more`
      const isMisdirected = call.isMisdirected ?? isNotController
      if (!isMisdirected(response)) return response
      // The response says NOT_CONTROLLER. An outdated address may have led to another node, so try the next one, if there is one.
      if (this.#hasSeveralEndpoints(leaderId)) this.#switchEndpoint(link)
      return `node ${leaderId} is not the active controller`
    } catch (error) {
      // A request that no controller serves, or that cannot be encoded, will not succeed later.
      if (error instanceof ControllerUnavailable || error instanceof WireFormatError) throw error
      // Any other error, such as a broken connection, is worth a retry.
      return error instanceof Error ? error.message : String(error)
    }
  }

  #getOrOpenLink(leaderId: number): Link {
    const { connect, nodeId, raft, requestTimeoutMs } = this.#options
    const endpoints = raft.endpointsOf(leaderId)
    const current = this.#currentLink
    // The connection is reused only while its address is still one of the leader's. An outdated address may lead to another node.
    if (current?.leaderId === leaderId && endpoints.some(endpoint => isSameEndpoint(endpoint, current.endpoint))) return current
    const endpoint = endpoints[this.#addressFailures % Math.max(1, endpoints.length)]
    if (endpoint === undefined) throw new ControllerUnavailable(`no endpoint of node ${leaderId}`)
    this.#closeLink()
    const clientId = `broker-${nodeId}-to-controller`
    const opening = connect({ nodeId: leaderId, endpoint }, { clientId, requestTimeoutMs, inFlightMax: 100 })
    const newLink = { leaderId, endpoint, opening }
    this.#currentLink = newLink
    this.#forgetWhenUnusable(newLink)
    return newLink
  }

  /** Forgets the link when its connection closes or cannot be opened, so that the next attempt opens a new one. */
  #forgetWhenUnusable(link: Link): void {
    const forget = () => {
      if (this.#currentLink === link) this.#currentLink = undefined
    }
    // The channel may have been closed while the connection was opening.
    const onOpened = (connection: OutboundConnection) => (this.#isClosed ? connection.close() : connection.closed.then(forget))
    const onOpeningFailed = () => {
      this.#addressFailures += 1
      forget()
    }
    link.opening.then(onOpened, onOpeningFailed)
  }

  /**
   * Handles a peer that doesn't support the API, and returns the reason for a retry. The peer may be a broker whose client listener has
   * taken over one of the leader's old addresses. If the leader has only one address, the peer is the leader itself, so this throws.
   */
  #handleUnsupportedApi(api: Api, link: Link): string {
    const reason = `node ${link.leaderId} does not serve ${api.name}`
    if (!this.#hasSeveralEndpoints(link.leaderId)) throw new ControllerUnavailable(reason)
    this.#switchEndpoint(link)
    return reason
  }

  #hasSeveralEndpoints(leaderId: number): boolean {
    return this.#options.raft.endpointsOf(leaderId).length > 1
  }

  /**
   * Drops the link, so that the next attempt uses the leader's next address. Only the first failed call on a link has this effect, because
   * two concurrent failures would otherwise skip an address.
   */
  #switchEndpoint(link: Link): void {
    if (this.#currentLink !== link) return
    this.#addressFailures += 1
    this.#closeLink()
  }

  /** Closes the current connection, which rejects its calls in flight. */
  #closeLink(): void {
    const oldLink = this.#currentLink
    this.#currentLink = undefined
    oldLink?.opening.then(connection => connection.close()).catch(() => undefined)
  }

  /**
   * Resolves when another node becomes leader, and then closes the connection. It also stops once the call has settled. As long as the
   * leader stays the same, a slow request is not retried: a repeated CreateTopics, for example, would fail because the topic exists.
   */
  async #waitForLeaderChange(calledLeaderId: number, pendingResponse: Promise<unknown>): Promise<undefined> {
    const call = { isPending: true }
    const markSettled = () => {
      call.isPending = false
    }
    pendingResponse.then(markSettled, markSettled)
    while (call.isPending && !this.#isClosed) {
      await this.#pause(leaderCheckMs)
      const { leaderId } = this.#options.raft.leaderAndEpoch()
      if (leaderId !== undefined && leaderId !== calledLeaderId) break
    }
    if (call.isPending && this.#currentLink?.leaderId === calledLeaderId) this.#closeLink()
    return undefined
  }

  #pause(delayMs: number): Promise<void> {
    return new Promise(resolve => this.#options.env.timers.after(delayMs, resolve))
  }
}

const notController = errorCode('NOT_CONTROLLER')

/** Checks the top-level error, or else that of the first item, because an inactive controller rejects all items with the same error. */
function isNotController(response: unknown): boolean {
  if (typeof response !== 'object' || response === null) return false
  if ('errorCode' in response && response.errorCode !== 0) return response.errorCode === notController
  for (const value of Object.values(response)) {
    if (Array.isArray(value) && value.length > 0) return isNotController(value[0])
  }
  return false
}
