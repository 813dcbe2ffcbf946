/** A client that has proved who it is. */
export interface SignedInUser {
  /** Without `User:`. */
  readonly name: string
  /** When its credentials expire, by the wall clock; undefined when they do not. */
  readonly expiresAtMs?: number
  readonly isByToken?: boolean
}

interface ExchangeStep {
  readonly answer: Uint8Array
  /** Set with the last step. */
  readonly user?: SignedInUser
}

/** The server's side of one SASL exchange. Throws, or rejects with, SignInRefused. */
export interface ServerExchange {
  next(message: Uint8Array): ExchangeStep | Promise<ExchangeStep>
}

/** SEC-03: the client learns only `message`, which does not tell whether the user exists. Events have the `reason` too. */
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

export const noChallenge = new Uint8Array(0)
