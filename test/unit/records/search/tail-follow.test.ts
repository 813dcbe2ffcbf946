import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { RequestOf } from '../../../../broker-core/kafka/protocol/api.ts'
import type { fetch } from '../../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { TopicReader } from '../../../../src-main/records/reading/topic-reader.ts'
import { createSearch } from '../../../../src-main/records/search/record-selection.ts'
import { newTailState } from '../../../../src-main/records/search/tail-state.ts'
import { followTopic } from '../../../../src-main/records/search/tail.ts'
import { scriptedCluster, type ScriptedCluster } from '../../client/scripted-cluster.ts'
import { ScriptedLog } from '../../client/scripted-log.ts'
import { soon } from '../../client/soon.ts'

let cluster: ScriptedCluster
let client: KafkaClient
beforeEach(async () => {
  cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, others: [1] })
  client = cluster.client()
})
afterEach(() => client.close())

/** Follows both partitions from these offsets. `seen` has the `partition/offset` of each received record. */
function following(anchor: readonly number[]) {
  const state = newTailState([0, 1], anchor, 1_000)
  const stop = new AbortController()
  const topic = { topic: 't', isolation: 'read-committed' } as const
  const reader = new TopicReader(client, topic)
  const search = createSearch({ ...topic, partitions: null, start: { kind: 'oldest' }, untilMs: null }, { client }, [])
  const done = followTopic({ reader, search, state, unstarted: new Set(), newPartitions: true, signal: stop.signal })
  const seen: string[] = []
  onTestFinished(async () => {
    stop.abort()
    await done
  })
  const look = () => {
    seen.push(
      ...state
        .take()
        .shown.map(({ partition, record }) => `${partition}/${record.offset}${record.damage === undefined ? '' : ' damaged'}`),
    )
    return seen.toSorted()
  }
  return { state, look }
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
    const { look } = following([1, 0])
    await soon(look).toEqual(['0/2', '0/3'])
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
