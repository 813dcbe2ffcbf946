import { expect, it } from 'vitest'
import type { Api } from '../../../../broker-core/kafka/protocol/api.ts'
import { decodeResponse, encodeResponse } from '../../../../broker-core/kafka/protocol/frames.ts'
import { produce } from '../../../../broker-core/kafka/protocol/messages/00-produce.ts'
import { fetch } from '../../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { metadata } from '../../../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { findCoordinator } from '../../../../broker-core/kafka/protocol/messages/10-find-coordinator.ts'
import { heartbeat } from '../../../../broker-core/kafka/protocol/messages/12-heartbeat.ts'
import { apiVersions } from '../../../../broker-core/kafka/protocol/messages/18-api-versions.ts'
import { describeCluster } from '../../../../broker-core/kafka/protocol/messages/60-describe-cluster.ts'
import { shareFetch } from '../../../../broker-core/kafka/protocol/messages/78-share-fetch.ts'
import { shareAcknowledge } from '../../../../broker-core/kafka/protocol/messages/79-share-acknowledge.ts'
import { allApis } from '../../../../broker-core/kafka/protocol/registry.ts'
import { addressFields } from '../../../../broker-core/traffic/proxy/addresses.ts'
import { freePortRun } from '../../../helpers/system/free-ports.ts'
import { proxyTo, rawClient, requestBytes, scriptedBroker, startScriptedProxy } from '../../../helpers/clusters/scripted-proxy.ts'
import { steadyEnv } from '../../../helpers/waiting/steady-env.ts'

/** The clock advances a minute on every read, so the proxy requests fresh metadata for each connection. */
function fastClockEnv() {
  const env = steadyEnv()
  let nowMs = 0
  return { ...env, clock: { ...env.clock, monotonicMs: () => (nowMs += 60_000) } }
}

type Node = { readonly nodeId: number; readonly host: string; readonly port: number }
const listed = (node: Node) => ({ nodeEndpoints: [{ ...node, rack: 'r' }] })
const from = (first: number, api: Api) => Array.from({ length: api.versions[1] - first + 1 }, (_, index) => first + index)
const bytesOf = (api: Api, version: number, id: number, fields: object) =>
  Buffer.concat(encodeResponse(api, version, id, { ...api.response.zero, ...fields })).subarray(4)

const addressCases: readonly [string, Api, number[], (node: Node) => object][] = [
  ['Metadata', metadata, from(0, metadata), node => ({ brokers: [{ ...node, rack: null }] })],
  ['FindCoordinator', findCoordinator, [0, 1, 2, 3], node => node],
  [
    'FindCoordinator of several keys',
    findCoordinator,
    from(4, findCoordinator),
    node => ({
      coordinators: [node, { nodeId: -1, host: '', port: -1 }].map(it => ({ ...it, key: 'k', errorCode: 0, errorMessage: null })),
    }),
  ],
  [
    'DescribeCluster',
    describeCluster,
    from(0, describeCluster),
    node => ({ brokers: [{ ...node, brokerId: node.nodeId, rack: null, isFenced: false }] }),
  ],
  ['Produce', produce, from(10, produce), listed],
  ['Fetch', fetch, from(16, fetch), listed],
  ['ShareFetch', shareFetch, from(1, shareFetch), listed],
  ['ShareAcknowledge', shareAcknowledge, from(1, shareAcknowledge), listed],
]

it.each(addressCases)(
  '%s names a new broker by a port that is open already, and changes nothing else',
  async (_, api, versions, naming) => {
    const { broker, client, portOf } = await startScriptedProxy()
    for (const [index, version] of versions.entries()) {
      const nodeId = 10 + version
      broker.script = ({ answer }) => answer(api, naming({ nodeId, host: 'inside.invalid', port: 9092 }))
      client.send(api, version, { acks: 1 })
      const frame = Buffer.from(await client.next())
      expect(frame).toEqual(bytesOf(api, version, index + 1, naming({ nodeId, host: '127.0.0.1', port: portOf(nodeId) })))
      await rawClient(portOf(nodeId))
    }
  },
)

