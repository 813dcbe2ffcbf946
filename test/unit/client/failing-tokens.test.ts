import { expect, it, onTestFinished } from 'vitest'
import { Admin } from '../../../broker-core/client/node/index.ts'
import { saslHandshake } from '../../../broker-core/kafka/protocol/messages/17-sasl-handshake.ts'
import { saslAuthenticate } from '../../../broker-core/kafka/protocol/messages/36-sasl-authenticate.ts'
import { scriptedCluster } from '../../helpers/fakes/scripted-cluster.ts'

it('a function for tokens that rejects is an error at first, and is asked again once it has worked', async () => {
  const cluster = await scriptedCluster(1)
  cluster.topics.set('orders', { leaderId: 1, leaderEpoch: 0 })
  cluster.answer(saslHandshake, () => ({ errorCode: 0, mechanisms: ['OAUTHBEARER'] }))
  cluster.answer(saslAuthenticate, () => saslAuthenticate.response.zero)
  let failuresLeft = 1
  const warnings: string[] = []
  const admin = new Admin({
    'bootstrap.servers': `127.0.0.1:${cluster.servers[0]?.port}`,
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'OAUTHBEARER',
    'sasl.login.callback.handler.class': () =>
      failuresLeft-- > 0 ? Promise.reject(new Error('provider away')) : Promise.resolve('t'),
    'retry.backoff.ms': 1,
    logger: { warn: text => warnings.push(text) },
  })
  onTestFinished(() => admin.close())
  await expect(admin.listTopics()).rejects.toMatchObject({ code: 'SASL_AUTHENTICATION_FAILED', fatal: false, retriable: false })
  expect([await admin.listTopics(), warnings]).toEqual([['orders'], []])

  failuresLeft = 3
  for (const connection of cluster.servers[0]?.connections ?? []) connection.close()
  expect(await admin.listTopics()).toEqual(['orders'])
  expect(warnings).toEqual([expect.stringMatching(/provider away.*trying again/)])
})
