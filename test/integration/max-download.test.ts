import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import type { CommandIo } from '../../src-main/cli/shell/io.ts'
import { startAgent } from '../helpers/app/mcp-agent.ts'
import { runCli } from '../helpers/app/run-cli.ts'
import { newDataFolder, removeDataFolder, type ServeProcess, startServe } from '../helpers/app/serve-process.ts'
import { connectWorkbench } from '../helpers/app/workbench-call.ts'
import { createTestKafka, createTopics } from '../helpers/clients/kafkajs-client.ts'
import { type ProxiedBroker, startProxiedBroker } from '../helpers/clusters/proxied-broker.ts'

const minuteMs = 60_000
const startMs = Date.now() - 600 * minuteMs
const getTime = (index: number) => startMs + index * minuteMs
const home = newDataFolder()
const loginFile = join(home, 'login.properties')
let broker: ProxiedBroker
let serve: ServeProcess
let version = ''

// `clicks` has 2.4 MB and one record a minute, and `orders` has one of its ids.
beforeAll(async () => {
  ;[broker, serve] = await Promise.all([startProxiedBroker({ requiresPassword: id => id !== 'others' }), startServe()])
  version = (JSON.parse(readFileSync(join(serve.dataFolder, 'running.json'), 'utf8')) as { version: string }).version
  const kafka = createTestKafka(broker.bootstrap, { clientId: 'others' })
  const [admin, producer] = [kafka.admin(), kafka.producer()]
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(
    admin,
    ['clicks', 'orders'].map(topic => ({ topic, numPartitions: 1, replicationFactor: 1 })),
  )
  const toMessage = (index: number) => ({ key: `O-${index}-A`, value: 'x'.repeat(4_000), timestamp: `${getTime(index)}` })
  for (let first = 0; first < 600; first += 10)
    await producer.send({ topic: 'clicks', messages: Array.from({ length: 10 }, (_, index) => toMessage(first + index)) })
  await producer.send({ topic: 'orders', messages: [toMessage(100)] })
  await Promise.all([admin.disconnect(), producer.disconnect()])
  const workbench = await connectWorkbench(serve.workbench)
  const security = { protocol: 'sasl-plaintext', mechanism: 'PLAIN', username: 'anna' }
  await workbench.call('connections.add', {
    name: 'staging',
    bootstrap: [broker.bootstrap],
    security,
    secrets: { password: 'right' },
  })
  workbench.close()
  const jaas = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="anna" password="right";'
  writeFileSync(loginFile, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${jaas}\n`)
})
afterAll(async () => {
  await Promise.all([serve.stop(), broker.close()])
  for (const folder of [home, serve.dataFolder]) removeDataFolder(folder)
})

describe.each(['its own process', 'the app'])('in %s', route => {
  // Only the app has the password of the saved connection.
  const run = (line: string, io: Partial<CommandIo> = {}) =>
    runCli(
      [
        ...line.split(' '),
        ...(route === 'the app' ? ['-c', 'staging'] : ['--command-config', loginFile, '-b', broker.bootstrap]),
      ],
      '',
      {
        version,
        dataDirectory: route === 'the app' ? serve.dataFolder : home,
        ...io,
      },
    )

  it('browse reads a large topic around the match in a small one, and says what it has left out', async () => {
    const { status, stdout, stderr } = await run('browse --all-topics --query O-100-A --max-download 400kB --json')
    expect([status, stdout.match(/(?<="topic":")\w+/g)]).toEqual([0, ['clicks', 'orders']])
    expect(stderr).toMatch(
      /^Note: the topic clicks was searched only in part.*\n\{"coverage".*\nNote: to read the rest, leave out/,
    )
    expect(await run('browse --all-topics --query O-100-A')).toMatchObject({ stderr: '' })
  })

  it('browse suggests a limit that covers the range of one topic', async () => {
    const line = `browse clicks --query O-7-A --until ${getTime(400)} --max-download`
    const partial = await run(`${line} 400kB`)
    const rest = await run(`${line} ${/give --max-download (\w+)/.exec(partial.stderr)?.[1]}`)
    expect([partial.stdout, rest.stdout]).toEqual(['', expect.stringContaining('O-7-A')])
    expect(rest.stderr).toMatch(/^Note: the search stopped.*\nNote: to include records that arrived late/)
  })

  it.each(['clicks', '--all-topics'])('stats %s reports its gap', async topics => {
    const { stdout, stderr } = await run(`stats ${topics} --field key --max-download 400kB --json`)
    expect(JSON.parse(stdout)).toMatchObject({ coverage: { gaps: [{ reason: 'limit' }] } })
    expect(JSON.parse(stdout)).not.toHaveProperty('plan')
    expect(stderr).toMatch(/^Note: the statistics leave out up to 5\d\d records; to read the rest/)
  })

  it('stats keeps the case of the topic that it has read in part', async () => {
    const { stdout } = await run('stats clicks --field key --max-download 400kB')
    expect(stdout).toContain('clicks was searched only in part')
  })

  it.each(['browse', 'stats --field key'])('%s measures its size for a terminal, and prints the same', async command => {
    const line = `${command} --all-topics --query O-100-A`
    const { stdout } = await run(line)
    const seenBefore = broker.proxy.seen.length
    expect(await run(line, { isErrorTerminal: true })).toMatchObject({ status: 0, stdout })
    // A command with `-b` sends one anyway, to find out whether the broker belongs to a running app.
    const requests = broker.proxy.seen.slice(seenBefore).filter(it => it.api === 'DescribeLogDirs')
    expect(requests.length).toBeGreaterThan(route === 'the app' ? 0 : 1)
  })
})

it.each([
  ['stats clicks --field key --latest --max-download 1MB', 'or --latest, not both'],
  ['stats clicks --field key --newest 5 --max-download 1MB', 'or --newest, not both'],
  ['browse clicks --max-download 0MB', 'above 0'],
  ['browse clicks --max-download much', 'write a size'],
])('rejects %s', async (line, message) => {
  expect((await runCli(line.split(' '), '', { dataDirectory: home })).stderr).toContain(message)
})

it('MCP recommends a call that finds what a limit has left out', async () => {
  const agent = await startAgent(['-b', broker.bootstrap, '--command-config', loginFile], { HOME: home })
  onTestFinished(() => agent.client.close())
  const search = { query: 'O-7-A', from: `${startMs}` }
  for (const topics of [{ topic: 'clicks' }, { topicPattern: '.*' }]) {
    const partial = await agent.call('read_records', { ...topics, ...search, maxDownload: '400kB' })
    expect(partial).toMatchObject({ records: [], mayHaveMore: true, coverage: { gaps: [{ reason: 'limit' }] } })
    const maxDownload = /the rest, repeat it with "maxDownload": "(\w+)"/.exec(String(partial['warnings']))?.[1] ?? 'none'
    const rest = await agent.call('read_records', { ...topics, ...search, maxDownload })
    expect(rest).toMatchObject({ records: [{ offset: 7 }], mayHaveMore: false, coverage: { gaps: [] } })
  }
  const stats = await agent.call('field_stats', { topic: 'clicks', field: 'key', maxDownload: '400kB' })
  expect(String(stats['warnings'])).toContain('"maxDownload": "4MB"')
})
