import { execFileSync } from 'node:child_process'
import { constants, openSync, writeFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Cluster, startCluster } from '../../src-main/library/test-cluster/index.ts'
import { newDataFolder, projectFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import type { CommandIo } from '../../src-main/cli/shell/io.ts'
import { runCli } from '../helpers/app/run-cli.ts'

const library = (await import(join(projectFolder, 'out', 'main', 'library.js'))) as { startCluster: typeof startCluster }
const folder = newDataFolder()
let cluster: Cluster

beforeAll(async () => {
  cluster = await library.startCluster({ brokers: 1, schemaRegistry: true, topics: ['source', 'target', 'typed', 'empty'] })
})
afterAll(async () => {
  await cluster.stop()
  removeDataFolder(folder)
})

function importText(name: string, text: string | Buffer, topic: string, ...flags: string[]) {
  writeFileSync(join(folder, name), text)
  return runCli(['import', join(folder, name), '-b', cluster.bootstrap, '--topic', topic, ...flags])
}

const failure = (text: string) => ({ status: 1, stdout: '', stderr: expect.stringContaining(text) })

describe('import', () => {
  it.each([
    ['export.jsonl', '{"key":"a","value":"x"}\n', [], 'a', 'x'],
    ['array.json', '[{"id":"a"}]', ['--key-field', 'id'], 'a', '{"id":"a"}'],
    ['whole.jsonl', '{"value":1}', ['--whole-value'], null, '{"value":1}'],
    ['table.csv', 'id;note\na;x\n', ['--key-field', 'id', '--value-field', 'note'], 'a', 'x'],
    ['keyed.csv', 'id,value\na,x\n', ['--key-field', 'id'], 'a', 'x'],
    ['column.csv', 'id,value\na,x\n', ['--value-field', 'value'], null, 'x'],
    ['trailing.csv', 'key,value,\na,x,\n', [], 'a', 'x'],
    ['lines.txt', 'x\n', [], null, 'x'],
  ])('reads %s', async (name, text, flags, key, value) => {
    await cluster.createTopics([name])
    expect(await importText(name, text, name, ...flags)).toMatchObject({ status: 0 })
    expect(await cluster.waitForRecords(name, 1)).toMatchObject([{ key, value }])
  })

  it('imports a column with both numbers and text once the user has decided', async () => {
    await cluster.createTopics(['houses'])
    const run = (...flags: string[]) => importText('houses.csv', 'no\n12\n12a\n', 'houses', '--whole-value', ...flags)
    expect(await run()).toEqual(failure('add --mixed-as-text'))
    expect(await run('--mixed-as-text')).toMatchObject({ status: 0 })
    expect((await cluster.waitForRecords('houses', 2)).map(it => it.value).sort()).toEqual(['{"no":"12"}', '{"no":"12a"}'])
  })

  it('imports a table whose first row is ambiguous once the user has decided', async () => {
    await cluster.createTopics(['census'])
    const run = (...flags: string[]) => importText('census.csv', 'country,2023,2024\nFR,67,68\n', 'census', ...flags)
    expect(await run('--whole-value')).toEqual(failure('--header-row no'))
    expect(await run('--whole-value', '--header-row', 'yes')).toMatchObject({ status: 0 })
    expect(await cluster.waitForRecords('census', 1)).toMatchObject([{ value: '{"country":"FR","2023":67,"2024":68}' }])
    for (const flags of [
      ['--whole-value', '--header-row', 'no'],
      ['--key-field', 'column 1'],
    ])
      expect((await run(...flags, '--dry-run')).stdout).toContain('Would import 2 records')
  })

  it('does not guess the encoding of a file that is not UTF-8', async () => {
    await cluster.createTopics(['cities'])
    const bytes = Buffer.from('Oslo\r\n\xa3\xf3d\x9f\r\n', 'latin1')
    const { status, stderr } = await importText('cities.txt', bytes, 'cities')
    expect([status, stderr]).toEqual([1, expect.stringMatching(/line 2 is not valid UTF-8.*--charset/is)])
    expect(await importText('cities.txt', bytes, 'cities', '--charset', 'windows-1250')).toMatchObject({ status: 0 })
    expect((await cluster.waitForRecords('cities', 2)).map(it => it.value).sort()).toEqual(['Oslo', 'Łódź'])
  })

  it('writes nothing in a dry run, or if anything is invalid or ambiguous', async () => {
    expect((await importText('a.txt', 'x\n', 'empty', '--dry-run')).stdout).toContain('Would import 1 record')
    expect(await importText('a.jsonl', '{"value":1}\n{"value":}\n', 'empty')).toEqual(failure('line 2'))
    expect(await importText('a.csv', 'id,note\na,x\n', 'empty')).toEqual(failure('--whole-value'))
    expect(await importText('a.csv', 'sensor,value\na,1\n', 'empty')).toEqual(failure('“sensor” would be left out'))
    expect(await importText('a.csv', 'key,value,unit\na,1,kg\n', 'empty')).toEqual(failure('“unit” would be left out'))
    expect(await importText('a.csv', 'id,message,to\na,x,y\n', 'empty', '--key-field', 'id')).toEqual(failure('--value-field'))
    expect(await importText('a.csv', 'id,note\na,x\n', 'empty', '--key-field', 'di')).toEqual(failure('“di”'))
    expect(await importText('a.txt', 'x\n', 'empty', '--encode')).toEqual(failure('register the subject empty-value'))
    expect(await importText('a.csv', 'id,total\n1,2\n1,2,3\n', 'empty', '--whole-value')).toEqual(failure('line 3: it has 3'))
    expect(await importText('a.csv', 'Stock\nid,total\n1,2\n', 'empty', '--whole-value')).toEqual(failure('line 2 has more'))
    for (const flags of [['--whole-value'], ['--key-field', 'id']])
      expect(await importText('a.csv', 'id,n,n\na,1,2\nb,3,4\n', 'empty', ...flags)).toEqual(failure('--header-row yes'))
    expect(await importText('a.jsonl', '{"id":NaN}\n', 'empty', '--key-field', 'id')).toEqual(failure('line 1: not JSON'))
    expect(await importText('a.txt', 'x\n', 'missing')).toEqual(failure('does not exist'))
    expect(await cluster.produce('empty', [{ value: 'first' }])).toMatchObject([{ offset: 0 }])
  })

  it("imports only the target's records of several topics, in offset order", async () => {
    await cluster.createTopics(['orders', 'other'])
    const lines = ['orders 1', 'payments 0', 'orders 0'].map(value => {
      const [topic, offset] = value.split(' ')
      return JSON.stringify({ topic, partition: 0, offset: Number(offset), value })
    })
    const run = (topic: string, ...flags: string[]) => importText('set.jsonl', lines.join('\n'), topic, ...flags)
    expect(await run('orders')).toMatchObject({ status: 0 })
    expect(await cluster.waitForRecords('orders', 2)).toMatchObject([{ value: 'orders 0' }, { value: 'orders 1' }])
    expect(await run('other')).toEqual(failure('--source-topic'))
    expect(await run('other', '--source-topic', 'paymnets')).toEqual(failure('none of “paymnets”'))
    expect(await run('other', '--source-topic', 'payments')).toMatchObject({ status: 0 })
    expect(await cluster.waitForRecords('other', 1)).toMatchObject([{ value: 'payments 0' }])
  })

  it('rejects records that the retention would delete, however late in the file', async () => {
    await cluster.createTopics([{ name: 'expiring', configs: { 'retention.ms': '86400000' } }])
    const text = `${'{"value":"new","timestamp":null}\n'.repeat(300)}{"value":"old","timestamp":"2020-01-01T00:00Z"}`
    const run = (...flags: string[]) => importText('old.jsonl', text, 'expiring', ...flags)
    expect(await run()).toEqual(failure('--new-times'))
    expect(await run('--skip-refused')).toMatchObject({ status: 0, stderr: expect.stringContaining('1 record left out') })
    expect(await cluster.produce('expiring', [{ value: 'next' }])).toMatchObject([{ offset: 300 }])
  })

  it("encodes with the topic's schema, and writes poison only on purpose", async () => {
    const registry = cluster.schemaRegistryUrl ?? ''
    const schema = JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: 'total', type: 'int' }] })
    const headers = { 'content-type': 'application/json' }
    await fetch(`${registry}/subjects/typed-value/versions`, { method: 'POST', headers, body: JSON.stringify({ schema }) })
    const run = (rows: string, ...flags: string[]) =>
      importText('a.csv', `total\n${rows}\n`, 'typed', '--whole-value', '--registry', registry, ...flags)
    expect(await run('3\nmany')).toEqual(failure('--no-encode'))
    expect(await run('3')).toMatchObject({ status: 0 })
    expect(await run('many', '--no-encode')).toMatchObject({ status: 0 })
    expect(await cluster.waitForRecords('typed', 2)).toMatchObject([
      { value: '\0\0\0\0\u0001\u0006' },
      { value: '{"total":"many"}' },
    ])
  })

  it('judges a schema id by its schema, whatever the file’s name', async () => {
    const registry = cluster.schemaRegistryUrl ?? ''
    const schema = JSON.stringify({ type: 'record', name: 'Person', fields: [{ name: 'name', type: 'string' }] })
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ schema }) }
    const { id } = (await (await fetch(`${registry}/subjects/people-value/versions`, request)).json()) as { id: number }
    await cluster.createTopics(['invoices', 'people', 'unused'])
    await cluster.produce('invoices', [{ value: '{}' }])
    const value = Buffer.from([0, 0, 0, 0, id, 10, ...Buffer.from('INV-1')])
    const line = JSON.stringify({ partition: 0, offset: 0, keyBase64: null, valueBase64: value.toString('base64') })
    const run = (name: string, topic: string) => importText(`${name}.raw.jsonl`, line, topic, '--registry', registry)
    expect(await run('people-2026', 'invoices')).toEqual(failure('people-value'))
    expect(await run('export', 'people')).toMatchObject({ status: 0 })
    expect(await run('export', 'unused')).toMatchObject({ status: 0 })
    expect(await cluster.waitForRecords('unused', 1)).toMatchObject([{ value: value.toString() }])
  })
})

