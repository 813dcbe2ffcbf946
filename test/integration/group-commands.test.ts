// Covers: src-main/cli/kafka/groups/ src-main/cli/own/lag/
import { afterAll, beforeAll, expect, it } from 'vitest'
import { shimsOf } from '../../src-main/cli/own/install-shims.ts'
import { runCli } from '../helpers/app/run-cli.ts'
import { startCluster } from '../helpers/clusters/in-process-cluster.ts'

let cluster: Awaited<ReturnType<typeof startCluster>>
const run = (line: string) =>
  runCli([...line.split(' '), '--bootstrap-server', cluster.bootstrap.map(({ host, port }) => `${host}:${port}`).join()])

beforeAll(async () => {
  cluster = await startCluster({ brokers: 1, properties: { 'offsets.topic.num.partitions': '1' } })
  await run('topics --create --topic orders')
})
afterAll(() => cluster.close())

it.each([
  '--delete --group nobody',
  '--delete-offsets --group nobody --topic orders',
  '--reset-offsets --group billing --topic missing --to-earliest --execute',
])('consumer-groups %s fails, except under the name of Kafka’s script', async words => {
  const shimCommand = /'program' (.*) "\$@"/.exec(shimsOf('consumer-groups', ['program'])[0]?.content ?? '')?.[1]
  const direct = await run(`consumer-groups ${words}`)
  expect(direct.status).toBe(1)
  expect(await run(`${shimCommand} ${words}`)).toEqual({ ...direct, status: 0 })
})

it('escapes the control characters of a group’s name in tables and messages', async () => {
  const group = 'bill\u001b[31m\ning\r'
  expect((await run(`consumer-groups --reset-offsets --group ${group} --topic orders --to-earliest --execute`)).status).toBe(0)
  expect((await run('lag')).stdout).toContain(String.raw`bill\u001b[31m\u000aing\u000d orders`)
  expect((await run('lag --group no\u001b[2J')).stderr).toContain(String.raw`no\u001b[2J`)
})
