import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { asAdministrator } from '../../src-main/admin/brokers/secured-clients.ts'
import { kcat } from '../helpers/clients/kcat.ts'
import { newDataFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'
import { runCli } from '../helpers/app/run-cli.ts'

async function openCluster(folder: string, isSecured = false) {
  const bench = await openLocalWorkbench(folder, { brokers: 1, port: 0, security: isSecured ? { names: [] } : undefined })
  onTestFinished(bench.close)
  await bench.start()
  const target = ['-b', bench.host.bootstrap, '-t', 'orders']
  return {
    bench,
    produce: (value: string) => kcat([...target, '-P'], `${value}\n`),
    consume: async () => (await kcat([...target, '-C', '-e', '-q', '-X', 'fetch.wait.max.ms=10'])).stdout,
  }
}

async function seedCluster({ isSecured = false } = {}) {
  const folder = newDataFolder()
  onTestFinished(() => removeDataFolder(folder))
  const { bench, produce } = await openCluster(folder, isSecured)
  await produce('saved')
  await bench.call('snapshots.save', { name: 'seeded' })
  await produce('later')
  return { folder, bench, run: (...words: string[]) => runCli([...words, '--data', folder]) }
}

const editFile = (path: string, from: string | RegExp, to: string) =>
  writeFileSync(path, readFileSync(path, 'utf8').replace(from, to))

it('restores a cluster whose files are all zero-filled, with the current passwords and without its history', async () => {
  const { folder, bench, run } = await seedCluster({ isSecured: true })
  await bench.close()
  editFile(join(folder, 'security/security.json'), bench.host.shape.security?.administrator.password ?? '', 'changed-since')
  const brokerFiles = readdirSync(join(folder, 'broker-1'), { recursive: true, encoding: 'utf8' }).map(it => `broker-1/${it}`)
  for (const path of ['cluster.json', ...brokerFiles].map(it => join(folder, it)))
    if (statSync(path).isFile()) writeFileSync(path, Buffer.alloc(statSync(path).size))
  const history = join(folder, 'lag-history', 'local')
  mkdirSync(history, { recursive: true })

  expect(await run('doctor')).toMatchObject({ status: 2, stderr: expect.stringContaining('snapshots restore seeded --data') })
  expect((await run('snapshots', 'list')).stdout).toMatch(/^“seeded”.* Since then: unknown\.\n$/)
  expect(await run('snapshots', 'restore', 'seeded')).toMatchObject({
    status: 0,
    stdout: expect.stringContaining('Before restore 1'),
  })
  expect(existsSync(history)).toBe(false)
  expect(readFileSync(join(folder, 'audit.jsonl'), 'utf8')).toContain('from snapshot seeded')

  const restored = await openCluster(folder)
  expect(await restored.consume()).toBe('saved\n')
  const { topics } = await asAdministrator(restored.bench.host.shape, client => client.refresh(null))
  expect([...topics.keys()]).toContain('orders')
})

it('changes nothing while the directory may be in use, and cancels an interrupted reset', async () => {
  const { folder, bench, run } = await seedCluster()
  // This cluster has no control socket, like one in another container.
  for (const action of ['restore', 'remove'])
    expect(await run('snapshots', action, 'seeded')).toMatchObject({ status: 1, stderr: expect.stringContaining('is in use') })
  await bench.close()
  expect((await run('snapshots', 'list')).stdout).toContain('Since then: 1 new record.')
  editFile(join(folder, 'broker-1/__cluster_metadata-0/00000000000000000000.log'), /./gs, '\0')
  expect((await run('snapshots', 'list')).stdout).toContain('Since then: unknown.')
  editFile(join(folder, 'cluster.json'), /"isResetting": ?false/, '"isResetting": true')
  expect((await run('snapshots', 'restore', 'seeded')).status).toBe(0)
  expect((await run('snapshots', 'remove', 'seeded')).stdout).toBe('Removed “seeded”.\n')
  expect(await (await openCluster(folder)).consume()).toBe('saved\n')
})

it('the app restores a snapshot after its brokers have failed to start', async () => {
  const { folder, bench } = await seedCluster()
  await bench.close()
  editFile(join(folder, 'broker-1/meta.properties'), bench.host.shape.clusterId, 'MkU3OEVBNTcwNTJENDM2Qg')
  const failed = await openLocalWorkbench(folder, { port: 0 })
  onTestFinished(failed.close)
  await expect(failed.start()).rejects.toThrow('MkU3OEVBNTcwNTJENDM2Qg')
  expect(await failed.call('snapshots.list', {})).toMatchObject([{ name: 'seeded', problem: null }])
  await failed.call('snapshots.restore', { name: 'seeded' })
  expect(failed.host.view.value.state).toBe('running')
})
