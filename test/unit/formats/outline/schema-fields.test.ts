import { expect, it } from 'vitest'
import type { SchemaField } from '../../../../src-main/contract/views/registry.ts'
import { schemaFields } from '../../../../src-main/formats/outline/schema-fields.ts'

const lines = (fields: readonly SchemaField[], indent = ''): readonly string[] =>
  fields.flatMap(({ name, type, number, fallback, doc, values, fields: inner }) => [
    `${indent}${[name, type, number === null ? fallback : `= ${number}`, doc + values.join(', ')].join(' | ')}`,
    ...lines(inner, `${indent}  `),
  ])

it('reads an Avro schema with its records, defaults and docs', () => {
  const item = {
    type: 'record',
    name: 'Item',
    fields: [{ name: 'price', type: ['null', 'double'], default: null, doc: 'Of one.' }],
  }
  const schema = {
    type: 'record',
    name: 'shop.Order',
    doc: 'One order.',
    fields: [
      { name: 'id', type: 'string' },
      { name: 'total', type: { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 } },
      { name: 'at', type: { type: 'long', logicalType: 'timestamp-millis' } },
      { name: 'status', type: { type: 'enum', name: 'Status', symbols: ['OPEN', 'PAID'] } },
      { name: 'items', type: { type: 'array', items: item }, default: [] },
      { name: 'gift', type: ['null', 'Item'] },
      { name: 'labels', type: { type: 'map', values: 'string' } },
    ],
  }
  expect(lines(schemaFields('AVRO', JSON.stringify(schema)))).toEqual([
    'Order | record |  | One order.',
    '  id | string |  | ',
    '  total | decimal(9, 2) |  | ',
    '  at | timestamp-millis |  | ',
    '  status | Status |  | OPEN, PAID',
    '  items | array of Item | [] | ',
    '    price | double or null | null | Of one.',
    '  gift | Item or null |  | ',
    '  labels | map of string |  | ',
  ])
  expect(lines(schemaFields('AVRO', '"string"'))).toEqual(['string |  |  | '])
})

it('reads a JSON schema, with references to itself', () => {
  const schema = {
    title: 'Customer',
    type: 'object',
    required: ['id'],
    properties: {
      id: { type: 'integer', description: 'Never changes.' },
      email: { type: 'string', format: 'email' },
      kind: { enum: ['private', 1] },
      address: { $ref: '#/definitions/Address' },
      friends: { type: 'array', items: { $ref: '#/definitions/Address' } },
      vip: { type: ['boolean', 'null'], default: false },
    },
    definitions: { Address: { type: 'object', properties: { city: { type: 'string' } } } },
  }
  expect(lines(schemaFields('JSON', JSON.stringify(schema)))).toEqual([
    'Customer | object |  | ',
    '  id | integer |  | Never changes.',
    '  email | string (email), optional |  | ',
    '  kind | optional |  | private, 1',
    '  address | object, optional |  | ',
    '    city | string, optional |  | ',
    '  friends | array of object, optional |  | ',
    '    city | string, optional |  | ',
    '  vip | boolean or null, optional | false | ',
  ])
  const endless = { properties: { self: { $ref: '#' }, next: { $ref: '#/properties/next' } } }
  expect(lines(schemaFields('JSON', JSON.stringify(endless))).length).toBeLessThan(1_000)
  const wide = Object.fromEntries(Array.from({ length: 30 }, (_, index) => [`p${index}`, { $ref: '#' }]))
  expect(lines(schemaFields('JSON', JSON.stringify({ properties: wide }))).length).toBeLessThan(60_000)
})

it('reads a .proto file with comments, oneofs and options', () => {
  const schema = `syntax = "proto3";
import "other.proto";
option (mine) = { a: "}" };

// One payment.
message Payment {
  string id = 1; // Never reused.
  /* Where the
   * money goes. */
  map<string, string> labels = 2 [deprecated = true];
  enum Method { UNKNOWN = 0; CARD = 1; }
  oneof outcome {
    Accepted accepted = 5;
  }
  repeated .shop.Money amounts = 6;
  reserved 7, 8;
  message Accepted { int64 at_ms = 1; }
}
service Till { rpc Pay (Payment) returns (Payment) {} }
`
  expect(lines(schemaFields('PROTOBUF', schema))).toEqual([
    'Payment | message |  | One payment.',
    '  id | string | = 1 | Never reused.',
    '  labels | map<string, string> | = 2 | Where the money goes.',
    '  outcome | oneof |  | ',
    '    accepted | Accepted | = 5 | ',
    '  amounts | repeated .shop.Money | = 6 | ',
    '  Method | enum |  | UNKNOWN, CARD',
    '  Accepted | message |  | ',
    '    at_ms | int64 | = 1 | ',
  ])
})

it('has no fields for a text that cannot be parsed', () => {
  expect([schemaFields('AVRO', '{'), schemaFields('PROTOBUF', 'message A {')]).toEqual([[], []])
})
