import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { newDataFolder, removeDataFolder, startServe } from '../helpers/app/serve-process.ts'
import { freePortRun } from '../helpers/system/free-ports.ts'

const settings = { version: 1, theme: 'system', density: 'compact', timeZone: 'system', window: {}, profiles: [] }

it('starts without the registry of --registry while its port is busy, and with it once the port is free', async () => {
  const registryPort = await freePortRun(1)
  const other = createServer().listen(registryPort, '127.0.0.1')
  await once(other, 'listening')
  const dataFolder = newDataFolder()
  onTestFinished(() => removeDataFolder(dataFolder))
  writeFileSync(join(dataFolder, 'settings.json'), JSON.stringify({ ...settings, registryPort }))
  const start = async () => {
    const serve = await startServe({ dataFolder, args: ['--registry', '--brokers', '1', '--no-ui'] })
    onTestFinished(async () => void (await serve.stop()))
    return serve
  }

  const without = await start().finally(() => other.close())
  expect(without.readyLine).not.toContain('registry=')
  await expect.poll(() => without.stderr()).toContain(`port ${registryPort} is in use`)
  await without.stop()

  const url = `http://127.0.0.1:${registryPort}`
  expect((await start()).readyLine).toContain(`registry=${url}`)
  expect(await (await fetch(`${url}/subjects`)).json()).toEqual([])
})
