import { describe, expect, it } from 'vitest'
import { createJsonCheck } from '../../../../src-main/formats/decoders/schemas/json-validator.ts'
import { framedEncoder } from '../../../../src-main/formats/decoders/schemas/schema-encoders.ts'
import type { RegisteredSchema } from '../../../../src-main/formats/decoders/schemas/schemas.ts'
import { createSchemaSample } from '../../../../src-main/records/produce/samples/schema-sample.ts'

const nowMs = Date.UTC(2026, 0, 31, 9, 30)
const sampleOf = (type: RegisteredSchema['type'], schema: unknown, references: RegisteredSchema['references'] = []) => {
  const registered = { type, schema: typeof schema === 'string' ? schema : JSON.stringify(schema), references }
  const text = createSchemaSample(registered, nowMs)
  // Every sample can be produced as is.
  expect(framedEncoder(1, registered)(text).length).toBeGreaterThan(4)
  return JSON.parse(text) as unknown
}
const record = (name: string, ...fields: readonly object[]) => ({ type: 'record', name, fields })
const field = (name: string, type: unknown, more: object = {}) => ({ name, type, ...more })

describe('a sample of an Avro schema', () => {
  it.each([
    ['long', { type: 'long', logicalType: 'timestamp-millis' }, '2026-01-31T09:30:00Z'],
    ['micros', { type: 'long', logicalType: 'timestamp-micros' }, '2026-01-31T09:30:00Z'],
    ['local', { type: 'long', logicalType: 'local-timestamp-millis' }, '2026-01-31T09:30:00'],
    ['date', { type: 'int', logicalType: 'date' }, '2026-01-31'],
    ['time', { type: 'int', logicalType: 'time-millis' }, '09:30:00'],
    ['price', { type: 'bytes', logicalType: 'decimal', precision: 12, scale: 2 }, 12.99],
    ['small', { type: 'bytes', logicalType: 'decimal', precision: 2, scale: 2 }, 0.99],
    ['fixed', { type: 'fixed', name: 'F', size: 4, logicalType: 'decimal', precision: 9, scale: 1 }, 129.9],
    ['id', { type: 'fixed', name: 'U', size: 16, logicalType: 'uuid' }, expect.stringMatching(/^[\da-f-]{36}$/)],
    ['ids', { type: 'string', logicalType: 'uuid' }, '3f2504e0-4f89-41d3-9a0c-0305e82c3301'],
    ['big', { type: 'bytes', logicalType: 'big-decimal' }, 12.99],
    ['created', { type: 'long', 'connect.name': 'io.debezium.time.MicroTimestamp' }, nowMs * 1_000],
    ['born', { type: 'int', 'connect.name': 'io.debezium.time.Date' }, 20_484],
    ['seen', { type: 'string', 'connect.name': 'io.debezium.time.ZonedTimestamp' }, '2026-01-31T09:30:00.000Z'],
    ['doc', { type: 'string', 'connect.name': 'io.debezium.data.Json' }, '{"key":1}'],
    ['size', { type: 'string', 'connect.name': 'io.debezium.data.Enum', 'connect.parameters': { allowed: 'S,M' } }, 'S'],
    ['cents', { type: 'int', 'connect.type': 'int8' }, 19],
    ['state', { type: 'enum', name: 'S', symbols: ['UNKNOWN', 'PAID'] }, 'PAID'],
    ['orderId', 'string', 'order-1'],
    ['tags', { type: 'array', items: 'string' }, ['tag']],
    ['counts', { type: 'map', values: 'int' }, { key: 2 }],
    ['raw', 'bytes', '0x0513'],
    ['note', ['null', 'string'], 'note'],
    ['of', ['null', 'long', 'string'], 1],
    ['many', ['int', 'long'], 1],
    ['nothing', 'null', null],
  ])('for %s of type %j', (name, type, value) => {
    expect(sampleOf('AVRO', record('R', field(name, type)))).toEqual({ [name]: value })
  })

  it('uses defaults, except that a null default is replaced by a value', () => {
    const fields = [
      field('size', 'int', { default: 7 }),
      field('note', ['null', 'string'], { default: null }),
      field('wrong', 'int', { default: 'x' }),
      field('old', ['string', 'null'], { default: 'none' }),
    ]
    expect(sampleOf('AVRO', record('R', ...fields))).toEqual({ size: 7, note: 'note', wrong: 1, old: 'none' })
  })

  it('terminates for recursive records, and follows references', () => {
    const node = record(
      'Node',
      field('name', 'shop.Name'),
      field('next', ['null', 'Node']),
      field('all', { type: 'array', items: 'Node' }),
    )
    const name = JSON.stringify({ ...record('Name', field('first', 'string')), namespace: 'shop' })
    expect(sampleOf('AVRO', node, [{ name: 'shop.Name', schema: name }])).toEqual({
      name: { first: 'first' },
      next: null,
      all: [],
    })
    expect(() => sampleOf('AVRO', record('Node', field('next', 'Node')))).toThrow('it always contains itself')
  })

  it('stays small where every record has many others', () => {
    const names = Array.from({ length: 12 }, (_, index) => `R${index}`)
    const parts = names.toReversed().map((name, index) => {
      const below = names[names.length - index]
      const fields = Array.from({ length: 8 }, (_it, at) => field(`f${at}`, below === undefined ? 'int' : ['null', below]))
      return { name, schema: JSON.stringify(record(name, ...fields)) }
    })
    expect(JSON.stringify(sampleOf('AVRO', '"R0"', parts)).length).toBeLessThan(100_000)
  })
})

