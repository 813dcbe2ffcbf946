import { vi } from 'vitest'
import { committedOffsets } from '../../broker-core/client/admin/group-offsets.ts'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { readAllRecords } from '../helpers/clients/read-records.ts'
import type { ServeProcess } from '../helpers/app/serve-process.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'
import { connectWorkbench } from '../helpers/app/workbench-call.ts'

interface Order {
  readonly customer: string
  readonly city: string
  readonly total: number
}

const waitOptions = { timeout: 60_000, interval: 100 }

/**
 * Starts the real shop, which keeps producing while the examples run. Its orders are random, so an example may rely only on what this
 * function waits for.
 */
export async function startSampleShop({ bootstrap, workbench }: ServeProcess): Promise<void> {
  const app = await connectWorkbench(workbench)
  const client = createClient({ bootstrap, clientId: 'examples' }, steadyEnv())
  try {
    await app.call('sampleShop.start', { connection: 'local', ordersPerSecond: 200 })
    await vi.waitFor(() => requireOrders(client), waitOptions)
    await app.call('sampleShop.rate', { connection: 'local', ordersPerSecond: 5 })
    await vi.waitFor(() => requireCommit(client, 'billing'), waitOptions)
  } finally {
    app.close()
    await client.close()
  }
}

async function requireOrders(client: KafkaClient): Promise<void> {
  const { partitions } = await client.topic('orders')
  const logs = await Promise.all(
    partitions.map(({ partition }) => readAllRecords(client, { topic: 'orders', partition, offset: 0 })),
  )
  const orders = logs.flat().map(({ value }) => JSON.parse(Buffer.from(value ?? []).toString()) as Order)
  if (logs.some(records => records.length < 10)) throw new Error('a partition of orders has fewer than 10 records')
  if (!orders.some(({ customer }) => customer === 'C-1041')) throw new Error('C-1041 has no order')
  if (orders.filter(({ city, total }) => city === 'Lagos' && total > 300).length < 2)
    throw new Error('Lagos has fewer than 2 orders above 300')
}

async function requireCommit(client: KafkaClient, groupId: string): Promise<void> {
  const offsets = await committedOffsets(client, groupId)
  if (!offsets.some(({ topic, offset }) => topic === 'orders' && offset > 0)) throw new Error(`${groupId} has not committed`)
}
