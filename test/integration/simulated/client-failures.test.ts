import { describe, expect, it } from 'vitest'
import { committedOffsets, alterGroupOffsets } from '../../../broker-core/client/admin/group-offsets.ts'
import { listGroups } from '../../../broker-core/client/admin/groups.ts'
import { createTopics } from '../../../broker-core/client/admin/topics.ts'
import type { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import { isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'
import { readRanges } from '../../../broker-core/client/reading/read-ranges.ts'
import { tailPartitions } from '../../../broker-core/client/reading/topic-tail.ts'
import { text, textOf } from '../../helpers/clients/broker-requests.ts'
import { readAllRecords, readRecords } from '../../helpers/clients/read-records.ts'
import { type Simulated, simulate } from '../../helpers/simulation/simulated-cluster.ts'

async function topicLedBy({ client, eventually }: Simulated, nodeId: number, name: string): Promise<string> {
  const others = [1, 2, 3].filter(it => it !== nodeId)
  await createTopics(client, [{ name, assignments: [[nodeId, ...others]] }])
  await eventually(async () => {
    const topic = await client.topic(name)
    return topic.partitions[0]?.leaderId === nodeId ? true : undefined
  }, `${name} is led by ${nodeId}`)
  return name
}

async function valuesOf({ client }: Simulated, topic: string): Promise<readonly string[]> {
  return (await readAllRecords(client, { topic, partition: 0, offset: 0 })).map(it => textOf(it.value))
}

describe('the client when brokers fail', () => {
  it('keeps producing and reading after a leader was killed: in order, without duplicates or losses', () =>
    simulate({}, async sim => {
      const { client } = sim
      const topic = await topicLedBy(sim, 1, 'survives')
      const stop = new AbortController()
      const followed: string[] = []
      const errors: KafkaClientError[] = []
      const tail = tailPartitions(
        client,
        { positions: [{ topic, partition: 0, offset: 0 }], connectionName: 'follow', signal: stop.signal, waitMs: 100 },
        ({ batches }) => {
          for (const batch of batches)
            if (!isDamaged(batch)) followed.push(...Array.from({ length: batch.header.recordCount }, () => topic))
        },
        error => errors.push(error),
      )
      const producer = new KafkaProducer({ 'linger.ms': 1 }, client)
      const sent: Promise<unknown>[] = []
      const send = (i: number) => sent.push(producer.send({ topic, partition: 0, key: null, value: text(String(i)) }))
      for (let i = 0; i < 300; i++) {
        send(i)
        if (i === 150) sim.kill(1)
        if (i % 10 === 0) await sim.sleep(5)
      }
      await Promise.all(sent)
      expect(await valuesOf(sim, topic)).toEqual(Array.from({ length: 300 }, (_, i) => String(i)))
      await sim.eventually(() => (followed.length === 300 ? true : undefined), 'the tail has them all')
      stop.abort()
      await tail
      await producer.close()
    }))

  it('finds coordinators after they have moved, and lists brokers that do not respond', () =>
    simulate({}, async sim => {
      const { client } = sim
      const topic = await topicLedBy(sim, 1, 'orders')
      await alterGroupOffsets(client, 'moves', [{ topic, partition: 0, offset: 7 }])
      const holder = await client.coordinator('group', 'moves')
      sim.kill(holder)
      expect(await committedOffsets(client, 'moves')).toMatchObject([{ offset: 7 }])
      expect(await client.coordinator('group', 'moves')).not.toBe(holder)
      const { groups, silentBrokers } = await listGroups(client)
      expect(groups.map(it => it.groupId)).toContain('moves')
      for (const { error } of silentBrokers) expect(error.code).toMatch(/CONNECTION_FAILED|BROKER_NOT_AVAILABLE|TIMED_OUT/)
    }))

  it('gives up reading a range when the cluster has been down for 30 s', () =>
    simulate({}, async sim => {
      const { client, env } = sim
      const topic = await topicLedBy(sim, 1, 'orders')
      await new KafkaProducer({}, client).send({ topic, partition: 0, value: 'a' })
      sim.kill(1, 2, 3)
      const startMs = env.clock.monotonicMs()
      const reading = readRanges({
        client,
        topic,
        isolation: 'read_committed',
        ranges: [{ partition: 0, from: 0, to: 1, next: 0, done: 0 }],
        known: { id: undefined },
        signal: new AbortController().signal,
        onChunk: () => true,
      })
      await expect(reading).rejects.toMatchObject({ code: 'TIMED_OUT', cause: { code: 'CONNECTION_FAILED' } })
      expect(Math.round((env.clock.monotonicMs() - startMs) / 10_000)).toBe(3)
    }))

  it('fails with the reason when the cluster is down, and continues when it is back', () =>
    simulate({}, async sim => {
      const { client } = sim
      const lost = { topic: await topicLedBy(sim, 2, 'waits'), partition: 0, offset: 0 }
      sim.kill(1, 2, 3)
      const refreshed = client.refresh(['waits'], { timeoutMs: 700 })
      await expect(refreshed).rejects.toMatchObject({ code: 'TIMED_OUT', cause: { code: 'CONNECTION_FAILED' } })
      expect(client.cluster().topics.has('waits')).toBe(true)
      expect(client.metadataAgeMs()).toBeGreaterThan(200)
      const stop = new AbortController()
      const cancelled = readRecords(client, { ...lost, signal: stop.signal })
      stop.abort()
      await expect(cancelled).rejects.toMatchObject({ code: 'CANCELLED' })
      await sim.start(1, 2, 3)
      expect(await readRecords(client, lost)).toMatchObject({ records: [], nextOffset: 0, endOffset: 0 })
    }))
})
