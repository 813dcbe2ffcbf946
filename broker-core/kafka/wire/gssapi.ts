import { AuthenticationFailed } from './connection-errors.ts'
import type { SaslExchange } from './sasl-client.ts'

/** A Kerberos security context with one broker. The system's library does all the cryptography. Its methods throw if that fails. */
export interface SecurityContext {
  /** The user's principal. */
  readonly principal: string
  /** Contains the service ticket, and asks the broker to prove its identity. */
  readonly initialToken: Uint8Array
  /** Verifies the broker's response to the initial token. */
  complete(token: Uint8Array): void
  /** Verifies a signed message from the broker, and returns its payload. */
  unwrap(message: Uint8Array): Uint8Array
  /** Signs a message for the broker. */
  wrap(message: Uint8Array): Uint8Array
  close(): void
}

/** The bit for "no security layer" in RFC 4752. Kafka never signs or encrypts requests with SASL: it uses TLS for that. */
const noSecurityLayer = 1

/** RFC 4752: establishes the context, then agrees on a security layer. */
export function gssapiExchange(context: SecurityContext): SaslExchange {
  // Each step takes one response of the broker, and returns the next message to send.
  const steps: ((response: Uint8Array) => Uint8Array)[] = [
    token => {
      context.complete(token)
      return new Uint8Array()
    },
    message => {
      // The offer is a bit mask of the broker's security layers (1 byte), and its maximum message size (3 bytes).
      const offer = context.unwrap(message)
      if (offer.length !== 4 || ((offer[0] ?? 0) & noSecurityLayer) === 0)
        throw new Error('it requires a SASL security layer, which Kafka clients do not support')
      // A maximum message size of 0, and no authorization id: the broker then uses the principal of the ticket.
      return context.wrap(Uint8Array.of(noSecurityLayer, 0, 0, 0))
    },
  ]
  return {
    first: context.initialToken,
    next(response) {
      try {
        return steps.shift()?.(response)
      } catch (error) {
        throw new AuthenticationFailed(`the broker's Kerberos response is invalid: ${(error as Error).message}`, { cause: error })
      }
    },
    // Kafka does not tell clients why it rejects a ticket.
    explainRejection: reason =>
      `${reason}. The KDC issued a ticket to ${context.principal}, but the broker rejected it: check that the clocks of both computers agree, and that the broker's keytab is current. The broker's log has the cause`,
    close: () => context.close(),
  }
}
