import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { newUser } from './project-user.ts'

it('restarts only an older release, with its data and flags, and not for a faulty file', { timeout: 240_000 }, async () => {
  const { home, run, write, up, browse } = newUser()
  const project = 'format: 5\ntopics: [orders]\nseeds: [{topic: orders, records: [{value: first}]}]'
  const runningPath = join(home, 'shop', '.brokerbench', 'running.json')
  const pretendRelease = (version: string) =>
    writeFileSync(runningPath, JSON.stringify({ ...(JSON.parse(readFileSync(runningPath, 'utf8')) as object), version }))
  write('shop', project)
  const { pid } = JSON.parse(
    (await up('shop', ['--port', '0', '--no-ui', '--fresh', '--override', 'ssl.key.password=hunter2'])).stdout,
  ) as { pid: number }

  pretendRelease('999.0.0')
  const besideNewer = await run('shop', 'up', '--ready-json')
  expect(besideNewer).toMatchObject({ status: 0, stderr: expect.stringContaining('Update this installation') })
  expect(JSON.parse(besideNewer.stdout)).toMatchObject({ pid })

  pretendRelease('0.6.0')
  write('shop', project.replace('[orders]', '[{name: orders, replicationFactor: 3}]'))
  expect(await run('shop', 'up')).toMatchObject({ status: 1, stderr: expect.not.stringContaining('Restarting') })
  write('shop', project)
  const restarted = await run('shop', 'up', '--ready-json')
  expect(restarted).toMatchObject({ status: 0, stderr: expect.stringMatching(/Restarting.*0\.6\.0[^]*--no-ui/) })
  expect(restarted.stderr).not.toMatch(/was reset|hunter2/)
  expect(JSON.parse(restarted.stdout)).not.toMatchObject({ pid })
  expect(JSON.parse(restarted.stdout)).not.toHaveProperty('workbench')
  expect(await browse('shop', 'orders')).toMatchObject({ stdout: 'first\n' })
})
