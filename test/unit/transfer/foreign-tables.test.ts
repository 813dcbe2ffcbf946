import { describe, expect, it } from 'vitest'
import { flattenBatches } from '../../../src-main/base/batches.ts'
import type { ImportParseOptions } from '../../../src-main/contract/views/transfer.ts'
import { pairsOf, readText } from './imported-text.ts'

const people = [
  ['A-1', 'Zoë Müller'],
  ['A-2', 'Smith, John'],
]
const fields = (key: string | null, value: NonNullable<ImportParseOptions['fields']>['value']) => ({
  fields: { key, value, headers: null, partition: null, timestamp: null },
})

describe('tables as saved by users and spreadsheets', () => {
  it.each([
    ['commas', 'key,value\nA-1,Zoë Müller\nA-2,"Smith, John"\n'],
    ['semicolons', 'key;value\nA-1;Zoë Müller\nA-2;Smith, John\n'],
    ['tabs', 'key\tvalue\r\nA-1\tZoë Müller\r\nA-2\tSmith, John\r\n'],
    ['old Mac line ends', 'key,value\rA-1,Zoë Müller\rA-2,"Smith, John"\r'],
    ['a line for Excel', 'sep=;\r\nkey;value\r\nA-1;Zoë Müller\r\nA-2;Smith, John\r\n'],
    ['a title above', 'People of the shop,\n,\nkey,value\nA-1,Zoë Müller\nA-2,"Smith, John"\n'],
    ['notes above', '# Exported: 2016-06-02\nkey,value\nA-1,Zoë Müller\nA-2,"Smith, John"\n'],
    ['empty rows and rows of separators', 'key,value\n\nA-1,Zoë Müller\n   \n,\nA-2,"Smith, John"\n,\n,\n'],
    ['an empty column', 'key,value,\nA-1,Zoë Müller,\nA-2,"Smith, John",\n'],
    ['a space behind each separator', 'key, value\nA-1, Zoë Müller\nA-2, "Smith, John"\n'],
    ['other names', 'Message Key,Payload\nA-1,Zoë Müller\nA-2,"Smith, John"\n'],
    ['names in capitals, in another order', 'VALUE ,KEY \nZoë Müller,A-1\n"Smith, John",A-2\n'],
    ['a message', 'key,message\nA-1,Zoë Müller\nA-2,"Smith, John"\n'],
    ['every cell in quotation marks', '"key","value"\n"A-1","Zoë Müller"\n"A-2","Smith, John"'],
  ])('%s', async (_name, text) => {
    const read = await readText(text, 'csv')
    expect(read.refusal).toBeNull()
    expect(pairsOf(read)).toEqual(people)
  })

  it('keep line ends and quotation marks within a cell', async () => {
    expect(pairsOf(await readText('\uFEFFValue,ignored\r\n"two\r\nlines, ""quoted""",x\r\n', 'csv'))).toEqual([
      [null, 'two\r\nlines, "quoted"'],
    ])
  })

  it('have tombstones as empty cells, and empty text in quotation marks unless every cell has them', async () => {
    expect(pairsOf(await readText('key,value\na,x\nb,\nc,""\n', 'csv')).map(it => it[1])).toEqual(['x', null, ''])
    expect(pairsOf(await readText('"key","value"\n"a","x"\n"b",""\n', 'csv')).map(it => it[1])).toEqual(['x', null])
  })

  it('may contain JSON without quotation marks around it', async () => {
    const read = await readText('key,value\nA-3,{"total":1,"currency":"EUR"}\nA-4,one\n', 'csv')
    expect([read.refusal, pairsOf(read)]).toEqual([
      null,
      [
        ['A-3', '{"total":1,"currency":"EUR"}'],
        ['A-4', 'one'],
      ],
    ])
  })

  it.each([
    ['12.11.2026 14:03', 'UTC', '2026-11-12T14:03:00.000Z'],
    ['12.11.2026 14:03', 'Europe/Berlin', '2026-11-12T13:03:00.000Z'],
    ['2026-11-12T14:03:00+05:30', 'UTC', '2026-11-12T08:33:00.000Z'],
    ['1763643780', 'UTC', '2025-11-20T13:03:00.000Z'],
    ['1763643780000', 'UTC', '2025-11-20T13:03:00.000Z'],
  ])('may have the time %s in %s', async (time, timeZone, expected) => {
    const read = await readText(`timestamp,key,value\n${time},k,v\n`, 'csv', { timeZone })
    expect(read.refusal).toBeNull()
    expect(new Date(read.all[0]?.record.timestampMs ?? 0).toISOString()).toBe(expected)
  })

  it('get the order of day and month from the other rows, or from the user', async () => {
    const table = (...times: string[]) => `timestamp,value\n${times.map(time => `${time},v\n`).join('')}`
    const days = async (text: string, said?: Partial<ImportParseOptions>) => {
      const read = await readText(text, 'csv', said)
      return read.refusal ?? read.all.map(it => new Date(it.record.timestampMs ?? 0).toISOString().slice(0, 10))
    }
    expect(await days(table('03/04/2024', '13/04/2024'))).toEqual(['2024-04-03', '2024-04-13'])
    expect(await days(table('03/04/2024', '04/13/2024'))).toEqual(['2024-03-04', '2024-04-13'])
    expect(await days(table('03/12/2024', '13/04/2024'))).toEqual(['2024-12-03', '2024-04-13'])
    expect(await days(table('12/03/2024', '04/13/2024'))).toEqual(['2024-12-03', '2024-04-13'])
    expect(await days(table('03/04/2024'))).toContain('line 2: invalid time “03/04/2024”')
    expect(await days(table('03/04/2024'), { dateOrder: 'month-first' })).toEqual(['2024-03-04'])
    expect(await days(table('13/04/2024', '04/13/2024', '03/04/2024'))).toContain('line 4: invalid time “03/04/2024”')
  })

  it('may have partition numbers as spreadsheets write them', async () => {
    const read = await readText('partition;value\n0E+00;a\n1,0;b\n2.0;c\n;d\n', 'csv')
    expect([read.refusal, read.all.map(it => it.record.partition)]).toEqual([null, [0, 1, 2, undefined]])
  })
})

