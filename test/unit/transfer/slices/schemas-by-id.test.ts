import { expect, it } from 'vitest'
import { guidKey, idKey } from '../../../../src-main/formats/decoders/schemas/schema-keys.ts'
import { HttpError } from '../../../../src-main/connections/http/http-error.ts'
import { schemasById } from '../../../../src-main/connections/registry/schemas-by-id.ts'
import { createInMemoryRegistryClient } from '../../../helpers/fakes/in-memory-registry-client.ts'

const { signal } = new AbortController()
const recordOf = (name: string, type: string) => JSON.stringify({ type: 'record', name, fields: [{ name: 'it', type }] })

it('fetches a schema after those that it refers to, by id or GUID, with its subjects', async () => {
  const { client, ask } = createInMemoryRegistryClient()
  const references = [{ name: 'Money', subject: 'money', version: 1 }]
  await ask('POST /subjects/unused/versions', { schema: '"string"' })
  await ask('POST /subjects/money/versions', { schema: recordOf('Money', 'long') })
  for (const subject of ['orders-value', 'returns-value'])
    await ask(`POST /subjects/${subject}/versions`, { schema: recordOf('Order', 'Money'), references })
  const { guid } = (await ask('GET /subjects/orders-value/versions/1')) as { guid: string }
  for (const key of [idKey(3, 'orders-value'), guidKey(guid, 'orders-value')]) {
    const { schemas, ids, problems } = await schemasById(client, [idKey(9, 'orders-value'), key], signal)
    expect(schemas.map(({ id, versions }) => [id, versions.map(it => it.subject)])).toEqual([
      [2, ['money']],
      [3, ['orders-value', 'returns-value']],
    ])
    expect([schemas[1]?.references, [...ids]]).toEqual([references, [[key, 3]]])
    expect(problems).toMatchObject([{ key: idKey(9, 'orders-value'), isMissing: true }])
  }
})

it.each([
  ['missing', 20],
  ['outage', 1],
] as const)('limits its requests to a registry that responds with "%s"', async (kind, questions) => {
  let asked = 0
  const client = { request: () => Promise.reject(new HttpError(kind, `question ${++asked}`)) }
  const keys = Array.from({ length: 100 }, (_, index) => idKey(index + 1, 'ids-key'))
  expect((await schemasById(client, keys, signal)).problems).toHaveLength(100)
  expect(asked).toBe(questions)
})
