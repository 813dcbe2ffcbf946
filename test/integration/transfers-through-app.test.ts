// `copy`, `slice`, `mask`, `import` and `produce` with a connection whose password only the running app has.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { Readable } from 'node:stream'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import type { ResponseOf } from '../../broker-core/kafka/protocol/api.ts'
import type { fetch } from '../../broker-core/kafka/protocol/messages/01-fetch.ts'
import type { CommandIo } from '../../src-main/cli/shell/io.ts'
import { runCli } from '../helpers/app/run-cli.ts'
import { newDataFolder, removeDataFolder, type ServeProcess, startServe } from '../helpers/app/serve-process.ts'
import { connectWorkbench } from '../helpers/app/workbench-call.ts'
import { createTestKafka, createTopics } from '../helpers/clients/kafkajs-client.ts'
import { type ProxiedBroker, startProxiedBroker } from '../helpers/clusters/proxied-broker.ts'

const folder = newDataFolder()
const loginFile = join(folder, 'login.properties')
const ids = Array.from({ length: 60 }, (_, id) => id)
let broker: ProxiedBroker
let serve: ServeProcess
let version = ''
let withholdsRecords = false

const withholdRecords = (response: ResponseOf<typeof fetch>) => ({
  ...response,
  responses: response.responses.map(topic => ({ ...topic, partitions: topic.partitions.map(it => ({ ...it, records: null })) })),
})
const rewrites = { Fetch: (response: ResponseOf<typeof fetch>) => (withholdsRecords ? withholdRecords(response) : response) }

