import { expect, it } from 'vitest'
import { createTopics } from '../../../broker-core/client/admin/topics.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import type { ResponseOf } from '../../../broker-core/kafka/protocol/api.ts'
import type { listOffsets } from '../../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import type { describeLogDirs } from '../../../broker-core/kafka/protocol/messages/35-describe-log-dirs.ts'
import { withSend } from '../../../src-main/base/with-send.ts'
import { topicSetCalls } from '../../../src-main/contract/calls/topic-set.ts'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import { listGaps } from '../../../src-main/contract/coverage.ts'
import type { ScanProgress } from '../../../src-main/contract/views/browse.ts'
import type { ScanItem } from '../../../src-main/contract/views/search.ts'
import { newDecoding } from '../../../src-main/formats/decoders/decoding.ts'
import { browseRecords } from '../../../src-main/records/browse/browse-records.ts'
import { scanTopicSet } from '../../../src-main/records/search/scan-loop.ts'
import { computeTopicSetStats } from '../../../src-main/records/stats/compute-stats.ts'
import { printRecords } from '../../../src-main/transfer/browse/print-records.ts'
import { text } from '../../helpers/clients/broker-requests.ts'
import { type Simulated, simulate } from '../../helpers/simulation/simulated-cluster.ts'

const { signal } = new AbortController()
const minuteMs = 60_000
const plan = { bytesMax: 400_000 }
const createDecoding = (topic: string) => newDecoding({ topic, key: 'auto', value: 'auto' })
const query = (words: string) => ({ kind: 'query', text: words }) as const

/** Fills ten hours: `clicks` has 2.4 MB and one record a minute, and `orders` has every tenth of its ids. Returns the time of an id. */
async function fill({ client, env, sleep }: Simulated, getPadding: (index: number) => number = () => 4_000) {
  await createTopics(
    client,
    ['clicks', 'orders'].map(name => ({ name, assignments: [[1], [2]] })),
  )
  await sleep(1_000)
  const startMs = Math.floor(env.clock.nowMs()) - 600 * minuteMs
  const producer = new KafkaProducer({ 'batch.size': 2_000 }, client)
  const send = (topic: string, index: number, padding: number, delayMs: number) =>
    producer.send({
      topic,
      partition: index % 2,
      timestamp: startMs + index * minuteMs + delayMs,
      value: text(JSON.stringify({ id: `O-${index}-A`, padding: 'x'.repeat(padding) })),
    })
  const indexes = Array.from({ length: 600 }, (_, index) => index)
  await Promise.all([
    ...indexes.map(index => send('clicks', index, getPadding(index), 0)),
    ...indexes.filter(index => index % 10 === 0).map(index => send('orders', index, 0, 3 * minuteMs)),
  ])
  return (index: number) => startMs + index * minuteMs
}

async function scan(client: KafkaClient, input: Partial<InputOf<'topicSet.scan'>>) {
  const items: ScanItem[] = []
  const request = topicSetCalls['topicSet.scan'].input.parse({ connection: 'any', topics: { kind: 'all' }, plan, ...input })
  await scanTopicSet({ client, request, signal, createDecoding, emit: item => items.push(item) })
  const done = items.find(it => it.kind === 'done') ?? expect.unreachable()
  const rows = items.flatMap(it => (it.kind === 'hits' ? it.rows : []))
  return { done, rows, topics: rows.map(it => it.topic), gaps: listGaps(done.coverage) }
}

const withoutSizes = (client: KafkaClient) =>
  withSend(client, (api, ...rest) =>
    api.name === 'DescribeLogDirs'
      ? Promise.reject(new KafkaClientError('CLUSTER_AUTHORIZATION_FAILED'))
      : client.send(api, ...rest),
  )

