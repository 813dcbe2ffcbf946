// Small programs that a user could have written.
// A result must be the same in every run, so it has no ports, ids or current times.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { connect } from 'node:tls'
import type * as library from '../../../src-main/library/test-cluster/index.ts'
import { commandOf, loadClient, type Installation } from '../../helpers/releases/programs.ts'
import { readTopic } from '../read-topic.ts'

type Cluster = Awaited<ReturnType<typeof library.startCluster>>

interface Context {
  readonly installation: Installation
  readonly cluster: Cluster
  /** Runs a command in a temporary folder. */
  cli(...args: string[]): Promise<{ readonly status: number; readonly stdout: string }>
  /** Writes a file into that folder, and returns its name. */
  write(name: string, content: object): string
}

type Program = (context: Context) => Promise<unknown>

/** The sample has fixed timestamps, which must not expire. */
const configs = { 'retention.ms': -1 }
const topics = [
  { name: 'faulty', partitions: 1 },
  { name: 'keys', partitions: 1, configs },
  { name: 'customers', partitions: 2, configs },
  { name: 'orders', partitions: 3, configs },
  { name: 'compacted', partitions: 1, configs: { 'cleanup.policy': 'compact' } },
]
const customerIds = Array.from({ length: 20 }, (_, index) => `C-${104_400 + 37 * index}`)

function startCluster({ folder }: Installation, options: library.ClusterOptions = { topics }): Promise<Cluster> {
  const { startCluster: start } = createRequire(import.meta.url)(join(folder, 'out', 'preload', 'library.cjs')) as typeof library
  return start(options)
}

async function produceSample({ installation, cluster }: Context): Promise<void> {
  const producer = new (loadClient(installation).Producer)({ 'bootstrap.servers': cluster.bootstrap })
  const records = [
    ...customerIds.map(id => ({ topic: 'customers', key: id, value: JSON.stringify({ number: id, name: `Ada ${id}` }) })),
    ...customerIds.map((id, index) => ({
      topic: 'orders',
      key: `A-${index}`,
      value: JSON.stringify({ customerId: id, customerName: `Ada ${id}` }),
    })),
    ...[Buffer.from('42'), Buffer.from('0000002a', 'hex'), Buffer.from('43')].map(key => ({ topic: 'keys', key, value: 'x' })),
  ]
  const sending = records.map((record, index) => producer.send({ ...record, timestamp: Date.UTC(2026, 0, 1) + index }))
  await Promise.all(sending).finally(() => producer.close())
}

/** Sends one record without retries. Returns the code of its error, or null. */
async function trySend({ installation, cluster }: Context, topic: string, acks: 1 | 'all'): Promise<unknown> {
  const settings = { 'bootstrap.servers': cluster.bootstrap, acks, retries: 0, 'enable.idempotence': false }
  const producer = new (loadClient(installation).Producer)(settings)
  try {
    await producer.send({ topic, value: 'x' })
    return null
  } catch (error) {
    return (error as { code: unknown }).code
  } finally {
    await producer.close()
  }
}

const postFault = (cluster: Cluster, fault: object) => fetch(cluster.faults.url, { method: 'POST', body: JSON.stringify(fault) })

/** Returns what a producer sees of a fault, and what the fault does to the topic. */
const produceWithFault =
  (effect: library.Fault, { acks = 'all', overHttp = false }: { acks?: 1 | 'all'; overHttp?: boolean } = {}): Program =>
  async context => {
    const { installation, cluster } = context
    const admin = new (loadClient(installation).Admin)({ 'bootstrap.servers': cluster.bootstrap })
    const readEnd = async () => (await admin.listOffsets([{ topic: 'faulty', partition: 0 }], 'latest'))[0]?.offset ?? 0
    try {
      const before = await readEnd()
      const fault = { api: 'Produce', topic: 'faulty', count: 1, ...effect }
      const status = overHttp ? (await postFault(cluster, fault)).status : await cluster.faults.add(fault).then(() => null)
      const error = await trySend(context, 'faulty', acks)
      return { status, error, hits: (await cluster.faults.list()).at(-1)?.hits, appended: (await readEnd()) - before }
    } finally {
      await Promise.all([cluster.faults.clear(), admin.close()])
    }
  }