beforeAll(async () => {
  ;[broker, serve] = await Promise.all([startProxiedBroker({ requiresPassword: id => id !== 'others', rewrites }), startServe()])
  version = (JSON.parse(readFileSync(join(serve.dataFolder, 'running.json'), 'utf8')) as { version: string }).version
  const kafka = createTestKafka(broker.bootstrap, { clientId: 'others' })
  const [admin, producer] = [kafka.admin(), kafka.producer()]
  await Promise.all([admin.connect(), producer.connect()])
  const topics = ['orders', 'orders-empty', 'imported', 'produced', 'bare'].map(topic => ({
    topic,
    numPartitions: 1,
    replicationFactor: 1,
  }))
  await createTopics(admin, topics)
  const toValue = (id: number) => JSON.stringify({ id, email: `user${id}@example.com`, paid: id % 2 === 0, status: 'OPEN' })
  await producer.send({ topic: 'orders', messages: ids.map(id => ({ key: `K-${id}`, value: toValue(id) })) })
  // An Avro string without a schema id.
  await producer.send({ topic: 'bare', messages: [{ value: Buffer.from('\x1eada@example.com') }] })
  await Promise.all([admin.disconnect(), producer.disconnect()])

  const schemaFolder = join(folder, 'schemas')
  mkdirSync(schemaFolder)
  const schema = { type: 'record', name: 'Contact', fields: [{ name: 'email', type: 'string' }] }
  writeFileSync(join(schemaFolder, 'bare-value.avsc'), JSON.stringify(schema))
  const workbench = await connectWorkbench(serve.workbench)
  await workbench.call('settings.write', { schemaFolder })
  const security = { protocol: 'sasl-plaintext', mechanism: 'PLAIN', username: 'anna' }
  const settings = { bootstrap: [broker.bootstrap], security, secrets: { password: 'right' } }
  await workbench.call('connections.add', { ...settings, name: 'staging', readOnly: false })
  await workbench.call('connections.add', { ...settings, name: 'production', readOnly: true })
  workbench.close()
  const jaas = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="anna" password="right";'
  writeFileSync(loginFile, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${jaas}\n`)
  // The app lists the names, and later finds the answer that the command has stored.
  const terminal = { isInteractive: true, input: Readable.from([Buffer.from('y\n')]) }
  expect((await run('mask orders -c staging --anonymize --confirm-names', terminal)).stdout).toContain('[x] paid')
})
afterAll(async () => {
  await Promise.all([serve.stop(), broker.close()])
  for (const path of [folder, serve.dataFolder]) removeDataFolder(path)
})

/** The app's environment does not have this secret. */
const environment = (name: string) => (name === 'BROKERBENCH_MASKING_SECRET' ? 'the secret of the command' : undefined)
const run = (line: string, io: Partial<CommandIo> = {}) =>
  runCli(line.split(' '), '', { version, dataDirectory: serve.dataFolder, environment, ...io })
const runInOwnProcess = (line: string, io: Partial<CommandIo> = {}) => run(`${line} --command-config ${loginFile}`, io)

async function expectSameInBothProcesses(line: string, status = 0) {
  const result = await run(line)
  expect(result).toEqual(await runInOwnProcess(line))
  expect(result.status, result.stderr).toBe(status)
  return result
}

async function readValues(topic: string, connection = 'staging'): Promise<{ id: number }[]> {
  const { stdout } = await (connection === 'local' ? run : runInOwnProcess)(
    `browse ${topic} -c ${connection} --json --from earliest`,
  )
  return stdout
    .split('\n')
    .filter(Boolean)
    .map(line => JSON.parse(JSON.parse(line).value))
}
const readIds = async (topic: string) => (await readValues(topic)).map(it => it.id)

describe('copy', () => {
  it('copies from the connection to the local cluster, and back', async () => {
    expect(await run('copy orders -c staging --to-connection local --create --newest 5 --rate 1MB')).toMatchObject({ status: 0 })
    expect(await run('copy orders -c local --to-connection staging --to-topic back --create')).toMatchObject({ status: 0 })
    expect(await readIds('back')).toEqual(ids.slice(-5))
  })

  it.each([
    ['--create --newest 3 --query paid:true', 0],
    ['--create --anonymize --keep-safe --json', 0],
    ['--create --mask value.missing', 1],
    ['--offsets 3..7', 1],
  ])('has the same dry run with %s', async (flags, status) => {
    await expectSameInBothProcesses(`copy orders -c staging --to-topic never --dry-run ${flags}`, status)
  })

  it('masks with the secret of the command, and announces the safe values', async () => {
    const line = 'copy orders -c staging --create --anonymize --keep-safe --json --to-topic'
    const { stderr } = await run(`${line} masked-1`)
    await runInOwnProcess(`${line} masked-2`)
    expect(stderr.match(/value\.status/g)).toHaveLength(1)
    expect(await readValues('masked-1')).toHaveLength(ids.length)
    expect(await readValues('masked-1')).toEqual(await readValues('masked-2'))
  })

  it('does not write to a read-only connection', async () => {
    const result = await run('copy orders -c staging --to-connection production --to-topic never --create')
    expect(result).toMatchObject({ status: 1, stderr: expect.stringContaining('read-only') })
  })

  /** Starts a slow copy, and interrupts it once some of its records have arrived. */
  async function interruptCopy(line: string, topic: string, beforeInterrupt = async () => {}) {
    const interrupt = new AbortController()
    const copying = run(`${line} --rate 2`, { signal: interrupt.signal })
    await vi.waitFor(async () => expect(await readIds(topic)).not.toEqual([]), { timeout: 30_000 })
    await beforeInterrupt()
    interrupt.abort()
    const { status, stderr } = await copying
    expect({ status, stderr }).toEqual({ status: 1, stderr: expect.stringMatching(/Stopped after \d+ record/) })
    return stderr
  }

  it('resumes after an interruption', async () => {
    const line = 'copy orders -c staging --to-topic stopped --create'
    const [resumeOption = '', path = ''] = /--resume (\S+)/.exec(await interruptCopy(line, 'stopped')) ?? []
    expect(await run(`${line} ${resumeOption}`)).toMatchObject({ status: 0 })
    removeDataFolder(path)
    expect(await readIds('stopped')).toEqual(ids)
  })

  it('resumes from the checkpoint that a crash would leave, but not while the copy is running', async () => {
    const path = relative('.', join(folder, 'resume.json'))
    const line = `copy orders -c staging --to-topic crashed --create --resume ${path}`
    let checkpoint = ''
    await interruptCopy(line, 'crashed', async () => {
      checkpoint = readFileSync(path, 'utf8')
      expect(await run(line)).toMatchObject({ status: 1, stderr: expect.stringContaining('resume.json is already running') })
    })
    writeFileSync(path, checkpoint)
    expect(await run(line)).toMatchObject({ status: 0 })
    expect(await readIds('crashed')).toEqual(ids)
    expect((await run(line)).stderr).toContain('Nothing to do')
  })
})

describe('slice', () => {
  it('imports anonymized records into the local cluster, with the same pseudonyms', async () => {
    const line = 'slice orders -c staging --from -1h --newest 40 --anonymize --keep-safe --rate 9000records --as'
    const result = await run(`${line} sliced-1`)
    const ownResult = await runInOwnProcess(`${line} sliced-2`)
    expect(result).toMatchObject({ status: 0, stdout: expect.stringContaining('sliced-1: 40 records') })
    expect(result.stderr.match(/value\.status/g)).toHaveLength(1)
    expect(ownResult).toMatchObject({ status: 0, stderr: result.stderr })
    expect(await readValues('sliced-1', 'local')).toHaveLength(40)
    expect(await readValues('sliced-1', 'local')).toEqual(await readValues('sliced-2', 'local'))
  })

  it('selects topics with --include', async () => {
    const path = join(folder, 'orders.bundle')
    const line = `slice -c staging --out ${path} --overwrite --include`
    await expectSameInBothProcesses(`${line} order`, 1)
    await expectSameInBothProcesses(`${line} orders.* --all-topics`, 1)
    expect(existsSync(path)).toBe(false)
    for (const { stdout } of [await run(`${line} orders.*`), await runInOwnProcess(`${line} orders.*`)])
      expect(stdout).toMatch(/\norders: 60 records.*\norders-empty: 0 records.*\n$/)
  })
})

describe('mask', () => {
  it.each([
    ['orders', 0],
    ['orders --anonymize', 0],
    ['orders --mask value.missing', 1],
    ['orders,bare', 1],
  ])('prints the same for %s', async (words, status) => {
    await expectSameInBothProcesses(`mask ${words} -c staging`, status)
  })

  it.each(['mask bare', 'copy bare --to-topic never --create --dry-run'])('uses the schema folder in %s', async line => {
    const { stdout } = await expectSameInBothProcesses(`${line} -c staging --mask value.email`)
    expect(stdout).toContain('value.email')
  })
})

describe('import', () => {
  const path = relative('.', join(folder, 'records.jsonl'))
  beforeAll(() => writeFileSync(path, '{"key":"a","value":{"id":1}}\n'))

  it.each([
    ['imported --dry-run', 0],
    ['imported --json', 0],
    ['orders-empty --encode', 1],
    ['bare', 1],
  ])('prints the same for --topic %s', async (words, status) => {
    await expectSameInBothProcesses(`import ${path} -c staging --topic ${words}`, status)
  })

  it('does not write to a read-only connection', async () => {
    const result = await run(`import ${path} -c production --topic orders-empty`)
    expect(result).toMatchObject({ status: 1, stderr: expect.stringContaining('read-only') })
  })

  it('does not mention the retention of a persistent cluster that is read-only', async () => {
    await run(`topics -c local --create --topic kept`)
    const workbench = await connectWorkbench(serve.workbench)
    const settings = { name: 'viewer', bootstrap: [serve.bootstrap.split(',')[0] ?? ''], readOnly: true }
    await workbench.call('connections.add', settings).finally(() => workbench.close())
    const { stderr, stdout } = await run(`import ${path} -c viewer --topic kept`)
    expect(stderr).toContain('read-only')
    expect(stdout + stderr).not.toContain('may expire')
  })
})

describe('produce', () => {
  const pipe = (text: string) => ({ input: Readable.from([Buffer.from(text)]) })

  it('sends arguments and pipes, and says what was written before a rejected line', async () => {
    const produce = 'produce produced -c staging'
    expect(await run(`${produce} --value {"id":1}`)).toMatchObject({ status: 0 })
    expect(await run(`${produce} --value {"id":2} --count 2`)).toMatchObject({ status: 0 })
    expect(await run(produce, pipe('{"id":3}\n'))).toMatchObject({ status: 0, stderr: '' })
    expect(await run('import - --topic produced -c staging --whole-value', pipe('{"id":4}\n'))).toMatchObject({ status: 0 })
    expect(await run(produce, pipe('{"id":5}\n{"id":\n{"id":6}\n'))).toEqual({
      status: 1,
      stdout: 'Produced 1 record to produced-0 @ 5.\n',
      stderr: expect.stringMatching(/^line 2: not JSON.* 1 record was produced, and line 2 is the first that is missing/),
    })
    expect((await readValues('produced')).map(it => it.id)).toEqual([1, 2, 2, 3, 4, 5])
  })

  it.each(['', ' --value {}', ' --value {} --count 2', ' --value x --type Missing'])(
    'does not write to a read-only connection:%s',
    async flags => {
      for (const runLine of [run, runInOwnProcess]) {
        const result = await runLine(`produce orders-empty -c production${flags}`, pipe('{}\n'))
        expect(result).toMatchObject({ status: 1, stdout: '', stderr: expect.stringContaining('read-only') })
        expect(result.stderr).not.toContain('may have been')
      }
    },
  )
})

it('says that it is waiting while a broker delivers no records to the app', async () => {
  withholdsRecords = true
  onTestFinished(() => void (withholdsRecords = false))
  const notes: string[] = []
  const printError = (line: string) => {
    if (!line.startsWith('Note: Waiting')) return
    notes.push(line)
    withholdsRecords = false
  }
  const { status, stdout } = await run('browse orders -c staging --json --from earliest', { printError })
  expect(notes).toEqual([expect.stringContaining('tiered storage')])
  expect([status, stdout.trim().split('\n').length]).toEqual([0, ids.length])
})

// This comes last, because it kills the app.
it('names the app when it is killed, and leaves a resume file for a copy', async () => {
  const line = 'copy orders -c staging --to-topic orphaned --create'
  let hasPrinted = false
  const following = run('browse orders -c staging --follow', { write: async () => void (hasPrinted = true) })
  const copying = run(`${line} --rate 2`)
  await vi.waitFor(async () => expect(hasPrinted && (await readIds('orphaned')).length > 0).toBe(true), { timeout: 30_000 })
  await serve.stop('SIGKILL')
  // The app reports the previous test's wait for a few more seconds, so a note may come first.
  expect(await following).toMatchObject({ status: 1, stderr: expect.stringMatching(/^the app stopped before the command/m) })
  const [resumeOption = '', path = ''] = /--resume (\S+)/.exec((await copying).stderr) ?? []
  expect(await runInOwnProcess(`${line} ${resumeOption}`)).toMatchObject({ status: 0 })
  removeDataFolder(path)
  expect(await readIds('orphaned')).toEqual(ids)
})