it('reads the small topic first, and the large one around its match, in a scan, in statistics and in browse', () =>
  simulate({}, async sim => {
    await fill(sim)
    const { client } = sim
    const filter = query('O-100-A')
    const { topics, done, gaps } = await scan(client, { filter })
    expect(topics).toEqual(['orders', 'clicks'])
    expect(done.bytes).toBeLessThan(100_000)
    expect(gaps).toEqual(['the topic clicks was searched only in part, which leaves out up to 590 records (about 2.4 MB)'])

    const request = topicSetCalls['topicSet.stats'].input.parse({
      connection: 'any',
      topics: { kind: 'all' },
      field: 'value.id',
      filter,
      plan,
    })
    const stats = await computeTopicSetStats({ client, signal, createDecoding, request })
    expect([stats.recordsRead, listGaps(stats.coverage)]).toEqual([done.scanned, gaps])
    for (const newest of [null, 5]) {
      const printed: string[] = []
      const selection = { ...request, newest }
      const outcome = await browseRecords({ client, signal, createDecoding, selection }, records =>
        Boolean(printed.push(...records.map(it => it.topic))),
      )
      expect([printed.toSorted(), listGaps(outcome.coverage)]).toEqual([['clicks', 'orders'], gaps])
    }
  }))

it('reads the newest part if nothing else matches, and finds every other match in the rest', () =>
  simulate({}, async sim => {
    await fill(sim)
    const filter = query('O-7-A OR O-599-A')
    const first = await scan(sim.client, { filter })
    expect(first.rows.map(it => it.offset)).toEqual([299])
    expect(first.done.bytes).toBeLessThan(plan.bytesMax)
    const rest = await scan(sim.client, { filter, ranges: [...first.done.remaining], plan: { extent: 'range' } })
    expect([rest.rows.map(it => it.offset), rest.gaps, rest.done.remaining]).toEqual([[3], [], []])
    expect(first.done.scanned + rest.done.scanned).toBe(660)
  }))

it('lists its origin first, even beyond the limit of matches, and reads around it', () =>
  simulate({}, async sim => {
    await fill(sim)
    const origin = { topic: 'clicks', partition: 1, offset: 50 }
    const { rows } = await scan(sim.client, { filter: query('O-101-A OR O-103-A'), origin })
    expect(new Set(rows.map(it => it.offset))).toEqual(new Set([50, 51]))
    expect((await scan(sim.client, { filter: query('O-'), origin, hitsMax: 1 })).rows[0]).toMatchObject(origin)
  }))

it('stops a few minutes past a time range, and finds a late record on request', () =>
  simulate({}, async sim => {
    const getTime = await fill(sim)
    await new KafkaProducer({}, sim.client).send({
      topic: 'clicks',
      partition: 0,
      timestamp: getTime(101),
      value: text('O-late'),
    })
    const input = { filter: query('O-'), start: { kind: 'time', timestampMs: getTime(100) }, untilMs: getTime(106) } as const
    const { rows, done, gaps } = await scan(sim.client, input)
    expect(rows).toHaveLength(7)
    expect(done.bytes).toBeLessThan(100_000)
    expect(gaps).toEqual([expect.stringMatching(/^the search stopped 5 min past the end of the range.* 539 later records/)])
    const late = await scan(sim.client, { ...input, ranges: [...done.remaining], plan: { extent: 'log' } })
    expect([late.rows.map(it => it.value?.text), late.gaps]).toEqual([['O-late'], []])
  }))

it('measures the records itself if the brokers report no sizes, and then names no size', () =>
  simulate({}, async sim => {
    await fill(sim)
    const { topics, done, gaps } = await scan(withoutSizes(sim.client), { filter: query('O-599-A') })
    expect(topics).toEqual(['clicks'])
    expect(done.bytes).toBeLessThan(plan.bytesMax)
    expect(gaps).toEqual([expect.stringMatching(/^the topic clicks was searched only in part, .* records$/)])
  }))

