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
  /** Random bytes of this broker. An unknown user's salt is derived from them, so that it is the same in every attempt, like a real one. */
  readonly secret: Uint8Array
  readonly env: Pick<Env, 'random' | 'digest'>
}

/** What the server remembers between the client's first message and its final one. */
interface FirstRound {
  /** The GS2 header of the client's first message, such as `n,,`. */
  readonly header: string
  /** The rest of that message: the RFC's client-first-message-bare. */
  readonly bare: string
  readonly name: string
  readonly isToken: boolean
  /** Undefined if the user is unknown. `password` is then a fake. */
  readonly found: StoredScramUser | undefined
  readonly password: StoredPassword
  /** The client's nonce followed by the server's. */
  readonly nonce: string
  /** The server's response to the first message. */
  readonly serverFirst: string
}

const encoder = new TextEncoder()
const decoder = new TextDecoder()
export const fakePasswordIterations = 4096
const noUserName = ''

/**
 * Matches `n,a=AUTHZID,n=NAME,r=NONCE,EXTENSIONS`, where the leading `n` means no channel binding. The nonce is printable ASCII
 * without commas. The authorization id and the extensions are optional.
 */
const clientFirstPattern = /^(n,(?:a=([^,]*))?,)(n=([^,]+),r=([\x21-\x2b\x2d-\x7e]+)((?:,[A-Za-z]+=[^,]*)*))$/
/** Matches `c=BINDING,r=NONCE,EXTENSIONS,p=PROOF`. Without channel binding, BINDING is the first message's header in Base64. */
const clientFinalPattern = /^(c=([^,]+),r=([^,]+)(?:,[A-Za-z]=[^,]*)*),p=([^,]+)$/

/** SEC-06: the server's side of SCRAM (RFC 5802, RFC 7677), with Kafka's extension for delegation tokens. */
export function scramServer(options: ScramServerOptions): ServerExchange {
  const { env, hash, mechanism } = options
  const { digest } = env
  let firstRound: FirstRound | undefined
  const createAuthError = (user: string, reason: string) =>
    new SignInRefused(
      `Authentication failed during authentication due to invalid credentials with SASL mechanism ${mechanism}`,
      user,
      reason,
    )

  function handleClientFirst(text: string): FirstRound {
    const [, header = '', authorizationId = '', bare = '', saslName = '', nonce = '', extensions = ''] =
      clientFirstPattern.exec(text) ?? []
    if (bare === '') throw createAuthError(noUserName, 'malformed first message')
    // Commas and equals signs in a name are escaped.
    const name = saslName.replaceAll('=2C', ',').replaceAll('=3D', '=')
    if (authorizationId !== '' && authorizationId !== saslName) throw createAuthError(name, 'another authorization id')
    const isToken = /,tokenauth=true\b/i.test(extensions)
    const found = options.find(name, isToken)
    const password = found?.password ?? createFakePassword(name, options)
    const fullNonce = nonce + toBase64(env.random.bytes(18))
    const serverFirst = `r=${fullNonce},s=${toBase64(password.salt)},i=${password.iterations}`
    return { header, bare, name, isToken, found, password, nonce: fullNonce, serverFirst }
  }

  /** Verifies the client's proof, and returns the server's final message. */
  function handleClientFinal(text: string, first: FirstRound): Uint8Array {
    const [, withoutProof = '', binding = '', nonce = '', proofText = ''] = clientFinalPattern.exec(text) ?? []
    const proof = fromBase64(proofText)
    // The nonce may have a prefix, because older releases of librdkafka, as in Debian's kcat, repeat the client's nonce.
    // Kafka 4 rejects that.
    const isWellFormed = nonce.endsWith(first.nonce) && binding === toBase64(encoder.encode(first.header))
    if (proof === undefined || !isWellFormed) throw createAuthError(first.name, 'malformed final message')
    const { serverKey, storedKey } = first.password
    const authMessage = encoder.encode(`${first.bare},${first.serverFirst},${withoutProof}`)
    const clientSignature = digest.hmac(hash, storedKey, authMessage)
    // The proof is the client key XOR the signature, so another XOR recovers the key, whose hash must be the stored key.
    const clientKey = clientSignature.map((byte, index) => byte ^ (proof[index] ?? 0))
    const isProofValid = proof.length === clientSignature.length && digest.equals(digest.hash(hash, clientKey), storedKey)
    if (first.found === undefined)
      throw createAuthError(first.name, first.isToken ? 'unknown or expired delegation token' : 'unknown user')
    if (!isProofValid) throw createAuthError(first.name, 'wrong password')
    return encoder.encode(`v=${toBase64(digest.hmac(hash, serverKey, authMessage))}`)
  }

  return {
    next(bytes) {
      const text = decoder.decode(bytes)
      if (firstRound === undefined) {
        firstRound = handleClientFirst(text)
        return { answer: encoder.encode(firstRound.serverFirst) }
      }
      const answer = handleClientFinal(text, firstRound)
      return firstRound.found === undefined ? { answer } : { answer, user: firstRound.found.user }
    },
  }
}

/** SEC-03: hides whether a user exists. An unknown user gets a salt like any other, and is rejected only after sending the proof. */
function createFakePassword(name: string, { env, hash, secret }: ScramServerOptions): StoredPassword {
  const salt = env.digest.hmac(hash, secret, encoder.encode(name)).subarray(0, 26)
  const key = env.digest.hmac(hash, secret, salt)
  return { salt, storedKey: key, serverKey: key, iterations: fakePasswordIterations }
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
