import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { readSchema } from '../../../src-main/schema-registry/read-schema.ts'

const fixture = (name: string) => readFileSync(join(import.meta.dirname, '..', '..', 'fixtures', 'schema-registry', name), 'utf8')
const order = fixture('order.proto')

/** The other two files are what release 8.3.1 of Confluent's registry stored. */
it.each([
  ['without comments and layout', false, 'order-stored.proto'],
  ['when normalised, with full names and in order', true, 'order-normalized.proto'],
])('stores a .proto file %s', (_how, isNormalized, expected) => {
  const { text } = readSchema('PROTOBUF', order, [], { isNormalized, isNew: true })
  expect(text).toBe(fixture(expected))
  expect(readSchema('PROTOBUF', text, [], { isNormalized }).text).toBe(text)
})

const avro = JSON.parse(fixture('avro-rules.json')) as readonly (readonly [
  given: string,
  stored: string | null,
  normalized?: string,
])[]
const rules = avro.map(([given, stored, normalized]) => ({ given, stored, normalized: normalized ?? stored }))

/** The fixture has only Java's verdict, not our message. A TypeError or RangeError would be a bug instead of a rejection. */
const rejection = expect.objectContaining({ name: expect.stringMatching(/^(Syntax)?Error$/) })

/** Null means that Java's Avro 1.12.1 rejects the schema. */
it.each(rules)('accepts the same Avro schemas as Java: $given', ({ given, stored, normalized }) => {
  const read = (isNormalized: boolean) => readSchema('AVRO', given, [], { isNew: true, isNormalized }).text
  if (stored === null) expect(() => read(false)).toThrow(rejection)
  else expect([read(false), read(true)]).toEqual([stored, normalized])
})

it.each([
  ['{ "title" : "\\u00f6\\/\\u001f" }', '{"title":"ö/\\u001F"}'],
  [
    '{"b":[1.0,1e10,1E-7,1.50,100000000000000000000,-0.0],"1":true,"a":{}}',
    '{"b":[1.0,1E+10,1E-7,1.50,100000000000000000000,0.0],"1":true,"a":{}}',
  ],
  ['{"pattern":"\\\\u001f\\"  x"}', '{"pattern":"\\\\u001f\\"  x"}'],
])('stores the JSON schema %s without needless escapes', (given, stored) => {
  expect(readSchema('JSON', given, []).text).toBe(stored)
})

it.each([
  ['{"pattern":"("}', '"pattern" is not a regular expression'],
  ['{"title":5}', '"title" must be a text'],
  ['{"required":true}', '"required" must be a list'],
  ['{"uniqueItems":"x"}', '"uniqueItems" must be true or false'],
  ['{"multipleOf":0}', '"multipleOf" must not be 0'],
  ['{"$id":5}', '"$id" must be a text'],
])('rejects the new JSON schema %s, but reads it if it is in use', (schema, message) => {
  expect(() => readSchema('JSON', schema, [], { isNew: true })).toThrow(message)
  expect(readSchema('JSON', schema, []).text).toBe(schema)
})

it.each([
  ['message A { required string a = 1; }', 'A.a is required'],
  ['message A { repeated map<string, string> a = 1; }', 'A.a is a map, which cannot be repeated'],
  ['message A { oneof o { repeated string a = 1; } }', 'A.a is a choice of o, which cannot be repeated'],
  ['message A {} enum A { B = 0; }', 'A is defined twice'],
])('rejects the new .proto file %s', (definitions, message) => {
  expect(() => readSchema('PROTOBUF', `syntax = "proto3"; ${definitions}`, [], { isNew: true })).toThrow(message)
})
