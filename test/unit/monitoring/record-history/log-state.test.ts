import { expect, it, onTestFinished } from 'vitest'
import { fetch } from '../../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { readLogState } from '../../../../src-main/monitoring/record-history/read-log-state.ts'
import { scriptedCluster } from '../../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../../helpers/fakes/scripted-log.ts'

it.each([
  ['no transaction', false],
  ['an open transaction', true],
])('finds a record behind %s while the high watermark of a new leader lags', async (_, transactional) => {
  const cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1 })
  const log = new ScriptedLog()
  log.append(['x'], { transactional, producerId: 7 })
  log.serve(cluster)
  cluster.answer(fetch, body => {
    const response = log.fetchAnswer()(body)
    if (log.endOffset === 1) log.append(['x'])
    return response
  })
  const client = cluster.client()
  onTestFinished(() => client.close())
  const state = await readLogState(client, { topic: 't', partition: 0, offset: 1 }, async () => true, {})
  expect(state.content).toBe('record')
})

it('does not call a transaction committed if its outcome is unknown', async () => {
  const cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1 })
  const lagging = new ScriptedLog()
  const current = new ScriptedLog()
  // The record is so large that the marker does not fit in its response.
  for (const log of [lagging, current]) log.append(['x'.repeat(20_000)], { transactional: true, producerId: 7 })
  current.end(7, false)
  current.serve(cluster)
  // Every read_committed request reaches a new leader, whose last stable offset lags.
  cluster.answer(fetch, body => (body.isolationLevel === 1 ? lagging : current).fetchAnswer()(body))
  const client = cluster.client()
  onTestFinished(() => client.close())
  const state = await readLogState(client, { topic: 't', partition: 0, offset: 0 }, async () => true, {})
  expect(state.content).toBe('ended')
})
