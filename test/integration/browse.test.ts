import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text as readText } from 'node:stream/consumers'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { createTestKafka } from '../helpers/clients/kafkajs-client.ts'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import { OutputClosed } from '../../src-main/base/process/output-closed.ts'
import type { CommandIo } from '../../src-main/cli/shell/io.ts'
import { runCli } from '../helpers/app/run-cli.ts'
import { projectFolder, removeDataFolder, type ServeProcess, startServe } from '../helpers/app/serve-process.ts'
import { connectWorkbench } from '../helpers/app/workbench-call.ts'
import { type ProxiedBroker, startProxiedBroker } from '../helpers/clusters/proxied-broker.ts'
import { mockRegistry } from '../helpers/fakes/mock-registry.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'

type Value = string | Uint8Array | null

const repeat = (count: number, create: (index: number) => Value) => Array.from({ length: count }, (_, index) => create(index))
const order = (index: number) => JSON.stringify({ id: index, city: index % 2 === 0 ? 'Lagos' : 'Zürich' })
const avro = (index: number) => Uint8Array.of(0, 0, 0, 0, 1, (index % 60) * 2)
const schema = JSON.stringify({ type: 'record', name: 'Payment', fields: [{ name: 'cents', type: 'int' }] })

const topics: Record<string, Value[]> = {
  orders: repeat(3_000, order),
  broken: [...repeat(200, order), '{"id":', null, 'oops', order(1)],
  mixed: repeat(200, index => (index % 2 === 0 ? order(index) : 'text')),
  deleted: repeat(200, index => (index % 2 === 0 ? order(index) : null)),
  payments: repeat(200, avro),
  truncated: [...repeat(200, avro), Uint8Array.of(0, 0, 0, 0, 1, 0x80), avro(1)],
  stray: [...repeat(200, avro), Uint8Array.of(0, 0, 0, 0, 99, 0x80)],
  huge: ['x'.repeat(900_000)],
  burst: [...repeat(200, avro), ...repeat(25, order)],
}

const savedViews = `
format: 3
views:
  - { name: Lagos, topic: orders, query: 'city:Lagos', columns: [offset, city], order: id desc }
`
const { version } = JSON.parse(readFileSync(join(projectFolder, 'package.json'), 'utf8')) as { version: string }

let broker: ProxiedBroker
let serve: ServeProcess
let configFile = ''

