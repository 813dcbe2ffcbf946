import { spawn } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Client } from '@modelcontextprotocol/client'
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio'
import { Partitioners } from 'kafkajs'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { createTestKafka } from '../e2e/kafka-client.ts'
import { conversation, describeTopic } from '../helpers/broker-conversation.ts'
import { type InProcessCluster, startCluster } from '../helpers/in-process-cluster.ts'
import { createWithKafkajs } from '../helpers/kafkajs-topic.ts'
import { newDataFolder, projectFolder, removeDataFolder } from '../helpers/serve-process.ts'
import { moveDataDirectory } from '../helpers/platform.ts'

// The proxy and the MCP server read saved connections themselves, without the app's dispatcher, so they run as processes here.
const home = newDataFolder()
const { env, dataDirectory } = moveDataDirectory(home)
let cluster: InProcessCluster
let port: number

beforeAll(async () => {
  cluster = await startCluster({ brokers: 1, properties: { 'auto.create.topics.enable': 'true' } })
  port = cluster.bootstrap[0]?.port ?? 0
  await createWithKafkajs(`127.0.0.1:${port}`, { topic: 'orders' })
  mkdirSync(dataDirectory, { recursive: true })
})
afterAll(async () => {
  await cluster.close()
  removeDataFolder(home)
})

const findProgram = (name: string) => join(projectFolder, 'out', 'main', `${name}.js`)

function saveConnection({ readOnly }: { readonly readOnly: boolean }): void {
  const profiles = [{ id: 'c1', name: 'staging', bootstrap: [`127.0.0.1:${port}`], colour: null, readOnly, security: null }]
  writeFileSync(join(dataDirectory, 'settings.json'), JSON.stringify({ profiles }))
}

async function startAgent(): Promise<Client> {
  const agent = new Client({ name: 'test', version: '1' })
  const args = [findProgram('kafka-commands'), 'mcp', '-c', 'staging']
  onTestFinished(() => agent.close())
  await agent.connect(new StdioClientTransport({ command: process.execPath, args, env }))
  return agent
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
  const talk = conversation()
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

it('MCP offers no tool that writes without --allow-writes', async () => {
  saveConnection({ readOnly: false })
  const { tools } = await (await startAgent()).listTools()
  expect(tools.map(tool => tool.name)).toContain('read_records')
  expect(tools.filter(tool => tool.annotations?.readOnlyHint !== true)).toEqual([])
})
