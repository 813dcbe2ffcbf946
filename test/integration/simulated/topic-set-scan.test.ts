import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { createTopics, deleteTopics } from '../../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import { withSend } from '../../../src-main/base/with-send.ts'
import { topicSetCalls } from '../../../src-main/contract/calls/topic-set.ts'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import { listGaps } from '../../../src-main/contract/coverage.ts'
import type { RecordRow } from '../../../src-main/contract/views/records.ts'
import type { ScanItem } from '../../../src-main/contract/views/search.ts'
import { newDecoding } from '../../../src-main/formats/decoders/decoding.ts'
import { scanTopicSet } from '../../../src-main/records/search/scan-loop.ts'
import { countNewInTopicSet } from '../../../src-main/records/topic-set/count-new.ts'
import { text } from '../../helpers/clients/broker-requests.ts'
import { type Simulated, simulate } from '../../helpers/simulation/simulated-cluster.ts'
import { computeSetHistogram } from '../../../src-main/records/topic-set/set-histogram.ts'

const { signal } = new AbortController()
const all = { kind: 'all' } as const
const query = (words: string) => ({ kind: 'query', text: words }) as const
const formatPosition = (it: Pick<RecordRow, 'topic' | 'partition' | 'offset'>) => `${it.topic}-${it.partition}@${it.offset}`

interface Content {
  readonly count: number
  readonly leaders?: readonly number[]
  readonly stepMs?: number
  readonly padding?: string
}

/** Every seventh record is `rare`. Returns the records, as the model. */
async function fill({ client, env, sleep }: Simulated, contents: Readonly<Record<string, Content>>) {
  const topics = Object.entries(contents)
  await createTopics(
    client,
    topics.map(([name, { leaders = [1, 2] }]) => ({ name, assignments: leaders.map(id => [id]) })),
  )
  await sleep(1_000)
  const startMs = Math.floor(env.clock.nowMs()) - 100_000
  const records = topics.flatMap(([topic, { count, leaders = [1, 2], stepMs = 1, padding = '' }]) =>
    Array.from({ length: count }, (_, index) => ({
      topic,
      partition: index % leaders.length,
      offset: Math.floor(index / leaders.length),
      timestampMs: startMs + index * stepMs,
      json: JSON.stringify({ data: { kind: index % 7 === 0 ? 'rare' : 'usual' }, padding }),
    })),
  )
  const producer = new KafkaProducer({ 'batch.size': 2_000 }, client)
  await Promise.all(
    records.map(({ topic, partition, timestampMs, json }) =>
      producer.send({ topic, partition, timestamp: timestampMs, value: text(json) }),
    ),
  )
  return records
}

async function scan(client: KafkaClient, input: Partial<InputOf<'topicSet.scan'>>) {
  const items: ScanItem[] = []
  const request = topicSetCalls['topicSet.scan'].input.parse({ connection: 'any', topics: all, ...input })
  const createDecoding = (topic: string) => newDecoding({ topic, key: 'auto', value: 'auto' })
  await scanTopicSet({ client, request, signal, createDecoding, emit: item => items.push(item) })
  const done = items.find(it => it.kind === 'done') ?? expect.unreachable()
  return { items, done, rows: items.flatMap(it => (it.kind === 'hits' ? it.rows : [])) }
}

/** Awaits `before` for each request. */
const intercept = (client: KafkaClient, before: (api: string) => unknown) =>
  withSend(client, async (api, ...rest) => {
    await before(api.name)
    return await client.send(api, ...rest)
  })

it('pages through the merged records of its topics, whatever the range, direction and page size', () =>
  simulate({}, async sim => {
    const contents = {
      a: { count: 700 },
      b: { count: 40, stepMs: 30, leaders: [3] },
      c: { count: 90, stepMs: 0 },
      d: { count: 0 },
    }
    const records = await fill(sim, contents)
    const firstMs = Math.min(...records.map(it => it.timestampMs))
    const cases = fc.record({
      names: fc.shuffledSubarray(Object.keys(contents), { minLength: 1 }),
      word: fc.constantFrom('', 'rare'),
      start: fc.constantFrom({ kind: 'newest' }, { kind: 'oldest' }, { kind: 'time', timestampMs: firstMs + 200 }),
      untilMs: fc.constantFrom(null, firstMs + 600),
      hitsMax: fc.constantFrom(25, 1_000),
    })
    for (const { names, word, start, untilMs, hitsMax } of fc.sample(cases, { seed: 1, numRuns: 30 })) {
      const input = {
        topics: { kind: 'names', names },
        filter: word === '' ? null : query(word),
        start,
        untilMs,
        hitsMax,
      } as const
      let page = await scan(sim.client, input)
      const { rows } = page
      while (page.done.remaining.length > 0) {
        page = await scan(sim.client, { ...input, ranges: [...page.done.remaining] })
        rows.push(...page.rows)
      }
      const expected = records
        .filter(it => names.includes(it.topic) && it.json.includes(word))
        .filter(it => it.timestampMs >= (start.kind === 'time' ? start.timestampMs : 0) && it.timestampMs < (untilMs ?? Infinity))
        .sort((a, b) => a.timestampMs - b.timestampMs || a.topic.localeCompare(b.topic) || a.partition - b.partition)
      expect(rows.map(formatPosition)).toEqual((start.kind === 'newest' ? expected.reverse() : expected).map(formatPosition))
      expect(page.done.coverage.gaps).toEqual([])
    }
  }))

