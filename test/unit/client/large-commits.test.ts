import { expect, it, onTestFinished } from 'vitest'
import { alterGroupOffsets } from '../../../broker-core/client/admin/group-offsets.ts'
import { offsetCommit } from '../../../broker-core/kafka/protocol/messages/08-offset-commit.ts'
import { scriptedCluster } from '../../helpers/fakes/scripted-cluster.ts'

it('splits a large reset, and tells which offsets were changed before a request failed', async () => {
  const cluster = await scriptedCluster(1)
  const client = cluster.client()
  onTestFinished(() => client.close())
  const stop = new AbortController()
  cluster.answer(offsetCommit, ({ topics }) => {
    if (cluster.count(offsetCommit) === 2) stop.abort()
    const accepted = topics.map(topic => ({ ...topic, partitions: topic.partitions.map(it => ({ ...it, errorCode: 0 })) }))
    return { throttleTimeMs: 0, topics: accepted }
  })
  const offsets = Array.from({ length: 4_001 }, (_, partition) => ({ topic: 't', partition, offset: 1 }))
  const outcomes = await alterGroupOffsets(client, 'g', offsets, { signal: stop.signal })
  expect(outcomes.map(it => it.error === 'NONE')).toEqual(offsets.map(it => it.partition < 2_000))
})
