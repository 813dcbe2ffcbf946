import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { describeTopics } from '../../broker-core/client/admin/topics.ts'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { listImportJournals } from '../../src-main/settings/directories.ts'
import { batchAt, topicOf, writeBundle } from '../helpers/data/slices.ts'
import { newDataFolder, projectFolder, removeDataFolder, startServe } from '../helpers/app/serve-process.ts'

it('the start after kill -9 during an import removes its topic and schema, and says so', async () => {
  const folder = newDataFolder()
  onTestFinished(() => removeDataFolder(folder))
  const dataFolder = join(folder, 'data')
  const versions = [{ subject: 'orders-value', version: 1 }]
  const schemas = [{ id: 7, type: 'AVRO' as const, schema: '"string"', references: [], versions }]
  const groups = [
    { name: 'billing', kind: 'consumer' as const, positions: [{ topic: 'orders', partition: 0, offset: 1, metadata: '' }] },
  ]
  const contents = { topics: [topicOf('orders', [[0, 2]])], schemas, groups }
  const bundle = await writeBundle(join(folder, 'orders.bundle'), contents, [['orders', 0, [batchAt(0, ['a', 'b'])]]])

  // A single broker cannot create this offsets topic, so the import waits for a group coordinator.
  const stall = ['--brokers', '1', '--override', 'offsets.topic.replication.factor=3']
  const ports = ['--port', '0', '--ui-port', '0', '--registry-port', '0']
  const args = [join(projectFolder, 'out/main/open.js'), bundle, '--data', dataFolder, ...ports, ...stall]
  const importing = spawn(process.execPath, args, { stdio: 'ignore' })
  const exited = once(importing, 'exit')
  onTestFinished(() => void importing.kill('SIGKILL'))
  const steps = async () => (await listImportJournals(dataFolder)).map(path => readFileSync(path, 'utf8')).join()
  await expect.poll(steps, { timeout: 60_000 }).toContain('billing')
  importing.kill('SIGKILL')
  await exited

  const serve = await startServe({ dataFolder, args: ['--no-ui', '--registry-port', '0'] })
  const client = createClient({ bootstrap: serve.bootstrap, clientId: 'test' }, nodeEnv())
  onTestFinished(async () => void (await client.close().then(() => serve.stop())))
  await expect
    .poll(() => serve.stderr())
    .toContain('Interrupted import: Removed topic orders; new schema versions of subject orders-value.')
  expect(await describeTopics(client, ['orders'])).toEqual([])
  const registry = /registry=(\S+)/.exec(serve.readyLine)?.[1]
  expect(await (await fetch(`${registry}/subjects?deleted=true`)).json()).toEqual([])
  expect(await steps()).toBe('')
})
