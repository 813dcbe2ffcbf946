import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka, logLevel } from 'kafkajs'
import { expect, it, onTestFinished } from 'vitest'
import { startLibraryCluster } from '../helpers/clusters/library-cluster.ts'
import { newDataFolder, projectFolder, removeDataFolder, startServe } from '../helpers/app/serve-process.ts'

/**
 * Every later release must open this file, so it never changes. kcat wrote the records with lz4, and `brokerbench slice` took the
 * offsets 48100 to 48130 of orders-0, with a JSON schema and the group billing at 48120.
 */
const from = join(projectFolder, 'test', 'fixtures', 'bundles', 'format-1.bundle')

async function adminOf(bootstrap: string) {
  const kafka = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.NOTHING })
  const admin = kafka.admin()
  await admin.connect()
  onTestFinished(() => admin.disconnect())
  const state = async () => ({
    ranges: (await admin.fetchTopicOffsets('orders')).map(it => `${it.partition}: ${it.low}..${it.high}`).sort(),
    position: (await admin.fetchOffsets({ groupId: 'billing' }))[0]?.partitions.find(it => it.partition === 0)?.offset,
  })
  return { admin, kafka, state }
}

const asSliced = { ranges: ['0: 48100..48131', '1: 0..0'], position: '48120' }

it('starts a test cluster from a bundle of format 1, and comes back to it with each reset', async () => {
  const cluster = await startLibraryCluster({ from, topics: ['orders', 'invoices'] })
  const { admin, kafka, state } = await adminOf(cluster.bootstrap)
  expect(await state()).toEqual(asSliced)
  expect(await (await fetch(`${cluster.schemaRegistryUrl}/schemas/ids/1`)).json()).toMatchObject({ schemaType: 'JSON' })
  const producer = kafka.producer()
  await producer.connect()
  const [sent] = await producer.send({ topic: 'orders', messages: [{ partition: 0, value: 'more' }] })
  await producer.disconnect()
  expect(sent?.baseOffset).toBe('48131')

  await cluster.reset()
  expect(await state()).toEqual(asSliced)
  expect(await admin.listTopics()).toContain('invoices')
})

it('refuses to start from a bundle that is cut short', async () => {
  const folder = newDataFolder()
  onTestFinished(() => removeDataFolder(folder))
  writeFileSync(join(folder, 'cut.bundle'), readFileSync(from).subarray(0, 700))
  await expect(startLibraryCluster({ from: join(folder, 'cut.bundle') })).rejects.toThrow(/cut\.bundle is cut short.*Download/)
})

it('is ready with `brokerbench open` only when the bundle is in the cluster', async () => {
  const serve = await startServe({ open: from, args: ['--brokers', '1', '--ui-port', '0', '--registry-port', '0'] })
  onTestFinished(async () => {
    await serve.stop()
    removeDataFolder(serve.dataFolder)
  })
  expect(await (await adminOf(serve.bootstrap)).state()).toEqual(asSliced)
})
