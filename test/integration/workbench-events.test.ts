import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { startConsuming } from '../helpers/consuming-program.ts'
import { type InProcessCluster, startCluster } from '../helpers/in-process-cluster.ts'
import { openWorkbenchOn, type WorkbenchInProcess } from '../helpers/workbench-in-process.ts'
import { steadyEnv } from '../helpers/steady-env.ts'

describe('events that the sampler found', () => {
  let cluster: InProcessCluster
  let client: KafkaClient
  let workbench: WorkbenchInProcess
  const topic = 'watched'
  beforeAll(async () => {
    cluster = await startCluster({ brokers: 3 })
    const bootstrap = cluster.bootstrap.map(({ host, port }) => `${host}:${port}`).join(',')
    client = createClient({ bootstrap, clientId: 'watched-client' }, steadyEnv())
    workbench = openWorkbenchOn(bootstrap)
    const { call, connection } = workbench
    await call('connections.update', { connection, readOnly: false })
    await call('topics.create', {
      connection,
      topic,
      partitions: 2,
      assignment: [
        [1, 2, 3],
        [2, 3, 1],
      ],
    })
  })
  afterAll(async () => {
    await client?.close()
    await workbench?.close()
    await cluster?.close()
  })

  const member = () =>
    startConsuming(client, { 'group.id': 'watched-group', 'heartbeat.interval.ms': 100, 'fetch.max.wait.ms': 100 }, [topic])

  it('reports the rebalances of a group: who joined, who left, which partitions moved', async () => {
    const { call, stream, connection } = workbench
    // The first round only records the current state. The call may answer before its end.
    await expect.poll(async () => (await call('groups.list', { connection })).asOfMs).toBeGreaterThan(0)
    const first = member()
    const abort = new AbortController()
    const reasons: string[] = []
    const reading = (async () => {
      for await (const events of stream('groups.rebalances', { connection, group: 'watched-group' }, abort.signal))
        reasons.push(...events.map(event => event.reason))
    })()
    await expect.poll(() => reasons).toContain('watched-client joined (0 → 1 members)')
    const second = member()
    await expect.poll(() => [first, second].every(it => it.status().assignment.length === 1)).toBe(true)
    await expect.poll(() => reasons.some(reason => reason.includes('joined (1 → 2 members)'))).toBe(true)
    await second.leave()
    await expect.poll(() => reasons.some(reason => reason.includes('left (2 → 1 members)'))).toBe(true)
    await first.leave()
    abort.abort()
    await reading
    expect(reasons).toContain('watched-client joined (1 → 2 members)')
  }, 120_000)

  it('reports a new topic, and a killed broker: elections, in-sync replicas, the broker itself', async () => {
    const { call, stream, connection } = workbench
    const abort = new AbortController()
    const texts: string[] = []
    const reading = (async () => {
      for await (const events of stream('cluster.events', { connection }, abort.signal)) texts.push(...events.map(it => it.text))
    })()
    await call('topics.create', { connection, topic: 'made-later', partitions: 1 })
    await expect.poll(() => texts).toContain('topic made-later was created with 1 partitions')
    await cluster.kill(1)
    await expect.poll(() => texts).toContain('broker 1 went down')
    // The partition may be seen without a leader first.
    await expect.poll(() => texts).toContainEqual(expect.stringMatching(new RegExp(`^${topic}-0: leader (1|none) → [23]$`)))
    await expect.poll(() => texts).toContainEqual(expect.stringMatching(`^${topic}-0: broker 1 is out of sync`))
    await cluster.start(1)
    await expect.poll(() => texts).toContain('broker 1 came up')
    abort.abort()
    await reading
  }, 120_000)

  it('previews the assignment of a new topic over the running brokers, and creates it that way', async () => {
    const { call, connection } = workbench
    await cluster.caughtUp()
    const { replicas } = await call('topics.planLayout', { connection, partitions: 3, replicationFactor: 2 })
    expect(replicas.map(it => new Set(it).size)).toEqual([2, 2, 2])
    const assignment = replicas.map(it => [...it])
    const created = await call('topics.create', { connection, topic: 'laid-out', partitions: 3, assignment })
    expect(created.replicas).toEqual(replicas)
    await expect(call('topics.planLayout', { connection, partitions: 1, replicationFactor: 9 })).rejects.toThrow(
      /replicas need \d+ brokers/,
    )
  })

  it('lists changes in the audit list, but not reads', async () => {
    const { call, stream, connection } = workbench
    await call('topics.config', { connection, topic })
    await call('topics.alterConfig', { connection, topic, set: { 'retention.ms': '1000' } })
    await call('topics.delete', { connection, topics: ['laid-out', 'never-there'] })
    const abort = new AbortController()
    const entries: string[] = []
    for await (const entry of stream('connections.audit', { connection }, abort.signal)) {
      entries.push(`${entry.call} ${entry.target}: ${entry.outcome} ${entry.kafkaError ?? ''}`.trim())
      if (entry.call === 'topics.delete') abort.abort()
    }
    expect(entries.slice(-3)).toEqual([
      'topics.create topic laid-out, 3 partitions: done',
      `topics.alterConfig topic ${topic}: retention.ms: done`,
      'topics.delete topics laid-out and never-there: failed UNKNOWN_TOPIC_OR_PARTITION',
    ])
  })
})
