import { expect, it, onTestFinished } from 'vitest'
import { describeConfigs } from '../../../../broker-core/kafka/protocol/messages/32-describe-configs.ts'
import { batchHeaderBytes } from '../../../../broker-core/kafka/records/batch-header.ts'
import { findCacheableTopics, type RemoteCache, VerifiedLogs } from '../../../../src-main/records/reading/cache/verified-logs.ts'
import { scriptedCluster } from '../../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../../helpers/fakes/scripted-log.ts'

const logId = 7

/** Each value is a batch of its own. */
function createLog(values: readonly string[]): ScriptedLog {
  const log = new ScriptedLog()
  for (const value of values) log.append([value])
  return log
}

async function serveTopic(log: ScriptedLog, policy: string) {
  const cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, topicId: 'AAAAAAAAAAAAAAAAAAAABw' })
  log.serve(cluster)
  const details = { readOnly: false, configSource: 1, isSensitive: false, synonyms: [], configType: 0, documentation: null }
  const configs = [{ name: 'cleanup.policy', value: policy, ...details }]
  cluster.answer(describeConfigs, ({ resources }) => ({
    throttleTimeMs: 0,
    results: resources.map(resource => ({ ...resource, errorCode: 0, errorMessage: null, configs })),
  }))
  const client = cluster.client()
  onTestFinished(() => client.close())
  return client
}

const unchanged = { policy: 'delete', startOffset: 0, values: ['a', 'b', 'c'] }

it.each([
  ['is used if nothing has changed', unchanged, [logId], ['trim', logId, 0]],
  ['is trimmed if its oldest records were deleted', { ...unchanged, startOffset: 2 }, [logId], ['trim', logId, 2]],
  ['is discarded if all its records were deleted', { ...unchanged, startOffset: 3 }, [], ['discard', logId]],
  ['is discarded if the broker has other records', { ...unchanged, values: ['a', 'b', 'x'] }, [], ['discard', logId]],
  ['is disabled by the policy compact', { ...unchanged, policy: 'compact' }, [], ['disable', ['t']]],
  ['is disabled by the policy compact,delete', { ...unchanged, policy: 'compact,delete' }, [], ['disable', ['t']]],
])('a cached log %s', async (_, { policy, startOffset, values }, usableIds, notification) => {
  const cachedBatch = createLog(unchanged.values).batches.at(-1)!
  const newest = { header: cachedBatch.subarray(0, batchHeaderBytes), sizeBytes: cachedBatch.length }
  const notifications: unknown[] = []
  const cache: RemoteCache = {
    call: ((name: string) => Promise.resolve(name === 'open' ? [{ id: logId, newest }] : [])) as RemoteCache['call'],
    notify: (...args) => void notifications.push(args),
  }
  const log = createLog(values)
  log.startOffset = startOffset
  const client = await serveTopic(log, policy)
  const logs = new VerifiedLogs(client, 't', cache, findCacheableTopics(client, ['t'], cache))

  const verified = await logs.verify([0], { known: { id: undefined }, signal: new AbortController().signal })

  expect([...verified.values()]).toEqual(usableIds)
  expect(notifications).toEqual([notification])
})
