// The interface through which a broker validates the JWTs of SASL/OAUTHBEARER clients.
/** A JSON Web Key Set (JWKS, RFC 7517): the public keys of an identity provider. */
export interface KeySet {
  readonly keys: readonly Readonly<Record<string, unknown>>[]
}

export type Claims = Readonly<Record<string, unknown>>

/** What a token's claims are checked against. Every token must also have an expiry time. */
export interface ExpectedClaims {
  readonly nowMs: number
  readonly clockSkewMs: number
  /** Undefined accepts any issuer. */
  readonly issuer: string | undefined
  /** The token must name one of these audiences. Undefined accepts any. */
  readonly audiences: readonly string[] | undefined
}

/** The message says why the token was rejected. It never contains the token itself. */
export class TokenRefused extends Error {
  override readonly name = 'TokenRefused'
  /** True if the token was not signed by any key in the set. Reloading the set may then help. */
  readonly isKeyUnknown: boolean
  constructor(reason: string, isKeyUnknown = false) {
    super(reason)
    this.isKeyUnknown = isKeyUnknown
  }
}

/** Loads key sets, and validates tokens (JWT, RFC 7519) against them. */
export interface TokenKeys {
  /**
   * Loads the key set from a `file:`, `http:` or `https:` URL. Rejects with a descriptive error, for example if the response is larger
   * than 1 MiB or takes longer than `timeoutMs`.
   */
  load(url: string, timeoutMs: number): Promise<KeySet>
  /** Returns the claims of a token that one of the keys has signed. Without `keys`, it must be unsigned. Rejects with TokenRefused. */
  check(token: string, keys: KeySet | undefined, expected: ExpectedClaims): Promise<Claims>
}
