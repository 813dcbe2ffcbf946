import { beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { RequestOf } from '../../../../broker-core/kafka/protocol/api.ts'
import type { fetch } from '../../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { topicSetCalls } from '../../../../src-main/contract/calls/topic-set.ts'
import type { SetTailItem } from '../../../../src-main/contract/views/search.ts'
import { newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import { tailTopicSet } from '../../../../src-main/records/topic-set/tail-topic-set.ts'
import { scriptedCluster, type ScriptedCluster } from '../../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../../helpers/fakes/scripted-log.ts'
import { soon } from '../../client/soon.ts'
import { env } from '../../../helpers/system/loopback.ts'
import { listGaps } from '../../../../src-main/contract/coverage.ts'

/** Shortens the pauses between polls. The client's timeouts are longer, and stay. */
const timers: typeof env.timers = { ...env.timers, after: (ms, run) => env.timers.after(ms <= 500 ? ms / 5 : ms, run) }

let cluster: ScriptedCluster
let client: KafkaClient
let skippedMs: number
beforeEach(async () => {
  cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, others: [1] })
  skippedMs = 0
  const clock = { ...env.clock, monotonicMs: () => env.clock.monotonicMs() + skippedMs }
  client = cluster.client({ connectTimeoutMs: 5_000 }, { clock, timers })
  // Unlike `afterEach`, this runs after the tails have stopped.
  onTestFinished(() => client.close())
})

/** Follows the topic from these offsets. `look` returns the `partition/offset` of each received record. */
function following(offsets: readonly (number | null)[], input: object = {}) {
  const stop = new AbortController()
  const request = topicSetCalls['topicSet.tail'].input.parse({
    connection: 'any',
    topics: { kind: 'names', names: ['t'] },
    from: [{ topic: 't', topicId: null, offsets }],
    isInSet: false,
    burstRowsMax: 1_000,
    ...input,
  })
  const createDecoding = (topic: string) => newDecoding({ topic, key: 'auto', value: 'auto' })
  const items: SetTailItem[] = []
  async function collect(): Promise<void> {
    for await (const item of tailTopicSet({ client, request, signal: stop.signal, createDecoding })) items.push(item)
  }
  const done = collect()
  onTestFinished(async () => {
    stop.abort()
    await Promise.allSettled([done])
  })
  const rowItems = () => items.filter(item => item.kind === 'rows')
  const look = () =>
    rowItems()
      .flatMap(({ rows, settled }) => [
        ...rows.map(row =>
          [`${row.partition}/${row.offset}`, row.damage && 'damaged', row.transaction].filter(Boolean).join(' '),
        ),
        ...settled.map(({ partition, offset, transaction }) => `${partition}/${offset} then ${transaction ?? 'committed'}`),
      ])
      .sort()
  return { items, done, look, gaps: () => listGaps(rowItems().at(-1)?.coverage ?? { gaps: [] }) }
}

const uncommitted = { isolation: 'read-uncommitted' }

const offsetsAskedFor = (partition: number) =>
  cluster.heard
    .filter(it => it.api === 'Fetch')
    .flatMap(it => (it.body as RequestOf<typeof fetch>).topics.flatMap(topic => topic.partitions))
    .filter(it => it.partition === partition)
    .map(it => it.fetchOffset)

const logOf = (...values: readonly string[]): ScriptedLog => {
  const log = new ScriptedLog()
  for (const value of values) log.append([value])
  return log
}

