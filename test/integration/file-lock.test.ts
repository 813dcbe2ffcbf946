// The flock program is the oracle. Like a process in another container, it sees only the file lock.
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { lockFile } from '../../broker-core/kafka/env/node/disk/disk-lock.ts'
import { newDataFolder, removeDataFolder, startServe } from '../helpers/app/serve-process.ts'

const isLocked = (path: string) => spawnSync('flock', ['-n', path, 'true']).status === 1

function createFolder() {
  const dataFolder = newDataFolder()
  onTestFinished(() => removeDataFolder(dataFolder))
  return { dataFolder, path: join(dataFolder, '.lock') }
}

describe.runIf(process.platform === 'linux')('the file lock', () => {
  it('outlasts other descriptors of its file, and is not inherited', async () => {
    const { path } = createFolder()
    const lock = lockFile(path)
    const child = spawn('cat')
    onTestFinished(() => void child.kill())
    child.stdin.write('started')
    await once(child.stdout, 'data')
    readFileSync(path)
    expect(isLocked(path)).toBe(true)
    lock?.release()
    expect(isLocked(path)).toBe(false)
  })

  it('excludes both ways without native modules too, outlasts its deletion, and ends with kill -9', async () => {
    const { dataFolder, path } = createFolder()
    const start = async () => {
      const serve = await startServe({ dataFolder, nodeArgs: ['--no-addons'], args: ['--brokers', '1', '--no-ui'] })
      onTestFinished(async () => void (await serve.stop('SIGKILL')))
      return serve
    }
    const fd = openSync(path, 'w')
    spawnSync('flock', ['0'], { stdio: [fd] })
    expect(lockFile(path)).toBeUndefined()
    await expect(start()).rejects.toThrow('is in use by another Brokerbench')
    closeSync(fd)
    const serve = await start()
    expect([path, join(dataFolder, 'broker-1', '.lock')].map(isLocked)).toEqual([true, true])
    for (const file of [path, join(dataFolder, 'broker-1', '.lock')]) rmSync(file)
    expect(isLocked(dataFolder)).toBe(true)
    await expect(start()).rejects.toThrow('is in use by another Brokerbench')
    await serve.stop('SIGKILL')
    expect([path, dataFolder].map(isLocked)).toEqual([false, false])
  })
})
