// Makes the clients of a SASL listener authenticate before their requests are handled.
// 1. The client may send one ApiVersions request.
// 2. It sends SaslHandshake to choose a mechanism.
// 3. It exchanges that mechanism's tokens with the broker, in SaslAuthenticate requests. After SaslHandshake v0, tokens are sent *bare*,
//    without a request header.
// 4. Its requests are handled until the session expires. To re-authenticate, it repeats steps 2 and 3 (KIP-368).

import { getInt16, getInt32, setInt32 } from '../../../kafka/base/bytes/big-endian.ts'
import { WireFormatError } from '../../../kafka/base/bytes/wire-format-error.ts'
import type { Env } from '../../../kafka/env/env.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { Api, RequestOf } from '../../../kafka/protocol/api.ts'
import { decodeRequest, encodeResponse } from '../../../kafka/protocol/frames.ts'
import { saslHandshake } from '../../../kafka/protocol/messages/17-sasl-handshake.ts'
import { apiVersions } from '../../../kafka/protocol/messages/18-api-versions.ts'
import { saslAuthenticate } from '../../../kafka/protocol/messages/36-sasl-authenticate.ts'
import type { InboundConnection } from '../../../kafka/wire/inbound-connection.ts'
import { ConnectionMustClose } from '../../server/connection-must-close.ts'
import type { RequestOrigin, Dispatch, Reply } from '../../server/dispatch.ts'
import type { SecurityEvents } from '../security-events.ts'
import { noChallenge, type ServerExchange, type SignedInUser, SignInRefused } from './exchange.ts'
import { authenticationSkipped } from '../../../kafka/wire/connection-errors.ts'

/** A client's connection. `signedIn` sets its principal, and `finish` closes it after the pending responses. */
type SaslConnection = RequestOrigin & Pick<InboundConnection, 'signedIn' | 'finish'>

interface SaslSettings {
  /** `sasl.enabled.mechanisms` */
  mechanisms(): readonly string[]
  /** Starts the broker's side of the token exchange for this mechanism. */
  begin(mechanism: string): ServerExchange
  /** `connections.max.reauth.ms`; 0 for no limit (SEC-04). */
  reauthMs(mechanism: string): number
  /** `connection.failed.authentication.delay.ms` (SEC-03). */
  readonly failureDelayMs: number
  /** `sasl.server.max.receive.size` */
  readonly messageBytesMax: number
  readonly env: Pick<Env, 'clock' | 'timers'>
  readonly events: SecurityEvents
}

/** The authentication state of one connection. */
interface Session {
  /** The client id from the last request before authentication. */
  clientId: string
  mechanism: string | undefined
  /** Set from the handshake until the token exchange is complete. */
  exchange: ServerExchange | undefined
  /** True after SaslHandshake v0, whose tokens follow without a request header (SEC-02). */
  expectsBareTokens: boolean
  hasSentApiVersions: boolean
  /** Undefined until the first authentication has succeeded. */
  user: SignedInUser | undefined
  signedInAtMs: number
  /** On the monotonic clock; Infinity if the session never expires. */
  expiresAtMs: number
}

const saslApisByKey: ReadonlyMap<number, Api> = new Map(
  [saslHandshake, saslAuthenticate].map((api): [number, Api] => [api.key, api]),
)
/** The API key, the API version and the correlation id. */
const fixedHeaderBytes = 8
const apiKeyAt = 0
const correlationIdAt = 4
/** A SaslHandshake within this time of the last authentication is passed on as an ordinary request, which the dispatcher rejects. */
const reauthIntervalMsMin = 1_000

/**
 * Wraps a request dispatcher, so that it only gets the requests of authenticated clients (SEC-01 to SEC-04). Authentication requests
 * are handled in order with the others, so the responses to earlier requests are still sent.
 */
export function signedInDispatch(dispatch: Dispatch, settings: SaslSettings): Dispatch {
  const sessions = new WeakMap<RequestOrigin, Session>()
  return {
    served: dispatch.served,
    awaitsBareToken: caller => sessions.get(caller)?.expectsBareTokens === true,
    handle(frame, caller) {
      let session = sessions.get(caller)
      if (session === undefined) {
        session = newSession()
        sessions.set(caller, session)
      }
      const step = new AuthenticationStep(frame, caller as SaslConnection, session, settings)
      const isAuthenticated = session.user !== undefined && session.exchange === undefined
      if (!isAuthenticated) return step.handleUnauthenticated(dispatch)
      const { clock } = settings.env
      const isHandshake = getInt16(frame, apiKeyAt) === saslHandshake.key
      if (isHandshake && clock.monotonicMs() >= session.signedInAtMs + reauthIntervalMsMin) return step.handleHandshake()
      if (clock.monotonicMs() < session.expiresAtMs) return dispatch.handle(frame, caller)
      throw new ConnectionMustClose('the session has expired, and the client has not signed in again')
    },
  }
}

