import { expect, it } from 'vitest'
import { createPartitions, createTopics, deleteTopics } from '../../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import { withSend } from '../../../src-main/base/with-send.ts'
import { topicSetCalls } from '../../../src-main/contract/calls/topic-set.ts'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import { fullCoverage, listGaps } from '../../../src-main/contract/coverage.ts'
import type { SetTailItem } from '../../../src-main/contract/views/search.ts'
import { newDecoding } from '../../../src-main/formats/decoders/decoding.ts'
import { tailTopicSet } from '../../../src-main/records/topic-set/tail-topic-set.ts'
import { createResumableSetTail } from '../../../src-main/shared/resumable-tail.ts'
import { text } from '../../helpers/clients/broker-requests.ts'
import { simulateLargeCluster } from '../../helpers/clusters/large-cluster/simulate-large-cluster.ts'
import { type Simulated, simulate } from '../../helpers/simulation/simulated-cluster.ts'

type Input = Partial<InputOf<'topicSet.tail'>>

/** Collects the items of successive streams, as the UI does. */
function createView(client: KafkaClient) {
  // Up to 64 simulated events pass while a search yields to the real event loop. Frequent ones keep that short in virtual time.
  const tick = (): void => void client.env.timers.after(1, tick)
  tick()
  const resumable = createResumableSetTail()
  const items: Extract<SetTailItem, { kind: 'rows' }>[] = []
  const decoded: string[] = []
  const createDecoding = (topic: string) => {
    decoded.push(topic)
    return newDecoding({ topic, key: 'auto', value: 'auto' })
  }
  let stop = new AbortController()
  /** Replaces the running stream, and resolves when the new one is ready. */
  function open(input: Input = {}): Promise<void> {
    stop.abort()
    stop = new AbortController()
    const { signal } = stop
    const defaults = { connection: 'any', topics: { kind: 'all' }, burstRowsMax: 10_000, from: resumable.from() }
    const request = topicSetCalls['topicSet.tail'].input.parse({ ...defaults, ...input })
    async function collect(onItem: () => void): Promise<void> {
      for await (const received of tailTopicSet({ client, request, signal, createDecoding })) {
        if (signal.aborted) return
        const item = resumable.take(received)
        if (item.kind === 'rows') items.push(item)
        onItem()
      }
    }
    return new Promise((resolve, reject) => void collect(resolve).catch(reject))
  }
  return {
    items,
    decoded,
    open,
    listRows: () => items.flatMap(item => item.rows.map(it => `${it.topic}-${it.partition}@${it.offset}`)),
    listGaps: () => listGaps(items.at(-1)?.coverage ?? fullCoverage),
  }
}

async function create({ client, sleep }: Simulated, names: readonly string[], leaders = [1]): Promise<void> {
  await createTopics(
    client,
    names.map(name => ({ name, assignments: leaders.map(id => [id]) })),
  )
  await sleep(100)
  await client.refresh(names)
}

async function produce({ client }: Simulated, topic: string, { partition = 0, count = 1, value = '{"id":"x1"}' } = {}) {
  const producer = new KafkaProducer({}, client)
  await Promise.all(Array.from({ length: count }, () => producer.send({ topic, partition, value: text(value) })))
}

it('follows new topics and partitions from their first record, even if the set starts empty', () =>
  simulate({ brokers: 1 }, async sim => {
    const view = createView(sim.client)
    await expect(view.open({ filter: { kind: 'regex', pattern: '(' } })).rejects.toThrow('pattern')
    await view.open({ topics: { kind: 'pattern', pattern: 'a.*' }, filter: { kind: 'query', text: '/x\\d/' } })
    await create(sim, ['a', 'a-idle', 'b'])
    for (const topic of ['a', 'b']) await produce(sim, topic)
    await produce(sim, 'a', { value: 'other' })
    await sim.sleep(3_000)
    await createPartitions(sim.client, 'a', 2)
    await sim.sleep(100)
    await sim.client.refresh(['a'])
    await produce(sim, 'a', { partition: 1 })
    await sim.sleep(3_000)
    expect(view.listRows()).toEqual(['a-0@0', 'a-1@0'])
    expect(view.items.flatMap(it => it.rows)[0]?.matchedFields).toEqual([{ field: 'id', text: 'x1' }])
    expect(view.decoded).toEqual(['a'])
    expect(view.listGaps()).toEqual([])
    await produce(sim, 'a', { value: 'other' })
    await sim.sleep(3_000)
    expect(view.items.flatMap(it => it.next).findLast(it => it.topic === 'a')?.offsets).toEqual([3, 1])
  }))

