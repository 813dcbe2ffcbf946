import type { Digest } from '../../../kafka/env/digest.ts'
import { noChallenge, type ServerExchange, SignInRefused } from './exchange.ts'

const invalidCredentialsMessage = 'Authentication failed: Invalid username or password'

/**
 * The server side of SASL/PLAIN (RFC 4616, SEC-05). The client sends one message, `authzid NUL user NUL password`.
 * A `SignInRefused` has the message for the client, the user name, and the exact reason, which only the broker's events show.
 */
export function plainServer(findPassword: (user: string) => string | undefined, digest: Digest): ServerExchange {
  return {
    next(message) {
      const parts = new TextDecoder().decode(message).split('\0')
      const [authorizationId = '', user = '', password = ''] = parts
      if (parts.length !== 3)
        throw new SignInRefused('Invalid SASL/PLAIN response: expected 3 tokens, got ' + parts.length, '', 'malformed message')
      if (user === '') throw new SignInRefused('Authentication failed: username not specified', '', 'no user name')
      if (password === '') throw new SignInRefused('Authentication failed: password not specified', user, 'no password')
      const expectedPassword = findPassword(user)
      // The comparison also runs for an unknown user, so that the timing does not reveal which users exist.
      const isPasswordCorrect = isEqualInConstantTime(expectedPassword ?? '', password, digest)
      if (expectedPassword === undefined || !isPasswordCorrect)
        throw new SignInRefused(
          invalidCredentialsMessage,
          user,
          expectedPassword === undefined ? 'unknown user' : 'wrong password',
        )
      if (authorizationId !== '' && authorizationId !== user)
        throw new SignInRefused(
          'Authentication failed: Client requested an authorization id that is different from username',
          user,
          'another authorization id',
        )
      return { answer: noChallenge, user: { name: user } }
    },
  }
}

/** Compares hashes, so that the time taken reveals neither the length nor the content of the password. */
function isEqualInConstantTime(left: string, right: string, digest: Digest): boolean {
  const hashText = (text: string) => digest.hash('sha-256', new TextEncoder().encode(text))
  return digest.equals(hashText(left), hashText(right))
}
