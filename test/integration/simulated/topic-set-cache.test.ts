import { expect, it } from 'vitest'
import { addAcls } from '../../../broker-core/client/admin/acls.ts'
import { alterConfigs } from '../../../broker-core/client/admin/configs.ts'
import { createTopics, deleteTopics } from '../../../broker-core/client/admin/topics.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import { aclOperation, aclPattern, aclPermission, aclResource } from '../../../broker-core/kafka/model/acls.ts'
import { standardAuthorizer } from '../../../broker-core/kafka/model/broker-configs/restricted.ts'
import { withSend } from '../../../src-main/base/with-send.ts'
import { topicSetCalls } from '../../../src-main/contract/calls/topic-set.ts'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { ScanItem } from '../../../src-main/contract/views/search.ts'
import { newDecoding } from '../../../src-main/formats/decoders/decoding.ts'
import type { FetchResponse } from '../../../src-main/records/reading/cache/batch-cache.ts'
import { attachScanCache } from '../../../src-main/records/reading/cache/cached-ranges.ts'
import { ScanCache } from '../../../src-main/records/reading/cache/scan-cache.ts'
import type { RemoteCache } from '../../../src-main/records/reading/cache/verified-logs.ts'
import { scanTopicSet } from '../../../src-main/records/search/scan-loop.ts'
import { computeTopicSetStats } from '../../../src-main/records/stats/compute-stats.ts'
import { text } from '../../helpers/clients/broker-requests.ts'
import { type Simulated, simulate } from '../../helpers/simulation/simulated-cluster.ts'

const { signal } = new AbortController()
const options = {
  brokers: 1,
  properties: { 'authorizer.class.name': standardAuthorizer, 'allow.everyone.if.no.acl.found': 'true' },
}
const createDecoding = (topic: string) => newDecoding({ topic, key: 'auto', value: 'auto' })
const allTopics = { connection: 'any', topics: { kind: 'all' }, plan: {} } as const
const query = (words: string) => ({ kind: 'query', text: words }) as const

/** Each record is a batch of its own, and the records alternate between the partitions. */
async function fill(
  { client, sleep }: Simulated,
  topics: string[],
  { count = 20, partitions = 2, recordBytes = 1_000, status = 'old' } = {},
) {
  await createTopics(
    client,
    topics.map(name => ({ name, assignments: Array.from({ length: partitions }, () => [1]) })),
  )
  await sleep(1_000)
  const producer = new KafkaProducer({ 'batch.size': 100 }, client)
  const send = (topic: string, n: number) =>
    producer.send({
      topic,
      partition: n % partitions,
      value: text(JSON.stringify({ n, status, padding: 'x'.repeat(recordBytes) })),
    })
  await Promise.all(topics.flatMap(topic => Array.from({ length: count }, (_, n) => send(topic, n))))
}

function openPage(sim: Simulated) {
  const cache = new ScanCache()
  const owner = { callerId: 'window', connection: 'any' }
  cache.hold(owner)

  /** Like a worker, it gives each scan a client of its own. */
  function startScan() {
    const traffic = { bytes: 0, requests: [] as string[] }
    const client = withSend(sim.client, async (api, ...rest) => {
      traffic.requests.push(api.name)
      const response = await sim.client.send(api, ...rest)
      const partitions = api.name === 'Fetch' ? (response as FetchResponse).responses.flatMap(it => it.partitions) : []
      for (const { records } of partitions) traffic.bytes += records?.chunks[0]?.length ?? 0
      return response
    })
    const { access } = cache.lease(owner) ?? expect.unreachable()
    const call = (method: keyof typeof access, ...args: unknown[]) => Promise.resolve(Reflect.apply(access[method], access, args))
    attachScanCache(client, [], { call, notify: call } as RemoteCache)
    return { source: { client, signal, createDecoding }, traffic }
  }

  async function scan(words: string, input: Partial<InputOf<'topicSet.scan'>> = {}) {
    const { source, traffic } = startScan()
    const items: ScanItem[] = []
    const request = topicSetCalls['topicSet.scan'].input.parse({ ...allTopics, filter: query(words), ...input })
    await scanTopicSet({ ...source, request, emit: item => items.push(item) })
    const topics = items.flatMap(it => (it.kind === 'hits' ? it.rows.map(row => row.topic) : [])).sort()
    return { ...traffic, topics, gaps: items.find(it => it.kind === 'done')?.coverage.gaps }
  }
  return { cache, startScan, scan }
}

it('downloads 40 topics once for a search, its refinement and statistics, and checks them in a few requests', () =>
  simulate(options, async sim => {
    const topics = Array.from({ length: 40 }, (_, index) => `topic-${10 + index}`)
    await fill(sim, topics)
    const { scan, startScan } = openPage(sim)
    const first = await scan('n<2', { origin: { topic: 'topic-10', partition: 0, offset: 0 } })
    expect(first.bytes).toBeGreaterThan(800_000)
    const refined = await scan('n:1')
    expect(refined).toMatchObject({ topics, gaps: [] })
    // The last of each partition's ten batches is fetched again.
    expect(refined.bytes).toBeLessThan(first.bytes / 9)
    expect(refined.requests.filter(it => it === 'DescribeConfigs')).toHaveLength(1)
    expect(refined.requests.length).toBeLessThan(10)

    const { source, traffic } = startScan()
    const request = topicSetCalls['topicSet.stats'].input.parse({ ...allTopics, field: 'value.n' })
    expect((await computeTopicSetStats({ ...source, request })).recordsRead).toBe(800)
    expect(traffic.bytes).toBe(refined.bytes)
  }))

it('keeps the batches whose check does not fit into the first response', () =>
  simulate(options, async sim => {
    await fill(sim, ['a', 'b', 'c'], { count: 8, partitions: 4, recordBytes: 900_000 })
    const { scan } = openPage(sim)
    await scan('n:0')
    expect((await scan('n:1')).bytes).toBeLessThan(11_500_000)
  }))

it('drops only the topic that has become compacted', () =>
  simulate(options, async sim => {
    await fill(sim, ['compacted', 'orders'])
    const { scan, cache } = openPage(sim)
    const { bytes } = await scan('n:0')
    const { sizeBytes } = cache
    await alterConfigs(sim.client, { type: 'topic', name: 'compacted' }, [
      { name: 'cleanup.policy', operation: 'set', value: 'compact' },
    ])
    await sim.sleep(1_000)
    for (const words of ['n:1', 'n:2']) expect((await scan(words)).bytes / bytes).toBeCloseTo(0.55, 1)
    expect(cache.sizeBytes).toBe(sizeBytes / 2)
  }))

it('shows nothing of a topic that was recreated, or that may no longer be read', () =>
  simulate(options, async sim => {
    await fill(sim, ['orders', 'recreated', 'secret'])
    const { scan } = openPage(sim)
    expect((await scan('n:0 status:old')).topics).toHaveLength(3)
    await deleteTopics(sim.client, ['recreated'])
    await fill(sim, ['recreated'], { status: 'new' })
    const resource = { type: aclResource.topic, name: 'secret', pattern: aclPattern.literal }
    const allowed = { resource, principal: 'User:*', host: '*', operation: aclOperation.all, permission: aclPermission.allow }
    await addAcls(sim.client, [allowed, { ...allowed, operation: aclOperation.read, permission: aclPermission.deny }])
    await sim.sleep(1_000)
    expect(await scan('n:0 status:old')).toMatchObject({ topics: ['orders'], gaps: [{ topic: 'secret' }] })
    expect((await scan('n:0 status:new')).topics).toEqual(['recreated'])
  }))
