import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import { readAllRecords } from '../helpers/clients/read-records.ts'
import { newDataFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'
import { type LocalWorkbench, openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'
import { runCli } from '../helpers/app/run-cli.ts'
import { applyChange } from '../helpers/app/apply-change.ts'

/** Times are in seconds after `baseMs`. */
interface Input {
  readonly partition?: number
  readonly first?: number
  readonly last?: number
  readonly from?: number | 'earliest'
  readonly until?: number
  readonly newest?: number
  readonly key?: number
  readonly text?: string
}

/** `id` is in the record's value, and identifies it in every result. */
interface StoredRecord {
  readonly id: number
  readonly partition: number
  readonly offset: number
  readonly second: number
  readonly key: number
  readonly value: string
  readonly isAborted: boolean
}

const topics = ['plain', 'compacted', 'transactional', 'unordered'] as const
type Topic = (typeof topics)[number]

const connection = 'local'
const folder = newDataFolder()
const never = new AbortController().signal
/** In the future, so that transaction markers, which get the current time, are older than all records. */
const baseMs = Math.ceil(Date.now() / 1_000) * 1_000 + 1_800_000
const timeMs = (second: number) => baseMs + second * 1_000
const logs = new Map<Topic, readonly StoredRecord[]>()
let bench: LocalWorkbench
let client: KafkaClient
let runs = 0

const readTopic = async (topic: string, isolation: 'read_committed' | 'read_uncommitted'): Promise<StoredRecord[]> => {
  const partitions = await Promise.all(
    [0, 1].map(partition => readAllRecords(client, { topic, partition, offset: 0, isolation })),
  )
  return partitions.flatMap((records, partition) =>
    records.map(({ offset, timestampMs, key, value, outcome }) => ({
      id: idIn(Buffer.from(value ?? []).toString()),
      partition,
      offset,
      second: (timestampMs - baseMs) / 1_000,
      key: Number(Buffer.from(key ?? []).readBigInt64BE()),
      value: Buffer.from(value ?? []).toString(),
      isAborted: outcome === 'aborted',
    })),
  )
}

const idIn = (value: string): number => Number(/#(\d+)/.exec(value)?.[1])

/** Produces 48 dead-letter records with 64-bit keys, in groups of six. Every third transaction is aborted. */
async function fill(topic: Topic): Promise<void> {
  const configs = topic === 'compacted' ? { 'cleanup.policy': 'compact' } : {}
  await bench.call('topics.create', { connection, topic, partitions: 2, replicationFactor: 1, configs })
  const isTransactional = topic === 'transactional'
  const producer = new KafkaProducer(isTransactional ? { 'transactional.id': topic } : {}, client)
  await producer.ready()
  for (let group = 0; group < 8; group++) {
    if (isTransactional) producer.beginTransaction()
    const sent = [0, 1, 2, 3, 4, 5].map(index => {
      const id = group * 6 + index
      const key = Buffer.alloc(8)
      key.writeBigInt64BE(id % 5 < 2 ? 20_000_000n : BigInt(30_000_000 + id))
      const value = Buffer.from(`${id % 3 === 0 ? 'declined' : 'paid'} #${id}`)
      const timestamp = timeMs(topic === 'unordered' ? (id * 11) % 48 : id)
      const headers = [{ key: '__connect.errors.topic', value: Buffer.from('orders') }]
      return producer.send({ topic, partition: id % 2, key, value, headers, timestamp })
    })
    await Promise.all(sent)
    if (isTransactional) await (group % 3 === 1 ? producer.abortTransaction() : producer.commitTransaction())
  }
  await producer.close()
}

beforeAll(async () => {
  bench = await openLocalWorkbench(join(folder, 'data'), { brokers: 1, port: 0 })
  await bench.host.start()
  client = createClient({ bootstrap: bench.host.bootstrap, clientId: 'test' }, steadyEnv({ write: () => undefined }))
  for (const topic of topics) await fill(topic)
  for (const partition of [0, 1]) {
    await bench.call('storage.roll', { connection, topic: 'compacted', partition })
    await applyChange(bench, { kind: 'storage.compact', topic: 'compacted', partition })
  }
  // The markers of the last transaction are written after it ends.
  const offsetsOf = async (topic: Topic) =>
    (await bench.call('slices.preview', { connection, topics: [topic] })).topics[0]?.recordsAbout
  await vi.waitFor(async () => expect(await offsetsOf('transactional')).toBe(64), 30_000)
  for (const topic of topics) logs.set(topic, await readTopic(topic, 'read_uncommitted'))
  expect(logs.get('compacted')).toHaveLength(30)
  expect(logs.get('transactional')?.filter(it => it.isAborted)).toHaveLength(18)
})

afterAll(async () => {
  await client.close()
  await bench.close()
  removeDataFolder(folder)
})

function expectedIds(log: readonly StoredRecord[], input: Input): number[] {
  const { first = 0, last = Infinity, until = Infinity, newest = Infinity, text = '' } = input
  const from = typeof input.from === 'number' ? input.from : -Infinity
  const isInTimeRange = (record: StoredRecord) => record.second >= from && record.second < until
  const matches = log
    .filter(
      it => it.partition === (input.partition ?? it.partition) && it.offset >= first && it.offset <= last && isInTimeRange(it),
    )
    .filter(it => !it.isAborted && it.key === (input.key ?? it.key) && it.value.includes(text))
  return matches
    .toSorted((a, b) => b.second - a.second)
    .slice(0, newest)
    .map(it => it.id)
}

async function command(name: string, topic: string, input: Input, ...more: string[]): Promise<string> {
  const { partition, first, last, from, until, newest, key, text } = input
  const time = (second: Input['from']) => (typeof second === 'number' ? new Date(timeMs(second)).toISOString() : second)
  const offsets = (first ?? last) === undefined ? undefined : `${first ?? ''}..${last ?? ''}`
  const options = Object.entries({ partition, offsets, from: time(from), until: time(until), newest, key, text })
  const flags = options.flatMap(([option, value]) => (value === undefined ? [] : [`--${option}`, String(value)]))
  const result = await runCli([name, '-b', bench.host.bootstrap, topic, ...flags, ...more])
  expect(result).toMatchObject({ status: 0 })
  return result.stdout
}

async function collect<Item>(stream: AsyncIterable<Item>): Promise<Item[]> {
  const items: Item[] = []
  for await (const item of stream) items.push(item)
  return items
}

/** The fields that the contract's search and export have in common. */
function contractInput(topic: string, { partition, first, from, until, key, text }: Input) {
  const byTime = typeof from === 'number' ? ({ kind: 'time', timestampMs: timeMs(from) } as const) : ({ kind: 'oldest' } as const)
  const byText = { kind: 'text', text: text ?? '#' } as const
  return {
    connection,
    topic,
    partitions: partition === undefined ? null : [partition],
    start: first === undefined ? byTime : ({ kind: 'offset', offset: first } as const),
    untilMs: until === undefined ? null : timeMs(until),
    filter: key === undefined ? byText : ({ kind: 'key', text: String(key) } as const),
  }
}

const lines = (text: string) => text.split('\n').filter(line => line !== '')
const committedIds = async (topic: string) => (await readTopic(topic, 'read_committed')).map(it => it.id)
const usesOnly = (input: Input, ...fields: (keyof Input)[]) =>
  Object.keys(input).every(field => fields.includes(field as keyof Input))

interface Tool {
  readonly name: string
  /** Whether the tool can express the input. Default: always. */
  readonly supports?: (input: Input, topic: Topic) => boolean
  readonly select: (topic: Topic, input: Input) => Promise<number[]>
}

const tools: readonly Tool[] = [
  {
    name: 'browse',
    // Without a start, browse would stop after 20 records.
    select: async (topic, input) => lines(await command('browse', topic, { newest: 100, ...input })).map(idIn),
  },
  {
    name: 'copy',
    async select(topic, input) {
      const target = `copy-${++runs}`
      await command('copy', topic, input, '--to-topic', target, '--create')
      return await committedIds(target)
    },
  },
  {
    name: 'slice',
    async select(topic, input) {
      const name = `slice-${++runs}`
      const path = join(folder, `${name}.bundle`)
      await command('slice', topic, input, '--out', path)
      await collect(bench.stream('slices.open', { path, names: { [topic]: name } }, never))
      return await committedIds(name)
    },
  },
  {
    name: 'search',
    supports: input =>
      input.newest === undefined ? !('key' in input && 'text' in input) : usesOnly(input, 'newest', 'key', 'text'),
    async select(topic, input) {
      const { first = 0, last, newest } = input
      const ranges = last === undefined ? null : [0, 1].map(partition => ({ partition, fromOffset: first, toOffset: last + 1 }))
      const limit = newest === undefined ? {} : ({ start: { kind: 'newest' }, hitsMax: newest } as const)
      const items = await collect(bench.stream('records.scan', { ...contractInput(topic, input), ranges, ...limit }, never))
      return items.flatMap(item => (item.kind === 'hits' ? item.rows : [])).map(row => idIn(row.value?.text ?? ''))
    },
  },
  {
    name: 'search from the newest record',
    supports: input => input.last === undefined && !('key' in input && 'text' in input),
    async select(topic, input) {
      const request = { ...contractInput(topic, input), fromNewest: true, hitsMax: input.newest ?? 100 }
      const items = await collect(bench.stream('records.scan', request, never))
      return items.flatMap(item => (item.kind === 'hits' ? item.rows : [])).map(row => idIn(row.value?.text ?? ''))
    },
  },
  {
    name: 'pages from the newest record',
    supports: input => usesOnly(input, 'first', 'from', 'until') && (input.first ?? input.from) !== undefined,
    async select(topic, input) {
      const { filter: _filter, ...range } = contractInput(topic, input)
      const request = { ...range, isolation: 'read-committed', side: 'from-start', fromNewest: true } as const
      const { session, anchor } = await bench.call('records.open', request)
      const ids: number[] = []
      for (let page = { start: anchor, atStart: false }; !page.atStart; ) {
        const { rows, ...next } = await bench.call('records.page', { session, from: page.start, direction: 'backward', count: 7 })
        ids.push(...rows.map(row => idIn(row.value?.text ?? '')))
        page = next
      }
      return ids
    },
  },
  {
    name: 'export',
    supports: input => (input.last ?? input.newest) === undefined && !('key' in input && 'text' in input),
    async select(topic, input) {
      const path = join(folder, `export-${++runs}.jsonl`)
      await collect(bench.stream('transfer.export', { ...contractInput(topic, input), format: 'jsonl', path }, never))
      return lines(readFileSync(path, 'utf8')).map(idIn)
    },
  },
  {
    name: 'dead letters',
    supports: input => usesOnly(input, 'last'),
    async select(topic, { last }) {
      const before = last === undefined ? null : [0, 1].map(partition => ({ partition, offset: last + 1 }))
      const chunks = await collect(bench.stream('deadLetters.read', { connection, topic, before }, never))
      return chunks.flatMap(chunk => chunk.letters).map(row => idIn(row.value ?? ''))
    },
  },
]

const inputs: readonly Input[] = [
  {},
  { from: 'earliest', partition: 1 },
  { first: 5, last: 17 },
  { first: 13 },
  { last: 10 },
  { from: 31 },
  { until: 20 },
  { from: 10, until: 40 },
  { key: 20_000_000 },
  { key: 30_000_027 },
  { text: 'declined', from: 10, until: 40 },
  { key: 20_000_000, text: 'paid', first: 3, last: 23 },
  { newest: 9 },
  { newest: 5, text: 'declined' },
  { newest: 4, key: 20_000_000 },
  { newest: 3, until: 30 },
  { newest: 3, from: 10, until: 30 },
]

const sorted = (ids: readonly number[]) => ids.toSorted((a, b) => a - b)

describe.each(topics)('in the %s topic', topic => {
  it.each(inputs)('every tool selects the same records for %j', async input => {
    for (const tool of tools.filter(it => it.supports?.(input, topic) ?? true))
      expect(sorted(await tool.select(topic, input)), tool.name).toEqual(sorted(expectedIds(logs.get(topic) ?? [], input)))
  })
})

describe('a query', () => {
  const topic = 'plain'
  const text = 'declined key>30000000 -partition:1 header.__connect.errors.topic:ord*'
  const misspelt = `${text} -header.__connect.errors.topik:*`
  const expected = () =>
    sorted((logs.get(topic) ?? []).flatMap(it => (it.id % 3 === 0 && it.key > 30_000_000 && it.partition === 0 ? it.id : [])))
  const filter = { kind: 'query', text: misspelt } as const
  const hint = 'No scanned record has the field header.__connect.errors.topik. Did you mean header.__connect.errors.topic?'
  const run = async (name: string, ...more: string[]) => {
    const { status, stdout, stderr } = await runCli([name, '-b', bench.host.bootstrap, topic, '--query', misspelt, ...more])
    expect([status, stdout + stderr], name).toEqual([0, expect.stringContaining(hint)])
    return stdout
  }

  it('selects the same records in every command, and each names a missing field', async () => {
    const path = join(folder, 'query.bundle')
    await run('explain')
    await run('copy', '--to-topic', 'query-copy', '--create')
    await run('slice', '--out', path)
    await collect(bench.stream('slices.open', { path, names: { [topic]: 'query-slice' } }, never))
    const found = [lines(await run('browse')).map(idIn), await committedIds('query-copy'), await committedIds('query-slice')]
    expect(expected()).not.toEqual([])
    expect(found.map(sorted)).toEqual([expected(), expected(), expected()])
  })

  it('selects the same records in every call, and each names a missing field', async () => {
    const target = { kind: 'local', names: { [topic]: 'query-local' } } as const
    const results = {
      scan: await collect(bench.stream('records.scan', { connection, topic, filter }, never)),
      set: await collect(bench.stream('topicSet.scan', { connection, topics: { kind: 'names', names: [topic] }, filter }, never)),
      deadLetters: await collect(bench.stream('deadLetters.read', { connection, topic, filter }, never)),
    }
    for (const [name, items] of Object.entries(results)) {
      // In a set, these fields repeat the matches.
      const json = JSON.stringify(items, (key, value: unknown) =>
        ['earlyRows', 'matchedFields'].includes(key) ? undefined : value,
      )
      expect([sorted(json.match(/#\d+/g)?.map(idIn) ?? []), json], name).toEqual([expected(), expect.stringContaining(hint)])
    }
    await collect(bench.stream('slices.take', { connection, topics: [topic], filter, target }, never))
    expect(sorted(await committedIds('query-local'))).toEqual(expected())
    const path = join(folder, 'query.jsonl')
    const exported = await collect(bench.stream('transfer.export', { connection, topic, filter, format: 'jsonl', path }, never))
    expect(exported.at(-1)).toMatchObject({ notes: expect.arrayContaining([hint]), explanation: { hints: [{ message: hint }] } })
  })

  it.for([
    ['copy', '--to-topic', 'query-masked', '--create'],
    ['slice', '--out', 'query-masked.bundle'],
  ])('%s quotes values in a hint, unless it masks them', async ([name = '', option = '', target = '', ...more]) => {
    const runWith = async (prefix: string, ...flags: string[]) => {
      const to = name === 'slice' ? join(folder, prefix + target) : prefix + target
      const query = ['--query', 'header.__connect.errors.topic:rder']
      const { stdout, stderr } = await runCli([name, '-b', bench.host.bootstrap, topic, ...query, option, to, ...more, ...flags])
      return stdout + stderr
    }
    expect(await runWith('un')).toMatch(/has rder as the whole value .* Did you mean/)
    expect(await runWith('', '--mask', 'key')).toMatch(/has rder as the whole value \S+ \S+$/m)
  })
})

it.each<[string[], boolean]>([
  [['--query', 'paid'], true],
  [['--query', 'offset<10'], false],
  [['--query', 'paid', '--newest', '20'], false],
  [[], false],
])('browse %j says that its default limit has cut a search: %s', async (words, isCut) => {
  const { stdout, stderr } = await runCli(['browse', 'plain', '-b', bench.host.bootstrap, ...words])
  expect(lines(stdout)).toHaveLength(20)
  expect(stderr).toBe(isCut ? 'Note: these are only the newest 20 matches; add --newest COUNT or --from earliest\n' : '')
  expect(idIn(lines(stdout).at(-1) ?? '')).toBe(words.includes('offset<10') ? 19 : 47)
})

describe('browse --view', () => {
  const dataDirectory = join(folder, 'settings')
  const path = join(folder, 'team.yaml')
  const browse = (...words: string[]) => runCli(['browse', '-b', bench.host.bootstrap, '--view', ...words], '', { dataDirectory })
  const listIds = async (...words: string[]) => lines((await browse(...words, '--values')).stdout).map(idIn)
  const time = (second: number) => new Date(timeMs(second)).toISOString()

  beforeAll(() => {
    mkdirSync(dataDirectory)
    writeFileSync(
      join(dataDirectory, 'settings.json'),
      JSON.stringify({ window: { 'saved.file': path }, schemaFolder: dataDirectory }),
    )
    writeFileSync(join(dataDirectory, 'key.avsc'), '{"type":"record","name":"Key","fields":[{"name":"n","type":"double"}]}')
    writeFileSync(
      path,
      `format: 3
searches:
  - { name: Paid, query: paid }
  - { name: Script, query: 'js: offset < 1' }
  - name: Seven
    query: declined #7
views:
  - name: Declined payments
    topic: transactional
    from: ${time(3)}
    until: ${time(22)}
    query: declined
    columns: [value, key, partition]
    order: value desc
    keyDecoder: int64
  - { name: Unordered, topic: unordered, offset: '0:21 1:22', query: '#', valueDecoder: unhex>text }
  - { name: Avro, topic: plain, keyDecoder: 'schema:Key' }
`,
    )
  })

  it('prints the columns of its committed records, in its order', async () => {
    const rows = ['#21\t20000000\t1', '#18\t30000018\t0', '#15\t20000000\t1', '#12\t30000012\t0', '#3\t30000003\t1']
    const stdout = `Value\tKey\tPartition\n${rows.map(row => `declined ${row}\n`).join('')}`
    expect(await browse('Declined payments')).toEqual({ status: 0, stdout, stderr: '' })
  })

  it('lets flags override each setting', async () => {
    expect(await listIds('declined payments', 'plain', '--until', time(10))).toEqual([9, 6, 3])
    expect(await listIds('Declined payments', '--offsets', '0..1', '--partition', '1', '--query', 'paid')).toEqual([1])
    expect(await listIds('Unordered', '--value-decoder', 'text')).toEqual([44, 45, 46, 42, 47])
  })

  it("decodes with the app's schema folder", async () => {
    expect((await browse('Avro', '--newest', '1')).stdout).toMatch(/\{"n":.* #47\n$/)
  })

  it('starts a saved search at the newest record of the given topic, and says where it stops', async () => {
    expect((await listIds('Paid', 'plain')).slice(0, 3)).toEqual([47, 46, 44])
    expect((await browse('Paid', 'plain')).stderr).toContain('only the newest 20 records')
    expect((await browse('Seven', 'plain')).stderr).toContain(`${path}: line 6: YAML reads #7 as a comment.`)
  })

  it.each([
    [['Paid'], 'name a topic'],
    [['declined'], 'did you mean "Declined payments"?'],
    [['Pade'], 'it has "Paid", '],
    [['Script', 'plain'], 'has JavaScript. To run it, add --query'],
  ])('rejects %j', async (words, message) => {
    const { status, stdout, stderr } = await browse(...words)
    expect([status > 0, stdout, stderr]).toEqual([true, '', expect.stringContaining(message)])
  })
})

describe("a list's own bounds", () => {
  const topic = 'unordered'
  const toEnds = (...offsets: number[]) => ({
    topicId: null,
    offsets: offsets.map((offset, partition) => ({ topic, partition, offset })),
  })
  const bounds = { after: toEnds(2, 20), before: toEnds(5, 21) }
  const ids = [4, 6, 8, 41]

  it('limit the statistics of a topic and of a set', async () => {
    const request = { connection, field: 'value', ...bounds }
    for (const stream of [
      bench.stream('records.stats', { ...request, topic }, never),
      bench.stream('topicSet.stats', { ...request, topics: { kind: 'names', names: [topic, 'plain'] } }, never),
    ]) {
      const { top = [], state } = (await collect(stream)).at(-1) ?? {}
      expect([state, top.map(it => idIn(it.value)).toSorted((a, b) => a - b)]).toEqual(['done', ids])
    }
  })

  it('limit a slice, and the record that its preview shows', async () => {
    const target = { kind: 'local', names: { [topic]: 'bounded' } } as const
    await collect(bench.stream('slices.take', { connection, topics: [topic], ...bounds, target }, never))
    expect(await committedIds('bounded')).toEqual(ids)
    const preview = (text: string) =>
      bench.call('masking.preview', { connection, topic, masking: null, slice: { ...bounds, filter: { kind: 'text', text } } })
    expect(await preview('declined')).toMatchObject({ isInSlice: true, records: [{ partition: 0, offset: 3 }, {}, {}] })
    expect(await preview('#47')).toMatchObject({ isInSlice: false })
  })
})

it('rejects a start in a partition that does not exist', async () => {
  const start = { kind: 'offsets' as const, offsets: [{ partition: 9, offset: 5 }] }
  await expect(
    bench.call('records.open', { connection, topic: 'plain', partitions: null, isolation: 'read-committed', start }),
  ).rejects.toThrow(/partition 9/)
})
