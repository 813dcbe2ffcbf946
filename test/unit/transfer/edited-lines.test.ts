import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { newDecoding } from '../../../src-main/formats/decoders/decoding.ts'
import { formatRecord } from '../../../src-main/records/browse/browse-records.ts'
import { replaceNumbers } from '../../../src-main/shared/json/json-scanner.ts'
import { LineBuffer } from '../../../src-main/transfer/export/line-buffer.ts'
import { type LineFormat, writeRecordLine } from '../../../src-main/transfer/export/record-line.ts'
import { pairsOf, readText } from './imported-text.ts'

const decoding = newDecoding({ topic: 't', key: 'auto', value: 'auto' })
const id = '1234567890123456789'
const position = { offset: 0, timestampMs: 0, timestampType: 'create', transaction: null, control: null } as const
const undecodable = Uint8Array.of(0, 0, 0, 0, 99, 0x80)

interface Parts {
  readonly key?: string
  readonly value: string | Uint8Array
  readonly headers?: readonly (string | Uint8Array)[]
}

function print({ key = 'k', value, headers = [] }: Parts, format: LineFormat = 'editable'): string {
  const out = new LineBuffer(4_096)
  const parts = {
    key: Buffer.from(key),
    value: Buffer.from(value),
    headers: headers.map(it => ({ name: 'h', value: Buffer.from(it) })),
  }
  writeRecordLine(out, format, 0, { ...parts, ...position }, decoding)
  return out.take().toString()
}

/** Returns the error if the line is rejected. */
async function read(line: string) {
  const { all, refusal } = await readText(line, 'json')
  const toText = (bytes: Uint8Array | null | undefined) => Buffer.from(bytes ?? []).toString()
  const record = all[0]?.record
  return (
    refusal ?? { key: toText(record?.key), value: toText(record?.value), headers: record?.headers.map(it => toText(it.value)) }
  )
}

interface Line {
  key: unknown
  value: Record<string, unknown>
  headers: unknown[]
}

/** Like jq 1.6, it rounds every number to a double, and prints the line over several lines. */
function editRounding(text: string, edit: (line: Line) => unknown = () => {}): string {
  const line = JSON.parse(text) as Line
  edit(line)
  return JSON.stringify(line, null, 2)
}

const numberText = fc.oneof(
  fc.bigInt(-(2n ** 64n), 2n ** 64n).map(String),
  fc.integer({ min: -3, max: 3 }).map(step => String(2n ** 53n + BigInt(step))),
  fc.double({ noNaN: true, noDefaultInfinity: true }).map(String),
  fc.stringMatching(/^-?(0|[1-9]\d{0,20})(\.\d{1,22})?([eE][+-]?\d{1,2})?$/),
  fc.constantFrom('1', '1.0', '1.10', '1e2', '100', '0', '-0', '0.00001', '1e999'),
)
const document = fc
  .tuple(numberText, numberText, numberText, numberText, fc.constantFrom('', ' '))
  .map(([a, b, c, d, space]) => `{"a":${space}${a},"b":{"a":${b}},${space}"list":[${c},${d}],"note":"old"}`)

it('restores every unedited number after a tool has printed it again', async () => {
  const property = fc.asyncProperty(document, document, document, async (key, value, header) => {
    const parts = { key, value, headers: [header, 'text'] }
    expect(await read(print(parts))).toEqual(parts)
    const result = await read(editRounding(print(parts), line => (line.value['note'] = 'new')))
    expect(result).toEqual({ ...parts, value: value.replace('old', 'new') })
  })
  await fc.assert(property, { numRuns: 300 })
})

it('protects only the numbers whose value would change, and keeps trailing zeros when other fields come and go', async () => {
  const line = print({ value: `{"id":${id},"price":19.99,"salary":85000.50,"rate":1.0E-5,"mass":6.02e23}` })
  expect(line).toContain(`"value":{"id":{"$number":"${id}"},"price":19.99,"salary":85000.50,"rate":1.0E-5,"mass":6.02e23}`)
  const edited = editRounding(line, it => (it.value = { count: 2, salary: it.value['salary'], copy: it.value['id'] }))
  expect(await read(edited)).toMatchObject({ value: `{"count":2,"salary":85000.50,"copy":${id}}` })
})

