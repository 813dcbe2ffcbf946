import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Client } from '@modelcontextprotocol/client'
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { versionOf } from '../../src-main/base/process/installation.ts'
import { type ProxiedBroker, startProxiedBroker } from '../helpers/clusters/proxied-broker.ts'
import { parseClusterLink } from '../../src-main/shared/cluster-link.ts'
import { topicAddress, topicSetAddress } from '../../src-renderer/navigation/topic-address.ts'
import { type Agent, startAgent } from '../helpers/app/mcp-agent.ts'
import { newDataFolder, projectFolder, removeDataFolder, type ServeProcess, startServe } from '../helpers/app/serve-process.ts'
import { connectWorkbench } from '../helpers/app/workbench-call.ts'
import { createTestKafka } from '../helpers/clients/kafkajs-client.ts'
import { runCli } from '../helpers/app/run-cli.ts'

const entry = join(projectFolder, 'out', 'main', 'kafka-commands.js')

let broker: ProxiedBroker
let server: readonly string[]
beforeAll(async () => {
  broker = await startProxiedBroker({ requiresPassword: () => false })
  server = ['--bootstrap-server', broker.bootstrap]
})
afterAll(() => broker.close())

const versions = [
  ['2025-11-25', 'legacy'],
  ['2026-07-28', { pin: '2026-07-28' }],
] as const

describe.each(versions)('an agent that speaks the protocol of %s', (version, mode) => {
  let client: Client
  const topic = `agents-${version}`
  beforeAll(async () => {
    client = new Client({ name: 'test', version: '1' }, { versionNegotiation: { mode } })
    const args = [entry, 'mcp', ...server, '--allow-writes']
    await client.connect(new StdioClientTransport({ command: process.execPath, args }))
  })
  afterAll(() => client.close())

  async function call(name: string, given: Record<string, unknown>, options: { signal?: AbortSignal } = {}) {
    const { content, isError } = await client.callTool({ name, arguments: given }, options)
    const [first] = content
    const text = first?.type === 'text' ? first.text : ''
    return isError === true ? { error: text } : (JSON.parse(text) as Record<string, unknown>)
  }

  it('sees the version of the app, and which tools write', async () => {
    expect(client.getNegotiatedProtocolVersion()).toBe(version)
    expect(client.getServerVersion()).toMatchObject({
      name: 'brokerbench',
      version: versionOf(join(projectFolder, 'out', 'main')),
    })
    const { tools } = await client.listTools()
    const hints = new Map(tools.map(tool => [tool.name, [tool.annotations?.readOnlyHint, tool.annotations?.destructiveHint]]))
    expect(hints.get('read_records')).toEqual([true, false])
    expect(hints.get('produce')).toEqual([false, true])
    expect(hints.get('replay_dead_letters')).toEqual([false, true])
    expect(hints.get('create_topic')).toEqual([false, false])
    expect(hints.get('reset_group_offsets')).toEqual([false, true])
  })

  it('gets an error for a record without a topic, and can continue', async () => {
    expect(await call('produce', { topic: 'missing', value: 'a' })).toEqual({
      error: expect.stringContaining('missing') as string,
    })
    expect(await call('create_topic', { topic, partitions: 2 })).toMatchObject({ error: 'NONE' })
    for (const total of [1, 2, 3])
      await call('produce', { topic, partition: 1, value: JSON.stringify({ total, text: 'x'.repeat(5_000) }) })
  })

  it('reads one whole record, and others cut', async () => {
    const one = { topic, partition: 1, offset: 1, count: 1 }
    const cut = (await call('read_records', one)) as { records: { offset: number; value: string }[] }
    expect(cut.records.map(it => it.offset)).toEqual([1])
    expect(cut.records[0]?.value).toContain('more characters')
    const whole = (await call('read_records', { ...one, whole: true })) as typeof cut
    expect(JSON.parse(whole.records[0]?.value ?? '')).toEqual({ total: 2, text: 'x'.repeat(5_000) })
  })

  it('gets the statistics of a field', async () => {
    const stats = await call('field_stats', { topic, field: 'value.total', filter: 'value.total === 2' })
    expect(stats).toMatchObject({ state: 'done', estimates: [], numbers: { sum: '2' }, top: [{ value: '2', count: 1 }] })
    const grouped = await call('field_stats', { topic, field: 'total', by: 'value.totl', filter: 'value.total === 2' })
    expect(grouped).toMatchObject({ groups: [{ group: null, numbers: { sum: '2' } }], fieldHints: [{ suggestion: 'total' }] })
  })

  it('compares two topics', async () => {
    await call('create_topic', { topic: `${topic}-empty` })
    const result = await call('compare_topics', {
      topic,
      toTopic: `${topic}-empty`,
      link: 'total',
      query: 'total:2',
      settled: true,
    })
    expect(result).toMatchObject({ state: 'different', records: [{ kind: 'missing', link: '2' }] })
  })

  it('gets an error for an invalid filter', async () => {
    expect(await call('read_records', { topic, filter: 'valu.total > 1' })).toEqual({
      error: expect.stringMatching(/every record.*valu is not defined/) as string,
    })
    expect(await call('read_records', { topic, filter: 'value.total > 2' })).toMatchObject({ records: [{ offset: 2 }] })
  })

  it('can cancel a call, which then stops its work', async () => {
    const load = ['--topic', topic, '--num-records', '30000', '--record-size', '1000', '--throughput', '-1']
    await runCli(['producer-perf-test', ...server, ...load])
    const fetches = () => broker.proxy.seen.filter(it => it.api === 'Fetch').length
    const cancelled = new AbortController()
    // Judging all records would take half a minute.
    const filter = '(() => { const end = Date.now() + 1; while (Date.now() < end); return false })()'
    const before = fetches()
    const reading = call('read_records', { topic, from: 'earliest', filter }, { signal: cancelled.signal })
    reading.catch(() => undefined)
    await expect.poll(fetches).toBeGreaterThan(before)
    cancelled.abort()
    await expect(reading).rejects.toThrow('aborted')
    await call('list_topics', {})
    const then = fetches()
    for (let count = 0; count < 20; count++) await call('list_topics', {})
    expect(fetches()).toBe(then)
  })
})

