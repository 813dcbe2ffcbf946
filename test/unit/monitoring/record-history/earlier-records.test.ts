import { expect, it, onTestFinished } from 'vitest'
import { readEarlierRecords } from '../../../../src-main/monitoring/record-history/read-log-state.ts'
import { scriptedCluster } from '../../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../../helpers/fakes/scripted-log.ts'

/** 0 committed, 1 marker, 2 aborted, 3 marker, 4 and 5 in one batch, 6 and 7 compacted away, 8 plain. */
function createLog(): ScriptedLog {
  const log = new ScriptedLog()
  for (const isCommitted of [true, false]) {
    log.append(['x'], { transactional: true, producerId: 7 })
    log.end(7, isCommitted)
  }
  log.append(['x', 'x'])
  log.endOffset = 8
  log.append(['x'])
  return log
}

it.each([
  [4, 4, 'none'],
  [1, 2, 'none'],
  [3, 4, 'none'],
  [6, 8, 'none'],
  [1, 4, 'aborted'],
  [0, 4, 'other'],
  [3, 5, 'other'],
  [5, 8, 'other'],
] as const)('from the committed offset %i to the record at %i, finds %s', async (committed, offset, expected) => {
  const cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1 })
  createLog().serve(cluster)
  const client = cluster.client()
  onTestFinished(() => client.close())
  expect(await readEarlierRecords(client, { topic: 't', partition: 0, offset }, committed, {})).toBe(expected)
})
