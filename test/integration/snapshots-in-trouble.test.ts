import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { openDataDirectory } from '../../src-main/local-cluster/data/data-directory.ts'
import { brokersInThreads, brokerThreadEntry } from '../../src-main/local-cluster/brokers/broker-thread.ts'
import { realVolume } from '../../src-main/local-cluster/snapshots/linked-copy.ts'
import { kcat } from '../helpers/clients/kcat.ts'
import { newDataFolder, projectFolder, removeDataFolder, type ServeProcess, startServe } from '../helpers/app/serve-process.ts'
import { openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'
import { runCli } from '../helpers/app/run-cli.ts'

/** A whole request, of version 0. */
const apiVersions = '0000000a0012000000000001ffff'

function folderOfTest(): string {
  const folder = newDataFolder()
  onTestFinished(() => removeDataFolder(folder))
  return folder
}

async function served(dataFolder: string, nodeArgs: readonly string[] = [], args: readonly string[] = []) {
  const serve = await startServe({ dataFolder, args: ['--brokers', '2', '--no-ui', ...args], nodeArgs })
  onTestFinished(async () => void (await serve.stop('SIGKILL')))
  return serve
}

const snapshots = ({ dataFolder }: ServeProcess, ...words: string[]) => runCli(['snapshots', ...words, '--data', dataFolder])
const write = ({ bootstrap }: ServeProcess, value: string) => kcat(['-b', bootstrap, '-P', '-t', 'orders'], `${value}\n`)
const read = async ({ bootstrap }: { readonly bootstrap: string }) =>
  (await kcat(['-b', bootstrap, '-C', '-e', '-q', '-t', 'orders', '-X', 'fetch.wait.max.ms=10'])).stdout

it('kill -9 before any step of a restore leaves the old cluster, or the restored one with the old one saved', async () => {
  const original = folderOfTest()
  const first = await served(original)
  await write(first, 'saved')
  expect((await snapshots(first, 'save', 'seeded')).stdout).toMatch(/^Saved “seeded”/)
  await write(first, 'later')
  expect((await snapshots(first, 'list')).stdout).toMatch(/^“seeded”, saved .* Since then: 1 new record\.\n$/)
  await first.stop()

  const outcomes: string[] = []
  for (let step = 1; step <= 10; step += 1) {
    const folder = folderOfTest()
    cpSync(original, folder, { recursive: true })
    const killed = await served(folder, ['--import', `${new URL('killed-at-rename.mjs', import.meta.url).href}?${step}`])
    expect((await snapshots(killed, 'restore', 'seeded')).status).toBe(1)
    await killed.stop('SIGKILL')
    const isNoted = readFileSync(join(folder, 'cluster.json'), 'utf8').includes('restoring')
    // What older releases do first.
    const open = () =>
      openDataDirectory(
        folder,
        { brokers: undefined },
        () => undefined,
        () => undefined,
      )
    if (isNoted) expect(open).toThrow('written by a newer version')

    const history = join(folder, 'timeline', 'local', 'from-before')
    mkdirSync(history, { recursive: true })
    // Only the run that is killed needs a process of its own.
    const next = await openLocalWorkbench(folder, { port: 0 })
    onTestFinished(next.close)
    await next.start()
    expect(existsSync(history)).toBe(!isNoted)
    outcomes.push(await read(next.host))
    expect(readdirSync(join(folder, 'snapshots'))).toHaveLength(isNoted ? 2 : 1)
    if (isNoted) {
      await next.call('snapshots.restore', { name: 'Before restore 1' })
      expect(await read(next.host)).toBe('saved\nlater\n')
    }
    await next.close()
  }
  expect(outcomes).toEqual([...Array(4).fill('saved\nlater\n'), ...Array(6).fill('saved\n')])
}, 600_000)

it('on a full disk, nothing changes and the brokers keep running', async ({ skip }) => {
  const folder = folderOfTest()
  skip(spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=32m', 'tmpfs', folder]).status !== 0, 'mounting a disk needs root on Linux')
  onTestFinished(() => void spawnSync('umount', ['-l', folder]))
  // Without a reserve there is no spare file either, so the disk stays completely full.
  const serve = await served(folder, [], ['--override', 'brokerbench.log.reserve.bytes=0'])
  await write(serve, 'saved')
  await snapshots(serve, 'save', 'seeded')
  await write(serve, 'later')
  expect(() => writeFileSync(join(folder, 'filler'), Buffer.alloc(40_000_000))).toThrow('ENOSPC')
  for (const words of [
    ['save', 'other'],
    ['restore', 'seeded'],
  ])
    expect(await snapshots(serve, ...words)).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('the disk has 0 B free'),
    })
  rmSync(join(folder, 'filler'))
  expect([await read(serve), readdirSync(join(folder, 'snapshots')).length]).toEqual(['saved\nlater\n', 1])
  await snapshots(serve, 'restore', 'seeded')
  expect(await read(serve)).toBe('saved\n')
  await serve.stop()
  expect(() => writeFileSync(join(folder, 'filler'), Buffer.alloc(40_000_000))).toThrow('ENOSPC')
  await expect(served(folder)).rejects.toThrow(`cannot write to ${folder}: the disk is full; free some space`)
})

it('brokers send no responses while their files are copied', async () => {
  const answered: boolean[] = []
  const freeBytes = (path: string) => {
    const connect = `net.connect(${bench.host.shape.ports[0]}, '127.0.0.1').on('data', () => process.exit(0))`
    // Only the absence of a response has to be waited for, and the time counts from the request, however long the process takes to start.
    const giveUp = `.on('connect', () => setTimeout(() => process.exit(1), ${answered.length === 0 ? 60_000 : 1_000}))`
    const request = `.write(Buffer.from('${apiVersions}', 'hex'))`
    answered.push(spawnSync(process.execPath, ['-e', connect + giveUp + request]).status === 0)
    return realVolume.freeBytes(path)
  }
  const { run } = brokersInThreads(join(projectFolder, 'out', 'main', brokerThreadEntry))
  const bench = await openLocalWorkbench(folderOfTest(), { brokers: 1, port: 0, volume: { ...realVolume, freeBytes } }, run)
  onTestFinished(bench.close)
  await bench.host.start()
  await bench.call('snapshots.save', { name: 'seeded' })
  // The space is checked before the brokers are held, and again before the copy.
  expect(answered).toEqual([true, false])
})
