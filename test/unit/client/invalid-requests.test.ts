import { expect, it, onTestFinished } from 'vitest'
import { createTopics } from '../../../broker-core/client/admin/topics.ts'
import { createTopics as createTopicsApi } from '../../../broker-core/kafka/protocol/messages/19-create-topics.ts'
import { scriptedCluster } from '../../helpers/fakes/scripted-cluster.ts'

it('a request with a value of the wrong type fails with a clear error, and the connection stays usable', async () => {
  const cluster = await scriptedCluster(1)
  const client = cluster.client()
  onTestFinished(() => client.close())
  const unnamed = [{}] as unknown as [{ readonly name: string }]
  await expect(createTopics(client, unnamed)).rejects.toMatchObject({
    name: 'KafkaClientError',
    code: 'INVALID_REQUEST',
    detail: 'the request has a value of the wrong type: undefined is not a string',
  })
  await client.refresh([])
  expect(cluster.count(createTopicsApi)).toBe(0)
})