beforeAll(async () => {
  ;[broker, serve] = await Promise.all([startProxiedBroker({ requiresPassword: id => id !== 'test' }), startServe()])
  configFile = join(serve.dataFolder, 'client.properties')
  const login = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="ann" password="secret";'
  writeFileSync(configFile, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${login}\n`)
  writeFileSync(join(serve.dataFolder, 'saved.yaml'), savedViews)
  const app = await connectWorkbench(serve.workbench)
  await app.call('connections.add', {
    name: 'staging',
    bootstrap: [broker.bootstrap],
    security: { protocol: 'sasl-plaintext', mechanism: 'PLAIN', username: 'ann' },
    secrets: { password: 'secret' },
  })
  app.close()
  const client = createClient({ bootstrap: broker.bootstrap, clientId: 'test' }, steadyEnv({ write: () => undefined }))
  const producer = new KafkaProducer({}, client)
  for (const [topic, values] of Object.entries(topics)) {
    await runHere(['topics', '--create', '--topic', topic, '--partitions', '1'])
    await Promise.all(values.map((value, index) => producer.send({ topic, key: `k${index}`, value })))
  }
  await producer.close()
  await client.close()
})

afterAll(async () => {
  await Promise.all([broker.close(), serve.stop()])
  removeDataFolder(serve.dataFolder)
})

const run = (words: readonly string[], io: Partial<CommandIo> = {}) =>
  runCli(words, '', { dataDirectory: serve.dataFolder, version, ...io })
const runHere = (words: readonly string[], io?: Partial<CommandIo>) =>
  run([...words, '--bootstrap-server', broker.bootstrap, '--command-config', configFile], io)
const runInApp = (words: readonly string[], io?: Partial<CommandIo>) => run([...words, '-c', 'staging'], io)

describe('with a password that only the app has', () => {
  it.each([
    ['orders', 0],
    ['orders --from earliest', 0],
    ['orders --offsets 5..9 --json', 0],
    ['orders --query Lagos --values', 0],
    ['orders mixed --from earliest --query Lagos --editable', 0],
    ['orders --newest 0', 0],
    ['broken --from earliest --json', 0],
    ['orders --value-decoder int64', 0],
    ['orders mixed --from earliest', 0],
    ['--include mix.* --newest 3', 0],
    ['--view Lagos', 0],
    ['orders,absent', 1],
    ['absent', 1],
    ['orders --partition 7', 1],
    ['orders --value-decoder custom:absent', 1],
  ])('browse %s prints the same as in its own process', async (line, status) => {
    const words = ['browse', ...line.split(' ')]
    const expected = await runHere(words)
    expect(expected.status).toBe(status)
    expect(await runInApp(words)).toEqual(expected)
  })

  it('a closed output ends the command without an error', async () => {
    const write = () => Promise.reject(new OutputClosed())
    expect(await runInApp(['browse', 'orders', '--from', 'earliest'], { write })).toEqual({ status: 0, stdout: '', stderr: '' })
  })
})

// Windows has no way to send Ctrl+C to one process.
describe.runIf(process.platform !== 'win32')('Ctrl+C in a real process', () => {
  const own = () => ['--bootstrap-server', broker.bootstrap, '--command-config', configFile]

  /** Resolves at the first output, which is never read. */
  async function start(words: readonly string[]) {
    const program = join(projectFolder, 'out', 'main', 'kafka-commands.js')
    const child = spawn(process.execPath, [program, 'browse', ...words], { stdio: ['ignore', 'pipe', 'pipe'] })
    onTestFinished(() => void child.kill('SIGKILL'))
    const [exited, stderr] = [once(child, 'exit'), readText(child.stderr)]
    await once(child.stdout, 'readable')
    return { child, exited, stderr }
  }

  it.each([
    ['in its own process', own],
    ['through the app', () => ['-c', 'staging', '--data', serve.dataFolder]],
  ])('ends browse --follow with a full pipe, %s', async (_name, getCluster) => {
    const { child, exited } = await start(['huge', '--follow', '--values', ...getCluster()])
    child.kill('SIGINT')
    expect(await exited).toEqual([130, null])
  })

  it('ends an endless filter before its timeout', async () => {
    // A slow first match is printed at once.
    const filter = '(end => { while (offset > 0 || Date.now() < end); return true })(Date.now() + 200)'
    const { child, exited, stderr } = await start(['orders', '--from', 'earliest', '--filter', filter, ...own()])
    child.kill('SIGINT')
    // On a busy machine, the thread that listens may not have started yet.
    const timer = setInterval(() => child.kill('SIGINT'), 2_000)
    await exited.finally(() => clearInterval(timer))
    expect(await stderr).not.toContain('took more than')
  })
})

describe.each([
  ['in its own process', runHere, 'here'],
  ['through the app', runInApp, 'app'],
])('browse --follow %s', (_name, runCommand, prefix) => {
  async function produce(topic: string, values: readonly string[], partition = 0): Promise<void> {
    const client = createClient({ bootstrap: broker.bootstrap, clientId: 'test' }, steadyEnv({ write: () => undefined }))
    const producer = new KafkaProducer({}, client)
    // New records are printed even if their timestamps are old.
    await Promise.all(values.map(value => producer.send({ topic, partition, value, timestamp: 1 })))
    await producer.close()
    await client.close()
  }
  // A retention check would otherwise delete the records because of those timestamps.
  const create = (topic: string) =>
    runHere(['topics', '--create', '--topic', topic, '--partitions', '2', '--config', 'retention.ms=-1'])
  const polling = { timeout: 20_000 }

  /** `beforeWrite` gets the number of lines so far. */
  function follow(line: string, beforeWrite: (count: number) => unknown) {
    const interrupt = new AbortController()
    onTestFinished(() => interrupt.abort())
    const lines: string[] = []
    const write: CommandIo['write'] = async data => {
      const text = Buffer.from(data as string).toString()
      await beforeWrite(lines.length)
      lines.push(...text.trimEnd().split('\n'))
    }
    const ended = runCommand(['browse', '--follow', ...line.split(' ')], { signal: interrupt.signal, write })
    return { lines, ended, interrupt: () => interrupt.abort() }
  }

  it('prints every match once, including those that arrive during the first part, and ends on Ctrl+C', async () => {
    const topic = `${prefix}-seam`
    const values = Array.from({ length: 3_000 }, (_, index) => `match-${index}`)
    await create(topic)
    await produce(topic, values.slice(0, 5), 1)
    const { lines, ended, interrupt } = follow(`${topic} --newest 2 --partition 1 --query match --values`, async count => {
      if (count > 0) return
      await produce(topic, ['match elsewhere'])
      await produce(topic, ['other', ...values.slice(5)], 1)
    })
    await expect.poll(() => lines.at(-1), polling).toBe(values.at(-1))
    interrupt()
    expect(await ended).toMatchObject({ status: 0, stderr: '' })
    expect(lines).toEqual(values.slice(3))
  })

  it('follows a new topic of a pattern with the chosen decoder, notes a deleted one, and ends with its pipe', async () => {
    const [first, second] = [`${prefix}-set-1`, `${prefix}-set-2`]
    await create(first)
    await produce(first, [btoa('old')])
    const { lines, ended } = follow(`--include ${prefix}-set-.* --value-decoder base64>text`, async count => {
      if (count === 2) throw new OutputClosed()
      if (count > 0) return
      await runHere(['topics', '--delete', '--topic', first])
      await create(second)
      await produce(second, [btoa('new')])
    })
    await expect.poll(() => lines, polling).toHaveLength(2)
    expect(lines).toEqual([
      expect.stringContaining(`${first}  0:0  null  old`),
      expect.stringContaining(`${second}  0:0  null  new`),
    ])
    await produce(second, [btoa('unread')])
    expect(await ended).toMatchObject({
      status: 0,
      stderr: expect.stringMatching(`^Note: in ${first}, .*has been deleted.*\\n$`),
    })
  })

  it('prints editable lines, with the topic of each', async () => {
    const [first, second] = [`${prefix}-editable-1`, `${prefix}-editable-2`]
    await Promise.all([create(first), create(second)])
    await produce(first, ['{"n":0}', '{"n":1}'])
    const { lines } = follow(`${first} ${second} --query n>0 --editable`, count => count === 0 && produce(second, ['{"n":2}']))
    await expect.poll(() => lines, polling).toHaveLength(2)
    expect(lines.map(line => JSON.parse(line) as unknown)).toMatchObject([
      { topic: first, value: { n: 1 } },
      { topic: second, value: { n: 2 } },
    ])
  })

  it('says that its only note on poison records is not a final count', async () => {
    const topic = `${prefix}-undecodable`
    await create(topic)
    await produce(topic, ['{}'])
    const { lines, ended, interrupt } = follow(`${topic} --value-decoder json`, count => count === 0 && produce(topic, ['{']))
    await expect.poll(() => lines, polling).toHaveLength(2)
    await produce(topic, ['{'])
    await expect.poll(() => lines, polling).toHaveLength(3)
    interrupt()
    expect((await ended).stderr).toMatch(
      /^Note: so far, 1 of these records is a poison .*; more may follow without another note\n$/,
    )
  })

  it('notes uncommitted records without suggesting that later ones are committed', async () => {
    const topic = `${prefix}-aborted`
    await create(topic)
    await produce(topic, ['first'])
    const { lines, ended, interrupt } = follow(`${topic} --values --isolation read_uncommitted`, () => undefined)
    await expect.poll(() => lines, polling).toHaveLength(1)
    const producer = createTestKafka(broker.bootstrap, { clientId: 'test' }).producer({
      transactionalId: topic,
      idempotent: true,
    })
    await producer.connect()
    const transaction = await producer.transaction()
    for (const count of [2, 3]) {
      await transaction.send({ topic, messages: [{ value: 'open' }] })
      await expect.poll(() => lines, polling).toHaveLength(count)
    }
    await transaction.abort()
    await producer.disconnect()
    interrupt()
    expect((await ended).stderr).toMatch(
      /^Note: so far, aborted or open .*; more may follow without another note; --json marks them\n$/,
    )
  })

  it.each([
    ['orders --until -1m', 'give --follow or --until, not both'],
    ['orders --offsets 5..9', '--offsets must have no end'],
    ['orders,absent', 'absent could not be read'],
  ])('fails for %s', async (line, message) => {
    expect(await follow(line, () => undefined).ended).toMatchObject({ status: 1, stderr: expect.stringContaining(message) })
  })
})

it('prints aborted records only where they are marked, and follows a transaction that was open at its start', async () => {
  const topic = 'transactional'
  await run(['topics', '--create', '--topic', topic, '--partitions', '1', '-b', serve.bootstrap])
  const client = createClient({ bootstrap: serve.bootstrap, clientId: 'test' }, steadyEnv({ write: () => undefined }))
  const producer = new KafkaProducer({ 'transactional.id': topic }, client)
  onTestFinished(() => producer.close().finally(() => client.close()))
  await producer.ready()
  const begin = async (value: string) => {
    producer.beginTransaction()
    await producer.send({ topic, value })
  }
  await begin('first').then(() => producer.commitTransaction())
  await begin('was open')
  const interrupt = new AbortController()
  onTestFinished(() => interrupt.abort())
  let followed = ''
  const write: CommandIo['write'] = async data => void (followed += Buffer.from(data as string).toString())
  void run(['browse', topic, '--follow', '--values'], { signal: interrupt.signal, write })
  await expect.poll(() => followed, { timeout: 20_000 }).toBe('first\n')
  await producer.commitTransaction()
  await begin('aborted').then(() => producer.abortTransaction())
  await begin('last').then(() => producer.commitTransaction())
  await expect.poll(() => followed, { timeout: 20_000 }).toBe('first\nwas open\nlast\n')

  const countLines = async (...flags: string[]) => (await run(['browse', topic, ...flags])).stdout.match(/\n/g)?.length
  const uncommitted = ['--isolation', 'read_uncommitted']
  const styles = [[], ['--values'], ['--json'], uncommitted, ['--json', '--isolation', 'read_committed']]
  expect(await Promise.all(styles.map(flags => countLines(...flags)))).toEqual([3, 3, 4, 4, 3])
  const stats = await run(['stats', topic, '--field', 'value', '--json', ...uncommitted])
  expect(JSON.parse(stats.stdout)).toMatchObject({ recordsRead: 4 })
})

describe('a missing registry', () => {
  it.each(['burst', 'burst,mixed'])('fails browse %s only for the newest records that it prints', async topicList => {
    const browse = (...flags: string[]) => runHere(['browse', topicList, ...flags])
    expect(await browse('--newest', '25')).toMatchObject({ status: 0 })
    const stderr = expect.stringMatching(/the schema of 1 record [^]*--value-decoder hex/)
    expect(await browse('--newest', '26')).toMatchObject({ status: 1, stderr })
    expect(await browse('--newest', '26', '--value-decoder', 'hex')).toMatchObject({ status: 0 })
  })

  it('fails stats even if its output is closed', async () => {
    const write = () => Promise.reject(new OutputClosed())
    const { status, stderr } = await runHere('stats payments --field size --query cents:1 --json'.split(' '), { write })
    expect({ status, stderr }).toEqual({
      status: 1,
      stderr: expect.stringMatching(/^Incomplete: .*\n.*--registry URL.*\n\{"coverage".*\n$/),
    })
  })

  it.each([
    ['browse payments', undefined],
    ['browse payments --from earliest --values', undefined],
    ['browse payments --query cents:1', undefined],
    ['explain payments --query cents:1', undefined],
    ['stats payments --field size --query cents:1 --json', '"state":"incomplete"'],
  ])('fails %s, unless the client file names one', async (line, output = '') => {
    const words = line.split(' ')
    for (const runCommand of [runHere, runInApp])
      expect(await runCommand(words)).toEqual({
        status: 1,
        stdout: expect.stringContaining(output),
        stderr: expect.stringContaining('no schema registry'),
      })
    const file = join(serve.dataFolder, 'with-registry.properties')
    const registry = await mockRegistry([{ id: 1, schema }])
    writeFileSync(file, `${readFileSync(configFile, 'utf8')}schema.registry.url=${registry.url}\n`)
    expect(await run([...words, '-b', broker.bootstrap, '--command-config', file])).toMatchObject({ status: 0 })
  })
})

describe('poison records', () => {
  const mockPayments = () => mockRegistry([{ id: 1, schema }])

  it.each([
    ['broken', '2 of these records are poison records. The first is broken-0 @ 200. The value is not valid JSON'],
    ['truncated', '1 of these records is a poison record: truncated-0 @ 200. The value does not match'],
  ])('in %s get one note, and the same field as with is:poison', async (topic, note) => {
    const words = ['browse', topic, '--registry', (await mockPayments()).url]
    const { stdout: listed } = await runHere([...words, '--json', '--query', 'is:poison'])
    for (const range of [[], ['--from', 'earliest']]) {
      const { stdout } = await runHere([...words, ...range, '--json'])
      expect(stdout.split('\n').filter(line => line.includes('"poison"'))).toEqual(listed.trim().split('\n'))
      for (const style of [[], ['--values']]) {
        const result = await runHere([...words, ...range, ...style])
        expect(result).toMatchObject({ status: 0, stdout: expect.not.stringContaining('poison') })
        expect(result.stderr.split('\n').filter(line => line.includes('is:poison'))).toEqual([expect.stringContaining(note)])
      }
    }
  })

  it.each(['browse stray', 'browse stray --offsets 200', 'stats stray --field cents', 'mask stray', 'slice stray --offsets 200'])(
    'with an unknown id fail %s only if the registry is the wrong one',
    async line => {
      const out = line.startsWith('slice') ? ['--out', join(serve.dataFolder, 'stray.bundle'), '--overwrite'] : []
      const runWith = ({ url }: { readonly url: string }) => runHere([...line.split(' '), ...out, '--registry', url])
      expect(await runWith(await mockPayments())).toMatchObject({ status: 0 })
      expect(await runWith(await mockRegistry([]))).toMatchObject({ status: 1, stderr: expect.stringContaining('registry') })
    },
  )

  it.each(['202', '202..202', '202..'])('are marked if they are selected by the offsets %s', async offsets => {
    const { stdout } = await runHere(['browse', 'broken', '--json', '--partition', '0', '--offsets', offsets])
    expect(stdout.split('\n')[0]).toMatch(/"offset":202,.*"poison":"The value is not valid JSON[^:]*\."/)
  })

  it('are found even if all of the newest records are poison', async () => {
    const registry = await mockRegistry([{ id: 1, schema, subject: 'burst-value', version: 1 }])
    expect((await runHere(['browse', 'burst', '--registry', registry.url])).stderr).toContain('20 of these records are poison')
  })

  it.each(['orders', 'mixed', 'deleted', 'payments'])('are not reported in %s, with or without the registry', async topic => {
    const down = await mockRegistry([], (_request, response) => Boolean(response.writeHead(503).end()))
    for (const { url } of [await mockPayments(), down])
      for (const range of [[], ['--from', 'earliest']]) {
        const { status, stdout, stderr } = await runHere(['browse', topic, '--json', '--registry', url, ...range])
        const lacksSchema = topic === 'payments' && url === down.url
        expect({ status, output: stdout + stderr }).toEqual({
          status: Number(lacksSchema),
          output: expect.not.stringContaining('poison'),
        })
      }
  })
})

it.each([
  ['browse orders --query Lagos total>300', '"total>300" is not a valid topic name'],
  ['browse --topic orders --query Lagos total', 'topic total does not exist'],
  ['stats orders --field city --query Lagos total', 'topic total does not exist'],
])('%s advises quoting the query', async (line, problem) => {
  const stderr = expect.stringContaining(`${problem}; if it is part of a query, quote`)
  for (const runCommand of [runHere, runInApp])
    expect(await runCommand(line.split(' '))).toEqual({ status: 1, stdout: '', stderr })
})
