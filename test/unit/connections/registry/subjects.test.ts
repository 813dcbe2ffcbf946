import { expect, it } from 'vitest'
import {
  findReferrers,
  schemaVersion,
  subjectDetail,
  summarizeSubjects,
  subjectList,
} from '../../../../src-main/connections/registry/subjects.ts'
import { createInMemoryRegistryClient } from '../../../helpers/fakes/in-memory-registry-client.ts'

const { signal } = new AbortController()
const record = (name: string, type: unknown = 'string') => ({
  schema: JSON.stringify({ type: 'record', name, fields: [{ name: 'a', type }] }),
})

async function filled() {
  const registry = createInMemoryRegistryClient()
  const register = (subject: string, body: object) => registry.ask(`POST /subjects/${subject}/versions`, body)
  await register('orders-value', record('Order'))
  await registry.ask('PUT /config/orders-value', { compatibility: 'NONE' })
  await register('orders-value', record('Order', 'int'))
  await register('gone-value', record('Gone'))
  await registry.ask('DELETE /subjects/gone-value')
  const references = [{ name: 'Order', subject: 'orders-value', version: 2 }]
  await register('baskets-value', { ...record('Basket', 'Order'), references })
  registry.asked.length = 0
  return registry
}

it('lists any number of subjects with the same few requests', async () => {
  const { client, asked } = await filled()
  const list = await subjectList(client, { withDeleted: false, signal })
  expect(list).toEqual({
    subjects: [
      { subject: 'baskets-value', isDeleted: false },
      { subject: 'orders-value', isDeleted: false },
    ],
    level: 'BACKWARD',
    missing: [],
  })
  expect(asked).toEqual(['GET /subjects', 'GET /config'])
  const all = await subjectList(client, { withDeleted: true, signal })
  expect(all.subjects.filter(it => it.isDeleted)).toEqual([{ subject: 'gone-value', isDeleted: true }])
})

it('summarizes subjects, including deleted ones, and says which could not be read', async () => {
  const { client } = await filled()
  expect(await summarizeSubjects(client, ['orders-value', 'gone-value', 'never'], signal)).toEqual([
    { subject: 'orders-value', versions: [1, 2], type: 'AVRO', id: 2, level: 'NONE' },
    { subject: 'gone-value', versions: [1], type: 'AVRO', id: 3, level: null },
    { subject: 'never', problem: expect.stringContaining('40401') as string },
  ])
})

it('marks deleted versions, and rejects a subject that never existed', async () => {
  const { client, ask } = await filled()
  await ask('DELETE /subjects/orders-value/versions/1')
  expect(await subjectDetail(client, 'orders-value', signal)).toEqual({
    subject: 'orders-value',
    versions: [
      { version: 1, isDeleted: true },
      { version: 2, isDeleted: false },
    ],
    level: 'NONE',
    registryLevel: 'BACKWARD',
  })
  await expect(subjectDetail(client, 'never', signal)).rejects.toThrow('no subject never')
})

it('reads a version with its references, and finds what refers to it', async () => {
  const { client } = await filled()
  expect((await schemaVersion(client, { subject: 'baskets-value', version: 1 }, signal)).references).toEqual([
    { name: 'Order', subject: 'orders-value', version: 2 },
  ])
  expect(await findReferrers(client, { subject: 'orders-value', version: 2 }, signal)).toEqual([
    { id: 4, subject: 'baskets-value', version: 1 },
  ])
  expect(await findReferrers(client, { subject: 'orders-value', version: 1 }, signal)).toEqual([])
})
