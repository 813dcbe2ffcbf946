// The client's side of SASL/SCRAM. Each message is a list of attributes, such as `r=…,s=…,i=4096`. There are two round trips:
// 1. The client sends its user name (n) and a nonce (r). The server responds with a longer nonce (r), a salt (s) and iterations (i).
// 2. The client sends a proof (p) that it knows the password. The server responds with its own signature (v), or with an error (e).
import { fromBase64, toBase64 } from '../base/bytes/base64.ts'
import type { HashName } from '../env/digest.ts'
import type { Env } from '../env/env.ts'
import { AuthenticationFailed } from './connection-errors.ts'
import type { PasswordCredentials, SaslExchange } from './sasl-client.ts'

/**
 * Kafka's minimum for both SCRAM-SHA-256 and SCRAM-SHA-512 (SEC-06). With fewer iterations, a hostile server could guess the password
 * from the client's proof.
 */
const iterationsMin = 4096
/** No server needs more, and a hostile one could otherwise block the thread. */
const iterationsMax = 1_000_000
const nonceBytes = 18
const noChannelBinding = 'n,,'

const encoder = new TextEncoder()
const decoder = new TextDecoder()

/** RFC 5802 without channel binding, as in Kafka (KIP-84). The server proves its identity, too. */
export function scramExchange(
  hash: HashName,
  credentials: Omit<PasswordCredentials, 'mechanism'>,
  env: Pick<Env, 'random' | 'digest'>,
): SaslExchange {
  const nonce = toBase64(env.random.bytes(nonceBytes))
  const clientFirst = `n=${escapeUsername(credentials.username)},r=${nonce}${credentials.isToken === true ? ',tokenauth=true' : ''}`
  /** The signature that the server must send. Undefined until its first message has arrived. */
  let expectedServerSignature: Uint8Array | undefined

  /** Returns the client's final message, with its proof. Also sets `expectedServerSignature`. */
  function respondToChallenge(serverFirst: string): Uint8Array {
    const { digest } = env
    const challenge = parseChallenge(serverFirst, nonce)
    const clientFinal = `c=${toBase64(encoder.encode(noChannelBinding))},r=${challenge.nonce}`
    const message = encoder.encode(`${clientFirst},${serverFirst},${clientFinal}`)
    const saltedPassword = digest.derive(hash, encoder.encode(credentials.password), challenge.salt, challenge.iterations)
    const clientKey = digest.hmac(hash, saltedPassword, encoder.encode('Client Key'))
    const clientSignature = digest.hmac(hash, digest.hash(hash, clientKey), message)
    expectedServerSignature = digest.hmac(hash, digest.hmac(hash, saltedPassword, encoder.encode('Server Key')), message)
    const proof = clientKey.map((byte, index) => byte ^ (clientSignature[index] ?? 0))
    return encoder.encode(`${clientFinal},p=${toBase64(proof)}`)
  }

  return {
    first: encoder.encode(`${noChannelBinding}${clientFirst}`),
    next(response) {
      const text = decoder.decode(response)
      if (expectedServerSignature === undefined) return respondToChallenge(text)
      const receivedSignature = fromBase64(readAttribute(text, 'v') ?? '')
      if (receivedSignature === undefined || !env.digest.equals(receivedSignature, expectedServerSignature)) {
        throw new AuthenticationFailed(
          `the server could not prove that it knows the password: ${readAttribute(text, 'e') ?? 'wrong proof'}`,
        )
      }
      // The exchange is complete, so there is nothing more to send.
      return undefined
    },
  }
}

function parseChallenge(text: string, ownNonce: string): { nonce: string; salt: Uint8Array; iterations: number } {
  const nonce = readAttribute(text, 'r')
  const salt = fromBase64(readAttribute(text, 's') ?? '')
  const iterations = Number(readAttribute(text, 'i'))
  if (nonce === undefined || !nonce.startsWith(ownNonce) || salt === undefined || salt.length === 0) {
    throw new AuthenticationFailed('the server sent no valid challenge')
  }
  if (!Number.isInteger(iterations) || iterations < iterationsMin || iterations > iterationsMax) {
    throw new AuthenticationFailed(
      `the server requires ${iterations} iterations; only ${iterationsMin} to ${iterationsMax} are accepted`,
    )
  }
  return { nonce, salt, iterations }
}

const readAttribute = (text: string, name: string): string | undefined =>
  text
    .split(',')
    .find(part => part.startsWith(`${name}=`))
    ?.slice(2)

const escapeUsername = (name: string): string => name.replaceAll('=', '=3D').replaceAll(',', '=2C')
