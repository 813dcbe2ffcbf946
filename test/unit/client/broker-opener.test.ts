import { describe, expect, it } from 'vitest'
import { Canceller } from '../../../broker-core/client/canceller.ts'
import { brokerOpener } from '../../../broker-core/client/connections/broker-opener.ts'
import { apiVersions } from '../../../broker-core/kafka/protocol/messages/18-api-versions.ts'
import { createFakeDispatch, env, server } from '../../helpers/system/loopback.ts'

/** Closes the connection for newer versions of ApiVersions, as Azure Event Hubs does. */
async function oldBroker(versionMax: () => number) {
  const versions: number[] = []
  const { port } = await server({
    dispatch(frame, connection) {
      const version = frame[3] ?? 0
      versions.push(version)
      if (version > versionMax()) throw new Error('hangs up')
      return createFakeDispatch(() => ({
        ...apiVersions.response.zero,
        apiKeys: [{ apiKey: 18, minVersion: 0, maxVersion: 3 }],
      }))(frame, connection)
    },
  })
  return { endpoint: { host: '127.0.0.1', port }, versions }
}

describe('cancelling', () => {
  it('sends nothing on a socket that connects afterwards', async () => {
    const { endpoint, versions } = await oldBroker(() => 4)
    const canceller = new Canceller()
    const opening = brokerOpener({ clientId: 'test', requestTimeoutMs: 2000, signal: canceller.signal }, env)(endpoint)
    canceller.abort()
    await expect(opening).rejects.toMatchObject({ code: 'CANCELLED' })
    expect(versions).toEqual([])
  })

  it('ends a pending ApiVersions request, and tries no older version', async () => {
    const canceller = new Canceller()
    const { endpoint, versions } = await oldBroker(() => {
      canceller.abort()
      return 4
    })
    const open = brokerOpener({ clientId: 'test', requestTimeoutMs: 2000, signal: canceller.signal }, env)
    await expect(open(endpoint)).rejects.toMatchObject({ code: 'CANCELLED' })
    expect(versions).toEqual([4])
  })
})

describe('a broker that closes the connection for ApiVersions v4', () => {
  it.each([
    [3, [4, 3, 3]],
    [0, [4, 3, 0, 0]],
  ])('is asked with v3, then v0, and the accepted version is remembered: v%d', async (versionMax, asked) => {
    const { endpoint, versions } = await oldBroker(() => versionMax)
    const open = brokerOpener({ clientId: 'test', requestTimeoutMs: 2000 }, env)
    for (const connection of [await open(endpoint), await open(endpoint)]) {
      expect(connection.apiRanges.byKey.get(18)).toEqual([0, 3])
      connection.close()
    }
    expect(versions).toEqual(asked)
  })

  it('is asked with the newest version again after some time; if it accepts none, the connection fails', async () => {
    let versionMax = 3
    let nowMs = 0
    const { endpoint, versions } = await oldBroker(() => versionMax)
    const clock = { ...env.clock, monotonicMs: () => nowMs }
    const open = brokerOpener({ clientId: 'test', requestTimeoutMs: 2000 }, { ...env, clock })
    ;(await open(endpoint)).close()
    versionMax = 4
    nowMs = 3_600_000
    ;(await open(endpoint)).close()
    versionMax = -1
    await expect(open(endpoint)).rejects.toMatchObject({ name: 'ConnectionLost' })
    expect(versions).toEqual([4, 3, 4, 4, 3, 0])
  })
})
