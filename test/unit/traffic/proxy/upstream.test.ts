import { describe, expect, it } from 'vitest'
import { mappedNetwork, parseAddressMapping, reachableEndpoint } from '../../../../broker-core/kafka/env/address-mapping.ts'
import { heartbeat } from '../../../../broker-core/kafka/protocol/messages/12-heartbeat.ts'
import { saslAuthenticate } from '../../../../broker-core/kafka/protocol/messages/36-sasl-authenticate.ts'
import { createInMemoryClusterPin } from '../../../../broker-core/kafka/wire/cluster-pin.ts'
import { freePortRun } from '../../../helpers/system/free-ports.ts'
import { proxyTo, rawClient, type ScriptedBroker, scriptedBroker } from '../../../helpers/clusters/scripted-proxy.ts'
import { steadyEnv } from '../../../helpers/waiting/steady-env.ts'

const namesBoth = /now leads to cluster new instead of cluster scripted/

async function respondingBroker(fields: Partial<ScriptedBroker> = {}): Promise<ScriptedBroker> {
  const script: ScriptedBroker['script'] = ({ header, answer }) =>
    header.apiKey === saslAuthenticate.key ? answer(saslAuthenticate, {}) : answer(heartbeat, {})
  return Object.assign(await scriptedBroker(), { script }, fields)
}

async function isServed(port: number, { authenticates = false } = {}): Promise<boolean> {
  const client = await rawClient(port)
  const call = async () => {
    if (authenticates) await client.call(saslAuthenticate, 1)
    client.send(heartbeat, 0)
    await client.call(heartbeat, 0)
  }
  return await call().then(
    () => true,
    () => false,
  )
}

describe('a cluster that is replaced behind the proxy', () => {
  it('receives no client request, however recently the old cluster responded', async () => {
    const broker = await respondingBroker()
    const env = steadyEnv()
    const { portOf, notices } = await proxyTo([broker], {}, { ...env, clock: { ...env.clock, monotonicMs: () => 0 } })
    expect([await isServed(portOf(-1)), await isServed(portOf(1))]).toEqual([true, true])
    broker.clusterId = 'new'
    broker.asked.length = 0
    expect([await isServed(portOf(-1)), await isServed(portOf(1))]).toEqual([false, false])
    expect(broker.asked).toEqual([])
    expect(notices).toEqual([expect.stringMatching(namesBoth)])
  })

  it('receives one SASL exchange and nothing after it, if only the clients can authenticate', async () => {
    const broker = await respondingBroker({ requiresSasl: true })
    const { portOf, notices } = await proxyTo([broker])
    expect(await isServed(portOf(-1), { authenticates: true })).toBe(true)
    broker.clusterId = 'new'
    broker.asked.length = 0
    for (let attempt = 0; attempt < 3; attempt++) expect(await isServed(portOf(-1), { authenticates: true })).toBe(false)
    expect(broker.asked.map(it => it.header.apiKey)).toEqual([saslAuthenticate.key])
    expect(notices.join()).toMatch(namesBoth)
  })

  it('keeps the proxy from starting', async () => {
    const broker = await respondingBroker({ clusterId: 'new' })
    await expect(proxyTo([broker], { pin: createInMemoryClusterPin('', 'scripted') })).rejects.toThrow(namesBoth)
  })

  it('is used once it is accepted, and no client stays on the old one', async () => {
    const broker = await respondingBroker()
    const { proxy, portOf } = await proxyTo([broker], { pin: { ...createInMemoryClusterPin(''), learn: () => broker.clusterId } })
    const client = await rawClient(portOf(1))
    await client.call(heartbeat, 0)
    broker.clusterId = 'new'
    proxy.pinMoved()
    await client.closed
    expect(await isServed(portOf(1))).toBe(true)
  })

  it.each(['scripted', null])('is not reported when the brokers of cluster %s merely restart', async clusterId => {
    const broker = await respondingBroker({ clusterId })
    const { portOf, notices } = await proxyTo([broker])
    expect(await isServed(portOf(1))).toBe(true)
    for (const socket of broker.sockets) socket.destroy()
    expect(await isServed(portOf(1))).toBe(true)
    expect(notices.join()).not.toContain('instead of')
  })
})

describe('an address that leads to the proxy itself', () => {
  const ownPort = /leads to a port of the proxy itself\. Choose another --port/
  const mapping = (text: string) => {
    const env = steadyEnv()
    const mappings = [parseAddressMapping(text)]
    return { mappings, env: { ...env, network: mappedNetwork(env.network, mappings) } }
  }

  it.each(['localhost', 'LOCALHOST.', 'kafka.localhost', '127.0.0.1', '::ffff:127.0.0.1', '::1', '0.0.0.0'])(
    'fails the start if a broker advertises it as %s',
    async host => {
      const port = await freePortRun(2)
      const broker = await respondingBroker({ brokers: [{ nodeId: 1, host, port }] })
      await expect(proxyTo([broker], { port })).rejects.toThrow(ownPort)
    },
  )

  it('fails the start if it is a bootstrap address, alone or beside a working one', async () => {
    const own = { host: '127.0.0.1', port: await freePortRun(2) }
    await expect(proxyTo([own], { port: own.port })).rejects.toThrow(ownPort)
    await expect(proxyTo([own, await respondingBroker()], { port: own.port })).rejects.toThrow(ownPort)
  })

  it('works if it is mapped to the broker', async () => {
    const port = await freePortRun(2)
    const broker = await respondingBroker({ brokers: [{ nodeId: 1, host: 'localhost', port }] })
    const { mappings, env } = mapping(`localhost:${port}=127.0.0.1:${broker.port}`)
    const { portOf, notices } = await proxyTo([broker], { port, dialled: it => reachableEndpoint(mappings, it) }, env)
    expect(await isServed(portOf(1))).toBe(true)
    expect(notices).toEqual([])
  })

  it('is recognised behind an alias or a tunnel', async () => {
    const port = await freePortRun(2)
    const broker = await respondingBroker({ brokers: [{ nodeId: 1, host: 'alias', port }] })
    const { portOf, notices } = await proxyTo([broker], { port }, mapping('alias=127.0.0.1').env)
    expect([await isServed(portOf(-1)), await isServed(portOf(1))]).toEqual([true, false])
    expect(notices.join()).toMatch(ownPort)
  })

  it('is recognised behind an alias if only the clients can authenticate', async () => {
    const port = await freePortRun(2)
    const broker = await respondingBroker({ requiresSasl: true })
    const { portOf, notices } = await proxyTo([{ host: 'alias', port }, broker], { port }, mapping('alias=127.0.0.1').env)
    await broker.close()
    expect(await isServed(portOf(-1), { authenticates: true })).toBe(false)
    expect(notices.join()).toMatch(ownPort)
  })
})
