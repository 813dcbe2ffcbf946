import { noChallenge, type ServerExchange, SignInRefused } from './exchange.ts'

const invalidCredentialsMessage = 'Authentication failed: Invalid username or password'

/** Returns undefined for an unknown user. */
export type PasswordCheck = (user: string, password: string) => boolean | undefined

/**
 * The server side of SASL/PLAIN (RFC 4616, SEC-05). The client sends one message, `authzid NUL user NUL password`.
 * A `SignInRefused` has the message for the client, the user name, and the exact reason, which only the broker's events show.
 */
export function plainServer(checkPassword: PasswordCheck): ServerExchange {
  return {
    next(message) {
      const parts = new TextDecoder().decode(message).split('\0')
      const [authorizationId = '', user = '', password = ''] = parts
      if (parts.length !== 3)
        throw new SignInRefused('Invalid SASL/PLAIN response: expected 3 tokens, got ' + parts.length, '', 'malformed message')
      if (user === '') throw new SignInRefused('Authentication failed: username not specified', '', 'no user name')
      if (password === '') throw new SignInRefused('Authentication failed: password not specified', user, 'no password')
      const isCorrect = checkPassword(user, password)
      if (isCorrect !== true)
        throw new SignInRefused(invalidCredentialsMessage, user, isCorrect === undefined ? 'unknown user' : 'wrong password')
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
