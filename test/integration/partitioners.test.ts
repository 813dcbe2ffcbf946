import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { expect, it, onTestFinished } from 'vitest'
import { partitionKey } from '../../broker-core/kafka/records/key-partitioners.ts'
import { startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { createSpringDeadLetters } from '../helpers/data/recorded-dead-letters.ts'
import { createTopicClient } from '../helpers/clients/topic-client.ts'
import { openWorkbenchOn } from '../helpers/app/workbench-in-process.ts'
import { runCli } from '../helpers/app/run-cli.ts'

const { signal } = new AbortController()
const value = Buffer.from('{}')
const listKeys = (prefix: string) => Array.from({ length: 12 }, (_, at) => Buffer.from(`${prefix}-${at}`))

async function readAll<Item>(stream: AsyncIterable<Item>): Promise<Item[]> {
  const items: Item[] = []
  for await (const item of stream) items.push(item)
  return items
}

async function connect() {
  const cluster = await startCluster({ brokers: 1 })
  onTestFinished(() => cluster.close())
  const bootstrap = `127.0.0.1:${cluster.bootstrap[0]?.port}`
  const bench = openWorkbenchOn()
  onTestFinished(() => bench.close())
  const { id: connection } = await bench.call('connections.add', {
    name: 'test',
    bootstrap: [bootstrap],
    readOnly: false,
    isKept: false,
  })
  return { bench, bootstrap, connection, topics: createTopicClient(bootstrap) }
}

it('follows the partitioner of librdkafka in each kind of write, or warns by default', async () => {
  const { bench, bootstrap, connection, topics } = await connect()
  await Promise.all([topics.create('users', 6), topics.create('failed', 1)])
  await topics.write(
    'users',
    listKeys('user').map(key => ({ key, value, headers: [], partition: crc32(key) % 6 })),
  )
  await topics.write(
    'failed',
    listKeys('failed').flatMap((key, offset) =>
      createSpringDeadLetters([{ topic: 'other', partition: 0, offset }]).map(record => ({ ...record, key, value })),
    ),
  )

  const users = { connection, topic: 'users' }
  const failed = { connection, topic: 'failed' }
  const tombstone = { ...users, key: { encoding: 'text', text: 'user-2' } } as const
  const file = { ...users, format: 'jsonl', path: join(bench.folder, 'users.jsonl') } as const
  writeFileSync(
    file.path,
    listKeys('line')
      .map(key => JSON.stringify({ key: key.toString(), value: {} }))
      .join('\n'),
  )
  const letters = (await readAll(bench.stream('deadLetters.read', failed, signal))).flatMap(it => it.letters).map(it => it.id)
  const replay = { ...failed, letters, to: 'users' }
  const preview = async (options: { partitioner?: 'auto' }) => [
    await bench.call('transfer.preview', { ...file, ...options }),
    await bench.call('transfer.previewCopy', { ...failed, to: users, keepPartition: false, ...options }),
    await bench.call('deadLetters.plan', { ...replay, ...options }),
  ]
  const auto = { partitioner: 'auto' } as const
  for (const plan of [...(await preview({})), await bench.call('records.checkWrite', { ...tombstone, ...auto })])
    expect(plan.partitioning?.partitioner).toBe('crc32')

  await bench.call('records.produce', { ...tombstone, ...auto })
  await readAll(
    bench.stream(
      'records.produceMany',
      { ...users, ...auto, count: 12, key: { encoding: 'text', text: 'many-{{counter}}' } },
      signal,
    ),
  )
  const position = (await readAll(bench.stream('transfer.import', { ...file, ...auto }, signal))).at(-1)?.position
  // A resumed import would reject its file if it chose another partitioner.
  await readAll(bench.stream('transfer.import', { ...file, continueFrom: position }, signal))
  await readAll(bench.stream('deadLetters.send', replay, signal))
  const copied = await runCli(`copy failed --bootstrap-server ${bootstrap} --to-topic users --no-schemas`.split(' '))
  expect(copied.stderr).toContain('Keys are partitioned with CRC32')
  const records = await topics.read('users')
  expect(records).toHaveLength(61)
  expect(records.filter(it => it.partition !== crc32(it.key ?? '') % 6)).toEqual([])

  const byDefault = await bench.call('records.produce', tombstone)
  expect(byDefault.partition).toBe(crc32('user-2') % 6)
})

it('follows the partitioner of a file’s keys', async () => {
  const { bench, connection, topics } = await connect()
  await Promise.all([topics.create('six', 6), topics.create('twelve', 12)])
  const file = { connection, format: 'jsonl', path: join(bench.folder, 'users.jsonl') } as const
  const lines = listKeys('user').map(key => JSON.stringify({ key: key.toString(), value: {}, partition: crc32(key) % 6 }))
  writeFileSync(file.path, lines.join('\n'))
  const listPartitions = async (topic: string, keepPartition?: boolean) =>
    (await bench.call('transfer.preview', { ...file, topic, keepPartition })).rows.map(row => row.partition)
  const spreadOver = (count: number) => listKeys('user').map(key => crc32(key) % count)
  expect(await listPartitions('six')).toEqual(spreadOver(6))
  expect(await listPartitions('twelve')).toEqual(spreadOver(12))
  expect(await listPartitions('twelve', true)).toEqual(spreadOver(6))
})

it('sends a tombstone to the partition in which a custom partitioner has put its key', async () => {
  const { bench, connection, topics } = await connect()
  await topics.create('users', 6)
  await topics.write(
    'users',
    listKeys('user').map(key => ({ key, value, headers: [], partition: 5 })),
  )
  for (const text of ['user-1', 'user-2']) {
    const produced = await bench.call('records.produce', {
      connection,
      topic: 'users',
      key: { encoding: 'text', text },
      partitioner: 'auto',
    })
    expect(produced.partition).toBe(5)
  }
})

it('keeps an old key of mixed producers in its partition, although the usual sample misses it', async () => {
  const { bootstrap, topics } = await connect()
  await topics.create('mixed', 6)
  const records = Array.from({ length: 3_000 }, (_, index) => {
    const key = Buffer.from(`user-${index}`)
    return { key, value, headers: [], partition: partitionKey(index % 3 === 0 ? 'crc32' : 'murmur2', key, 6) }
  })
  await topics.write('mixed', records)
  for (const { key, partition } of [450, 453, 456, 1_500].flatMap(index => records[index] ?? [])) {
    const { stdout } = await runCli(['produce', 'mixed', '-b', bootstrap, '--key', String(key), '--value', '{}'])
    expect(stdout).toContain(`mixed-${partition} @`)
  }
})