/** Only the last 1% of each partition of `clicks` is on the brokers. Redpanda reports the whole size as a further directory. */
const withTieredClicks = (client: KafkaClient, service: 'Kafka' | 'Redpanda') =>
  withSend(client, async (api, body, ...rest) => {
    const response = await client.send(api, body, ...rest)
    if (api.name === 'ListOffsets' && JSON.stringify(body).includes('"timestamp":-4')) {
      if (service === 'Redpanda') throw new KafkaClientError('UNSUPPORTED_VERSION')
      const topics = (response as ResponseOf<typeof listOffsets>).topics.map(topic =>
        topic.name === 'clicks' ? { ...topic, partitions: topic.partitions.map(it => ({ ...it, offset: 297 })) } : topic,
      )
      return { ...response, topics }
    }
    if (api.name !== 'DescribeLogDirs') return response
    const results = (response as ResponseOf<typeof describeLogDirs>).results.flatMap(directory => {
      const topics = directory.topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(it => (name === 'clicks' ? { ...it, partitionSize: it.partitionSize / 100 } : it)),
      }))
      return [{ ...directory, topics }, ...(service === 'Redpanda' ? [{ ...directory, logDir: 'remote://bucket' }] : [])]
    })
    return { ...response, results }
  })

it('does not take a tiered topic for a small one', () =>
  simulate({}, async sim => {
    await fill(sim)
    for (const service of ['Kafka', 'Redpanda'] as const) {
      const { topics, gaps } = await scan(withTieredClicks(sim.client, service), { filter: query('O-599-A') })
      expect([topics, gaps]).toEqual([['clicks'], [expect.stringMatching(/only in part, .* \(about 2\.\d MB\)$/)]])
    }
  }))

it('reads the newest part of a topic of unknown size that has few, large records', () =>
  simulate({}, async sim => {
    await fill(sim, () => 50_000)
    const { topics, done } = await scan(withoutSizes(sim.client), { filter: query('O-599-A'), plan: { bytesMax: 5_000_000 } })
    expect(topics).toEqual(['clicks'])
    expect(done.plan?.partial?.topics).toEqual(['clicks'])
    expect(done.scanned).toBeLessThan(160)
    expect((await scan(withoutSizes(sim.client), { filter: query('O-1-A'), plan: { bytesMax: 5_000_000 } })).rows).toEqual([])
  }))

it('stops at the budget if the sizes mislead, and counts what that leaves out', () =>
  simulate({}, async sim => {
    await fill(sim, index => (index < 500 ? 0 : 60_000))
    const { done, gaps } = await scan(sim.client, { filter: query('absent'), plan: { bytesMax: 1_000_000 } })
    expect(done.bytes).toBeLessThan(2_200_000)
    expect(done.plan?.partial?.records).toBe(660 - done.scanned)
    expect(gaps).toHaveLength(1)
  }))

it('leaves nothing out of topics that fit', () =>
  simulate({}, async sim => {
    await fill(sim)
    const { topics, done, gaps } = await scan(sim.client, { filter: query('O-100-A'), plan: {} })
    expect([topics, gaps, done.remaining]).toEqual([['clicks', 'orders'], [], []])
  }))

it.each([null, 5])('reports the size of browse before its first record, and then its matches (newest: %s)', newest =>
  simulate({}, async sim => {
    await fill(sim)
    const reports: ScanProgress[] = []
    const range = { topics: { kind: 'all' }, start: { kind: 'oldest' }, untilMs: null } as const
    const request = { client: sim.client, signal, createDecoding, selection: { ...range, filter: query('O-100-A'), newest } }
    const settings = { style: 'text', order: undefined, hasFilter: true, hintedFields: undefined, printedMax: undefined } as const
    await printRecords({ ...request, measuresSize: true, onProgress: it => reports.push(it) }, settings, async () => undefined)
    expect(reports[0]).toMatchObject({ scanned: 0, matches: 0, offsetCount: 660 })
    expect(reports[0]?.bytes).toBeGreaterThan(2_400_000)
    expect(reports.at(-1)).toMatchObject({ scanned: 660, matches: 2 })
  }),
)