it.for([0, 40_000])('needs no more requests for many topics than for a few (%d bytes of padding)', paddingBytes =>
  simulate({}, async sim => {
    const content = { count: 2, padding: 'x'.repeat(paddingBytes) }
    await fill(sim, Object.fromEntries(Array.from({ length: 30 }, (_, index) => [`t${index}`, content])))
    const countRequests = async (pattern: string, topicCount: number) => {
      const requests: string[] = []
      const client = intercept(sim.client, api => requests.push(api))
      const { rows } = await scan(client, { topics: { kind: 'pattern', pattern }, filter: query('rare') })
      expect(rows).toHaveLength(topicCount)
      return requests.length
    }
    expect(await countRequests('t.*', 30)).toBe(await countRequests('t1, t2, t3', 3))
  }),
)

it('names the topics that are missing, leaderless or deleted meanwhile, and reads the others to their ends', () =>
  simulate({}, async sim => {
    await fill(sim, { doomed: { count: 70 }, healthy: { count: 1_400 }, offline: { count: 7, leaders: [3] } })
    sim.kill(3)
    await sim.sleep(30_000)
    let deletion: Promise<unknown> | undefined
    const client = intercept(
      sim.client,
      api => api === 'Fetch' && (deletion ??= deleteTopics(sim.client, ['doomed']).then(() => sim.sleep(1_000))),
    )
    const topics = { kind: 'names', names: ['doomed', 'healthy', 'missing', 'offline'] } as const
    const { rows, done } = await scan(client, { topics, filter: query('rare') })
    expect(rows.map(it => it.topic)).toEqual(Array.from({ length: 200 }, () => 'healthy'))
    expect(done.reason).toBe('cluster-failed')
    expect(listGaps(done.coverage).map(it => it.split(',')[0])).toEqual(['in doomed', 'in missing', 'in offline'])
    expect(listGaps(done.coverage).slice(0, 2)).toEqual(Array(2).fill(expect.stringContaining('it has been deleted')))
    expect(done.remaining.map(it => it.topic)).toEqual(['doomed', 'doomed'])
  }))

it('reads an internal topic only if it is named', () =>
  simulate({}, async sim => {
    await fill(sim, { _schemas: { count: 1 }, orders: { count: 1 } })
    const listTopics = async (input: Parameters<typeof scan>[1]) =>
      (await scan(sim.client, { start: { kind: 'oldest' }, ...input })).rows.map(it => it.topic)
    expect(await listTopics({})).toEqual(['orders'])
    expect(await listTopics({ topics: { kind: 'pattern', pattern: '.*' } })).toEqual(['orders'])
    expect(await listTopics({ topics: { kind: 'names', names: ['_schemas'] } })).toEqual(['_schemas'])
  }))

it("shows a small topic's match before a large topic has been read back to its time", () =>
  simulate({}, async sim => {
    await fill(sim, { large: { count: 3_000 }, small: { count: 1, padding: 'needle' } })
    const client = intercept(sim.client, () => sim.sleep(300))
    const { items, rows } = await scan(client, { start: { kind: 'newest' }, filter: query('needle') })
    expect(rows.map(it => it.matchedFields)).toEqual([[{ field: 'padding', text: 'needle' }]])
    const early = items.filter(it => it.kind === 'progress').find(it => it.earlyRows?.length === 1)
    expect(early?.earlyRows).toEqual(rows)
    expect(early?.offsetsDone).toBeLessThan(2_000)
  }))

it('counts and searches only what has arrived since, including new topics', () =>
  simulate({}, async sim => {
    const { client } = sim
    await fill(sim, { old: { count: 10 } })
    const after = (await scan(client, {})).items.find(it => it.kind === 'progress')?.logEnds ?? expect.unreachable()
    await fill(sim, { new: { count: 1 } })
    await new KafkaProducer({}, client).send({ topic: 'old', partition: 1, value: text('late') })
    const request = topicSetCalls['topicSet.countNew'].input.parse({ connection: 'any', topics: all, after })
    expect(await countNewInTopicSet(request, { client, signal })).toEqual({ inRange: 2, afterRange: 0, isLogReplaced: false })
    expect((await scan(client, { after })).rows.map(formatPosition)).toEqual(['new-0@0', 'old-1@5'])
  }))

it('rejects an invalid pattern or query even without topics', () =>
  simulate({ brokers: 1 }, async ({ client }) => {
    await expect(scan(client, { topics: { kind: 'pattern', pattern: '*orders' } })).rejects.toThrow(
      'not a valid regular expression',
    )
    await expect(scan(client, { filter: { kind: 'regex', pattern: '(' } })).rejects.toThrow('pattern')
  }))

it('draws one histogram, and names the topics that it lacks', () =>
  simulate({}, async sim => {
    const records = await fill(sim, { a: { count: 100, stepMs: 100 }, b: { count: 30, stepMs: 700 } })
    const topics = { kind: 'names', names: ['a', 'b', 'missing'] }
    const request = topicSetCalls['topicSet.histogram'].input.parse({ connection: 'any', topics, buckets: 7 })
    const { fromMs, bucketMs, counts, total, missing } = await computeSetHistogram(
      request,
      { client: sim.client, signal },
      (_, count) => count(),
    )
    const buckets = records.map(it => Math.floor((it.timestampMs - fromMs) / bucketMs))
    expect(counts).toEqual(Array.from({ length: 7 }, (_, index) => buckets.filter(it => it === index).length))
    expect({ total, missing }).toEqual({ total: 130, missing: ['missing'] })
  }))