it('of a Protobuf schema covers well-known types and one field per oneof, and terminates', () => {
  const source = `syntax = "proto3"; package shop;
    import "google/protobuf/timestamp.proto"; import "google/protobuf/wrappers.proto"; import "google/protobuf/struct.proto";
    import "google/protobuf/duration.proto"; import "shop/money.proto";
    enum State { STATE_UNSPECIFIED = 0; PAID = 1; }
    message Order { string id = 1; google.protobuf.Timestamp placed_at = 2; State state = 3; repeated Line lines = 4;
      map<string, int64> counts = 5; oneof payment { string card = 6; string voucher = 7; } Order parent = 8; bytes raw = 9;
      google.protobuf.Int32Value age = 10; google.protobuf.Struct more = 11; google.protobuf.Duration took = 12; Money total = 13;
      message Line { double price = 1; repeated Order orders = 2; } }`
  const money = 'syntax = "proto3"; package shop; message Money { int64 cents = 1; string currency = 2; }'
  expect(sampleOf('PROTOBUF', source, [{ name: 'shop/money.proto', schema: money }])).toEqual({
    id: 'id-1',
    placed_at: '2026-01-31T09:30:00Z',
    state: 'PAID',
    lines: [{ price: 12.99, orders: [] }],
    counts: { key: 2 },
    card: 'card',
    raw: 'BRM=',
    age: 1,
    more: { key: 'value' },
    took: '1.500s',
    total: { cents: 1299, currency: 'EUR' },
  })
})

describe('a sample of a JSON schema', () => {
  it.each([
    [{ type: 'integer', minimum: 10 }, 10],
    [{ type: 'number', exclusiveMinimum: 0, maximum: 1 }, 1],
    [{ type: 'integer', multipleOf: 5 }, 5],
    [{ type: 'string', pattern: '^[A-Z]{3}-\\d{4}$' }, 'AAA-0000'],
    [{ type: 'string', pattern: '^(foo|bar)+$' }, 'foo'],
    [{ type: 'string', minLength: 6 }, 'ofxxxx'],
    [{ type: 'string', maxLength: 1 }, 'o'],
    [{ type: 'string', format: 'date-time' }, '2026-01-31T09:30:00.000Z'],
    [{ enum: [null, 'A'] }, 'A'],
    [{ const: 5 }, 5],
    [{ type: ['null', 'boolean'] }, true],
    [{ oneOf: [{ type: 'null', title: 'Not included' }, { type: 'integer' }] }, 1],
    [{ allOf: [{ properties: { a: { type: 'integer' } } }, { required: ['b'] }] }, { a: 1, b: 'b' }],
    [{ type: 'array', items: { type: 'string' }, minItems: 3, uniqueItems: true }, ['of', 'of2', 'of3']],
    [{ type: 'object', additionalProperties: { type: 'integer' } }, { key: 1 }],
    [{ type: 'string', default: 'x' }, 'x'],
    [{ type: 'string', examples: ['y'] }, 'y'],
    [true, 'of'],
  ])('for %j', (node, value) => {
    expect(sampleOf('JSON', { type: 'object', properties: { of: node }, required: ['of'] })).toEqual({ of: value })
  })

  it('terminates for recursive schemas, and follows references', () => {
    const tree = {
      type: 'object',
      properties: { name: { $ref: 'name.json' }, left: { $ref: '#' }, all: { type: 'array', items: { $ref: '#' } } },
    }
    const name = { type: 'object', properties: { first: { type: 'string' } } }
    const references = [{ name: 'name.json', schema: JSON.stringify(name) }]
    const sample = sampleOf('JSON', tree, references)
    expect(sample).toMatchObject({ name: { first: 'first' } })
    expect(createJsonCheck(JSON.stringify(tree), references)(JSON.stringify(sample))).toBeUndefined()
  })
})