/** Copies two topics in separate runs with one masking file. Counts the orders that still find their customer. */
const joinMaskedCopies =
  (name: string, rules: readonly object[]): Program =>
  async ({ installation, cluster: { bootstrap }, cli, write }) => {
    const file = write(`${name}.json`, { rules })
    const copy = async (topic: string) => {
      await cli('copy', topic, '-b', bootstrap, '--to-topic', `${name}-${topic}`, '--create', '--mask-file', file)
      const records = (await readTopic(installation, { 'bootstrap.servers': bootstrap }, `${name}-${topic}`)) as {
        value: string
      }[]
      return records.map(it => JSON.parse(it.value) as Record<string, string>)
    }
    const customers = await copy('customers')
    const orders = await copy('orders')
    const countJoined = (field: string, target: string) =>
      orders.filter(it => customers.some(one => one[target] === it[field])).length
    return {
      byId: countJoined('customerId', 'number'),
      byName: countJoined('customerName', 'name'),
      originals: JSON.stringify([customers, orders]).match(new RegExp(customerIds.join('|'), 'g'))?.length ?? 0,
    }
  }

/** Copies an invoice between two clusters that are named by their addresses. In each registry, the id 1 means another schema. */
const copyBetweenRegistries: Program = async ({ installation, cli }) => {
  const start = async (topic: string, field: string) => {
    const cluster = await startCluster(installation, { topics: [topic], schemaRegistry: true })
    const schema = JSON.stringify({ type: 'record', name: topic, fields: [{ name: field, type: 'int' }] })
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ schema }) }
    await fetch(`${cluster.schemaRegistryUrl}/subjects/${topic}-value/versions`, request)
    return cluster
  }
  const [source, target] = await Promise.all([start('invoices', 'cents'), start('users', 'age')])
  try {
    const producer = new (loadClient(installation).Producer)({ 'bootstrap.servers': source.bootstrap })
    await producer.send({ topic: 'invoices', value: Buffer.from('000000000142', 'hex') }).finally(() => producer.close())
    const browse = async (...args: string[]) => (await cli('browse', 'invoices', '--values', ...args)).stdout
    const { status } = await cli(
      'copy',
      'invoices',
      '-b',
      source.bootstrap,
      '--to-bootstrap-server',
      target.bootstrap,
      '--create',
    )
    return {
      status,
      source: await browse('-b', source.bootstrap),
      target: await browse('-b', target.bootstrap, '--registry', target.schemaRegistryUrl ?? ''),
    }
  } finally {
    await Promise.all([source.stop(), target.stop()])
  }
}

const command =
  (...args: string[]): Program =>
  ({ cli, cluster }) =>
    cli(...args, '--bootstrap-server', cluster.bootstrap)

const maskedFields = [
  { topic: 'customers', field: 'value.number' },
  { topic: 'customers', field: 'value.name' },
  { topic: 'orders', field: 'value.customerId' },
  { topic: 'orders', field: 'value.customerName' },
]

