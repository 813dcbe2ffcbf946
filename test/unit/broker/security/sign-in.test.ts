import { describe, expect, it } from 'vitest'
import { nodeEnv } from '../../../../broker-core/kafka/env/node/node-env.ts'
import { oauthExchange } from '../../../../broker-core/kafka/wire/oauth-bearer.ts'
import { scramExchange } from '../../../../broker-core/kafka/wire/scram.ts'
import type { SaslExchange } from '../../../../broker-core/kafka/wire/sasl-client.ts'
import { listenerSettings } from '../../../../broker-core/broker/config/listener-settings.ts'
import { tokenRulesOf } from '../../../../broker-core/broker/config/sign-in-config.ts'
import { scramArgument } from '../../../../broker-core/broker/security/scram-argument.ts'
import {
  type ServerExchange,
  type SignedInUser,
  SignInRefused,
} from '../../../../broker-core/broker/security/sign-in/exchange.ts'
import { oauthServer } from '../../../../broker-core/broker/security/sign-in/oauth-server.ts'
import { plainServer } from '../../../../broker-core/broker/security/sign-in/plain-server.ts'
import { scramServer, storedPassword } from '../../../../broker-core/broker/security/sign-in/scram-server.ts'
import { tokenCheck } from '../../../../broker-core/broker/security/sign-in/token-check.ts'
import { unsignedToken } from '../../../../broker-core/broker/security/mechanisms.ts'

const env = nodeEnv({ logger: { write: () => undefined } })
const text = (value: string) => new TextEncoder().encode(value)

/** Lets both sides speak until the server knows the user. Rejects with its refusal. */
async function signIn(client: SaslExchange, server: ServerExchange): Promise<{ user: SignedInUser | undefined; steps: number }> {
  let message: Uint8Array | undefined = client.first
  for (let steps = 1; ; steps++) {
    const { answer, user }: Awaited<ReturnType<ServerExchange['next']>> = await server.next(message)
    message = client.next(answer)
    if (message === undefined) return { user, steps }
  }
}

const reasonOf = async (attempt: Promise<unknown>): Promise<SignInRefused> => {
  const error: unknown = await attempt.then(
    () => undefined,
    (reason: unknown) => reason,
  )
  if (!(error instanceof SignInRefused)) throw error ?? new Error('the sign-in succeeded')
  return error
}

describe.each([
  ['sha-256', 'SCRAM-SHA-256'],
  ['sha-512', 'SCRAM-SHA-512'],
] as const)('SEC-06: %s', (hash, mechanism) => {
  const password = storedPassword(hash, 'pass=word,é', { salt: text('some salt'), iterations: 4096 }, env)
  const server = () =>
    scramServer({
      hash,
      mechanism,
      secret: text('secret'),
      env,
      find: (name, isToken) => (name === 'a=b,c' && !isToken ? { password, user: { name } } : undefined),
    })
  const client = (username: string, secret: string) => scramExchange(hash, { username, password: secret }, env)

  it('proves both sides, also for names and passwords with special characters', async () => {
    expect(await signIn(client('a=b,c', 'pass=word,é'), server())).toEqual({ user: { name: 'a=b,c' }, steps: 2 })
  })

  it('SEC-03: refuses a wrong password and an unknown user in the same way, and tells only the broker why', async () => {
    const wrong = await reasonOf(signIn(client('a=b,c', 'other'), server()))
    const unknown = await reasonOf(signIn(client('nobody', 'other'), server()))
    expect(unknown.message).toBe(wrong.message)
    expect([wrong.reason, unknown.reason]).toEqual(['wrong password', 'unknown user'])
    const saltOf = async (name: string) =>
      new TextDecoder().decode((await server().next(text(`n,,n=${name},r=x`))).answer).split(',')[1]
    expect(await saltOf('nobody')).toBe(await saltOf('nobody'))
    expect(await saltOf('nobody')).not.toBe(await saltOf('somebody'))
  })

  it('refuses malformed messages, and a proof for another exchange', async () => {
    for (const message of ['', 'n,,', 'p=tls,,n=a,r=x', 'n,,n=a', 'y,,n=a,r=x'])
      await reasonOf((async () => server().next(text(message)))())
    const first = server()
    await first.next(text('n,,n=a=3Db=2Cc,r=abc'))
    expect((await reasonOf((async () => first.next(text('c=biws,r=abcdef,p=AAAA')))())).reason).toBe('malformed final message')
  })
})