describe('tables without records', () => {
  const text = 'id;customer;total;paid;zip\nA-1;Zoë;129,90;TRUE;01234\nA-2;Inès;5;false;\n'

  it('are rejected unless the user makes each row a value', async () => {
    expect((await readText(text, 'csv')).refusal).toBe(
      'there is no column “value” (line 1 has “id”, “customer”, “total”, “paid” and “zip”)',
    )
    // Twice, as an import does: the first pass determines the types of the columns.
    const read = await readText(text, 'csv', fields('id', 'whole'))
    const again = []
    for await (const { record } of flattenBatches(read.batches())) again.push(Buffer.from(record.value ?? []).toString())
    expect(again).toEqual([
      '{"id":"A-1","customer":"Zoë","total":129.90,"paid":true,"zip":"01234"}',
      '{"id":"A-2","customer":"Inès","total":5,"paid":false,"zip":null}',
    ])
  })

  it('have numbered columns if there is no header row', async () => {
    const read = await readText('A-1,{"a":1}\nA-2,{"a":2}\n', 'csv', fields('column 1', { field: 'column 2' }))
    expect([read.names, pairsOf(read)[0]]).toEqual([
      ['column 1', 'column 2'],
      ['A-1', '{"a":1}'],
    ])
  })
})

describe('tables that are rejected', () => {
  it.each([
    ['key\nA-1\n', /there is no column “value”/],
    ['key,value\nA-1,\nA-2,\n', /^no row has a value: every record would be a tombstone/],
    ['', 'the file is empty'],
    ['value\n"open', 'line 2: a quotation mark is never closed'],
    ['value\n"a\rb\nc"\n"open', 'line 5: a quotation mark is never closed'],
    ['value,partition\nx,many\n', 'line 2: “many” is not a partition number'],
    ['key,value\nA-1\n', 'line 2: it has 1 cell, but the table has 2 columns'],
    ['key,value\nA-1,Smith, John\n', /line 2: it has 3 cells, .* must be in quotation marks/],
    ['key,value\nA-1,5\nTotal,5\n', 'line 3 looks like a total rather than a record'],
    ["key,value\nA-1,'=1+1\nA-2,=2+2\n", /^line 2 has an apostrophe before a formula, but line 3 does not/],
    ['{"key":"a","value":1}\n', /is JSON/],
    ['timestamp,partitionID,offset,key,value,keySize,valueSize\n1763643780000,0,1,a,{"a":1;"b":2},1,9\n', /Redpanda Console/],
    ['id,date,message\n1,2024-08-13,started\n', /the value could be “message”, or the whole row/],
  ])('%j', async (text, message) => {
    const { refusal } = await readText(text, 'csv')
    if (typeof message === 'string') expect(refusal).toBe(message)
    else expect(refusal).toMatch(message)
  })

  it('are imported once the user chooses how to parse them', async () => {
    const total = 'key,value\nA-1,5\nTotal,5\n'
    expect(pairsOf(await readText(total, 'csv', { totalRow: 'record' }))).toHaveLength(2)
    expect(pairsOf(await readText(total, 'csv', { totalRow: 'leave-out' }))).toHaveLength(1)
    const mixed = "key,value\nA-1,'=1+1\nA-2,=2+2\n"
    const values = async (said: Partial<ImportParseOptions>) => {
      const read = await readText(mixed, 'csv', said)
      return [read.refusal, ...pairsOf(read).map(it => it[1])]
    }
    expect(await values({ apostrophes: 'remove' })).toEqual([null, '=1+1', '=2+2'])
    expect(await values({ apostrophes: 'keep' })).toEqual([null, "'=1+1", '=2+2'])
  })

  it('may have invalid times and partitions if these are not kept', async () => {
    const text = 'partition,timestamp,value\nmany,soon,v\n'
    expect((await readText(text, 'csv')).refusal).toContain('line 2')
    expect((await readText(text, 'csv', {}, { keepPartition: false, keepTimestamp: false })).refusal).toBeNull()
  })

  it.each([
    ['1.23457E+18,v', 'line 2: a spreadsheet has rounded the key to 1.23457E+18'],
    ['"1,2E+11",v', 'rounded the key'],
    ['1.2e+18,v', 'rounded the key'],
    ['1.23457e18,v', 'rounded the key'],
    ['1E+18,v', 'rounded the key'],
    ['1.23456789012346E+018,v', 'rounded the key'],
    [`k,${'x'.repeat(32_767)}`, 'line 2: a cell has exactly 32,767 characters'],
  ])('are rejected if a spreadsheet has damaged them (%#)', async (row, problem) => {
    expect((await readText(`key,value\n${row}\n`, 'csv')).refusal).toContain(problem)
  })

  it('may have a value in scientific notation, and a long cell that is not imported', async () => {
    const { refusal, findings } = await readText(`key,value,Remarks\n1E5,1.23457E+18,${'x'.repeat(32_767)}\n`, 'csv')
    expect([refusal, ...findings().warnings]).toEqual([null, 'Not imported: “Remarks”.', expect.stringContaining('last digits')])
  })
})
