// Searching, summarizing and printing JSON, Avro and Protobuf with the CLI, beside kcat. Times include the start of the command.
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, symlinkSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { pathToFileURL } from 'node:url'
import { callStream } from './bridge.mjs'
import { importHelper } from '../helpers/project/build-tool.mjs'
import { startOurs } from '../helpers/benchmarks/cluster.mjs'
import { hardTopics } from './hard-topics.mjs'
import { createTopics } from '../helpers/benchmarks/load.mjs'
import { findMedians, repeat, timeMs } from '../helpers/benchmarks/measure.mjs'
import { createEncoder, createOrder, formats, needleInterval, registrations } from './orders.mjs'
import { openSlowLink } from './slow-link.mjs'

const distinctOrders = 20_000
const recordsAtOnce = 20_000
const query = 'total>850 status:PAID'
const browse = (...args) => ['browse', '--from', 'earliest', ...args]
const stats = ['stats', '--field', 'total', '--by', 'customer.city']
const commands = {
  '`browse --query needle`': browse('--query', 'needle'),
  [`\`browse --query '${query}'\``]: browse('--query', query),
  '`stats --field total --by customer.city`': stats,
}
const oneWorker = { env: { BROKERBENCH_SCAN_WORKERS: '1' } }
const reportUsage = `data:text/javascript,let threads = 0;
  process.on("worker", () => (threads += 1));
  process.on("exit", () => console.error(JSON.stringify({ ...process.resourceUsage(), threads })))`

export const caption = 'reads a million orders in six partitions with lz4. A command’s time includes its start.'
export const parts = {
  table: measureTable,
  print: measurePrinting,
  ui: measureUi,
  framings: measureFramings,
  growth: measureGrowth,
  targets: measureTargets,
  workers: measureWorkers,
  coordinator: measureCoordinator,
  unsplit: measureUnsplitScans,
  hard: (run, cluster) => measureHardTopics(run, cluster, topic => !topic.hasTarget),
}

/** With `--data`, later runs reuse the topics. */
export async function prepare(run) {
  const cluster = await startOurs({
    checkout: run.checkout,
    dataFolder: run.options.data,
    args: ['--registry-port', '0', '--ui-port', '0'],
  })
  run.defer(cluster.stop)
  return { ...cluster, count: run.scale(1_000_000) }
}

/** Returns the topic's name. `createValues` returns a function from an index to a value. */
async function fillTopic({ checkout }, cluster, prefix, count, createValues) {
  const topic = `${prefix}-${count}`.toLowerCase()
  if (execFileSync('kcat', ['-L', '-b', cluster.bootstrap], { encoding: 'utf8' }).includes(`"${topic}"`)) return topic
  const { Producer } = await import(pathToFileURL(join(checkout, 'out', 'main', 'client.js')).href)
  await createTopics(cluster, [topic], { numPartitions: 6, replicationFactor: 1 })
  const toValue = await createValues(topic)
  const producer = new Producer({
    'bootstrap.servers': cluster.bootstrap,
    'compression.type': 'lz4',
    'batch.size': 131_072,
    'linger.ms': 20,
  })
  const send = index => producer.send({ topic, key: `A-${index}`, value: toValue(index) })
  for (let from = 0; from < count; from += recordsAtOnce)
    await Promise.all(Array.from({ length: Math.min(recordsAtOnce, count - from) }, (_, index) => send(from + index)))
  await producer.close()
  return topic
}

async function register({ registry }, subject, schema) {
  const headers = { 'content-type': 'application/vnd.schemaregistry.v1+json' }
  const response = await fetch(`${registry}/subjects/${subject}/versions`, {
    method: 'POST',
    headers,
    body: JSON.stringify(schema),
  })
  if (!response.ok) throw new Error(`Registering ${subject} failed: ${await response.text()}`)
  return (await response.json()).id
}

/** The orders repeat far beyond the window of lz4. The first one has the needle. */
function createOrderValues(encode) {
  const values = Array.from({ length: distinctOrders + 1 }, (_, index) => encode(createOrder(index)))
  return index => values[index % needleInterval === 0 ? 0 : 1 + (index % distinctOrders)]
}

