import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { projectFolder, removeDataFolder, startServe } from '../helpers/app/serve-process.ts'

const nodeArgs = ['--import', new URL('../helpers/fakes/mirrored-network-preload.mjs', import.meta.url).href]

it('starts on the chosen ports, and knows a killed cluster, although closed ports do not refuse connections', async () => {
  const serve = await startServe({ nodeArgs })
  onTestFinished(async () => {
    await serve.stop()
    removeDataFolder(serve.dataFolder)
  })
  const commands = join(projectFolder, 'out', 'main', 'kafka-commands.js')
  const listFaults = () =>
    spawnSync(process.execPath, [...nodeArgs, commands, 'faults', 'list', '--data', serve.dataFolder], { encoding: 'utf8' })
  expect(listFaults()).toMatchObject({ status: 0 })
  await serve.stop('SIGKILL')
  expect(listFaults()).toMatchObject({ status: 1, stderr: expect.stringContaining('no cluster is running') })
})
