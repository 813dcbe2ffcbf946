// Routes each request frame to the handler of its API: decodes it, checks its version, calls the handler, and encodes the response.
import { AssertionError } from '../../kafka/base/assert.ts'
import { WireFormatError } from '../../kafka/base/bytes/wire-format-error.ts'
import type { Logger } from '../../kafka/env/logger.ts'
import { errorCode } from '../../kafka/model/kafka-errors.ts'
import type { Api, ListenerKind } from '../../kafka/protocol/api.ts'
import { decodeRequest, encodeResponse, type DecodedRequest } from '../../kafka/protocol/frames.ts'
import { apiVersions } from '../../kafka/protocol/messages/18-api-versions.ts'
import type { Exchange, Peer } from '../../traffic/exchange.ts'
import type { Traffic } from '../../traffic/traffic.ts'
import type { Access } from './access.ts'
import { ConnectionMustClose, UnacknowledgedFailure } from './connection-must-close.ts'
import type { Handler, RequestContext } from './handler.ts'
import { apiKeysOf, type ServedApi } from './handlers/18-api-versions.ts'

/** The other end of a connection. */
export interface RequestOrigin extends Peer {
  /** Name of the listener that accepted the connection. */
  readonly listener: string
  /** The host by which this client reaches all brokers, if it is not the advertised one. */
  readonly hostAlias?: string | undefined
  /** Whether the user signed in with a delegation token. */
  readonly isByToken?: boolean
  /** Whether a broker has passed the request on in an Envelope. */
  readonly isForwarded?: boolean
  /** Whether this is an internal connection, whose client is a super user regardless of its principal. */
  readonly isInternal?: boolean
}

/** A response frame in chunks, or undefined for a request that gets no response, such as Produce with acks=0 (WIRE-13). */
export type Reply = readonly Uint8Array[] | undefined

interface DispatchOptions {
  readonly handlers: readonly Handler[]
  readonly listenerKind: ListenerKind
  readonly logger: Logger
  /** Observes every request and its response, to record the clients' activity. */
  readonly traffic?: Pick<Traffic, 'requested' | 'answered'>
  /** Returns the caller's permissions, or undefined if everything is allowed. */
  accessOf?(caller: RequestOrigin, clientId: string | null): Access | undefined
  /** Called if a handler fails an assertion, after which the broker must stop. The caller's connection is closed too. */
  bug(error: unknown): void
}

export interface Dispatch {
  readonly served: readonly ServedApi[]
  /**
   * Takes a request frame and returns the response frame, immediately if the handler does. Throws, or rejects with,
   * ConnectionMustClose when the client can only be informed by closing its connection.
   */
  handle(frame: Uint8Array, caller: RequestOrigin): Reply | Promise<Reply>
  /** Whether the next frame of this caller is a SASL token without a request header (SEC-02). */
  awaitsBareToken?(caller: RequestOrigin): boolean
}

const noReply: Reply = undefined
const closesConnection = true

