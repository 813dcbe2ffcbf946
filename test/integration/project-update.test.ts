import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { startServe } from '../helpers/app/serve-process.ts'
import { newUser } from './project-user.ts'

/** 0.5.0 publishes no version. */
function pretendRelease(dataFolder: string, version: string | undefined): void {
  const path = join(dataFolder, 'running.json')
  writeFileSync(path, JSON.stringify({ ...(JSON.parse(readFileSync(path, 'utf8')) as object), version }))
}

it('restarts only an older release, with its data and flags, and not for a faulty file', { timeout: 240_000 }, async () => {
  const { home, run, write, up, browse } = newUser()
  const project = 'format: 5\ntopics: [orders]\nseeds: [{topic: orders, records: [{value: first}]}]'
  const dataFolder = join(home, 'shop', '.brokerbench')
  write('shop', project)
  const { pid } = JSON.parse(
    (await up('shop', ['--port', '0', '--no-ui', '--fresh', '--override', 'ssl.key.password=hunter2'])).stdout,
  ) as { pid: number }

  pretendRelease(dataFolder, '999.0.0')
  const besideNewer = await run('shop', 'up', '--ready-json')
  expect(besideNewer).toMatchObject({ status: 0, stderr: expect.stringContaining('Update this installation') })
  expect(JSON.parse(besideNewer.stdout)).toMatchObject({ pid })

  pretendRelease(dataFolder, '0.6.0')
  write('shop', project.replace('[orders]', '[{name: orders, replicationFactor: 3}]'))
  expect(await run('shop', 'up')).toMatchObject({ status: 1, stderr: expect.not.stringContaining('Restarting') })
  write('shop', project)
  const restarted = await run('shop', 'up', '--ready-json')
  expect(restarted).toMatchObject({ status: 0, stderr: expect.stringMatching(/Restarting.*0\.6\.0[^]*--no-ui/) })
  expect(restarted.stderr).not.toMatch(/was reset|hunter2/)
  expect(JSON.parse(restarted.stdout)).not.toMatchObject({ pid })
  expect(JSON.parse(restarted.stdout)).not.toHaveProperty('workbench')

  pretendRelease(dataFolder, undefined)
  expect(await run('shop', 'up')).toMatchObject({ status: 0, stderr: expect.stringMatching(/Restarting.*0\.5\.0/) })
  expect(await browse('shop', 'orders')).toMatchObject({ stdout: 'first\n' })
})

it('applies nothing to a cluster of 0.5.0 that it cannot restart', async () => {
  const { home, run, write } = newUser()
  const serve = await startServe({ dataFolder: join(home, 'data') })
  onTestFinished(async () => void (await serve.stop()))
  write('shop', 'format: 5\ntopics: [orders]')
  pretendRelease(serve.dataFolder, undefined)
  const result = await run('shop', 'up', '--data', serve.dataFolder)
  expect(result).toMatchObject({ status: 1, stderr: expect.stringMatching(/0\.5\.0.*restart the app.*\n$/) })
})
