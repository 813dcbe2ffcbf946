import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { describeConfigs } from '../../../broker-core/kafka/protocol/messages/32-describe-configs.ts'
import { flattenBatches } from '../../../src-main/base/batches.ts'
import { WriteCheck } from '../../../src-main/records/produce/write-check/write-check.ts'
import { ImportPlan } from '../../../src-main/transfer/import/import-plan.ts'
import { validateRecords } from '../../../src-main/transfer/import/record-file.ts'
import { mockRegistry } from '../../helpers/fakes/mock-registry.ts'
import { inferTopLevelTypes } from '../../../src-main/formats/fields/field-types.ts'
import { scriptedCluster } from '../../helpers/fakes/scripted-cluster.ts'
import { pairsOf, readText } from './imported-text.ts'

it.each([
  ['10115', ['20095', 'true', ''], ['"20095"', '"true"', 'null'], undefined],
  ['', ['1', ''], ['"1"', '""'], undefined],
  [1, ['+5', '.5', '1E3', '""', '12345678901234567890'], ['5', '0.5', '1E3', 'null', '12345678901234567890'], undefined],
  [1, ['1.234', '2,5', '1.234,50'], ['1234', '2.5', '1234.50'], undefined],
  [1, ['1.234', '2.5'], ['1.234', '2.5'], undefined],
  [1, ['7', '1.234'], ['7', '"1.234"'], 'Line 3 has “1.234” in the column “x”, which is ambiguous'],
  [1, ['01067', '-'], ['"01067"', '"-"'], 'Line 2 has “01067” in the column “x”, where the topic has a number'],
  [true, ['TRUE', '0'], ['true', 'false'], undefined],
  [{}, ['[1, 2]'], ['[1,2]'], undefined],
  [null, ['1', '2'], ['1', '2'], undefined],
])('if the topic has %j, reads the cells %j as %j', async (x, cells, expected, warning) => {
  const text = ['id;x', ...cells.map(cell => `a;${cell}`)].join('\n')
  const file = await readText(text, 'csv', { mixedAsText: warning !== undefined }, undefined, () =>
    Promise.resolve(inferTopLevelTypes([{ x }])),
  )
  const values: string[] = []
  for await (const { record } of flattenBatches(file.batches())) values.push(Buffer.from(record.value ?? []).toString())
  expect(values).toEqual(expected.map(json => `{"id":"a","x":${json}}`))
  expect(file.caveats().warnings).toEqual(warning === undefined ? [] : [expect.stringContaining(warning)])
})

it.each([
  ['#DIV/0!', 'line 3: “#DIV/0!” would be text in the column “x”, where the topic has a number'],
  ['1.234', 'line 3: “1.234” would be text'],
])('rejects %s where the topic has numbers', async (cell, message) => {
  const findTypes = () => Promise.resolve(inferTopLevelTypes([{ x: 5 }]))
  expect((await readText(`id;x\na;7\nb;${cell}`, 'csv', {}, undefined, findTypes)).refusal).toContain(message)
})

const wholeRows = { fields: { key: null, value: 'whole', headers: null, partition: null, timestamp: null } } as const

async function readColumn(text: string): Promise<unknown[]> {
  const file = await readText(text, 'csv', { ...wholeRows, totalRow: 'leave-out' })
  const values: unknown[] = []
  for await (const { record } of flattenBatches(file.batches()))
    values.push((JSON.parse(Buffer.from(record.value ?? []).toString()) as { x: unknown }).x)
  return values
}

it.each([
  ['id;x\na;5\nb;n/a', 'line 3: “n/a” would turn the column “x” into text, although line 2 has 5', 'write "5" in line 2'],
  ['id;x\n;EUR\nb;2,5', 'line 2: “EUR”', 'write "2,5" in line 3'],
  ['id;x\na;2.5\nb;1.300,25', 'line 3: “1.300,25”', 'Correct or empty the cell'],
  ['id;x\na;2,5\nb;2.5', 'line 3: “2.5”', 'Correct or empty the cell'],
  ['id;x\na;2,5\nb;007', 'line 3: “007”', 'Correct or empty the cell'],
  ['id;x\na;5\nb;6\u200B', 'line 3: “6<U+200B>”', 'Correct or empty the cell'],
  ['id;x\na;NULL\nb;NULL\nc;5', 'line 2: “NULL”', 'Correct or empty the cell'],
  ['id;x\na;5\nb;1.300', 'line 3: “1.300”', 'ambiguous'],
  ['id,x\na,1.125\nb,"1,234"', 'line 3: “1,234”', 'ambiguous'],
  ['id,x\na,"2,5"\nb,1.125', 'line 3: “1.125”', 'Correct or empty the cell'],
  ['x;y\ntrue;1\nmaybe;-', 'line 3: “maybe”', 'Check “y” too'],
  ['id,x\na,"2,5"\nb,-', 'line 3: “-”', 'give the topic a schema'],
  ['"id","x"\n"a","5"\n"b","n/a"', 'line 3: “n/a”', 'remove the quotation marks from one text cell'],
])('names the cell that would retype a column of %j', async (text, message, hint) => {
  const failure = { message: expect.stringContaining(message), hint: expect.stringContaining(hint) }
  await expect(readColumn(text)).rejects.toMatchObject({ failure })
})