describe('a user of a new cluster (format --add-scram)', () => {
  it('signs in with the password, also when only the salted one is given', async () => {
    const salt = Buffer.from('a salt').toString('base64')
    const salted = env.digest.derive('sha-512', text('secret'), text('a salt'), 8192)
    const given = `SCRAM-SHA-512=[name=eve,iterations=8192,salt="${salt}",saltedpassword="${Buffer.from(salted).toString('base64')}"]`
    for (const argument of ['SCRAM-SHA-512=[name=eve,password=secret]', given]) {
      const record = scramArgument(argument, env)
      if (record.type !== 'UserScramCredentialRecord') throw new Error(record.type)
      const find = (name: string) => (name === record.name ? { password: record, user: { name } } : undefined)
      const server = scramServer({ hash: 'sha-512', mechanism: 'SCRAM-SHA-512', secret: text('x'), env, find })
      const client = scramExchange('sha-512', { username: 'eve', password: 'secret' }, env)
      expect((await signIn(client, server)).user).toEqual({ name: 'eve' })
    }
  })

  it.each([
    ['takes SCRAM-SHA-256=', 'secret'],
    ['is not supported', 'PLAIN=[name=a,password=secret]'],
    ["supply 'name'", 'SCRAM-SHA-256=[password=secret]'],
    ["'iterations' value", 'SCRAM-SHA-256=[name=a,password=secret,iterations=1]'],
    ["one of 'password'", 'SCRAM-SHA-256=[name=a]'],
  ])('is refused without showing the password: %s', (reason, argument) => {
    expect(() => scramArgument(argument, env)).toThrow(reason)
    expect(() => scramArgument(argument, env)).not.toThrow(/secret/)
  })
})

describe('SEC-05: PLAIN', () => {
  const server = () => plainServer((user, password) => (user === 'alice' ? password === 'secret' : undefined))
  const attempt = async (message: string) => await server().next(text(message))

  it('takes the right password only', async () => {
    expect((await attempt('\0alice\0secret')).user).toEqual({ name: 'alice' })
    expect((await attempt('alice\0alice\0secret')).user).toEqual({ name: 'alice' })
    const messages = ['\0alice\0wrong', '\0bob\0secret', '\0\0secret', '\0alice\0', 'alice\0secret', 'bob\0alice\0secret', '']
    const refusals = await Promise.all(messages.map(message => reasonOf(attempt(message))))
    expect(refusals[0]?.message).toBe(refusals[1]?.message)
    expect(JSON.stringify(refusals.map(({ message, reason }) => [message, reason]))).not.toContain('secret')
  })
})

describe('SEC-05: OAUTHBEARER', () => {
  const rules = tokenRulesOf(listenerSettings('APPS', 'SASL_PLAINTEXT', () => undefined))
  const nowMs = Date.now()
  const seconds = Math.floor(nowMs / 1000)

  it('takes unsigned tokens where there are no keys, and answers a refusal with JSON', async () => {
    const server = () => oauthServer(tokenCheck(rules, env))
    const { user } = await signIn(oauthExchange(unsignedToken('carol', nowMs), { tenant: 'x' }), server())
    expect(user).toMatchObject({ name: 'carol', expiresAtMs: (seconds + 3600) * 1000 })
    const refusal = await reasonOf(signIn(oauthExchange(unsignedToken('carol', nowMs - 4e6), {}), server()))
    expect(refusal.message).toBe('{"status":"invalid_token"}')
    expect(refusal.reason).toContain('expired')
  })
})