describe('a command that is writing', () => {
  async function copyDuring(records: number, event: () => Promise<void>) {
    await cluster.reset()
    await cluster.produce(
      'source',
      Array.from({ length: records }, () => ({ value: 'x' })),
    )
    await cluster.snapshot('before')
    const copy = runCli(['copy', 'source', '-b', cluster.bootstrap, '--to-topic', 'target', '--rate', '10records'])
    await cluster.waitForRecords('target', 3)
    await event()
    return await copy
  }

  it('fails after a restore', async () => {
    expect(await copyDuring(1_000, () => cluster.restore('before'))).toEqual(failure('“before” was restored'))
  })

  it('fails after a reset', async () => {
    expect(await copyDuring(1_000, () => cluster.reset())).toEqual(failure('the cluster was reset'))
  })

  it('continues after a restart', async () => {
    expect(await copyDuring(15, () => cluster.restartBroker(1))).toMatchObject({ status: 0 })
    expect(await cluster.waitForRecords('target', 15)).toHaveLength(15)
  })
})

describe('import -', () => {
  const importInput = (input: string) => runCli(['import', '-', '-b', cluster.bootstrap, '--topic', 'spooled'], input)

  it('imports all of a pipe or nothing', async () => {
    await cluster.createTopics(['spooled'])
    expect(await importInput('{"value":"a"}\n{"value":')).toMatchObject(failure('Nothing was imported: line 2'))
    expect(await importInput('')).toMatchObject(failure('the input has no records'))
    expect(await importInput('{"value":"b"}\n')).toMatchObject({ status: 0 })
    expect(await cluster.waitForRecords('spooled', 1)).toMatchObject([{ value: 'b' }])
  })

  it.runIf(process.platform === 'linux')('reads a named pipe, and lets go of a silent one when it is stopped', async () => {
    const path = join(folder, 'named-pipe')
    execFileSync('mkfifo', [path])
    await cluster.createTopics(['named'])
    const words = ['import', path, '-b', cluster.bootstrap, '--topic', 'named']
    const [imported] = await Promise.all([runCli(words), writeFile(path, '{"value":"a"}\n')])
    expect(imported).toMatchObject({ status: 0 })
    expect(await runCli(words, '', { signal: AbortSignal.abort() })).toMatchObject(failure('Stopped'))
    // A read that is still waiting would keep the process alive.
    expect(() => openSync(path, constants.O_WRONLY | constants.O_NONBLOCK)).toThrow('ENXIO')
  })
})

