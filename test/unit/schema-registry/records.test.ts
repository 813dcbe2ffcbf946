import { expect, it } from 'vitest'
import { createInMemoryRegistry } from '../../helpers/fakes/in-memory-registry.ts'

/** As Confluent's registry wrote them, with the members in its order. */
const confluent = [
  { key: '{"keytype":"NOOP","magic":0}', value: null },
  {
    key: '{"keytype":"SCHEMA","subject":"orders-value","version":1,"magic":1}',
    value: '{"subject":"orders-value","version":1,"id":4,"schema":"\\"string\\"","deleted":false}',
  },
  {
    key: '{"keytype":"SCHEMA","subject":"items-value","version":1,"magic":1}',
    value:
      '{"subject":"items-value","version":1,"id":5,"md5":"x","schemaType":"JSON","references":[],"schema":"{}","deleted":false}',
  },
  { key: '{"keytype":"CONFIG","subject":"orders-value","magic":0}', value: '{"compatibilityLevel":"FULL"}' },
  { key: '{"keytype":"DELETE_SUBJECT","subject":"items-value","magic":0}', value: '{"subject":"items-value","version":1}' },
]

it('reads what Confluent’s registry wrote, and ignores what it does not know', async () => {
  const unknown = [
    { key: '{"keytype":"ENCODING","magic":0}', value: '{"a":1}' },
    { key: '\u0000\u0001', value: 'x' },
    { key: '{"keytype":"SCHEMA","subject":"orders-value","version":1,"magic":1}', value: 'damaged' },
  ]
  const { ask } = createInMemoryRegistry([...confluent, ...unknown])
  expect(await ask('GET /subjects')).toEqual(['orders-value'])
  expect(await ask('GET /schemas/ids/4')).toMatchObject({ schema: '"string"' })
  expect(await ask('GET /schemas/ids/5')).toMatchObject({ schemaType: 'JSON', schema: '{}' })
  expect(await ask('GET /config/orders-value')).toEqual({ compatibilityLevel: 'FULL' })
  expect(await ask('POST /subjects/next/versions', { schema: '"long"' })).toMatchObject({ id: 6 })
})

it('writes records that Confluent’s registry can read', async () => {
  const { ask, records } = createInMemoryRegistry()
  await ask('POST /subjects/orders-value/versions', { schema: '"string"' })
  await ask('PUT /config', { compatibility: 'NONE' })
  await ask('PUT /mode/orders-value', { mode: 'READWRITE' })
  await ask('DELETE /subjects/orders-value')
  expect(records).toEqual([
    confluentRecord(
      'SCHEMA',
      1,
      { version: 1 },
      '{"subject":"orders-value","version":1,"id":1,"md5":"CV1xzxJVa51eMwrVdbPfXQ==","schema":"\\"string\\"","deleted":false}',
    ),
    { key: '{"keytype":"CONFIG","subject":null,"magic":0}', value: '{"compatibilityLevel":"NONE"}' },
    confluentRecord('MODE', 0, {}, '{"mode":"READWRITE"}'),
    confluentRecord('DELETE_SUBJECT', 0, {}, '{"subject":"orders-value","version":1}'),
  ])
})

const confluentRecord = (keytype: string, magic: number, more: object, value: string | null) => ({
  key: JSON.stringify({ keytype, subject: 'orders-value', ...more, magic }),
  value,
})