const fillOrderTopic = (run, cluster, format, count = cluster.count) =>
  fillTopic(run, cluster, format, count, async topic =>
    createOrderValues(
      createEncoder(format, format === 'JSON' ? 0 : await register(cluster, `${topic}-value`, registrations[format])),
    ),
  )

async function timeProgram(program, args, { env = {}, keepsOutput = true } = {}) {
  const startMs = performance.now()
  const child = spawn(program, args, {
    stdio: ['ignore', keepsOutput ? 'pipe' : 'ignore', 'pipe'],
    // Node 20 parses extra certificates before it runs any code, which can take a quarter of a second.
    env: { ...process.env, NODE_EXTRA_CA_CERTS: undefined, ...env },
  })
  let firstMs = Number.NaN
  let lines = 0
  child.stdout?.once('data', () => (firstMs = performance.now() - startMs))
  child.stdout?.on('data', chunk => (lines += String(chunk).split('\n').length - 1))
  const [errors, [status]] = await Promise.all([text(child.stderr), once(child, 'close')])
  // Any other note means that some records were not searched.
  if (status !== 0 || /Note: (?!\S+ matches no scanned record)/.test(errors)) throw new Error(`${args.join(' ')}: ${errors}`)
  return { seconds: (performance.now() - startMs) / 1_000, firstSeconds: firstMs / 1_000, lines, errors }
}

async function timeCommand(
  { checkout },
  { bootstrap, registry },
  topic,
  [command, ...args],
  { schemas = ['--registry', registry], cluster = ['-b', bootstrap], nodeOptions = [], ...options } = {},
) {
  const program = join(checkout, 'out', 'main', 'kafka-commands.js')
  const result = await timeProgram(
    process.execPath,
    [...nodeOptions, '--import', reportUsage, program, command, topic, ...args, ...cluster, ...schemas],
    options,
  )
  const { maxRSS, userCPUTime, systemCPUTime, threads } = JSON.parse(result.errors.trim().split('\n').at(-1))
  return { ...result, peakMb: maxRSS / 1_024, cpuSeconds: (userCPUTime + systemCPUTime) / 1e6, threads }
}

/** With its defaults, kcat idles for a second whenever its queue is full. */
const timeKcat = async ({ bootstrap }, topic) =>
  (
    await timeProgram(
      'kcat',
      ['-C', '-e', '-q', '-X', 'fetch.wait.max.ms=10', '-X', 'queued.min.messages=10000000', '-b', bootstrap, '-t', topic],
      { keepsOutput: false },
    )
  ).seconds

function setCell(table, row, column, value) {
  table[row] = { ...table[row], [column]: value }
}

async function measureTable(run, cluster) {
  const table = {}
  const lineCounts = new Map()
  for (const format of formats) {
    const topic = await fillOrderTopic(run, cluster, format)
    // The first read warms the brokers up.
    const kcatSeconds = Math.min(await timeKcat(cluster, topic), await timeKcat(cluster, topic))
    setCell(table, '`kcat -C -e`, without decoding, s', format, kcatSeconds)
    for (const [label, args] of Object.entries(commands)) {
      const { seconds, firstSeconds, lines } = await timeCommand(run, cluster, topic, args)
      if (lines !== (lineCounts.get(label) ?? lines)) throw new Error(`${label} has another result in ${format}`)
      lineCounts.set(label, lines)
      setCell(table, `${label}, s`, format, seconds)
      if (args.includes(query)) setCell(table, `first match of \`${query}\`, s`, format, firstSeconds)
    }
  }
  return table
}

async function measurePrinting(run, cluster) {
  const table = {}
  for (const format of formats) {
    const { seconds } = await timeCommand(run, cluster, await fillOrderTopic(run, cluster, format), browse(), {
      keepsOutput: false,
    })
    setCell(table, '`browse`, printing all records, s', format, seconds)
  }
  return table
}

