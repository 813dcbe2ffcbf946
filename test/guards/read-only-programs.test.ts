import { spawn } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Partitioners } from 'kafkajs'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { createTestKafka } from '../helpers/clients/kafkajs-client.ts'
import { createBrokerRequester, describeTopic } from '../helpers/clients/broker-requests.ts'
import { createWithKafkajs } from '../helpers/clients/kafkajs-topic.ts'
import { newDataFolder, projectFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { type Agent, startAgent } from '../helpers/app/mcp-agent.ts'
import { type RecordedCluster, startRecordedCluster } from '../helpers/clusters/recorded-cluster.ts'
import { runCli } from '../helpers/app/run-cli.ts'
import { moveDataDirectory } from '../helpers/system/platform.ts'

// The proxy and the MCP server read saved connections themselves, without the app's dispatcher, so they run as processes here.
// Every command and every tool is tried in `test/integration`: `read-only-commands.test.ts` and `read-only-mcp.test.ts`.
const home = newDataFolder()
const { env, dataDirectory } = moveDataDirectory(home)
let cluster: RecordedCluster
let port: number

beforeAll(async () => {
  cluster = await startRecordedCluster()
  port = Number(cluster.bootstrap.split(':')[1])
  await createWithKafkajs(cluster.bootstrap, { topic: 'orders' })
  mkdirSync(dataDirectory, { recursive: true })
})
afterAll(async () => {
  await cluster.close()
  removeDataFolder(home)
})

const findProgram = (name: string) => join(projectFolder, 'out', 'main', `${name}.js`)

function saveConnection({ readOnly }: { readonly readOnly: boolean }): void {
  const profiles = [{ id: 'c1', name: 'staging', bootstrap: [cluster.bootstrap], colour: null, readOnly, security: null }]
  writeFileSync(join(dataDirectory, 'settings.json'), JSON.stringify({ profiles }))
}

it('the proxy keeps a saved connection read-only, and follows its switch', async () => {
  saveConnection({ readOnly: true })
  const proxy = spawn(process.execPath, [findProgram('proxy'), '-c', 'staging'], {
    env: { ...process.env, ...env, TMPDIR: home },
  })
  onTestFinished(() => void proxy.kill('SIGKILL'))
  let output = ''
  for (const stream of [proxy.stdout, proxy.stderr]) stream.on('data', part => (output += String(part)))
  const readyLine = /^ready bootstrap=(\S+)\n/m
  await expect.poll(() => output).toMatch(readyLine)
  const kafka = createTestKafka(readyLine.exec(output)?.[1] ?? '', { retry: { retries: 0 } })
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
  const talk = createBrokerRequester()
  onTestFinished(async () => {
    talk.close()
    await producer.disconnect()
  })
  await producer.connect()
  const send = (topic: string) => producer.send({ topic, messages: [{ value: 'x' }] })

  await expect(send('orders')).rejects.toThrow('Topic authorization failed')
  await expect.poll(() => output).toContain('refused Produce: the connection is read-only')
  await expect(send('new')).rejects.toThrow('does not host this topic')
  expect(await describeTopic(talk, port, 'new')).toBeUndefined()
  saveConnection({ readOnly: false })
  await expect.poll(() => send('orders'), { interval: 100 }).toMatchObject([{ baseOffset: '0' }])
})

it.each([
  'console-producer --topic orders',
  'produce orders --value x',
  'topics --delete --topic orders',
  'consumer-groups --reset-offsets --group billing --topic orders --to-earliest --execute',
])('the CLI sends no write on a read-only connection: %s', async line => {
  saveConnection({ readOnly: true })
  cluster.takeWrites()
  const { status, stderr } = await runCli([...line.split(' '), '-c', 'staging'], 'x\n', { environment: name => env[name] })
  expect(stderr).toMatch(/staging is (a )?read-only/)
  expect(status).not.toBe(0)
  expect(cluster.takeWrites()).toEqual([])
})

async function startMcp(options: readonly string[]): Promise<Agent> {
  const agent = await startAgent(['-c', 'staging', ...options], env)
  onTestFinished(() => agent.client.close())
  return agent
}

it('MCP offers no tool that writes without --allow-writes', async () => {
  saveConnection({ readOnly: false })
  const { tools } = await (await startMcp([])).client.listTools()
  expect(tools.map(it => it.name)).toContain('read_records')
  expect(tools.filter(it => it.annotations?.readOnlyHint !== true)).toEqual([])
})

it('MCP keeps a saved connection read-only with --allow-writes', async () => {
  saveConnection({ readOnly: true })
  cluster.takeWrites()
  const agent = await startMcp(['--allow-writes'])
  const { failure } = await agent.call('produce', { topic: 'orders', value: 'x' })
  expect(failure).toContain('the connection staging is read-only')
  expect(cluster.takeWrites()).toEqual([])
})
