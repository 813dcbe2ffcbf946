import { expect, it, onTestFinished } from 'vitest'
import {
  batchOf,
  createBrokerRequester,
  createTopic,
  describeTopic,
  fetchFrom,
  leaderPort,
  produceTo,
} from '../helpers/clients/broker-requests.ts'
import { eventually } from '../helpers/waiting/eventually.ts'
import { freePorts } from '../helpers/system/free-ports.ts'
import { startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { caughtUp } from '../helpers/waiting/caught-up.ts'

it('META-03: clients get the addresses of the listener that they connected to, and brokers use theirs among themselves', async () => {
  const ports = await freePorts(6)
  const port = (nodeId: number, kind: 'inside' | 'outside' | 'controller') =>
    ports[(nodeId - 1) * 3 + ['inside', 'outside', 'controller'].indexOf(kind)] ?? 0
  const cluster = await startCluster({
    brokers: 2,
    properties: {
      'controller.quorum.voters': [1, 2].map(id => `${id}@127.0.0.1:${port(id, 'controller')}`).join(),
      'listener.security.protocol.map': 'INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT',
      'inter.broker.listener.name': 'INSIDE',
    },
    propertiesOf: id => ({
      listeners: `OUTSIDE://127.0.0.1:${port(id, 'outside')},INSIDE://127.0.0.1:${port(id, 'inside')},CONTROLLER://127.0.0.1:${port(id, 'controller')}`,
      'advertised.listeners': `OUTSIDE://localhost:${port(id, 'outside')},INSIDE://127.0.0.1:${port(id, 'inside')}`,
    }),
  })
  const talk = createBrokerRequester()
  onTestFinished(async () => {
    talk.close()
    await cluster.close()
  })
  await caughtUp([1, 2].map(id => port(id, 'inside')))
  const outside = await createTopic(talk, port(1, 'outside'), { name: 'orders', replicationFactor: 2 })
  expect(outside.brokers.map(({ host, port: at }) => `${host}:${at}`).sort()).toEqual(
    [1, 2].map(id => `localhost:${port(id, 'outside')}`).sort(),
  )
  const inside = await eventually(() => describeTopic(talk, port(2, 'inside'), 'orders'), 'the topic, inside')
  expect(inside.brokers.map(({ host, port: at }) => `${host}:${at}`).sort()).toEqual(
    [1, 2].map(id => `127.0.0.1:${port(id, 'inside')}`).sort(),
  )
  // All replicas acknowledged it, so the follower found its leader.
  expect(await produceTo(talk, leaderPort(outside), outside, batchOf(['a']))).toMatchObject({ error: 'NONE' })
  expect((await fetchFrom(talk, leaderPort(inside), inside, 0)).values).toEqual(['a'])
  expect(cluster.complaints).toEqual([])
})
