import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { splitChildren } from '../../../src-main/shared/json/json-scanner.ts'
import { newDecoding } from '../../../src-main/formats/decoders/decoding.ts'
import type { LogRecord } from '../../../src-main/formats/log-record.ts'
import { formatRecord } from '../../../src-main/records/browse/browse-records.ts'
import type { ImportedRecord } from '../../../src-main/transfer/imported-record.ts'
import { type LineFormat, csvHeader, writeRecordLine } from '../../../src-main/transfer/export/record-line.ts'
import { LineBuffer } from '../../../src-main/transfer/export/line-buffer.ts'
import { readText } from './imported-text.ts'

/** One record as a line of an export, including the line break. */
function recordLine(format: LineFormat, partition: number, exported: LogRecord, by: typeof decoding): string {
  const out = new LineBuffer(4_096)
  writeRecordLine(out, format, partition, exported, by)
  return out.take().toString()
}

const utf8 = (text: string) => new TextEncoder().encode(text)
const decoding = newDecoding({ topic: 't', key: 'auto', value: 'auto' })
const asText = newDecoding({ topic: 't', key: 'text', value: 'text' })
const record = (value: Uint8Array | null, key: Uint8Array | null = null): LogRecord => ({
  offset: 5,
  timestampMs: 1_700_000_000_000,
  timestampType: 'create',
  key,
  value,
  headers: [
    { name: 'h', value: utf8('x') },
    { name: 'h', value: null },
  ],
  transaction: null,
  control: null,
})

/** The record after an import from a file with only this record, which must give no warnings. */
async function back(format: LineFormat, exported: LogRecord, by = decoding): Promise<ImportedRecord> {
  const line = recordLine(format, 3, exported, by)
  const read = await readText(format === 'csv' ? csvHeader + line : line, format === 'csv' ? 'csv' : 'json')
  expect(read.refusal).toBeNull()
  return (read.all[0] as (typeof read.all)[number]).record
}

