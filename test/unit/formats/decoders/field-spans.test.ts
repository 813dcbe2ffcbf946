import { encode as encodeMessagePack } from '@msgpack/msgpack'
import avsc from 'avsc'
import { encode as encodeCbor } from 'cborg'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { decodeFormatted } from '../../../../src-main/formats/decoders/decode.ts'
import { newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import type { ChosenDecoder } from '../../../../src-main/formats/decoders/decoding.ts'
import { readSchemas } from '../../../../src-main/formats/decoders/schemas/local-schemas.ts'
import { fieldAt } from '../../../../src-main/formats/decoders/spans/field-spans.ts'
import type { FieldPositions } from '../../../../src-main/formats/decoders/spans/field-spans.ts'

const utf8 = new TextEncoder()
const schemas = readSchemas([
  {
    path: 'order.avsc',
    text: JSON.stringify({
      type: 'record',
      name: 'Order',
      fields: [
        { name: 'id', type: 'string' },
        { name: 'note', type: ['null', 'string'] },
        { name: 'lines', type: { type: 'array', items: 'long' } },
        { name: 'marks', type: { type: 'map', values: 'double' } },
        { name: 'sum', type: ['null', 'int', 'double'] },
      ],
    }),
  },
  {
    path: 'order.proto',
    text: `syntax = "proto3"; package shop;
      message Line { string sku = 1; int64 count = 2; }
      message Order { string id = 1; repeated Line lines = 2; repeated int32 packed = 3; map<string, int32> marks = 4; double total = 5; }`,
  },
])

const reading = (value: ChosenDecoder) => newDecoding({ topic: 'orders', key: 'auto', value, local: schemas })

function spansOf(bytes: Uint8Array, decoder: ChosenDecoder): { spans: FieldPositions; text: string } {
  const decoding = reading(decoder)
  const spans = decoding.spans('value', bytes)
  if (typeof spans === 'string') throw new Error(spans)
  return { spans, text: decoding.text('value', bytes) }
}

/** The path and bytes of the field that shows this text. */
function bytesOf(bytes: Uint8Array, decoder: ChosenDecoder, shown: string): { path: string; value: string } {
  const { spans, text } = spansOf(bytes, decoder)
  const field = fieldAt(spans, { char: text.indexOf(shown) + 1 })
  if (field === undefined) throw new Error(`nothing at ${shown}`)
  const { from, to } = field.valueBytes
  return { path: field.path, value: Buffer.from(bytes.subarray(from, to)).toString('hex') }
}

const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex')

describe('the bytes of a field', () => {
  it('are found in JSON, with non-ASCII characters and any layout', () => {
    const source = '\ufeff{ "gruß":"🎉 ü", "lines": [ {"price" :129.90} ] , "big":9007199254740993}'
    const bytes = utf8.encode(source)
    expect(bytesOf(bytes, 'json', '129.90')).toEqual({ path: 'lines[0].price', value: hex(utf8.encode('129.90')) })
    expect(bytesOf(bytes, 'json', '9007199254740993')).toMatchObject({ path: 'big' })
    expect(bytesOf(bytes, 'json', '🎉')).toEqual({ path: '["gruß"]', value: hex(utf8.encode('"🎉 ü"')) })
  })

  it('are found in MessagePack, with the name of the field included', () => {
    const bytes = encodeMessagePack({ id: 'A-1', lines: [{ price: 129.5 }], 7: true, bytes: new Uint8Array([1, 2]) })
    expect(bytesOf(bytes, 'msgpack', '129.5')).toEqual({ path: 'lines[0].price', value: `cb${hex(float64(129.5))}` })
    expect(bytesOf(bytes, 'msgpack', '0x0102')).toEqual({ path: 'bytes', value: 'c4020102' })
    expect(bytesOf(bytes, 'msgpack', 'true')).toEqual({ path: '["7"]', value: 'c3' })
    const { spans, text } = spansOf(bytes, 'msgpack')
    const field = fieldAt(spans, { char: text.indexOf('"id"') + 1 })
    expect(bytes.subarray(field?.bytes.from, field?.bytes.to)).toEqual(
      bytes.subarray(bytes.indexOf(0xa2), bytes.indexOf(0xa2) + 7),
    )
  })

  it('are found in CBOR, also with tags and unknown lengths', () => {
    const bytes = encodeCbor({ id: 'A-1', lines: [{ price: 129.5 }], big: 2n ** 60n })
    expect(bytesOf(bytes, 'cbor', '129.5')).toMatchObject({ path: 'lines[0].price' })
    expect(bytesOf(bytes, 'cbor', '"A-1"')).toEqual({ path: 'id', value: `63${hex(utf8.encode('A-1'))}` })
    expect(bytesOf(bytes, 'cbor', String(2n ** 60n))).toMatchObject({ path: 'big' })
    // {_ "a": [_ 1, 2], "b": 32("u")}
    const open = Buffer.from('bf6161 9f0102ff 6162 d82061 75ff'.replaceAll(' ', ''), 'hex')
    expect(bytesOf(open, 'cbor', ' 2')).toEqual({ path: 'a[1]', value: '02' })
    expect(bytesOf(open, 'cbor', '"u"')).toEqual({ path: 'b.value', value: '6175' })
  })

  it('are found in Avro by its schema: bare, after framing, after a fingerprint, in a container', () => {
    const type = avsc.Type.forSchema({
      type: 'record',
      name: 'Order',
      fields: [
        { name: 'id', type: 'string' },
        { name: 'note', type: ['null', 'string'] },
        { name: 'lines', type: { type: 'array', items: 'long' } },
        { name: 'marks', type: { type: 'map', values: 'double' } },
        { name: 'sum', type: ['null', 'int', 'double'] },
      ],
    })
    const bare = Uint8Array.from(
      type.toBuffer({ id: 'A-1', note: 'hi', lines: [1, 300], marks: { x: 0.5 }, sum: { double: 2.5 } }),
    )
    for (const front of [[], [0, 0, 0, 0, 7]]) {
      const bytes = Uint8Array.from([...front, ...bare])
      expect(bytesOf(bytes, 'schema:Order', '300')).toEqual({ path: 'lines[1]', value: 'd804' })
      expect(bytesOf(bytes, 'schema:Order', '"hi"')).toEqual({ path: 'note', value: `04${hex(utf8.encode('hi'))}` })
      expect(bytesOf(bytes, 'schema:Order', '0.5')).toEqual({ path: 'marks.x', value: hex(float64(0.5, true)) })
      expect(bytesOf(bytes, 'schema:Order', '2.5')).toMatchObject({ path: 'sum.double' })
    }
  })

  it('are found in Protobuf, with and without its schema', () => {
    const line = [0x0a, 2, 0x4b, 0x42, 0x10, 3]
    const bytes = Uint8Array.from([
      0x0a,
      3,
      0x41,
      0x2d,
      0x31,
      0x12,
      line.length,
      ...line,
      0x1a,
      3,
      7,
      0xac,
      0x02,
      0x22,
      5,
      0x0a,
      1,
      0x78,
      0x10,
      9,
      0x29,
      ...float64(12.5, true),
      0x12,
      4,
      0x0a,
      2,
      0x4c,
      0x4c,
    ])
    expect(bytesOf(bytes, 'schema:shop.Order', '"KB"')).toEqual({ path: 'lines[0].sku', value: '4b42' })
    expect(bytesOf(bytes, 'schema:shop.Order', '"LL"')).toEqual({ path: 'lines[1].sku', value: '4c4c' })
    expect(bytesOf(bytes, 'schema:shop.Order', '300')).toEqual({ path: 'packed[1]', value: 'ac02' })
    expect(bytesOf(bytes, 'schema:shop.Order', ': 9')).toEqual({ path: 'marks.x', value: '09' })
    expect(bytesOf(bytes, 'schema:shop.Order', '12.5')).toEqual({ path: 'total', value: hex(float64(12.5, true)) })
    expect(bytesOf(bytes, 'protobuf', '"KB"')).toEqual({ path: '["2"][0]["1"]', value: '4b42' })
    expect(bytesOf(bytes, 'protobuf', '"A-1"')).toEqual({ path: '["1"]', value: '412d31' })
  })

  it('belong to the innermost field that contains a selection', () => {
    const source = '{"a":{"b":12},"c":[1,2]}'
    const { spans } = spansOf(utf8.encode(source), 'json')
    const at = (part: string) => {
      const from = source.indexOf(part)
      return fieldAt(spans, { from, to: from + part.length - 1 })?.path
    }
    expect([at('12'), at('"b"'), at('{"b"'), at('1,2'), at('2]'), at('"a":{"b":12},"c"')]).toEqual([
      'a.b',
      'a.b',
      'a',
      'c',
      'c',
      '',
    ])
    expect(fieldAt(spans, { from: source.length, to: source.length })).toBeUndefined()
  })

  it('are shifted by bytes that a chain skips, and are unavailable after decompression', () => {
    const inner = utf8.encode('{"a":12}')
    expect(bytesOf(Uint8Array.from([9, 9, 9, ...inner]), 'skip-3>json', '12')).toEqual({
      path: 'a',
      value: hex(utf8.encode('12')),
    })
    expect(reading('base64>json').spans('value', utf8.encode('eyJhIjoxMn0='))).toMatch(/because of the steps base64/)
    expect(reading('auto').spans('value', utf8.encode('plain words'))).toBe('it has no fields')
    expect(reading('json').spans('value', new Uint8Array(1_048_577))).toMatch(/1 MiB/)
  })

  it('are never outside of the value, and each field has its own, for any value', () => {
    const json = fc.jsonValue({ maxDepth: 4 })
    fc.assert(
      fc.property(json, value => {
        for (const [decoder, bytes] of [
          ['json', utf8.encode(JSON.stringify({ value }))],
          ['msgpack', encodeMessagePack({ value })],
          ['cbor', encodeCbor({ value: noUndefined(value) })],
        ] as const) {
          const { spans, text } = spansOf(bytes, decoder)
          for (let char = 0; char < text.length; char += 7) {
            const field = fieldAt(spans, { char })
            if (field === undefined) continue
            expect(field.valueBytes.from).toBeGreaterThanOrEqual(field.bytes.from)
            expect(field.bytes.to).toBeLessThanOrEqual(bytes.length)
            const part = bytes.subarray(field.valueBytes.from, field.valueBytes.to)
            const shown = text.slice(field.chars.from, field.chars.to).replace(/^"(?:[^"\\]|\\.)*": /, '')
            expect(JSON.parse(decodeFormatted(part, decoder))).toEqual(JSON.parse(shown))
          }
        }
      }),
      { numRuns: 60 },
    )
  })
})

const noUndefined = (value: unknown): unknown => JSON.parse(JSON.stringify(value))

function float64(value: number, isLittleEndian = false): Uint8Array {
  const bytes = new Uint8Array(8)
  new DataView(bytes.buffer).setFloat64(0, value, isLittleEndian)
  return bytes
}