it.each([
  ['id;x\na;"5"\nb;5a\nc;7', ['5', '5a', '7']],
  ['"id","x"\n"a","5"\n"b",5a', ['5', '5a']],
  ['id;x\na;10115\nb;01067', ['10115', '01067']],
  ['id;x\na;Emma\nb;1984\nc;Dune', ['Emma', '1984', 'Dune']],
  ['#;x\n1;5\n#;x\n2;7', [5, 7]],
  ['id,x\na,"1,234.50"\nb,99.5\nc,"-1,000,000.25"', [1234.5, 99.5, -1_000_000.25]],
  ['id;x\na;2,5\nb;1.300,25\nc;1,125', [2.5, 1300.25, 1.125]],
  ['id,x\na,1.125\nb,2.375\nc,5', [1.125, 2.375, 5]],
  ['id;x\na;1.125\nb;2.375', ['1.125', '2.375']],
  ['id,x\na,"1,234"\nb,"1,234,567"\nc,"1,234.50"', [1234, 1_234_567, 1234.5]],
  ['id;x\na;1.234\nb;1.234,50', [1234, 1234.5]],
  ['id,x\na,192.168.100.200\nb,10.0.0.1', ['192.168.100.200', '10.0.0.1']],
  ['id,x\na,"100,200,300"', ['100,200,300']],
  ['id;x\na;0.125\nb;', [0.125, null]],
  ['id;x\na;1,2995E+03\nb;1e-05', [1299.5, 0.00001]],
  ['id;x\na;12e45\nb;4.00638E+12', ['12e45', '4.00638E+12']],
  ['x;y\n1;5\nTotal;5', [1]],
  ['id;x\na;5\nid;x\nb;7', [5, 7]],
  ['"id";"x"\n"a";"5"\n\uFEFF"id";"x"\n"b";"7"', [5, 7]],
])('reads the column of %j as %j', async (text, expected) => {
  expect(await readColumn(text)).toEqual(expected)
})

it.each([
  ['x\n12\n12a', true],
  ['x\n12\nS\nXL', false],
])('says that the column of %j is read as text (mixedAsText: %s)', async (text, mixedAsText) => {
  const file = await readText(text, 'csv', { ...wholeRows, mixedAsText })
  expect(file.refusal).toBeNull()
  expect(file.caveats().warnings).toEqual(['The column “x” is read as text, including 12 in line 2.'])
})

it('adds no field for a separator at the end of each row', async () => {
  expect(pairsOf(await readText('id,x,\na,,\n', 'csv', wholeRows))).toEqual([[null, '{"id":"a","x":null}']])
})

it('reports a repeated header, and rejects one with another order', async () => {
  const joined = await readText('key,value\na,1\nkey,value\nb,2\n', 'csv')
  expect([pairsOf(joined).flat(), joined.caveats().warnings]).toEqual([['a', '1', 'b', '2'], [expect.stringContaining('line 3')]])
  expect((await readText('key,value\na,1\nvalue,key\n2,b\n', 'csv')).refusal).toContain('line 3 repeats the header')
})

it('ignores a stray record of another type', () => {
  expect(inferTopLevelTypes([{ zip: 1 }, { zip: '2' }, { zip: '3' }]).find('zip')?.kinds).toEqual(['string'])
})

it.each([
  ['1;1.200\n2;950', 'line 2: “1.200” in the column “amt” is ambiguous'],
  ['1;5\n2;', 'line 3: the column “amt” is empty, but needs a number'],
  ['1;5\n2;n/a', 'line 3'],
  ['1;1.200\n;9,5', undefined],
])('encodes the rows %j as Avro decimals, or names the problem', async (rows, expected) => {
  const fields = [
    { name: 'zip', type: ['null', 'int'] },
    { name: 'amt', type: { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 } },
  ]
  const { url } = await mockRegistry([
    { id: 1, subject: 't-value', version: 1, schema: JSON.stringify({ type: 'record', name: 'A', fields }) },
  ])
  const registry = { url, username: null, password: null }
  const cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1 })
  cluster.answer(describeConfigs, () => describeConfigs.response.zero)
  const client = cluster.client()
  onTestFinished(() => client.close())
  const check = await WriteCheck.open({ client, topic: 't', registry, readSample: () => Promise.resolve([]) })
  const folder = mkdtempSync(join(tmpdir(), 'column-types-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'rows.csv')
  writeFileSync(path, `zip;amt\n${rows}`)
  const request = { connection: 'c', topic: 't', path, format: 'csv', keepTimestamp: false } as const
  const context = { client, check, path, request, signal: new AbortController().signal }
  const { problem } = await validateRecords(await ImportPlan.open(context, { keepsOldRecords: true }))
  expect(problem?.message).toEqual(expected && expect.stringContaining(expected))
})
