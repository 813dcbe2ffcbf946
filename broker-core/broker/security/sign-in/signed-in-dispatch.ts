// SASL authentication of client connections. Each connection has a session, and an exchange is the mechanism's series of challenges and
// responses, which exists only while the client is authenticating. Ids such as SEC-01 refer to docs/rules.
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

/** A connection on a listener where clients sign in. */
type SignInCaller = RequestOrigin & Pick<InboundConnection, 'signedIn' | 'finish'>

interface SignInRules {
  /** `sasl.enabled.mechanisms` */
  mechanisms(): readonly string[]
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

interface Session {
  /** From the header of its last request before it was signed in. */
  clientId: string
  mechanism: string | undefined
  exchange: ServerExchange | undefined
  /** SaslHandshake v0: the messages follow without headers (SEC-02). */
  isRaw: boolean
  hasSentApiVersions: boolean
  user: SignedInUser | undefined
  signedInAtMs: number
  /** Monotonic; Infinity without a limit. */
  expiresAtMs: number
}

const apis: ReadonlyMap<number, Api> = new Map([saslHandshake, saslAuthenticate].map((api): [number, Api] => [api.key, api]))
/** The API key, the API version and the correlation id. */
const fixedHeaderBytes = 8
const correlationIdAt = 4
const noApiKey = -1
/** Another sign-in within this time is refused, like one on a listener without SASL. */
const reauthPauseMs = 1_000

/**
 * SEC-01 to SEC-04: lets requests pass only after their client has signed in, and again whenever its session ends. Sign-in takes
 * its turn among the requests of a connection, so the replies before it still leave.
 */
export function signedInDispatch(dispatch: Dispatch, rules: SignInRules): Dispatch {
  const sessions = new WeakMap<RequestOrigin, Session>()
  return {
    served: dispatch.served,
    awaitsBareToken: caller => sessions.get(caller)?.isRaw === true,
    handle(frame, caller) {
      let session = sessions.get(caller)
      if (session === undefined) {
        session = newSession()
        sessions.set(caller, session)
      }
      const step = new SignInStep(frame, caller as SignInCaller, session, rules)
      if (session.exchange !== undefined || session.user === undefined) return step.beforeSignIn(dispatch)
      const key = getInt16(frame, 0)
      if (key === saslHandshake.key && rules.env.clock.monotonicMs() >= session.signedInAtMs + reauthPauseMs)
        return step.handshake()
      if (rules.env.clock.monotonicMs() < session.expiresAtMs) return dispatch.handle(frame, caller)
      throw new ConnectionMustClose('the session has expired, and the client has not signed in again')
    },
  }
}

const newSession = (): Session => ({
  clientId: '',
  mechanism: undefined,
  exchange: undefined,
  isRaw: false,
  hasSentApiVersions: false,
  user: undefined,
  signedInAtMs: 0,
  expiresAtMs: Number.POSITIVE_INFINITY,
})

/** One frame of a client that signs in. */
class SignInStep {
  readonly frame: Uint8Array
  readonly caller: SignInCaller
  readonly session: Session
  readonly rules: SignInRules

  constructor(frame: Uint8Array, caller: SignInCaller, session: Session, rules: SignInRules) {
    this.frame = frame
    this.caller = caller
    this.session = session
    this.rules = rules
  }

  beforeSignIn(dispatch: Dispatch): Reply | Promise<Reply> {
    const { caller, frame, rules, session } = this
    if (frame.length > rules.messageBytesMax)
      throw new ConnectionMustClose(
        `a message of ${frame.length} bytes before the sign-in; the limit is ${rules.messageBytesMax}`,
      )
    if (session.isRaw) return this.#authenticate(frame, answer => prependSize(answer))
    const key = frame.length < fixedHeaderBytes ? noApiKey : getInt16(frame, 0)
    session.clientId = readClientId(frame)
    if (session.exchange === undefined) {
      if (key === saslHandshake.key) return this.handshake()
      if (key !== apiVersions.key || session.hasSentApiVersions) throw this.#reportUnexpectedRequest('SaslHandshake')
      session.hasSentApiVersions = true
      return dispatch.handle(frame, caller)
    }
    if (key !== saslAuthenticate.key) throw this.#reportUnexpectedRequest('SaslAuthenticate')
    const { body, correlationId, version } = this.#decode(saslAuthenticate)
    const reply = (fields: object): Reply =>
      encodeResponse(saslAuthenticate, version, correlationId, { ...saslAuthenticate.response.zero, ...fields })
    return this.#authenticate(body.authBytes, (authBytes, sessionLifetimeMs) => reply({ authBytes, sessionLifetimeMs }), reply)
  }

