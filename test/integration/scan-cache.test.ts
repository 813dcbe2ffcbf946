import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { type AclBinding, addAcls } from '../../broker-core/client/admin/acls.ts'
import { alterConfigs } from '../../broker-core/client/admin/configs.ts'
import { deleteRecordsBefore } from '../../broker-core/client/admin/delete-records.ts'
import { offsetRanges } from '../../broker-core/client/admin/offsets.ts'
import { createTopics, deleteTopics, type TopicToCreate } from '../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import { aclOperation, aclPattern, aclPermission, aclResource } from '../../broker-core/kafka/model/acls.ts'
import type { InputOf } from '../../src-main/contract/contract.ts'
import { text } from '../helpers/clients/broker-requests.ts'
import { type BrokerProxy, openBrokerProxy } from '../helpers/clusters/broker-proxy.ts'
import { freePorts } from '../helpers/system/free-ports.ts'
import { type InProcessCluster, smallInternalTopics, startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { connect } from '../helpers/checks/read-table/table.ts'
import { holdScanCache } from '../helpers/checks/read-table/views.ts'
import { openWorkbenchOn, type WorkbenchInProcess } from '../helpers/app/workbench-in-process.ts'

type ScanInput = Partial<InputOf<'records.scan'>>

const query = (words: string) => ({ kind: 'query', text: words }) as const
const { signal } = new AbortController()

async function search(workbench: WorkbenchInProcess, topic: string, input: ScanInput = {}) {
  const request = { connection: workbench.connection, topic, filter: query('n>=0'), hitsMax: 100_000, ...input }
  const rows: string[] = []
  for await (const item of workbench.stream('records.scan', request, signal)) {
    if (item.kind === 'hits')
      rows.push(...item.rows.map(it => `${it.partition}@${it.offset} ${it.key?.text} ${it.transaction ?? ''}`.trim()))
    if (item.kind !== 'done') continue
    const { reason, scanned, coverage, bytes } = item
    return { result: { rows, reason, scanned, gaps: coverage.gaps.map(gap => gap.reason) }, bytes }
  }
  throw new Error('the search has no last item')
}

/** Opens a topic's page, and a second workbench without a cache as the oracle. */
async function openPage(bootstrap: string, topic: string) {
  const cached = openWorkbenchOn(bootstrap)
  const plain = openWorkbenchOn(bootstrap)
  onTestFinished(async () => void (await Promise.all([cached.close(), plain.close()])))
  const leave = await holdScanCache(cached, topic)
  const compare = async (input?: ScanInput) => {
    const { result, bytes } = await search(cached, topic, input)
    expect(result).toEqual((await search(plain, topic, input)).result)
    return { ...result, bytes }
  }
  return { cached, plain, leave, compare }
}

async function createTopic(client: KafkaClient, topic: TopicToCreate): Promise<void> {
  await createTopics(client, [topic])
  await expect.poll(() => offsetRanges(client, [{ topic: topic.name, partition: 0 }]), { timeout: 30_000 }).toHaveLength(1)
}

/** Produces a batch for each key. */
async function send(producer: KafkaProducer, topic: string, keys: string): Promise<void> {
  for (const key of keys) await producer.send({ topic, partition: 0, key: text(key), value: text('{"n":1}') })
}

async function produce(bootstrap: string, topic: string, keys: string): Promise<void> {
  const producer = new KafkaProducer({ 'linger.ms': 0 }, await connect(bootstrap))
  await send(producer, topic, keys)
  await producer.close()
}

describe('a page with a cache', () => {
  let cluster: InProcessCluster
  let proxy: BrokerProxy
  let bootstrap: string
  beforeAll(async () => {
    const [port = 0, controllerPort = 0] = await freePorts(2)
    proxy = await openBrokerProxy({ brokerPort: port, requiresPassword: () => false })
    bootstrap = `127.0.0.1:${proxy.port}`
    const properties = {
      ...smallInternalTopics,
      listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
      'advertised.listeners': `PLAINTEXT://${bootstrap}`,
      'controller.quorum.voters': `1@127.0.0.1:${controllerPort}`,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': 'true',
    }
    cluster = await startCluster({ brokers: 1, properties })
  })
  afterAll(async () => {
    await cluster?.close()
    await proxy?.close()
  })

  /** Returns a page whose cache holds the whole topic. */
  async function openFilled(topic: string, keys = 'abcdef') {
    const client = await connect(bootstrap)
    await createTopic(client, { name: topic, partitions: 1 })
    await produce(bootstrap, topic, keys)
    const page = await openPage(bootstrap, topic)
    await page.compare()
    expect((await page.compare()).bytes).toBe(0)
    return { ...page, client }
  }

  async function deny(client: KafkaClient, topic: string, operation: number): Promise<void> {
    const resource = { type: aclResource.topic, name: topic, pattern: aclPattern.literal }
    const allowed: AclBinding = {
      resource,
      principal: 'User:*',
      host: '*',
      operation: aclOperation.all,
      permission: aclPermission.allow,
    }
    await addAcls(client, [allowed, { ...allowed, operation, permission: aclPermission.deny }])
    await cluster.caughtUp()
  }

  it('downloads a topic once for five refinements, its statistics and its keys, and again after it was left', async () => {
    const topic = 'orders'
    const client = await connect(bootstrap)
    await createTopic(client, { name: topic, partitions: 3 })
    const producer = new KafkaProducer({ 'batch.size': 16_384 }, client)
    const createRecord = (n: number) => ({
      topic,
      key: text(`k${n}`),
      value: text(JSON.stringify({ n, pad: 'x'.repeat(1_000) })),
    })
    await Promise.all(Array.from({ length: 6_000 }, (_, n) => producer.send(createRecord(n))))
    const { cached, plain, leave } = await openPage(bootstrap, topic)
    const countBytes = async (work: () => Promise<unknown>) => {
      const before = proxy.responseBytes()
      await work()
      return proxy.responseBytes() - before
    }
    const refinements: ScanInput[] = [
      { filter: query('n<90'), start: { kind: 'newest' } },
      { filter: query('n<50'), start: { kind: 'newest' } },
      { filter: { kind: 'javascript', expression: 'value.n % 500 === 0' } },
      { filter: query('key:/^k59.9$/'), isolation: 'read-uncommitted' },
      { filter: query('n>5990') },
    ]
    const downloads: number[] = []
    for (const input of refinements) {
      const { result } = await search(plain, topic, input)
      expect(result.rows).not.toEqual([])
      downloads.push(await countBytes(async () => expect((await search(cached, topic, input)).result).toEqual(result)))
    }
    const onTopic = { connection: cached.connection, topic }
    const readStats = async () => {
      let records = 0
      for await (const { top } of cached.stream('records.stats', { ...onTopic, field: 'partition' }, signal))
        records = top.reduce((sum, it) => sum + it.count, 0)
      expect(records).toBe(6_000)
    }
    const readKeys = async () => {
      for await (const { isDone, keys } of cached.stream('keys.read', onTopic, signal))
        if (isDone) return expect(keys).toBe(6_000)
    }
    downloads.push(await countBytes(readStats), await countBytes(readKeys))
    expect(downloads[0]).toBeGreaterThan(6_000_000)
    // What remains is the format sample, and one batch for each partition.
    expect(Math.max(...downloads.slice(1))).toBeLessThan(400_000)
    await leave()
    await holdScanCache(cached, topic)
    expect(await countBytes(readStats)).toBeGreaterThan(6_000_000)
  })

  it('fetches new records, and omits deleted ones', async () => {
    const { client, compare } = await openFilled('retained')
    await produce(bootstrap, 'retained', 'g')
    await deleteRecordsBefore(client, [{ topic: 'retained', partition: 0, beforeOffset: 4 }])
    expect((await compare()).rows).toEqual(['0@4 e', '0@5 f', '0@6 g'])
    expect(await compare({ ranges: [{ partition: 0, fromOffset: 1, toOffset: 6 }] })).toMatchObject({
      gaps: ['deleted'],
      bytes: 0,
    })
  })

  it.for(['commit', 'abort'])('follows a transaction from open to its %s, at both isolation levels', async ending => {
    const { client, compare } = await openFilled(ending, 'a')
    const producer = new KafkaProducer({ 'transactional.id': ending, 'linger.ms': 0 }, client)
    producer.beginTransaction()
    await send(producer, ending, 't')
    await produce(bootstrap, ending, 'b')
    const uncommitted = { isolation: 'read-uncommitted' } as const
    // This caches a batch after the last stable offset.
    await compare({ ...uncommitted, ranges: [{ partition: 0, fromOffset: 2, toOffset: 3 }] })
    expect((await compare(uncommitted)).rows).toEqual(['0@0 a', '0@1 t open', '0@2 b'])
    expect(await compare()).toMatchObject({ rows: ['0@0 a'], gaps: ['open-transaction'] })
    await (ending === 'commit' ? producer.commitTransaction() : producer.abortTransaction())
    const readStable = async () =>
      (await offsetRanges(client, [{ topic: ending, partition: 0 }], { isolation: 'read_committed' }))[0]
    await expect.poll(readStable, { timeout: 30_000 }).toMatchObject({ endOffset: 4 })
    await producer.close()
    expect((await compare(uncommitted)).rows[1]).toBe(ending === 'commit' ? '0@1 t' : '0@1 t aborted')
    const committed = await compare()
    expect(committed.rows).toHaveLength(ending === 'commit' ? 3 : 2)
    expect(committed.bytes).toBe(0)
  })

  it('stops caching a topic that becomes compacted', async () => {
    const { client, compare } = await openFilled('compacted')
    await alterConfigs(client, { type: 'topic', name: 'compacted' }, [
      { name: 'cleanup.policy', operation: 'set', value: 'compact,delete' },
    ])
    await cluster.caughtUp()
    expect((await compare()).bytes).toBeGreaterThan(0)
    expect((await compare()).bytes).toBeGreaterThan(0)
  })

  it('does not cache a topic whose configuration it may not read, and is denied only once', async () => {
    const { client, cached } = await openFilled('opaque')
    await deny(client, 'opaque', aclOperation.describeConfigs)
    const before = proxy.seen.length
    expect((await search(cached, 'opaque')).bytes).toBeGreaterThan(0)
    expect((await search(cached, 'opaque')).bytes).toBeGreaterThan(0)
    expect(
      proxy.seen.slice(before).filter(it => it.api === 'DescribeConfigs' && it.clientId === 'brokerbench-scan'),
    ).toHaveLength(1)
  })

  it('finds nothing after the permission to read is lost', async () => {
    const { client, compare } = await openFilled('secret')
    await deny(client, 'secret', aclOperation.read)
    expect(await compare()).toMatchObject({ rows: [], reason: 'cluster-failed' })
  })

  it('shows nothing of a topic that was recreated', async () => {
    const { client, compare } = await openFilled('recreated', 'ab')
    await deleteTopics(client, ['recreated'])
    await createTopic(await connect(bootstrap), { name: 'recreated', partitions: 1 })
    await produce(bootstrap, 'recreated', 'xyz')
    expect((await compare()).rows).toEqual(['0@0 x', '0@1 y', '0@2 z'])
  })

  it('notices a cluster that was restored with the same ids and leader epochs', async () => {
    await createTopic(await connect(bootstrap), { name: 'restored', partitions: 1 })
    const { compare } = await openPage(bootstrap, 'restored')
    const logs = join(cluster.dataFolder, 'broker-1')
    const backup = join(cluster.dataFolder, 'backup')
    const copyAndProduce = async (from: string, to: string, keys: string) => {
      await cluster.stop(1)
      rmSync(to, { recursive: true, force: true })
      cpSync(from, to, { recursive: true })
      await (await cluster.start(1)).ready
      await produce(bootstrap, 'restored', keys)
      return (await (await connect(bootstrap)).topic('restored')).partitions[0]?.leaderEpoch
    }
    const leaderEpoch = await copyAndProduce(logs, backup, 'ab')
    await compare()
    expect(await copyAndProduce(backup, logs, 'xy')).toBe(leaderEpoch)
    expect((await compare()).rows).toEqual(['0@0 x', '0@1 y'])
  })
})

it('shows nothing that an unclean election has truncated', async () => {
  const cluster = await startCluster({ brokers: 1, observers: 2, properties: smallInternalTopics })
  onTestFinished(() => cluster.close())
  await Promise.all([2, 3].map(async nodeId => await (await cluster.start(nodeId)).ready))
  await cluster.caughtUp()
  const bootstrap = `127.0.0.1:${cluster.bootstrap[0]?.port}`
  const configs = { 'unclean.leader.election.enable': 'true' }
  await createTopic(await connect(bootstrap), {
    name: 'orders',
    assignments: [[2, 3]],
    configs,
  })
  await produce(bootstrap, 'orders', 'a')
  await cluster.stop(3)
  await produce(bootstrap, 'orders', 'bc')
  const { compare } = await openPage(bootstrap, 'orders')
  await compare()
  expect((await compare()).bytes).toBe(0)
  await cluster.stop(2)
  await (await cluster.start(3)).ready
  await produce(bootstrap, 'orders', 'xyz')
  expect((await compare()).rows).toEqual(['0@0 a', '0@1 x', '0@2 y', '0@3 z'])
})
