// Everyday commands and MCP calls on the busy cluster. Each must succeed without a flag that overrides a check.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type Agent, startAgent } from '../../app/mcp-agent.ts'
import { runCli } from '../../app/run-cli.ts'
import { newDataFolder, removeDataFolder } from '../../app/serve-process.ts'
import { moveDataDirectory } from '../../system/platform.ts'
import { startBusyWork } from './busy-cluster.ts'

const files = {
  'excel.csv': 'id,total\nA-1,"1,234.50"\nA-2,99.5\n',
  'new-orders.jsonl': '{"key":"N-1","value":{"id":"ORD-N1","city":"Lyon","total":1}}\n',
}

/** A command, a pattern for its output, and its input. `@` stands for a temporary folder. The writes to `orders` come last. */
const commands: [string, RegExp, string?][] = [
  ['browse orders', /ORD-/],
  ['browse totals --values', /^({"status":"NEW"}\n){5}$/],
  ['browse totals --from -1h --json', /"offset": ?4\b/],
  ['browse totals --offsets 0..4 --partition 0 --values', /^(.+\n){5}$/],
  ['browse clicks --from earliest', /page/],
  ['browse prices --key P-1', /cents/],
  ['browse events --from earliest', /parcels/],
  ['browse --all-topics --query id:ORD-7', /ORD-7/],
  ['browse --at totals-0@3', /NEW/],
  ['stats totals --field status', /\b5\b.*NEW|NEW.*\b5\b/],
  ['stats clicks --field page', /\//],
  ['stats prices --field key --latest', /P-4/],
  ['stats orders --field total --by city', /Lagos/],
  ['stats --all-topics --field size --by [topic]', /totals/],
  ['explain orders --key C-7', /billing|orders-\d/],
  ['explain --at totals-0@3', /totals-0/],
  ['lag', /billing/],
  ['slice totals --newest 3 --out @/totals.bundle', /3 records/],
  ['slice clicks orders --out @/shop.bundle', /records/],
  ['copy totals --to-topic totals-copy --create', /5 records/],
  ['compare totals totals-copy --link status --by-count', /5/],
  ['copy orders --to-topic orders-copy --create', /60 records/],
  ['compare orders orders-copy --content', /60/],
  ['copy prices --to-topic prices-copy --create', /records/],
  ['copy events --to-topic events-copy --create', /10 records/],
  ['import @/excel.csv --topic imported --key-field id', /2 records/],
  ['produce imported', /1 record/, '{"id":"A-3","total":6.022e23,"ts_ns":1767225600123000000}\n'],
  ['produce events --key E-20 --value {"parcels":2}', /events-\d/],
  ['produce prices --key P-9 --tombstone', /prices-\d/],
  ['produce orders --key C-7 --value {"id":"ORD-70","city":"Lagos","total":7}', /orders-\d/],
  ['produce orders --key C-new --value {"id":"ORD-71","city":"Lyon","total":8}', /murmur2|crc32/],
  ['import @/new-orders.jsonl --topic orders', /1 record/],
]

const toolCalls: [string, Record<string, unknown>, RegExp][] = [
  ['list_topics', {}, /totals/],
  ['describe_topic', { topic: 'totals' }, /partitions/],
  ['read_records', { topic: 'totals' }, /NEW/],
  ['read_records', { topicPattern: '.*', query: 'id:ORD-7' }, /ORD-7/],
  ['field_stats', { topic: 'totals', field: 'status' }, /NEW/],
  ['field_stats', { topic: 'clicks', field: 'page' }, /"\/"/],
  ['group_lag', { group: 'billing' }, /orders/],
  ['produce', { topic: 'orders', key: 'C-agent', value: '{"id":"ORD-72","city":"Lyon","total":9}' }, /offset/],
]

export interface EverydayCluster {
  readonly bootstrap: string
  readonly registryUrl?: string | undefined
  close(): unknown
}

/** Defines the tests, which run in order. Start the cluster with `busyOverrides`. */
export function testEverydayWork(startCluster: () => Promise<EverydayCluster>): void {
  const folder = newDataFolder()
  let cluster: EverydayCluster
  let stopWork: () => Promise<void>
  let agent: Agent
  const listFlags = (command: string) => [
    '-b',
    cluster.bootstrap,
    ...(cluster.registryUrl === undefined || command === 'lag' ? [] : ['--registry', cluster.registryUrl]),
  ]
  beforeAll(async () => {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text)
    cluster = await startCluster()
    stopWork = await startBusyWork(cluster.bootstrap, cluster.registryUrl)
    agent = await startAgent([...listFlags('mcp'), '--allow-writes'], moveDataDirectory(folder).env)
  })
  afterAll(async () => {
    await Promise.all([agent.client.close(), stopWork()])
    await cluster.close()
    removeDataFolder(folder)
  })

  it.for(commands)('%s', async ([line, output, input]) => {
    const [command = '', ...words] = line.split(' ').map(word => (word.startsWith('@/') ? join(folder, word.slice(2)) : word))
    const { status, stdout, stderr } = await runCli([command, ...words, ...listFlags(command)], input)
    expect(status, stderr).toBe(0)
    expect([stdout, stderr]).toContainEqual(expect.stringMatching(output))
  })

  it.for(toolCalls)('the tool %s with %j', async ([name, given, output]) => {
    const result = await agent.call(name, given)
    expect(result).not.toHaveProperty('failure')
    expect(JSON.stringify(result)).toMatch(output)
  })
}
