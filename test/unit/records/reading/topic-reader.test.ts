import { expect, it, onTestFinished, vi } from 'vitest'
import { TopicReader } from '../../../../src-main/records/reading/topic-reader.ts'
import { scriptedCluster } from '../../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../../helpers/fakes/scripted-log.ts'

it.each([
  [2, []],
  [3, ['deleted 1']],
  [6, ['deleted 3']],
])('a scan of offsets 2 to 4 reports what was deleted if the log now starts at %i', async (startOffset, expected) => {
  const cluster = await scriptedCluster(1)
  cluster.topics.set('orders', { leaderId: 1, leaderEpoch: 1 })
  const log = new ScriptedLog()
  for (const value of 'abcdefg') log.append([value])
  log.startOffset = startOffset
  log.serve(cluster)
  const client = cluster.client()
  onTestFinished(() => client.close())

  const reader = new TopicReader(client, { topic: 'orders', isolation: 'read-committed' })
  const ranges = [{ partition: 0, from: 2, to: 5, next: 2, done: 2 }]
  await reader.readRanges({ ranges, onChunk: () => true, signal: new AbortController().signal })
  expect(reader.coverage().gaps.map(({ reason, records }) => `${reason} ${records}`)).toEqual(expected)
})

it.each([
  [false, 3],
  [true, 2],
])('a lookup pairs positions with their records in order (stopsAtLogEnd: %s)', async (stopsAtLogEnd, fetchCount) => {
  const cluster = await scriptedCluster(1)
  cluster.topics.set('orders', { leaderId: 1, leaderEpoch: 1 })
  const log = new ScriptedLog()
  log.append(['a', 'b', 'c'])
  log.serve(cluster)
  const client = cluster.client()
  onTestFinished(() => client.close())

  const reader = new TopicReader(client, { topic: 'orders', isolation: 'read-uncommitted' })
  const readBatches = vi.spyOn(reader, 'readBatches')
  const positions = [9, 2, 0, 3, 2].map(offset => ({ partition: 0, offset }))
  const options = { bytesMax: 1_000, stopsAtLogEnd, signal: new AbortController().signal }
  const found: string[] = []
  for await (const [{ offset }, record] of reader.recordsAt(positions, options)) found.push(`${offset}: ${record?.offset}`)
  expect(found).toEqual(['0: 0', '2: 2', '2: 2', '3: undefined', '9: undefined'])
  expect(readBatches).toHaveBeenCalledTimes(fetchCount)
})