  /** SEC-02. */
  handshake(): Reply | Promise<Reply> {
    const { rules, session } = this
    const { body, correlationId, version } = this.#decode(saslHandshake)
    const mechanisms = rules.mechanisms()
    const encodeReply = (error: 'NONE' | 'UNSUPPORTED_SASL_MECHANISM') =>
      encodeResponse(saslHandshake, version, correlationId, { errorCode: errorCode(error), mechanisms })
    if (!mechanisms.includes(body.mechanism)) {
      this.#reportFailure(
        body.mechanism,
        '',
        `the mechanism ${body.mechanism} is not enabled; this listener offers ${mechanisms.join(', ')}`,
      )
      return this.#closeAfter(encodeReply('UNSUPPORTED_SASL_MECHANISM'))
    }
    if (session.user !== undefined && session.mechanism !== body.mechanism) {
      this.#reportFailure(body.mechanism, session.user.name, 'another mechanism than at the first sign-in')
      return this.#closeAfter(encodeReply('UNSUPPORTED_SASL_MECHANISM'))
    }
    session.mechanism = body.mechanism
    session.exchange = rules.begin(body.mechanism)
    session.isRaw = version === 0
    return encodeReply('NONE')
  }

  #authenticate(
    message: Uint8Array,
    encodeSuccess: (answer: Uint8Array, lifetimeMs: number) => Reply,
    encodeError?: (fields: object) => Reply,
  ): Reply | Promise<Reply> {
    const handleFailure = (error: unknown) => this.#rejectAfterDelay(error, encodeError)
    try {
      // The result has a user once the exchange is complete.
      const result = this.session.exchange?.next(message) ?? { answer: noChallenge }
      if (!(result instanceof Promise))
        return encodeSuccess(result.answer, result.user === undefined ? 0 : this.#startSession(result.user))
      return result
        .then(({ answer, user }) => encodeSuccess(answer, user === undefined ? 0 : this.#startSession(user)))
        .catch(handleFailure)
    } catch (error) {
      return handleFailure(error)
    }
  }

  /** Returns the lifetime of the session, 0 for no limit (SEC-04). */
  #startSession(user: SignedInUser): number {
    const { caller, rules, session } = this
    const { clock } = rules.env
    if (session.user !== undefined && session.user.name !== user.name)
      throw new SignInRefused(
        `Cannot change principals during re-authentication from User.${session.user.name}: User.${user.name}`,
        user.name,
        `another user than before, ${session.user.name}`,
      )
    const leftMs = user.expiresAtMs === undefined ? Number.POSITIVE_INFINITY : Math.max(0, user.expiresAtMs - clock.nowMs())
    const lifetimeMs = Math.min(leftMs, rules.reauthMs(session.mechanism ?? '') || Number.POSITIVE_INFINITY)
    Object.assign(session, { user, exchange: undefined, isRaw: false })
    session.signedInAtMs = clock.monotonicMs()
    session.expiresAtMs = session.signedInAtMs + lifetimeMs
    caller.signedIn(`User:${user.name}`, user.isByToken === true)
    rules.events.signedIn(caller, session.clientId)
    return Number.isFinite(lifetimeMs) ? Math.round(lifetimeMs) : 0
  }

  /** SEC-03: responds after a delay, so that passwords cannot be tried quickly. A raw exchange has no error response. */
  async #rejectAfterDelay(error: unknown, encodeError: ((fields: object) => Reply) | undefined): Promise<Reply> {
    if (!(error instanceof SignInRefused)) throw error
    const { env, failureDelayMs } = this.rules
    this.#reportFailure(this.session.mechanism ?? '', error.user, error.reason)
    await new Promise<void>(resolve => env.timers.after(failureDelayMs, resolve))
    if (encodeError === undefined) throw new ConnectionMustClose('the sign-in was refused')
    return this.#closeAfter(encodeError({ errorCode: errorCode('SASL_AUTHENTICATION_FAILED'), errorMessage: error.message }))
  }

  #closeAfter(reply: Reply): Reply {
    this.caller.finish('the sign-in was refused')
    return reply
  }

  #reportUnexpectedRequest(expected: string): ConnectionMustClose {
    this.#reportFailure('', '', authenticationSkipped)
    return new ConnectionMustClose(`${authenticationSkipped} (${expected} was expected)`)
  }

  #reportFailure(mechanism: string, user: string, reason: string): void {
    const { listener, remoteAddress } = this.caller
    this.rules.events.signInRefused({ client: remoteAddress, clientId: this.session.clientId, listener, mechanism, user, reason })
  }

  #decode<A extends Api>(api: A): { body: RequestOf<A>; correlationId: number; version: number } {
    try {
      const decoded = decodeRequest(this.frame, apis)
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
  const at = fixedHeaderBytes + Int16Array.BYTES_PER_ELEMENT
  const length = frame.length < at ? 0 : getInt16(frame, fixedHeaderBytes)
  return length <= 0 ? '' : new TextDecoder().decode(frame.subarray(at, at + length))
}

function prependSize(answer: Uint8Array): Reply {
  const size = new Uint8Array(4)
  setInt32(size, 0, answer.length)
  return [size, answer]
}
