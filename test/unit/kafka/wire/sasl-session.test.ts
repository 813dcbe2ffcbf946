import { describe, expect, it } from 'vitest'
import { heartbeat } from '../../../../broker-core/kafka/protocol/messages/12-heartbeat.ts'
import { saslHandshake } from '../../../../broker-core/kafka/protocol/messages/17-sasl-handshake.ts'
import { apiVersions } from '../../../../broker-core/kafka/protocol/messages/18-api-versions.ts'
import { saslAuthenticate } from '../../../../broker-core/kafka/protocol/messages/36-sasl-authenticate.ts'
import { openConnection } from '../../../../broker-core/kafka/wire/outbound-connection.ts'
import type { SaslCredentials } from '../../../../broker-core/kafka/wire/sasl-client.ts'
import { createFakeDispatch, env, server } from '../../../helpers/system/loopback.ts'

const lifetimeMs = 1_000_000
const apiKeys = [12, 17, 18, 36].map(apiKey => ({ apiKey, minVersion: 0, maxVersion: 4 }))
const beat = { ...heartbeat.request.zero, groupId: 'g', memberId: 'm' }

/** A broker that wants to be told again who is there, and a clock that this test moves. */
async function sessionServer(credentials: SaslCredentials) {
  const seen: string[] = []
  let admits = true
  let answerBeats: () => void = () => {}
  const isAnswered = new Promise<void>(resolve => (answerBeats = resolve))
  const { port } = await server({
    dispatch: createFakeDispatch(async ({ api, body }) => {
      seen.push(api.name)
      if (api === apiVersions) return { ...apiVersions.response.zero, apiKeys }
      if (api === saslHandshake) return { errorCode: 0, mechanisms: [credentials.mechanism] }
      if (api === heartbeat) {
        await isAnswered
        return heartbeat.response.zero
      }
      seen.push(Buffer.from((body as { authBytes: Uint8Array }).authBytes).toString())
      return {
        ...saslAuthenticate.response.zero,
        errorCode: admits ? 0 : 58,
        errorMessage: admits ? null : 'the user is gone',
        sessionLifetimeMs: lifetimeMs,
      }
    }),
  })
  const renewals: { readonly delayMs: number; readonly run: () => void }[] = []
  const timers: typeof env.timers = {
    ...env.timers,
    after(delayMs, run) {
      if (delayMs < lifetimeMs / 2) return env.timers.after(delayMs, run)
      renewals.push({ delayMs, run })
      return () => {}
    },
  }
  const options = { clientId: 'test', requestTimeoutMs: 5000, sasl: credentials }
  const connection = await openConnection({ host: '127.0.0.1', port }, options, { ...env, timers })
  return { seen, renewals, connection, answerBeats, refuse: () => (admits = false) }
}

describe('a session with a limited lifetime (KIP-368)', () => {
  it('is renewed in time, while sent requests are answered and later ones wait', async () => {
    let tokens = 0
    const token = () => Promise.resolve(`token-${++tokens}`)
    const { seen, renewals, connection, answerBeats } = await sessionServer({ mechanism: 'OAUTHBEARER', token })
    expect(renewals[0]?.delayMs).toBeGreaterThanOrEqual(0.85 * lifetimeMs)
    expect(renewals[0]?.delayMs).toBeLessThanOrEqual(0.95 * lifetimeMs)
    seen.length = 0
    const before = connection.call(heartbeat, 4, beat)
    await expect.poll(() => seen).toEqual(['Heartbeat'])
    renewals[0]?.run()
    await new Promise(resolve => setImmediate(resolve))
    const behind = [connection.call(heartbeat, 4, beat), connection.call(heartbeat, 4, beat)]
    answerBeats()
    await Promise.all([before, ...behind])
    const message = 'n,,\u0001auth=Bearer token-2\u0001\u0001'
    expect(seen).toEqual(['Heartbeat', 'SaslHandshake', 'SaslAuthenticate', message, 'Heartbeat', 'Heartbeat'])
    expect(renewals).toHaveLength(2)
    connection.close()
  })

  it('continues to its end without a new token, and ends at once when the broker refuses', async () => {
    let hasToken = true
    const token = () => (hasToken ? Promise.resolve('t') : Promise.reject(new Error('the token endpoint is gone')))
    const { renewals, connection, answerBeats, refuse } = await sessionServer({ mechanism: 'OAUTHBEARER', token })
    answerBeats()
    hasToken = false
    renewals[0]?.run()
    await connection.call(heartbeat, 4, beat)
    hasToken = true
    refuse()
    renewals[0]?.run()
    expect(await connection.closed).toMatchObject({ name: 'AuthenticationFailed', message: 'the user is gone' })
  })
})