describe('produce', () => {
  async function produce(topic: string, flags: string[], input = '', io: Partial<CommandIo> = {}) {
    await cluster.createTopics([{ name: topic, partitions: 1 }])
    return await runCli(['produce', topic, '-b', cluster.bootstrap, ...flags], input, io)
  }

  it('expands placeholders in arguments, but not in piped data', async () => {
    const flags = ['--key', 'k{{counter}}', '--header', 'a=new=1']
    const line = '{"topic":"other","partition":5,"offset":9,"value":"{{uuid}}","headers":{"a":"old","b":"{{now}}"}}\n'
    const { stdout } = await produce('templates', flags, line.repeat(2))
    expect(stdout).toBe('Produced 2 records to templates, partition 0, offsets 0 to 1.\n')
    const record = {
      value: '{{uuid}}',
      headers: [
        { key: 'b', value: '{{now}}' },
        { key: 'a', value: 'new=1' },
      ],
    }
    expect(await cluster.waitForRecords('templates', 2)).toMatchObject(['k1', 'k2'].map(key => ({ key, ...record })))
  })

  it('writes to the chosen partition, also if that is 0', async () => {
    await cluster.createTopics([{ name: 'chosen', partitions: 2 }])
    const send = async (flags: string[], input = '') =>
      (await runCli(['produce', 'chosen', '-b', cluster.bootstrap, '--key', 'd', ...flags], input)).stdout
    expect(await send(['--value', 'x'])).toContain('chosen-1 @')
    expect(await send(['--value', 'x', '--partition', '0'])).toContain('chosen-0 @')
    expect(await send(['--partition', '0'], '{"value":"x"}\n')).toContain('chosen-0 @')
  })

  it('gives a printed record the current time, unless told to keep its own', async () => {
    const timestampMs = Date.now() - 3_600_000
    const line = `{"partition":0,"offset":9,"timestampMs":${timestampMs},"value":"a"}\n`
    await produce('times', [], line)
    await runCli(['produce', 'times', '-b', cluster.bootstrap, '--keep-times'], line)
    const { stdout } = await runCli(['browse', 'times', '-b', cluster.bootstrap, '--editable'])
    const times = stdout
      .trim()
      .split('\n')
      .map(it => (JSON.parse(it) as { timestampMs: number }).timestampMs)
    expect(times.map(it => it === timestampMs)).toEqual([false, true])
  })

  it('sends a record while its pipe is silent, and reports it after Ctrl+C', async () => {
    const [input, interruption] = [new PassThrough(), new AbortController()]
    await cluster.createTopics(['silent'])
    const words = ['produce', 'silent', '-b', cluster.bootstrap, '--json']
    const running = runCli(words, '', { input, signal: interruption.signal })
    input.write('{\n  "id": 1\n}\n{\n  "id"')
    expect(await cluster.waitForRecords('silent', 1)).toMatchObject([{ value: '{"id":1}' }])
    interruption.abort()
    const { status, stdout, stderr } = await running
    expect(JSON.parse(stdout)).toMatchObject({ records: 1, unconfirmed: 0 })
    expect({ status, stderr }).toMatchObject({ status: 1, stderr: expect.stringContaining('Stopped. 1 record was produced') })
  })

  it('encodes typed, piped and generated values with the schema of a subject', async () => {
    const schema = JSON.stringify({ type: 'record', name: 'Note', fields: [{ name: 'id', type: 'long' }] })
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ schema }) }
    await fetch(`${cluster.schemaRegistryUrl}/subjects/notes/versions`, request)
    const flags = ['--registry', String(cluster.schemaRegistryUrl), '--subject', 'notes']
    const run = (input: string, ...more: string[]) =>
      runCli(['produce', 'notes', '-b', cluster.bootstrap, ...flags, ...more], input)
    expect(await produce('notes', [...flags, '--value', '{"id":1}'])).toMatchObject({ status: 0 })
    expect(await run('{"id":2}\n{"id":"x"}\n')).toMatchObject({ status: 1, stderr: expect.stringContaining('in line 2') })
    expect(await run('', '--generate', '--count', '2')).toMatchObject({ stdout: expect.stringContaining('offsets 2 to 3') })
    const { stdout } = await runCli(['browse', 'notes', '-b', cluster.bootstrap, ...flags.slice(0, 2), '--json'])
    expect(stdout.match(/"subject":"notes"/g)).toHaveLength(4)
  })

  it.each([
    ['empty', [], 'pipe', 'standard input has no records'],
    ['terminal', [], 'terminal', 'add --value'],
    ['keyless', ['--tombstone'], 'pipe', 'needs the --key'],
    ['conflict', ['--value', 'a', '--generate'], 'pipe', 'cannot be combined'],
  ] as const)('fails without a record: %s', async (name, flags, inputKind, message) => {
    expect(await produce(`nothing-${name}`, [...flags], '', { inputKind })).toMatchObject(failure(message))
  })
})

