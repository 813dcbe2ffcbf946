/**
 * A failure for which the protocol has no response, so the connection is closed for the client to notice (WIRE-08, WIRE-13). Not
 * a bug.
 */
export class ConnectionMustClose extends Error {
  override readonly name = 'ConnectionMustClose'
}

/** A request without a response has failed. `response` is what the client would have been told. */
export class UnacknowledgedFailure extends ConnectionMustClose {
  readonly response: unknown

  constructor(message: string, response: unknown) {
    super(message)
    this.response = response
  }
}