it('every API whose response has a port is rewritten, unless it is a quorum API', () => {
  const hasPort = (layout: ReturnType<Api['response']['layout']>): boolean =>
    [...(layout.parts?.plain ?? []), ...(layout.parts?.tagged ?? [])].some(it => it.name === 'port' || hasPort(it.layout)) ||
    [layout.elements?.layout, layout.unlessNull].some(it => it !== undefined && hasPort(it))
  const withPorts = allApis.filter(api =>
    from(api.versions[0], api).some(version => hasPort(api.response.layout({ version, flexible: version >= api.flexibleSince }))),
  )
  expect(withPorts.filter(api => !addressFields.has(api.key)).map(api => api.name)).toEqual([
    'Vote',
    'BeginQuorumEpoch',
    'EndQuorumEpoch',
    'DescribeQuorum',
    'FetchSnapshot',
    'UpdateRaftVoter',
    'StreamsGroupHeartbeat',
    'StreamsGroupDescribe',
  ])
})

it('a Fetch response keeps its records and unknown tags when its addresses are rewritten', async () => {
  const { broker, client, portOf } = await startScriptedProxy()
  const records = { chunks: [new Uint8Array(300_000).map((_, at) => at)], sizeBytes: 300_000 }
  const none = { epoch: -1, endOffset: -1 }
  const offsets = { highWatermark: 1, lastStableOffset: 1, logStartOffset: 0, divergingEpoch: none, snapshotId: none }
  const leader = { currentLeader: { leaderId: 2, leaderEpoch: 3 }, preferredReadReplica: -1 }
  const partitions = [{ partitionIndex: 0, errorCode: 0, ...offsets, ...leader, abortedTransactions: null, records }]
  const withTag = (node: Node) => {
    const responses = [{ topic: '', topicId: 'CCCCCCCCCCCCCCCCCCCCCA', partitions }]
    const bytes = bytesOf(fetch, 16, 1, { responses, ...listed(node) })
    bytes[bytesOf(fetch, 16, 1, { responses }).length - 1] = 2
    return Buffer.concat([bytes, Uint8Array.of(9, 1, 42)])
  }
  const sent = withTag({ nodeId: 2, host: 'inside.invalid', port: 9092 })
  broker.script = ({ socket }) =>
    socket.write(Buffer.concat([Buffer.from(sent.length.toString(16).padStart(8, '0'), 'hex'), sent]))
  client.send(fetch, 16)
  const frame = await client.next()
  expect(withTag({ nodeId: 2, host: '127.0.0.1', port: portOf(2) }).equals(frame)).toBe(true)
})

it('the addresses of controllers and of a missing coordinator are not rewritten', async () => {
  const { broker, client, proxy } = await startScriptedProxy()
  const brokers = [{ brokerId: 3000, host: 'controller.invalid', port: 9093, rack: null, isFenced: false }]
  broker.script = ({ answer }) => answer(describeCluster, { endpointType: 2, brokers })
  expect((await client.call(describeCluster, 2, { endpointType: 2 })).brokers).toEqual(brokers)
  broker.script = ({ answer }) => answer(findCoordinator, { errorCode: 15, nodeId: -1, port: -1 })
  expect(await client.call(findCoordinator, 2)).toMatchObject({ nodeId: -1, host: '', port: -1 })
  expect(proxy.addresses().map(it => it.nodeId)).toEqual([-1, 1])
})

it('never forwards a request or response that may have addresses but cannot be decoded', async () => {
  const { broker, client, portOf, notices } = await startScriptedProxy()
  broker.script = ({ socket }) => socket.write(Uint8Array.of(0, 0, 0, 6, 0, 0, 0, 1, 0, 9))
  await expect(client.call(metadata, 1)).rejects.toThrow('closed')
  const second = await rawClient(portOf(1))
  second.sendFrame(requestBytes(fetch.key, fetch.versions[1] + 1, 0))
  await second.closed
  expect(broker.asked).toHaveLength(1)
  expect(notices.at(-1)).toContain('cannot read this Fetch request')
})

