import avsc from 'avsc'
import { describe, expect, it } from 'vitest'
import { canonicalForm } from '../../../../src-main/formats/decoders/avro/avro-fingerprint.ts'
import { parseSchemaJson, parseAvroType } from '../../../../src-main/formats/decoders/avro/avro-schema.ts'
import { writeAvro } from '../../../../src-main/formats/decoders/avro/avro-write.ts'
import { readAvro } from '../../../../src-main/formats/decoders/avro/avro.ts'
import { newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import type { ReferencedSchema } from '../../../../src-main/formats/decoders/schemas/schema-references.ts'
import { framedEncoder } from '../../../../src-main/formats/decoders/schemas/schema-encoders.ts'

const record = (name: string, fields: readonly object[], more: object = {}) => ({ type: 'record', name, fields, ...more })
const field = (name: string, type: unknown, more: object = {}) => ({ name, type, ...more })
const symbols = { symbols: ['A', 'B'] }

/** A schema, a value, and its bytes where they are not obvious, as Confluent's client reads them. */
const schemas: [string, unknown, string, string?][] = [
  [
    'names with signs',
    record('order-line', [field('unit-price', 'int'), field('$ref', 'int')]),
    '{"unit-price":1,"$ref":2}',
    '0204',
  ],
  ['names beyond ASCII', record('Größe', [field('länge', { type: 'enum', name: 'É', symbols: ['à'] })]), '{"länge":"à"}', '00'],
  [
    'a field named __proto__',
    record('R', [field('__proto__', 'int'), field('constructor', 'int')]),
    '{"__proto__":1,"constructor":2}',
  ],
  ['a default of another branch', record('R', [field('n', ['null', 'string'], { default: 'x' })]), '{"n":null}', '00'],
  ['a default that is wrong', record('R', [field('n', 'int', { default: 'x' })]), '{"n":1}', '02'],
  [
    'aliases, documentation and attributes of its own',
    record('R', [field('n', { type: 'string', 'avro.java.string': 'String' }, { aliases: ['m'], doc: 'd', order: 'ignore' })], {
      aliases: ['old.R'],
      doc: 'd',
      'connect.name': 'x',
    }),
    '{"n":"a"}',
  ],
  ['an enum with a default', { type: 'enum', name: 'E', default: 'A', ...symbols }, '"B"', '02'],
  ['an error', { ...record('Failure', [field('message', 'string')]), type: 'error' }, '{"message":"a"}'],
  ['a bare type', 'string', '"a"', '0261'],
  ['a type as an object', { type: 'string' }, '"a"', '0261'],
  ['a type in a type', record('R', [field('n', { type: { type: 'long' } })]), '{"n":9007199254740993}', '8280808080808020'],
  [
    'namespaces: of the record around it, of its own, in its name, none',
    record(
      'R',
      [
        field('a', { type: 'enum', name: 'E', ...symbols }),
        field('b', { type: 'enum', name: 'E', namespace: 'y', ...symbols }),
        field('c', { type: 'enum', name: 'z.E', ...symbols }),
        field('d', ['E', 'y.E', 'z.E']),
      ],
      { namespace: 'x' },
    ),
    '{"a":"A","b":"B","c":"A","d":{"z.E":"B"}}',
    '0002000402',
  ],
  [
    'a type that holds itself',
    record('Tree', [field('left', ['null', 'Tree']), field('leaves', { type: 'array', items: 'Tree' })], { namespace: 'x' }),
    '{"left":{"left":null,"leaves":[]},"leaves":[{"left":null,"leaves":[]}]}',
    '02000002000000',
  ],
  [
    'two records in a union',
    record('R', [field('it', ['null', record('A', [field('n', 'int')]), record('B', [field('n', 'int')])])]),
    '{"it":{"B":{"n":1}}}',
    '0402',
  ],
  [
    'longs as objects, wherever they stand',
    record('R', [
      field('list', { type: 'array', items: { type: 'long' } }),
      field('map', { type: 'map', values: { type: 'long', 'connect.version': 1 } }),
      field('either', ['null', { type: 'long', logicalType: 'of-my-own' }]),
    ]),
    '{"list":[9007199254740993],"map":{"a":-9007199254740993},"either":9223372036854775807}',
  ],
]

const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex')

describe('Avro schemas', () => {
  it.each(schemas)('accept %s', (_, schema, text, bytes) => {
    const type = parseAvroType(schema)
    const written = writeAvro(type, text)
    if (bytes !== undefined) expect(hex(written)).toBe(bytes)
    expect(readAvro(type, written)).toBe(text)
  })

  it('provide defaults for missing fields, and report invalid ones', () => {
    const write = (type: unknown, fallback: unknown) =>
      hex(writeAvro(parseAvroType(record('R', [field('n', type, { default: fallback })])), '{}'))
    expect(write(['null', 'string'], 'x')).toBe('020278')
    expect(write(['string', 'null'], null)).toBe('02')
    expect(write('bytes', '\u0000ÿ')).toBe('0400ff')
    expect(write({ type: 'int', logicalType: 'date' }, 1)).toBe('02')
    expect(write({ type: 'array', items: ['null', 'int'] }, [1, null])).toBe('0402020000')
    expect(write(record('In', [field('a', 'int', { default: 3 }), field('b', 'int')]), { b: 1 })).toBe('0602')
    expect(() => write('int', 'x')).toThrow('field n is missing, and its default "x" has the wrong type')
  })

  it.each<[unknown, string]>([
    [null, 'null is not a type'],
    ['Nowhere', 'the type "Nowhere" is not defined'],
    [{ type: 'record', name: 'R' }, 'record R needs a list of "fields"'],
    [{ type: 'record', fields: [] }, 'a record, enum or fixed type has no "name"'],
    [{ type: 'array' }, 'array has no "items"'],
    [{ type: 'fixed', name: 'F', size: 'x' }, 'fixed F needs a whole number as "size"'],
  ])('are rejected with the reason: %j', (schema, problem) => {
    expect(() => parseAvroType(schema)).toThrow(`not an Avro schema: ${problem}`)
  })

  it('keep every digit of defaults, and may have comments', () => {
    const text =
      '/* "a" */ {"type":"record","name":"R", // one\n "fields":[{"name":"n//","type":"long","default":9223372036854775807}]}'
    expect(hex(writeAvro(parseAvroType(parseSchemaJson(text)), '{}'))).toBe('feffffffffffffffff01')
    expect(() => parseSchemaJson('{"type": /* open')).toThrow(SyntaxError)
  })

  it('have the canonical form from which the fingerprint is calculated', () => {
    const inner = { type: 'fixed', name: 'F', size: 2, doc: 'd' }
    const schema = record(
      'R',
      [
        field('a', inner),
        field('b', ['null', 'F', { type: 'long' }]),
        field('c', { type: 'map', values: { type: 'array', items: 'R' } }),
      ],
      { namespace: 'x', doc: 'd' },
    )
    const judge = avsc.Type.forSchema(structuredClone(schema) as avsc.Schema)
    expect(canonicalForm(parseAvroType(schema))).toBe(JSON.stringify(judge.schema()))
  })
})

describe('Avro schemas of a registry', () => {
  const registered = (schema: unknown, references: readonly ReferencedSchema[] = []) =>
    ({ type: 'AVRO', schema: JSON.stringify(schema), references }) as const

  it('read longs that are written as objects, and referenced types, in both directions', () => {
    const money = JSON.stringify(record('Money', [field('cents', { type: 'long' })], { namespace: 'shop-eu' }))
    const event = registered(record('Event', [field('id', { type: 'long' }), field('sum', 'shop-eu.Money')]), [
      { name: 'shop-eu.Money', schema: money },
    ])
    const text = '{"id":9007199254740993,"sum":{"cents":-9223372036854775808}}'
    const bytes = framedEncoder(14, event)(text)
    expect(hex(bytes)).toBe('000000000e8280808080808020ffffffffffffffffff01')
    const schemas = { get: () => event, load: async () => undefined }
    expect(newDecoding({ topic: 't', key: 'auto', value: 'auto', schemas }).compact('value', bytes)).toBe(text)
    expect(hex(framedEncoder(14, event)('{"id":5,"sum":{"cents":0}}'))).toBe('000000000e0a00')
  })
})
