import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { createTopics } from '../../broker-core/client/admin/topics.ts'
import { batchesIn } from '../../broker-core/kafka/records/batch-iterator.ts'
import { openRecords } from '../../broker-core/kafka/records/record-reader.ts'
import { openBundle } from '../../src-main/transfer/slices/bundle/open-bundle.ts'
import { readAllRecords } from '../helpers/read-records.ts'
import { startCanaryCluster, type CanaryCluster } from '../helpers/canary-cluster.ts'
import { canaryShapes } from '../helpers/canary-records.ts'

const recordsPerTopic = 40
const topics = Object.keys(canaryShapes)
let cluster: CanaryCluster
let folders = 0

beforeAll(async () => {
  cluster = await startCanaryCluster(recordsPerTopic)
}, 120_000)
afterAll(() => cluster.close())

const decompress = (piece: Uint8Array): string[] =>
  Array.from(batchesIn(piece), batch =>
    Buffer.from(openRecords(batch, 0, cluster.client.env.compression).bytes).toString('latin1'),
  )

/** Takes a slice into an empty folder. `text` has the unpacked bundle, every other file in the folder, and all output. */
async function slice(words: readonly string[], environment: Readonly<Record<string, string>> = {}) {
  const folder = join(cluster.folder, `out-${++folders}`)
  mkdirSync(folder)
  const path = join(folder, 'slice.bundle')
  const result = await cluster.command(['slice', '--out', path, ...words], environment)
  const files = readdirSync(folder)
  const parts = [result.stdout, result.stderr, ...files.map(name => readFileSync(join(folder, name), 'latin1'))]
  const bundle = existsSync(path) ? await openBundle(path) : undefined
  for (const { name, partitions } of bundle?.contents.topics ?? [])
    for (const partition of partitions.keys())
      for await (const piece of bundle?.batchesOf(name, partition) ?? []) parts.push(...decompress(piece))
  await bundle?.close()
  return { ...result, files, contents: bundle?.contents, text: [...parts, JSON.stringify(bundle?.contents)].join('\n') }
}

const allShapes = topics.flatMap(topic => ['--topic', topic])