describe('a live tail', () => {
  it('continues at the new start if retention deleted unread records', async () => {
    const cut = logOf('a', 'b', 'c', 'd')
    cut.startOffset = 2
    ScriptedLog.serveAll(cluster, [cut, logOf()])
    const { look, gaps } = following([1, 0])
    await soon(look).toEqual(['0/2', '0/3'])
    expect(gaps()).toEqual(['up to 1 record in partition 0 could not be read, because it was deleted'])
  })

  it('names a partition without a leader, until it responds', async () => {
    ScriptedLog.serveAll(cluster, [logOf('a'), logOf('a')])
    cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, others: [-1] })
    const { look, gaps } = following([0, 0], { isInSet: true })
    await soon(look).toEqual(['0/0'])
    await soon(gaps).toEqual(['in t, partition 1 could not be read: it has no leader now'])
    cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, others: [1] })
    skippedMs = 3_000
    await soon(look).toEqual(['0/0', '1/0'])
    expect(gaps()).toEqual([])
  })

  it('does not show old records as new if the end of their partition was unknown', async () => {
    const old = logOf('a', 'b')
    ScriptedLog.serveAll(cluster, [old, logOf()])
    const { look } = following([null, 0], { isInSet: true })
    await soon(() => offsetsAskedFor(0)).toContain(2)
    old.append(['new'])
    await soon(look).toEqual(['0/2'])
  })

  it('reports how the transactions of open records end', async () => {
    const log = logOf()
    for (const producerId of [7, 8]) log.append(['a'], { transactional: true, producerId, producerEpoch: 0, baseSequence: 0 })
    ScriptedLog.serveAll(cluster, [log, logOf()])
    const { look } = following([0, 0], uncommitted)
    await soon(look).toEqual(['0/0 open', '0/1 open'])
    log.end(7, false)
    log.end(8, true)
    await soon(look).toEqual(['0/0 open', '0/0 then aborted', '0/1 open', '0/1 then committed'])
  })

  it('marks an aborted record whose marker is not in the same response', async () => {
    const log = logOf()
    log.append(['a'], { transactional: true, producerId: 7, producerEpoch: 0, baseSequence: 0 })
    log.append(['x'.repeat(1_100_000)])
    log.end(7, false)
    ScriptedLog.serveAll(cluster, [log, logOf()])
    await soon(following([0, 0], uncommitted).look).toEqual(['0/0 aborted', '0/1'])
  })

  it('continues at the end of a truncated log, without reading it again', async () => {
    const cut = logOf('a', 'b')
    ScriptedLog.serveAll(cluster, [cut, logOf()])
    const { look } = following([7, 0])
    await soon(() => offsetsAskedFor(0)).toContain(2)
    cut.append(['new'])
    await soon(look).toEqual(['0/2'])
  })

  it('shows damaged records as damaged, and continues after them', async () => {
    const damaged = logOf('a', 'b')
    damaged.batches[0]?.set([9], 60)
    ScriptedLog.serveAll(cluster, [damaged, logOf('a')])
    const { look, items } = following([0, 0])
    await soon(look).toEqual(['0/0 damaged', '0/1', '1/0'])
    damaged.append(['c'])
    await soon(look).toEqual(['0/0 damaged', '0/1', '0/2', '1/0'])
    expect(items.filter(item => item.kind === 'failure')).toEqual([])
  })

  it('follows new partitions of the topic from their beginning', async () => {
    const logs = [logOf('a'), logOf('a')]
    ScriptedLog.serveAll(cluster, logs)
    const { look } = following([0, 0])
    await soon(look).toEqual(['0/0', '1/0'])
    logs.push(logOf('first', 'second'))
    cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, others: [1, 1] })
    skippedMs = 3_000
    await soon(look).toEqual(['0/0', '1/0', '2/0', '2/1'])
  })

  it('fetches only the selected partitions, and names no topic outside a set', async () => {
    ScriptedLog.serveAll(cluster, [logOf('a'), logOf('a')])
    const { look, items } = following([0, 0], { partitions: [1], filter: { kind: 'text', text: 'a' } })
    await soon(look).toEqual(['1/0'])
    expect(offsetsAskedFor(0)).toEqual([])
    expect(items[0]).toMatchObject({ from: [{ offsets: [null, 0] }] })
    const item = items.filter(it => it.kind === 'rows').find(it => it.seen > 0)
    expect(item).toMatchObject({ next: [{ offsets: [null, 1] }], coverage: { gaps: [] } })
    expect(JSON.stringify(item?.rows)).not.toMatch(/"topic"|matchedFields/)
  })

  it('fails for a single topic that is missing, or that lacks a selected partition', async () => {
    await expect(following([], { partitions: [2] }).done).rejects.toThrow('there is no partition 2')
    const topics = { kind: 'names', names: ['missing'] }
    await expect(following([], { topics }).done).rejects.toMatchObject({ code: 'UNKNOWN_TOPIC_OR_PARTITION' })
  })

  it('reports a failure and a gap once its single topic is deleted', async () => {
    ScriptedLog.serveAll(cluster, [logOf('a'), logOf()])
    const { look, items, gaps } = following([0, 0])
    await soon(look).toEqual(['0/0'])
    cluster.topics.delete('t')
    skippedMs = 3_000
    await soon(() => items.map(item => item.kind)).toContain('failure')
    skippedMs = 4_000
    await soon(gaps).toEqual([expect.stringMatching(/^(?!in t).*has been deleted/)])
  })

  it('follows a recreated topic from its beginning', async () => {
    const [old, recreated] = ['AAAAAAAAAAAAAAAAAAAAAg', 'AAAAAAAAAAAAAAAAAAAAAw']
    cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, topicId: old, others: [1] })
    ScriptedLog.serveAll(cluster, [logOf('a', 'b'), logOf()])
    const { look } = following([1, 0])
    await soon(look).toEqual(['0/1'])
    ScriptedLog.serveAll(cluster, [logOf('x', 'y', 'z'), logOf('x')])
    cluster.topics.set('t', { leaderId: 1, leaderEpoch: 0, topicId: recreated, others: [1] })
    await client.refresh(['t'])
    await soon(() => [...new Set(look())]).toEqual(['0/0', '0/1', '0/2', '1/0'])
  })
})
