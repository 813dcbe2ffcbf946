import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Client } from '@modelcontextprotocol/client'
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio'
import { Kafka, logLevel } from 'kafkajs'
import { expect, it, onTestFinished } from 'vitest'
import { Producer } from '../../broker-core/client/node/index.ts'
import type { Finding } from '../../src-main/library/test-cluster/index.ts'
import { runningFile, runningFileOf } from '../../src-main/settings/running-file.ts'
import { startLibraryCluster } from '../helpers/clusters/library-cluster.ts'
import { freePortRun } from '../helpers/system/free-ports.ts'
import { startProxiedBroker } from '../helpers/clusters/proxied-broker.ts'
import { projectFolder, removeDataFolder, startServe } from '../helpers/app/serve-process.ts'
import { runCli } from '../helpers/app/run-cli.ts'

const doctor = (...words: string[]) => runCli(['doctor', ...words])
const weakAcks = (findings: readonly Finding[]) => findings.filter(it => it.id === 'weak-acks').flatMap(it => it.clients)

async function write(bootstrap: string, clientId: string, acks: 1 | 'all'): Promise<void> {
  const settings = { 'client.id': clientId, acks, 'enable.idempotence': acks === 'all', logger: null }
  const producer = new Producer({ 'bootstrap.servers': bootstrap, ...settings })
  await Promise.all([0, 1, 2].map(partition => producer.send({ topic: 'orders', partition, value: 'a' })))
  await producer.close()
}

it('reports the same findings to a test, the CLI and MCP, also after a kill, and none after a reset', async () => {
  const cluster = await startLibraryCluster({ brokers: 3, topics: [{ name: 'orders', partitions: 3 }] })
  const address = ['--bootstrap-server', cluster.bootstrap.replaceAll('127.0.0.1', 'localhost')]
  await write(cluster.bootstrap, 'careful', 'all')
  expect(await cluster.findings()).toEqual([])
  expect(await doctor(...address, '--fail-on', 'hint')).toEqual({
    status: 0,
    stdout: expect.stringMatching(/^No findings\.\nChecked 1 client and 0 groups over /),
    stderr: '',
  })

  const name = '<b>\u001b[2J\u009b\nproblem: forged'
  await write(cluster.bootstrap, name, 1)
  const findings = await cluster.findings()
  expect(weakAcks(findings)).toEqual([name])
  expect(Object.keys(findings[0] ?? {})).toEqual(['id', 'level', 'clients', 'groups', 'topics', 'sentence', 'evidence', 'cure'])
  const [words, json] = [await doctor(...address), await doctor(...address, '--json', '--fail-on', 'risk')]
  expect([words.status, json.status]).toEqual([0, 1])
  expect(JSON.parse(json.stdout)).toEqual(findings)
  expect(words.stdout).toMatch(/^risk: <b>.* \[weak-acks\]$/m)
  expect(words.stdout).toContain('\n  See: brokerbench help manual weak-acks\n')
  expect(words.stdout).not.toMatch(/^problem/m)
  expect(`${words.stdout}${json.stdout}`.replaceAll('\n', '')).not.toMatch(/\p{Cc}/u)
  expect(await askedAsAgent(address)).toMatchObject({ findings, coverage: { clients: 2 } })
  expect(await cluster.findings({ ignore: [{ id: 'weak-acks', client: 'other' }] })).toEqual(findings)
  expect(await cluster.findings({ ignore: [{ id: 'weak-acks', client: '<b>*' }] })).toEqual([])
  const ignoring = await doctor(...address, '--fail-on', 'risk', '--ignore', 'weak-acks:<b>*')
  expect(ignoring).toMatchObject({ status: 0, stdout: expect.stringContaining('No findings (1 ignored).') })

  await cluster.killBroker(2)
  expect((await cluster.findings()).find(it => it.id === 'weak-acks')).toEqual(findings.find(it => it.id === 'weak-acks'))
  await cluster.reset()
  expect(await cluster.findings()).toEqual([])
})

async function askedAsAgent(address: readonly string[]): Promise<unknown> {
  const agent = new Client({ name: 'test', version: '1' })
  const args = [join(projectFolder, 'out', 'main', 'kafka-commands.js'), 'mcp', ...address]
  await agent.connect(new StdioClientTransport({ command: process.execPath, args }))
  onTestFinished(() => agent.close())
  const [answer] = (await agent.callTool({ name: 'list_findings', arguments: {} })).content
  return answer?.type === 'text' ? JSON.parse(answer.text) : answer
}

