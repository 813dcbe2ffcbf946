import { once } from 'node:events'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { connect as connectTls } from 'node:tls'
import { describe, expect, it } from 'vitest'
import { errorName } from '../../broker-core/kafka/model/kafka-errors.ts'
import { correlationIdOf } from '../../broker-core/kafka/protocol/frames.ts'
import { produce } from '../../broker-core/kafka/protocol/messages/00-produce.ts'
import { fetch } from '../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { metadata } from '../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { heartbeat } from '../../broker-core/kafka/protocol/messages/12-heartbeat.ts'
import { syncGroup } from '../../broker-core/kafka/protocol/messages/14-sync-group.ts'
import { apiVersions } from '../../broker-core/kafka/protocol/messages/18-api-versions.ts'
import { allApis } from '../../broker-core/kafka/protocol/registry.ts'
import { markOver } from '../../broker-core/traffic/faults/active-fault.ts'
import type { Fault } from '../../broker-core/traffic/faults/fault.ts'
import { closeTimeoutMs } from '../../broker-core/traffic/proxy/broker-link.ts'
import { evictAfterMs } from '../../broker-core/traffic/proxy/frame-budget.ts'
import { validateProxyFault } from '../../broker-core/traffic/faults/validate-fault.ts'
import { batchOf } from '../helpers/clients/broker-requests.ts'
import { topicWithId, rawClient, requestBytes, startScriptedProxy } from '../helpers/clusters/scripted-proxy.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'

function written(acks: number, value = 'x') {
  const batch = batchOf([value])
  const partitionData = [{ index: 0, records: { chunks: [batch], sizeBytes: batch.length } }]
  return { acks, topicData: [{ name: 'orders', topicId: topicWithId.topicId, partitionData }] }
}
const active = (fault: Fault, id = 1) => ({ id, fault, cells: new Int32Array(2) })

it('WIRE-13: expects no response to acks=0, even in old versions, and forwards unknown APIs as bytes', async () => {
  const { broker, client } = await startScriptedProxy()
  const answer = Uint8Array.of(0, 0, 0, 77, 1, 2, 3)
  broker.script = ({ header, socket }) => header.apiKey === 900 && socket.write(Uint8Array.of(0, 0, 0, 7, ...answer))
  client.send(produce, 9, { ...written(0), transactionalId: 'before-acks' })
  client.sendFrame(requestBytes(produce.key, 2, 0, 0))
  client.sendFrame(requestBytes(900, 3, 4, 5))
  expect(await client.next()).toEqual(answer)
  expect(broker.asked.slice(1).map(it => it.frame)).toEqual([requestBytes(produce.key, 2, 0, 0), requestBytes(900, 3, 4, 5)])
})

describe('closing', () => {
  it('forwards everything that a producer sent before it disconnected', async () => {
    const { broker, client } = await startScriptedProxy()
    const values = Array.from({ length: 200 }, (_, index) => `<${index}>`.padEnd(index % 20 === 0 ? 400_000 : 5_000))
    for (const value of values) client.send(produce, 9, written(0, value))
    client.socket.end()
    await expect.poll(() => broker.asked[0]?.socket.readableEnded).toBe(true)
    expect(broker.asked.map(({ frame }, index) => Buffer.from(frame).includes(values[index] ?? '?'))).toEqual(
      values.map(() => true),
    )
  })

  it('closes the broker connection as soon as the client disconnects, even while a request is waiting', async () => {
    const { broker, client } = await startScriptedProxy()
    client.send(heartbeat, 0)
    client.socket.end()
    await expect.poll(() => broker.asked[0]?.socket.readableEnded, { timeout: closeTimeoutMs / 2 }).toBe(true)
  })

  it('delivers the last response when the broker closes the connection', async () => {
    const { broker, client } = await startScriptedProxy()
    broker.script = ({ answer, socket }) => {
      answer(syncGroup, { assignment: new Uint8Array(5_000_000) })
      socket.end()
    }
    expect((await client.call(syncGroup, 3)).assignment).toHaveLength(5_000_000)
    expect(await client.closed).toBe('orderly')
  })

  it('forwards a TCP reset as a reset, in both directions', async () => {
    const { broker, client, portOf } = await startScriptedProxy()
    broker.script = ({ socket }) => socket.resetAndDestroy()
    client.send(heartbeat, 0)
    expect(await client.closed).toBe('ECONNRESET')
    const second = await rawClient(portOf(1))
    broker.script = () => second.socket.resetAndDestroy()
    second.send(heartbeat, 0)
    await expect.poll(() => broker.asked[1]?.socket.errored).toMatchObject({ code: 'ECONNRESET' })
  })

  it('disconnects from a broker that responds with the wrong correlation id', async () => {
    const { broker, client } = await startScriptedProxy()
    broker.script = ({ socket }) => socket.write(Uint8Array.of(0, 0, 0, 6, 0, 0, 0, 99, 0, 0))
    await expect(client.call(heartbeat, 0)).rejects.toThrow('closed')
  })
})

