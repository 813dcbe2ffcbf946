// Sets up SASL for a listener: the broker's side of each enabled mechanism, and the credentials with which brokers authenticate to each
// other. An *exchange* is the sequence of SASL messages of one authentication.
import type { HashName } from '../../kafka/env/digest.ts'
import type { Env } from '../../kafka/env/env.ts'
import { tokenRequestingHandlers } from '../../kafka/model/broker-configs/restricted.ts'
import type { SaslCredentials } from '../../kafka/wire/sasl-client.ts'
import { ConfigError } from '../config/config-error.ts'
import type { ListenerSettings } from '../config/listener-settings.ts'
import { enabledMechanisms, loginOptions, settingError, tokenRulesOf } from '../config/sign-in-config.ts'
import { scramKey, type MetadataImage } from '../controller/image.ts'
import type { ServerExchange } from './sign-in/exchange.ts'
import { oauthServer } from './sign-in/oauth-server.ts'
import { type PasswordCheck, plainServer } from './sign-in/plain-server.ts'
import { fakePasswordIterations, scramServer, storedPassword, type StoredScramUser } from './sign-in/scram-server.ts'
import { tokenCheck } from './sign-in/token-check.ts'
import { toBase64 } from '../../kafka/base/bytes/base64.ts'

const tokenLifetimeSeconds = 3600

const toBase64UrlJson = (value: object): string =>
  toBase64(new TextEncoder().encode(JSON.stringify(value)))
    .replaceAll('+', '-')
    .replaceAll('/', '_')
    .replaceAll('=', '')

/** Creates an unsigned JWT for development, as Kafka's OAuthBearerLoginModule does. */
export function unsignedToken(name: string, nowMs: number): string {
  const seconds = Math.floor(nowMs / 1000)
  return `${toBase64UrlJson({ alg: 'none' })}.${toBase64UrlJson({ sub: name, iat: seconds, exp: seconds + tokenLifetimeSeconds })}.`
}

/** `id` is the number by which the metadata log identifies the mechanism. */
const scramMechanisms: Readonly<Record<string, { readonly hash: HashName; readonly id: number }>> = {
  'SCRAM-SHA-256': { hash: 'sha-256', id: 1 },
  'SCRAM-SHA-512': { hash: 'sha-512', id: 2 },
}

interface MechanismParts {
  readonly env: Pick<Env, 'clock' | 'digest' | 'logger' | 'random' | 'timers' | 'tokenKeys'>
  image(): MetadataImage
  /** Returns a delegation token as a SCRAM user, whose name is the token's id and whose password is its key. */
  tokenUser(tokenId: string, hash: HashName): StoredScramUser | undefined
  /** Whether an injected fault simulates a password change, so that every password of this user is rejected. */
  hasChangedPassword(user: string): boolean
}

/**
 * Maps each mechanism that a listener enables to a function that starts an exchange. Throws ConfigError for an unknown mechanism, and for a
 * JAAS config that cannot be parsed.
 */
export function mechanismsOf(listener: ListenerSettings, parts: MechanismParts): ReadonlyMap<string, () => ServerExchange> {
  return new Map(enabledMechanisms(listener).map(name => [name, createExchangeFactory(name, listener, parts)]))
}

/** `enabledMechanisms` has rejected all unsupported names, so any other than the first two is one of `scramMechanisms`. */
function createExchangeFactory(name: string, listener: ListenerSettings, parts: MechanismParts): () => ServerExchange {
  if (name === 'PLAIN') return createPlainFactory(listener, parts)
  if (name === 'OAUTHBEARER') return createOauthFactory(listener, parts)
  return createScramFactory(name, parts)
}

/**
 * PLAIN takes its passwords from the listener's JAAS config, which has an option such as `user_ada="secret"` for each user. With
 * Brokerbench's own option `scramUsers=true`, it accepts the SCRAM users instead, so that deleting one revokes both logins.
 */
function createPlainFactory(listener: ListenerSettings, parts: MechanismParts): () => ServerExchange {
  const jaasOptions = loginOptions(listener, 'PLAIN')
  const check = jaasOptions.get('scramUsers') === 'true' ? createScramCheck(parts) : createJaasCheck(jaasOptions, parts)
  // The user that the brokers themselves authenticate as is exempt from the injected fault.
  const isRejectedByFault = (user: string) => parts.hasChangedPassword(user) && user !== jaasOptions.get('username')
  return () => plainServer((user, password) => check(user, password) && !isRejectedByFault(user))
}

