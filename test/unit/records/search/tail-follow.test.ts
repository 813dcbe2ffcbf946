import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { RequestOf } from '../../../../broker-core/kafka/protocol/api.ts'
import type { fetch } from '../../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { TopicReader } from '../../../../src-main/records/reading/topic-reader.ts'
import { createSearch } from '../../../../src-main/records/search/record-selection.ts'
import { TailQueue } from '../../../../src-main/records/search/tail-queue.ts'
import { newTailState } from '../../../../src-main/records/search/tail-state.ts'
import { followTopic } from '../../../../src-main/records/search/follow-topic.ts'
import { scriptedCluster, type ScriptedCluster } from '../../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../client/scripted-log.ts'
import { soon } from '../../client/soon.ts'
import { env } from '../../../helpers/system/loopback.ts'
import { listGaps } from '../../../../src-main/contract/coverage.ts'
import type { Isolation } from '../../../../src-main/records/reading/partition-source.ts'

let cluster: ScriptedCluster
let client: KafkaClient
let skippedMs: number
beforeEach(async () => {
  cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, others: [1] })
  skippedMs = 0
  client = cluster.client({}, { clock: { ...env.clock, monotonicMs: () => env.clock.monotonicMs() + skippedMs } })
})
afterEach(() => client.close())

/** Follows both partitions from these offsets. `seen` has the `partition/offset` of each received record. */
function following(anchor: readonly number[], isolation: Isolation = 'read-committed', unstarted: readonly number[] = []) {
  const state = newTailState([0, 1], anchor, new TailQueue({ burstRowsMax: 1_000, thinnedRowsMax: 20 }, env.clock))
  const stop = new AbortController()
  const topic = { topic: 't', isolation }
  const reader = new TopicReader(client, topic)
  const search = createSearch({ ...topic, partitions: null, start: { kind: 'oldest' }, untilMs: null }, { client }, [])
  const done = followTopic({
    reader,
    search,
    state,
    unstartedPartitions: new Set(unstarted),
    followsNewPartitions: true,
    signal: stop.signal,
  })
  const seen: string[] = []
  onTestFinished(async () => {
    stop.abort()
    await done
  })
  const look = () => {
    const { shown, settled } = state.take()
    for (const { partition, record } of shown)
      seen.push([`${partition}/${record.offset}`, record.damage && 'damaged', record.transaction].filter(Boolean).join(' '))
    for (const { partition, offset, transaction } of settled)
      seen.push(`${partition}/${offset} then ${transaction ?? 'committed'}`)
    return seen.toSorted()
  }
  return { state, look, gaps: () => listGaps(reader.coverage()) }
}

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
    const { look, gaps } = following([0, 0])
    await soon(look).toEqual(['0/0'])
    expect(gaps()).toEqual(['partition 1 could not be read: it has no leader now'])
    cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, others: [1] })
    await client.refresh(['t'])
    await soon(look).toEqual(['0/0', '1/0'])
    expect(gaps()).toEqual([])
  })

  it('does not show old records as new if the end of their partition was unknown', async () => {
    const old = logOf('a', 'b')
    ScriptedLog.serveAll(cluster, [old, logOf()])
    const { look } = following([0, 0], 'read-committed', [0])
    await soon(() => offsetsAskedFor(0)).toContain(2)
    old.append(['new'])
    await soon(look).toEqual(['0/2'])
  })

  it('reports how the transactions of open records end', async () => {
    const log = logOf()
    for (const producerId of [7, 8]) log.append(['a'], { transactional: true, producerId, producerEpoch: 0, baseSequence: 0 })
    ScriptedLog.serveAll(cluster, [log, logOf()])
    const { look } = following([0, 0], 'read-uncommitted')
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
    await soon(following([0, 0], 'read-uncommitted').look).toEqual(['0/0 aborted', '0/1'])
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
    const { look, state } = following([0, 0])
    await soon(look).toEqual(['0/0 damaged', '0/1', '1/0'])
    damaged.append(['c'])
    await soon(look).toEqual(['0/0 damaged', '0/1', '0/2', '1/0'])
    expect(state.takeFailure()).toBeUndefined()
  })

  it('follows new partitions of the topic from their beginning', async () => {
    const logs = [logOf('a'), logOf('a')]
    ScriptedLog.serveAll(cluster, logs)
    const { look } = following([0, 0])
    await soon(look).toEqual(['0/0', '1/0'])
    logs.push(logOf('first', 'second'))
    cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, others: [1, 1] })
    // The tail checks for new partitions every three seconds.
    skippedMs = 3_000
    await soon(look).toEqual(['0/0', '1/0', '2/0', '2/1'])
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
