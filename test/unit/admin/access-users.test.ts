import { expect, it, onTestFinished } from 'vitest'
import { errorCode, type KafkaErrorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import { describeUserScramCredentials } from '../../../broker-core/kafka/protocol/messages/50-describe-user-scram-credentials.ts'
import { alterUserScramCredentials } from '../../../broker-core/kafka/protocol/messages/51-alter-user-scram-credentials.ts'
import { removeUser } from '../../../src-main/admin/access/access-control.ts'
import { scriptedCluster } from '../../helpers/fakes/scripted-cluster.ts'

/** The controller has credentials for these mechanisms, but the broker does not know them yet. */
async function clientOf(passwords: Set<number>, otherwise: KafkaErrorName = 'RESOURCE_NOT_FOUND') {
  const cluster = await scriptedCluster(1)
  cluster.answer(describeUserScramCredentials, () => describeUserScramCredentials.response.zero)
  cluster.answer(alterUserScramCredentials, ({ deletions }) => ({
    throttleTimeMs: 0,
    results: deletions.map(({ mechanism, name }) => ({
      user: name,
      errorCode: errorCode(passwords.delete(mechanism) ? 'NONE' : otherwise),
      errorMessage: null,
    })),
  }))
  const client = cluster.client()
  onTestFinished(() => client.close())
  return client
}

it.each([[[1, 2]], [[1]], [[2]]])('deletes a user with the mechanisms %j, although the broker is lagging', async mechanisms => {
  const passwords = new Set(mechanisms)
  const client = await clientOf(passwords)
  await removeUser(client, 'zoe', {})
  expect([...passwords]).toEqual([])
  await expect(removeUser(client, 'zoe', {})).rejects.toThrow('there is no user zoe')
})

it('reports a rejected deletion', async () => {
  const client = await clientOf(new Set(), 'CLUSTER_AUTHORIZATION_FAILED')
  await expect(removeUser(client, 'zoe', {})).rejects.toMatchObject({ code: 'CLUSTER_AUTHORIZATION_FAILED' })
})