it('does not hold against an application what a reset did to it', async () => {
  const cluster = await startLibraryCluster({ topics: [{ name: 'orders', partitions: 3 }, 'unread'] })
  const servers = { 'bootstrap.servers': cluster.bootstrap, logger: null }
  const producer = new Producer({ ...servers, 'client.id': 'shop' })
  onTestFinished(() => producer.close())
  const kafka = new Kafka({ clientId: 'billing', brokers: [cluster.bootstrap], logLevel: logLevel.NOTHING })
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 500 })
  onTestFinished(() => consumer.disconnect())
  const read: string[] = []
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({ eachMessage: async ({ message }) => void read.push(String(message.value)) })
  const send = (value: string) => Promise.all(['orders', 'unread'].map(topic => producer.send({ topic, partition: 0, value })))

  for (const round of ['first', 'second', 'third', 'fourth']) {
    await send(round)
    await expect.poll(() => read.at(-1)).toBe(round)
    expect(await cluster.findings()).toEqual([])
    consumer.pause([{ topic: 'orders' }])
    for (const value of ['fetched', 'not fetched']) await send(value)
    await cluster.reset()
    expect(await cluster.findings()).toEqual([])
    consumer.resume([{ topic: 'orders' }])
  }
})

it('reaches a cluster without a workbench by directory and by address, and does not print its token', async () => {
  const serve = await startServe({ args: ['--no-ui', '--brokers', '1'] })
  onTestFinished(() => serve.stop().then(() => removeDataFolder(serve.dataFolder)))
  const path = runningFileOf(serve.dataFolder)
  const { token } = runningFile.parse(JSON.parse(readFileSync(path, 'utf8')))

  expect(await doctor('--data', serve.dataFolder, '--json')).toEqual({
    status: 0,
    stdout: '[]\n',
    stderr: expect.stringContaining('No client has connected'),
  })
  expect(await doctor('-b', serve.bootstrap, '--json', '--recent')).toEqual({
    status: 0,
    stdout: '[]\n',
    stderr: expect.stringContaining('No client has connected'),
  })
  expect(`${serve.readyLine}${serve.stderr()}`).not.toContain(token)

  await serve.stop('SIGKILL')
  expect(await doctor('--data', serve.dataFolder)).toMatchObject({
    status: 2,
    stdout: '',
    stderr: expect.stringContaining('no cluster is running'),
  })
})

it('diagnoses another cluster from its offsets, and says what it could not see', async () => {
  const broker = await startProxiedBroker({ requiresPassword: () => false })
  onTestFinished(() => broker.close())
  const address = ['--bootstrap-server', broker.bootstrap]
  await runCli(['topics', ...address, '--create', '--topic', 'orders', '--partitions', '3'])
  await write(broker.bootstrap, 'careful', 'all')
  expect(await doctor(...address)).toMatchObject({ status: 0, stdout: expect.stringContaining('Only brokerbench proxy') })
  const admin = new Kafka({ brokers: [broker.bootstrap], logLevel: logLevel.NOTHING }).admin()
  onTestFinished(() => admin.disconnect())
  await admin.setOffsets({ groupId: 'billing', topic: 'orders', partitions: [{ partition: 0, offset: '500' }] })
  expect(await doctor(...address, '--fail-on', 'risk')).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('offset-past-end'),
  })
})

it('exits with status 2 and the reason if the result is unknown', async () => {
  const broker = await startProxiedBroker({ requiresPassword: () => false })
  onTestFinished(() => broker.close())
  const cases = [
    [['-b', `127.0.0.1:${await freePortRun(1)}`], 'cannot use'],
    [['-b', broker.bootstrap, '--data', 'here'], 'leave the address out'],
    [['--fail-on', 'warning'], 'takes problem, risk or hint'],
    [['--ignore', 'weak-ack'], 'no finding has this id'],
    [['--fail-at', 'risk'], 'fail-at'],
  ] as const
  for (const [words, why] of cases)
    expect(await doctor(...words)).toEqual({ status: 2, stdout: '', stderr: expect.stringContaining(why) })
})