const newSession = (): Session => ({
  clientId: '',
  mechanism: undefined,
  exchange: undefined,
  expectsBareTokens: false,
  hasSentApiVersions: false,
  user: undefined,
  signedInAtMs: 0,
  expiresAtMs: Number.POSITIVE_INFINITY,
})

/** Encodes the replies to a token: either as SaslAuthenticate responses, or as bare tokens. */
interface TokenReplies {
  success(token: Uint8Array, sessionLifetimeMs: number): Reply
  /** Undefined for bare tokens, which cannot carry an error. The connection is simply closed then. */
  readonly failure: ((errorMessage: string) => Reply) | undefined
}

const bareTokenReplies: TokenReplies = { success: token => prependSize(token), failure: undefined }

/** Handles one frame of a client that is authenticating. */
class AuthenticationStep {
  readonly frame: Uint8Array
  readonly caller: SaslConnection
  readonly session: Session
  readonly settings: SaslSettings

  constructor(frame: Uint8Array, caller: SaslConnection, session: Session, settings: SaslSettings) {
    this.frame = frame
    this.caller = caller
    this.session = session
    this.settings = settings
  }

  handleUnauthenticated(dispatch: Dispatch): Reply | Promise<Reply> {
    const { caller, frame, settings, session } = this
    if (frame.length > settings.messageBytesMax)
      throw new ConnectionMustClose(
        `a message of ${frame.length} bytes before the sign-in; the limit is ${settings.messageBytesMax}`,
      )
    if (session.expectsBareTokens) return this.#evaluateToken(frame, bareTokenReplies)
    const apiKey = frame.length < fixedHeaderBytes ? undefined : getInt16(frame, apiKeyAt)
    session.clientId = readClientId(frame)
    const hasCompletedHandshake = session.exchange !== undefined
    if (hasCompletedHandshake) {
      if (apiKey === saslAuthenticate.key) return this.#handleSaslAuthenticate()
      throw this.#reportUnexpectedRequest('SaslAuthenticate')
    }
    if (apiKey === saslHandshake.key) return this.handleHandshake()
    if (apiKey === apiVersions.key && !session.hasSentApiVersions) {
      session.hasSentApiVersions = true
      return dispatch.handle(frame, caller)
    }
    throw this.#reportUnexpectedRequest('SaslHandshake')
  }

