/** A client that has authenticated. */
export interface SignedInUser {
  /** The principal's name, without the prefix `User:`. */
  readonly name: string
  /** When its credentials expire, by the wall clock; undefined when they do not. */
  readonly expiresAtMs?: number
  /** True if it has authenticated with a delegation token. */
  readonly isByToken?: boolean
}

interface ExchangeStep {
  /** The bytes to send back to the client. */
  readonly answer: Uint8Array
  /** Set in the last step, when authentication has succeeded. */
  readonly user?: SignedInUser
}

/** The server's side of one SASL exchange. Throws, or rejects with, SignInRefused. */
export interface ServerExchange {
  next(message: Uint8Array): ExchangeStep | Promise<ExchangeStep>
}

/**
 * A failed authentication. The client is sent only `message`, which does not reveal whether the user exists (SEC-03). The exact
 * `reason` appears in the broker's own events.
 */
export class SignInRefused extends Error {
  override readonly name = 'SignInRefused'
  /** The name that the client gave; empty when it gave none. */
  readonly user: string
  readonly reason: string
  constructor(message: string, user: string, reason: string) {
    super(message)
    this.user = user
    this.reason = reason
  }
}

/** The `answer` of a step in which the server has nothing to send. */
export const noChallenge = new Uint8Array(0)
