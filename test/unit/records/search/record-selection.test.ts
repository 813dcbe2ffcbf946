import { expect, it, onTestFinished } from 'vitest'
import { type RecordSelection, resolveSelection } from '../../../../src-main/records/search/record-selection.ts'
import { scriptedCluster } from '../../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../../helpers/fakes/scripted-log.ts'

/** Resolves a selection on two partitions, with the offsets 0 to 9 and 4 to 9. */
async function resolveRanges(fields: Partial<RecordSelection>): Promise<string[]> {
  const cluster = await scriptedCluster(1)
  cluster.topics.set('orders', { leaderId: 1, leaderEpoch: 1, others: [1] })
  const logs = [0, 4].map(startOffset => Object.assign(new ScriptedLog(), { startOffset, endOffset: 10 }))
  ScriptedLog.serveAll(cluster, logs)
  const client = cluster.client({ connectTimeoutMs: 30_000, requestTimeoutMs: 30_000, apiTimeoutMs: 30_000 })
  onTestFinished(() => client.close())
  const all: RecordSelection = {
    topic: 'orders',
    isolation: 'read-committed',
    start: { kind: 'oldest' },
    untilMs: null,
    partitions: null,
  }
  const { ranges } = await resolveSelection({ ...all, ...fields }, { client, signal: new AbortController().signal })
  return ranges.map(it => `${it.partition}: ${it.fromOffset}..${it.toOffset}`)
}

it.each<[string, Partial<RecordSelection>, string[]]>([
  ['everything by default', {}, ['0: 0..10', '1: 4..10']],
  ['everything when it starts at the newest record', { start: { kind: 'newest' } }, ['0: 0..10', '1: 4..10']],
  ['only the named partitions', { partitions: [1] }, ['1: 4..10']],
  ['from an offset, but not before the start of a log', { start: { kind: 'offset', offset: 2 } }, ['0: 2..10', '1: 4..10']],
  ['nothing of a log that starts after the end offset', { untilOffset: 3 }, ['0: 0..3', '1: 4..4']],
  ['nothing beyond the end of a log', { untilOffset: 99 }, ['0: 0..10', '1: 4..10']],
  ['nothing of a partition that the end offsets omit', { untilOffset: new Map([[1, 6]]) }, ['0: 0..0', '1: 4..6']],
  [
    'the part of explicit ranges that exists',
    { ranges: [1, 7].map(partition => ({ partition, fromOffset: 2, toOffset: 99 })), untilOffset: 5 },
    ['1: 4..10'],
  ],
  ['nothing of a range that has been deleted', { ranges: [{ partition: 1, fromOffset: 0, toOffset: 2 }] }, ['1: 4..4']],
  ['nothing of a range beyond the end of a log', { ranges: [{ partition: 1, fromOffset: 20, toOffset: 30 }] }, ['1: 20..20']],
])('selects %s', async (_, fields, expected) => {
  expect(await resolveRanges(fields)).toEqual(expected)
})
