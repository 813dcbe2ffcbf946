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
  readonly hostAlias?: string | undefined
  /** Whether the user signed in with a delegation token. */
  readonly isByToken?: boolean
  /** Whether a broker has passed the request on in an Envelope. */
  readonly isForwarded?: boolean
  /** See `Socket.isInternal`. */
  readonly isInternal?: boolean
}

/** Chunks of a whole frame, or nothing (WIRE-13). */
export type Reply = readonly Uint8Array[] | undefined

interface DispatchOptions {
  readonly handlers: readonly Handler[]
  readonly listenerKind: ListenerKind
  readonly logger: Logger
  /** Is shown every request and its response. */
  readonly traffic?: Pick<Traffic, 'requested' | 'answered'>
  /** What the caller may do; undefined where everybody may do everything. */
  accessOf?(caller: RequestOrigin, clientId: string | null): Access | undefined
  /** Receives a broken invariant: the broker must stop. The caller's connection is closed too. */
  bug(error: unknown): void
}

export interface Dispatch {
  readonly served: readonly ServedApi[]
  /**
   * Takes a request frame and returns the response frame, immediately if the handler does. Throws, or rejects with,
   * ConnectionMustClose when the client can only be informed by closing its connection.
   */
  handle(frame: Uint8Array, caller: RequestOrigin): Reply | Promise<Reply>
  /** Whether the next frame of this caller is a token of a sign-in, without a header (SEC-02). */
  awaitsBareToken?(caller: RequestOrigin): boolean
}

/** The list of handlers is the list of served APIs (WIRE-12). Any other request closes the connection (WIRE-08). */
export function createDispatch(options: DispatchOptions): Dispatch {
  const handlers = new Map(
    options.handlers.filter(one => one.api.listeners.includes(options.listenerKind)).map(one => [one.api.key, one]),
  )
  const served = [...handlers.values()].map(servedBy).sort((one, other) => one.api.key - other.api.key)
  const apis = new Map(served.map(({ api }) => [api.key, api]))
  const ranges = new Map(served.map(({ api, versions }) => [api.key, versions]))

  const { traffic } = options

  const failed = (error: unknown, api: Api, caller: RequestOrigin, seen: Exchange | undefined): ConnectionMustClose => {
    if (seen !== undefined)
      traffic?.answered(seen, error instanceof UnacknowledgedFailure ? error.response : undefined, undefined, true)
    return closingFor(error, api, caller, options)
  }
  const encoded = (api: Api, context: RequestContext, response: unknown, seen: Exchange | undefined): Reply => {
    const reply = response === undefined ? undefined : encodeResponse(api, context.apiVersion, context.correlationId, response)
    if (seen !== undefined) traffic?.answered(seen, response, reply)
    return reply
  }

  return {
    served,
    handle(frame, caller) {
      const decoded = decode(frame, apis)
      const seen = traffic?.requested(frame, decoded, caller)
      const range = decoded.kind === 'request' ? ranges.get(decoded.api.key) : undefined
      const { apiVersion, correlationId, clientId } = decoded.header
      const isInRange = range !== undefined && apiVersion >= range[0] && apiVersion <= range[1]
      if (decoded.kind !== 'request' || !isInRange) return refusedVersion(decoded, served)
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
      try {
        const answer = handler.handle(body, context)
        if (!(answer instanceof Promise)) return encoded(api, context, answer, seen)
        return answer.then(
          response => {
            try {
              return encoded(api, context, response, seen)
            } catch (error) {
              throw failed(error, api, caller, seen)
            }
          },
          (error: unknown) => Promise.reject(failed(error, api, caller, seen)),
        )
      } catch (error) {
        throw failed(error, api, caller, seen)
      }
    },
  }
}

function closingFor(error: unknown, api: Api, caller: RequestOrigin, options: DispatchOptions): ConnectionMustClose {
  if (error instanceof ConnectionMustClose) return error
  if (error instanceof WireFormatError) return new ConnectionMustClose(`${api.name}: ${error.message}`)
  if (error instanceof AssertionError) options.bug(error)
  const reason = error instanceof Error ? (error.stack ?? error.message) : String(error)
  options.logger.write('error', 'request.failed', { api: api.name, peer: caller.remoteAddress, error: reason })
  return new ConnectionMustClose(`${api.name} failed`)
}

function servedBy(handler: Handler): ServedApi {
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

/** KIP-511: a client that uses too new a version of ApiVersions gets the list of versions. Other requests cannot be answered. */
function refusedVersion(decoded: DecodedRequest, served: readonly ServedApi[]): Reply {
  const { apiKey, apiVersion, correlationId } = decoded.header
  if (apiKey !== apiVersions.key || decoded.kind === 'unknown-api') {
    throw new ConnectionMustClose(`no handler for API ${apiKey} version ${apiVersion}`)
  }
  const own = served.filter(one => one.api.key === apiVersions.key)
  const body = { ...apiVersions.response.zero, errorCode: errorCode('UNSUPPORTED_VERSION'), apiKeys: apiKeysOf(own) }
  return encodeResponse(apiVersions, 0, correlationId, body)
}