  /** SEC-02: checks the mechanism that the client has chosen, and starts its token exchange. */
  handleHandshake(): Reply | Promise<Reply> {
    const { settings, session } = this
    const { body, correlationId, version } = this.#decode(saslHandshake)
    const mechanisms = settings.mechanisms()
    const encodeReply = (error: 'NONE' | 'UNSUPPORTED_SASL_MECHANISM') =>
      encodeResponse(saslHandshake, version, correlationId, { errorCode: errorCode(error), mechanisms })
    if (!mechanisms.includes(body.mechanism)) {
      const reason = `the mechanism ${body.mechanism} is not enabled; this listener offers ${mechanisms.join(', ')}`
      this.#reportFailure({ mechanism: body.mechanism, reason })
      return this.#closeAfter(encodeReply('UNSUPPORTED_SASL_MECHANISM'))
    }
    // A re-authentication must use the same mechanism as the first authentication.
    if (session.user !== undefined && session.mechanism !== body.mechanism) {
      this.#reportFailure({
        mechanism: body.mechanism,
        user: session.user.name,
        reason: 'another mechanism than at the first sign-in',
      })
      return this.#closeAfter(encodeReply('UNSUPPORTED_SASL_MECHANISM'))
    }
    session.mechanism = body.mechanism
    session.exchange = settings.begin(body.mechanism)
    session.expectsBareTokens = version === 0
    return encodeReply('NONE')
  }

  #handleSaslAuthenticate(): Reply | Promise<Reply> {
    const { body, correlationId, version } = this.#decode(saslAuthenticate)
    const encodeReply = (fields: object): Reply =>
      encodeResponse(saslAuthenticate, version, correlationId, { ...saslAuthenticate.response.zero, ...fields })
    return this.#evaluateToken(body.authBytes, {
      success: (authBytes, sessionLifetimeMs) => encodeReply({ authBytes, sessionLifetimeMs }),
      failure: errorMessage => encodeReply({ errorCode: errorCode('SASL_AUTHENTICATION_FAILED'), errorMessage }),
    })
  }

  /** Passes the client's token to the mechanism, which may respond synchronously or with a promise. */
  #evaluateToken(token: Uint8Array, replies: TokenReplies): Reply | Promise<Reply> {
    const handleSuccess = ({ answer: serverToken, user }: { answer: Uint8Array; user?: SignedInUser }) => {
      // Only the last step of an exchange has a user.
      const lifetimeMs = user === undefined ? 0 : this.#startSession(user)
      return replies.success(serverToken, lifetimeMs)
    }
    const handleFailure = (error: unknown) => this.#rejectAfterDelay(error, replies)
    try {
      const result = this.session.exchange?.next(token) ?? { answer: noChallenge }
      return result instanceof Promise ? result.then(handleSuccess).catch(handleFailure) : handleSuccess(result)
    } catch (error) {
      return handleFailure(error)
    }
  }

  /** Returns the lifetime of the session, 0 for no limit (SEC-04). */
  #startSession(user: SignedInUser): number {
    const { caller, settings, session } = this
    const { clock } = settings.env
    if (session.user !== undefined && session.user.name !== user.name)
      throw new SignInRefused(
        `Cannot change principals during re-authentication from User.${session.user.name}: User.${user.name}`,
        user.name,
        `another user than before, ${session.user.name}`,
      )
    const credentialsLifetimeMs =
      user.expiresAtMs === undefined ? Number.POSITIVE_INFINITY : Math.max(0, user.expiresAtMs - clock.nowMs())
    const configuredLifetimeMs = settings.reauthMs(session.mechanism ?? '') || Number.POSITIVE_INFINITY
    const lifetimeMs = Math.min(credentialsLifetimeMs, configuredLifetimeMs)
    Object.assign(session, { user, exchange: undefined, expectsBareTokens: false })
    session.signedInAtMs = clock.monotonicMs()
    session.expiresAtMs = session.signedInAtMs + lifetimeMs
    caller.signedIn(`User:${user.name}`, user.isByToken === true)
    settings.events.signedIn(caller, session.clientId)
    return Number.isFinite(lifetimeMs) ? Math.round(lifetimeMs) : 0
  }

  /** SEC-03: responds after a delay, so that passwords cannot be tried quickly. */
  async #rejectAfterDelay(error: unknown, replies: TokenReplies): Promise<Reply> {
    if (!(error instanceof SignInRefused)) throw error
    const { env, failureDelayMs } = this.settings
    this.#reportFailure({ mechanism: this.session.mechanism ?? '', user: error.user, reason: error.reason })
    await new Promise<void>(resolve => env.timers.after(failureDelayMs, resolve))
    if (replies.failure === undefined) throw new ConnectionMustClose('the sign-in was refused')
    return this.#closeAfter(replies.failure(error.message))
  }

  #closeAfter(reply: Reply): Reply {
    this.caller.finish('the sign-in was refused')
    return reply
  }

  #reportUnexpectedRequest(expected: string): ConnectionMustClose {
    this.#reportFailure({ reason: authenticationSkipped })
    return new ConnectionMustClose(`${authenticationSkipped} (${expected} was expected)`)
  }

  #reportFailure({ mechanism = '', user = '', reason }: { mechanism?: string; user?: string; reason: string }): void {
    const { listener, remoteAddress } = this.caller
    this.settings.events.signInRefused({
      client: remoteAddress,
      clientId: this.session.clientId,
      listener,
      mechanism,
      user,
      reason,
    })
  }

  #decode<A extends Api>(api: A): { body: RequestOf<A>; correlationId: number; version: number } {
    try {
      const decoded = decodeRequest(this.frame, saslApisByKey)
      if (decoded.kind === 'request')
        return {
          body: decoded.body as RequestOf<A>,
          correlationId: getInt32(this.frame, correlationIdAt),
          version: decoded.header.apiVersion,
        }
    } catch (error) {
      if (!(error instanceof WireFormatError)) throw error
    }
    throw new ConnectionMustClose(`malformed ${api.name}`)
  }
}

/** WIRE-02: the client id follows key, version and correlation id, in every version. */
function readClientId(frame: Uint8Array): string {
  const textAt = fixedHeaderBytes + Int16Array.BYTES_PER_ELEMENT
  const length = frame.length < textAt ? 0 : getInt16(frame, fixedHeaderBytes)
  return length <= 0 ? '' : new TextDecoder().decode(frame.subarray(textAt, textAt + length))
}

function prependSize(token: Uint8Array): Reply {
  const size = new Uint8Array(4)
  setInt32(size, 0, token.length)
  return [size, token]
}