/** Serves exactly the APIs that have a handler (WIRE-12). Any other request closes the connection (WIRE-08). */
export function createDispatch(options: DispatchOptions): Dispatch {
  const handlers = new Map(
    options.handlers.filter(it => it.api.listeners.includes(options.listenerKind)).map(it => [it.api.key, it]),
  )
  const served = [...handlers.values()].map(toServedApi).sort((a, b) => a.api.key - b.api.key)
  const apis = new Map(served.map(({ api }) => [api.key, api]))
  const versionRanges = new Map(served.map(({ api, versions }) => [api.key, versions]))

  const { traffic } = options

  // Once a handler has been called, its request ends in one of the next two functions. Both report the outcome to `traffic`.
  /** Returns the error to throw, which closes the connection. */
  const recordFailure = (error: unknown, api: Api, caller: RequestOrigin, exchange: Exchange | undefined) => {
    if (exchange !== undefined) traffic?.answered(exchange, findUnsentResponse(error), noReply, closesConnection)
    return toCloseError(error, api, caller, options)
  }
  const encodeAndRecord = (api: Api, context: RequestContext, response: unknown, exchange: Exchange | undefined): Reply => {
    const reply = response === undefined ? undefined : encodeResponse(api, context.apiVersion, context.correlationId, response)
    if (exchange !== undefined) traffic?.answered(exchange, response, reply)
    return reply
  }

  return {
    served,
    handle(frame, caller) {
      const decoded = decode(frame, apis)
      // The request's entry in the activity tracking, which needs its outcome later. Undefined if the request is not tracked.
      const exchange = traffic?.requested(frame, decoded, caller)
      const range = decoded.kind === 'request' ? versionRanges.get(decoded.api.key) : undefined
      const { apiVersion, correlationId, clientId } = decoded.header
      const isInRange = range !== undefined && apiVersion >= range[0] && apiVersion <= range[1]
      if (decoded.kind !== 'request' || !isInRange) return rejectUnsupportedVersion(decoded, served)
      const { api, body } = decoded
      const handler = handlers.get(api.key)
      if (handler === undefined) throw new ConnectionMustClose(`${api.name} is not served on this listener`)
      const context: RequestContext = {
        apiVersion,
        correlationId,
        clientId,
        listener: caller.listener,
        hostAlias: caller.hostAlias,
        principal: caller.principal,
        remoteAddress: caller.remoteAddress,
        connectionId: caller.connectionId,
        isClosed: caller.isClosed,
        whenClosed: caller.whenClosed,
        isByToken: caller.isByToken === true,
        isForwarded: caller.isForwarded === true,
        isInternal: caller.isInternal === true,
        access: options.accessOf?.(caller, clientId),
      }
      // A handler may respond at once or with a promise. In both cases, either the handler or the encoding of its response may fail.
      try {
        const result = handler.handle(body, context)
        if (!(result instanceof Promise)) return encodeAndRecord(api, context, result, exchange)
        return result.then(
          response => {
            try {
              return encodeAndRecord(api, context, response, exchange)
            } catch (error) {
              throw recordFailure(error, api, caller, exchange)
            }
          },
          (error: unknown) => Promise.reject(recordFailure(error, api, caller, exchange)),
        )
      } catch (error) {
        throw recordFailure(error, api, caller, exchange)
      }
    },
  }
}

/** A failed request with acks=0 gets no response, but the errors in its unsent response are still recorded. */
const findUnsentResponse = (error: unknown): unknown => (error instanceof UnacknowledgedFailure ? error.response : undefined)

/** Every failure closes the connection. An unexpected one is also logged, and a failed assertion also stops the broker. */
function toCloseError(error: unknown, api: Api, caller: RequestOrigin, options: DispatchOptions): ConnectionMustClose {
  if (error instanceof ConnectionMustClose) return error
  if (error instanceof WireFormatError) return new ConnectionMustClose(`${api.name}: ${error.message}`)
  if (error instanceof AssertionError) options.bug(error)
  const reason = error instanceof Error ? (error.stack ?? error.message) : String(error)
  options.logger.write('error', 'request.failed', { api: api.name, peer: caller.remoteAddress, error: reason })
  return new ConnectionMustClose(`${api.name} failed`)
}

/** An API's latest version is not served while it is marked as unstable. */
function toServedApi(handler: Handler): ServedApi {
  const { api } = handler
  const [min, max] = handler.versions ?? api.versions
  const isUnstable = api.latestVersionUnstable === true && max === api.versions[1]
  return { api, versions: [min, isUnstable ? max - 1 : max] }
}

function decode(frame: Uint8Array, apis: ReadonlyMap<number, Api>): DecodedRequest {
  try {
    return decodeRequest(frame, apis)
  } catch (error) {
    if (error instanceof WireFormatError) throw new ConnectionMustClose(`malformed request: ${error.message}`)
    throw error
  }
}

/** KIP-511: if an ApiVersions request is too new, the response lists the supported versions. Other requests close the connection. */
function rejectUnsupportedVersion(decoded: DecodedRequest, served: readonly ServedApi[]): Reply {
  const { apiKey, apiVersion, correlationId } = decoded.header
  if (apiKey !== apiVersions.key || decoded.kind === 'unknown-api') {
    throw new ConnectionMustClose(`no handler for API ${apiKey} version ${apiVersion}`)
  }
  const apiVersionsOnly = served.filter(it => it.api.key === apiVersions.key)
  const body = { ...apiVersions.response.zero, errorCode: errorCode('UNSUPPORTED_VERSION'), apiKeys: apiKeysOf(apiVersionsOnly) }
  // The response has version 0, which every client can read.
  return encodeResponse(apiVersions, 0, correlationId, body)
}
