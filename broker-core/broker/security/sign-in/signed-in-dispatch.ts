// Makes the clients of a SASL listener authenticate before their requests are handled.
// 1. The client may send one ApiVersions request.
// 2. It sends SaslHandshake to choose a mechanism.
// 3. It exchanges that mechanism's tokens with the broker, in SaslAuthenticate requests. After SaslHandshake v0, tokens are sent *bare*,
//    without a request header.
// 4. Its requests are handled until the session expires. To re-authenticate, it repeats steps 2 and 3 (KIP-368).

import type { Env } from '../../../kafka/env/env.ts'
import { saslHandshake } from '../../../kafka/protocol/messages/17-sasl-handshake.ts'
import { apiVersions } from '../../../kafka/protocol/messages/18-api-versions.ts'
import { saslAuthenticate } from '../../../kafka/protocol/messages/36-sasl-authenticate.ts'
import { authenticationSkipped } from '../../../kafka/wire/connection-errors.ts'
import type { InboundConnection } from '../../../kafka/wire/inbound-connection.ts'
import { ConnectionMustClose } from '../../server/connection-must-close.ts'
import type { RequestOrigin, Dispatch, Reply } from '../../server/dispatch.ts'
import type { SecurityEvents } from '../security-events.ts'
import { noChallenge, type ServerExchange, type SignedInUser, SignInRefused } from './exchange.ts'
import {
  type ClientSaslToken,
  decodeBareSaslToken,
  decodeSaslAuthenticate,
  decodeSaslHandshake,
  isSaslHandshakeFrame,
  readFrameApiKey,
  readFrameClientId,
} from './sasl-frames.ts'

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
  /** On the monotonic clock. */
  signedInAtMs: number
  /** On the monotonic clock; Infinity if the session never expires. */
  endsAtMs: number
}

