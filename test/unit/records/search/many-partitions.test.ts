import { afterEach, beforeEach, expect, it } from 'vitest'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { fetch } from '../../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { contract } from '../../../../src-main/contract/contract.ts'
import { kafkaSource } from '../../../../src-main/records/reading/kafka-source.ts'
import { computeHistogram, createHistogramCache } from '../../../../src-main/records/search/histogram.ts'
import { scriptedCluster, type ScriptedCluster } from '../../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../../helpers/fakes/scripted-log.ts'

const { signal } = new AbortController()
let cluster: ScriptedCluster
let client: KafkaClient
let logs: ScriptedLog[]

beforeEach(async () => {
  cluster = await scriptedCluster(1)
  logs = Array.from({ length: 20 }, () => new ScriptedLog())
  for (const [partition, log] of logs.entries()) if (partition > 0) log.append([`a${partition}`, 'b', 'c'])
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, others: logs.slice(1).map(() => 1) })
  ScriptedLog.serveAll(cluster, logs)
  client = cluster.client()
  await client.refresh(['t'])
})
afterEach(() => client.close())

const logOf = (partition: number) => logs[partition] as ScriptedLog

it('concurrent reads of partitions share a request, and return the same as separate reads', async () => {
  logOf(1).append(['aborted'], { transactional: true, producerId: 5, producerEpoch: 0 })
  logOf(1).end(5, false)
  logOf(2).append(['open'], { transactional: true, producerId: 6, producerEpoch: 0 })
  logOf(3).startOffset = 2
  logOf(4).refuse(0, 2)
  const source = kafkaSource(client, 't', 'read-uncommitted')
  const read = (partition: number) => source.read(partition, partition === 2 ? 3 : 0, { bytesMax: 1_000, signal })
  const alone = []
  for (const partition of logs.keys()) alone.push(await read(partition))
  const requestsAlone = cluster.count(fetch)
  expect(await Promise.all([...logs.keys()].map(read))).toEqual(alone)
  // All but the two partitions with an error were answered by one request.
  expect(cluster.count(fetch) - requestsAlone).toBe(requestsAlone - 18 + 1)
})

it('a read may end within a batch, and the next one resumes there', async () => {
  const source = kafkaSource(client, 't', 'read-committed')
  const first = await source.read(1, 0, { bytesMax: 1_000, recordsMax: 2, signal })
  const second = await source.read(1, first.nextOffset, { bytesMax: 1_000, recordsMax: 2, signal })
  expect([first, second].map(({ records }) => records.map(({ offset }) => offset))).toEqual([[0, 1], [2]])
})

it('the histogram notices transactions that the leaders have forgotten', async () => {
  const request = contract['records.histogram'].input.parse({ connection: 'c', topic: 't', partitions: [7], buckets: 10 })
  const marked: string[] = []
  await computeHistogram(client, request, signal, ({ name }) => marked.push(name))
  expect(marked).toEqual([])
  logOf(7).append(['paid'], { transactional: true, producerId: 5, producerEpoch: 0 })
  logOf(7).end(5, true)
  await computeHistogram(client, request, signal, ({ name }) => marked.push(name))
  expect(marked).toEqual(['t'])
})

it('the histogram is recomputed only when the log has changed, or after five minutes', async () => {
  const request = contract['records.histogram'].input.parse({ connection: 'c', topic: 't', partitions: [7], buckets: 10 })
  let nowMs = 0
  const cache = createHistogramCache(() => nowMs)
  const reads = async () => {
    const before = cluster.count(fetch)
    await computeHistogram(client, request, signal, () => undefined, cache)
    return cluster.count(fetch) > before
  }
  expect([await reads(), await reads()]).toEqual([true, false])
  logOf(7).append(['d'])
  expect([await reads(), await reads()]).toEqual([true, false])
  logOf(7).startOffset = 1
  expect([await reads(), await reads()]).toEqual([true, false])
  nowMs += 300_000
  expect(await reads()).toBe(true)
})