describe('reading records', () => {
  const home = newDataFolder()
  const decoderFile = join(home, 'size.cjs')
  const startMs = Date.now() - 60_000
  let serve: ServeProcess

  const toErrorHeaders = (offset: number, exception: string) => ({
    '__connect.errors.topic': 'shop.orders',
    '__connect.errors.partition': '0',
    '__connect.errors.offset': String(offset),
    '__connect.errors.connector.name': 'sink',
    '__connect.errors.exception.class.name': exception,
    '__connect.errors.exception.message': `order ${offset} failed`,
    '__connect.errors.exception.stacktrace': `${exception}: order ${offset} failed\n\tat Sink.put(Sink.java:1)`,
  })
  const messagesByTopic = {
    'shop.orders': [
      { key: 'ORD-1', value: '{"total":1}', timestamp: String(startMs + 1) },
      { key: 'ORD-2', value: '{"total":2}', timestamp: String(startMs + 2) },
    ],
    'shop.emails': [{ value: '{"order":"ORD-1"}', timestamp: String(startMs + 9) }],
    payments: [{ value: 'paid', headers: { order: 'ORD-1' }, timestamp: String(startMs + 5) }],
    large: Array.from({ length: 100 }, () => ({ value: 'v'.repeat(1_000) })),
    traces: [{ value: 'a', headers: { trace: 't'.repeat(50_000) } }],
    failed: ['Timeout', 'Invalid', 'Invalid'].map((it, index) => ({ value: `v${index}`, headers: toErrorHeaders(index, it) })),
  }

  beforeAll(async () => {
    writeFileSync(decoderFile, 'exports.decode = bytes => bytes.length')
    serve = await startServe({ dataFolder: join(home, 'data'), args: ['--brokers', '1'] })
    const producer = createTestKafka(serve.bootstrap).producer()
    await producer.connect()
    for (const [topic, messages] of Object.entries(messagesByTopic)) {
      await runCli(['topics', '-b', serve.bootstrap, '--create', '--topic', topic, '--partitions', '1'])
      await producer.send({ topic, messages })
    }
    await producer.disconnect()
    const workbench = await connectWorkbench(serve.workbench)
    const failed = { connection: 'local', topic: 'failed' }
    const { letters } = (await workbench.last('deadLetters.read', failed)) as { letters: { id: string }[] }
    await workbench.last('deadLetters.send', { ...failed, letters: [letters[1]?.id], to: 'shop.emails' })
    await workbench.call('decoders.add', { path: decoderFile })
    workbench.close()
  })
  afterAll(async () => {
    await serve.stop()
    removeDataFolder(home)
  })

  // With a decoder file of its own, the command cannot use the app.
  describe.each([
    { route: 'the app', isApp: true },
    { route: 'its own process', isApp: false },
  ])('in $route', ({ isApp }) => {
    let agent: Agent
    beforeAll(async () => {
      agent = await startAgent(['-b', serve.bootstrap, ...(isApp ? [] : ['--decoder', decoderFile])], { HOME: home })
    })
    afterAll(() => agent.client.close())

    const read = async (given: Record<string, unknown>) =>
      (await agent.call('read_records', given)) as Record<string, unknown> & { records: Record<string, unknown>[] }
    const readPage = ({ openInApp }: Record<string, unknown>) =>
      (parseClusterLink(String(openInApp)) as { page: readonly string[] }).page.slice(1)

    it('keeps the newest records of a shortened result, and continues with the older ones', async () => {
      const newest = await read({ topic: 'large', count: 60 })
      expect(newest.records.at(-1)).toMatchObject({ offset: 99 })
      expect(JSON.stringify(await read({ topic: 'other', cursor: newest['nextCursor'] }))).toContain('with these arguments')
      const older = await read({ topic: 'large', cursor: newest['nextCursor'] })
      expect([...older.records, ...newest.records].map(it => it['offset'])).toEqual(
        Array.from({ length: 60 }, (_, it) => 40 + it),
      )
      expect((await read({ topic: 'large', count: 60, from: 'earliest' })).records[0]).toMatchObject({ offset: 0 })
    })

    it('cuts a header unless the whole record is requested', async () => {
      const cut = `${'t'.repeat(2_000)}… (48000 more characters)`
      expect((await read({ topic: 'traces' })).records).toMatchObject([{ headers: [['trace', cut]] }])
      expect((await read({ topic: 'traces', whole: true })).records).toMatchObject([{ headers: [['trace', 't'.repeat(50_000)]] }])
    })

    it('finds an id in all topics, in time order, and links to the same search', async () => {
      const found = await read({ topicPattern: '.*', query: 'ORD-1' })
      expect(found).toMatchObject({ topicsSearched: 6, mayHaveMore: false, coverage: { gaps: [] } })
      expect(found.records).toMatchObject([
        { topic: 'shop.orders' },
        { topic: 'payments', matchedIn: ['header.order'] },
        { topic: 'shop.emails' },
      ])
      expect(topicSetAddress.read(readPage(found))).toMatchObject({ topics: { kind: 'all' }, shown: { query: 'ORD-1' } })
      const one = { topicPattern: 'shop.*', query: 'ORD-1', count: 1 }
      expect(await read(one)).toMatchObject({ mayHaveMore: true, records: [{ topic: 'shop.emails' }] })
      expect(await read({ ...one, from: 'earliest' })).toMatchObject({ mayHaveMore: true, records: [{ topic: 'shop.orders' }] })
    })

    it('says which topics were not searched, and which arguments need one topic', async () => {
      const partial: unknown = JSON.parse(String((await read({ topics: ['payments', 'absent'] }))['failure']))
      expect(partial).toMatchObject({ records: [{ topic: 'payments' }], coverage: { gaps: [{ topic: 'absent' }] } })
      expect((await read({ topicPattern: 'shop' }))['failure']).toContain('no topic matches shop')
      expect((await read({ topics: ['payments'], offset: 0 }))['failure']).toContain('`offset` applies to only one topic')
      expect((await read({}))['failure']).toContain('exactly one of')
    })

    it('groups dead-letter records by error, and knows of the app’s replays', async () => {
      const all = await read({ topic: 'failed', deadLetters: true })
      expect(all['errors']).toMatchObject([
        { exception: 'Invalid', records: 2, originalTopic: 'shop.orders', consumer: 'sink', replayed: 1 },
        { exception: 'Timeout', records: 1 },
      ])
      expect(all.records.map(it => it['replayed'] !== undefined)).toEqual([false, true, false])
      expect((await read({ topic: 'failed', deadLetters: true, offset: 1, count: 1 })).records).toMatchObject([
        { original: { topic: 'shop.orders', offset: 1 }, stackTrace: expect.stringContaining('Sink.put') as string },
      ])
    })

    it('offers the custom decoders, and names them in an error', async () => {
      const sized = await read({ topic: 'payments', valueDecoder: 'custom:size' })
      expect(sized).toMatchObject({ customDecoders: ['custom:size'], records: [{ value: '4' }] })
      expect((await read({ topic: 'payments', valueDecoder: 'custom:other' }))['failure']).toMatch(/no decoder.*custom:size/)
    })

    it("links to a record's history", async () => {
      const history = await agent.call('explain_record', { topic: 'shop.orders', key: 'ORD-2', downstream: true })
      expect(history).toMatchObject({ outcome: 'visible', downstream: { hops: [] } })
      expect(topicAddress.read(readPage(history))).toMatchObject({
        at: { offset: 1 },
        shown: { selected: '0:1', history: 'shown' },
      })
    })
  })
})
