// One server under Wine for all tests, because it starts slowly there. The clients and the browser run on Linux.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@playwright/test'
import type { Admin } from 'kafkajs'
import { compressionNames } from '../../../broker-core/kafka/env/codec.ts'
import { nodeDisk } from '../../../broker-core/kafka/env/node/disk/disk.ts'
import { readJournal } from '../../../broker-core/kafka/env/postponed/change-journal.ts'
import { batchCompression } from '../../../broker-core/kafka/records/batch-header.ts'
import { freePortRun } from '../../helpers/system/free-ports.ts'
import { kcat } from '../../helpers/clients/kcat.ts'
import { connectWorkbench } from '../../helpers/app/workbench-call.ts'
import { createTestKafka, createTopics, deleteTopic } from '../../helpers/clients/kafkajs-client.ts'
import { longBrokerTimeouts } from '../../helpers/app/shared-serve.ts'
import { inspector, messagesTable, openWorkbench, workbench } from '../../helpers/app/browser-workbench.ts'
import { Installer, linkCommandKey } from './installer.ts'
import { type WindowsProcess, Wine } from './wine.ts'

const dataFolder = 'Jürgen Doe/data'
const logFolder = `${dataFolder}/broker-1`
const overrides = [
  'log.cleaner.backoff.ms=200',
  'log.segment.delete.delay.ms=0',
  'replica.high.watermark.checkpoint.interval.ms=200',
]

let wine: Wine
let server: WindowsProcess
let addresses: { bootstrap: string; workbench: string; pid: number }
let admin: Admin

async function startServer(): Promise<void> {
  const flags = ['--brokers', '1', '--port', String(await freePortRun(3)), '--ui-port', '0', '--data', dataFolder, '--ready-json']
  const properties = [...longBrokerTimeouts, ...overrides.flatMap(property => ['--override', property])]
  server = wine.startNode('src-main/setup/brokerbench.mjs', 'serve', ...flags, ...properties)
  addresses = JSON.parse(await server.firstLine()) as typeof addresses
  admin = createTestKafka(addresses.bootstrap).admin()
  await admin.connect()
}

function createTopic(topic: string, configs: Record<string, string> = {}): Promise<void> {
  const configEntries = Object.entries(configs).map(([name, value]) => ({ name, value }))
  return createTopics(admin, [{ topic, numPartitions: 1, configEntries }])
}

/** Each line is a key, a colon and a value. */
async function produce(topic: string, lines: readonly string[], ...flags: string[]): Promise<void> {
  const result = await kcat(['-P', '-b', addresses.bootstrap, '-t', topic, '-K:', ...flags], lines.join('\n'))
  expect(result).toMatchObject({ status: 0 })
}

async function consume(topic: string): Promise<string[]> {
  const flags = ['-K:', '-e', '-q', '-X', 'check.crcs=true', '-X', 'fetch.wait.max.ms=10']
  const { stdout } = await kcat(['-C', '-b', addresses.bootstrap, '-t', topic, ...flags])
  return stdout.split('\n').filter(Boolean)
}

const createOrders = (count: number) => Array.from({ length: count }, (_, number) => `order-${number}:{"number":${number}}`)
const inLogFolder = (...path: string[]) => join(wine.folder, logFolder, ...path)

test.describe.configure({ mode: 'serial' })
test.beforeAll(async () => {
  wine = new Wine()
  wine.install()
  await startServer()
})
test.afterAll(async () => {
  wine.close()
  await admin?.disconnect()
})

test('starts without the Visual C++ runtime, and says once what to install', async () => {
  await expect.poll(() => server.stderr().match(/install the Microsoft Visual C\+\+ Redistributable/g)).toHaveLength(1)
})

test('decompresses and compresses with every codec', async () => {
  const orders = createOrders(5_000)
  for (const [index, produced] of compressionNames.entries()) {
    // A topic with another codec makes the broker recompress.
    const stored = compressionNames[(index + 1) % compressionNames.length]!
    await createTopic(stored, { 'compression.type': stored === 'none' ? 'uncompressed' : stored })
    await produce(stored, orders, '-z', produced)
    expect(await consume(stored)).toEqual(orders)
    expect(batchCompression(readFileSync(inLogFolder(`${stored}-0`, '00000000000000000000.log')), 0)).toBe(stored)
  }
})

test('compacts a topic', async () => {
  await createTopic('prices', { 'cleanup.policy': 'compact', 'segment.ms': '1', 'min.cleanable.dirty.ratio': '0.01' })
  // Each batch rolls the segment, and the active one is never compacted.
  for (const lines of [['tea:1', 'milk:1'], ['tea:2'], ['rice:1']]) await produce('prices', lines)
  await expect.poll(() => consume('prices')).toEqual(['milk:1', 'tea:2', 'rice:1'])
})