/** They run in this order on one cluster. */
const programs: Readonly<Record<string, Program>> = {
  async 'problems after a rejected record'(context) {
    const error = await trySend(context, 'compacted', 'all')
    const findings = await context.cluster.findings()
    return { error, problems: findings.filter(it => it.level === 'problem').map(it => it.id) }
  },
  'topics --list': command('topics', '--list', '--exclude-internal'),
  'get-offsets': command('get-offsets', '--topic', 'orders'),
  'browse --newest 0': command('browse', 'orders', '--newest', '0'),
  'browse --newest 2': command('browse', 'orders', '--newest', '2'),
  'browse --text --json': command('browse', 'customers', '--text', 'ada c-104437', '--json'),
  'browse with two topics': command('browse', 'orders', 'customers', '--newest', '1'),
  async 'slice --key'({ cli, cluster }) {
    const { stdout } = await cli(
      'slice',
      '-b',
      cluster.bootstrap,
      '--topic',
      'keys',
      '--key',
      '42',
      '--out',
      'a.bundle',
      '--json',
    )
    return (JSON.parse(stdout) as { topics: { records: number }[] }).topics.map(it => it.records)
  },
  'masked copies with rules for each topic': joinMaskedCopies('each', maskedFields),
  'masked copies with a key and rules for all topics': joinMaskedCopies('all', [
    ...maskedFields.map(({ field }) => ({ field, isOptional: true })),
    { topic: 'orders', field: 'key' },
  ]),
  'fault: NOT_ENOUGH_REPLICAS': produceWithFault({ error: 'NOT_ENOUGH_REPLICAS' }),
  'fault: NOT_ENOUGH_REPLICAS with acks=1': produceWithFault({ error: 'NOT_ENOUGH_REPLICAS' }, { acks: 1 }),
  'fault: NOT_ENOUGH_REPLICAS, applied': produceWithFault({ error: 'NOT_ENOUGH_REPLICAS', applied: true }),
  'fault: INVALID_RECORD, applied, over HTTP': produceWithFault({ error: 'INVALID_RECORD', applied: true }, { overHttp: true }),
  'fault: REQUEST_TIMED_OUT': produceWithFault({ error: 'REQUEST_TIMED_OUT' }),
  'fault: lost request': produceWithFault({ lose: 'request' }),
  'fault: lost response, over HTTP': produceWithFault({ lose: 'response' }, { overHttp: true }),
  'fault: duplicate': produceWithFault({ duplicate: true }),
  async 'scenario --check with an applied error'({ cli, write }) {
    const faults = [{ at: '1s', api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', applied: true }]
    const file = write('applied.yaml', { topics: { orders: {} }, faults, expect: [{ never: 'duplicated' }] })
    return (await cli('scenario', file, '--check')).status
  },
  async 'scenario --list'({ cli }) {
    const { stdout } = await cli('scenario', '--list')
    return /^lost-response .*/m.exec(stdout)?.[0].split(/ {2,}/).length
  },
  async 'expectations of rolling-restart'({ cli }) {
    const { stdout } = await cli('scenario', 'rolling-restart', '--print')
    return Array.from(stdout.split('\nexpect:')[1]?.matchAll(/^ {2}- (?:\{ )?(\w+: [\w-]+)/gm) ?? [], match => match[1])
  },
  async 'lag of an offset past the end'({ installation, cluster, cli }) {
    const admin = new (loadClient(installation).Admin)({ 'bootstrap.servers': cluster.bootstrap })
    await admin.alterConsumerGroupOffsets('ahead', [{ topic: 'keys', partition: 0, offset: 100 }]).finally(() => admin.close())
    const { stdout } = await cli('lag', '-b', cluster.bootstrap, '--group', 'ahead', '--json')
    return /"lag": ?(\w+)/.exec(stdout)?.[1]
  },
  async 'problems after TLS on a plaintext port'({ cluster }) {
    const { hostname, port } = new URL(`kafka://${cluster.bootstrap}`)
    await once(connect({ host: hostname, port: Number(port) }), 'error')
    const findings = await cluster.findings()
    return findings.filter(it => it.id === 'sign-in-refused').map(it => it.level)
  },
  'copy between two registries': copyBetweenRegistries,
}

/** Returns the result of each program by its name. That of a program that throws is the message of its error. */
export async function runResultPrograms(installation: Installation): Promise<Record<string, unknown>> {
  const cluster = await startCluster(installation)
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-results-'))
  const env = { ...installation.env, XDG_DATA_HOME: folder, BROKERBENCH_MASKING_SECRET: 'only for the frozen results' }
  const context: Context = {
    installation,
    cluster,
    async cli(...args) {
      const child = spawn(installation.node, [commandOf(installation), ...args], {
        cwd: folder,
        env,
        stdio: ['ignore', 'pipe', 'ignore'],
      })
      const [stdout, [status]] = await Promise.all([text(child.stdout), once(child, 'close')])
      return { status: status as number, stdout }
    },
    write(name, content) {
      writeFileSync(join(folder, name), JSON.stringify(content))
      return name
    },
  }
  try {
    await produceSample(context)
    const results: Record<string, unknown> = {}
    for (const [name, program] of Object.entries(programs))
      results[name] = await program(context).catch((error: unknown) => ({ thrown: String(error) }))
    return results
  } finally {
    await cluster.stop()
    rmSync(folder, { recursive: true, force: true })
  }
}
