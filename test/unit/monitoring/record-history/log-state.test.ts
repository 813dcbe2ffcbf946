import { expect, it, onTestFinished } from 'vitest'
import { fetch } from '../../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { readLogState } from '../../../../src-main/monitoring/record-history/read-log-state.ts'
import { scriptedCluster } from '../../client/scripted-cluster.ts'
import { ScriptedLog } from '../../client/scripted-log.ts'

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
