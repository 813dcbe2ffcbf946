import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { listImportJournals } from '../../src-main/settings/directories.ts'
import { type FileRules, RuledFolder, ruleSets } from '../helpers/fakes/ruled-folder.ts'
import { batchAt, topicOf, writeBundle } from '../helpers/data/slices.ts'
import { openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'

const connection = 'local'
const never = new AbortController().signal

async function finish(stream: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of stream);
}

/** A broker in this thread, so that the rules apply to it too, with the topic `orders` from a bundle. */
async function startUnder(rules: FileRules) {
  const folder = new RuledFolder(rules)
  const overrides = { 'offsets.topic.num.partitions': '1' }
  const bench = await openLocalWorkbench(folder.path, { brokers: 1, port: 0, overrides })
  onTestFinished(bench.close)
  await bench.start()
  async function importTopics(...names: string[]): Promise<void> {
    const topics = names.map(name => topicOf(name, [[0, 1]], { 'retention.ms': '-1' }))
    const path = await writeBundle(
      join(folder.path, 'test.bundle'),
      { topics },
      names.map(name => [name, 0, [batchAt(0, [`of ${name}`])]]),
    )
    await finish(bench.stream('slices.open', { path, names: {} }, never))
  }
  const exportPath = join(folder.path, 'exports', 'orders.csv')
  async function exportOrders(): Promise<string> {
    await finish(
      bench.stream('transfer.export', { connection, topic: 'orders', format: 'csv', path: exportPath, overwrite: true }, never),
    )
    return readFileSync(exportPath, 'utf8')
  }
  const topics = async () =>
    (await bench.callAsMcp('topics.metadata', { connection }))
      .map(({ name }) => name)
      .filter(name => !name.startsWith('_'))
      .sort()
  await importTopics('orders')
  return { ...bench, folder, importTopics, exportPath, exportOrders, topics }
}

it.each(Object.entries(ruleSets))('imports, exports, restores and resets work on %s', async (_name, rules) => {
  const { call, host, folder, importTopics, exportOrders, topics } = await startUnder(rules)
  await call('snapshots.save', { name: 'seeded' })
  await expect(importTopics('Orders')).rejects.toThrow('the topics “orders” and “Orders” differ only in case')
  await expect(importTopics('bills', 'BILLS')).rejects.toThrow('the topics “bills” and “BILLS” differ only in case')
  await importTopics('later')
  expect([await topics(), await listImportJournals(folder.path)]).toEqual([['later', 'orders'], []])
  await host.reset()
  await call('snapshots.restore', { name: 'seeded' })
  expect([await topics(), await exportOrders()]).toEqual([['orders'], expect.stringContaining('of orders')])
})

it('a file that stays locked fails a restore or an export, which lose nothing and succeed afterwards', async () => {
  const { call, folder, importTopics, exportPath, exportOrders, topics } = await startUnder(ruleSets.Windows)
  await call('snapshots.save', { name: 'seeded' })
  await importTopics('later')
  const exported = await exportOrders()
  const unlockExport = folder.lock(exportPath)
  const unlockBroker = folder.lock(join(folder.path, 'broker-1', 'meta.properties'))
  await expect(call('snapshots.restore', { name: 'seeded' })).rejects.toThrow(`${join(folder.path, 'broker-1')} is in use`)
  expect(await topics()).toEqual(['later', 'orders'])
  await expect(exportOrders()).rejects.toThrow(`${exportPath} is in use`)
  expect([readdirSync(join(folder.path, 'exports')), readFileSync(exportPath, 'utf8')]).toEqual([['orders.csv'], exported])
  unlockExport()
  unlockBroker()
  await call('snapshots.restore', { name: 'seeded' })
  expect([await topics(), await exportOrders()]).toEqual([['orders'], exported])
})