it('recognizes TLS, HTTP and absurd frame sizes, and forwards none of them', async () => {
  const { broker, client, portOf, notices } = await startScriptedProxy()
  const address = { host: '127.0.0.1', port: portOf(-1) }
  await once(connectTls(address), 'error')
  const browser = connect(address)
  browser.write('GET / HTTP/1.1\r\n\r\n')
  expect(await text(browser)).toMatch(/^HTTP\/1.1 400 .*for Kafka clients/s)
  client.socket.write(Uint8Array.of(127, 0, 0, 0))
  await client.closed
  expect(notices.map(it => /speaks TLS|speaks HTTP|the limit is/.exec(it)?.[0])).toEqual([
    'speaks TLS',
    'speaks HTTP',
    'the limit is',
  ])
  expect(broker.asked).toEqual([])
})

describe('the budget for large responses', () => {
  const sizeBytes = 20_000_000
  const assignment = new Uint8Array(sizeBytes)

  /** The budget fits one response, and a client that is not reading holds that reservation. */
  async function blocked() {
    const env = steadyEnv()
    const evictions: (() => void)[] = []
    const after: typeof env.timers.after = (ms, run) =>
      ms === evictAfterMs ? (evictions.push(run), () => {}) : env.timers.after(ms, run)
    const scene = await startScriptedProxy({ budgetBytes: 1.5 * sizeBytes }, { ...env, timers: { ...env.timers, after } })
    const { broker, client, portOf } = scene
    broker.script = ({ header, answer }) =>
      header.apiKey === heartbeat.key ? answer(heartbeat, {}) : answer(syncGroup, { assignment })
    client.socket.pause()
    client.send(syncGroup, 3)
    await expect.poll(() => broker.asked[0]?.socket.writableLength).toBe(0)
    const waiting = (await rawClient(portOf(1))).call(syncGroup, 3)
    await expect.poll(() => evictions.length).toBe(1)
    return { ...scene, waiting, evict: evictions[0] as () => void }
  }

  it('holds back the next large response while a slow consumer has the reservation, but lets small ones pass', async () => {
    const { broker, client, portOf, waiting } = await blocked()
    await (await rawClient(portOf(1))).call(heartbeat, 0)
    expect(broker.asked[1]?.socket.writableLength).toBeGreaterThan(0)
    client.socket.resume()
    expect((await client.next()).length).toBeGreaterThan(sizeBytes)
    expect((await waiting).assignment.length).toBe(sizeBytes)
  })

  it('closes the connection that keeps others waiting too long', async () => {
    const { client, waiting, evict } = await blocked()
    evict()
    expect((await waiting).assignment.length).toBe(sizeBytes)
    client.socket.resume()
    await client.closed
  })
})

