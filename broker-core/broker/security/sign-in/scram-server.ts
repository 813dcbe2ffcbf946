import { fromBase64, toBase64 } from '../../../kafka/base/bytes/base64.ts'
import type { HashName } from '../../../kafka/env/digest.ts'
import type { Env } from '../../../kafka/env/env.ts'
import { type ServerExchange, type SignedInUser, SignInRefused } from './exchange.ts'

/** What the server stores of a password (RFC 5802). */
interface StoredPassword {
  readonly salt: Uint8Array
  readonly storedKey: Uint8Array
  readonly serverKey: Uint8Array
  readonly iterations: number
}

export interface StoredScramUser {
  readonly password: StoredPassword
  readonly user: SignedInUser
}

interface ScramServerOptions {
  readonly hash: HashName
  readonly mechanism: string
  /** `isToken`: the name is the id of a delegation token (KIP-48). */
  find(name: string, isToken: boolean): StoredScramUser | undefined
  /** Random bytes of this broker. They make up the salts of unknown users, which stay the same then, like real ones. */
  readonly secret: Uint8Array
  readonly env: Pick<Env, 'random' | 'digest'>
}

const encoder = new TextEncoder()
const decoder = new TextDecoder()
const iterationsOfUnknown = 4096

/** `n,a=…,n=NAME,r=NONCE,…` without channel binding. */
const clientFirst = /^(n,(?:a=([^,]*))?,)(n=([^,]+),r=([\x21-\x2b\x2d-\x7e]+)((?:,[A-Za-z]+=[^,]*)*))$/
const clientFinal = /^(c=([^,]+),r=([^,]+)(?:,[A-Za-z]=[^,]*)*),p=([^,]+)$/

/** SEC-06: the server's side of SCRAM (RFC 5802, RFC 7677), with Kafka's extension for delegation tokens. */
export function scramServer(options: ScramServerOptions): ServerExchange {
  const { env, hash, mechanism } = options
  const { digest } = env
  let begun: Begun | undefined
  const refuse = (user: string, reason: string) =>
    new SignInRefused(
      `Authentication failed during authentication due to invalid credentials with SASL mechanism ${mechanism}`,
      user,
      reason,
    )

  function begin(text: string): Begun {
    const [, header = '', authorizationId = '', bare = '', saslName = '', nonce = '', extensions = ''] =
      clientFirst.exec(text) ?? []
    if (bare === '') throw refuse('', 'malformed first message')
    const name = saslName.replaceAll('=2C', ',').replaceAll('=3D', '=')
    if (authorizationId !== '' && authorizationId !== saslName) throw refuse(name, 'another authorization id')
    const isToken = /,tokenauth=true\b/i.test(extensions)
    const found = options.find(name, isToken)
    const password = found?.password ?? createFakePassword(name, options)
    const fullNonce = nonce + toBase64(env.random.bytes(18))
    const serverFirst = `r=${fullNonce},s=${toBase64(password.salt)},i=${password.iterations}`
    return { header, bare, name, isToken, found, password, nonce: fullNonce, serverFirst }
  }
  function finish(text: string, first: Begun): Uint8Array {
    const [, withoutProof = '', binding = '', nonce = '', proofText = ''] = clientFinal.exec(text) ?? []
    const proof = fromBase64(proofText)
    // Older releases of librdkafka send their own nonce twice. Kafka 4 refuses that, but Debian's kcat needs it.
    const isWellFormed = nonce.endsWith(first.nonce) && binding === toBase64(encoder.encode(first.header))
    if (proof === undefined || !isWellFormed) throw refuse(first.name, 'malformed final message')
    const { serverKey, storedKey } = first.password
    const message = encoder.encode(`${first.bare},${first.serverFirst},${withoutProof}`)
    const signature = digest.hmac(hash, storedKey, message)
    const clientKey = signature.map((byte, index) => byte ^ (proof[index] ?? 0))
    const isRight = proof.length === signature.length && digest.equals(digest.hash(hash, clientKey), storedKey)
    if (first.found === undefined)
      throw refuse(first.name, first.isToken ? 'unknown or expired delegation token' : 'unknown user')
    if (!isRight) throw refuse(first.name, 'wrong password')
    return encoder.encode(`v=${toBase64(digest.hmac(hash, serverKey, message))}`)
  }

  return {
    next(bytes) {
      const text = decoder.decode(bytes)
      if (begun === undefined) {
        begun = begin(text)
        return { answer: encoder.encode(begun.serverFirst) }
      }
      const answer = finish(text, begun)
      return begun.found === undefined ? { answer } : { answer, user: begun.found.user }
    },
  }
}

interface Begun {
  readonly header: string
  readonly bare: string
  readonly name: string
  readonly isToken: boolean
  readonly found: StoredScramUser | undefined
  readonly password: StoredPassword
  readonly nonce: string
  readonly serverFirst: string
}

/** SEC-03: an unknown user is refused only after the proof, and has a salt like any other. */
function createFakePassword(name: string, { env, hash, secret }: ScramServerOptions): StoredPassword {
  const salt = env.digest.hmac(hash, secret, encoder.encode(name)).subarray(0, 26)
  const key = env.digest.hmac(hash, secret, salt)
  return { salt, storedKey: key, serverKey: key, iterations: iterationsOfUnknown }
}

/** The stored form of a password (RFC 5802, section 3). */
export function storedPassword(
  hash: HashName,
  password: string,
  { salt, iterations }: Pick<StoredPassword, 'salt' | 'iterations'>,
  { digest }: Pick<Env, 'digest'>,
): StoredPassword {
  const salted = digest.derive(hash, encoder.encode(password), salt, iterations)
  return { salt, iterations, ...saltedPasswordKeys(hash, salted, digest) }
}

export const saltedPasswordKeys = (hash: HashName, salted: Uint8Array, digest: Env['digest']) => ({
  storedKey: digest.hash(hash, digest.hmac(hash, salted, encoder.encode('Client Key'))),
  serverKey: digest.hmac(hash, salted, encoder.encode('Server Key')),
})
