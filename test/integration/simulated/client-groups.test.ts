// Covers: broker-core/client/consumer/ broker-core/broker/coordinator/groups/classic/ broker-core/broker/coordinator/groups/consumer/
import { describe, expect, it } from 'vitest'
import { describeGroup } from '../../../broker-core/client/admin/describe-group.ts'
import { committedOffsets } from '../../../broker-core/client/admin/group-offsets.ts'
import { createTopics } from '../../../broker-core/client/admin/topics.ts'
import { type ConsumingProgram, type MemberProperties, startConsuming } from '../../helpers/clients/consuming-program.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import { text, textOf } from '../../helpers/clients/broker-requests.ts'
import { recordsFrom } from '../../helpers/clients/read-records.ts'
import { type Simulated, simulate } from '../../helpers/simulation/simulated-cluster.ts'

const topic = 'orders'
const groupId = 'billing'

/** Even virtual time costs CPU time, because idle brokers keep sending requests. */
const shortSessions = {
  'group.consumer.min.session.timeout.ms': '6000',
  'group.consumer.session.timeout.ms': '6000',
  'group.consumer.min.heartbeat.interval.ms': '500',
  'group.consumer.heartbeat.interval.ms': '500',
}

/** A consumer that remembers what it received, by value. */
function member({ client }: Simulated, properties: MemberProperties) {
  const received: string[] = []
  const errors: string[] = []
  const consumer = startConsuming(
    client,
    {
      'auto.offset.reset': 'earliest',
      'heartbeat.interval.ms': 500,
      'session.timeout.ms': 6_000,
      ...properties,
    },
    [topic],
    {
      receive({ batches, fromOffset }) {
        for (const batch of batches) received.push(...recordsFrom(client, batch, fromOffset).map(it => textOf(it.value)))
      },
      onError: error => errors.push(error.message),
    },
  )
  return { consumer, received, errors }
}

const countOf = (consumer: ConsumingProgram): number => consumer.status().assignment.length
const allStable = (...consumers: readonly ConsumingProgram[]): boolean => consumers.every(it => it.status().state === 'stable')

function shared(
  { eventually }: Simulated,
  what: string,
  counts: readonly number[],
  ...consumers: readonly ConsumingProgram[]
): Promise<true> {
  return eventually(() => {
    const now = consumers.map(countOf).sort((a, b) => a - b)
    const names = consumers.flatMap(it => it.status().assignment.map(at => `${at.topic}-${at.partition}`))
    const isRight = allStable(...consumers) && String(now) === String(counts) && new Set(names).size === names.length
    return isRight ? true : undefined
  }, what)
}

const kinds: readonly (readonly [string, Partial<MemberProperties>])[] = [
  ['classic, range', { 'partition.assignment.strategy': ['range'] }],
  ['classic, roundrobin', { 'partition.assignment.strategy': ['roundrobin'] }],
  ['classic, cooperative-sticky', { 'partition.assignment.strategy': ['cooperative-sticky'] }],
  ['KIP-848, uniform', { 'group.protocol': 'consumer', 'group.remote.assignor': 'uniform' }],
]

describe.each(kinds)('a group: %s', (_, options) => {
  it('distributes partitions among members that join, leave and crash, and loses no record', () =>
    simulate({ properties: shortSessions }, async sim => {
      const { client, eventually } = sim
      await createTopics(client, [{ name: topic, partitions: 4, replicationFactor: 3 }])
      const producer = new KafkaProducer({}, client)
      const send = (from: number, to: number) =>
        Promise.all(
          Array.from({ length: to - from }, (_, i) =>
            producer.send({ topic, key: text(String(from + i)), value: text(String(from + i)) }),
          ),
        )
      await send(0, 100)

      const one = member(sim, { 'group.id': groupId, ...options })
      await shared(sim, 'one member has all', [4], one.consumer)
      await eventually(() => (one.received.length === 100 ? true : undefined), 'the first hundred')
      const two = member(sim, { 'group.id': groupId, ...options })
      await shared(sim, 'two members share', [2, 2], one.consumer, two.consumer)
      const described = await describeGroup(client, groupId)
      expect(described).toMatchObject({ state: 'Stable', type: options['group.protocol'] ?? 'classic' })
      expect(described.members.map(it => it.assignment.length)).toEqual([2, 2])
      await send(100, 200)
      await eventually(() => (one.received.length + two.received.length === 200 ? true : undefined), 'the second hundred, once')

      await one.consumer.leave()
      await shared(sim, 'the other takes over', [4], two.consumer)
      await send(200, 300)
      await eventually(() => (new Set([...one.received, ...two.received]).size === 300 ? true : undefined), 'the third hundred')
      expect(one.received.length + two.received.length).toBe(300)
      await two.consumer.consumer.commitSync()
      const committed = await committedOffsets(client, groupId)
      expect(committed.reduce((sum, it) => sum + it.offset, 0)).toBe(300)

      const three = member(sim, { 'group.id': groupId, ...options })
      await shared(sim, 'two again', [2, 2], two.consumer, three.consumer)
      two.consumer.crash()
      await shared(sim, 'the dead member is missed', [4], three.consumer)
      await send(300, 400)
      await eventually(
        () => (new Set([...one.received, ...two.received, ...three.received]).size === 400 ? true : undefined),
        'all',
      )
      await three.consumer.leave()
      await producer.close()
    }))
})

describe('static members', () => {
  it('keep their partitions across a restart, without a rebalance (KIP-345)', () =>
    simulate({ properties: shortSessions }, async sim => {
      const { client } = sim
      await createTopics(client, [{ name: topic, partitions: 2, replicationFactor: 3 }])
      const first = member(sim, { 'group.id': groupId, 'group.instance.id': 'a', 'partition.assignment.strategy': 'range' })
      const other = member(sim, { 'group.id': groupId, 'group.instance.id': 'b', 'partition.assignment.strategy': 'range' })
      await shared(sim, 'both have one', [1, 1], first.consumer, other.consumer)
      const before = first.consumer.status()
      const generation = other.consumer.status().generation
      await first.consumer.leave()
      const again = member(sim, { 'group.id': groupId, 'group.instance.id': 'a', 'partition.assignment.strategy': 'range' })
      await shared(sim, 'the restarted one is back', [1, 1], again.consumer, other.consumer)
      expect(again.consumer.status().assignment).toEqual(before.assignment)
      expect(other.consumer.status().generation).toBe(generation)
      await Promise.all([again.consumer.leave(), other.consumer.leave()])
    }))
})
