import type { Digest } from '../../../kafka/env/digest.ts'
import { noChallenge, type ServerExchange, SignInRefused } from './exchange.ts'

const refusal = 'Authentication failed: Invalid username or password'

/** PLAIN (RFC 4616): `authzid NUL user NUL password`, checked against the users of the listener (SEC-05). */
export function plainServer(passwordOf: (user: string) => string | undefined, digest: Digest): ServerExchange {
  return {
    next(message) {
      const parts = new TextDecoder().decode(message).split('\0')
      const [authorizationId = '', user = '', password = ''] = parts
      if (parts.length !== 3)
        throw new SignInRefused('Invalid SASL/PLAIN response: expected 3 tokens, got ' + parts.length, '', 'malformed message')
      if (user === '') throw new SignInRefused('Authentication failed: username not specified', '', 'no user name')
      if (password === '') throw new SignInRefused('Authentication failed: password not specified', user, 'no password')
      const expected = passwordOf(user)
      const isRight = isEqual(expected ?? '', password, digest)
      if (expected === undefined || !isRight)
        throw new SignInRefused(refusal, user, expected === undefined ? 'unknown user' : 'wrong password')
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

/** Compares hashes, so that neither length nor content shows in the time. */
function isEqual(left: string, right: string, digest: Digest): boolean {
  const hashOf = (text: string) => digest.hash('sha-256', new TextEncoder().encode(text))
  return digest.equals(hashOf(left), hashOf(right))
}
