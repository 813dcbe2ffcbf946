import { expect, it, onTestFinished } from 'vitest'
import { errorCode } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { listGroups } from '../../../../broker-core/kafka/protocol/messages/16-list-groups.ts'
import { offsetForLeaderEpoch } from '../../../../broker-core/kafka/protocol/messages/23-offset-for-leader-epoch.ts'
import { searchCalls } from '../../../../src-main/contract/calls/search.ts'
import { collectEvidence } from '../../../../src-main/monitoring/record-history/collect-evidence.ts'
import { diagnosisTimeoutMs } from '../../../../src-main/monitoring/record-history/collect-groups.ts'
import { ManualTime } from '../../../helpers/waiting/manual-time.ts'
import { scriptedCluster } from '../../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../../helpers/fakes/scripted-log.ts'

it.each([
  ['responds', 'NONE', 0, [0], undefined],
  ['has changed', 'NOT_LEADER_OR_FOLLOWER', 0, [], 'could not be read'],
  ['is called after the deadline', 'NONE', 8_000, [], 'did not respond within 8 s'],
] as const)('finds a loss or has a note if the leader %s', async (_, error, elapsedMs, lostEpochs, reason) => {
  const cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1 })
  new ScriptedLog().serve(cluster)
  const partitions = [{ partition: 0, errorCode: errorCode(error), leaderEpoch: 0, endOffset: 0 }]
  cluster.answer(offsetForLeaderEpoch, () => ({ throttleTimeMs: 0, topics: [{ topic: 't', partitions }] }))
  cluster.answer(listGroups, () => ({ throttleTimeMs: 0, errorCode: 0, groups: [] }))
  const time = new ManualTime()
  const client = cluster.client({}, { clock: time, timers: time })
  onTestFinished(() => client.close())
  // The observed requests are read just before the leader epochs.
  const history = async () => {
    time.advanceSync(elapsedMs)
    return { brokers: [], sinceMs: null, knowsAllMembers: false }
  }
  const record = { kind: 'offset', partition: 0, offset: 0, leaderEpoch: 0 }
  const evidence = await collectEvidence(
    searchCalls['records.explain'].input.parse({ connection: 'local', topic: 't', record }),
    {
      client,
      signal: new AbortController().signal,
      nowMs: () => 0,
      traffic: { source: 'proxy', history },
      scan: () => expect.unreachable('an empty log is not searched'),
    },
  )
  expect(evidence.lostEpochs).toEqual(lostEpochs)
  expect(evidence.notes.filter(it => it.includes('was lost'))).toEqual(reason ? [expect.stringContaining(reason)] : [])
})

it.each([
  ['responds', async () => ({ findings: [] }), []],
  ['fails', () => Promise.reject(new Error('no samples')), [expect.stringContaining('findings were not available')]],
  ['is too slow', () => new Promise<never>(() => {}), [expect.stringContaining('findings were not available')]],
])('says whether findings may be missing if the doctor %s', async (name, diagnose, expected) => {
  const cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 0 })
  new ScriptedLog().serve(cluster)
  cluster.answer(listGroups, () => ({ throttleTimeMs: 0, errorCode: 0, groups: [] }))
  const time = new ManualTime()
  const client = cluster.client({}, { clock: time, timers: time })
  onTestFinished(() => client.close())
  const listFindings = () => {
    if (name === 'is too slow') queueMicrotask(() => time.advanceSync(diagnosisTimeoutMs))
    return diagnose()
  }
  const record = { kind: 'offset', partition: 0, offset: 0 }
  const evidence = await collectEvidence(
    searchCalls['records.explain'].input.parse({ connection: 'local', topic: 't', record }),
    {
      client,
      signal: new AbortController().signal,
      nowMs: () => 0,
      traffic: { source: 'proxy', history: async () => ({ brokers: [], sinceMs: null, knowsAllMembers: false }) },
      scan: () => expect.unreachable('an empty log is not searched'),
      listFindings,
    },
  )
  expect(evidence.notes).toEqual(expected)
})
