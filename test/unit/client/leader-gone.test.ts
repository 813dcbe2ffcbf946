import { expect, it } from 'vitest'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { fetchPartitions } from '../../../broker-core/client/reading/fetch-partitions.ts'

it('a fetch from a broker that has left the cluster may be repeated at the next leader', async () => {
  const client = {
    settings: { requestTimeoutMs: 1_000 },
    cluster: () => ({ topics: new Map() }),
    send: () => Promise.reject(new KafkaClientError('BROKER_NOT_AVAILABLE')),
  } as unknown as KafkaClient
  const positions = [{ topic: 'orders', partition: 0, offset: 0, bytesMax: 1_000 }]
  const fetched = fetchPartitions(client, 2, positions, { isolation: 'read_uncommitted', waitMs: 0, bytesMax: 1_000 })
  await expect(fetched).rejects.toMatchObject({ code: 'LEADER_NOT_AVAILABLE', retriable: true })
})