it('unwraps protected numbers in a line that has lost its other members', async () => {
  const { key, value } = JSON.parse(print({ value: `{"order":${id}}` })) as Line
  expect(await read(JSON.stringify({ key, value }))).toMatchObject({ value: `{"order":${id}}` })
  const fields = { key: null, value: 'whole', headers: null, partition: null, timestamp: null } as const
  expect(pairsOf(await readText(JSON.stringify(value), 'json', { fields }))).toEqual([[null, `{"order":${id}}`]])
})

const secrets = fc.oneof(
  fc.bigInt(10n ** 17n, 10n ** 19n).map(String),
  fc.stringMatching(/^[1-9]\d{4,6}\.\d{2}0$/),
  fc.stringMatching(/^"[a-z]{8}@example\.org"$/),
  fc.stringMatching(/^\{"[a-z]{8}@example\.org":1\.50\}$/),
)
const wrappers = {
  auto: (json: string) => Buffer.from(json),
  'base64>json': (json: string) => Buffer.from(btoa(json)),
}

it.each(['editable', 'jsonl', 'json'] as const)('keeps nothing of a field that is deleted from a line of %s', format => {
  const printWithout = (secret: string, part: 'key' | 'value' | 'header', decoder: keyof typeof wrappers, space: string) => {
    const bytes = wrappers[part === 'header' ? 'auto' : decoder](`{"secret":${space}${secret},"kept":1}`)
    const record = {
      ...position,
      key: part === 'key' ? bytes : null,
      value: part === 'value' ? bytes : null,
      headers: part === 'header' ? [{ name: 'h', value: bytes }] : [],
    }
    const chosen = newDecoding({ topic: 't', key: decoder, value: decoder })
    const out = new LineBuffer(4_096)
    if (format === 'json') out.text(formatRecord({ topic: 't', partition: 0, record }, chosen, true))
    else writeRecordLine(out, format, 0, record, chosen)
    const deleteSecret = (name: string, value: unknown): unknown => {
      if (name === 'secret') return undefined
      return typeof value === 'string' && value.startsWith('{') ? JSON.parse(value, deleteSecret) : value
    }
    return JSON.stringify(JSON.parse(out.take().toString(), deleteSecret))
  }
  const parts = fc.constantFrom('key', 'value', 'header')
  const decoders = fc.constantFrom('auto', 'base64>json')
  fc.assert(
    fc.property(secrets, parts, decoders, fc.constantFrom('', ' '), (secret, ...options) => {
      const line = printWithout(secret, ...options)
      const decoded = (line.match(/[\w+/]{8,}/g) ?? []).flatMap(run => [Buffer.from(run, 'base64'), Buffer.from(run, 'hex')])
      expect(line).toContain('"kept":1')
      expect([line, ...decoded].join()).not.toContain(/[a-z]{8}@|\d{5,}/.exec(secret)?.[0])
      // Another secret of the same shape leaves the same line, which rules out every other encoding, and checksums too.
      const other = secret.replace(/^"[a-z]{8}/, '"someone1').replace(/^\d{3}/, '123')
      expect(printWithout(other, ...options)).toBe(line)
    }),
  )
})

it('restores the lines of 0.8.0', async () => {
  const line = `{"key":"k","value":{"id":${id},"total":1.10},"headers":[],"decodedAs":{"key":{"base64":"YWI=","textCrc":140662621},"originals":[[".value.id","${id}",${id}],[".value.total","1.10",1.10]]}}`
  expect(await read(editRounding(line))).toMatchObject({ key: 'ab', value: `{"id":${id},"total":1.10}` })
  expect(await read(editRounding(line, it => (it.key = 'other')))).toContain('the key has been edited')
})

it('writes a number that was changed in an editor, however close it is to the original', async () => {
  const line = print({ value: `{"id":${id},"total":1.0}` })
    .replace(id, '1234567890123456790')
    .replace('"total":1.0', '"total":1')
  expect(await read(line)).toMatchObject({ value: '{"id":1234567890123456790,"total":1}' })
})

it('restores the exponents that jq 1.7 respells', async () => {
  const value = '{"a":1e2,"b":0.0000001}'
  const line = replaceNumbers(print({ value }), token => ({ '1.0e0': '1.0', '1e2': '1E+2', '0.0000001': '1E-7' })[token] ?? token)
  expect(await read(line)).toMatchObject({ value })
})

it('rejects a protected number that has become part of a string', async () => {
  const line = editRounding(print({ value: `{"id":${id}}` }), it => (it.key = `order-${JSON.stringify(it.value['id'])}`))
  expect(await read(line)).toContain('.key has {"$number": …} inside a string')
})

it('rejects a large number that an edit adds, unless it is quoted', async () => {
  const line = print({ value: '{"id":1}' })
  expect(await read(editRounding(line, it => (it.value['id'] = Number(id))))).toContain('{"$number":"DIGITS"}')
  expect(await read(editRounding(line, it => (it.value['id'] = { $number: id })))).toMatchObject({ value: `{"id":${id}}` })
})

it('rejects escapes that it cannot restore, but only after a tool has removed them', async () => {
  const value = String.raw`{"a":"\u0041"}`
  expect(await read(print({ value }))).toMatchObject({ value })
  expect(await read(editRounding(print({ value })))).toContain('del(.decodedAs.spelling.escapes)')
})

it.each<Parts>([
  { key: `{"city": "K\\u00f6ln", "id": ${id}, "1": 2}`, value: '{}', headers: ['{"url":"a\\/b"}', '{ "a": 1.0 }'] },
  { value: '{"a":{"$number":"5"}}' },
  { value: String.raw`{"city": "K\u00f6ln", "total": 1.0}` },
  { value: String.raw`{"url":"a\/b"}` },
  { value: String.raw`{"a":"\u0022\u00D6\u002B\\","n":1.00000000000000000001e+5}` },
  { value: `{\n  "id": ${id}\n}` },
  { value: undecodable, headers: [Uint8Array.of(0xff, 0x00, 0x01)] },
])('keeps the bytes of an unedited line (%#)', async parts => {
  const line = print(parts)
  const expected = { key: parts.key ?? 'k', value: Buffer.from(parts.value).toString() }
  expect(await read(line)).toMatchObject(expected)
  expect(await read(editRounding(line))).toEqual(await read(line))
})

it('rejects a field that is set in undecoded bytes', async () => {
  const line = editRounding(print({ value: undecodable }), it => (it.value['currency'] = 'EUR'))
  expect(await read(line)).toContain('“currency” cannot be set in bytes that were not decoded')
})

it.each(['{"a":1,"a":2}', '[{"b": {"a":1.0, "c":{}, "\\u0061":2}}]', '{"a":"\\udc00"}', '{"\\ud800":1}'])(
  'prints %s as a string, because jq would lose a part of it',
  async json => {
    const parts = { key: json, value: json, headers: [json] }
    expect(JSON.parse(print(parts))).toMatchObject({ key: expect.any(String), value: expect.any(String) })
    expect(await read(editRounding(print(parts)))).toEqual(parts)
  },
)

it('keeps a value editable if its names only repeat in other objects, and its surrogates are paired', () => {
  const value = String.raw`{"b":{"a":1},"a":[{"a":"a"},{"a":"\ud83d\ude00"}]}`
  expect(print({ value })).toContain(`"value":${value}`)
})

it('does not give an exponent to a number that has replaced another', async () => {
  const replace = (number: number) => read(editRounding(print({ value: '{"e":1e3,"f":1e3}' }), it => (it.value['e'] = number)))
  expect(await replace(250)).toMatchObject({ value: '{"e":250,"f":1e3}' })
  expect(await replace(Number(id))).toContain('may have been rounded')
})

it('keeps the spelling of a shortened array only if all of its numbers shared it', async () => {
  const shorten = (value: string) => read(editRounding(print({ value }), it => (it.value['list'] as number[]).shift()))
  expect(await shorten('{"list":[1.50,2]}')).toMatchObject({ value: '{"list":[2]}' })
  expect(await shorten('{"list":[1.50,2.00]}')).toMatchObject({ value: '{"list":[2.00]}' })
})
