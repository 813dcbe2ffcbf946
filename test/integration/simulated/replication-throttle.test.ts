// Covers: broker-core/broker/server/quotas/ broker-core/broker/replication/follower-throttle.ts
import { expect, it } from 'vitest'
import { incrementalAlterConfigs } from '../../../broker-core/kafka/protocol/messages/44-incremental-alter-configs.ts'
import { alterPartitionReassignments } from '../../../broker-core/kafka/protocol/messages/45-alter-partition-reassignments.ts'
import { listPartitionReassignments } from '../../../broker-core/kafka/protocol/messages/46-list-partition-reassignments.ts'
import { createTopic, describeTopic, leaderPort, produceTo } from '../../helpers/clients/broker-requests.ts'
import { type Simulated, simulate } from '../../helpers/simulation/simulated-cluster.ts'

async function configure(
  { talk, port }: Simulated,
  type: 'topic' | 'broker',
  name: string,
  values: Readonly<Record<string, string | null>>,
): Promise<void> {
  const configs = Object.entries(values).map(([key, value]) => ({ name: key, configOperation: value === null ? 1 : 0, value }))
  const resources = [{ resourceType: type === 'topic' ? 2 : 4, resourceName: name, configs }]
  const answer = await talk.call(port, incrementalAlterConfigs, { resources, validateOnly: false })
  expect(answer.responses[0]?.errorCode).toBe(0)
}

/** Moves every named topic of one replica to the next broker. */
async function moveOn({ talk, port }: Simulated, names: readonly string[]): Promise<void> {
  const topics = await Promise.all(
    names.map(async name => {
      const found = await describeTopic(talk, port, name)
      const from = found?.partitions[0]?.replicaNodes[0] ?? 0
      return { name, partitions: [{ partitionIndex: 0, replicas: [(from % 3) + 1] }] }
    }),
  )
  const request = { ...alterPartitionReassignments.request.zero, timeoutMs: 5000, topics }
  const answer = await talk.call(port, alterPartitionReassignments, request)
  expect(answer.responses.map(topic => topic.partitions[0]?.errorCode)).toEqual(names.map(() => 0))
}

async function moving({ talk, port }: Simulated): Promise<string> {
  const answer = await talk.call(port, listPartitionReassignments, { timeoutMs: 5000, topics: null })
  return answer.topics.map(topic => topic.name).join()
}

async function fill({ talk, port, batchOf }: Simulated, name: string, megabytes: number): Promise<void> {
  const topic = await createTopic(talk, port, { name, replicationFactor: 1 })
  for (let index = 0; index < megabytes * 4; index += 1)
    expect((await produceTo(talk, leaderPort(topic), topic, batchOf(['x'.repeat(250_000)]))).error).toBe('NONE')
}

it.each(['leader', 'follower'] as const)(
  'LEAD-12: a throttle of the %s slows the replicas that it lists, and no others, until it is removed',
  side =>
    simulate({}, async sim => {
      await Promise.all([fill(sim, 'held', 1), fill(sim, 'free', 1)])
      for (const brokerId of ['1', '2', '3'])
        await configure(sim, 'broker', brokerId, { [`${side}.replication.throttled.rate`]: '0' })
      await configure(sim, 'topic', 'held', { [`${side}.replication.throttled.replicas`]: '*' })
      await moveOn(sim, ['held', 'free'])
      await sim.eventually(
        async () => ((await moving(sim)) === 'held' ? true : undefined),
        'only the replicas that are not listed have moved',
      )
      await moveOn(sim, ['free'])
      await sim.eventually(async () => ((await moving(sim)) === 'held' ? true : undefined), 'they have moved once more')
      for (const brokerId of ['1', '2', '3'])
        await configure(sim, 'broker', brokerId, { [`${side}.replication.throttled.rate`]: null })
      await sim.eventually(async () => ((await moving(sim)) === '' ? true : undefined), 'all replicas have moved')
      expect(sim.cluster.log).toEqual([])
    }),
)

it('LEAD-12: a reassignment with a throttle takes as long as the throttle demands, and finishes', () =>
  simulate({}, async sim => {
    await fill(sim, 'slow', 3)
    for (const brokerId of ['1', '2', '3'])
      await configure(sim, 'broker', brokerId, {
        'leader.replication.throttled.rate': '1000000',
        'follower.replication.throttled.rate': '1000000',
      })
    await configure(sim, 'topic', 'slow', {
      'leader.replication.throttled.replicas': '*',
      'follower.replication.throttled.replicas': '*',
    })
    const startMs = sim.env.clock.monotonicMs()
    await moveOn(sim, ['slow'])
    await sim.eventually(async () => ((await moving(sim)) === '' ? true : undefined), 'it has moved')
    // Data for three seconds, of which the first second's may be sent at once.
    expect(sim.env.clock.monotonicMs() - startMs).toBeGreaterThan(1500)
  }))