describe('an export that is imported again', () => {
  it.each([
    ['windows-1252', Buffer.from('Köln', 'latin1')],
    ['windows-1252', Buffer.from(`{"padding":"${'x'.repeat(3_000)}","city":"Köln"}`, 'latin1')],
    ['gb18030', Buffer.from('b9feb6fbb1f5b1b1bea9', 'hex')],
    ['int16', Buffer.from('012c', 'hex')],
  ] as const)('keeps the bytes of %s, whether detected or chosen (%#)', async (name, bytes) => {
    const exported = record(Uint8Array.from(bytes))
    const detected = newDecoding({ topic: 't', key: 'auto', value: 'auto' })
    const chosen = newDecoding({ topic: 't', key: 'auto', value: name })
    await detected.prepare([exported])
    const text = chosen.compact('value', bytes)
    expect(detected.compact('value', bytes)).toBe(text)
    // Nothing encodes an int16, so only an editable line has its bytes.
    for (const format of name === 'int16' ? (['editable'] as const) : (['editable', 'jsonl', 'csv'] as const)) {
      expect((await back(format, exported, detected)).value).toEqual(exported.value)
      expect((await back(format, exported, chosen)).value).toEqual(exported.value)
    }
  })

  it('has the floats that a sample has detected as numbers', async () => {
    const records = ['41a065c9', '41a40000', '41486148'].map(hex => record(Buffer.from(hex, 'hex')))
    const detected = newDecoding({ topic: 't', key: 'auto', value: 'auto' })
    await detected.prepare(records)
    expect(recordLine('jsonl', 0, records[2] as LogRecord, detected)).toContain('"value":"12.52375"')
  })

  it('raw: keeps every byte', async () => {
    const bytes = fc.option(fc.uint8Array({ maxLength: 200 }), { nil: null })
    await fc.assert(
      fc.asyncProperty(bytes, bytes, async (key, value) => {
        expect(await back('raw', record(value, key))).toEqual({
          partition: 3,
          timestampMs: 1_700_000_000_000,
          key,
          value,
          headers: [
            { key: 'h', value: utf8('x') },
            { key: 'h', value: null },
          ],
        })
      }),
    )
  })

  it('JSON lines: keeps text and JSON exactly, numbers beyond 2^53 included', async () => {
    for (const text of [
      '{"n":12345678901234567890,"t":1.50}',
      'plain "text"',
      'two\nlines',
      '',
      '42',
      'null',
      '[]',
      'a\u2028b',
    ]) {
      const line = recordLine('jsonl', 0, record(utf8(text)), decoding)
      expect(line.endsWith('\n') && !line.slice(0, -1).includes('\n')).toBe(true)
      expect(new TextDecoder().decode((await back('jsonl', record(utf8(text)))).value as Uint8Array)).toBe(text)
    }
  })

  it('JSON lines: keeps binary data', async () => {
    const bytes = Uint8Array.of(0, 255, 1, 2, 3)
    expect(JSON.parse(recordLine('jsonl', 0, record(bytes), decoding))).toMatchObject({ value: { $base64: 'AP8BAgM=' } })
    expect((await back('jsonl', record(bytes))).value).toEqual(bytes)
    const broken = Uint8Array.of(...utf8('{"name":"a long beginning of text, '), 0xff, ...utf8('"}'))
    expect((await back('jsonl', record(broken))).value).toEqual(broken)
    const marked = Uint8Array.of(0xef, 0xbb, 0xbf, ...utf8('{"a":1}'))
    expect((await back('jsonl', record(marked))).value).toEqual(marked)
  })

  it('JSON lines: puts JSON on one line, whatever its layout', () => {
    const line = recordLine('jsonl', 0, record(utf8('{\n  "a b": [1, "x\\ny z"]\n}')), decoding)
    expect(line).toContain('"value":{"a b":[1,"x\\ny z"]},')
    expect(line.indexOf('\n')).toBe(line.length - 1)
  })

  it('JSON lines: changes no byte where a value is written as it is, valid or not', async () => {
    const readable = fc.uint8Array({ maxLength: 20 }).map(tail => Uint8Array.from([...utf8('readable at first, then '), ...tail]))
    await fc.assert(
      fc.asyncProperty(fc.oneof(fc.uint8Array({ maxLength: 60 }), readable), async bytes => {
        const line = recordLine('jsonl', 0, record(bytes), asText)
        if (/"value":[{[]/.test(line) && !line.includes('$base64')) return
        expect((await back('jsonl', record(bytes), asText)).value).toEqual(bytes)
      }),
    )
    for (const value of [
      utf8('\uFEFFwith a mark'),
      utf8('{"$base64":"AA=="}'),
      Uint8Array.from([...utf8('{"long enough":"to look'), 0xff]),
    ])
      expect((await back('jsonl', record(value))).value).toEqual(value)
  })

  it('distinguishes a tombstone from an empty value', async () => {
    for (const format of ['jsonl', 'csv', 'raw'] as const) {
      expect((await back(format, record(null, utf8('k')))).value, format).toBeNull()
      expect((await back(format, record(new Uint8Array(0), utf8('k')))).value, format).toEqual(new Uint8Array(0))
    }
  })

  it('keeps a timestamp that is not in milliseconds as a number', async () => {
    for (const timestampMs of [1_700_000_000, 1_700_000_000_123_456])
      for (const format of ['jsonl', 'csv', 'raw'] as const)
        expect((await back(format, { ...record(utf8('v')), timestampMs })).timestampMs, format).toBe(timestampMs)
  })

  it('keeps a missing timestamp missing', async () => {
    const timeless = { ...record(utf8('v')), timestampMs: -1 }
    for (const format of ['jsonl', 'csv', 'raw'] as const)
      expect((await back(format, timeless)).timestampMs, format).toBeUndefined()
  })
})

describe('an edited line', () => {
  const edit = (exported: LogRecord, from: string, to: string, by = decoding) => {
    const view = { topic: 't', partition: 0, record: exported }
    return readText(formatRecord(view, by, true).replace(from, to), 'json')
  }
  const retries = (count: number) => ({ name: 'retries', value: Uint8Array.of(0, 0, 0, 0, 0, 0, 2, 128 + count) })

  it.each([
    ['one column of a hex dump', record(Uint8Array.of(0, 255, 65, 1, 2)), ' 41 ', ' 42 ', 'not a valid hex dump'],
    ['a number', record(null, retries(0).value), '"640"', '"many"', 'the key is not a whole number'],
    [
      'one of two binary headers',
      { ...record(null), headers: [retries(1), retries(2)] },
      '["retries","641"],',
      '',
      'describes 2',
    ],
  ])('is rejected for %s', async (_name, exported, from, to, problem) => {
    expect((await edit(exported, from, to)).refusal).toContain(problem)
  })

  it('is rejected if its text cannot be encoded, with a pointer to --editable', async () => {
    const exported = record(utf8(btoa('{"card":"4111"}')))
    const chain = newDecoding({ topic: 't', key: 'auto', value: 'base64>json' })
    expect((await edit(exported, '4111', '****', chain)).refusal).toContain('browse --editable')
  })
})

it('prints a tombstone unlike any text', () => {
  const values = [null, utf8('null'), utf8('(tombstone)')]
  const lines = values.map(value => formatRecord({ topic: 't', partition: 0, record: record(value) }, decoding, false))
  expect(lines.map(line => line.split('  ').at(-1))).toEqual(['(tombstone)', 'null', '"(tombstone)"'])
})

describe('CSV', () => {
  it('keeps text, bytes, tombstones, empty values and headers', async () => {
    const formula = fc.stringMatching(/^(?:a[;\t\n])?'{0,2}[=+\-@\t\r]/)
    const text = fc.oneof(fc.string({ unit: 'grapheme' }), formula).map(utf8)
    const bytes = fc.option(fc.oneof(fc.uint8Array({ maxLength: 30 }), text), { nil: null })
    // Numbers in headers are written as digits.
    const header = fc.record({ name: fc.string({ minLength: 1 }), value: fc.option(text, { nil: null }) })
    const headers = fc.array(header, { maxLength: 3 })
    await fc.assert(
      fc.asyncProperty(bytes, bytes, headers, async (key, value, list) => {
        const read = await back('csv', { ...record(value, key), headers: list }, asText)
        expect(read).toEqual({
          partition: 3,
          timestampMs: 1_700_000_000_000,
          key,
          value,
          headers: list.map(it => ({ key: it.name, value: it.value })),
        })
      }),
    )
  })

  it('protects text that a spreadsheet would run as a formula, and is marked as UTF-8', () => {
    const cells = ['=1+1', '+48 600', '-5', '@home', "'=x", "it's"].map(text =>
      recordLine('csv', 0, { ...record(utf8(text)), headers: [] }, decoding)
        .split(',')
        .at(-3),
    )
    expect(cells).toEqual(["'=1+1", "'+48 600", "'-5", "'@home", "''=x", "it's"])
    expect(Buffer.from(csvHeader).subarray(0, 3)).toEqual(Buffer.of(0xef, 0xbb, 0xbf))
  })

  it.each([1_700_000_000, 1_700_000_000_123_456, 1_700_000_000_000_000_000])(
    'writes a timestamp that is not in milliseconds as a number: %i',
    timestampMs => {
      const odd = { ...record(utf8('v')), timestampMs, headers: [] }
      expect(recordLine('csv', 0, odd, decoding)).toBe(`0,5,${timestampMs},,v,,\n`)
    },
  )

  it('puts text in quotation marks where necessary', () => {
    expect(recordLine('csv', 1, record(utf8('a,"b"\nc'), utf8('k')), decoding)).toBe(
      '1,5,2023-11-14T22:13:20.000Z,k,"a,""b""\nc","[[""h"",""x""],[""h"",null]]",\n',
    )
  })
})

it('finds the same parts of an object as JSON.parse', () => {
  const object = fc.dictionary(fc.string(), fc.jsonValue({ maxDepth: 3 }), { noNullPrototype: true })
  fc.assert(
    fc.property(object, fc.constantFrom(undefined, 2, '\t'), (value, layout) => {
      const parts = [...splitChildren(JSON.stringify(value, null, layout))].map(
        ([name, text]) => [name, JSON.parse(text) as unknown] as const,
      )
      expect(new Map(parts)).toEqual(new Map(Object.entries(JSON.parse(JSON.stringify(value)) as object)))
    }),
  )
})

it('keeps the exact text of the parts of an object', () => {
  const parts = splitChildren('{"a" : {"b":[1,{"c":"}"}]} ,"d":"x,\\"y\\"", "e":1e2, "a":0}')
  expect([...parts]).toEqual([
    ['a', '0'],
    ['d', '"x,\\"y\\""'],
    ['e', '1e2'],
  ])
})
