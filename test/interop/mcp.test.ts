import { join } from 'node:path'
import { Client } from '@modelcontextprotocol/client'
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { versionOf } from '../../src-main/base/process/installation.ts'
import { type ProxiedBroker, startProxiedBroker } from '../helpers/proxied-broker.ts'
import { projectFolder } from '../helpers/serve-process.ts'
import { runOurs } from './kafka-commands/run-ours.ts'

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
    expect(hints.get('produce')).toEqual([false, false])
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
    await runOurs(['producer-perf-test', ...server, ...load])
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