async function measureUi(run, cluster) {
  const table = {}
  const scan = words => ['records.scan', { start: { kind: 'oldest' }, hitsMax: 100_000, filter: { kind: 'query', text: words } }]
  const calls = {
    'search for `needle`': scan('needle'),
    [`search for \`${query}\``]: scan(query),
    'statistics of `total` by city': ['records.stats', { field: 'total', by: 'customer.city' }],
  }
  for (const format of formats) {
    const topic = await fillOrderTopic(run, cluster, format)
    for (const [label, [name, input]] of Object.entries(calls))
      setCell(
        table,
        `${label} in the UI, s`,
        format,
        (await timeMs(() => callStream(cluster.workbench, name, { topic, ...input }))) / 1_000,
      )
  }
  return table
}

const glueHeader = Buffer.from('03004f0f1b2c9d3e4a5b8c7d0123456789ab', 'hex')
const apicurioHeader = Buffer.from('000000000000000001', 'hex')
/** What names the message `shop.Order`: its position for Glue, and a message with its name for Apicurio. */
const framings = {
  Glue: { Avro: glueHeader, Protobuf: Buffer.concat([glueHeader, Buffer.of(0)]) },
  Apicurio: { Avro: apicurioHeader, Protobuf: Buffer.concat([apicurioHeader, Buffer.from('\x07\x0a\x05Order')]) },
}