/** A failed authentication, as it is reported in the broker's security events. */
interface Failure {
  readonly mechanism?: string
  readonly user?: string
  readonly reason: string
}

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
      const isReauthentication = isSaslHandshakeFrame(frame) && clock.monotonicMs() >= session.signedInAtMs + reauthIntervalMsMin
      if (isReauthentication) return step.handleHandshake()
      if (clock.monotonicMs() < session.endsAtMs) return dispatch.handle(frame, caller)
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
  endsAtMs: Number.POSITIVE_INFINITY,
})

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

  /** Accepts only the frame that is next in the sequence of the authentication. Any other frame closes the connection. */
  handleUnauthenticated(dispatch: Dispatch): Reply | Promise<Reply> {
    const { caller, frame, settings, session } = this
    if (frame.length > settings.messageBytesMax)
      throw new ConnectionMustClose(
        `a message of ${frame.length} bytes before the sign-in; the limit is ${settings.messageBytesMax}`,
      )
    if (session.expectsBareTokens) return this.#evaluateToken(decodeBareSaslToken(frame))
    const apiKey = readFrameApiKey(frame)
    session.clientId = readFrameClientId(frame)
    const hasCompletedHandshake = session.exchange !== undefined
    if (hasCompletedHandshake) {
      if (apiKey === saslAuthenticate.key) return this.#evaluateToken(decodeSaslAuthenticate(frame))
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
  handleHandshake(): Reply {
    const { frame, settings, session } = this
    const handshake = decodeSaslHandshake(frame)
    const { mechanism } = handshake
    const enabledMechanisms = settings.mechanisms()
    const failure = this.#findMechanismFailure(mechanism, enabledMechanisms)
    if (failure !== undefined) {
      this.#reportFailure(failure)
      return this.#closeAfter(handshake.encodeReply('UNSUPPORTED_SASL_MECHANISM', enabledMechanisms))
    }
    session.mechanism = mechanism
    session.exchange = settings.begin(mechanism)
    session.expectsBareTokens = handshake.announcesBareTokens
    return handshake.encodeReply('NONE', enabledMechanisms)
  }

  /** The mechanism must be enabled, and a re-authentication must use the same one as the first authentication. */
  #findMechanismFailure(mechanism: string, enabledMechanisms: readonly string[]): Failure | undefined {
    if (!enabledMechanisms.includes(mechanism))
      return {
        mechanism,
        reason: `the mechanism ${mechanism} is not enabled; this listener offers ${enabledMechanisms.join(', ')}`,
      }
    const { user, mechanism: firstMechanism } = this.session
    if (user !== undefined && firstMechanism !== mechanism)
      return { mechanism, user: user.name, reason: 'another mechanism than at the first sign-in' }
    return undefined
  }

  /** Passes the client's token to the mechanism, which may respond synchronously or with a promise. */
  #evaluateToken(token: ClientSaslToken): Reply | Promise<Reply> {
    try {
      const result = this.session.exchange?.next(token.bytes) ?? { answer: noChallenge }
      if (!(result instanceof Promise)) return this.#acceptToken(token, result)
      return result.then(step => this.#acceptToken(token, step)).catch((error: unknown) => this.#rejectAfterDelay(token, error))
    } catch (error) {
      return this.#rejectAfterDelay(token, error)
    }
  }

  /** Replies with the mechanism's next token, `answer`. The last step of an exchange also has the `user`, and starts the session. */
  #acceptToken(token: ClientSaslToken, { answer, user }: { readonly answer: Uint8Array; readonly user?: SignedInUser }): Reply {
    const lifetimeMs = user === undefined ? 0 : this.#startSession(user)
    return token.encodeSuccess(answer, lifetimeMs)
  }

  /** Marks the connection as authenticated. Returns the session lifetime to send to the client, where 0 means no limit (SEC-04). */
  #startSession(user: SignedInUser): number {
    const { caller, settings, session } = this
    const { clock } = settings.env
    if (session.user !== undefined && session.user.name !== user.name)
      throw new SignInRefused(
        `Cannot change principals during re-authentication from User.${session.user.name}: User.${user.name}`,
        user.name,
        `another user than before, ${session.user.name}`,
      )
    const lifetimeMs = this.#computeLifetimeMs(user)
    session.user = user
    session.exchange = undefined
    session.expectsBareTokens = false
    session.signedInAtMs = clock.monotonicMs()
    session.endsAtMs = session.signedInAtMs + lifetimeMs
    caller.signedIn(`User:${user.name}`, user.isByToken === true)
    settings.events.signedIn(caller, session.clientId)
    return Number.isFinite(lifetimeMs) ? Math.round(lifetimeMs) : 0
  }

  /** A session ends when the user's credentials expire, or after `connections.max.reauth.ms`. Returns Infinity if neither applies. */
  #computeLifetimeMs({ expiresAtMs }: SignedInUser): number {
    const { settings, session } = this
    const credentialsLifetimeMs =
      expiresAtMs === undefined ? Number.POSITIVE_INFINITY : Math.max(0, expiresAtMs - settings.env.clock.nowMs())
    const configuredLifetimeMs = settings.reauthMs(session.mechanism ?? '') || Number.POSITIVE_INFINITY
    return Math.min(credentialsLifetimeMs, configuredLifetimeMs)
  }

  /** SEC-03: responds after a delay, so that passwords cannot be tried quickly. */
  async #rejectAfterDelay(token: ClientSaslToken, error: unknown): Promise<Reply> {
    if (!(error instanceof SignInRefused)) throw error
    const { env, failureDelayMs } = this.settings
    this.#reportFailure({ mechanism: this.session.mechanism ?? '', user: error.user, reason: error.reason })
    await new Promise<void>(resolve => env.timers.after(failureDelayMs, resolve))
    if (token.encodeFailure === undefined) throw new ConnectionMustClose('the sign-in was refused')
    return this.#closeAfter(token.encodeFailure(error.message))
  }

  #closeAfter(reply: Reply): Reply {
    this.caller.finish('the sign-in was refused')
    return reply
  }

  /** Returns the exception that closes the connection. */
  #reportUnexpectedRequest(expected: string): ConnectionMustClose {
    this.#reportFailure({ reason: authenticationSkipped })
    return new ConnectionMustClose(`${authenticationSkipped} (${expected} was expected)`)
  }

  #reportFailure({ mechanism = '', user = '', reason }: Failure): void {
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
}
