import { beforeEach, describe, expect, it } from 'vitest'
import { joinBytes } from '../../../../broker-core/kafka/base/bytes/join-bytes.ts'
import { errorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import type { Api, RequestOf, ResponseOf } from '../../../../broker-core/kafka/protocol/api.ts'
import { decodeResponse, encodeRequest } from '../../../../broker-core/kafka/protocol/frames.ts'
import { metadata } from '../../../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { saslHandshake } from '../../../../broker-core/kafka/protocol/messages/17-sasl-handshake.ts'
import { apiVersions } from '../../../../broker-core/kafka/protocol/messages/18-api-versions.ts'
import { saslAuthenticate } from '../../../../broker-core/kafka/protocol/messages/36-sasl-authenticate.ts'
import type { Dispatch, Reply } from '../../../../broker-core/broker/server/dispatch.ts'
import { plainServer } from '../../../../broker-core/broker/security/sign-in/plain-server.ts'
import { signedInDispatch } from '../../../../broker-core/broker/security/sign-in/signed-in-dispatch.ts'

const sizeBytes = 4
const served: Reply = [Uint8Array.of(1)]

/** One connection of a client to a listener with PLAIN. */
function connection(reauthMs = 0) {
  let nowMs = 10_000
  const reports: string[] = []
  const seen = { principal: 'User:ANONYMOUS', finished: '' }
  const inner: Dispatch = { served: [], handle: () => served }
  const dispatch = signedInDispatch(inner, {
    mechanisms: () => ['PLAIN', 'OTHER'],
    begin: () => plainServer((user, password) => password === `${user}-secret`),
    reauthMs: () => reauthMs,
    failureDelayMs: 100,
    messageBytesMax: 1000,
    env: {
      clock: { nowMs: () => nowMs, monotonicMs: () => nowMs },
      timers: {
        after(_, run) {
          queueMicrotask(run)
          return () => {}
        },
        soon(run) {
          queueMicrotask(run)
          return () => {}
        },
      },
    },
    events: { signInRefused: ({ reason }) => reports.push(reason), operationRefused() {}, signedIn() {} },
  })
  const caller = {
    connectionId: 1,
    listener: 'L',
    remoteAddress: '10.0.0.1:5',
    isClosed: () => false,
    get principal() {
      return seen.principal
    },
    signedIn: (principal: string) => (seen.principal = principal),
    finish: (reason: string) => (seen.finished = reason),
  }
  const send = async <A extends Api>(api: A, version: number, request: RequestOf<A>): Promise<ResponseOf<A> | 'served'> => {
    const frame = joinBytes(encodeRequest(api, version, { correlationId: 7, clientId: 'c' }, request)).subarray(sizeBytes)
    const reply = await dispatch.handle(frame, caller)
    return reply === served
      ? 'served'
      : decodeResponse<ResponseOf<A>>(api, version, joinBytes(reply ?? []).subarray(sizeBytes)).body
  }
  const signIn = async (user: string, password = `${user}-secret`) => {
    await send(saslHandshake, 1, { mechanism: 'PLAIN' })
    return await send(saslAuthenticate, 2, { authBytes: new TextEncoder().encode(`\0${user}\0${password}`) })
  }
  const raw = async (bytes: Uint8Array) => joinBytes((await dispatch.handle(bytes, caller)) ?? [])
  return {
    reports,
    seen,
    send,
    signIn,
    raw,
    pass: (ms: number) => (nowMs += ms),
    ask: () => send(metadata, 9, metadata.request.zero),
  }
}

describe('a listener where clients sign in', () => {
  let client: ReturnType<typeof connection>
  beforeEach(() => {
    client = connection()
  })

  it('SEC-01: takes ApiVersions once, then only the sign-in, and every request after it', async () => {
    expect(await client.send(apiVersions, 3, apiVersions.request.zero)).toBe('served')
    await expect((async () => await client.send(apiVersions, 3, apiVersions.request.zero))()).rejects.toThrow('does not sign in')
    await expect((async () => await client.ask())()).rejects.toThrow('does not sign in')
    expect(await client.signIn('alice')).toMatchObject({ errorCode: 0, sessionLifetimeMs: 0 })
    expect(client.seen.principal).toBe('User:alice')
    expect(await client.ask()).toBe('served')
  })

  it('SEC-02: an unknown mechanism gets the list of those that are enabled, and then the end', async () => {
    const answer = await client.send(saslHandshake, 1, { mechanism: 'GSSAPI' })
    expect(answer).toMatchObject({ errorCode: 33, mechanisms: ['PLAIN', 'OTHER'] })
    expect(client.seen.finished).not.toBe('')
  })

  it('SEC-02: after version 0 of SaslHandshake, the messages come and go without headers', async () => {
    await client.send(saslHandshake, 0, { mechanism: 'PLAIN' })
    expect([...(await client.raw(new TextEncoder().encode('\0bob\0bob-secret')))]).toEqual([0, 0, 0, 0])
    expect(client.seen.principal).toBe('User:bob')
    expect(await client.ask()).toBe('served')
  })

  it('SEC-03: a wrong password is an answer, and then the end', async () => {
    const answer = await client.signIn('alice', 'wrong')
    expect(answer !== 'served' && errorName(answer.errorCode)).toBe('SASL_AUTHENTICATION_FAILED')
    expect(client.seen).toEqual({ principal: 'User:ANONYMOUS', finished: 'the sign-in was refused' })
    expect(client.reports).toEqual(['wrong password'])
  })

  it('refuses a message that is too long before anybody has signed in', async () => {
    await expect((async () => await client.raw(new Uint8Array(1001)))()).rejects.toThrow('the limit is 1000')
  })
})

describe('SEC-04: a session that ends', () => {
  it('continues when the same user signs in again, as often as needed', async () => {
    const client = connection(5_000)
    expect(await client.signIn('alice')).toMatchObject({ sessionLifetimeMs: 5_000 })
    for (let round = 0; round < 3; round++) {
      client.pass(4_000)
      expect(await client.ask()).toBe('served')
      expect(await client.signIn('alice')).toMatchObject({ errorCode: 0, sessionLifetimeMs: 5_000 })
    }
    client.pass(5_000)
    await expect((async () => await client.ask())()).rejects.toThrow('the session has expired')
    expect(await client.signIn('alice')).toMatchObject({ errorCode: 0 })
  })

  it('does not continue as another user, or with another mechanism', async () => {
    const client = connection(5_000)
    await client.signIn('alice')
    client.pass(2_000)
    expect(await client.signIn('bob')).toMatchObject({
      errorCode: 58,
      errorMessage: expect.stringContaining('Cannot change principals'),
    })
    const other = connection(5_000)
    await other.signIn('alice')
    other.pass(2_000)
    expect(await other.send(saslHandshake, 1, { mechanism: 'OTHER' })).toMatchObject({ errorCode: 33 })
  })

  it('passes a second sign-in within a second on, which refuses it', async () => {
    const client = connection(5_000)
    await client.signIn('alice')
    expect(await client.send(saslHandshake, 1, { mechanism: 'PLAIN' })).toBe('served')
  })
})