test('deletes a topic just after its segment has rolled', async () => {
  await createTopic('drafts', { 'segment.ms': '1' })
  for (const line of ['a:1', 'b:2']) await produce('drafts', [line])
  await deleteTopic(admin, 'drafts')
  await expect.poll(() => readdirSync(inLogFolder()).filter(name => name.startsWith('drafts'))).toEqual([])
  await createTopic('drafts')
  await produce('drafts', ['c:3'])
  expect(await consume('drafts')).toEqual(['c:3'])
})

test('rejects a topic that differs from another only in case', async () => {
  await createTopic('invoices')
  await produce('invoices', ['a:1'])
  const twin = admin.createTopics({ topics: [{ topic: 'Invoices' }], waitForLeaders: false })
  await expect(twin).rejects.toMatchObject({ errors: [{ type: 'INVALID_TOPIC_EXCEPTION' }] })
  expect(await consume('invoices')).toEqual(['a:1'])
})

test('keeps running while another program has its checkpoint file open', async () => {
  const name = 'replication-offset-checkpoint'
  const readCheckpoint = () => readFileSync(inLogFolder(name), 'utf8')
  await createTopic('scanned')
  const script = 'fs.openSync(process.argv[1]); console.log(String(process.pid)); setInterval(() => {}, 1000)'
  const scannerPid = Number(await wine.startNode('-e', script, `${logFolder}/${name}`).firstLine())
  await produce('scanned', ['a:1'])
  await expect.poll(() => readJournal(inLogFolder(), nodeDisk).pending.map(it => it.to)).toContain(inLogFolder(name))
  await produce('scanned', ['b:2'])
  expect(await consume('scanned')).toEqual(['a:1', 'b:2'])
  expect(readCheckpoint()).not.toMatch(/^scanned 0 [12]/m)
  await wine.kill(scannerPid)
  await expect.poll(readCheckpoint).toMatch(/^scanned 0 2/m)
})

test('saves and restores a snapshot', async () => {
  const calls = await connectWorkbench(addresses.workbench)
  await createTopic('stock')
  await produce('stock', ['before:1'])
  await calls.call('snapshots.save', { connection: 'local', name: 'Monday' })
  await produce('stock', ['after:2'])
  expect(await consume('stock')).toEqual(['before:1', 'after:2'])
  await calls.call('snapshots.restore', { connection: 'local', name: 'Monday' })
  calls.close()
  expect(await consume('stock')).toEqual(['before:1'])
})

test('shows compressed records in the browser', async ({ page }) => {
  await createTopic('orders')
  await produce('orders', createOrders(100), '-z', 'lz4')
  await openWorkbench(page, addresses.workbench)
  await workbench(page).openMessages('orders')
  await messagesTable(page).getByText('order-98').click()
  await expect(inspector(page)).toContainText('"number": 98')
  expect(server.stderr().match(/cannot be loaded/g)).toHaveLength(1)
})

test('recovers every acknowledged record after it was killed', async () => {
  const orders = createOrders(5_000)
  await createTopic('payments')
  await produce('payments', orders)
  await admin.disconnect()
  await wine.kill(addresses.pid)
  await server.exited
  await startServer()
  await produce('payments', ['last:1'])
  expect(await consume('payments')).toEqual([...orders, 'last:1'])
})

// These share the server's Wine prefix, because creating one takes longer than they do.
test.describe('the installer', () => {
  let installer: Installer
  test.beforeAll(() => {
    installer = new Installer(wine)
  })

  for (const { kind, folder, scriptPath, appVariable } of [
    { kind: 'a folder with spaces', folder: 'C:\\My Apps (x64)', scriptPath: 'C:\\My Apps (x64)\\Brokerbench.exe' },
    {
      kind: 'a non-ASCII folder',
      folder: 'C:\\Büro 東京',
      scriptPath: '%BROKERBENCH_APP%',
      appVariable: 'C:\\Büro 東京\\Brokerbench.exe',
    },
  ])
    test(`adds and removes the command and kafka:// links for ${kind}`, () => {
      installer.install(folder)
      expect(installer.readState()).toEqual({
        script: `@setlocal DisableDelayedExpansion\r\n@"${scriptPath}" -- %*\r\n`,
        linkCommand: `"${folder}\\Brokerbench.exe" --open-url -- "%1"`,
        appVariable,
      })
      installer.uninstall(folder)
      expect(installer.readState()).toEqual({})
    })

  test('keeps kafka:// links that another program has taken over', () => {
    installer.install('C:\\Brokerbench')
    expect(wine.run('reg', 'add', linkCommandKey, '/ve', '/d', 'other.exe', '/f')).toBe(0)
    installer.uninstall('C:\\Brokerbench')
    expect(installer.readState()).toEqual({ linkCommand: 'other.exe' })
  })
})
