import { noChallenge, type ServerExchange, type SignedInUser, SignInRefused } from './exchange.ts'

const separator = '\u0001'
/** The GS2 header, which starts the first message: `n,,`, or `n,a=alice,` with an authorization id. */
const headerPattern = /^n,(?:a=([^,]*))?,$/
const bearerPattern = /^auth=Bearer (.+)$/i
const invalidToken = '{"status":"invalid_token"}'
/** The user name in a failure. It is empty, because only a valid token names a user. */
const unknownUser = ''

/**
 * The server's side of SASL OAUTHBEARER (RFC 7628, SEC-05). `check` validates a token, and rejects with the reason if it is invalid. An
 * invalid token takes two steps: the server responds with an error in JSON, and fails the exchange after the client's one-byte reply.
 */
export function oauthServer(check: (token: string) => Promise<SignedInUser>): ServerExchange {
  let pendingFailure: SignInRefused | undefined
  return {
    async next(message) {
      if (pendingFailure !== undefined) throw pendingFailure
      const [start = '', ...pairs] = new TextDecoder().decode(message).split(separator)
      const [matchedHeader, authorizationId = ''] = headerPattern.exec(start) ?? []
      const token = matchedHeader === undefined ? undefined : pairs.flatMap(pair => bearerPattern.exec(pair)?.[1] ?? [])[0]
      if (token === undefined)
        throw new SignInRefused('Invalid OAUTHBEARER client first message', unknownUser, 'malformed message')
      try {
        const user = await check(token)
        if (authorizationId !== '' && authorizationId !== user.name) throw new Error('another authorization id')
        return { answer: noChallenge, user }
      } catch (error) {
        pendingFailure = new SignInRefused(invalidToken, unknownUser, (error as Error).message)
        return { answer: new TextEncoder().encode(invalidToken) }
      }
    },
  }
}
