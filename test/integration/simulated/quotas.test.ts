// Covers: broker-core/broker/server/quotas/ broker-core/broker/controller/decisions/client-quotas.ts
import { expect, it } from 'vitest'
import { incrementalAlterConfigs } from '../../../broker-core/kafka/protocol/messages/44-incremental-alter-configs.ts'
import { alterClientQuotas } from '../../../broker-core/kafka/protocol/messages/49-alter-client-quotas.ts'
import { describeClientQuotas } from '../../../broker-core/kafka/protocol/messages/48-describe-client-quotas.ts'
import { createTopics } from '../../../broker-core/kafka/protocol/messages/19-create-topics.ts'
import {
  createBrokerRequester,
  createTopic,
  describeTopic,
  leaderPort,
  portOf,
  produceTo,
  type BrokerRequester,
} from '../../helpers/clients/broker-requests.ts'
import { simulate } from '../../helpers/simulation/simulated-cluster.ts'

it('QUO-04, QUO-05, QUO-07: a quota that is set at one broker slows its clients at every broker', () =>
  simulate({}, async ({ env, talk, port, eventually, batchOf }) => {
    const topic = await createTopic(talk, port, { name: 't' })
    const follower = [1, 2, 3].find(nodeId => nodeId !== topic.partitions[0]?.leaderId) ?? -1
    const entity = [{ entityType: 'client-id', entityName: 'test' }]
    const ops = [{ key: 'producer_byte_rate', value: 100, remove: false }]
    const altered = await talk.call(portOf(topic, follower), alterClientQuotas, {
      entries: [{ entity, ops }],
      validateOnly: false,
    })
    expect(altered.entries[0]?.errorCode).toBe(0)
    const described = await eventually(async () => {
      const components = [{ entityType: 'client-id', matchType: 0, match: 'test' }]
      const answer = await talk.call(leaderPort(topic), describeClientQuotas, { components, strict: true })
      return answer.entries?.length === 1 ? answer.entries[0] : undefined
    }, 'the quota is known at the leader')
    expect(described?.values).toEqual([{ key: 'producer_byte_rate', value: 100 }])

    const send = () => produceTo(talk, leaderPort(topic), topic, batchOf(['x'.repeat(550)]))
    const startMs = env.clock.monotonicMs()
    await send()
    await send()
    await send()
    // The second request exceeded the window of ten seconds by a third of it, so the third had to wait.
    expect(env.clock.monotonicMs() - startMs).toBeGreaterThan(1000)
  }))

const ip = [{ entityType: 'ip', entityName: null }]
const testClient = [{ entityType: 'client-id', entityName: 'test' }]

it('QUO-06: a client that exceeds its rate of mutations is refused, with the time to wait', () =>
  simulate({ brokers: 1 }, async ({ env, talk, port }) => {
    await quota(talk, port, testClient, 'controller_mutation_rate', 1)
    const create = (by: BrokerRequester, name: string, numPartitions: number) => {
      const topics = [{ name, numPartitions, replicationFactor: 1, assignments: [], configs: [] }]
      return by.call(port, createTopics, { topics, timeoutMs: 5000, validateOnly: false })
    }
    expect((await create(talk, 'many', 40)).topics[0]?.errorCode).toBe(0)
    // The broker now ignores the first connection for 29 s, but requests over another one are refused too.
    const other = createBrokerRequester(env)
    const answer = await create(other, 'late', 1)
    expect(answer.topics[0]).toMatchObject({ name: 'late', errorCode: 89 })
    expect(answer.throttleTimeMs).toBeGreaterThan(20_000)
  }))

it('QUO-01, QUO-08: connections above the rate limit of an address are closed', () =>
  simulate({ brokers: 1 }, async ({ env, talk, port }) => {
    await quota(talk, port, ip, 'connection_creation_rate', 1)
    const others = Array.from({ length: 15 }, () => createBrokerRequester(env))
    const opened = await Promise.allSettled(others.map(other => describeTopic(other, port, 'none')))
    const welcome = opened.filter(it => it.status === 'fulfilled').length
    expect(welcome).toBeGreaterThanOrEqual(8)
    expect(welcome).toBeLessThanOrEqual(10)
  }))

it('QUO-08: max.connections.per.ip takes effect while the broker runs', () =>
  simulate({ brokers: 1 }, async ({ env, talk, port, eventually }) => {
    await createTopic(talk, port, { name: 't', replicationFactor: 1 })
    const configs = [{ name: 'max.connections.per.ip', configOperation: 0, value: '3' }]
    const change = { resources: [{ resourceType: 4, resourceName: '1', configs }], validateOnly: false }
    expect((await talk.call(port, incrementalAlterConfigs, change)).responses[0]?.errorCode).toBe(0)
    await eventually(async () => {
      const others = Array.from({ length: 6 }, () => createBrokerRequester(env))
      const opened = await Promise.allSettled(others.map(other => describeTopic(other, port, 't')))
      for (const other of others) other.close()
      const welcome = opened.filter(it => it.status === 'fulfilled').length
      return welcome > 0 && welcome <= 2 ? true : undefined
    }, 'no more than two beside the first one')
  }))

it('QUO-05: a quota on the address that brokers share with clients does not keep brokers out', () =>
  simulate({ brokers: 2 }, async ({ env, talk, port, eventually, start, kill }) => {
    await createTopic(talk, port, { name: 't', replicationFactor: 2 })
    await quota(talk, port, ip, 'connection_creation_rate', 1)
    const hammer = { isOn: true }
    const hammering = (async () => {
      while (hammer.isOn) {
        const others = Array.from({ length: 5 }, () => createBrokerRequester(env))
        await Promise.allSettled(others.map(other => describeTopic(other, port, 't')))
        for (const other of others) other.close()
      }
    })()
    kill(2)
    await start(2)
    await eventually(async () => {
      const found = await describeTopic(talk, port, 't')
      return found?.partitions[0]?.isrNodes.length === 2 ? true : undefined
    }, 'broker 2 is in sync again')
    hammer.isOn = false
    await hammering
  }))

async function quota(talk: BrokerRequester, port: number, entity: typeof ip | typeof testClient, key: string, value: number) {
  const ops = [{ key, value, remove: false }]
  const answer = await talk.call(port, alterClientQuotas, { entries: [{ entity, ops }], validateOnly: false })
  expect(answer.entries[0]?.errorCode).toBe(0)
  await talk.eventually(async () => {
    const { entries } = await talk.call(port, describeClientQuotas, { components: [], strict: false })
    return entries?.length === 1 || undefined
  }, 'the quota is known')
}
