import { execFile } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { deleteRecordsBefore } from '../../broker-core/client/admin/delete-records.ts'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import { saveBundle } from '../../src-main/library/test-cluster/save-bundle.ts'
import { runCli } from '../helpers/app/run-cli.ts'
import { newDataFolder, projectFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { type LocalWorkbench, openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'
import { readAllRecords } from '../helpers/clients/read-records.ts'
import { mockRegistry } from '../helpers/fakes/mock-registry.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'

const folder = newDataFolder()
const signal = new AbortController().signal
let bench: LocalWorkbench
let client: KafkaClient
let producer: KafkaProducer

beforeAll(async () => {
  bench = await openLocalWorkbench(join(folder, 'data'), { brokers: 1, port: 0 })
  await bench.host.start()
  client = createClient({ bootstrap: bench.host.bootstrap, clientId: 'test' }, steadyEnv({ write: () => undefined }))
  producer = new KafkaProducer({}, client)
})

afterAll(async () => {
  await producer.close()
  await client.close()
  await bench.close()
  removeDataFolder(folder)
})

const run = (line: string, ...more: string[]) =>
  runCli([...line.split(' '), '-b', bench.host.bootstrap, ...more], '', { dataDirectory: join(folder, 'settings') })
const create = (topic: string, partitions = 1) =>
  bench.call('topics.create', { connection: 'local', topic, partitions, replicationFactor: 1 })
const listTopics = async () => [...(await client.refresh(null)).topics.keys()]
const readValues = async (topic: string) =>
  (await readAllRecords(client, { topic, partition: 0, offset: 0, isolation: 'read_committed' })).map(it =>
    Buffer.from(it.value ?? []).toString(),
  )
const failureWith = (text: string) => ({ status: 1, stderr: expect.stringContaining(text) })

describe('behind an open transaction', () => {
  let stuck: KafkaProducer

  beforeAll(async () => {
    await create('ledger')
    stuck = new KafkaProducer({ 'transactional.id': 'stuck' }, client)
    await stuck.ready()
    await producer.send({ topic: 'ledger', value: Buffer.from('before') })
    stuck.beginTransaction()
    await stuck.send({ topic: 'ledger', value: Buffer.from('open') })
    await producer.send({ topic: 'ledger', value: Buffer.from('behind') })
  })

  afterAll(() => stuck.abortTransaction().then(() => stuck.close()))

  it.each(['browse ledger', 'stats ledger --field key', 'browse ledger --offsets 1..'])(
    '%s ends at the last stable offset, with a note',
    async line => {
      const note = 'Note: an open transaction is holding back up to 1 record in partition 0'
      expect(await run(line)).toMatchObject({ status: 0, stderr: expect.stringContaining(note) })
    },
  )

  it('a slice ends there too', async () => {
    const result = await run('slice ledger --newest 3', '--out', join(folder, 'stable.bundle'))
    expect(result).toMatchObject({ status: 0, stderr: expect.stringContaining('open transaction') })
  })

  it('a copy and a slice of named offsets write nothing', async () => {
    const path = join(folder, 'held.bundle')
    const results = await Promise.all([
      run('copy ledger --to-topic held --create --offsets 0..2'),
      run('slice ledger --offsets 2', '--out', path),
    ])
    expect(results).toMatchObject([failureWith('after the transaction has ended'), failureWith('open transaction')])
    expect([existsSync(path), (await listTopics()).includes('held')]).toEqual([false, false])
  })

  it('a copy takes the offsets before it, or everything with read_uncommitted', async () => {
    expect(await run('copy ledger --to-topic first --create --offsets 0')).toMatchObject({ status: 0 })
    expect(await run('copy ledger --to-topic all --create --isolation read_uncommitted')).toMatchObject({ status: 0 })
    expect([await readValues('first'), await readValues('all')]).toEqual([['before'], ['before', 'open', 'behind']])
  })

  it("a test cluster's bundle has the committed records", async () => {
    const source = { client, registry: null, signal, findings: () => Promise.resolve([]) }
    const { path } = await saveBundle(source, { directory: folder, name: 'test', command: 'brokerbench' })
    const names = Object.fromEntries((await listTopics()).map(topic => [topic, `saved-${topic}`]))
    for await (const _progress of bench.stream('slices.open', { path: path ?? '', names }, signal));
    expect(await readValues('saved-ledger')).toEqual(['before', 'behind'])
  })
})

async function beginTransaction(topic: string, value: string): Promise<KafkaProducer> {
  const transactional = new KafkaProducer({ 'transactional.id': topic, 'transaction.timeout.ms': 600_000 }, client)
  onTestFinished(() => transactional.close())
  await transactional.ready()
  transactional.beginTransaction()
  await transactional.send({ topic, value: Buffer.from(value) })
  return transactional
}

it('a copy prints the command that copies exactly what a transaction has hidden', async () => {
  await create('job')
  const send = (value: string, timestamp = Date.now()) => producer.send({ topic: 'job', value: Buffer.from(value), timestamp })
  await send('before')
  const job = await beginTransaction('job', 'open')
  await send('too old', Date.now() - 7_200_000)
  await send('behind')
  const { status, stderr } = await run('copy job --to-topic job-copy --create --from -1h')
  expect([status, await readValues('job-copy')]).toEqual([0, ['before']])

  await job.commitTransaction()
  await send('later')
  await expect.poll(() => readValues('job')).toContain('later')
  const command = /^ {2}brokerbench (.*)$/m.exec(stderr)?.[1] ?? ''
  const words = [...command.matchAll(/'([^']*)'|\S+/g)].map(([word, quoted]) => quoted ?? word)
  expect(await runCli(words, '', { dataDirectory: join(folder, 'settings') })).toMatchObject({ status: 0 })
  expect(await readValues('job-copy')).toEqual(['before', 'open', 'behind'])
})

it('compare does not call the records of an open transaction missing', async () => {
  for (const topic of ['input', 'output']) await create(topic)
  await producer.send({ topic: 'input', value: Buffer.from('a') })
  await beginTransaction('output', 'a')
  const { stdout } = await run('compare input output --content --settled --json')
  expect(JSON.parse(stdout)).toMatchObject({ state: 'incomplete', counts: { missing: 0 } })
})

it('a copy that has written nothing of a partition starts after its expired records', async () => {
  await create('fleeting')
  await producer.send({ topic: 'fleeting', value: Buffer.from('first') })
  const path = join(folder, 'fleeting.json')
  const resume = () => run('copy fleeting --to-topic fleeting-copy --create', '--resume', path)
  await resume()
  await producer.send({ topic: 'fleeting', value: Buffer.from('second') })
  await deleteRecordsBefore(client, [{ topic: 'fleeting', partition: 0, beforeOffset: 2 }])
  rewindResumeFile(path, { version: 6, expired: 0 })
  expect(await resume()).toMatchObject({ status: 0, stderr: expect.stringMatching(/^Note: .* deleted$/m) })
})

describe('without the schemas of its records', () => {
  const path = join(folder, 'avro.bundle')

  beforeAll(async () => {
    await create('avro')
    await producer.send({ topic: 'avro', value: Uint8Array.of(0, 0, 0, 0, 7, 2, 0xff) })
  })

  it('a slice writes nothing, also if it is masked, unless it does without', async () => {
    for (const line of ['slice avro', 'slice avro --anonymize'])
      expect(await run(line, '--out', path)).toMatchObject(failureWith('--no-schemas'))
    expect(existsSync(path)).toBe(false)
    expect(await run('slice avro --no-schemas', '--out', path)).toMatchObject({ status: 0 })
  })

  it('a bundle without schemas still needs them for the check for secrets, if the registry is down', async () => {
    await create('logins')
    await producer.send({ topic: 'logins', value: Buffer.from('\0\0\0\0\x07\x12tr0ub4dor') })
    const { url } = await mockRegistry([], (_request, response) => Boolean(response.writeHead(503).end()))
    const bundle = join(folder, 'logins.bundle')
    const slice = (...flags: string[]) => run('slice logins --no-schemas', '--registry', url, '--out', bundle, ...flags)
    expect(await slice()).toMatchObject(failureWith('--unmasked skips the check'))
    expect(existsSync(bundle)).toBe(false)
    expect(await slice('--unmasked')).toMatchObject({ status: 0 })
  })

  it('mask fails, and saves no rules', async () => {
    const rules = join(folder, 'rules.json')
    expect(await run('mask avro')).toMatchObject(failureWith('no schema registry'))
    expect([(await run('mask avro --anonymize', '--out', rules)).status, existsSync(rules)]).toEqual([1, false])
  })

  it('mask and slice fail even if few records need one, as browse does', async () => {
    await create('migrating')
    for (const value of [Buffer.from('{}'), Buffer.from('{}'), Uint8Array.of(0, 0, 0, 0, 7, 2, 0xff)])
      await producer.send({ topic: 'migrating', value })
    for (const line of ['browse migrating', 'mask migrating', 'slice migrating'])
      expect(await run(line, ...(line.startsWith('slice') ? ['--out', join(folder, 'migrating.bundle')] : []))).toMatchObject(
        failureWith('no schema registry'),
      )
  })

  it('init fails, and writes nothing, if the registry is down', async () => {
    const { url } = await mockRegistry([], (_request, response) => Boolean(response.writeHead(503).end()))
    expect(await run('init', folder, '--registry', url)).toMatchObject(failureWith('503'))
    expect(readdirSync(folder).filter(name => name.startsWith('brokerbench'))).toEqual([])
  })

  it('a masked copy skips records only if that was chosen', async () => {
    expect(await run('copy avro --anonymize --to-topic masked --create')).toMatchObject(failureWith('--unmaskable skip'))
    expect(await listTopics()).not.toContain('masked')
    expect(await run('copy avro --anonymize --to-topic masked --create --unmaskable skip')).toMatchObject({ status: 0 })
  })
})

it("saves a test cluster's bundle without the topics that cannot be read", async () => {
  onTestFinished(async () => void (await bench.call('faults.clear', { connection: 'local' })))
  // A topic with one partition is sampled first, because it may have the configs of Kafka Connect.
  for (const [topic, partitions, api] of [
    ['no-plan', 2, 'ListOffsets'],
    ['no-read', 2, 'Fetch'],
    ['no-sample', 1, 'ListOffsets'],
  ] as const) {
    await create(topic, partitions)
    await producer.send({ topic, value: Buffer.from('lost') })
    await bench.call('faults.add', { connection: 'local', fault: { api, topic, error: 'TOPIC_AUTHORIZATION_FAILED' } })
  }
  await create('readable')
  await producer.send({ topic: 'readable', value: Buffer.from('saved') })
  const source = { client, registry: null, signal, findings: () => Promise.resolve([]) }
  const { path, text } = await saveBundle(source, { directory: folder, name: 'test', command: 'brokerbench' })
  expect(
    text
      .match(/no-\w+(?= could not be read)/gi)
      ?.join()
      .toLowerCase(),
  ).toBe('no-sample,no-plan,no-read')
  const names = Object.fromEntries((await listTopics()).filter(it => it !== 'no-sample').map(it => [it, `partial-${it}`]))
  for await (const _progress of bench.stream('slices.open', { path: path ?? '', names }, signal));
  expect(await readValues('partial-readable')).toEqual(['saved'])
})

/** Rewrites the resume file of a finished copy, as if its second record were left. */
function rewindResumeFile(path: string, { version, expired }: { readonly version: number; readonly expired: number }): void {
  const topicIds = { sourceId: null, targetId: null }
  const ranges = [{ partition: 0, fromOffset: 1, toOffset: 2 }]
  const written = { producerId: null, keyless: [0], partitionCount: 1, partitions: [] }
  const rest = { offsetsTotal: 2, arrived: [], sending: [], targetEnds: [1], leftOut: [], expired }
  const file = JSON.parse(readFileSync(path, 'utf8')) as object
  writeFileSync(path, JSON.stringify({ ...file, version, position: { ...topicIds, ranges, written, ...rest } }))
}

it('fails every resumed run of a copy that has lost records, and copies nothing twice', async () => {
  await create('lossy')
  await producer.send({ topic: 'lossy', value: Buffer.from('first') })
  const path = join(folder, 'lossy.json')
  const resume = () => run('copy lossy --to-topic lossy-copy --create', '--resume', path)
  await resume()
  await producer.send({ topic: 'lossy', value: Buffer.from('second') })
  rewindResumeFile(path, { version: 6, expired: 1 })
  expect([await resume(), await resume()]).toMatchObject([failureWith('deleted'), failureWith('deleted')])
  expect(await readValues('lossy-copy')).toEqual(['first', 'second'])
})

it('resumes a file of version 5 with the earlier records that follow its start time', async () => {
  await create('late')
  const fromMs = Date.now() - 60_000
  for (const [value, timestamp] of Object.entries({ first: fromMs, late: fromMs - 1_000 }))
    await producer.send({ topic: 'late', value: Buffer.from(value), timestamp })
  const path = join(folder, 'resume.json')
  const line = `copy late --to-topic resumed --create --from ${new Date(fromMs).toISOString()}`

  expect(await run(line, '--resume', path)).toMatchObject({ status: 0 })
  rewindResumeFile(path, { version: 5, expired: 0 })
  expect(await run(line, '--resume', path)).toMatchObject({ status: 0 })
  expect(await readValues('resumed')).toEqual(['first', 'late'])
})

it('imports a time without a zone as local', async () => {
  const configs = { 'retention.ms': '-1' }
  await bench.call('topics.create', { connection: 'local', topic: 'times', partitions: 1, replicationFactor: 1, configs })
  const path = join(folder, 'times.jsonl')
  writeFileSync(path, '{"key":"a","value":"b","timestamp":"2026-01-31 08:00"}\n')
  const words = [
    join(projectFolder, 'out', 'main', 'kafka-commands.js'),
    'import',
    path,
    '--topic',
    'times',
    '--dry-run',
    '--json',
  ]
  const env = { ...process.env, TZ: 'Europe/Istanbul' }
  const { stdout } = await promisify(execFile)(process.execPath, [...words, '-b', bench.host.bootstrap], { env })
  expect(JSON.parse(stdout)).toMatchObject({ rows: [{ timestampMs: Date.parse('2026-01-31T05:00Z') }] })
})
