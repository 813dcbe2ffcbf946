import { expect, it } from 'vitest'
import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { fetchPartitions } from '../../../broker-core/client/reading/fetch-partitions.ts'
import { createContext } from '../../../src-main/base/calls/handlers.ts'
import { contract } from '../../../src-main/contract/contract.ts'
import { newDecoding } from '../../../src-main/formats/decoders/decoding.ts'
import { createRecordSessions } from '../../../src-main/records/messages/record-sessions.ts'
import { range } from '../../helpers/clusters/large-cluster/cluster-model.ts'
import { type SimulatedLargeCluster, simulateLargeCluster } from '../../helpers/clusters/large-cluster/simulate-large-cluster.ts'

const slowBroker = { id: 1, delayMs: 2_000 }
/** Together, they take longer than the request timeout. */
const lookupCount = 12

interface Backlog extends SimulatedLargeCluster {
  readonly partition: number
  readonly errors: Promise<string[]>
}

const lookUpEnd = async (client: KafkaClient, partition: number): Promise<string> =>
  (await listOffsets(client, [{ topic: 'orders', partition, at: 'latest' }], { timeoutMs: 0 }))[0]?.error ?? ''

function withBacklog(play: (backlog: Backlog) => Promise<void>): Promise<void> {
  return simulateLargeCluster({ topics: [{ name: 'orders', partitions: 3 }] }, async simulated => {
    const { client, cluster, sleep } = simulated
    const partition = (await client.topic('orders')).partitions.findIndex(it => it.leaderId === slowBroker.id)
    await lookUpEnd(client, partition)
    cluster.conditions.slowBroker = slowBroker
    const errors = Promise.all(range(lookupCount).map(() => lookUpEnd(client, partition)))
    await sleep(10)
    await play({ ...simulated, partition, errors })
  })
}

it('keeps the connection to a slow broker for as long as it responds', () =>
  withBacklog(async ({ client, partition, errors }) => {
    const position = { topic: 'orders', partition, offset: 0, bytesMax: 1 }
    const fetched = fetchPartitions(client, slowBroker.id, [position], { isolation: 'read_uncommitted', waitMs: 0, bytesMax: 1 })
    expect(await errors).toEqual(range(lookupCount).map(() => 'NONE'))
    expect(await fetched).toMatchObject([{ error: 'NONE' }])
  }))

it('sends what any broker can answer to those without a backlog', () =>
  withBacklog(async ({ client, cluster }) => {
    const brokerIds = new Set<number>()
    cluster.conditions.onRequest = ({ api, brokerId }) => void (api === 'FindCoordinator' && brokerIds.add(brokerId))
    for (const index of range(20)) await client.coordinator('group', `app-${index}`)
    expect([...brokerIds].sort((a, b) => a - b)).toEqual([2, 3])
  }))

it('opens a page of records ahead of the backlog', () =>
  withBacklog(async ({ client, errors }) => {
    const sessions = createRecordSessions(() => 0)
    const request = contract['records.open'].input.parse({
      connection: 'local',
      topic: 'orders',
      partitions: null,
      isolation: 'read-committed',
      start: { kind: 'newest' },
    })
    const opened = sessions
      .open(client, request, newDecoding({ topic: 'orders', key: 'auto', value: 'auto' }), createContext('window'))
      .finally(() => sessions.stop())
    expect(await Promise.race([opened.then(it => it.note), errors])).toBeNull()
  }))