it('reads Avro’s JSON encoding, and has the user settle an ambiguous input', async () => {
  const registry = cluster.schemaRegistryUrl ?? ''
  const amount = { name: 'amount', type: ['null', { type: 'bytes', logicalType: 'decimal', precision: 10, scale: 2 }] }
  const body = JSON.stringify({ schema: JSON.stringify({ type: 'record', name: 'Payment', fields: [amount] }) })
  const headers = { 'content-type': 'application/json' }
  await fetch(`${registry}/subjects/amounts-value/versions`, { method: 'POST', headers, body })
  await cluster.createTopics(['amounts'])
  const line = '{"amount":{"bytes":"12"}}'
  const path = join(folder, 'amounts.jsonl')
  writeFileSync(path, line)
  const target = ['-b', cluster.bootstrap, '--registry', registry]
  const importing = ['import', path, '--topic', 'amounts', '--whole-value', '--skip-refused', ...target]
  const piping = ['produce', 'amounts', ...target]
  const typing = [...piping, '--value', line]
  for (const command of [importing, piping, typing, [...typing, '--subject', 'amounts-value'], [...typing, '--count', '1']]) {
    expect(await runCli(command, line)).toEqual(failure('--avro-json yes'))
    expect(await runCli([...command, '--avro-json', 'yes'], line)).toMatchObject({ status: 0 })
  }
  for (const command of [importing, typing])
    expect(await runCli(command, 'y\n', { isInteractive: true })).toMatchObject({ status: 0 })
  expect(await runCli(piping, `${line}\n{"amount":{"bytes":"\\u0007Ï"}}\n`)).toMatchObject({ status: 0 })
  expect(await runCli(importing, 'n\n', { isInteractive: true })).toMatchObject({ status: 0 })
  const { stdout } = await runCli(['browse', 'amounts', '--json', ...target])
  const amounts = stdout.match(/(?<=\\"amount\\":)[\d.]+/g)?.sort()
  expect(amounts).toEqual(['12.00', ...Array.from({ length: 8 }, () => '125.94'), '19.99'])
})
