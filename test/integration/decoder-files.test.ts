import { rmSync, writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { type CustomDecoder, customDecoder, type CustomOptions } from '../../src-main/formats/decoders/custom/custom-decoder.ts'
import { type ChosenDecoder, newDecoding } from '../../src-main/formats/decoders/decoding.ts'
import { decoderOfFiles } from '../helpers/data/decoder-files.ts'

const utf8 = (text: string) => new TextEncoder().encode(text)

function reading(files: Readonly<Record<string, string>>, options?: CustomOptions, value: ChosenDecoder = 'custom:mine') {
  const { path, decoder } = decoderOfFiles(files, options)
  const decoding = newDecoding({ topic: 'orders', key: 'auto', value, custom: () => decoder })
  const row = (text: string) => decoding.preview('value', utf8(text))
  return { path, decoder, decoding, row }
}

/** This decoder evaluates its input as JavaScript, so that one thread serves many cases. */
const evaluating = {
  'mine.cjs': 'exports.decode = (bytes, context) =>\n  eval(bytes.toString())\nexports.encode = text => eval(text)',
}

describe('a custom decoder', () => {
  it.each<[string, Record<string, string>]>([
    ['a module with BOM and CRLF', { 'a.js': '\uFEFFexport function decode(b) {\r\n  return { n: b.length }\r\n}\r\n' }],
    ['a default export with `this`', { 'a.mjs': 'export default { n: 3, async decode() { return { n: this.n } } }' }],
    ['compiled TypeScript', { 'a.js': 'exports.__esModule = true; exports.default = { decode: b => ({ n: b.length }) }' }],
    [
      'CommonJS that needs Node and a package beside it',
      {
        'a.js': "const size = require('size'); require('node:zlib'); module.exports = { decode: b => ({ n: size(b) }) }",
        'node_modules/size/index.js': 'module.exports = bytes => bytes.length',
      },
    ],
  ])('may be %s', (_, files) => {
    expect(reading(files).row('abc')).toMatchObject({ text: '{"n":3}', decoder: 'json', sizeBytes: 3 })
  })

  it('may return objects, strings, big integers and bytes, and receives the record context', () => {
    const { decoding } = reading(evaluating)
    const around = { key: null, headers: [{ name: 'type', value: utf8('paid') }] }
    const cases = {
      '({ id: 2n ** 63n - 1n, raw: Buffer.from([1]), no: undefined, at: new Date(0), m: new Map([[1, NaN]]), s: new Set([1]) })':
        '{"id":9223372036854775807,"raw":"0x01","at":"1970-01-01T00:00:00.000Z","m":{"1":"NaN"},"s":[1]}',
      '"two\\nlines"': 'two\nlines',
      '2n ** 64n': '18446744073709551616',
      null: 'null',
      'Buffer.from(\'{"a":1.0}\')': '{"a":1.0}',
      '[context.topic, context.part, context.headers[0].value.toString()]': '["orders","value","paid"]',
    }
    for (const [source, text] of Object.entries(cases)) expect(decoding.compact('value', utf8(source), around)).toBe(text)
  })

  it('may end a chain', () => {
    expect(reading(evaluating, {}, 'base64>custom:mine').row(btoa('1 + 1'))).toMatchObject({
      text: '2',
      reason: 'base64 → decoded by mine.cjs',
    })
  })

  it('fails only the one value, and reports the file and line', () => {
    const { row, decoding } = reading(evaluating)
    const cases = {
      'null.id': "mine.cjs, line 2: TypeError: Cannot read properties of null (reading 'id')",
      'process.exit(3)': 'mine.cjs, line 2: it called process.exit(3)',
      'throw "no"': 'mine.cjs: no',
      'new Promise(() => setTimeout(() => { throw "late" }))': 'mine.cjs: late',
      undefined: 'mine.cjs: decode returned nothing',
      'const a = []; a.push(a); a': 'mine.cjs: the result of decode contains itself, or is nested too deeply',
    }
    for (const [source, reason] of Object.entries(cases)) {
      expect(row(source)).toMatchObject({ decoder: 'hex', reason })
      expect(decoding.whole('value', utf8(source))).toMatchObject({ text: null, failure: reason })
      expect(row('7').text).toBe('7')
    }
  })

  it.each<[Record<string, string>, RegExp]>([
    [{ 'a b.mjs': 'export function decode() {\n  return 1 +* 2\n}' }, /^a b\.mjs, line 2: SyntaxError: Unexpected token/],
    [{ 'a.cjs': '\n\nexports.decode = (' }, /^a\.cjs, line 3: SyntaxError/],
    [{ 'a.mjs': "import 'absent'" }, /^a\.mjs: Cannot find package 'absent'/],
    [{ 'a.mjs': 'export const read = () => 1' }, /^a\.mjs: it exports no function decode$/],
  ])('reports why it cannot be loaded: %j', (files, problem) => {
    expect(() => reading(files).decoder.load()).toThrow(problem)
  })

  it('is reloaded when its file is saved, and reported when the file is deleted', () => {
    let nowMs = 0
    const { row, path } = reading({ 'a.mjs': 'export const decode = () => "old"' }, { nowMs: () => nowMs })
    expect(row('x').text).toBe('old')
    writeFileSync(path, 'export const decode = () => "newer"')
    nowMs += 1_000
    expect(row('x').text).toBe('newer')
    rmSync(path)
    nowMs += 1_000
    expect(row('x').reason).toBe(`the decoder file ${path} does not exist`)
  })

  it('is terminated once per value that it hangs on, and paused if it keeps hanging', () => {
    let nowMs = 0
    const { row } = reading(evaluating, { callWithinMs: 400, nowMs: () => nowMs })
    const stopped = 'mine.cjs: decode did not finish within 0.4 s, and was stopped'
    for (let times = 0; times < 5; times += 1) expect(row('for (;;);').reason).toBe(stopped)
    expect(row('7').text).toBe('7')
    expect([row('new Promise(() => {})').reason, row('while (true);').reason]).toEqual([stopped, stopped])
    expect(row('7').reason).toContain('is paused for 30 s')
    nowMs += 30_000
    expect(row('7').text).toBe('7')
  })

  it('is terminated when it uses too much memory', () => {
    const { row } = reading(evaluating)
    expect(row('const all = []; for (;;) all.push(Buffer.alloc(1e7, 1))').reason).toContain('took more than 512 MiB of memory')
    expect(row('7').text).toBe('7')
  })

  it('encodes only to bytes or text, and only if it exports encode', () => {
    const context = { topic: 'orders', part: 'value' } as const
    const { decoder, decoding } = reading(evaluating)
    expect(decoder.encode('"Buffer.from([1, 2])"', context)).toEqual(Uint8Array.of(1, 2))
    expect(() => decoder.encode('"5"', context)).toThrow('encode must return a Buffer, a Uint8Array or a string')
    expect(decoding.whole('value', utf8('5')).encoder).toBe('mine')
    const readOnly = reading({ 'a.mjs': 'export const decode = () => 1' })
    expect(readOnly.decoding.whole('value', utf8('5')).encoder).toBeUndefined()
    expect(() => readOnly.decoder.encode('1', context)).toThrow('a.mjs exports no function encode')
  })
})

describe('an .avsc file as a decoder', () => {
  const fields = [
    { name: 'city', type: 'string' },
    { name: 'celsius', type: 'int' },
  ]
  const schema = JSON.stringify({ type: 'record', name: 'Reading', fields })
  // The value and the schema's fingerprint are from Python's fastavro.
  const value = '0a4bc3b66c6e2a'
  const text = '{"city":"Köln","celsius":21}'

  it('reads bare values, the single-object encoding and values after a schema id, and encodes them', () => {
    const { decoding, decoder } = reading({ 'reading.avsc': schema })
    for (const prefix of ['', 'c301898720f958e30d6c', '0000000007'])
      expect(decoding.compact('value', Buffer.from(prefix + value, 'hex'))).toBe(text)
    expect(Buffer.from(decoder.encode(text, { topic: 'orders', part: 'value' })).toString('hex')).toBe(value)
  })

  it('rejects a value with the fingerprint of another schema, and a file that is no schema', () => {
    const { decoding } = reading({ 'reading.avsc': schema.replace('celsius', 'kelvin') })
    expect(() => decoding.compact('value', Buffer.from(`c301898720f958e30d6c${value}`, 'hex'))).toThrow('the fingerprints differ')
    expect(() => reading({ 'a.avsc': '{"type":"Missing"}' }).decoder.load()).toThrow(
      'a.avsc: not an Avro schema: the type "Missing"',
    )
  })
})

describe('a .proto file as a decoder', () => {
  const order = 'import "common/money.proto"; message Order { string id = 1; Money total = 2; Line line = 3; } message Line {}'
  const money = { 'common/money.proto': 'syntax = "proto3"; message Money { int32 cents = 1; }' }
  const refund = 'message Refund { string reason = 1; }'
  const decode = (decoder: CustomDecoder, hex: string) =>
    Buffer.from(decoder.decode(Buffer.from(hex, 'hex'), { topic: 'orders', part: 'value', headers: [] }).bytes).toString()

  it('reads bare messages and those after a schema id with its imports, and encodes them', () => {
    const { decoder } = decoderOfFiles({ 'shop/events.proto': `syntax = "proto3"; ${order}`, ...money })
    const text = '{"id":"A","total":{"cents":5}}'
    for (const prefix of ['', '000000000700']) expect(decode(decoder, `${prefix}0a014112020805`)).toBe(text)
    expect(Buffer.from(decoder.encode(text, { topic: 'orders', part: 'value' })).toString('hex')).toBe('0a014112020805')
  })

  it('needs the name of one of several unrelated messages, and follows message indexes', () => {
    const { path, decoder } = decoderOfFiles({ 'order.proto': `syntax = "proto3"; ${order} ${refund}`, ...money })
    expect(() => decoder.load()).toThrow('several messages: Order, Line, Refund. Choose one, as in order.proto:Order')
    expect(decode(customDecoder(`${path}:Refund`), '0a0141')).toBe('{"reason":"A"}')
    expect(decode(customDecoder(`${path}:Order`), '000000000702040a0141')).toBe('{"reason":"A"}')
    expect(() => customDecoder(`${path}:Refunds`).load()).toThrow('choose one of Order, Line, Refund')
  })

  it.each([
    [order, 'missing: import "common/money.proto". Copy or link each import into the folder of a.proto'],
    ['message {', 'a.proto: line 1'],
    ['', 'a.proto defines no message'],
  ])('rejects %j', (source, message) => {
    expect(() => decoderOfFiles({ 'a.proto': `syntax = "proto3"; ${source}` }).decoder.load()).toThrow(message)
  })
})
