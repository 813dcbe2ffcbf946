import { expect, it } from 'vitest'
import { alterConfigs } from '../../../broker-core/client/admin/configs.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import { EndOffsetLookup } from '../../../src-main/sampling/past-lag/end-offsets/end-offset-lookup.ts'
import { createLogProbe } from '../../../src-main/sampling/past-lag/log-probe.ts'
import { rebuildPeriod } from '../../../src-main/sampling/past-lag/rebuild-period.ts'
import { createDenialCache } from '../../../src-main/sampling/polling/denial-cache.ts'
import { createTopic, text } from '../../helpers/clients/broker-requests.ts'
import { range } from '../../helpers/clusters/large-cluster/cluster-model.ts'
import { simulateLargeCluster } from '../../helpers/clusters/large-cluster/simulate-large-cluster.ts'
import { simulate } from '../../helpers/simulation/simulated-cluster.ts'

const { signal } = new AbortController()
const topic = 'orders'
const createProbe = (polling: KafkaClient) => createLogProbe({ polling, denials: createDenialCache(() => 0) })

it('reads bounds, settings and batches, and reports a leader that is down', () =>
  simulate({}, async ({ client, talk, port, kill, sleep }) => {
    const configs = {
      'cleanup.policy': 'compact,delete',
      'message.timestamp.type': 'LogAppendTime',
      'retention.bytes': '1000000',
    }
    const { partitions } = await createTopic(talk, port, { name: topic, partitions: 2, replicationFactor: 1, configs })
    const producer = new KafkaProducer({ 'transactional.id': 'shop' }, client)
    await producer.initTransactions()
    for (const key of ['a', 'b']) {
      producer.beginTransaction()
      await producer.send({ topic, partition: 0, key: text(key), value: text(key) })
      await producer.commitTransaction()
    }
    const probe = createProbe(client)
    expect(await probe.readSettings(['gone', topic], signal)).toEqual([
      undefined,
      { isCompacted: true, hasLogAppendTime: true, retentionMs: 604_800_000, isAtSizeLimit: false },
    ])
    await alterConfigs(client, { type: 'topic', name: topic }, [{ name: 'retention.bytes', operation: 'set', value: '300' }])
    await sleep(1_000)
    expect(await probe.readSettings([topic], signal)).toMatchObject([{ isAtSizeLimit: true }])
    expect(await Promise.all([0, 1].map(offset => probe.readBatch({ topic, partition: 0 }, offset, signal)))).toMatchObject([
      { markerCount: 0, isTransactional: true, hasGaps: false },
      { markerCount: 1 },
    ])
    kill(partitions[1]?.leaderId ?? -1)
    expect(await probe.readBounds(['gone', topic], signal)).toMatchObject([
      { partitions: [] },
      { partitions: [{ startOffset: 0, endOffset: 4 }, { failure: expect.any(String) }] },
    ])
  }))

it.for([
  { name: 'a healthy group', lagSeconds: 0, commitSeconds: 5 },
  { name: 'a group that commits once a minute', lagSeconds: 0, commitSeconds: 60 },
  { name: 'a backlog of 20 hours', lagSeconds: 72_000, commitSeconds: 5 },
])('rebuilds an hour of 50 partitions over a slow link within 3 virtual seconds: $name', ({ lagSeconds, commitSeconds }) => {
  const initialEnd = 1_000_000
  const topics = [{ name: topic, partitions: 50, recordsPerSecond: 2, initialEnd }]
  return simulateLargeCluster({ brokers: 1, topics, groups: [] }, async ({ client, cluster, env: { clock } }) => {
    cluster.conditions.link = { roundTripMs: 50, megabitsPerSecond: 10 }
    const toMs = clock.nowMs()
    const period = { fromMs: toMs - 3_600_000, toMs }
    const steps = range(3_660 / commitSeconds)
      .map(index => index * commitSeconds - 3_660)
      .map(second => ({ atMs: toMs + second * 1_000, offset: initialEnd + 2 * (second - lagSeconds) }))
    const partitions = range(50).map(partition => ({ topic, partition, steps }))
    const past = {
      ...period,
      partitions,
      events: [],
      activity: [],
      omissions: [],
      remainingBytes: null,
      downloadedBytes: 0,
      isDone: true,
    }
    const sampled = { group: 'billing', partitions: [], samples: [], restartsAtMs: [] }
    const request = {
      group: 'billing',
      topics: [topic],
      range: period,
      period,
      commits: Promise.resolve(past),
      readCommits: () => Promise.resolve(past),
      sampled,
      signal,
    }
    const { samples } = (await rebuildPeriod(new EndOffsetLookup(createProbe(client)), request)).history

    expect(clock.nowMs() - toMs).toBeLessThan(3_000)
    expect(cluster.traffic('ListOffsets').responseBytes).toBeLessThan(500_000)
    expect(samples.length).toBeGreaterThanOrEqual(120)
    expect(samples.filter(it => Math.abs((it.lagMs ?? Infinity) / 1_000 - lagSeconds) > commitSeconds + 10)).toEqual([])
  })
})
