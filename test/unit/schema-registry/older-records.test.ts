import { expect, it } from 'vitest'
import { createInMemoryRegistry } from '../../helpers/fakes/in-memory-registry.ts'

const record = (subject: string, value: object) => ({
  key: JSON.stringify({ keytype: 'SCHEMA', subject, version: 1, magic: 1 }),
  value: JSON.stringify({ subject, version: 1, ...value, deleted: false }),
})
const proto = '// Orders of the shop.\nsyntax = "proto3";\nmessage Order { string id = 1; }'

/** As earlier releases wrote them: without an MD5, and with comments and the order of members as they were given. */
const records = [
  record('order-value', { id: 4, schemaType: 'PROTOBUF', schema: proto }),
  record('bill-value', { id: 5, metadata: { properties: { owner: 'Ada', group: 'b' } }, schema: '"string"' }),
  record('name-value', {
    id: 6,
    schema: '{"type":"record","name":"Größe","fields":[{"name":"a","type":{"type":{"type":"int"}},"default":"x"}]}',
  }),
  { key: '{"keytype":"CONFIG","subject":"order-value","magic":0}', value: '{"compatibilityLevel":"FULL"}' },
]

it('opens the schemas of earlier releases unchanged, and finds them by their ids and the GUIDs issued back then', async () => {
  const { ask } = createInMemoryRegistry(records)
  expect(await ask('GET /schemas/ids/4')).toMatchObject({ schema: proto })
  expect(await ask('GET /schemas/guids/b0abf1c6-28fe-8397-a260-b0181e34fc77')).toMatchObject({ schema: proto })
  expect(await ask('GET /schemas/guids/145a4839-0452-8761-8681-1af457d273fa')).toMatchObject({ schema: '"string"' })
  expect(await ask('GET /schemas/guids/145a4839-0452-8761-8681-1af457d273f0')).toBe(40403)
  expect(await ask('GET /config/order-value')).toEqual({ compatibilityLevel: 'FULL' })
})

it('gives them their ids when they are registered again, in another layout too', async () => {
  const { ask, records: all } = createInMemoryRegistry([...records])
  const again = { schemaType: 'PROTOBUF', schema: 'syntax = "proto3"; message Order { string id = 1; /* on the invoice */ }' }
  expect(await ask('POST /subjects/order-value/versions', again)).toMatchObject({ id: 4, version: 1 })
  expect(await ask('POST /subjects/order-value', again)).toMatchObject({ id: 4 })
  expect(await ask('POST /subjects/bill-value/versions', { schema: '"string"' })).toMatchObject({ id: 5 })
  expect(all).toHaveLength(records.length)
})

it('compares new schemas with old ones that break current rules', async () => {
  const { ask } = createInMemoryRegistry([...records])
  const next = { schema: '{"type":"record","name":"R","aliases":["Gr"],"fields":[{"name":"a","type":"int"}]}' }
  expect(await ask('POST /subjects/name-value/versions', next)).toBe(40901)
  await ask('PUT /config/name-value', { compatibility: 'NONE' })
  expect(await ask('POST /subjects/name-value/versions', next)).toMatchObject({ id: 7, version: 2 })
})