describe('slice --anonymize', () => {
  it('leaves no canary in the bundle or the output, although the search finds them without it', async () => {
    const plain = await slice(allShapes)
    expect(new Set(cluster.canaries.findIn(plain.text)).size).toBe(cluster.canaries.count)
    const { status, stdout, text, contents, files } = await slice([...allShapes, '--anonymize'])
    expect({ status, files }).toEqual({ status: 0, files: ['slice.bundle'] })
    expect(cluster.canaries.findIn(text)).toEqual([])
    expect(contents?.masking).toMatchObject(topics.map(topic => ({ topic, records: recordsPerTopic, kept: [], dropped: [] })))
    expect(stdout).toMatch(
      /^debezium-sql: 40 records in 3 partitions\n {2}masked: key\.id, .*value\.before\.email.*\n {2}kept: nothing$/m,
    )
  })

  it('reads a rules file that the mask command wrote, and reports what it keeps', async () => {
    const rules = join(cluster.folder, 'rules.json')
    await cluster.command(['mask', 'debezium-sql', '--anonymize', '--keep', 'value.after.email', '--out', rules])
    expect(JSON.parse(readFileSync(rules, 'utf8'))).toMatchObject({ version: 2, anonymize: true })
    const { stdout } = await slice(['--topic', 'debezium-sql', '--mask-file', rules])
    expect(stdout).toContain('kept: value.after.email\n  looks private: value.after.email, because it holds email addresses')
    writeFileSync(rules, '{"version":3,"anonymize":true}')
    expect((await slice(['--topic', 'debezium-sql', '--mask-file', rules])).stderr).toContain('but not 3')
  })

  it.each<[string, readonly string[], Record<string, string>, string]>([
    ['a typo in --keep', ['--anonymize', '--keep', 'value.opp'], {}, 'no record has the field value.opp'],
    ['--keep alone', ['--keep', 'value.op'], {}, '--keep needs --anonymize'],
    ['a missing secret', ['--anonymize'], { BROKERBENCH_MASKING_SECRET_FILE: 'missing' }, 'cannot use missing as the secret'],
  ])('writes nothing after %s', async (_, words, environment, message) => {
    const { status, stderr, files } = await slice(['--topic', 'debezium-sql', ...words], environment)
    expect({ isFailure: status !== 0, stderr, files }).toEqual({
      isFailure: true,
      stderr: expect.stringContaining(message),
      files: [],
    })
  })

  it('writes nothing if the registry goes away after the first topic', async () => {
    const server = createServer((request, response) => {
      if (!request.url?.startsWith('/schemas/ids/1')) return void request.socket.destroy()
      void fetch(cluster.registryUrl + request.url).then(async it => response.writeHead(it.status).end(await it.text()))
    }).listen(0, '127.0.0.1')
    onTestFinished(() => void server.close())
    await once(server, 'listening')
    const registry = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    const { stderr, files } = await slice([
      '--topic',
      'avro-unions',
      '--topic',
      'protobuf',
      '--anonymize',
      '--registry',
      registry,
    ])
    expect({ stderr, files }).toEqual({
      stderr: expect.stringContaining('cannot fetch the schemas that masking needs'),
      files: [],
    })
  })

  it('leaves no original and no valid bundle when it is killed', async () => {
    const path = join(cluster.folder, 'killed.bundle')
    const program = fileURLToPath(new URL('../../out/main/kafka-commands.js', import.meta.url))
    const options = ['-b', cluster.bootstrap, '--registry', cluster.registryUrl, '--data', cluster.folder, '--out', path]
    // Large enough that pieces reach the file long before the end.
    await createTopics(cluster.client, [{ name: 'large', partitions: 1 }])
    const value = () =>
      JSON.stringify({ name: cluster.canaries.text(), notes: Array.from({ length: 20 }, () => 'x'.repeat(1_000)) })
    await cluster.produce(
      'large',
      Array.from({ length: 1_500 }, () => ({ value: value() })),
    )
    const child = spawn(process.execPath, [
      program,
      'slice',
      'large',
      '--anonymize',
      '--keep',
      'value.notes',
      '--rate',
      '10MB',
      ...options,
    ])
    const exited = once(child, 'exit')
    const sizeOfPart = () => statSync(`${path}.part`, { throwIfNoEntry: false })?.size ?? 0
    await expect
      .poll(sizeOfPart, { timeout: 60_000, interval: 5 })
      .toBeGreaterThan(0)
      .finally(() => child.kill('SIGKILL'))
    await exited
    expect(existsSync(path)).toBe(false)
    await expect(openBundle(`${path}.part`)).rejects.toThrow('cut short')
    const part = readFileSync(`${path}.part`)
    expect(cluster.canaries.findIn(part)).toEqual([])
  })
})

describe('copy --anonymize', () => {
  it('leaves no canary in the target, and reports each record once', async () => {
    const words = ['copy', 'spring-dead-letters', '--to-topic', 'copied', '--create', '--anonymize', '--json']
    const { stdout } = await cluster.command(words)
    expect(JSON.parse(stdout)).toMatchObject({ records: recordsPerTopic, masking: { records: recordsPerTopic, kept: [] } })
    const read = (partition: number) =>
      readAllRecords(cluster.client, { topic: 'copied', partition, offset: 0, isolation: 'read_committed' })
    const records = (await Promise.all([0, 1, 2].map(read))).flat()
    const bytes = records
      .flatMap(({ key, value, headers }) => [key, value, ...headers.map(it => it.value)])
      .filter(it => it !== null)
    expect(records).toHaveLength(recordsPerTopic)
    expect(cluster.canaries.findIn(Buffer.concat(bytes))).toEqual([])
  })
})

describe('credentials', () => {
  it('of Kafka Connect are left out unless their topic is named, and other secrets are reported', async () => {
    await createTopics(
      cluster.client,
      ['any-name', 'jobs'].map(name => ({ name, partitions: 1 })),
    )
    const properties = { 'database.password': 'InventedPassword1' }
    await cluster.produce('any-name', [{ key: 'connector-shop', value: JSON.stringify({ properties }) }])
    await cluster.produce('jobs', [{ value: '{"tokens":3}' }, { value: '{"url":"postgres://app:InventedPassword2@db/shop"}' }])
    const all = await slice(['--all-topics'])
    expect(all.text).not.toContain('InventedPassword1')
    expect(all.stderr).toContain('any-name is left out')
    expect(all.stderr).toContain('jobs has values that look like passwords or other secrets, first in partition 0 at offset 1')
    expect(all.stderr).not.toMatch(/InventedPassword|debezium-sql has/)
    const named = await slice(['--topic', 'any-name'])
    expect(named.text).toContain('InventedPassword1')
    expect(named.stderr).toContain('any-name has values that look like passwords')
  })
})