describe('a read-only connection', () => {
  const readOnly = { isReadOnly: () => true }

  it('forwards only requests that read', async () => {
    const { broker, portOf } = await startScriptedProxy(readOnly)
    broker.script = ({ socket }) => socket.end()
    for (const api of allApis) {
      const client = await rawClient(portOf(1))
      await client.call(api, api.versions[1], { acks: 1 }).catch(() => undefined)
    }
    const passed = broker.asked.map(({ header }) => allApis.find(api => api.key === header.apiKey)?.name ?? '')
    expect(passed.filter(name => !/Describe|^List/.test(name)).join(' ')).toBe(
      'Fetch Metadata OffsetFetch FindCoordinator SaslHandshake ApiVersions OffsetForLeaderEpoch SaslAuthenticate',
    )
    expect(passed).not.toContain('DescribeDelegationToken')
  })

  it('rejects writes with an authorization error', async () => {
    const { client, notices } = await startScriptedProxy(readOnly)
    const { responses } = await client.call(produce, 9, written(-1))
    expect(errorName(responses[0]?.partitionResponses[0]?.errorCode ?? 0)).toBe('TOPIC_AUTHORIZATION_FAILED')
    expect(errorName((await client.call(heartbeat, 0)).errorCode)).toBe('GROUP_AUTHORIZATION_FAILED')
    expect(notices[0]).toBe('refused Produce: the connection is read-only')
  })

  type Client = Awaited<ReturnType<typeof rawClient>>
  it.each<[string, (client: Client) => void]>([
    ['acks=0', client => client.send(produce, 9, written(0))],
    ['an old Produce', client => client.sendFrame(requestBytes(produce.key, 2, 0, 1))],
    ['an unknown API', client => client.sendFrame(requestBytes(900, 0))],
    ['an unknown version', client => client.sendFrame(requestBytes(2, 30, 0))],
    ['the Fetch of a follower', client => client.send(fetch, 12, { replicaId: 2 })],
    ['the newer Fetch of a follower', client => client.send(fetch, 15, { replicaState: { replicaId: 2, replicaEpoch: 1 } })],
  ])('closes the connection for %s', async (_, send) => {
    const { broker, client } = await startScriptedProxy(readOnly)
    send(client)
    await client.closed
    expect(broker.asked).toEqual([])
  })

  it('lets no version of Metadata create a topic, and offers no version that it cannot decode', async () => {
    const { broker, client, portOf } = await startScriptedProxy(readOnly)
    const brokers = broker.brokers.map(it => ({ ...it, rack: null }))
    broker.script = ({ answer }) => answer(metadata, { brokers })
    const topics = [{ name: 'new', topicId: 'AAAAAAAAAAAAAAAAAAAAAA' }]
    for (const version of [0, 3, 4, 13])
      expect((await client.call(metadata, version, { topics })).brokers[0]?.port).toBe(portOf(1))
    await client.call(metadata, 0, { topics: [] })
    expect(broker.asked.map(it => it.body)).toMatchObject(
      [topics, topics, topics, topics, null].map(asked => ({ topics: asked, allowAutoTopicCreation: false })),
    )
    broker.script = ({ answer }) =>
      answer(apiVersions, { apiKeys: [2, 900].map(apiKey => ({ apiKey, minVersion: 1, maxVersion: 30 })) })
    expect((await client.call(apiVersions, 3)).apiKeys.map(it => [it.apiKey, it.maxVersion < 30])).toEqual([[2, true]])
  })
})

describe('faults', () => {
  it('WIRE-07: a delayed response holds back an injected one that follows it', async () => {
    const { broker, client, proxy } = await startScriptedProxy()
    const delay = active({ api: 'Heartbeat', delay: '1m' })
    proxy.setFaults([delay, active({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS' }, 2)])
    broker.script = ({ answer }) => {
      answer(heartbeat, {})
      markOver(delay)
    }
    client.send(heartbeat, 0)
    client.send(produce, 9, written(-1))
    expect([await client.next(), await client.next()].map(correlationIdOf)).toEqual([1, 2])
    expect(broker.asked).toHaveLength(1)
  })

  it('an error for acks=0 closes the connection, and no later request is applied', async () => {
    const { broker, client, proxy } = await startScriptedProxy()
    proxy.setFaults([active({ api: 'Produce', error: 'NOT_LEADER_OR_FOLLOWER', count: 1 })])
    client.socket.cork()
    for (let count = 0; count < 2; count += 1) client.send(produce, 9, written(0))
    client.socket.uncork()
    await client.closed
    expect(broker.asked).toEqual([])
  })

  it('looks up the name of a topic that it has seen only by its id', async () => {
    const { broker, client, proxy } = await startScriptedProxy()
    proxy.setFaults([active({ api: 'Produce', topic: topicWithId.name, error: 'NOT_ENOUGH_REPLICAS' })])
    broker.script = ({ answer }) => answer(produce, {})
    await expect
      .poll(async () => (await client.call(produce, 13, written(-1))).responses[0]?.partitionResponses[0]?.errorCode)
      .toBe(19)
  })

  it.each<Fault>([{ duplicate: true }, { disk: 'full', broker: 1 }, { kill: true, broker: 1 }, { coordinator: 'billing' }])(
    'refuses %j, which would reach the cluster',
    fault => expect(() => validateProxyFault(fault, [{ nodeId: 1, host: '', port: 0 }])).toThrow('touches only its own clients'),
  )
})
