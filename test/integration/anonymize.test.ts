import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { createTopics } from '../../broker-core/client/admin/topics.ts'
import { openBundle } from '../../src-main/transfer/slices/bundle/open-bundle.ts'
import { runCli } from '../helpers/app/run-cli.ts'
import { startCanaryCluster, takeSlice, type CanaryCluster } from '../helpers/clusters/canary-cluster.ts'

const recordsPerTopic = 40
let cluster: CanaryCluster

beforeAll(async () => {
  cluster = await startCanaryCluster(recordsPerTopic)
})
afterAll(() => cluster.close())

describe('slice --anonymize', () => {
  it('reads a rules file that the mask command wrote, and reports what it keeps', async () => {
    const rules = join(cluster.folder, 'rules.json')
    await cluster.command(['mask', 'debezium-sql', '--anonymize', '--keep', 'value.after.email', '--out', rules])
    expect(JSON.parse(readFileSync(rules, 'utf8'))).toMatchObject({ version: 4, anonymize: true })
    const { stdout } = await takeSlice(cluster, ['--topic', 'debezium-sql', '--mask-file', rules])
    expect(stdout).toMatch(/looks private: value.after.email, because it holds email addresses\n[^]*kept: value.after.email\n/)
    writeFileSync(rules, '{"version":5,"anonymize":true}')
    expect((await takeSlice(cluster, ['--topic', 'debezium-sql', '--mask-file', rules])).stderr).toContain('but not 5')
  })

  it('writes an older version only for the rules of such a file, because its pseudonyms differ', async () => {
    const locate = (name: string) => join(cluster.folder, `${name}.json`)
    const mask = (name: string, ...words: string[]) => cluster.command(['mask', 'debezium-sql', ...words, '--out', locate(name)])
    const readRules = (name: string) => JSON.parse(readFileSync(locate(name), 'utf8')) as object
    await mask('new', '--mask', 'value.after.email')
    writeFileSync(locate('first'), '{"rules":[{"field":"value.after.email"}]}')
    await mask('rewritten', '--mask-file', locate('first'))
    expect([readRules('new'), readRules('rewritten')]).toMatchObject([{ version: 4 }, { version: 1 }])
    writeFileSync(locate('second'), '{"version":2,"anonymize":true}')
    await mask('second-rewritten', '--mask-file', locate('second'))
    expect(readRules('second-rewritten')).toMatchObject({ version: 3 })
    expect((await mask('raised', '--mask-file', locate('first'), '--anonymize')).stderr).toContain('give it "version": 2 first')
  })

  it('is suggested for a secret at the end of a slice that is large enough for a second thread', async () => {
    await createTopics(cluster.client, [{ name: 'late-secret', partitions: 1 }])
    const filler = Array.from({ length: 500 }, () => ({ value: 'x'.repeat(20_000) }))
    await cluster.produce('late-secret', [...filler, { value: 'password=InventedPassword3' }])
    expect((await takeSlice(cluster, ['--topic', 'late-secret'])).stderr).toContain('at offset 500 of late-secret-0')
  })

  it.each<[string, readonly string[], Record<string, string>, string]>([
    ['a typo in --keep', ['--anonymize', '--keep', 'value.opp'], {}, 'no record has the field value.opp'],
    ['--keep alone', ['--keep', 'value.op'], {}, '--keep needs --anonymize'],
    ['a missing secret', ['--anonymize'], { BROKERBENCH_MASKING_SECRET_FILE: 'missing' }, 'cannot use missing as the secret'],
  ])('writes nothing after %s', async (_, words, environment, message) => {
    const { status, stderr, files } = await takeSlice(cluster, ['--topic', 'debezium-sql', ...words], environment)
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
    const { stderr, files } = await takeSlice(cluster, [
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

describe('the review of names', () => {
  const names = /mkowalski|zlecenie|godziny|rabat/

  beforeAll(async () => {
    await createTopics(cluster.client, [
      { name: 'shifts', partitions: 1 },
      { name: 'pay', partitions: 1 },
    ])
    // No sample of the topic has the one record with these names.
    const toRecord = (id: number) => ({
      value: JSON.stringify(id === 4_321 ? { id, godziny: { mkowalski: 3 } } : { id, zlecenie: 1 }),
    })
    await cluster.produce(
      'shifts',
      Array.from({ length: 8_000 }, (_, id) => toRecord(id)),
    )
    await cluster.produce('pay', [{ value: '{"email":"a@b.example","rabat":2}' }])
  })

  /** Returns a computer with an empty data directory. A command that gets `replies` runs in a terminal. */
  function createComputer() {
    const folder = mkdtempSync(join(cluster.folder, 'computer-'))
    const environment = (name: string) => (['HOME', 'XDG_DATA_HOME', 'LOCALAPPDATA'].includes(name) ? folder : undefined)
    const run = (line: string, replies?: string) => {
      const words = line.split(' ').map(word => (/\.(bundle|json)$/.test(word) ? join(cluster.folder, word) : word))
      const address = words.includes('--bootstrap-server') ? [] : ['-b', cluster.bootstrap]
      return runCli([...words, ...address], replies, { environment, isInteractive: replies !== undefined })
    }
    return { run }
  }

  const findCommand = (stderr: string) => /^ {2}brokerbench (mask .*)$/m.exec(stderr)?.[1] ?? ''

  it('gives a script the command that answers for all its topics, but no name', async () => {
    const { run } = createComputer()
    const slice = 'slice shifts pay --anonymize --json --out script.bundle'
    const { status, stdout, stderr } = await run(slice)
    expect({ status, stdout, stderr }).toEqual({ status: 1, stdout: '', stderr: expect.not.stringMatching(names) })
    expect(existsSync(join(cluster.folder, 'script.bundle'))).toBe(false)

    expect((await run(findCommand(stderr))).stderr).toContain('needs a terminal')
    expect((await run('mask shifts --anonymize', 'y\n')).stdout).toContain('need a review')
    expect(await run(findCommand(stderr), '')).toMatchObject({ status: 1 })
    expect(await run(slice)).toMatchObject({ status: 1 })

    expect(await run(findCommand(stderr), 'y\n')).toMatchObject({ status: 0, stdout: expect.stringContaining('mkowalski') })
    expect(await run(slice)).toMatchObject({ status: 0 })
  })

  it('asks once in a terminal, and lets the user correct an answer', async () => {
    const { run } = createComputer()
    const copy = async (target: string, replies?: string) => {
      const result = await run(`copy shifts --offsets 4321 --anonymize --create --to-topic ${target}`, replies)
      return { ...result, written: (await run(`browse ${target}`)).stdout }
    }
    expect(await copy('declined', 'n\n')).toMatchObject({ status: 1, written: '' })
    expect(await copy('confirmed', 'y\n')).toMatchObject({ status: 0, written: expect.stringContaining('{"mkowalski":') })
    await run('mask shifts --offsets 4321 --anonymize --confirm-names', 'map 3\ny\n')
    expect((await copy('as-map')).written).toMatch(/"godziny":\{"(?!mkowalski)/)
    // Taking the map back shows its keys again, and the earlier confirmation no longer holds.
    const { stdout } = await run('mask shifts --offsets 4321 --anonymize --confirm-names', 'map 3\ny\n')
    expect(stdout).toMatch(/is a map[^]*mkowalski/)
    expect((await copy('no-map')).stderr).toContain('1 name in shifts')
  })

  it('writes a rules file with which another computer needs no review', async () => {
    await createComputer().run('mask shifts pay --anonymize --confirm-names --out ci.json', 'map 4\ny\n')
    const path = join(cluster.folder, 'ci.json')
    expect(JSON.parse(readFileSync(path, 'utf8'))).toEqual({
      version: 4,
      anonymize: true,
      names: [
        { topic: 'shifts', keep: ['zlecenie', 'godziny', 'id'] },
        { topic: 'pay', keep: ['rabat', 'email'] },
      ],
      rules: [expect.objectContaining({ topic: 'shifts', field: 'value.godziny.*' })],
    })
    const { status, text } = await takeSlice(cluster, ['shifts', 'pay', '--mask-file', path])
    expect({ status, hasName: text.includes('mkowalski'), hasField: text.includes('"godziny"') }).toEqual({
      status: 0,
      hasName: false,
      hasField: true,
    })
    writeFileSync(path, '{"version":2,"anonymize":true,"names":[]}')
    expect((await takeSlice(cluster, ['pay', '--mask-file', path])).stderr).toContain('need "version": 3')
  })

  it('without a terminal, prints the names that it writes to a rules file, and remembers none', async () => {
    const { run } = createComputer()
    expect((await run('mask pay --anonymize --confirm-names --out printed.json')).stdout).toContain('[x] rabat')
    expect(await run('slice pay --anonymize --out unanswered.bundle')).toMatchObject({ status: 1 })
  })
})