it('lowers the offered versions only of APIs with addresses, and keeps Produce 0', async () => {
  const { broker, client } = await startScriptedProxy()
  const offer = (apiKey: number, maxVersion: number, minVersion = 0) => ({ apiKey, minVersion, maxVersion })
  broker.script = ({ answer }) =>
    answer(apiVersions, { apiKeys: [offer(0, 30), offer(1, 11, 4), offer(12, 30), offer(78, 30, 29), offer(900, 1)] })
  for (const version of [0, 3])
    expect((await client.call(apiVersions, version)).apiKeys).toEqual([
      offer(0, 13),
      offer(1, 11, 4),
      offer(12, 30),
      offer(900, 1),
    ])
})

it('an ApiVersions request that is too new for the broker or the proxy gets a version 0 error response', async () => {
  const { broker, client } = await startScriptedProxy()
  const refusal = (maxVersion: number) => ({ errorCode: 35, apiKeys: [{ apiKey: 18, minVersion: 0, maxVersion }] })
  broker.script = ({ answer }) => answer(apiVersions, refusal(2), 0)
  expect(await client.call(apiVersions, 4)).toMatchObject(refusal(2))
  broker.script = ({ answer }) => answer(apiVersions, {}, 5)
  client.sendFrame(requestBytes(18, 9, 0))
  expect(decodeResponse(apiVersions, 0, await client.next()).body).toMatchObject(refusal(5))
})

it('brokers get consecutive ports in the order of their ids, skipping any that the cluster advertises', async () => {
  const [broker, port] = [await scriptedBroker(), await freePortRun(5)]
  broker.brokers = [7, 1, 4].map(nodeId => ({ nodeId, host: '127.0.0.1', port: nodeId === 4 ? port + 2 : broker.port }))
  const { proxy, notices } = await proxyTo([broker], { port })
  expect(proxy.addresses().map(it => [it.nodeId, it.host, it.port - port].join())).toEqual([
    '-1,127.0.0.1,0',
    '1,127.0.0.1,1',
    '4,127.0.0.1,3',
    '7,127.0.0.1,4',
  ])
  await expect.poll(() => notices.join()).toContain(`cannot reach broker 4, which advertises 127.0.0.1:${port + 2}`)
})

it('a broker keeps its port when it comes back at another address, and its port leads to no other broker', async () => {
  const [first, second] = [await scriptedBroker(), await scriptedBroker()]
  const moved = await scriptedBroker()
  const advertise = (at: { port: number }) => {
    const brokers = [first, at].map(({ port }, index) => ({ nodeId: index + 1, host: '127.0.0.1', port }))
    for (const it of [first, second, moved]) Object.assign(it, { brokers })
  }
  for (const it of [first, second, moved]) it.script = ({ answer }) => answer(heartbeat, {})
  advertise(second)
  const { portOf } = await proxyTo([first], {}, fastClockEnv())
  const isAnswered = async () => (await (await rawClient(portOf(2))).call(heartbeat, 0).catch(() => undefined)) !== undefined
  expect(await isAnswered()).toBe(true)
  await second.close()
  expect(await isAnswered()).toBe(false)
  advertise(moved)
  expect(await isAnswered()).toBe(true)
  expect([first, second, moved].map(it => it.asked.length)).toEqual([0, 1, 1])
})

it.each([
  ['other', 'cluster other'],
  [null, 'a cluster without an id'],
])(
  'never forwards requests to another cluster, with the id %s, that listens at an advertised address',
  async (clusterId, name) => {
    const [own, other] = [await scriptedBroker(), await scriptedBroker()]
    own.brokers = other.brokers
    other.clusterId = clusterId
    const { portOf, notices } = await proxyTo([own])
    await expect((await rawClient(portOf(1))).call(heartbeat, 0)).rejects.toThrow('closed')
    expect(other.asked).toEqual([])
    expect(notices.join()).toContain(`broker 1: another cluster answers at 127.0.0.1:${other.port}: ${name} instead of cluster`)
  },
)

it('reports the traffic of a port that is first used later as complete since the proxy started', async () => {
  const env = steadyEnv()
  let nowMs = 1_000
  const { proxy } = await startScriptedProxy({}, { ...env, clock: { ...env.clock, nowMs: () => nowMs } })
  nowMs = 9_000
  expect(proxy.traffic(7).history(null).sinceMs).toBe(1_000)
})