it('names missing, leaderless, deleted and recreated topics, which never delay the others', () =>
  simulate({}, async sim => {
    await create(sim, ['doomed', 'healthy'])
    await create(sim, ['offline'], [3])
    await produce(sim, 'doomed', { count: 2 })
    sim.kill(3)
    const view = createView(sim.client)
    await view.open({ topics: { kind: 'names', names: ['doomed', 'healthy', 'missing', 'offline'] } })
    await deleteTopics(sim.client, ['doomed'])
    for (let count = 1; count <= 40; count += 1) {
      await produce(sim, 'healthy')
      await sim.sleep(400)
      expect(view.listRows()).toHaveLength(count)
    }
    expect(
      view
        .listGaps()
        .map(it => it.split(',')[0])
        .sort(),
    ).toEqual(['in doomed', 'in missing', 'in offline'])
    await create(sim, ['doomed', 'missing'])
    for (const topic of ['doomed', 'missing']) await produce(sim, topic)
    await sim.sleep(3_000)
    expect(view.listRows().slice(40).sort()).toEqual(['doomed-0@0', 'missing-0@0'])
    expect(view.listGaps()).toEqual([
      'in offline, partition 0 could not be read: it has no leader now',
      'in doomed, the topic was recreated, so the last records before its deletion may be missing',
    ])
  }))

it('loses and repeats no record of the others when a topic is muted and unmuted', () =>
  simulate({ brokers: 1 }, async sim => {
    await create(sim, ['kept', 'noisy'], [1, 1])
    await produce(sim, 'kept', { partition: 1 })
    const view = createView(sim.client)
    await view.open()
    await produce(sim, 'kept', { count: 2_500 })
    while (view.listRows().length === 0) await sim.sleep(10)
    await view.open({ muted: ['noisy'] })
    await produce(sim, 'noisy')
    await sim.sleep(2_000)
    await create(sim, ['new'])
    await produce(sim, 'new')
    await view.open()
    await produce(sim, 'noisy')
    await sim.sleep(2_000)
    const kept = Array.from({ length: 2_500 }, (_, offset) => `kept-0@${offset}`)
    expect(view.listRows()).toEqual([...kept, 'new-0@0', 'noisy-0@1'])
    expect(view.items.at(-1)?.seenTotal).toBe(2_502)
  }))

it('fetches and shows all records of a quiet topic while a busy one fills every response', () => {
  const end = (partition: number, atMs: number) => (partition === 0 || atMs < 1_000 ? 0 : 1_000_000)
  const topics = [
    { name: 'busy', partitions: 2, end },
    { name: 'quiet', partitions: 1, end: (_: number, atMs: number) => (atMs < 1_200 ? 0 : 3) },
  ]
  return simulateLargeCluster({ brokers: 1, topics }, async ({ client, sleep }) => {
    const narrowClient = withSend(client, async (api, body, ...rest) => {
      await sleep(20)
      return await client.send(api, api.name === 'Fetch' ? Object.assign({}, body, { maxBytes: 1 }) : body, ...rest)
    })
    const view = createView(narrowClient)
    await view.open({ topics: { kind: 'all' }, burstRowsMax: 0, rowsPerSecondMax: 30 })
    await sleep(2_000)
    expect(view.listRows().filter(it => it.startsWith('quiet'))).toHaveLength(3)
    expect(new Set(view.items.flatMap(item => item.skipped.map(it => it.topic)))).toEqual(new Set(['busy']))
    expect(view.listGaps()).toEqual([expect.stringMatching(/^in busy, .* too fast/)])
  })
})

it('names a topic while it is denied', () => {
  const topics = ['open', 'secret'].map(name => ({ name, partitions: 1, recordsPerSecond: 1 }))
  return simulateLargeCluster({ brokers: 1, topics }, async ({ cluster, client, sleep }) => {
    const view = createView(client)
    await view.open({ topics: { kind: 'names', names: ['open', 'secret'] } })
    cluster.conditions.permissions = { topics: ['open'] }
    await sleep(5_500)
    expect(view.listRows().filter(it => it.startsWith('open')).length).toBeGreaterThanOrEqual(5)
    expect(view.listGaps()).toEqual([expect.stringMatching(/^in secret, .*may not read/)])
    cluster.conditions.permissions = undefined
    await sleep(30_000)
    expect(view.listRows()).toContain('secret-0@1002')
    expect(view.listGaps()).toEqual([])
  })
})

it('does not make a new topic wait for the long poll of a large set', () => {
  const topics = [
    { name: 'idle', partitions: 1_000 },
    { name: 'new', partitions: 1, initialEnd: 1 },
  ]
  return simulateLargeCluster({ brokers: 1, topics, permissions: { topics: ['idle'] } }, async ({ cluster, client, sleep }) => {
    const view = createView(client)
    await view.open()
    cluster.conditions.permissions = undefined
    await sleep(4_500)
    expect(view.listRows()).toEqual(['new-0@0'])
    expect(view.items.flatMap(it => it.coverage.gaps)).toEqual([])
  })
})

it('follows 2,000 topics with a few requests, and reports only the positions that change', () => {
  const idle = Array.from({ length: 1_999 }, (_, index) => ({ name: `idle-${index}`, partitions: 1 }))
  const topics = [...idle, { name: 'active', partitions: 3, recordsPerSecond: 10 }]
  return simulateLargeCluster({ topics }, async ({ cluster, client, sleep }) => {
    const view = createView(client)
    await view.open()
    cluster.resetTraffic()
    await sleep(700)
    expect(new Set(view.items.flatMap(item => item.next.map(it => it.topic)))).toEqual(new Set(['active']))
    expect(cluster.trafficByApi.get('Fetch')?.requests).toBe(6)
    expect(cluster.trafficByApi.get('Metadata')?.responseBytes).toBeLessThan(1_000)
    expect(view.listGaps()).toEqual([])
  })
})
