import { describe, expect, it, onTestFinished } from 'vitest'
import { allowWrites } from '../../../broker-core/client/write-guard.ts'
import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import type { ClientOptions } from '../../../broker-core/client/client-options.ts'
import type { Destination, KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { Admin } from '../../../broker-core/client/node/index.ts'
import { metadata } from '../../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { findCoordinator } from '../../../broker-core/kafka/protocol/messages/10-find-coordinator.ts'
import { listGroups } from '../../../broker-core/kafka/protocol/messages/16-list-groups.ts'
import { saslHandshake } from '../../../broker-core/kafka/protocol/messages/17-sasl-handshake.ts'
import { saslAuthenticate } from '../../../broker-core/kafka/protocol/messages/36-sasl-authenticate.ts'
import { describeCluster } from '../../../broker-core/kafka/protocol/messages/60-describe-cluster.ts'
import { createInMemoryClusterPin } from '../../../broker-core/kafka/wire/cluster-pin.ts'
import { connect } from '../../../src-main/cli/connection/connect.ts'
import type { CommandIo } from '../../../src-main/cli/shell/io.ts'
import { testConnection } from '../../../src-main/connections/test-connection.ts'
import { freePorts } from '../../helpers/system/free-ports.ts'
import { scriptedCluster, type ScriptedCluster } from '../../helpers/fakes/scripted-cluster.ts'

async function clusterNamed(clusterId: string | null, brokers = 1): Promise<ScriptedCluster> {
  const cluster = await scriptedCluster(brokers)
  cluster.clusterId = clusterId
  cluster.topics.set('orders', { leaderId: 1, leaderEpoch: 0 })
  cluster.answer(listGroups, () => listGroups.response.zero)
  cluster.answer(saslHandshake, () => ({ errorCode: 0, mechanisms: ['PLAIN'] }))
  cluster.answer(saslAuthenticate, () => saslAuthenticate.response.zero)
  return cluster
}

const portOf = (cluster: ScriptedCluster, nodeId = 1): number => cluster.servers[nodeId - 1]?.port ?? 0
const addressOf = (cluster: ScriptedCluster, nodeId = 1): string => `127.0.0.1:${portOf(cluster, nodeId)}`

function clientOf(cluster: ScriptedCluster, options: Partial<ClientOptions> = {}): KafkaClient {
  const client = cluster.client({ connectTimeoutMs: 30_000, requestTimeoutMs: 30_000, apiTimeoutMs: 30_000, ...options })
  onTestFinished(() => client.close())
  return client
}

const ask = (client: KafkaClient, destination: Destination = { to: 'any' }) =>
  client.retry(() => client.send(listGroups, listGroups.request.zero, destination))

const dropConnections = (cluster: ScriptedCluster): void => {
  for (const server of cluster.servers) for (const connection of server.connections) connection.close()
}

const refusal = (text: RegExp) => ({ code: 'INCONSISTENT_CLUSTER_ID', retriable: false, message: expect.stringMatching(text) })
const namesBoth = /cluster local, but .* cluster staging\. .*advertised\.listeners/

/** Staging advertises the address of the local cluster. */
async function misled(stagingId: string | null = 'staging', localId: string | null = 'local') {
  const [staging, local] = [await clusterNamed(stagingId), await clusterNamed(localId)]
  staging.advertised[0] = portOf(local)
  return { staging, local }
}

describe('a broker of another cluster', () => {
  it.each<Destination>([
    { to: 'any' },
    { to: 'controller' },
    { to: 'broker', nodeId: 1 },
    { to: 'leader', topic: 'orders', partition: 0 },
    { to: 'coordinator', of: 'group', key: 'billing' },
    { to: 'coordinator', of: 'transaction', key: 'billing' },
  ])('gets no request that is meant for %o', async destination => {
    const { staging, local } = await misled()
    const client = clientOf(staging)
    await expect(ask(client, destination)).rejects.toMatchObject(refusal(namesBoth))
    await expect(client.sendOneWay(listGroups, listGroups.request.zero, destination)).rejects.toMatchObject(refusal(namesBoth))
    await expect(client.refresh(null)).rejects.toMatchObject(refusal(namesBoth))
    expect([local.count(listGroups), local.count(findCoordinator), local.topicLookups()]).toEqual([0, 0, 0])
  })

  it('is named by calls that answer for each partition, and by those that need only the bootstrap address', async () => {
    const { staging } = await misled()
    const ends = listOffsets(clientOf(staging), [{ topic: 'orders', partition: 0, at: 'latest' }])
    await expect(ends).rejects.toMatchObject(refusal(namesBoth))
    await using admin = new Admin({ 'bootstrap.servers': addressOf(staging) })
    await expect(admin.listTopics()).rejects.toMatchObject(refusal(namesBoth))
    const choice = { configFile: undefined, saved: undefined, clientId: 'test', topics: null, properties: {} }
    await expect(connect({ ...choice, bootstrap: addressOf(staging) }, allowWrites, {} as CommandIo)).rejects.toThrow(namesBoth)
  })

  it('is refused if only FindCoordinator names it', async () => {
    const [staging, local] = [await clusterNamed('staging'), await clusterNamed('local')]
    const node = { key: 'billing', nodeId: 1, host: '127.0.0.1', port: portOf(local), errorCode: 0, errorMessage: null }
    staging.answer(findCoordinator, () => ({ ...findCoordinator.response.zero, coordinators: [node] }))
    const asked = ask(clientOf(staging), { to: 'coordinator', of: 'group', key: 'billing' })
    await expect(asked).rejects.toMatchObject(refusal(namesBoth))
  })

  it.each([
    [null, 'local', /cluster local, but .* a cluster without an id/],
    ['staging', null, /a cluster without an id, but .* cluster staging/],
  ])('is refused if one of the two has no id: %s, %s', async (stagingId, localId, text) => {
    const { staging } = await misled(stagingId, localId)
    await expect(ask(clientOf(staging))).rejects.toMatchObject(refusal(text))
  })

  it('is refused on the listener of a controller, which has no Metadata', async () => {
    const { staging, local } = await misled()
    local.versions.set(metadata.name, null)
    local.answer(describeCluster, () => ({ ...describeCluster.response.zero, clusterId: 'local' }))
    await expect(ask(clientOf(staging))).rejects.toMatchObject(refusal(namesBoth))
  })

  it('is refused as a second bootstrap address, when the first one has gone', async () => {
    const [staging, local] = [await clusterNamed('staging'), await clusterNamed('local')]
    const client = clientOf(staging, { bootstrap: `${addressOf(staging)},${addressOf(local)}` })
    await ask(client)
    staging.answer(metadata, () => Promise.reject<undefined>(new Error('gone')))
    await expect(client.refresh([])).rejects.toMatchObject(refusal(namesBoth))
  })

  it.each([
    ['old', 'new', /now leads to cluster new instead of cluster old\. .*recreated.* create a new client/],
    [null, 'new', /cluster new instead of a cluster without an id/],
    ['old', null, /a cluster without an id instead of cluster old/],
  ])('is refused when it replaces cluster %s at the bootstrap address', async (oldId, newId, text) => {
    const cluster = await clusterNamed(oldId, 2)
    const client = clientOf(cluster, { bootstrap: addressOf(cluster) })
    await ask(client)
    cluster.clusterId = newId
    dropConnections(cluster)
    for (const nodeId of [2, 1]) await expect(ask(client, { to: 'broker', nodeId })).rejects.toMatchObject(refusal(text))
    expect(cluster.count(listGroups)).toBe(1)
  })

  it('is refused at the first connection, if another client has pinned its cluster', async () => {
    const pin = createInMemoryClusterPin('Accept it.')
    await clientOf(await clusterNamed('staging'), { pin }).refresh([])
    const client = clientOf(await clusterNamed('local'), { pin })
    await expect(client.refresh([])).rejects.toMatchObject(refusal(/cluster local instead of cluster staging\. .* Accept it\./))
  })

  it('is refused by a running client even after it was accepted for new ones', async () => {
    const cluster = await clusterNamed('old')
    const client = clientOf(cluster, { pin: { ...createInMemoryClusterPin(''), expectedId: () => cluster.clusterId } })
    await ask(client)
    cluster.clusterId = 'new'
    dropConnections(cluster)
    await expect(ask(client)).rejects.toMatchObject(refusal(/cluster new instead of cluster old/))
  })

  it('fails the connection test, at an advertised address and among the bootstrap addresses', async () => {
    const { staging, local } = await misled()
    const failed = async (...bootstrap: string[]) =>
      (await testConnection(bootstrap, new AbortController().signal)).find(step => step.state === 'failed')
    expect(await failed(addressOf(staging))).toMatchObject({ step: 'advertised', detail: expect.stringMatching(namesBoth) })
    staging.advertised[0] = portOf(staging)
    expect(await failed(addressOf(staging), addressOf(local))).toMatchObject({
      step: 'metadata',
      detail: expect.stringMatching(namesBoth),
    })
    const [closedPort] = await freePorts(1)
    expect(await failed(addressOf(staging), `127.0.0.1:${closedPort}`)).toBeUndefined()
  })
})

describe('credentials', () => {
  const sasl = { mechanism: 'PLAIN', username: 'app', password: 'secret' } as const

  it('go to a replaced cluster once, whichever of its addresses the clients of a pin try', async () => {
    const cluster = await clusterNamed('new', 2)
    const pin = createInMemoryClusterPin('', 'old')
    for (const nodeId of [1, 1, 2]) {
      const client = clientOf(cluster, { bootstrap: addressOf(cluster, nodeId), pin, sasl })
      await expect(ask(client)).rejects.toMatchObject(refusal(/cluster new instead of cluster old/))
    }
    expect(cluster.count(saslAuthenticate)).toBe(1)
    await ask(clientOf(cluster, { pin: { ...createInMemoryClusterPin('', 'new'), mismatches: pin.mismatches }, sasl }))
  })

  it('go to an advertised address of another cluster once, and still to the right cluster', async () => {
    const { staging, local } = await misled()
    const pin = createInMemoryClusterPin('')
    for (const client of [clientOf(staging, { pin, sasl }), clientOf(staging, { pin, sasl })])
      await expect(ask(client, { to: 'broker', nodeId: 1 })).rejects.toMatchObject(refusal(namesBoth))
    expect(local.count(saslAuthenticate)).toBe(1)
    staging.advertised[0] = portOf(staging)
    await ask(clientOf(staging, { pin, sasl }))
  })
})

describe('the client goes on', () => {
  it('with a cluster that has no id, and old brokers', async () => {
    const cluster = await clusterNamed(null, 2)
    cluster.versions.set(metadata.name, [0, 4]).set(describeCluster.name, null)
    const client = clientOf(cluster)
    for (const nodeId of [1, 2]) await ask(client, { to: 'broker', nodeId })
    expect(cluster.count(listGroups)).toBe(2)
  })

  it('when advertised.listeners has been corrected', async () => {
    const { staging } = await misled()
    const client = clientOf(staging)
    await expect(ask(client)).rejects.toMatchObject(refusal(namesBoth))
    staging.advertised[0] = portOf(staging)
    await ask(client, { to: 'leader', topic: 'orders', partition: 0 })
    expect(staging.count(listGroups)).toBe(1)
  })

  it('when a broker has moved, and another cluster has taken its old address', async () => {
    const { staging, local } = await misled()
    const client = clientOf(staging)
    await client.topic('orders')
    staging.advertised[0] = portOf(staging)
    await ask(client, { to: 'leader', topic: 'orders', partition: 0 })
    expect([staging.count(listGroups), local.count(listGroups)]).toEqual([1, 0])
  })

  it('through a rolling restart', async () => {
    const cluster = await clusterNamed('staging', 3)
    const client = clientOf(cluster, { bootstrap: addressOf(cluster) })
    for (const server of cluster.servers) {
      for (const connection of server.connections) connection.close()
      for (const nodeId of [1, 2, 3]) await ask(client, { to: 'broker', nodeId })
    }
    expect(cluster.count(listGroups)).toBe(9)
  })

  it('when the caller expects a new id, as after a reset of the local cluster', async () => {
    const cluster = await clusterNamed('old')
    const client = clientOf(cluster, {
      pin: { ...createInMemoryClusterPin(''), expectedId: () => cluster.clusterId, movesClients: true },
    })
    await ask(client)
    cluster.clusterId = 'new'
    dropConnections(cluster)
    expect((await client.refresh([])).clusterId).toBe('new')
  })
})
