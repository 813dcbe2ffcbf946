import { describe, expect, it } from 'vitest'
import { newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import { encodeValue } from '../../../helpers/app/write-check.ts'
import { idKey } from '../../../../src-main/formats/decoders/schemas/schema-keys.ts'
import { chooseSubject } from '../../../../src-main/formats/decoders/schemas/subject-relation.ts'
import { registrySchemas } from '../../../../src-main/connections/registry/registry-schemas.ts'
import { mockRegistry, type MockSchema } from '../../../helpers/fakes/mock-registry.ts'

const lines = { type: 'array', items: { type: 'record', name: 'Line', fields: [{ name: 'price', type: 'double' }] } }
const avro = JSON.stringify({
  type: 'record',
  name: 'Order',
  fields: [
    { name: 'id', type: 'string' },
    { name: 'lines', type: lines },
    { name: 'state', type: { type: 'enum', name: 'State', symbols: ['NEW', 'PAID'] } },
  ],
})
const proto = 'syntax = "proto3"; message Order { string id = 1; Line line = 2; message Line { double price = 1; } }'
const json = JSON.stringify({
  $schema: 'http://json-schema.org/draft-07/schema#',
  type: 'object',
  additionalProperties: false,
  required: ['id'],
  properties: {
    id: { type: 'string' },
    line: { oneOf: [{ type: 'null' }, { $ref: '#/definitions/Line' }] },
    state: { enum: ['NEW', 'PAID'] },
  },
  definitions: { Line: { type: 'object', properties: { price: { type: 'number', minimum: 0 } }, required: ['price'] } },
})
const schemas: readonly MockSchema[] = [
  { id: 1, subject: 'orders-value', version: 3, schema: avro },
  { id: 2, subject: 'orders-value', version: 4, schemaType: 'PROTOBUF', schema: proto },
  { id: 3, subject: 'orders-value', version: 5, schemaType: 'JSON', schema: json },
]

/** The value as the inspector gets it. */
async function shown(id: number, hex: string) {
  const { url } = await mockRegistry(schemas)
  const value = Uint8Array.from(Buffer.from(`00${id.toString(16).padStart(8, '0')}${hex}`, 'hex'))
  const decoding = newDecoding({
    topic: 'orders',
    key: 'auto',
    value: 'auto',
    schemas: registrySchemas({ url, username: null, password: null }),
  })
  await decoding.prepare([{ key: null, value, headers: [] }])
  return { ...decoding.whole('value', value), hint: decoding.preview('value', value).reason }
}
const hexOf = (text: string) => Buffer.from(text).toString('hex')

it('names the subject and the version of a value, and not only the id', async () => {
  const { schema, hint, failure, misfit } = await shown(1, '02410000')
  expect([schema, failure, misfit]).toEqual([{ subject: 'orders-value', version: 3 }, null, undefined])
  expect(hint).toBe('Avro framed with schema 1 of the registry: orders-value version 3')
})

it("prefers the topic's subject and its newest version if a schema has several", () => {
  const found = [
    { subject: 'copy-value', version: 9 },
    { subject: ':.shop:orders-value', version: 1 },
    { subject: ':.shop:orders-value', version: 2 },
  ]
  expect(chooseSubject(found, 'orders-value')).toEqual({ subject: ':.shop:orders-value', version: 2 })
  expect(chooseSubject(found, 'other-value')).toEqual({ subject: 'copy-value', version: 9 })
  expect(chooseSubject([], 'orders-value')).toBeUndefined()
})

it('ranks the subjects of a schema by how close they are to the topic', () => {
  const farthestFirst = ['a.DLT-key', 'a-value', 'shop.Order', 'a.DLT-shop.Order', ':.eu:a.DLT-value', 'a.DLT-value']
  const versions = farthestFirst.map(subject => ({ subject, version: 1 }))
  expect(versions.map((_, at) => chooseSubject(versions.slice(0, at + 1), 'a.DLT-value'))).toEqual(versions)
})

it("finds the topic's version although the registry reports the first subject of a shared schema", async () => {
  const first = { id: 1, subject: 'orders-value', version: 3, schema: avro }
  const { url } = await mockRegistry([first, { ...first, subject: 'failed-value', version: 1 }], (request, response) => {
    if (request.url?.startsWith('/schemas/ids/1?') !== true) return false
    response.end(JSON.stringify(first))
    return true
  })
  const registry = registrySchemas({ url, username: null, password: null })
  const key = idKey(1, 'failed-value')
  await registry.load([key])
  expect(registry.get(key)).toMatchObject({ registeredAs: { subject: 'failed-value', version: 1 } })
})

describe('the mismatching field is named for a value', () => {
  it.each([
    [1, '024104000000000000f03f00', 'field lines[1].price (double): the value ends too early'],
    [1, '02410008', 'field state (State): symbol 4 does not exist: the schema has 2'],
    [2, '000a0141120309aabb', 'field line.price (double): '],
  ])('that cannot be read: schema %i, %s', async (id, hex, problem) => {
    const { text, failure, schema } = await shown(id, hex)
    expect([text, schema?.subject]).toEqual([null, 'orders-value'])
    expect(failure).toContain(problem)
  })

  it.each([
    [2, '000a01411202080c', 'line.price: expected double, found a whole number'],
    [3, hexOf('{"id":5}'), 'id: expected string, found 5'],
    [3, hexOf('{}'), 'id is missing'],
    [3, hexOf('{"id":"A","line":{"price":"1"}}'), 'line.price: expected number, found "1"'],
    [3, hexOf('{"id":"A","line":{}}'), 'line.price is missing'],
    [3, hexOf('{"id":"A","line":{"price":-1}}'), 'line.price: -1 is less than 0'],
    [3, hexOf('{"id":"A","state":"GONE"}'), 'state: found "GONE", but it must be any of ["NEW","PAID"]'],
    [3, hexOf('{"id":"A","total":1}'), 'total is not in the schema'],
    [3, hexOf('{"id":"A","line":null}'), undefined],
  ])('that can still be read: schema %i, %s', async (id, hex, problem) => {
    const { misfit, failure, text } = await shown(id, hex)
    expect([misfit, failure]).toEqual([problem, null])
    expect(text).toMatch(/^\{/)
  })

  it('that the user has entered, before it is sent', async () => {
    const registry = { url: (await mockRegistry(schemas)).url, username: null, password: null }
    const typed = { encoding: 'registry', subject: 'orders-value', text: '{"id":"A","line":{"price":true}}' } as const
    await expect(encodeValue(typed, { local: undefined, registry })).rejects.toThrow(
      'value does not match its JSON schema: line.price: expected number, found true',
    )
    expect(await encodeValue({ ...typed, text: '{"id":"A"}' }, { local: undefined, registry })).toHaveLength(15)
  })
})