/** Compares hashes, also for an unknown user, so that the time taken reveals neither a password nor which users exist. */
function createJaasCheck(jaasOptions: ReadonlyMap<string, string>, { env: { digest } }: MechanismParts): PasswordCheck {
  const hashText = (text: string) => digest.hash('sha-256', new TextEncoder().encode(text))
  return (user, password) => {
    const expected = jaasOptions.get(`user_${user}`)
    const isCorrect = digest.equals(hashText(expected ?? ''), hashText(password))
    return expected === undefined ? undefined : isCorrect
  }
}

/** Derives a key even where the user has no credential, so that the time taken does not reveal which users exist. */
function createScramCheck(parts: MechanismParts): PasswordCheck {
  const { env } = parts
  const fakeCredential = { salt: new Uint8Array(1), iterations: fakePasswordIterations }
  return (user, password) => {
    const matches = Object.values(scramMechanisms).flatMap(({ hash, id }) => {
      const credential = parts.image().scramCredentials.get(scramKey(user, id))
      const { storedKey } = storedPassword(hash, password, credential ?? fakeCredential, env)
      return credential === undefined ? [] : env.digest.equals(storedKey, credential.storedKey)
    })
    return matches.length === 0 ? undefined : matches.includes(true)
  }
}

function createOauthFactory(listener: ListenerSettings, { env }: MechanismParts): () => ServerExchange {
  const checkToken = tokenCheck(tokenRulesOf(listener), env)
  return () => oauthServer(checkToken)
}

/** SCRAM takes its credentials from the metadata image, or from a delegation token. */
function createScramFactory(name: string, parts: MechanismParts): () => ServerExchange {
  const { env } = parts
  // The default only satisfies the type checker.
  const { hash, id } = scramMechanisms[name] ?? { hash: 'sha-256', id: 1 }
  // An unknown user gets a fake salt that is derived from this, so that a client cannot find out which users exist.
  const fakeSaltSecret = env.random.bytes(32)
  const findUser = (user: string, isToken: boolean): StoredScramUser | undefined => {
    if (isToken) return parts.tokenUser(user, hash)
    const credential = parts.image().scramCredentials.get(scramKey(user, id))
    if (credential === undefined) return undefined
    // The injected fault replaces the stored key with a random one, which no password matches.
    const storedKey = parts.hasChangedPassword(user) ? env.random.bytes(credential.storedKey.length) : credential.storedKey
    return { password: { ...credential, storedKey }, user: { name: user } }
  }
  return () => scramServer({ hash, mechanism: name, find: findUser, secret: fakeSaltSecret, env })
}

/** Returns the credentials with which this node authenticates to other nodes. Throws ConfigError if none are configured. */
export function peerCredentials(mechanism: string, listener: ListenerSettings, env: Pick<Env, 'clock'>): SaslCredentials {
  if (mechanism === 'OAUTHBEARER') {
    const name = readTokenSubject(listener)
    return { mechanism, token: () => Promise.resolve(unsignedToken(name, env.clock.nowMs())) }
  }
  if (mechanism !== 'PLAIN' && mechanism !== 'SCRAM-SHA-256' && mechanism !== 'SCRAM-SHA-512')
    throw new ConfigError(`brokers cannot sign in to each other with ${mechanism}: use PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512`)
  const jaasOptions = loginOptions(listener, mechanism)
  const username = jaasOptions.get('username')
  const password = jaasOptions.get('password')
  if (username === undefined || password === undefined)
    throw settingError(listener, 'sasl.jaas.config', 'needs username="…" and password="…", with which brokers sign in', mechanism)
  return { mechanism, username, password }
}

/** Returns the name in the brokers' unsigned tokens. They cannot request signed ones from an identity provider. */
function readTokenSubject(listener: ListenerSettings): string {
  const mechanism = 'OAUTHBEARER'
  const handlerProperty = 'sasl.login.callback.handler.class'
  const advice = 'let them sign in to each other with PLAIN, SCRAM or certificates'
  if (tokenRequestingHandlers.includes(listener.value(handlerProperty, mechanism) ?? ''))
    throw settingError(listener, handlerProperty, `asks brokers to request tokens, which they cannot: ${advice}`, mechanism)
  const name = loginOptions(listener, mechanism).get('unsecuredLoginStringClaim_sub')
  if (name !== undefined) return name
  throw settingError(listener, 'sasl.jaas.config', 'needs unsecuredLoginStringClaim_sub="…", the name of the brokers', mechanism)
}
