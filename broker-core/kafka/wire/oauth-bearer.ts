import { AuthenticationFailed } from './connection-errors.ts'
import type { SaslExchange } from './sasl-client.ts'

/** Separates the parts of a message. Sent on its own, it acknowledges an error from the broker. */
const separator = '\u0001'
const extensionNamePattern = /^[A-Za-z]+$/
/** Printable ASCII and white space. */
const extensionValuePattern = /^[\x21-\x7e \t\r\n]+$/
/** Printable ASCII without spaces. */
const tokenPattern = /^[\x21-\x7e]+$/

/**
 * The client side of SASL/OAUTHBEARER (RFC 7628), with Kafka's extensions (KIP-342). Throws AuthenticationFailed if the token or an
 * extension cannot be sent.
 */
export function oauthExchange(token: string, extensions: Readonly<Record<string, string>>): SaslExchange {
  if (!tokenPattern.test(token))
    throw new AuthenticationFailed('the token is empty, or holds blanks or other characters that no token has')
  // The name `auth` is reserved for the token.
  for (const [name, value] of Object.entries(extensions)) {
    if (!extensionNamePattern.test(name) || name === 'auth' || !extensionValuePattern.test(value))
      throw new AuthenticationFailed(`the extension ${JSON.stringify(name)} cannot be sent: names are letters, values plain text`)
  }
  const parts = [`auth=Bearer ${token}`, ...Object.entries(extensions).map(([name, value]) => `${name}=${value}`)]
  const encoder = new TextEncoder()
  return {
    // `n,,` is the GS2 header: no channel binding, and no authorization id.
    first: encoder.encode(`n,,${separator}${parts.join(separator)}${separator}${separator}`),
    // An empty response means success, so nothing more is sent. Any other response says why the token was rejected. The client must
    // acknowledge it, and the broker then fails the authentication.
    next: response => (response.length === 0 ? undefined : encoder.encode(separator)),
  }
}
