import { expect, it } from 'vitest'
import { alterGroupOffsets } from '../../../broker-core/client/admin/group-offsets.ts'
import { createTopics } from '../../../broker-core/client/admin/topics.ts'
import { requestConsumers } from '../../../src-main/admin/topics/check-consumers.ts'
import { type ClusterSample, emptySample } from '../../../src-main/sampling/cluster-sample.ts'
import type { ConnectionMonitor } from '../../../src-main/sampling/connection-monitor.ts'
import { offsetsTopic } from '../../../src-main/sampling/groups/offline-coordinators.ts'
import { simulate } from '../../helpers/simulation/simulated-cluster.ts'

const properties = { 'offsets.topic.num.partitions': '1', 'offsets.topic.replication.factor': '1' }

it.each([true, false])('decides whether groups may be missing by the present state (polled before: %s)', hasPolled =>
  simulate({ brokers: 3, properties }, async ({ client, cluster, sleep }) => {
    await createTopics(client, [{ name: 'orders', partitions: 1, replicationFactor: 3 }])
    await sleep(1_000)
    await alterGroupOffsets(client, 'billing', [{ topic: 'orders', partition: 0, offset: 0 }])
    const metadata = await client.refresh([offsetsTopic])
    const polled = { ...emptySample, asOfMs: 1, cluster: metadata }
    const check = (value: ClusterSample) => {
      const sampler = { now: { value }, groupsOf: () => [] } as unknown as ConnectionMonitor['sampler']
      return requestConsumers({ polling: client, sampler }, ['orders'], new AbortController().signal)
    }
    expect
      .soft(await check({ ...polled, groupsFailure: { code: 'UNREACHABLE', message: 'a broker was restarting' } }))
      .toEqual({ topics: [{ topic: 'orders', groups: ['billing'] }] })

    const coordinatorId = metadata.topics.get(offsetsTopic)?.partitions[0]?.leaderId ?? expect.unreachable()
    await cluster.stop(coordinatorId)
    await sleep(30_000)
    expect((await check(hasPolled ? polled : emptySample)).incomplete).toBe(
      `Groups may be missing, because broker ${coordinatorId} is offline.`,
    )
  }),
)
