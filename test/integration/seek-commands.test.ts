// Covers: src-main/shared/seek/ src-main/cli/own/records/seek-option.ts
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { startAgent } from '../helpers/app/mcp-agent.ts'
import { runCli } from '../helpers/app/run-cli.ts'
import { newDataFolder, projectFolder, removeDataFolder, type ServeProcess, startServe } from '../helpers/app/serve-process.ts'
import { createTestKafka, createTopics } from '../helpers/clients/kafkajs-client.ts'
import { moveDataDirectory } from '../helpers/system/platform.ts'

const home = newDataFolder()
const { env, dataDirectory } = moveDataDirectory(home)
const error = '2020-01-01 00:00:00 ERROR Error deserializing value for partition orders-1 at offset 3.'
let serve: ServeProcess

beforeAll(async () => {
  serve = await startServe({ dataFolder: dataDirectory, args: ['--brokers', '1'] })
  const kafka = createTestKafka(serve.bootstrap)
  const [admin, producer] = [kafka.admin(), kafka.producer()]
  await Promise.all([admin.connect(), producer.connect()])
  const configEntries = [{ name: 'retention.ms', value: '-1' }]
  await createTopics(
    admin,
    ['orders', 'refunds'].map(topic => ({ topic, numPartitions: 2, configEntries })),
  )
  for (const topic of ['orders', 'refunds'])
    for (const partition of [0, 1]) {
      const messages = Array.from({ length: 5 + 10 * partition }, (_, offset) => ({
        partition,
        value: `${topic} ${partition} ${offset}`,
        timestamp: String(Date.UTC(2026, 0, 1, 0, offset)),
      }))
      await producer.send({ topic, messages })
    }
  await admin.deleteTopicRecords({ topic: 'refunds', partitions: [{ partition: 1, offset: '2' }] })
  await Promise.all([admin.disconnect(), producer.disconnect()])
})
afterAll(async () => {
  await serve.stop()
  removeDataFolder(home)
})

const mainFolder = join(projectFolder, 'out', 'main')
const run = (...words: string[]) => runCli(words, '', { environment: name => env[name], mainFolder })

it.each([
  [['--at', error], ['orders 1 3']],
  [
    ['orders', '--at', '0:4, 1:2'],
    ['orders 0 4', 'orders 1 2'],
  ],
  [
    ['--at', 'moved orders-1@4 to refunds-0@2'],
    ['orders 1 4', 'refunds 0 2'],
  ],
  [['refunds', '--at', 'moved orders-1@4 to refunds-0@2'], ['refunds 0 2']],
  [['--at', 'orders@9'], ['orders 1 9']],
  [
    ['--at', 'orders-1@3..4'],
    ['orders 1 3', 'orders 1 4'],
  ],
  [
    ['orders', '--at', '9..10'],
    ['orders 1 9', 'orders 1 10'],
  ],
  [
    ['--at', 'orders 2026-01-01T00:13:00Z'],
    ['orders 1 13', 'orders 1 14'],
  ],
])('browse %j prints %j', async (words, values) => {
  expect(await run('browse', ...words, '--values')).toMatchObject({ status: 0, stdout: values.map(it => `${it}\n`).join('') })
})

it.each([
  [['orders', '--at', 'topic=invoices partition=0 offset=1'], 'no topic invoices'],
  [['refunds', '--at', error], 'is about orders'],
  [['orders', '--at', '1:10'], 'write “orders-1 @ 10” or “orders 1:10:00”'],
  [['--at', 'failed on invoices partition 0 offset 1'], /no topic invoices.*the local cluster.*-c NAME/],
  [['--at', 'orders-0@7..9'], 'has no records'],
  [['--at', 'orders-0@5'], /orders-0 @ 5: .*not been written/],
  [['--at', error, '--query', 'x'], 'not both'],
  [['--at', 'hello'], 'found no position'],
  [['--at', 'refunds are late: partition 0, offset 1'], 'name one, such as refunds'],
])('browse %j prints nothing, and says %s', async (words, message) => {
  const { status, stdout, stderr } = await run('browse', ...words)
  expect(stderr).toMatch(message)
  expect([status === 0, stdout]).toEqual([false, ''])
})

it('reports a deleted offset once', async () => {
  const { status, stderr } = await run('browse', '--at', 'refunds-1@0')
  expect([status, stderr.split('\n').filter(line => /deleted|removed/i.test(line)).length]).toEqual([1, 1])
})

it.each([
  [['refunds', '--at', 'orders-1@4 refunds-0@2'], 0, 'also names orders-1 @ 4'],
  [['refunds', '--at', 'failed on invoices partition 0 offset 2'], 0, /using refunds: .*no topic invoices/],
  [['--at', 'invoices-1@4 refunds-0@2'], 1, 'no topic invoices'],
])('browse %j prints a record, ends with %i, and says %s', async (words, status, message) => {
  const result = await run('browse', ...words, '--values')
  expect(result).toMatchObject({ status, stdout: 'refunds 0 2\n', stderr: expect.stringMatching(message) })
})

it('explains the one record that a text names', async () => {
  const { stdout } = await run('explain', '--at', error, '--json')
  expect(JSON.parse(stdout)).toMatchObject({ topic: 'orders', position: { partition: 1, offset: 3 }, outcome: 'visible' })
  expect((await run('explain', '--at', 'orders-0@1 orders-1@2')).stderr).toContain('choose one: orders-0 @ 1, orders-1 @ 2')
  expect((await run('explain', '--at', 'orders@1')).stderr).toContain('names no partition')
})

it('gives an agent the same records', async () => {
  const agent = await startAgent([], env)
  onTestFinished(() => agent.client.close())
  const { failure } = await agent.call('read_records', { at: 'orders-1@3 orders-0@5 refunds-0@2 invoices-0@1' })
  expect(JSON.parse(String(failure))).toMatchObject({
    records: [
      { topic: 'orders', value: 'orders 1 3' },
      { topic: 'refunds', value: 'refunds 0 2' },
    ],
    incomplete: [expect.stringContaining('no topic invoices'), expect.stringMatching(/orders-0 @ 5: .*not been written/)],
  })
  expect(await agent.call('read_records', { at: 'orders-1@3..9', count: 2 })).toMatchObject({
    records: [{ offset: 3 }, { offset: 4 }],
    mayHaveMore: true,
  })
  expect(await agent.call('read_records', { at: 'orders@9' })).toMatchObject({ records: [{ value: 'orders 1 9' }] })
  expect(await agent.call('read_records', { at: 'orders 2026-01-01T00:14:00Z' })).toMatchObject({
    records: [{ value: 'orders 1 14' }],
  })
  expect(await agent.call('explain_record', { at: error })).toMatchObject({ position: { partition: 1, offset: 3 } })
})
