import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { freePortRun } from '../helpers/system/free-ports.ts'
import { runCli } from '../helpers/app/run-cli.ts'
import { newDataFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { type LocalWorkbench, openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'

const folder = newDataFolder()
let bench: LocalWorkbench

beforeAll(async () => {
  bench = await openLocalWorkbench(folder, { brokers: 1, port: await freePortRun(1) })
  await bench.start()
  for (const topic of ['empty', 'filled']) await bench.call('topics.create', { connection: 'local', topic, partitions: 1 })
  await bench.call('records.produce', {
    connection: 'local',
    topic: 'filled',
    value: { text: '{"total":5,"paid":true}', encoding: 'text' },
  })
})
afterAll(async () => {
  await bench.close()
  removeDataFolder(folder)
})

function importFile(text: string, flags: readonly string[], topic = 'empty') {
  const path = join(folder, 'table.csv')
  writeFileSync(path, text)
  return runCli(['import', path, '-b', bench.host.bootstrap, '--topic', topic, ...flags])
}

const failure = (text: string) => ({ status: 1, stdout: '', stderr: expect.stringContaining(text) })

it.each(['empty', 'filled'])('rejects text among numbers for the %s topic, unless the user allows it', async topic => {
  const text = 'id,total\nA-1,12.50\nA-2,#DIV/0!\nA-3,7.00\n'
  expect(await importFile(text, ['--key-field', 'id'], topic)).toEqual(failure('line 3: “#DIV/0!”'))
  expect(await importFile(text, ['--key-field', 'id', '--mixed-as-text', '--dry-run'], topic)).toMatchObject({ status: 0 })
})

it.each([
  ['', ['--format', 'jsonl']],
  ['\n', ['--format', 'text']],
  ['', ['--format', 'csv', '--whole-value']],
  ['key,value\n', ['--format', 'csv']],
  ['key,value\n', ['--format', 'csv', '--dry-run']],
])('rejects %j with %j from a file and from a pipe', async (text, flags) => {
  const piped = await runCli(['import', '-', '-b', bench.host.bootstrap, '--topic', 'empty', ...flags], text)
  expect([piped, await importFile(text, flags)]).toEqual([failure('has no records'), failure('has no records')])
})

it('does not take a table that is named like text for plain lines, if a flag asks for its rows', async () => {
  const path = join(folder, 'table.txt')
  writeFileSync(path, 'sku\tqty\nS1\t3\n')
  const run = (...flags: string[]) =>
    runCli(['import', path, '-b', bench.host.bootstrap, '--topic', 'empty', '--whole-value', '--dry-run', ...flags])
  expect((await run()).stderr).toContain('add --format csv')
  expect((await run('--format', 'csv')).stdout).toContain('1 record')
})

it('reads PostgreSQL’s t and f for a field of booleans', async () => {
  const { stdout } = await importFile('id,paid\nA-1,t\nA-2,f\n', ['--key-field', 'id', '--dry-run'], 'filled')
  expect(stdout).toMatch(/"paid":true[^]*"paid":false/)
})

it.each(['size', 'offset', 'topic', 'Broker'])('does not drop the column %s', async name => {
  expect(await importFile(`key,${name},value\nS1,7,10\n`, [])).toEqual(failure(`“${name}” would be left out`))
})

it.each(['0,1,2\n5,6,7\n', 'Ada,Lyon\nBob,Paris\n', 'A-1,active\nA-2,active'])('stops at the first row of %j', async text => {
  expect(await importFile(text, ['--whole-value'])).toEqual(failure('--header-row no'))
  expect((await importFile(text, ['--whole-value', '--header-row', 'no', '--dry-run'])).stdout).toContain('2 records')
})

it.each([
  ['Name,Hometown\nAda,Lyon\n', ['--whole-value']],
  ['pilot,hometown\nAda,Lyon\n', ['--whole-value']],
  ['Pilot,Flights\nAda,5', ['--whole-value']],
  ['Pilot,Hometown\nAda,Lyon\n', ['--key-field', 'Pilot']],
  ['topic,partition,offset,key,size,value\nempty,0,0,a,1,x\n', []],
  ['topic,key,value\norders,a,x\n', ['--source-topic', 'orders']],
])('reads %j with %j', async (text, flags) => {
  expect((await importFile(text, [...flags, '--dry-run'])).stdout).toContain('Would import 1 record')
})

const runPiped = (text: string, ...words: string[]) => runCli([...words, '-b', bench.host.bootstrap], text)

it.each([
  ['id,name\nA-1,Ada\n', ['--key-field', 'id'], 'A-1  {"id":"A-1","name":"Ada"}'],
  ['key;value\nA-1;x\n', [], 'A-1  x'],
  ['Region,2023,2024,2025\nNorth,10.5,11,12\n', ['--key-field', 'Region'], 'North  {"Region":"North","2023":10.5,'],
])('finds the header of %j with %j in a file and in a pipe', async (text, flags, record) => {
  const piped = await runPiped(text, 'import', '-', '--topic', 'empty', '--dry-run', ...flags)
  expect(piped.stdout).toContain(record)
  expect(await importFile(text, [...flags, '--dry-run'])).toEqual(piped)
})

it('gives advice that works for a line whose escapes jq has removed', async () => {
  await bench.call('topics.create', { connection: 'local', topic: 'escapes', partitions: 1 })
  const toLine = (escapes?: string) =>
    JSON.stringify({ key: null, value: { a: 'é é' }, headers: [], decodedAs: { spelling: { probe: 1, escapes } } })
  for (const words of [
    ['produce', 'escapes'],
    ['import', '-', '--topic', 'escapes'],
  ]) {
    const rejected = await runPiped(toLine('unknown'), ...words)
    expect(rejected).toEqual(failure('del(.decodedAs.spelling.escapes)'))
    expect(rejected.stderr).not.toContain('--no-encode')
    expect(await runPiped(toLine(), ...words)).toMatchObject({ status: 0 })
  }
})