/** Answers on loopback with one schema, as Glue and Apicurio do. */
async function startSchemaStub(run, { schemaType, schema }) {
  const server = createServer((request, response) => {
    if (request.method === 'POST') response.end(JSON.stringify({ DataFormat: schemaType, SchemaDefinition: schema }))
    else if (request.url.includes('/globalIds/1')) response.end(schema)
    else response.writeHead(404).end('{"error_code":40403}')
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  run.defer(() => server.close().closeAllConnections())
  const url = `http://127.0.0.1:${server.address().port}`
  return { Glue: ['--glue-region', 'eu-west-1', '--glue-endpoint', url], Apicurio: ['--registry', `${url}/apis/ccompat/v7`] }
}

async function measureFramings(run, cluster) {
  const table = {}
  const env = { AWS_ACCESS_KEY_ID: 'unused', AWS_SECRET_ACCESS_KEY: 'unused', AWS_EC2_METADATA_DISABLED: 'true' }
  for (const format of ['Avro', 'Protobuf']) {
    const stub = await startSchemaStub(run, registrations[format])
    const encode = createEncoder(format)
    for (const [name, prefixes] of Object.entries(framings)) {
      const reframe = order => Buffer.concat([prefixes[format], encode(order).subarray(format === 'Avro' ? 5 : 6)])
      const topic = await fillTopic(run, cluster, `${name}-${format}`, cluster.count, () => createOrderValues(reframe))
      const { seconds } = await timeCommand(run, cluster, topic, browse('--query', query), { schemas: stub[name], env })
      setCell(table, `the query with ${name}’s framing, s`, format, seconds)
    }
  }
  return table
}

async function measureGrowth(run, cluster) {
  const table = {}
  for (const [label, factor] of [
    ['the query', 1],
    ['the query on ten times the records', 10],
  ]) {
    const topic = await fillOrderTopic(run, cluster, 'Avro', cluster.count * factor)
    const { seconds, peakMb, threads } = await timeCommand(run, cluster, topic, browse('--query', query))
    const alone = await timeCommand(run, cluster, topic, browse('--query', query), oneWorker)
    if (factor > 1) setCell(table, `${label}, s`, 'Avro', seconds)
    if (factor > 1)
      setCell(table, 'statistics of ten times the records, s', 'Avro', (await timeCommand(run, cluster, topic, stats)).seconds)
    setCell(table, `${label}, peak memory, MB`, 'Avro', peakMb)
    if (threads > 0) setCell(table, `${label}, memory of each added worker, MB`, 'Avro', (peakMb - alone.peakMb) / threads)
  }
  return table
}

/** Compares the fastest runs of each, which take turns. */
async function compareWithKcat(cluster, topic, work, roundCount = 2) {
  const firstSeconds = await timeKcat(cluster, topic)
  const rounds = await repeat(roundCount, async () => ({
    ours: (await timeMs(work)) / 1_000,
    kcat: await timeKcat(cluster, topic),
  }))
  return Math.min(...rounds.map(({ ours }) => ours)) / Math.min(firstSeconds, ...rounds.map(({ kcat }) => kcat))
}

/** Sorted by time, as the UI exports a table. The column `value` would add the time of printing all records. */
const csvExport = {
  format: 'csv',
  overwrite: true,
  order: { by: 'timestamp', descending: true },
  columns: ['timestamp', 'partition', 'offset', 'key', 'id', 'status', 'customer.city', 'total'],
  timeZone: 'Europe/Berlin',
}

/** The targets are 2 times kcat for statistics, 6 for the export, and 3.5 for the queries. */
async function measureTargets(run, cluster) {
  const table = {}
  for (const format of formats) {
    const topic = await fillOrderTopic(run, cluster, format)
    const summarize = () => timeCommand(run, cluster, topic, stats)
    setCell(table, '`stats --by`, times kcat', format, await compareWithKcat(cluster, topic, summarize))
  }
  const topic = await fillOrderTopic(run, cluster, 'Avro')
  const exportCsv = () =>
    callStream(cluster.workbench, 'transfer.export', { ...csvExport, topic, path: join(run.scratch, 'orders.csv') })
  setCell(
    table,
    'sorted CSV export with four field columns, times kcat',
    'Avro',
    await compareWithKcat(cluster, topic, exportCsv, 1),
  )
  return { ...table, ...(await measureHardTopics(run, cluster, ({ hasTarget }) => hasTarget)) }
}

/** Each topic has about as many bytes as the orders. */
function fillHardTopic(run, cluster, hardTopic) {
  const { share, createValues } = hardTopic
  return fillTopic(run, cluster, `hard${hardTopics.indexOf(hardTopic)}`, Math.ceil(cluster.count * share), topic =>
    createValues((schema, version = '') => register(cluster, `${topic}${version}-value`, schema)),
  )
}

/** Each topic is compared with kcat on itself. */
async function measureHardTopics(run, cluster, isWanted) {
  const table = {}
  for (const hardTopic of hardTopics.filter(isWanted)) {
    const { label, format, condition } = hardTopic
    const topic = await fillHardTopic(run, cluster, hardTopic)
    const search = () => timeCommand(run, cluster, topic, browse('--query', condition))
    setCell(table, `a query on ${label}, times kcat`, format, await compareWithKcat(cluster, topic, search))
  }
  return table
}

/** The export's CPU time includes that of the brokers, which run in the same app. */
async function timeExport(run, cluster, topic, order) {
  const startCpuSeconds = cluster.cpuSeconds()
  const input = { ...csvExport, order, topic, path: join(run.scratch, 'orders.csv') }
  const seconds = (await timeMs(() => callStream(cluster.workbench, 'transfer.export', input))) / 1_000
  return { seconds, cpuSeconds: cluster.cpuSeconds() - startCpuSeconds }
}

/** Medians of three runs. The targets are 1.4 times the speed of 0.5.0 on two cores, with at most 15% more CPU time. */
async function measureWorkers(run, cluster) {
  const json = await fillOrderTopic(run, cluster, 'JSON')
  const avro = await fillOrderTopic(run, cluster, 'Avro')
  const debezium = hardTopics.find(it => it.label.startsWith('Debezium'))
  const changes = await fillHardTopic(run, cluster, debezium)
  const table = {}
  for (const [label, format, measure] of [
    ['statistics', 'JSON', () => timeCommand(run, cluster, json, stats)],
    ['statistics', 'Avro', () => timeCommand(run, cluster, avro, stats)],
    ['query', 'JSON', () => timeCommand(run, cluster, json, browse('--query', query))],
    ['query', 'Avro', () => timeCommand(run, cluster, avro, browse('--query', query))],
    ['query on Debezium', 'Avro', () => timeCommand(run, cluster, changes, browse('--query', debezium.condition))],
    ['CSV export', 'Avro', () => timeExport(run, cluster, avro, undefined)],
    ['sorted CSV export', 'Avro', () => timeExport(run, cluster, avro, csvExport.order)],
  ]) {
    const rounds = await repeat(3, measure)
    const { seconds, cpuSeconds } = findMedians(rounds.map(it => ({ seconds: it.seconds, cpuSeconds: it.cpuSeconds })))
    setCell(table, `${label}, s`, format, seconds)
    setCell(table, `${label}, CPU time, s`, format, cpuSeconds)
  }
  return table
}

/** The functions under which any worker searches a piece. They are those of `RecordSearch`, and what its filter awaits. */
const searchFunctions = /^(?:recordsOfBatch|#matchAll|forEach|loadSchemas|learnFormat|prepare)\b/

/** Returns the time in which the main thread did what no other worker could have done, with its part of the garbage collection. */
function sumCoordinatorSeconds({ nodes, samples, timeDeltas }) {
  const kinds = new Map()
  const nodesById = new Map(nodes.map(it => [it.id, it]))
  const classify = ({ id, callFrame: { functionName: name }, children = [] }, parentKind) => {
    const ownKind = { '(idle)': 'idle', '(garbage collector)': 'shared' }[name] ?? parentKind
    const kind = searchFunctions.test(name) ? 'search' : ownKind
    kinds.set(id, kind)
    for (const child of children) classify(nodesById.get(child), kind)
  }
  classify(nodes[0], 'own')
  const seconds = { own: 0, search: 0, shared: 0, idle: 0 }
  for (const [index, id] of samples.entries()) seconds[kinds.get(id)] += timeDeltas[index] / 1e6
  return seconds.own * (1 + seconds.shared / (seconds.own + seconds.search))
}

/** Ten times the records, so that the start of the command does not dominate. The target is 10%. */
async function measureCoordinator(run, cluster) {
  const topic = await fillOrderTopic(run, cluster, 'Avro', cluster.count * 10)
  const nodeOptions = ['--cpu-prof', `--cpu-prof-dir=${run.scratch}`, '--cpu-prof-name=scan.cpuprofile']
  const table = {}
  for (const [label, args] of Object.entries({ 'a selective query': browse('--query', 'total>1500'), statistics: stats })) {
    const { cpuSeconds } = await timeCommand(run, cluster, topic, args, { nodeOptions })
    const seconds = sumCoordinatorSeconds(JSON.parse(readFileSync(join(run.scratch, 'scan.cpuprofile'), 'utf8')))
    setCell(table, `the coordinator’s own CPU time in ${label}, %`, 'Avro', (100 * seconds) / cpuSeconds)
  }
  return table
}

async function measureUnsplitScans(run, cluster) {
  const small = await fillOrderTopic(run, cluster, 'Avro', run.scale(10_000))
  const large = await fillOrderTopic(run, cluster, 'Avro')
  const { connectWorkbench } = await importHelper(run, 'app/workbench-call.ts')
  const calls = await connectWorkbench(cluster.workbench)
  run.defer(() => calls.close())
  const { mappings } = await openSlowLink(run, cluster.bootstrap)
  const name = `slow-${Date.now()}`
  await calls.call('connections.add', { name, bootstrap: cluster.bootstrap.split(','), route: { mappings } })
  // A command finds saved connections in the default data directory.
  const home = mkdtempSync(join(run.scratch, 'home-'))
  symlinkSync(cluster.dataFolder, join(home, 'brokerbench'))
  const slowOptions = { cluster: ['-c', name], env: { XDG_DATA_HOME: home } }
  const table = {}
  for (const [label, roundCount, measure] of [
    ['statistics of 10,000 records', 9, () => timeCommand(run, cluster, small, stats)],
    [
      'statistics of one partition at 10 Mbit/s',
      1,
      () => timeCommand(run, cluster, large, [...stats, '--partition', '0'], slowOptions),
    ],
  ]) {
    const rounds = await repeat(roundCount, measure)
    setCell(table, `${label}, s`, 'Avro', findMedians(rounds.map(({ seconds }) => ({ seconds }))).seconds)
    setCell(table, `${label}, added workers`, 'Avro', Math.max(...rounds.map(it => it.threads)))
  }
  return table
}
