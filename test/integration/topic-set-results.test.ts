import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import type { InputOf } from '../../src-main/contract/contract.ts'
import type { FieldStats } from '../../src-main/contract/views/stats.ts'
import { sortByTime } from '../../src-main/shared/fields/view-order.ts'
import { newDataFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'
import { type LocalWorkbench, openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'
import { runCli } from '../helpers/app/run-cli.ts'

const connection = 'local'
const folder = newDataFolder()
const dataDirectory = join(folder, 'data')
const file = { connection, format: 'jsonl', path: join(folder, 'export'), overwrite: true } as const
const { signal } = new AbortController()
/** In the future, so that transaction markers are older than all records. */
const baseMs = Math.ceil(Date.now() / 1_000) * 1_000 + 1_800_000
let bench: LocalWorkbench
let registryUrl: string

/** The value and the time in seconds of each topic's records. Keys, offsets and times collide between the topics. */
const contents: Record<string, (n: number) => readonly [Buffer, number]> = {
  avro: n => [Buffer.from([0, 0, 0, 0, 1, 2 * n, 0]), n],
  text: n => [Buffer.from(`line ${n}`), 2 * n],
  transactional: n => [Buffer.from(`{"n":${n}}`), n + 10],
  unordered: n => [Buffer.from(`{"n":${n},"topic":"avro"}`), (n * 11) % 24],
}

async function readLast<Item>(items: AsyncIterable<Item>): Promise<Item> {
  let last: Item | undefined
  for await (const item of items) last = item
  return last ?? expect.unreachable()
}

const run = (...words: string[]) =>
  runCli([...words, '-b', bench.host.bootstrap, '--registry', registryUrl], '', { dataDirectory })
const splitLines = (text: string) => text.split('\n').slice(0, -1)
const readExport = () => splitLines(readFileSync(file.path, 'utf8'))
const toSet = (...names: string[]) => ({ kind: 'names', names }) as const

function parseRow(line: string) {
  const row = JSON.parse(line) as { topic: string; partition: number; offset: number; time: string; timestampMs?: number }
  return { ...row, timestampMs: row.timestampMs ?? Date.parse(row.time) }
}

async function browse(...words: string[]) {
  const { status, stdout, stderr } = await run('browse', '--json', ...words)
  expect(status, stderr).toBe(0)
  return splitLines(stdout).map(parseRow)
}

const runStats = async (...words: string[]) => JSON.parse((await run('stats', '--json', ...words)).stdout) as FieldStats

beforeAll(async () => {
  bench = await openLocalWorkbench(dataDirectory, { brokers: 1, port: 0, hasRegistry: true })
  await bench.start()
  registryUrl = bench.registryUrl ?? ''
  const fields = [
    { name: 'n', type: 'int' },
    { name: 'note', type: 'string' },
  ]
  const body = JSON.stringify({ schema: JSON.stringify({ type: 'record', name: 'Event', fields }) })
  await fetch(`${registryUrl}/subjects/avro-value/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body,
  })
  const client = createClient({ bootstrap: bench.host.bootstrap, clientId: 'test' }, steadyEnv({ write: () => undefined }))
  for (const topic of [...Object.keys(contents), 'empty'])
    await bench.call('topics.create', { connection, topic, partitions: 2, replicationFactor: 1 })
  for (const [topic, createContent] of Object.entries(contents)) {
    const isTransactional = topic === 'transactional'
    const producer = new KafkaProducer(isTransactional ? { 'transactional.id': topic } : {}, client)
    await producer.ready()
    for (const first of [0, 8, 16]) {
      if (isTransactional) producer.beginTransaction()
      const sent = Array.from({ length: 8 }, (_, index) => {
        const n = first + index
        const [value, second] = createContent(n)
        return producer.send({
          topic,
          partition: n % 2,
          key: Buffer.from(`k${n % 5}`),
          value,
          timestamp: baseMs + second * 1_000,
        })
      })
      await Promise.all(sent)
      if (isTransactional) await (first === 8 ? producer.abortTransaction() : producer.commitTransaction())
    }
    await producer.close()
  }
  await client.close()
  await vi.waitFor(async () => expect((await runStats('transactional', '--field', 'n')).values).toBe(16), 30_000)
})

afterAll(async () => {
  await bench.close()
  removeDataFolder(folder)
})

const selections = fc.record({
  names: fc.shuffledSubarray([...Object.keys(contents), 'empty'], { minLength: 2 }),
  query: fc.constantFrom('', '', 'n>5', 'key:k1 OR [topic]:avro', '-[topic]:t*'),
  untilMs: fc.constantFrom(null, baseMs + 20_000),
  isolation: fc.constantFrom('read-committed', 'read-uncommitted'),
  descending: fc.boolean(),
  latest: fc.boolean(),
})

it.each(fc.sample(selections, { seed: 1, numRuns: 10 }))(
  'equals the merged results of each topic: %j',
  async ({ names, query, untilMs, isolation, descending, latest }) => {
    const hasQuery = query !== ''
    const common = { connection, untilMs, isolation, filter: hasQuery ? ({ kind: 'query', text: query } as const) : null }
    const ofSet = { ...common, topics: toSet(...names) }
    const flags = [
      '--from',
      'earliest',
      ...(hasQuery ? [`--query=${query}`] : []),
      ...(untilMs ? ['--until', new Date(untilMs).toISOString()] : []),
    ]
    const figures = { field: 'value.n', latest }
    const exported = []
    const browsed = []
    const groups = new Map<string, unknown>()
    for (const topic of names) {
      await readLast(bench.stream('transfer.export', { ...file, ...common, topic }, signal))
      exported.push(...readExport().map(line => ({ ...parseRow(line), topic })))
      browsed.push(...(await browse(topic, ...flags)))
      const { recordsMatched, numbers } = await readLast(bench.stream('records.stats', { ...common, ...figures, topic }, signal))
      if (recordsMatched > 0) groups.set(topic, [recordsMatched, numbers])
    }

    await readLast(bench.stream('topicSet.export', { ...file, ...ofSet, order: { by: 'timestamp', descending } }, signal))
    const merged = sortByTime(exported, { hasQuery })
    expect(readExport().map(parseRow)).toEqual(descending ? merged.toReversed() : merged)
    expect(await browse(names.join(), ...flags)).toEqual(sortByTime(browsed, { hasQuery }))
    expect(await browse(names.join(), ...flags, '--newest', '17')).toEqual(sortByTime(browsed, { hasQuery: true }).slice(-17))

    const stats = await readLast(bench.stream('topicSet.stats', { ...ofSet, ...figures, by: '[topic]' }, signal))
    expect(new Map(stats.grouping?.groups.map(it => [it.group?.value, [it.records, it.numbers]]))).toEqual(groups)
    expect(stats).toMatchObject({ state: 'done', undecodable: 0, coverage: { gaps: [] } })
    const newest = sortByTime(
      browsed.filter(it => !('transaction' in it)),
      { hasQuery: true },
    ).slice(-17)
    const { top } = await runStats(names.join(), ...flags, '--field', '[topic]', '--newest', '17')
    expect(top.flatMap(it => Array.from({ length: it.count }, () => it.value)).sort()).toEqual(newest.map(it => it.topic).sort())
  },
)

it('tells [topic] from a field named topic', async () => {
  const listTopics = async (query: string) => [...new Set((await browse('--all-topics', '--query', query)).map(it => it.topic))]
  expect(await listTopics('[topic]:avro n>5')).toEqual(['avro'])
  expect(await listTopics('topic:avro')).toEqual(['unordered'])
  expect((await run('browse', '--include', 't.*', '--query', 'topic:text')).stderr).toContain('Did you mean [topic]?')
  expect((await run('stats', '--include', 't.*', '--field', 'n', '--by', 'topic')).stderr).toContain('Did you mean [topic]?')
})

it("applies a view's columns, order and decoders in an export and in browse", async () => {
  const layout = {
    topics: toSet('avro', 'text'),
    decoders: [{ topic: 'text', keyDecoder: 'hex', valueDecoder: 'auto' }],
    columns: ['key', 'n'],
    order: { by: '[topic]', descending: true },
  } satisfies Partial<InputOf<'topicSet.export'>>
  const query = 'offset:0 partition:1'
  const input = { ...file, ...layout, format: 'csv', filter: { kind: 'query', text: query } } as const
  await readLast(bench.stream('topicSet.export', input, signal))
  const rows = ['text,6b 31,', 'avro,k1,1']
  expect(readExport()).toEqual(['\uFEFF[topic],Key,n', ...rows])
  await bench.call('saved.changeAnyView', { before: null, after: { name: 'Both', query, ...layout } })
  expect(splitLines((await run('browse', '--view', 'Both')).stdout.replaceAll('\t', ','))).toEqual(['[topic],Key,n', ...rows])
  await readLast(bench.stream('topicSet.export', { ...input, columns: undefined }, signal))
  expect(readExport().map(line => line.split(',', 2).join())).toEqual(['\uFEFFtopic,partition', 'text,1', 'avro,1'])
})

it("leaves out a view's muted topics in browse, unless the command names the topics", async () => {
  const view = { topics: toSet('avro', 'text'), query: 'offset:0 partition:1', columns: ['key'], live: 'only-new' as const }
  await bench.call('saved.changeAnyView', { before: null, after: { ...view, name: 'Quiet', muted: ['text'] } })
  await bench.call('saved.changeAnyView', { before: null, after: { ...view, name: 'Silent', muted: ['text', 'avro'] } })
  const { stdout, stderr } = await run('browse', '--view', 'Quiet')
  expect(splitLines(stdout)).toEqual(['[topic]\tKey', 'avro\tk1'])
  expect(stderr).toContain('muted topics: text')
  expect((await run('browse', 'avro,text', '--view', 'Quiet')).stdout).toContain('text\tk1')
  expect(await run('browse', '--view', 'Silent')).toMatchObject({ status: 1, stderr: expect.stringContaining('are muted') })
})

it('exports listed rows in their order, and reports those that no longer exist', async () => {
  const positions = [
    { topic: 'text', partition: 1, offset: 9 },
    { topic: 'avro', partition: 0, offset: 2 },
    { topic: 'text', partition: 1, offset: 900 },
    { topic: 'text', partition: 1, offset: 0 },
    { topic: 'unordered', partition: 0, offset: 5 },
  ]
  const input = { ...file, topics: { kind: 'all' }, rows: { positions, keepsOrder: true } } as const
  expect(await readLast(bench.stream('topicSet.export', input, signal))).toMatchObject({
    records: 4,
    coverage: { gaps: [{ reason: 'deleted', topic: 'text', partitions: [1], records: 1 }] },
  })
  expect(readExport().map(parseRow)).toMatchObject(positions.toSpliced(2, 1))
})

it('does not export a record that has taken the offset of a listed row', async () => {
  const [listed] = await browse('text', '--partition', '1', '--offsets', '0..0')
  const { partition, offset, timestampMs } = listed ?? expect.unreachable()
  const positions = [
    { topic: 'text', partition, offset, timestampMs },
    { topic: 'text', partition, offset: 1, timestampMs: 1 },
  ]
  const input = { ...file, topics: { kind: 'all' }, rows: { positions, keepsOrder: true } } as const
  expect(await readLast(bench.stream('topicSet.export', input, signal))).toMatchObject({
    records: 1,
    coverage: { gaps: [{ reason: 'deleted', records: 1 }] },
  })
})

it('names a topic that cannot be read, and keeps the others', async () => {
  const failed = { status: 1, stderr: expect.stringContaining('missing could not be read') }
  expect(await run('browse', 'text,missing', '--newest', '1')).toMatchObject({
    ...failed,
    stdout: expect.stringContaining('Z  text  1:11  k3  line 23\n'),
  })
  expect(await run('stats', 'text,missing', '--field', 'key')).toMatchObject({
    ...failed,
    stdout: expect.stringContaining('24 records read (incomplete)'),
  })
  const exportSet = (...names: string[]) =>
    readLast(bench.stream('topicSet.export', { ...file, topics: toSet(...names) }, signal))
  expect(await exportSet('text', 'missing')).toMatchObject({ records: 24, notes: [expect.stringContaining('in missing')] })
  await expect(exportSet('missing')).rejects.toThrow('in missing')
  expect(readExport()).toHaveLength(24)
})

it.each([
  ['--include tex', 'no topic matches tex'],
  ['--include (', 'invalid regular expression'],
  ['text --all-topics', 'only one of'],
  ['text total', 'quote the whole query'],
  ['text,avro --offsets 1', 'offsets apply to only one topic'],
  ['--all-topics --partition 0', 'partitions apply to only one topic'],
  ['--include empty --value-decoder jsno', 'there is no decoder'],
])('rejects %s', async (words, message) => {
  for (const command of [['browse'], ['stats', '--field', 'key']])
    expect(await run(...command, ...words.split(' '))).toMatchObject({
      status: 1,
      stdout: '',
      stderr: expect.stringContaining(message),
    })
})

it("does not follow a view's muted topics", async () => {
  await bench.call('topics.create', { connection, topic: 'followed', partitions: 1, replicationFactor: 1 })
  const view = { name: 'Followed', topics: toSet('followed', 'text'), muted: ['text'] }
  await bench.call('saved.changeAnyView', { before: null, after: view })
  const produce = (text: string) =>
    bench.call('records.produce', { connection, topic: 'followed', key: null, value: { encoding: 'text', text } })
  await produce('old')
  const interrupt = new AbortController()
  const lines: string[] = []
  const write = async (data: string | Uint8Array) => {
    lines.push(...splitLines(Buffer.from(data).toString()))
    if (lines.length === 1) await produce('new')
    else interrupt.abort()
  }
  const words = ['browse', '--view', 'Followed', '--follow', '--values', '-b', bench.host.bootstrap]
  await runCli(words, '', { dataDirectory, write, signal: interrupt.signal })
  expect(lines).toEqual(['old', 'new'])
})
